/** Checks that a job can be retried, for which it must have ended without an output, or resumed. */
import { FanfoldError } from "@fanfold/job";
import type { JobSummary } from "./job-summary.js";

type EndedJob = Pick<JobSummary, "id" | "state" | "error" | "times" | "keptUntilMs">;

/** @throws `USAGE` for a job that has not ended, has succeeded, or may have published a part of its output. */
export function assertRetriable(job: EndedJob): void {
  const { id, state } = job;
  const refusal = (message: string): FanfoldError => new FanfoldError("USAGE", message);
  if (state === "succeeded")
    throw refusal(
      `Job ${id} has succeeded; only failed and cancelled jobs can be retried. Submit it again instead.`,
    );
  if (state !== "failed" && state !== "cancelled")
    throw refusal(`Job ${id} is still ${state}. Wait for it to end, or cancel it: fanfold cancel ${id}`);
  if (isPartlyPublished(job))
    throw refusal(
      `Job ${id} failed during its commit, so a new job could write rows twice. To go on, ${stepAfterFailure(job)}`,
    );
}

/** @throws `USAGE` for a job that has ended and keeps no results */
export function assertResumable(job: EndedJob): void {
  const { id, state, keptUntilMs } = job;
  if (state === "succeeded") throw new FanfoldError("USAGE", `Job ${id} has succeeded.`);
  if (keptUntilMs === undefined && (state === "failed" || state === "cancelled"))
    throw new FanfoldError(
      "USAGE",
      `Job ${id} is ${state} and has no results to resume from. To go on, ${stepAfterFailure(job)}`,
    );
}

/** Returns the idempotency key of a retry, which tells the leader what is retried. Retries with the same `id` start one job. */
export function retryKey(jobId: string, id?: string): string {
  return id === undefined ? `retry-${jobId}` : `retry-${jobId}/${id}`;
}

export function retriedJobId(key: string): string | undefined {
  return /^retry-([^/]+)/.exec(key)?.[1];
}

/** Says how to go on after a job has failed or was cancelled, in words that end with a command. */
export function stepAfterFailure(job: EndedJob): string {
  const { id, keptUntilMs } = job;
  if (job.error?.details?.["hasWrittenRows"])
    return `check the rows that it has written, and run it again: fanfold retry ${id}`;
  if (keptUntilMs !== undefined)
    return `${job.times.committedMs === null ? "continue from that step" : "finish the commit"}: fanfold resume ${id}`;
  if (!isPartlyPublished(job)) return `run it again: fanfold retry ${id}`;
  return `check what was published, and submit a job for the rest only. See: fanfold status ${id}`;
}

/** A decided commit counts as partly published unless its error says that it is not. */
function isPartlyPublished({ times, error }: EndedJob): boolean {
  return times.committedMs !== null && error?.details?.["isPartlyPublished"] !== false;
}
