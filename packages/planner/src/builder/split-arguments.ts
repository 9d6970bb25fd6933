/** Checks the arguments of `split`. */
import { StepMistake, shown } from "../schema.js";
import type { SplitStep } from "../steps/split.js";

export const splitOptions: Readonly<Record<"by" | "name" | "seed" | "side", readonly string[]>> = {
  by: ["key", "groups"],
  name: [],
  seed: [],
  side: [],
};

const branchesMax = 100;
const nameCharsMax = 50;
/** Shares such as 0.1, 0.2 and 0.7 add up to slightly more than 1 as doubles. */
const roundingMax = 1e-9;

/** Returns the share of each branch. @throws {StepMistake} */
export function sharesOf(branches: readonly (readonly [string, unknown])[]): SplitStep["shares"] {
  if (branches.length === 0 || branches.length > branchesMax)
    throw new StepMistake(`it takes 1 to ${branchesMax} branches, not ${branches.length}`);
  const shares = branches.map(([name, given]) => {
    if (name === "rest")
      throw new StepMistake('no branch can be named "rest", which is the name of the remaining rows');
    if (name === "" || name.length > nameCharsMax)
      throw new StepMistake(`a branch's name must have 1 to ${nameCharsMax} characters, not ${shown(name)}`);
    if (typeof given === "function") return null;
    if (typeof given === "number" && given >= 0 && given <= 1) return given;
    throw new StepMistake(
      `the branch ${name} must be a function or a fraction from 0 to 1, not ${shown(given)}`,
    );
  });
  const total = shares.reduce<number>((sum, share) => sum + (share ?? 0), 0);
  if (total > 1 + roundingMax) throw new StepMistake(`the shares add up to ${total}, which is more than 1`);
  return shares;
}
