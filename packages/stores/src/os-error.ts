/**
 * Converts operating-system errors into `FanfoldError`s, with a suitable code and the system's own reason.
 */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { type ErrorCode, FanfoldError, isErrorObject } from "@fanfold/job";
import { type DiskUse, diskFullError, isDiskFull } from "@fanfold/records";

/** The `code` of a Node system error, such as `ENOENT`. */
export function osCodeOf(error: unknown): string | undefined {
  const code = isErrorObject(error) && "code" in error ? error.code : undefined;
  return typeof code === "string" ? code : undefined;
}

/**
 * Returns the system's reason without the call and path that Node appends, as in
 * `ENOENT: no such file or directory`.
 */
export function osReasonOf(error: unknown): string {
  if (!isErrorObject(error)) return String(error);
  return error.message.replace(/, [a-z]+( '.*)?$/s, "");
}

/** Converts an error that occurred while reading an input. */
export function inputError(path: string, error: unknown): FanfoldError {
  if (error instanceof FanfoldError) return error;
  const osCode = osCodeOf(error);
  const isMissing = osCode === "ENOENT" || osCode === "ENOTDIR";
  const code: ErrorCode = isMissing ? "INPUT_NOT_FOUND" : "INPUT_UNREADABLE";
  const what = isMissing ? "input not found" : "cannot read input";
  return new FanfoldError(code, `${what}: ${path} (${osReasonOf(error)})`, {
    details: { path, osCode },
    cause: error,
  });
}

/** Converts an error that occurred while writing an output or a temporary file. */
export function outputError(path: string, error: unknown, use: DiskUse = "output"): FanfoldError {
  if (error instanceof FanfoldError) return error;
  if (isDiskFull(error)) return diskFullError(path, error, use);
  const osCode = osCodeOf(error);
  const missing = osCode === "ENOENT" ? missingFolder(dirname(path)) : undefined;
  const reason = missing === undefined ? osReasonOf(error) : `the folder ${missing} does not exist`;
  return new FanfoldError("OUTPUT_UNWRITABLE", `cannot write ${path} (${reason})`, {
    details: { path, osCode, use },
    cause: error,
  });
}

/**
 * Returns the topmost missing folder of a path. That explains `ENOENT`, because folders are created before
 * anything is written to them.
 */
function missingFolder(folder: string): string | undefined {
  if (existsSync(folder)) return undefined;
  return missingFolder(dirname(folder)) ?? folder;
}
