/** Judges a function's reads of fields that no row has. Such a read stops the run, unless the function allows for it. */
import { aggregatorOfField, fieldAdvice, nearestField, partsWithin, type WarningCode } from "@fanfold/job";
import { type FieldUse, type FieldUses, pathOf } from "./effects/field-uses.js";
import type { Step } from "./pipeline-steps.js";
import { shown } from "./schema.js";
import { kindOf } from "./steps/known-steps.js";
import { type UserFunction, unwrapped } from "./user-function.js";

/** `unknown`: the value goes to code that may have a default for it. */
export type Need = "needed" | "unknown" | "allowed";

/** Compilers turn a default into a comparison with undefined. `=== true` is the usual way to ask for an optional flag. */
export const isTest = ({ operation, operand }: FieldUse): boolean =>
  /^(?:typeof|instanceof|\?\?)$/.test(operation) ||
  (operation.startsWith("==") && (!operand || operand === "boolean"));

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
