/** The keys that the batches of a pipelined write have had, so that a repeated key is treated as it is within one batch. */
import { type MergeCounts, tiedChangesProblem } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier } from "../server/quoting.js";
import { PostgresError } from "../server/server-options.js";
import type { StagedRows } from "./safeguard-rules.js";
import { collatedKeysOf, differs, isEquallyNew, isNotOlder, keysOf, matching, stored } from "./statements.js";
import { mergeText, type TargetTable } from "./target-table.js";

const uniqueViolation = "23505";

/** With `newer`, the table also has the winning row of each key, and the counter that has counted the key. */
export function creatingKeys(table: TargetTable, name: string): string {
  const { columns, key, newer } = table;
  const own = columns
    .filter((column) => key!.includes(column.name) || newer?.includes(column.name))
    .map((column) => `${quotedIdentifier(column.name)} ${column.declared}`);
  return `CREATE TABLE ${name} (${own}, fanfold_row text, fanfold_counter text);
    ALTER TABLE ${name} ENABLE ROW LEVEL SECURITY, REPLICA IDENTITY FULL;
    CREATE UNIQUE INDEX ON ${name} (${newer === undefined ? keysOf(table) : collatedKeysOf(table)})`;
}

/**
 * Adds the keys of a batch to the table `name`, and removes from the batch the rows that lose against earlier ones. Returns
 * what its merge will count too much, since each key counts once.
 *
 * @throws `PostgresError` if a key repeats without `newer`, or neither that nor an order decides
 */
export async function admitKeys(
  client: Client,
  table: TargetTable,
  name: string,
  { staging, given }: StagedRows,
): Promise<Partial<MergeCounts>> {
  const keys = keysOf(table);
  if (table.newer === undefined) {
    await client.query(`INSERT INTO ${name} (${keys}) SELECT ${keys} FROM ${staging}`).catch((error) => {
      if (error.code !== uniqueViolation) throw error;
      const [key = ""] = /\(.*\)/s.exec(error.detail) ?? [];
      throw new PostgresError(`${mergeText(table)} needs one row per key, and 2 rows have the key ${key}`);
    });
    return {};
  }
  const [newer, isSame] = [table.newer.map(quotedIdentifier), matching(table)];
  if (!table.isOrdered)
    await refuseTies(
      client,
      table,
      `SELECT ROW(${table.key!.map((column) => `staged.${quotedIdentifier(column)}`)})::text AS tied FROM ${staging} staged JOIN ${name} present ON ${isSame}
       WHERE ${table.newer.map((column) => isEquallyNew(table, column, "staged")).join(" AND ")} AND ROW(staged.*)::text COLLATE "C" <> present.fanfold_row LIMIT 1`,
    );
  await client.query(
    `DELETE FROM ${staging} staged USING ${name} present WHERE ${isSame} AND ${isNotOlder(table, "staged")} IS NOT TRUE`,
  );
  const counter = `coalesce((SELECT CASE WHEN ${isNotOlder(table, "staged")} IS NOT TRUE THEN 'outdated'
      WHEN ${differs(table, given)} THEN 'updated' ELSE 'unchanged' END FROM ${stored(table)} present WHERE ${isSame} LIMIT 1),
    '${table.merge!.mode === "update" ? "unmatched" : "inserted"}')`;
  const ifWritten = (then: string, otherwise: string): string =>
    `CASE WHEN present.fanfold_counter IN ('inserted', 'updated') THEN ${then}.fanfold_counter ELSE ${otherwise}.fanfold_counter END`;
  const { rows } = await client.query<[string, number]>({
    text: `WITH judged AS (SELECT ${keys}, ${newer}, ROW(staged.*)::text AS fanfold_row, ${counter} AS fanfold_counter FROM ${staging} staged),
      noted AS (INSERT INTO ${name} AS present (${keys}, ${newer}, fanfold_row, fanfold_counter) TABLE judged ON CONFLICT (${keys})
        DO UPDATE SET ${newer.map((column) => `${column} = EXCLUDED.${column}`)}, fanfold_row = EXCLUDED.fanfold_row, fanfold_counter = ${ifWritten("present", "EXCLUDED")})
      SELECT ${ifWritten("staged", "present")}, count(*)::float8 FROM judged staged JOIN ${name} present ON ${isSame} GROUP BY 1`,
    rowMode: "array",
  });
  return Object.fromEntries(rows);
}

/** Runs a statement that returns the keys with undecided changes, as `tied`. @throws `PostgresError` if there is one */
export async function refuseTies(client: Client, table: TargetTable, statement: string): Promise<void> {
  const [row] = (await client.query<{ tied: string }>(statement)).rows;
  if (row !== undefined)
    throw new PostgresError(tiedChangesProblem(`(${table.key!.join(", ")})=${row.tied}`, table.newer!));
}
