import { checkOptions, type OptionNames } from "../errors/option-names.js";
import { type CompressionOption, compressionPart } from "./compression.js";
import { type DateOptions, datedFields } from "./date-format.js";
import { decodingOf, type TextOptions, textOptions } from "./decoding.js";
import type { Reader, ReaderSpec, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";
import { type DeclaredRecord, type FieldOptions, jsonFieldSpecs, type NestedFields } from "./schema.js";

export interface JsonLinesOptions extends TextOptions, DateOptions, CompressionOption {
  /**
   * With `true`, each line is one record. By default, if a file's only line is an array of objects, its
   * elements are the records.
   */
  readonly lines?: boolean;
  /**
   * The path of the array whose elements are the records, such as `"data.items"` or `["data", "items"]`. They are streamed, and
   * the rest of each document is skipped.
   */
  readonly at?: string | readonly (string | number)[];
  /**
   * How to read integers that a double cannot hold. With `"exact"` (the default) they are bigints, or an
   * error in a field declared as `"number"`. With `"round"` they become the nearest double, as in
   * `JSON.parse`.
   */
  readonly longNumbers?: "exact" | "round";
  /** Writing: with `"number"`, a bigint is a JSON number. Default: `"string"`, because many programs round long numbers, except in a copy of JSON. */
  readonly bigints?: "string" | "number";
}

export const jsonOptions: OptionNames<Omit<JsonLinesOptions, "bigints">> = {
  ...textOptions,
  lines: [],
  at: [],
  longNumbers: [],
  dateFormat: [],
  timeZone: ["tz"],
  compression: [],
};

/**
 * Reads JSON values, one per line or as the elements of an array. With `fields`, it reads only those fields of each
 * line's object and checks their types, which is several times faster. Without `fields`, the type `T` is not checked.
 * Writes one `{"key":…,"value":…}` per line, or just the value for named outputs.
 *
 * @throws `RECORD_MALFORMED` for a line that is not JSON, or whose fields are not as declared; `JOB_INVALID`
 *   for an invalid declaration.
 * @example
 * jsonLines({ fields: { path: "string", status: "int32", referrer: "string?" } })
 * jsonLines({ fields: { repo: { path: "repo.name", type: "string" } } })
 */
export function jsonLines<const F extends NestedFields>(
  options: FieldOptions<F> & JsonLinesOptions,
): Reader<DeclaredRecord<F>> & Writer;
export function jsonLines<T = unknown>(options?: JsonLinesOptions): Reader<T> & Writer;
export function jsonLines(
  options: Partial<FieldOptions<NestedFields>> & JsonLinesOptions = {},
): Reader<unknown> & Writer {
  const declared = options.fields === undefined ? undefined : jsonFieldSpecs("jsonLines", options.fields);
  const { fields, dates } = datedFields("jsonLines", declared, options);
  checkOptions("jsonLines", options, { fields: [], ...jsonOptions, bigints: [] });
  if (!["string", "number"].includes(options.bigints ?? "string"))
    throw formatInvalid('jsonLines: bigints must be "string" or "number"');
  const lines = options.lines === true ? { lines: true as const } : {};
  const { longNumbers = "exact" } = options;
  if (longNumbers !== "exact" && longNumbers !== "round")
    throw formatInvalid('jsonLines: longNumbers must be "exact" or "round"');
  const rounding = longNumbers === "round" ? { longNumbers } : {};
  const spec = {
    kind: "jsonLines",
    ...decodingOf("jsonLines", options),
    ...lines,
    ...rounding,
    ...atPart(options),
  } as const;
  const reader: ReaderSpec = fields === undefined ? spec : { ...spec, fields };
  return {
    reader,
    writer: {
      kind: "jsonLines",
      ...compressionPart("jsonLines", options),
      ...(dates === undefined ? {} : { dates }),
      ...(options.bigints && { bigints: options.bigints }),
    },
  };
}

function atPart({ at }: JsonLinesOptions): { readonly at?: readonly string[] } {
  if (at === undefined) return {};
  const keys: unknown = typeof at === "string" && at !== "" ? at.split(".") : at;
  if (
    !Array.isArray(keys) ||
    keys.length === 0 ||
    !keys.every((key) => typeof key === "string" || Number.isInteger(key))
  )
    throw formatInvalid('jsonLines: at must be a path such as "data.items" or ["data", "items"]');
  return { at: keys.map(String) };
}
