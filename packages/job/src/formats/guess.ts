import { type AnyOptionNames, checkOptions } from "../errors/option-names.js";
import { type CsvOptions, csvOptions } from "./csv.js";
import { textOptions } from "./decoding.js";
import { formatInvalid } from "./format-invalid.js";
import { archiveOptions, type InArchivesOptions } from "./in-archives.js";
import { type JsonLinesOptions, jsonOptions } from "./json-lines.js";
import type { NestedColumns, NestedFields } from "./schema.js";
import { type XlsxOptions, xlsxOptions } from "./xlsx.js";

const writingOptions = ["columns", "spreadsheet", "compression"] as const;

/** The reading options of the readers, under their own names. */
export interface GuessOptions
  extends Omit<
    CsvOptions & JsonLinesOptions & XlsxOptions & InArchivesOptions,
    (typeof writingOptions)[number]
  > {
  /** The reader of a text file. Default: chosen by the file's name and content. */
  readonly format?: "csv" | "jsonLines" | "textLines";
  /** The types of some fields. The other fields are read too, with guessed types. */
  readonly fields?: NestedFields | NestedColumns;
}

/** The second argument of a `from()` whose reader is guessed in part. */
export interface Guess {
  readonly guess: GuessOptions;
}

/** The options that each reader takes, apart from `fields`. */
const readerOptions: Readonly<Record<string, AnyOptionNames>> = {
  csv: csvOptions,
  jsonLines: jsonOptions,
  textLines: textOptions,
  splitFields: textOptions,
  xlsx: xlsxOptions,
  inArchives: archiveOptions,
};

/**
 * Corrects the guess of `from(path)`. It takes the options of the readers, and guesses the rest. Warnings and errors about a
 * guess print such a call. It works only as the second argument of `from()`.
 *
 * @throws `JOB_INVALID` for a misspelled option.
 * @example
 * guess({ dateFormat: "dd/MM/yyyy", fields: { zip: "string" } })
 */
export function guess(options: GuessOptions = {}): Guess {
  const names = Object.assign({ format: ["reader"] }, ...Object.values(readerOptions), {
    fields: ["types", "schema", "dtype", "columns"],
  });
  for (const name of writingOptions) delete names[name];
  checkOptions("guess", options, names);
  const given: GuessOptions = chosen(Object(options), names);
  if (!["csv", "jsonLines", "textLines"].includes(given.format ?? "csv"))
    throw formatInvalid(
      'guess: format must be "csv", "jsonLines" or "textLines". Other formats are recognized by their content.',
    );
  if (typeof (given.fields ?? {}) !== "object" || Array.isArray(given.fields))
    throw formatInvalid('guess: fields must map names to types, as in { zip: "string" }');
  // Whatever takes a reader asks for this property.
  return Object.defineProperty({ guess: given }, "reader", {
    get(): never {
      throw formatInvalid(
        'guess() works only as the second argument of from(). Elsewhere, use the reader that "fanfold schema" prints.',
      );
    },
  });
}

/** Returns the given options that a reader takes. */
export function optionsFor(reader: string, given: GuessOptions): Readonly<Record<string, unknown>> {
  return chosen(given, { ...readerOptions[reader], ...(reader === "jsonLines" && { fields: [] }) });
}

function chosen(given: object, names: AnyOptionNames): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(given).filter(([name, value]) => value !== undefined && Object.hasOwn(names, name)),
  );
}
