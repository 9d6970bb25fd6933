/** Finds the header of a sheet by the rules of CSV. */
import type { XlsxSpec } from "@fanfold/job";
import { ColumnNames } from "../columns/column-names.js";
import { findHeader, firstRowOf, hasNameAboveNumbers } from "../columns/table-header.js";
import { isFilled, type SheetRow, textOfCell } from "./sheet-rows.js";

export interface SheetHeader {
  /** The columns that have a name, or a value in the first rows. */
  readonly columns: ColumnNames;
  /** Their positions in the sheet. */
  readonly places: readonly number[];
  /** The index of the first row of data. */
  readonly start: number;
  /** Set if the header seems to be data: a value for the option `header`. */
  readonly unnamed?: readonly string[];
  /** Describes another likely header, with the call that takes it. */
  readonly warning?: string;
}

/** @param rows the first rows below those that the job skips */
export function sheetHeader(rows: readonly SheetRow[], { header, skip }: XlsxSpec): SheetHeader {
  const used = usedColumns(rows);
  const [left, width] = [used[0] ?? 0, (used.at(-1) ?? -1) + 1];
  if (Array.isArray(header)) {
    // The names may or may not include empty columns to the left of the table.
    const first = Math.min(left, Math.max(0, width - header.length));
    return { columns: new ColumnNames(header), places: header.map((_, n) => first + n), start: 0 };
  }
  if (rows.length === 0) return { columns: new ColumnNames([]), places: [], start: 0 };
  const texts = rows.map(({ cells }) =>
    Array.from({ length: width - left }, (_, n) => textOfCell(cells[left + n])),
  );
  const { index, rival } = skip === undefined ? headerAmong(rows, texts) : { index: 0, rival: undefined };
  const { cells, number } = rows[index]!;
  const { names } = ColumnNames.ofHeader([...Array<string>(left).fill(""), ...texts[index]!]);
  const places = usedColumns(rows.slice(index));
  const mayBeData =
    header === undefined &&
    skip === undefined &&
    index === 0 &&
    cells.some((cell) => typeof cell !== "string");
  const other = rival === undefined ? undefined : rows[rival]!.number;
  return {
    columns: new ColumnNames(places.map((place) => names[place]!)),
    places,
    start: index + 1,
    ...(mayBeData &&
      other === undefined &&
      firstRowOf(texts) !== "header" && { unnamed: texts[0]!.map((_, n) => unnamedColumn(left + n)) }),
    ...(other !== undefined && {
      warning: `the header may be row ${other} or row ${number}; use xlsx({ skip: ${other - 1} }) or xlsx({ skip: ${number - 1} })`,
    }),
  };
}

export function unnamedColumn(place: number): string {
  return `column${place + 1}`;
}

function usedColumns(rows: readonly SheetRow[]): readonly number[] {
  const places = rows.flatMap(({ cells }) => cells.flatMap((cell, place) => (isFilled(cell) ? place : [])));
  return [...new Set(places)].sort((a, b) => a - b);
}

/** More single cells than this above a header may be a list of their own. */
const titlesMax = 10;

function headerAmong(
  rows: readonly SheetRow[],
  texts: readonly (readonly string[])[],
): { readonly index: number; readonly rival?: number | undefined } {
  const { index, isSure, rival, skipsTable } = findHeader(texts);
  if (skipsTable) return { index, rival: 0 };
  const counts = rows.map(({ cells }) => cells.filter(isFilled).length);
  const isBelowTitles = (at: number): boolean => counts.slice(0, at).every((count) => count === 1);
  if (index > 0 && !isSure && rival === 0) return { index: 0, rival: index };
  if (index > 0) return { index, rival: isSure || (isBelowTitles(index) && counts[index]! > 2) ? rival : 0 };
  // Empty columns between groups, and notes beside the table, leave gaps in a header.
  const most = Math.max(...counts);
  const full = counts.findIndex((count) => count * 2 > most);
  if (full === 0 || rows[full]!.cells.some((cell) => typeof cell !== "string")) return { index, rival };
  // A remark beside a list fills its row too, but the rows below it are as narrow as those above.
  const below = counts.slice(full + 1);
  if (below.filter((count) => count * 2 > most).length * 2 < below.length) return { index, rival };
  // A few captions may stand above groups of names, in merged cells.
  const isCaptions = (row: readonly string[], at: number): boolean =>
    counts[at]! * 3 <= counts[full]! && row.every((cell, n) => cell === "" || texts[full]![n] !== "");
  const hasCaptions = texts.slice(0, full).every(isCaptions) && hasNameAboveNumbers(texts.slice(full));
  return isBelowTitles(full) || hasCaptions
    ? { index: full, rival: full > titlesMax ? 0 : undefined }
    : { index, rival: full };
}
