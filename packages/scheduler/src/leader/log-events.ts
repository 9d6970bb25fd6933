/**
 * Updates the leader's in-memory state for each decided log command, so that it matches the job table. Only
 * here does the leader learn whether an attempt has won its task, failed or lost.
 */

import { type AttemptId, isSameAttempt } from "../attempt-id.js";
import { type AttemptRun, JobRun, StageRun } from "../attempts/job-run.js";
import { outputsFor } from "../attempts/output-locations.js";
import { measureSplits } from "../attempts/split-measures.js";
import { handOverLingerMs } from "../limits.js";
import type { SchedulerInput } from "../messages/scheduler-input.js";
import type { TableEvent } from "../table/table-event.js";
import type { LeaderState } from "./leader-state.js";

type Decided = Extract<SchedulerInput, { type: "decided" }>;

export class LogEvents {
  readonly #leader: LeaderState;
  /** Stages whose outputs were recomputed or moved during the current scheduler step. */
  readonly #remade: Map<StageRun, JobRun> = new Map();
  /** For each stage, the workers from which outputs have moved away during the current scheduler step. */
  readonly #formerHolders: Map<StageRun, Set<string>> = new Map();

  constructor(leader: LeaderState) {
    this.#leader = leader;
  }

  decided({ command, events }: Decided): void {
    this.#leader.batch.noteDecided(command);
    this.#leader.fleet.noteDecided(command);
    for (const event of events) this.#follow(event);
    if (command.type === "jobPlanned") {
      const { backgroundWork, runs, nowMs } = this.#leader;
      measureSplits(runs.get(command.jobId)?.job.splits ?? []);
      backgroundWork.proposeSplits(runs.get(command.jobId), command.from + command.splits.length, nowMs);
    }
    if ("jobId" in command) {
      const run = this.#leader.runs.get(command.jobId);
      if (command.type === "jobMoved" && run !== undefined) run.isMoveProposed = false;
      this.#leader.lostOutputs.noteDecided(command, run);
      this.#leader.copies.noteDecided(command, run);
    }
    this.#leader.requests.noteDecided(command, events);
  }

  /**
   * Stops the jobs whose plan has changed in the job table, until the event for that change arrives. The table may
   * be ahead of the events, and a task of the old plan must not start with the new plan's version number.
   */
  setAsideOutdated(): void {
    for (const run of this.#leader.runs.values()) {
      if (run.plan === run.job.spec.plan) continue;
      this.#stopAll(run);
      run.isRecovering = true;
      this.#leader.registry.review(run);
      this.#leader.backgroundWork.forget(run);
      this.#forget(run);
      this.#leader.keptJobs.add(run);
    }
  }

  #follow(event: TableEvent): void {
    switch (event.type) {
      case "jobAccepted":
        if (event.isNew) this.#jobAdded(event.jobId);
        break;
      case "jobStateChanged":
        this.#jobStateChanged(event);
        break;
      case "jobPlanned":
        this.#jobPlanned(event.jobId);
        break;
      case "jobFellBack":
        if (!this.#leader.runs.has(event.jobId)) this.#resumed(event.jobId);
        this.#stageDone(event.jobId);
        break;
      case "attemptWon":
        this.#attemptWon(event);
        break;
      case "attemptRefused":
        this.#attemptEnded(event.attempt, event.workerId);
        break;
      case "failureRecorded":
        this.#attemptEnded(event.attempt, event.workerId);
        break;
      case "taskRequeued":
        this.#taskRequeued(event);
        break;
      case "stageSkipped":
        this.#stageSkipped(event);
        break;
      case "stageCut":
        this.#stageCut(event);
        break;
      case "outputsDropped": {
        const { jobId, stage } = event;
        this.#leader.outbox.add({ type: "dropOutputs", workerIds: this.#leader.pool.ids(), jobId, stage });
        break;
      }
      case "stageDone":
        this.#stageDone(event.jobId);
        break;
      case "outputMoved":
        this.#outputMoved(event);
        break;
      case "outputFound":
        this.#outputFound(event);
        break;
      case "filesListed":
        this.#leader.backgroundWork.filesListed(event.jobId, event.participant);
        break;
      case "participantChanged":
        this.#participantChanged(event.jobId);
        break;
      case "outputsChanged":
        this.#outputsChanged(event.jobId, event.stage);
        break;
      case "jobReleased":
        this.#jobReleased(event);
        break;
      case "jobForgotten":
        this.#leader.keptJobs.forget(event.jobId);
        break;
      case "jobRolledBack":
      case "jobRefused":
      case "scheduleRefused":
        break;
    }
  }

  #jobAdded(jobId: string): void {
    const run = new JobRun(this.#leader.table.job(jobId)!, false);
    this.#leader.runs.set(jobId, run);
    this.#leader.outbox.changed(jobId);
    this.#leader.backgroundWork.advance(run, this.#leader.nowMs);
  }

  #jobPlanned(jobId: string): void {
    const run = this.#leader.runs.get(jobId);
    if (run === undefined) return;
    run.createStages();
    this.#stageDone(jobId);
  }

  /** Stops the attempts of a skipped stage. */
  #stageSkipped({ jobId, stage }: Extract<TableEvent, { type: "stageSkipped" }>): void {
    const run = this.#leader.runs.get(jobId);
    for (const attempt of run?.stages[stage]?.allAttempts() ?? [])
      this.#leader.registry.stop(attempt, "superseded");
    this.#stageDone(jobId);
  }

  /**
   * Rebuilds a stage whose partitions were split or combined. If the table was ahead of this event, some attempts may
   * have started; their numbers are not reused.
   */
  #stageCut({ jobId, stage: id }: Extract<TableEvent, { type: "stageCut" }>): void {
    const run = this.#leader.runs.get(jobId);
    const before = run?.stages[id];
    if (run === undefined || before === undefined) return;
    for (const attempt of before.allAttempts()) this.#leader.registry.stop(attempt, "superseded");
    run.stages[id] = new StageRun(run.job, before.table, before);
    this.#stageDone(jobId);
  }

  /** Advances the job, because later stages or the publication may be ready now. */
  #stageDone(jobId: string): void {
    const run = this.#leader.runs.get(jobId);
    if (run === undefined) return;
    this.#leader.registry.review(run);
    this.#leader.prefetcher.hasNews = true;
    this.#leader.outbox.changed(jobId);
    this.#leader.backgroundWork.advance(run, this.#leader.nowMs);
  }

  #jobStateChanged({ jobId, from }: Extract<TableEvent, { type: "jobStateChanged" }>): void {
    const run = from === "failed" ? this.#resumed(jobId) : this.#leader.runs.get(jobId);
    if (run === undefined) return;
    this.#leader.outbox.changed(jobId);
    this.#leader.registry.review(run);
    if (!run.job.takesResults && run.job.isPlanned) this.#stopAll(run);
    if (run.job.isFinished) {
      this.#forget(run);
      if (run.job.state === "failed") this.#leader.health.jobFailed(jobId);
      this.#leader.backgroundWork.clearUp(run, this.#leader.nowMs);
      if (run.job.isKept) this.#leader.keptJobs.add(run);
      if (run.job.isKept) this.#leader.copies.checkKept();
    } else {
      // If the pause was logged before a proposed commit, the job table ignores that commit, so it must be
      // proposed again.
      if (run.job.state === "paused") run.isCommitProposed = false;
      this.#leader.backgroundWork.advance(run, this.#leader.nowMs);
    }
  }

  #forget(run: JobRun): void {
    this.#leader.runs.delete(run.job.id);
    for (const stage of run.stages) {
      this.#remade.delete(stage);
      for (const worker of this.#leader.pool.all()) {
        worker.outputsSent.delete(stage);
        worker.boundariesSent.delete(stage);
      }
    }
  }

  /** Rebuilds the leader's state for a resumed job, as a new leader would. */
  #resumed(jobId: string): JobRun {
    const { runs, keptJobs, isGraceOver, lostOutputs } = this.#leader;
    const run = keptJobs.resume(jobId, !isGraceOver);
    runs.set(jobId, run);
    this.#leader.copies.check([run]);
    if (isGraceOver) lostOutputs.sweepLater(run);
    return run;
  }

  #jobReleased({ jobId, out }: Extract<TableEvent, { type: "jobReleased" }>): void {
    const { keptJobs, backgroundWork, table, nowMs } = this.#leader;
    keptJobs.forget(jobId);
    backgroundWork.discard(jobId, out);
    const job = table.job(jobId);
    if (job !== undefined) backgroundWork.oweAborts(job, nowMs);
    this.#leader.outbox.changed(jobId);
  }

  #stopAll(run: JobRun): void {
    for (const stage of run.stages) {
      for (const attempt of stage.allAttempts()) this.#leader.registry.stop(attempt, "jobOver");
    }
  }

  #attemptWon({
    attempt: id,
    workerId,
    isRepeat,
    isRemade,
    isReused,
    partitionSizes,
  }: Extract<TableEvent, { type: "attemptWon" }>): void {
    this.#leader.settle(workerId, id, true);
    const run = this.#leader.runs.get(id.jobId);
    const stage = run?.stages[id.stage];
    if (isRepeat || run === undefined || stage === undefined) return;
    this.#endAttempts(stage, id, isReused);
    this.#leader.health.noteWin(workerId, this.#leader.nowMs);
    const stuckOn = stage.stuckOn.get(id.task);
    if (stuckOn?.has(workerId) === false) this.#leader.pool.blame(id.jobId, stuckOn);
    stage.stuckOn.delete(id.task);
    stage.pending.remove(id.task);
    stage.noteDone(id.task, true);
    if (partitionSizes !== undefined) stage.partitionSizes.add(partitionSizes, run.job.partitions);
    this.#outputMade(run, stage, id.task, isRemade);
    this.#leader.registry.review(run);
    this.#leader.outbox.changed(id.jobId);
  }

  #participantChanged(jobId: string): void {
    const run = this.#leader.runs.get(jobId);
    if (run === undefined) return;
    this.#leader.outbox.changed(jobId);
    this.#leader.backgroundWork.advance(run, this.#leader.nowMs);
  }

  #outputMade(run: JobRun, stage: StageRun, task: number, isElsewhere: boolean): void {
    stage.noteHolders(run.job, task);
    if (stage.table.feedsShuffle) {
      stage.made.push(task);
      if (isElsewhere) this.#remade.set(stage, run);
    }
    if (this.#leader.isGraceOver) this.#leader.lostOutputs.outputMade(run, stage, task);
    this.#leader.copies.outputChanged(run, stage, task);
  }

  #outputMoved({ jobId, stage: id, task }: Extract<TableEvent, { type: "outputMoved" }>): void {
    const run = this.#leader.runs.get(jobId);
    const stage = run?.stages[id];
    if (run === undefined || stage === undefined) return;
    const former = stage.holders?.holderOf(task);
    this.#outputMade(run, stage, task, true);
    if (former !== undefined && former !== stage.holders?.holderOf(task))
      this.#formerHolders.getOrInsert(stage, new Set()).add(former);
  }

  #outputFound({ jobId, stage: id, task }: Extract<TableEvent, { type: "outputFound" }>): void {
    const run = this.#leader.runs.get(jobId);
    const stage = run?.stages[id];
    if (run === undefined || stage === undefined) return;
    for (const attempt of stage.attemptsOf(task).reverse()) this.#leader.registry.stop(attempt, "superseded");
    stage.pending.remove(task);
    stage.noteDone(task, true);
    if (stage.table.isDropped) stage.noteHolders(run.job, task);
    else this.#outputMade(run, stage, task, true);
    this.#leader.registry.review(run);
    this.#leader.outbox.changed(jobId);
  }

  /** Ends all attempts of a task once one of them has won. The others are told to stop. */
  #endAttempts(stage: StageRun, winner: AttemptId, isReused = false): void {
    for (const attempt of stage.attemptsOf(winner.task)) {
      const ordinaryMs = stage.elapsedMs(attempt, this.#leader.nowMs);
      if (!isSameAttempt(attempt.id, winner)) {
        if (!attempt.isAdopted && stage.current.get(winner.task) === attempt) {
          stage.pace.noteOvertaken(attempt.workerId, ordinaryMs);
        }
        this.#leader.registry.stop(attempt, "superseded");
        continue;
      }
      if (!attempt.isAdopted && !isReused) {
        stage.pace.noteFinished(attempt.workerId, this.#leader.nowMs - attempt.sinceMs, ordinaryMs);
      }
      this.#leader.registry.forget(attempt);
    }
  }

  /** Unregisters an attempt whose report the log has processed without making it the task's winner. */
  #attemptEnded(id: AttemptId, workerId: string): void {
    const run = this.#leader.runs.get(id.jobId);
    const current = this.#leader.registry.current(id, run);
    // The log may refuse the repeat of a result that has won.
    this.#leader.settle(workerId, id, this.#leader.hasWon(id));
    if (run === undefined || current === undefined) return;
    this.#leader.registry.forget(current);
    // Requeue the task here, because the job table emits no `taskRequeued` event for a failure that it
    // already knew.
    this.#leader.registry.requeue(run, current.stage, id.task);
  }

  #taskRequeued(event: Extract<TableEvent, { type: "taskRequeued" }>): void {
    const run = this.#leader.runs.get(event.jobId);
    const stage = run?.stages[event.stage];
    if (run === undefined || stage === undefined) return;
    if (event.reason === "outputLost") {
      stage.noteDone(event.task, false);
      stage.holders?.clear(event.task);
      stage.replicas?.clear(event.task);
      // The task must run again, so check whether the outputs that it reads were lost too.
      if (this.#leader.isGraceOver) this.#leader.lostOutputs.sweepLater(run);
    }
    if (event.avoidWorkerId !== undefined && (event.reason === "failed" || event.reason === "exited")) {
      this.#leader.health.noteFailure(event.avoidWorkerId, event, this.#leader.nowMs);
    }
    this.#leader.registry.requeue(run, stage, event.task, event.avoidWorkerId);
    if (event.isTransient) this.#leader.retryBackoff.delay(run, stage, event.task, this.#leader.nowMs);
    this.#leader.registry.review(run);
  }

  /** Restarts attempts that have read outputs of this stage which have changed. */
  #outputsChanged(jobId: string, stageId: number): void {
    const run = this.#leader.runs.get(jobId);
    if (run === undefined) return;
    for (const { stage: reader } of run.job.consumersOf(run.stages[stageId]!.table)) {
      const stage = run.stages[reader.id]!;
      for (const attempt of stage.allAttempts()) {
        // An attempt that has already reported need not be stopped: the job table refuses its result, which
        // has the old input version.
        if (attempt.hasReported) continue;
        this.#leader.registry.stop(attempt, "inputsChanged");
        this.#leader.registry.requeue(run, stage, attempt.id.task);
      }
    }
  }

  /** Sends the new locations of recomputed or moved outputs to the attempts that read them. */
  sendRemade(): void {
    const { pool, outbox } = this.#leader;
    for (const [stage, run] of this.#remade) {
      const readers = run.readersOf(stage);
      for (const former of this.#formerHolders.get(stage) ?? []) this.#noteMove(former, readers);
      for (const worker of new Set(readers.map(({ workerId }) => pool.get(workerId)))) {
        const outputs = worker && outputsFor(worker, run.job, stage, pool);
        if (outputs !== undefined) outbox.add(outputs);
      }
    }
    this.#remade.clear();
    this.#formerHolders.clear();
  }

  #noteMove(formerId: string, readers: readonly AttemptRun[]): void {
    const { pool } = this.#leader;
    const former = pool.get(formerId);
    for (const reader of readers) {
      reader.hasMovedInputs = true;
      // A reader on the same machine reads the files in place, so the old worker must stay until that reader
      // ends. Other readers only need time to learn the new location.
      const isLocal = pool.get(reader.workerId)?.info.hostId === former?.info.hostId;
      former?.formerReaders.set(
        reader,
        isLocal ? Number.POSITIVE_INFINITY : this.#leader.nowMs + handOverLingerMs,
      );
    }
  }
}
