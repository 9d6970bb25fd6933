/**
 * Lets `withFields` add its fields to the row that an earlier step has just made. With a copy in each step, a chain
 * would take quadratic time.
 */
import { isLiteral, isSwitchedOff, notePath } from "@fanfold/job";
import { onlyReadsFields } from "@fanfold/planner";
import type { Operator } from "./row-code.js";

/** Whether a row that no other code has is still such a row after these functions have seen it. */
export function staysOwn(functions: readonly ((...given: never) => unknown)[]): boolean {
  return !isSwitchedOff("own-rows") && functions.every(onlyReadsFields);
}

/** Returns the function with which a step passes on the rows that it has made. */
export function newRowsTo({ push, pushOwn }: Operator): Operator["push"] {
  if (pushOwn === undefined) return push;
  let isNoted = false;
  return (row) => {
    // The copy of a class instance has lost names, which each step must adapt.
    if (!isLiteral(row as object)) return push(row);
    if (!isNoted) notePath("own-rows");
    isNoted = true;
    pushOwn(row);
  };
}
