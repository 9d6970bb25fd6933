/**
 * Divides a table or query into splits that are read in parallel, if the user asks for that.
 *
 * Otherwise one statement reads all rows, and so one snapshot. A shared snapshot (`pg_export_snapshot`) ends with the session that
 * exported it, which a retry or a resumed job can outlive. That session would also occupy a pooler's connection, and other replicas
 * cannot import it. So each split has its own snapshot. Splits are ranges of the primary key, because a row
 * keeps its key when it is updated, and so stays in one split. Its `ctid` would change.
 */
import { isInScript, type Warning } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier, quotedName, quotedText } from "../server/quoting.js";
import { PostgresError } from "../server/server-options.js";
import { partsOfTable, primaryKeyOf } from "../server/table-catalog.js";

/** The bounds of a split: key values as text, or page numbers. It is stored in the cluster's log. */
export interface PostgresSplit {
  readonly by: readonly string[];
  /** The inclusive start; undefined for the first split. */
  readonly from?: readonly string[];
  /** The exclusive end; undefined for the last split. */
  readonly to?: readonly string[];
  /** Warnings about the whole input, which the task of the first split prints. */
  readonly warnings?: readonly Warning[];
}

export interface Relation {
  readonly table?: string | undefined;
  readonly query?: string | undefined;
  readonly splitBy?: string | undefined;
  readonly splits?: number | undefined;
}

/**
 * The `splitBy` value that splits a table by pages, which PostgreSQL finds without an index since version 14.
 */
export const byPlace = "ctid";
const placeVersion = 140_000;

const mebibyte = 1024 * 1024;
/**
 * Split sizes follow those of files: a few per slot, and none so small that starting its task costs more than
 * reading it.
 */
const splitBytesLeast = 4 * mebibyte;
const splitBytesMost = 32 * mebibyte;
const splitsAimedAt = 16;
/** The size of the sample from which boundaries are chosen: a few hundred keys per split. */
const sampleKeysMax = 20_000;

export function relationText({ table, query }: Relation): string {
  return table === undefined ? `(${query?.replace(/;\s*$/, "")}\n) AS query` : quotedName(table);
}

/** The condition that holds for the rows of a split. */
export function conditionOf({ by, from, to }: PostgresSplit): string {
  const columns = by.map(quotedIdentifier).join(", ");
  const key = by.length === 1 ? columns : `(${columns})`;
  const bound = (values: readonly string[]): string => {
    const texts = values.map(quotedText).join(", ");
    return by.length === 1 ? texts : `(${texts})`;
  };
  const conditions = [
    ...(from === undefined ? [] : [`${key} >= ${bound(from)}`]),
    ...(to === undefined ? [] : [`${key} < ${bound(to)}`]),
  ];
  if (conditions.length === 0) return "true";
  // Rows without a key are in the first range.
  const empty = from === undefined && by.length === 1 && by[0] !== byPlace ? ` OR ${key} IS NULL` : "";
  return `(${conditions.join(" AND ")}${empty})`;
}

/** @param splitBytes the target size of a split; undefined to derive it from the size of the input */
export async function planPostgresSplits(
  client: Client,
  relation: Relation,
  splitBytes: number | undefined,
): Promise<readonly PostgresSplit[]> {
  const { table, splitBy, splits } = relation;
  if (splitBy === undefined && splits === undefined) return [{ by: [] }];
  const stored = table === undefined ? undefined : await tableSize(client, table);
  const size = stored ?? (await querySize(client, relation));
  const by = await splitColumns(client, relation, size);
  const each = splitBytes ?? Math.min(Math.max(size.bytes / splitsAimedAt, splitBytesLeast), splitBytesMost);
  const count = by.length === 0 ? 1 : (splits ?? Math.max(1, Math.ceil(size.bytes / each)));
  // A script reads its splits in turn, so it would gain nothing for their different snapshots.
  if (count === 1 || isInScript()) return [{ by }];
  if (by[0] === byPlace) return pageRanges(size.pages, count);
  const share = Math.min(1, sampleKeysMax / size.rows);
  const hasPages = isStored(size.kind);
  return rangesBetween(by, await boundaries(client, relationText(relation), { by, count, share, hasPages }));
}

interface RelationSize {
  readonly bytes: number;
  readonly rows: number;
  readonly pages: number;
  /** `r` for a table, `p` for a partitioned one, `m` for a materialized view (`pg_class.relkind`). */
  readonly kind: string;
}

/** Returns a table's size; undefined for a relation without storage, such as a view. */
async function tableSize(client: Client, table: string): Promise<RelationSize | undefined> {
  const { rows } = await client.query<{ kind: string; bytes: string; pages: string; rows: string }>(
    `WITH RECURSIVE ${partsOfTable}
     SELECT c.relkind AS kind, sum(pg_table_size(part.oid)) AS bytes, max(pg_relation_size(part.oid)) / current_setting('block_size')::int AS pages,
       sum(greatest(part.reltuples, pg_relation_size(part.oid) / 200)) AS rows
     FROM pg_class c JOIN pg_class part ON part.oid IN (TABLE parts)
     WHERE c.oid = $1::regclass GROUP BY c.relkind`,
    [quotedName(table)],
  );
  const [{ kind, bytes, pages, rows: count }] = rows as [(typeof rows)[0]];
  if (!isStored(kind)) return undefined;
  return { kind, bytes: Number(bytes), pages: Number(pages), rows: Math.max(1, Number(count)) };
}

/** Whether a relation has storage: a table, a partitioned table or a materialized view. */
function isStored(kind: string): boolean {
  return kind === "r" || kind === "p" || kind === "m";
}

/** Returns the query planner's estimate of the size. */
async function querySize(client: Client, relation: Relation): Promise<RelationSize> {
  const { rows } = await client.query<{ "QUERY PLAN": [{ Plan: Record<string, number> }] }>(
    `EXPLAIN (FORMAT JSON) SELECT * FROM ${relationText(relation)}`,
  );
  const { "Plan Rows": count = 1, "Plan Width": width = 1 } = rows[0]!["QUERY PLAN"][0].Plan;
  return { kind: "", bytes: count * width, pages: 0, rows: Math.max(1, count) };
}

/** Returns the columns to split by; none if the relation must be read whole. */
async function splitColumns(
  client: Client,
  { table, splitBy }: Relation,
  { kind }: RelationSize,
): Promise<readonly string[]> {
  const hasPlaces = table !== undefined && isStored(kind);
  if (splitBy === byPlace && !hasPlaces) throw new PostgresError('only tables can be split by "ctid"');
  if (splitBy !== undefined) return [splitBy];
  if (!hasPlaces) return [];
  const key = await primaryKeyOf(client, table);
  if (key.length > 0) return key;
  // Do not split by pages if TimescaleDB may have compressed the child tables, because their rows are then
  // stored elsewhere.
  const paged = await client.query(
    `SELECT WHERE current_setting('server_version_num')::int >= ${placeVersion}
       AND NOT EXISTS (SELECT FROM pg_inherits, pg_extension WHERE inhparent = $1::regclass AND extname = 'timescaledb')`,
    [quotedName(table)],
  );
  return paged.rowCount === 1 ? [byPlace] : [];
}

function pageRanges(pages: number, count: number): readonly PostgresSplit[] {
  const cuts = Array.from({ length: count - 1 }, (_, index) => Math.ceil((pages * (index + 1)) / count));
  return rangesBetween(
    [byPlace],
    [...new Set(cuts)].filter((page) => page > 0).map((page) => [`(${page},0)`]),
  );
}

interface BoundaryRequest {
  readonly by: readonly string[];
  readonly count: number;
  /** The fraction of the rows to sample, from 0 to 1. */
  readonly share: number;
  /** Whether the table can be sampled by pages, which is fast. Otherwise sampling reads all rows. */
  readonly hasPages: boolean;
}

/** Returns keys that divide the rows evenly, chosen from a sample. */
async function boundaries(
  client: Client,
  relation: string,
  { by, count, share, hasPages }: BoundaryRequest,
): Promise<readonly (readonly string[])[]> {
  const columns = by.map(quotedIdentifier);
  // Use aliases. Otherwise ORDER BY would sort by the text instead of the column.
  const texts = columns.map((column, index) => `${column}::text AS "fanfold ${index}"`);
  const sample = hasPages
    ? `${relation} TABLESAMPLE SYSTEM (${share * 100}) WHERE true`
    : `${relation} WHERE random() < ${share}`;
  const { rows } = await client.query<string[]>({
    text: `SELECT ${texts.join(", ")} FROM ${sample} AND ${columns[0]} IS NOT NULL ORDER BY ${columns.join(", ")}`,
    rowMode: "array",
  });
  const cuts = Array.from(
    { length: count - 1 },
    (_, index) => rows[Math.floor((rows.length * (index + 1)) / count)],
  );
  const different = new Map(cuts.flatMap((cut) => (cut === undefined ? [] : [[JSON.stringify(cut), cut]])));
  return [...different.values()];
}

function rangesBetween(
  by: readonly string[],
  cuts: readonly (readonly string[])[],
): readonly PostgresSplit[] {
  return Array.from({ length: cuts.length + 1 }, (_, index) => {
    const [from, to] = [cuts[index - 1], cuts[index]];
    return { by, ...(from === undefined ? {} : { from }), ...(to === undefined ? {} : { to }) };
  });
}
