/**
 * Chooses the records from which keys are sampled: every n-th record of small ranges spread over the split.
 */

import type { InputRange, Split } from "@fanfold/job";
import { readerFacts } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import type { SampleAttemptOptions } from "../task/attempt-options.js";

/**
 * Returns small byte ranges, spread evenly over a split, because reading the whole split would cost as much
 * as mapping it. A file is sampled this way only if it was already split into ranges.
 */
export function glimpsesOf({ split, program, sampleRecordsMax }: SampleAttemptOptions): Split {
  const { reader } = program;
  // A format with row groups cannot be read in small byte ranges, and neither can an archive.
  if (reader.kind !== "source" && (readerFacts[reader.kind].unit === "group" || reader.archives))
    return split;
  // For fixed-size records, make each range only as large as the sample needs.
  const wanted =
    reader.kind === "fixedRecords" ? reader.bytes * Math.ceil(sampleRecordsMax / glimpses) : glimpseBytesMax;
  const glimpseBytes = Math.min(glimpseBytesMax, Math.max(wanted, glimpseBytesMin));
  return { ...split, ranges: split.ranges.flatMap((range) => glimpsesOfRange(range, glimpseBytes)) };
}

function glimpsesOfRange(range: InputRange, glimpseBytes: number): InputRange[] {
  const bytes = range.end - range.start;
  const isCut = range.start > 0 || range.end < range.fileBytes;
  if (!isCut || bytes <= 2 * glimpses * glimpseBytes) return [range];
  return Array.from({ length: glimpses }, (_, index) => {
    const start = range.start + Math.floor((bytes * index) / glimpses);
    return { ...range, start, end: start + glimpseBytes };
  });
}

/**
 * The number of small ranges that are sampled from each range of a split. It is enough for a representative
 * sample of a file whose regions differ.
 */
const glimpses = 32;
const glimpseBytesMax = 64 * 1024;
const glimpseBytesMin = 4 * 1024;

/**
 * Returns `n` such that every n-th record of the batch is sampled. Each batch contributes in proportion to
 * its bytes.
 */
export function strideOf(batch: RecordBatch, records: number, options: SampleAttemptOptions): number {
  const share = Math.min(1, batch.inputBytes / Math.max(1, splitBytes(options.split)));
  return Math.max(1, Math.floor(records / Math.max(1, options.sampleRecordsMax * share)));
}

export function splitBytes(split: Split): number {
  return split.ranges.reduce((total, range) => total + range.end - range.start, 0);
}
