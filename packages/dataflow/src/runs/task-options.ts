/** Builds the options of one task from its program and its inputs. */

import type { PartitionPiece, Split } from "@fanfold/job";
import { type ColumnNeeds, codeOf, columnNeeds, columnNeedsOfJob } from "@fanfold/planner";
import type { AttemptSettings } from "../attempt-settings.js";
import { budgetOf } from "../attempt-settings.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import type { Compiled, StageOfTask } from "../stage/compile.js";
import type { Partitioning } from "../task/attempt-options.js";
import type { TaskOptions } from "./run-task.js";
import { startWarnings } from "./start-warnings.js";

/** A task's inputs from the plan and from earlier stages. */
export interface TaskInputs extends Partitioning {
  readonly stage: StageOfTask;
  /**
   * One list of segments per side value of the stage, followed by one per shuffle that the task reads. A join
   * reads two shuffles.
   */
  readonly segments: readonly (readonly SegmentSlice[])[];
  readonly split?: Split | undefined;
  readonly partition?: number | undefined;
  readonly piece?: PartitionPiece | undefined;
  readonly sampleRecordsMax?: number | undefined;
  /** Set if the scheduler can switch the job to a plan without broadcast joins. */
  readonly canFallBack?: boolean | undefined;
}

export function taskOptionsOf(
  compiled: Compiled,
  settings: AttemptSettings,
  inputs: TaskInputs,
): TaskOptions {
  const { stage, tasks = 1, split = { ranges: [] }, partition = 0, piece, sampleRecordsMax } = inputs;
  const { partitions, boundaries, compression, canFallBack } = inputs;
  const values = inputs.segments.slice(0, stage.values?.length ?? 0);
  const valueBytesMax = budgetOf(settings).limitOf("sideValue");
  const given = { values, valueBytesMax, canFallBack, task: settings.taskIndex, tasks };
  const program = compiled.programOf(stage, given);
  const sampled = sampleRecordsMax === undefined ? {} : { sampleRecordsMax };
  const { input } = stage;
  const options = {
    ...settings,
    ...sampled,
    partitions,
    boundaries,
    compression,
    tasks: inputs.tasks,
    startWarnings: startWarnings(settings),
    columnNeeds: input?.type === "splits" || compiled.job ? needsOf(compiled, input) : undefined,
  };
  if (program.kind === "map") return { ...options, program, split };
  const sides = inputs.segments.slice(values.length);
  if (program.join !== undefined)
    return { ...options, program, partition, piece, segments: sides[0]!, others: sides[1] };
  return { ...options, program, partition, piece, segments: inTurn(sides) };
}

/** Concatenates the segments of several shuffles, and renumbers their `order` to match that sequence. */
function inTurn(sides: TaskInputs["segments"]): readonly SegmentSlice[] {
  let first = 0;
  return sides.flatMap((slices) => {
    const own = slices.map((slice) => ({ ...slice, order: first + slice.order, mapTask: slice.order }));
    first = own.reduce((most, { order }) => Math.max(most, order + 1), first);
    return own;
  });
}

function needsOf({ pipeline, job }: Compiled, input: TaskInputs["stage"]["input"]): ColumnNeeds {
  if (pipeline !== undefined) return columnNeeds(pipeline, (input?.type === "splits" && input.source) || 0);
  return columnNeedsOfJob(() => codeOf(job!).usesOf(job!.map));
}
