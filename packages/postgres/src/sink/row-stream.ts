/** Sends a sink's rows to a table by COPY. */
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { ownField } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier } from "../server/quoting.js";
import { CopiedRows, type PostgresRow } from "../values/copied-rows.js";
import { isDeletion } from "./row-check.js";
import type { TargetTable } from "./target-table.js";

interface Copying {
  /** The names of the columns that are written; none if there are no rows. With `deleteIf`, all are known only after `copyTo`. */
  readonly columns: readonly string[];
  /** Sends the rows. It can be called once, with the target or with a table that has the same columns. */
  copyTo(client: Client, sqlName: string): Promise<void>;
}

export interface RowStream extends Copying {
  /** After `copyTo` of a write by key: the columns for which every row has `undefined`, or no field. */
  readonly unset: readonly string[];
  /** Those of `unset` for which no row has a field. */
  readonly absent: readonly string[];
}

/** What the earlier batches of a write have had. */
interface Earlier {
  /** The row that decides the columns. */
  readonly model?: PostgresRow | undefined;
  readonly rows?: number;
}

/** Reads the first row, which decides the columns unless they are `named`. */
export function rowStream(
  table: TargetTable,
  named: readonly string[] | undefined,
  rows: Iterable<PostgresRow>,
  earlier: Earlier = {},
): RowStream {
  const { key, newer, deleteIf, merge } = table;
  const compared = [...(key ?? []), ...(merge?.within ?? []), ...(newer ?? []), deleteIf];
  let unset: readonly string[] | undefined = key === undefined ? [] : undefined;
  let absent: readonly string[] | undefined;
  const see = (row: PostgresRow): void => {
    if (deleteIf !== undefined && ownField(row, deleteIf) === true) return;
    unset ??= Array.isArray(row)
      ? []
      : (named ?? Object.keys(row)).filter((name) => !compared.includes(name));
    unset = unset.filter((name) => ownField(row, name) === undefined);
    absent = (absent ?? unset).filter((name) => !Object.hasOwn(row, name));
  };
  const iterator = rows[Symbol.iterator]();
  const stream = copying(table, named, earlier, {
    next() {
      const next = iterator.next();
      if (unset?.length !== 0 && next.done !== true) see(Object(next.value));
      return next;
    },
  });
  return {
    copyTo: stream.copyTo,
    get columns() {
      return stream.columns;
    },
    get unset() {
      return unset ?? [];
    },
    get absent() {
      return absent ?? [];
    },
  };
}

function copying(
  table: TargetTable,
  named: readonly string[] | undefined,
  earlier: Earlier,
  iterator: Iterator<PostgresRow>,
): Copying {
  const first = iterator.next();
  if (first.done === true) return { columns: [], copyTo: () => Promise.resolve() };
  if (table.deleteIf !== undefined && !Array.isArray(first.value))
    return withDeletions(table, named, earlier, chained(first.value, iterator));
  const copied = new CopiedRows(table, named, earlier.model ?? first.value, earlier.rows);
  return {
    columns: copied.columns.map(({ name }) => name),
    copyTo: (client, sqlName) => copy(client, sqlName, copied, chained(first.value, iterator)),
  };
}

/**
 * A row that deletes its key needs no other fields, so it cannot decide the columns. The deletions before the first other row
 * therefore get their own COPY.
 */
function withDeletions(
  table: TargetTable,
  named: readonly string[] | undefined,
  earlier: Earlier,
  rows: Iterator<PostgresRow>,
): Copying {
  const { key, newer } = table;
  const flag = table.deleteIf!;
  const compared = [...key!, ...(newer ?? []), flag];
  const deletes = (row: PostgresRow): boolean => isDeletion(ownField(row ?? {}, flag), flag);
  const flagged = (row: PostgresRow, columns: readonly string[]): PostgresRow =>
    deletes(row)
      ? Object.fromEntries(
          columns.map((name) => [name, compared.includes(name) ? ownField(row, name) : null]),
        )
      : { ...row, [flag]: false };
  let next = rows.next();
  function* taken(
    columns: readonly string[],
    isWanted: (row: PostgresRow) => boolean,
  ): Generator<PostgresRow> {
    for (; next.done !== true && isWanted(next.value); next = rows.next()) yield flagged(next.value, columns);
  }
  const stream = {
    columns: compared,
    async copyTo(client: Client, sqlName: string): Promise<void> {
      await copy(
        client,
        sqlName,
        new CopiedRows(table, compared, {}, earlier.rows),
        taken(compared, deletes),
      );
      if (next.done === true) return;
      const copied = new CopiedRows(
        table,
        named && [...new Set([...named, flag])],
        flagged(earlier.model ?? next.value, []),
        earlier.rows,
      );
      stream.columns = copied.columns.map(({ name }) => name);
      await copy(
        client,
        sqlName,
        copied,
        taken(stream.columns, () => true),
      );
    },
  };
  return stream;
}

async function copy(
  client: Client,
  sqlName: string,
  copied: CopiedRows,
  rows: Iterable<PostgresRow>,
): Promise<void> {
  const { from } = await import("pg-copy-streams");
  const columns = copied.columns.map(({ name }) => quotedIdentifier(name));
  await pipeline(
    Readable.from(copied.lines(rows), { objectMode: true, highWaterMark: 1 }),
    client.query(from(`COPY ${sqlName} (${columns.join(", ")}) FROM STDIN`)),
  );
}

function* chained<T>(first: T, rest: Iterator<T>): Generator<T> {
  yield first;
  for (let next = rest.next(); next.done !== true; next = rest.next()) yield next.value;
}
