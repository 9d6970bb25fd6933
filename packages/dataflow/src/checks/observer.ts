/**
 * Collects the counts that one attempt reports for checks, such as the types of its keys. They are checked
 * when the whole stage is done: see `findings.ts` in `job`.
 */
import type { Observation, Observed } from "@fanfold/job";

/** Longer observations are dropped, because messages between processes limit the length of a name. */
const textCharsMax = 1_000;

export class Observer {
  readonly #counts = new Map<string, number>();
  readonly #reporters: (() => void)[] = [];

  add(observation: Observation, count = 1): void {
    const text = JSON.stringify({ ...observation, step: observation.step.slice(0, 300) });
    if (text.length <= textCharsMax) this.#counts.set(text, (this.#counts.get(text) ?? 0) + count);
  }

  /** Calls `report` after the last record, so that checks can count in plain variables until then. */
  atEnd(report: () => void): void {
    this.#reporters.push(report);
  }

  /** Returns all counts of the attempt; `undefined` if there are none. */
  end(): Observed | undefined {
    for (const report of this.#reporters.splice(0)) report();
    return this.#counts.size === 0 ? undefined : Object.fromEntries(this.#counts);
  }
}
