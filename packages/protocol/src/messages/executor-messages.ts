/** Messages between a worker's daemon and its executor processes, over loopback. */
import type { ErrorReport } from "@fanfold/job";
import type {
  AttemptId,
  MapOutputEntry,
  MapOutputRef,
  Replan,
  TaskAssignment,
  TaskResult,
} from "@fanfold/scheduler";
import type { SnapshotName, SnapshotSignal } from "@fanfold/snapshot";
import { createCodec, type MessageCodec } from "../frames/codec.js";
import type { LongList } from "../frames/pages.js";
import {
  type CallsRequested,
  callsRequested,
  type LeaseCalls,
  leaseCallsFields,
} from "../schemas/call-schemas.js";
import {
  type ClusterSnapshotPart,
  clusterSnapshotPart,
  type LinkCount,
  linkCounts,
  snapshotNames,
  snapshotSignal,
} from "../schemas/cluster-snapshot.js";
import { type JobLogLevel, jobLogLevel } from "../schemas/job-log-schema.js";
import { mapOutputEntry } from "../schemas/map-output-schemas.js";
import { replan } from "../schemas/report-schemas.js";
import * as s from "../schemas/schemas.js";
import { taskAssignment } from "../schemas/task-assignment.js";

/** Where a reduce attempt finds its segments. */
export interface SegmentSources {
  readonly holders: readonly SegmentHolder[];
  /** One entry per map task. */
  readonly entries: readonly MapOutputEntry[];
}

/** The sources in a `run` message. Without `entries`, they are those that the executor last got for a read with this index. */
export interface FirstSources {
  readonly holders: SegmentSources["holders"];
  readonly entries?: SegmentSources["entries"];
}

export interface SegmentHolder {
  /** The URL of the worker that holds the segments; `undefined` while that worker is away. */
  readonly shuffleUrl: string | undefined;
  /** Whether the executor can read that worker's segment files directly from disk. */
  readonly isLocal: boolean;
  readonly token: string;
}

export interface FetchNode {
  readonly id: string;
  /** The id of the worker's daemon in cluster snapshots. */
  readonly worker: string;
  readonly bornAfter: readonly SnapshotName[];
}

/** The parts of a process's environment that belong to its job. They are set before the job's code loads. */
export interface JobEnvironment {
  /** Node has already started, so variables that only a starting process reads have no effect. */
  readonly variables: Readonly<Record<string, string>>;
}

/** The findings of the daemon on the rows that have ended earlier processes of an attempt. */
export interface RowFindings {
  readonly deaths: number;
  readonly suspects: readonly string[];
  readonly guilty: readonly {
    readonly id: string;
    readonly code: "EXECUTOR_EXITED" | "TASK_STALLED";
    readonly what: string;
  }[];
}

export type DaemonToExecutor =
  /** A fetching reduce attempt is a separate node in cluster snapshots. */
  | { readonly type: "snapshotSignal"; readonly attempt: AttemptId; readonly signal: SnapshotSignal }
  /** Set the environment of the job that the process now belongs to. Sent before its first `run`. */
  | ({ readonly type: "bind" } & JobEnvironment)
  /** Load a job's code before its first task arrives. */
  | {
      readonly type: "preload";
      readonly bundlePath: string;
      readonly jobName: string;
      /** Set for an incremental job, whose code is hashed with its encoded parameters. */
      readonly params?: Uint8Array | undefined;
    }
  | {
      readonly type: "run";
      readonly assignment: TaskAssignment;
      readonly bundlePath: string;
      /** An empty folder for this attempt's spills and segment. */
      readonly workDir: string;
      /** A folder for this attempt's output files. */
      readonly outputDir: string;
      /** The folder for the files that the client will read from this worker. */
      readonly heldDir?: string;
      /** For each of the assignment's reads: the segments known so far. */
      readonly sources?: readonly FirstSources[];
      /** The boundary keys of the partitions. Set only if the attempt partitions its output by key ranges. */
      readonly boundaries?: readonly Uint8Array[];
      /** Set if a map attempt's segment never leaves this machine, so that compressing it would not pay. */
      readonly isLocal?: boolean;
      /**
       * The settings and credentials of the stores that the attempt uses. The executor may have no other
       * source for them.
       */
      readonly storeAccess?: string;
      /**
       * Set for a reduce attempt: its node in cluster snapshots, and the snapshots that were in progress when
       * it started.
       */
      readonly node?: FetchNode;
      /** Set if the daemon starts the attempt again when a row ends its process. */
      readonly findings?: RowFindings;
    }
  /** New or changed segment locations, for a reduce attempt that started before all maps were done. */
  | {
      readonly type: "sources";
      readonly attempt: AttemptId;
      /** Index in the assignment's reads. */
      readonly read: number;
      readonly sources: SegmentSources;
    }
  | LeaseCalls
  /** The job is over: dispose of the resources of its async steps. The answer is `jobReleased`. */
  | { readonly type: "releaseJob"; readonly jobId: string }
  /** The worker has renewed the credentials that it gave to the attempt. */
  | { readonly type: "storeAccess"; readonly attempt: AttemptId; readonly storeAccess: string }
  /** Abort the running attempt. There is no answer; an executor that does not stop in time is killed. */
  | { readonly type: "stop"; readonly attempt: AttemptId };

export type ExecutorToDaemon =
  | { readonly type: "snapshotSignal"; readonly attempt: AttemptId; readonly signal: SnapshotSignal }
  | {
      readonly type: "snapshotPart";
      readonly attempt: AttemptId;
      readonly initiator: string;
      readonly part: ClusterSnapshotPart;
    }
  /**
   * A reduce attempt has finished or abandoned its fetch. Its snapshot node ends, and `counts` says what it
   * received.
   */
  | { readonly type: "fetched"; readonly attempt: AttemptId; readonly counts: readonly LinkCount[] }
  | CallsRequested
  | { readonly type: "jobReleased"; readonly jobId: string }
  /** The process exits after it has reported its current attempt, so it must not be given another. */
  | { readonly type: "exiting" }
  /** The executor's first message on the link. It is ready for work. */
  | { readonly type: "ready"; readonly executorId: string }
  /** Sent a few times a second while an attempt runs. */
  | {
      readonly type: "progress";
      readonly attempt: AttemptId;
      readonly metrics: Readonly<Record<string, number>>;
    }
  /**
   * Sent before the attempt's end if anything was printed: the total bytes that the process has written to
   * each stream. The output arrives through pipes, and the daemon waits for all of it before it handles the
   * end.
   */
  | {
      readonly type: "printed";
      readonly attempt: AttemptId;
      readonly stdout: number;
      readonly stderr: number;
    }
  | { readonly type: "finished"; readonly attempt: AttemptId; readonly result: TaskResult }
  | {
      readonly type: "failed";
      readonly attempt: AttemptId;
      readonly error: ErrorReport;
      readonly replan?: Replan;
    }
  | {
      readonly type: "fetchFailed";
      readonly attempt: AttemptId;
      readonly error: ErrorReport;
      readonly missing: readonly MapOutputRef[];
    }
  | {
      readonly type: "log";
      readonly attempt: AttemptId;
      readonly level: JobLogLevel;
      readonly message: string;
      readonly fields?: string;
    };

type ToExecutor<T extends DaemonToExecutor["type"]> = Extract<DaemonToExecutor, { type: T }>;
type FromExecutor<T extends ExecutorToDaemon["type"]> = Extract<ExecutorToDaemon, { type: T }>;

const holders = s.list(
  s.record<SegmentHolder>({ shuffleUrl: s.maybe(s.path), isLocal: s.flag, token: s.text }),
);
const entries = s.list(mapOutputEntry);
const sources = s.record<SegmentSources>({ holders, entries });

const rowFindings = s.record<RowFindings>({
  deaths: s.whole,
  suspects: s.list(s.text),
  guilty: s.list(
    s.record<RowFindings["guilty"][number]>({
      id: s.text,
      code: s.oneOf(["EXECUTOR_EXITED", "TASK_STALLED"]),
      what: s.text,
    }),
  ),
});

const daemonToExecutor = s.variant<DaemonToExecutor>("type", [
  s.record<ToExecutor<"snapshotSignal">>({
    type: s.literal("snapshotSignal"),
    attempt: s.attemptId,
    signal: snapshotSignal,
  }),
  s.record<ToExecutor<"bind">>({ type: s.literal("bind"), variables: s.textsByName }),
  s.record<ToExecutor<"preload">>({
    type: s.literal("preload"),
    bundlePath: s.path,
    jobName: s.name,
    params: s.optional(s.bytes),
  }),
  s.record<ToExecutor<"run">>({
    type: s.literal("run"),
    assignment: taskAssignment,
    bundlePath: s.path,
    workDir: s.path,
    outputDir: s.path,
    heldDir: s.optional(s.path),
    sources: s.optional(s.list(s.record<FirstSources>({ holders, entries: s.optional(entries) }))),
    boundaries: s.optional(s.list(s.bytes)),
    isLocal: s.optional(s.flag),
    storeAccess: s.optional(s.text),
    node: s.optional(s.record<FetchNode>({ id: s.path, worker: s.path, bornAfter: snapshotNames })),
    findings: s.optional(rowFindings),
  }),
  s.record<ToExecutor<"storeAccess">>({
    type: s.literal("storeAccess"),
    attempt: s.attemptId,
    storeAccess: s.text,
  }),
  s.record<ToExecutor<"sources">>({
    type: s.literal("sources"),
    attempt: s.attemptId,
    read: s.whole,
    sources,
  }),
  s.record<LeaseCalls>(leaseCallsFields),
  s.record<ToExecutor<"releaseJob">>({ type: s.literal("releaseJob"), jobId: s.name }),
  s.record<ToExecutor<"stop">>({ type: s.literal("stop"), attempt: s.attemptId }),
]);

const executorToDaemon = s.variant<ExecutorToDaemon>("type", [
  s.record<FromExecutor<"snapshotSignal">>({
    type: s.literal("snapshotSignal"),
    attempt: s.attemptId,
    signal: snapshotSignal,
  }),
  s.record<FromExecutor<"snapshotPart">>({
    type: s.literal("snapshotPart"),
    attempt: s.attemptId,
    initiator: s.path,
    part: clusterSnapshotPart,
  }),
  s.record<FromExecutor<"fetched">>({ type: s.literal("fetched"), attempt: s.attemptId, counts: linkCounts }),
  callsRequested,
  s.record<FromExecutor<"jobReleased">>({ type: s.literal("jobReleased"), jobId: s.name }),
  s.record<FromExecutor<"exiting">>({ type: s.literal("exiting") }),
  s.record<FromExecutor<"ready">>({ type: s.literal("ready"), executorId: s.name }),
  s.record<FromExecutor<"progress">>({
    type: s.literal("progress"),
    attempt: s.attemptId,
    metrics: s.numbersByName,
  }),
  s.record<FromExecutor<"printed">>({
    type: s.literal("printed"),
    attempt: s.attemptId,
    stdout: s.whole,
    stderr: s.whole,
  }),
  s.record<FromExecutor<"finished">>({
    type: s.literal("finished"),
    attempt: s.attemptId,
    result: s.taskResult,
  }),
  s.record<FromExecutor<"failed">>({
    type: s.literal("failed"),
    attempt: s.attemptId,
    error: s.errorReport,
    replan: s.optional(replan),
  }),
  s.record<FromExecutor<"fetchFailed">>({
    type: s.literal("fetchFailed"),
    attempt: s.attemptId,
    error: s.errorReport,
    missing: s.mapOutputRefs,
  }),
  s.record<FromExecutor<"log">>({
    type: s.literal("log"),
    attempt: s.attemptId,
    level: jobLogLevel,
    message: s.text,
    fields: s.optional(s.text),
  }),
]);

const listsToExecutor: readonly LongList[] = [
  { name: "run.sources.*.entries", schema: entries },
  { name: "run.boundaries", schema: s.list(s.bytes) },
  { name: "sources.sources.entries", schema: entries },
];

/** The executor's end of the link. */
export const executorCodec: MessageCodec<DaemonToExecutor, ExecutorToDaemon> = createCodec(daemonToExecutor, {
  receivedLists: listsToExecutor,
  sentLists: [],
});
/** The daemon's end of the link to an executor. */
export const daemonCodec: MessageCodec<ExecutorToDaemon, DaemonToExecutor> = createCodec(executorToDaemon, {
  sentLists: listsToExecutor,
});
