/**
 * Finds the columns of a pair among the fields of some lines. A task asks with the layout of the block that it
 * has read. A reader's declaration only predicts that answer, for `explain`.
 */
import { type FieldSpec, isDateType, isExactTime } from "@fanfold/job";
import { type FieldLayout, fitsScanner } from "@fanfold/records";
import type { KernelPath, Obstacle } from "../program/task-path.js";

/** The indices of the fields from which a kernel builds a pair's key and value. */
export interface KeyPlan {
  readonly fields: readonly number[];
  readonly isTuple: boolean;
  /** -1 if the value is the constant 1. */
  readonly value: number;
}

export type PairPath = Extract<KernelPath, { readonly kind: "fields" | "pairs" }>;
export type ScannedFields = Pick<FieldLayout, "kind" | "fields">;

const foldedTypes: readonly FieldSpec["type"][] = ["int32", "number"];
const encodedTypes: readonly FieldSpec["type"][] = [...foldedTypes, "string", "boolean"];

/** Returns the plan, or the obstacle that prevents one; `undefined` if there is no advice to give. */
export function keyPlanOf({ kind, pair }: PairPath, layout: ScannedFields): KeyPlan | Obstacle | undefined {
  const { fields } = layout;
  if (fields.some(({ type }) => isDateType(type) || isExactTime(type))) return "dates";
  if (!fitsScanner(layout)) return undefined;
  const indexOf = (name: string): number => fields.findIndex((field) => field.name === name);
  const has = (index: number, types: readonly FieldSpec["type"][]): boolean =>
    index >= 0 && types.includes(fields[index]!.type);
  const keys = pair.keys.map(indexOf);
  const value = pair.value === undefined ? -1 : indexOf(pair.value);
  if ([...keys, value].some((index) => has(index, ["bigint"]))) return "bigint";
  const fits =
    keys.every((index) => has(index, encodedTypes)) &&
    (pair.value === undefined || has(value, kind === "fields" ? foldedTypes : encodedTypes));
  return fits ? { fields: keys, isTuple: pair.isTuple, value } : undefined;
}
