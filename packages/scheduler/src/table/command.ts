/**
 * The entries of the replicated log. The leader proposes them, and every replica applies them in log order. A command
 * has the same effect on all replicas: it carries the time of its proposal, and nothing in it depends on a replica. A
 * command about a job that is unknown or over is legal and changes nothing.
 *
 * No leader sets the fields that are marked "Replay". With them, `upgrade-table.ts` keeps the decisions of a stored command.
 */
import type { Basis, DiskNeed, ErrorReport, Split, StoredWarning } from "@fanfold/job";
import type { AccessChange } from "./access-list.js";
import type { JobSource, JobSpec } from "./job-spec.js";
import type { NoticesChanged } from "./notice-box.js";
import type { Roster } from "./roster.js";
import type { ScheduleChanged } from "./schedule-change.js";
import type { DueRun } from "./schedule-list.js";
import type { JobStorage } from "./storage-view.js";
import type { FailedAttempt, FinishedAttempt, MapOutputRef, OutputCopy } from "./task-result.js";

export type Command =
  | JobSubmitted
  | JobPlanned
  | JobMoved
  | TasksFinished
  | AttemptsFailed
  | OutputsLost
  | DiskRanShort
  | OutputsFound
  | OutputsCopied
  | JobPaused
  | JobResumed
  | JobCancelRequested
  | JobPrepareBegan
  | ParticipantPrepared
  | JobCommitDecided
  | ParticipantCommitted
  | ParticipantAborted
  | JobPublished
  | JobFailed
  | JobOverdue
  | JobDiscarded
  | JobLogKept
  | ScheduleChanged
  | NoticesChanged
  | FleetChanged
  | MembersChanged
  | AccessChanged
  | ReignBegan;

interface JobCommand {
  readonly jobId: string;
  /** Milliseconds since 1970, by the proposing leader's clock. */
  readonly atMs: number;
}

interface JobRequest extends JobCommand {
  /** The user who made the request. */
  readonly by?: string;
}

/** Submits a client's job. If a known job has the same `key`, the command refers to that job. */
export interface JobSubmitted extends JobCommand {
  readonly type: "jobSubmitted";
  readonly key?: string;
  readonly spec: JobSpec;
  /** Replay: the job may not run beside others that update the same output. */
  readonly isExclusive?: true;
  readonly run?: DueRun;
}

/**
 * Lists the splits of the input. Long lists come in several commands of at most `splitsPerCommandMax` splits. `from`
 * is the index of the first split here; 0 restarts the list. The command with `isLast` creates the stages.
 */
export interface JobPlanned extends JobCommand {
  readonly type: "jobPlanned";
  readonly from: number;
  readonly splits: readonly Split[];
  readonly isLast: boolean;
  /** Partitions of the shuffle; 0 for a map-only job. */
  readonly partitions: number;
  /** Set if the input's size has raised `partitions` by this factor or more. A task may then coalesce that many. */
  readonly coalescesUpTo?: number;
  /** Set in the last command, if the job has files on the workers' file systems. */
  readonly storage?: JobStorage;
  /** Set in the last command, if the job depends on the state of its outputs. */
  readonly basis?: Basis;
  /** Set in the last command, if the job has `bindsInputs`: the inputs that were listed. */
  readonly sources?: readonly JobSource[];
  /** Set in the last command: the release of the worker that has listed the input. */
  readonly release?: number;
  /** The warnings of the listing, in the last command. */
  readonly warnings?: readonly StoredWarning[];
}

/** Gives a job to the workers of another release, which recompute the map outputs that are still needed. */
export interface JobMoved extends JobCommand {
  readonly type: "jobMoved";
  readonly release: number;
}

/** Logs results, for any jobs. The first logged result of a task wins. */
export interface TasksFinished {
  readonly type: "tasksFinished";
  readonly atMs: number;
  readonly results: readonly FinishedAttempt[];
  /** Replay: where the job would be rolled back, it fails. */
  readonly cannotRollBack?: true;
}

/** Logs attempts without a result, for any jobs. */
export interface AttemptsFailed {
  readonly type: "attemptsFailed";
  readonly atMs: number;
  readonly failures: readonly FailedAttempt[];
  /** Replay: the data or the code is not blamed for an error that repeats at no known record. */
  readonly ignoresRepeats?: true;
}

/**
 * Logs that the worker which held these outputs, or copies of them, is gone. An output with another copy is read
 * from that copy from now on. Outputs that were recomputed elsewhere are not affected.
 */
export interface OutputsLost extends JobCommand {
  readonly type: "outputsLost";
  readonly stage: number;
  readonly tasks: readonly number[];
  readonly workerId: string;
}

/** The disk of a worker with outputs of this job is short, so the job drops those that no unfinished stage reads. */
export interface DiskRanShort extends JobCommand {
  readonly type: "diskRanShort";
  /** Set if all workers together lack the room for its remaining map tasks. The job then gets advice. */
  readonly need?: DiskNeed;
}

/**
 * A worker that counted as lost has returned and still has these outputs. Those that have not been recomputed
 * become valid again.
 */
export interface OutputsFound extends JobCommand {
  readonly type: "outputsFound";
  readonly outputs: readonly MapOutputRef[];
  readonly workerId: string;
}

/**
 * Worker `from` has copied these outputs to worker `to`, so these two hold them now. An output that `from` no longer holds, or that
 * was made again, stays as it is.
 */
export interface OutputsCopied extends JobCommand {
  readonly type: "outputsCopied";
  readonly from: string;
  readonly to: string;
  readonly copies: readonly OutputCopy[];
  /** Set if worker `from` is leaving. Readers then ask worker `to` first. */
  readonly isHandOver: boolean;
}

export interface JobPaused extends JobRequest {
  readonly type: "jobPaused";
}

/** Continues a paused job, or one that has failed and kept its results. */
export interface JobResumed extends JobRequest {
  readonly type: "jobResumed";
  /** Set if a failed job is resumed with other code or options. */
  readonly change?: JobChange;
  /** Replay: as in `JobSubmitted`. */
  readonly isExclusive?: true;
}

/** The changes with which a failed job is resumed. Its input, parameters and output stay the same. */
export interface JobChange
  extends Pick<JobSpec, "bundle" | "parts" | "secrets" | "plan" | "options" | "release"> {
  /** The stages to run again, together with all stages that depend on them. */
  readonly anew: readonly number[];
}

/** Ends the job unless its commit is decided. A failed job loses the results that it has kept. */
export interface JobCancelRequested extends JobRequest {
  readonly type: "jobCancelRequested";
  /** The worker whose full disk is the reason. The command is then ignored if the job has been resumed meanwhile. */
  readonly evictedFrom?: string;
}

/** Logs that all tasks are done. No more tasks run, and the output folders and sinks are asked to prepare their commits. */
export interface JobPrepareBegan extends JobCommand {
  readonly type: "jobPrepareBegan";
}

/**
 * Logs an output folder's or sink's vote for the commit: it promises that it can commit, even after a crash. A vote
 * against is logged as `jobFailed`.
 */
export interface ParticipantPrepared extends JobCommand {
  readonly type: "participantPrepared";
  /** The index of the output folder or sink in the result of `participantsOf`. */
  readonly participant: number;
  /** The files that the participant will publish. */
  readonly files: readonly PublishedFile[];
  /** Set if a long list comes in several commands: the index of the first file here. 0 restarts the list. */
  readonly from?: number;
  /** The list goes on in another command. Only the last one is the vote. */
  readonly hasMore?: true;
  readonly warnings?: readonly StoredWarning[] | undefined;
}

/** Logs that an output folder or sink has committed, so that its output is visible. */
export interface ParticipantCommitted extends JobCommand {
  readonly type: "participantCommitted";
  readonly participant: number;
  /** They are added to the job's counters. */
  readonly counters?: Readonly<Record<string, number>> | undefined;
  readonly warnings?: readonly StoredWarning[] | undefined;
}

/** Logs that an output folder or sink has removed what it prepared for a failed job, or that the removal was abandoned. */
export interface ParticipantAborted extends JobCommand {
  readonly type: "participantAborted";
  readonly participant: number;
}

/** The commit point: from here on the job's output appears, whichever node fails. */
export interface JobCommitDecided extends JobCommand {
  readonly type: "jobCommitDecided";
}

/** Logs that the job's whole output is published. */
export interface JobPublished extends JobCommand {
  readonly type: "jobPublished";
  /** Replay: the published files, in place of those of the votes. */
  readonly manifest?: ManifestSummary;
  /** Replay: `supersede` is not applied to earlier jobs with the same output. */
  readonly sparesKeptJobs?: true;
}

/** The job cannot go on: its input cannot be listed, or its output cannot be published. */
export interface JobFailed extends JobCommand {
  readonly type: "jobFailed";
  readonly error: ErrorReport;
  /** Set if a publication failed, and may be tried again. */
  readonly isResumable?: true;
  /** Sets the job's option `keepMs`. */
  readonly keepMs?: number;
  /** Set if the job has `bindsInputs`: the inputs that could not be listed. */
  readonly sources?: readonly JobSource[];
}

/** The job's deadline has passed. It fails and keeps its results, unless its commit is decided. */
export interface JobOverdue extends JobCommand {
  readonly type: "jobOverdue";
}

/** Stores the last lines of a failed job's log, which the table does not decode. */
export interface JobLogKept extends JobCommand {
  readonly type: "jobLogKept";
  readonly lines: Uint8Array;
}

/** Removes an old finished job from the job table. */
export interface JobDiscarded extends JobCommand {
  readonly type: "jobDiscarded";
}

/** The result of a publication. */
export interface ManifestSummary {
  readonly out: string | null;
  readonly files: readonly PublishedFile[];
}

export interface PublishedFile {
  /** The path relative to the output folder, such as `part-00000.tsv`; absolute for files outside of it. */
  readonly name: string;
  readonly bytes: number;
  readonly records: number;
  readonly sha256: string;
  /**
   * The number of files that this entry stands for. Set only if partitioned or `wholeFiles()` outputs have more than 10,000 files.
   * Its name is then a glob, its bytes and records are totals, and `sha256` is that of their checksums in hex. `_SUCCESS` lists each
   * file.
   */
  readonly count?: number;
}

/** Workers that joined or left. The next leader waits for these workers before it treats running work as lost. */
export interface FleetChanged {
  readonly type: "fleetChanged";
  readonly atMs: number;
  /** The ids of the workers that have joined. */
  readonly joined: readonly string[];
  readonly left: readonly string[];
  /** The workers in `left` that drained and announced their exit; the others were lost. For display only. */
  readonly drained?: readonly string[];
}

/** Records the coordinators and their addresses. */
export interface MembersChanged extends Omit<Roster, "version"> {
  readonly type: "membersChanged";
  readonly atMs: number;
}

/** Records an invitation, an admission or a revocation. */
export interface AccessChanged {
  readonly type: "accessChanged";
  readonly atMs: number;
  readonly change: AccessChange;
  /** The user who created the invitation, or who revoked access. */
  readonly by?: string;
}

/**
 * The first command of a leader's term. When it is decided, so are all proposals of earlier leaders. Its index is the
 * epoch, which no other term can have.
 */
export interface ReignBegan {
  readonly type: "reignBegan";
  readonly atMs: number;
  readonly leader: string;
  /** The id to give the cluster, if it has none yet. The first such command that is decided sets it permanently. */
  readonly clusterId: string;
}

const commandTypes: { readonly [K in Command["type"]]: true } = {
  jobSubmitted: true,
  jobPlanned: true,
  tasksFinished: true,
  attemptsFailed: true,
  outputsLost: true,
  diskRanShort: true,
  outputsFound: true,
  jobMoved: true,
  outputsCopied: true,
  jobPaused: true,
  jobResumed: true,
  jobCancelRequested: true,
  jobPrepareBegan: true,
  participantPrepared: true,
  participantCommitted: true,
  participantAborted: true,
  jobCommitDecided: true,
  jobPublished: true,
  jobFailed: true,
  jobOverdue: true,
  jobDiscarded: true,
  jobLogKept: true,
  scheduleChanged: true,
  noticesChanged: true,
  fleetChanged: true,
  membersChanged: true,
  accessChanged: true,
  reignBegan: true,
};

/** Returns whether this build knows a command's type. It is false for a command of a newer build. */
export function isKnownCommand({ type }: { readonly type: string }): boolean {
  return Object.hasOwn(commandTypes, type);
}
