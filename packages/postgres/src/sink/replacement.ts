/** Deletes the rows that `replace` or a run's partition replaces, and refuses to delete those that the job cannot mean. */
import type { Client } from "pg";
import { quotedIdentifier, quotedText } from "../server/quoting.js";
import { PostgresError } from "../server/server-options.js";
import type { PostgresRow } from "../values/copied-rows.js";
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

/**
 * Returns the rows of a write. If they replace the job's own input, no other source has what they lack, so that is refused.
 *
 * @param named the option `columns`
 * @throws `PostgresError` after skipped input. The rows throw it at their end, if none of them has a column with stored values.
 */
export async function completeRows(
  client: Client,
  table: TargetTable,
  named: readonly string[] | undefined,
  rows: Iterable<PostgresRow>,
): Promise<Iterable<PostgresRow>> {
  const { name, partition, isReplaced, read, skipped, columns } = table;
  if (read === undefined || (!isReplaced && partition === undefined)) return rows;
  if (skipped !== undefined && skipped.records + skipped.files > 0 && table.keepIfSkipped !== false)
    throw new PostgresError(
      `the job reads ${name} and has skipped bad input, so replacing the rows of ${name} would delete the stored rows of what was skipped. The table is unchanged. Repair the job or its input, or use update or sync, which keep such rows. To delete them, set keepIfSkipped: false`,
    );
  if (table.eraseMissing || !table.hasVersions) return rows;
  const counts = columns.map((column) => `count(present.${quotedIdentifier(column.name)}) > 0`);
  const found = await client.query<boolean[]>({
    text: `SELECT ${counts} FROM ${stored(table)} present WHERE ${partition?.condition ?? "true"}`,
    rowMode: "array",
  });
  let lacking = columns.filter((_, index) => found.rows[0]![index]).map((column) => column.name);
  return (function* () {
    let hasRows = false;
    for (const row of rows) {
      hasRows = true;
      if (lacking.length > 0)
        lacking = lacking.filter((column) =>
          Array.isArray(row) ? !named?.includes(column) : !Object.hasOwn(Object(row), column),
        );
      yield row;
    }
    if (hasRows && lacking.length > 0)
      throw new PostgresError(
        `the job reads ${name}, and replacing its rows would erase the stored values of ${lacking.join(", ")}, which no row has. The table is unchanged. To keep them, give those fields too, or use update or sync. To erase them, set eraseMissing: true`,
      );
  })();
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
