/** The meaning of a row's entry, for async steps with and without `pipelined()`. */
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import type { Entry } from "./journal-format.js";

/** When a row has failed, calls in progress get this long to end, because the user has already paid for them. */
export const drainMs = 10_000;

/** Whether a row has a result. That of a failed row comes from `onError`. */
export function isAnswered({ result }: Entry): boolean {
  return result.length > 0;
}

/** @param cause the user's error, unless the entry comes from a journal */
export function errorOfCall(report: ErrorReport, cause: unknown): FanfoldError {
  const { code, message, details = {} } = report;
  return cause === undefined
    ? FanfoldError.fromReport(report)
    : new FanfoldError(code, message, { details, cause });
}
