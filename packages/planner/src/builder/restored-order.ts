/**
 * Sorts rows again after a step that undoes an `orderBy`, such as a join. The numbers of steps cannot change later, so that sort is
 * always added, and then switched off unless a later step or an output depends on the order.
 */
import { aggregatorFacts, partsWithin } from "@fanfold/job";
import type { Step, StepOutput } from "../pipeline-steps.js";
import { inputOf } from "../row-order.js";
import { kindOf } from "../steps/known-steps.js";
import type { StepList } from "./step-list.js";

function losesOrder(step: Step): boolean {
  if (step.type === "window" || step.type === "distinctOn") return step.by.length > 0;
  return /^(?:distinct|joinOn|joinAsOf|groupBy)$/.test(step.type);
}

/** Whether the rows of a step still have this field of its input, with the same values. */
function keeps(step: Step, field: string): boolean {
  if (step.type === "select" || step.type === "groupBy") return step.fields.includes(field);
  if (step.type === "rename" && step.names.includes(field)) return false;
  if (step.type === "withFields" || step.type === "window" || step.type === "rename" || step.type === "drop")
    if (step.fields.includes(field)) return false;
  return kindOf(step).rows?.fields === "kept" && step.type !== "keyBy" && step.effects.modifies !== "does";
}

/** Returns the step that has the rows of `id` in the order of an earlier `orderBy`; `id` itself if there is none to restore. */
export function withOrderRestored(list: StepList, id: number): number {
  const between = [list.steps[id]!];
  if (!losesOrder(between[0]!) || between[0]!.isPipelined) return id;
  let sort = inputOf(list.steps, between[0]!);
  for (; kindOf(sort).rows?.keepsOrder || sort.type === "limit"; sort = inputOf(list.steps, sort))
    between.push(sort);
  if (sort.type !== "orderBy" || !sort.fields.every((field) => between.every((step) => keeps(step, field))))
    return id;
  const { fields, descending } = sort;
  const name = list.freeName(
    `order by ${fields.map((field, n) => (descending[n] ? `-${field}` : field)).join(", ")} again`,
  );
  return list.add({ type: "orderBy", name, of: id, fields, descending, isRestoring: true });
}

/** `groups`: only the order within some groups matters. */
type Wanted = "all" | "groups" | undefined;

function orderUsedBy(step: Step, wanted: Wanted): Wanted {
  const parts = kindOf(step)
    .aggregators?.(step)
    .flatMap((by) => partsWithin(by));
  if (step.type === "window" || step.type === "distinctOn")
    return step.order.length === 0 ? "groups" : undefined;
  if (parts !== undefined) {
    const isOrdered = parts.some(
      ({ by }) => /^(?:first|last|collect)$/.test(by.kind) || aggregatorFacts(by).state === "custom",
    );
    return isOrdered ? "groups" : undefined;
  }
  if (kindOf(step).rows?.keepsOrder) return step.effects.hasState === "does" ? "all" : wanted;
  return /^(?:distinct|joinOn|joinAsOf|orderBy|sortBy|shuffle|check)$/.test(step.type) ? undefined : "all";
}

/** Such a step sorts each group itself, and that later order counts within groups. */
function sortsGroups(step: Step): boolean {
  return (
    step.type === "joinAsOf" ||
    ((step.type === "window" || step.type === "distinctOn") && step.order.length > 0)
  );
}

export function dropNeedlessSorts({ steps }: StepList, outputs: readonly StepOutput[]): void {
  if (!steps.some((step) => step.type === "orderBy" && step.isRestoring)) return;
  const wanted = new Map<number, Wanted>(outputs.map(({ of }) => [of, "all"]));
  for (const [id, step] of [...steps.entries()].reverse()) {
    const own = wanted.get(id);
    if (
      step.type === "orderBy" &&
      step.isRestoring &&
      own !== "all" &&
      (!own || sortsGroups(steps[step.of]!))
    ) {
      const {
        name: _name,
        fields: _fields,
        descending: _descending,
        isRestoring: _isRestoring,
        ...rest
      } = step;
      steps[id] = { ...rest, type: "hint", hint: "unsorted" };
    } else
      for (const input of kindOf(step).inputs(step))
        if (wanted.get(input) !== "all") wanted.set(input, orderUsedBy(step, own) ?? wanted.get(input));
  }
}
