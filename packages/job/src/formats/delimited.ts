/** Formats for delimited lines without quoting: `splitFields` and `tsv`. */

import { checkOptions, type OptionNames } from "../errors/option-names.js";
import { type CompressionOption, compressionPart } from "./compression.js";
import { decodingOf, type TextOptions, textOptions } from "./decoding.js";
import type { Reader, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";
import { declaredFieldsMax } from "./schema.js";

export interface SplitFieldsOptions<N extends readonly number[]> extends TextOptions {
  /** One ASCII character other than a line end, default tab. */
  readonly delimiter?: string;
  /** The zero-based indexes of the fields to read, in the order in which the record should have them. */
  readonly fields: N;
  /**
   * Whether to decode the escapes `\t`, `\n`, `\r` and `\\`, which `tsv()` writes, and a backslash before a
   * delimiter, which MySQL writes. Default `false`.
   */
  readonly escapes?: boolean;
}

/**
 * Reads delimited lines that have no quoting, such as a tab-separated log. Each record is a tuple of the selected
 * fields as strings. Other fields are not decoded, and recently seen strings of up to 240 bytes are usually reused.
 *
 * @throws `RECORD_MALFORMED` for a line that lacks one of the fields, `INPUT_ENCODING`; `JOB_INVALID` for an
 *   invalid delimiter or field index.
 * @example
 * splitFields({ delimiter: " ", fields: [6, 8] })
 */
export function splitFields<const N extends readonly number[]>(
  options: SplitFieldsOptions<N>,
): Reader<{ readonly [I in keyof N]: string }> {
  checkOptions("splitFields", options, splitFieldsOptions);
  const delimiter = options.delimiter ?? "\t";
  if (typeof delimiter !== "string" || !/^[^\r\n\u0080-\uffff]$/.test(delimiter)) {
    throw formatInvalid("splitFields: the delimiter must be one ASCII character other than a line end");
  }
  const { fields } = options;
  if (!Array.isArray(fields) || fields.length < 1 || fields.length > declaredFieldsMax) {
    throw formatInvalid(`splitFields: specify 1 to ${declaredFieldsMax} fields by index`);
  }
  if (!fields.every((index) => Number.isSafeInteger(index) && index >= 0 && index < splitFieldsMax)) {
    throw formatInvalid(`splitFields: fields must be whole numbers from 0 to ${splitFieldsMax - 1}`);
  }
  const { escapes = false } = options;
  if (typeof escapes !== "boolean") throw formatInvalid("splitFields: escapes must be true or false");
  const decoding = decodingOf("splitFields", options);
  const reader = { kind: "splitFields", delimiter, fields: [...fields], ...decoding } as const;
  return { reader: escapes ? { ...reader, hasEscapes: true } : reader };
}

const splitFieldsOptions: OptionNames<SplitFieldsOptions<readonly number[]>> = {
  delimiter: ["separator", "sep"],
  fields: [],
  escapes: ["escape", "unescape"],
  ...textOptions,
};

/** An upper bound for field indexes, far above any real use. */
const splitFieldsMax = 10_000;

/**
 * Writes one line per pair: the key, a tab and the value. Tuples and arrays become several fields; strings
 * are written as they are except that tab, newline, carriage return and backslash are escaped
 * (`\t \n \r \\`); objects as JSON. An `undefined` value writes the key alone.
 *
 * @example
 * defineJob({ name: "words", input: words(), map: countEach(), reduce: sum(), output: tsv() })
 */
export function tsv(): Writer;
// The first overload lets `tsv` stand for a function with any parameters, as in `names.map(tsv)`.
export function tsv(options?: CompressionOption): Writer;
export function tsv(options: CompressionOption = {}): Writer {
  checkOptions("tsv", options, { compression: [] });
  return { writer: { kind: "tsv", ...compressionPart("tsv", Object(options)) } };
}
