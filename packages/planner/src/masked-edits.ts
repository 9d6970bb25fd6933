/**
 * Watches the edits of rows that were class instances. A step that copies or stores an instance calls its `toJSON()`, so a later
 * edit would be saved without the mask or the format that the function expects.
 */
import { fieldOf, hasFields, hashOf, hasToJson, plainRow } from "@fanfold/job";
import { nameBefore } from "./field-origins.js";
import type { PipelineSteps } from "./pipeline-steps.js";
import { shown } from "./schema.js";
import { kindOf } from "./steps/known-steps.js";
import type { ValueTrap, Verdict } from "./value-traps.js";

/** Returns the step whose instances are plain by the time that the step `id` assigns this field. */
export function instancesBefore(pipeline: PipelineSteps, id: number, field: string): number | undefined {
  let [at, isCopied] = [id, pipeline.steps[id]!.type === "mapAsync"];
  for (;;) {
    const step = pipeline.steps[at]!;
    const [input] = kindOf(step).inputs(step);
    if (at !== id && (input === undefined || nameBefore(step, field, pipeline) !== field))
      return isCopied && !step.isPlain ? at : undefined;
    isCopied ||= at !== id && step.type !== "filter" && step.type !== "map";
    at = input!;
  }
}

export function maskTrap(field: string): ValueTrap {
  const judge = (_values: unknown, row: unknown): Verdict => {
    if (!hasFields(row) || !hasToJson(row) || !(field in row)) return false;
    const [own, saved] = [fieldOf(row, field), { ...(plainRow(row) as object) }];
    // An empty value looks the same with a mask and without. The field counts as masked if the code does more than copy it.
    const name = RegExp.escape(field);
    const code = String(Reflect.get(row, "toJSON")).replace(
      new RegExp(`${name}: this\\.${name}\\s*[,}]`),
      "",
    );
    const isChanged =
      hashOf(own ?? null, 0) !== hashOf(fieldOf(saved, field) ?? null, 0) ||
      (!own && new RegExp(`\\b${name}\\b`).test(code));
    if (!isChanged) return undefined;
    return {
      code: "INSTANCE_AMBIGUOUS",
      text: `assigns the field ${shown(field)}, which the toJSON() of ${row.constructor?.name} hides or changes. The row is already plain here, so the new value would be saved as it is. Assign it before the first step that copies or stores rows, or return a new object.`,
    };
  };
  return { fields: [field], open: () => judge };
}
