/** Applies the staged rows of `update`, `sync` and `commitEvery` to their table, and counts them. */
import { deletionProblem, type MergeCounts } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier, quotedText } from "../server/quoting.js";
import { PostgresError } from "../server/server-options.js";
import {
  blockedText,
  erasures,
  mayBlock,
  missingKeys,
  type StagedRows,
  safeguardsOf,
  syncProbesOf,
  unsetFields,
  withReach,
} from "./safeguard-rules.js";
import { Batch, type Findings, type Probe, type Safeguards } from "./safeguards.js";
import { changedRows, keysOf, merging, neededParents, stored, withSyncFlag } from "./statements.js";
import { mergeText, type TargetTable } from "./target-table.js";

/** It is stored in the comment of the staging table, so later versions have to read it. */
export interface MergePlan {
  readonly staging: string;
  readonly target: string;
  /** The number of the job's rows, with one per key. */
  readonly rows: number;
  /** See `merging`. */
  readonly statement: string;
  readonly safeguards?: Safeguards;
  /** The warning for rows that the server skips. If it is absent, only a concurrent change can cause that. */
  readonly blockedText?: string;
  readonly unmatchedText?: string;
  readonly missingKeys?: string | undefined;
  readonly sync?: {
    /** These see all of the job's rows, and `probes` only the differences. */
    readonly firstProbes?: readonly Probe[];
    readonly probes?: readonly Probe[];
    readonly changes: string;
    /** See `stored`. */
    readonly stored?: string;
    /** See `neededParents`. */
    readonly orphanChecks: readonly string[];
    readonly flag: string;
    readonly keys: string;
    readonly maxDeleted: number;
  };
  /** `order` has the expressions of the staging table's index, and `types` has their types. */
  readonly batches?: {
    readonly rows: number;
    readonly order: readonly string[];
    readonly types?: readonly string[];
  };
}

export interface MergeProgress {
  readonly counts: MergeCounts;
  /** The position of the last merged row in the order of the batches. */
  readonly after?: readonly string[] | undefined;
  readonly isDone: boolean;
  readonly findings?: Findings;
  /** Set for a plain upsert, which has findings but does not count its rows. */
  readonly isUncounted?: boolean;
}

/** The safeguards of a plain upsert, with the statements that must precede them. */
export type UpsertSafeguards = Safeguards & { readonly opening: readonly string[] };

export const noCounts: MergeCounts = { inserted: 0, updated: 0, deleted: 0, unchanged: 0, unmatched: 0 };

/** Runs the statements of a staged output. Returns a progress only if there is something to report. */
export async function runStatements(
  client: Client,
  statements: readonly string[],
  safeguards: UpsertSafeguards | undefined,
): Promise<MergeProgress | undefined> {
  const run = async (all: readonly string[]): Promise<undefined> => {
    for (const statement of all) await client.query(statement);
  };
  if (safeguards === undefined) return await run(statements);
  const batch = new Batch(client, safeguards);
  await run(safeguards.opening);
  await batch.guarded(safeguards, () => run(statements));
  const { findings } = batch;
  return Object.keys(findings).length === 0
    ? undefined
    : { counts: noCounts, isUncounted: true, isDone: true, findings };
}

/** @throws `VALUE_UNSUPPORTED` if a field in which no staged row has a value would erase stored ones */
export async function checkErasures(client: Client, table: TargetTable, staged: StagedRows): Promise<void> {
  if (staged.unset.length === 0) return;
  await new Batch(client, staged).probe(erasures(await withReach(client, table, staged.staging), staged));
}

export async function mergePlanOf(
  client: Client,
  table: TargetTable,
  staged: StagedRows,
): Promise<MergePlan> {
  const [{ staging, given }, { mode, maxDeleted, commitEvery }] = [staged, table.merge!];
  const counted = await client.query<{ rows: number }>(`SELECT count(*)::float8 AS rows FROM ${staging}`);
  const flagged = withSyncFlag(await withReach(client, table, staging));
  const flag = flagged.deleteIf && quotedIdentifier(flagged.deleteIf);
  const types = [
    ...(flag === undefined ? [] : ["boolean"]),
    ...table.key!.map((name) => table.columns.find((column) => column.name === name)!.underlying),
  ];
  return {
    staging,
    target: table.sqlName,
    rows: counted.rows[0]!.rows,
    statement: merging(flagged, given),
    safeguards: safeguardsOf(flagged, staged),
    missingKeys: missingKeys(flagged),
    ...(mayBlock(table) && { blockedText: blockedText(table) }),
    ...(table.hasRowSecurity && {
      unmatchedText: `${mergeText(table)} has found no match for {rows}, which a policy of row-level security may hide from its role.`,
    }),
    ...(mode === "sync" && {
      sync: {
        firstProbes: unsetFields(flagged, staged),
        probes: syncProbesOf(flagged, staged),
        changes: changedRows(flagged, staging, given),
        orphanChecks: table.selfReferences.map((each) => neededParents(flagged, staged, each)),
        stored: stored(flagged),
        flag: flag!,
        keys: keysOf(table),
        maxDeleted,
      },
    }),
    ...(commitEvery !== undefined && { batches: { rows: commitEvery, order: batchOrderOf(table), types } }),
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
    const all = new Batch(client, plan);
    if (plan.sync !== undefined) await keepChanges(client, plan, all);
    const counts = added(noCounts, { unchanged: plan.rows - all.withdrawn, outdated: all.withdrawn });
    const isDone = plan.batches === undefined;
    return { ...(await merged(client, plan, String(isDone), { counts, findings: all.findings })), isDone };
  }
  const { rows: size, order, types } = plan.batches!;
  const typed = (text: string, index: number): string =>
    `${quotedText(text)}${types ? `::${types[index]}` : ""}`;
  const bound = (operator: string, position?: readonly string[]): string =>
    position === undefined ? "true" : `(${order.join(", ")}) ${operator} (${position.map(typed).join(", ")})`;
  const start = bound(">", before.after);
  const { rows } = await client.query<string[]>({
    text: `SELECT ${order.map((part) => `${part}::text`).join(", ")} FROM (
      SELECT * FROM ${plan.staging} WHERE ${start} ORDER BY ${order.join(", ")} OFFSET ${size - 1} LIMIT 1) last`,
    rowMode: "array",
  });
  const [after] = rows;
  return {
    ...(await merged(client, plan, `${start} AND ${bound("<=", after)}`, before)),
    after,
    isDone: after === undefined,
  };
}

type Tally = Pick<MergeProgress, "counts" | "findings">;

/** Merges all staged rows of an update or upsert in the current transaction, and adds them to a tally. */
export async function mergeAll(
  client: Client,
  table: TargetTable,
  staged: StagedRows,
  before: Tally,
): Promise<Tally> {
  const plan = await mergePlanOf(client, table, staged);
  return await merged(client, plan, "true", {
    ...before,
    counts: added(before.counts, { unchanged: plan.rows }),
  });
}

/**
 * The result of `merging`. `due` counts the rows that it should have written, and `ownDue` those of them that the job gave.
 * Both are 0 if it has written all rows. A plan that the ledger has stored may lack them.
 */
type Merged = Omit<MergeCounts, "unchanged"> & { readonly due?: number; readonly ownDue?: number };

/** The server does not count a row that a trigger sends to an inheriting table, so such rows are found by their keys. */
async function runMerge(batch: Batch, plan: MergePlan): Promise<Merged> {
  if (plan.missingKeys === undefined) return await batch.row<Merged>(plan.statement);
  const before = await batch.row<{ rows: number }>(plan.missingKeys);
  const result = await batch.row<Merged>(plan.statement);
  const { inserted, updated, deleted, due = 0 } = result;
  const most = due - updated - deleted;
  if (inserted >= most) return result;
  const after = await batch.row<{ rows: number }>(plan.missingKeys);
  return { ...result, inserted: Math.max(inserted, Math.min(most, before.rows - after.rows)) };
}

async function merged(client: Client, plan: MergePlan, condition: string, before: Tally): Promise<Tally> {
  const batch = new Batch(client, { staging: plan.staging, condition }, before.findings);
  const result = await batch.guarded(plan.safeguards, () => runMerge(batch, plan));
  const { inserted, updated, deleted, unmatched, outdated = 0, due = 0, ownDue = 0 } = result;
  const skipped = Math.max(0, due - inserted - updated - deleted);
  // The rows that a sync deletes are not among the job's.
  const written = inserted + updated + (plan.sync === undefined ? deleted : 0);
  const [ownSkipped, leftOut] = [Math.max(0, ownDue - written), outdated + batch.withdrawn];
  if (plan.blockedText !== undefined) batch.note(plan.blockedText, { rows: skipped });
  if (plan.unmatchedText !== undefined) batch.note(plan.unmatchedText, { rows: unmatched });
  const counts = added(before.counts, {
    inserted,
    updated,
    deleted,
    unmatched,
    unchanged: -(written + ownSkipped + unmatched + leftOut),
    ...(plan.blockedText === undefined
      ? { outdated: leftOut + ownSkipped }
      : { outdated: leftOut, blocked: skipped }),
  });
  return { counts, findings: batch.findings };
}

function added(counts: MergeCounts, more: Partial<MergeCounts>): MergeCounts {
  const sums = Object.entries(more)
    .filter(([, rows]) => rows !== 0)
    .map(([name, rows]) => [name, (counts[name as keyof MergeCounts] ?? 0) + rows]);
  return { ...counts, ...Object.fromEntries(sums) };
}

/** Replaces the staged rows of a sync by their differences to the table. @throws `PostgresError` beyond `maxDeleted` */
async function keepChanges(client: Client, { staging, target, sync }: MergePlan, all: Batch): Promise<void> {
  const [{ changes, flag, keys, maxDeleted }, found] = [sync!, `${staging}_changes`];
  await all.probe(sync!.firstProbes ?? []);
  await client.query(
    `CREATE UNLOGGED TABLE ${found} AS ${changes}; TRUNCATE ${staging}; INSERT INTO ${staging} TABLE ${found};
     DROP TABLE ${found}; ANALYZE ${staging} (${keys}, ${flag})`,
  );
  await all.probe(sync!.probes ?? []);
  const { rows } = await client.query<{ deleted: number; stored: number; hasNull: boolean }>(
    `SELECT count(*)::float8 AS deleted, bool_or(num_nulls(${keys}) > 0) AS "hasNull",
       (SELECT count(*)::float8 FROM (SELECT FROM ${sync!.stored ?? target} LIMIT (SELECT ${enoughRows(maxDeleted)} FROM ${staging} WHERE ${flag})) counted) AS stored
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
