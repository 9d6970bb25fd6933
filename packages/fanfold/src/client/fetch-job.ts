/** Fetches a submitted job and its code, to replay a task or to compare it with changed code. */
import { FanfoldError } from "@fanfold/job";
import type { JobSpec, JobSummary } from "@fanfold/scheduler";
import { type ClientOptions, CoordinatorClient, whileLeadersChange } from "./coordinator-client.js";

/** The parts of a job that a replay needs. */
export interface ReplayedJob {
  readonly summary: JobSummary;
  readonly spec: JobSpec;
  readonly code: Uint8Array;
}

/** @throws `JOB_UNKNOWN`, `JOB_LOAD_FAILED`, and the errors of `CoordinatorClient.connect`. @internal */
export function fetchJob(jobId: string, target: ClientOptions): Promise<ReplayedJob> {
  return whileLeadersChange(async () => {
    using client = await CoordinatorClient.connect(target);
    const job = await client.request({ type: "getJob", jobId });
    const spec = await client.request({ type: "getSpec", jobId });
    if (job.type !== "job" || spec.type !== "spec")
      throw new FanfoldError("INTERNAL", "Unexpected reply from the leader.");
    const bundle = await client.request({ type: "getBundle", digest: spec.spec.bundle });
    if (bundle.type !== "bundle") throw new FanfoldError("INTERNAL", "Unexpected reply from the leader.");
    return { summary: job.job, spec: spec.spec, code: bundle.code };
  });
}
