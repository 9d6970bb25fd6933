/** Finds and drops the finished stages whose outputs only save time, after a failure or the loss of a later output. */
import type { JobRecord } from "./job-record.js";
import type { StageTable } from "./stage-table.js";
import type { TableEvent } from "./table-event.js";

/** Returns the stages whose outputs no unfinished stage reads. The calls of an async step may have been paid for, so they stay. */
function spareStages(job: JobRecord): StageTable[] {
  if (!job.takesResults || job.areSinksDone) return [];
  return job.stages.filter(
    (table) =>
      table.feedsShuffle &&
      table.isDone &&
      table.done > 0 &&
      !table.isDropped &&
      !table.stage.makesCalls &&
      !job.isNeeded(table),
  );
}

/** A task may need its output's size twice, while it merges its spills. */
const stagesAhead = 2;

/**
 * Whether a job has outputs to spare, and a worker's room may not suffice for its share of the next stage. A share of
 * the disk's size would not tell: a large disk that is nearly full has plenty of room for a small job.
 */
export function isShortOfDisk(job: JobRecord, workerId: string, freeBytes: number): boolean {
  let largest = 0;
  for (const { feedsShuffle, metrics } of job.stages)
    if (feedsShuffle) largest = Math.max(largest, metrics.get("bytesOut") ?? 0);
  const isShort = freeBytes * job.workers.length <= stagesAhead * largest;
  return isShort && job.workers.includes(workerId) && spareStages(job).length > 0;
}

/** The stages are chosen now, because an output may have been lost since the command was proposed. */
export function dropSpareStages(job: JobRecord, events: TableEvent[]): void {
  for (const table of spareStages(job)) {
    table.isDropped = true;
    events.push({ type: "outputsDropped", jobId: job.id, stage: table.stage.id });
  }
}
