/** Decides which rows a write by key must leave alone, and what it must refuse or report. A plain table and job need no query for that. */
import { skippedSyncWarning, syncMayDelete } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier, quotedText } from "../server/quoting.js";
import { isWrittenSince, mayBeEdited } from "./read-mark.js";
import { unseenChangesError } from "./replacement.js";
import type { Probe, Safeguards } from "./safeguards.js";
import {
  batchName,
  differs,
  isDue,
  isKept,
  isNotOlder,
  keysOf,
  locking,
  matching,
  operator,
  overwritten,
  stored,
} from "./statements.js";
import { mergeText, type TargetTable } from "./target-table.js";

export interface StagedRows {
  readonly staging: string;
  /** The target's columns that the rows give. */
  readonly given: readonly string[];
  /** See `RowStream.unset`. */
  readonly unset: readonly string[];
}

/**
 * Returns the table with `reachesHeirs` set if the job has keys that only inheriting tables store, and no key is in both.
 * They then hold a part of the table's rows, and not their history.
 */
export async function withReach(client: Client, table: TargetTable, staging: string): Promise<TargetTable> {
  if (
    table.heirs?.arePartitions !== false ||
    (table.merge?.mode ?? "upsert") === "upsert" ||
    !table.hasVersions
  )
    return table;
  const inHeirs = (rows: string): string =>
    `EXISTS (SELECT FROM ${rows} staged JOIN ${table.sqlName} present ON ${matching(table)} WHERE ${isInherited(table)})`;
  const { rowCount } = await client.query(
    `SELECT WHERE ${inHeirs(staging)} AND NOT ${inHeirs(`ONLY ${table.sqlName}`)}`,
  );
  return { ...table, reachesHeirs: rowCount === 1 };
}

/** @param table the result of `withSyncFlag` */
export function safeguardsOf(table: TargetTable, rows: StagedRows): Safeguards {
  const [{ merge, deleteIf }, edits] = [table, keptEdits(table, rows)];
  // A batch needs no order, because it gives way. Without locks, though, a concurrent change would look like a blocked row.
  const locksDue = merge !== undefined && (merge.commitEvery === undefined || mayBlock(table));
  const locked = edits.length > 0 ? "true" : locksDue ? isDue(table, rows.given) : undefined;
  return {
    staging: rows.staging,
    lock: locked && table.foreignTables.length === 0 ? locking(table, batchName, locked) : undefined,
    before: [
      ...edits,
      ...(merge?.mode === "sync" ? [] : unsetFields(table, rows)),
      ...inheritedKeys(table),
      ...ownChildren(table, rows),
    ],
    after:
      merge === undefined && deleteIf !== undefined && mayBlock(table)
        ? [finding(table, hasStored(table, isDeleted(table)), blockedText(table))]
        : [],
    consequences: consequencesOf(table),
  };
}

/** Returns the probes that run on the differences of a sync, before its limits are checked. */
export function syncProbesOf(table: TargetTable, rows: StagedRows): readonly Probe[] {
  const { name, skipped, heirs, read } = table;
  const [isGone, probes] = [isDeleted(table), [...keptEdits(table, rows)]];
  const keep = (condition: string, text: string): number =>
    probes.push(withdrawal(table, rows, { condition, text }));
  if (table.reachesHeirs)
    keep(
      hasStored(table, `${isGone} AND ${isInherited(table)}`),
      `${mergeText(table)} does not delete from the tables that inherit from it (${heirs!.names}), and has kept {rows}.`,
    );
  if (!syncMayDelete(skipped, table.keepIfSkipped))
    keep(isGone, `${skippedSyncWarning(name, skipped!)} It has kept {rows}.`);
  else if (skipped !== undefined && skipped.records + skipped.files > 0) {
    // A later run brings back a skipped row, but not the rows that referred to it.
    for (const { table: other, pairs } of table.dependents.filter(({ isDirect }) => isDirect)) {
      const isReferred =
        pairs === null || !table.hasVersions
          ? "true"
          : `EXISTS (SELECT FROM ${other} child WHERE ${refers(table, pairs)})`;
      keep(
        hasStored(table, `${isGone} AND ${isReferred}`),
        `${mergeText(table)} has kept {rows}, because bad records were skipped, and a foreign key would also delete or change rows of ${other}. Repair the input, and run the job again.`,
      );
    }
  }
  if (read?.rows !== undefined && table.hasVersions && table.keepEdits !== false) {
    const hasLostRows = `(SELECT count(*) FROM ${table.sqlName} present WHERE NOT ${isWrittenSince(read)}) < ${read.rows}`;
    probes.push(
      finding(
        table,
        `${isKept(table)} AND NOT ${hasStored(table, "true")} AND ${hasLostRows}`,
        `${mergeText(table)} has inserted {rows}. The table was changed after the job began to read it, so they may have been deleted on purpose. To never insert, use update with deleteIf.`,
      ),
    );
  }
  return probes;
}

/** Whether the server can silently skip a row of a statement. */
export function mayBlock({ hasRowSecurity, hasTriggers, isPlainView }: TargetTable): boolean {
  return hasRowSecurity || hasTriggers || isPlainView;
}

/** Returns the rest of a `WITH` statement that counts the keys yet to be inserted, if a trigger may send them to inheriting tables. */
export function missingKeys(table: TargetTable): string | undefined {
  if (table.heirs === undefined || !table.hasTriggers || table.merge?.mode === "update") return undefined;
  return `fanfold_missing AS (SELECT FROM ${batchName} staged WHERE ${isKept(table)}
    AND NOT EXISTS (SELECT FROM ${table.sqlName} present WHERE ${matching(table)})) SELECT count(*)::float8 AS rows FROM fanfold_missing`;
}

export function blockedText(table: TargetTable): string {
  const causes = [
    ...(table.hasRowSecurity || table.isPlainView ? ["a policy of row-level security"] : []),
    ...(table.hasTriggers || table.isPlainView ? ["a trigger"] : []),
  ];
  return `${causes.join(" or ")} has kept ${mergeText(table)} from writing or deleting {rows}.`;
}

/**
 * Returns the conditions under which a write would undo a later change of the row `present`, and must be left out.
 *
 * @throws `PostgresError` if there are any, and the table does not show its changes
 */
function editRisks(table: TargetTable, { given }: StagedRows): readonly string[] {
  const { read, deleteIf, keepEdits, hasVersions, merge } = table;
  if (read === undefined) return [];
  const deletions = deleteIf === undefined ? [] : [isDeleted(table)];
  // The job has not asked to delete a row that it has never seen.
  if (keepEdits === false) return merge?.mode === "sync" && hasVersions ? deletions : [];
  // A column that the job has not read cannot get an old value back.
  const overwrites = overwritten(table, given)
    .filter(({ name }) => read.columns.includes(name))
    .map(({ name }) => `${isKept(table)} AND ${differs(table, [name])} AND ${mayBeEdited(read, name)}`);
  const risks = [...overwrites, ...deletions];
  if (risks.length > 0 && !hasVersions) throw unseenChangesError(table);
  return risks;
}

/** Returns the condition that a staged row is left out, because its stored row has changed since the read. */
function isEdited(table: TargetTable, rows: StagedRows): string | undefined {
  const risks = editRisks(table, rows);
  return risks.length === 0
    ? undefined
    : hasStored(table, `${isWrittenSince(table.read!)} AND (${risks.join(" OR ")})`);
}

function keptEdits(table: TargetTable, rows: StagedRows): readonly Probe[] {
  const condition = isEdited(table, rows);
  if (condition === undefined) return [];
  const which = "{rows}, which had been changed or inserted since the job began to read the table";
  const override =
    table.keepEdits === false
      ? ""
      : " To overwrite them, as when the job itself makes those changes, set keepEdits: false.";
  const kept = withdrawal(table, rows, {
    condition,
    text: `${mergeText(table)} has left alone ${which}. Run the job again to include them.${override}`,
  });
  if (!table.isLoad || table.keepEdits !== undefined) return [kept];
  const lost = finding(
    table,
    table.merge?.mode === "sync" ? `${isKept(table)} AND ${condition}` : condition,
    `${mergeText(table)} would leave out ${which}, and no later run would load them. The table is unchanged. Run the job again, or set keepEdits: true to leave such rows out, or false to overwrite them.`,
  );
  return [{ ...lost, refusal: "OUTPUT_CONFLICT" }, kept];
}

/** Returns the refusals for fields in which no row has a value, although the stored rows have some. They must run before any write. */
export function erasures(table: TargetTable, rows: StagedRows): readonly Probe[] {
  if (table.eraseMissing) return [];
  return overwritten(table, rows.unset)
    .filter(
      ({ name, hasDefault }) => rows.given.includes(name) || !(hasDefault || table.merge?.mode === "update"),
    )
    .map(({ name }) => ({
      ...finding(
        table,
        `${hasValue(table, name)} AND NOT ${isEdited(table, rows) ?? "false"}`,
        `no row has a value in the field ${name}, but ${mergeText(table)} has found one in {rows}. Check the spelling. To keep the values, leave the field out of the rows and of columns. To erase them, give null, or set eraseMissing: true.`,
      ),
      refusal: "VALUE_UNSUPPORTED",
    }));
}

/** Reports the listed columns that are not written, because no row has their field. */
export function unsetFields(table: TargetTable, { given, unset }: StagedRows): readonly Probe[] {
  return overwritten(table, unset)
    .filter(({ name }) => !given.includes(name))
    .map(({ name }) =>
      finding(
        table,
        hasValue(table, name),
        `no row has the field ${name}, so ${mergeText(table)} has kept that column in {rows}. Check the spelling, or give null to erase it.`,
      ),
    );
}

function hasValue(table: TargetTable, column: string): string {
  return hasStored(
    table,
    `${isKept(table)} AND ${isNotOlder(table, "staged")} AND num_nonnulls(present.${quotedIdentifier(column)}) = 1`,
  );
}

function inheritedKeys(table: TargetTable): readonly Probe[] {
  const { heirs, sqlName, reachesHeirs } = table;
  if (heirs?.arePartitions !== false) return [];
  const isIn = (rows: string): string => `EXISTS (SELECT FROM ${rows} present WHERE ${matching(table)})`;
  return [
    finding(
      table,
      `${isIn(sqlName)} AND NOT ${isIn(`ONLY ${sqlName}`)}`,
      `${mergeText(table)} has {rows}, whose key is only in the tables that inherit from it (${heirs.names}). It ${reachesHeirs ? "has written to those tables too" : "leaves those tables alone: to change one, give it its own sink"}.`,
    ),
  ];
}

/** A sync refuses such a deletion, because it promises to store all of the job's rows. */
function ownChildren(table: TargetTable, { given }: StagedRows): readonly Probe[] {
  if (table.deleteIf === undefined || table.merge?.mode === "sync" || !table.hasVersions) return [];
  return table.selfReferences.map((pairs) => {
    const stays = refers(
      table,
      pairs.filter(([name]) => given.includes(name)),
      "staged",
    );
    const leaves = `EXISTS (SELECT FROM ${batchName} staged WHERE ${matching(table, "child")} AND (${isKept(table)} AND ${stays}) IS NOT TRUE)`;
    return finding(
      table,
      hasStored(
        table,
        `${isDeleted(table)} AND EXISTS (SELECT FROM ${stored(table)} child WHERE ${refers(table, pairs)} AND NOT ${leaves})`,
      ),
      `${mergeText(table)} has deleted {rows}, to which other rows of ${table.name} referred. ON DELETE of its foreign key has deleted or changed those too.`,
    );
  });
}

function consequencesOf(table: TargetTable): Safeguards["consequences"] {
  const all = table.dependents.map(({ id, table: other, effect }) => ({
    count: `pg_stat_get_xact_tuples_${effect}(${id})`,
    text: `${mergeText(table)} has also ${effect} {rows} of ${other}, by ON DELETE of a foreign key. To make such a job fail, declare the key with ON DELETE RESTRICT.`,
  }));
  return [...new Map(all.map((each) => [each.count, each])).values()];
}

function finding(table: TargetTable, condition: string, text: string): Probe {
  return { query: summary(table, `SELECT * FROM ${batchName} staged WHERE ${condition}`, "false"), text };
}

/** Returns a probe that also removes its rows from the staging table. The deletions of a sync are not among the job's rows. */
function withdrawal(
  table: TargetTable,
  { staging }: StagedRows,
  { condition, text }: Readonly<Record<"condition" | "text", string>>,
): Probe {
  const found = `DELETE FROM ${staging} WHERE ctid IN (SELECT fanfold_place FROM ${batchName} staged WHERE ${condition}) RETURNING *`;
  return { query: summary(table, found, table.merge?.mode === "sync" ? isKept(table) : "true"), text };
}

function summary(table: TargetTable, found: string, isOwn: string): string {
  const keys = `SELECT left(ROW(${keysOf(table)})::text, 200) FROM fanfold_found ORDER BY 1 LIMIT 3`;
  return `fanfold_found AS (${found}) SELECT count(*)::float8 AS rows, count(*) FILTER (WHERE ${isOwn})::float8 AS own,
    ${quotedText(`(${table.key!.join(", ")})=`)} || array_to_string(ARRAY(${keys}), ', ') AS example FROM fanfold_found staged`;
}

function hasStored(table: TargetTable, condition: string): string {
  return `EXISTS (SELECT FROM ${stored(table)} present WHERE ${matching(table)} AND (${condition}))`;
}

function isDeleted(table: TargetTable): string {
  return `NOT ${isKept(table)} AND ${isNotOlder(table, "staged")}`;
}

function isInherited({ sqlName }: TargetTable): string {
  return `present.tableoid <> ${quotedText(sqlName)}::regclass`;
}

function refers(table: TargetTable, pairs: readonly (readonly [string, string])[], child = "child"): string {
  const tests = pairs.map(
    ([own, other]) =>
      `${child}.${quotedIdentifier(own)} ${operator(table, other, "=")} present.${quotedIdentifier(other)}`,
  );
  return ["true", ...tests].join(" AND ");
}
