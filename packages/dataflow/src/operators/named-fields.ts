import { FieldCheck } from "../checks/field-check.js";
import type { RunningPlace } from "./operator.js";

/** Returns the check that the rows of step `of` have these fields. It has nothing to do if the plan knows their fields. */
export function checkOfFields(
  at: RunningPlace,
  step: string,
  of: number,
  fields: readonly string[],
): FieldCheck {
  const { schema, isSparse = false } = at.pipeline.steps[of]!;
  const probes =
    schema === undefined ? [...new Set(fields)].map((field) => ({ field, isError: !isSparse })) : [];
  return new FieldCheck(at.task.observer, step, probes);
}
