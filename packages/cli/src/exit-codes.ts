/**
 * The command's exit codes: 0 success, 1 job failed, 2 wrong usage, 3 no coordinator or refused, 4 not found,
 * 5 cancelled, 124 timed out, 130 interrupted.
 */
import { type ErrorCode, FanfoldError } from "@fanfold/job";
import { CommanderError } from "commander";

/** By shell convention, 128 plus the signal's number. */
export const signalExitCodes = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

/** An error that ends the command with a specific exit code. */
export class ExitError extends Error {
  readonly exitCode: number;
  /** Whether the error has already been shown to the user. */
  readonly isTold: boolean;

  constructor(exitCode: number, message: string, options: { isTold?: boolean; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.exitCode = exitCode;
    this.isTold = options.isTold ?? false;
  }
}

/** Errors that are detected before any work, and mean that the user must change the command. */
const usageCodes: ReadonlySet<ErrorCode> = new Set([
  "USAGE",
  "CONFIG_INVALID",
  "JOB_NOT_FOUND",
  "JOB_BUNDLE_FAILED",
  "JOB_LOAD_FAILED",
  "JOB_NO_DEFAULT_EXPORT",
  "JOB_INVALID",
  "JOB_API_IN_JOB",
  "PARAMS_INVALID",
  "INPUT_NOT_FOUND",
  "INPUT_UNSUPPORTED",
  "OUTPUT_EXISTS",
  "FOLDER_MISMATCH",
  "FORMAT_UNSUPPORTED",
  "SNAPSHOT_INVALID",
  "BACKUP_INVALID",
  "MEMBERS_REFUSED",
]);
const refusedCodes: ReadonlySet<ErrorCode> = new Set([
  "NO_COORDINATOR",
  "NO_LEADER",
  "NOT_LEADER",
  "UNAUTHORIZED",
  "INVITATION_REFUSED",
  "NOT_OWNER",
  "PROTOCOL_MISMATCH",
]);

/** Gives an error from before any work the exit code for wrong usage, whatever its error code. */
export function earlyError(error: unknown): unknown {
  if (!(error instanceof FanfoldError) || exitCodeOf(error) !== 1) return error;
  if (["INTERNAL", "DEADLINE_EXCEEDED", "DOUBTFUL_RESULT"].includes(error.code)) return error;
  return new ExitError(2, error.message, { cause: error });
}

export function exitCodeOf(error: unknown): number {
  if (error instanceof ExitError) return error.exitCode;
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  if (!(error instanceof FanfoldError)) return 1;
  if (usageCodes.has(error.code)) return 2;
  if (refusedCodes.has(error.code)) return 3;
  if (["JOB_UNKNOWN", "WORKER_UNKNOWN", "SCHEDULE_UNKNOWN"].includes(error.code)) return 4;
  if (error.code === "JOB_CANCELLED") return 5;
  if (error.code === "TIMED_OUT") return 124;
  return 1;
}
