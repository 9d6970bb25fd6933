/**
 * Decides which partitions of a stage are split among several tasks: those that are much larger than the
 * others. The decision is made once, when the stage's inputs are complete and none of its tasks has started.
 * The partition sizes are in the log, so every replica decides the same.
 */
import { readsOf, type Stage, type StageRead, taskPlace } from "@fanfold/job";
import { cutShare, pieceBytesMin } from "../limits.js";
import type { JobRecord } from "./job-record.js";
import { foldersOf } from "./participants.js";
import type { StageTable } from "./stage-table.js";

/** Returns a stage's shuffle inputs, without its side values. */
export function shuffledReads(stage: Stage): readonly StageRead[] {
  return readsOf(stage).slice(stage.values?.length ?? 0);
}

/** Returns the number of tasks for each partition; `undefined` if none is split. */
export function piecesOf(job: JobRecord, { stage }: StageTable): readonly number[] | undefined {
  const isWritten = (stage.steps?.outputs.length ?? 0) > 0;
  // The pieces of a file are concatenated when it is published, which an object store cannot do.
  if (stage.cut === undefined || (isWritten && foldersOf(job.spec).some(isObject))) return undefined;
  const bytes = partitionBytes(job, stage);
  const mean = bytes.reduce((sum, own) => sum + own, 0) / Math.max(1, job.partitions);
  const wanted = Math.max(mean, pieceBytesMin);
  const pieces = Array.from(bytes, (own) => (own > cutShare * wanted ? Math.ceil(own / wanted) : 1));
  return pieces.some((count) => count > 1) ? pieces : undefined;
}

/**
 * Returns the estimated input bytes of each task. They are known only if the stage's partitions can be split.
 */
export function taskBytes(job: JobRecord, { stage, tasks, pieces }: StageTable): Float64Array {
  const bytes = partitionBytes(job, stage);
  return Float64Array.from({ length: tasks }, (_, task) => {
    const { partition, piece } = taskPlace(stage, task, pieces);
    return bytes[partition]! / (piece?.of ?? 1);
  });
}

function partitionBytes(job: JobRecord, stage: Stage): Float64Array {
  const bytes = new Float64Array(job.partitions);
  for (const read of shuffledReads(stage)) {
    const { sizes } = job.stages[job.placeOf(read).stage]!;
    sizes?.list(job.partitions).forEach((own, partition) => {
      bytes[partition]! += own;
    });
  }
  return bytes;
}

function isObject(folder: string): boolean {
  return folder.includes("://");
}
