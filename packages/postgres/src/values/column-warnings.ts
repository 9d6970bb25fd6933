import { warnJob } from "@fanfold/job";

/**
 * Warns that a value changes when it is read or written. `kind` identifies the change, and `what` completes a
 * message that starts with "the column NAME".
 */
export type Warn = (kind: string, what: string) => void;

/** Returns a function that gives one warning for each kind of change. */
export function columnWarnings(owner: string, column: string): Warn {
  const printed = new Set<string>();
  return (kind, what) => {
    if (printed.has(kind)) return;
    printed.add(kind);
    warnJob(`${owner}: the column ${column} ${what}`, `${owner} ${column} ${kind}`);
  };
}
