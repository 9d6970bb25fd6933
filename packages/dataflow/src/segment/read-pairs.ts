/** Reads a small shuffled result completely into memory. Pipeline tasks load their side values this way. */
import { FanfoldError, withFlags } from "@fanfold/job";
import { blockBytes, decodeKeyAt, decodeValueAt } from "@fanfold/records";
import type { SegmentSlice } from "./block-reader.js";
import type { RecordView } from "./record-view.js";
import { SegmentReader } from "./segment-reader.js";

/**
 * Returns all pairs in the slices, decoded. `name` and `advice` appear in the error for too much data.
 *
 * @throws `VALUE_TOO_LARGE` for more than `bytesMax` bytes, `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE`
 */
export function readPairs(
  slices: readonly SegmentSlice[],
  bytesMax: number,
  { name, advice }: { readonly name: string; readonly advice: string },
): readonly (readonly [unknown, unknown])[] {
  const pairs: (readonly [unknown, unknown])[] = [];
  let bytes = 0;
  for (const { bytes: block, keyStart, keyEnd, valueStart, valueEnd } of recordsIn(slices)) {
    bytes += keyEnd - keyStart + valueEnd - valueStart;
    if (bytes > bytesMax) throw tooLarge(name, bytesMax, advice);
    pairs.push([decodeKeyAt(block, keyStart, keyEnd), decodeValueAt(block, valueStart, valueEnd)]);
  }
  return pairs;
}

/**
 * Yields the records of a shuffle with one partition, segment by segment. Each is valid until the next one.
 */
export function* recordsIn(slices: readonly SegmentSlice[]): Generator<RecordView, void, undefined> {
  for (const slice of [...slices].sort((a, b) => a.order - b.order)) {
    if (slice.end === slice.start) continue;
    using reader = new SegmentReader(slice, {
      partition: 0,
      windowBytes: 2 * blockBytes,
      keepsFileOpen: true,
    });
    while (reader.next()) yield reader.view;
  }
}

function tooLarge(name: string, bytesMax: number, advice: string): FanfoldError {
  const mebibytes = Math.floor(bytesMax / 2 ** 20);
  const message = withFlags`"${name}" is larger than ${mebibytes} MiB, an eighth of the memory of a task, and every task needs all of it; ${advice}, or increase --memory`;
  return new FanfoldError("VALUE_TOO_LARGE", message, {
    details: { step: name, limit: bytesMax, retry: "never" },
  });
}
