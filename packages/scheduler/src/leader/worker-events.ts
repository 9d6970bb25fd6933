/**
 * Processes messages of workers. A report is only a proposal: it is logged, and `LogEvents` handles the decision.
 * Attempts that no job needs are stopped, and their reports are dropped.
 */
import { type AttemptId, formatAttemptId, isSameAttempt } from "../attempt-id.js";
import type { AttemptRun, JobRun } from "../attempts/job-run.js";
import type { PoolWorker } from "../attempts/worker-pool.js";
import type {
  AttemptReport,
  RunningAttempt,
  SchedulerInput,
  WorkerJoined,
} from "../messages/scheduler-input.js";
import { isShortOfDisk } from "../table/spare-stages.js";
import { unmetDiskNeed } from "./disk-need.js";
import { withInputSize } from "./input-size.js";
import type { LeaderState } from "./leader-state.js";
import { loggedExit } from "./repeated-exits.js";
import { noteStuck } from "./stuck-attempts.js";

type Input<T extends SchedulerInput["type"]> = Extract<SchedulerInput, { type: T }>;

export class WorkerEvents {
  readonly #leader: LeaderState;

  constructor(leader: LeaderState) {
    this.#leader = leader;
  }

  joined({ worker: info, reach = "open", running, heldJobs, heldOutputs = [] }: WorkerJoined): void {
    const known = this.#leader.pool.get(info.workerId);
    const worker = this.#leader.pool.join(info);
    this.#leader.pool.setReach(worker, reach);
    worker.outputsSent.clear();
    worker.boundariesSent.clear();
    if (known !== undefined) {
      this.#loseUnreported(worker, running);
      this.#leader.copies.linkLost(info.workerId);
      this.#leader.backgroundWork.workerLost(info.workerId, this.#leader.runs.values(), this.#leader.nowMs);
    } else
      this.#leader.lostOutputs.offered(info.workerId, heldOutputs, this.#leader.runs, this.#leader.nowMs);
    for (const attempt of running) this.#adoptRunning(worker, attempt);
    // Send the attempts their input locations again, because outputs may have moved while the worker had no leader.
    for (const attempt of worker.running.values()) this.#leader.registry.sendLocations(attempt, worker);
    for (const jobId of heldJobs) this.discardIfOver(info.workerId, jobId);
    this.#leader.backgroundWork.tick(this.#leader.nowMs);
    this.#leader.fleet.changed();
  }

  discardIfOver(workerId: string, jobId: string): void {
    const job = this.#leader.table.job(jobId);
    if (job !== undefined && (!job.isFinished || job.isKept)) return;
    this.#leader.outbox.add({ type: "discardJob", workerIds: [workerId], jobId, out: job?.spec.out ?? null });
  }

  /**
   * Treats attempts as lost if the reconnected worker does not list them: they never reached it, or have
   * died.
   */
  #loseUnreported(worker: PoolWorker, running: readonly RunningAttempt[]): void {
    for (const attempt of [...worker.running.values()]) {
      if (!running.some(({ attempt: id }) => isSameAttempt(id, attempt.id))) this.#lose(attempt);
    }
  }

  #adoptRunning(worker: PoolWorker, running: RunningAttempt): void {
    const { attempt: id, inputsVersion, isWaiting, hasEnded = false } = running;
    if (this.#leader.shownRows.has(id)) return;
    const run = this.#leader.runs.get(id.jobId);
    const known = this.#leader.registry.current(id, run);
    // The attempt still waits for input locations. Those that were sent may have been lost with the
    // connection, so send them again.
    if (known !== undefined && isWaiting === true) this.#leader.registry.markPrefetching(known);
    if (known !== undefined) return;
    // A slot gets its next task before the last result is logged, so a worker may have more results than slots.
    if (run !== undefined && this.#isOpen(run, id) && (hasEnded || worker.hasRoom)) {
      const stage = run.stages[id.stage]!;
      if (inputsVersion === run.job.inputsVersionOf(stage.table)) {
        const state = { hasReported: false, isPrefetching: isWaiting === true };
        this.#leader.registry.adopt(run, id, worker.workerId, inputsVersion, state);
        return;
      }
    }
    this.#stopStray(run, id, worker.workerId);
  }

  /**
   * Tells a worker to stop an attempt that is not registered for any task. If the attempt has won, the worker is
   * told that instead, because it does not know yet.
   */
  #stopStray(run: JobRun | undefined, id: AttemptId, workerId: string): void {
    const reason = run?.job.takesResults === true ? "superseded" : "jobOver";
    if (this.#leader.hasWon(id)) this.#leader.settle(workerId, id, true);
    else this.#leader.registry.stopStray(run, id, workerId, reason);
  }

  /**
   * Returns whether an unregistered attempt may still be adopted: its task needs a result, and its files have
   * not been deleted.
   */
  #isOpen(run: JobRun, id: AttemptId): boolean {
    const stage = run.stages[id.stage];
    if (stage === undefined || !run.job.takesResults || !stage.table.hasTask(id.task)) return false;
    if (stage.isDone(id.task) || run.dropped.has(formatAttemptId(id))) return false;
    // A winner whose output counts as lost must not run again: stopping it would delete files that the job publishes.
    if (this.#leader.hasWon(id)) return false;
    if (!stage.current.has(id.task)) return true;
    // Accept a second attempt only during recovery, when it is a backup that the previous leader started. After
    // recovery, it can only be an attempt that was abandoned.
    return !this.#leader.isGraceOver && run.isRecovering && !stage.backups.has(id.task);
  }

  lost(workerId: string, isDrained = false): void {
    const worker = this.#leader.pool.get(workerId);
    if (worker === undefined) return;
    this.#leader.pool.remove(worker);
    if (isDrained) this.#leader.fleet.noteDrained(workerId);
    this.#leader.fleet.changed();
    for (const attempt of [...worker.running.values()]) this.#lose(attempt);
    for (const run of this.#leader.runs.values()) this.#leader.lostOutputs.workerLost(run, workerId);
    this.#leader.backgroundWork.workerLost(workerId, this.#leader.runs.values(), this.#leader.nowMs);
    this.#leader.copies.linkLost(workerId);
    this.#leader.health.workerLost(workerId);
    this.#leader.peerReach.workerLost(workerId, this.#leader.nowMs);
    this.#leader.shownRows.workerLost(workerId);
  }

  /**
   * Requeues the task of a lost attempt. This does not count as a failure, and is logged only for statistics.
   */
  #lose(attempt: AttemptRun): void {
    const { id, workerId, job, stage } = attempt;
    this.#leader.registry.forget(attempt);
    this.#leader.registry.requeue(job, stage, id.task);
    const error = { code: "CONNECTION_LOST", message: `worker ${workerId} is gone` } as const;
    this.#leader.batch.addFailure({ attempt: id, workerId, kind: "lost", error });
  }

  reachChanged({ workerId, reach }: Input<"reachChanged">): void {
    const worker = this.#leader.pool.get(workerId);
    if (worker !== undefined) this.#leader.pool.setReach(worker, reach);
  }

  unsent({ jobId, error }: Extract<SchedulerInput, { type: "orderUnsent" }>): void {
    const { runs, outbox, nowMs } = this.#leader;
    const state = runs.get(jobId)?.job.state;
    // A commit that is decided needs no tasks.
    if (state !== undefined && state !== "committing")
      outbox.propose({ type: "jobFailed", jobId, atMs: nowMs, error });
  }

  draining(workerId: string): void {
    const worker = this.#leader.pool.get(workerId);
    if (worker === undefined) return;
    this.#leader.pool.drain(worker);
    this.#leader.copies.draining(worker);
    // Stop the attempts that are prefetching: a draining worker waits for its attempts, and these would not
    // finish soon.
    for (const attempt of [...worker.running.values()]) {
      if (attempt.isPrefetching) this.#leader.registry.preempt(attempt);
    }
  }

  heartbeat(heartbeat: Input<"heartbeat">): void {
    const {
      workerId,
      progress,
      problem,
      isDiskFull,
      isHanging,
      isDefective = false,
      lockWaits = [],
    } = heartbeat;
    const { pool, runs, nowMs } = this.#leader;
    const worker = this.#leader.pool.get(workerId);
    if (worker === undefined) return;
    Object.assign(worker, { lockWaits, problem, isDefective });
    if (isHanging) pool.hanging.add(worker);
    else pool.hanging.delete(worker);
    worker.hangs.note(heartbeat, nowMs);
    for (const jobId of heartbeat.hangingJobs ?? []) runs.get(jobId)?.hungOn.add(workerId);
    if (isDiskFull) this.#makeRoom(workerId);
    else if (heartbeat.freeBytes !== undefined) this.#noteRoom(worker, heartbeat.freeBytes);
    this.#leader.health.noteProblem(worker, nowMs);
    if (isDefective) this.#leader.backgroundWork.workerLost(workerId, runs.values(), nowMs);
    for (const { attempt: id, metrics, isStuck } of progress) {
      const run = this.#leader.runs.get(id.jobId);
      const attempt = this.#leader.registry.current(id, run);
      if (attempt !== undefined) {
        this.#leader.registry.noteProgress(attempt, metrics);
        noteStuck(attempt, isStuck === true, nowMs);
      } else if (!this.#leader.shownRows.has(id)) {
        this.#stopStray(run, id, workerId);
      }
    }
  }

  reported({ workerId, report }: Input<"attemptReported">): void {
    if (this.#leader.pool.get(workerId) === undefined) return;
    if (this.#leader.shownRows.has(report.attempt)) {
      this.#leader.shownRows.reported(report);
      return;
    }
    const attempt = this.#currentOrAdopted(workerId, report);
    if (attempt === undefined) return;
    if (report.type === "stopped") {
      this.#leader.registry.forget(attempt);
      this.#leader.registry.requeue(attempt.job, attempt.stage, attempt.id.task);
      this.#leader.settle(workerId, attempt.id, false);
      return;
    }
    this.#leader.registry.markReported(attempt);
    const { id, inputsVersion } = attempt;
    if (report.type === "finished") {
      noteStuck(attempt, false, this.#leader.nowMs);
      if (attempt.stage.stuckOn.get(id.task)?.has(workerId))
        this.#leader.pool.get(workerId)!.hangs.noteRecovered(id.jobId);
      const isBackup = attempt.stage.backups.get(id.task) === attempt ? { isBackup: true as const } : {};
      this.#leader.batch.addResult({
        attempt: id,
        workerId,
        inputsVersion,
        ...isBackup,
        result: report.result,
      });
    } else if (report.type === "fetchFailed") {
      const { error } = report;
      const missing = attempt.hasMovedInputs ? [] : report.missing;
      if (this.#leader.isGraceOver) this.#leader.lostOutputs.noteUnfetched(attempt.job, missing);
      const counted = this.#leader.peerReach.noteUnfetched(
        workerId,
        attempt.job,
        missing,
        this.#leader.nowMs,
      );
      this.#leader.batch.addFailure({ attempt: id, workerId, kind: "fetchFailed", error, missing: counted });
    } else {
      const told = withInputSize(report.error, attempt.job.job);
      const error = report.type === "exited" ? loggedExit(told, attempt.job.job, id) : told;
      // Heartbeats may never show the full disk, because a failed attempt's files are removed at once.
      if (error.code === "DISK_FULL" && error.details?.["use"] !== "output") this.#makeRoom(workerId);
      const replan = report.replan && { replan: report.replan };
      this.#leader.batch.addFailure({ attempt: id, workerId, kind: report.type, error, ...replan });
    }
  }

  #noteRoom(worker: PoolWorker, freeBytes: number): void {
    const { runs, outbox, nowMs: atMs } = this.#leader;
    worker.freeBytes = freeBytes;
    this.#dropSpareStages(worker.workerId, freeBytes);
    for (const run of runs.values()) {
      const need = run.isDiskAdviceProposed ? undefined : unmetDiskNeed(run, this.#leader, freeBytes);
      if (need === undefined) continue;
      run.isDiskAdviceProposed = true;
      outbox.propose({ type: "diskRanShort", jobId: run.job.id, atMs, need });
    }
  }

  #makeRoom(workerId: string): void {
    this.#leader.keptJobs.evictFrom(workerId, this.#leader.nowMs);
    this.#dropSpareStages(workerId, 0);
  }

  #dropSpareStages(workerId: string, freeBytes: number): void {
    const { runs, outbox, nowMs: atMs } = this.#leader;
    for (const { job } of runs.values())
      if (isShortOfDisk(job, workerId, freeBytes))
        outbox.propose({ type: "diskRanShort", jobId: job.id, atMs });
  }

  /**
   * Returns the attempt that a report belongs to, adopting it if necessary. If the report no longer counts,
   * it acknowledges the report and returns `undefined`.
   */
  #currentOrAdopted(workerId: string, report: AttemptReport): AttemptRun | undefined {
    const id = report.attempt;
    const run = this.#leader.runs.get(id.jobId);
    const current = this.#leader.registry.current(id, run);
    // A worker cannot report an attempt that runs on another one.
    if (current !== undefined && current.workerId !== workerId) return undefined;
    // If the attempt was already reported, ignore the repeat: the log has yet to decide the first report.
    if (current !== undefined) return current.hasReported ? undefined : current;
    // An attempt from before a resume may have run different code.
    const isOld = "inputsVersion" in report && (report.inputsVersion ?? 0) < (run?.job.firstVersion ?? 0);
    if (run !== undefined && report.type !== "stopped" && !isOld && this.#isOpen(run, id)) {
      // Adopt the attempt. It ended while there was no leader, or after it was given up, and its task has not
      // been started again.
      const stage = run.stages[id.stage]!;
      const inputsVersion =
        report.type === "finished" ? report.inputsVersion : run.job.inputsVersionOf(stage.table);
      const state = { hasReported: true, isPrefetching: false };
      return this.#leader.registry.adopt(run, id, workerId, inputsVersion, state);
    }
    this.#leader.settle(workerId, id, report.type === "finished" && this.#leader.hasWon(id));
    return undefined;
  }
}
