/**
 * Applies a job's plan once its input is listed: the number of tasks, which stages may start, and what they
 * read.
 */

import {
  type ErrorReport,
  errorOfStage,
  isPipelinePlan,
  type Plan,
  readsOf,
  type Split,
  type Stage,
  skippedSourceError,
  splitIndexOf,
  stagesMax,
  taskCount,
  warningsOfStage,
} from "@fanfold/job";
import { boundariesOf } from "@fanfold/placement";
import type { JobRecord } from "./job-record.js";
import { keepMsOf } from "./job-spec.js";
import { divisionOf, followsSizes, shuffledReads } from "./partition-pieces.js";
import { PartitionSizes } from "./partition-sizes.js";
import { StageTable } from "./stage-table.js";
import type { TableEvent } from "./table-event.js";

/** Returns why a plan is malformed, if it is. The table must not store such a plan. */
export function planRefusal(plan: Plan): ErrorReport | undefined {
  const { stages } = plan;
  const invalid = (message: string): ErrorReport => ({ code: "JOB_INVALID", message });
  if (stages.length < 1 || stages.length > stagesMax) {
    const advice = isPipelinePlan(plan) ? "; a loop adds stages for each round, so use fewer rounds" : "";
    return invalid(`a plan has 1 to ${stagesMax} stages, not ${stages.length}${advice}`);
  }
  const unfit = stages.findIndex((stage, index) => stage.id !== index || !isSound(stage, plan));
  if (unfit >= 0) return invalid(`stage ${unfit} of the plan does not fit the others`);
  const hasOutput = stages.some((stage) => stage.output.type === "sink");
  return hasOutput ? undefined : invalid("no stage of the plan produces output");
}

/** Whether a stage refers only to earlier stages, and to outputs of the right kind. */
function isSound(stage: Stage, { stages }: Plan): boolean {
  const { id, after, output, unless } = stage;
  const isEarlier = (other: number): boolean => Number.isInteger(other) && other >= 0 && other < id;
  const places = readsOf(stage).flatMap(({ from }) => from);
  return (
    after.every(isEarlier) &&
    places.every(({ stage: source, exchange }) => {
      const made = stages[source]?.output;
      return made?.type === "shuffle" && exchange < (made.exchanges?.length ?? 1) && after.includes(source);
    }) &&
    readsOf(stage).every(({ from }) => from.length > 0) &&
    (unless === undefined || after.includes(unless)) &&
    (output.type !== "boundaries" || stages[output.to]?.after.includes(id) === true)
  );
}

/** Makes the stages of a job whose splits are known. */
export function createStages(job: JobRecord): StageTable[] {
  const { stages } = job.spec.plan;
  const tables = stages.map((stage) => new StageTable(stage, taskCount(stage, job.planned)));
  for (const stage of stages) {
    if (!followsSizes(stage)) continue;
    for (const place of shuffledReads(stage).flatMap(({ from }) => from))
      tables[place.stage]!.sizes ??= new PartitionSizes();
  }
  return tables;
}

/** Returns the split that a task reads; `undefined` if the task reads a shuffle. */
export function splitOf(job: JobRecord, { stage }: StageTable, task: number): Split | undefined {
  const index = splitIndexOf(stage, task, job.planned);
  return index === undefined ? undefined : job.splits[index];
}

/** Starts every stage that has become ready. A stage without tasks finishes immediately. */
export function openStages(job: JobRecord, atMs: number, events: TableEvent[]): void {
  for (const stage of job.stages) {
    if (stage.startedMs !== null || stage.isSkipped || !job.isReady(stage)) continue;
    const skipped = readsOf(stage.stage)
      .map((read) => job.stages[job.placeOf(read).stage]!)
      .find(({ isSkipped }) => isSkipped);
    if (skipped !== undefined) {
      if (!job.isFinished) job.fail(skippedSourceError(skipped.stage), atMs, events);
      return;
    }
    stage.startedMs = atMs;
    cutStage(job, stage, events);
    if (stage.tasks === 0) closeStage(job, stage, atMs, events);
  }
}

/** Fits a stage's tasks to its partitions, now that their sizes are known. */
function cutStage(job: JobRecord, stage: StageTable, events: TableEvent[]): void {
  const division = divisionOf(job, stage);
  if (division === undefined) return;
  stage.cut(division);
  events.push({ type: "stageCut", jobId: job.id, stage: stage.stage.id });
}

/** Skips the remaining rounds of a loop, after the stage `last` has ended it. */
export function skipRounds(job: JobRecord, last: StageTable, events: TableEvent[]): void {
  const ended = new Set([last.stage.id]);
  for (const stage of job.stages) {
    const { id, unless } = stage.stage;
    if (unless === undefined || !ended.has(unless)) continue;
    ended.add(id);
    if (stage.isSkipped) continue;
    stage.isSkipped = true;
    events.push({ type: "stageSkipped", jobId: job.id, stage: id });
  }
}

/**
 * Finishes a stage. Call it when the stage's last task is done, for the first time or after a recomputation.
 */
export function closeStage(job: JobRecord, stage: StageTable, atMs: number, events: TableEvent[]): void {
  const comparable = (): StageTable[] => job.stages.filter((other) => other !== stage && other.isDone);
  const error = errorOfStage(stage, comparable, job.skips.size > 0);
  if (error !== undefined) {
    job.fail(error, atMs, events);
    return;
  }
  for (const warning of warningsOfStage(stage, comparable, job.skips.size > 0)) job.warnings.add(warning);
  stage.finishedMs = atMs;
  if (stage.stage.output.type === "boundaries") {
    const samples = [...stage.keySamples].sort(([a], [b]) => a - b).map(([, sample]) => sample);
    job.stages[stage.stage.output.to]!.boundaries = boundariesOf(samples, job.partitions);
    stage.keySamples.clear();
  }
  events.push({ type: "stageDone", jobId: job.id, stage: stage.stage.id });
  openStages(job, atMs, events);
  if (!job.isFinished && !job.areSinksDone) dropOutputs(job, stage, events);
}

/**
 * Drops the outputs of stages before `done`, so that a loop needs disk space for only a few rounds. It keeps
 * the inputs of future stages and the inputs of those, so a lost output costs only a stage or two. If the job
 * keeps its results after a failure, only rounds of loops are dropped, so that any other step can be
 * previewed and resumed from.
 */
function dropOutputs(job: JobRecord, done: StageTable, events: TableEvent[]): void {
  const before = new Set(job.sourcesOf(done));
  for (const stage of before) {
    if (stage.isDropped) continue;
    for (const source of job.sourcesOf(stage)) before.add(source);
    if (keepMsOf(job.spec) > 0 && !isOfRound(stage)) continue;
    const readers = job.consumersOf(stage);
    if (job.isNeeded(stage) || readers.some((reader) => job.isNeeded(reader))) continue;
    stage.isDropped = true;
    events.push({ type: "outputsDropped", jobId: job.id, stage: stage.stage.id });
  }
}

/** Returns whether a stage may belong to a round of a loop. */
function isOfRound({ stage: { name, round } }: StageTable): boolean {
  return name === undefined || round !== undefined;
}
