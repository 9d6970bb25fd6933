/**
 * Registers attempts: who runs which task, and which slots are taken. All code that starts, adopts or ends an attempt
 * uses this class, so three things always hold: a worker never has more attempts than slots; a task has at most one
 * current attempt and one backup; a task that is neither done nor current waits for a slot or for the end of a delay
 * (`leader/retry-backoff.ts`).
 */

import { type AttemptId, formatAttemptId, isSameAttempt } from "../attempt-id.js";
import type { StopReason } from "../messages/effect.js";
import type { Outbox } from "../messages/outbox.js";
import { addressOf, type ReplicaTarget } from "../messages/task-assignment.js";
import { assignmentOf, boundariesFor } from "./assignment.js";
import { type AttemptRun, type JobRun, type StageRun, taskHash } from "./job-run.js";
import { outputsFor } from "./output-locations.js";
import { addProgress, emptyProgress, fractionOf, progressOf } from "./stage-rates.js";
import type { PoolWorker, WorkerPool } from "./worker-pool.js";

interface LeaderClock {
  readonly nowMs: number;
  readonly slackMs: number;
}

export class AttemptRegistry {
  readonly #pool: WorkerPool;
  readonly #outbox: Outbox;
  readonly #epoch: number;
  readonly #clock: LeaderClock;
  readonly #runningByOwner: Map<string, number> = new Map();
  /** The number of slots that backup attempts use. */
  backupsRunning = 0;
  /** Jobs with tasks that can start now. */
  readonly runnable: Set<JobRun> = new Set();
  /** Jobs whose reduce tasks can start to fetch early, because enough map outputs exist, though not all. */
  readonly prefetchable: Set<JobRun> = new Set();
  /** Reduce attempts that fetch their input while map tasks still run, oldest first. */
  readonly prefetching: Set<AttemptRun> = new Set();

  constructor(epoch: number, clock: LeaderClock, pool: WorkerPool, outbox: Outbox) {
    this.#epoch = epoch;
    this.#clock = clock;
    this.#pool = pool;
    this.#outbox = outbox;
  }

  /** Returns the slots that all jobs of this job's owner use. */
  runningOfOwner({ owner }: JobRun): number {
    return this.#runningByOwner.get(owner) ?? 0;
  }

  /**
   * Updates whether the job is in `runnable` and `prefetchable`. Call it when the job's state or the
   * readiness of its stages has changed.
   */
  review(run: JobRun): void {
    if (run.isRunnable) this.runnable.add(run);
    else this.runnable.delete(run);
    if (run.isPrefetchable) this.prefetchable.add(run);
    else this.prefetchable.delete(run);
  }

  current(id: AttemptId, run: JobRun | undefined): AttemptRun | undefined {
    const stage = run?.stages[id.stage];
    const [first, backup] = [stage?.current.get(id.task), stage?.backups.get(id.task)];
    if (first !== undefined && isSameAttempt(first.id, id)) return first;
    return backup !== undefined && isSameAttempt(backup.id, id) ? backup : undefined;
  }

  /** Starts an attempt: the first of a pending task, or a backup of a slow one. */
  start(run: JobRun, stage: StageRun, task: number, worker: PoolWorker): void {
    stage.noteAttempt(task, stage.attempts[task]! + 1);
    const id: AttemptId = {
      jobId: run.job.id,
      stage: stage.table.stage.id,
      task,
      attempt: stage.attempts[task]!,
      epoch: this.#epoch,
    };
    const assignment = assignmentOf(run.job, stage.table, id, this.#replicaOf(run, stage, task, worker));
    const { workerId } = worker;
    const { input } = stage.table.stage;
    const isPrefetching = input.type === "shuffle" && !run.stages[input.from]!.areOutputsKnown;
    const attempt = this.#register(run, stage, {
      id,
      workerId,
      inputsVersion: assignment.inputsVersion,
      isAdopted: false,
      isPrefetching,
      hasReported: false,
    });
    this.sendLocations(attempt, worker);
    const { slackMs } = this.#clock;
    const boundaries = boundariesFor(worker, run.job, stage);
    if (boundaries !== undefined) this.#outbox.add(boundaries);
    this.#outbox.add({
      type: "assignTask",
      workerId,
      assignment: slackMs > 0 ? { ...assignment, slackMs } : assignment,
    });
    this.#outbox.changed(run.job.id);
  }

  /** Sends a worker the locations of the attempt's inputs that it does not know yet. */
  sendLocations({ job: run, stage, isPrefetching }: AttemptRun, worker: PoolWorker): void {
    for (const { stage: source } of run.job.sourcesOf(stage.table)) {
      const outputs = outputsFor(worker, run.job, run.stages[source.id]!, this.#pool, isPrefetching);
      if (outputs !== undefined) this.#outbox.add(outputs);
    }
  }

  /**
   * Chooses the worker that gets a copy of a map output; `undefined` if only the producing worker keeps it.
   */
  #replicaOf(run: JobRun, stage: StageRun, task: number, worker: PoolWorker): ReplicaTarget | undefined {
    const copies = run.copiesOf(stage);
    if (copies === 0 || (copies === 1 && worker.reach === "open")) return undefined;
    const hash = taskHash(run.job, stage.table, task);
    const keeper = this.#pool.keeperFor(hash, worker);
    const isOther = (other: PoolWorker): boolean => other !== worker;
    const second = copies > 1 ? this.#pool.replicaFor(hash, keeper ?? worker.info, isOther) : undefined;
    if (keeper === undefined) return second && addressOf(second);
    return { ...addressOf(keeper), isOnlyCopy: true, ...(second && { second: addressOf(second) }) };
  }

  /**
   * Registers an attempt that a worker reports but this leader does not track, such as one that an earlier
   * leader started. The attempt may have ended already.
   */
  adopt(
    run: JobRun,
    id: AttemptId,
    workerId: string,
    inputsVersion: number,
    { hasReported, isPrefetching }: Pick<AttemptRun, "hasReported" | "isPrefetching">,
  ): AttemptRun {
    const stage = run.stages[id.stage]!;
    stage.pending.remove(id.task);
    stage.noteAttempt(id.task, id.attempt);
    this.#outbox.changed(run.job.id);
    const known = { id, workerId, inputsVersion, isAdopted: true, hasReported, isPrefetching };
    return this.#register(run, stage, known);
  }

  /** Marks an attempt as waiting for the locations of more map outputs. */
  markPrefetching(attempt: AttemptRun): void {
    if (attempt.hasReported) return;
    attempt.isPrefetching = true;
    this.prefetching.add(attempt);
  }

  /** Ends an attempt's prefetching, because it now knows the locations of all map outputs. */
  markComplete(attempt: AttemptRun): void {
    this.prefetching.delete(attempt);
    attempt.isPrefetching = false;
    attempt.sinceMs = this.#clock.nowMs;
  }

  /** Stops an attempt and requeues its task. This does not count as a failure. */
  preempt(attempt: AttemptRun, reason: StopReason = "preempted"): void {
    this.stop(attempt, reason);
    this.requeue(attempt.job, attempt.stage, attempt.id.task);
  }

  /**
   * Frees the slot of an attempt that has reported its end. The attempt stays registered until its report is
   * logged.
   */
  markReported(attempt: AttemptRun): void {
    this.#freeSlot(attempt);
    attempt.hasReported = true;
  }

  /**
   * Removes an attempt from its task. If the task has a backup attempt, the backup becomes the current one.
   * If it has none, the caller must `requeue` the task.
   */
  forget(attempt: AttemptRun): void {
    this.#freeSlot(attempt);
    const { current, backups } = attempt.stage;
    const { task } = attempt.id;
    const backup = backups.get(task);
    backups.delete(task);
    if (backup === attempt) return;
    current.delete(task);
    if (backup === undefined) return;
    if (!backup.hasReported) this.backupsRunning -= 1;
    current.set(task, backup);
  }

  /** Unregisters an attempt or a backup, and tells its worker to stop it if it is still running. */
  stop(attempt: AttemptRun, reason: StopReason): void {
    const isRunning = !attempt.hasReported;
    this.forget(attempt);
    if (isRunning) this.stopStray(attempt.job, attempt.id, attempt.workerId, reason);
  }

  /** Tells a worker to stop an attempt that is not registered for any task. */
  stopStray(run: JobRun | undefined, id: AttemptId, workerId: string, reason: StopReason): void {
    run?.dropped.add(formatAttemptId(id));
    this.#outbox.add({ type: "stopAttempt", workerId, attempt: id, reason });
  }

  /** Queues a task for a slot, unless it is done, has an attempt, or is already queued. */
  requeue(run: JobRun, stage: StageRun, task: number, avoidWorkerId?: string): void {
    if (!run.job.takesResults || stage.isDone(task)) return;
    if (avoidWorkerId !== undefined) stage.pending.avoid(task, avoidWorkerId);
    if (stage.current.has(task)) return;
    stage.pending.requeue(task);
    this.review(run);
    this.#outbox.changed(run.job.id);
  }

  noteProgress(attempt: AttemptRun, metrics: Readonly<Record<string, number>>): void {
    if (attempt.hasReported) return;
    addProgress(attempt.stage.live, attempt.progress, -1);
    attempt.progress = progressOf(metrics);
    addProgress(attempt.stage.live, attempt.progress, 1);
    attempt.metrics = metrics;
    const fraction = fractionOf(metrics);
    if (attempt.isAdopted && attempt.fraction === 0) attempt.fractionThen = fraction;
    attempt.fraction = Math.max(attempt.fraction, fraction);
  }

  #register(
    job: JobRun,
    stage: StageRun,
    known: Pick<
      AttemptRun,
      "id" | "workerId" | "inputsVersion" | "isAdopted" | "isPrefetching" | "hasReported"
    >,
  ): AttemptRun {
    const attempt: AttemptRun = {
      ...known,
      job,
      stage,
      sinceMs: this.#clock.nowMs,
      fractionThen: 0,
      fraction: 0,
      hasMovedInputs: false,
      progress: emptyProgress(),
    };
    const { task } = known.id;
    const isBackup = stage.current.has(task);
    (isBackup ? stage.backups : stage.current).set(task, attempt);
    if (!known.hasReported) {
      if (isBackup) this.backupsRunning += 1;
      this.#pool.occupy(attempt);
      stage.running += 1;
      this.#count(job, 1);
      if (attempt.isPrefetching) this.prefetching.add(attempt);
    }
    this.review(job);
    return attempt;
  }

  #freeSlot(attempt: AttemptRun): void {
    if (attempt.hasReported) return;
    addProgress(attempt.stage.live, attempt.progress, -1);
    attempt.progress = emptyProgress();
    this.#pool.release(attempt);
    this.prefetching.delete(attempt);
    if (attempt.stage.backups.get(attempt.id.task) === attempt) this.backupsRunning -= 1;
    attempt.stage.running -= 1;
    this.#count(attempt.job, -1);
    // Mark the attempt as holding no slot, so that its slot is not freed twice.
    attempt.hasReported = true;
    if (attempt.job.job.spec.options.maxSlots !== undefined) this.review(attempt.job);
  }

  #count(run: JobRun, change: number): void {
    run.running += change;
    const running = this.runningOfOwner(run) + change;
    if (running === 0) this.#runningByOwner.delete(run.owner);
    else this.#runningByOwner.set(run.owner, running);
  }
}
