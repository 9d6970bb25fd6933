/**
 * The JSON of a coordinator's HTTP API. The types for attempts, stages and shuffles are in package `history`.
 * All times are milliseconds since 1970, and all sizes are bytes.
 */
import type { Plan } from "@fanfold/job";
import type { JobSpec, JobSummary, Quarantine, ScheduleSummary, WorkerState } from "@fanfold/scheduler";
import type { ClusterSummary } from "./messages/client-messages.js";
import type { CpuProfile } from "./schemas/cpu-profile.js";
import type { JobLogEntry } from "./schemas/job-log-schema.js";
import type { ReplicaRole } from "./schemas/replica-role.js";

/** Identifies the replica that answered. */
export interface AnswerSource {
  readonly replica: string;
  /** Whether it is the leader. A follower does not know which attempts are running. */
  readonly isLeader: boolean;
  readonly leader: string | null;
}

/** `GET /v1/me`: the identity and rights that the caller's token or certificate gives. */
export interface MeView {
  /** Null if the caller is not authenticated. */
  readonly role: string | null;
  readonly name: string | null;
  readonly expiresMs: number | null;
  /** Whether the caller may cancel, pause and resume jobs. */
  readonly mayControl: boolean;
}

/** `GET /v1/schedules` */
export interface SchedulesView {
  readonly schedules: readonly ScheduleView[];
}

/** `GET /v1/schedules/:name` */
export interface ScheduleView extends ScheduleSummary {
  /** The jobs in this answer that have warned or were cancelled, by their ids. */
  readonly results: Readonly<Record<string, "warned" | "cancelled">>;
}

/** `GET /v1/jobs`: newest first. */
export interface JobsView {
  readonly jobs: readonly JobSummary[];
  /** The number of jobs that match the search, on all pages. */
  readonly total: number;
  /** The value of `before` for the next page; null on the last page. */
  readonly next: string | null;
  /** The number of jobs in each state, ignoring the search. */
  readonly byState: Readonly<Record<string, number>>;
  /** How many of the jobs that have succeeded have doubts, ignoring the search. */
  readonly warned: number;
}

/** `GET /v1/jobs/:id` */
export interface JobView {
  readonly job: JobSummary;
  readonly spec: JobSpecView;
  /** Set for a run of a schedule: its due time, which for a period is the end of that. */
  readonly dueMs?: number;
  /** The DAG of stages. */
  readonly plan: Plan["stages"];
  /** Null once the job is over, as is `partitions`. */
  readonly splits: number | null;
  readonly partitions: number | null;
  /** The number of attempts. `/attempts` has their details. */
  readonly attempts: number;
}

export interface JobSpecView {
  /** SHA-256 of the code. */
  readonly bundle: string;
  /** The first hundred inputs. Those that are made for a run of a schedule are left out until they are known, and if it has secrets. */
  readonly inputs: readonly string[];
  readonly inputsTotal: number;
  readonly reader: string;
  /** How often a task whose code throws is tried. */
  readonly tries: number;
  readonly options: JobSpec["options"];
}

/** `GET /v1/jobs/:id/params`: the values as text, shortened, and without those that look like secrets. */
export interface ParamsView {
  readonly params: readonly { readonly name: string; readonly value: string }[];
  /** False if parameters are left out, because they are too many or too large. */
  readonly isComplete: boolean;
}

/** `POST /v1/jobs/:id/profile` */
export interface ProfileView {
  readonly jobId: string;
  readonly workerId: string;
  /** The name of the task that was running when the profile began. */
  readonly task: string;
  readonly profile: CpuProfile;
}

/**
 * `GET /v1/jobs/:id/logs`: the latest matching lines, sorted by time. `workerId` and `sequence` identify a
 * line.
 */
export interface LogsView {
  readonly jobId: string;
  /** The number of matching lines, including those not returned. */
  readonly total: number;
  readonly entries: readonly JobLogEntry[];
}

/** `GET /v1/log`, `/v1/workers/:id/log`, `/v1/replicas/:id/log`: the latest lines of a daemon's own log, oldest first. */
export interface DaemonLogView {
  readonly entries: readonly DaemonLogEntry[];
}

export interface DaemonLogEntry {
  readonly atMs: number;
  readonly level: "debug" | "info" | "warn" | "error";
  readonly message: string;
  /** Further fields as JSON; empty if there are none. */
  readonly fields: string;
}

/** `GET /v1/workers`. It also has `gone`, the workers that are gone, whose shape is in package `history`. */
export interface WorkersView {
  readonly workers: readonly WorkerView[];
}

/** The machine's load, which a worker reports in its heartbeats. */
export interface HostLoad {
  /** The resident memory of the daemon and its executors. */
  readonly rssBytes: number;
  readonly hostBytes: number;
  readonly hostAvailableBytes: number;
  /** The load average over the last minute. */
  readonly load1: number;
  readonly cores: number;
  /** The file system of the data folder; absent if it reports no size. */
  readonly disk?: { readonly bytes: number; readonly freeBytes: number };
  /** The versions that the worker runs. */
  readonly versions?: { readonly fanfold: string; readonly node: string };
}

export interface WorkerView {
  readonly workerId: string;
  readonly name: string;
  readonly hostId: string;
  /** The address at which other workers reach this worker. */
  readonly url: string;
  readonly slots: number;
  readonly running: number;
  /** The worker's state in the scheduler. A `quarantined` worker gets no tasks for a while. */
  readonly state: WorkerState;
  /** Why the worker gets no tasks, and until when; null when it is not quarantined. */
  readonly quarantine: Quarantine | null;
  /** Set for a draining worker: the number of needed map outputs of which no remaining worker has a copy. */
  readonly outputsToHandOver?: number;
  /** A problem that the worker reports, such as hanging storage. It is not quarantined if too few others would remain. */
  readonly problem?: string;
  /** Set for a worker of an earlier release that no job needs any more, so that it can be stopped. */
  readonly isSuperseded?: boolean;
  /** Set for a worker of an earlier release that newer ones cannot replace yet: up to five jobs that need it. */
  readonly neededBy?: readonly { readonly jobId: string; readonly state: string }[];
  /** The suspicion level, at most 99. The chance that the worker is only late is 10^-phi. */
  readonly phi: number;
  readonly silenceMs: number;
  readonly joinedMs: number;
  readonly load: HostLoad | null;
}

/** `GET /v1/cluster` */
export interface ClusterView {
  readonly source: AnswerSource;
  readonly cluster: ClusterSummary;
  readonly version: string;
}

/** `GET /v1/consensus` */
export interface ConsensusView {
  readonly cluster: ClusterSummary;
  /** A sentence that says how many more coordinators may fail. */
  readonly tolerance: string;
  readonly reigns: readonly { readonly epoch: number; readonly leader: string; readonly atMs: number }[];
  /** The view of each replica that answered. */
  readonly replicas: readonly ReplicaView[];
}

/** `GET /v1/replica`: the view of the replica that answers. */
export interface ReplicaView {
  readonly id: string;
  readonly role: ReplicaRole;
  readonly ballots: readonly {
    readonly atMs: number;
    readonly ballot: string;
    readonly leader: string | null;
  }[];
  /**
   * The replica ids, in the order in which each sample lists their `decided` indexes. `samples` covers the
   * last minutes, oldest first.
   */
  readonly members: readonly string[];
  readonly samples: readonly { readonly atMs: number; readonly decided: readonly (number | null)[] }[];
  /** The time from appending a record until it is durable. */
  readonly syncMs: {
    readonly count: number;
    readonly p50: number;
    readonly p95: number;
    readonly p99: number;
    readonly max: number;
    readonly recent: readonly { readonly atMs: number; readonly p50: number; readonly max: number }[];
  };
}
