/**
 * Chooses how a task's records are processed, from its program, its options and the switches. No other file
 * decides that. Data may force a task from a fast path to its fallback (a value that is not a number, a line
 * that is too long for a kernel), but never the other way. `explain` shows the path.
 */
import { type AnyJob, isIdentity, type Switch, switchedOff } from "@fanfold/job";
import { aggregationOf } from "../aggregate/aggregation.js";
import { type Program, programOfJob, type ReduceProgram } from "../program/program.js";
import type { TaskPath } from "../program/task-path.js";
import { kernelPathOf } from "./map-path.js";

export interface PathOptions {
  readonly skipBadRecords?: number | undefined;
  /** Set if the task only samples keys. */
  readonly sampleRecordsMax?: number | undefined;
}

export function taskPathOf(program: Program, options: PathOptions = {}): TaskPath {
  const off = switchedOff();
  const isOn = (...names: readonly Switch[]): boolean => !names.some((name) => off.includes(name));
  // A task that may skip a record must be able to undo it, so it takes them one at a time.
  const inBulk = (options.skipBadRecords ?? 0) === 0;
  const undoesEffects = !inBulk && program.isStraight?.() !== true;
  const found = program.kind === "map" ? kernelPathOf(program) : undefined;
  const [kernel, obstacle] = typeof found === "object" ? [found] : [undefined, found];
  const fastest = program.kind === "reduce" ? reducePathOf(program) : "nothing";
  const isSlowed = !inBulk && (kernel !== undefined || fastest === "numbers" || fastest === "undecoded");
  const mayReduce = fastest === "numbers" ? isOn("kernels", "hash-reduce") : isOn("undecoded-pairs");
  const hasNumberTable = isOn("number-table");
  const mayMap =
    inBulk &&
    isOn("kernel-map") &&
    (hasNumberTable || kernel?.kind === "pairs" || kernel?.kind === "fixedRecords");
  const inColumns =
    inBulk && !leavesOutRows(program, options) && isOn("generated-code", "column-loops", "decoded-columns");
  return {
    map: (mayMap ? kernel : undefined) ?? { kind: "records", isNumbered: isOn("numbered-words") },
    hasColumnLoops: !undoesEffects && isOn("generated-code", "column-loops"),
    reduce: fastest === "nothing" || (inBulk && mayReduce) ? fastest : "groups",
    hashesSums: isOn("hash-reduce"),
    decode: inColumns ? "columns" : "objects",
    encodesDirectly: !undoesEffects && isOn("direct-encoding"),
    hasNumberTable,
    writesColumns: isOn("column-output"),
    obstacle: isSlowed ? "skipping" : obstacle,
  };
}

/** Returns how both the map tasks and the reduce tasks of a job process their records. */
export function recordPathOf(job: AnyJob, options: PathOptions = {}): TaskPath {
  const maps = taskPathOf(programOfJob(job, "map"), options);
  const { reduce, obstacle = maps.obstacle } = taskPathOf(programOfJob(job, "reduce"), options);
  return { ...maps, reduce, obstacle };
}

/** A task that samples groups or stored rows decodes only some of them. */
function leavesOutRows(program: Program, { sampleRecordsMax }: PathOptions): boolean {
  if (sampleRecordsMax === undefined || program.kind === "map") return false;
  return program.isStored === true || program.shuffle.reduce !== undefined;
}

function reducePathOf({ shuffle, outputs }: ReduceProgram): TaskPath["reduce"] {
  const { reduce, groupBy } = shuffle;
  if (reduce === undefined) return outputs.main === undefined ? "groups" : "nothing";
  if (groupBy !== undefined) return "groups";
  const takesBytes = outputs.main?.kind === "textLines" || outputs.main?.kind === "fixedRecords";
  if (isIdentity(reduce)) return takesBytes ? "undecoded" : "groups";
  return aggregationOf(shuffle).hashed() === undefined ? "groups" : "numbers";
}
