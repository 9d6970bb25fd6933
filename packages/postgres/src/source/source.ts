/** Tables and queries as the input of a job. */
import {
  type ColumnRecord,
  checkOptions,
  columnSpecs,
  defineSource,
  FanfoldError,
  generated,
  literalCode,
  type NestedColumns,
  type OptionNames,
  type PipelinedContext,
  type ScanContext,
  type Source,
  type SourceContext,
  shownOption,
  sourceColumns,
  sourceScans,
  warnJob,
  withCode,
  withPrefix,
} from "@fanfold/job";
import type { Client, QueryArrayResult } from "pg";
import { close } from "../server/connection.js";
import { quotedIdentifier } from "../server/quoting.js";
import { connect, withServer } from "../server/server.js";
import { translated } from "../server/server-errors.js";
import { checkServer, PostgresError, type ServerOptions } from "../server/server-options.js";
import { watchStatements } from "../server/statement-watch.js";
import { typeCatalog } from "../server/type-catalog.js";
import { type ColumnParser, columnParser, declaredParser } from "../values/column-values.js";
import { columnWarnings } from "../values/column-warnings.js";
import { decodedColumn, linesOf } from "../values/copy-text.js";
import type { ScannedColumn } from "./column-conditions.js";
import { PagedRead, pagedTableOf } from "./paged-read.js";
import { beginReading, type Reading, readings, selectedOf } from "./reading.js";
import { hiddenRowsWarning, unstableRowsWarning } from "./relation-warnings.js";
import { scanOf } from "./scan.js";
import { conditionOf, type PostgresSplit, planPostgresSplits, relationText } from "./splits.js";

export interface PostgresOptions extends ServerOptions {
  /** Name of a table or view, optionally with its schema: `shop.orders`. It is case-sensitive. */
  readonly table?: string;
  /**
   * A SELECT statement to read instead of a table. The run's parameters are available as settings:
   * `current_setting('fanfold.day')`.
   */
  readonly query?: string;
  /**
   * Reads ranges of this column in parallel, **each from its own snapshot.** `"ctid"` reads a table by its pages, which is fastest,
   * but correct only if the table is not updated meanwhile. By default, one task reads all rows from one snapshot.
   */
  readonly splitBy?: string;
  /**
   * Reads so many splits in parallel, **each from its own snapshot.** Without `splitBy`, they are ranges of a table's primary key,
   * or else of its pages. With only `splitBy`, each has 4 to 32 MiB.
   */
  readonly splits?: number;
}

const optionNames: OptionNames<PostgresOptions & { readonly fields: NestedColumns }> = {
  table: ["from"],
  query: ["sql"],
  splitBy: ["partitionColumn", "key"],
  splits: ["partitions"],
  urlFrom: ["url", "connectionString", "env"],
  fields: ["columns"],
};

/**
 * Reads the rows of a table or query as objects, from one snapshot. With `fields`, it reads only those columns,
 * as the declared types. Otherwise it reads all columns, and the type `T` is not checked.
 *
 * The server is set in the workers' environment: `DATABASE_URL`, or `PGHOST`, `PGUSER`, `PGPASSWORD` and so on.
 *
 * @throws `JOB_INVALID` for invalid options
 * @example
 * postgres({ table: "shop.orders", fields: { customer: "int32", amount: "number" } })
 */
export function postgres<const F extends NestedColumns>(
  options: PostgresOptions & { readonly fields: F },
): Source<ColumnRecord<F>>;
export function postgres<T = Readonly<Record<string, unknown>>>(options: PostgresOptions): Source<T>;
export function postgres(options: PostgresOptions & { readonly fields?: NestedColumns }): Source<unknown> {
  checkOptions("postgres", options, optionNames);
  checkServer("postgres", options);
  const { table, query, splits, fields } = options;
  if ((table === undefined) === (query === undefined))
    throw new FanfoldError("JOB_INVALID", "postgres: specify either a table or a query");
  if (splits !== undefined && !(Number.isSafeInteger(splits) && splits >= 1))
    throw new FanfoldError(
      "JOB_INVALID",
      `postgres: splits must be a whole number of at least 1, not ${shownOption(splits)}`,
    );
  const declared = fields === undefined ? undefined : columnSpecs("postgres", fields);
  const name = table === undefined ? "query" : `${table}`;
  const reading = { ...options, declared };
  const source = defineSource({
    name: name
      .replaceAll(/[^\w.-]/g, "_")
      .replace(/^\W/, "_$&")
      .slice(0, 100),
    splits: (context) => splitsOf(reading, context),
    read: (split: PostgresSplit, context) => rowsOf(reading, split, context),
  });
  readings.set(source.reader.read!, reading);
  Object.defineProperty(source.reader.read, sourceColumns, { value: declared });
  if (table !== undefined) Object.defineProperty(source.reader.read, sourceScans, { value: true });
  return { ...source, reader: { ...source.reader, isPlain: true, isUnordered: true } };
}

async function splitsOf(
  reading: Reading,
  context: SourceContext & { readonly splitBytes?: number | undefined },
): Promise<readonly PostgresSplit[]> {
  return await withServer(reading, async (client) => {
    await beginReading(client, context);
    await describe(client, reading);
    const splits = await planPostgresSplits(client, reading, context.splitBytes);
    const hidden = await hiddenRowsWarning(client, reading);
    const unstable = splits.length > 1 ? await unstableRowsWarning(client, reading) : undefined;
    await client.query("COMMIT");
    const [first, ...others] = unstable === undefined ? splits : [{ by: [] }];
    const warnings = [
      ...withCode("DATA_LEFT_OUT", hidden === undefined ? [] : [hidden]),
      ...withCode("OPTION_IGNORED", unstable === undefined ? [] : [unstable]),
    ];
    return warnings.length === 0 ? splits : [{ ...first!, warnings }, ...others];
  });
}

interface Column extends ScannedColumn {
  readonly parse: ColumnParser;
  /** Whether a null value is an error. */
  readonly isRequired: boolean;
  /** The value that null is read as. */
  readonly empty: null | undefined;
}

/** The columns that are read, in order. @throws `PostgresError` for those that are not as declared */
async function describe(client: Client, reading: Reading): Promise<readonly Column[]> {
  const { declared } = reading;
  const { fields }: QueryArrayResult = await client.query({
    text: `SELECT ${selectedOf(reading)} FROM ${relationText(reading)} LIMIT 0`,
    rowMode: "array",
  });
  const twice = fields.find(({ name }, index) => fields.findIndex((each) => each.name === name) < index);
  if (twice !== undefined)
    throw new PostgresError(`two columns are named ${twice.name}: rename one of them with AS`);
  const typeOf = await typeCatalog(
    client,
    fields.map(({ dataTypeID }) => dataTypeID),
  );
  return fields.map(({ name, dataTypeID }, index) => {
    const [spec, type] = [declared?.[index], typeOf(dataTypeID)];
    const warn = columnWarnings(ownerOf(reading), name);
    if (spec === undefined)
      return { name, type, parse: columnParser(type, warn), isRequired: false, empty: null };
    return {
      name,
      type,
      spec,
      parse: declaredParser(spec, type, warn),
      isRequired: !spec.isOptional,
      empty: undefined,
    };
  });
}

function ownerOf({ table }: Reading): string {
  return `postgres(${table ?? "query"})`;
}

async function* rowsOf(
  reading: Reading,
  split: PostgresSplit,
  context: PipelinedContext & ScanContext,
): AsyncGenerator<unknown, void, undefined> {
  const { pagedReads } = context;
  // The first split reads all rows, because the snapshot of a later one would have the run's own writes.
  if (pagedReads !== undefined && split.from !== undefined) return;
  split.warnings?.forEach(withPrefix(`${ownerOf(reading)}: `, warnJob));
  const client = await connect(reading);
  const stopWatching = watchStatements(client, reading);
  try {
    await beginReading(client, context);
    const described = await describe(client, reading);
    const { columns, condition } = await scanOf(client, { ...reading, columns: described }, context);
    const makeRow = rowMaker(columns);
    const table = pagedReads && (await pagedTableOf(client, reading));
    if (table !== undefined) {
      await client.query("COMMIT");
      const read = new PagedRead(client, table, reading, context);
      pagedReads!.add(read);
      for await (const page of read.pages(columns.map(({ name }) => name)))
        for (const texts of page) yield makeRow(texts);
      return;
    }
    if (pagedReads !== undefined)
      warnJob({
        code: "WORK_WASTED",
        text: `${ownerOf(reading)}: only a table with a unique key is read in pages, so this input keeps one snapshot, and holds back VACUUM, until the pipelined steps have taken its rows. To avoid that, read such a table and use filter(), or leave out pipelined().`,
      });
    const names = columns.map(({ name }) => quotedIdentifier(name)).join(", ");
    const rows = `SELECT ${names} FROM ${relationText(reading)} WHERE ${pagedReads ? "true" : conditionOf(split)} AND (${condition})`;
    const { to } = await import("pg-copy-streams");
    for await (const lines of linesOf(client.query(to(`COPY (${rows}) TO STDOUT`)))) {
      for (const line of lines) yield makeRow(line.split("\t"));
    }
    // A pooler can reuse only a session whose transaction has ended.
    await client.query("COMMIT");
  } catch (error) {
    throw translated(error, client);
  } finally {
    stopWatching();
    await close(client);
  }
}

/**
 * Returns a function that builds a row from the columns' texts. It uses one object literal, so all rows have
 * the same shape and are fast to read.
 */
function rowMaker(columns: readonly Column[]): (texts: readonly string[]) => unknown {
  const value = (index: number, column: string): unknown => {
    const { name, parse, isRequired, empty } = columns[index]!;
    const text = decodedColumn(column);
    if (text !== undefined) return parse(text);
    if (!isRequired) return empty;
    throw new PostgresError(`the column ${name} is null in a row: declare it with "?"`);
  };
  const fields = columns.map(({ name }, index) => [name, `value(${index}, texts[${index}])`] as const);
  return (
    generated<(texts: readonly string[]) => unknown>(`return (texts) => (${literalCode(fields)});`, {
      value,
    }) ??
    ((texts) => Object.fromEntries(columns.map(({ name }, index) => [name, value(index, texts[index]!)])))
  );
}
