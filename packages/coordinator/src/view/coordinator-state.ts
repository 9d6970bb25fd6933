/** Describes a coordinator for a snapshot of the cluster. */
import type { CoordinatorState } from "@fanfold/protocol";
import { shownState } from "@fanfold/scheduler";
import type { Engine } from "../engine.js";
import type { CommandLog } from "../ports.js";
import type { WorkerService } from "../workers/worker-service.js";

export function coordinatorState(
  log: CommandLog,
  engine: Engine | undefined,
  workers: WorkerService,
): CoordinatorState {
  const { role, ballot, decidedIndex } = log.describe();
  const { table } = log;
  const jobs = [...table.jobs()].filter((job) => !job.isFinished);
  return {
    kind: "coordinator",
    role,
    epoch: engine?.epoch ?? 0,
    ballot,
    decidedIndex,
    tableDigest: table.checksum(),
    jobs: jobs.map(({ id, state, stages }) => {
      return {
        jobId: id,
        state: shownState(state),
        stages: stages.map(({ tasks, done }) => ({ tasks, done })),
      };
    }),
    attempts: engine?.attempts() ?? [],
    connected: workers.connected(),
  };
}
