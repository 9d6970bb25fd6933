import { warnJob } from "@fanfold/job";

const codes = {
  // A column whose type is coarser than its values is meant to round or cut them.
  rounded: "DATA_UNUSUAL",
  time: "DATA_UNUSUAL",
  trimmed: "DATA_UNUSUAL",
  unsafe: "PRECISION_LOST",
  zone: "DATE_AMBIGUOUS",
  order: "DATE_AMBIGUOUS",
  number: "DATE_AMBIGUOUS",
  bytes: "VALUE_CHANGED",
  text: "VALUE_CHANGED",
  escapes: "VALUE_CHANGED",
  string: "VALUE_CHANGED",
  bounds: "VALUE_CHANGED",
} as const;

/**
 * Warns that a value changes when it is read or written. `kind` identifies the change, and `what` completes a
 * message that starts with "the column NAME".
 */
export type Warn = (kind: keyof typeof codes, what: string) => void;

/** Returns a function that gives one warning for each kind of change. */
export function columnWarnings(owner: string, column: string): Warn {
  const printed = new Set<string>();
  return (kind, what) => {
    if (printed.has(kind)) return;
    printed.add(kind);
    warnJob({
      code: codes[kind],
      text: `${owner}: the column ${column} ${what}`,
      topic: `${owner} ${column} ${kind}`,
    });
  };
}
