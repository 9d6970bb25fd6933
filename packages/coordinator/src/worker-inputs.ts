/** Translates the messages of workers into inputs of the scheduler. */
import type { WorkerToCoordinator } from "@fanfold/protocol";
import type { SchedulerInput } from "@fanfold/scheduler";

/** Returns `undefined` for a message that does not concern the scheduler of the term `epoch`. */
export function schedulerInputOf(
  workerId: string,
  message: WorkerToCoordinator,
  epoch: number,
): SchedulerInput | undefined {
  switch (message.type) {
    case "heartbeat": {
      const { progress, problem } = message;
      return { type: "heartbeat", workerId, progress, problem };
    }
    case "attemptReported":
    case "callsRequested":
    case "storageChecked":
      return { ...message, workerId };
    case "inputsListed": {
      const { jobId, splits = [], error, view } = message;
      return { type: "inputsListed", workerId, jobId, outcome: error ? { error } : { splits }, view };
    }
    case "outputsCopied":
      // Each term counts its orders from 1.
      return message.epoch === epoch ? { ...message, workerId } : undefined;
    case "outputPublished": {
      const { type, jobId, step, participant, round, manifest, error } = message;
      const outcome = error === undefined ? manifest && { manifest } : { error };
      return outcome && { type, workerId, jobId, step, participant, round, outcome };
    }
    case "draining":
      return { type: "workerDraining", workerId };
    default:
      return undefined;
  }
}
