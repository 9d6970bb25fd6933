/**
 * Rolls a job back when a lost output is recomputed with other rows, as happens if its code uses the clock or random numbers.
 *
 * Nothing is published before all tasks are done. So the stages that depend on the old output lose their results, and run
 * again on the new one. The job then ends as if the task had given the new output at once. Whole stages are discarded,
 * because a row with a random key can move to any partition. Spark does the same for an indeterminate stage (SPARK-25341).
 */
import { rollbacksMax } from "../limits.js";
import { closeUnneeded } from "./found-outputs.js";
import type { JobRecord } from "./job-record.js";
import { isOtherOutput, notDeterministic } from "./result-rules.js";
import { changeRunning, stagesToReset } from "./resume-rules.js";
import { type StageTable, stageLabel, taskLabel } from "./stage-table.js";
import type { TableEvent } from "./table-event.js";
import { taskOutputLost } from "./task-columns.js";
import type { FinishedAttempt, TaskResult } from "./task-result.js";

/** Discards whatever contradicts a result, or fails the job if that is impossible. Returns the result to apply next. */
export function rollBackFor(
  job: JobRecord,
  finished: FinishedAttempt,
  atMs: number,
  events: TableEvent[],
): FinishedAttempt {
  const { attempt, result, inputsVersion } = finished;
  const stage = job.stages[attempt.stage];
  const isLost = (): boolean => job.takesResults && stage?.columns.state[attempt.task] === taskOutputLost;
  if (stage === undefined || !isLost() || inputsVersion !== job.inputsVersionOf(stage)) return finished;
  const changesLoop = endsLoopOtherwise(job, stage, result);
  if (!changesLoop && !isOtherOutput(stage, finished)) return finished;
  // If all readers have finished with the old output meanwhile, the old winner stays.
  closeUnneeded(job, new Set(), atMs, events);
  if (!isLost()) return finished;

  const { bundle, options, plan } = job.spec;
  const anew = [...stagesToReset(plan, (id) => plan.stages[id]!.after.includes(attempt.stage))];
  const dependents = anew.map((id) => job.stages[id]!);
  const writer = dependents.find((each) => mayHaveWritten(each, result));
  if (!changesLoop && job.consumersOf(stage).every(({ won }) => won === 0)) {
    // The running readers only restart. That is right for an upsert by a stable key, so the job goes on.
    if (writer !== undefined)
      job.warnings.add({
        code: "NOT_DETERMINISTIC",
        topic: `two versions ${writer.stage.id}`,
        text: `The output of ${taskLabel(stage.stage, attempt.task)} was lost, and is not deterministic, so ${stageLabel(writer.stage)} may have written two versions of its rows. ${copyAdvice}`,
      });
    return finished;
  }
  const refusal = refusalOf(job, stage, dependents, writer);
  if (refusal !== undefined) {
    const error = notDeterministic(stage, attempt.task, `${refusal} ${copyAdvice}`);
    // A job that has written rows would fail again if it were resumed.
    job.fail(
      writer ? { ...error, details: { ...error.details, hasWrittenRows: true } } : error,
      atMs,
      events,
    );
    return finished;
  }
  job.rollbacks.push(attempt.stage);
  const tasks = dependents.reduce((sum, { won }) => sum + won, 0);
  events.push({ type: "jobRolledBack", jobId: job.id, stage: attempt.stage, tasks });
  // Copy the plan, because the leader detects new stages by comparing plan objects by identity.
  const change = { bundle, options, plan: { ...plan }, anew };
  changeRunning(job, change, atMs, events, stillSkipped(job, new Set([attempt.stage, ...anew])));
  return { ...finished, inputsVersion: job.inputsVersionOf(stage) };
}

const copyAdvice = "With --shuffle-replicas 2, the loss of a worker recomputes nothing.";

function endsLoopOtherwise(job: JobRecord, { stage }: StageTable, result: TaskResult): boolean {
  const nextRound = job.stages.find((each) => each.stage.unless === stage.id);
  return nextRound !== undefined && nextRound.isSkipped !== (result.endsLoop === true);
}

function mayHaveWritten({ stage, startedMs }: StageTable, { writingSteps = [] }: TaskResult): boolean {
  return stage.makesCalls === true && startedMs !== null && writingSteps.includes(stage.steps?.head ?? -1);
}

/** Returns why the job cannot roll back, as the end of a sentence about the first output. */
function refusalOf(
  job: JobRecord,
  { stage }: StageTable,
  dependents: readonly StageTable[],
  writer: StageTable | undefined,
): string | undefined {
  if (writer !== undefined)
    return `from which ${stageLabel(writer.stage)} has begun to write rows. writeBatches() cannot take them back: remove them, unless it upserts by a stable key, and submit the job again.`;
  if (job.rollbacks.filter((id) => id === stage.id).length >= rollbacksMax)
    return `and the job has already been rolled back to this stage ${rollbacksMax} times.`;
  const lacksCounters = ({ columns }: StageTable): boolean =>
    columns.contributions.some((each, task) => each === undefined && columns.hasWinner(task));
  if (dependents.some(lacksCounters))
    return "which tasks of an earlier version of Fanfold have read. Submit the job again.";
  return undefined;
}

/** Returns the rounds that stay skipped, because the stage that has ended their loop keeps its result. */
function stillSkipped(job: JobRecord, changed: ReadonlySet<number>): ReadonlySet<number> {
  const skipped = new Set<number>();
  for (const { stage, isSkipped } of job.stages) {
    if (isSkipped && (!changed.has(stage.unless!) || skipped.has(stage.unless!))) skipped.add(stage.id);
  }
  return skipped;
}
