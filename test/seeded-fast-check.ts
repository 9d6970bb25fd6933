/**
 * fast-check with a default seed, so that a commit passes or fails the same way in every run. `vitest.config.ts` gives this module to
 * every test that imports `fast-check`; other tests do not load it.
 */
import { env } from "node:process";
import fc from "fast-check";

export * from "fast-check";

const chosen = env["FANFOLD_TEST_SEED"] || "1";
if (!/^(-?\d+|random)$/.test(chosen))
  throw new Error(`FANFOLD_TEST_SEED must be an integer or "random", not "${chosen}"`);

/** Keeps the seed, which the function of fast-check would replace together with all other settings. */
export function configureGlobal(parameters: fc.GlobalParameters): void {
  fc.configureGlobal(chosen === "random" ? parameters : { seed: Number(chosen), ...parameters });
}

configureGlobal({});

const seeded: typeof fc = { ...fc, configureGlobal };
// biome-ignore lint/style/noDefaultExport: it stands in for the default export of fast-check
export default seeded;
