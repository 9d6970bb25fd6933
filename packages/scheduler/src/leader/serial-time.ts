/**
 * Measures for how long a job waits for a few of its tasks, or for its commit, while slots are idle. The measures are
 * only shown. They are not logged, so a new leader starts them again.
 */
import type { Stage } from "@fanfold/job";
import type { AttemptRun, JobRun, StageRun } from "../attempts/job-run.js";
import type { PoolWorker, WorkerPool } from "../attempts/worker-pool.js";
import type { JobRecord } from "../table/job-record.js";
import type { SerialStage, SerialTime } from "../view/job-summary.js";
import { keySkewOf } from "../view/skew-metrics.js";

/** Shorter waits are not worth changing a job for. */
export const serialMsMin = 10_000;

/** Whether tasks leave most slots idle: there is only one, or they fill at most a quarter of the slots. */
export function areFew(tasks: number, slots: number): boolean {
  return slots > 1 && tasks <= Math.max(1, slots / 4);
}

interface Measures {
  jobMs: number;
  commitMs: number;
  readonly stages: Map<number, Omit<SerialStage, "layout" | "key">>;
}

export class SerialTimes {
  readonly #jobs: WeakMap<JobRecord, Measures> = new WeakMap();
  #lastMs: number | undefined = undefined;

  /** Adds the time since the last tick to the measures of each job. */
  tick(runs: Iterable<JobRun>, pool: WorkerPool, nowMs: number): void {
    const passedMs = Math.max(0, nowMs - (this.#lastMs ?? nowMs));
    this.#lastMs = nowMs;
    for (const run of runs) {
      const { job } = run;
      const isCommitting = job.state === "preparing" || job.state === "committing";
      if (job.state !== "running" && !isCommitting) continue;
      const own = this.#jobs.getOrInsertComputed(job, () => ({ jobMs: 0, commitMs: 0, stages: new Map() }));
      own.jobMs += passedMs;
      if (run.isRecovering || run.isRunnable || (!isCommitting && run.running === 0)) continue;
      const slots = slotsFor(run, pool);
      if (!areFew(run.stages.flatMap(workingIn).length, slots)) continue;
      if (isCommitting && !awaitsLock(job, pool)) own.commitMs += passedMs;
      for (const stage of run.stages) {
        const { id } = stage.table.stage;
        const slowest = slowestOf(stage);
        if (slowest === undefined) continue;
        const ms = (own.stages.get(id)?.ms ?? 0) + passedMs;
        own.stages.set(id, { stage: id, ms, slots, ...measuresOf(slowest, nowMs) });
      }
    }
  }

  /** Returns `undefined` until the job has waited for `serialMsMin`. */
  of(job: JobRecord): SerialTime | undefined {
    const own = this.#jobs.get(job);
    if (own === undefined) return undefined;
    const stages = [...own.stages.values()].filter(({ stage }) => stage < job.stages.length);
    if (stages.reduce((sum, { ms }) => sum + ms, own.commitMs) < serialMsMin) return undefined;
    return {
      jobMs: own.jobMs,
      commitMs: own.commitMs,
      sinks: job.spec.sinks ?? [],
      stages: stages.map((each) => ({ ...each, ...layoutOf(job, job.stages[each.stage]!.stage) })),
    };
  }
}

/** Returns the slots that the job has or could get, which excludes those that other jobs use. */
function slotsFor({ job, running, soleWorkerId }: JobRun, pool: WorkerPool): number {
  const isUsable = (worker: PoolWorker): boolean =>
    worker.isSound && worker.serves(job) && (soleWorkerId ?? worker.workerId) === worker.workerId;
  let slots = running;
  for (const worker of pool.all())
    if (isUsable(worker)) slots += Math.max(0, worker.info.slots - worker.running.size);
  return Math.min(slots, job.spec.options.maxSlots ?? slots);
}

function awaitsLock({ id }: JobRecord, pool: WorkerPool): boolean {
  return [...pool.all()].some(({ lockWaits }) => lockWaits.some(({ jobId }) => jobId === id));
}

/** Backups and prefetching attempts only fill idle slots, so they do not count. */
function workingIn({ current }: StageRun): AttemptRun[] {
  return [...current.values()].filter(({ hasReported, isPrefetching }) => !hasReported && !isPrefetching);
}

/** Returns the stage's oldest attempt, unless something other than the division of its rows leaves the slots idle. */
function slowestOf(stage: StageRun): AttemptRun | undefined {
  const { table, needs, pending, slowWorkers, pace } = stage;
  if (stage.running === 0 || table.stage.makesCalls || needs.length > 0 || pending.size > 0) return undefined;
  const [oldest] = workingIn(stage).sort((a, b) => a.sinceMs - b.sinceMs);
  if (oldest === undefined || oldest.stuckSinceMs !== undefined) return undefined;
  // A worker that has run only this task looks slow because of it.
  return slowWorkers.has(oldest.workerId) && pace.hasSeen(oldest.workerId) ? undefined : oldest;
}

function measuresOf(
  { id, sinceMs, progress, stage: { table, pace, sizes } }: AttemptRun,
  nowMs: number,
): Pick<SerialStage, "slowestMs" | "usualMs" | "sizeRatio"> {
  // The sizes of partitions are not known for every stage.
  const usualRecords = Math.max(1, (table.metrics.get("recordsIn") ?? 0) / Math.max(1, table.done));
  return {
    slowestMs: Math.max(0, nowMs - sinceMs),
    usualMs: pace.medianMs ?? null,
    sizeRatio: Math.max(sizes.allowanceOf(id.task), progress.recordsIn / usualRecords),
  };
}

/** Plans do not record the kinds of their steps, so these are recognized by their exchanges and names. */
function layoutOf(job: JobRecord, { input, name, steps }: Stage): Pick<SerialStage, "layout" | "key"> {
  if (steps?.outputs.some((output) => name === `write ${output}`)) return { layout: "files" };
  if (input.type === "splits" || input.type === "splitSample") return { layout: "splits" };
  const places =
    input.type === "shuffle" ? [{ stage: input.from, exchange: 0 }] : input.reads.flatMap(({ from }) => from);
  if (input.type === "exchanges" && input.tasks === "one") {
    const hasSides = places.some(
      ({ stage, exchange }) => job.stages[stage]!.stage.steps?.exchanges[exchange]?.side !== undefined,
    );
    return { layout: hasSides ? "noGroups" : "oneTask" };
  }
  const [heavy] = places.flatMap(({ stage }) => keySkewOf(Object.fromEntries(job.stages[stage]!.metrics)));
  return { layout: "keys", ...(heavy && { key: heavy.key }) };
}
