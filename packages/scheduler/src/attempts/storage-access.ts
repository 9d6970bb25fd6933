/** Records which workers see the storage of one job. A new leader asks them again. */
import type { JobStorage } from "../table/storage-view.js";
import type { Taker } from "./pending-tasks.js";

export class StorageAccess {
  /** `undefined` before the job is planned, and for a job whose storage is the same for every worker. */
  storage: JobStorage | undefined;
  readonly admitted: Set<string> = new Set();
  /** The workers that see different files under the job's paths, each with the reason. They get no tasks of this job. */
  readonly refused: Map<string, string> = new Map();
  /** The id of the unanswered storage check that was sent to each worker. */
  readonly asked: Map<string, number> = new Map();
  /** The time since which no connected worker has had access to the job's storage. */
  starvedSinceMs: number | undefined = undefined;

  constructor(storage: JobStorage | undefined) {
    this.storage = storage;
    for (const workerId of storage?.leftOut ?? [])
      this.refused.set(workerId, "was excluded when the job was planned");
  }

  admits(workerId: string): boolean {
    return this.storage === undefined || this.admitted.has(workerId);
  }

  /**
   * Wraps a worker for `PendingTasks`, so that workers without access to the job's storage do not count as
   * alternatives. A task that has failed on this worker would otherwise wait for one of them.
   */
  takerOf(worker: Taker): Taker {
    if (this.refused.size === 0) return worker;
    const { workerId, ranges } = worker;
    const hasOtherThan = (avoided: ReadonlySet<string>): boolean =>
      worker.hasOtherThan(new Set([...avoided, ...this.refused.keys()]));
    return { workerId, ranges, hasOtherThan };
  }
}
