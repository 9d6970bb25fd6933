/** Sends one request to the leader, and repeats it while leaders change. */
import { type ClusterSummary, FanfoldError, type JobSummary } from "fanfold";
import { CoordinatorClient, whileLeadersChange } from "fanfold/internal";
import { type ClusterOptions, targetOf } from "./target.js";

/** @throws `NO_COORDINATOR`, `NO_LEADER`, `UNAUTHORIZED`, and the error that answers the request */
export function ask<T>(
  options: ClusterOptions,
  question: (client: CoordinatorClient) => Promise<T>,
): Promise<T> {
  return whileLeadersChange(async () => {
    using client = await CoordinatorClient.connect(targetOf(options));
    return await question(client);
  });
}

/** @throws `JOB_UNKNOWN` */
export async function jobOf(client: CoordinatorClient, jobId: string): Promise<JobSummary> {
  const result = await client.request({ type: "getJob", jobId });
  if (result.type === "job") return result.job;
  throw unexpected(result.type);
}

export async function jobsOf(client: CoordinatorClient): Promise<readonly JobSummary[]> {
  const result = await client.request({ type: "listJobs" });
  if (result.type === "jobs") return result.jobs;
  throw unexpected(result.type);
}

export async function clusterOf(client: CoordinatorClient): Promise<ClusterSummary> {
  const result = await client.request({ type: "describeCluster" });
  if (result.type === "cluster") return result.cluster;
  throw unexpected(result.type);
}

function unexpected(type: string): FanfoldError {
  return new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${type}.`);
}
