/** Finds the functions that compare an exact time with a `Date`, which JavaScript does as if both were milliseconds. */

import { atSite, declaredColumnsOf, isDateType, isExactTime } from "@fanfold/job";
import { typesOfAll } from "./column-types.js";
import { cannot } from "./effects/effects.js";
import { type FieldUses, rightField } from "./effects/field-uses.js";
import { type ColumnTypes, isAssumed } from "./field-types.js";
import type { PipelineSteps, Step } from "./pipeline-steps.js";
import { shown } from "./schema.js";
import { subjectOf } from "./step-lines.js";
import { kindOf } from "./steps/known-steps.js";
import { rowFunctionsOf } from "./traced-rows.js";

/** A variable may hold the field or a `Date` that is made from it, so after any other use the operands are unknown. */
const plainUse = /^(?:<|===?|\?\?|null|omit|returned|result|tested result)$/;

export interface ComparedUnit {
  readonly step: number;
  readonly field: string;
  readonly problem: string;
}

function readsExactTimes({ sources }: PipelineSteps): boolean {
  return sources.some(({ reader }) => declaredColumnsOf(reader).some(({ type }) => isExactTime(type)));
}

/** Returns the comparisons that the source of a function proves. */
export function comparedUnits(pipeline: PipelineSteps): readonly ComparedUnit[] {
  const [{ steps, code }, found] = [pipeline, [] as ComparedUnit[]];
  if (!readsExactTimes(pipeline)) return found;
  const all = typesOfAll(pipeline, "databases");
  for (const [id, step] of steps.entries()) {
    const [left = new Map(), right = []] = kindOf(step)
      .inputs(step)
      .map((input): ColumnTypes => all[input]!);
    const where = step.type === "joinOn" && !step.prefixed ? step.where : undefined;
    const types: ColumnTypes = where
      ? new Map([...left, ...[...right].map(([name, type]) => [rightField(name), type] as const)])
      : left;
    if (![...types.values()].some(({ type }) => isExactTime(type))) continue;
    for (const f of where ? [where] : rowFunctionsOf(step)) {
      const uses = code.usesOf(f, f === where ? "pair" : "row");
      const field = uses && comparedWithDate(uses, types);
      if (field !== undefined)
        found.push({ step: id, field, problem: problemOf(step, field, types.get(field)!.type) });
    }
  }
  return found;
}

/** Returns the exact times that a filter compares with a variable, if a task may call it to find out whether that is a `Date`. */
export function unitsToProbe(pipeline: PipelineSteps, id: number): readonly ComparedUnit[] {
  const [{ code, sites }, step] = [pipeline, pipeline.steps[id]!];
  if (step.type !== "filter" || !readsExactTimes(pipeline)) return [];
  if (!cannot(code.effectsOf(step.run, "all"), "acts", "modifies")) return [];
  const types = typesOfAll(pipeline, "databases")[step.of]!;
  const compared = (code.usesOf(step.run)?.uses ?? []).flatMap(({ field, operation, operand }) =>
    operation === "<" && operand !== "bigint" ? field : [],
  );
  return [...new Set(compared)].flatMap((field) => {
    const type = types.get(field)?.type ?? "any";
    return isExactTime(type)
      ? { step: id, field, problem: atSite(sites?.[id], `${problemOf(step, field, type)}.`) }
      : [];
  });
}

function comparedWithDate({ uses, row }: FieldUses, types: ColumnTypes): string | undefined {
  const typeOf = (field: string): string => {
    const type = types.get(field);
    const isPlain = uses.every((use) => use.field !== field || plainUse.test(use.operation));
    return type === undefined || isAssumed(type) || type.elements || !isPlain || row.fields.has(field)
      ? "any"
      : type.type;
  };
  return uses.find(
    ({ field, operation, operand }) =>
      /^(?:<|===?)$/.test(operation) &&
      isExactTime(typeOf(field)) &&
      (operand === "object" || (typeof operand === "object" && isDateType(typeOf(operand.field)))),
  )?.field;
}

function problemOf(step: Step, field: string, type: string): string {
  const unit = type === "timestamp_us" ? "microseconds" : "nanoseconds";
  return `${subjectOf(step)} compares ${shown(field)} with a Date, which counts milliseconds, but a ${shown(type)} is a bigint of ${unit}. Declare the field as "timestamp" for a Date, or as "instant" for a Temporal.Instant`;
}
