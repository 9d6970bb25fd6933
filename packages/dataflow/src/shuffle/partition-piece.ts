/**
 * Finds the piece of a split partition that one task reads.
 *
 * The records of a partition are totally ordered: by key, then by segment, then by position in the segment. A
 * cut is a point in this order at which a block of some segment begins. Each segment is sorted, so its
 * records between two cuts are contiguous. A binary search over its blocks finds them without reading the
 * rest.
 *
 * The cuts depend only on the records, because equal records give equal blocks (see `SegmentWriter`). So
 * every task finds the same cuts, on any machine, and also after an output was recomputed. Of a segment on another
 * machine, its outline is enough to find them.
 */
import { join } from "node:path";
import { FanfoldError, notePath, type PartitionPiece } from "@fanfold/job";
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

/** Where a piece begins or ends in one segment: at the start of a block, or before or behind all records of a key. */
type Bound = number | { readonly key: Buffer; readonly side: "before" | "behind" };

/** The part of a segment that belongs to a piece. */
interface Share {
  readonly segment: SearchedSegment;
  readonly from: Bound;
  readonly to: Bound;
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
  piece: PartitionPiece,
  options: PieceOptions,
): readonly (readonly SegmentSlice[])[] {
  notePath("split-partitions");
  const runs = new Runs(options);
  return sharesOf(sides, piece, options.partition).map((shares) =>
    shares.flatMap(({ segment, from, to }) =>
      slicesBetween(segment, segment.placeOf(from), segment.placeOf(to), runs),
    ),
  );
}

/**
 * Returns the blocks `[from, to)` that `slicesOfPiece` will read of each slice. Those that it does not read are left out.
 *
 * @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE`
 */
export function blocksOfPiece(
  sides: readonly (readonly SegmentSlice[])[],
  piece: PartitionPiece,
  partition: number,
): ReadonlyMap<SegmentSlice, readonly [from: number, to: number]> {
  const wanted = new Map<SegmentSlice, readonly [number, number]>();
  for (const { segment, from, to } of sharesOf(sides, piece, partition).flat()) {
    const [first, last] = [segment.blockOf(from), segment.blockOf(to)];
    const end = Math.max(...[first, last].map(({ block, isInside }) => block + Number(isInside)));
    if (end > first.block) wanted.set(segment.slice, [first.block, end]);
  }
  return wanted;
}

function sharesOf(
  sides: readonly (readonly SegmentSlice[])[],
  { index, of, by }: PartitionPiece,
  partition: number,
): readonly (readonly Share[])[] {
  const opened = sides.map((slices) =>
    [...slices]
      .sort((a, b) => a.order - b.order)
      .map((slice) => new SearchedSegment(slice, partition))
      .filter(({ records }) => records.length > 0),
  );
  const cuts = cutsOf(by === "rows" ? opened[0]! : opened.flat(), of);
  if (index > cuts.length) return sides.map(() => []);
  const [first, last] = [cuts[index - 1], cuts[index]];
  return opened.map((segments, side) =>
    segments.flatMap((segment, number) => {
      const boundOf = ({ key, ...cut }: Cut, isEnd: boolean): Bound => {
        if (by === "keys") return { key, side: "before" };
        if (side > 0) return { key, side: isEnd ? "behind" : "before" };
        return number === cut.segment ? cut.block : { key, side: number < cut.segment ? "behind" : "before" };
      };
      const from = first === undefined ? 0 : boundOf(first, false);
      const to = last === undefined ? segment.records.length : boundOf(last, true);
      return isSameBound(from, to) ? [] : [{ segment, from, to }];
    }),
  );
}

function isSameBound(a: Bound, b: Bound): boolean {
  if (typeof a === "number" || typeof b === "number") return a === b;
  return a.side === b.side && a.key.equals(b.key);
}

/** Returns the boundaries between pieces; fewer than requested if there are very few records. */
function cutsOf(segments: readonly SearchedSegment[], pieces: number): readonly Cut[] {
  const records = segments.flatMap((segment) => segment.records).reduce((sum, own) => sum + own, 0);
  const step = records / (pieces * samplesPerPiece);
  const samples: (Cut & { readonly records: number })[] = [];
  let unseen = 0;
  for (const [segment, searched] of segments.entries()) {
    for (const [block, own] of searched.records.entries()) {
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

/** Whether a key lies after the bound. `order` compares it with the bound's key. */
function isPast(order: number, { side }: Exclude<Bound, number>): boolean {
  return side === "before" ? order >= 0 : order > 0;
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
  /** The number of records in each block. */
  readonly records: readonly number[];
  /** The blocks that the slice has. */
  readonly #blocks: readonly PlacedBlock[];
  readonly #firstKeys = new Map<number, Buffer>();

  constructor(slice: SegmentSlice, partition: number) {
    this.slice = slice;
    this.partition = partition;
    this.#blocks = blocksOf(slice, partition);
    this.records = (slice.outline ?? this.#blocks).map(({ records }) => records);
  }

  /** Returns the blocks `[from, to)`. */
  part(from: number, to: number): SegmentSlice {
    const { outline, firstBlock = 0, ...slice } = this.slice;
    const absent = outline === undefined ? 0 : firstBlock;
    const [first, last] = [this.#blocks[from - absent], this.#blocks[to - 1 - absent]];
    if (first === undefined || last === undefined)
      throw new FanfoldError("INTERNAL", `A piece needs blocks of ${slice.path} that were not fetched.`);
    return { ...slice, start: first.start, end: last.end, firstBlock: firstBlock + from - absent };
  }

  firstKeyOf(block: number): Buffer {
    const known = this.slice.outline?.[block]?.firstKey ?? this.#firstKeys.get(block);
    if (known !== undefined) return known;
    using reader = this.read(block);
    reader.next();
    const { bytes, keyStart, keyEnd } = reader.view;
    const key = Buffer.from(bytes.subarray(keyStart, keyEnd));
    this.#firstKeys.set(block, key);
    return key;
  }

  /** Returns the block at whose start the bound lies, or inside which it may lie. */
  blockOf(bound: Bound): { readonly block: number; readonly isInside: boolean } {
    if (typeof bound === "number") return { block: bound, isInside: false };
    let [low, high] = [0, this.records.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isPast(compareKeys(this.firstKeyOf(middle), bound.key), bound)) high = middle;
      else low = middle + 1;
    }
    const lastKey = this.slice.outline?.[low - 1]?.lastKey;
    const isInside = low > 0 && (lastKey === undefined || isPast(compareKeys(lastKey, bound.key), bound));
    return { block: isInside ? low - 1 : low, isInside };
  }

  placeOf(bound: Bound): Place {
    const { block, isInside } = this.blockOf(bound);
    if (!isInside || typeof bound === "number") return { block, records: 0 };
    const records = this.#countBefore(block, (order) => !isPast(order, bound), bound.key);
    return records === this.records[block] ? { block: block + 1, records: 0 } : { block, records };
  }

  /** Opens one block. The caller must close the reader. */
  read(block: number): SegmentReader {
    const part = this.part(block, block + 1);
    const windowBytes = part.end - part.start;
    return new SegmentReader(part, { partition: this.partition, windowBytes, keepsFileOpen: false });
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
  using reader = new BlockReader(slice, { partition, windowBytes: blockHeaderBytes, keepsFileOpen: true });
  const blocks: PlacedBlock[] = [];
  for (let start = slice.start; start < slice.end; start = blocks.at(-1)!.end) {
    const { records, rawBytes } = reader.skip();
    blocks.push({ start, end: slice.start + reader.bytesRead, records, rawBytes });
  }
  return blocks;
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
    slices.push(...runs.copy(segment, first, from.records, segment.records[first]!));
    first += 1;
  }
  if (first < to.block) slices.push(segment.part(first, to.block));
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
