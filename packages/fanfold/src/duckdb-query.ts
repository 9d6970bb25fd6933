/** Runs a query in DuckDB, and has it write the result as Parquet. That takes a third of the time of fetching rows as objects. */
import { createRequire } from "node:module";
import { join } from "node:path";
import type * as Api from "@duckdb/node-api";
import {
  asDate,
  type ColumnSpec,
  calendarDayOf,
  epochNanosOf,
  FanfoldError,
  isByteArray,
  isInScript,
  type SourceFileContext,
  timeKindOf,
} from "@fanfold/job";
import { columnOf, convertedTypes, type ResultColumns, refusal } from "./duckdb-columns.js";
import type { DuckdbConnection, DuckdbOptions } from "./duckdb-options.js";

interface Query extends Required<Pick<DuckdbOptions<never>, "query" | "extensions">>, SourceFileContext {
  readonly fields: readonly ColumnSpec[] | undefined;
  readonly setup: DuckdbOptions<never>["setup"];
}

/**
 * The number of rows per Parquet row group. A task reads whole row groups, so DuckDB's default of 122,880 would
 * give too few tasks for a slow function.
 */
const groupRows = 16_384;
/** The pause between two progress lines. It doubles each time, so that a long query does not fill the job's log. */
const progressMs = { first: 2_000, most: 60_000 } as const;
const abortCheckMs = 50;

export async function copyQuery(
  { query, fields, extensions, setup, params, threads, memoryBytes, onProgress, signal }: Query,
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
  // An interrupt between two statements is lost, so it is repeated.
  const watch = signal && setInterval(() => signal.aborted && connection.interrupt(), abortCheckMs);
  const stopProgress = onProgress && reportProgress(connection, onProgress);
  try {
    await connection.run(
      "SET TimeZone = 'UTC'; SET enable_progress_bar = true; SET enable_progress_bar_print = false",
    );
    for (const name of extensions) await connection.run(`LOAD ${name}`);
    await setup?.(connection as DuckdbConnection, { params });
    // The line break ends any SQL comment at the end of the query.
    const source = `(${await onlyStatement(connection, query)}\n)`;
    const [session, types] = await described({ api, connection, params, bigintBits: 128 }, source);
    const wanted =
      fields ?? [...types.keys()].map((name): ColumnSpec => ({ name, type: "any", isOptional: true }));
    const columns = wanted.map((field) => columnOf(api, field, types)).join(", ");
    await run(
      session,
      `COPY (SELECT ${columns} FROM ${source}) TO '${path.replaceAll("'", "''")}' (FORMAT parquet, ROW_GROUP_SIZE ${groupRows})`,
    );
  } finally {
    clearInterval(watch);
    stopProgress?.();
    connection.closeSync();
    instance.closeSync();
  }
}

interface Session {
  readonly api: typeof Api;
  readonly connection: Api.DuckDBConnection;
  readonly params: unknown;
  /** The width with which a bigint is bound if it fits. */
  readonly bigintBits: 64 | 128;
}

/** Runs one statement, which DuckDB before 2.0 turns into several if it has a `PIVOT`. */
async function run(session: Session, sql: string): Promise<Api.DuckDBResultReader> {
  const statements = await session.connection.extractStatements(sql);
  for (let at = 0; ; at += 1) {
    const statement = await statements.prepare(at);
    const names = Array.from({ length: statement.parameterCount }, (_, index) =>
      statement.parameterName(index + 1),
    );
    for (const [index, name] of names.entries()) {
      const value = parameterOf(session.params, name);
      const { type, convert } = bindingOf(session, name, [value]);
      statement.bindValue(index + 1, converted(value, convert), type);
    }
    const result = await statement.runAndReadAll();
    if (at === statements.count - 1) return result;
  }
}

/**
 * Returns the columns of a query, and the session in which it is valid. Bigints are bound as `HUGEINT`, so that products do not
 * overflow. But many functions, such as `range`, accept only `BIGINT`.
 */
async function described(session: Session, source: string): Promise<[Session, ResultColumns]> {
  try {
    const rows = (await run(session, `DESCRIBE SELECT * FROM ${source}`)).getRows();
    // Planning a query can be slow, so get the types as objects only if they are needed.
    const hasConversions = rows.some(([, text]) => convertedTypes.test(String(text)));
    const empty = hasConversions ? await run(session, `SELECT * FROM ${source} LIMIT 0`) : undefined;
    return [
      session,
      new Map(
        rows.map(([name, text], index) => [
          String(name),
          { text: String(text), type: empty?.columnType(index) },
        ]),
      ),
    ];
  } catch (error) {
    if (session.bigintBits === 64 || !/Binder Error.*HUGEINT/s.test(String(error))) throw error;
    return described({ ...session, bigintBits: 64 }, source);
  }
}

/**
 * Returns a query without the semicolon that ends it. A semicolon may also be in a comment or a quoted text, so DuckDB's
 * parser decides which one it is. @throws if another statement follows
 */
async function onlyStatement(connection: Api.DuckDBConnection, query: string): Promise<string> {
  const { count } = await connection.extractStatements(query);
  const countOf = (sql: string): Promise<number> =>
    connection.extractStatements(sql).then(
      (found) => found.count,
      () => 0,
    );
  for (const { index } of query.matchAll(/;/g)) {
    const head = query.slice(0, index);
    const own = await countOf(head);
    if (own === 0 || (await countOf(`${head}; SELECT 1`)) === own) continue;
    if (own !== count) throw refusal("query must be one statement; run others in setup");
    return head;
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
      `the query has $${name}, but the job has no such parameter; give it with ${isInScript() ? `params: { ${name}: VALUE }` : `--set ${name}=VALUE`}`,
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
function bindingOf(session: Session, name: string, values: readonly unknown[]): Binding {
  const { api } = session;
  const present = values.filter((value) => value !== null && value !== undefined);
  const are = (...kinds: string[]): boolean => present.every((value) => kinds.includes(typeof value));
  if (present.length === 0) return { type: api.SQLNULL, convert: () => null };
  if (are("string")) return { type: api.VARCHAR, convert: String };
  if (are("boolean")) return { type: api.BOOLEAN, convert: Boolean };
  if (are("number", "bigint")) return numberBinding(session, name, present as (number | bigint)[]);
  if (present.every((value) => isByteArray(value))) return { type: api.BLOB, convert: api.blobValue };
  if (present.every((value) => asDate(value) !== undefined)) return timeBinding(session, present);
  if (!present.every(Array.isArray)) {
    const what = present.length === 1 ? "an object" : "objects or values of different types";
    throw refusal(`the parameter ${name} holds ${what}, which cannot be bound to $${name}`);
  }
  const { type, convert } = bindingOf(session, name, present.flat());
  return {
    type: api.LIST(type),
    convert: (list: unknown[]) => api.listValue(Array.from(list, (each) => converted(each, convert))),
  };
}

/** Only a `TIMESTAMP_NS` has nanoseconds. It has no zone, and the session is in UTC. */
function timeBinding({ api }: Session, values: readonly unknown[]): Binding {
  const nanosOf = (value: unknown): bigint => epochNanosOf(asDate(value)!);
  if (values.every((value) => timeKindOf(value) === "PlainDate"))
    return { type: api.DATE, convert: (day) => api.dateValue(calendarDayOf(day)) };
  return values.every((value) => nanosOf(value) % 1000n === 0n)
    ? { type: api.TIMESTAMPTZ, convert: (time) => api.timestampTZValue(nanosOf(time) / 1000n) }
    : { type: api.TIMESTAMP_NS, convert: (time) => api.timestampNanosValue(nanosOf(time)) };
}

function numberBinding(
  { api, bigintBits }: Session,
  name: string,
  values: readonly (number | bigint)[],
): Binding {
  const fit = (bits: number): boolean =>
    values.every(
      (value) =>
        (typeof value === "bigint" || Number.isInteger(value)) &&
        BigInt.asIntN(bits, BigInt(value)) === BigInt(value),
    );
  const hasBigints = values.some((value) => typeof value === "bigint");
  if (!hasBigints && fit(32)) return { type: api.INTEGER, convert: Number };
  if ((!hasBigints || bigintBits === 64) && fit(64)) return { type: api.BIGINT, convert: BigInt };
  if (hasBigints && fit(128)) return { type: api.HUGEINT, convert: BigInt };
  const rounded = values.find((value) => typeof value === "bigint" && !Number.isSafeInteger(Number(value)));
  if (rounded !== undefined)
    throw refusal(
      `the parameter ${name} holds ${rounded}, which would be rounded to a DOUBLE; pass it as text, and cast it in the query`,
    );
  return { type: api.DOUBLE, convert: Number };
}
