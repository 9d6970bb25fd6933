/** Estimates how large the rows of each step are, from the sizes of the inputs. A wrong estimate costs time, and nothing else. */
import type { Size } from "../size.js";
import type { StepGraph } from "../step-graph.js";
import { kindOf } from "../steps/known-steps.js";

/**
 * Returns the estimated size of each step's rows. It is undefined for a step in or after a loop, and for a
 * step that may produce any number of rows.
 */
export function sizesOf({ steps, needed, sourceBytes }: StepGraph): readonly (Size | undefined)[] {
  const sizes: (Size | undefined)[] = [];
  for (const id of needed) {
    const step = steps[id]!;
    const inputs = kindOf(step)
      .inputs(step)
      .map((input) => sizes[input]);
    if (step.type === "input") {
      const most = sourceBytes[step.source] ?? undefined;
      sizes[id] = most === undefined ? undefined : { most, share: 1 };
    } else if (step.round === undefined && inputs.length > 0 && inputs.every((size) => size !== undefined))
      sizes[id] = kindOf(step).size?.(step, inputs as [Size, ...Size[]]);
  }
  return sizes;
}
