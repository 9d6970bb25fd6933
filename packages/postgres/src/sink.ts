/**
 * Rows that appear in a table with the job, or not at all.
 *
 * | step | what the server does | when it runs again |
 * |---|---|---|
 * | check | tries the table and the rights on it, and looks for room for prepared transactions | the same |
 * | prepare | takes the rows by COPY and a note in the ledger, and ends in `PREPARE TRANSACTION` | finds the transaction, or the note |
 * | commit | `COMMIT PREPARED` | finds the note |
 * | abort | `ROLLBACK PREPARED`, and a note that stops late runs of `prepare` | finds the note |
 */
import { checkOptions, FanfoldError, type SinkTransaction, type TransactionalSink } from "@fanfold/job";
import type { Client } from "pg";
import type { PostgresRow } from "./copied-rows.js";
import { type Entry, endEarlierSessions, entryOf, isPrepared, Ledger, lockNotAvailable } from "./ledger.js";
import { watchingBlockers } from "./prepared-blockers.js";
import { quotedText, withServer } from "./server.js";
import { checkServer, PostgresError } from "./server-options.js";
import { optionNames, type PostgresSinkOptions } from "./sink-options.js";
import { TargetTable } from "./target-table.js";

/**
 * A table as the place of an output: its rows become visible when the job succeeds, exactly once, whatever fails.
 *
 * The server must allow prepared transactions (`max_prepared_transactions`), one for each output that is being committed.
 *
 * @throws `JOB_INVALID` for options that make no sense
 */
export function postgresSink(options: PostgresSinkOptions): TransactionalSink<PostgresRow> {
  checkOptions("postgresSink", options, optionNames, "JOB_INVALID");
  checkServer("postgresSink", options);
  if (typeof options.table !== "string" || options.table === "")
    throw new FanfoldError("JOB_INVALID", "postgresSink: table must be the name of a table");
  return new PostgresSink(options);
}

/** SQLSTATE of what a prepared transaction that is not there answers. */
const undefinedObject = "42704";
const uniqueViolation = "23505";

class PostgresSink implements TransactionalSink<PostgresRow> {
  readonly #options: PostgresSinkOptions;

  constructor(options: PostgresSinkOptions) {
    this.#options = options;
  }

  async check(): Promise<void> {
    await withServer(this.#options, async (client) => {
      const { rows } = await client.query<{ most: string }>(
        "SELECT current_setting('max_prepared_transactions') AS most",
      );
      if (rows[0]!.most === "0")
        throw new PostgresError(
          `the server ${client.host}:${client.port} has prepared transactions switched off, and rows appear with the job by one: set max_prepared_transactions = 20 in its postgresql.conf, and restart it`,
        );
      await this.#ledger(client).open();
      // Never committed. A table that another job is creating is checked when the rows are written.
      await client.query("BEGIN; SET LOCAL lock_timeout = '1s'");
      await new TargetTable(client, this.#options).open().catch((error: { readonly code?: string }) => {
        if (error.code !== lockNotAvailable && error.code !== uniqueViolation) throw error;
      });
    });
  }

  async prepare(transaction: SinkTransaction, values: Iterable<PostgresRow>): Promise<void> {
    const entry = entryOf(transaction);
    await this.#patiently(entry, async (client) => {
      await endEarlierSessions(client, entry);
      if (await isPrepared(client, entry)) return;
      const ledger = this.#ledger(client);
      await ledger.open();
      const state = await ledger.stateOf(entry);
      if (state === "committed") return;
      if (state !== undefined) throw new PostgresError(`job ${entry.job} was given up before`);
      await client.query("BEGIN ISOLATION LEVEL READ COMMITTED");
      await ledger.noteCommit(entry);
      await watchingBlockers({ client, entry, server: this.#options }, async () => {
        await new TargetTable(client, this.#options).write(values);
        await client.query(`PREPARE TRANSACTION ${quotedText(entry.transaction)}`);
      });
    });
  }

  async commit(transaction: SinkTransaction): Promise<void> {
    const entry = entryOf(transaction);
    await this.#patiently(entry, async (client) => {
      try {
        await client.query(`COMMIT PREPARED ${quotedText(entry.transaction)}`);
      } catch (error) {
        if ((error as { readonly code?: string }).code !== undefinedObject) throw error;
        if ((await this.#ledger(client).stateOf(entry)) === "committed") return;
        throw new PostgresError(
          `the prepared transaction ${entry.transaction} is gone, and its rows with it: somebody has rolled it back`,
        );
      }
    });
  }

  async abort(transaction: SinkTransaction): Promise<void> {
    const entry = entryOf(transaction);
    await this.#patiently({ ...entry, waitMs: waitForAbortMs }, async (client) => {
      do {
        await endEarlierSessions(client, entry);
        if (await isPrepared(client, entry))
          await client.query(`ROLLBACK PREPARED ${quotedText(entry.transaction)}`);
      } while (!(await this.#ledger(client).noteAbort(entry)));
    });
  }

  /** Waits for a server that is starting again: the job's work is done, and it would be a pity. */
  #patiently(
    { session, waitMs = waitForServerMs }: Entry & { readonly waitMs?: number },
    use: (client: Client) => Promise<void>,
  ): Promise<void> {
    return withServer({ ...this.#options, waitMs }, async (client) => {
      // Later runs find this session by its name. As an option of the connection, it would lose to a name in the URL.
      await client.query(`SET application_name = ${quotedText(session)}`);
      await use(client);
    });
  }

  #ledger(client: Client): Ledger {
    const [schema, name] = this.#options.table.split(".");
    return new Ledger(client, name === undefined ? undefined : schema);
  }
}

/** A step may take ten minutes. */
const waitForServerMs: number = 5 * 60_000;
/** An abort is tried several times, and somebody may be waiting for the end of a failed job. */
const waitForAbortMs: number = 10_000;
