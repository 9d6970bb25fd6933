/**
 * Adds a job's input size to the error of a full disk. The output size is unknown until a task has finished.
 */
import { type ErrorReport, inputBytesOf } from "@fanfold/job";
import type { JobRecord } from "../table/job-record.js";

/**
 * Adds the job's input size to a `DISK_FULL` error as `inputBytes`, unless the input is compressed. The size
 * is logged with the error, because the splits are dropped when the job ends.
 */
export function withInputSize(error: ErrorReport, { splits }: JobRecord): ErrorReport {
  if (error.code !== "DISK_FULL") return error;
  const ranges = splits.flatMap((split) => split.ranges);
  if (ranges.some(({ path }) => /\.gz$/i.test(path))) return error;
  const inputBytes = splits.reduce((bytes, split) => bytes + inputBytesOf(split), 0);
  return { ...error, details: { ...error.details, inputBytes } };
}
