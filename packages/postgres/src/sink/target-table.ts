/** A sink's target table: creating it, describing it, and the statements that change it. */
import type { Client } from "pg";
import { quotedIdentifier, quotedName, quotedText } from "../server/quoting.js";
import { PostgresError } from "../server/server-options.js";
import { type ForeignTable, foreignTablesOf, partsOfTable, primaryKeyOf } from "../server/table-catalog.js";
import { typeCatalog } from "../server/type-catalog.js";
import type { TableColumn } from "../values/column-texts.js";
import { columnWarnings } from "../values/column-warnings.js";
import { columnOf, type Table } from "../values/copied-rows.js";
import type { PostgresSinkOptions } from "./sink-options.js";

export interface TargetColumn extends TableColumn {
  /** The column's type as it was declared, such as `numeric(10,2)`. */
  readonly declared: string;
  /** Whether the column is `GENERATED ALWAYS AS IDENTITY`, so that no UPDATE may set it. */
  readonly isFixed: boolean;
}

export interface TargetTable extends Table {
  readonly columns: readonly TargetColumn[];
  /** The table's quoted name, with its schema. */
  readonly sqlName: string;
  /** The columns of an upsert's key. */
  readonly key: readonly string[] | undefined;
  readonly isReplaced: boolean;
  /** The statements that created the table in this transaction; none if it existed. */
  readonly creation: readonly string[];
  /** Whether the table, a partition or a child table has a user-defined trigger. */
  readonly hasTriggers: boolean;
  readonly hasRowSecurity: boolean;
  /** Whether the target is an automatically updatable view. */
  readonly isPlainView: boolean;
  /** The foreign tables that rows may reach: the table itself, its partitions, and the tables behind its views and rules. */
  readonly foreignTables: readonly ForeignTable[];
}

type Facts = Pick<TargetTable, "sqlName" | "hasTriggers" | "hasRowSecurity" | "isPlainView">;

/**
 * Creates the table if the options ask for that, and describes it. @throws `PostgresError` if the options do
 * not fit it
 */
export async function openTarget(client: Client, options: PostgresSinkOptions): Promise<TargetTable> {
  const { table: name, columns: named = [], jsonText = [], replace: isReplaced = false } = options;
  const creation = await creationOf(client, options);
  for (const statement of creation) await client.query(statement);
  const facts = await factsOf(client, quotedName(name));
  const columns = (await columnsOf(client, name)).map((column) =>
    jsonText.includes(column.name) ? { ...column, type: column.type.replace(/^jsonb?/, "text") } : column,
  );
  const key = await keyOf(client, options);
  for (const column of [...named, ...jsonText, ...(key ?? [])]) columnOf({ name, columns }, column);
  if (options.columns !== undefined) checkHasKey({ name, key }, named);
  const whyOnlyGiven =
    key === undefined
      ? facts.isPlainView
        ? "may have a default in the view's table"
        : undefined
      : "keeps its value in an upsert unless rows have it";
  const foreignTables = await foreignTablesOf(client, facts.sqlName);
  return {
    ...facts,
    foreignTables,
    name,
    columns,
    key,
    isReplaced: isReplaced === true,
    creation,
    whyOnlyGiven,
  };
}

/** @throws `PostgresError` */
export function checkHasKey(
  { name, key = [] }: Pick<TargetTable, "name" | "key">,
  columns: readonly string[],
): void {
  const missing = key.find((column) => !columns.includes(column));
  if (missing !== undefined)
    throw new PostgresError(`the rows for ${name} lack the column ${missing} of the upsert's key`);
}

/** Returns the statements that empty a table that is replaced. */
export function emptying({ sqlName, isReplaced }: TargetTable): readonly string[] {
  if (!isReplaced) return [];
  // Waits for other jobs that replace the table: DELETE does not see their rows before they commit, and would leave them.
  const lock = `SELECT pg_advisory_xact_lock(hashtext('fanfold'), ${quotedText(sqlName)}::regclass::oid::int)`;
  return [lock, `DELETE FROM ${sqlName}`];
}

/**
 * Returns the statement that inserts or upserts the rows of `from`, a table with only the `given` columns.
 */
export function insertion(table: TargetTable, given: readonly string[], from: string): string {
  const names = given.map(quotedIdentifier).join(", ");
  const insert = `INSERT INTO ${table.sqlName} (${names}) OVERRIDING SYSTEM VALUE SELECT ${names} FROM ${from}`;
  if (table.key === undefined) return insert;
  const updates = assignments(table, given, "EXCLUDED");
  const keys = table.key.map(quotedIdentifier).join(", ");
  // Sort by key, so that two jobs that upsert the same rows cannot deadlock.
  return `${insert} ORDER BY ${keys} ON CONFLICT (${keys}) DO ${updates === "" ? "NOTHING" : `UPDATE SET ${updates}`}`;
}

/**
 * Returns statements that upsert by updating the existing rows first. `ON CONFLICT` checks the row that it would insert before it looks
 * for the key, and so fails if a constraint needs a column that is not given. Returns undefined if that cannot be the case.
 */
export function updateThenInsertion(
  table: TargetTable,
  given: readonly string[],
  from: string,
): readonly string[] | undefined {
  const { sqlName, key, columns } = table;
  if (key === undefined || columns.every(({ name }) => given.includes(name))) return undefined;
  const keys = key.map(quotedIdentifier);
  const matches = keys.map((name) => `present.${name} = staged.${name}`).join(" AND ");
  const insertMissing = (existing: string): string =>
    insertion(
      table,
      given,
      `${from} staged WHERE NOT EXISTS (SELECT FROM ${existing} present WHERE ${matches})`,
    );
  const updates = assignments(table, given, "staged");
  if (updates === "") return [insertMissing(sqlName)];
  const stagedKeys = keys.map((name) => `staged.${name}`).join(", ");
  return [
    // Lock the rows in key order first, because UPDATE locks them in no particular order.
    `SELECT count(*) FROM (SELECT FROM ${sqlName} present JOIN ${from} staged ON ${matches} ORDER BY ${stagedKeys} FOR NO KEY UPDATE OF present) locked`,
    `WITH updated AS (UPDATE ${sqlName} present SET ${updates} FROM ${from} staged WHERE ${matches} RETURNING ${stagedKeys}) ${insertMissing("updated")}`,
  ];
}

function assignments({ key, columns }: TargetTable, given: readonly string[], source: string): string {
  return columns
    .filter(({ name, isFixed }) => given.includes(name) && !key?.includes(name) && !isFixed)
    .map(({ name }) => `${quotedIdentifier(name)} = ${source}.${quotedIdentifier(name)}`)
    .join(", ");
}

async function creationOf(
  client: Client,
  { table, create }: PostgresSinkOptions,
): Promise<readonly string[]> {
  if (create === undefined) return [];
  // Even with IF NOT EXISTS, the server asks for the right to create tables.
  const { rows } = await client.query<{ schema: string | null }>(
    "SELECT current_schema() AS schema WHERE to_regclass($1) IS NULL",
    [quotedName(table)],
  );
  return rows.flatMap(({ schema }) => {
    const name = `${schema === null || table.includes(".") ? "" : `${quotedIdentifier(schema)}.`}${quotedName(table)}`;
    const columns = Object.entries(create).map(([column, type]) => `${quotedIdentifier(column)} ${type}`);
    return [
      // Take a lock first, because IF NOT EXISTS fails if another transaction is creating the table.
      `SELECT pg_advisory_xact_lock(hashtext('fanfold create'), hashtext(${quotedText(name)}))`,
      `CREATE TABLE IF NOT EXISTS ${name} (${columns.join(", ")})`,
    ];
  });
}

async function factsOf(client: Client, name: string): Promise<Facts> {
  // The bits of `tgtype` for INSTEAD OF and INSERT.
  const insteadOfInsert = 64 | 4;
  const { rows } = await client.query<Facts>(
    `WITH RECURSIVE ${partsOfTable}
     SELECT format('%s.%I', relnamespace::regnamespace, relname) AS "sqlName", row_security_active(oid) AS "hasRowSecurity",
       EXISTS (SELECT FROM pg_trigger WHERE tgrelid IN (TABLE parts) AND NOT tgisinternal AND tgenabled <> 'D') AS "hasTriggers",
       relkind = 'v' AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgtype & ${insteadOfInsert} = ${insteadOfInsert}) AS "isPlainView"
     FROM pg_class c WHERE oid = $1::regclass`,
    [name],
  );
  return rows[0]!;
}

async function columnsOf(client: Client, table: string): Promise<readonly TargetColumn[]> {
  type Row = Pick<TargetColumn, "name" | "declared" | "hasDefault" | "isFixed"> &
    Readonly<Record<"id" | "own" | "cents", number>>;
  const { rows } = await client.query<Row>(
    `SELECT attname AS name, atttypid AS id, atttypmod AS own, format_type(atttypid, atttypmod) AS declared, attidentity = 'a' AS "isFixed",
       atthasdef OR attidentity <> '' OR typdefault IS NOT NULL AS "hasDefault", scale(0::money::numeric) AS cents
     FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid
     WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum`,
    [quotedName(table)],
  );
  const typeOf = await typeCatalog(
    client,
    rows.map(({ id }) => id),
  );
  return rows.map(({ id, own, cents, ...column }) => {
    const { name: type, delimiter, modifier: inherited } = typeOf(id);
    const modifier = /^money(?:\[|$)/.test(type) ? cents : Math.max(own, inherited);
    return {
      ...column,
      type,
      delimiter,
      modifier,
      warn: columnWarnings(`postgresSink(${table})`, column.name),
    };
  });
}

async function keyOf(
  client: Client,
  { table, upsert = false, replace }: PostgresSinkOptions,
): Promise<readonly string[] | undefined> {
  if (upsert === false || replace === true) return undefined;
  if (upsert !== true) return [upsert].flat();
  const key = await primaryKeyOf(client, table);
  if (key.length > 0) return key;
  throw new PostgresError(
    `${table} has no primary key: name the columns of a unique index, as in upsert: ["id"]`,
  );
}
