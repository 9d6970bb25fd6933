import { kindOf, type PipelineSteps, type Step } from "@fanfold/planner";

/** Whether a side of a union before the step `of` names this field. It is then no misspelling, even if that side has no rows. */
export function isNamedInUnion({ steps }: PipelineSteps, of: number, field: string): boolean {
  const places = new Map([[of, { name: field, isInUnion: false }]]);
  for (const [id, { name, isInUnion }] of places) {
    const step = steps[id]!;
    const isComputed = (step.type === "withFields" || step.type === "window") && step.fields.includes(name);
    if (isInUnion && (isComputed || step.schema?.has(name) || step.listed?.names.includes(name))) return true;
    const before = nameBefore(step, name);
    if (before === undefined) continue;
    for (const input of kindOf(step).inputs(step))
      places.set(input, { name: before, isInUnion: isInUnion || step.type === "union" });
  }
  return false;
}

/** Returns undefined if the field cannot come from the step's input. */
function nameBefore(step: Step, name: string): string | undefined {
  if (step.type === "rename" || step.type === "drop")
    return step.fields[step.names.indexOf(name)] ?? (step.fields.includes(name) ? undefined : name);
  const fields = kindOf(step).rows?.fields;
  return fields === "kept" || fields === "mixed" ? name : undefined;
}
