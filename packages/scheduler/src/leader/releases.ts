/**
 * Keeps each job on the workers of one release, because the rows that two engines exchange may differ. A job stays with the release
 * that has listed its input, for as long as those workers can finish it.
 */
import type { JobRun, StageRun } from "../attempts/job-run.js";
import { meetsNeeds } from "../attempts/task-needs.js";
import type { PoolWorker } from "../attempts/worker-pool.js";
import { downgradeWaitMs } from "../limits.js";
import type { LeaderState } from "./leader-state.js";

/** Proposes to move the jobs that another release can serve better. Call it at each tick. */
export function moveStrandedJobs({ runs, pool, outbox, nowMs }: LeaderState): void {
  for (const run of runs.values()) {
    const { job } = run;
    const other = pool.releases.find((release) => release !== job.workerRelease);
    if (
      !job.isPlanned ||
      job.state === "paused" ||
      run.isRecovering ||
      run.isMoveProposed ||
      run.findsInFlight > 0
    )
      continue;
    const isStranded = other !== undefined && isBetter(other, run, [...pool.all()]);
    run.strandedSinceMs = isStranded ? (run.strandedSinceMs ?? nowMs) : undefined;
    // The first new worker may just be restarting.
    if (!isStranded || (other < job.workerRelease && nowMs - run.strandedSinceMs! < downgradeWaitMs))
      continue;
    run.isMoveProposed = true;
    outbox.propose({ type: "jobMoved", jobId: job.id, release: other, atMs: nowMs });
  }
}

function isBetter(other: number, run: JobRun, workers: readonly PoolWorker[]): boolean {
  const { workerRelease: release, spec } = run.job;
  const able = workers.filter((worker) => worker.knows(spec) && !run.access.refused.has(worker.workerId));
  const stays = (worker: PoolWorker): boolean => {
    // A hang never moves a job back, so that storage which is slow everywhere moves it only once.
    if (worker.isHanging && other > release) return false;
    // A leaving worker may be running the job's last tasks.
    return (
      (!worker.isDraining && !worker.isDefective) ||
      [...worker.running.values()].some(({ job }) => job === run)
    );
  };
  const own = able.filter((worker) => worker.release === release && stays(worker));
  const others = able.filter((worker) => worker.release === other && worker.isSound);
  const canFinish = (some: readonly PoolWorker[]): boolean =>
    run.stages.every(
      (stage: StageRun) => stage.table.isDone || some.some((worker) => meetsNeeds(stage, worker)),
    );
  return others.length > 0 && (own.length === 0 || (!canFinish(own) && canFinish(others)));
}

/** Returns the workers of an older release that no unfinished or resumable job needs. New jobs go to the newer ones. */
export function supersededWorkers({ runs, pool, table }: LeaderState): ReadonlySet<PoolWorker> {
  const [newest, older] = pool.releases;
  const workers = older === undefined ? [] : [...pool.all()];
  const isUsed = [...runs.values()].some(({ job }) => job.isPlanned && job.workerRelease === older);
  if (isUsed || !workers.some(({ release, isSound }) => release === newest && isSound)) return new Set();
  const keepers = new Set(table.keptJobs().flatMap((job) => job.workers));
  return new Set(
    workers.filter(
      ({ release, workerId }) =>
        release === older &&
        !keepers.has(workerId) &&
        ![...runs.values()].some(({ listers }) => listers.has(workerId)),
    ),
  );
}
