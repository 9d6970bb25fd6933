/** The other tables that a write can reach: by foreign keys that act on a deletion, and by inheritance. */
import type { Client } from "pg";
import { partsOfTable, reachedTables } from "../server/table-catalog.js";

/** A foreign key that deletes or changes rows of its table when rows of the target are deleted. */
export interface Dependent {
  readonly id: number;
  readonly table: string;
  readonly effect: "deleted" | "updated";
  /** Whether it refers to the target, and not to another dependent table. */
  readonly isDirect: boolean;
  /** Its columns, each with the one that it refers to; null unless the role can see all rows of its table. */
  readonly pairs: readonly (readonly [string, string])[] | null;
}

/** The tables that inherit from the target. Partitions do not count. */
export interface Heirs {
  readonly names: string;
  /** Whether the target stores nothing, and sends its rows to them, as with TimescaleDB or partitioning by triggers. */
  readonly arePartitions: boolean;
}

export async function dependentsOf(client: Client, sqlName: string): Promise<readonly Dependent[]> {
  const { rows } = await client.query<Dependent>(
    `WITH RECURSIVE ${reachedTables},
     emptied (id) AS (TABLE reached UNION SELECT conrelid FROM pg_constraint JOIN emptied ON confrelid = id AND confdeltype = 'c')
     SELECT conrelid AS id, coalesce(pg_partition_root(conrelid), conrelid::regclass)::text AS "table",
       CASE confdeltype WHEN 'c' THEN 'deleted' ELSE 'updated' END AS effect, confrelid IN (TABLE reached) AS "isDirect",
       (SELECT json_agg(ARRAY[child.attname, parent.attname]) FROM unnest(conkey, confkey) AS pair (own, other)
          JOIN pg_attribute child ON child.attrelid = conrelid AND child.attnum = own
          JOIN pg_attribute parent ON parent.attrelid = confrelid AND parent.attnum = other
        WHERE has_table_privilege(conrelid, 'SELECT') AND has_schema_privilege(connamespace, 'USAGE') AND NOT row_security_active(conrelid)) AS pairs
     FROM pg_constraint WHERE confdeltype IN ('c', 'n', 'd') AND confrelid IN (TABLE emptied) AND conrelid NOT IN (TABLE reached) ORDER BY oid`,
    [sqlName],
  );
  return rows;
}

export async function heirsOf(client: Client, sqlName: string): Promise<Heirs | undefined> {
  // The bits of `tgtype` for FOR EACH ROW, BEFORE and INSERT.
  const beforeInsert = 1 | 2 | 4;
  const { rows } = await client.query<{ names: string[]; mayRoute: boolean; isReadable: boolean }>(
    `WITH RECURSIVE ${partsOfTable}
     SELECT ARRAY(SELECT id::regclass::text FROM parts WHERE id <> c.oid ORDER BY id) AS names, has_any_column_privilege(oid, 'SELECT') AS "isReadable",
       relhasrules OR EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgtype & ${beforeInsert} = ${beforeInsert})
         OR EXISTS (SELECT FROM pg_extension WHERE extname = 'timescaledb') AS "mayRoute"
     FROM pg_class c WHERE oid = $1::regclass AND relkind = 'r' AND EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid)`,
    [sqlName],
  );
  if (rows[0] === undefined) return undefined;
  const { names, mayRoute, isReadable } = rows[0];
  return {
    names: `${names.slice(0, 5).join(", ")}${names.length > 5 ? " and others" : ""}`,
    arePartitions:
      mayRoute && isReadable && (await client.query(`SELECT FROM ONLY ${sqlName} LIMIT 1`)).rowCount === 0,
  };
}
