/**
 * Decides when a slow attempt gets a backup, and where. Backups only use spare slots: they start when no task of any
 * job waits, use at most a tenth of all slots, and run on workers that are not slow themselves. The first result in
 * the log wins, and the other attempt is stopped. (Dean, Ghemawat, OSDI 2004, section 3.6; `StagePace` chooses the
 * attempt.)
 */
import type { AttemptRegistry } from "../attempts/attempt-registry.js";
import type { AttemptRun, JobRun, StageRun } from "../attempts/job-run.js";
import type { StageSurvey } from "../attempts/stage-pace.js";
import { fits } from "../attempts/task-needs.js";
import type { PoolWorker, WorkerPool } from "../attempts/worker-pool.js";
import { backupCheckMs, backupSlotShare } from "../limits.js";

export class Backups {
  readonly #registry: AttemptRegistry;
  readonly #pool: WorkerPool;

  constructor(registry: AttemptRegistry, pool: WorkerPool) {
    this.#registry = registry;
    this.#pool = pool;
  }

  /** Starts backups. Call it at each survey, after waiting tasks got their slots. */
  start(runs: Iterable<JobRun>, nowMs: number): void {
    for (const run of runs) {
      if (run.job.state !== "running" || run.isRecovering || run.job.spec.options.backups === false) continue;
      for (const stage of run.stages) {
        if (!this.#hasRoom) return;
        if (!run.isCapped) this.#backUp(run, stage, nowMs);
      }
    }
  }

  get #hasRoom(): boolean {
    if (this.#pool.isFull && this.#registry.prefetching.size === 0) return false;
    // Waiting tasks come before backups. But if a slot is still free at this point, no waiting task can use
    // it.
    if (this.#registry.runnable.size > 0 && this.#pool.isFull) return false;
    return this.#registry.backupsRunning < Math.max(1, Math.floor(this.#pool.slots * backupSlotShare));
  }

  #backUp(run: JobRun, stage: StageRun, nowMs: number): void {
    // Async steps get no backups, because a second attempt would repeat their expensive calls.
    if (stage.table.stage.makesCalls) return;
    if (stage.running === 0 || stage.pending.size > 0 || nowMs - stage.surveyedMs < backupCheckMs) return;
    stage.surveyedMs = nowMs;
    if (!run.areInputsThere(stage)) return;
    const running = stage.allAttempts().filter((attempt) => !attempt.hasReported);
    const survey = stage.pace.survey(running, nowMs);
    for (const attempt of latest(stage, running, survey, nowMs)) {
      const worker = this.#workerFor(attempt, survey) ?? this.#clearedFor(attempt, survey);
      if (worker === undefined) continue;
      this.#registry.start(run, stage, attempt.id.task, worker);
      if (!this.#hasRoom || run.isCapped) return;
    }
  }

  /** Frees a slot on a suitable worker by preempting an attempt that only prefetches, and returns that worker. */
  #clearedFor(attempt: AttemptRun, survey: StageSurvey): PoolWorker | undefined {
    for (const prefetching of [...this.#registry.prefetching]) {
      const worker = this.#pool.get(prefetching.workerId);
      if (worker === undefined || worker.isDraining || worker.isQuarantined) continue;
      if (!this.#canTake(attempt, worker, survey)) continue;
      this.#registry.preempt(prefetching);
      return worker;
    }
    return undefined;
  }

  #canTake(attempt: AttemptRun, worker: PoolWorker, survey: StageSurvey): boolean {
    const { workerId } = worker;
    if (workerId === attempt.workerId || survey.isSlow(workerId) || !fits(attempt.job, attempt.stage, worker))
      return false;
    return !attempt.stage.pending.isAvoided(attempt.id.task, workerId);
  }

  /** Finds another worker that is not slow, on another host if possible. */
  #workerFor(attempt: AttemptRun, survey: StageSurvey): PoolWorker | undefined {
    const hostId = this.#pool.get(attempt.workerId)?.info.hostId;
    let sameHost: PoolWorker | undefined;
    for (const worker of this.#pool.withRoom()) {
      if (!this.#canTake(attempt, worker, survey)) continue;
      const { info } = worker;
      if (info.hostId !== hostId) return worker;
      sameHost ??= worker;
    }
    return sameHost;
  }
}

/** Returns the slow attempts without a backup; the one that is expected to end last comes first. */
function latest(
  stage: StageRun,
  running: readonly AttemptRun[],
  survey: StageSurvey,
  nowMs: number,
): AttemptRun[] {
  const late: { readonly attempt: AttemptRun; readonly leftMs: number }[] = [];
  for (const attempt of running) {
    const { task } = attempt.id;
    if (stage.backups.has(task) || stage.isDone(task)) continue;
    const leftMs = survey.lateness(attempt, nowMs);
    if (leftMs !== undefined) late.push({ attempt, leftMs });
  }
  late.sort((a, b) => (a.leftMs === b.leftMs ? 0 : b.leftMs - a.leftMs));
  return late.map(({ attempt }) => attempt);
}
