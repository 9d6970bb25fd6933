/** Marks lost outputs as available again, if their worker has returned before they were recomputed. */
import type { OutputsFound } from "./command.js";
import type { JobRecord } from "./job-record.js";
import { closeStage } from "./plan-rules.js";
import type { StageTable } from "./stage-table.js";
import type { TableEvent } from "./table-event.js";
import { taskDone, taskOutputLost } from "./task-columns.js";

export function findOutputs(job: JobRecord, command: OutputsFound, events: TableEvent[]): void {
  if (!job.takesResults) return;
  const changed = new Set<StageTable>();
  for (const output of command.outputs) {
    const stage = job.stages[output.stage];
    if (stage?.columns.state[output.task] !== taskOutputLost || !stage.columns.isWinner(output)) continue;
    if (job.workerOf(stage, output.task) !== command.workerId) continue;
    markDone(job, stage, output.task, events);
    changed.add(stage);
  }
  if (changed.size > 0) closeUnneeded(job, changed, command.atMs, events);
}

/**
 * A loss may have reopened earlier stages whose outputs were deleted, in a loop as far back as the first round. Closes
 * those that are no longer needed, and the complete ones among `changed`.
 */
export function closeUnneeded(
  job: JobRecord,
  changed: Set<StageTable>,
  atMs: number,
  events: TableEvent[],
): void {
  for (const stage of job.stages.toReversed()) {
    const isReopened = stage.feedsShuffle && !stage.isDone && stage.won === stage.tasks && stage.tasks > 0;
    if (!isReopened || job.isNeeded(stage)) continue;
    for (const [task, state] of stage.columns.state.entries())
      if (state === taskOutputLost) markDone(job, stage, task, events);
    stage.isDropped = true;
    events.push({ type: "outputsDropped", jobId: job.id, stage: stage.stage.id });
    changed.add(stage);
  }
  for (const stage of changed) if (stage.done === stage.tasks) closeStage(job, stage, atMs, events);
}

function markDone(job: JobRecord, stage: StageTable, task: number, events: TableEvent[]): void {
  stage.columns.state[task] = taskDone;
  stage.done += 1;
  events.push({ type: "outputFound", jobId: job.id, stage: stage.stage.id, task });
}
