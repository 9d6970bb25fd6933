/** `retryJob`: submits a job again with the same code, inputs, output and parameters. */
import { randomUUID } from "node:crypto";
import { FanfoldError } from "@fanfold/job";
import { assertRetriable, retryKey } from "@fanfold/scheduler";
import { type ClientOptions, CoordinatorClient, whileLeadersChange } from "./coordinator-client.js";
import { JobRun } from "./job-run.js";

export interface RetryOptions extends ClientOptions {
  /** Runs the job although it replaces the result of a later job or due time. */
  readonly yes?: boolean;
}

/**
 * Runs a failed or cancelled job again from the beginning, under a new id. To reuse finished work, call `resumeJob`.
 *
 * @throws `JOB_UNKNOWN`; `USAGE` for a job that has not ended, has succeeded, failed during a commit that may have added rows, or
 *   would replace a newer result; the errors of `submitJob`.
 */
export async function retryJob(jobId: string, options: RetryOptions): Promise<JobRun> {
  const { yes, ...target } = options;
  const request = { key: retryKey(jobId, randomUUID()), ...(yes === true && { isConfirmed: yes }) };
  const again = await whileLeadersChange(async () => {
    using client = await CoordinatorClient.connect(target);
    return await submitAgain(client, jobId, request);
  });
  const run = new JobRun({ ...target, jobId: again });
  await run.follow();
  return run;
}

async function submitAgain(
  client: CoordinatorClient,
  jobId: string,
  request: { readonly key: string; readonly isConfirmed?: true },
): Promise<string> {
  const known = await client.request({ type: "getJob", jobId });
  if (known.type !== "job")
    throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${known.type}.`);
  assertRetriable(known.job);
  const result = await client.request({ type: "getSpec", jobId });
  if (result.type !== "spec")
    throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${result.type}.`);
  const submitted = await client.request({ type: "submit", spec: result.spec, ...request });
  if (submitted.type === "accepted") return submitted.jobId;
  throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${submitted.type}.`);
}
