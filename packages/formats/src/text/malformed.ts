/** Continues after malformed records, for jobs that skip them. */

import { FanfoldError } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import type { LineBlock } from "@fanfold/stores";
import type { BlockContext } from "./text-lines.js";

type LineParser = (block: LineBlock, context: BlockContext) => RecordBatch;

const lineFeed = 10;

/** Whether an error affects only one record, so that the following ones can still be read. */
export function isMalformed(error: unknown): error is FanfoldError {
  return (
    error instanceof FanfoldError && (error.code === "RECORD_MALFORMED" || error.code === "INPUT_ENCODING")
  );
}

/**
 * Wraps a parser so that it lists malformed lines and continues. A block is parsed line by line only if it
 * has any.
 */
export function skippingMalformed(parse: LineParser): LineParser {
  return (block, context) => {
    try {
      return parse(block, context);
    } catch (error) {
      if (!isMalformed(error)) throw error;
      return byLine(parse, block, context);
    }
  };
}

function byLine(parse: LineParser, block: LineBlock, context: BlockContext): RecordBatch {
  const { path, inputBytes } = context;
  const records: unknown[] = [];
  const offsets: number[] = [];
  const malformed: FanfoldError[] = [];
  for (const line of linesIn(block)) {
    try {
      const batch = parse(line, context);
      malformed.push(...(batch.malformed ?? []));
      for (const [index, record] of batch.records.entries()) {
        records.push(record);
        offsets.push(batch.offsetOf(index));
      }
    } catch (error) {
      if (!isMalformed(error)) throw error;
      malformed.push(error);
    }
  }
  return { path, records, offsetOf: (index) => offsets[index]!, malformed, inputBytes };
}

/** Each line, with its end, as a block of its own. */
function* linesIn({ bytes, length, offset, isLast, putBack }: LineBlock): Generator<LineBlock> {
  for (let start = 0; start < length;) {
    const found = bytes.subarray(0, length).indexOf(lineFeed, start);
    const end = found < 0 ? length : found + 1;
    yield {
      bytes: bytes.subarray(start, end),
      length: end - start,
      offset: offset + start,
      isLast: isLast && end === length,
      putBack,
    };
    start = end;
  }
}
