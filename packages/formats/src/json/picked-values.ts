/** Reads JSON objects without declared fields, and makes only the values that the job uses. */
import { type FieldPath, isSwitchedOff } from "@fanfold/job";
import {
  canScan,
  FallbackLines,
  type RecordBatch,
  type RecordBlock,
  type TextNumberer,
} from "@fanfold/records";
import type { LineBlock } from "@fanfold/stores";
import { type BlockFormat, blockBatch, type MadeRecords, type ReadSession } from "../text/block-batch.js";
import type { BatchParser } from "../text/text-batches.js";
import type { BlockContext } from "../text/text-lines.js";

const lineFeed = 10;

/**
 * Returns a parser whose records have only the paths that the session reads; `whole` if it reads all.
 *
 * @param parse converts the text of one value as `whole` would
 */
export function pickingParser(
  whole: BatchParser,
  parse: (json: string) => unknown,
  session: ReadSession,
): BatchParser {
  const { paths } = session;
  if (paths === undefined || !canScan(paths) || isSwitchedOff("json-paths")) return whole;
  const picked = new PickedValues(paths, parse, session.unseen);
  const format: BlockFormat = {
    layout: { kind: "json", fields: [] },
    fallback: whole,
    make: (block, numberer) => picked.read(block, numberer),
  };
  return (block: LineBlock, context: BlockContext): RecordBatch =>
    blockBatch(format, block, context, session);
}

class PickedValues {
  readonly #paths: readonly FieldPath[];
  readonly #parse: (json: string) => unknown;
  readonly #unseen: Set<string>;
  readonly #fallbackLines = new FallbackLines();

  constructor(paths: readonly FieldPath[], parse: (json: string) => unknown, unseen: Set<string>) {
    this.#paths = paths;
    this.#parse = parse;
    this.#unseen = unseen;
  }

  read(block: RecordBlock, numberer: TextNumberer): MadeRecords {
    const scanner = numberer.scannerOf(this.#paths);
    const shift = numberer.load(block.bytes, block.start, block.end, lineFeed) - block.start;
    const [records, starts]: [unknown[], (number | (() => number))[]] = [[], []];
    for (let at = block.start; at < block.end; ) {
      const scan = scanner.scan(at + shift, block.end + shift, this.#parse);
      // Lines stay whole while a field may be misspelled, because its error lists the fields that a row has.
      const isSure = this.#hasSeenAll(scan.records);
      if (isSure) {
        records.push(...scan.records);
        for (const start of scan.starts) starts.push(start - shift);
        at = scan.end - shift;
        if (!scan.needsFallback) continue;
      }
      const count = scan.records.length;
      const { batch, end } = block.linesAt(
        at,
        isSure || count === 0 ? this.#fallbackLines.next(count) : count,
      );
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

  /** Returns whether each wanted field has occurred before these records. */
  #hasSeenAll(records: readonly object[]): boolean {
    if (this.#unseen.size === 0) return true;
    for (const name of this.#unseen) if (records.some((record) => name in record)) this.#unseen.delete(name);
    return false;
  }
}
