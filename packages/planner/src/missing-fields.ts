/** Judges a function's reads of fields that no row has. Such a read stops the run, unless the function allows for it. */
import {
  aggregatorOfField,
  fieldAdvice,
  fieldsTakenBy,
  nearestField,
  partsWithin,
  type WarningCode,
} from "@fanfold/job";
import { noDecisions } from "./decisions.js";
import { type FieldUse, type FieldUses, pathOf } from "./effects/field-uses.js";
import type { PipelineSteps, Step } from "./pipeline-steps.js";
import { shown } from "./schema.js";
import { TopFunctions } from "./source/syntax-tree.js";
import { kindOf } from "./steps/known-steps.js";
import { rowFunctionsOf, tracedRows } from "./traced-rows.js";
import { type UserFunction, unwrapped } from "./user-function.js";

/** `unknown`: the value goes to code that may have a default for it. */
export type Need = "needed" | "unknown" | "allowed";

/** Compilers turn a default into a comparison with undefined. */
export const isTest = ({ operation, operand }: FieldUse): boolean =>
  /^(?:typeof|instanceof|\?\?)$/.test(operation) || (operation.startsWith("==") && !operand);

/** @param isPredicate whether only the truth of the result counts, so that `(row) => row.error` is a test */
export function needOf(field: string, { uses }: FieldUses, isPredicate = false): Need {
  const own = uses.filter((use) => use.field === field);
  const operations = own.map(({ operation }) => operation);
  if (own.some(isTest) || operations.includes("tested result") || String(operations) === "omit")
    return "allowed";
  if (isPredicate && operations.includes("returned")) return "allowed";
  return operations.some((each) => each !== "call") ? "needed" : "unknown";
}

export function isPredicateOf(step: Step, f: UserFunction): boolean {
  if (step.type === "withFields")
    return step.runs.some(
      (run, n) => unwrapped(run).includes(f) && aggregatorOfField(step.fields[n]!) === "count",
    );
  const parts = (kindOf(step).aggregators?.(step) ?? []).flatMap((by) => partsWithin(by));
  return (
    /^(?:filter|split|check)$/.test(step.type) || parts.some(({ of, by }) => of === f && by.kind === "count")
  );
}

const plain = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, "");

/**
 * Returns the name that a function probably meant. With a default, an optional field may well resemble another, as `address2` does
 * `address1`, so the likeness must be greater.
 */
export function meantField(
  field: string,
  names: readonly string[],
  {
    need,
    reads,
    prefixes,
  }: { readonly need: Need; readonly reads: ReadonlySet<string>; readonly prefixes: readonly string[] },
): string | undefined {
  const name = pathOf(field).at(-1)!;
  const near =
    nearestField(name, names) ?? names.find((each) => prefixes.some((prefix) => prefix + each === name));
  if (near === undefined || need === "needed") return near;
  if ([...reads].some((each) => pathOf(each).at(-1) === near)) return undefined;
  const letters = (text: string): string => text.replace(/\d/g, "");
  const isLike = name.length > 4 && letters(name) !== letters(near);
  return plain(name) === plain(near) || isLike ? near : undefined;
}

export function shownField(field: string): string {
  return shown(pathOf(field).reduce((text, name) => (name === "" ? `${text}[]` : `${text}.${name}`)));
}

export function lackText(field: string): string {
  return `reads the field ${shownField(field)}, which its rows lack.`;
}

/** Judges a read among rows that have exactly these fields. */
export function lackAmong(
  field: string,
  names: readonly string[],
  use: Parameters<typeof meantField>[2],
): { readonly code: WarningCode; readonly text: string } | undefined {
  const meant = meantField(field, names, use);
  if (meant === undefined && use.need === "allowed") return undefined;
  const code = meant !== undefined || use.need === "needed" ? "FIELD_MISSING" : "FIELD_UNCHECKED";
  const isPrefixed = use.prefixes.some((prefix) => prefix + meant === field);
  const reason = isPrefixed ? " A prefix renames only the fields that both sides of its join have." : "";
  return { code, text: `${lackText(field)}${reason} ${fieldAdvice(names, meant)}` };
}

/** See `ColumnNeeds`. */
export function allowsAbsence(pipeline: PipelineSteps, field: string): boolean {
  const traced = tracedRows(pipeline);
  const namesAt = (id: number): readonly string[] =>
    [...(traced[id]?.types ?? [])].flatMap(([name, { origin }]) => (origin?.field === field ? name : []));
  const place = {
    steps: pipeline.steps,
    decided: noDecisions,
    top: new TopFunctions(""),
    isInInputOrder: () => true,
  };
  // For each step or function that reads the field, whether it tests it.
  const tests = pipeline.steps.flatMap((step, id) => {
    const [kind, functions] = [kindOf(step), rowFunctionsOf(step)];
    const names = kind.inputs(step).flatMap(namesAt);
    const read =
      functions.length === 0
        ? kind.uses?.(step, new Set(), { ...place, id })
        : kind.aggregators?.(step).flatMap(fieldsTakenBy);
    return [
      ...[...(read ?? [])].filter((name) => names.includes(name)).map(() => false),
      ...functions
        .flatMap((f) => pipeline.code.checked(f).usesOf(f) ?? [])
        .filter(({ reads }) => names.some((name) => reads.has(name)))
        .map(({ uses }) => uses.some((use) => isTest(use) && names.includes(use.field))),
    ];
  });
  return (
    tests.length > 0 && !tests.includes(false) && pipeline.outputs.every(({ of }) => namesAt(of).length === 0)
  );
}
