/** Describes the runs of a schedule in the same words for the page and the command. */
import type { CheckResult, RunSummary } from "@fanfold/scheduler";
import { counted } from "./job-results.js";

/** Returns one text for the run's origin, and for each check, skipped file, error and warning. They contain users' text. */
export function runNotes({
  state,
  checks,
  skippedFiles,
  skippedPaths,
  skippedRecords,
  messages,
  trigger,
  inputs,
  rowsBehind = 0,
}: RunSummary): string[] {
  const unnamed = skippedFiles - skippedPaths.length;
  const origin = [trigger && `started by a ${trigger}`, inputs && `read ${inputs.join(", ")}`].filter(
    Boolean,
  );
  return [
    ...(origin.length > 0 ? [origin.join("; ")] : []),
    ...checks.map((check) => checkText(check, state === "succeeded")),
    ...skippedPaths.map((path) => `skipped ${path}`),
    ...(unnamed > 0 ? [`skipped ${counted(skippedFiles, "file")} in all`] : []),
    ...(skippedRecords > 0 ? [`skipped ${counted(skippedRecords, "record")}`] : []),
    ...(rowsBehind > 0 ? [`${counted(rowsBehind, "row")} behind`] : []),
    ...messages,
  ];
}

/** Only a success proves that a check has passed. In another run, it may have failed or not have finished. */
function checkText({ name, rows, brokenRules, rules }: CheckResult, hasSucceeded: boolean): string {
  const verdict =
    brokenRules > 0 ? ` has ${counted(brokenRules, "broken rule")}` : hasSucceeded ? " passed" : "";
  const failures = rules.flatMap(({ rule, failedRows }) =>
    failedRows > 0 ? `"${rule}" fails for ${counted(failedRows, "row")}` : [],
  );
  return [`check "${name}" of ${counted(rows, "row")}${verdict}`, ...failures].join("; ");
}
