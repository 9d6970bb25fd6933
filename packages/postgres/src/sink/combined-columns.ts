/** The columns of `combine`, whose new values are added to the stored ones, or compared with them. */
import type { CombineRule } from "@fanfold/job";
import { PostgresError } from "../server/server-options.js";

type Column = Readonly<Record<"name" | "type" | "declared" | "underlying", string>> & {
  readonly isFixed: boolean;
  readonly combinedBy?: CombineRule;
};

const numberTypes = /^(?:smallint|integer|bigint|numeric|real|double precision|money)$/;
const textTypes = /^(?:text|character|character varying)$/;
/** The server orders these as a job orders their values. It does not for an enum, for example. */
const otherOrderedTypes = /^(?:boolean|bytea|date|timestamp with(?:out)? time zone)$/;

/** @throws `PostgresError` if the column cannot take the rule */
export function withRule<C extends Column>(
  column: C,
  rule: CombineRule,
  { name: table, key }: { readonly name: string; readonly key: readonly string[] | undefined },
): C {
  const { name, type, declared, underlying, isFixed } = column;
  if (key!.includes(name)) throw new PostgresError(`combine has ${name}, which is part of the key`);
  if (isFixed)
    throw new PostgresError(
      `combine cannot change the column ${name} of ${table}, which is GENERATED ALWAYS`,
    );
  const types = rule === "sum" ? [numberTypes] : [numberTypes, textTypes, otherOrderedTypes];
  // `jsonText` gives a JSON column the type of a text.
  if (!types.some((each) => each.test(type)) || underlying.startsWith("json"))
    throw new PostgresError(
      `combine cannot take the ${rule} of the column ${name} of ${table}, which is of type ${declared}: it needs ${rule === "sum" ? "numbers" : "numbers, texts, bytes, booleans, dates or timestamps"}`,
    );
  return { ...column, combinedBy: rule };
}

/** Returns the expression for a column's next value. Like SQL's aggregates, it ignores null. */
export function nextValue({ combinedBy, type }: Column, stored: string, given: string): string {
  if (combinedBy === undefined) return given;
  if (combinedBy === "sum") return `coalesce(${stored} + ${given}, ${stored}, ${given})`;
  // The job has compared its own texts by code point, so the result must not depend on which run has which.
  return `${combinedBy === "min" ? "least" : "greatest"}(${stored}, ${given}${textTypes.test(type) ? ' COLLATE "C"' : ""})`;
}
