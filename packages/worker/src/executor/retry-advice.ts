/** Decides how often an attempt is retried after an error. */
import type { ErrorReport } from "@fanfold/job";

/** Errors in the input itself. Reading it again gives the same error, unless the disk was at fault. */
const badInput: ReadonlySet<string> = new Set([
  "RECORD_MALFORMED",
  "RECORD_TOO_LARGE",
  "INPUT_ENCODING",
  "INPUT_CORRUPT",
]);

/**
 * Limits an error that is likely to recur to one retry, unless the error already says how to retry. A full
 * disk is such an error only if the retry would use the same disk.
 */
export function judged(report: ErrorReport, isLocal = false): ErrorReport {
  const isSameDisk = isLocal || report.details?.["use"] === "output";
  const isPermanent = badInput.has(report.code) || (report.code === "DISK_FULL" && isSameDisk);
  return isPermanent ? { ...report, details: { retry: "once", ...report.details } } : report;
}

/** An attempt that fails sooner than this is cheap to repeat. */
const cheapAttemptMsMax = 5_000;

/**
 * Allows all retries, instead of one, if user code failed soon after the attempt began. Such an attempt is
 * cheap to repeat, and what the code needs may become available.
 */
export function afterTime(report: ErrorReport, tookMs: number): ErrorReport {
  const isCheap =
    report.code === "USER_CODE_FAILED" && report.details?.["retry"] === "once" && tookMs < cheapAttemptMsMax;
  return isCheap ? { ...report, details: { ...report.details, retry: "atOnce" } } : report;
}

/** Adds advice to the error of a task on another machine, if its code has not found a file by a relative path. */
export function withFileAdvice(report: ErrorReport): ErrorReport {
  const path = /ENOENT: no such file or directory, \w+ '((?![/\\]|\w:)[^'\n]+)'/.exec(report.message)?.[1];
  if (path === undefined || report.message.includes("--file")) return report;
  return { ...report, message: `${report.message}\nTo send ${path} with the job, submit it with --file.` };
}
