/** A twin is a row that has the cache key of an earlier row, but other content. It shares that row's call. */
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { type CallRow, handledFailure, rowText, type Settled } from "./caller.js";
import type { Entry } from "./journal-format.js";

/** Returns the outcome of a twin. An error and the result of `onError` describe a row, so the twin gets its own. */
export function twinOutcome(
  step: StepOf<"mapAsync">,
  { row, entry, thrown }: Settled<CallRow>,
  twin: CallRow,
): Entry {
  const error = entry.note?.error;
  if (error === undefined) return entry;
  const report = { ...error, message: error.message.replace(rowText(row), () => rowText(twin)) };
  if (entry.result.length === 0) return { ...entry, note: { error: report } };
  const own = handledFailure(step, twin, { given: thrown ?? thrownOf(error), report });
  // `onError` may reject a restored error only because it lacks the class and the fields of the original.
  if (thrown === undefined && own.result.length === 0) return entry;
  return { ...entry, result: own.result, note: { error: own.report } };
}

/** Restores the name and the message of the error that an earlier attempt has noted in its journal. */
function thrownOf(report: ErrorReport): Error {
  const [, name, message] = /^([\w$]+)[^:\n]*: (.*?)(?:\n\s+at |$)/s.exec(report.stack ?? "") ?? [];
  return name === undefined ? FanfoldError.fromReport(report) : Object.assign(new Error(message), { name });
}
