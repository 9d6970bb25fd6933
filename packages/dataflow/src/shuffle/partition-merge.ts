/**
 * Opens sorted slices as one merged stream, in several passes if memory is short.
 *
 * Each source of a merge needs its own read buffer (*window*). If the buffers exceed the budget, adjacent
 * sources are first merged into a spilled run, but no more of them than necessary. They must be adjacent, so
 * that equal keys stay in the order of their sources.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Kernel } from "@fanfold/records";
import {
  blockBytes,
  mergeFilesMax,
  mergeSourcesMax,
  mergeWindowBytesMax,
  mergeWindowsBytesMax,
  tinySourceBytesMax,
  tinySourceWeight,
} from "@fanfold/records";
import { Accumulators } from "../aggregate/accumulators.js";
import type { RunCombiner } from "../aggregate/combine-groups.js";
import { StreamWriter } from "../aggregate/combine-groups.js";
import { MergedStates, stateCellsMax } from "../aggregate/merged-states.js";
import type { Pace } from "../pace.js";
import { BlockGatherer } from "../segment/block-gatherer.js";
import { BlockReader, type BlockReaderOptions, Room, type SegmentSlice } from "../segment/block-reader.js";
import { PlacesStream } from "../segment/places-stream.js";
import type { RecordStream } from "../segment/record-view.js";
import { type BlockHeader, blockHeaderBytes, readBlockHeader } from "../segment/segment-format.js";
import { SegmentReader } from "../segment/segment-reader.js";
import { SegmentWriter } from "../segment/segment-writer.js";
import { MergedPlaces } from "./merged-places.js";
import { MergedStream } from "./merged-stream.js";

export interface MergeOptions {
  readonly partition: number;
  readonly memoryBytes: number;
  /** The folder for the temporary sorted files (*runs*) that a merge in several passes writes. */
  readonly workDir: string;
  /**
   * The prefix of the runs' file names, because a task may merge its input and its own spills in one folder.
   * Default: `merge`.
   */
  readonly runName?: string;
  /** The combiner for the temporary files of intermediate passes. The final pass may apply `Accumulators` too. */
  readonly combine: RunCombiner | undefined;
  readonly pace: Pick<Pace, "restWhenDue">;
  /** A kernel that does the merge in its own memory. It is borrowed until the merge is closed. */
  readonly kernel?: Kernel | undefined;
}

/** A slice, with the properties of its first block, which apply to all blocks. */
interface ProbedSlice {
  readonly slice: SegmentSlice;
  /** The uncompressed size of a block. It is unusually large if values are large. */
  readonly rawBytes: number;
}

/** The demands of some sources on one merge. */
interface Load {
  readonly count: number;
  readonly cost: number;
  readonly weight: number;
}

const noLoad: Load = { count: 0, cost: 0, weight: 0 };

interface Source {
  readonly bytesRead: number;
  close(): void;
}

interface Opened {
  readonly sources: readonly Source[];
  readonly stream: RecordStream;
  /** The combiner that a writer of the stream must still apply. */
  readonly combine: RunCombiner | undefined;
  keys(): number;
}

export class PartitionMerge {
  /** The number of temporary files that intermediate merge passes wrote, and their total size. */
  spills = 0;
  spilledBytes = 0;
  /** The most memory that the final pass takes for its blocks and its read-ahead. */
  heldBytes = 0;
  readonly #options: MergeOptions;
  readonly #ownPaths: Set<string> = new Set();
  #opened: Opened = { sources: [], stream: new MergedStream([]), combine: undefined, keys: () => 0 };

  private constructor(options: MergeOptions) {
    this.#options = options;
  }

  /** @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE`, `DISK_FULL`, `OUTPUT_UNWRITABLE` */
  static async open(slices: readonly SegmentSlice[], options: MergeOptions): Promise<PartitionMerge> {
    const merge = new PartitionMerge(options);
    try {
      await merge.#open(slices);
      return merge;
    } catch (thrown) {
      merge.close();
      throw thrown;
    }
  }

  /** All records, sorted by key. Equal keys keep the order of the slices. */
  get stream(): RecordStream {
    return this.#opened.stream;
  }

  /** The combiner that a writer of the stream must apply; `undefined` also if the stream has applied it. */
  get combine(): RunCombiner | undefined {
    return this.#opened.combine;
  }

  /** The number of distinct keys merged so far. It is counted only if a kernel does the merge. */
  get keys(): number {
    return this.#opened.keys();
  }

  /** How many bytes of the slices have been read. */
  get bytesRead(): number {
    return this.#opened.sources.reduce((total, source) => total + source.bytesRead, 0);
  }

  async #open(slices: readonly SegmentSlice[]): Promise<void> {
    const { partition } = this.#options;
    let sources = slices.filter((slice) => slice.end > slice.start).map((slice) => probe(slice, partition));
    for (
      let groups = nextPass(sources, this.#options);
      groups.length < sources.length;
      groups = nextPass(sources, this.#options)
    ) {
      sources = [];
      for (const group of groups) {
        sources.push(group.length === 1 ? group[0]! : await this.#mergeToRun(group));
      }
    }
    this.heldBytes =
      sources.reduce((bytes, source) => bytes + costOf(source), 0) +
      Math.min(mergeWindowsBytesMax, sources.length * mergeWindowBytesMax);
    this.#opened = openAll(sources, this.#options);
  }

  /** Closes all files, and removes the runs of this merge. */
  close(): void {
    for (const source of this.#opened.sources) source.close();
    this.#removeRuns();
  }

  async #mergeToRun(group: readonly ProbedSlice[]): Promise<ProbedSlice> {
    const { partition, workDir, pace, kernel } = this.#options;
    const mark = kernel?.mark;
    const path = join(workDir, `${this.#options.runName ?? "merge"}-${partition}-${this.spills}.run`);
    const writer = new SegmentWriter(path, {
      partitions: partition + 1,
      compression: "auto",
      isDigested: false,
      gatherer: kernel === undefined ? undefined : new BlockGatherer(kernel),
    });
    this.#ownPaths.add(path);
    const { sources, stream, combine } = openAll(group, this.#options);
    try {
      const steps = new StreamWriter({ stream, partition, writer, combine });
      while (!steps.writeSome()) await pace.restWhenDue();
      writer.finish();
    } catch (thrown) {
      writer.abort();
      throw thrown;
    } finally {
      for (const source of sources) source.close();
      if (mark !== undefined) kernel!.rewind(mark);
    }
    const end = writer.ends[partition]!;
    this.spills += 1;
    this.spilledBytes += end;
    for (const { slice } of group) if (this.#ownPaths.delete(slice.path)) rmSync(slice.path, { force: true });
    return probe({ path, start: 0, end, order: group[0]!.slice.order }, partition);
  }

  #removeRuns(): void {
    for (const path of this.#ownPaths) rmSync(path, { force: true });
    this.#ownPaths.clear();
  }
}

function probe(slice: SegmentSlice, partition: number): ProbedSlice {
  const { rawBytes } = cachedHeaderOf(slice) ?? firstHeaderOf(slice, partition);
  return { slice, rawBytes };
}

/**
 * Returns the header of a slice's first block, if the slice is in memory. Returns `undefined` if it is not,
 * or if the header is damaged, which a reader reports later.
 */
function cachedHeaderOf({ start, end, cached }: SegmentSlice): BlockHeader | undefined {
  if (cached === undefined || end - start < blockHeaderBytes) return undefined;
  const at = start - cached.start;
  return at + blockHeaderBytes > cached.bytes.length ? undefined : readBlockHeader(cached.bytes, at);
}

function firstHeaderOf(slice: SegmentSlice, partition: number): BlockHeader {
  using reader = new BlockReader(slice, { partition, windowBytes: blockHeaderBytes, keepsFileOpen: false });
  return reader.peek();
}

function isTiny({ start, end }: SegmentSlice): boolean {
  return end - start <= tinySourceBytesMax;
}

/**
 * Returns the memory that one source needs: a read buffer and a decompressed block. If large values make a
 * block larger than that, returns the size of the block.
 */
function costOf({ slice: { start, end }, rawBytes }: ProbedSlice): number {
  const stored = Math.min(blockBytes, end - start);
  return rawBytes > 2 * blockBytes ? rawBytes : stored + Math.max(stored, Math.min(blockBytes, rawBytes));
}

/**
 * Divides the sources into groups of adjacent ones, each small enough to be merged in one pass. As soon as
 * the results and the remaining sources fit into one merge, the remaining ones are left alone.
 */
function nextPass(sources: readonly ProbedSlice[], { memoryBytes, kernel }: MergeOptions): ProbedSlice[][] {
  const weightOf = ({ slice }: ProbedSlice): number =>
    kernel !== undefined && isTiny(slice) ? tinySourceWeight : 1;
  // A merge takes at least two sources, because the passes would otherwise never end.
  const fits = ({ count, cost, weight }: Load): boolean =>
    count <= 2 || (cost <= memoryBytes && weight <= mergeSourcesMax);
  const loadOf = (source: ProbedSlice): Load => ({
    count: 1,
    cost: costOf(source),
    weight: weightOf(source),
  });
  const groups: ProbedSlice[][] = [];
  let left = sources.reduce((load, source) => plus(load, loadOf(source)), noLoad);
  // The current group, its load while it is merged, and its load afterwards.
  let [group, own, merged] = [[] as ProbedSlice[], noLoad, noLoad];
  for (const source of sources) {
    const load = loadOf(source);
    if (group.length === 0 || fits(left) || !fits(plus(own, load))) {
      [group, own, merged] = [[source], load, load];
      groups.push(group);
      continue;
    }
    left = plus(plus(left, merged, -1), load, -1);
    // The run's blocks are full, or as large as the largest of its sources.
    merged = { count: 1, cost: Math.max(2 * blockBytes, merged.cost, load.cost), weight: 1 };
    left = plus(left, merged);
    own = plus(own, load);
    group.push(source);
  }
  return groups;
}

function plus(a: Load, b: Load, times = 1): Load {
  return {
    count: a.count + times * b.count,
    cost: a.cost + times * b.cost,
    weight: a.weight + times * b.weight,
  };
}

function openAll(slices: readonly ProbedSlice[], options: MergeOptions): Opened {
  const { partition, memoryBytes, kernel, combine } = options;
  const share = Math.floor(Math.min(mergeWindowsBytesMax, memoryBytes) / Math.max(1, slices.length));
  // Read block by block if the read-ahead buffer would be hardly larger than a block, because it would mostly
  // read the same bytes twice.
  const windowBytes = share < 2 * blockBytes ? blockHeaderBytes : Math.min(mergeWindowBytesMax, share);
  const compressed = windowBytes === blockHeaderBytes ? new Room() : undefined;
  const readerOptions = (slice: SegmentSlice, index: number): BlockReaderOptions => {
    return {
      partition,
      windowBytes: isTiny(slice) ? tinySourceBytesMax : windowBytes,
      compressed,
      memory: kernel,
      keepsFileOpen: index < mergeFilesMax,
    };
  };
  if (kernel === undefined) {
    const sources = slices.map(({ slice }, index) => new SegmentReader(slice, readerOptions(slice, index)));
    return { sources, stream: new MergedStream(sources), combine, keys: () => 0 };
  }
  const sources = slices.map(({ slice }, index) => new BlockReader(slice, readerOptions(slice, index)));
  const places = new MergedPlaces(kernel, sources);
  const keys = (): number => places.keys;
  if (combine instanceof Accumulators && (combine.kinds?.length ?? Number.POSITIVE_INFINITY) <= stateCellsMax)
    return { sources, stream: new PlacesStream(new MergedStates(places, combine)), combine: undefined, keys };
  return { sources, stream: new PlacesStream(places), combine, keys };
}
