/**
 * The replicated table of jobs: a deterministic state machine over the log (Schneider, "Implementing Fault-Tolerant
 * Services Using the State Machine Approach", ACM Computing Surveys 1990). Replicas that have applied the same
 * commands have the same table, so it must not depend on a clock, a random number or the replica. Every command is
 * valid in every state. One that does not fit changes nothing, because an old leader's last proposals may be decided
 * after a new leader has started.
 */

import { type ErrorReport, FanfoldError } from "@fanfold/job";
import {
  historyBytesMax,
  historyJobsMax,
  historyJobsMin,
  historyMs,
  keptJobsMax,
  scheduleRunsKept,
  unfinishedJobsMax,
} from "../limits.js";
import { type AccessList, changeAccess, noAccess } from "./access-list.js";
import { type Command, isKnownCommand, type JobResumed, type JobSubmitted } from "./command.js";
import { awaitingTry } from "./due-queue.js";
import { applyFailure, asksForFallback } from "./failure-rules.js";
import { isIdleRun } from "./idle-runs.js";
import { JobRecord } from "./job-record.js";
import { codeOf, isFinalState, type JobSpec, updatesOutput } from "./job-spec.js";
import { changeNotices, type NoticeBox, noNotices, noteOutcome, noteStopped } from "./notice-box.js";
import { foldersOf } from "./participants.js";
import { listChecksum, plainBytes, plainChecksum, withColumnChecksums } from "./plain-checksum.js";
import { planRefusal } from "./plan-rules.js";
import { planAgain } from "./replan-rules.js";
import { addCopies } from "./replica-rules.js";
import { applyResult, changesLayout } from "./result-rules.js";
import { fallBack, publicationRefusal, resumeFailed, startOver, supersede } from "./resume-rules.js";
import { rollBackFor } from "./rollback-rules.js";
import type { Roster } from "./roster.js";
import type { ScheduleChanged } from "./schedule-change.js";
import { type DueRun, ScheduleList, type StopReason } from "./schedule-list.js";
import { checkSnapshot } from "./snapshot-fields.js";
import { applyToJob, failIfDoubtful, type JobCommand, noteAborted } from "./state-rules.js";
import type { TableEvent } from "./table-event.js";
import { restoreJob, type TableSnapshot, tableFormat, takeJob } from "./table-snapshot.js";
import { upgradeSnapshot } from "./upgrade-table.js";

const jobIdPattern = /^[\w.-]{1,100}$/;

interface JobMeasure {
  readonly checksum: string;
  readonly bytes: number;
}

export class JobTable {
  /** The jobs by id, in the order of submission. */
  readonly #jobs: Map<string, JobRecord> = new Map();
  readonly #jobOfKey: Map<string, string> = new Map();
  /** Ids of the jobs that are over, in the order they ended. */
  readonly #finished: Set<string> = new Set();
  readonly #fleet: Set<string> = new Set();
  #clusterId: string | null = null;
  #roster: Roster | undefined = undefined;
  #formerClusters: readonly string[] = [];
  #access: AccessList = noAccess;
  #schedules: ScheduleList = new ScheduleList();
  #notices: NoticeBox = noNotices;
  /** Caches the checksums and sizes of jobs that can no longer change, so that a long history costs little. */
  readonly #measures: WeakMap<JobRecord, JobMeasure> = new WeakMap();

  /**
   * Applies one decided command and returns what changed. Call it with every command, in log order.
   *
   * @throws `FORMAT_UNSUPPORTED` for a command that this build does not know. Skipping it would make this table
   * differ from those of other replicas.
   */
  apply(command: Command): TableEvent[] {
    if (!isKnownCommand(command)) {
      const { type } = command as { readonly type: string };
      throw new FanfoldError("FORMAT_UNSUPPORTED", `there is no command of the kind "${type}" in this build`);
    }
    const events: TableEvent[] = [];
    const mayStop = command.type === "accessChanged" || command.type === "scheduleChanged";
    const stopped =
      mayStop && this.#notices.topics?.includes("stopped") && this.#schedules.stopped(this.#access);
    this.#applyTo(command, events);
    for (const jobId of jobsOf(command)) {
      const job = this.#jobs.get(jobId);
      if (job !== undefined) failIfDoubtful(job, command.atMs, events);
    }
    if (stopped) this.#noteStopped(stopped, command.atMs);
    for (const event of events) {
      if (event.type !== "jobStateChanged") continue;
      if (isFinalState(event.state)) this.#finished.add(event.jobId);
      else this.#finished.delete(event.jobId);
      const job = this.#jobs.get(event.jobId)!;
      if (event.state === "failed") this.#limitKept(job);
      if (event.from === "failed") this.#schedules.resumed(job);
      const isRetried = isFinalState(event.state) && this.#schedules.ended(job, command.atMs, this.#access);
      if (command.type === "jobPublished" && !command.sparesKeptJobs) this.#supersedeBy(job, events);
      if ((event.state === "failed" && !isRetried) || event.state === "succeeded")
        this.#notices = noteOutcome(this.#notices, job, command.atMs);
    }
    return events;
  }

  #noteStopped(before: ReadonlyMap<string, StopReason>, atMs: number): void {
    for (const [name, stopped] of this.#schedules.stopped(this.#access))
      if (!before.has(name))
        this.#notices = noteStopped(this.#notices, this.#schedules.get(name)!, { atMs, stopped });
  }

  #supersedeBy(later: JobRecord, events: TableEvent[]): void {
    for (const job of this.#jobs.values()) {
      if (job === later) return;
      if (job.isKept) supersede(job, later, events);
    }
  }

  /** The cluster's name, from the first term. Replicas, workers and clients identify the cluster by it. */
  get clusterId(): string | null {
    return this.#clusterId;
  }

  /** Clusters that this one was restored or recovered from. Their coordinators are refused. */
  get formerClusters(): readonly string[] {
    return this.#formerClusters;
  }

  /** The coordinators and their addresses; `undefined` until a leader has logged them. */
  get roster(): Roster | undefined {
    return this.#roster;
  }

  /** The invitations and grants. It is a new object after each change. */
  get access(): AccessList {
    return this.#access;
  }

  get schedules(): Pick<ScheduleList, "isHeldBack" | "get" | "all" | "followersOf" | "allAfter"> {
    return this.#schedules;
  }

  get notices(): NoticeBox {
    return this.#notices;
  }

  /**
   * Returns the digests of the code, packages, files and secrets that the schedules and these jobs refer to. A job that
   * has succeeded cannot run again, so it needs no secrets.
   */
  referredTo(jobs: Iterable<JobRecord> = this.jobs()): Set<string> {
    const digests = new Set<string>();
    const add = (spec: JobSpec, mayRun: boolean): void => {
      for (const digest of codeOf(spec)) digests.add(digest);
      if (mayRun && spec.secrets !== undefined) digests.add(spec.secrets.digest);
    };
    for (const { spec } of this.#schedules.all()) add(spec, true);
    for (const { spec, state } of jobs) add(spec, state !== "succeeded");
    return digests;
  }

  /** Returns the specs of all schedules and jobs. */
  specs(): JobSpec[] {
    return [...this.#schedules.all(), ...this.jobs()].map(({ spec }) => spec);
  }

  /** Ids of the workers that were connected according to the log. */
  get fleet(): ReadonlySet<string> {
    return this.#fleet;
  }

  job(jobId: string): JobRecord | undefined {
    return this.#jobs.get(jobId);
  }

  /** Returns the jobs in the order of submission. */
  jobs(): IterableIterator<JobRecord> {
    return this.#jobs.values();
  }

  /** Returns the job that was submitted with an idempotency key. */
  jobOfKey(key: string): JobRecord | undefined {
    return this.#jobs.get(this.#jobOfKey.get(key) ?? "");
  }

  /**
   * Returns the finished jobs beyond the limits of the history, oldest first. The leader proposes to forget them. Jobs that
   * keep their results stay, and so do the latest runs of each schedule. Idle runs are the first to go.
   */
  jobsToDiscard(nowMs: number, jobsMax: number = historyJobsMax): string[] {
    const jobsMin = Math.min(historyJobsMin, jobsMax);
    if (this.#finished.size <= jobsMin) return [];
    const latestFirst = this.#finishedJobs()
      .filter(({ isKept }) => !isKept)
      .reverse();
    const runs = this.#latestRuns(latestFirst);
    let bytes = [...runs].reduce((sum, job) => sum + this.#measureOf(job).bytes, 0);
    const ranked = [...latestFirst.filter((job) => !isIdleRun(job)), ...latestFirst.filter(isIdleRun)];
    const excess = new Set(
      ranked.filter((job, index) => {
        if (runs.has(job)) return false;
        bytes += this.#measureOf(job).bytes;
        const isOld = (job.finishedMs ?? 0) + historyMs <= nowMs;
        return index >= jobsMin && (isOld || index >= jobsMax || bytes > historyBytesMax);
      }),
    );
    return latestFirst.flatMap((job) => (excess.has(job) ? job.id : [])).reverse();
  }

  /** Picks the runs round-robin, so that all schedules keep fewer if there is no room for `scheduleRunsKept`. */
  #latestRuns(latestFirst: readonly JobRecord[]): Set<JobRecord> {
    const rounds = Array.from({ length: scheduleRunsKept }, (): JobRecord[] => []);
    const counts = new Map(this.#schedules.all().map(({ name }) => [name, 0]));
    for (const job of latestFirst) {
      const name = job.spec.schedule?.name ?? "";
      const count = counts.get(name);
      if (count === undefined) continue;
      rounds[count]?.push(job);
      counts.set(name, count + 1);
    }
    const runs = new Set<JobRecord>();
    let room = historyBytesMax / 2;
    for (const job of rounds.flat().slice(0, historyJobsMax / 2)) {
      const { bytes } = this.#measureOf(job);
      if (bytes > room) continue;
      room -= bytes;
      runs.add(job);
    }
    return runs;
  }

  /** Returns the failed jobs that can be resumed, in the order they failed. */
  keptJobs(): readonly JobRecord[] {
    return this.#finishedJobs().filter(({ isKept }) => isKept);
  }

  #finishedJobs(): JobRecord[] {
    return [...this.#finished].map((jobId) => this.#jobs.get(jobId)!);
  }

  #limitKept(job: JobRecord): void {
    // The events of the release are discarded, because the job's failure event already makes the leader clean
    // up.
    if (job.isKept && this.keptJobs().length > keptJobsMax) job.release([]);
  }

  /** Returns the whole table as plain data (objects, arrays, strings, numbers, bytes), for a snapshot of the log. */
  toSnapshot(): TableSnapshot {
    return { ...this.#withoutJobs(), jobs: [...this.#jobs.values()].map(takeJob) };
  }

  #withoutJobs(): Omit<TableSnapshot, "jobs"> {
    const schedules = this.#schedules.all();
    return {
      version: tableFormat,
      clusterId: this.#clusterId,
      fleet: [...this.#fleet],
      finished: [...this.#finished],
      ...(this.#roster === undefined ? {} : { roster: this.#roster }),
      ...(this.#formerClusters.length === 0 ? {} : { formerClusters: this.#formerClusters }),
      ...(this.#access === noAccess ? {} : { access: this.#access }),
      ...(schedules.length === 0 ? {} : { schedules }),
      ...(this.#notices === noNotices ? {} : { notices: this.#notices }),
    };
  }

  /** @throws `FORMAT_UNSUPPORTED` for a snapshot of another build that this one cannot read. */
  static fromSnapshot(stored: TableSnapshot): JobTable {
    const snapshot = upgradeSnapshot(stored);
    checkSnapshot(snapshot);
    const table = new JobTable();
    table.#clusterId = snapshot.clusterId;
    table.#roster = snapshot.roster;
    table.#access = snapshot.access ?? noAccess;
    table.#schedules = new ScheduleList(snapshot.schedules);
    table.#notices = snapshot.notices ?? noNotices;
    table.#formerClusters = snapshot.formerClusters ?? [];
    for (const workerId of snapshot.fleet) table.#fleet.add(workerId);
    for (const taken of snapshot.jobs) {
      const job = restoreJob(taken);
      table.#jobs.set(job.id, job);
      if (job.key !== undefined) table.#jobOfKey.set(job.key, job.id);
    }
    for (const jobId of snapshot.finished) table.#finished.add(jobId);
    return table;
  }

  /** Returns a checksum of the whole table, as 16 hex digits. It is equal on all replicas that have applied the same commands. */
  checksum(): string {
    const jobs = [...this.#jobs.values()].map((job) =>
      isSettled(job) ? this.#measureOf(job).checksum : checksumOf(job),
    );
    return plainChecksum({ ...this.#withoutJobs(), jobs });
  }

  #measureOf(job: JobRecord): JobMeasure {
    const measure = this.#measures.get(job) ?? { checksum: checksumOf(job), bytes: plainBytes(takeJob(job)) };
    if (isSettled(job)) this.#measures.set(job, measure);
    return measure;
  }

  #applyTo(command: Command, events: TableEvent[]): void {
    switch (command.type) {
      case "jobSubmitted":
        this.#submit(command, events);
        break;
      case "tasksFinished":
        for (const result of command.results) {
          const job = this.#jobs.get(result.attempt.jobId);
          if (job !== undefined && changesLayout(job, result)) startOver(job, command.atMs, events);
          const fitting =
            job && !command.cannotRollBack ? rollBackFor(job, result, command.atMs, events) : result;
          applyResult(job, fitting, command, events);
        }
        break;
      case "attemptsFailed":
        for (const failure of command.failures) {
          const job = this.#jobs.get(failure.attempt.jobId);
          applyFailure(job, failure, command, events);
          if (job?.takesResults !== true) continue;
          if (failure.replan !== undefined) planAgain(job, failure.replan, command.atMs, events);
          else if (asksForFallback(failure)) fallBack(job, failure.error, command.atMs, events);
        }
        break;
      case "jobDiscarded":
        this.#discard(command.jobId, events);
        break;
      case "jobLogKept":
        this.#keepLines(this.#jobs.get(command.jobId), command.lines);
        break;
      case "participantAborted":
        noteAborted(this.#jobs.get(command.jobId), command.participant, events);
        break;
      case "fleetChanged":
        for (const workerId of command.joined) this.#fleet.add(workerId);
        for (const workerId of command.left) this.#fleet.delete(workerId);
        break;
      case "membersChanged": {
        const { type: _type, atMs: _atMs, ...roster } = command;
        this.#roster = { version: (this.#roster?.version ?? 0) + 1, ...roster };
        break;
      }
      case "accessChanged":
        this.#access = changeAccess(this.#access, command.change, command.atMs);
        break;
      case "scheduleChanged":
        this.#changeSchedule(command, events);
        break;
      case "noticesChanged":
        this.#notices = changeNotices(this.#notices, command);
        break;
      case "reignBegan":
        this.#clusterId ??= command.clusterId;
        break;
      default: {
        const job = this.#jobs.get(command.jobId);
        if (job?.isKept === true) this.#applyToKept(job, command, events);
        else if (job !== undefined && !job.isFinished) applyToJob(job, command, events);
      }
    }
  }

  #changeSchedule(command: ScheduleChanged, events: TableEvent[]): void {
    const { name, change, atMs } = command;
    const before = this.#schedules.get(name);
    const error = this.#schedules.change(command, this.#access);
    if (error !== undefined) events.push({ type: "scheduleRefused", error });
    else if (change.type === "drop") {
      // The failure of a run is not posted while it has a further try.
      const failed = this.#jobs.get(awaitingTry(before!, change.dueMs) ?? "");
      if (failed?.error !== undefined) this.#notices = noteOutcome(this.#notices, failed, atMs);
    }
  }

  /**
   * Applies a command to a failed job that keeps its results. It can be resumed or cancelled, and its outputs
   * can move to other workers.
   */
  #applyToKept(job: JobRecord, command: JobCommand, events: TableEvent[]): void {
    if (command.type === "jobCancelRequested") job.release(events, command.evictedFrom);
    if (command.type === "outputsCopied") addCopies(job, command, events);
    if (command.type !== "jobResumed") return;
    const error = this.#resumeRefusal(job, command);
    if (error === undefined) resumeFailed(job, command, events);
    else events.push({ type: "jobRefused", requestedJobId: job.id, error });
  }

  #resumeRefusal(job: JobRecord, { change, isExclusive }: JobResumed): ErrorReport | undefined {
    const spec = { ...job.spec, plan: change?.plan ?? job.spec.plan };
    return publicationRefusal(job, change) ?? this.refusalOf(spec, isExclusive);
  }

  #submit(command: JobSubmitted, events: TableEvent[]): void {
    const { jobId: requestedJobId, key, spec, run } = command;
    const known = (key === undefined ? undefined : this.jobOfKey(key)) ?? this.#jobs.get(requestedJobId);
    if (known !== undefined) {
      events.push({ type: "jobAccepted", requestedJobId, jobId: known.id, isNew: false });
      return;
    }
    const error: ErrorReport | undefined = !jobIdPattern.test(requestedJobId)
      ? { code: "JOB_INVALID", message: `not a job id: ${requestedJobId.slice(0, 100)}` }
      : run !== undefined && !this.#schedules.admits(spec, run, this.#access)
        ? { code: "SCHEDULE_UNKNOWN", message: "the schedule has changed" }
        : (this.#schedules.repeatRefusal(spec, run) ?? this.refusalOf(spec, command.isExclusive));
    if (error !== undefined) {
      events.push({ type: "jobRefused", requestedJobId, error });
      return;
    }
    const job = new JobRecord(requestedJobId, key, spec, command.atMs);
    this.#jobs.set(requestedJobId, job);
    this.#schedules.started(job, run);
    if (run !== undefined) this.#releaseEarlierRuns(spec, run, events);
    if (key !== undefined) this.#jobOfKey.set(key, requestedJobId);
    events.push({ type: "jobAccepted", requestedJobId, jobId: requestedJobId, isNew: true });
  }

  /**
   * Releases the results of a schedule's failed runs, except for the latest and for those with a commit to finish. A
   * schedule that keeps failing would otherwise use up `keptJobsMax`. A run of the same due time could add its rows again.
   */
  #releaseEarlierRuns({ schedule }: JobSpec, { kind }: DueRun, events: TableEvent[]): void {
    const runs = this.keptJobs().filter(
      (job) => job.spec.schedule?.name === schedule?.name && job.committedMs === null,
    );
    const isRepeated = kind === "queued" && runs.at(-1)?.spec.schedule?.dueMs === schedule!.dueMs;
    const same = runs.filter((job) => job.spec.schedule!.dueMs === schedule!.dueMs);
    for (const job of kind === "byHand" ? same : isRepeated ? runs : runs.slice(0, -1)) job.release(events);
  }

  /** Returns the reason why a job with this spec cannot be accepted now, if there is one. */
  refusalOf(spec: JobSpec, isExclusive = false): ErrorReport | undefined {
    const malformed = planRefusal(spec.plan);
    if (malformed !== undefined) return malformed;
    if (this.#jobs.size - this.#finished.size >= unfinishedJobsMax) {
      return {
        code: "LIMIT_EXCEEDED",
        message: `the limit of ${unfinishedJobsMax} unfinished jobs has been reached`,
      };
    }
    const wanted = new Set(foldersOf(spec));
    const [schedule, sharesOutput] = [spec.schedule?.name, !isExclusive && updatesOutput(spec)];
    if (wanted.size === 0 && schedule === undefined) return undefined;
    for (const other of this.#jobs.values()) {
      if (other.isFinished) continue;
      if (schedule !== undefined && other.spec.schedule?.name === schedule) {
        const message = `job ${other.id} of the schedule ${schedule} has not ended, and runs never overlap`;
        return { code: "OUTPUT_BUSY", message, details: { jobId: other.id } };
      }
      const out = foldersOf(other.spec).find((folder) => wanted.has(folder));
      if (out === undefined || (sharesOutput && updatesOutput(other.spec))) continue;
      const details = { out, jobId: other.id };
      return { code: "OUTPUT_BUSY", message: `job ${other.id} is about to write to ${out}`, details };
    }
    return undefined;
  }

  #keepLines(job: JobRecord | undefined, lines: Uint8Array): void {
    if (job === undefined) return;
    job.lastLines = lines;
    this.#measures.delete(job);
  }

  #discard(jobId: string, events: TableEvent[]): void {
    const job = this.#jobs.get(jobId);
    if (job === undefined || !job.isFinished) return;
    this.#jobs.delete(jobId);
    this.#finished.delete(jobId);
    if (job.key !== undefined) this.#jobOfKey.delete(job.key);
    events.push({ type: "jobForgotten", jobId });
  }
}

/** Returns whether no command can change the job any more. */
function isSettled(job: JobRecord): boolean {
  return job.isFinished && !job.isKept && job.owedAborts.length === 0;
}

function checksumOf(job: JobRecord): string {
  const taken = takeJob(job);
  const stages = taken.stages.map((stage, id) => ({
    ...stage,
    columns: withColumnChecksums(job.stages[id]!.columns, stage.columns),
  }));
  return plainChecksum({ ...taken, stages, splits: listChecksum(job.splits) });
}

/** Returns the jobs whose warnings or options a command may change. A new job is judged when it is planned. */
function jobsOf(command: Command): ReadonlySet<string> {
  if (command.type === "tasksFinished") return new Set(command.results.map(({ attempt }) => attempt.jobId));
  return new Set("jobId" in command && command.type !== "jobSubmitted" ? [command.jobId] : []);
}
