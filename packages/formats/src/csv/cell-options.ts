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
      text: `${JSON.stringify(openText)} may be ${openText.replace(other, "")}, as in the other files, or a fraction; in that case, read this file alone, with csv({ decimal: "${other}" }), and otherwise use csv({ decimal: "${decimal}" })`,
    });
}

function decimalOptionsOf(
  { fields = [], decimal }: CsvReaderSpec,
  { style, columns, dataAt }: CsvDialect,
  data: CsvSample,
  { problem }: TableReports,
): CellOptions {
  if (fields.length === 0) return {};
  if (decimal !== undefined) return { decimal };
  const byColumn = new Map(fields.map((field) => [columns.indexOf(field.name), field] as const).reverse());
  const fieldsOfColumns = columns.names.map((_, column) => byColumn.get(column));
  const { separator, openText, isMixed, unsettled = [] } = findDecimal(data, style, fieldsOfColumns);
  if (separator !== undefined) return { decimal: separator, isDecimalFound: true, unsettled };
  // Commas between cells imply decimal points, unless another column contradicts that.
  const isDecimalOpen = style.delimiter !== "," || isMixed === true;
  if (openText === undefined || !isDecimalOpen) return { isDecimalOpen };
  throw problem(dataAt + data.text.lastIndexOf("\n", data.text.indexOf(openText)) + 1, openNumber(openText));
}
