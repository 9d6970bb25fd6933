/** The options and results of an attempt, which are this package's interface to the worker. */

import type { Observed, PartitionPiece, Split, StoredWarning } from "@fanfold/job";
import type { RecordSource, SinkFactory } from "@fanfold/records";
import type { AttemptSettings } from "../attempt-settings.js";
import type { CallPorts } from "../calls/call-ports.js";
import type { MergePort } from "../program/merge-port.js";
import type { MapProgram, Program, ReduceProgram } from "../program/program.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import type { Compression, SegmentSummary } from "../segment/segment-writer.js";
import type { SortedRows } from "../shuffle/held-rows.js";
import type { OutputFile } from "./attempt-outputs.js";
import type { SkipListener, SkipSummary } from "./skips.js";

export interface AttemptOptions<P extends Program = Program> extends AttemptSettings {
  readonly program: P;
}

/** How a task divides its shuffle output into partitions. */
export interface Partitioning {
  /** The number of partitions; 0 for a map-only job, whose pairs go to the main output. */
  readonly partitions: number;
  /**
   * The encoded keys that separate the partitions, in ascending order; at most `partitions - 1`. Set only for
   * range partitioning.
   */
  readonly boundaries: readonly Uint8Array[] | undefined;
  /** The compression of the segment. Default `auto`; `ifLarge` when segments never leave this host. */
  readonly compression?: Compression | "ifLarge" | undefined;
  /** How many tasks the stage has, if that is known. */
  readonly tasks?: number | undefined;
  /**
   * Set if the readers open the task's files themselves. The result then has `exchangeFiles` instead of a segment. It
   * says for each exchange whether all its readers merge their sources, so that spills need not be merged for them.
   */
  readonly handsSpills?: readonly boolean[] | undefined;
  /** With `handsSpills`: the exchanges whose reader can take objects. The result then has `heldRows`. */
  readonly holdings?: readonly (RowHolding | undefined)[] | undefined;
}

/** How many rows may stay objects. It is `all` if they end in an array of the program, which needs that memory anyway. */
export type RowHolding = "withinBudget" | "all";

export interface MapAttemptOptions extends AttemptOptions<MapProgram>, Partitioning {
  readonly split: Split;
}

export interface SampleAttemptOptions extends MapAttemptOptions {
  /** The approximate number of records to sample from this split. */
  readonly sampleRecordsMax: number;
}

export interface ReduceAttemptOptions extends AttemptOptions<ReduceProgram>, Partial<Partitioning> {
  readonly partition: number;
  /** The input segments: one per map task, in any order. */
  readonly segments: readonly SegmentSlice[];
  /** Set if the input is these rows instead. */
  readonly heldRows?: SortedRows | undefined;
  /** The segments of the other side of a join. */
  readonly others?: readonly SegmentSlice[] | undefined;
  /** Set if the partition is split among several tasks. */
  readonly piece?: PartitionPiece | undefined;
  /** If set, the task samples about this many keys instead of writing its exchange. */
  readonly sampleRecordsMax?: number | undefined;
}

/** The input, outputs and call services of an attempt. Tasks that read a shuffle do not use `source`. */
export interface AttemptPorts {
  readonly source: RecordSource;
  readonly sinks: SinkFactory;
  /**
   * The journals, leases and resources for the calls of an async step. Set only for the stage of such a step.
   */
  readonly calls?: CallPorts | undefined;
  readonly skipListener?: SkipListener | undefined;
  /** Set if the job has tables to merge into. */
  readonly merges?: MergePort | undefined;
  /** For some outputs, a function that throws for a row that the output's sink would refuse. */
  readonly rowChecks?: ReadonlyMap<string, (row: unknown) => void> | undefined;
}

export interface AttemptMetrics {
  /** The number of records read: from the input for a map task, and from the shuffle for a reduce task. */
  readonly recordsIn: number;
  /** Bytes read from the input or from segments, as stored. */
  readonly bytesIn: number;
  /** The number of pairs that were emitted. */
  readonly pairsEmitted: number;
  /**
   * The number of records written: those in the segment after combining, or the pairs and values in output
   * files.
   */
  readonly recordsOut: number;
  /** The part of `recordsOut` that goes to sinks. Set only if the task writes to one. */
  readonly sinkRecords?: number;
  /** Bytes of the segment and output files. */
  readonly bytesOut: number;
  /** The number of keys (groups) that a reduce task has processed. */
  readonly groups: number;
  /** The number of sorted runs that were written to disk, because a buffer was full or a merge had too many sources. */
  readonly spills: number;
  readonly spilledBytes: number;
}

export interface AttemptResult {
  readonly outputs: readonly OutputFile[];
  readonly counters: Readonly<Record<string, number>>;
  /** Set if any records were skipped. */
  readonly skipped?: SkipSummary | undefined;
  /**
   * Counts that are checked when the whole stage is done, such as the types of keys; see `findings.ts` in
   * `job`.
   */
  readonly observed?: Observed | undefined;
  readonly warnings?: readonly StoredWarning[] | undefined;
  readonly metrics: AttemptMetrics;
}

export interface MapAttemptResult extends AttemptResult {
  /** The segment that the attempt wrote; undefined for a map-only job. */
  readonly segment: SegmentSummary | undefined;
}

export interface ReduceAttemptResult extends AttemptResult {
  /** Set if the stage writes a shuffle. */
  readonly segment?: SegmentSummary | undefined;
  /** The segment files of each exchange; see `handsSpills`. */
  readonly exchangeFiles?: readonly (readonly string[])[] | undefined;
  /** The rows of each exchange that has no files; see `holdings`. */
  readonly heldRows?: readonly (SortedRows | undefined)[] | undefined;
  /** The number of pairs in `exchangeFiles` and `heldRows`. */
  readonly handedRecords?: number | undefined;
  readonly keySample?: Uint8Array | undefined;
  /** Set if the stage belongs to a loop, and has found that no further round is needed. */
  readonly endsLoop?: true | undefined;
}

export interface SampleAttemptResult {
  /**
   * The sampled keys (group keys with `groupBy`), encoded and in ascending order, including duplicates. They are
   * packed for `boundariesOf`.
   */
  readonly keySample: Uint8Array;
}
