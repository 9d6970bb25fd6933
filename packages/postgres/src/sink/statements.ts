/** The statements that move the rows of a staging table to the sink's table. */
import { quotedIdentifier, quotedText } from "../server/quoting.js";
import { nextValue } from "./combined-columns.js";
import { flagColumn, type TargetTable } from "./target-table.js";

export function lockOf({ sqlName }: TargetTable): string {
  return `SELECT pg_advisory_xact_lock(hashtext('fanfold'), ${quotedText(sqlName)}::regclass::oid::int)`;
}

/** The column that numbers the rows of a staging table in the order of their arrival, until `keepingNewest` has run. */
export const placeColumn = "fanfold_place";

/**
 * Returns the statement that keeps only the newest row of each key in a staging table. If the rows have an order, the later one wins
 * a tie. Otherwise the statement returns a key whose newest rows differ, if there is one.
 */
export function keepingNewest(table: TargetTable, staging: string): string {
  const ages = table.newer!.map((column) => `${ageOf(table, column, "staged")} DESC NULLS LAST`);
  const order = table.isOrdered ? [...ages, `${placeColumn} DESC`] : ages;
  const text = 'ROW(staged.*)::text COLLATE "C"';
  const tied = `CASE WHEN rank() OVER ages = 1 AND row_number() OVER ages > 1 AND ${text} <> first_value(${text}) OVER ages THEN ROW(${keysOf(table)})::text END`;
  return `WITH ranked AS (SELECT ctid AS place, row_number() OVER ages AS rank, ${table.isOrdered ? "NULL" : tied} AS tied
      FROM ${staging} staged WINDOW ages AS (PARTITION BY ${collatedKeysOf(table)} ORDER BY ${order.join(", ")})),
    removed AS (DELETE FROM ${staging} WHERE ctid IN (SELECT place FROM ranked WHERE rank > 1))
    SELECT tied FROM ranked WHERE tied IS NOT NULL LIMIT 1`;
}

/** The rows of a staging table, and how to move them. */
export interface Move {
  readonly staging: string;
  /** The target's columns that the rows give. */
  readonly given: readonly string[];
  /**
   * Deletes in the statement that upserts. Foreign keys act at the end of a statement, so they then see a row's new
   * parent, while unique indexes are already free of the deleted rows.
   */
  readonly isJoint: boolean;
  /**
   * Updates the existing rows with `UPDATE`. `ON CONFLICT` checks the row that it would insert before it looks for the
   * key, and so fails if a constraint needs a column that is not given, or holds only for a combined value.
   */
  readonly updatesFirst: boolean;
}

/** The last statement of a move, with its `WITH` queries and the statements that take its locks. */
interface Writing {
  readonly locks?: readonly string[];
  readonly queries?: readonly string[];
  readonly insert: string;
}

/** Returns the statements that insert, update and delete the staged rows. */
export function moving(table: TargetTable, move: Move): readonly string[] {
  if (move.given.length === 0) return [];
  // A WITH query runs first only if its result is needed.
  const condition = move.isJoint ? "(SELECT count(*) FROM deleted) >= 0" : "true";
  const writing = move.updatesFirst
    ? updateThenInsertion(table, move, condition)
    : { insert: insertion(table, move, condition) };
  const { locks = [], queries = [], insert } = writing;
  const last = (all: readonly string[]): string =>
    all.length === 0 ? insert : `WITH ${all.join(", ")} ${insert}`;
  if (table.deleteIf === undefined) return [...locks, last(queries)];
  const deleting = deletion(table, move.staging);
  // The deletion and the upsert each have their own order, so both together need their locks first.
  const first = [lockOf(table), ...(table.hasVersions ? [locking(table, move.staging, "true")] : locks)];
  return move.isJoint
    ? [...first, last([`deleted AS (${deleting} RETURNING 1)`, ...queries])]
    : [...first, deleting, last(queries)];
}

/** Returns the query that locks stored rows in key order, because UPDATE and DELETE lock them in no particular order. */
export function locking(table: TargetTable, staging: string, condition: string): string {
  return `SELECT count(*) FROM (SELECT FROM ${stored(table)} present JOIN ${staging} staged ON ${matching(table)}
    WHERE ${condition} ORDER BY ${keyOrderOf(table)} FOR NO KEY UPDATE OF present) locked`;
}

/** The order in which an application gets the rows with `ORDER BY` the key. */
function keyOrderOf({ key, columns }: TargetTable): string {
  return key!
    .map((name) => columns.find((column) => column.name === name)!)
    .map(
      ({ name, collation }) => `staged.${quotedIdentifier(name)}${collation ? ` COLLATE ${collation}` : ""}`,
    )
    .join(", ");
}

/** Names the rows that a key can match. Like the unique index, they do not include those of inheriting tables. */
export function stored({ sqlName, heirs, reachesHeirs }: TargetTable): string {
  return heirs?.arePartitions === false && !reachesHeirs ? `ONLY ${sqlName}` : sqlName;
}

/** Whether the result of an upsert depends on some stored columns. */
export function isPartial({ key, columns, deleteIf }: TargetTable, given: readonly string[]): boolean {
  return (
    key !== undefined &&
    columns.some(
      ({ name, combinedBy }) => combinedBy !== undefined || (!given.includes(name) && name !== deleteIf),
    )
  );
}

/** Returns the statement that deletes the keys for which `deleteIf` is true. */
function deletion(table: TargetTable, staging: string): string {
  const conditions = [
    matching(table),
    `staged.${quotedIdentifier(table.deleteIf!)}`,
    isNotOlder(table, "staged"),
  ];
  return `DELETE FROM ${stored(table)} present USING ${staging} staged WHERE ${conditions.join(" AND ")}`;
}

/** Returns the statement that inserts or upserts the `given` columns of the staged rows that meet a condition. */
function insertion(
  table: TargetTable,
  { given, staging }: Pick<Move, "given" | "staging">,
  condition: string,
): string {
  const names = given.map(quotedIdentifier).join(", ");
  const rows = `SELECT ${names} FROM ${staging} staged WHERE ${isKept(table)} AND ${condition}`;
  const insert = `INSERT INTO ${table.sqlName} AS present (${names}) OVERRIDING SYSTEM VALUE ${rows}`;
  if (table.key === undefined) return insert;
  const updates = assignments(table, given, "EXCLUDED");
  const action = updates === "" ? "NOTHING" : `UPDATE SET ${updates} WHERE ${isNotOlder(table, "EXCLUDED")}`;
  // Sort by key, so that two jobs that upsert the same rows cannot deadlock.
  return `${insert} ORDER BY ${keyOrderOf(table)} ON CONFLICT (${keysOf(table)}) DO ${action}`;
}

function updateThenInsertion(table: TargetTable, move: Move, condition: string): Writing {
  const [{ key, newer }, { given, staging }, sqlName] = [table, move, stored(table)];
  const matches = matching(table);
  const insertMissing = (existing: string): string =>
    insertion(table, move, `${condition} AND NOT EXISTS (SELECT FROM ${existing} present WHERE ${matches})`);
  const updates = assignments(table, given, "staged");
  if (updates === "") return { insert: insertMissing(sqlName) };
  const stagedKeys = key!.map((name) => `staged.${quotedIdentifier(name)}`).join(", ");
  const update = `UPDATE ${sqlName} present SET ${updates} FROM ${staging} staged WHERE ${condition} AND ${matches} AND ${isKept(table)} AND ${isNotOlder(table, "staged")}`;
  return {
    locks: [locking(table, staging, "true")],
    queries: [`updated AS (${update} RETURNING ${stagedKeys})`],
    // A stored row that is newer is not updated, and must not be inserted either.
    insert: insertMissing(newer === undefined ? "updated" : sqlName),
  };
}

/** The name of the `WITH` query from which `merging` takes its rows. */
export const batchName = "fanfold_batch";

/**
 * Returns the rest of a `WITH` statement that deletes, updates and inserts, in this order, and counts the rows. It is
 * one statement for the reason of `Move.isJoint`.
 */
export function merging(table: TargetTable, given: readonly string[]): string {
  const [{ deleteIf }, sqlName, inserts] = [table, stored(table), table.merge!.mode !== "update"];
  const [deleted, updated, inserted] = ["deleted", "updated", "inserted"].map(
    (name) => `(SELECT count(*)::float8 FROM ${name})`,
  );
  const isMissing = `NOT EXISTS (SELECT FROM ${sqlName} present WHERE ${matching(table)})`;
  const updates = assignments(table, given, "staged");
  const due = [
    `${deleted} >= 0`,
    matching(table),
    isKept(table),
    isNotOlder(table, "staged"),
    differs(table, given),
  ];
  const queries = {
    deleted: deleteIf !== undefined && deletion(table, batchName),
    updated:
      updates !== "" &&
      `UPDATE ${sqlName} present SET ${updates} FROM ${batchName} staged WHERE ${due.join(" AND ")}`,
    inserted:
      inserts &&
      insertion(table, { given, staging: batchName }, `${deleted} + ${updated} >= 0 AND ${isMissing}`),
  };
  const isNew = `present.${quotedIdentifier(table.key![0]!)} IS NOT DISTINCT FROM NULL`;
  const isOwn = table.merge!.mode === "sync" ? isKept(table) : "true";
  const isWanted = `CASE WHEN ${isNew} THEN ${inserts} AND ${isKept(table)} ELSE ${isDue(table, given)} END`;
  const isOlder = `${isNotOlder(table, "staged")} IS NOT TRUE`;
  const kinds = Object.entries({
    unmatched: `${!inserts} AND ${isNew}`,
    outdated: isOlder,
    due: isWanted,
    ownDue: `${isOwn} AND ${isWanted}`,
  }).map(([name, condition]) => `count(*) FILTER (WHERE ${condition})::float8 AS "${name}"`);
  // This query sees the table as it was before the statement. The server skips it if every row was written.
  const others = `SELECT ${kinds.join(", ")} FROM ${batchName} staged LEFT JOIN ${sqlName} present ON ${matching(table)}
    WHERE ${deleted} + ${updated} + ${inserted} <> (SELECT count(*) FROM ${batchName})`;
  const named = Object.entries(queries).map(
    ([name, text]) => `${name} AS (${text ? `${text} RETURNING 1` : "SELECT WHERE false"})`,
  );
  return `${named.join(", ")} SELECT ${deleted} AS deleted, ${updated} AS updated, ${inserted} AS inserted, kinds.* FROM (${others}) kinds`;
}

/** Returns the condition that a merge has to update or delete the row `present`. */
export function isDue(table: TargetTable, given: readonly string[]): string {
  return `${isNotOlder(table, "staged")} AND (NOT ${isKept(table)} OR ${differs(table, given)})`;
}

/** A sync is an upsert whose deletions come from `changedRows`. Returns the table with the column that marks them. */
export function withSyncFlag(table: TargetTable): TargetTable {
  if (table.merge?.mode !== "sync") return table;
  const deleteIf = "fanfold_deleted";
  return { ...table, deleteIf, columns: [...table.columns, flagColumn(deleteIf, table)] };
}

/** Returns a query for the staged rows that the table lacks or has with other values, and for the keys to delete. */
export function changedRows(table: TargetTable, staging: string, given: readonly string[]): string {
  const { key, deleteIf } = table;
  const within = table.merge!.within.map((name) => isEqual(table, name, "present")).join(" AND ");
  // IS NULL would also hold for a composite value whose fields are null.
  const lacks = (side: string): string => `${side}.${quotedIdentifier(key![0]!)} IS NOT DISTINCT FROM NULL`;
  const cells = table.columns.map(({ name }) => {
    const column = quotedIdentifier(name);
    if (name === deleteIf) return `${lacks("staged")} AS ${column}`;
    return key!.includes(name)
      ? `coalesce(staged.${column}, present.${column}) AS ${column}`
      : `staged.${column}`;
  });
  const scope =
    within === ""
      ? stored(table)
      : `(SELECT * FROM ${stored(table)} present WHERE EXISTS (SELECT FROM ${staging} staged WHERE ${within}))`;
  return `SELECT ${cells.join(", ")} FROM ${staging} staged FULL JOIN ${scope} present ON ${matching(table)}
    WHERE ${lacks("staged")} OR ${lacks("present")} OR ${differs(table, given)}`;
}

/** Returns a query on the result of `changedRows`, for the keys to delete that a remaining row would still refer to. */
export function neededParents(
  table: TargetTable,
  { staging, given }: Pick<Move, "staging" | "given">,
  reference: readonly (readonly [string, string])[],
): string {
  const joined = (kind: string): string =>
    `${staging} staged ${kind} JOIN ${stored(table)} present ON ${matching(table)}`;
  const isStaged = `staged.${quotedIdentifier(table.key![0]!)} IS NOT NULL`;
  const children = reference.map(
    ([name]) =>
      `CASE WHEN ${given.includes(name) && isStaged} THEN staged.${quotedIdentifier(name)} ELSE present.${quotedIdentifier(name)} END`,
  );
  const parents = reference.map(([, name]) => `present.${quotedIdentifier(name)}`).join(", ");
  return `SELECT ROW(${parents})::text AS parent FROM ${joined("")} WHERE NOT ${isKept(table)}
    AND (${parents}) IN (SELECT ${children.join(", ")} FROM ${joined("FULL")} WHERE ${isKept(table)}) LIMIT 1`;
}

/** Compares the stored bytes, because `json` has no `=`, and that of other types ignores a scale or the case of letters. */
export function differs(table: TargetTable, given: readonly string[]): string {
  const rowOf = (side: string): string =>
    `ROW(${assigned(table, given)
      .map(({ name, underlying }) => `${side}.${quotedIdentifier(name)}::${underlying}`)
      .join(", ")})`;
  return `record_image_ne(${rowOf("present")}, ${rowOf("staged")})`;
}

export function keysOf({ key }: TargetTable): string {
  return key!.map(quotedIdentifier).join(", ");
}

/** Returns the columns of the key, as the table compares them. */
export function collatedKeysOf(table: TargetTable): string {
  return table.key!.map((name) => collated(table, name)).join(", ");
}

function collated({ keyCollations }: TargetTable, name: string): string {
  return `${quotedIdentifier(name)}${keyCollations.has(name) ? ` COLLATE ${keyCollations.get(name)}` : ""}`;
}

export function matching(table: TargetTable, side = "present"): string {
  return table.key!.map((name) => isEqual(table, name, side)).join(" AND ");
}

function isEqual(table: TargetTable, name: string, side: string): string {
  return `${side}.${quotedIdentifier(name)} ${operator(table, name, "=")} staged.${collated(table, name)}`;
}

/** Returns an operator of a column's own type. Outside the search path, a bare `=` would compare `citext` as text. */
export function operator({ columns }: TargetTable, column: string, sign: string): string {
  const schema = columns.find(({ name }) => name === column)?.operatorSchema;
  return schema ? `OPERATOR(${schema}.${sign})` : sign;
}

export function isKept({ deleteIf }: TargetTable): string {
  return deleteIf === undefined ? "true" : `staged.${quotedIdentifier(deleteIf)} IS NOT TRUE`;
}

/** Returns the condition that the row `source` is not older than `present`. The first column that differs decides, and null is the oldest value. */
export function isNotOlder(table: TargetTable, source: string): string {
  if (table.newer === undefined) return "true";
  const byColumn = (column: string): string => {
    const [own, other] = [ageOf(table, column, source), ageOf(table, column, "present")];
    return `(${other} IS NULL OR ${own} ${operator(table, column, ">=")} ${other})`;
  };
  const earlier = table.newer
    .slice(0, -1)
    .map((column) => `WHEN ${isEquallyNew(table, column, source)} IS NOT TRUE THEN ${byColumn(column)}`);
  const last = byColumn(table.newer.at(-1)!);
  return earlier.length === 0 ? last : `(CASE ${earlier.join(" ")} ELSE ${last} END)`;
}

export function isEquallyNew(table: TargetTable, column: string, source: string): string {
  const [own, other] = [ageOf(table, column, source), ageOf(table, column, "present")];
  return `(${own} ${operator(table, column, "=")} ${other} OR num_nulls(${own}, ${other}) = 2)`;
}

/** Texts are compared by code point, as in a Delta table, whatever the collation of the column. */
function ageOf({ columns }: TargetTable, column: string, source: string): string {
  const isText = /^(?:text|character|name)\b/.test(columns.find(({ name }) => name === column)!.type);
  return `${source}.${quotedIdentifier(column)}${isText ? ' COLLATE "C"' : ""}`;
}

function assigned({ key, columns }: TargetTable, given: readonly string[]): TargetTable["columns"] {
  return columns.filter(({ name, isFixed }) => given.includes(name) && !key?.includes(name) && !isFixed);
}

/** Returns the assigned columns that lose their stored values. */
export function overwritten(table: TargetTable, given: readonly string[]): TargetTable["columns"] {
  return assigned(table, given).filter(({ combinedBy }) => combinedBy === undefined);
}

function assignments(table: TargetTable, given: readonly string[], source: string): string {
  return assigned(table, given)
    .map((column) => {
      const name = quotedIdentifier(column.name);
      return `${name} = ${nextValue(column, `present.${name}`, `${source}.${name}`)}`;
    })
    .join(", ");
}
