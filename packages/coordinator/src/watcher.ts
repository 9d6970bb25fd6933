/**
 * Observes a coordinator: gets the scheduler's inputs and effects, and the replica's state. It is called
 * synchronously, so it may ask questions but must not wait. The page, metrics and traces are built on it. An embedded
 * cluster has none, so a short job does not pay for it.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type {
  ClusterSummary,
  HostLoad,
  JobLogEntry,
  ScheduleRequest,
  WorkerQuestion,
  WorkersAnswer,
} from "@fanfold/protocol";
import type {
  JobSummary,
  JobTable,
  RequestOutcome,
  SchedulerInput,
  ScheduleSummary,
  WorkerSummary,
} from "@fanfold/scheduler";
import type { Authenticator, LinkCut } from "@fanfold/transport";
import type { Caller } from "./clients/ownership.js";
import type { OutwardEffect } from "./engine.js";
import type { EventHistory } from "./view/event-history.js";

/** Requests that can be made for a job. */
export type JobVerb = "cancel" | "pause" | "resume" | "retry";

export type WatchedEvent =
  /**
   * Every input, before the scheduler sees it. It includes inputs that are dropped because this replica does not
   * lead.
   */
  | { readonly type: "told"; readonly input: SchedulerInput }
  | { readonly type: "ordered"; readonly effect: OutwardEffect }
  | { readonly type: "logged"; readonly entries: readonly JobLogEntry[] }
  | { readonly type: "hostLoad"; readonly workerId: string; readonly load: HostLoad }
  /** A record of the log became durable this long after it was appended. */
  | { readonly type: "synced"; readonly elapsedMs: number }
  /** A link was closed because its peer broke the rules. */
  | { readonly type: "linkCut"; readonly cut: LinkCut }
  /** Once per heartbeat interval. */
  | { readonly type: "beat" };

export interface CoordinatorWatcher {
  /** Called once, before everything else. */
  start(inside: CoordinatorInside): void;
  notice(event: WatchedEvent): void;
  /** Answers a request on the coordinator's port that is not an upgrade. */
  serve(request: IncomingMessage, response: ServerResponse): void;
  close(): Promise<void> | void;
}

/** The questions and requests that a watcher may make. */
export interface CoordinatorInside {
  readonly id: string;
  /** The address of each replica; empty for a coordinator without replicas. It changes with the members. */
  readonly peers: ReadonlyMap<string, string>;
  /** The host names that clients may use, besides loopback and bare addresses. */
  readonly hostNames: ReadonlySet<string>;
  /** Identifies callers. */
  readonly authenticator: Authenticator;
  /** The events that clients can list. A watcher may keep them across a restart. */
  readonly events: Pick<EventHistory, "list" | "restore">;
  table(): JobTable;
  /** Resolves when the table is known to be current. @throws `NOT_LEADER` */
  confirm(): Promise<void>;
  describeJob(jobId: string): JobSummary | undefined;
  /** Returns all schedules, or the named one with its runs. @throws `SCHEDULE_UNKNOWN` */
  describeSchedules(name?: string): Promise<readonly ScheduleSummary[]>;
  describeCluster(): ClusterSummary;
  /** Whether this replica can only get a leader after further peers have been upgraded. */
  awaitsUpgrade(): boolean;
  /** Returns the log lines of a job, sorted by time. */
  jobLog(jobId: string): readonly JobLogEntry[];
  /** Returns the scheduler's view of its workers; empty if this replica does not lead. */
  describeWorkers(): readonly WorkerSummary[];
  /**
   * Resolves with the log's answer; for `retry`, it has the id of the new job. With `isConfirmed`, the job may replace a
   * newer result. @throws `NOT_LEADER`, `JOB_UNKNOWN`, `USAGE`
   */
  request(verb: JobVerb, jobId: string, caller: Caller, isConfirmed: boolean): Promise<RequestOutcome>;
  /** Resolves with the schedules that the request is about. @throws `NOT_LEADER`, `SCHEDULE_UNKNOWN`, `NOT_OWNER` */
  schedules(request: ScheduleRequest, caller: Caller): Promise<readonly ScheduleSummary[]>;
  /** Tells the workers with this name or id to finish their tasks and leave. @throws `NOT_LEADER`, `WORKER_UNKNOWN` */
  drainWorker(nameOrId: string, caller: Caller): readonly string[];
  /** Resolves with the worker's answer, or when it has been silent for too long. */
  askWorker(question: WorkerQuestion, workerId: string): Promise<WorkersAnswer>;
}
