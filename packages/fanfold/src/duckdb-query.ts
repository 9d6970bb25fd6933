/** Runs a query in DuckDB, and has it write the result as Parquet. That takes a third of the time of fetching rows as objects. */
import { createRequire } from "node:module";
import { join } from "node:path";
import type * as Api from "@duckdb/node-api";
import {
  type ColumnSpec,
  columnTypeText,
  FanfoldError,
  isDecimalType,
  type SourceFileContext,
} from "@fanfold/job";
import type { DuckdbConnection, DuckdbOptions } from "./duckdb.js";

interface Query extends Required<Pick<DuckdbOptions<never>, "query" | "extensions">>, SourceFileContext {
  readonly fields: readonly ColumnSpec[];
  readonly setup: DuckdbOptions<never>["setup"];
}

/**
 * The number of rows per Parquet row group. A task reads whole row groups, so DuckDB's default of 122,880 would
 * give too few tasks for a slow function.
 */
const groupRows = 16_384;
/** The pause between two progress lines. It doubles each time, so that a long query does not fill the job's log. */
const progressMs = { first: 2_000, most: 60_000 } as const;

export async function copyQuery(
  { query, fields, extensions, setup, params, threads, memoryBytes, onProgress }: Query,
  path: string,
): Promise<void> {
  const api = await loadDuckdb();
  const instance = await api.DuckDBInstance.create(":memory:", {
    autoinstall_known_extensions: "false",
    temp_directory: `${path}.tmp`,
    ...(threads !== undefined && { threads: String(threads) }),
    ...(memoryBytes !== undefined && { memory_limit: `${Math.floor(memoryBytes)}B` }),
  });
  const connection = await instance.connect();
  const run = async (sql: string): Promise<Api.DuckDBResultReader> => {
    const statement = await connection.prepare(sql);
    const names = Array.from({ length: statement.parameterCount }, (_, index) =>
      statement.parameterName(index + 1),
    );
    for (const [index, name] of names.entries()) {
      const value = parameterOf(params, name);
      const { type, convert } = bindingOf(api, name, [value]);
      statement.bindValue(index + 1, converted(value, convert), type);
    }
    return statement.runAndReadAll();
  };
  const stopProgress = onProgress && reportProgress(connection, onProgress);
  try {
    await connection.run(
      "SET TimeZone = 'UTC'; SET enable_progress_bar = true; SET enable_progress_bar_print = false",
    );
    for (const name of extensions) await connection.run(`LOAD ${name}`);
    await setup?.(connection as DuckdbConnection, { params });
    if ((await connection.extractStatements(query)).count !== 1)
      throw refusal("query must be one statement; run others in setup");
    // The line break ends any SQL comment at the end of the query.
    const source = `(${await withoutTerminator(connection, query)}\n)`;
    const described = (await run(`DESCRIBE SELECT * FROM ${source}`)).getRows();
    const types = new Map(described.map(([name, type]) => [String(name), String(type)]));
    const columns = fields.map((field) => columnOf(field, types)).join(", ");
    await run(
      `COPY (SELECT ${columns} FROM ${source}) TO '${path.replaceAll("'", "''")}' (FORMAT parquet, ROW_GROUP_SIZE ${groupRows})`,
    );
  } finally {
    stopProgress?.();
    connection.closeSync();
    instance.closeSync();
  }
}

/**
 * Removes the semicolon that ends a query. A semicolon may also be in a comment or a quoted text, so DuckDB's
 * parser decides which one it is.
 */
async function withoutTerminator(connection: Api.DuckDBConnection, query: string): Promise<string> {
  for (const { index } of query.matchAll(/;/g)) {
    const head = query.slice(0, index);
    const statements = await connection.extractStatements(`${head}; SELECT 1`).catch(() => undefined);
    if (statements?.count === 2) return head;
  }
  return query;
}

/** Returns a function that stops the reports. */
function reportProgress(connection: Api.DuckDBConnection, onProgress: (message: string) => void): () => void {
  const startMs = performance.now();
  const report = (pauseMs: number): void => {
    // The percentage is negative if DuckDB has no estimate.
    const { percentage } = connection.progress;
    const done = percentage < 0 ? "" : `, about ${Math.floor(percentage)} % done`;
    onProgress(`duckdb: the query has run for ${Math.round((performance.now() - startMs) / 1000)} s${done}`);
    timer = setTimeout(report, pauseMs, Math.min(2 * pauseMs, progressMs.most));
  };
  let timer = setTimeout(report, progressMs.first, progressMs.first);
  return () => clearTimeout(timer);
}

async function loadDuckdb(): Promise<typeof Api> {
  try {
    return await import("@duckdb/node-api");
  } catch {
    // The DuckDB package was not installed next to Fanfold when the job was bundled, so try the working
    // directory.
  }
  try {
    return createRequire(join(process.cwd(), "job.js"))("@duckdb/node-api");
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const reason = code === "MODULE_NOT_FOUND" ? "" : ` (${message})`;
    const advice = `Run "npm install @duckdb/node-api" in your project or, on a cluster, in the worker's working directory, ${process.cwd()}.`;
    throw new FanfoldError(
      "JOB_LOAD_FAILED",
      `duckdb() needs the package @duckdb/node-api${reason}. ${advice}`,
      { cause },
    );
  }
}

function refusal(reason: string): FanfoldError {
  return new FanfoldError("USER_CODE_FAILED", `duckdb: ${reason}`, { details: { retry: "never" } });
}

/**
 * Returns the job parameter for `$name` in a query. An exact match is preferred, but case may differ, because
 * SQL ignores the case of names.
 */
function parameterOf(params: unknown, name: string): unknown {
  const entries = Object.entries(params ?? {});
  const found =
    entries.find(([own]) => own === name) ??
    entries.find(([own]) => own.toLowerCase() === name.toLowerCase());
  if (found === undefined)
    throw refusal(
      `the query has $${name}, but the job has no such parameter; give it with --set ${name}=VALUE`,
    );
  return found[1];
}

interface Binding {
  readonly type: Api.DuckDBType;
  /** Converts a JavaScript value, which must not be null, to a DuckDB value. */
  readonly convert: (value: never) => Api.DuckDBValue;
}

function converted(value: unknown, convert: Binding["convert"]): Api.DuckDBValue {
  return value === null || value === undefined ? null : convert(value as never);
}

/**
 * Chooses a DuckDB type that can hold all the values. DuckDB's Node package would take a list's type from its first
 * element, and so turn all of `[null, "a"]` into nulls.
 */
function bindingOf(api: typeof Api, name: string, values: readonly unknown[]): Binding {
  const present = values.filter((value) => value !== null && value !== undefined);
  const are = (...kinds: string[]): boolean => present.every((value) => kinds.includes(typeof value));
  if (present.length === 0) return { type: api.SQLNULL, convert: () => null };
  if (are("string")) return { type: api.VARCHAR, convert: String };
  if (are("boolean")) return { type: api.BOOLEAN, convert: Boolean };
  if (are("number", "bigint")) return numberBinding(api, name, present as (number | bigint)[]);
  if (present.every((value) => value instanceof Uint8Array))
    return { type: api.BLOB, convert: api.blobValue };
  if (present.every((value) => value instanceof Date))
    return {
      type: api.TIMESTAMPTZ,
      convert: (date: Date) => api.timestampTZValue(BigInt(date.getTime()) * 1000n),
    };
  if (!present.every(Array.isArray)) {
    const what = present.length === 1 ? "an object" : "objects or values of different types";
    throw refusal(`the parameter ${name} holds ${what}, which cannot be bound to $${name}`);
  }
  const { type, convert } = bindingOf(api, name, present.flat());
  return {
    type: api.LIST(type),
    convert: (list: unknown[]) => api.listValue(Array.from(list, (each) => converted(each, convert))),
  };
}

function numberBinding(api: typeof Api, name: string, values: readonly (number | bigint)[]): Binding {
  const fit = (bits: number): boolean =>
    values.every(
      (value) =>
        (typeof value === "bigint" || Number.isInteger(value)) &&
        BigInt.asIntN(bits, BigInt(value)) === BigInt(value),
    );
  const hasBigints = values.some((value) => typeof value === "bigint");
  if (!hasBigints && fit(32)) return { type: api.INTEGER, convert: Number };
  if (!hasBigints && fit(64)) return { type: api.BIGINT, convert: BigInt };
  if (hasBigints && fit(128)) return { type: api.HUGEINT, convert: BigInt };
  const rounded = values.find((value) => typeof value === "bigint" && !Number.isSafeInteger(Number(value)));
  if (rounded !== undefined)
    throw refusal(
      `the parameter ${name} holds ${rounded}, which would be rounded to a DOUBLE; pass it as text, and cast it in the query`,
    );
  return { type: api.DOUBLE, convert: Number };
}

const integers = /^(?:U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|DECIMAL\(\d+,0\))$/;
const numbers = /^(?:U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|DECIMAL\(.*\)|FLOAT|DOUBLE)$/;
const times = /^(?:DATE|TIMESTAMP[\w ]*)$/;
/** For each declared type, a pattern of the DuckDB types that it can read. */
const fitting: Readonly<Record<string, RegExp>> = {
  string: /^(?!STRUCT|MAP|UNION).*[^\]]$/s,
  int32: integers,
  bigint: integers,
  float32: /^(?:U?(?:TINY|SMALL|BIG)INT|U?INTEGER|FLOAT|DOUBLE)$/,
  number: numbers,
  boolean: /^BOOLEAN$/,
  date: times,
  timestamp: times,
  timestamp_us: times,
  timestamp_ns: times,
  bytes: /^BLOB$/,
  any: /^/,
};

/** Returns the expression that selects a field. @throws if the result lacks it, or has another type */
function columnOf(field: ColumnSpec, types: ReadonlyMap<string, string>): string {
  const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;
  const names = [...types.keys()];
  const name = types.has(field.name)
    ? field.name
    : names.find((each) => each.toLowerCase() === field.name.toLowerCase());
  if (name === undefined)
    throw refusal(`the query has no column ${quoted(field.name)}, but ${names.map(quoted).join(", ")}`);
  const type = types.get(name)!;
  const scalar = field.elements === undefined ? type : /^(.*)\[\d*\]$/s.exec(type)?.[1];
  if (scalar === undefined || !(isDecimalType(field.type) ? numbers : fitting[field.type]!).test(scalar))
    throw refusal(
      `the column ${quoted(name)} is ${type}, which cannot be read as "${columnTypeText(field)}"; declare another type, or cast it in the query`,
    );
  // Cast these types, because DuckDB would write them as doubles and round them. The sum of integers has such a
  // type. A cast that overflows is an error.
  const narrow =
    field.type === "int32"
      ? /\bU?HUGEINT\b|^DECIMAL\(\d+,0\)/g
      : /"(?:[^"]|"")*"|'(?:[^']|'')*'|\bU?HUGEINT\b/g;
  const exact = type.replaceAll(narrow, (text) =>
    /^["']/.test(text) ? text : field.type === "int32" ? "INTEGER" : "DECIMAL(38,0)",
  );
  return `${exact === type ? quoted(name) : `CAST(${quoted(name)} AS ${exact})`} AS ${quoted(field.name)}`;
}
