/** Narrows the read of a table to the columns and rows that its stage needs. */
import type { ScanContext } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier, quotedName } from "../server/quoting.js";
import { partsOfTable } from "../server/table-catalog.js";
import { mayBeInvalid, mayMeet, mayThrowIfCompared, type ScannedColumn } from "./column-conditions.js";

interface Described<C> {
  readonly table?: string | undefined;
  readonly columns: readonly C[];
}

interface Scan<C> {
  readonly columns: readonly C[];
  /** Holds at least for each row that the filters keep or fail on, or that does not fit the declared fields. */
  readonly condition: string;
}

export async function scanOf<C extends ScannedColumn>(
  client: Client,
  { table, columns }: Described<C>,
  { columns: used, where = [] }: ScanContext,
): Promise<Scan<C>> {
  const names = [...(used ?? []), ...where.map(({ field }) => field)];
  // The message about a misspelled field needs a row, with all the fields that do exist.
  if (table === undefined || !names.every((name) => columns.some((column) => column.name === name)))
    return { columns, condition: "true" };
  return {
    columns: columns.filter(({ name, spec }) => spec !== undefined || (used?.includes(name) ?? true)),
    condition: where.length === 0 ? "true" : rowCondition(columns, where, await factsOf(client, table)),
  };
}

function rowCondition(
  columns: readonly ScannedColumn[],
  where: NonNullable<ScanContext["where"]>,
  { isStored, isUtf8, notNull }: TableFacts,
): string {
  if (!isStored) return "true";
  const ifNull = (name: string): string[] =>
    notNull.includes(name) ? [] : [`${quotedIdentifier(name)} IS NULL`];
  const terms: string[] = [];
  for (const condition of where) {
    const column = columns.find(({ name }) => name === condition.field)!;
    if (mayThrowIfCompared(column)) break;
    // Another encoding has another order, and may lack the constant's characters.
    const term = condition.type === "string" && !isUtf8 ? undefined : mayMeet(column, condition);
    // `null < 1` is true. A declared field is `undefined` instead, which meets no condition.
    const keepsNull = column.spec === undefined && condition.is !== "===";
    if (term !== undefined) terms.push(`(${[term, ...(keepsNull ? ifNull(column.name) : [])].join(" OR ")})`);
  }
  if (terms.length === 0) return "true";
  const required = columns.filter(({ spec }) => spec?.isOptional === false);
  return [
    terms.join(" AND "),
    ...required.flatMap(({ name }) => ifNull(name)),
    ...columns.flatMap(mayBeInvalid),
  ].join(" OR ");
}

interface TableFacts {
  /**
   * Whether the server itself stores all rows. In a view, it might test a condition before the view's own, and so fail in a cast that
   * those guard. A foreign table compares by the rules of another system.
   */
  readonly isStored: boolean;
  readonly isUtf8: boolean;
  /** Columns that are certain to have no null. A needless test for null would keep the server from using an index. */
  readonly notNull: readonly string[];
}

/** An inheriting table may have dropped `NOT NULL`. From version 18 on, that may be `NOT VALID`, and the server drops needless tests itself. */
async function factsOf(client: Client, table: string): Promise<TableFacts> {
  const { rows } = await client.query<TableFacts>(
    `WITH RECURSIVE ${partsOfTable}
     SELECT bool_and(relkind IN ('r', 'p', 'm')) AS "isStored", current_setting('server_encoding') = 'UTF8' AS "isUtf8",
       ARRAY(SELECT attname::text FROM pg_attribute
         WHERE attrelid = ANY (ARRAY(TABLE parts)) AND current_setting('server_version_num')::int < 180000
         GROUP BY attname HAVING bool_and(attnotnull)) AS "notNull"
     FROM pg_class WHERE oid = ANY (ARRAY(TABLE parts))`,
    [quotedName(table)],
  );
  return rows[0]!;
}
