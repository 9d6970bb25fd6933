/** Sends a sink's rows to a table by COPY. */
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { Client } from "pg";
import { quotedIdentifier } from "../server/quoting.js";
import { CopiedRows, type PostgresRow, type Table } from "../values/copied-rows.js";

export interface RowStream {
  /** The names of the columns that are written; none if there are no rows. */
  readonly columns: readonly string[];
  /** Sends the rows. It can be called once, with the target or with a table that has the same columns. */
  copyTo(client: Client, sqlName: string): Promise<void>;
}

/** Reads the first row, which decides the columns unless they are `named`. */
export function rowStream(
  table: Table,
  named: readonly string[] | undefined,
  rows: Iterable<PostgresRow>,
): RowStream {
  const iterator = rows[Symbol.iterator]();
  const first = iterator.next();
  if (first.done === true) return { columns: [], copyTo: () => Promise.resolve() };
  const copied = new CopiedRows(table, named, first.value);
  const columns = copied.columns.map(({ name }) => name);
  return {
    columns,
    async copyTo(client, sqlName) {
      const { from } = await import("pg-copy-streams");
      await pipeline(
        Readable.from(copied.lines(chained(first.value, iterator)), { objectMode: true, highWaterMark: 1 }),
        client.query(from(`COPY ${sqlName} (${columns.map(quotedIdentifier).join(", ")}) FROM STDIN`)),
      );
    },
  };
}

function* chained<T>(first: T, rest: Iterator<T>): Generator<T> {
  yield first;
  for (let next = rest.next(); next.done !== true; next = rest.next()) yield next.value;
}
