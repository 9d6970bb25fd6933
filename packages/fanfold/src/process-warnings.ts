/** Prints warnings in the calling process. */
import { checkWarnings, isIgnored, type Warning, type WarningOptions } from "@fanfold/job";

const told = new Set<string>();
/** How many of the latest warnings are remembered. */
const toldMax = 1_000;

export function wasWarned(text: string): boolean {
  return told.has(text);
}

/** Prints the warnings that are not ignored, once per process. @throws `DOUBTFUL_RESULT` */
export function warnCaller(warnings: readonly Warning[], options: WarningOptions): void {
  checkWarnings(warnings, options);
  for (const warning of warnings) if (!isIgnored(warning.code, options)) warnOnce(warning);
}

/** Prints a warning once per process, because a program may run thousands of jobs. */
export function warnOnce(warning: Warning): void {
  if (!told.delete(warning.text)) printWarning(warning);
  if (told.add(warning.text).size > toldMax) told.delete(told.values().next().value!);
}

export function printWarning({ code, text }: Warning): void {
  process.emitWarning(text, { type: "FanfoldWarning", code });
}
