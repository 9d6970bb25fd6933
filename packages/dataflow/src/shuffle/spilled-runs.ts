/** The sorted runs that a map attempt has spilled, and their merge into its segment. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Kernel } from "@fanfold/records";
import { type RunCombiner, StreamWriter } from "../aggregate/combine-groups.js";
import type { Pace } from "../pace.js";
import type { BlockGatherer } from "../segment/block-gatherer.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import { readSegmentIndex } from "../segment/segment-index.js";
import { SegmentWriter } from "../segment/segment-writer.js";
import { PartitionMerge } from "./partition-merge.js";

export interface SpilledRunsOptions {
  readonly partitions: number;
  readonly memoryBytes: number;
  readonly workDir: string;
  /** Set if kernels are available. */
  readonly gatherer: BlockGatherer | undefined;
}

/** A segment file, and where its partitions end. */
interface Run {
  readonly path: string;
  readonly ends: Float64Array;
}

export class SpilledRuns {
  /** The number of runs written so far, including those of multi-pass merges. */
  spills = 0;
  spilledBytes = 0;
  /** The number of records that `add` has written. */
  records = 0;
  readonly #options: SpilledRunsOptions;
  readonly #runs: Run[] = [];

  constructor(options: SpilledRunsOptions) {
    this.#options = options;
  }

  /** The number of runs that `add` has written. */
  get count(): number {
    return this.#runs.length;
  }

  /** The size of the runs' blocks, as stored. */
  get bytes(): number {
    return this.#runs.reduce((sum, { ends }) => sum + (ends.at(-1) ?? 0), 0);
  }

  /** Adds a run, which `write` fills. @throws `DISK_FULL`, `OUTPUT_UNWRITABLE`, and the errors of `write` */
  add(write: (writer: SegmentWriter) => void): void {
    const { workDir, partitions, gatherer } = this.#options;
    const path = join(workDir, `spill-${this.#runs.length}.run`);
    const writer = new SegmentWriter(path, {
      partitions,
      gatherer,
      compression: "auto",
      isDigested: false,
    });
    this.#runs.push({ path, ends: writer.ends });
    try {
      write(writer);
      const { bytes, records } = writer.finish();
      this.spilledBytes += bytes;
      this.records += records;
    } catch (thrown) {
      writer.abort();
      throw thrown;
    }
    this.spills += 1;
  }

  /** Adds an existing segment file as a run. @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE` */
  adopt(path: string): void {
    const { partitions, partition } = readSegmentIndex(path);
    const ends = new Float64Array(partitions).map((_, at) => partition(at).offset + partition(at).bytes);
    this.#runs.push({ path, ends });
  }

  /** Merges the runs by partition and key. The values of a key are combined in the order of the runs. */
  async mergeTo(
    writer: SegmentWriter,
    combine: RunCombiner | undefined,
    kernel: Kernel | undefined,
    pace: Pick<Pace, "restWhenDue">,
  ): Promise<void> {
    const { gatherer, workDir, memoryBytes } = this.#options;
    for (let partition = 0; partition < this.#options.partitions; partition++) {
      const mark = kernel?.mark;
      const grown = gatherer?.grown;
      const options = { partition, memoryBytes, workDir, runName: "spills", combine, pace, kernel };
      const merge = await PartitionMerge.open(this.#slices(partition), options);
      try {
        const steps = new StreamWriter({ stream: merge.stream, partition, writer, combine: merge.combine });
        while (!steps.writeSome()) await pace.restWhenDue();
        await pace.restWhenDue();
        this.spills += merge.spills;
        this.spilledBytes += merge.spilledBytes;
      } finally {
        merge.close();
        // Free the kernel memory that the merge allocated. Skip this if the block gatherer grew during the
        // merge, because rewinding would free its new buffers too.
        if (mark !== undefined && grown === gatherer?.grown) kernel?.rewind(mark);
      }
    }
  }

  #slices(partition: number): SegmentSlice[] {
    return this.#runs.map(({ path, ends }, order) => {
      return { path, start: partition === 0 ? 0 : ends[partition - 1]!, end: ends[partition]!, order };
    });
  }

  /** Gives up the runs, and returns their files in order. The caller must remove them. */
  take(): readonly string[] {
    return this.#runs.splice(0).map(({ path }) => path);
  }

  remove(): void {
    for (const { path } of this.#runs.splice(0)) rmSync(path, { force: true });
  }
}
