/** The effects of one step, in order. */
import { pageBytesDefault } from "../limits.js";
import type { Command } from "../table/command.js";
import type { Effect } from "./effect.js";

export class Outbox {
  /** The size of the pages in which long lists are proposed. */
  pageBytes: number = pageBytesDefault;
  #effects: Effect[] = [];
  readonly #changedJobs: Set<string> = new Set();

  add(effect: Effect): void {
    this.#effects.push(effect);
  }

  propose(command: Command): void {
    this.add({ type: "propose", command });
  }

  /** Marks a job as changed. One `jobChanged` effect is emitted for it at the end of the step. */
  changed(jobId: string): void {
    this.#changedJobs.add(jobId);
  }

  drain(): Effect[] {
    for (const jobId of this.#changedJobs) this.add({ type: "jobChanged", jobId });
    this.#changedJobs.clear();
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
