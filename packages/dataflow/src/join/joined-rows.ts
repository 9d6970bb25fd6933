/**
 * Builds the output rows of `joinOn` from a left and a right row. Those are either objects, or arrays with
 * the values of the fields that the plan lists.
 */
import { FanfoldError } from "@fanfold/job";
import { clashOf, isFilter, type StepOf } from "@fanfold/planner";
import type { Place, RunningPlace } from "../codegen/operator.js";
import type { Operator } from "../codegen/row-code.js";
import { rowPusher } from "../codegen/row-code.js";
import { ByFields, copied, type FieldSource, type RowMaker, reshaper } from "../codegen/row-literal.js";

type Step = StepOf<"joinOn">;
type Carried = readonly (readonly string[])[];

/** A placeholder for the missing side of a row without a match. */
export const absent = {};

/** Returns the fields of each side of a join, if its rows are shuffled as arrays of values. */
export function carriedAt({ id, stage }: Pick<Place, "id" | "stage">): Carried | undefined {
  return stage.joins?.find(({ step }) => step === id)?.fields;
}

/**
 * Returns where each field of a joined row comes from. A key field that both sides have is taken from the
 * side `present`.
 */
export function sourcesOf(carried: Carried, present: number): readonly FieldSource[] {
  return [...new Set(carried.flat())].map((name) => {
    const from = (carried[present]!.includes(name) ? present : 1 - present) as 0 | 1;
    return { name, from, field: carried[from]!.indexOf(name) };
  });
}

/** Returns a function that hands `next` the result of a left and a right row, one of which may be `undefined`. */
export function joinedRows(
  step: Step,
  next: Operator,
  at: RunningPlace,
): (left: unknown, right: unknown) => void {
  const carried = carriedAt(at);
  if (carried === undefined) {
    const merge = merger(step, at);
    return (left, right) => next.push(merge(left, right));
  }
  // A semi or an anti join carries right fields only for its condition.
  const kept = isFilter(step.kind) ? [carried[0]!, []] : carried;
  const [withLeft, withoutLeft] = [0, 1].map((present) => rowPusher(sourcesOf(kept, present), next));
  return (left, right) =>
    left === undefined ? withoutLeft!(absent, right) : withLeft!(left, right ?? absent);
}

/** Returns a function that merges a left and a right row, with all their fields, into one joined row. */
export function merger(step: Omit<Step, "type">, { pipeline, task }: RunningPlace): RowMaker {
  if (isFilter(step.kind)) return (left) => left as Record<string, unknown>;
  const label = `"${step.name}"`;
  const [leftFields = [], rightFields = []] = [step.of, step.other].map((id) => [
    ...(pipeline.steps[id]!.schema?.keys() ?? []),
  ]);
  const refusal = (clash: string): FanfoldError =>
    new FanfoldError("JOB_INVALID", `${label}: ${clash}`, { details: { function: "map", retry: "never" } });
  const makerOf = (
    left: readonly string[],
    right: readonly string[],
    isCommon: boolean,
    isLeftAbsent = false,
  ): RowMaker => {
    const clash = clashOf(step, left, right);
    if (clash !== undefined)
      return () => {
        throw refusal(clash);
      };
    const lefts = left.map((name) => copied([name], isLeftAbsent && right.includes(name) ? 1 : 0)[0]!);
    return reshaper(
      [
        ...lefts,
        ...copied(
          right.filter((name) => !left.includes(name)),
          1,
        ),
      ],
      { isJoin: true },
      isCommon,
    );
  };
  const both = new ByFields(
    label,
    (left, isLeftCommon) =>
      new ByFields(label, (right, isCommon) => makerOf(left, right, isLeftCommon && isCommon)),
  );
  const leftOnly = new ByFields(label, (left, isCommon) => makerOf(left, rightFields, isCommon));
  const rightOnly = new ByFields(label, (right, isCommon) => makerOf(leftFields, right, isCommon, true));
  const seen = { matched: false, unmatched: false };
  task.observer.atEnd(() => {
    for (const type of ["matched", "unmatched"] as const)
      if (seen[type] && step.kind !== "inner") task.observer.add({ type, step: label });
  });
  return (left, right) => {
    if (left === undefined || right === undefined) seen.unmatched = true;
    else seen.matched = true;
    if (right === undefined) return leftOnly.of(left)(left, absent);
    return left === undefined ? rightOnly.of(right)(absent, right) : both.of(left).of(right)(left, right);
  };
}
