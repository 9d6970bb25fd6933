import { checkOptions, type OptionNames } from "../errors/option-names.js";
import { type CompressionOption, compressionPart } from "./compression.js";
import type { CsvReaderSpec, CsvWriterSpec, NullMarks } from "./csv-spec.js";
import { type DateColumns, type DateOptions, datedFields } from "./date-format.js";
import { decodingOf, type TextOptions, textOptions } from "./decoding.js";
import type { Reader, TextDecoding, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";
import {
  type DeclaredRecord,
  type FieldOptions,
  type FieldSpec,
  type FlatFields,
  fieldSpecs,
} from "./schema.js";

/** The options of `csv()`. Most files need none, because their dialect is detected from their first rows. */
export interface CsvOptions extends TextOptions, DateOptions, CompressionOption {
  /** One character. Reading: by default `,`, `;`, tab or `|`, detected for each file. Writing: default `,`. */
  readonly delimiter?: string;
  /**
   * Reading: `true` (default) takes the names from each file's header; an array supplies the names, and every row is read as data,
   * unless it repeats them (see `repeatedHeaders`).
   */
  readonly header?: true | readonly string[];
  /**
   * Reading: how many lines are above the header, or above the first row if `header` supplies the names. By default, a
   * title above the header is found and skipped.
   */
  readonly skip?: number;
  /** Reading: the prefix of comment lines, such as `#`. By default, there are none. */
  readonly comment?: string;
  /**
   * The character that encloses cells with delimiters, quotes or line breaks. Default `"`. With `false`, quotes are
   * ordinary data.
   */
  readonly quote?: string | false;
  /**
   * How a quote in a quoted cell is written: `"` for `""`, `\` for `\"`, as MySQL and Spark do. Reading: detected for each
   * file by default. Writing: default `"`.
   */
  readonly escape?: '"' | "\\";
  /**
   * Reading: whether cells that are missing at the end of a row are empty, rather than an error. By default they are if
   * the file begins with many such rows. Otherwise such a row stops the run.
   */
  readonly fill?: boolean;
  /**
   * Reading: fail instead of warning when the header or the delimiter is ambiguous, or a row lacks cells.
   * Default `false`.
   */
  readonly strict?: boolean;
  /** Reading: whether `\,` in a cell without quotes is a comma, and `\\` a backslash. Default `false`. */
  readonly unquotedEscapes?: boolean;
  /**
   * Reading: whether a row that contains only delimiters is skipped (the default) or read as a record.
   */
  readonly emptyRows?: "skip" | "keep";
  /**
   * Reading: with `"keep"`, a row that repeats the column names is read as a record. This includes the first row if
   * `header` supplies the names.
   */
  readonly repeatedHeaders?: "skip" | "keep";
  /**
   * Reading: whether a last row that looks like totals is left out or read. By default, it is left out if it holds the sums of three or
   * more rows, and its label is blank or says so. With only one of these signs, the run stops.
   */
  readonly totals?: "drop" | "keep";
  /**
   * Reading declared numbers: the sign or code around amounts, such as `$` or `EUR`, or `""` for none. `(7.25)`, `7.25-` and `−7.25` are
   * then negative numbers. It needs `decimal`.
   */
  readonly currency?: string;
  /** Reading a field declared as `"number"`: whether a whole number that a double cannot hold is refused (`"exact"`, the default) or rounded. */
  readonly longNumbers?: "exact" | "round";
  /**
   * The decimal separator of numbers, for declared fields and for writing. Reading: detected from the first rows of each
   * file by default. If it is known, numbers may also have thousands separators between groups of three digits: spaces,
   * apostrophes, and the other one of `.` and `,`.
   */
  readonly decimal?: "." | ",";
  /** Reading declared fields: strings that stand for a missing value, such as `NA` or `NULL`, as an empty cell does. An object lists them by field. */
  readonly nulls?: NullMarks;
  /**
   * Reading: whether quoted fields may hold line breaks, default `true`. If `false`, large files are split without
   * scanning for quotes, which saves reading them twice; a line break in a field is an error.
   */
  readonly multiline?: boolean;
  /**
   * Writing: the columns of the header row, by default the fields of the rows, or `key,value` for a job's pairs. Object values give
   * their fields by name.
   */
  readonly columns?: readonly string[];
  /**
   * Writing: whether the file is for a spreadsheet, default `false`. If so, strings that a spreadsheet would interpret as
   * a formula, a number or a date (`=1+2`, `007`, `1E5`) are written as formulas that evaluate to the string. Other
   * programs read those formulas literally.
   */
  readonly spreadsheet?: boolean;
}

export const csvOptions: OptionNames<CsvOptions & FieldOptions<FlatFields>> = {
  delimiter: ["separator", "sep"],
  header: [],
  skip: ["skipRows", "skipLines"],
  comment: ["comments"],
  quote: ["quoteChar"],
  escape: ["escapeChar"],
  fill: [],
  strict: [],
  unquotedEscapes: [],
  emptyRows: [],
  repeatedHeaders: [],
  totals: [],
  currency: [],
  longNumbers: [],
  decimal: ["decimalSeparator"],
  nulls: ["null", "na", "naValues", "nullValues"],
  multiline: [],
  columns: [],
  spreadsheet: ["excel"],
  fields: [],
  dateFormat: [],
  timeZone: ["tz"],
  compression: [],
  ...textOptions,
};

/** The record of `csv()`: column name → text. */
export type CsvRow = Readonly<Record<string, string>>;

/**
 * Reads CSV rows as objects by column name, or writes a header and one row per pair. Quoted fields may
 * contain delimiters, quotes and newlines. With `fields`, it reads only those columns, as the declared types.
 * A name may differ from the header in case and spaces if only one column matches. An unnamed third column is
 * `column3`, and a second column called `name` is `name_2`.
 *
 * @throws `RECORD_MALFORMED` for an unclosed quote, a row with too many fields, a cell that is not of its
 * declared type, and a file that is not as the options say.
 *
 * @example
 * csv({ fields: { shop: "string", day: "date", price: "number?" } })
 * csv({ delimiter: ";", decimal: ",", columns: ["shop", "price"] })
 */
export function csv<const F extends FlatFields>(
  options: CsvOptions & FieldOptions<F>,
): Reader<DeclaredRecord<F>> & Writer;
export function csv<T extends CsvRow = CsvRow>(options?: CsvOptions): Reader<T> & Writer;
export function csv(options: CsvOptions & Partial<FieldOptions<FlatFields>> = {}): Reader<unknown> & Writer {
  checkValues(options);
  const dated = datedFields(
    "csv",
    options.fields === undefined ? undefined : fieldSpecs("csv", options.fields),
    options,
  );
  checkOptions("csv", options, csvOptions);
  return {
    reader: readerOf(options, dated.fields),
    writer: { ...writerOf(options, dated.dates), ...compressionPart("csv", options) },
  };
}

function readerOf(
  options: CsvOptions,
  fields: readonly FieldSpec[] | undefined,
): CsvReaderSpec & TextDecoding {
  const { header, delimiter, skip, comment, fill, decimal, nulls, multiline } = options;
  const { strict, unquotedEscapes, emptyRows, repeatedHeaders, totals, currency, longNumbers } = options;
  const rows = { skip, comment, fill, strict, emptyRows, repeatedHeaders, totals };
  const cells = { decimal, nulls, currency, longNumbers, unquotedEscapes, ...quotingOf(options) };
  const told = { delimiter, ...rows, ...cells, fields };
  const isMultiline = multiline ?? true;
  return {
    kind: "csv",
    header: header ?? true,
    isMultiline,
    ...decodingOf("csv", options),
    ...withoutUndefined(told),
  };
}

function writerOf(options: CsvOptions, dates: DateColumns | undefined): CsvWriterSpec {
  const { delimiter, columns, decimal, spreadsheet } = options;
  const isForSpreadsheets = spreadsheet === true ? true : undefined;
  const told = { decimal, isForSpreadsheets, ...quotingOf(options), dates };
  return { kind: "csv", delimiter: delimiter ?? ",", columns, ...withoutUndefined(told) };
}

function quotingOf(options: CsvOptions): Partial<Pick<CsvReaderSpec, "quote" | "escape">> {
  const quote = options.quote === false ? null : options.quote;
  return withoutUndefined({ quote, escape: options.escape });
}

type Defined<T> = { readonly [N in keyof T]?: Exclude<T[N], undefined> };

export function withoutUndefined<T extends object>(values: T): Defined<T> {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined)) as Defined<T>;
}

/** Checks the rules of `csv()` or `xlsx()`, and the options that they share. @throws `JOB_INVALID` */
export function checkRules(
  format: string,
  { nulls = [], totals = "drop" }: Pick<CsvOptions, "nulls" | "totals">,
  rules: readonly (readonly [isRight: boolean, rule: string])[],
): void {
  const lists = typeof nulls !== "object" || Array.isArray(nulls) ? [nulls] : Object.values(nulls ?? [null]);
  const broken = rules.find(([isRight]) => !isRight);
  if (broken !== undefined) throw formatInvalid(`${format}: ${broken[1]}`);
  if (!lists.every(areTexts))
    throw formatInvalid(
      `${format}: nulls must be an array of strings, or an object with such an array for each field`,
    );
  if (totals !== "drop" && totals !== "keep")
    throw formatInvalid(`${format}: totals must be "drop" or "keep"`);
}

export function areTexts(value: unknown): boolean {
  return Array.isArray(value) && value.every((text) => typeof text === "string");
}

function checkValues(options: CsvOptions): void {
  const { delimiter = ",", quote = '"', skip = 0, comment = "#", decimal = "." } = options;
  const { multiline = true, fill = true, spreadsheet = false, escape: escaping = '"' } = options;
  checkRules("csv", options, [
    [
      (options.header ?? true) === true || Array.isArray(options.header),
      'header must be an array of the columns\' names, or true. To read files without a header, give the names: header: ["a", "b"]',
    ],
    // The reader checks the length, because the writer can use any.
    [typeof delimiter === "string" && delimiter !== "", "delimiter must be one character"],
    [
      quote === false || (/^[^\r\n]$/.test(quote) && options.quote !== delimiter),
      "quote must be one character other than the delimiter and line ends, or false",
    ],
    [Number.isSafeInteger(skip) && skip >= 0, "skip must be a number of lines"],
    [/^[^\r\n]+$/.test(comment), 'comment must be the prefix of comment lines, such as "#"'],
    [escaping === '"' || escaping === "\\", 'escape must be "\\"" or "\\\\"'],
    [decimal === "." || decimal === ",", 'decimal must be "." or ","'],
    [typeof multiline === "boolean", "multiline must be true or false"],
    [typeof fill === "boolean", "fill must be true or false"],
    [typeof spreadsheet === "boolean", "spreadsheet must be true or false"],
    ...(["strict", "unquotedEscapes"] as const).map(
      (name) => [typeof (options[name] ?? false) === "boolean", `${name} must be true or false`] as const,
    ),
    ...(["emptyRows", "repeatedHeaders"] as const).map(
      (name) =>
        [["skip", "keep"].includes(options[name] ?? "skip"), `${name} must be "skip" or "keep"`] as const,
    ),
    [["exact", "round"].includes(options.longNumbers ?? "exact"), 'longNumbers must be "exact" or "round"'],
    [
      options.currency === undefined ||
        (typeof options.currency === "string" && options.decimal !== undefined),
      'currency must be a string such as "$", and needs decimal: "." or decimal: ","',
    ],
  ]);
}
