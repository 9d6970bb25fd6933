/**
 * Checks that a sink can write its table, without writing a row, and chooses between a prepared transaction
 * and a staging table.
 */
import type { Client } from "pg";
import { quotedIdentifier, quotedName } from "../server/quoting.js";
import { codeOf } from "../server/server-errors.js";
import { PostgresError } from "../server/server-options.js";
import { checkHeirs } from "./replacement.js";
import { keysOf } from "./statements.js";
import { mergeText, type TargetTable } from "./target-table.js";

type Command = "INSERT" | "UPDATE" | "DELETE" | "SELECT";
/** The letter of each command in `pg_policy.polcmd`. */
const policyLetters: Readonly<Record<Command, string>> = {
  INSERT: "a",
  UPDATE: "w",
  DELETE: "d",
  SELECT: "r",
};
const noMatchingIndex = "42P10";

/** @throws `PostgresError` */
export async function checkTarget(client: Client, table: TargetTable): Promise<void> {
  const mode = table.merge?.mode;
  const commands: readonly Command[] = [
    ...(mode === "update" ? [] : (["INSERT"] as const)),
    ...(table.isReplaced || mode === "sync" || table.deleteIf !== undefined ? (["DELETE"] as const) : []),
    ...(table.key === undefined ? [] : (["UPDATE", "SELECT"] as const)),
  ];
  await checkRights(client, table, commands);
  if (table.hasRowSecurity) for (const command of commands) await checkPolicy(client, table, command);
  if (table.isReplaced) await checkReferences(client, table);
  await checkHeirs(client, table);
  if (mode !== undefined) checkMerge(table);
  await (mode === "update" ? checkUniqueKey : checkStatements)(client, table);
}

function checkMerge({
  name,
  merge,
  foreignTables,
  hasRules,
  isPlainView,
  refersToItself,
  deleteIf,
}: TargetTable): void {
  const { mode, commitEvery } = merge!;
  if (foreignTables.length > 0 || (hasRules && !isPlainView))
    throw new PostgresError(
      `${mode === "upsert" ? "commitEvery" : mode} cannot write to ${name}, which has rules or foreign tables: name the table that stores the rows`,
    );
  if (commitEvery !== undefined && refersToItself && (mode !== "update" || deleteIf !== undefined))
    throw new PostgresError(
      `${name} has a foreign key to itself, so a batch could insert a row before its parent, or delete the children of a later batch: remove commitEvery`,
    );
}

/** Asks the catalog, because a role that only updates may not plan an `INSERT`. */
async function checkUniqueKey(client: Client, table: TargetTable): Promise<void> {
  const { rowCount } = await client.query(
    `SELECT FROM pg_index WHERE indrelid = $1::regclass AND indisunique AND indisvalid AND indpred IS NULL
       AND indkey[0:indnkeyatts - 1] <@ ARRAY(SELECT attnum FROM pg_attribute WHERE attrelid = indrelid AND attname = ANY ($2))`,
    [table.sqlName, table.key],
  );
  if (rowCount === 0 && !table.isPlainView) throw missingIndex(table);
}

function missingIndex(table: TargetTable): PostgresError {
  return new PostgresError(
    `${mergeText(table)} needs a unique index on its key: CREATE UNIQUE INDEX ON ${table.sqlName} (${keysOf(table)})`,
  );
}

async function checkRights(
  client: Client,
  { name, sqlName }: TargetTable,
  commands: readonly Command[],
): Promise<void> {
  const tests = commands.map(
    (each) => `has_${each === "DELETE" ? "table" : "any_column"}_privilege($1::regclass, '${each}')`,
  );
  const { rows } = await client.query<{ role: string }>(
    `SELECT current_user AS role WHERE NOT (${tests.join(" AND ")})`,
    [sqlName],
  );
  for (const { role } of rows) {
    const grant = `GRANT ${commands.join(", ")} ON ${quotedName(name)} TO ${quotedIdentifier(role)}`;
    throw new PostgresError(
      `${role} has no permission to write to the table ${name}; its owner can grant it: ${grant}`,
    );
  }
}

/**
 * Checks that row-level security has a policy for the command. Without one, an INSERT fails for every row,
 * and a DELETE silently deletes none.
 */
async function checkPolicy(client: Client, { name, sqlName }: TargetTable, command: Command): Promise<void> {
  const { rows } = await client.query<{ role: string }>(
    `SELECT current_user AS role WHERE NOT EXISTS (
       SELECT FROM pg_policy, unnest(polroles) AS role WHERE polrelid = $1::regclass AND polpermissive AND polcmd IN ('*', $2)
         AND CASE role WHEN 0 THEN true ELSE pg_has_role(role, 'USAGE') END)`,
    [sqlName, policyLetters[command]],
  );
  for (const { role } of rows)
    throw new PostgresError(
      `${name} has row-level security, and no policy allows ${command} to ${role}: create one, or use a role with BYPASSRLS`,
    );
}

/**
 * Checks the foreign keys that refer to a table that is replaced. Replacing deletes all rows, even those that
 * are then inserted again with the same key. A foreign key can cascade these deletes to other tables.
 */
async function checkReferences(client: Client, table: TargetTable): Promise<void> {
  // A view's rows are deleted in the tables that its rule depends on.
  const { rows } = await client.query<{ name: string; other: string }>(
    `WITH RECURSIVE links (parent, child) AS (
       SELECT inhparent, inhrelid FROM pg_inherits UNION ALL
       SELECT ev_class, refobjid FROM pg_rewrite r JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = r.oid
       WHERE $2 AND refclassid = 'pg_class'::regclass),
     parts (id) AS (SELECT $1::regclass::oid UNION SELECT child FROM links JOIN parts ON parent = id)
     SELECT conname AS name, conrelid::regclass::text AS other FROM pg_constraint
     WHERE confdeltype IN ('c', 'n', 'd') AND confrelid IN (TABLE parts) AND conrelid NOT IN (TABLE parts) ORDER BY oid`,
    [table.sqlName, table.isPlainView],
  );
  for (const { name, other } of rows)
    throw new PostgresError(
      `replacing the rows of ${table.name} would delete or change rows of ${other}, by ON DELETE of its foreign key ${name}: use upsert instead`,
    );
}

/**
 * Has the server plan the sink's statements. That finds views that cannot be written and keys without an
 * index, and fires no trigger.
 */
async function checkStatements(client: Client, table: TargetTable): Promise<void> {
  const { sqlName, key, isReplaced } = table;
  const keys = key?.map(quotedIdentifier).join(", ");
  const conflict = keys === undefined ? "" : ` ON CONFLICT (${keys}) DO NOTHING`;
  try {
    await client.query(`EXPLAIN INSERT INTO ${sqlName} DEFAULT VALUES${conflict}`);
  } catch (error) {
    throw codeOf(error) === noMatchingIndex ? missingIndex(table) : error;
  }
  if (isReplaced) await client.query(`EXPLAIN DELETE FROM ${sqlName}`);
}

interface ServerFacts {
  readonly role: string;
  readonly slots: number;
  readonly used: number;
  readonly mayCreate: boolean;
  readonly hasEventTriggers: boolean;
}

/**
 * Whether the rows go through a staging table in `schema`. A prepared transaction is preferred, because it
 * writes each row once and its commit cannot fail.
 * @throws `PostgresError` if neither can be used
 */
export async function usesStaging(
  client: Client,
  table: TargetTable,
  schema: string,
  { wanted, loadsFiles }: { readonly wanted: boolean | undefined; readonly loadsFiles: boolean },
): Promise<boolean> {
  const { rows } = await client.query<ServerFacts>(
    `SELECT current_user AS role, current_setting('max_prepared_transactions')::int AS slots,
       (SELECT count(*)::int FROM pg_prepared_xacts) AS used, has_schema_privilege($1::regnamespace, 'CREATE') AS "mayCreate",
       EXISTS (SELECT FROM pg_event_trigger WHERE evtenabled <> 'D') AS "hasEventTriggers"`,
    [schema],
  );
  const { role, slots, used, mayCreate, hasEventTriggers } = rows[0]!;
  const need = wanted === true ? "staging is true" : stagingReason(table, slots, loadsFiles);
  if (need === undefined) {
    // The server refuses to prepare a transaction that has sent a notification or changed a foreign table, and says so only at the end.
    const mayRefuse =
      table.hasTriggers || table.foreignTables.length > 0 || (table.creation.length > 0 && hasEventTriggers);
    return wanted !== false && mayCreate && (mayRefuse || used >= slots);
  }
  const because = `the rows for ${table.name} need a staging table, because ${need}`;
  if (wanted === false) throw new PostgresError(`${because}: remove "staging: false"`);
  if (mayCreate) return true;
  throw new PostgresError(
    `${because}; the schema's owner can allow that: GRANT CREATE ON SCHEMA ${schema} TO ${quotedIdentifier(role)}`,
  );
}

function stagingReason(
  { key, isPlainView, hasRowSecurity, hasNewColumns, partition }: TargetTable,
  slots: number,
  loadsFiles: boolean,
): string | undefined {
  if (partition !== undefined) return "they are checked against the partition";
  if (loadsFiles)
    return "the prepared transaction of a killed run of newFiles() or once would block the next one";
  if (hasNewColumns) return "adding columns would block the table's readers until the commit";
  if (key !== undefined) return "COPY cannot upsert";
  if (isPlainView) return "COPY cannot write to a view";
  if (hasRowSecurity) return "COPY cannot write to a table with row-level security";
  return slots === 0 ? "the server's max_prepared_transactions is 0" : undefined;
}
