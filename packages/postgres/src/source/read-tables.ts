/** Finds out which tables and columns a source reads, without reading a row. */

import { isTransientError, type LoadingTransaction } from "@fanfold/job";
import type { Client } from "pg";
import { withServer } from "../server/server.js";
import { beginReading, type Reading, readings, selectedOf } from "./reading.js";
import { relationText } from "./splits.js";

export interface ReadTables {
  /** See `databaseOf`. */
  readonly database: string;
  /** The ids of the relations, including those behind views. */
  readonly ids: readonly number[];
  /** The names in the expressions of the result. A column that only filters the rows is not among them. */
  readonly names: readonly string[];
  readonly isQuery: boolean;
}

interface PlanNode {
  readonly Output?: readonly string[];
  readonly Plans?: readonly PlanNode[];
  readonly "Parent Relationship"?: string;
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
  const plan = await client.query<{ "QUERY PLAN": [{ Plan: PlanNode }] }>(
    `EXPLAIN (VERBOSE, FORMAT JSON) SELECT ${selectedOf(relation)} FROM ${relationText(relation)}`,
  );
  const locks = await client.query<{ id: number }>(
    "SELECT relation AS id FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'relation'",
  );
  const words = resultsOf(plan.rows[0]!["QUERY PLAN"][0].Plan)
    .join(" ")
    .matchAll(/"((?:[^"]|"")+)"|'[^']*'|::\w+|([\w$]+|(?<=\.)\*)/g);
  return {
    database: await databaseOf(client),
    ids: locks.rows.map(({ id }) => id),
    names: [...words].flatMap(([, quoted, plain]) => quoted?.replaceAll('""', '"') ?? plain ?? []),
    isQuery: relation.table === undefined,
  };
}

/** Leaves out the inputs of joins and aggregates, for which the server also lists columns that nothing uses. */
function resultsOf({ Output = [], Plans = [], "Parent Relationship": role }: PlanNode): readonly string[] {
  return [...(role === "Outer" || role === "Inner" ? [] : Output), ...Plans.flatMap(resultsOf)];
}
