/**
 * Rows that appear in a table with the job, or not at all.
 *
 * | step | what the server does | when it runs again |
 * |---|---|---|
 * | check | looks for the table, and for room for prepared transactions | the same |
 * | prepare | takes the rows by COPY and a note in the ledger, and ends in `PREPARE TRANSACTION` | finds the transaction, or the note |
 * | commit | `COMMIT PREPARED` | finds the note |
 * | abort | `ROLLBACK PREPARED`, and a note that stops late runs of `prepare` | finds the note |
 */
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import {
  checkOptions,
  FanfoldError,
  type OptionNames,
  type SinkTransaction,
  type TransactionalSink,
} from "@fanfold/job";
import type { Client } from "pg";
import { columnText, type TableColumn } from "./column-texts.js";
import { encodedColumn } from "./copy-text.js";
import { type Entry, endEarlierSessions, entryOf, isPrepared, Ledger } from "./ledger.js";
import { quotedIdentifier, quotedName, quotedText, withServer } from "./server.js";
import { checkServer, PostgresError, type ServerOptions } from "./server-options.js";

export interface PostgresSinkOptions extends ServerOptions {
  /** Name of the table, with its schema if need be: `shop.totals`. Capital letters count. */
  readonly table: string;
  /** Columns that the elements of a row go to, where rows are arrays. Objects name them. */
  readonly columns?: readonly string[];
  /** Makes the table if there is none, with these columns: `{ word: "text PRIMARY KEY", count: "bigint" }`. */
  readonly create?: Readonly<Record<string, string>>;
  /** The rows take the place of all that the table has, at the moment of the commit. Default: they are added. */
  readonly replace?: boolean;
}

const optionNames: OptionNames<PostgresSinkOptions> = {
  table: ["into"],
  columns: ["fields"],
  create: ["createTable", "schema"],
  replace: ["overwrite", "truncate", "force"],
  urlFrom: ["url", "connectionString", "env"],
};

export type PostgresRow = Readonly<Record<string, unknown>> | readonly unknown[];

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

class PostgresSink implements TransactionalSink<PostgresRow> {
  readonly #options: PostgresSinkOptions;
  readonly #table: string;

  constructor(options: PostgresSinkOptions) {
    this.#options = options;
    this.#table = quotedName(options.table);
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
      if (this.#options.create === undefined) await this.#columnsOf(client);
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
      await this.#claim(client, entry);
      await this.#create(client);
      if (this.#options.replace === true) await this.#empty(client);
      await this.#copy(client, values);
      await client.query(`PREPARE TRANSACTION ${quotedText(entry.transaction)}`);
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

  /** Refuses a job's second output that creates or replaces the table: it would wait for the first, which commits only with it. */
  async #claim(client: Client, { job }: Entry): Promise<void> {
    const { table, create, replace = false } = this.#options;
    const { rows } = await client.query<{ isFree: boolean }>(
      `SELECT pg_try_advisory_xact_lock(hashtext($1), hashtext($2)) AS "isFree" WHERE $3 OR $4 AND to_regclass($2) IS NULL`,
      [job, this.#table, replace, create !== undefined],
    );
    if (rows[0]?.isFree === false)
      throw new PostgresError(
        `another output of this job also creates or replaces the table ${table}: write all its rows by one output`,
      );
  }

  /** Waits for other jobs that replace the table: DELETE does not see their rows before they commit, and would leave them. */
  async #empty(client: Client): Promise<void> {
    await client.query("SELECT pg_advisory_xact_lock(hashtext('fanfold'), $1::regclass::oid::int)", [
      this.#table,
    ]);
    await client.query(`DELETE FROM ${this.#table}`);
  }

  async #create(client: Client): Promise<void> {
    const { create } = this.#options;
    if (create === undefined) return;
    const columns = Object.entries(create).map(([name, type]) => `${quotedIdentifier(name)} ${type}`);
    await client.query(`CREATE TABLE IF NOT EXISTS ${this.#table} (${columns.join(", ")})`);
  }

  /** All columns that can be written; a domain counts as its base type. @throws `PostgresError` where there is no such table, or column */
  async #columnsOf(client: Client): Promise<readonly TableColumn[]> {
    const { rows } = await client.query<TableColumn>(
      `SELECT attname AS name, format_type(coalesce(nullif(typbasetype, 0), atttypid), NULL) AS type,
         atthasdef OR attidentity <> '' OR typdefault IS NOT NULL AS "hasDefault", typdelim AS delimiter
       FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid
       WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum`,
      [this.#table],
    );
    const unknown = this.#options.columns?.find((column) => rows.every(({ name }) => name !== column));
    if (unknown !== undefined) throw this.#noColumn(unknown, rows);
    return rows;
  }

  async #copy(client: Client, values: Iterable<PostgresRow>): Promise<void> {
    const all = await this.#columnsOf(client);
    const iterator = values[Symbol.iterator]();
    const first = iterator.next();
    if (first.done === true) return;
    const columns = this.#columnsFor(first.value, all);
    const names = columns.map(({ name }) => quotedIdentifier(name)).join(", ");
    const { from } = await import("pg-copy-streams");
    const lines = this.#lines(columns, all, chained(first.value, iterator));
    await pipeline(
      Readable.from(lines, { objectMode: true, highWaterMark: 1 }),
      client.query(from(`COPY ${this.#table} (${names}) FROM STDIN`)),
    );
  }

  /** Those that the first row has, and those without a default, which are null where a row lacks them. */
  #columnsFor(row: PostgresRow, all: readonly TableColumn[]): readonly TableColumn[] {
    const { columns } = this.#options;
    if (columns !== undefined) return columns.map((column) => all.find(({ name }) => name === column)!);
    if (typeof row !== "object" || row === null)
      throw new PostgresError("a row must be an object or an array");
    if (isTuple(row))
      throw new PostgresError('a row is an array: name the columns that its elements go to, by "columns"');
    return all.filter(({ name, hasDefault }) => !hasDefault || Object.hasOwn(row, name));
  }

  /** Rows as COPY takes them, many at a time. */
  *#lines(
    columns: readonly TableColumn[],
    all: readonly TableColumn[],
    rows: Iterable<PostgresRow>,
  ): Generator<Buffer> {
    const names = new Set(columns.map(({ name }) => name));
    let number = 0;
    let text = "";
    for (const row of rows) {
      number += 1;
      try {
        if (typeof row !== "object" || row === null)
          throw new PostgresError("a row must be an object or an array");
        const cells = isTuple(row) ? row : this.#cellsOf(row, columns, names, all);
        if (cells.length !== columns.length)
          throw new PostgresError(`it has ${cells.length} elements for ${columns.length} columns`);
        text += `${cells.map((cell, index) => encodedColumn(columnText(cell, columns[index]!))).join("\t")}\n`;
      } catch (error) {
        throw new PostgresError(`row ${number} for ${this.#options.table}: ${(error as Error).message}`);
      }
      if (text.length < chunkChars) continue;
      yield Buffer.from(text);
      text = "";
    }
    if (text !== "") yield Buffer.from(text);
  }

  #cellsOf(
    row: Readonly<Record<string, unknown>>,
    columns: readonly TableColumn[],
    names: ReadonlySet<string>,
    all: readonly TableColumn[],
  ): readonly unknown[] {
    for (const field in row) {
      if (names.has(field)) continue;
      if (all.every(({ name }) => name !== field)) throw this.#noColumn(field, all);
      throw new PostgresError(
        `the column ${field} has a default, and the first row left it out: give it in all rows or in none, or name the columns by "columns"`,
      );
    }
    return columns.map(({ name }) => row[name]);
  }

  #noColumn(column: string, all: readonly TableColumn[]): PostgresError {
    const names = all.map(({ name }) => name).join(", ");
    return new PostgresError(
      `the table ${this.#options.table} has no column ${column}; its columns: ${names}`,
    );
  }
}

function isTuple(row: PostgresRow): row is readonly unknown[] {
  return Array.isArray(row);
}

const chunkChars: number = 64 * 1024;
/** A step may take ten minutes. */
const waitForServerMs: number = 5 * 60_000;
/** An abort is tried several times, and somebody may be waiting for the end of a failed job. */
const waitForAbortMs: number = 10_000;

function* chained<T>(first: T, rest: Iterator<T>): Generator<T> {
  yield first;
  for (let next = rest.next(); next.done !== true; next = rest.next()) yield next.value;
}
