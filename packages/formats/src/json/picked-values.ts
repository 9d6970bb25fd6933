/** Reads JSON objects with a kernel that makes only the values at some paths. */
import { type FieldPath, isSwitchedOff, notePath } from "@fanfold/job";
import { canScan, FallbackLines, type RecordBlock, type TextNumberer } from "@fanfold/records";
import { type BlockFormat, blockBatch, type MadeRecords, type ReadSession } from "../text/block-batch.js";
import type { BatchParser } from "../text/text-batches.js";

const lineFeed = 10;

export interface Picking {
  readonly paths: readonly FieldPath[];
  /** Converts the text of one value as the parser of whole lines would. */
  parse(json: string): unknown;
  /** Returns the records for objects that have only the paths; `undefined` if their lines must be parsed whole. */
  recordsOf(objects: readonly Record<string, unknown>[], scanned: Scanned): readonly unknown[] | undefined;
}

/** The lines that some objects come from. */
export interface Scanned {
  readonly bytes: Buffer;
  /** The position in `bytes` of each line, and after the last. Blank lines may lie between them. */
  readonly bounds: readonly number[];
  /** The size of the plain strings in the objects. */
  readonly textBytes: number;
}

/** Returns a parser that makes only the paths where it can, and otherwise uses `whole`. */
export function pickingParser(whole: BatchParser, picking: Picking, session: ReadSession): BatchParser {
  if (!canScan(picking.paths) || isSwitchedOff("json-paths")) return whole;
  const fallbackLines = new FallbackLines();
  const format: BlockFormat = {
    layout: { kind: "opaque" },
    fallback: whole,
    make: (block, numberer) => pickedRecords(block, picking, numberer, fallbackLines),
  };
  return (block, context) => blockBatch(format, block, context, session);
}

function pickedRecords(
  block: RecordBlock,
  { paths, parse, recordsOf }: Picking,
  numberer: TextNumberer,
  fallbackLines: FallbackLines,
): MadeRecords {
  const scanner = numberer.scannerOf(paths);
  const shift = numberer.load(block.bytes, block.start, block.end, lineFeed) - block.start;
  const [records, starts]: [unknown[], (number | (() => number))[]] = [[], []];
  for (let at = block.start; at < block.end;) {
    const scan = scanner.scan(at + shift, block.end + shift, parse);
    const count = scan.records.length;
    const bounds = [...scan.starts, scan.end].map((address) => address - shift);
    const picked =
      count === 0 ? [] : recordsOf(scan.records, { bytes: block.bytes, bounds, textBytes: scan.textBytes });
    if (picked !== undefined) {
      if (count > 0) notePath("json-paths");
      records.push(...picked);
      starts.push(...bounds.slice(0, count));
      at = scan.end - shift;
      if (!scan.needsFallback) continue;
    }
    const { batch, end } = block.linesAt(at, picked === undefined ? count : fallbackLines.next(count));
    for (const [index, record] of batch.records.entries()) {
      records.push(record);
      starts.push(() => batch.offsetOf(index) - block.offset);
    }
    at = end;
  }
  return {
    records,
    starts: (index) => (typeof starts[index] === "function" ? starts[index]() : starts[index]!),
  };
}
