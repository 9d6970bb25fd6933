/**
 * Finds the piece of a split partition that one task reads.
 *
 * The records of a partition are totally ordered: by key, then by segment, then by position in the segment. A
 * cut is a point in this order at which a block of some segment begins. Each segment is sorted, so its
 * records between two cuts are contiguous. A binary search over its blocks finds them without reading the
 * rest.
 *
 * The cuts depend only on the records, because equal records give equal blocks (see `SegmentWriter`). So
 * every task finds the same cuts, on any machine, and also after an output was recomputed.
 */
import { join } from "node:path";
import { notePath, type PartitionPiece } from "@fanfold/job";
import { compareBytes } from "@fanfold/records";
import { BlockReader, type SegmentSlice } from "../segment/block-reader.js";
import { blockHeaderBytes } from "../segment/segment-format.js";
import { SegmentReader } from "../segment/segment-reader.js";
import { SegmentWriter } from "../segment/segment-writer.js";

export interface PieceOptions {
  readonly partition: number;
  /** The folder for copies of the blocks that belong to the piece only in part. */
  readonly workDir: string;
}

/**
 * To choose the piece boundaries, the first keys of this many blocks per piece are sampled. The sizes of the
 * pieces then differ by at most a sixteenth, if blocks are small enough.
 */
const samplesPerPiece = 16;

/** A boundary between two pieces. It is the start of a block, and `key` is that block's first key. */
interface Cut {
  readonly key: Buffer;
  readonly segment: number;
  readonly block: number;
}

/** A point in one segment. */
interface Place {
  readonly block: number;
  /** The number of the block's records before this point. */
  readonly records: number;
}

/**
 * Returns, for each side, the slices that belong to one piece of a split partition.
 *
 * If `by` is `"rows"`, the rows of the first side are divided among the pieces, and each piece gets all rows
 * of the second side in its key range.
 *
 * @param sides the segments of the partition, for one shuffle or for both sides of a join
 * @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE`, `DISK_FULL`
 */
export function slicesOfPiece(
  sides: readonly (readonly SegmentSlice[])[],
  { index, of, by }: PartitionPiece,
  options: PieceOptions,
): readonly (readonly SegmentSlice[])[] {
  notePath("split-partitions");
  const opened = sides.map((slices) =>
    [...slices]
      .sort((a, b) => a.order - b.order)
      .filter(({ start, end }) => end > start)
      .map((slice) => new SearchedSegment(slice, options.partition)),
  );
  const cuts = cutsOf(by === "rows" ? opened[0]! : opened.flat(), of);
  if (index > cuts.length) return sides.map(() => []);
  const [from, to] = [cuts[index - 1], cuts[index]];
  const runs = new Runs(options);
  return opened.map((segments, side) =>
    segments.flatMap((segment, number) => {
      const placeOf = (cut: Cut, isEnd: boolean): Place => {
        if (by === "keys") return segment.placeOf(cut.key, "before");
        if (side > 0) return segment.placeOf(cut.key, isEnd ? "behind" : "before");
        if (number === cut.segment) return { block: cut.block, records: 0 };
        return segment.placeOf(cut.key, number < cut.segment ? "behind" : "before");
      };
      const start = from === undefined ? { block: 0, records: 0 } : placeOf(from, false);
      const end = to === undefined ? { block: segment.blocks.length, records: 0 } : placeOf(to, true);
      return slicesBetween(segment, start, end, runs);
    }),
  );
}

/** Returns the boundaries between pieces; fewer than requested if there are very few records. */
function cutsOf(segments: readonly SearchedSegment[], pieces: number): readonly Cut[] {
  const blocks = segments.flatMap((segment) => segment.blocks);
  const records = blocks.reduce((sum, block) => sum + block.records, 0);
  const step = records / (pieces * samplesPerPiece);
  const samples: (Cut & { readonly records: number })[] = [];
  let unseen = 0;
  for (const [segment, searched] of segments.entries()) {
    for (const [block, { records: own }] of searched.blocks.entries()) {
      unseen += own;
      if (unseen < step) continue;
      samples.push({ key: searched.firstKeyOf(block), segment, block, records: unseen });
      unseen = 0;
    }
  }
  samples.sort((a, b) => compareKeys(a.key, b.key) || a.segment - b.segment || a.block - b.block);
  const cuts: Cut[] = [];
  let before = 0;
  for (const sample of samples) {
    while (cuts.length < pieces - 1 && before >= ((cuts.length + 1) * records) / pieces) cuts.push(sample);
    before += sample.records;
  }
  return cuts;
}

function compareKeys(a: Buffer, b: Buffer): number {
  return compareBytes(a, 0, a.length, b, 0, b.length);
}

export interface PlacedBlock {
  readonly start: number;
  readonly end: number;
  readonly records: number;
  readonly rawBytes: number;
}

/** One segment's part of the partition, in which keys can be looked up. */
class SearchedSegment {
  readonly slice: SegmentSlice;
  readonly partition: number;
  readonly blocks: readonly PlacedBlock[];
  readonly #firstKeys = new Map<number, Buffer>();

  constructor(slice: SegmentSlice, partition: number) {
    this.slice = slice;
    this.partition = partition;
    this.blocks = blocksOf(slice, partition);
  }

  firstKeyOf(block: number): Buffer {
    const known = this.#firstKeys.get(block);
    if (known !== undefined) return known;
    const reader = this.read(block);
    try {
      reader.next();
      const { bytes, keyStart, keyEnd } = reader.view;
      const key = Buffer.from(bytes.subarray(keyStart, keyEnd));
      this.#firstKeys.set(block, key);
      return key;
    } finally {
      reader.close();
    }
  }

  /** Returns the position before or after all records with this key. */
  placeOf(key: Buffer, side: "before" | "behind"): Place {
    const isPast = (order: number): boolean => (side === "before" ? order >= 0 : order > 0);
    let [low, high] = [0, this.blocks.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isPast(compareKeys(this.firstKeyOf(middle), key))) high = middle;
      else low = middle + 1;
    }
    if (low === 0) return { block: 0, records: 0 };
    const records = this.#countBefore(low - 1, (order) => !isPast(order), key);
    return records === this.blocks[low - 1]!.records
      ? { block: low, records: 0 }
      : { block: low - 1, records };
  }

  /** Opens one block. The caller must close the reader. */
  read(block: number): SegmentReader {
    const { partition, slice, blocks } = this;
    const { start, end } = blocks[block]!;
    const part = { ...slice, start, end, firstBlock: (slice.firstBlock ?? 0) + block };
    return new SegmentReader(part, { partition, windowBytes: end - start, keepsFileOpen: false });
  }

  #countBefore(block: number, isBefore: (order: number) => boolean, key: Buffer): number {
    const reader = this.read(block);
    const { view } = reader;
    let count = 0;
    try {
      while (
        reader.next() &&
        isBefore(compareBytes(view.bytes, view.keyStart, view.keyEnd, key, 0, key.length))
      )
        count += 1;
      return count;
    } finally {
      reader.close();
    }
  }
}

/** Lists the blocks of a slice, from their headers. @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE` */
export function blocksOf(slice: SegmentSlice, partition: number): readonly PlacedBlock[] {
  const reader = new BlockReader(slice, { partition, windowBytes: blockHeaderBytes, keepsFileOpen: true });
  const blocks: PlacedBlock[] = [];
  try {
    for (let start = slice.start; start < slice.end; start = blocks.at(-1)!.end) {
      const { records, rawBytes } = reader.skip();
      blocks.push({ start, end: slice.start + reader.bytesRead, records, rawBytes });
    }
    return blocks;
  } finally {
    reader.close();
  }
}

/**
 * Returns the slices with a segment's records from `from` to `to`. Whole blocks are read in place, and
 * partial ones are copied.
 */
function slicesBetween(
  segment: SearchedSegment,
  from: Place,
  to: Place,
  runs: Runs,
): readonly SegmentSlice[] {
  if (from.block === to.block) return runs.copy(segment, from.block, from.records, to.records);
  const slices: SegmentSlice[] = [];
  let first = from.block;
  if (from.records > 0) {
    slices.push(...runs.copy(segment, first, from.records, segment.blocks[first]!.records));
    first += 1;
  }
  if (first < to.block) {
    const { slice, blocks } = segment;
    const firstBlock = (slice.firstBlock ?? 0) + first;
    slices.push({ ...slice, start: blocks[first]!.start, end: blocks[to.block - 1]!.end, firstBlock });
  }
  if (to.records > 0) slices.push(...runs.copy(segment, to.block, 0, to.records));
  return slices;
}

/** Copies parts of blocks to small files. */
class Runs {
  readonly #options: PieceOptions;
  #count = 0;

  constructor(options: PieceOptions) {
    this.#options = options;
  }

  /** Copies the records `[from, to)` of a block. */
  copy(segment: SearchedSegment, block: number, from: number, to: number): readonly SegmentSlice[] {
    if (from === to) return [];
    const { partition, workDir } = this.#options;
    this.#count += 1;
    const path = join(workDir, `piece-${this.#count}.run`);
    const writer = new SegmentWriter(path, {
      partitions: partition + 1,
      compression: "none",
      isDigested: false,
    });
    const reader = segment.read(block);
    const { view } = reader;
    try {
      for (let record = 0; record < to && reader.next(); record += 1) {
        if (record < from) continue;
        const { bytes, keyStart, keyEnd, valueStart, valueEnd } = view;
        writer.append(partition, bytes, keyStart, keyEnd, bytes, valueStart, valueEnd);
      }
      writer.finish();
    } catch (thrown) {
      writer.abort();
      throw thrown;
    } finally {
      reader.close();
    }
    return [{ path, start: 0, end: writer.ends[partition]!, order: segment.slice.order }];
  }
}
