/** Finds the jobs whose map tasks will clearly write more than all workers have room for. */
import { clearlyLacks, type DiskNeed } from "@fanfold/job";
import type { JobRun, StageRun } from "../attempts/job-run.js";
import type { JobRecord } from "../table/job-record.js";
import { taskDone } from "../table/task-columns.js";
import type { LeaderState } from "./leader-state.js";

/** One task may be unlike all others. */
const tasksLeast = 2;

/** @param reportedBytes the room of the worker that has just reported */
export function unmetDiskNeed(
  run: JobRun,
  { pool, table }: LeaderState,
  reportedBytes: number,
): DiskNeed | undefined {
  // A reused task of an incremental job may take no space.
  if (run.job.spec.options.incremental === true) return undefined;
  const stages = run.stages.filter(
    ({ table }) =>
      table.feedsShuffle && table.stage.input.type === "splits" && table.won >= tasksLeast && !table.isDone,
  );
  const keepsRows = stages.every(({ table }) => table.stage.steps?.keepsRows);
  const use = { writtenBytes: shuffledBytes(run.job), keepsRows };
  // If all lack room together, one has no more than its share. So most heartbeats need no sum over workers or tasks.
  const guess = bytesToCome(stages, ({ table }) => table.done / table.tasks);
  if (!clearlyLacks({ neededBytes: guess, freeBytes: reportedBytes * pool.size }, use)) return undefined;
  const neededBytes = bytesToCome(stages, doneShareOf);
  // Workers that share a disk count it twice, which can only prevent the advice.
  let freeBytes = 0;
  for (const worker of pool.all()) freeBytes += worker.freeBytes ?? Number.POSITIVE_INFINITY;
  let freedBytes = 0;
  for (const job of table.jobs())
    if (job !== run.job && (!job.isFinished || job.isKept)) freedBytes += shuffledBytes(job);
  return clearlyLacks({ neededBytes, freeBytes: freeBytes + freedBytes }, use)
    ? { neededBytes, freeBytes }
    : undefined;
}

/** Running tasks count as written. */
function bytesToCome(stages: readonly StageRun[], doneShare: (stage: StageRun) => number): number {
  let bytes = 0;
  for (const stage of stages) {
    const { table, running } = stage;
    const written = ((table.expectedBytesOut ?? 0) / table.tasks) * table.done;
    const [share, waitingShare] = [doneShare(stage), Math.max(0, 1 - running / (table.tasks - table.done))];
    if (share > 0) bytes += written * (1 / share - 1) * waitingShare;
  }
  return Math.round(bytes);
}

/** The largest splits run first, so the share of finished tasks understates that of the input. */
function doneShareOf({ table, sizes }: StageRun): number {
  let [done, all] = [0, 0];
  for (let task = 0; task < table.tasks; task += 1) {
    const bytes = sizes.bytes?.[task] || 1;
    all += bytes;
    if (table.columns.state[task] === taskDone) done += bytes;
  }
  return done / all;
}

function shuffledBytes({ stages }: JobRecord): number {
  return stages.reduce((sum, each) => sum + (each.feedsShuffle ? (each.metrics.get("bytesOut") ?? 0) : 0), 0);
}
