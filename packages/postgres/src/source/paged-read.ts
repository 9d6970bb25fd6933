/** Reads a table in pages by its key, each in its own transaction, so that slow steps hold no snapshot. */
import type { SourceContext } from "@fanfold/job";
import type { Client } from "pg";
import { close } from "../server/connection.js";
import { quotedIdentifier, quotedName, quotedText } from "../server/quoting.js";
import { connect } from "../server/server.js";
import { isWorthReconnecting } from "../server/server-errors.js";
import { decodedColumn, linesOf } from "../values/copy-text.js";
import { databaseOf } from "./read-tables.js";
import { beginReading, type Reading } from "./reading.js";

export interface PagedTable {
  readonly id: number;
  /** See `databaseOf`. */
  readonly database: string;
  readonly key: readonly { readonly name: string; readonly type: string }[];
}

/** The columns of a row in the text format of COPY. */
type Texts = readonly string[];

const pageRows = { first: 256, most: 4_096 } as const;
const pageChars: number = 4 * 1024 * 1024;
const waitForServerMs = 60_000;

/**
 * Finds a unique index without nulls, whose order is that of `ORDER BY` and of `>`. No index covers inheriting tables,
 * and the operators of a type outside the search path would be those of another type.
 */
export async function pagedTableOf(client: Client, { table }: Reading): Promise<PagedTable | undefined> {
  if (table === undefined) return undefined;
  const { rows } = await client.query<Omit<PagedTable, "database">>(
    `SELECT indrelid AS id, json_agg(json_build_object('name', attname, 'type', format_type(atttypid, atttypmod)) ORDER BY place) AS key
     FROM pg_index JOIN pg_class c ON c.oid = indrelid CROSS JOIN generate_series(0, indnkeyatts - 1) place
       JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[place] JOIN pg_opclass o ON o.oid = indclass[place]
     WHERE indrelid = $1::regclass AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
       AND (relkind = 'p' OR NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent = indrelid))
     GROUP BY indrelid, indexrelid, indisprimary
     HAVING bool_and(attnotnull AND opcdefault AND pg_opclass_is_visible(o.oid) AND indoption[place] = 0
       AND indcollation[place] = attcollation AND has_column_privilege(indrelid, attnum, 'SELECT'))
     ORDER BY indisprimary DESC, indexrelid LIMIT 1`,
    [quotedName(table)],
  );
  return rows[0] && { ...rows[0], database: await databaseOf(client) };
}

export class PagedRead {
  readonly table: PagedTable;
  readonly #reading: Reading;
  readonly #context: SourceContext;
  readonly #keys: readonly string[];
  #client: Client;
  #after: Texts | undefined;
  /** The greatest key at the start. Without this bound, the read of a growing table might never end. */
  #last: Texts | undefined;
  #isDone = false;
  #isFrozen = false;
  #latest: Promise<unknown> = Promise.resolve();

  /** @param client a connection without a transaction, which `pages` closes */
  constructor(client: Client, table: PagedTable, reading: Reading, context: SourceContext) {
    this.table = table;
    this.#client = client;
    this.#reading = reading;
    this.#context = context;
    this.#keys = table.key.map(({ name }) => `present.${quotedIdentifier(name)}`);
  }

  /** The condition that a write to the row `present` would show in a later page; `undefined` if none can. */
  get ahead(): string | undefined {
    return this.#isDone || this.#isFrozen ? undefined : this.#unread();
  }

  /** Reads all further pages from a snapshot that is taken now. */
  freeze(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.ahead !== undefined) await beginReading(this.#client, this.#context);
      this.#isFrozen = true;
    });
  }

  /** Each row has the key after the named columns. */
  async *pages(names: readonly string[]): AsyncGenerator<readonly Texts[], void, undefined> {
    const [keys, from] = [this.#keys, `FROM ${quotedName(this.#reading.table!)} present`];
    const columns = [...names.map(quotedIdentifier), ...keys];
    try {
      [this.#last] = await this.#rows(
        `SELECT ${keys} ${from} ORDER BY ${keys.map((key) => `${key} DESC`)} LIMIT 1`,
      );
      this.#isDone = this.#last === undefined;
      for (let size: number = pageRows.first; !this.#isDone;) {
        const rows = await this.#rows(
          `SELECT ${columns} ${from} WHERE ${this.#unread()} ORDER BY ${keys} LIMIT ${size}`,
        );
        this.#after = rows.at(-1)?.slice(names.length);
        this.#isDone = rows.length < size;
        let chars = 1;
        for (const row of rows) for (const text of row) chars += text.length;
        size = Math.min(2 * size, pageRows.most, Math.ceil((size * pageChars) / chars));
        yield rows;
      }
      await this.#inTurn(async () => this.#isFrozen && (await this.#client.query("COMMIT")));
    } finally {
      this.#isDone = true;
      await this.#inTurn(() => close(this.#client));
    }
  }

  #unread(): string {
    const typed = (text: string, index: number): string =>
      `${quotedText(decodedColumn(text)!)}::${this.table.key[index]!.type}`;
    const bound = (sign: string, key: Texts | undefined): string =>
      key === undefined ? "true" : `(${this.#keys}) ${sign} (${key.map(typed)})`;
    return `${bound(">", this.#after)} AND ${bound("<=", this.#last)}`;
  }

  #rows(query: string): Promise<readonly Texts[]> {
    return this.#inTurn(async () => {
      const [{ to }, client, rows] = [await import("pg-copy-streams"), this.#client, [] as Texts[]];
      if (!this.#isFrozen) await beginReading(client, this.#context);
      // Without statistics, the server would sort all remaining rows for each page.
      await client.query("SET LOCAL enable_sort = off; SET LOCAL jit = off");
      for await (const lines of linesOf(client.query(to(`COPY (${query}) TO STDOUT`))))
        for (const line of lines) rows.push(line.split("\t"));
      if (!this.#isFrozen) await client.query("COMMIT");
      return rows;
    });
  }

  /** Runs `work` after all earlier work. The connection may have been dropped while the steps were busy with a page. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#latest.then(work).catch(async (error: unknown) => {
      if (this.#isFrozen || !isWorthReconnecting(error)) throw error;
      await close(this.#client);
      this.#client = await connect({ ...this.#reading, waitMs: waitForServerMs });
      return await work();
    });
    this.#latest = result.catch(() => undefined);
    return result;
  }
}
