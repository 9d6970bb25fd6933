/**
 * Decides the consequences of a failure. A *lost* attempt, whose worker went away, costs nothing. A *failed*
 * attempt counts against the task's attempt limit, and an *exited* one against a separate limit. A failed
 * *fetch* counts against the outputs that it names. After enough reports, an output counts as lost and is
 * recomputed, for a bounded number of rounds.
 *
 * Retrying a bug or bad data only wastes time, so an attempt classifies its error in the field `retry`:
 *
 * - "never": the job fails at once.
 * - "once": the job fails if the task fails a second time at the same record with the same message.
 * - "atOnce": the task gets all its attempts, without delays.
 * - Absent, as after a lost connection: the task gets all its attempts, on different workers if possible, and
 *   with delays (`leader/retry-backoff.ts`). They also end when the same record has failed on several
 *   workers. For exits, the leader prevents that if the job sets `maxAttempts` (`leader/repeated-exits.ts`).
 */

import type { ErrorDetails, ErrorReport } from "@fanfold/job";
import { recordPlace } from "@fanfold/job";
import {
  executorExitsMax,
  failedAttemptsMax,
  fetchFailuresMax,
  fetchFailuresPerTaskMax,
  fetchRoundsMax,
  recordFailureWorkers,
} from "../limits.js";
import type { AttemptsFailed } from "./command.js";
import type { JobRecord } from "./job-record.js";
import { type StageTable, taskLabel } from "./stage-table.js";
import type { TableEvent } from "./table-event.js";
import { taskDone, taskOutputLost } from "./task-columns.js";
import type { FailedAttempt, MapOutputRef } from "./task-result.js";

/** The maximum length of a message in a task's history. The job's own error is kept whole. */
const historyTextMax = 500;

/** Applies one logged failure. `job` is `undefined` if it is not known (any more). */
export function applyFailure(
  job: JobRecord | undefined,
  failure: FailedAttempt,
  { atMs, ignoresRepeats }: AttemptsFailed,
  events: TableEvent[],
): void {
  const { attempt, workerId } = failure;
  // A lost attempt gets no `failureRecorded` event: no worker waits for that acknowledgement, and the attempt
  // may have returned with its worker.
  if (failure.kind !== "lost") events.push({ type: "failureRecorded", attempt, workerId });
  const stage = job?.stages[attempt.stage];
  if (job === undefined || stage === undefined || !stage.hasTask(attempt.task)) return;
  if (failure.kind === "lost") stage.lostAttempts += 1;
  if (failure.kind === "lost" || !job.takesResults || asksForFallback(failure) || failure.replan) return;
  if (stage.columns.state[attempt.task] === taskDone || stage.isSkipped) return;
  const { kind, error } = failure;
  const message = error.message.slice(0, historyTextMax);
  const record = kind === "fetchFailed" ? undefined : recordOf(error);
  const known = { attempt: attempt.attempt, epoch: attempt.epoch, workerId, kind, message };
  const isConclusive = isFinal(stage, attempt.task, error, record);
  if (!stage.recordFailure(attempt, record === undefined ? known : { ...known, record })) return;
  if (error.code === "SKIP_LIMIT_EXCEEDED" || error.code === "CHECK_FAILED") {
    // Fail the job at once, because a retry would hit the same bad records.
    job.fail(error, atMs, events);
    return;
  }
  const tries = stage.failuresOf(attempt.task, kind);
  if (isConclusive || tries >= triesMax(job, kind) || isHopeless(stage, attempt.task, record)) {
    const isRepeated = !ignoresRepeats && record === undefined && isRepeatedError(stage, failure);
    job.fail(taskError(stage, failure, { tries, record, isRepeated }), atMs, events);
    return;
  }
  events.push({
    type: "taskRequeued",
    jobId: job.id,
    stage: attempt.stage,
    task: attempt.task,
    reason: kind,
    attempt,
    avoidWorkerId: workerId,
    ...(isTransient(failure) ? { isTransient: true as const } : {}),
  });
  if (kind === "fetchFailed") countFetchFailures(job, failure, atMs, events);
}

/** Whether the attempt found a broadcast side too large. That does not count as a failure of its task. */
export function asksForFallback(failure: FailedAttempt): boolean {
  return failure.error.details?.["fallsBack"] === true;
}

/**
 * Whether a retry may succeed after a delay, as when a service was down. A faulty machine needs no delay,
 * only another worker.
 */
function isTransient({ kind, error }: FailedAttempt): boolean {
  return kind === "failed" && error.code === "USER_CODE_FAILED" && error.details?.["retry"] === undefined;
}

function triesMax(job: JobRecord, kind: "failed" | "exited" | "fetchFailed"): number {
  if (kind === "fetchFailed") return fetchFailuresPerTaskMax;
  return job.spec.options.maxAttempts ?? (kind === "failed" ? failedAttemptsMax : executorExitsMax);
}

/** Returns the record or key at which user code failed, from the error's details. */
export function recordOf({ details }: ErrorReport): string | undefined {
  if (details === undefined) return undefined;
  const { path, offset, key } = details as { readonly [name: string]: unknown };
  if (path !== undefined && offset !== undefined)
    return recordPlace(String(path), String(offset)).slice(-historyTextMax);
  return key === undefined ? undefined : `key ${key}`.slice(0, historyTextMax);
}

/** Whether another attempt would fail too. `error` has not been added to the task's failures yet. */
function isFinal(stage: StageTable, task: number, error: ErrorReport, record: string | undefined): boolean {
  const retry = error.details?.["retry"];
  if (retry !== "once") return retry === "never";
  const words = wordsOf(error.message);
  const failures = stage.failures.get(task) ?? [];
  return failures.some((known) => known.record === record && wordsOf(known.message) === words);
}

/** Whether all attempts have thrown the same error, which is not a transient one. A row after a sort has no place to compare. */
function isRepeatedError(stage: StageTable, { attempt, error }: FailedAttempt): boolean {
  const retry = error.details?.["retry"];
  const failures = (stage.failures.get(attempt.task) ?? []).filter(({ kind }) => kind !== "fetchFailed");
  const isSame = failures.every(({ message }) => wordsOf(message) === wordsOf(error.message));
  return (retry === "once" || retry === "atOnce") && failures.length >= 2 && isSame;
}

/**
 * Normalizes a message for comparison. Numbers are masked, because times and addresses differ between
 * attempts.
 */
function wordsOf(message: string): string {
  return message.slice(0, historyTextMax).replace(/\b(?:0x)?[\da-f]*\d[\da-f]*\b/gi, "#");
}

/**
 * Whether retrying is pointless, because the same record has failed repeatedly. The failures must be on several
 * workers, unless the task has also used the default number of attempts.
 */
function isHopeless(stage: StageTable, task: number, record: string | undefined): boolean {
  if (record === undefined) return false;
  const failures = (stage.failures.get(task) ?? []).filter(({ kind }) => kind !== "fetchFailed");
  const same = failures.filter((failure) => failure.record === record);
  if (same.length < recordFailureWorkers) return false;
  const workers = new Set(same.map(({ workerId }) => workerId));
  return workers.size >= recordFailureWorkers || failures.length >= failedAttemptsMax;
}

type Cause = "dataOrCode" | "machine" | "unknown";

const verdicts: Readonly<Record<Cause, (workerId: string) => string>> = {
  dataOrCode: () => ", each time at the same record",
  machine: (workerId) => `, each time on worker ${workerId}, though other tasks succeeded`,
  unknown: (workerId) => ` (last on worker ${workerId})`,
};

/** Returns the likely cause, from all failures of the task. A single failure is not enough evidence. */
function causeOf(stage: StageTable, task: number, record: string | undefined): Cause {
  const failures = (stage.failures.get(task) ?? []).filter(({ kind }) => kind !== "fetchFailed");
  if (failures.length < 2) return "unknown";
  // An attempt whose process died may not have reported its record.
  const told = failures.filter((failure) => failure.record !== undefined);
  if (told.length >= 2 && told.every((failure) => failure.record === record)) return "dataOrCode";
  const workers = new Set(failures.map(({ workerId }) => workerId));
  return workers.size === 1 && stage.done > 0 ? "machine" : "unknown";
}

/**
 * Returns the job's error, from the last failure of a task. It keeps that error's code, so that callers can
 * tell causes apart.
 */
function taskError(
  stage: StageTable,
  { attempt, workerId, error }: FailedAttempt,
  { tries, record, isRepeated }: { tries: number; record: string | undefined; isRepeated: boolean },
): ErrorReport {
  const kind = stage.stage.kind;
  const times = tries === 1 ? "once" : `${tries} times`;
  const { retry, ...details } = (error.details ?? {}) as { readonly [name: string]: unknown };
  const isMistake = retry === "never";
  const cause = isMistake || isRepeated ? "dataOrCode" : causeOf(stage, attempt.task, record);
  // Name the worker if the input has changed, because the file may differ on that worker alone.
  const where = error.code === "INPUT_CHANGED" ? ` on worker ${workerId}` : "";
  const verdict = isRepeated ? ", each time with the same error" : verdicts[cause](workerId);
  const how = isMistake ? where : ` ${times}${verdict}`;
  return {
    ...error,
    message: `${taskLabel(stage.stage, attempt.task)} failed${how}: ${error.message}`,
    details: {
      ...(details as ErrorDetails),
      stage: kind,
      ...(stage.stage.name === undefined ? {} : { step: stage.stage.name }),
      stageId: attempt.stage,
      task: attempt.task,
      attempt: attempt.attempt,
      tries,
      workerId,
      cause,
    },
  };
}

function countFetchFailures(
  job: JobRecord,
  failure: FailedAttempt,
  atMs: number,
  events: TableEvent[],
): void {
  const lostByStage = new Map<StageTable, number[]>();
  for (const ref of distinctRefs(failure.missing ?? [])) {
    const stage = job.stages[ref.stage];
    if (stage?.feedsShuffle !== true || !isAtHand(stage, ref)) continue;
    const reports = (stage.fetchFailures.get(ref.task) ?? 0) + 1;
    stage.fetchFailures.set(ref.task, reports);
    if (reports < fetchFailuresMax) continue;
    lostByStage.getOrInsert(stage, []).push(ref.task);
  }
  for (const [stage, tasks] of lostByStage) {
    // Count a new round only if the stage was complete. Outputs that are lost while others are being
    // recomputed belong to the current round.
    if (stage.isDone) stage.fetchRounds += 1;
    if (stage.fetchRounds > fetchRoundsMax) {
      job.fail(unreachable(stage, tasks, failure), atMs, events);
      return;
    }
    loseOutputs(job, stage, tasks, events);
  }
}

function distinctRefs(refs: readonly MapOutputRef[]): Iterable<MapOutputRef> {
  return new Map(refs.map((ref) => [`${ref.stage}/${ref.task}`, ref])).values();
}

/** Whether a reported output is the task's current one. A report about an older output is ignored. */
function isAtHand(stage: StageTable, ref: MapOutputRef): boolean {
  return stage.columns.state[ref.task] === taskDone && stage.columns.isWinner(ref);
}

function unreachable(stage: StageTable, tasks: readonly number[], { error }: FailedAttempt): ErrorReport {
  const { kind, id } = stage.stage;
  return {
    ...error,
    code: "JOB_FAILED",
    message:
      `output of ${taskLabel(stage.stage, tasks[0] ?? 0)} could not be fetched, though outputs of its ` +
      `stage were recomputed ${fetchRoundsMax} times: ${error.message}`,
    details: { ...error.details, stage: kind, stageId: id, task: tasks[0], reason: "fetchFailed" },
  };
}

/**
 * Marks tasks to run again if their lost outputs are still needed. If the inputs of these tasks were already
 * deleted, the earlier tasks that produced them run again too.
 */
export function loseOutputs(
  job: JobRecord,
  stage: StageTable,
  tasks: Iterable<number>,
  events: TableEvent[],
): void {
  if (!job.takesResults || !job.isNeeded(stage)) return;
  for (const task of tasks) {
    if (stage.columns.state[task] !== taskDone) continue;
    stage.columns.state[task] = taskOutputLost;
    stage.done -= 1;
    stage.finishedMs = null;
    stage.fetchFailures.delete(task);
    events.push({
      type: "taskRequeued",
      jobId: job.id,
      stage: stage.stage.id,
      task,
      reason: "outputLost",
      attempt: undefined,
      avoidWorkerId: undefined,
    });
  }
  for (const source of stage.isDone ? [] : job.sourcesOf(stage)) {
    if (!source.isDropped || !job.isNeeded(source)) continue;
    source.isDropped = false;
    loseOutputs(job, source, source.columns.state.keys(), events);
  }
}
