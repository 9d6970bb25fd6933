/**
 * The names of all optimizations. `FANFOLD_OFF=top-n,kernels` turns some off. The rows of a result are the
 * same either way: the random tests draw from this list, and `pnpm bench switches` prints what each one gains.
 */
import { FanfoldError } from "./errors/fanfold-error.js";

export const switches = [
  "kernels",
  "generated-code",
  "analysis",
  "split-distinct",
  "combine-partitions",
  // The planner's rules.
  "partial-aggregation",
  "keep-partitions",
  "reduce-in-join",
  "top-n",
  "broadcast-join",
  "split-partitions",
  "prune-fields",
  "parse-late",
  "skip-data",
  // The paths of a task.
  "kernel-map",
  "number-table",
  "numbered-words",
  "hash-reduce",
  "undecoded-pairs",
  "column-loops",
  "compared-times",
  "decoded-columns",
  "direct-encoding",
  "dictionary-memo",
  "column-output",
  "top-bound",
  "nested-columns",
  "shared-matches",
  "memory-segments",
  "handed-spills",
  "own-rows",
  "held-rows",
  // The readers.
  "json-paths",
  "parquet-paths",
  "recalled-texts",
  "text-bytes",
  // The stores.
  "read-ahead",
  "group-objects",
  "object-cache",
  "folder-listing",
  "listing-reuse",
] as const;

export type Switch = (typeof switches)[number];

const holder = globalThis as { process?: { env: Readonly<Record<string, string | undefined>> } };

/** Returns the switches that are off. @throws `USAGE` for an unknown name */
export function switchedOff(): readonly string[] {
  const { FANFOLD_OFF = "" } = holder.process?.env ?? {};
  const names = FANFOLD_OFF === "" ? [] : FANFOLD_OFF.split(/[\s,]+/).filter((name) => name !== "");
  const unknown = names.find((name) => !switches.includes(name as Switch));
  if (unknown !== undefined)
    throw new FanfoldError(
      "USAGE",
      `FANFOLD_OFF has the unknown name "${unknown}". The names are: ${switches.join(", ")}.`,
    );
  return names;
}

export function isSwitchedOff(name: Switch): boolean {
  return switchedOff().includes(name);
}

let taken: Set<Switch> | undefined;

/** Collects the optimizations that this process takes from now on, so that `pnpm sweep` knows what it has tested. */
export function watchPaths(into: Set<Switch> | undefined): void {
  taken = into;
}

/** Call it where an optimization has passed all its conditions: once per plan, task or batch, and not per row. */
export function notePath(name: Switch): void {
  taken?.add(name);
}
