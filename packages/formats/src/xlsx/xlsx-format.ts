/** The reader and the writer of `xlsx()`. */

import { FanfoldError, type Warn, withPrefix, type XlsxSpec } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import { inputName } from "@fanfold/stores";
import { ColumnNames } from "../columns/column-names.js";
import type { FileLook, FormatReader, FormatWriter, ReadContext, ReaderOf, WriterOf } from "../format.js";
import type { OpenInput } from "../open-input.js";
import { isMalformed } from "../text/malformed.js";
import { isSameRow, mayEndInTotals, totalsOf } from "../text/totals-row.js";
import { type SheetHeader, sheetHeader } from "./sheet-header.js";
import { SheetRecords } from "./sheet-records.js";
import { hasData, type SheetRow, sheetRows, textOfCell } from "./sheet-rows.js";
import { openWorkbook, type Sheet, type Workbook } from "./workbook.js";
import { WorkbookSink } from "./workbook-sink.js";

// A sheet is one compressed stream, so it cannot be split.
export const xlsxReader: FormatReader<ReaderOf<"xlsx">> = { read, look, cuts: () => Promise.resolve([]) };

export const xlsxWriter: FormatWriter<WriterOf<"xlsx">> = {
  open: (spec, fileStem) => new WorkbookSink(`${fileStem}.xlsx`, spec),
};

/** The header is searched among this many rows. */
const firstRowsMax = 100;

async function* read(
  spec: ReaderOf<"xlsx">,
  input: OpenInput,
  { session, warn }: ReadContext,
): AsyncGenerator<RecordBatch> {
  const { path } = input.file.range;
  const book = await openWorkbook(input, spec);
  const sheet = await chosenSheet(book, spec);
  const title = `sheet ${JSON.stringify(sheet.name)} of ${inputName(path)}`;
  const onUnsaved = (cell: string): void =>
    warn({
      code: "NULL_AMBIGUOUS",
      topic: "formulas",
      text: `the formula in cell ${cell} of ${title} has no saved result; to calculate it, save the workbook in Excel or LibreOffice`,
    });
  let table: SheetRecords | undefined;
  /** The last rows so far, which wait because they may hold totals. */
  let held: readonly SheetRow[] = [];
  let [start, isWhole] = [0, true];
  const batchOf = (rows: readonly SheetRow[]): RecordBatch => ({
    path,
    inputBytes: input.file.takeBytesRead(),
    ...recordsOf(rows, table!, session.skipsMalformed),
  });
  for await (let rows of tableRows(sheetRows(book, sheet, onUnsaved), spec)) {
    if (table === undefined) {
      const header = startOf(rows, spec);
      table = new SheetRecords(spec, header, { path, title, warn, reads: session.reads });
      if (spec.guessed !== undefined) await checkOtherSheets(book, sheet, spec, header, warn);
      rows = rows.slice(header.start);
      start = rows[0]?.number ?? 0;
      const warning =
        header.unnamed === undefined
          ? header.warning
          : `the header seems to be data; if so, use xlsx({ header: ${JSON.stringify(header.unnamed)} }), and otherwise xlsx({ header: true })`;
      // Declared fields confirm the header.
      if (warning !== undefined && (spec.fields === undefined || spec.guessed !== undefined))
        warn({ code: "HEADER_AMBIGUOUS", topic: "header", text: `in ${title}, ${warning}` });
    }
    const all = held.concat(rows);
    held = all.slice(-firstRowsMax);
    isWhole &&= held.length === all.length;
    yield batchOf(all.slice(0, -firstRowsMax));
  }
  const width = Math.max(...held.map(({ cells }) => cells.length));
  const textsOf = ({ cells }: SheetRow): string[] =>
    Array.from({ length: width }, (_, n) => textOfCell(cells[n]));
  const again = async function* (): AsyncGenerator<string[][]> {
    for await (const rows of sheetRows(book, sheet))
      yield rows.filter(({ number }) => number >= start).map(textsOf);
  };
  const end = { rows: held.map(textsOf), all: isWhole ? "whole" : again } as const;
  const mayHaveTotals = spec.totals !== "keep" && mayEndInTotals(end);
  const totals = mayHaveTotals ? await totalsOf(end, spec, withPrefix(`in ${title}, `, warn)) : [];
  yield batchOf(held.filter((_, n) => !totals.some((row) => isSameRow(row, end.rows[n]!))));
}

function recordsOf(
  rows: readonly SheetRow[],
  table: SheetRecords,
  skipsMalformed: boolean,
): Omit<RecordBatch, "path" | "inputBytes"> {
  const [records, offsets, malformed]: [unknown[], number[], FanfoldError[]] = [[], [], []];
  for (const row of rows) {
    try {
      records.push(table.of(row));
      offsets.push(row.number - 1);
    } catch (error) {
      if (!skipsMalformed || !isMalformed(error)) throw error;
      malformed.push(error);
    }
  }
  return { records, offsetOf: (index) => offsets[index]!, ...(malformed.length > 0 && { malformed }) };
}

async function look(spec: XlsxSpec, input: OpenInput): Promise<FileLook> {
  const book = await openWorkbook(input, spec);
  const sheet = await chosenSheet(book, spec);
  const start = await headerOf(book, sheet, spec);
  const { columns, unnamed, warning } = start;
  const others = await otherSheets(book, sheet, spec, start);
  const isContinued = others.some(({ isLikely }) => isLikely);
  const names = others.map(({ name }) => name);
  return {
    columns,
    sheet: { name: sheet.name, others: names, isContinued, unnamed, hasRival: warning !== undefined },
  };
}

/** `rows` counts the rows below the header, up to about `firstRowsMax`. */
type SheetStart = SheetHeader & { readonly rows: number; readonly isProse: boolean };

async function headerOf(book: Workbook, sheet: Sheet, spec: XlsxSpec): Promise<SheetStart> {
  let first: readonly SheetRow[] = [];
  for await (first of tableRows(sheetRows(book, sheet), spec)) break;
  return startOf(first, spec);
}

function startOf(first: readonly SheetRow[], spec: XlsxSpec): SheetStart {
  const header = sheetHeader(first.slice(0, firstRowsMax), spec);
  const isProse = first.every(({ cells }) => cells.every((cell) => typeof cell === "string"));
  return { ...header, isProse, rows: Math.min(first.length, firstRowsMax) - header.start };
}

/** A cover or a summary has a few rows, and the sheet with the data has many times more. Notes may be longer, but are narrow, and only text. */
const cover = { rowsMax: 10, factor: 5, columnsMax: 2 };

/** Whether another sheet may continue the one that is read, or be the table that is meant. */
function mayBeData(own: SheetStart, other: SheetStart): boolean {
  const { names } = own.columns;
  const shared = names.filter((name) => other.columns.indexOf(name) >= 0).length;
  const isAsWide = other.columns.names.length === names.length;
  return (
    shared === names.length ||
    (isAsWide && (2 * shared >= names.length || other.unnamed !== undefined)) ||
    (names.length <= cover.columnsMax &&
      other.columns.names.length > cover.columnsMax &&
      other.rows > own.rows &&
      own.isProse) ||
    (own.rows <= cover.rowsMax && other.rows > cover.factor * Math.max(1, own.rows))
  );
}

/** Returns the visible sheets with data that are not read, unless the job has chosen one. A sheet that is too large to be read counts as having data. */
async function otherSheets(
  book: Workbook,
  chosen: Sheet,
  spec: XlsxSpec,
  own: SheetStart,
): Promise<readonly { readonly name: string; readonly isLikely: boolean }[]> {
  const others = [];
  for (const sheet of spec.sheet === undefined ? book.sheets : []) {
    if (sheet === chosen || sheet.isHidden || !(await hasData(book, sheet))) continue;
    const { header: _, ...unnamed } = spec;
    const header = await headerOf(book, sheet, unnamed).catch(() => undefined);
    others.push({ name: sheet.name, isLikely: header === undefined || mayBeData(own, header) });
  }
  return others;
}

/** Warns of a sheet that is left out although it continues the table, or is the one that is read of the other workbooks. */
async function checkOtherSheets(
  book: Workbook,
  sheet: Sheet,
  spec: ReaderOf<"xlsx">,
  start: SheetStart,
  warn: Warn,
): Promise<void> {
  const others = await otherSheets(book, sheet, spec, start);
  const usual = others.find(({ name }) => spec.guessed?.sheets?.includes(name));
  const likely = usual ?? others.find(({ isLikely }) => isLikely);
  if (likely === undefined) return;
  const [path, names] = [inputName(book.file.range.path), new ColumnNames(others.map(({ name }) => name))];
  warn({
    code: "DATA_LEFT_OUT",
    topic: `sheets ${sheet.name} ${likely.name}`,
    text: `${path} has data in the sheet ${JSON.stringify(sheet.name)} and in ${names}, but a reader reads only one; choose it with xlsx({ sheet: ${JSON.stringify(likely.name)} }) or xlsx({ sheet: ${JSON.stringify(sheet.name)} })`,
  });
}

/** Drops the skipped rows. The first batch has all rows that decide the header. */
async function* tableRows(
  batches: AsyncIterable<readonly SheetRow[]>,
  { skip = 0 }: XlsxSpec,
): AsyncGenerator<readonly SheetRow[]> {
  let held: SheetRow[] = [];
  let count = 0;
  for await (const batch of batches) {
    const rows = batch.filter(({ number }) => number > skip);
    held = held.concat(rows);
    count += rows.length;
    if (count >= firstRowsMax) yield held.splice(0);
  }
  yield held;
}

async function chosenSheet(book: Workbook, { sheet }: XlsxSpec): Promise<Sheet> {
  const { sheets } = book;
  if (sheet === undefined && sheets.length > 1)
    for (const each of sheets) if (!each.isHidden && (await hasData(book, each))) return each;
  const found =
    typeof sheet === "string"
      ? sheets.find(({ name }) => name.toLowerCase() === sheet.toLowerCase())
      : sheets[(sheet ?? 1) - 1];
  if (found !== undefined) return found;
  const { path } = book.file.range;
  const names = sheets.map(({ name }) => JSON.stringify(name));
  const advice =
    names.length === 0 ? "" : `; choose one of ${names.join(", ")}, as in xlsx({ sheet: ${names[0]} })`;
  throw new FanfoldError(
    "RECORD_MALFORMED",
    `${inputName(path)} has no sheet ${JSON.stringify(sheet ?? 1)}${advice}`,
    { details: { path } },
  );
}
