import { encodeValue } from "../codec/codec.js";
import { valueObject } from "../codec/value-tags.js";

/** V8 does not optimize the generated code for wider rows. */
export const rowFieldsMax = 200;

/** The bytes before a field's value: its name and, for the first field, the head of the object. */
export class FieldHead {
  readonly length: number;
  readonly #words: Int32Array;
  readonly #lastMask: number;

  constructor(name: string, index: number, { length: fields }: readonly string[]) {
    const count = fields < 0x80 ? [fields] : [fields | 0x80, fields >> 7];
    const bytes = [...(index === 0 ? [valueObject, ...count] : []), ...encodeValue(name)];
    this.length = bytes.length;
    this.#words = new Int32Array((bytes.length + 3) >> 2);
    new Uint8Array(this.#words.buffer).set(bytes);
    this.#lastMask = (-1 >>> (-8 * bytes.length)) | 0;
  }

  put(view: DataView, at: number): number {
    const words = this.#words;
    for (let i = 0; i < words.length; i++) view.setInt32(at + 4 * i, words[i]!, true);
    return at + this.length;
  }

  /** Reads up to three bytes beyond its length. */
  isAt(view: DataView, at: number): boolean {
    const words = this.#words;
    const last = words.length - 1;
    for (let i = 0; i < last; i++) if (view.getInt32(at + 4 * i, true) !== words[i]) return false;
    return (view.getInt32(at + 4 * last, true) & this.#lastMask) === words[last];
  }
}

export function headsOf(names: readonly string[]): readonly FieldHead[] {
  return names.map((name, index) => new FieldHead(name, index, names));
}
