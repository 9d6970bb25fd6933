/** The names of the files that an attempt writes besides its outputs. Publication recognizes them by these names. */
import { isUnprefixedTwin } from "./upgrade-twins.js";

/** The name of the output for bad records. A user's output cannot begin with `_`. */
export const skippedOutputName = "_skipped";

/** The name of the file that holds a copy of a job's main output as typed records. */
export const recordsName = "_records";

/** Returns the name of the file that holds a copy of a pipeline's output as typed records. */
export function recordsOf(output: string): string {
  return `${recordsName}.${output}`;
}

/**
 * If the file is the typed copy of an output, returns that output's name, which is `records` for a job's main
 * output; otherwise `undefined`.
 */
export function twinOf({ name, path }: { readonly name: string; readonly path: string }): string | undefined {
  if (name === recordsName || isUnprefixedTwin(name, path)) return "records";
  return name.startsWith(`${recordsName}.`) ? name.slice(recordsName.length + 1) : undefined;
}

export const placeholderPrefix = "_empty.";

/**
 * Returns the name of the output for which this file is a placeholder; `undefined` for any other file. A
 * placeholder has no rows, and is published only if its output has no other file.
 */
export function placeholderOf({ name }: { readonly name: string }): string | undefined {
  return name.startsWith(placeholderPrefix) ? name.slice(placeholderPrefix.length) : undefined;
}
