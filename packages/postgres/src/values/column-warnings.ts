import { warnJob } from "@fanfold/job";

/** Reports a value that changes on its way to or from a column. `kind` names the change, and `what` follows "the column NAME". */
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
