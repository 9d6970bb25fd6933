/** Looks for a row of totals at the end of a CSV file. Only a file that seems to have one is read a second time, to add it up. */
import { type CsvReaderSpec, FanfoldError, type Warn } from "@fanfold/job";
import type { LineBlock } from "@fanfold/stores";
import type { OpenInput } from "../open-input.js";
import { mayEndInTotals, type TableEnd, totalsOf } from "../text/totals-row.js";
import type { CsvDialect, CsvScanner } from "./csv-rows.js";

/** A file that is being read, and a way to read its rows as cells. */
export interface CsvFile {
  readonly input: OpenInput;
  rows(spec: CsvReaderSpec): AsyncIterable<readonly (readonly string[])[]>;
}

interface Table extends Pick<TableEnd, "isOdd"> {
  readonly dialect: CsvDialect;
  readonly scanner: CsvScanner;
  readonly dataAt: number;
  readonly warn: Warn;
}

/** Empty rows and notes may follow the totals, so a block that ends this near to the end of its file may have them. */
export const tailBytes: number = 16 * 1024;
/** So many lines show that most tables have no totals. */
const tailLines = 8;
/** Fewer empty rows may only separate groups. */
const emptyRowsMin = 4;
const notARow = new FanfoldError("RECORD_MALFORMED", "the line is not a whole row");

/** Whether a block may have the last row of its file. Excel may write thousands of empty rows below it. */
export function mayBeLast(block: LineBlock, spec: CsvReaderSpec, { input }: CsvFile): boolean {
  const { bytes, offset, length, isLast } = block;
  if (!canRepeat(spec, input)) return isLast;
  if (input.isCompressed ? isLast : offset + length + tailBytes > input.file.range.fileBytes) return true;
  const end = endOfRows(block);
  return (
    length - end > emptyRowsMin && bytes.toString("latin1", end, length).split("\n").length > emptyRowsMin
  );
}

/** Returns the rows of a block that are left out; undefined at once if there are none. */
export function totalsIn(
  block: LineBlock,
  spec: CsvReaderSpec,
  { input, rows: rowsOf }: CsvFile,
  { dialect, scanner, dataAt, isOdd, warn }: Table,
): Promise<readonly (readonly string[])[]> | undefined {
  const { bytes, length } = block;
  const endOf = (text: string): Omit<TableEnd, "all"> => ({
    rows: scanner.scan(
      text,
      true,
      () => notARow,
      () => undefined,
    ).rows,
    ...(isOdd && { isOdd }),
  });
  let start = endOfRows(block);
  const stop = bytes.subarray(0, length).indexOf(10, start) + 1 || length;
  for (let line = 0; line < tailLines && start > 0; line += 1) start = bytes.lastIndexOf(10, start - 1);
  const tail = bytes.toString("utf8", start > 0 ? start + 1 : 0, stop);
  // After an odd number of quotes, the tail has begun within a cell.
  if (tail.split('"').length % 2 === 1 && !mayEndInTotals(endOf(tail))) return undefined;
  const end = endOf(bytes.toString("utf8", 0, stop));
  if (!mayEndInTotals(end)) return undefined;
  const { range } = input.file;
  const isWhole = block.isLast && block.offset <= dataAt && (range.end >= range.fileBytes || !!input.stream);
  const { fields: _, guessed: _guessed, ...options }: CsvReaderSpec & { readonly guessed?: unknown } = spec;
  const cells = {
    ...options,
    ...(dialect.headerLine > 0 && { skip: dialect.headerLine - 1 }),
    delimiter: dialect.style.delimiter,
    fill: true,
    totals: "keep",
    givesCells: true,
  } as const;
  const all = isWhole ? "whole" : canRepeat(spec, input) ? () => rowsOf(cells) : undefined;
  return totalsOf({ ...end, all }, spec, warn);
}

function canRepeat(spec: CsvReaderSpec, { stream }: OpenInput): boolean {
  return stream === undefined && !("archives" in spec);
}

/** Returns the position after the last byte that is not part of an empty row. */
function endOfRows({ bytes, length }: LineBlock): number {
  let end = length;
  while (end > 0 && (bytes[end - 1]! <= 32 || bytes[end - 1] === 44 || bytes[end - 1] === 59)) end -= 1;
  return end;
}
