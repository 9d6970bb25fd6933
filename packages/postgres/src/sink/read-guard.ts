/** Keeps the batches of a pipelined write out of the pages that its own run has yet to read. */
import type { PipelinedTransaction } from "@fanfold/job";
import type { Client } from "pg";
import { reachedTables } from "../server/table-catalog.js";
import type { PagedRead } from "../source/paged-read.js";
import { databaseOf } from "../source/read-tables.js";
import { matching } from "./statements.js";
import { mergeText, type TargetTable } from "./target-table.js";

/** Call it before a merge, for the rows that it deletes or moves, and before its commit, for the new ones. */
export type ReadGuard = (client: Client, staging: string) => Promise<void>;

export async function readGuardOf(
  opening: Client,
  table: TargetTable,
  { pagedReads, warn }: PipelinedTransaction,
): Promise<ReadGuard> {
  const database = await databaseOf(opening);
  const { rows } = await opening.query<{ id: number; related: number[] }>(
    `WITH RECURSIVE ${reachedTables} SELECT to_regclass($1)::oid AS id,
       ARRAY(TABLE reached UNION SELECT pg_partition_ancestors(id)::oid FROM reached) AS related`,
    [table.sqlName],
  );
  const { id, related } = rows[0]!;
  return async (client, staging) => {
    for (const read of pagedReads as Set<PagedRead>) {
      const { ahead, table: paged } = read;
      if (ahead === undefined || paged.database !== database || !related.includes(paged.id)) continue;
      // The subquery makes the server look up the batch's rows, instead of scanning the unread ones.
      const query = `SELECT FROM ${staging} staged WHERE (SELECT bool_or(${ahead}) FROM ${table.sqlName} present WHERE ${matching(table)}) LIMIT 1`;
      if (paged.id === id && (await client.query(query)).rowCount === 0) continue;
      await read.freeze();
      warn(
        `postgresSink: ${mergeText(table)} may write rows that the run has yet to read, so it reads the rest from one snapshot, which holds back VACUUM until the read ends.`,
        "WORK_WASTED",
      );
    }
  };
}
