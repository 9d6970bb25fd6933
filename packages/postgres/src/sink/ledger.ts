/**
 * The ledger: a table in each schema that records which jobs have written there. Its row is inserted by the
 * same transaction as the job's rows. So a repeated step, even on another worker or hours later, sees whether
 * the job was committed or aborted. The server itself keeps no record of a prepared transaction that has
 * ended.
 */
import { createHash } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { SinkTransaction } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier } from "../server/quoting.js";
import { begin, type LocalSettings } from "../server/server.js";
import { PostgresError } from "../server/server-options.js";
import type { MergeProgress } from "./staged-merge.js";

/** The names that one output of a job has on the server. */
export interface Entry {
  readonly job: string;
  readonly output: string;
  /** The id of the output's prepared transaction. */
  readonly transaction: string;
  /** The `application_name` of the output's transactions, which has at most 63 characters. */
  readonly session: string;
  readonly stagingTable: string;
}

export interface Note {
  readonly output: string;
  readonly state: string;
  readonly ageMs: number;
}

/** Says that an output has begun its batches; see `table-turn.ts`. It is stored as JSON, so later versions have to read it. */
interface Claim extends Pick<Entry, "job" | "output"> {
  /** Set from a failed batch until a retry succeeds. */
  readonly hasFailed: boolean;
  /** A pipelined write changes it regularly, because it may have no transaction for a long time. */
  readonly renewedMs?: number;
}

export function entryOf({ jobId, output }: Pick<SinkTransaction, "jobId" | "output">): Entry {
  const transaction = `fanfold:${jobId}:${output}`.slice(0, 199);
  const digest = createHash("sha256").update(transaction).digest("hex").slice(0, 32);
  return {
    job: jobId,
    output,
    transaction,
    session: `fanfold ${digest}`,
    stagingTable: `${stagingPrefix}${digest}`,
  };
}

export const stagingPrefix = "fanfold_staging_";
const progressSuffix = " (progress)";
const tableName = "fanfold_jobs";
/** How long ledger rows are kept. No step of a job is repeated this late. */
export const keptDays = 30;
const insufficientPrivilege = "42501";
export const lockNotAvailable = "55P03";
const fencePauseMs = 50;

export class Ledger {
  readonly #client: Client;
  readonly #table: string;
  readonly #columns =
    "job text, output text, state text NOT NULL, at timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (job, output)";

  /** @param schema the schema of the target table; undefined for the first one in the search path */
  constructor(client: Client, schema: string | undefined) {
    this.#client = client;
    this.#table = `${schema === undefined ? "" : `${quotedIdentifier(schema)}.`}${tableName}`;
  }

  /**
   * Returns the quoted name of the ledger table's schema, which also has the staging tables; undefined if no
   * job has made the ledger yet.
   */
  async schema(): Promise<string | undefined> {
    const { rows } = await this.#client.query<{ name: string }>(
      "SELECT relnamespace::regnamespace::text AS name FROM pg_class WHERE oid = to_regclass($1)",
      [this.#table],
    );
    return rows[0]?.name;
  }

  /**
   * Creates the table if it is missing. The first job of each day also deletes old rows, which scans the table. An index could not
   * always be added: that takes the table's owner, and waits for every prepared transaction.
   */
  async open(): Promise<void> {
    await openRecordTable(this.#client, this.#table, this.#columns);
    // At a stricter level, the second of two jobs that begin together would fail.
    await this.#client.query(
      `SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
       WITH due AS (
         INSERT INTO ${this.#table} (job, output, state)
         VALUES ('daily cleanup', to_char(now() AT TIME ZONE 'UTC', 'YYYY-MM-DD'), 'done') ON CONFLICT DO NOTHING RETURNING 1
       )
       DELETE FROM ${this.#table} WHERE at < now() - interval '${keptDays} days' AND EXISTS (SELECT FROM due)`,
    );
  }

  async stateOf({ job, output }: Entry): Promise<string | undefined> {
    const { rows } = await this.#client.query<{ state: string }>(
      `SELECT state FROM ${this.#table} WHERE job = $1 AND output = $2`,
      [job, output],
    );
    return rows[0]?.state;
  }

  /**
   * Inserts a ledger row (a *note*) with the output's state in the current transaction, and returns false if
   * the output has one already. It waits for any other transaction that has inserted one, so it also serves
   * as the output's lock.
   */
  async note({ job, output }: Pick<Entry, "job" | "output">, state: string): Promise<boolean> {
    const { rowCount } = await this.#client.query(
      `INSERT INTO ${this.#table} (job, output, state) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`,
      [job, output, state],
    );
    return rowCount === 1;
  }

  /** Removes the ledger row that the current transaction has inserted for an output. */
  async erase({ job, output }: Pick<Entry, "job" | "output">): Promise<void> {
    await this.#client.query(`DELETE FROM ${this.#table} WHERE job = $1 AND output = $2`, [job, output]);
  }

  /** Returns how far the output's merge has got. It is kept after the commit, so that a repeated step reports the same counts. */
  async progressOf(entry: Entry): Promise<MergeProgress | undefined> {
    const text = await this.stateOf(progressEntry(entry));
    return text === undefined ? undefined : JSON.parse(text);
  }

  async noteProgress(entry: Entry, progress: MergeProgress): Promise<void> {
    await this.erase(progressEntry(entry));
    await this.note(progressEntry(entry), JSON.stringify(progress));
  }

  async claim(
    target: string,
    { job, output, stagingTable }: Entry,
    state: Pick<Claim, "hasFailed" | "renewedMs">,
  ): Promise<void> {
    const row = { job: claimsName(target), output: stagingTable };
    await this.erase(row);
    await this.note(row, JSON.stringify({ job, output, ...state }));
  }

  /** Returns the claims on a table whose staging tables still exist, including those of other roles. */
  async claimsOn(target: string): Promise<readonly Claim[]> {
    const { rows } = await this.#client.query<{ state: string }>(
      `SELECT state FROM ${this.#table} WHERE job = $1 AND EXISTS (SELECT FROM pg_class WHERE relname = output::name) ORDER BY output`,
      [claimsName(target)],
    );
    return rows.map(({ state }) => JSON.parse(state) as Claim);
  }

  /** Returns the rows about a job in this ledger table and in the role's own ledgers in other schemas. */
  async notesOf(job: string): Promise<readonly Note[]> {
    const ledgers = await this.#client.query<{ name: string }>(
      `SELECT oid::regclass::text AS name FROM pg_class WHERE oid = $1::regclass OR relname = '${tableName}' AND relkind = 'r'
         AND pg_get_userbyid(relowner) = current_user AND has_schema_privilege(relnamespace, 'USAGE')`,
      [this.#table],
    );
    const selects = ledgers.rows.map(
      ({ name }) =>
        `SELECT output, state, extract(epoch FROM now() - at)::float8 * 1000 AS "ageMs" FROM ${name} WHERE job = $1`,
    );
    return (await this.#client.query<Note>(selects.join(" UNION ALL "), [job])).rows;
  }

  /** Whether another job has committed since this job's first row in the ledger table. */
  async isOvertaken(job: string): Promise<boolean> {
    const { rowCount } = await this.#client.query(
      `SELECT FROM ${this.#table} WHERE job <> $1 AND state = 'committed' AND at > (SELECT min(at) FROM ${this.#table} WHERE job = $1) LIMIT 1`,
      [job],
    );
    return rowCount === 1;
  }
}

function claimsName(target: string): string {
  return `batches of ${target}`;
}

/** Whether a note records batches that have begun and not ended. */
export function isUnfinished({ output, state }: Note): boolean {
  return output.endsWith(progressSuffix) && !(JSON.parse(state) as MergeProgress).isDone;
}

function progressEntry(entry: Entry): Entry {
  return { ...entry, output: entry.output + progressSuffix };
}

/**
 * Creates a table in which jobs keep their records, if it is missing. Checks that this role may use it, because the jobs of
 * another role may have created it.
 */
export async function openRecordTable(client: Client, table: string, columns: string): Promise<void> {
  const grant = `GRANT SELECT, INSERT, DELETE ON ${table} TO ${quotedIdentifier(client.user ?? "")}`;
  const statement = `CREATE TABLE IF NOT EXISTS ${table} (${columns})`;
  try {
    if ((await client.query("SELECT WHERE to_regclass($1) IS NULL", [table])).rowCount === 1)
      await client.query(statement);
  } catch (error) {
    const { code, message } = error as { readonly code?: string; readonly message: string };
    if (code === insufficientPrivilege)
      throw new PostgresError(
        `${message}; jobs are recorded in a separate table, which the schema's owner can create: ${statement}; ${grant}`,
        code,
      );
    // Another job may have created the table at the same time.
    if (code !== "23505" && code !== "42P07" && code !== "42710") throw error;
  }
  const { rows } = await client.query(
    "SELECT 1 FROM unnest('{SELECT,INSERT,DELETE}'::text[]) AS needed WHERE NOT has_table_privilege($1::regclass, needed)",
    [table],
  );
  if (rows.length > 0)
    throw new PostgresError(
      `jobs are recorded in the table ${table}, whose owner must grant access: ${grant}`,
    );
}

export async function isPrepared(client: Client, { transaction }: Entry): Promise<boolean> {
  const { rows } = await client.query("SELECT 1 FROM pg_prepared_xacts WHERE gid = $1", [transaction]);
  return rows.length > 0;
}

/**
 * Begins a transaction whose commit survives a server crash. It sets `application_name`, so that a retry of
 * the step can find the session.
 */
export async function beginWriting(
  client: Client,
  { session }: Entry,
  settings: LocalSettings = {},
): Promise<void> {
  const { PGTZ: timezone, PGDATESTYLE: datestyle } = process.env;
  await begin(client, "ISOLATION LEVEL READ COMMITTED", {
    application_name: session,
    array_nulls: "on",
    synchronize_seqscans: "off",
    ...(timezone ? { timezone } : {}),
    ...(datestyle ? { datestyle } : {}),
    ...settings,
  });
  await client.query(
    "SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') = 'off'",
  );
}

/** Ends sessions of earlier runs of a step, whose worker may be frozen, and waits until they have ended. */
export async function endEarlierSessions(client: Client, { session }: Entry): Promise<void> {
  for (;;) {
    const { rows } = await client.query(
      `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
       WHERE application_name = $1 AND usename = current_user AND pid <> pg_backend_pid()`,
      [session],
    );
    if (rows.length === 0) return;
    await pause(fencePauseMs);
  }
}
