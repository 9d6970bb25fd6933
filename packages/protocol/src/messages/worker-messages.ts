/**
 * Messages between workers and the leader, over the link that the worker opened.
 *
 * Orders are the scheduler's effects with the same names; see `packages/scheduler`.
 */

import type { Basis, ErrorReport, Split, StoredWarning, StoreUsage } from "@fanfold/job";
import type {
  AttemptId,
  AttemptProgress,
  AttemptReport,
  CheckStorage,
  CopyOutputs,
  ListInputs,
  LockWait,
  ManifestSummary,
  OutputCopy,
  PublicationStep,
  PublishOutput,
  RunningAttempt,
  SecretsRef,
  SendBoundaries,
  SendMapOutputs,
  StopReason,
  StorageView,
  TaskAssignment,
  WorkerInfo,
} from "@fanfold/scheduler";
import type { SnapshotName } from "@fanfold/snapshot";
import type { HostLoad } from "../http-views.js";
import {
  type CallsRequested,
  callsRequested,
  type LeaseCalls,
  leaseCallsFields,
} from "../schemas/call-schemas.js";
import { type ClusterMembers, clusterMembers } from "../schemas/cluster-members.js";
import {
  type PartMessage,
  partMessage,
  type SignalMessage,
  signalMessage,
  snapshotNames,
} from "../schemas/cluster-snapshot.js";
import { type JobLogEntry, jobLogEntry } from "../schemas/job-log-schema.js";
import { storeUsage } from "../schemas/job-summary-schema.js";
import { mapOutputEntry, mapOutputHolder } from "../schemas/map-output-schemas.js";
import { manifestSummary, publicationWinner } from "../schemas/publication-schemas.js";
import { attemptReport } from "../schemas/report-schemas.js";
import * as s from "../schemas/schemas.js";
import { type Probe, type Probed, probed, probeFields, storageView } from "../schemas/storage-probe.js";
import { taskAssignment } from "../schemas/task-assignment.js";
import {
  type QuestionAnswered,
  type QuestionAsked,
  questionAnswered,
  workerQuestion,
} from "../schemas/worker-questions.js";
import { attemptProgress, runningAttempt, workerInfo } from "../schemas/worker-state.js";

export type WorkerToCoordinator =
  | SignalMessage
  | PartMessage
  /** The only message of a link on which a worker looks for a leader. The answer is `members`, now and when a term begins. */
  | { readonly type: "awaitLeader" }
  /** The first message on a worker's link to the leader. `running` and `heldJobs` let a new leader adopt running work. */
  | {
      readonly type: "workerHello";
      readonly protocolVersion: number;
      readonly worker: WorkerInfo;
      readonly running: readonly RunningAttempt[];
      readonly heldJobs: readonly string[];
      readonly heldOutputs?: readonly AttemptId[];
      /** The latest term that the worker has followed. */
      readonly followed?: { readonly clusterId: string; readonly epoch: number };
    }
  /** Sent every `heartbeatIntervalMs`, even if nothing runs. */
  | {
      readonly type: "heartbeat";
      readonly progress: readonly AttemptProgress[];
      /** The machine's load, sent now and then. */
      readonly load?: HostLoad;
      /** Why the worker cannot run tasks, such as a full disk. */
      readonly problem?: string;
      readonly isDiskFull?: boolean;
      readonly isHanging?: boolean;
      /** Limits the hang to the stuck attempts, and to the listings and commits of these jobs. */
      readonly hangingJobs?: readonly string[];
      readonly isDefective?: boolean;
      readonly lockWaits?: readonly LockWait[];
      /** The worker's clock, in milliseconds since 1970. */
      readonly clockMs?: number;
    }
  /** The end of an attempt. It is repeated on every new link until `settleAttempt` or `stopAttempt` answers it. */
  | { readonly type: "attemptReported"; readonly report: AttemptReport }
  | {
      readonly type: "inputsListed";
      readonly storeUsage?: StoreUsage | undefined;
      readonly jobId: string;
      readonly splits?: readonly Split[];
      readonly error?: ErrorReport;
      readonly view?: StorageView;
      /** The id of the marker file in the staging folders. It may come from an earlier order for the same listing. */
      readonly mark?: string;
      /** The number of partitions of the earlier runs of an incremental job. */
      readonly partitions?: number;
      readonly basis?: Basis;
      readonly sources?: FromCoordinator<"listInputs">["sources"];
      readonly warnings?: readonly StoredWarning[];
    }
  | {
      readonly type: "storageChecked";
      readonly jobId: string;
      readonly check: number;
      readonly view: StorageView;
    }
  /** Answers `copyOutputs` of the term `epoch`. */
  | {
      readonly type: "outputsCopied";
      readonly epoch: number;
      readonly order: number;
      readonly copies: readonly OutputCopy[];
    }
  | Probed
  | QuestionAnswered
  | CallsRequested
  | {
      readonly type: "outputPublished";
      readonly storeUsage?: StoreUsage | undefined;
      readonly jobId: string;
      readonly step: PublicationStep;
      readonly participant: number;
      readonly round?: number;
      readonly manifest?: ManifestSummary;
      readonly counters?: Readonly<Record<string, number>> | undefined;
      readonly warnings?: readonly StoredWarning[] | undefined;
      readonly error?: ErrorReport;
    }
  /** The worker was told to leave: it finishes its tasks and takes no new ones. */
  | { readonly type: "draining" }
  /** The last message of a worker that leaves for good. */
  | { readonly type: "leaving" }
  /** Asks for a job's code. The answer is `bundle`. */
  | { readonly type: "getBundle"; readonly digest: string }
  | { readonly type: "jobLog"; readonly entries: readonly JobLogEntry[] };

/**
 * The leader's orders. Each has the epoch of its term, and a worker refuses orders of earlier terms. So a leader that
 * does not know it was replaced does no harm.
 */
export type WorkerOrder =
  | {
      readonly type: "heartbeat";
      /** The cluster is overloaded, so the lease lasts this much longer. */
      readonly slackMs?: number;
      /** The leader does not hear this worker, which should look for another one. */
      readonly isUnheard?: boolean;
    }
  /**
   * Sent after each welcome, and again long before the token expires: the key for checking tokens of other nodes, and
   * the token with which this worker sends copies of its segments. `revoked` has the grants to refuse.
   */
  | {
      readonly type: "credentials";
      readonly tokenKey: string;
      readonly segmentsToken: string;
      readonly revoked?: readonly string[];
      /** The leader's clock, in milliseconds since 1970. */
      readonly clockMs?: number;
    }
  /**
   * Assigns a task. A reduce attempt uses `segmentsToken` to fetch the map outputs of its job from other
   * workers.
   */
  | { readonly type: "assignTask"; readonly assignment: TaskAssignment; readonly segmentsToken?: string }
  | { readonly type: "stopAttempt"; readonly attempt: AttemptId; readonly reason: StopReason }
  | { readonly type: "settleAttempt"; readonly attempt: AttemptId; readonly hasWon: boolean }
  | Omit<CopyOutputs, "workerId">
  | Omit<SendMapOutputs, "workerId">
  | Omit<SendBoundaries, "workerId">
  /** Drain, as after a SIGTERM. */
  | { readonly type: "drain" }
  /** The draining worker may leave: no one needs it any more. */
  | { readonly type: "releaseWorker" }
  | Omit<ListInputs, "workerId">
  | Omit<CheckStorage, "workerId">
  | { readonly type: "leaveOut"; readonly jobId: string; readonly reason: string }
  | Probe
  | QuestionAsked
  | LeaseCalls
  | Omit<PublishOutput, "workerId">
  | { readonly type: "dropOutputs"; readonly jobId: string; readonly stage: number }
  | { readonly type: "discardJob"; readonly jobId: string; readonly out: string | null }
  /** Precedes each order that runs the code of a job with secrets. The worker asks for them with `getBundle`. */
  | { readonly type: "secrets"; readonly jobId: string; readonly secrets: SecretsRef }
  /** Answers `getBundle`. Without `code`, the bundle is not stored, or `needsTls` says that it holds secrets. */
  | {
      readonly type: "bundle";
      readonly digest: string;
      readonly code?: Uint8Array;
      readonly needsTls?: true;
    };

export type CoordinatorToWorker =
  | SignalMessage
  /** Sent before a welcome or a refusal, and when the members change. `epoch` is 0 if the sender does not lead. */
  | { readonly type: "members"; readonly cluster: ClusterMembers; readonly epoch: number }
  /** Answers `workerHello`. A worker that hears nothing for `leaseMs` stops its attempts. */
  | {
      readonly type: "welcome";
      /** The cluster's name. A worker that has followed another cluster starts afresh. */
      readonly clusterId: string;
      readonly epoch: number;
      readonly heartbeatIntervalMs: number;
      readonly leaseMs: number;
      /**
       * The cluster snapshots in progress. The coordinator recorded its state for them before this link
       * opened.
       */
      readonly snapshots: readonly SnapshotName[];
      /** The worker has followed a later term, but a quorum follows this one: the log was put back to an earlier state. */
      readonly isRolledBack?: boolean;
    }
  | (WorkerOrder & { readonly epoch: number });

type FromWorker<T extends WorkerToCoordinator["type"]> = Extract<WorkerToCoordinator, { type: T }>;
type FromCoordinator<T extends CoordinatorToWorker["type"]> = Extract<CoordinatorToWorker, { type: T }>;

const hostLoad = s.record<HostLoad>({
  rssBytes: s.whole,
  hostBytes: s.whole,
  hostAvailableBytes: s.whole,
  load1: s.amount,
  cores: s.whole,
  disk: s.optional(s.record<NonNullable<HostLoad["disk"]>>({ bytes: s.whole, freeBytes: s.whole })),
  versions: s.optional(s.record<NonNullable<HostLoad["versions"]>>({ fanfold: s.path, node: s.path })),
});
const publicationStep: s.SchemaOf<PublicationStep> = s.oneOf(["prepare", "commit", "abort"]);

export const workerToCoordinator: s.SchemaOf<WorkerToCoordinator> = s.variant<WorkerToCoordinator>("type", [
  signalMessage as s.SchemaOf<WorkerToCoordinator>,
  partMessage as s.SchemaOf<WorkerToCoordinator>,
  s.record<FromWorker<"workerHello">>({
    type: s.literal("workerHello"),
    protocolVersion: s.whole,
    worker: workerInfo,
    running: s.list(runningAttempt),
    heldJobs: s.list(s.name),
    heldOutputs: s.optional(s.list(s.attemptId)),
    followed: s.optional(
      s.record<{ clusterId: string; epoch: number }>({ clusterId: s.name, epoch: s.whole }),
    ),
  }),
  s.record<FromWorker<"awaitLeader">>({ type: s.literal("awaitLeader") }),
  s.record<FromWorker<"storageChecked">>({
    type: s.literal("storageChecked"),
    jobId: s.name,
    check: s.whole,
    view: storageView,
  }),
  s.record<FromWorker<"outputsCopied">>({
    type: s.literal("outputsCopied"),
    epoch: s.whole,
    order: s.whole,
    copies: s.outputCopies,
  }),
  probed as s.SchemaOf<WorkerToCoordinator>,
  callsRequested,
  questionAnswered,
  s.record<FromWorker<"heartbeat">>({
    type: s.literal("heartbeat"),
    progress: s.list(attemptProgress),
    load: s.optional(hostLoad),
    problem: s.optional(s.text),
    isHanging: s.optional(s.flag),
    hangingJobs: s.optional(s.list(s.text)),
    isDefective: s.optional(s.flag),
    isDiskFull: s.optional(s.flag),
    lockWaits: s.optional(s.list(s.record<LockWait>({ jobId: s.name, out: s.text, heldBy: s.text }))),
    clockMs: s.optional(s.amount),
  }),
  s.record<FromWorker<"attemptReported">>({ type: s.literal("attemptReported"), report: attemptReport }),
  s.record<FromWorker<"inputsListed">>({
    type: s.literal("inputsListed"),
    storeUsage: s.optional(storeUsage),
    jobId: s.name,
    splits: s.optional(s.list(s.split)),
    view: s.optional(storageView),
    mark: s.optional(s.name),
    partitions: s.optional(s.whole),
    basis: s.outputOptions.basis,
    sources: s.optional(s.list(s.jobSource)),
    warnings: s.optional(s.warnings),
    error: s.optional(s.errorReport),
  }),
  s.record<FromWorker<"outputPublished">>({
    type: s.literal("outputPublished"),
    storeUsage: s.optional(storeUsage),
    jobId: s.name,
    step: publicationStep,
    participant: s.whole,
    round: s.optional(s.whole),
    manifest: s.optional(manifestSummary),
    counters: s.optional(s.numbersByName),
    warnings: s.optional(s.warnings),
    error: s.optional(s.errorReport),
  }),
  s.record<FromWorker<"draining">>({ type: s.literal("draining") }),
  s.record<FromWorker<"leaving">>({ type: s.literal("leaving") }),
  s.record<FromWorker<"getBundle">>({ type: s.literal("getBundle"), digest: s.digest }),
  s.record<FromWorker<"jobLog">>({ type: s.literal("jobLog"), entries: s.list(jobLogEntry) }),
]);

const jobCode = { bundle: s.digest, jobName: s.name, params: s.bytes as s.SchemaOf<unknown> };
type Listing = Required<FromCoordinator<"listInputs">>;
const listingPart = <K extends keyof Listing>(fields: Parameters<typeof s.record<Listing[K]>>[0]) =>
  s.optional(s.record<Listing[K]>(fields));

const jobPlaces = {
  epoch: s.whole,
  jobId: s.name,
  sources: s.list(s.jobSource),
  splitBytes: s.maybe(s.whole),
  keepsNumbers: s.flag,
  out: s.orNull(s.path),
  folders: s.list(s.path),
};

export const coordinatorToWorker: s.SchemaOf<CoordinatorToWorker> = s.variant<CoordinatorToWorker>("type", [
  signalMessage as s.SchemaOf<CoordinatorToWorker>,
  s.record<FromCoordinator<"welcome">>({
    type: s.literal("welcome"),
    clusterId: s.name,
    epoch: s.whole,
    heartbeatIntervalMs: s.whole,
    leaseMs: s.whole,
    snapshots: snapshotNames,
    isRolledBack: s.optional(s.flag),
  }),
  s.record<FromCoordinator<"members">>({
    type: s.literal("members"),
    cluster: clusterMembers,
    epoch: s.whole,
  }),
  s.record<FromCoordinator<"leaseCalls">>({ ...leaseCallsFields, epoch: s.whole }),
  s.record<FromCoordinator<"question">>({
    type: s.literal("question"),
    epoch: s.whole,
    id: s.whole,
    question: workerQuestion,
  }),
  s.record<FromCoordinator<"probe">>({ ...probeFields, epoch: s.whole }),
  s.record<FromCoordinator<"leaveOut">>({
    type: s.literal("leaveOut"),
    epoch: s.whole,
    jobId: s.name,
    reason: s.text,
  }),
  s.record<FromCoordinator<"checkStorage">>({
    type: s.literal("checkStorage"),
    ...jobPlaces,
    tables: s.outputOptions.tables,
    check: s.whole,
    mark: s.name,
  }),
  s.record<FromCoordinator<"heartbeat">>({
    type: s.literal("heartbeat"),
    epoch: s.whole,
    slackMs: s.optional(s.whole),
    isUnheard: s.optional(s.flag),
  }),
  s.record<FromCoordinator<"credentials">>({
    type: s.literal("credentials"),
    epoch: s.whole,
    tokenKey: s.key,
    segmentsToken: s.text,
    revoked: s.optional(s.list(s.name)),
    clockMs: s.optional(s.amount),
  }),
  s.record<FromCoordinator<"assignTask">>({
    type: s.literal("assignTask"),
    epoch: s.whole,
    assignment: taskAssignment,
    segmentsToken: s.optional(s.text),
  }),
  s.record<FromCoordinator<"stopAttempt">>({
    type: s.literal("stopAttempt"),
    epoch: s.whole,
    attempt: s.attemptId,
    reason: s.oneOf(["jobOver", "superseded", "inputsChanged", "preempted", "yielded"]),
  }),
  s.record<FromCoordinator<"settleAttempt">>({
    type: s.literal("settleAttempt"),
    epoch: s.whole,
    attempt: s.attemptId,
    hasWon: s.flag,
  }),
  s.record<FromCoordinator<"copyOutputs">>({
    type: s.literal("copyOutputs"),
    epoch: s.whole,
    order: s.whole,
    jobId: s.name,
    outputs: s.mapOutputRefs,
    target: s.workerAddress,
  }),
  s.record<FromCoordinator<"sendMapOutputs">>({
    type: s.literal("sendMapOutputs"),
    epoch: s.whole,
    jobId: s.name,
    stage: s.whole,
    version: s.whole,
    isComplete: s.flag,
    holders: s.list(mapOutputHolder),
    entries: s.list(mapOutputEntry),
  }),
  s.record<FromCoordinator<"sendBoundaries">>({
    type: s.literal("sendBoundaries"),
    epoch: s.whole,
    jobId: s.name,
    stage: s.whole,
    boundaries: s.list(s.bytes),
  }),
  s.record<FromCoordinator<"drain">>({ type: s.literal("drain"), epoch: s.whole }),
  s.record<FromCoordinator<"releaseWorker">>({ type: s.literal("releaseWorker"), epoch: s.whole }),
  s.record<FromCoordinator<"listInputs">>({
    type: s.literal("listInputs"),
    ...jobPlaces,
    mark: s.optional(s.name),
    ...s.outputOptions,
    stallTimeoutMs: s.optional(s.whole),
    cache: listingPart<"cache">({
      dir: s.path,
      jobName: s.name,
      combinedInputs: s.list(s.whole),
      slots: s.whole,
    }),
    run: listingPart<"run">({ name: s.name, params: jobCode.params, isScheduled: s.flag }),
    code: listingPart<"code">({ ...jobCode, skipsSinks: s.optional(s.flag) }),
    binding: listingPart<"binding">({
      ...jobCode,
      withConditions: s.flag,
      appended: s.optional(s.list(s.whole)),
    }),
  }),
  s.record<FromCoordinator<"publishOutput">>({
    type: s.literal("publishOutput"),
    epoch: s.whole,
    jobId: s.name,
    jobName: s.name,
    step: publicationStep,
    participant: s.whole,
    round: s.optional(s.whole),
    kind: s.oneOf(["folder", "sink"]),
    name: s.name,
    out: s.orNull(s.path),
    main: s.orNull(s.path),
    others: s.list(s.path),
    ...s.outputOptions,
    isRetried: s.optional(s.literalTrue),
    failedJobs: s.optional(s.list(s.name)),
    stallTimeoutMs: s.optional(s.whole),
    hasSinks: s.optional(s.literalTrue),
    replacesOwn: s.optional(s.literalTrue),
    cacheDir: s.optional(s.path),
    collectRecords: s.flag,
    bundle: s.digest,
    params: s.bytes as s.SchemaOf<unknown>,
    createdMs: s.amount,
    inFolders: s.flag,
    outputNames: s.optional(s.list(s.name)),
    winners: s.list(publicationWinner),
    counters: s.numbersByName,
  }),
  s.record<FromCoordinator<"dropOutputs">>({
    type: s.literal("dropOutputs"),
    epoch: s.whole,
    jobId: s.name,
    stage: s.whole,
  }),
  s.record<FromCoordinator<"discardJob">>({
    type: s.literal("discardJob"),
    epoch: s.whole,
    jobId: s.name,
    out: s.orNull(s.path),
  }),
  s.record<FromCoordinator<"bundle">>({
    type: s.literal("bundle"),
    epoch: s.whole,
    digest: s.digest,
    code: s.optional(s.bytes),
    needsTls: s.optional(s.literalTrue),
  }),
  s.record<FromCoordinator<"secrets">>({
    type: s.literal("secrets"),
    epoch: s.whole,
    jobId: s.name,
    secrets: s.secretsRef,
  }),
]);
