import type { ErrorReport } from "@fanfold/job";
import type { WorkerToCoordinator } from "@fanfold/protocol";

/** Returns the answer to send in place of one that is too large, so that its job fails instead of waiting for ever. */
export function failureInPlaceOf(
  message: WorkerToCoordinator,
  error: ErrorReport,
): WorkerToCoordinator | undefined {
  switch (message.type) {
    case "inputsListed":
      return { type: message.type, jobId: message.jobId, error };
    case "outputPublished": {
      const { type, jobId, step, participant, round } = message;
      return { type, jobId, step, participant, ...(round !== undefined && { round }), error };
    }
    case "attemptReported":
      return { type: message.type, report: { type: "failed", attempt: message.report.attempt, error } };
    default:
      return undefined;
  }
}
