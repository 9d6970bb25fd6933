import { joinedEffects } from "./effects/effects.js";
import type { Step } from "./pipeline-steps.js";
import { objectReturnedBy } from "./source/function-fields.js";
import { kindOf } from "./steps/known-steps.js";

/**
 * Whether a later function may recognize a step's rows or the objects in them, as in `row.tier === tiers.gold`. A stored
 * copy would fail that test.
 */
export function needsIdentity(
  steps: readonly Step[],
  id: number,
  effect: "comparesRow" | "comparesParts",
): boolean {
  if (effect === "comparesRow" && hasNewRows(steps, id)) return false;
  const inputsOf = (step: Step): readonly Step[] =>
    kindOf(step)
      .inputs(step)
      .map((input) => steps[input]!);
  const [makers, carriers] = [new Set([steps[id]!]), new Set([steps[id]!])];
  for (const step of makers) for (const input of inputsOf(step)) if (!input.isPlain) makers.add(input);
  const readers = steps.slice(id + 1).filter((step) => {
    const isReader = inputsOf(step).some((input) => carriers.has(input));
    if (isReader && kindOf(step).rows?.isDecoded === false) carriers.add(step);
    return isReader;
  });
  const before = joinedEffects([...makers].map(({ effects }) => effects));
  const compares = joinedEffects(readers.map(({ effects }) => effects))[effect];
  // Evidence of a draw yields only to evidence of a comparison.
  return before.draws === "does" ? compares === "does" : compares !== "cannot";
}

/** Whether a step's rows are objects that no function has kept. */
function hasNewRows(steps: readonly Step[], id: number): boolean {
  let step = steps[id]!;
  while ((step.type === "filter" || step.type === "hint") && step.effects.keepsRow === "cannot")
    step = steps[step.of]!;
  return step.type === "map"
    ? objectReturnedBy(step.run) !== undefined
    : ["select", "withFields", "rename", "drop"].includes(step.type);
}

/** Returns the only fields of a step's rows that may hold outer objects; `undefined` if any may. */
export function fieldsWithConstants(steps: readonly Step[], id: number): readonly string[] | undefined {
  const fields: string[] = [];
  for (let step = steps[id]!; !step.isPlain; step = steps[step.of]!) {
    if (step.effects.keeps !== "cannot" || step.effects.modifies === "does") return undefined;
    if (step.type === "withFields") fields.push(...step.fields);
    else if (step.type === "map") {
      const returned = objectReturnedBy(step.run);
      if (!returned?.isComplete) return undefined;
      fields.push(...returned.fields.keys());
    } else if (step.type !== "filter" && step.type !== "select" && step.type !== "hint") return undefined;
  }
  return fields;
}
