/**
 * A job that writes the table that it reads must not silently undo what is written in between. Before the first task, it
 * notes which transactions have ended. The commit then knows a later change by the row's `xmin`, the transaction that wrote it.
 */
import type { LoadingTransaction } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier, quotedName } from "../server/quoting.js";
import { begin } from "../server/server.js";
import { codeOf } from "../server/server-errors.js";
import { reachedTables } from "../server/table-catalog.js";
import { databaseOf, tablesReadBy } from "../source/read-tables.js";
import { type Entry, entryOf, type Ledger } from "./ledger.js";
import { type ReadMark, textOf } from "./read-mark.js";
import type { PostgresSinkOptions } from "./sink-options.js";

/** Subtransactions are not in a snapshot, so the status of this many recent transactions is looked up. */
const lookupsMax = 1_000_000;
/** Most columns show within these rows that they have several values, so that no scan is needed. */
const firstRows = 1_000;
/** The SQLSTATEs of a timeout, and of a missing privilege. */
const unreadable: ReadonlySet<unknown> = new Set(["57014", "42501"]);

/** Notes the state of the sink's table if the job reads it. With `newer`, the job has its own rule for later changes. */
export async function markOwnInput(
  client: Client,
  ledger: Ledger,
  {
    transaction,
    options,
  }: { readonly transaction: LoadingTransaction; readonly options: PostgresSinkOptions },
): Promise<void> {
  const { upsert, update, sync, replace, newer } = options;
  if (!(upsert || update || sync || replace || transaction.partition) || newer !== undefined) return;
  const [table, all] = [quotedName(options.table), await tablesReadBy(transaction)];
  if (all.length === 0) return;
  const { rows } = await client.query<{
    ids: number[];
    columns: string[];
    pages: number;
    isStored: boolean | null;
  }>(
    `WITH RECURSIVE ${reachedTables} SELECT ARRAY(TABLE reached) AS ids,
       (SELECT sum(relpages)::float8 FROM pg_class WHERE oid IN (TABLE reached)) AS pages,
       (SELECT relkind IN ('r', 'p') FROM pg_class WHERE oid = to_regclass($1)) AS "isStored",
       ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped) AS columns`,
    [table],
  );
  const database = await databaseOf(client);
  const target = rows[0]!;
  // The table is yet to be created.
  if (target.isStored === null) return;
  const own = all.filter(
    (read) => read.database === database && (read.ids?.some((id) => target.ids.includes(id)) ?? true),
  );
  if (own.length === 0) return;
  // A view may give other names to the columns of its table.
  const columns = target.columns.filter(
    (name) => !target.isStored || own.some(({ names }) => names?.includes(name) ?? true),
  );
  // A small query must not wait for the scan of a large table.
  const mayScan = own.some(({ pages }) => pages === undefined || pages >= target.pages);
  const mark: ReadMark = {
    ...(await transactionsOf(client)),
    columns,
    constants: await constantsOf(client, table, { columns, mayScan }),
    rows: sync ? ((await scan(client, `SELECT count(*) FROM ${table}`))?.[0] ?? undefined) : undefined,
  };
  await ledger.note(markEntry(transaction), JSON.stringify(mark));
}

/** Returns the mark of a job that reads the sink's table. A resumed job has a suffix, and the rows that its first run has read. */
export async function readMarkOf(
  ledger: Ledger,
  { jobId, output }: LoadingTransaction,
): Promise<ReadMark | undefined> {
  for (const id of new Set([jobId, jobId.replace(/-\d+$/, "")])) {
    const text = await ledger.stateOf(markEntry({ jobId: id, output }));
    if (text !== undefined) return JSON.parse(text);
  }
  return undefined;
}

/** It is not among the job's own notes, whose times tell when the job began to write. */
function markEntry({ jobId, output }: Pick<LoadingTransaction, "jobId" | "output">): Entry {
  return entryOf({ jobId: `${jobId} (read)`, output });
}

async function transactionsOf(client: Client): Promise<Pick<ReadMark, "next" | "open">> {
  const { rows } = await client.query<Pick<ReadMark, "next" | "open">>(
    `SELECT next::text, ARRAY(SELECT txid_snapshot_xip(now) & 4294967295 UNION
       SELECT id & 4294967295 FROM generate_series(greatest(txid_snapshot_xmin(now), next - ${lookupsMax}), next - 1) id
       WHERE txid_status(id) = 'in progress')::text AS open
     FROM txid_current_snapshot() now, txid_snapshot_xmax(now) next`,
  );
  return rows[0]!;
}

async function constantsOf(
  client: Client,
  table: string,
  { columns, mayScan }: { readonly columns: readonly string[]; readonly mayScan: boolean },
): Promise<ReadMark["constants"]> {
  const among = async (names: readonly string[], limit: number | "ALL") => {
    const quoted = names.map(quotedIdentifier);
    const digests = quoted
      .map((name) => `${textOf(name)} COLLATE "C"`)
      .map((text) => `CASE WHEN min(${text}) = max(${text}) THEN hashtextextended(min(${text}), 0) END`);
    const [count, ...found] =
      (await scan(
        client,
        `SELECT ${["count(*)", ...digests]} FROM (SELECT ${quoted} FROM ${table} LIMIT ${limit}) present`,
      )) ?? [];
    return {
      count,
      constants: found.flatMap((digest, index) => (digest === null ? [] : { name: names[index]!, digest })),
    };
  };
  const { count, constants } = await among(columns, firstRows);
  if (Number(count) < firstRows || constants.length === 0) return constants;
  return mayScan
    ? (
        await among(
          constants.map(({ name }) => name),
          "ALL",
        )
      ).constants
    : [];
}

/** Returns the only row of a query; `undefined` if the role may not run it, or if it would hold up the start of the job. */
async function scan(client: Client, text: string): Promise<readonly (string | null)[] | undefined> {
  await begin(client, "READ ONLY", { statement_timeout: "10s" });
  try {
    return (await client.query<(string | null)[]>({ text, rowMode: "array" })).rows[0];
  } catch (error) {
    if (unreadable.has(codeOf(error))) return undefined;
    throw error;
  } finally {
    await client.query("ROLLBACK");
  }
}
