/** Checks the requests that run a failed job again, whether they come from a client or over HTTP. */
import type { ClientRequest } from "@fanfold/protocol";
import { type JobTable, retriedJobId } from "@fanfold/scheduler";
import { assertNoNewerResult } from "../schedules/newer-results.js";

export type StartRequest = Extract<ClientRequest, { type: "submit" | "resume" }>;

/** @throws `USAGE` or `OUTPUT_BUSY` if the job would replace a newer result, and the user has not confirmed that */
export function assertMayStart(request: StartRequest, table: JobTable, nowMs: number): void {
  if (request.isConfirmed) return;
  if (request.type === "resume") {
    const job = table.job(request.jobId);
    if (job?.isKept) assertNoNewerResult({ verb: "resume", spec: job.spec, jobId: job.id }, table, nowMs);
    return;
  }
  const { spec, key = "" } = request;
  const jobId = retriedJobId(key);
  // A repeated request starts nothing.
  if ((jobId ?? spec.schedule) !== undefined && table.jobOfKey(key) === undefined)
    assertNoNewerResult({ verb: "retry", spec, jobId }, table, nowMs);
}
