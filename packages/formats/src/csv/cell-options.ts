/**
 * Determines the number notation of a table's declared fields, from the job's options or else from the first
 * rows.
 */

import type { CsvReaderSpec, GuessedSpec, Warn } from "@fanfold/job";
import type { CellOptions } from "../values/cell-values.js";
import { openNumber, openShape } from "../values/open-numbers.js";
import type { DialectProblem } from "./csv-dialect.js";
import type { CsvDialect } from "./csv-rows.js";
import { type CsvSample, tryStyle } from "./csv-separator.js";
import { findDecimal, isNumeric } from "./decimal-separator.js";

/** Callbacks for the errors and warnings that are found in a file's first rows. */
export interface TableReports {
  readonly problem: DialectProblem;
  readonly warn: Warn;
}

/**
 * Returns the options for parsing cells. `data` is the text from the first data row on.
 * @throws the error of `problem` for an ambiguous number
 */
export function cellOptionsOf(
  spec: CsvReaderSpec,
  dialect: CsvDialect,
  data: CsvSample,
  reports: TableReports,
): CellOptions {
  const { currency, longNumbers } = spec;
  checkGuessedDecimal(spec, dialect, data, reports);
  return { currency, longNumbers, ...decimalOptionsOf(spec, dialect, data, reports) };
}

/** A guess has one decimal separator for all files, but the delimiter of one may show another convention. */
function checkGuessedDecimal(
  { fields = [], decimal, guessed }: CsvReaderSpec & { readonly guessed?: GuessedSpec },
  { style, columns }: CsvDialect,
  data: CsvSample,
  { warn }: TableReports,
): void {
  const other = decimal === "," ? "." : ",";
  if (decimal === undefined || guessed?.given === undefined || "decimal" in guessed.given) return;
  if (style.delimiter !== (decimal === "," ? "," : ";")) return;
  const numeric = fields.filter(isNumeric).map(({ name }) => columns.indexOf(name));
  const cells = tryStyle(data, style).rows.flatMap((row) => numeric.map((column) => row[column] ?? ""));
  const openText = cells.find((cell) => openShape.exec(cell)?.[1] === other);
  if (openText !== undefined && !cells.some((cell) => cell.includes(decimal)))
    warn({
      code: "NUMBER_AMBIGUOUS",
      topic: "numbers",
      text: `${JSON.stringify(openText)} is read as ${openText.replace(other, "")}; if it is a fraction, read this file alone, with csv({ decimal: "${other}" })`,
    });
}

function decimalOptionsOf(
  { fields = [], decimal, delimiter, nulls = [] }: CsvReaderSpec,
  { style, columns, dataAt }: CsvDialect,
  data: CsvSample,
  { problem, warn }: TableReports,
): CellOptions {
  if (fields.length === 0) return {};
  if (decimal !== undefined) return { decimal, nulls };
  const byColumn = new Map(fields.map((field) => [columns.indexOf(field.name), field] as const).reverse());
  const fieldsOfColumns = columns.names.map((_, column) => byColumn.get(column));
  const { separator, openText, isMixed, unsettled = [] } = findDecimal(data, style, fieldsOfColumns);
  // Earlier releases read such files with decimal points, and their jobs must keep working.
  const prefersPoints = delimiter !== undefined || style.delimiter === ",";
  const warnOfPoint = (text: string): void =>
    warn({ code: "NUMBER_AMBIGUOUS", topic: "numbers", text: readWithPoint(text) });
  // Earlier releases rejected a table whose declared numbers have decimal commas, so no existing job relies
  // on decimal points in such a table.
  const hasOwnCommas = unsettled.length < fieldsOfColumns.filter(isNumeric).length;
  if (separator !== undefined)
    return {
      decimal: separator,
      isDecimalFound: true,
      nulls,
      unsettled,
      ...(prefersPoints && !hasOwnCommas ? { warnOfPoint } : {}),
    };
  // Semicolons are common in locales where the point is the thousands separator.
  if (openText === undefined && delimiter === ";") return { isDecimalOpen: true, warnOfPoint, nulls };
  if (openText === undefined) return { isDecimalOpen: !prefersPoints, nulls };
  const at = data.text.lastIndexOf("\n", data.text.indexOf(openText)) + 1;
  if (!prefersPoints) throw problem(dataAt + at, openNumber(openText));
  // Commas between cells imply decimal points, unless another column contradicts that.
  if (style.delimiter !== "," || isMixed === true) warnOfPoint(openText);
  return { nulls };
}

function readWithPoint(text: string): string {
  const [decimal, whole] = [text.trim(), text.trim().replace(".", "")];
  return `${JSON.stringify(text)} is read as ${decimal}; if it is ${whole}, use csv({ decimal: "," }), otherwise csv({ decimal: "." })`;
}
