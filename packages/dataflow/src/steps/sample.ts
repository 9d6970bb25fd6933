import { hashOf, mixBits } from "@fanfold/job";
import { type PipelineSteps, type Step, type StepOf, usedBy } from "@fanfold/planner";
import type { OperatorKind } from "../codegen/operator.js";

/**
 * The operator of `sample`. A row's hash decides whether it is kept, so the sample does not depend on the order of
 * the rows or on how they are split. Equal rows are numbered within a task, so that they are not all kept or all
 * dropped.
 */
export const sample: OperatorKind<StepOf<"sample">> = {
  run({ share, seed }, { push }, { id, pipeline, taskIndex }) {
    // Mix the number of earlier `sample` steps into the seed, so that a sample of a sample does not repeat
    // the same draws.
    const start = hashOf(
      seed,
      countUpTo(pipeline, id, ({ type }) => type === "sample"),
    );
    const repeats = new Repeats();
    return {
      push(row) {
        const hash = hashOf(row, start);
        const repeat = repeats.of(hash, hashOf(row, ~start));
        // Mix in the task's index for a repeated row, so that tasks do not all make the same choices for its repeats.
        const drawn = repeat === 0 ? hash : mixBits(hash, taskIndex);
        if (mixBits(drawn, repeat) >>> 0 < share * 2 ** 32) push(row);
      },
    };
  },
};

/** Counts the matching steps among this step and all steps that it depends on. */
export function countUpTo({ steps }: PipelineSteps, id: number, matches: (step: Step) => boolean): number {
  const ancestors = new Set([id]);
  for (const each of ancestors) for (const used of usedBy(steps[each]!)) ancestors.add(used);
  return [...ancestors].filter((each) => matches(steps[each]!)).length;
}

/**
 * The number of distinct rows that a task remembers, in 8 MiB. After that, it forgets them and starts again.
 */
const rememberedMax = 2 ** 20;
const recentSlots = 2 ** 16;

/** Numbers the repeats of each row, so that no two equal rows in a task get the same number. */
class Repeats {
  /**
   * A hash set of the rows seen, with open addressing. A row's first hash chooses the slot, which stores its
   * second hash.
   */
  readonly #seen = new Int32Array(2 * rememberedMax);
  #size = 0;
  #repeats = 0;
  readonly #recent = new Int32Array(recentSlots);

  of(hash: number, second: number): number {
    const slot = hash & (recentSlots - 1);
    // Detect different rows with the same hash, so that they are sampled independently. This affects which
    // rows a seed selects, so it must not change.
    const collides = this.#recent[slot] === hash;
    this.#recent[slot] = hash;
    return this.#add(hash, second || 1) ? Number(collides) : 1 + ++this.#repeats;
  }

  /** Returns whether the row is new. */
  #add(hash: number, second: number): boolean {
    const seen = this.#seen;
    let slot = hash & (seen.length - 1);
    for (; seen[slot] !== 0; slot = (slot + 1) & (seen.length - 1)) if (seen[slot] === second) return false;
    seen[slot] = second;
    if (++this.#size % rememberedMax === 0) seen.fill(0);
    return true;
  }
}
