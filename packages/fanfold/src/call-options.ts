/**
 * Checks the option names of the public functions at run time. The compiler cannot do that for plain
 * JavaScript, or for objects that are built dynamically.
 */
import type { AnyOptionNames } from "@fanfold/job";
import { checkOptions } from "@fanfold/job";

/** Throws for misspelled options of a call, and warns about other unknown properties. @throws `USAGE` */
export function checkCall(call: string, given: object, names: AnyOptionNames): void {
  checkOptions(call, given, names, "USAGE").forEach(warnOnce);
}

const told = new Set<string>();
/** How many of the latest warnings are remembered. */
const toldMax = 1_000;

export function wasWarned(text: string): boolean {
  return told.has(text);
}

/** Prints a warning once per process, because a program may run thousands of jobs. */
export function warnOnce(text: string): void {
  if (!told.delete(text)) printWarning(text);
  if (told.add(text).size > toldMax) told.delete(told.values().next().value!);
}

export function printWarning(text: string): void {
  process.emitWarning(text, "FanfoldWarning");
}
