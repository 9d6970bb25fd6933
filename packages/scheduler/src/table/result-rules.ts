/**
 * Decides which results count: the first logged result of each task, provided that its inputs have not
 * changed.
 *
 * If user code is not deterministic, a rerun map task may produce different data, which does not fit what
 * reduce tasks have read. If no reduce task has finished, the running ones start over: results carry the
 * version of their inputs, and older versions are refused here. If one has finished, the job is rolled back
 * first (`rollback-rules.ts`). If the old data has another layout, the whole job starts over.
 */

import type { ErrorReport } from "@fanfold/job";
import { counterNamesMax } from "../limits.js";
import type { TasksFinished } from "./command.js";
import type { JobRecord } from "./job-record.js";
import { keepMsOf } from "./job-spec.js";
import { closeStage, skipRounds } from "./plan-rules.js";
import { isReuseMetric, reusedMetric } from "./reuse-metrics.js";
import { noteSkipped, skipError } from "./skip-rules.js";
import { type StageTable, taskLabel } from "./stage-table.js";
import type { TableEvent } from "./table-event.js";
import { taskDone } from "./task-columns.js";
import type { FinishedAttempt } from "./task-result.js";
import { addTotals } from "./totals.js";

/** The maximum number of metric names per stage. The executor reports about a dozen. */
const metricNamesMax = 64;
/** The maximum number of distinct observations per stage. There are a few per key and field of its steps. */
const observationsMax = 4_096;

/** Applies one logged result. `job` is `undefined` if it is not known (any more). */
export function applyResult(
  job: JobRecord | undefined,
  finished: FinishedAttempt,
  command: TasksFinished,
  events: TableEvent[],
): void {
  const { attempt, workerId } = finished;
  const stage = job?.stages[attempt.stage];
  if (job === undefined || stage === undefined || !stage.hasTask(attempt.task) || attempt.attempt < 1) {
    events.push({ type: "attemptRefused", attempt, workerId, reason: "jobOver" });
  } else if (stage.columns.state[attempt.task] === taskDone) {
    const isWinner = stage.columns.isWinner(attempt);
    if (isWinner) events.push({ type: "attemptWon", attempt, workerId, isRepeat: true, isRemade: false });
    else events.push({ type: "attemptRefused", attempt, workerId, reason: "alreadyWon" });
  } else if (!job.takesResults || stage.isSkipped) {
    events.push({ type: "attemptRefused", attempt, workerId, reason: "jobOver" });
  } else if (finished.inputsVersion !== job.inputsVersionOf(stage)) {
    refuseStale(job, finished, events);
  } else {
    acceptWinner(job, stage, finished, command, events);
  }
}

/**
 * Returns whether a result replaces a map output that an earlier Fanfold release wrote with different bytes,
 * after some tasks have read the old output.
 */
export function changesLayout(job: JobRecord, { attempt, result, inputsVersion }: FinishedAttempt): boolean {
  const stage = job.stages[attempt.stage];
  if (!job.takesResults || stage?.hasTask(attempt.task) !== true || stage.isSkipped) return false;
  const [before, now] = [stage.columns.segmentDigest[attempt.task], result.segment?.digest];
  // The marks are compared with each other, because a replay must not depend on the mark of this build.
  if (before === undefined || now === undefined || ["", markOf(before)].includes(markOf(now))) return false;
  const counts =
    stage.columns.state[attempt.task] !== taskDone && inputsVersion === job.inputsVersionOf(stage);
  return counts && contentOf(before) !== contentOf(now) && job.consumersOf(stage).some(({ won }) => won > 0);
}

/** Returns whether a result has other rows than the task's winner. */
export function isOtherOutput({ columns }: StageTable, { attempt, result }: FinishedAttempt): boolean {
  return contentOf(columns.segmentDigest[attempt.task]) !== contentOf(result.segment?.digest);
}

function markOf(digest: string): string {
  return digest.slice(0, digest.indexOf(":") + 1);
}

function contentOf(digest: string | undefined): string | undefined {
  return digest?.slice(markOf(digest).length);
}

function refuseStale(job: JobRecord, { attempt, workerId }: FinishedAttempt, events: TableEvent[]): void {
  const { stage, task } = attempt;
  events.push(
    { type: "attemptRefused", attempt, workerId, reason: "inputsChanged" },
    {
      type: "taskRequeued",
      jobId: job.id,
      stage,
      task,
      reason: "inputsChanged",
      attempt,
      avoidWorkerId: undefined,
    },
  );
}

function acceptWinner(
  job: JobRecord,
  stage: StageTable,
  finished: FinishedAttempt,
  { atMs, cannotRollBack }: TasksFinished,
  events: TableEvent[],
): void {
  const { attempt, workerId, result, isBackup } = finished;
  const { columns } = stage;
  const task = attempt.task;
  const isRemade = columns.hasWinner(task);
  const isDifferent = isRemade && isOtherOutput(stage, finished);
  if (isDifferent && job.consumersOf(stage).some((consumer) => consumer.won > 0)) {
    const why =
      "which finished reduce tasks had already read; the result must depend only on the input and params";
    job.fail(notDeterministic(stage, task, why), atMs, events);
    events.push({ type: "attemptRefused", attempt, workerId, reason: "jobOver" });
    return;
  }
  if (isRemade) {
    takeOut(job, stage, task);
    stage.remade += 1;
  } else {
    stage.won += 1;
  }
  addTotals(job.counters, result.counters, 1, counterNamesMax);
  addTotals(stage.metrics, result.metrics, 1, metricNamesMax);
  for (const [name, count] of Object.entries(result.metrics)) {
    // The metrics of heavy keys may have reached the limit on metric names. Cache reuse must be counted for
    // every task, so its metrics get a higher limit.
    if (isReuseMetric(name) && !stage.metrics.has(name))
      addTotals(stage.metrics, { [name]: count }, 1, 2 * metricNamesMax);
  }
  addTotals(stage.observed, result.observed ?? {}, 1, observationsMax);
  for (const warning of result.warnings ?? []) {
    job.warnings.add(warning);
    if (!cannotRollBack) stage.warnings.add(warning);
  }
  const replica = result.segment?.replica;
  const workers = {
    worker: job.workerIndex(result.segment?.holder ?? workerId),
    replica: replica === undefined || replica.workerId === workerId ? -1 : job.workerIndex(replica.workerId),
  };
  const mayRunAgain =
    stage.feedsShuffle ||
    keepMsOf(job.spec) > 0 ||
    job.spec.plan.fallback !== undefined ||
    (!cannotRollBack && stage.stage.after.length > 0);
  columns.setWinner(attempt, workers, result, mayRunAgain);
  noteSkipped(job.skips, attempt, result.skipped);
  if (isBackup === true) stage.backupsWon += 1;
  stage.fetchFailures.delete(task);
  stage.done += 1;
  if (result.keySample !== undefined) stage.keySamples.set(task, result.keySample);
  const sizes = isRemade ? undefined : result.segment?.partitionSizes;
  const told = sizes === undefined ? {} : { partitionSizes: sizes };
  const reused = reusedMetric in result.metrics && { isReused: true as const };
  if (sizes !== undefined) stage.sizes?.add(sizes, job.partitions);
  events.push({ type: "attemptWon", attempt, workerId, isRepeat: false, isRemade, ...told, ...reused });
  if (isDifferent) {
    stage.inputsVersion += 1;
    events.push({ type: "outputsChanged", jobId: job.id, stage: stage.stage.id });
  }
  if (result.endsLoop === true) skipRounds(job, stage, events);
  const tooMany = skipError(job.skips, job.spec.options);
  if (tooMany !== undefined) job.fail(tooMany, atMs, events);
  else if (stage.done === stage.tasks) closeStage(job, stage, atMs, events);
}

/** Subtracts a task's earlier winner from the counters and metrics. */
export function takeOut(job: JobRecord, stage: StageTable, task: number): void {
  const before = stage.columns.contributions[task];
  if (before === undefined) return;
  addTotals(job.counters, before.counters, -1, counterNamesMax);
  addTotals(stage.metrics, before.metrics, -1, metricNamesMax);
  addTotals(stage.observed, before.observed ?? {}, -1, observationsMax);
}

export function notDeterministic(stage: StageTable, task: number, why: string): ErrorReport {
  const { kind, id } = stage.stage;
  return {
    code: "JOB_FAILED",
    message: `${taskLabel(stage.stage, task)} is not deterministic: its output was lost and recomputed, and differs from the first, ${why}`,
    details: { stage: id, task, kind, reason: "notDeterministic" },
  };
}
