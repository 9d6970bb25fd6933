/**
 * Measures and divides the two unsorted sides of a hash join.
 *
 * Sizes are those of the records before compression, and the limits are constants. So the order of the joined
 * rows depends neither on memory nor on compression, and an attempt that runs again writes the same segment.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { JoinOnKind, PartitionPiece } from "@fanfold/job";
import { entryBytes } from "../hash/join-table.js";
import { bytesHash } from "../hash/key-hash.js";
import type { Pace } from "../pace.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import { inOrder, RecordBatches } from "../segment/record-batches.js";
import { SegmentWriter } from "../segment/segment-writer.js";
import { blocksOf } from "./partition-piece.js";

type Slices = readonly SegmentSlice[];

/** The maximum number of files into which a side is divided. Each needs a file handle and a write buffer. */
const partsMax = 128;
const batchRecords = 4096;

/**
 * Returns the memory that a table of these records needs.
 * @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE`
 */
export function tableBytesOf(slices: Slices, partition: number): number {
  let bytes = 0;
  for (const slice of slices)
    for (const { rawBytes, records } of blocksOf(slice, partition)) bytes += rawBytes + records * entryBytes;
  return bytes;
}

/**
 * Returns the slices of both sides that one piece of a split partition reads: a share of the blocks of one
 * side, and all of the other side. Only an inner join may divide its right side, because the other kinds
 * must see all matches of a left row.
 */
export function slicesOfUnsortedPiece(
  sides: readonly Slices[],
  { index, of }: PartitionPiece,
  { partition, kind }: { readonly partition: number; readonly kind: JoinOnKind },
): readonly Slices[] {
  const [left, right] = sides.map((slices) => tableBytesOf(slices, partition));
  const divided = kind === "inner" && right! > left! ? 1 : 0;
  const segments = inOrder(sides[divided]!).map((slice) => ({ slice, blocks: blocksOf(slice, partition) }));
  const count = segments.reduce((sum, { blocks }) => sum + blocks.length, 0);
  let [from, to] = [Math.floor((index * count) / of), Math.floor(((index + 1) * count) / of)];
  const own: SegmentSlice[] = [];
  for (const { slice, blocks } of segments) {
    const [first, end] = [Math.max(from, 0), Math.min(to, blocks.length)];
    if (first < end)
      own.push({ ...slice, start: blocks[first]!.start, end: blocks[end - 1]!.end, firstBlock: first });
    from -= blocks.length;
    to -= blocks.length;
  }
  return sides.with(divided, own);
}

export interface DivisionOptions {
  readonly partition: number;
  readonly workDir: string;
  readonly pace: Pick<Pace, "restWhenDue">;
}

/**
 * Writes the records of one side to several files, by a hash of their keys. The caller removes the files.
 *
 * @param wanted the number of files, which is limited to `partsMax`
 * @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE`, `DISK_FULL`, `OUTPUT_UNWRITABLE`
 */
export async function divideSide(
  slices: Slices,
  { side, wanted }: { readonly side: number; readonly wanted: number },
  { partition, workDir, pace }: DivisionOptions,
): Promise<Slices> {
  const batches = new RecordBatches(slices, partition, batchRecords);
  const paths = Array.from({ length: Math.min(wanted, partsMax) }, (_, part) =>
    join(workDir, `join-${side}-${part}.run`),
  );
  const writers: SegmentWriter[] = [];
  try {
    for (const path of paths)
      writers.push(
        new SegmentWriter(path, { partitions: partition + 1, compression: "none", isDigested: false }),
      );
    while (batches.next()) {
      scatter(batches, writers, partition);
      await pace.restWhenDue();
    }
    for (const writer of writers) writer.finish();
  } catch (thrown) {
    for (const writer of writers) writer.abort();
    for (const path of paths) rmSync(path, { force: true });
    throw thrown;
  } finally {
    batches.close();
  }
  return paths.map((path, part) => ({ path, start: 0, end: writers[part]!.ends[partition]!, order: 0 }));
}

function scatter(batch: RecordBatches, writers: readonly SegmentWriter[], partition: number): void {
  for (let index = 0; index < batch.count; index++) {
    const { bytes, keyStart, keyEnd, valueStart, valueEnd } = batch.record(index);
    // Use the high bits, because a table on disk chooses its buckets by the low ones.
    const writer = writers[(bytesHash(bytes, keyStart, keyEnd) >>> 16) % writers.length]!;
    writer.append(partition, bytes, keyStart, keyEnd, bytes, valueStart, valueEnd);
  }
}
