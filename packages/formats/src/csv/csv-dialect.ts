/**
 * Detects the dialect of a CSV file. It depends only on the file's beginning and the job's options, so all
 * tasks of a split file reach the same result independently.
 */
import type { CsvReaderSpec } from "@fanfold/job";
import { ColumnNames } from "../columns/column-names.js";
import { commentAbove, findHeader, firstRowOf, shortTableAt, usualWidth } from "../columns/table-header.js";
import type { CsvDialect, CsvStyle } from "./csv-rows.js";
import {
  type CsvSample,
  findSeparator,
  hasOnlyDecimalCommas,
  sampleChars,
  separatorBesides,
  separators,
  type Trial,
  tryStyle,
} from "./csv-separator.js";
import { lookalikeOf, otherDocument, otherThanCsv } from "./other-than-csv.js";
import { usualDialect } from "./usual-dialect.js";

/** Creates the error for a problem at position `at` of the text. */
export type DialectProblem = (at: number, reason: string) => Error;

/** The most line breaks that the names in a header may contain, however much of the file is examined. */
const headerLinesMax = 100;
/** With this many short rows, the file's writer is assumed to omit trailing empty cells on purpose. */
const habitRowsMin = 16;

/**
 * Detects the dialect from the beginning of a file. Returns undefined if the first row is longer than the
 * sample.
 *
 * @throws the error of `problem` if the file contradicts the options or is ambiguous
 */
export function dialectOf(
  sample: CsvSample,
  spec: CsvReaderSpec,
  problem: DialectProblem,
): CsvDialect | undefined {
  return usualDialect(sample, spec) ?? studiedDialect(sample, spec, problem);
}

/**
 * The full detection, for any file. `dialectOf` calls it when the shortcut for ordinary files does not apply.
 */
export function studiedDialect(
  { text, isWhole }: CsvSample,
  spec: CsvReaderSpec,
  problem: DialectProblem,
): CsvDialect | undefined {
  const isTold = Array.isArray(spec.header) || spec.skip !== undefined;
  const other = otherThanCsv(text) ?? (isTold ? undefined : otherDocument(text));
  if (other !== undefined) throw problem(0, other);
  const start = tableStart(text, spec, problem);
  const options = start.separator === undefined ? spec : { ...spec, delimiter: start.separator };
  const escaped = spec.escape === undefined ? escapedSample(text, isWhole) : undefined;
  for (let chars = sampleChars; ; chars *= 2) {
    const isAll = start.at + chars >= text.length;
    const sample = { text: text.slice(start.at, start.at + chars), isWhole: isWhole && isAll };
    const trial = bestTrial(sample, escaped, options, (at, reason) => problem(start.at + at, reason));
    const [first] = trial.malformed;
    if (first !== undefined && first.at <= (trial.starts[0] ?? first.at)) {
      throw problem(start.at + first.at, first.reason);
    }
    const isEnough = trial.rows.length > (isAll ? 0 : 1) || sample.isWhole;
    if (isEnough) {
      const dialect = withColumns(trial, text, start.at, spec, problem);
      return withOtherFormat(
        dialect,
        isTold ? undefined : (lookalikeOf(text) ?? hiddenTable(sample, dialect, spec)),
      );
    }
    if (isAll && sample.text.split("\n", headerLinesMax + 1).length > headerLinesMax) {
      throw problem(start.at, "a quote is never closed");
    }
    if (isAll) return undefined;
  }
}

/** Returns a warning for a short table that is read as one column, because it has more notes above it than rows. */
function hiddenTable(
  sample: CsvSample,
  { columns, style }: CsvDialect,
  spec: CsvReaderSpec,
): string | undefined {
  if (columns.names.length > 1 || !sample.isWhole) return undefined;
  for (const delimiter of spec.delimiter === undefined ? separators : [spec.delimiter]) {
    const { rows, starts } = tryStyle(sample, { ...style, delimiter });
    const index = shortTableAt(rows);
    if (index === undefined) continue;
    const above = countOf("\n", sample.text.slice(0, starts[index]));
    return `it begins with one column, but a table seems to begin in line ${above + 1}; if so, use csv({ skip: ${above} }), and otherwise csv({ skip: 0 })`;
  }
  return undefined;
}

/** Returns where the table starts: after the lines that the job skips, or after Excel's `sep=` line. */
function tableStart(
  text: string,
  { skip, delimiter }: CsvReaderSpec,
  problem: DialectProblem,
): { readonly at: number; readonly separator?: string } {
  let at = 0;
  for (let line = 0; line < (skip ?? 0); line += 1) {
    const end = text.indexOf("\n", at);
    at = end < 0 ? text.length : end + 1;
  }
  const told = skip === undefined ? /^sep=([^\r\n])\r?(?:\n|$)/i.exec(text) : null;
  if (told === null) return { at };
  const [line, separator = ""] = told;
  if (delimiter !== undefined && delimiter !== separator)
    throw problem(0, otherSeparator(separator, delimiter));
  return { at: line.length, separator };
}

/**
 * Returns a sample that starts at the first row with a backslash before a quote. Such rows are rare, so the
 * usual sample may have none.
 */
function escapedSample(text: string, isWhole: boolean): CsvSample | undefined {
  const found = text.indexOf('\\"');
  if (found < 0) return undefined;
  const start = text.lastIndexOf("\n", found) + 1;
  const end = Math.max(start + sampleChars, found + 2);
  return { text: text.slice(start, end), isWhole: isWhole && end >= text.length };
}

function bestTrial(
  sample: CsvSample,
  escaped: CsvSample | undefined,
  spec: CsvReaderSpec,
  problem: DialectProblem,
): Trial {
  const style: CsvStyle = {
    delimiter: spec.delimiter ?? ",",
    quote: spec.quote === undefined ? '"' : spec.quote,
    hasBackslashes: spec.escape === "\\",
    comment: spec.comment ?? null,
    hasBlanks: false,
    ...(spec.unquotedEscapes === true ? { hasUnquotedEscapes: true } : {}),
    ...(/^[^\n]*\r\r\n/.test(sample.text) ? { hasDoubledReturns: true } : {}),
  };
  const plain = trialOf(sample, style, spec);
  const isEscaped = escaped !== undefined && hasBackslashes(escaped, plain.style);
  const best = isEscaped ? trialOf(sample, { ...style, hasBackslashes: true }, spec) : plain;
  checkDelimiter(best, sample, spec, problem);
  return withoutBlanks(best, sample);
}

/** Whether fewer rows are malformed if a backslash escapes the quote after it. */
function hasBackslashes(sample: CsvSample, style: CsvStyle): boolean {
  const [plain, escaped] = [false, true].map(
    (isEscaped) => tryStyle(sample, { ...style, hasBackslashes: isEscaped }).malformed.length,
  );
  return escaped! < plain!;
}

function trialOf(sample: CsvSample, style: CsvStyle, spec: CsvReaderSpec): Trial {
  const cut = (delimiter: string): Trial => tryStyle(sample, { ...style, delimiter });
  if (spec.delimiter !== undefined) return cut(spec.delimiter);
  const { separator = style.delimiter, rival } = findSeparator(sample, style) ?? {};
  const trial = cut(separator);
  if (separator !== style.delimiter && mayBeOneColumn(trial, spec)) {
    const column = cut(style.delimiter);
    if (column.malformed.length === 0 && column.rows.every((row) => row.length === 1))
      return { ...column, unused: separator };
  }
  if (rival === undefined || hasFields(trial.rows, spec)) return trial;
  const other = cut(rival);
  return hasFields(other.rows, spec) ? other : { ...trial, rival };
}

/** Whether the file may have a single column: its first row has one cell, and no later row is certainly the header. */
function mayBeOneColumn({ rows }: Trial, { header }: CsvReaderSpec): boolean {
  if (Array.isArray(header)) return header.length === 1;
  const { index, isSure } = findHeader(rows);
  return rows[0]?.length === 1 && (index === 0 || !isSure);
}

/**
 * Returns the trial with spaces after delimiters removed, if the file is written like `1, "a", 2`. That is
 * assumed if the header and most cells have them. The space may be missing before a quote.
 */
function withoutBlanks(plain: Trial, sample: CsvSample): Trial {
  const blanksIn = (row: readonly string[]): number => row.filter((cell) => cell.startsWith(" ")).length;
  const cellsIn = (row: readonly string[]): number => row.slice(1).filter((cell) => cell !== "").length;
  const [first = []] = plain.rows;
  const isLikely = plain.style.delimiter !== " " && cellsIn(first) > 0 && blanksIn(first) >= cellsIn(first);
  if (!isLikely || total(plain.rows, blanksIn) * 2 < total(plain.rows, cellsIn)) return plain;
  const spaced = tryStyle(sample, { ...plain.style, hasBlanks: true });
  return spaced.malformed.length > plain.malformed.length ? plain : spaced;
}

function total(rows: Trial["rows"], of: (row: readonly string[]) => number): number {
  return rows.reduce((sum, row) => sum + of(row), 0);
}

/** Rejects a file that another delimiter splits better than the one that the job specifies. */
function checkDelimiter(
  { rows, style }: Trial,
  sample: CsvSample,
  spec: CsvReaderSpec,
  problem: DialectProblem,
): void {
  const { delimiter, header } = spec;
  const isOneColumn = Array.isArray(header) && header.length === 1;
  if (delimiter === undefined || rows.length < 2 || isOneColumn || hasFields(rows, spec)) return;
  const other = findSeparator(sample, style);
  if (other === undefined || other.separator === delimiter || other.share <= 0.9) return;
  const told = usualWidth(rows.map((row) => row.length));
  const isBetter =
    told.width > 1
      ? other.share > told.rows / rows.length ||
        (delimiter === "," && other.rival === undefined && hasOnlyDecimalCommas(sample.text))
      : Array.isArray(header) || hasHeader(sample, { ...style, delimiter: other.separator });
  if (isBetter) throw problem(0, otherSeparator(other.separator, delimiter));
}

/**
 * Whether the header has a column for each declared field, which shows that it was split as the job intends.
 */
function hasFields(rows: Trial["rows"], { header, fields = [] }: CsvReaderSpec): boolean {
  if (Array.isArray(header) || fields.length === 0) return false;
  const columns = ColumnNames.ofHeader(rows[findHeader(rows).index] ?? []);
  return fields.every(({ name }) => columns.indexOf(name) >= 0);
}

/**
 * Whether the sample has a header in this style, as opposed to being one column of texts that contain the
 * delimiter.
 */
function hasHeader(sample: CsvSample, style: CsvStyle): boolean {
  const { rows } = tryStyle(sample, style);
  const { index, width, isSure } = findHeader(rows);
  return isSure && (rows[index]?.length ?? 0) >= width;
}

function otherSeparator(found: string, told: string): string {
  const [right, wrong] = [JSON.stringify(found), JSON.stringify(told)];
  return `${right} is the delimiter, not ${wrong}: use csv({ delimiter: ${right} }), or omit the delimiter`;
}

function openDelimiter(taken: string, rival: string): string {
  const [one, other] = [JSON.stringify(taken), JSON.stringify(rival)];
  return `the delimiter may be ${one} or ${other}, because both split all rows evenly; use csv({ delimiter: ${one} }) or csv({ delimiter: ${other} })`;
}

function withColumns(
  trial: Trial,
  text: string,
  start: number,
  spec: CsvReaderSpec,
  problem: DialectProblem,
): CsvDialect {
  const { style, rival, unused } = trial;
  const table = Array.isArray(spec.header)
    ? withNames(trial, text, start, spec.header, spec.repeatedHeaders === "keep")
    : withHeader(trial, text, start, spec, problem);
  const fills = spec.fill ?? leavesCellsOut(text.slice(table.dataAt), style, table.columns.names.length);
  const dialect = { style, fills, ...table };
  if (unused !== undefined && spec.skip === undefined) {
    const shown = JSON.stringify(unused);
    const warning = `its first row has one column, although others contain ${shown}; if that is the delimiter, use csv({ delimiter: ${shown} }), with skip for a title; ${oneColumn(text)}`;
    return withOtherFormat(dialect, warning);
  }
  return withOtherFormat(dialect, rival && openDelimiter(style.delimiter, rival));
}

function withOtherFormat(dialect: CsvDialect, text: string | undefined): CsvDialect {
  return text ? { ...dialect, warning: { code: "FORMAT_AMBIGUOUS", text } } : dialect;
}

/**
 * Builds the dialect when the job gives the column names. The first row may still be a header, as in the
 * first file of a table that was split into several.
 */
function withNames(
  { rows: [first, ...others], edges, starts, style }: Trial,
  text: string,
  start: number,
  names: readonly string[],
  keepsHeader: boolean,
): Omit<CsvDialect, "style" | "fills"> {
  const isHeader = !keepsHeader && first !== undefined && areNames(first, names);
  const end = isHeader ? edges.find((at) => at > starts[0]!)! : 0;
  const hasData = others.length > 0 || (first !== undefined && !isHeader);
  const headerText = isHeader
    ? rowText(text.slice(start + starts[0]!, start + end), first)
    : names.join(style.delimiter);
  return { columns: new ColumnNames(names), dataAt: start + end, headerLine: 0, headerText, hasData };
}

/** Returns the first row of a text, without its line end or the empty lines and comments after it. */
function rowText(text: string, cells: readonly string[]): string {
  const lines = countOf("\n", cells.join("")) + 1;
  return text
    .split("\n", lines)
    .join("\n")
    .replace(/\r\r?$/, "");
}

/** Whether a row consists of the column names, optionally followed by empty cells. */
function areNames(row: readonly string[], names: readonly string[]): boolean {
  return row.length >= names.length && row.every((cell, index) => cell.trim() === (names[index] ?? ""));
}

function withHeader(
  { rows, starts, edges }: Trial,
  text: string,
  start: number,
  { skip, strict, fields = [] }: CsvReaderSpec,
  problem: DialectProblem,
): Omit<CsvDialect, "style" | "fills"> {
  const found = findHeader(rows);
  const index = skip === undefined ? found.index : 0;
  const headerAt = starts[index] ?? 0;
  const headerLine = text.slice(0, start + headerAt).split("\n").length;
  if (skip === undefined && !found.isSure) {
    const comment = commentAbove(rows);
    if (comment !== undefined)
      throw problem(
        0,
        `lines that begin with ${comment} seem to be comments; use csv({ comment: "${comment}" })`,
      );
    const first = rows[0]!.length > 1 ? "if it is the first line, use csv({ skip: 0 })" : oneColumn(text);
    const reason = `is line ${headerLine} the header? Then use csv({ skip: ${headerLine - 1} }); ${first}`;
    throw problem(0, reason);
  }
  const header = rows[index] ?? [];
  const columns = ColumnNames.ofHeader(header.slice(0, Math.max(found.width, namedCells(header))));
  const isDeclared = fields.some(({ name }) => columns.indexOf(name) >= 0);
  const isNamed = skip !== undefined || index > 0 || isDeclared;
  const firstRow = isNamed ? "header" : firstRowOf(rows);
  if (firstRow === "data") throw problem(0, `the first row seems to be data; ${headerAdvice}`);
  if (header.some((name) => /\r(?!\n)/.test(name))) throw problem(0, "lines end in \\r alone, not in \\n");
  const rival = isDeclared || skip !== undefined ? undefined : found.skipsTable && !strict ? 0 : found.rival;
  const warning =
    rival !== undefined
      ? otherHeader(headerLine, 1 + countOf("\n", text.slice(0, start + starts[rival]!))) +
        (header.length === 1 ? `; ${oneColumn(text)}` : "")
      : firstRow === "open" && `the first row may be data or the header; ${headerAdvice}`;
  return {
    columns,
    ...(warning !== false && { warning: { code: "HEADER_AMBIGUOUS", text: warning } }),
    dataAt: start + (rows.length === 0 ? 0 : edges.find((at) => at > headerAt)!),
    headerLine,
    headerText: rowText(text.slice(start + headerAt), header),
    hasData: rows.length > index + 1,
  };
}

function otherHeader(taken: number, rival: number): string {
  return `the header may be line ${taken} or line ${rival}; use csv({ skip: ${taken - 1} }) or csv({ skip: ${rival - 1} })`;
}

const headerAdvice =
  'if it is data, name the columns: csv({ header: ["…"] }); if it is the header, use csv({ skip: 0 })';

/**
 * Whether the file habitually omits trailing empty cells. Such rows may be rare, so the whole text is
 * examined.
 */
function leavesCellsOut(text: string, style: CsvStyle, width: number): boolean {
  if (countOf(style.delimiter, text) >= (width - 1) * countOf("\n", text)) return false;
  const { rows } = tryStyle({ text, isWhole: false }, style);
  return rows.filter((row) => row.length < width).length >= habitRowsMin;
}

function countOf(character: string, text: string): number {
  let count = 0;
  for (let at = text.indexOf(character); at >= 0; at = text.indexOf(character, at + 1)) count += 1;
  return count;
}

/** Returns the number of cells up to the last non-empty one. */
function namedCells(header: readonly string[]): number {
  return header.findLastIndex((cell) => cell.trim() !== "") + 1;
}

/**
 * Returns advice for reading a single column whose texts contain a delimiter: specify one that they do not
 * contain.
 */
export function oneColumn(text: string): string {
  return `if the table has one column, use csv({ delimiter: ${JSON.stringify(separatorBesides(text))} })`;
}

const separatorNames: Readonly<Record<string, string>> = { "\t": "tabs", " ": "blanks" };

/** Describes a dialect in a few words, for the user. */
export function descriptionOf({ style, columns, fills, headerLine, warning }: CsvDialect): string {
  const { delimiter, quote, hasBackslashes, comment, hasBlanks } = style;
  const parts = [
    `${separatorNames[delimiter] ?? JSON.stringify(delimiter)} between cells${hasBlanks ? ", followed by a space" : ""}`,
    headerLine === 0 ? "no header" : `header in line ${headerLine}`,
    ...(quote === '"' ? [] : [quote === null ? "no quotes" : `${quote} as quote`]),
    ...(hasBackslashes ? ["backslashes before quotes"] : []),
    ...(comment === null ? [] : [`comments after ${comment}`]),
    ...(fills ? ["short rows filled"] : []),
  ];
  return `${parts.join("; ")}; columns ${columns}${warning === undefined ? "" : `; ${warning.text}`}`;
}
