/** Formats an error for the user: a stable code, the message, and the user's own stack frames. */
import { bytesText, replayCommand } from "@fanfold/history";
import { type ErrorCode, FanfoldError, isTransientError, userStack } from "@fanfold/job";
import { isRefusedByStore, urlLikeHint } from "@fanfold/stores";
import { CommanderError } from "commander";
import type { JobRun } from "fanfold";
import { terminalSafe } from "./display/terminal-safe.js";
import { ExitError } from "./exit-codes.js";

/** How many of the user's stack frames are shown. */
const framesMax = 6;

/**
 * Advice that is appended to a message, by error code. It is added here because an error may come from
 * another machine, where the right command is unknown.
 */
const nextSteps: Partial<Readonly<Record<ErrorCode, string>>> = {
  JOB_NOT_FOUND: "Create one: fanfold init",
  JOB_UNKNOWN: "See: fanfold jobs",
  WORKER_UNKNOWN: "See: fanfold cluster",
  INPUT_NOT_FOUND: "Check the path.",
  UNAUTHORIZED:
    "Provide a valid token with --token-file or FANFOLD_TOKEN. Check it with: fanfold token inspect FILE",
  NO_LEADER: "See: fanfold cluster",
  DISK_FULL: "Free some space and try again.",
  OUTPUT_UNWRITABLE: "Choose another folder with --out.",
  USER_CODE_FAILED: "To debug it, run the job in one process: fanfold run … --inline",
  CONNECTION_LOST: "It is safe to try again.",
};

/**
 * Marks a pipeline's error as not resumable, because its temporary cluster has ended and its results are
 * gone.
 */
export function withoutResults(thrown: unknown, addsRows: boolean): unknown {
  if (!(thrown instanceof FanfoldError) || thrown.code === "JOB_CANCELLED" || thrown.code === "CHECK_FAILED")
    return thrown;
  // Leave the error of a sink's initial check unchanged: no task has run yet, so no results were lost.
  if (/\bcheck of sink "/.test(thrown.message)) return thrown;
  const report = thrown.toReport();
  return FanfoldError.fromReport({
    ...report,
    details: { ...report.details, resumable: false, ...(addsRows && { addsRows }) },
  });
}

function withNextStep(error: FanfoldError, frames: readonly string[] = []): string {
  const { code, message, details } = error;
  if (details["resumable"] === true) return resumableText(error, frames);
  if (details["isPartlyPublished"] === true)
    return `error ${code}: ${ended(message)}\nRunning the job again could write rows twice. Check what was published, and run a job for the rest only.`;
  const isSaid = /\b(See|Make|Name|Start|Write) ?\S*: fanfold\b/i.test(message);
  const hasNone = isSaid || isRefusedByStore(error) || isOfService(error);
  const next = hasNone
    ? undefined
    : (replayStep(error) ?? folderStep(error) ?? urlLikeHint(error) ?? nextSteps[code]);
  const head = next === undefined ? `error ${code}: ${message}` : `error ${code}: ${ended(message)} ${next}`;
  const text = [head, ...frames].join("\n");
  // A run that adds rows to its output cannot take the advice to add --incremental.
  if (details["resumable"] !== false || details["addsRows"] === true) return text;
  return `${text}\nFinished work was not kept. To be able to continue after a failure, add --incremental, or use a persistent cluster: fanfold cluster up, then fanfold submit`;
}

/** Whether a database or another service has failed. Neither a debugger nor another folder would help then. */
function isOfService({ code, message }: FanfoldError): boolean {
  if (code === "OUTPUT_UNWRITABLE") return ofServices.test(message);
  return code === "USER_CODE_FAILED" && (ofServices.test(message) || isTransientError(new Error(message)));
}

const ofServices = /\b(?:check|prepare|commit|abort) of sink "|\bof the source /;

function ended(message: string): string {
  return /[.?!]$/.test(message) ? message : `${message}.`;
}

/** Formats the error of a failed job that has kept its results, with the command that resumes it. */
function resumableText(error: FanfoldError, frames: readonly string[]): string {
  const replay = isOfService(error) ? undefined : replayStep(error);
  const head = `error ${error.code}: ${ended(error.message)}${replay === undefined ? "" : ` ${replay}`}`;
  // The rows depend on what the output held before, so this job can never commit.
  if (error.code === "OUTPUT_CONFLICT") return [head, ...frames].join("\n");
  // After the decision to commit, which this detail shows, the code can no longer be changed.
  const change = "isPartlyPublished" in error.details ? "" : " (add the job file if you have changed it)";
  return `${[head, ...frames].join("\n")}\nFinished work is kept. Fix the cause, then continue: fanfold resume ${error.details["jobId"]}${change}`;
}

/** Returns the `fanfold replay` advice for an error in user code, if a cluster still knows the job. */
function replayStep({ code, details: { replay } }: FanfoldError): string | undefined {
  return code === "USER_CODE_FAILED" && replay !== undefined ? `Debug it: ${replay}` : undefined;
}

/** Returns advice for a full or unwritable folder: the option that selects another one. */
function folderStep({ code, details }: FanfoldError): string | undefined {
  const { use, folder } = details;
  if (use === undefined) return undefined;
  const option = use === "output" ? "--out" : "--temp-dir or TMPDIR (for a worker, --data-dir)";
  const choice = `another folder with ${option}.`;
  const place = typeof folder === "string" && use !== "output" ? `The task wrote to ${folder}. ` : "";
  return code === "DISK_FULL"
    ? `${roomText(details)}${place}Free some space, or choose ${choice}`
    : `Choose ${choice}`;
}

/** Describes the size of the full disk and the space that the job needs, as far as they are known. */
function roomText({ diskBytes, neededBytes }: FanfoldError["details"]): string {
  if (typeof diskBytes !== "number") return "";
  const size = `It has ${bytesText(diskBytes)}`;
  return typeof neededBytes === "number"
    ? `${size}, and this job needs about ${bytesText(neededBytes)} there, or more. `
    : `${size}. `;
}

/** Adds the job's id, whether it can be resumed, and the replay command to an error's details. */
export function ofJob(thrown: unknown, { id, job }: Pick<JobRun, "id" | "job">): unknown {
  if (!(thrown instanceof FanfoldError)) return thrown;
  const report = thrown.toReport();
  const resumable = job?.keptUntilMs === undefined ? {} : { resumable: true };
  const replay = replayCommand(id, job?.stages ?? [], thrown.details);
  const details = { ...report.details, jobId: id, ...resumable, ...(replay === undefined ? {} : { replay }) };
  return FanfoldError.fromReport({ ...report, details });
}

/** Returns the text to print for an error; empty if commander has already printed it. */
export function errorText(error: unknown): string {
  if (error instanceof ExitError && error.cause !== undefined) return errorText(error.cause);
  if (error instanceof CommanderError) return "";
  if (!(error instanceof FanfoldError)) {
    const known = FanfoldError.from(error);
    if (known.code !== "INTERNAL") return terminalSafe(withNextStep(known));
    return `error INTERNAL: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`;
  }
  const frames = userStack(error.causeStack ?? "")
    .split("\n")
    .filter((line) => /^\s+at /.test(line));
  return terminalSafe(withNextStep(error, frames.slice(0, framesMax)));
}
