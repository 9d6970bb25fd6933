/**
 * Keeps track of the one or two workers that hold each map output. When the first is gone, the output moves to the second, and nothing
 * runs again. Only an output that no worker holds is lost.
 */
import type { OutputsCopied, OutputsLost } from "./command.js";
import { loseOutputs } from "./failure-rules.js";
import type { JobRecord } from "./job-record.js";
import type { StageTable } from "./stage-table.js";
import type { TableEvent } from "./table-event.js";
import { taskDone } from "./task-columns.js";

export function loseCopies(job: JobRecord, command: OutputsLost, events: TableEvent[]): void {
  const stage = job.stages[command.stage];
  if (stage?.feedsShuffle !== true) return;
  const lost: number[] = [];
  for (const task of command.tasks) {
    if (job.workerOf(stage, task) === command.workerId) {
      if (!moveToReplica(job, stage, task, events)) lost.push(task);
    } else if (job.replicaOf(stage, task) === command.workerId) {
      forgetReplica(stage, task);
    }
  }
  loseOutputs(job, stage, lost, events);
}

export function addCopies(job: JobRecord, command: OutputsCopied, events: TableEvent[]): void {
  const { from, to, isHandOver } = command;
  if (!(job.takesResults || job.isKept) || from === to) return;
  for (const copy of command.copies) {
    const { task } = copy;
    const stage = job.stages[copy.stage];
    if (stage?.feedsShuffle !== true || stage.isDropped) continue;
    const { columns } = stage;
    if (columns.state[task] !== taskDone || !columns.isWinner(copy)) continue;
    const isFirst = job.workerOf(stage, task) === from;
    if (!isFirst && job.replicaOf(stage, task) !== from) continue;
    const source = { workerId: from, path: (isFirst ? columns.segmentPath : columns.replicaPath)[task] };
    const target = { workerId: to, path: copy.path };
    const [first, second] = isHandOver ? [target, source] : [source, target];
    columns.worker[task] = job.workerIndex(first.workerId);
    columns.segmentPath[task] = first.path;
    columns.replica[task] = job.workerIndex(second.workerId);
    columns.replicaPath[task] = second.path;
    stage.fetchFailures.delete(task);
    events.push({ type: "outputMoved", jobId: job.id, stage: copy.stage, task, workerId: first.workerId });
  }
}

function moveToReplica(job: JobRecord, stage: StageTable, task: number, events: TableEvent[]): boolean {
  const { columns } = stage;
  const workerId = job.replicaOf(stage, task);
  if (workerId === undefined || columns.state[task] !== taskDone) return false;
  columns.worker[task] = columns.replica[task]!;
  columns.segmentPath[task] = columns.replicaPath[task];
  forgetReplica(stage, task);
  stage.fetchFailures.delete(task);
  events.push({ type: "outputMoved", jobId: job.id, stage: stage.stage.id, task, workerId });
  return true;
}

function forgetReplica({ columns }: StageTable, task: number): void {
  columns.replica[task] = -1;
  columns.replicaPath[task] = undefined;
}
