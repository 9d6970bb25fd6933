import { timeAt } from "./values/dates.js";

/** The part of an input that a stage needs. It is a hint: a reader may return more. */
export interface ScanRequest {
  /** The fields that the stage uses. A reader may leave out others, unless that could hide a bad record. Default: all. */
  readonly columns?: readonly string[] | undefined;
  /** The parts of those fields that the stage uses. No path lies within another. Default: each field whole. */
  readonly paths?: readonly FieldPath[] | undefined;
  /** For JSON lines: a row may have only these paths, if it also has its line in the field `unparsedField`. */
  readonly early?: readonly FieldPath[] | undefined;
  /**
   * Conditions that a row must meet, or the stage drops it. A reader may skip data in which no row meets them
   * all.
   */
  readonly where?: readonly FieldCondition[] | undefined;
  /** Set if the stage stops reading when it has enough rows, so that fetching far ahead would be a waste. */
  readonly isLimited?: boolean | undefined;
}

/**
 * The part of a source's context that says what its stage needs. If the source declares no fields, the conditions may be on any
 * name, and their constants of any type. They are in the order of evaluation, so a condition holds only if no earlier one can throw,
 * as the comparison of a JSON object can. A null may meet them: `null < 1` is true.
 */
export type ScanContext = Pick<ScanRequest, "columns" | "where">;

/** Holds the text of a row's line. If the data itself has a field of this name, it holds a list of the whole row. */
export const unparsedField = "(unparsed line)";

/** The names that lead from a row to a value, such as `["repo", "name"]`. */
export type FieldPath = readonly string[];

/** A comparison of a declared field with a constant, by the rules of JavaScript. A missing value or `NaN` never meets a condition. */
export interface FieldCondition {
  readonly field: string;
  readonly is: Comparison;
  /** The type of the constant. A `time` is in milliseconds since 1970, and may have a fraction. */
  readonly type: (typeof conditionTypes)[number];
  /** The constant as text, because plans also travel as JSON. */
  readonly value: string;
}

export const comparisons = ["===", "<", "<=", ">", ">="] as const;
export type Comparison = (typeof comparisons)[number];
export const conditionTypes = ["string", "number", "bigint", "boolean", "time"] as const;

/** Returns conditions as people read them: `day >= "2026-03-01" and price < 5`. */
export function conditionsText(where: readonly FieldCondition[]): string {
  const textOf = ({ type, value }: FieldCondition): string => {
    if (type === "string") return JSON.stringify(value);
    return type === "time" ? (timeAt(Number(value)).toJSON() ?? value) : value;
  };
  return where.map((condition) => `${condition.field} ${condition.is} ${textOf(condition)}`).join(" and ");
}
