/** Divides a task that reads a combined split into its parts, and adds up their results. */
import { join } from "node:path";
import {
  type AttemptProgress,
  canCombineParts,
  LateCall,
  nameAttempt,
  type SegmentSummary,
  type TaskOutcome,
} from "@fanfold/dataflow";
import { FanfoldError, inputBytesOf, WarningList } from "@fanfold/job";
import { partsOfSplit } from "@fanfold/tables";
import { digestOf } from "../tracking/value-graph.js";
import type { TaskKey } from "./miss-reasons.js";
import type { ObservedJob } from "./observed-job.js";
import type { KeyedTask } from "./task-key.js";
import type { TaskFolders } from "./task-results.js";

export interface IncrementalTask extends KeyedTask, TaskFolders {
  readonly attempt: number;
}

/**
 * Returns one task for each part of a combined split. The list is empty for an ordinary split. It is also empty if a
 * resumed job has other code or skips records, so that the parts' results can no longer be merged.
 */
export function partsOf<T extends IncrementalTask>(job: ObservedJob, task: T): readonly T[] {
  const { inputs, workDir, options } = task;
  if (inputs.split?.parts === undefined || options.skipBadRecords || options.skipBadFiles) return [];
  if (!canCombineParts(job.code.compiled, inputs.stage)) return [];
  const parts = partsOfSplit(inputs.split);
  return parts.map(({ index, split }) => ({
    ...task,
    index,
    inputs: { ...inputs, split },
    workDir: parts.length === 1 ? workDir : join(workDir, `part-${index}`),
  }));
}

/** Returns the cache key of a whole task; `undefined` if one of its parts cannot be cached. */
export function keyOfParts(keys: readonly TaskKey[]): string | undefined {
  if (keys.some(({ whyUncached }) => whyUncached !== undefined)) return undefined;
  return digestOf("parts", ...keys.map(({ key }) => key));
}

/** Returns the progress of a whole task, given the outcomes of its finished parts and the progress of the next one. */
export function progressAfter(
  { inputs }: IncrementalTask,
  done: readonly TaskOutcome[],
  progress: Omit<AttemptProgress, "bytesTotal"> = { recordsIn: 0, bytesIn: 0, recordsOut: 0 },
): AttemptProgress {
  const { recordsIn = 0, bytesIn = 0, pairsEmitted = 0 } = totalsOf(done.map(({ metrics }) => metrics));
  return {
    recordsIn: recordsIn + progress.recordsIn,
    bytesIn: bytesIn + progress.bytesIn,
    bytesTotal: inputBytesOf(inputs.split!),
    recordsOut: pairsEmitted + progress.recordsOut,
  };
}

/** Returns the outcome of a whole task, whose segment combines those of its parts. @throws `USAGE` */
export function outcomeOfParts(parts: readonly TaskOutcome[], segment: SegmentSummary): TaskOutcome {
  if (parts.some(({ outputs }) => outputs.length > 0))
    throw new FanfoldError(
      "USAGE",
      "A step of a pipeline cannot use context.output(). Return the rows from plan() instead.",
    );
  const observed = totalsOf(parts.map((part) => part.observed ?? {}));
  const warnings = new WarningList(parts.flatMap((part) => part.warnings ?? [])).stored;
  return {
    segment,
    outputs: [],
    counters: totalsOf(parts.map(({ counters }) => counters)),
    metrics: {
      ...totalsOf(parts.map(({ metrics }) => metrics)),
      recordsOut: segment.records,
      bytesOut: segment.bytes,
    },
    ...(Object.keys(observed).length > 0 && { observed }),
    ...(warnings.length > 0 && { warnings }),
  };
}

/** Makes the error of a part name its task, which is what the scheduler and `fanfold replay` know. */
export function errorOfTask(error: unknown, { index, attempt }: IncrementalTask): unknown {
  return error instanceof LateCall ? error : nameAttempt(error, { stage: "map", taskIndex: index, attempt });
}

/** Adds up numbers by name. */
export function totalsOf(all: readonly Readonly<Record<string, number>>[]): Readonly<Record<string, number>> {
  const totals = new Map<string, number>();
  for (const [name, count] of all.flatMap((each) => Object.entries(each)))
    totals.set(name, (totals.get(name) ?? 0) + count);
  return Object.fromEntries(totals);
}
