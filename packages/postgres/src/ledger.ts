/**
 * Which jobs have written to a schema, as a table in it: the row is inserted by the transaction that has the job's own rows. So a step
 * that runs again, on another worker or after hours, sees whether the job was committed or given up. The server itself forgets a
 * prepared transaction with its end.
 */
import { createHash } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { SinkTransaction } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier } from "./server.js";
import { PostgresError } from "./server-options.js";

/** One output of one job, as the server knows it. */
export interface Entry {
  readonly job: string;
  readonly output: string;
  /** Of the prepared transaction. */
  readonly transaction: string;
  /** Of the session that prepares it: `application_name`, which has at most 63 characters. */
  readonly session: string;
}

export function entryOf({ jobId, output }: Pick<SinkTransaction, "jobId" | "output">): Entry {
  const transaction = `fanfold:${jobId}:${output}`.slice(0, 199);
  const digest = createHash("sha256").update(transaction).digest("hex").slice(0, 32);
  return { job: jobId, output, transaction, session: `fanfold ${digest}` };
}

const tableName = "fanfold_jobs";
/** Steps of a job do not come this late. */
const keptDays = 30;
const insufficientPrivilege = "42501";
const undefinedTable = "42P01";
export const lockNotAvailable = "55P03";
const fencePauseMs = 50;

export class Ledger {
  readonly #client: Client;
  readonly #table: string;
  readonly #columns =
    "job text, output text, state text NOT NULL, at timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (job, output)";

  /** @param schema of the table that the rows go to; undefined: where the server looks first */
  constructor(client: Client, schema: string | undefined) {
    this.#client = client;
    this.#table = `${schema === undefined ? "" : `${quotedIdentifier(schema)}.`}${tableName}`;
  }

  /** Makes the table if there is none, and forgets jobs of long ago. */
  async open(): Promise<void> {
    const { rows } = await this.#client.query<{ exists: boolean }>(
      "SELECT to_regclass($1) IS NOT NULL AS exists",
      [this.#table],
    );
    if (!rows[0]!.exists) await this.#create();
    await this.#checkRights();
    await this.#client.query(`DELETE FROM ${this.#table} WHERE at < now() - interval '${keptDays} days'`);
  }

  /** The table may have been made by the jobs of another role. */
  async #checkRights(): Promise<void> {
    const { rows } = await this.#client.query(
      "SELECT 1 FROM unnest('{SELECT,INSERT,DELETE}'::text[]) AS needed WHERE NOT has_table_privilege($1::regclass, needed)",
      [this.#table],
    );
    if (rows.length > 0)
      throw new PostgresError(
        `jobs are noted in the table ${this.#table}, whose owner must allow it: ${this.#grant}`,
      );
  }

  get #grant(): string {
    return `GRANT SELECT, INSERT, DELETE ON ${this.#table} TO ${quotedIdentifier(this.#client.user ?? "")}`;
  }

  async #create(): Promise<void> {
    const statement = `CREATE TABLE IF NOT EXISTS ${this.#table} (${this.#columns})`;
    try {
      await this.#client.query(statement);
    } catch (error) {
      const { code, message } = error as { readonly code?: string; readonly message: string };
      // Two jobs that make it at once: the other one's is as good.
      if (code === "23505" || code === "42P07") return;
      if (code !== insufficientPrivilege) throw error;
      throw new PostgresError(
        `${message}; jobs are noted in a table of their own, which an owner of the schema can make: ${statement}; ${this.#grant}`,
        code,
      );
    }
  }

  async stateOf({ job, output }: Entry): Promise<string | undefined> {
    const { rows } = await this.#client.query<{ state: string }>(
      `SELECT state FROM ${this.#table} WHERE job = $1 AND output = $2`,
      [job, output],
    );
    return rows[0]?.state;
  }

  /** Part of the transaction that has the job's rows. */
  async noteCommit({ job, output }: Entry): Promise<void> {
    await this.#client.query(`INSERT INTO ${this.#table} (job, output, state) VALUES ($1, $2, 'committed')`, [
      job,
      output,
    ]);
  }

  /** Returns whether it is noted; false while a session that was not there before holds the place. */
  async noteAbort({ job, output }: Entry): Promise<boolean> {
    try {
      await this.#client.query("SET lock_timeout = '1s'");
      await this.#client.query(
        `INSERT INTO ${this.#table} (job, output, state) VALUES ($1, $2, 'aborted') ON CONFLICT DO NOTHING`,
        [job, output],
      );
      return true;
    } catch (error) {
      const { code } = error as { readonly code?: string };
      // Without the table, nothing was ever prepared.
      if (code === undefinedTable) return true;
      if (code === lockNotAvailable) return false;
      throw error;
    }
  }
}

export async function isPrepared(client: Client, { transaction }: Entry): Promise<boolean> {
  const { rows } = await client.query("SELECT 1 FROM pg_prepared_xacts WHERE gid = $1", [transaction]);
  return rows.length > 0;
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
