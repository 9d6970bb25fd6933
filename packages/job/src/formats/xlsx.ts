import { checkOptions, type OptionNames } from "../errors/option-names.js";
import { areTexts, checkRules, withoutUndefined } from "./csv.js";
import type { NullMarks } from "./csv-spec.js";
import { type DateOptions, datedFields } from "./date-format.js";
import type { Reader, Writer, XlsxSpec, XlsxWriterSpec } from "./format.js";
import { type DeclaredRecord, type FieldOptions, type FlatFields, fieldSpecs } from "./schema.js";

/** The options of `xlsx()`. `dateFormat` applies to dates that are stored as text. Writing uses only `sheet`, `fields` and `timeZone`. */
export interface XlsxOptions extends DateOptions {
  /** The name of the sheet, or its position, counted from 1. Default: the first visible sheet that has data, or `Sheet1` when writing. */
  readonly sheet?: string | number;
  /** `true` (default) takes the names from the sheet's header; an array supplies the names, and every row is read as data. */
  readonly header?: true | readonly string[];
  /**
   * How many rows of the sheet, empty or not, are above the header, or above the first row if `header` supplies the names. By
   * default, a title above the header is found and skipped.
   */
  readonly skip?: number;
  /** Texts that stand for a missing value, as an empty cell does. An object lists them by field. */
  readonly nulls?: NullMarks;
  /** Whether a last row that looks like totals is left out or read. The default is that of `csv()`. */
  readonly totals?: "drop" | "keep";
  /** A sheet that unpacks to more bytes is refused. The workbook's texts are held in memory, and may have a quarter of this. Default 1 GiB. */
  readonly maxBytes?: number;
}

export const xlsxOptions: OptionNames<XlsxOptions & FieldOptions<FlatFields>> = {
  sheet: ["sheetName", "worksheet"],
  header: [],
  skip: ["skipRows"],
  nulls: ["na", "naValues", "nullValues"],
  totals: [],
  maxBytes: ["maxSize"],
  fields: [],
  dateFormat: [],
  timeZone: ["tz"],
};

/**
 * Reads one sheet of each Excel workbook, as objects by column name. Columns are named as in `csv()`, and empty rows are skipped.
 * With `fields`, it reads only those columns, as the declared types. Otherwise each cell has its own type, and `T` is not checked.
 *
 * Dates are `Date`s, whose times are in UTC or `timeZone`. Times of day and durations are strings, such as `"09:30:00"`. A formula gives the result that was saved
 * with it, and an error its text, such as `"#DIV/0!"`. In optional fields other than strings, errors and marks such as `NA` are missing values.
 *
 * One task reads each workbook, and streams its rows. Encrypted workbooks, `.xls` and `.xlsb` are not supported.
 *
 * As a writer, it makes a workbook with one sheet, whose columns are the `fields`, or else all fields of the rows. Text stays text, even
 * `=1+2`. Numbers, booleans, days and times keep their types, unless Excel would change the value: that is written as text, with a warning.
 * More than 1,048,575 rows, 16,384 columns or 32,767 characters in a cell are refused.
 *
 * @throws `RECORD_MALFORMED` for a cell that is not of its declared type, or a missing sheet or column; `LIMIT_EXCEEDED`,
 * `INPUT_CORRUPT`; `JOB_INVALID` for an invalid declaration or option.
 * @example
 * xlsx({ sheet: "Prices", fields: { sku: "string", since: "date", price: "number?" } })
 */
export function xlsx<const F extends FlatFields>(
  options: XlsxOptions & FieldOptions<F>,
): Reader<DeclaredRecord<F>> & Writer;
export function xlsx<T = Readonly<Record<string, unknown>>>(options?: XlsxOptions): Reader<T> & Writer;
export function xlsx(
  options: XlsxOptions & Partial<FieldOptions<FlatFields>> = {},
): Reader<unknown> & Writer {
  checkValues(options);
  const { sheet, header, skip, nulls, totals, maxBytes, timeZone } = options;
  const declared = options.fields === undefined ? undefined : fieldSpecs("xlsx", options.fields);
  const { fields, dates } = datedFields("xlsx", declared, options);
  const told = { sheet, header, skip, nulls, totals, maxBytes, timeZone, fields };
  const reader: XlsxSpec = { kind: "xlsx", ...withoutUndefined(told) };
  const writer: XlsxWriterSpec = {
    kind: "xlsx",
    ...(typeof sheet === "string" && { sheet }),
    ...(fields && { columns: fields.map(({ name }) => name) }),
    ...(dates && { dates }),
  };
  checkOptions("xlsx", options, xlsxOptions);
  return { reader, writer };
}

function checkValues({ sheet = 1, header = true, skip = 0, maxBytes = 1, ...others }: XlsxOptions): void {
  const isFrom = (least: number, value: number): boolean => Number.isSafeInteger(value) && value >= least;
  checkRules("xlsx", others, [
    [typeof sheet === "string" || isFrom(1, sheet), "sheet must be a name, or a position counted from 1"],
    [header === true || areTexts(header), "header must be an array of the columns' names, or true"],
    [isFrom(0, skip), "skip must be a number of rows"],
    [isFrom(1, maxBytes), "maxBytes must be a whole number above 0"],
  ]);
}
