/**
 * Merges the segments of several parts of a task into one. In that of a combined split, each key has one partial result. Incremental runs
 * cache such segments, so that a change to one file does not merge the groups of all files again.
 */

import { join } from "node:path";
import type { AnyJob } from "@fanfold/job";
import { usesParameter } from "@fanfold/planner";
import { returnKernel, takeKernel } from "@fanfold/records";
import { aggregationOf } from "../aggregate/aggregation.js";
import type { RunCombiner } from "../aggregate/combine-groups.js";
import { type AttemptProgress, type AttemptSettings, budgetOf } from "../attempt-settings.js";
import { Pace } from "../pace.js";
import type { Program } from "../program/program.js";
import { BlockGatherer } from "../segment/block-gatherer.js";
import { segmentFileName } from "../segment/segment-format.js";
import { readSegmentIndex } from "../segment/segment-index.js";
import { type SegmentSummary, SegmentWriter } from "../segment/segment-writer.js";
import { SpilledRuns } from "../shuffle/spilled-runs.js";
import type { Compiled, StageOfTask } from "../stage/compile.js";
import type { AttemptOptions, Partitioning } from "../task/attempt-options.js";
import { type CompressionOptions, compressionOf } from "../task/shuffle-compression.js";

/**
 * Whether the segments of a stage's tasks can be merged without any effect on the job's result. The tasks must write
 * one shuffle and no files, and the shuffle must hold counts, sums, means, minima or maxima, which are exact.
 */
export function canCombineParts(compiled: Compiled, stage: StageOfTask): boolean {
  if (stage.kind !== "map" || jobsOf(compiled, stage).some(mayWriteFiles)) return false;
  const program = compiled.programOf(stage);
  return program.outputs.rows.length === 0 && combinerOf(program) !== undefined;
}

/** Returns the jobs whose `map` a stage calls. */
function jobsOf({ job, pipeline }: Compiled, { steps }: StageOfTask): readonly AnyJob[] {
  if (job !== undefined) return [job];
  return steps!.exchanges.flatMap(({ by = -1 }) => {
    const step = pipeline!.steps[by];
    return step?.type === "through" ? [step.job] : [];
  });
}

/** A job's functions can open named outputs through their context, also undeclared ones. */
function mayWriteFiles({ map, setup, teardown }: AnyJob): boolean {
  return (setup ?? teardown) !== undefined || usesParameter(map, 2);
}

function combinerOf({ exchanges: [shuffle, ...others] }: Program): RunCombiner | undefined {
  if (shuffle === undefined || others.length > 0 || shuffle.limit !== undefined) return undefined;
  return aggregationOf(shuffle).hiddenCombiner();
}

/**
 * Writes the file `segment` in the work folder, and removes the given segments. The stage must pass
 * `canCombineParts`.
 *
 * @param progress is reported meanwhile, to show that the attempt is alive
 * @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE`, `DISK_FULL`, `OUTPUT_UNWRITABLE`
 */
export function combineParts(
  paths: readonly string[],
  options: AttemptOptions & Partial<Partitioning>,
  progress: AttemptProgress,
): Promise<SegmentSummary> {
  return mergeSegments(paths, options, progress, combinerOf(options.program));
}

/** Like `combineParts`, for any stage. Without a combiner, all pairs stay, and those of a key keep the order of `paths`. */
export async function mergeSegments(
  paths: readonly string[],
  options: AttemptSettings & CompressionOptions,
  progress: AttemptProgress,
  combiner?: RunCombiner,
): Promise<SegmentSummary> {
  const { workDir } = options;
  const { partitions } = readSegmentIndex(paths[0]!);
  const kernel = takeKernel();
  const gatherer = kernel && new BlockGatherer(kernel);
  const memoryBytes = budgetOf(options).reserve("merge", 1 / 2).bytes;
  const runs = new SpilledRuns({ partitions, memoryBytes, workDir, gatherer });
  let writer: SegmentWriter | undefined;
  try {
    for (const path of paths) runs.adopt(path);
    writer = new SegmentWriter(join(workDir, segmentFileName), {
      partitions,
      compression: compressionOf(options, runs.bytes),
      isDigested: true,
      gatherer,
    });
    await runs.mergeTo(writer, combiner, kernel, new Pace(options, () => progress));
    return writer.finish();
  } catch (thrown) {
    writer?.abort();
    throw thrown;
  } finally {
    runs.remove();
    if (kernel !== undefined) returnKernel(kernel);
  }
}
