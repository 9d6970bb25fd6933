/** Judges a function's reads of fields that no row has. Such a read stops the run, unless the function allows for it. */

import { aggregatorOfField, fieldAdvice, nearestField, partsWithin, type WarningCode } from "@fanfold/job";
import { type FieldUse, type FieldUses, pathOf } from "./effects/field-uses.js";
import type { Step } from "./pipeline-steps.js";
import { shown } from "./schema.js";
import { kindOf } from "./steps/known-steps.js";
import { hoistedIn } from "./traced-rows.js";
import { type UserFunction, unwrapped } from "./user-function.js";

/** `unknown`: the value goes to code that may have a default for it. */
export type Need = "needed" | "unknown" | "allowed";

/** `=== true` is the usual way to ask for an optional flag. */
export const isTest = ({ operation, operand }: FieldUse): boolean =>
  /^(?:typeof|instanceof|\?\?)$/.test(operation) || (operation.startsWith("==") && operand === "boolean");

/** @param isPredicate whether only the truth of the result counts, so that `(row) => row.error` is a test */
export function needOf(field: string, { uses }: FieldUses, isPredicate = false): Need {
  const own = uses.filter((use) => use.field === field);
  const operations = own.map(({ operation }) => operation);
  if (own.some(isTest) || operations.includes("tested result") || String(operations) === "omit")
    return "allowed";
  if (isPredicate && operations.includes("returned")) return "allowed";
  return operations.some((each) => each !== "call") ? "needed" : "unknown";
}

/** Returns the name of the aggregator whose function this is. In a script, that is in a step of its own. */
function aggregatorOf(step: Step, f: UserFunction): string | undefined {
  const [field] = Object.entries(hoistedIn(step) ?? {}).find(([, run]) => unwrapped(run).includes(f)) ?? [];
  if (field !== undefined) return aggregatorOfField(field);
  const parts = (kindOf(step).aggregators?.(step) ?? []).flatMap((by) => partsWithin(by));
  return parts.find(({ of }) => of === f)?.by.kind;
}

export function isPredicateOf(step: Step, f: UserFunction): boolean {
  return /^(?:filter|split|check)$/.test(step.type) || aggregatorOf(step, f) === "count";
}

/** Whether one `NaN` from this function spoils a whole result. */
export function isAggregated(step: Step, f: UserFunction): boolean {
  return /^(?:sum|mean)$/.test(aggregatorOf(step, f) ?? "");
}

export interface Reading {
  readonly need: Need;
  readonly uses: FieldUses | undefined;
  /** Those of the plan's joins. */
  readonly prefixes: readonly string[];
}

const plain = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, "");

/**
 * Returns the name that a function probably meant. With a default, an optional field may well resemble another, as `address2` does
 * `address1`, so the likeness must be greater.
 */
export function meantField(
  field: string,
  names: readonly string[],
  { need, uses, prefixes }: Reading,
): string | undefined {
  const name = pathOf(field).at(-1)!;
  const sorted = (text: string): string => [...text].sort().join("");
  const isSwapped = (each: string): boolean =>
    name.length > 2 && each[0] === name[0] && sorted(each) === sorted(name);
  const near =
    nearestField(name, names) ??
    names.find((each) => isSwapped(each) || prefixes.some((prefix) => prefix + each === name));
  if (near === undefined || need === "needed") return near;
  // As in `row.userId ?? row.user_id`.
  if (
    uses &&
    [...uses.reads].some((each) => pathOf(each).at(-1) === near && needOf(each, uses) === "allowed")
  )
    return undefined;
  const letters = (text: string): string => text.replace(/\d/g, "");
  const isLike = Math.max(name.length, near.length) > 4 && letters(name) !== letters(near);
  return plain(name) === plain(near) || isSwapped(near) || isLike ? near : undefined;
}

export function shownField(field: string): string {
  return shown(pathOf(field).reduce((text, name) => (name === "" ? `${text}[]` : `${text}.${name}`)));
}

export function lackText(field: string): string {
  return `reads the field ${shownField(field)}, which its rows lack.`;
}

/**
 * Judges a read among rows that have exactly these fields.
 * @param isListed whether the program itself has left the field out, so that a default would always apply
 */
export function lackAmong(
  field: string,
  names: readonly string[],
  use: Reading,
  isListed = false,
): { readonly code: WarningCode; readonly text: string } | undefined {
  const meant = meantField(field, names, use);
  if (meant === undefined && use.need === "allowed" && !isListed) return undefined;
  const code = meant !== undefined || isListed || use.need === "needed" ? "FIELD_MISSING" : "FIELD_UNCHECKED";
  const isPrefixed = use.prefixes.some((prefix) => prefix + meant === field);
  const reason = isPrefixed ? " A prefix renames only the fields that both sides of its join have." : "";
  return { code, text: `${lackText(field)}${reason} ${fieldAdvice(names, meant, !isListed)}` };
}
