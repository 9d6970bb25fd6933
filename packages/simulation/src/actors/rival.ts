/** Another user, who submits the same job a little later. The two jobs then preempt each other's attempts. */
import { isFinalState, type JobSpec, type JobSummary } from "@fanfold/scheduler";
import { pause } from "@fanfold/transport";
import { CoordinatorClient, isPassing } from "fanfold/internal";
import { type Cluster, clusterToken } from "../machines/cluster.js";
import type { UserCode } from "../machines/user-code.js";

const delayMs = { least: 500, most: 2_500 } as const;
const pollMs = 200;

/** Resolves when the job has ended. */
export async function runRival(
  cluster: Cluster,
  code: UserCode,
  spec: JobSpec,
  user = "rival",
): Promise<JobSummary> {
  const { surroundings } = cluster.process(user);
  const target = { coordinators: cluster.urls, token: clusterToken, surroundings };
  const follow = async (client: CoordinatorClient): Promise<JobSummary> => {
    await client.request({ type: "putBundle", digest: code.digest, code: code.token });
    const accepted = await client.request({
      type: "submit",
      key: user,
      spec: { ...spec, bundle: code.digest },
    });
    for (
      const jobId = accepted.type === "accepted" ? accepted.jobId : "";
      ;
      await pause(surroundings.clock, pollMs)
    ) {
      const found = await client.request({ type: "getJob", jobId });
      if (found.type === "job" && isFinalState(found.job.state)) return found.job;
    }
  };
  await pause(
    surroundings.clock,
    cluster.world.chance(`${user}'s delay`).between(delayMs.least, delayMs.most),
  );
  for (;;) {
    try {
      const client = await CoordinatorClient.connect(target);
      return await follow(client).finally(() => client.close());
    } catch (error) {
      if (!isPassing(error)) throw error;
      await pause(surroundings.clock, pollMs);
    }
  }
}
