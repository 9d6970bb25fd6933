/** Warnings about files that can be read or written, but probably not as the job means. */

import { warnJob } from "@fanfold/job";

/** Reports a doubt about a file, once per kind. */
export type Warn = (kind: string, message: string) => void;

/** The kinds that have been reported in the present attempt, by reader or writer. */
let warned = new WeakMap<object, Set<string>>();

/** Call it before each attempt. A job keeps only the warnings of attempts that win, so each must report its own. */
export function beginWarnings(): void {
  warned = new WeakMap();
}

/**
 * Warns of the first file only of each kind of doubt: others of the same job are mostly written alike.
 */
export function warnOnce(format: { readonly kind: string }, kind: string, message: string): void {
  if (isFirstWarning(format, kind)) warnJob(`${format.kind}: ${message}`, `${format.kind} ${kind}`);
}

/** Returns true the first time in an attempt that it is asked about this owner and kind. */
export function isFirstWarning(owner: object, kind: string): boolean {
  const kinds = warned.get(owner) ?? new Set();
  if (kinds.has(kind)) return false;
  warned.set(owner, kinds.add(kind));
  return true;
}
