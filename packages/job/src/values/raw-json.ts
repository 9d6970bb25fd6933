/** The result of `JSON.rawJSON()`. It looks like an object without a prototype, but a copy of its field is written as other JSON. */
export interface RawJson {
  readonly rawJSON: string;
}

const json = JSON as JSON & { isRawJSON?(value: unknown): boolean; rawJSON(text: string): RawJson };

export function isRawJson(value: unknown): value is RawJson {
  return json.isRawJSON?.(value) === true;
}

/** @throws unless the text is the JSON of a primitive */
export function rawJson(text: string): RawJson {
  return json.rawJSON(text);
}
