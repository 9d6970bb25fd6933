/** Warnings about files that can be read or written, but probably not as the job intends. */

import { type Warning, warnJob } from "@fanfold/job";

/** The kinds that have been reported in the present attempt, by reader or writer. */
let warned = new WeakMap<object, Set<string>>();

/**
 * Resets the reported warnings. Call it before each attempt: a job keeps only the warnings of winning attempts, so
 * each attempt must report its own.
 */
export function beginWarnings(): void {
  warned = new WeakMap();
}

/**
 * Reports each topic only for the first file, since a job's other files are usually written the
 * same way.
 */
export function warnOnce(format: { readonly kind: string }, { code, text, topic = code }: Warning): void {
  if (isFirstWarning(format, `${code} ${topic}`))
    warnJob({ code, text: `${format.kind}: ${text}`, topic: `${format.kind} ${topic}` });
}

/** Returns true the first time in an attempt that it is asked about this owner and kind. */
export function isFirstWarning(owner: object, kind: string): boolean {
  const kinds = warned.get(owner) ?? new Set();
  if (kinds.has(kind)) return false;
  warned.set(owner, kinds.add(kind));
  return true;
}
