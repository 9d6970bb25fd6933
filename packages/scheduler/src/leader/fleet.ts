/**
 * Keeps the log's list of workers up to date, so that a new leader knows whom to wait for. Once they have all
 * reported their attempts, it can assign tasks. Changes accumulate while one is being logged, so a thousand
 * workers that join at once need two entries.
 */

import type { WorkerPool } from "../attempts/worker-pool.js";
import type { Outbox } from "../messages/outbox.js";
import type { Command } from "../table/command.js";
import type { JobTable } from "../table/job-table.js";

export class Fleet {
  readonly #table: JobTable;
  readonly #pool: WorkerPool;
  readonly #outbox: Outbox;
  /** Workers that have drained and left since the last proposal. */
  readonly #drained = new Set<string>();
  #mayDiffer = true;
  #isInFlight = false;

  constructor(table: JobTable, pool: WorkerPool, outbox: Outbox) {
    this.#table = table;
    this.#pool = pool;
    this.#outbox = outbox;
  }

  /** Notes that a worker has joined or left, so that the list in the log may need an update. */
  changed(): void {
    this.#mayDiffer = true;
  }

  noteDrained(workerId: string): void {
    this.#drained.add(workerId);
  }

  noteDecided({ type }: Command): void {
    if (type !== "fleetChanged") return;
    this.#isInFlight = false;
    this.#mayDiffer = true;
  }

  /** Whether all workers of the previous leader have connected. It is false if the log lists none. */
  get isComplete(): boolean {
    const { fleet } = this.#table;
    return fleet.size > 0 && [...fleet].every((workerId) => this.#pool.get(workerId) !== undefined);
  }

  flush(atMs: number): void {
    if (!this.#mayDiffer || this.#isInFlight) return;
    this.#mayDiffer = false;
    const { fleet } = this.#table;
    const here = [...this.#pool.all()].map(({ workerId }) => workerId);
    const joined = here.filter((workerId) => !fleet.has(workerId));
    const left = [...fleet].filter((workerId) => this.#pool.get(workerId) === undefined);
    const drained = left.filter((workerId) => this.#drained.has(workerId));
    this.#drained.clear();
    if (joined.length === 0 && left.length === 0) return;
    this.#isInFlight = true;
    this.#outbox.propose({
      type: "fleetChanged",
      atMs,
      joined,
      left,
      ...(drained.length === 0 ? {} : { drained }),
    });
  }
}
