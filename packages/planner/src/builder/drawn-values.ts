import { usedBy } from "../steps/known-steps.js";
import type { StepList } from "./step-list.js";

/** Warns of each `map()` of a value that uses random numbers or the time, if several tasks may compute it. */
export function warnOfDrawnValues(list: StepList): void {
  if (list.options.runsOnce) return;
  const { steps, sites } = list;
  // A kept value, such as an output, is computed by one task.
  const isShared = (id: number): boolean =>
    steps.some(
      (step, user) =>
        usedBy(step).includes(id) && (step.type === "mapped" ? isShared(user) : step.type !== "kept"),
    );
  for (const [id, { type, effects }] of steps.entries())
    if (type === "mapped" && effects.draws === "does" && effects.drawn.length === 0 && isShared(id))
      list.at(sites[id], () =>
        list.warnings.add({
          code: "NOT_DETERMINISTIC",
          text: "The map() of a value uses random numbers or the time. It runs in every task that needs the value, so tasks can see different values. Pass a seed or the time as a parameter.",
        }),
      );
}
