/** Tables and queries as the input of a job. */
import {
  type ColumnDeclaration,
  type ColumnRecord,
  type ColumnSpec,
  columnSpecs,
  defineSource,
  FanfoldError,
  type OptionNames,
  type Source,
  type SourceContext,
  warned,
} from "@fanfold/job";
import type { Client, QueryArrayResult } from "pg";
import { type ArrayTypes, type ColumnParser, columnParser, declaredParser } from "./column-values.js";
import { decodedColumn, linesOf } from "./copy-text.js";
import { close, connect, quotedIdentifier, quotedText, translated, withServer } from "./server.js";
import { checkServer, PostgresError, type ServerOptions } from "./server-options.js";
import { conditionOf, type PostgresSplit, planPostgresSplits, relationText } from "./splits.js";

export interface PostgresOptions extends ServerOptions {
  /** Name of a table or view, with its schema if need be: `shop.orders`. Capital letters count. */
  readonly table?: string;
  /** A SELECT in place of a table. Parameters of the run are settings: `current_setting('fanfold.day')`. */
  readonly query?: string;
  /**
   * The column whose ranges are read in parallel. Default: the primary key of a table; a query is read by one task. `"ctid"` reads a
   * table by its pages, which is quickest, but right only while nobody updates it.
   */
  readonly splitBy?: string;
  /** How many parts. Default: by size, 4 to 32 MiB each. */
  readonly splits?: number;
}

const optionNames: OptionNames<PostgresOptions & { readonly fields: ColumnDeclaration }> = {
  table: ["from"],
  query: ["sql"],
  splitBy: ["partitionColumn", "key"],
  splits: ["partitions"],
  urlFrom: ["url", "connectionString", "env"],
  fields: ["columns"],
};

/**
 * Rows of a table or query as objects, read in parallel by all workers. With `fields`, the declared columns alone, of the declared
 * types; otherwise all columns, and `T` is what the caller says that they are.
 *
 * The server is the one that the workers' environment names: `DATABASE_URL`, or `PGHOST`, `PGUSER`, `PGPASSWORD` and so on.
 *
 * @throws `JOB_INVALID` for options that make no sense
 */
export function postgres<const F extends ColumnDeclaration>(
  options: PostgresOptions & { readonly fields: F },
): Source<ColumnRecord<F>>;
export function postgres<T = Readonly<Record<string, unknown>>>(options: PostgresOptions): Source<T>;
export function postgres(
  options: PostgresOptions & { readonly fields?: ColumnDeclaration },
): Source<unknown> {
  const warnings = warned("postgres", options, optionNames);
  checkServer("postgres", options);
  const { table, query, splits, fields } = options;
  if ((table === undefined) === (query === undefined))
    throw new FanfoldError("JOB_INVALID", "postgres: give a table or a query, and not both");
  if (splits !== undefined && !(Number.isSafeInteger(splits) && splits >= 1))
    throw new FanfoldError("JOB_INVALID", `postgres: splits must be a whole number from 1, not ${splits}`);
  const declared = fields === undefined ? undefined : columnSpecs("postgres", fields);
  const name = table === undefined ? "query" : `${table}`;
  const reading = { ...options, declared };
  return {
    ...defineSource({
      name: name
        .replaceAll(/[^\w.-]/g, "_")
        .replace(/^\W/, "_$&")
        .slice(0, 100),
      splits: (context) =>
        withSnapshot(reading, context, async (client) => {
          await describe(client, reading);
          return await planPostgresSplits(client, reading, context.splitBytes);
        }),
      read: (split: PostgresSplit, context) => rowsOf(reading, split, context),
    }),
    ...warnings,
  };
}

interface Reading extends PostgresOptions {
  readonly declared: readonly ColumnSpec[] | undefined;
}

/** Text that does not depend on the server's settings; and rows in the same order each time. */
const settings: readonly (readonly [name: string, value: string])[] = [
  ["datestyle", "ISO, YMD"],
  ["timezone", "UTC"],
  ["intervalstyle", "iso_8601"],
  ["bytea_output", "hex"],
  ["extra_float_digits", "1"],
  ["synchronize_seqscans", "off"],
  ["max_parallel_workers_per_gather", "0"],
];

async function withSnapshot<T>(
  options: ServerOptions,
  context: SourceContext,
  use: (client: Client) => Promise<T>,
): Promise<T> {
  return await withServer(options, async (client) => {
    await begin(client, context);
    return await use(client);
  });
}

async function begin(client: Client, { params }: SourceContext): Promise<void> {
  await client.query("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
  const given = Object.entries((params ?? {}) as Readonly<Record<string, unknown>>).filter(([name]) =>
    /^[A-Za-z_]\w*$/.test(name),
  );
  const all = [
    ...settings,
    ...given.map(([name, value]) => [
      `fanfold.${name}`,
      typeof value === "object" ? JSON.stringify(value) : String(value),
    ]),
  ];
  const calls = all.map(([name, value]) => `set_config(${quotedText(name!)}, ${quotedText(value!)}, true)`);
  await client.query(`SELECT ${calls.join(", ")}`);
}

interface Column {
  readonly name: string;
  readonly parse: ColumnParser;
  /** Fails where the column is null. */
  readonly isRequired: boolean;
  /** What null is read as. */
  readonly empty: null | undefined;
}

/** The columns that are read, in order. @throws `PostgresError` for those that are not as declared */
async function describe(client: Client, reading: Reading): Promise<readonly Column[]> {
  const { declared } = reading;
  const names = declared?.map(({ name }) => quotedIdentifier(name)).join(", ") ?? "*";
  const { fields }: QueryArrayResult = await client.query({
    text: `SELECT ${names} FROM ${relationText(reading)} LIMIT 0`,
    rowMode: "array",
  });
  const twice = fields.find(({ name }, index) => fields.findIndex((each) => each.name === name) < index);
  if (twice !== undefined)
    throw new PostgresError(`two columns are called ${twice.name}: give one of them another name, by AS`);
  const ids = fields.map(({ dataTypeID }) => dataTypeID);
  // Elements of a domain are read as its base type. `int2vector` has elements too, but not the text of an array.
  const { rows } = await client.query<{ oid: number; element: number; delimiter: string; name: string }>(
    `SELECT t.oid, coalesce(nullif(e.typbasetype, 0), e.oid) AS element, e.typdelim AS delimiter,
       format_type(t.oid, NULL) AS name
     FROM pg_type t LEFT JOIN pg_type e ON e.oid = t.typelem AND e.typarray = t.oid WHERE t.oid = ANY ($1)`,
    [ids],
  );
  const arrays: ArrayTypes = new Map(
    rows.flatMap(({ oid, element, delimiter }) =>
      delimiter === null ? [] : [[oid, { element, delimiter }]],
    ),
  );
  return fields.map(({ name, dataTypeID }, index) => {
    const spec = declared?.[index];
    if (spec === undefined)
      return { name, parse: columnParser(dataTypeID, arrays), isRequired: false, empty: null };
    const typeName = rows.find(({ oid }) => oid === dataTypeID)?.name ?? String(dataTypeID);
    const parse = declaredParser(spec, { type: dataTypeID, typeName }, arrays);
    return { name, parse, isRequired: !spec.isOptional, empty: undefined };
  });
}

async function* rowsOf(
  reading: Reading,
  split: PostgresSplit,
  context: SourceContext,
): AsyncGenerator<unknown, void, undefined> {
  const client = await connect(reading);
  try {
    await begin(client, context);
    const columns = await describe(client, reading);
    const names = columns.map(({ name }) => quotedIdentifier(name)).join(", ");
    const rows = `SELECT ${names} FROM ${relationText(reading)} WHERE ${conditionOf(split)}`;
    const { to } = await import("pg-copy-streams");
    const makeRow = rowMaker(columns);
    for await (const lines of linesOf(client.query(to(`COPY (${rows}) TO STDOUT`)))) {
      for (const line of lines) yield makeRow(line.split("\t"));
    }
  } catch (error) {
    throw translated(error, client);
  } finally {
    await close(client);
  }
}

/** Makes an object of the columns' texts. Objects of one literal have one shape, and the code that reads them is fast. */
function rowMaker(columns: readonly Column[]): (texts: readonly string[]) => unknown {
  const values = columns.map(
    ({ name }, index) => `[${JSON.stringify(name)}]: value(${index}, texts[${index}])`,
  );
  const make = new Function("value", "texts", `return { ${values.join(", ")} };`);
  const value = (index: number, column: string): unknown => {
    const { name, parse, isRequired, empty } = columns[index]!;
    const text = decodedColumn(column);
    if (text !== undefined) return parse(text);
    if (!isRequired) return empty;
    throw new PostgresError(`the column ${name} is null in a row: declare it with "?"`);
  };
  return (texts) => make(value, texts) as unknown;
}
