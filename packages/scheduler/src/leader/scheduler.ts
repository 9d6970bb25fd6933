/**
 * Decides what runs where, and what runs again after a loss. It is the leader's part of scheduling, on top of the
 * replicated table.
 *
 * The table says what has happened; the scheduler decides what happens next. It has no state that cannot be rebuilt
 * from the table and the workers. A worker's report is only a proposal: it is logged, and the log's decision comes
 * back as `decided`. So no finished work is lost when a leader dies, and two leaders cannot both succeed: the log
 * orders their results, and the first result of a task wins. (Dean, Ghemawat, "MapReduce", OSDI 2004, section 3.3,
 * with the master's state replicated.)
 */

import type { AttemptRun } from "../attempts/job-run.js";
import { holdUpOf, slotsWantedBy } from "../attempts/task-needs.js";
import { describeWorker, type WorkerSummary } from "../health/worker-summary.js";
import { adoptionGraceMs, pageBytesDefault } from "../limits.js";
import type { Effect } from "../messages/effect.js";
import type { SchedulerInput } from "../messages/scheduler-input.js";
import type { JobTable } from "../table/job-table.js";
import { describeJob } from "../view/describe-job.js";
import type { JobSummary } from "../view/job-summary.js";
import { Backups } from "./backups.js";
import { CallLeases } from "./call-leases.js";
import { Deadlines } from "./deadlines.js";
import { Departures } from "./departures.js";
import { Dispatcher } from "./dispatcher.js";
import { EdgeWorkers } from "./edge-workers.js";
import { LeaderState } from "./leader-state.js";
import { LogEvents } from "./log-events.js";
import { demandForOlderWorkers, moveStrandedJobs } from "./releases.js";
import { SerialTimes } from "./serial-time.js";
import { relieveStuckAttempts } from "./stuck-attempts.js";
import { WorkerEvents } from "./worker-events.js";

export interface SchedulerOptions {
  /**
   * The table that the log is applied to. The scheduler only reads it. All proposals of earlier leaders must be
   * decided and applied before: a worker that is told to delete a result must not see it win later.
   */
  readonly table: JobTable;
  /** The epoch of this leader's term; larger than that of any earlier leader. */
  readonly epoch: number;
  /** The maximum number of finished jobs that are remembered. */
  readonly historyJobs?: number | undefined;
  /** The size of the pages in which long lists are logged. Tests shrink it. */
  readonly pageBytes?: number;
}

/**
 * Surveys go through all workers or attempts, so the pause between two grows by a millisecond for this many slots. A busy
 * leader ticks every 5 ms. If a tick took longer than that, one would precede every input, and the leader would never catch up.
 */
const slotsPerPauseMs = 16;

export class Scheduler {
  readonly #leader: LeaderState;
  readonly #workers: WorkerEvents;
  readonly #log: LogEvents;
  readonly #dispatcher: Dispatcher;
  readonly #backups: Backups;
  readonly #departures: Departures;
  readonly #edges: EdgeWorkers;
  readonly #callLeases: CallLeases;
  readonly #deadlines: Deadlines = new Deadlines();
  readonly #serialTimes = new SerialTimes();
  readonly #historyJobs: number | undefined;
  /** Set at the first tick. Until then, attempts of earlier leaders are left alone. */
  #graceEndsMs: number | undefined = undefined;
  #nextSurveyMs = Number.NEGATIVE_INFINITY;

  /** Starts a leader. The table may have jobs; no worker is connected yet. */
  constructor({ table, epoch, historyJobs, pageBytes = pageBytesDefault }: SchedulerOptions) {
    this.#historyJobs = historyJobs;
    this.#leader = new LeaderState(table, epoch);
    this.#leader.outbox.pageBytes = pageBytes;
    this.#workers = new WorkerEvents(this.#leader);
    this.#log = new LogEvents(this.#leader);
    this.#dispatcher = new Dispatcher(this.#leader);
    this.#backups = new Backups(this.#leader.registry, this.#leader.pool);
    this.#departures = new Departures(this.#leader);
    this.#edges = new EdgeWorkers(this.#leader.pool, this.#leader.lostOutputs);
    this.#callLeases = new CallLeases(this.#leader);
  }

  /** Processes one input and returns the effects in order. */
  step(input: SchedulerInput): Effect[] {
    const { lostOutputs, batch, outbox } = this.#leader;
    this.#log.setAsideOutdated();
    this.#take(input);
    if (input.type === "tick" || input.type === "workerJoined") this.#endGraceInTime();
    if (this.#leader.isGraceOver) this.#leader.fleet.flush(this.#leader.nowMs);
    this.#edges.review(this.#leader.runs.values());
    lostOutputs.flush(this.#leader.nowMs);
    batch.flush(this.#leader.nowMs, outbox);
    const isSurvey = input.type === "tick" && input.nowMs >= this.#nextSurveyMs;
    if (isSurvey) this.#survey();
    this.#leader.prefetcher.tell(isSurvey);
    relieveStuckAttempts(this.#leader);
    this.#dispatcher.dispatch();
    if (isSurvey) this.#backups.start(this.#leader.runs.values(), this.#leader.nowMs);
    this.#log.sendRemade();
    this.#leader.copies.flush();
    this.#departures.flush();
    return outbox.drain();
  }

  /** Returns all attempts that run, as far as this leader knows, or whose report is not yet decided. */
  attempts(): readonly Pick<AttemptRun, "id" | "workerId" | "hasReported">[] {
    return [...this.#leader.runs.values()].flatMap(({ stages }) =>
      stages.flatMap((stage) => stage.allAttempts()),
    );
  }

  /** Returns a job's summary; `undefined` for an unknown job, including one that was forgotten. */
  describeJob(jobId: string): JobSummary | undefined {
    const job = this.#leader.table.job(jobId);
    const run = this.#leader.runs.get(jobId);
    if (job === undefined) return undefined;
    const serialTime = this.#serialTimes.of(job);
    const summary = {
      ...describeJob(job, run?.stages, this.#leader.storeUsage.get(job)),
      ...(serialTime && { serialTime }),
    };
    if (run === undefined) return summary;
    const stages = summary.stages.map((shown, id) => {
      const heldUp = run.stages[id] && holdUpOf(run, run.stages[id], this.#leader.pool);
      return heldUp === undefined ? shown : { ...shown, heldUp };
    });
    const workers = summary.state === "committing" ? [...this.#leader.pool.all()] : [];
    const wait = workers.flatMap(({ lockWaits }) => lockWaits).find((each) => each.jobId === jobId);
    const needsNewerWorkers =
      (job.spec.release ?? 0) > (this.#leader.pool.releases[0] ?? Number.POSITIVE_INFINITY);
    const lock = wait && { awaitedLock: { out: wait.out, heldBy: wait.heldBy } };
    return {
      ...summary,
      stages,
      slotsWanted: slotsWantedBy(run, this.#leader.pool),
      ...lock,
      ...(needsNewerWorkers && { needsNewerWorkers }),
    };
  }

  /** Returns the connected workers and the leader's view of them. */
  describeWorkers(): WorkerSummary[] {
    const { pool, health } = this.#leader;
    const demand = demandForOlderWorkers(this.#leader);
    return [...pool.all()].map((worker) => ({
      ...describeWorker(worker, health),
      ...(worker.problem !== undefined && { problem: worker.problem }),
      ...demand.get(worker),
      ...(worker.isDraining && { outputsToHandOver: this.#departures.lastCopiesOf(worker.workerId) }),
    }));
  }

  #take(input: SchedulerInput): void {
    const { requests, backgroundWork, runs, nowMs } = this.#leader;
    switch (input.type) {
      case "tick":
        this.#leader.slackMs = input.slackMs ?? 0;
        this.#tick(input.nowMs, input.stepMs ?? 0);
        break;
      case "workerJoined":
        this.#workers.joined(input);
        break;
      case "workerLost":
        this.#workers.lost(input.workerId, input.isDrained);
        break;
      case "reachChanged":
        this.#workers.reachChanged(input);
        break;
      case "workerDraining":
        this.#workers.draining(input.workerId);
        break;
      case "heartbeat":
        this.#workers.heartbeat(input);
        break;
      case "callsRequested":
        this.#callLeases.answer(input);
        break;
      case "attemptReported":
        this.#workers.reported(input);
        break;
      case "decided":
        this.#log.decided(input);
        break;
      case "submit":
        requests.submit(input, nowMs);
        break;
      case "cancel":
      case "pause":
      case "resume":
        requests.control(input, nowMs);
        break;
      case "showRows":
        this.#leader.shownRows.show(input);
        break;
      case "inputsListed":
        this.#leader.addStoreUsage(input.jobId, input.storeUsage);
        backgroundWork.inputsListed(input, runs.get(input.jobId), nowMs);
        // A listing that has outlasted its job has made the staging again.
        this.#workers.discardIfOver(input.workerId, input.jobId);
        break;
      case "orderUnsent":
        this.#workers.unsent(input);
        break;
      case "outputsCopied":
        this.#leader.copies.answered(input);
        break;
      case "storageChecked":
        this.#leader.storageChecks.answered(input, runs.get(input.jobId), nowMs);
        backgroundWork.tick(nowMs);
        break;
      case "outputPublished":
        this.#leader.addStoreUsage(input.jobId, input.storeUsage);
        backgroundWork.outputPublished(input, runs.get(input.jobId), nowMs);
        break;
    }
  }

  #tick(nowMs: number, stepMs: number): void {
    const { runs, backgroundWork } = this.#leader;
    this.#leader.nowMs = nowMs;
    if (this.#graceEndsMs === undefined) {
      this.#graceEndsMs = nowMs + adoptionGraceMs;
      for (const run of runs.values()) backgroundWork.advance(run, nowMs);
      for (const job of this.#leader.table.jobs()) backgroundWork.oweAborts(job, nowMs);
    }
    backgroundWork.tick(nowMs);
    this.#leader.keptJobs.tick(nowMs, stepMs, this.#historyJobs);
    this.#deadlines.tick(runs.values(), { nowMs, stepMs }, this.#leader.outbox);
    this.#leader.storageChecks.tick(runs.values(), nowMs);
    this.#leader.retryBackoff.release(nowMs);
    for (const run of runs.values()) run.sampleRates(nowMs);
  }

  #survey(): void {
    const { runs, pool, nowMs } = this.#leader;
    this.#nextSurveyMs = nowMs + Math.floor(pool.slots / slotsPerPauseMs);
    this.#serialTimes.tick(runs.values(), pool, nowMs);
    this.#leader.health.release(nowMs);
    moveStrandedJobs(this.#leader);
    this.#leader.slowWorkers.judge(runs.values(), nowMs);
  }

  /** Ends the grace period when all workers of the previous leader have joined, or when it has lasted long enough. */
  #endGraceInTime(): void {
    if (this.#leader.isGraceOver || this.#graceEndsMs === undefined) return;
    if (this.#leader.nowMs >= this.#graceEndsMs + this.#leader.slackMs || this.#leader.fleet.isComplete)
      this.#endGrace();
  }

  /**
   * Ends a new leader's grace period. Workers that have not joined by now count as lost, and so do their
   * outputs.
   */
  #endGrace(): void {
    this.#leader.isGraceOver = true;
    for (const run of this.#leader.runs.values()) {
      run.isRecovering = false;
      this.#leader.registry.review(run);
      this.#leader.lostOutputs.sweep(run);
    }
  }
}
