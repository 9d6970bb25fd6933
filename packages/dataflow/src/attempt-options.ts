/** What an attempt is given, and what it gives back: the face of this package to the worker. */
import {
  type JobLog,
  type JobWarning,
  memoryBytesMin,
  type Observed,
  type PartitionPiece,
  type Split,
} from "@fanfold/job";
import type { CallPorts } from "./calls/call-ports.js";
import type { RecordSource, SinkFactory, SinkSummary } from "./ports.js";
import type { MapProgram, Program, ReduceProgram } from "./program.js";
import type { SegmentSlice } from "./segment/block-reader.js";
import type { Compression, SegmentSummary } from "./segment/segment-writer.js";
import type { SkipSummary } from "./task/skips.js";

/** Which attempt it is, and what it may use. */
export interface AttemptSettings {
  readonly jobId: string;
  readonly stage: "sample" | "map" | "reduce";
  readonly taskIndex: number;
  readonly attempt: number;
  /** Already validated. */
  readonly params: unknown;
  /** Budget for the buffers of this attempt; less than `memoryBytesMin` counts as that. */
  readonly memoryBytes: number;
  /** Exists, empty, of this attempt alone: spills and the segment file. */
  readonly workDir: string;
  /** Exists, of this attempt alone: output files. */
  readonly outputDir: string;
  /** Whether the main pairs are also written as typed records (file stem `records`). */
  readonly collectRecords: boolean;
  /** Bad records that the job may skip; 0 or nothing: none. */
  readonly skipBadRecords?: number | undefined;
  /** Set if the job has its own limit for the attempts of a task. */
  readonly maxAttempts?: number | undefined;
  readonly log: JobLog;
  readonly signal: AbortSignal;
  /** Called at most every 100 ms or so. */
  readonly onProgress: (progress: AttemptProgress) => void;
  readonly limits?: AttemptLimits | undefined;
}

export interface AttemptOptions<P extends Program = Program> extends AttemptSettings {
  readonly program: P;
}

/** Bounds that tests lower, so that little data goes the ways of much. */
export interface AttemptLimits {
  readonly memoryBytesMin?: number | undefined;
  /** So many records show whether keys repeat often enough to group them. */
  readonly trialRecords?: number | undefined;
}

/** What the buffers of an attempt may take. */
export function budgetOf({ memoryBytes, limits }: AttemptOptions): number {
  return Math.max(memoryBytes, limits?.memoryBytesMin ?? memoryBytesMin);
}

/** How a task writes its exchanges. */
export interface Partitioning {
  /** 0 for a map-only job, whose pairs go to the main output. */
  readonly partitions: number;
  /** Range partitioning: encoded keys, ascending, at most `partitions - 1`. */
  readonly boundaries: readonly Uint8Array[] | undefined;
  /** Default `auto`; `none` when segments never leave this host. */
  readonly compression?: Compression | undefined;
}

export interface MapAttemptOptions extends AttemptOptions<MapProgram>, Partitioning {
  readonly split: Split;
}

export interface SampleAttemptOptions extends MapAttemptOptions {
  /** About how many records to sample from this split. */
  readonly sampleRecordsMax: number;
}

export interface ReduceAttemptOptions extends AttemptOptions<ReduceProgram>, Partial<Partitioning> {
  readonly partition: number;
  /** One per map task, in any order. */
  readonly segments: readonly SegmentSlice[];
  /** The same of the other side of a join. */
  readonly others?: readonly SegmentSlice[] | undefined;
  /** Other tasks read the rest of the partition. */
  readonly piece?: PartitionPiece | undefined;
  /** Instead of writing its exchange, the task takes a sample of about so many of its keys. */
  readonly sampleRecordsMax?: number | undefined;
}

/** Tasks that read a shuffle do not use `source`. */
export interface AttemptPorts {
  readonly source: RecordSource;
  readonly sinks: SinkFactory;
  /** For the stage of an async step. */
  readonly calls?: CallPorts | undefined;
}

export interface AttemptProgress {
  readonly recordsIn: number;
  readonly bytesIn: number;
  /** What `bytesIn` will be at the end. */
  readonly bytesTotal: number;
  readonly recordsOut: number;
}

export interface AttemptMetrics {
  /** Input records of a map; shuffled records of a reduce. */
  readonly recordsIn: number;
  /** Bytes read from the input or from segments, as stored. */
  readonly bytesIn: number;
  /** Pairs emitted. */
  readonly pairsEmitted: number;
  /** Records in the segment (after combining), or pairs and values in output files. */
  readonly recordsOut: number;
  /** Bytes of the segment and output files. */
  readonly bytesOut: number;
  /** Keys (groups) that a reduce saw. */
  readonly groups: number;
  /** Runs written because a buffer was full or a merge too wide. */
  readonly spills: number;
  readonly spilledBytes: number;
}

export interface OutputFile extends SinkSummary {
  /** `part` for the main output, `_records` for its typed twin, `_skipped` for bad records, or the named output's name. */
  readonly name: string;
  readonly kind: "part" | "records" | "skipped" | "named";
}

export interface AttemptResult {
  readonly outputs: readonly OutputFile[];
  readonly counters: Readonly<Record<string, number>>;
  /** Records that were skipped, where any were. */
  readonly skipped?: SkipSummary | undefined;
  /** Counts that are judged when the whole stage is done; see `findings.ts` in `job`. */
  readonly observed?: Observed | undefined;
  readonly warnings?: readonly JobWarning[] | undefined;
  readonly metrics: AttemptMetrics;
}

export interface MapAttemptResult extends AttemptResult {
  /** Undefined for a map-only job. */
  readonly segment: SegmentSummary | undefined;
}

export interface ReduceAttemptResult extends AttemptResult {
  /** Of a stage that others read. */
  readonly segment?: SegmentSummary | undefined;
  readonly keySample?: Uint8Array | undefined;
  /** The loop that the stage belongs to has no further round. */
  readonly endsLoop?: true | undefined;
}

export interface SampleAttemptResult {
  /** Encoded keys (group keys with `groupBy`), ascending, with repetitions, packed for `boundariesOf`. */
  readonly keySample: Uint8Array;
}
