/** Deletes the rows that `replace` or a run's partition replaces, and refuses to delete those that the job cannot mean. */
import type { Client } from "pg";
import { quotedText } from "../server/quoting.js";
import { PostgresError } from "../server/server-options.js";
import { isWrittenSince } from "./read-mark.js";
import { lockOf, stored } from "./statements.js";
import type { TargetTable } from "./target-table.js";

/** The SQLSTATE with which `emptying` refuses. PostgreSQL does not use its class. */
export const changedSinceRead = "FF001";
/** A DELETE that has waited for a row's lock sees the version of a transaction that is later than its snapshot. */
const laterTransactionsMax: number = 2 ** 24;

/** Returns the statements that empty a table or partition that is replaced. @throws `PostgresError` if later changes cannot be seen */
export function emptying(table: TargetTable): readonly string[] {
  const { name, partition, isReplaced, read, keepEdits, hasVersions } = table;
  if (!isReplaced && partition === undefined) return [];
  const rows = `FROM ${stored(table)} present WHERE ${partition?.condition ?? "true"}`;
  // Waits for other jobs that replace the table: DELETE does not see their rows before they commit, and would leave them.
  const lock = lockOf(table);
  if (read === undefined || keepEdits === false) return [lock, `DELETE ${rows}`];
  if (!hasVersions) throw unseenChangesError(table);
  const isLate = isWrittenSince(read, laterTransactionsMax);
  const message = `replacing the rows of ${name} would delete rows that were changed or inserted after the job began to read the table. The table is unchanged. Run the job again, or use sync, which keeps such rows. To delete them, set keepEdits: false`;
  const refusal = `BEGIN IF EXISTS (SELECT ${rows} AND ${isLate}) THEN
    RAISE USING ERRCODE = '${changedSinceRead}', MESSAGE = ${quotedText(message)}; END IF; END`;
  return [
    lock,
    `DELETE ${rows} AND NOT ${isLate}`,
    `DO ${quotedText(`#variable_conflict use_column\n${refusal}`)}`,
  ];
}

export function unseenChangesError({ name }: TargetTable): PostgresError {
  return new PostgresError(
    `the job reads ${name} and would overwrite any changes since then, but cannot see the changes of ${name}, because only a stored table with SELECT on all columns shows them: write to such a table, use update or upsert with newer and a version column, or set keepEdits: false`,
  );
}

/** @throws `PostgresError` if tables that inherit from the target have rows that a plain DELETE would reach */
export async function checkHeirs(client: Client, table: TargetTable): Promise<void> {
  const { name, sqlName, heirs, isReplaced, partition, reachesHeirs, hasVersions } = table;
  if ((!isReplaced && partition === undefined) || heirs?.arePartitions !== false || reachesHeirs) return;
  const inherited = `SELECT FROM ${sqlName} WHERE tableoid <> ${quotedText(sqlName)}::regclass AND ${partition?.condition ?? "true"} LIMIT 1`;
  if (hasVersions && (await client.query(inherited)).rowCount === 0) return;
  throw new PostgresError(
    `replacing the rows of ${name} would also delete those of the tables that inherit from it (${heirs.names}): use sync to keep them, or set replaceInherited: true to delete them`,
  );
}
