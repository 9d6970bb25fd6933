/** Converts the operating system's errors to codes that callers can branch on. */
import { FanfoldError, isErrorObject } from "@fanfold/job";
import { diskFullError, isDiskFull } from "@fanfold/records";

function reasonOf(thrown: unknown): string {
  return isErrorObject(thrown) ? thrown.message : String(thrown);
}

function codeOf(thrown: unknown): unknown {
  return (thrown as { code?: unknown } | null)?.code;
}

/**
 * Returns the error for a temporary file that cannot be written: `DISK_FULL` if the disk or quota is full,
 * otherwise `OUTPUT_UNWRITABLE`.
 */
export function writeError(thrown: unknown, path: string): FanfoldError {
  if (thrown instanceof FanfoldError) return thrown;
  if (isDiskFull(thrown)) return diskFullError(path, thrown, "temporary files");
  const message = `cannot write ${path}: ${reasonOf(thrown)}`;
  return new FanfoldError("OUTPUT_UNWRITABLE", message, {
    details: { path, use: "temporary files" },
    cause: thrown,
  });
}

/**
 * Returns the error for a segment file that cannot be opened or read, so that the segment is requested again.
 * If the process or the system has too many open files, it is `LIMIT_EXCEEDED`, because another copy would
 * not help.
 */
export function readError(thrown: unknown, path: string, mapTask?: number): FanfoldError {
  if (thrown instanceof FanfoldError) return thrown;
  const code = codeOf(thrown);
  if (code === "EMFILE" || code === "ENFILE") {
    const message = `too many files are open to read the segment ${path}: ${reasonOf(thrown)}`;
    return new FanfoldError("LIMIT_EXCEEDED", message, { details: { path }, cause: thrown });
  }
  return new FanfoldError("SEGMENT_UNAVAILABLE", `cannot read the segment ${path}: ${reasonOf(thrown)}`, {
    details: { path, ...(mapTask === undefined ? {} : { mapTask }) },
    cause: thrown,
  });
}

/** Returns the error for bytes that differ from those written. */
export function corruptSegment(path: string, offset: number, what: string, mapTask?: number): FanfoldError {
  return new FanfoldError("SEGMENT_CORRUPT", `the segment ${path} is damaged at byte ${offset}: ${what}`, {
    details: { path, offset, ...(mapTask === undefined ? {} : { mapTask }) },
  });
}
