/** Finds the jobs whose map tasks will clearly write more than all workers have room for. */
import { clearlyLacks, type DiskNeed } from "@fanfold/job";
import type { JobRun } from "../attempts/job-run.js";
import type { JobRecord } from "../table/job-record.js";
import type { LeaderState } from "./leader-state.js";

/** One task may be unlike all others. */
const tasksLeast = 2;

/** @param reportedBytes the room of the worker that has just reported */
export function unmetDiskNeed(
  run: JobRun,
  { pool, table }: LeaderState,
  reportedBytes: number,
): DiskNeed | undefined {
  const [neededBytes, writtenBytes] = [bytesToCome(run), shuffledBytes(run.job)];
  // If all lack room together, one has no more than its share. So most heartbeats need no sum.
  if (!clearlyLacks({ neededBytes, freeBytes: reportedBytes * pool.size }, writtenBytes)) return undefined;
  // Workers that share a disk count it twice, which can only prevent the advice.
  let freeBytes = 0;
  for (const worker of pool.all()) freeBytes += worker.freeBytes ?? Number.POSITIVE_INFINITY;
  let freedBytes = 0;
  for (const job of table.jobs())
    if (job !== run.job && (!job.isFinished || job.isKept)) freedBytes += shuffledBytes(job);
  return clearlyLacks({ neededBytes, freeBytes: freeBytes + freedBytes }, writtenBytes)
    ? { neededBytes, freeBytes }
    : undefined;
}

/** Running tasks count as written. A reused task of an incremental job may take no space. */
function bytesToCome({ job, stages }: JobRun): number {
  let bytes = 0;
  if (job.spec.options.incremental === true) return bytes;
  for (const { table, running } of stages)
    if (table.feedsShuffle && table.stage.input.type === "splits" && table.won >= tasksLeast)
      bytes +=
        ((table.expectedBytesOut ?? 0) / table.tasks) * Math.max(0, table.tasks - table.done - running);
  return Math.round(bytes);
}

function shuffledBytes({ stages }: JobRecord): number {
  return stages.reduce((sum, each) => sum + (each.feedsShuffle ? (each.metrics.get("bytesOut") ?? 0) : 0), 0);
}
