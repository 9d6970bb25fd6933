/**
 * Gets tasks away from workers whose storage does not answer. A backup is best, because the storage may only be slow, and then it is
 * probably slow everywhere. An attempt that cannot get one is moved, but only a few times, so that the task still ends.
 */
import type { AttemptRun } from "../attempts/job-run.js";
import { fits, suits } from "../attempts/task-needs.js";
import type { PoolWorker } from "../attempts/worker-pool.js";
import { stuckMovesMax, stuckWaitMs } from "../limits.js";
import type { LeaderState } from "./leader-state.js";

export function noteStuck(attempt: AttemptRun, isStuck: boolean, nowMs: number): void {
  const { job: run, stage, id, workerId, stuckSinceMs = nowMs } = attempt;
  attempt.stuckSinceMs = isStuck ? stuckSinceMs : undefined;
  if (isStuck) stage.stuckOn.getOrInsert(id.task, new Set()).add(workerId);
  else run.longestStuckMs = Math.max(run.longestStuckMs, nowMs - stuckSinceMs);
}

/** Call it in each step before waiting tasks are assigned, so that a backup gets the next free slot. */
export function relieveStuckAttempts(leader: LeaderState): void {
  for (const worker of leader.pool.hanging)
    for (const attempt of [...worker.running.values()])
      if (attempt.stuckSinceMs !== undefined) relieve(attempt, leader);
}

function relieve(attempt: AttemptRun, { pool, registry, storageChecks, nowMs }: LeaderState): void {
  const { job: run, stage, id, workerId } = attempt;
  const all = stage.attemptsOf(id.task);
  if (run.job.state !== "running" || run.isRecovering || stage.isDone(id.task)) return;
  if (all.some(({ stuckSinceMs }) => stuckSinceMs === undefined) || all.at(-1) !== attempt) return;
  const isOther = (worker: PoolWorker): boolean =>
    worker.mayRelieve(id.jobId) && storageChecks.admits(run, worker.workerId) && suits(run, stage, worker);
  const mayBackUp =
    all.length === 1 && run.job.spec.options.backups !== false && !stage.table.stage.makesCalls;
  const free = mayBackUp && !run.isCapped && run.areInputsThere(stage) ? [...pool.withRoom()] : [];
  for (const worker of free.sort((a, b) => Number(a.isHanging) - Number(b.isHanging)))
    if (isOther(worker) && fits(run, stage, worker)) return void registry.start(run, stage, id.task, worker);
  // A move repeats the open calls, which may cost money. So wait longer for storage that has proved to be merely slow.
  const isPatient = stage.table.stage.makesCalls && !pool.get(workerId)!.isUnfit;
  const waitMs = stuckWaitMs + (isPatient ? 2 * run.longestStuckMs : 0);
  const moves = stage.stuckMoves.get(id.task) ?? 0;
  if (nowMs - attempt.stuckSinceMs! < waitMs || moves === stuckMovesMax || ![...pool.all()].some(isOther))
    return;
  stage.stuckMoves.set(id.task, moves + 1);
  registry.stop(attempt, "preempted");
  registry.requeue(run, stage, id.task, workerId);
}
