/** Checks that a job can be retried: it must have ended without an output. */
import { FanfoldError } from "@fanfold/job";
import type { JobSummary } from "./job-summary.js";

/** @throws `USAGE` for a job that has not ended, or has succeeded. */
export function assertRetriable({ id, state }: Pick<JobSummary, "id" | "state">): void {
  if (state === "failed" || state === "cancelled") return;
  const message =
    state === "succeeded"
      ? `Job ${id} has succeeded; only failed and cancelled jobs can be retried. Submit it again instead.`
      : `Job ${id} is still ${state}. Wait for it to end, or cancel it: fanfold cancel ${id}`;
  throw new FanfoldError("USAGE", message);
}
