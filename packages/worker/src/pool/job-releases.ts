/** Tells executors to dispose of the resources of async steps when their job ends. */
import type { DaemonToExecutor } from "@fanfold/protocol";
import type { Clock, Link } from "@fanfold/transport";

type ExecutorLink = Link<DaemonToExecutor>;

/**
 * The longest time that the end of a job waits for user code, or for an executor that is busy with another
 * job.
 */
const releaseMsMax = 5_000;

export class JobReleases {
  readonly #clock: Clock;
  /** For each job, the executors that may hold resources of its async steps. */
  readonly #holders = new Map<string, Set<ExecutorLink>>();
  readonly #waiting = new Map<string, () => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(jobId: string, link: ExecutorLink): void {
    this.#holders.set(jobId, (this.#holders.get(jobId) ?? new Set()).add(link));
  }

  isHolder(link: ExecutorLink): boolean {
    return [...this.#holders.values()].some((links) => links.has(link));
  }

  /** Resolves when the executors have confirmed; `undefined` if there is nothing to wait for. */
  release(jobId: string): Promise<void> | undefined {
    const links = this.#holders.get(jobId);
    if (links === undefined) return undefined;
    return new Promise((resolve) => {
      const before = this.#waiting.get(jobId);
      const cancel = this.#clock.after(releaseMsMax, () => this.#end(jobId));
      this.#waiting.set(jobId, () => {
        before?.();
        cancel();
        resolve();
      });
      if (before === undefined) for (const link of links) link.send({ type: "releaseJob", jobId });
    });
  }

  /** Records that an executor has released the job `only`, or all jobs if it has exited. */
  remove(link: ExecutorLink, only?: string): void {
    for (const [jobId, links] of this.#holders)
      if ((only ?? jobId) === jobId && links.delete(link) && links.size === 0) this.#end(jobId);
  }

  #end(jobId: string): void {
    this.#holders.delete(jobId);
    this.#waiting.get(jobId)?.();
    this.#waiting.delete(jobId);
  }
}
