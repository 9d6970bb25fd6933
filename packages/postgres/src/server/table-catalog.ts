/** Catalog queries about a table that both reading and writing need. */
import type { Client } from "pg";
import { quotedName } from "./quoting.js";

/** A recursive query for the table `$1` with its partitions and the tables that inherit from it. */
export const partsOfTable =
  "parts (id) AS (SELECT $1::regclass::oid UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = id)";

/** Like `partsOfTable`, with the relations that views and rules refer to. */
export const reachedTables = `reached (id) AS (
  SELECT to_regclass($1)::oid UNION SELECT child FROM reached, LATERAL (
    SELECT inhrelid FROM pg_inherits WHERE inhparent = id UNION ALL
    SELECT refobjid FROM pg_rewrite r JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = r.oid
    WHERE ev_class = id AND refclassid = 'pg_class'::regclass) links (child))`;

/** Returns the columns of the primary key, in order; none if the table has no such key. */
export async function primaryKeyOf(client: Client, table: string): Promise<readonly string[]> {
  const { rows } = await client.query<{ name: string }>(
    `SELECT a.attname AS name FROM pg_index i JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = ANY (i.indkey[0:i.indnkeyatts - 1])
     WHERE i.indrelid = $1::regclass AND i.indisprimary ORDER BY array_position(i.indkey::int2[], a.attnum)`,
    [quotedName(table)],
  );
  return rows.map(({ name }) => name);
}

export interface ForeignTable {
  readonly name: string;
  readonly wrapper: string;
  /**
   * Whether a rollback is known to undo writes to the table. This is true only for `postgres_fdw`. With
   * `mysql_fdw` and `mongo_fdw`, for example, the writes remain.
   */
  readonly rollsBack: boolean;
}

/** Returns the foreign tables among a table, its partitions, and the relations that its views and rules refer to. */
export async function foreignTablesOf(client: Client, sqlName: string): Promise<readonly ForeignTable[]> {
  const { rows } = await client.query<ForeignTable>(
    `WITH RECURSIVE ${reachedTables}
     SELECT ftrelid::regclass::text AS name, fdwname AS wrapper, coalesce(prosrc = 'postgres_fdw_handler', false) AS "rollsBack"
     FROM pg_foreign_table JOIN pg_foreign_server s ON s.oid = ftserver JOIN pg_foreign_data_wrapper w ON w.oid = srvfdw
       LEFT JOIN pg_proc p ON p.oid = fdwhandler
     WHERE ftrelid IN (TABLE reached) ORDER BY ftrelid`,
    [sqlName],
  );
  return rows;
}

/** Returns the foreign keys of a table to itself that act on a deletion, each as pairs of a column and the column that it refers to. */
export async function selfReferencesOf(
  client: Client,
  sqlName: string,
): Promise<readonly (readonly (readonly [string, string])[])[]> {
  const { rows } = await client.query<{ pairs: [string, string][] }>(
    `SELECT json_agg(ARRAY[child.attname, parent.attname]) AS pairs FROM pg_constraint c, unnest(conkey, confkey) AS pair (own, other)
       JOIN pg_attribute child ON child.attrelid = to_regclass($1) AND child.attnum = own
       JOIN pg_attribute parent ON parent.attrelid = to_regclass($1) AND parent.attnum = other
     WHERE conrelid = to_regclass($1) AND confrelid = conrelid AND confdeltype IN ('c', 'n', 'd') GROUP BY c.oid`,
    [sqlName],
  );
  return rows.map(({ pairs }) => pairs);
}
