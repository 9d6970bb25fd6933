/** The leader's end of a worker's link, with long lists in pages. */
import type { ErrorReport } from "@fanfold/job";
import { type CoordinatorToWorker, coordinatorCodec, type WorkerToCoordinator } from "@fanfold/protocol";
import type { SchedulerInput } from "@fanfold/scheduler";
import { type Clock, joiningPages, type Link, type LinkHandlers, PagedLink } from "@fanfold/transport";
import type { NodeLog } from "../ports.js";

interface Dependencies {
  readonly clock: Pick<Clock, "after">;
  readonly log: NodeLog;
  handle(input: SchedulerInput): void;
}

/** Returns the handlers of the link. Those that `accept` returns get whole messages. */
export function pagedWorkerLink(
  link: Link<CoordinatorToWorker>,
  { clock, log, handle }: Dependencies,
  accept: (paged: Link<CoordinatorToWorker>) => LinkHandlers<WorkerToCoordinator>,
): LinkHandlers<WorkerToCoordinator> {
  let workerId = "";
  const onTooLarge = (order: CoordinatorToWorker, { code, message }: ErrorReport): void => {
    const error = { code, message };
    log.error({ worker: workerId }, error.message);
    const failure = failureOf(order, workerId, error);
    if (failure !== undefined) handle(failure);
  };
  const paged = new PagedLink(link, { codec: coordinatorCodec, clock, onTooLarge });
  const whole = joiningPages(coordinatorCodec, accept(paged), (reason) => link.close(reason));
  return {
    ...whole,
    onMessage: (message) => {
      if (message.type === "workerHello") workerId = message.worker.workerId;
      whole.onMessage(message);
    },
  };
}

/** Returns the input that fails the job of an order that cannot be sent. */
function failureOf(
  order: CoordinatorToWorker,
  workerId: string,
  error: ErrorReport,
): SchedulerInput | undefined {
  if (order.type === "publishOutput") {
    const { jobId, step, participant, round } = order;
    return { type: "outputPublished", workerId, jobId, step, participant, round, outcome: { error } };
  }
  const about = order.type === "assignTask" ? order.assignment.attempt : order;
  return "jobId" in about ? { type: "orderUnsent", jobId: about.jobId, error } : undefined;
}
