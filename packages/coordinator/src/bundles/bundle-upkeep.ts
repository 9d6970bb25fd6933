/**
 * Keeps the stored code, packages, files and secrets equal to what the job table refers to. Each coordinator deletes
 * the rest, and fetches what it has missed, so that a schedule's code survives the loss of one disk after another.
 */

import { type Command, codeOf, type JobTable } from "@fanfold/scheduler";
import type { Clock } from "@fanfold/transport";
import type { BundleReplicas } from "./bundle-replicas.js";

const sweepMs = 1_000;
/** The interval between sweeps while the log does not change. */
const idleSweepMs = 60_000;
/** The wait before the first sweep of a process, in which submissions from before its start are decided. */
const settleMs = 2_000;

export class BundleUpkeep {
  readonly #bundles: BundleReplicas;
  readonly #clock: Clock;
  #sweptMs: number | undefined;
  #sweptIndex = -1;
  #isFetching = false;
  /** When each digest that could not be fetched was last asked for. */
  #askedMs = new Map<string, number>();

  constructor(bundles: BundleReplicas, clock: Clock) {
    this.#bundles = bundles;
    this.#clock = clock;
  }

  /** A short job can end between two sweeps, and a submission can be refused. Their secrets must not stay for long. */
  decided(command: Command): void {
    const spec =
      command.type === "jobResumed" ? command.change : "spec" in command ? command.spec : undefined;
    if (spec === undefined) return;
    const { secrets } = spec;
    this.#bundles.noteUsed([...codeOf(spec), ...(secrets ? [secrets.digest] : [])]);
  }

  /** Call it regularly, but only while the table is up to date. An older one lacks jobs whose code is stored. */
  tick(table: JobTable, index: number): void {
    const nowMs = this.#clock.elapsedMs();
    this.#sweptMs ??= nowMs + settleMs - sweepMs;
    if (nowMs - this.#sweptMs < (index === this.#sweptIndex ? idleSweepMs : sweepMs)) return;
    const isTidy = this.#bundles.keepOnly(table.referredTo());
    [this.#sweptMs, this.#sweptIndex] = [nowMs, isTidy ? index : -1];
    if (!this.#isFetching) void this.#fetchMissing(table);
  }

  async #fetchMissing(table: JobTable): Promise<void> {
    const mayRun = [...table.jobs()].filter(({ isFinished, isKept }) => !isFinished || isKept);
    const missing = [...table.referredTo(mayRun)].filter((digest) => !this.#bundles.isHere(digest));
    this.#askedMs = new Map(
      [...this.#askedMs].filter(([, atMs]) => this.#clock.elapsedMs() - atMs < idleSweepMs),
    );
    this.#isFetching = true;
    for (const digest of missing.filter((each) => !this.#askedMs.has(each)))
      if (!(await this.#bundles.fetch(digest))) this.#askedMs.set(digest, this.#clock.elapsedMs());
    this.#isFetching = false;
  }
}
