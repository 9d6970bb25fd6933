/** The table that a sink writes to, within one transaction: how it is made, checked, emptied and filled. */
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { Client } from "pg";
import type { TableColumn } from "./column-texts.js";
import { CopiedRows, columnOf, type PostgresRow, type Table } from "./copied-rows.js";
import { quotedIdentifier, quotedName } from "./server.js";
import { PostgresError } from "./server-options.js";
import type { PostgresSinkOptions } from "./sink-options.js";

export class TargetTable {
  readonly #client: Client;
  readonly #options: PostgresSinkOptions;
  readonly #name: string;

  constructor(client: Client, options: PostgresSinkOptions) {
    this.#client = client;
    this.#options = options;
    this.#name = quotedName(options.table);
  }

  /** Makes the table if that is asked for, and returns it. @throws `PostgresError` if the sink cannot write it */
  async open(): Promise<Table> {
    await this.#create();
    await this.#checkRights();
    if (this.#options.replace === true) await this.#checkReferences();
    const { table: name, columns = [], jsonText = [] } = this.#options;
    const table = { name, columns: await this.#columns() };
    for (const column of [...columns, ...jsonText]) columnOf(table, column);
    const asWritten = (column: TableColumn): TableColumn =>
      jsonText.includes(column.name) ? { ...column, type: column.type.replace(/^jsonb?/, "text") } : column;
    return { name, columns: table.columns.map(asWritten) };
  }

  async write(rows: Iterable<PostgresRow>): Promise<void> {
    const table = await this.open();
    if (this.#options.replace === true) await this.#empty();
    const iterator = rows[Symbol.iterator]();
    const first = iterator.next();
    if (first.done === true) return;
    const copied = new CopiedRows(table, this.#options.columns, first.value);
    const names = copied.columns.map(({ name }) => quotedIdentifier(name)).join(", ");
    const { from } = await import("pg-copy-streams");
    await pipeline(
      Readable.from(copied.lines(chained(first.value, iterator)), { objectMode: true, highWaterMark: 1 }),
      this.#client.query(from(`COPY ${this.#name} (${names}) FROM STDIN`)),
    );
  }

  async #create(): Promise<void> {
    const { create } = this.#options;
    if (create === undefined) return;
    // Even with IF NOT EXISTS, the server asks for the right to create tables.
    const { rows } = await this.#client.query("SELECT 1 WHERE to_regclass($1) IS NOT NULL", [this.#name]);
    if (rows.length > 0) return;
    const columns = Object.entries(create).map(([name, type]) => `${quotedIdentifier(name)} ${type}`);
    await this.#client.query(`CREATE TABLE IF NOT EXISTS ${this.#name} (${columns.join(", ")})`);
  }

  async #checkRights(): Promise<void> {
    const { table, replace = false } = this.#options;
    const { rows } = await this.#client.query<{ role: string }>(
      `SELECT current_user AS role
       WHERE NOT has_any_column_privilege($1::regclass, 'INSERT') OR $2 AND NOT has_table_privilege($1::regclass, 'DELETE')`,
      [this.#name, replace],
    );
    for (const { role } of rows) {
      const grant = `GRANT ${replace ? "INSERT, DELETE" : "INSERT"} ON ${this.#name} TO ${quotedIdentifier(role)}`;
      throw new PostgresError(`${role} may not write the table ${table}; its owner can allow it: ${grant}`);
    }
  }

  /** Replacing deletes all rows, also those that come back with the same key, and a foreign key may pass that on. */
  async #checkReferences(): Promise<void> {
    const { rows } = await this.#client.query<{ name: string; other: string }>(
      `WITH RECURSIVE parts (id) AS (SELECT $1::regclass::oid UNION SELECT inhrelid FROM pg_inherits JOIN parts ON inhparent = id)
       SELECT conname AS name, conrelid::regclass::text AS other FROM pg_constraint
       WHERE confdeltype IN ('c', 'n', 'd') AND confrelid IN (TABLE parts) AND conrelid NOT IN (TABLE parts) ORDER BY oid`,
      [this.#name],
    );
    for (const { name, other } of rows)
      throw new PostgresError(
        `replacing the rows of ${this.#options.table} would delete or change rows of ${other}, by ON DELETE of its foreign key ${name}: write another table, and merge it by SQL`,
      );
  }

  /** A domain counts as its base type. */
  async #columns(): Promise<readonly TableColumn[]> {
    const { rows } = await this.#client.query<TableColumn>(
      `SELECT attname AS name, format_type(coalesce(nullif(typbasetype, 0), atttypid), NULL) AS type,
         atthasdef OR attidentity <> '' OR typdefault IS NOT NULL AS "hasDefault", typdelim AS delimiter
       FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid
       WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum`,
      [this.#name],
    );
    return rows;
  }

  /** Waits for other jobs that replace the table: DELETE does not see their rows before they commit, and would leave them. */
  async #empty(): Promise<void> {
    await this.#client.query("SELECT pg_advisory_xact_lock(hashtext('fanfold'), $1::regclass::oid::int)", [
      this.#name,
    ]);
    await this.#client.query(`DELETE FROM ${this.#name}`);
  }
}

function* chained<T>(first: T, rest: Iterator<T>): Generator<T> {
  yield first;
  for (let next = rest.next(); next.done !== true; next = rest.next()) yield next.value;
}
