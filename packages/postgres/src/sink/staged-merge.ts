/** Applies the staged rows of `update`, `sync` and `commitEvery` to their table, and counts them. */
import { deletionProblem, type MergeCounts } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier, quotedText } from "../server/quoting.js";
import { PostgresError } from "../server/server-options.js";
import { selfReferencesOf } from "../server/table-catalog.js";
import { batchName, changedRows, keysOf, merging, neededParents, withSyncFlag } from "./statements.js";
import type { TargetTable } from "./target-table.js";

/** It is stored in the comment of the staging table, so later versions have to read it. */
export interface MergePlan {
  readonly staging: string;
  readonly target: string;
  /** The number of the job's rows, with one per key. */
  readonly rows: number;
  /** See `merging`. */
  readonly statement: string;
  readonly sync?: {
    readonly changes: string;
    /** See `neededParents`. */
    readonly orphanChecks: readonly string[];
    readonly flag: string;
    readonly keys: string;
    readonly maxDeleted: number;
  };
  /** `order` has the expressions of the staging table's index. */
  readonly batches?: { readonly rows: number; readonly order: readonly string[] };
}

export interface MergeProgress {
  readonly counts: MergeCounts;
  /** The position of the last merged row in the order of the batches. */
  readonly after?: readonly string[] | undefined;
  readonly isDone: boolean;
}

export async function mergePlanOf(
  client: Client,
  table: TargetTable,
  staged: { readonly staging: string; readonly given: readonly string[]; readonly rows: number },
): Promise<MergePlan> {
  const [{ staging, given, rows }, { mode, maxDeleted, commitEvery }] = [staged, table.merge!];
  const flagged = withSyncFlag(table);
  const flag = flagged.deleteIf && quotedIdentifier(flagged.deleteIf);
  return {
    staging,
    target: table.sqlName,
    rows,
    statement: merging(flagged, given),
    ...(mode === "sync" && {
      sync: {
        changes: changedRows(flagged, staging, given),
        orphanChecks: (await selfReferencesOf(client, table.sqlName)).map((each) =>
          neededParents(flagged, staged, each),
        ),
        flag: flag!,
        keys: keysOf(table),
        maxDeleted,
      },
    }),
    ...(commitEvery !== undefined && { batches: { rows: commitEvery, order: batchOrderOf(table) } }),
  };
}

/** Deletions come first, because another row may take a unique value of a deleted one. */
export function batchOrderOf(table: TargetTable): readonly string[] {
  const { deleteIf, key } = withSyncFlag(table);
  return [
    ...(deleteIf === undefined ? [] : [`(${quotedIdentifier(deleteIf)} IS NOT TRUE)`]),
    ...key!.map(quotedIdentifier),
  ];
}

/**
 * Does the next part of a merge in the current transaction. Without batches, that is all of it. With them, the first part
 * only finds the differences and tries the statement, so that no row is locked meanwhile.
 */
export async function continueMerge(
  client: Client,
  plan: MergePlan,
  before?: MergeProgress,
): Promise<MergeProgress> {
  if (before === undefined) {
    if (plan.sync !== undefined) await keepChanges(client, plan);
    const none = { inserted: 0, updated: 0, deleted: 0, unchanged: plan.rows, unmatched: 0 };
    const isDone = plan.batches === undefined;
    return { counts: await merged(client, plan, String(isDone), none), isDone };
  }
  const { rows: size, order } = plan.batches!;
  const bound = (operator: string, position?: readonly string[]): string =>
    position === undefined
      ? "true"
      : `(${order.join(", ")}) ${operator} (${position.map(quotedText).join(", ")})`;
  const start = bound(">", before.after);
  const { rows } = await client.query<string[]>({
    text: `SELECT ${order.map((part) => `${part}::text`).join(", ")} FROM (
      SELECT * FROM ${plan.staging} WHERE ${start} ORDER BY ${order.join(", ")} OFFSET ${size - 1} LIMIT 1) last`,
    rowMode: "array",
  });
  const [after] = rows;
  return {
    counts: await merged(client, plan, `${start} AND ${bound("<=", after)}`, before.counts),
    after,
    isDone: after === undefined,
  };
}

async function merged(
  client: Client,
  plan: MergePlan,
  condition: string,
  before: MergeCounts,
): Promise<MergeCounts> {
  const { rows } = await client.query<Omit<MergeCounts, "unchanged">>(
    `WITH ${batchName} AS NOT MATERIALIZED (SELECT * FROM ${plan.staging} WHERE ${condition}), ${plan.statement}`,
  );
  const { inserted, updated, deleted, unmatched } = rows[0]!;
  return {
    inserted: before.inserted + inserted,
    updated: before.updated + updated,
    deleted: before.deleted + deleted,
    // The rows that a sync deletes are not among the job's.
    unchanged: before.unchanged - inserted - updated - unmatched - (plan.sync === undefined ? deleted : 0),
    unmatched: before.unmatched + unmatched,
  };
}

/** Replaces the staged rows of a sync by their differences to the table. @throws `PostgresError` beyond `maxDeleted` */
async function keepChanges(client: Client, { staging, target, sync }: MergePlan): Promise<void> {
  const [{ changes, flag, keys, maxDeleted }, found] = [sync!, `${staging}_changes`];
  await client.query(
    `CREATE UNLOGGED TABLE ${found} AS ${changes}; TRUNCATE ${staging}; INSERT INTO ${staging} TABLE ${found};
     DROP TABLE ${found}; ANALYZE ${staging} (${keys}, ${flag})`,
  );
  const { rows } = await client.query<{ deleted: number; stored: number; hasNull: boolean }>(
    `SELECT count(*)::float8 AS deleted, bool_or(num_nulls(${keys}) > 0) AS "hasNull",
       (SELECT count(*)::float8 FROM (SELECT FROM ${target} LIMIT (SELECT ${enoughRows(maxDeleted)} FROM ${staging} WHERE ${flag})) counted) AS stored
     FROM ${staging} WHERE ${flag}`,
  );
  if (rows[0]!.hasNull)
    throw new PostgresError(
      `a row of ${target} has null in the key (${keys}) of sync: give it a key, or delete it`,
    );
  const problem = deletionProblem(target, rows[0]!, maxDeleted);
  if (problem !== undefined) throw new PostgresError(problem);
  for (const check of sync!.orphanChecks)
    for (const { parent } of (await client.query<{ parent: string }>(check)).rows)
      throw new PostgresError(
        `sync would delete the row ${parent} of ${target}, and its foreign key would then delete or change rows that must stay: give that row too, or leave out the rows that refer to it`,
      );
}

/** Returns how many stored rows allow the deletions. Counting stops there, because `within` may concern a small part of a large table. */
function enoughRows(maxDeleted: number): string {
  return `least(ceil(count(*) / ${Math.max(maxDeleted, 1e-15)}::float8) + 1, 1e15)::bigint`;
}
