/**
 * Records what has happened, for the page and for `fanfold report`. It observes the scheduler's inputs and effects
 * and the log's decisions, and decides nothing itself.
 *
 * Every replica sees the log, so every replica can show how each attempt ended. Only the leader sees workers
 * and the starts of attempts. So a new leader has the job's whole past except the starts of running attempts.
 * It computes those when they end, because an attempt reports how long it took.
 */

import type {
  AttemptId,
  Command,
  JobSpec,
  JobState,
  Quarantine,
  SchedulerInput,
  TableEvent,
  TaskAssignment,
} from "@fanfold/scheduler";
import { type GoneWorker, GoneWorkers } from "./gone-workers.js";
import { compareEventIds, type EventLevel, EventList, type HistoryEvent } from "./history-event.js";
import { type AttemptEnd, JobHistory } from "./job-history.js";
import { type NamedStage, stepName } from "./job-steps.js";
import { attemptsMax, clusterEventsMax, termsMax } from "./limits.js";
import { SlotLanes } from "./slot-lanes.js";
import { type StoredHistory, storedHistoryFormat, type Term } from "./stored-history.js";

export interface EndedAttempt extends AttemptEnd {
  readonly attempt: AttemptId;
  readonly workerId: string;
  readonly durationMs: number;
}

export interface HistoryListener {
  /** Whether the job is in the table. Events of other jobs are dropped. */
  isKnown(jobId: string): boolean;
  /** Returns a stage of a job's plan, so that events can name its step. */
  stageOf(jobId: string, stage: number): NamedStage | undefined;
  /**
   * An attempt has ended, according to the log. `durationMs` is NaN if its start is unknown and it does not report a
   * duration.
   */
  attemptEnded(end: EndedAttempt): void;
  attemptsChanged(jobId: string): void;
  eventAdded(event: HistoryEvent): void;
}

/** The event text for each job state. */
const stateTexts: Readonly<Record<JobState, string>> = {
  pending: "is pending",
  running: "is running",
  paused: "is paused",
  preparing: "is committing: its output is being assembled",
  committing: "is committing: its output is being published",
  succeeded: "has succeeded",
  failed: "has failed",
  cancelled: "was cancelled",
};

/** The number of task results after which the limit on the attempts of all jobs is checked again. */
const resultsPerLook = 1_000;

type Input<T extends SchedulerInput["type"]> = Extract<SchedulerInput, { type: T }>;

function submitterText({ schedule, owner }: JobSpec): string {
  return schedule ? ` by schedule ${schedule.name}` : owner === undefined ? "" : ` by ${owner}`;
}

export class ClusterHistory {
  readonly #jobs = new Map<string, JobHistory>();
  readonly #events = new EventList(clusterEventsMax);
  readonly #terms: Term[] = [];
  readonly #lanes = new SlotLanes();
  readonly #gone = new GoneWorkers();
  /** The ids of finished jobs, oldest first. The attempts of the oldest are evicted first. */
  readonly #ended: string[] = [];
  readonly #listener: HistoryListener;
  #index = 0;
  #number = 0;
  #atMs = 0;
  /** The last command in the history that was restored. */
  #restored: Pick<StoredHistory, "index" | "atMs"> = { index: 0, atMs: 0 };
  /** The number of task results since the limit on attempts was last checked. */
  #sinceRoom = 0;

  constructor(listener: HistoryListener) {
    this.#listener = listener;
  }

  /** The log index of the last command that this history includes. */
  get index(): number {
    return this.#index;
  }

  /** Returns the history's live data, which must be written or copied at once. */
  stored(): StoredHistory {
    const jobs = [...this.#jobs.values()].filter(({ jobId }) => this.#listener.isKnown(jobId));
    return {
      format: storedHistoryFormat,
      index: this.#index,
      atMs: this.#atMs,
      events: this.#events.all(),
      terms: this.#terms,
      ended: this.#ended,
      gone: this.#gone.stored(),
      jobs: jobs.map((job) => job.stored()),
    };
  }

  /** Continues from a stored history. Call it before anything is observed. */
  restore(stored: StoredHistory): void {
    this.#index = stored.index;
    this.#atMs = stored.atMs;
    this.#restored = { index: stored.index, atMs: stored.atMs };
    for (const event of stored.events) this.#events.add(event);
    this.#terms.push(...stored.terms);
    this.#ended.push(...stored.ended);
    this.#gone.restore(stored.gone);
    for (const job of stored.jobs) this.#jobOf(job.jobId).restore(job);
  }

  job(jobId: string): JobHistory | undefined {
    return this.#jobs.get(jobId);
  }

  get terms(): readonly Term[] {
    return this.#terms;
  }

  /** Returns the workers that are gone, the latest first. */
  goneWorkers(): GoneWorker[] {
    return this.#gone.all();
  }

  /** Returns the events of one job, or of all jobs and the cluster, after `afterId`, oldest first. */
  events(jobId: string | undefined, afterId = ""): HistoryEvent[] {
    const lists =
      jobId === undefined
        ? [this.#events, ...[...this.#jobs.values()].map(({ events }) => events)]
        : [this.#jobs.get(jobId)?.events];
    const events = lists.flatMap((list) => list?.all() ?? []);
    const later = afterId === "" ? events : events.filter(({ id }) => compareEventIds(id, afterId) > 0);
    return later.sort((a, b) => compareEventIds(a.id, b.id));
  }

  get lastEventId(): string {
    return `${this.#index}.${this.#number}`;
  }

  /** Records that the leader has assigned an attempt to a worker. */
  assigned(workerId: string, { attempt, pipeline }: TaskAssignment, atMs: number): void {
    // A preview of a stage is not part of the job.
    if (pipeline?.stage.steps?.shows !== undefined) return;
    this.#jobOf(attempt.jobId).started(attempt, workerId, atMs);
    this.#listener.attemptsChanged(attempt.jobId);
  }

  /** Records that the leader has told a worker to stop an attempt. The leader may reuse its slot at once. */
  stopOrdered(workerId: string, attempt: AttemptId, atMs: number): void {
    this.#jobs.get(attempt.jobId)?.reported(attempt, workerId, atMs);
  }

  /** Records that the scheduler has quarantined a worker. */
  quarantined(workerId: string, { text, untilMs }: Quarantine, atMs: number): void {
    const until = new Date(untilMs).toISOString();
    this.#tell(
      "workerQuarantined",
      "warn",
      null,
      atMs,
      `worker ${workerId} gets no tasks until ${until}: ${text}`,
    );
  }

  quarantineEnded(workerId: string, atMs: number): void {
    this.#tell("quarantineEnded", "info", null, atMs, `worker ${workerId} is out of quarantine`);
  }

  /** Processes an input of the scheduler. */
  observe(input: SchedulerInput, atMs: number): void {
    switch (input.type) {
      case "decided":
        this.#decided(input);
        return;
      case "workerJoined": {
        const { worker, running } = input;
        for (const { attempt } of running) this.#adopted(attempt, worker.workerId, atMs);
        this.#tell(
          "workerJoined",
          "info",
          null,
          atMs,
          `worker ${worker.workerId} joined with ${worker.slots} ${worker.slots === 1 ? "slot" : "slots"}`,
        );
        return;
      }
      case "workerLost":
        if (input.isDrained)
          this.#tell("workerLeft", "info", null, atMs, `worker ${input.workerId} has left`);
        else this.#tell("workerLost", "warn", null, atMs, `worker ${input.workerId} was lost`);
        this.#lanes.forget(input.workerId);
        return;
      case "workerDraining":
        this.#tell("workerDraining", "info", null, atMs, `worker ${input.workerId} is draining`);
        return;
      case "attemptReported":
        if (input.report.type === "stopped") this.#stopped(input.workerId, input.report.attempt, atMs);
        else this.#jobs.get(input.report.attempt.jobId)?.reported(input.report.attempt, input.workerId, atMs);
        return;
      default:
        return;
    }
  }

  #adopted(attempt: AttemptId, workerId: string, atMs: number): void {
    const job = this.#knownJob(attempt.jobId);
    if (job === undefined || job.isRunning(attempt)) return;
    job.adopted(attempt, workerId, atMs);
    this.#listener.attemptsChanged(attempt.jobId);
  }

  #stopped(workerId: string, attempt: AttemptId, atMs: number): void {
    const job = this.#jobs.get(attempt.jobId);
    if (job?.isRunning(attempt) !== true) return;
    job.ended(attempt, workerId, { state: "stopped", endMs: atMs });
    this.#listener.attemptsChanged(attempt.jobId);
  }

  #decided({ index, command, events }: Input<"decided">): void {
    // Skip commands that the restored history already includes; a restart may replay them. A command with a
    // later time is from a different log.
    if (index <= this.#restored.index && command.atMs <= this.#restored.atMs) return;
    this.#atMs = Math.max(this.#atMs, command.atMs);
    if (index > this.#index) {
      this.#index = index;
      this.#number = 0;
    }
    if (command.type === "reignBegan") this.#termBegan(index, command);
    if (command.type === "tasksFinished") this.#finished(command, events);
    if (command.type === "attemptsFailed") this.#failed(command);
    this.#gone.decided(command, events);
    for (const event of events) this.#note(event, command);
  }

  #termBegan(epoch: number, { leader, atMs }: Extract<Command, { type: "reignBegan" }>): void {
    this.#terms.push({ epoch, leader, atMs });
    if (this.#terms.length > termsMax) this.#terms.shift();
    this.#tell("reignBegan", "info", null, atMs, `${leader} is the leader, epoch ${epoch}`);
  }

  #finished(
    { results, atMs }: Extract<Command, { type: "tasksFinished" }>,
    events: readonly TableEvent[],
  ): void {
    const won = new Map<string, boolean>();
    for (const event of events) {
      if (event.type === "attemptWon") won.set(keyOf(event.attempt), event.isRepeat);
    }
    const changed = new Set<string>();
    for (const { attempt, workerId, result } of results) {
      const job = this.#knownJob(attempt.jobId);
      const isRepeat = won.get(keyOf(attempt));
      if (job === undefined || (isRepeat === true && !job.isRunning(attempt))) continue;
      const state = isRepeat === undefined ? "refused" : "won";
      this.#end(job, attempt, workerId, { state, endMs: atMs, metrics: result.metrics });
      const sizes = result.segment?.partitionSizes;
      if (state === "won" && sizes !== undefined)
        job.shuffled(attempt.stage, result.segment?.partitions ?? sizes.length, workerId, sizes);
      changed.add(attempt.jobId);
    }
    for (const jobId of changed) this.#listener.attemptsChanged(jobId);
    this.#sinceRoom += results.length;
    if (this.#sinceRoom >= resultsPerLook) this.#makeRoom();
  }

  #failed({ failures, atMs }: Extract<Command, { type: "attemptsFailed" }>): void {
    for (const { attempt, workerId, kind, error } of failures) {
      const job = this.#knownJob(attempt.jobId);
      if (job === undefined) continue;
      this.#end(job, attempt, workerId, { state: kind, endMs: atMs });
      this.#listener.attemptsChanged(attempt.jobId);
      const level = kind === "lost" ? "warn" : "error";
      const text = `${this.#stageText(attempt)} task ${attempt.task} attempt ${attempt.attempt} ${kind} on ${workerId}: ${error.message}`;
      this.#tell(`attempt ${kind}`, level, attempt.jobId, atMs, text, {
        stage: attempt.stage,
        task: attempt.task,
        attempt: attempt.attempt,
        worker: workerId,
      });
    }
  }

  #note(event: TableEvent, command: Command): void {
    const atMs = command.atMs;
    switch (event.type) {
      case "jobAccepted":
        if (!event.isNew || command.type !== "jobSubmitted") return;
        this.#jobOf(event.jobId);
        this.#tell(
          "submitted",
          "info",
          event.jobId,
          atMs,
          `${command.spec.name} was submitted${submitterText(command.spec)}`,
        );
        return;
      case "jobPlanned":
        this.#tell("planned", "info", event.jobId, atMs, "the input is listed, the stages are planned");
        return;
      case "jobRolledBack": {
        const text = `rolled back to ${this.#stageText(event)}, whose lost output was recomputed with other rows`;
        this.#tell("jobRolledBack", "warn", event.jobId, atMs, text);
        return;
      }
      case "stageDone":
        this.#tell("stageDone", "info", event.jobId, atMs, `${this.#stageText(event)} is done`);
        return;
      case "taskRequeued": {
        if (event.reason !== "outputLost" && event.reason !== "inputsChanged") return;
        const why = event.reason === "outputLost" ? "its output was lost" : "its input has changed";
        this.#tell(
          "taskRequeued",
          "warn",
          event.jobId,
          atMs,
          `${this.#stageText(event)} task ${event.task} is run again: ${why}`,
        );
        return;
      }
      case "outputsChanged":
        this.#tell(
          "outputsChanged",
          "warn",
          event.jobId,
          atMs,
          `an output of ${this.#stageText(event)} differs from the previous attempt's: the tasks that read it restart`,
        );
        return;
      case "jobStateChanged":
        this.#jobStateChanged(event, command);
        return;
      case "jobForgotten":
        this.#forget(event.jobId);
        return;
      default:
        return;
    }
  }

  #stageText({ jobId, stage }: Pick<AttemptId, "jobId" | "stage">): string {
    const planned = this.#listener.stageOf(jobId, stage);
    return planned?.name === undefined ? `stage ${stage}` : `"${stepName(planned)}"`;
  }

  #jobStateChanged(
    { jobId, state }: Extract<TableEvent, { type: "jobStateChanged" }>,
    command: Command,
  ): void {
    const isFailed = state === "failed";
    const by = "by" in command ? ` by ${command.by}` : "";
    const reason = command.type === "jobOverdue" ? ": its deadline has passed" : by;
    const why = command.type === "jobFailed" ? `: ${command.error.message}` : reason;
    const type = `job ${state === "preparing" ? "committing" : state}`;
    this.#tell(type, isFailed ? "error" : "info", jobId, command.atMs, `the job ${stateTexts[state]}${why}`);
    if (state !== "succeeded" && state !== "failed" && state !== "cancelled") {
      this.#hasNotEnded(jobId);
      return;
    }
    this.#jobs.get(jobId)?.stopAll(command.atMs);
    this.#ended.push(jobId);
    this.#listener.attemptsChanged(jobId);
    this.#makeRoom();
  }

  #forget(jobId: string): void {
    this.#jobs.delete(jobId);
    this.#hasNotEnded(jobId);
  }

  /** Removes a job from the finished ones, because it was resumed or forgotten. */
  #hasNotEnded(jobId: string): void {
    const at = this.#ended.indexOf(jobId);
    if (at >= 0) this.#ended.splice(at, 1);
  }

  /** Removes the attempts of the jobs that ended first; their events and sums stay. */
  #makeRoom(): void {
    this.#sinceRoom = 0;
    let rows = 0;
    for (const job of this.#jobs.values()) rows += job.attempts.length;
    for (const jobId of this.#ended) {
      if (rows <= attemptsMax) return;
      const job = this.#jobs.get(jobId);
      rows -= job?.attempts.length ?? 0;
      job?.evict();
    }
  }

  #end(job: JobHistory, attempt: AttemptId, workerId: string, end: AttemptEnd): void {
    const startMs = job.ended(attempt, workerId, end);
    const durationMs = end.endMs - (startMs ?? Number.NaN);
    this.#listener.attemptEnded({ ...end, attempt, workerId, durationMs });
  }

  /**
   * Returns a job's history; undefined if the job is not in the job table. A job that arrived with a snapshot
   * of the table gets an empty history.
   */
  #knownJob(jobId: string): JobHistory | undefined {
    return this.#listener.isKnown(jobId) ? this.#jobOf(jobId) : undefined;
  }

  #jobOf(jobId: string): JobHistory {
    let job = this.#jobs.get(jobId);
    if (job === undefined) {
      job = new JobHistory(jobId, this.#lanes);
      this.#jobs.set(jobId, job);
    }
    return job;
  }

  #tell(
    kind: string,
    level: EventLevel,
    jobId: string | null,
    atMs: number,
    text: string,
    attempt?: HistoryEvent["attempt"],
  ): void {
    this.#number += 1;
    const id = this.lastEventId;
    const event = { id, atMs, kind, level, jobId, text, ...(attempt === undefined ? {} : { attempt }) };
    (jobId === null ? this.#events : this.#knownJob(jobId)?.events)?.add(event);
    this.#listener.eventAdded(event);
  }
}

function keyOf({ jobId, stage, task, attempt, epoch }: AttemptId): string {
  return `${jobId}/${stage}/${task}/${attempt}/${epoch}`;
}
