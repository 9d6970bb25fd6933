/** Finds the header of a table that may have a title, notes or blank columns around it. */

/** The most rows of title and notes that may precede a header. */
const titleRowsMax = 30;

export interface FoundHeader {
  /** The index of the header among the rows. */
  readonly index: number;
  /** The number of columns that have a name or any text. */
  readonly width: number;
  /** Whether no other row is likely to be the header. */
  readonly isSure: boolean;
  /** The index of another row that could be the header. It is set if the ambiguity deserves a warning but not an error. */
  readonly rival?: number;
  /** Set if the rows above the header seem to be another table, and not a title. */
  readonly skipsTable?: true;
}

/** Finds the header among the first rows of a file. It is the first row, unless that lacks cells or names. */
export function findHeader(rows: readonly (readonly string[])[]): FoundHeader {
  const width = widthOf(rows);
  const isHeader = (row: readonly string[]): boolean =>
    row.length >= width && row.slice(1, width).every((cell) => !isBlank(cell));
  const first = { index: 0, width, isSure: true };
  if (rows.length > 0 && isHeaderWithGap(rows[0]!, width)) return first;
  if (rows.length === 0 || (isHeader(rows[0]!) && !isComment(rows, width))) return first;
  const near = rows.slice(0, titleRowsMax);
  const index = near.findIndex(
    (row, at) =>
      at > 0 && isHeader(row) && (!row.some(isNumeric) || isOfPeriods(rows.slice(at), rows[0]!, width)),
  );
  if (index < 0) {
    const rival = isLikeTitle(rows[0]!, width) ? near.findIndex((row, at) => at > 0 && isHeader(row)) : -1;
    return rival < 0 ? first : { ...first, rival };
  }
  const above = rows.slice(0, index).filter((row) => !commentMark.test(row[0]!));
  const hasDataAbove = above.slice(1).some((row) => isLikeRow(row, width) && row.some(isNumeric));
  // Prefer the first row: the row that was found is probably data that happens to have no number.
  if (hasDataAbove && !isLikeTitle(rows[0]!, width) && !rows[0]!.some(isNumeric))
    return { ...first, rival: index };
  const beside = tableBeside(rows, index);
  if (beside === "sure") return { ...first, rival: index };
  const isSure = rows[index]!.some(isNumeric) || hasNumbersBelow(rows.slice(index), width);
  return beside === "likely" || above.some((row) => isLikeRow(row, width))
    ? { index, width, isSure, rival: 0 }
    : { index, width, isSure, ...(hasTable(above) && { skipsTable: true }) };
}

/**
 * Tells whether a narrow table begins in the first row and runs on through the row `index`, which only a small table beside it
 * fills. Notes above a real header may have the same shape, but they do not continue below it.
 */
function tableBeside(rows: readonly (readonly string[])[], index: number): "sure" | "likely" | undefined {
  const placesOf = (row: readonly string[]): number[] => row.flatMap((cell, n) => (isBlank(cell) ? [] : n));
  const places = placesOf(rows[0]!);
  const isNarrow = (row: readonly string[]): boolean => placesOf(row).join() === places.join();
  if (index < 2 || places.length < 2 || !rows.slice(0, index).every(isNarrow)) return undefined;
  const table = rows.map((row) => places.map((place) => row[place] ?? ""));
  if (hasNameAboveNumbers(table.slice(index))) return undefined;
  const [above, below] = [table.slice(1, index), table.slice(index + 1)];
  const recurs = (cell: string, column: number): boolean =>
    [above, below].every((part) => part.some((row) => row[column] === cell));
  if (table[index]!.some(recurs)) return "sure";
  const end = rows.findIndex((row, at) => at > index && isNarrow(row));
  return end > 0 && rows.length - end >= end - index && rows.slice(end).every(isNarrow)
    ? "likely"
    : undefined;
}

/** Notes such as the date and the author of a report come as pairs of cells too, but few in a row have a number. */
const tableRowsMin = 5;

/** Whether many consecutive rows have several cells, and a number in the same column. */
function hasTable(rows: readonly (readonly string[])[]): boolean {
  return rows.some((first, at) => {
    const run = rows.slice(at, at + tableRowsMin);
    const isRun = run.length === tableRowsMin && run.every((row) => filledCells(row) > 1);
    return isRun && first.some((_, column) => run.every((row) => isNumeric(row[column] ?? "")));
  });
}

export function filledCells(row: readonly string[]): number {
  return row.filter((cell) => !isBlank(cell)).length;
}

/** Whether a row looks like part of the table. Notes fill one or two cells, while table rows fill most. */
function isLikeRow(row: readonly string[], width: number): boolean {
  return row.length >= width && filledCells(row) > Math.max(1, width / 2);
}

/** Whether a row is at most half filled. Columns before the first name do not count: pandas leaves those of its index unnamed. */
function isLikeTitle(row: readonly string[], width: number): boolean {
  const start = row.findIndex((cell) => !isBlank(cell));
  return filledCells(row) * 2 <= width - start;
}

/**
 * Whether the first row is a header with years, months or days as column names. This requires that the cells
 * below those names are not dates or years, and that the row `top` looks like a title.
 */
function isOfPeriods(
  [names = [], ...rows]: readonly (readonly string[])[],
  top: readonly string[],
  width: number,
): boolean {
  const isPeriod = (cell: string): boolean =>
    isYear(cell) || isDate(cell) || /^\s*(?:19|20)\d\d[-/]\d\d\s*$/.test(cell);
  const hasOthersBelow = (column: number): boolean => {
    const cells = rows.map((row) => row[column] ?? "").filter((cell) => !isBlank(cell));
    return cells.length > 0 && !cells.some(isPeriod);
  };
  return (
    isLikeTitle(top, width) &&
    names.every((name, column) => !isNumeric(name) || (isPeriod(name) && hasOthersBelow(column)))
  );
}

/**
 * Returns the index of a table's header if the title and notes above it outnumber its rows. Such a file seems
 * to have only one column.
 */
export function shortTableAt(rows: readonly (readonly string[])[]): number | undefined {
  const index = rows.findIndex((row) => row.length > 1);
  const table = rows.slice(index);
  const isTable =
    index > 0 && table.every((row) => row.length === table[0]!.length) && hasNameAboveNumbers(table);
  return isTable ? index : undefined;
}

/** Matches the prefixes that start a comment line. */
export const commentMark: RegExp = /^(?:#|\/\/|--|%|```)/;

/** Returns the comment prefix of the first rows, if the row after them is certainly the header. */
export function commentAbove(rows: readonly (readonly string[])[]): string | undefined {
  const mark = commentMark.exec(rows[0]?.[0] ?? "")?.[0];
  if (mark === undefined) return undefined;
  const others = rows.filter(([cell = ""]) => !cell.startsWith(mark));
  const { index, width } = findHeader(others);
  return index === 0 && hasNumbersBelow(others, width) ? mark : undefined;
}

/** The classification of a table's first row: column names, data, or ambiguous (`open`). */
export type FirstRow = "header" | "data" | "open";

/** Classifies the first row by comparing its cells with the columns below them. */
export function firstRowOf(rows: readonly (readonly string[])[]): FirstRow {
  if (beginsWithData(rows)) return "data";
  if (hasDecimalsAboveDecimals(rows)) return "open";
  if (hasNameAboveNumbers(rows)) return "header";
  const [first = [], ...others] = rows;
  const columns = first
    .map((name, column) => {
      const cells = others.map((row) => row[column] ?? "").filter((cell) => !isBlank(cell));
      return { name, cells };
    })
    .filter(({ cells }) => cells.length > 0);
  // Without rows below it to compare with, the first row is classified by its own cells.
  if (columns.length === 0) return first.some(isValue) ? "open" : "header";
  const numbers = columns.filter(({ name, cells }) => isWhole(name) && cells.every(isWhole));
  if (numbers.length === 0) {
    const isLikeData = ({ name, cells }: (typeof columns)[number]): boolean =>
      cells.includes(name) || cells.every((cell) => areOfOneRule(name, cell));
    return columns.some(isLikeData) ? "open" : "header";
  }
  const names = numbers.map(({ name }) => Number(name));
  const hasOnlyNumbers = numbers.length === columns.length;
  if (numbers.every(({ name, cells }) => isYear(name) && !cells.every(isYear))) return "header";
  if (names.length > 2 && isCounted(names, hasOnlyNumbers ? [0] : [0, 1])) return "header";
  // Distinct numbers may be column names, such as status codes. Repeated numbers are data.
  return hasOnlyNumbers && new Set(names).size < names.length ? "data" : "open";
}

/** Whether a column has a word in the first row and numbers in all others, apart from repetitions of the first row. */
export function hasNameAboveNumbers([first = [], ...others]: readonly (readonly string[])[]): boolean {
  const data = others.filter((row) => !isRepetition(row, first));
  return first.some((name, column) => {
    const cells = data.map((row) => row[column] ?? "").filter((cell) => !isBlank(cell));
    return hasLetters(name) && cells.length > 0 && cells.every(isNumeric);
  });
}

/**
 * Whether a row repeats the header. A cell with a byte-order mark matches any name: it starts a concatenated
 * file, and the mark hid its quotes from the parser.
 */
function isRepetition(row: readonly string[], header: readonly string[]): boolean {
  return header.every((name, column) => row[column] === name || row[column]?.startsWith("\uFEFF"));
}

/** Whether the names are consecutive numbers such as 0, 1, 2, which programs use for unnamed columns. */
function isCounted(names: readonly number[], starts: readonly number[]): boolean {
  return starts.some((start) => names.every((name, index) => name === start + index));
}

/** Whether two texts follow the same pattern, like that of A17, ada@example.org or 10:30. */
export function areOfOneRule(one: string, other: string): boolean {
  return /[\d@:/]/.test(one) && formOf(one) === formOf(other);
}

function formOf(text: string): string {
  return text.replaceAll(/\p{L}+/gu, "a").replaceAll(/\d+/g, "0");
}

export function hasLetters(cell: string): boolean {
  return /\p{L}/u.test(cell);
}

function isWhole(cell: string): boolean {
  return /^\s*[+-]?\d+\s*$/.test(cell);
}

function isYear(cell: string): boolean {
  return /^\s*(?:19|20)\d\d\s*$/.test(cell);
}

/**
 * Whether the first row is most likely data: it has a date above dates, or a number above numbers next to a
 * word that recurs below. Column names may also be numbers or dates, but then the values below differ in
 * kind.
 */
function beginsWithData([first = [], ...others]: readonly (readonly string[])[]): boolean {
  const isLike = (is: (cell: string) => boolean) => (cell: string, column: number) => {
    if (!is(cell)) return false;
    const below = others.map((row) => row[column] ?? "").filter((other) => !isBlank(other));
    return below.length > 0 && below.every(is);
  };
  if (first.some(isLike(isDate))) return true;
  if (!first.some(isLike(isNumeric))) return false;
  const isRepeated = others.some((row) => row.join("\n") === first.join("\n"));
  const comesAgain = (cell: string, column: number): boolean =>
    hasLetters(cell) && others.some((row) => row[column] === cell);
  return !isRepeated && first.some(comesAgain);
}

/**
 * Whether the first row has only numbers, with a decimal above another decimal. Such a row is usually data,
 * but columns may be named by quantiles or wavelengths.
 */
function hasDecimalsAboveDecimals([first = [], second = []]: readonly (readonly string[])[]): boolean {
  const isNumber = (cell: string): boolean => isNumeric(cell) || hasDecimals(cell);
  return (
    first.every(isNumber) &&
    first.some((cell, column) => hasDecimals(cell) && hasDecimals(second[column] ?? ""))
  );
}

function isDate(cell: string): boolean {
  return /^\s*(?:\d{4}-\d{2}-\d{2}|\d{1,2}([./])\d{1,2}\1\d{4})(?:[T ]|$)/.test(cell);
}

/** Whether a cell is more likely a value than a name: a number, an amount, a date, a mail address or a URL. */
function isValue(cell: string): boolean {
  return (
    isNumeric(cell) || isDate(cell) || hasDecimals(cell) || /^\s*(?:[^\s@]+@\w+\.\w|https?:\/\/)/.test(cell)
  );
}

function hasDecimals(cell: string): boolean {
  return /^\s*[+-]?\d*[.,]\d+(?:e[+-]?\d+)?\s*$/i.test(cell);
}

/** Whether a row looks like a header in which exactly one of several columns has no name. */
function isHeaderWithGap(row: readonly string[], width: number): boolean {
  const names = row.slice(0, width);
  return row.length >= width && width > 3 && names.filter(isBlank).length === 1 && !names.some(isNumeric);
}

/**
 * Whether a first row that starts with # is a comment. It is the header, as NumPy writes it, unless a better
 * one follows.
 */
function isComment(rows: readonly (readonly string[])[], width: number): boolean {
  const [first, second] = rows;
  if (first?.[0]?.startsWith("#") !== true || second === undefined) return false;
  return second.length >= width && !second.some(isNumeric) && hasNumbersBelow(rows.slice(1), width);
}

/** Returns the most common number of cells, without trailing columns that are empty in all rows. */
export function widthOf(rows: readonly (readonly string[])[]): number {
  let { width } = usualWidth(rows.map((row) => row.length));
  while (width > 1 && rows.every((row) => isBlank(row[width - 1] ?? ""))) width -= 1;
  return width;
}

/** Returns the most common width and the number of rows that have it. A tie goes to the larger width. */
export function usualWidth(widths: readonly number[]): { readonly width: number; readonly rows: number } {
  const counts = new Map<number, number>();
  for (const width of widths) counts.set(width, (counts.get(width) ?? 0) + 1);
  let usual = { width: 1, rows: 0 };
  for (const [width, rows] of counts) {
    if (rows > usual.rows || (rows === usual.rows && width > usual.width)) usual = { width, rows };
  }
  return usual;
}

/** Whether some column has a word in the first row, and numbers or dates in all others. */
function hasNumbersBelow([names, ...rows]: readonly (readonly string[])[], width: number): boolean {
  return (names ?? []).slice(0, width).some((name, column) => {
    const cells = rows.map((row) => row[column] ?? "").filter((cell) => !isBlank(cell));
    return !isNumeric(name) && cells.length > 0 && cells.every(isNumeric);
  });
}

/** Whether a cell has digits but no letters, like a number, an amount, a date or a time. */
export function isNumeric(cell: string): boolean {
  return /\d/.test(cell) && !/\p{L}/u.test(cell);
}

export function isBlank(cell: string): boolean {
  const first = cell.charCodeAt(0);
  return cell === "" || ((first <= 32 || first > 126) && cell.trim() === "");
}
