/** Applies a run's `once` and `partition` to a sink. */
import { mergeModeOf, type SinkTransaction } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier, quotedText } from "../server/quoting.js";
import { PostgresError } from "../server/server-options.js";
import type { PostgresSinkOptions } from "./sink-options.js";
import { operator } from "./statements.js";
import type { TargetTable } from "./target-table.js";

/**
 * A submission refuses such a run first, unless a custom sink hides this one from it.
 * @throws `PostgresError` if a repeat of the run would add its rows to the totals again
 */
export function checkMarked({ combine }: PostgresSinkOptions, isMarked: boolean): void {
  if (combine !== undefined && !isMarked)
    throw new PostgresError(
      "combine would add the rows again if the run were repeated: read the input with newFiles() or newRows(), or give the run a key with once",
    );
}

/** @throws `PostgresError` if the sink could not honour the run's key or partition */
export function checkRun(options: PostgresSinkOptions, { once, partition }: SinkTransaction): void {
  if (once !== undefined && options.commitEvery !== undefined)
    throw new PostgresError(
      "commitEvery cannot be used with once, whose key must commit together with all rows",
    );
  const other = options.replace === true ? "replace" : mergeModeOf(options);
  if (partition !== undefined && other !== undefined)
    throw new PostgresError(
      `${other} cannot be used with a partition, which itself says which rows are replaced`,
    );
}

/** Returns the table with the condition of the rows that are replaced. @throws `PostgresError` if it does not fit the table */
export async function withPartition(
  client: Client,
  table: TargetTable,
  partition: SinkTransaction["partition"],
): Promise<TargetTable> {
  if (partition === undefined) return table;
  const columns = Object.keys(partition);
  const missing = columns.find((name) => !table.columns.some((column) => column.name === name));
  if (missing !== undefined)
    throw new PostgresError(`${table.name} has no column ${missing} for the partition`);
  const condition = columns
    .map((name) => `${quotedIdentifier(name)} ${operator(table, name, "=")} ${quotedText(partition[name]!)}`)
    .join(" AND ");
  // This tries the values and the privileges.
  await client.query(`EXPLAIN DELETE FROM ${table.sqlName} WHERE ${condition}`);
  return { ...table, partition: { columns, condition } };
}

/** @throws `PostgresError` if a staged row is outside the partition */
export async function checkWithin(
  client: Client,
  { name, partition }: TargetTable,
  { staging, given }: { readonly staging: string; readonly given: readonly string[] },
): Promise<void> {
  if (partition === undefined || given.length === 0) return;
  const { columns, condition } = partition;
  const missing = columns.find((column) => !given.includes(column));
  if (missing !== undefined)
    throw new PostgresError(`the rows for ${name} lack the column ${missing} of the partition`);
  const { rows } = await client.query<{ value: string }>(
    `SELECT ROW(${columns.map(quotedIdentifier).join(", ")})::text AS value FROM ${staging} WHERE (${condition}) IS NOT TRUE LIMIT 1`,
  );
  if (rows[0] !== undefined)
    throw new PostgresError(
      `this run replaces only the rows of ${name} with ${condition}, but it has a row with (${columns.join(", ")})=${rows[0].value}`,
    );
}
