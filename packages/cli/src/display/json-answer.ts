/**
 * Prints the output of `--json`: exactly one result or one error, so that a script can parse it however the
 * command ends.
 */
import { FanfoldError } from "@fanfold/job";
import { ExitError } from "../exit-codes.js";

let isAnswered = false;

export function printJson(value: unknown): void {
  isAnswered = true;
  process.stdout.write(`${JSON.stringify(value, null, 2)}\n`);
}

/**
 * Prints the final state and error of a job that did not succeed. The same error also goes to standard error
 * as text.
 */
export function printJobError(thrown: unknown): void {
  const error = reportOf(thrown);
  if (error !== undefined)
    printJson({ state: error.code === "JOB_CANCELLED" ? "cancelled" : "failed", error });
}

/**
 * Prints an error as JSON unless a result was already printed. It takes one line, because some commands print
 * JSON lines.
 */
export function printErrorInstead(thrown: unknown): void {
  const error = isAnswered ? undefined : reportOf(thrown);
  if (error !== undefined) process.stdout.write(`${JSON.stringify({ error })}\n`);
}

/** Returns the fields of an error; `undefined` for a plain exit or an error that was already reported. */
function reportOf(thrown: unknown): Pick<FanfoldError, "code" | "message" | "details"> | undefined {
  const error = thrown instanceof ExitError && thrown.cause !== undefined ? thrown.cause : thrown;
  if (error instanceof ExitError) return undefined;
  const { code, message, details } = FanfoldError.from(error);
  return { code, message, details };
}
