/**
 * Reads JSON lines as rows that have only the values of the first steps, and their line as text; see `ScanRequest.early`.
 * That pays only if lines are long, those steps read little of them, and later steps much. The reader measures this.
 */
import { type FieldPath, unparsedField } from "@fanfold/job";
import { type RecordBatch, utf8Slice } from "@fanfold/records";
import type { ReadSession } from "../text/block-batch.js";
import type { BatchParser } from "../text/text-batches.js";
import { hasPlainNumbers, isPlainLine } from "../values/json-values.js";
import { type Picking, pickingParser } from "./picked-values.js";

const lineBytesMin = 256;
/** The least share of the text that later steps must need parsed, and the largest that the first steps may read. */
const [lateShareMin, earlyShareMax] = [0.5, 0.25];

/**
 * @param whole parses whole lines
 * @param picking picks any paths
 */
export function lateParser(
  whole: BatchParser,
  picking: Omit<Picking, "paths">,
  session: ReadSession,
  early: readonly FieldPath[],
): BatchParser {
  const { paths } = session;
  let state: "measuring" | "late" | "early" = paths === undefined ? "late" : "measuring";
  let parsedBytes = 0;
  const parse = (json: string): unknown => {
    parsedBytes += json.length;
    return picking.parse(json);
  };
  /** Returns the share of the text that has been parsed since the last call, with `more` bytes. */
  const shareOf = (bounds: readonly number[], more: number): number => {
    const share = (parsedBytes + more) / (bounds.at(-1)! - bounds[0]!);
    parsedBytes = 0;
    return share;
  };
  const marked: BatchParser = (block, context) => withoutClashes(whole(block, context));
  const measuring: Picking["recordsOf"] = (objects, scanned) => {
    if (state === "measuring") state = shareOf(scanned.bounds, 0) >= lateShareMin ? "late" : "early";
    return picking.recordsOf(objects, scanned);
  };
  const withLines: Picking["recordsOf"] = (objects, scanned) => {
    const { bytes, bounds, textBytes } = scanned;
    const isShort = bounds.at(-1)! - bounds[0]! < lineBytesMin * objects.length;
    if (shareOf(bounds, textBytes) > earlyShareMax || isShort) state = "early";
    if (picking.recordsOf(objects, scanned) === undefined) return undefined;
    return objects.map((object, n) => {
      const [start, end] = [bounds[n]!, bounds[n + 1]!];
      const line = utf8Slice(bytes, start, end);
      // The later parser is `JSON.parse`, which would round long integers.
      if (!hasPlainNumbers(bytes.subarray(start, end), end - start) && !isPlainLine(line))
        return withoutClash(picking.parse(line));
      object[unparsedField] = line;
      return object;
    });
  };
  const usual =
    paths === undefined ? marked : pickingParser(marked, { paths, parse, recordsOf: measuring }, session);
  const late = pickingParser(marked, { paths: early, parse, recordsOf: withLines }, session);
  return (block, context) => (state === "late" ? late : usual)(block, context);
}

function withoutClashes(batch: RecordBatch): RecordBatch {
  return batch.records.some(hasClash) ? { ...batch, records: batch.records.map(withoutClash) } : batch;
}

function hasClash(record: unknown): boolean {
  return (record as Record<string, unknown> | null)?.[unparsedField] !== undefined;
}

/** A field of the data must not be taken for a line. */
function withoutClash(record: unknown): unknown {
  return hasClash(record) ? { ...(record as object), [unparsedField]: [record] } : record;
}
