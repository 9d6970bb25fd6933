/** Broad sweeps run a fixed sample, so that CI ends in time. `FANFOLD_SWEEPS=full`, which `pnpm test:all` sets, runs all of each. */
import { env } from "node:process";

const extent = env["FANFOLD_SWEEPS"] || "sample";
if (extent !== "sample" && extent !== "full")
  throw new Error(`FANFOLD_SWEEPS must be "sample" or "full", not "${extent}"`);

export function sweep<T>(choices: { readonly sample: T; readonly full: T }): T {
  return choices[extent as keyof typeof choices];
}

/** For `skipIf`, on a long test that only a full run includes. */
export const isSample: boolean = extent === "sample";

/** The sample of a list of like cases is every `step`-th, from `first` on. */
export function sampled<T>(cases: readonly T[], step = 2, first = 0): T[] {
  return sweep({ sample: cases.filter((_, index) => index % step === first), full: [...cases] });
}
