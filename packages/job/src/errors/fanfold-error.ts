/**
 * The only error class of Fanfold. Callers branch on `code`. `details` holds the fields that the message was built
 * from, and is kept when the error is sent to another process.
 */

import { isErrorObject } from "../values/realms.js";
import { isErrorLike, messageOfThrown } from "./describe-thrown.js";
import { hideQueries, hideQueriesIn, withoutQuery } from "./without-query.js";

/** Every stable error code. Each has a heading in `docs/errors.md`. */
export const errorCodes = [
  // The job file and its parameters
  "JOB_NOT_FOUND",
  "JOB_BUNDLE_FAILED",
  "JOB_LOAD_FAILED",
  "JOB_NO_DEFAULT_EXPORT",
  "JOB_INVALID",
  "PLAN_DIFFERS",
  "JOB_API_IN_JOB",
  "PARAMS_INVALID",
  "USAGE",
  "CONFIG_INVALID",
  // Inputs
  "INPUT_NOT_FOUND",
  "INPUT_UNREADABLE",
  "INPUT_CHANGED",
  "INPUT_CORRUPT",
  "INPUT_ENCODING",
  "INPUT_UNSUPPORTED",
  "RECORD_TOO_LARGE",
  "RECORD_MALFORMED",
  // User code
  "USER_CODE_FAILED",
  "KEY_UNSUPPORTED",
  "VALUE_UNSUPPORTED",
  "VALUE_TOO_LARGE",
  "PARTITION_OUT_OF_RANGE",
  "GROUP_NOT_CONTIGUOUS",
  "OUTPUT_NAME_INVALID",
  "EXECUTOR_EXITED",
  "TASK_STALLED",
  "SKIP_LIMIT_EXCEEDED",
  "CHECK_FAILED",
  "LAW_BROKEN",
  // Outputs and disks
  "OUTPUT_EXISTS",
  "OUTPUT_UNWRITABLE",
  "OUTPUT_BUSY",
  "OUTPUT_CONFLICT",
  "PATH_ESCAPES",
  "DISK_FULL",
  "SEGMENT_CORRUPT",
  "SEGMENT_UNAVAILABLE",
  // The cluster
  "JOB_FAILED",
  "JOB_CANCELLED",
  "DEADLINE_EXCEEDED",
  "DOUBTFUL_RESULT",
  "JOB_UNKNOWN",
  "SCHEDULE_UNKNOWN",
  "WORKER_UNKNOWN",
  "STORAGE_MISMATCH",
  "MEMBERS_REFUSED",
  "BACKUP_INVALID",
  "INVITATION_REFUSED",
  "NOT_OWNER",
  "NO_COORDINATOR",
  "NO_LEADER",
  "NOT_LEADER",
  "CONNECTION_LOST",
  "UNAUTHORIZED",
  "TIMED_OUT",
  "PROTOCOL_MISMATCH",
  "MESSAGE_INVALID",
  "LIMIT_EXCEEDED",
  "RATE_EXCEEDED",
  "SNAPSHOT_ABORTED",
  "SNAPSHOT_INVALID",
  "PEER_MISMATCH",
  "FOLDER_MISMATCH",
  "LOG_CORRUPT",
  "FORMAT_UNSUPPORTED",
  "LOG_UNWRITABLE",
  "INTERNAL",
] as const;

export type ErrorCode = (typeof errorCodes)[number];

/** The fields of an error. They are kept when the error is sent to another process. */
export type ErrorDetails = Readonly<Record<string, string | number | boolean | undefined>>;

/** A `FanfoldError` as plain data, for sending to another process. */
export interface ErrorReport {
  readonly code: ErrorCode;
  readonly message: string;
  readonly details?: ErrorDetails;
  /** Stack of the user's error, already mapped to the user's source lines. */
  readonly stack?: string;
}

/** The error that Fanfold throws. Branch on its `code`, never on its message. */
export class FanfoldError extends Error {
  static {
    // Bundlers rename the class, and Node prints its name. Next.js would compile a static field to an
    // assignment, which throws because the property is read-only.
    Object.defineProperty(FanfoldError, "name", { value: "FanfoldError" });
  }

  readonly code: ErrorCode;
  readonly details: ErrorDetails;
  #reportedStack: string | undefined;

  constructor(code: ErrorCode, message: string, options: { details?: ErrorDetails; cause?: unknown } = {}) {
    // Errors are stored and shown to others, and many name a location, whose query may be a credential.
    const { details = {} } = options;
    const path = typeof details["path"] === "string" ? details["path"] : "";
    super(
      hideQueries(withoutQuery(path, message)),
      options.cause === undefined ? undefined : { cause: options.cause },
    );
    this.name = "FanfoldError";
    this.code = code;
    this.details = hideQueriesIn(path === "" ? details : { ...details, path: withoutQuery(path) });
  }

  /**
   * The stack trace of the underlying error, such as one that user code threw. It is kept when the error is sent to
   * another process.
   */
  get causeStack(): string | undefined {
    const { cause } = this;
    const stack = isErrorLike(cause) ? cause["stack"] : undefined;
    return hideQueriesIn(this.#reportedStack ?? (typeof stack === "string" ? stack : undefined));
  }

  /** Returns the error as plain data, for sending to another process. */
  toReport(): ErrorReport {
    const { code, message, details, causeStack } = this;
    return { code, message, details, ...(causeStack === undefined ? {} : { stack: causeStack }) };
  }

  static fromReport(report: ErrorReport): FanfoldError {
    const error = new FanfoldError(
      report.code,
      report.message,
      report.details ? { details: report.details } : {},
    );
    error.#reportedStack = report.stack;
    if (report.stack !== undefined) error.stack = hideQueries(report.stack);
    return error;
  }

  /**
   * Wraps any thrown value; a `FanfoldError` is returned unchanged. Full disks and denied permissions get
   * their own codes, unless the caller passes a more specific one.
   */
  static from(thrown: unknown, code?: ErrorCode): FanfoldError {
    if (thrown instanceof FanfoldError) return thrown;
    const message = messageOfThrown(thrown);
    const refused = refusedBySystem(thrown);
    const isFull = refused === "DISK_FULL" && (code === undefined || code === "OUTPUT_UNWRITABLE");
    return new FanfoldError(isFull ? "DISK_FULL" : (code ?? refused ?? "INTERNAL"), message, {
      cause: thrown,
    });
  }
}

/** Maps the code of a Node system error to an error code. An exceeded quota counts as a full disk. */
function refusedBySystem(thrown: unknown): ErrorCode | undefined {
  const code = isErrorObject(thrown) && "code" in thrown && "syscall" in thrown ? thrown.code : undefined;
  if (code === "ENOSPC" || code === "EDQUOT") return "DISK_FULL";
  return code === "EACCES" || code === "EPERM" || code === "EROFS" ? "OUTPUT_UNWRITABLE" : undefined;
}
