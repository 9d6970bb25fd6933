/** The options of `csv()` as plain data. An absent option is detected for each file. */
import type { DateColumns } from "./date-format.js";
import type { FieldSpec } from "./schema.js";

/** The texts that mean a missing value: in all fields, or by field. */
export type NullMarks = readonly string[] | Readonly<Record<string, readonly string[]>>;

export function marksOf(nulls: NullMarks = [], field: string): readonly string[] {
  if (Array.isArray(nulls)) return nulls;
  return Object.hasOwn(nulls, field) ? (nulls as Record<string, readonly string[]>)[field]! : [];
}

export interface CsvReaderSpec {
  readonly kind: "csv";
  readonly delimiter?: string;
  readonly header: boolean | readonly string[];
  /** The number of lines to skip before the header. If the job gives the column names, they are skipped before the first row. */
  readonly skip?: number;
  /** The prefix of comment lines. */
  readonly comment?: string;
  /** The quote character; null if quotes are ordinary data. */
  readonly quote?: string | null;
  /** The character that escapes a quote in a quoted cell. */
  readonly escape?: string;
  /** Whether cells that are missing at the end of a row are empty. */
  readonly fill?: boolean;
  /** Whether a backslash in an unquoted cell escapes the next delimiter, quote or backslash. */
  readonly unquotedEscapes?: boolean;
  readonly emptyRows?: "skip" | "keep";
  readonly repeatedHeaders?: "skip" | "keep";
  readonly totals?: "drop" | "keep";
  /** Whether an ambiguous header or delimiter, or a short row, is an error instead of a warning. */
  readonly strict?: boolean;
  readonly currency?: string;
  readonly longNumbers?: "exact" | "round";
  /** Without `fields`, a record is the array of its cells. Only the guess of a reader uses it, and no job stores it. */
  readonly givesCells?: true;
  /** Each file is read by one task, unless the run sets a split size. */
  readonly isUnsplit?: true;
  /** Whether a cell may contain line breaks. If not, a file can be split at any line end. */
  readonly isMultiline: boolean;
  readonly fields?: readonly FieldSpec[];
  readonly decimal?: "." | ",";
  /** Strings that mean a missing value, in addition to the empty string. */
  readonly nulls?: NullMarks;
}

export interface CsvWriterSpec {
  readonly kind: "csv";
  readonly delimiter: string;
  readonly columns: readonly string[] | undefined;
  readonly quote?: string | null;
  readonly escape?: string;
  readonly decimal?: "." | ",";
  /** Whether to protect strings that a spreadsheet would interpret as formulas, numbers or dates. */
  readonly isForSpreadsheets?: boolean;
  readonly dates?: DateColumns;
}
