/** Catalog queries about a table that both reading and writing need. */
import type { Client } from "pg";
import { quotedName } from "./quoting.js";

/** A recursive query for the table `$1` with its partitions and the tables that inherit from it. */
export const partsOfTable =
  "parts (id) AS (SELECT $1::regclass::oid UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = id)";

/** Returns the columns of the primary key, in order; none if the table has no such key. */
export async function primaryKeyOf(client: Client, table: string): Promise<readonly string[]> {
  const { rows } = await client.query<{ name: string }>(
    `SELECT a.attname AS name FROM pg_index i JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = ANY (i.indkey[0:i.indnkeyatts - 1])
     WHERE i.indrelid = $1::regclass AND i.indisprimary ORDER BY array_position(i.indkey::int2[], a.attnum)`,
    [quotedName(table)],
  );
  return rows.map(({ name }) => name);
}
