/** Warnings about files that can be read or written, but probably not as the job means. */
import type { ReaderSpec } from "@fanfold/job";

/** Reports a doubt about a file, once per kind. */
export type Warn = (kind: string, message: string) => void;

/** The kinds that have been reported in the present job, by reader or writer. */
let warned = new WeakMap<object, Set<string>>();
let presentJob: string | undefined;

/** Call it before each task. A process and its readers outlive a job, and the next job must get its own warnings. */
export function beginWarningsOf(jobId: string): void {
  if (jobId !== presentJob) warned = new WeakMap();
  presentJob = jobId;
}

/**
 * Warns of the first file only of each kind of doubt: others of the same job are mostly written alike. In an executor, what is
 * printed goes to the job's log, and to whoever follows the job.
 */
export function warnOnce(format: Pick<ReaderSpec, "kind">, kind: string, message: string): void {
  if (isFirstWarning(format, kind)) console.warn(`${format.kind}: ${message}`);
}

/** Returns true the first time in a job that it is asked about this owner and kind. */
export function isFirstWarning(owner: object, kind: string): boolean {
  const kinds = warned.get(owner) ?? new Set();
  if (kinds.has(kind)) return false;
  warned.set(owner, kinds.add(kind));
  return true;
}
