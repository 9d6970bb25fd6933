/** What a job says of its CSV files, as data. An option that is absent is left to each file to tell. */
import type { DateColumns } from "./date-format.js";
import type { FieldSpec } from "./schema.js";

export interface CsvReaderSpec {
  readonly kind: "csv";
  readonly delimiter?: string;
  readonly header: boolean | readonly string[];
  /** Lines before the header or, where the names are given, before the first row. */
  readonly skip?: number;
  /** What lines that are not rows begin with. */
  readonly comment?: string;
  /** Around cells; null where quotes are data. */
  readonly quote?: string | null;
  /** Before a quote in a quoted cell. */
  readonly escape?: string;
  /** Whether cells that are missing at the end of a row are empty. */
  readonly fill?: boolean;
  /** Whether a backslash in a cell without quotes makes the next delimiter, quote or backslash data. */
  readonly unquotedEscapes?: boolean;
  readonly emptyRows?: "skip" | "keep";
  readonly repeatedHeaders?: "skip" | "keep";
  /** Whether a doubt about the header, the delimiter or a short row is an error. */
  readonly strict?: boolean;
  readonly currency?: string;
  readonly longNumbers?: "exact" | "round";
  /** Each file is read by one task, unless the run sets a split size. */
  readonly isUnsplit?: true;
  /** False: a row is a line, so that a file may be cut at any line end. */
  readonly isMultiline: boolean;
  readonly fields?: readonly FieldSpec[];
  readonly decimal?: "." | ",";
  /** What stands for a missing value, besides nothing. */
  readonly nulls?: readonly string[];
}

export interface CsvWriterSpec {
  readonly kind: "csv";
  readonly delimiter: string;
  readonly columns: readonly string[] | undefined;
  readonly quote?: string | null;
  readonly escape?: string;
  readonly decimal?: "." | ",";
  /** Texts that a spreadsheet would take for something else are written so that it shows them as they are. */
  readonly isForSpreadsheets?: boolean;
  readonly dates?: DateColumns;
}
