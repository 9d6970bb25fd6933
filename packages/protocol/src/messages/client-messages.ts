/** Messages between clients (the command and the API) and coordinators. */
import type { ErrorReport } from "@fanfold/job";
import type {
  AccessList,
  InvitedRole,
  JobChange,
  JobSpec,
  JobSummary,
  Quarantine,
  WorkerState,
} from "@fanfold/scheduler";
import { createCodec, defaultLane, type MessageCodec } from "../frames/codec.js";
import type { LongList } from "../frames/pages.js";
import { type ClusterEvent, clusterEvent } from "../schemas/cluster-events.js";
import { type MembersChange, member } from "../schemas/cluster-members.js";
import { type ClusterSnapshotData, clusterSnapshot } from "../schemas/cluster-snapshot.js";
import { type JobLogEntry, jobLogEntry } from "../schemas/job-log-schema.js";
import { jobSummary } from "../schemas/job-summary-schema.js";
import { manifestFiles } from "../schemas/publication-schemas.js";
import { type ReplicaRole, replicaRole } from "../schemas/replica-role.js";
import * as s from "../schemas/schemas.js";
import { type ClusterCheck, clusterCheck } from "../schemas/storage-probe.js";
import {
  type WorkerQuestion,
  type WorkersAnswer,
  workerQuestion,
  workersAnswer,
} from "../schemas/worker-questions.js";
import { accessList, invitedRole } from "./access-messages.js";
import {
  type ScheduleRequest,
  type SchedulesResult,
  scheduleRequests,
  schedulesResult,
} from "./schedule-messages.js";

export type ClientRequest =
  | ScheduleRequest
  /** Asks whether a bundle is stored, so that it need not be sent. */
  | { readonly type: "hasBundle"; readonly digest: string }
  /** Stores a bundle, a part of a job's packages or files, or its secrets. It is refused if the digest does not match the code. */
  | { readonly type: "putBundle"; readonly digest: string; readonly code: Uint8Array }
  /**
   * Submits a job whose bundle is stored. If a known job has the same `key`, the answer refers to that job. With
   * `isConfirmed`, a job that is retried or resumed may replace a newer result.
   */
  | { readonly type: "submit"; readonly key?: string; readonly spec: JobSpec; readonly isConfirmed?: true }
  | { readonly type: "cancel" | "pause"; readonly jobId: string }
  /** `change` is set if a failed job is resumed with other code or options. */
  | {
      readonly type: "resume";
      readonly jobId: string;
      readonly change?: JobChange;
      readonly isConfirmed?: true;
    }
  | { readonly type: "getJob"; readonly jobId: string }
  | { readonly type: "listJobs" }
  /** From now on, `jobChanged` and `jobLog` of this job are sent over this link. The answer has its current state. */
  | { readonly type: "watchJob"; readonly jobId: string }
  | { readonly type: "describeCluster" }
  /**
   * Tells a worker to finish its tasks, serve its map outputs as long as they are needed, and leave. `worker` is its
   * name or id.
   */
  | { readonly type: "drainWorker"; readonly worker: string }
  /** Asks for the specification of a job, to submit it again or run it elsewhere. */
  | { readonly type: "getSpec"; readonly jobId: string }
  /** Asks for the first rows of a task of a pipeline's stage. */
  | {
      readonly type: "showRows";
      readonly jobId: string;
      readonly stage: number;
      readonly task: number;
      readonly rows: number;
      /**
       * The step whose rows are shown, which must be in the stage's `within` list. Default: the stage's first
       * step.
       */
      readonly step?: string;
    }
  /** Asks for a job's code. */
  | { readonly type: "getBundle"; readonly digest: string }
  /**
   * Asks for events after this index of the log, of one job or of all. With `follow`, new events are sent over this
   * link as `clusterEvents`.
   */
  | {
      readonly type: "listEvents";
      readonly afterIndex: number;
      readonly jobId?: string;
      readonly follow: boolean;
    }
  /** Adds, removes or replaces a coordinator. The answer is `cluster`, when the change is logged. */
  | { readonly type: "changeMembers"; readonly change: MembersChange }
  /**
   * Logs an invitation whose secret the caller has generated. `invite`, `revoke` and `listAccess` are
   * answered with `access`.
   */
  | {
      readonly type: "invite";
      readonly id: string;
      readonly secretHash: string;
      readonly role: InvitedRole;
      readonly ttlMs: number;
      readonly name?: string;
      readonly usesLeft?: number;
    }
  | { readonly type: "revoke"; readonly ids: readonly string[] }
  | { readonly type: "listAccess" }
  /** Asks for the job table, for a backup. */
  | { readonly type: "takeBackup" }
  /** Tests on all workers the storage at this path, their clocks, and their connections to each other. */
  | { readonly type: "checkCluster"; readonly path: string }
  /** Asks all workers, or this one. The result is `workersAnswer`. */
  | { readonly type: "askWorkers"; readonly question: WorkerQuestion; readonly workerId?: string | undefined }
  /** Asks for a consistent snapshot of the whole cluster. It is aborted after `timeoutMs`. */
  | { readonly type: "takeSnapshot"; readonly timeoutMs: number };

/** The cluster as one coordinator sees it. Any coordinator answers. */
export interface ClusterSummary {
  /** The cluster's name; `null` if the coordinator has not learned it. */
  readonly clusterId: string | null;
  /** Clusters that this one was restored or recovered from; absent if there are none. */
  readonly formerClusters?: readonly string[];
  /** The id of the leader that the coordinator knows; `null` if there is none. */
  readonly leader: string | null;
  /** Whether the coordinator leads and accepts requests. */
  readonly isLeader: boolean;
  /** The epoch of the coordinator's term as leader; 0 if it does not lead. */
  readonly epoch: number;
  /** The Paxos ballot that the coordinator follows or leads in. */
  readonly ballot: string;
  readonly replicas: readonly ClusterReplica[];
  /**
   * How many more replicas may fail before the cluster stops, among those that can be reached both ways. Negative:
   * there is no quorum.
   */
  readonly toleratedFailures: number;
  /** The time that is added to timeouts because the coordinators are overloaded. Absent while they are not. */
  readonly slackMs?: number;
  /** The workers; only the leader knows them. */
  readonly workers: readonly ClusterWorker[];
  /** The workers that the leader refuses because they run another version. Absent if there are none. */
  readonly refusedWorkers?: readonly {
    readonly name: string;
    readonly address: string;
    readonly reason: string;
  }[];
}

export type RefusedWorker = NonNullable<ClusterSummary["refusedWorkers"]>[number];

export interface ClusterReplica {
  readonly id: string;
  readonly url: string;
  readonly role: ReplicaRole;
  /** Whether this replica and the coordinator that answers can send to each other. */
  readonly reachable: boolean;
  /** Why this replica is not reachable, if known, for display. */
  readonly problem: string | null;
  /** The index up to which this replica knows the log to be decided; `null` if it has not been heard. */
  readonly decidedIndex: number | null;
  /** How far this replica's clock is ahead of that of the coordinator that answers; absent below 5 s. */
  readonly clockSkewMs?: number;
}

export interface ClusterWorker {
  readonly workerId: string;
  readonly name: string;
  readonly slots: number;
  /** Whether other workers cannot dial this worker, so that it sends its map outputs to them. */
  readonly isEdge?: boolean;
  /** The worker's resources and labels in the syntax of the command line, such as `gpu=1`. */
  readonly has?: readonly string[];
  readonly running: number;
  /**
   * The worker's state. `quarantined` means that its failures look like a fault of its machine, and it gets
   * no tasks for a while.
   */
  readonly state: WorkerState;
  /** Why the worker gets no tasks, and until when; `null` if it is not quarantined. */
  readonly quarantine: Quarantine | null;
  /** A problem that the worker reports, such as hanging storage. It is not quarantined if too few others would remain. */
  readonly problem?: string;
  /** Set for a worker of an earlier release that no job needs any more, so that it can be stopped. */
  readonly isSuperseded?: boolean;
  /** Set for a worker of an earlier release that newer ones cannot replace yet: up to five jobs that need it. */
  readonly neededBy?: readonly { readonly jobId: string; readonly state: string }[];
  /** The worker's version of Fanfold, once it has reported it. */
  readonly version?: string;
  /**
   * The suspicion level: 0 if the worker has just been heard, and 8 if the chance that it is only late is
   * 10^-8.
   */
  readonly phi: number;
  /** How far the worker's clock is ahead of the leader's; absent below 5 s. */
  readonly clockSkewMs?: number;
}

/** The answers to the requests. */
export type ClientResult =
  | SchedulesResult
  | { readonly type: "stored" }
  /** Answers `hasBundle`: the bundle must be sent. */
  | { readonly type: "notStored" }
  | { readonly type: "accepted"; readonly jobId: string; readonly isNew: boolean }
  | { readonly type: "job"; readonly job: JobSummary }
  | { readonly type: "jobs"; readonly jobs: readonly JobSummary[] }
  | { readonly type: "cluster"; readonly cluster: ClusterSummary }
  /** The workers that were told to drain. */
  | { readonly type: "draining"; readonly workerIds: readonly string[] }
  /** The compressed job table as of this index of the log, and the digests of its jobs' code. */
  | {
      readonly type: "backup";
      readonly index: number;
      readonly table: Uint8Array;
      readonly bundles: readonly string[];
    }
  | { readonly type: "access"; readonly access: AccessList }
  | { readonly type: "checked"; readonly check: ClusterCheck }
  | { readonly type: "spec"; readonly spec: JobSpec }
  | { readonly type: "bundle"; readonly code: Uint8Array }
  /** Answers `showRows` with JSON lines. */
  | { readonly type: "rows"; readonly lines: Uint8Array }
  | WorkersAnswer
  | { readonly type: "events"; readonly events: readonly ClusterEvent[] }
  | { readonly type: "snapshot"; readonly takenMs: number; readonly picture: ClusterSnapshotData };

export interface ClientToCoordinator {
  readonly requestId: number;
  readonly protocolVersion: number;
  readonly request: ClientRequest;
}

export type CoordinatorToClient =
  | {
      readonly type: "reply";
      readonly requestId: number;
      readonly result?: ClientResult;
      readonly error?: ErrorReport;
    }
  /** A watched job has changed, or has made progress. */
  | { readonly type: "jobChanged"; readonly job: JobSummary }
  | { readonly type: "jobLog"; readonly entries: readonly JobLogEntry[] }
  | { readonly type: "clusterEvents"; readonly events: readonly ClusterEvent[] };

type Request<T extends ClientRequest["type"]> = Extract<ClientRequest, { type: T }>;

const clientRequest = s.variant<ClientRequest>("type", [
  ...scheduleRequests,
  s.record<Request<"hasBundle">>({ type: s.literal("hasBundle"), digest: s.digest }),
  s.record<Request<"putBundle">>({ type: s.literal("putBundle"), digest: s.digest, code: s.bytes }),
  s.record<Request<"submit">>({
    type: s.literal("submit"),
    key: s.optional(s.text),
    spec: s.jobSpec,
    isConfirmed: s.optional(s.literalTrue),
  }),
  s.record<Extract<ClientRequest, { type: "resume" }>>({
    type: s.literal("resume"),
    jobId: s.name,
    change: s.optional(s.jobChange),
    isConfirmed: s.optional(s.literalTrue),
  }),
  s.record<Extract<ClientRequest, { type: "cancel" | "pause" }>>({
    type: s.oneOf(["cancel", "pause"]),
    jobId: s.name,
  }),
  s.record<Request<"getJob">>({ type: s.literal("getJob"), jobId: s.name }),
  s.record<Request<"listJobs">>({ type: s.literal("listJobs") }),
  s.record<Request<"watchJob">>({ type: s.literal("watchJob"), jobId: s.name }),
  s.record<Request<"describeCluster">>({ type: s.literal("describeCluster") }),
  s.record<Request<"drainWorker">>({ type: s.literal("drainWorker"), worker: s.name }),
  s.record<Request<"getSpec">>({ type: s.literal("getSpec"), jobId: s.name }),
  s.record<Request<"getBundle">>({ type: s.literal("getBundle"), digest: s.digest }),
  s.record<Request<"showRows">>({
    type: s.literal("showRows"),
    jobId: s.name,
    stage: s.whole,
    task: s.whole,
    rows: s.whole,
    step: s.optional(s.text),
  }),
  s.record<Request<"listEvents">>({
    type: s.literal("listEvents"),
    afterIndex: s.whole,
    jobId: s.optional(s.name),
    follow: s.flag,
  }),
  s.record<Request<"changeMembers">>({
    type: s.literal("changeMembers"),
    change: s.record<MembersChange>({ remove: s.optional(s.name), add: s.optional(member) }),
  }),
  s.record<Request<"invite">>({
    type: s.literal("invite"),
    id: s.name,
    secretHash: s.digest,
    role: invitedRole,
    ttlMs: s.whole,
    name: s.optional(s.name),
    usesLeft: s.optional(s.whole),
  }),
  s.record<Request<"revoke">>({ type: s.literal("revoke"), ids: s.list(s.name, 1_000) }),
  s.record<Request<"listAccess">>({ type: s.literal("listAccess") }),
  s.record<Request<"takeBackup">>({ type: s.literal("takeBackup") }),
  s.record<Request<"checkCluster">>({ type: s.literal("checkCluster"), path: s.path }),
  s.record<Request<"askWorkers">>({
    type: s.literal("askWorkers"),
    question: workerQuestion,
    workerId: s.maybe(s.name),
  }),
  s.record<Request<"takeSnapshot">>({ type: s.literal("takeSnapshot"), timeoutMs: s.whole }),
]);

const clientToCoordinator = s.record<ClientToCoordinator>({
  requestId: s.whole,
  protocolVersion: s.whole,
  request: clientRequest,
});

/**
 * The lane (an ordered stream within a link) for answers that may be large and that no later message depends
 * on.
 */
export const answersLane = "answers";

/** Returns the lists of published files in the job summary at `path`. */
function filesAt(path: string, lane: string = defaultLane): LongList[] {
  return ["outputs", "manifest.files"].map((field) => ({
    name: `${path}.${field}`,
    schema: manifestFiles,
    lane,
  }));
}

const listsToClient: readonly LongList[] = [
  ...filesAt("jobChanged.job"),
  ...filesAt("reply.result.job"),
  ...filesAt("reply.result.jobs.*", answersLane),
  { name: "reply.result.jobs", schema: s.list(jobSummary), lane: answersLane },
];

function laneToClient(message: CoordinatorToClient): string {
  switch (message.type === "reply" ? message.result?.type : undefined) {
    case "backup":
    case "bundle":
    case "jobs":
    case "snapshot":
    case "spec":
      return answersLane;
    // This answer has its own lane, because it tells the client that the coordinator is alive.
    case "cluster":
      return "cluster";
    default:
      return defaultLane;
  }
}

/** The codec of the coordinator's end. */
export const clientServiceCodec: MessageCodec<ClientToCoordinator, CoordinatorToClient> = createCodec(
  clientToCoordinator,
  { laneOf: laneToClient, sentLists: listsToClient },
);

type Result<T extends ClientResult["type"]> = Extract<ClientResult, { type: T }>;
type ToClient<T extends CoordinatorToClient["type"]> = Extract<CoordinatorToClient, { type: T }>;

const quarantine = s.record<Quarantine>({
  why: s.oneOf(["failures", "cutOff", "unfit"]),
  text: s.text,
  untilMs: s.amount,
  failedTasks: s.whole,
  times: s.whole,
});

const clusterSummary = s.record<ClusterSummary>({
  clusterId: s.orNull(s.name),
  formerClusters: s.optional(s.list(s.name)),
  leader: s.orNull(s.name),
  isLeader: s.flag,
  epoch: s.whole,
  ballot: s.text,
  replicas: s.list(
    s.record<ClusterReplica>({
      id: s.name,
      url: s.path,
      role: replicaRole,
      reachable: s.flag,
      problem: s.orNull(s.text),
      decidedIndex: s.orNull(s.whole),
      clockSkewMs: s.optional(s.amount),
    }),
  ),
  slackMs: s.optional(s.whole),
  toleratedFailures: s.amount,
  refusedWorkers: s.optional(
    s.list(s.record<RefusedWorker>({ name: s.name, address: s.text, reason: s.text })),
  ),
  workers: s.list(
    s.record<ClusterWorker>({
      workerId: s.name,
      name: s.name,
      slots: s.whole,
      has: s.optional(s.list(s.text)),
      isEdge: s.optional(s.flag),
      running: s.whole,
      state: s.oneOf(["active", "draining", "quarantined"]),
      quarantine: s.orNull(quarantine),
      problem: s.optional(s.text),
      isSuperseded: s.optional(s.flag),
      neededBy: s.optional(
        s.list(s.record<{ jobId: string; state: string }>({ jobId: s.name, state: s.name })),
      ),
      version: s.optional(s.text),
      phi: s.amount,
      clockSkewMs: s.optional(s.amount),
    }),
  ),
});

const clientResult = s.variant<ClientResult>("type", [
  s.record<Result<"stored">>({ type: s.literal("stored") }),
  s.record<Result<"notStored">>({ type: s.literal("notStored") }),
  s.record<Result<"accepted">>({ type: s.literal("accepted"), jobId: s.name, isNew: s.flag }),
  s.record<Result<"job">>({ type: s.literal("job"), job: jobSummary }),
  s.record<Result<"jobs">>({ type: s.literal("jobs"), jobs: s.list(jobSummary) }),
  s.record<Result<"cluster">>({ type: s.literal("cluster"), cluster: clusterSummary }),
  s.record<Result<"draining">>({ type: s.literal("draining"), workerIds: s.list(s.name) }),
  s.record<Result<"backup">>({
    type: s.literal("backup"),
    index: s.whole,
    table: s.bytes,
    bundles: s.list(s.digest),
  }),
  s.record<Result<"access">>({ type: s.literal("access"), access: accessList }),
  s.record<Result<"checked">>({ type: s.literal("checked"), check: clusterCheck }),
  s.record<Result<"spec">>({ type: s.literal("spec"), spec: s.jobSpec }),
  s.record<Result<"bundle">>({ type: s.literal("bundle"), code: s.bytes }),
  s.record<Result<"rows">>({ type: s.literal("rows"), lines: s.bytes }),
  workersAnswer,
  schedulesResult,
  s.record<Result<"events">>({ type: s.literal("events"), events: s.list(clusterEvent) }),
  s.record<Result<"snapshot">>({ type: s.literal("snapshot"), takenMs: s.amount, picture: clusterSnapshot }),
]);

const coordinatorToClient = s.variant<CoordinatorToClient>("type", [
  s.record<ToClient<"reply">>({
    type: s.literal("reply"),
    requestId: s.whole,
    result: s.optional(clientResult),
    error: s.optional(s.errorReport),
  }),
  s.record<ToClient<"jobChanged">>({ type: s.literal("jobChanged"), job: jobSummary }),
  s.record<ToClient<"jobLog">>({ type: s.literal("jobLog"), entries: s.list(jobLogEntry) }),
  s.record<ToClient<"clusterEvents">>({
    type: s.literal("clusterEvents"),
    events: s.list(clusterEvent),
  }),
]);

/**
 * Large requests have lanes of their own. A client waits for their answer before it sends a request that depends on
 * them.
 */
function laneToService({ request: { type } }: ClientToCoordinator): string {
  return type === "putBundle" || type === "submit" ? type : defaultLane;
}

/** The codec of the client's end. */
export const clientCodec: MessageCodec<CoordinatorToClient, ClientToCoordinator> = createCodec(
  coordinatorToClient,
  { laneOf: laneToService, receivedLists: listsToClient },
);
