/** Finds out which tables and columns a source reads, without reading a row. */

import { isTransientError, type LoadingTransaction } from "@fanfold/job";
import type { Client } from "pg";
import { quotedName } from "../server/quoting.js";
import { withServer } from "../server/server.js";
import { tablesBehind } from "./function-reads.js";
import { beginReading, type Reading, readings, selectedOf } from "./reading.js";
import { relationText } from "./splits.js";

export interface ReadTables {
  /** See `databaseOf`. */
  readonly database: string;
  /** The ids of the relations, including those behind views and functions; `undefined` if it may read any. */
  readonly ids: readonly number[] | undefined;
  /**
   * The only columns that decide the result, if that is certain. A plan does not prove it for a query, a view or a policy:
   * it lacks the conditions that a partial index or the choice of partitions has settled.
   */
  readonly names: readonly string[] | undefined;
  /** About how many pages a query reads, by the planner's cost; `undefined` for a whole table. */
  readonly pages: number | undefined;
}

/** Identifies a database, whatever the address and the role of the connection. */
export async function databaseOf(client: Client): Promise<string> {
  const { rows } = await client.query<{ id: string }>(
    "SELECT concat(extract(epoch FROM pg_postmaster_start_time()), ' ', current_database()) AS id",
  );
  return rows[0]!.id;
}

/** Returns what each `postgres()` source of a job reads. An invalid source is left to report its own error. */
export async function tablesReadBy({
  sources = [],
  params,
}: LoadingTransaction): Promise<readonly ReadTables[]> {
  const all: ReadTables[] = [];
  for (const reading of sources.flatMap(({ read }) => (read && readings.get(read)) ?? [])) {
    await withServer(reading, async (client) => {
      await beginReading(client, { params });
      all.push(await readTablesOf(client, reading));
      await client.query("COMMIT");
    }).catch((error: unknown) => {
      if (isTransientError(error)) throw error;
    });
  }
  return all;
}

/** It needs a new transaction, because the locks of the planner tell which relations a query uses. */
async function readTablesOf(client: Client, relation: Reading): Promise<ReadTables> {
  const explained = await client.query<{ "QUERY PLAN": [{ Plan: { "Total Cost": number } }] }>(
    `EXPLAIN (VERBOSE, FORMAT JSON) SELECT ${selectedOf(relation)} FROM ${relationText(relation)}`,
  );
  const locks = await client.query<{ id: number }>(
    "SELECT relation AS id FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'relation'",
  );
  const [{ Plan: plan }] = explained.rows[0]!["QUERY PLAN"];
  const hidden = await tablesBehind(client, textsOf(plan));
  const { table, declared } = relation;
  const plain = await client.query(
    "SELECT FROM pg_class WHERE oid = to_regclass($1) AND relkind IN ('r', 'p') AND NOT row_security_active(oid)",
    [table && quotedName(table)],
  );
  return {
    database: await databaseOf(client),
    ids: hidden && [...locks.rows.map(({ id }) => id), ...hidden],
    names: plain.rowCount === 1 ? declared?.map(({ name }) => name) : undefined,
    pages: table === undefined ? plan["Total Cost"] : undefined,
  };
}

function textsOf(part: unknown): readonly string[] {
  return typeof part === "string" ? [part] : Object.values(part ?? {}).flatMap(textsOf);
}
