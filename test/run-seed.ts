/** Chooses the seed of a run of the tests, for `vitest.config.ts`. */
import { randomInt } from "node:crypto";

/** Generators add their own offsets to a seed, and the sums must fit in 31 bits. */
const seedsMax = 2 ** 28;

/** The default is fixed, so that a commit passes or fails for what it has changed. */
export function runSeed(chosen: string | undefined): number {
  if (chosen === "random") return randomInt(seedsMax);
  if (chosen && /^\d{1,9}$/.test(chosen)) return Number(chosen);
  if (chosen)
    throw new Error(`FANFOLD_TEST_SEED must be a number of up to 9 digits or "random", not "${chosen}"`);
  return 1;
}
