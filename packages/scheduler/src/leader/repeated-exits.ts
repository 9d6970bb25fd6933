/**
 * Lets a job's own `maxAttempts` count when a task's process keeps exiting at the same record. A task with few keys always
 * dies at one of them, also if the cause is chance.
 *
 * The table stops early at a repeated record, and every release must replay a log to the same state. So the leader logs the
 * repetitions without their record, which their message still names.
 */
import type { ErrorReport } from "@fanfold/job";
import type { AttemptId } from "../attempt-id.js";
import { recordOf } from "../table/failure-rules.js";
import type { JobRecord } from "../table/job-record.js";

/** Returns the error to log for an exit. That of the last attempt keeps its record, because it becomes the job's error. */
export function loggedExit(error: ErrorReport, job: JobRecord, { stage, task }: AttemptId): ErrorReport {
  const [{ maxAttempts }, table, record] = [job.spec.options, job.stages[stage]!, recordOf(error)];
  if (maxAttempts === undefined || record === undefined) return error;
  const isLast = table.failuresOf(task, "exited") + 1 >= maxAttempts;
  if (isLast || !table.failures.get(task)?.some((known) => known.record === record)) return error;
  const { offset: _offset, key: _key, ...details } = error.details ?? {};
  return { ...error, details };
}
