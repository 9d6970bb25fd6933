/** Checks the messages of workers, and translates them into inputs of the scheduler. */
import { protocolVersion, servedProtocols, type WorkerToCoordinator } from "@fanfold/protocol";
import type { SchedulerInput, WorkerInfo } from "@fanfold/scheduler";
import type { Peer } from "@fanfold/transport";

export type Hello = Extract<WorkerToCoordinator, { type: "workerHello" }>;

/** Returns why a worker is not accepted. `known` is the connected worker with the same id. */
export function helloRefusal(hello: Hello, peer: Peer, known: WorkerInfo | undefined): string | undefined {
  const { name } = hello.worker;
  if (!servedProtocols.includes(hello.protocolVersion))
    return `this coordinator uses protocol ${protocolVersion}, not ${hello.protocolVersion}`;
  // A worker's token does not allow it to speak for another worker.
  if (peer.name !== undefined && peer.name !== name)
    return `the token was issued to ${peer.name}, not to ${name}`;
  return known !== undefined && known.name !== name ? "another worker has this id" : undefined;
}

/** Returns `undefined` for a message that does not concern the scheduler of the term `epoch`. */
export function schedulerInputOf(
  workerId: string,
  message: WorkerToCoordinator,
  epoch: number,
): SchedulerInput | undefined {
  switch (message.type) {
    case "heartbeat": {
      const { progress, problem, isDiskFull, isHanging, hangingJobs, isDefective, lockWaits } = message;
      return {
        type: "heartbeat",
        workerId,
        progress,
        problem,
        isDiskFull,
        freeBytes: message.load?.disk?.freeBytes,
        isHanging,
        hangingJobs,
        isDefective,
        lockWaits,
      };
    }
    case "attemptReported":
    case "callsRequested":
    case "storageChecked":
      return { ...message, workerId };
    case "inputsListed": {
      const { jobId, splits = [], error, view, mark, partitions, basis, warnings, storeUsage } = message;
      const { sources } = message;
      const outcome = {
        ...(error ? { error } : { splits, ...(basis && { basis }) }),
        ...(sources && { sources }),
      };
      return { type: "inputsListed", workerId, jobId, outcome, view, mark, partitions, warnings, storeUsage };
    }
    case "outputsCopied":
      // Drop answers from other terms, because each term numbers its orders from 1.
      return message.epoch === epoch ? { ...message, workerId } : undefined;
    case "outputPublished": {
      const { type, jobId, step, participant, round, manifest, counters, warnings, error, storeUsage } =
        message;
      const outcome =
        error === undefined ? manifest && { manifest, ...(counters && { counters }), warnings } : { error };
      return outcome && { type, workerId, jobId, step, participant, round, outcome, storeUsage };
    }
    case "draining":
      return { type: "workerDraining", workerId };
    default:
      return undefined;
  }
}
