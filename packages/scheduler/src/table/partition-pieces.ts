/**
 * Fits the tasks of a stage to its data: a partition that is much larger than the others is split among several tasks, and
 * neighbouring ones with little or nothing share a task. The decision is made once, when the stage's inputs are complete and none of its
 * tasks has started. The partition sizes are in the log, so every replica decides the same.
 */
import { cutOf, readsOf, type Stage, type StageRead, segmentPartitions, taskPlace } from "@fanfold/job";
import { coalescedBytesMax, combinedBytesMax, combining, cutShare, pieceBytesMin } from "../limits.js";
import type { JobRecord } from "./job-record.js";
import { foldersOf } from "./participants.js";
import type { Division, StageTable } from "./stage-table.js";

/** Returns a stage's shuffle inputs, without its side values. */
export function shuffledReads(stage: Stage): readonly StageRead[] {
  return readsOf(stage).slice(stage.values?.length ?? 0);
}

/** Whether the stage's tasks depend on the sizes of its partitions. */
export function followsSizes(stage: Stage): boolean {
  return (cutOf(stage) ?? stage.combines) !== undefined;
}

/** Returns `undefined` if each partition has one task. */
export function divisionOf(job: JobRecord, { stage }: StageTable): Division | undefined {
  if (!followsSizes(stage) && !mayCoalesce(job, stage)) return undefined;
  const isWritten = (stage.steps?.outputs.length ?? 0) > 0;
  // A user who names the number of partitions gets that many files.
  const hasPieceFiles = stage.cutIntoFiles !== undefined && job.spec.options.reducers === undefined;
  // The pieces of a file are concatenated when it is published, which an object store cannot do.
  const canJoin = stage.cut !== undefined && !(isWritten && foldersOf(job.spec).some(isObject));
  const bytes = partitionBytes(job, stage);
  const split = hasPieceFiles || canJoin ? splitLarge(bytes) : Array.from(bytes, () => 1);
  const span = coalescedSpan(job, stage);
  const isCoalesced = span > 1;
  let pieces = split;
  if (isCoalesced) pieces = coalesce(split, span);
  else if (mayCombine(job, stage)) pieces = combineSmall(split, bytes, stage.combines === "small");
  return pieces.every((count) => count === 1) ? undefined : { pieces, hasPieceFiles, isCoalesced };
}

/** Whether the stage's tasks may merge partitions. None of them can then start before its input is complete. */
export function mayCoalesce({ coalescesUpTo, spec }: JobRecord, { coalesces }: Stage): boolean {
  const { reducers, incremental } = spec.options;
  return coalesces === true && coalescesUpTo !== undefined && reducers === undefined && !incremental;
}

/** Returns how many partitions each task merges. Their mean size decides, since not every stage reports each size. */
function coalescedSpan(job: JobRecord, stage: Stage): number {
  if (!mayCoalesce(job, stage)) return 1;
  const sources = [...new Set(sourcesOf(job, stage))];
  const bytes = sources.reduce((sum, { metrics }) => sum + (metrics.get("bytesOut") ?? 0), 0);
  const wanted = Math.min(coalescedBytesMax, job.spec.options.memoryBytes / 4);
  return Math.min(job.coalescesUpTo!, Math.floor((wanted * job.partitions) / Math.max(1, bytes)));
}

function coalesce(pieces: readonly number[], span: number): readonly number[] {
  let room = 0;
  return pieces.map((count) => {
    const joins = count === 1 && room > 0;
    if (joins) room -= 1;
    else room = count === 1 ? span - 1 : 0;
    return joins ? 0 : count;
  });
}

function splitLarge(bytes: Float64Array): readonly number[] {
  const mean = bytes.reduce((sum, own) => sum + own, 0) / Math.max(1, bytes.length);
  const wanted = Math.max(mean, pieceBytesMin);
  return Array.from(bytes, (own) => (own > cutShare * wanted ? Math.ceil(own / wanted) : 1));
}

function mayCombine(job: JobRecord, stage: Stage): boolean {
  const { reducers, incremental, skipBadRecords } = job.spec.options;
  // The cache, and the search for a row that ends its process, both work with one partition per task.
  if (stage.combines === undefined || reducers !== undefined || incremental || skipBadRecords) return false;
  // A segment with several shuffles reports no sizes, which must not be taken for no rows.
  return sourcesOf(job, stage).every(
    (source) =>
      source.sizes !== undefined && segmentPartitions(source.stage, job.partitions) === job.partitions,
  );
}

/** Unless `joinsSmall`, a task gets at most one partition that has rows. */
function combineSmall(
  pieces: readonly number[],
  bytes: Float64Array,
  joinsSmall: boolean,
): readonly number[] {
  const most = Math.min(combining.partitionsMax, Math.ceil(pieces.length / combining.tasksMin));
  let task: { partitions: number; bytes: number } | undefined;
  return pieces.map((count, partition) => {
    const own = bytes[partition]!;
    if (count === 1 && task !== undefined && task.partitions < most) {
      const fits = own === 0 || task.bytes === 0 || (joinsSmall && task.bytes + own <= combinedBytesMax);
      task = fits
        ? { partitions: task.partitions + 1, bytes: task.bytes + own }
        : { partitions: 1, bytes: own };
      return fits ? 0 : 1;
    }
    task = count === 1 ? { partitions: 1, bytes: own } : undefined;
    return count;
  });
}

/** Returns the estimated input bytes of each task. They are known only if the stage `followsSizes`. */
export function taskBytes(job: JobRecord, table: StageTable): Float64Array {
  const { stage, tasks } = table;
  const bytes = partitionBytes(job, stage);
  return Float64Array.from({ length: tasks }, (_, task) => {
    const { partition, piece, parts, coalesced } = taskPlace(stage, task, table);
    const own = bytes.subarray(partition, partition + ((parts ?? coalesced)?.count ?? 1));
    return own.reduce((sum, each) => sum + each, 0) / (piece?.of ?? 1);
  });
}

function sourcesOf(job: JobRecord, stage: Stage): readonly StageTable[] {
  return shuffledReads(stage).map((read) => job.stages[job.placeOf(read).stage]!);
}

function partitionBytes(job: JobRecord, stage: Stage): Float64Array {
  const bytes = new Float64Array(job.partitions);
  for (const { sizes } of sourcesOf(job, stage))
    sizes?.list(job.partitions).forEach((own, partition) => {
      bytes[partition]! += own;
    });
  return bytes;
}

function isObject(folder: string): boolean {
  return folder.includes("://");
}
