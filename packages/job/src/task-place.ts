/**
 * Maps the tasks of a stage to its partitions. `pieces` has a number for each partition: how many tasks read it,
 * or 0 if the task of the partition before it reads it too. It is `undefined` if each partition has one task.
 *
 * A stage's program runs once for each piece and each whole partition. These *parts* are numbered in row order. A part's
 * result does not depend on whether it shares its task with others. In a *coalesced* stage, the partitions of a task are
 * merged by key instead, and each task is one part.
 */
import type { PartitionPiece, Stage } from "./plan.js";

/** The parts that one task runs, by number. */
export interface TaskParts {
  readonly first: number;
  readonly count: number;
}

export interface TaskPlace {
  /** The first partition that the task reads. */
  readonly partition: number;
  /** Set if the partition is split among several tasks. */
  readonly piece?: PartitionPiece;
  /** Set if any task of the stage has several parts. Otherwise a part has the number of its task. */
  readonly parts?: TaskParts;
  /** Set in a coalesced stage: the number of partitions that the task merges, and its number among the coalesced ones. */
  readonly coalesced?: { readonly count: number; readonly index: number };
}

/** How the partitions of a stage are divided among its tasks. */
export interface StageDivision {
  readonly pieces?: readonly number[] | undefined;
  readonly isCoalesced?: boolean | undefined;
}

export function cutOf({ cut, cutIntoFiles }: Stage): PartitionPiece["by"] | undefined {
  return cut ?? cutIntoFiles;
}

export function taskPlace(stage: Stage, task: number, { pieces, isCoalesced }: StageDivision): TaskPlace {
  if (pieces === undefined) return { partition: task };
  let [partition, index, first] = [0, task, task];
  for (; index >= (pieces[partition] ?? Number.POSITIVE_INFINITY); partition += 1) {
    index -= pieces[partition]!;
    if (pieces[partition] === 0) first += 1;
  }
  let count = 1;
  while (pieces[partition + count] === 0) count += 1;
  const of = pieces[partition] ?? 1;
  return {
    partition,
    ...(of > 1 && { piece: { index, of, by: cutOf(stage) ?? "keys" } }),
    ...(isCoalesced
      ? { coalesced: { count, index: partition - (first - task) } }
      : pieces.includes(0) && { parts: { first, count } }),
  };
}

/** Returns `undefined` if each partition has one task. */
export function partCount({ pieces, isCoalesced }: StageDivision): number | undefined {
  return pieces?.reduce((sum, count) => sum + Math.max(isCoalesced ? 0 : 1, count), 0);
}
