/** Spark and pyiceberg, as judges of the Iceberg tables that Fanfold reads and writes. Each starts with its first question, and ends with the test file. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { Decimal } from "fanfold";
import { afterAll } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import {
  awsClientSettings,
  hasIcebergCatalog,
  type IcebergCatalog,
  icebergFolder,
} from "../../scripts/iceberg/iceberg-catalog.js";
import { notTested } from "../oracles.js";
import { isNarrow } from "../sweeps.js";

export type Canonical = null | boolean | number | string | readonly Canonical[] | CanonicalRow;
export type CanonicalRow = { readonly [name: string]: Canonical };

/**
 * Returns a value in the form in which the oracles answer. Dates and times are microseconds since 1970, and bytes are like `"0x01ff"`.
 * Decimals, `NaN`, the infinities, `-0` and integers from 2^53 upward are texts. Maps and structs are objects, and `undefined` is null.
 */
export function canonical(value: unknown): Canonical {
  if (value === undefined || value === null) return null;
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (typeof value === "number")
    return Object.is(value, -0) ? "-0" : Number.isFinite(value) ? value : String(value);
  if (typeof value !== "object") return value as string | boolean;
  if (value instanceof Date) return canonical(value.toTemporalInstant().epochNanoseconds / 1000n);
  if (value instanceof Decimal) return value.toString();
  if (value instanceof Uint8Array) return `0x${Buffer.from(value).toString("hex")}`;
  if (Array.isArray(value) || value instanceof Float32Array) return Array.from(value, canonical);
  const entries = Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(entries.map(([name, each]) => [name, canonical(each)]));
}

/** Returns rows in the form and the order in which the oracles' `rows` gives them: by `id`, if they have one. */
export function canonicalRows(rows: readonly unknown[]): CanonicalRow[] {
  const keyed = rows
    .map((row) => canonical(row) as CanonicalRow)
    .map((row) => ({ row, text: JSON.stringify(row) }));
  return keyed
    .sort((one, other) => Number(one.row["id"]) - Number(other.row["id"]) || (one.text < other.text ? -1 : 1))
    .map(({ row }) => row);
}

const sparkPython = join(process.env["FANFOLD_TEST_SPARK_3"] ?? "", "bin/python3");

export function canTestCatalog(): boolean {
  if (!hasIcebergCatalog) notTested("Iceberg, which needs the catalog in FANFOLD_ICEBERG");
  return hasIcebergCatalog;
}

export function canTestPyiceberg(): boolean {
  return canTestCatalog() && hasPython(["pyiceberg", "pyarrow", "pyroaring"], "Iceberg with pyiceberg");
}

/** It is false in `.ci/run`, which does not install this Spark. */
export function canTestSpark(): boolean {
  if (isNarrow || !canTestCatalog()) return false;
  const isInstalled = [sparkPython, join(icebergFolder, "spark"), join(icebergFolder, "s3")].every(
    existsSync,
  );
  if (!isInstalled) notTested("Iceberg with Spark, which `.ci/install --all` installs");
  return isInstalled;
}

class OracleProcess {
  readonly #command: readonly [string, ...string[]];
  #child: ChildProcess | undefined;
  #lines: AsyncIterator<string> | undefined;
  #log = "";
  #last: Promise<unknown> = Promise.resolve();

  constructor(python: string, script: string, ...args: string[]) {
    // Without -B, Python would write its cache into the checkout.
    this.#command = [python, "-B", fileURLToPath(new URL(`oracles/${script}`, import.meta.url)), ...args];
  }

  ask<T>(catalog: IcebergCatalog, code: string, values: object): Promise<T> {
    const answer = this.#last.then(() => this.#exchange({ catalog: catalog.clientProperties, code, values }));
    this.#last = answer.catch(() => undefined);
    return answer as Promise<T>;
  }

  async stop(): Promise<void> {
    if (this.#child?.exitCode !== null || this.#child.signalCode !== null) return;
    this.#child.stdin!.end();
    await once(this.#child, "exit");
  }

  async #exchange(request: object): Promise<unknown> {
    this.#child ??= this.#start();
    this.#child.stdin!.write(`${JSON.stringify(request)}\n`);
    for (;;) {
      const { value: line, done } = await this.#lines!.next();
      if (done) throw new Error(`${this.#command[2]} has ended:\n${this.#log}`);
      if (!line.startsWith("reply ")) continue;
      const { result, error } = JSON.parse(line.slice("reply ".length));
      if (error !== undefined) throw new Error(`${error}\nin ${JSON.stringify(request).slice(0, 1_000)}`);
      return result;
    }
  }

  #start(): ChildProcess {
    const [python, ...args] = this.#command;
    const java = join(sparkPython, "../../lib/jvm");
    const spark = { SPARK_LOCAL_IP: "127.0.0.1", PYSPARK_PYTHON: python, JAVA_HOME: java };
    const child = spawn(python, args, {
      env: { ...process.env, ...spark, ...awsClientSettings, TZ: "UTC", PYTHONUTF8: "1" },
    });
    this.#lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    child.stdin.on("error", () => undefined);
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.#log = this.#log.slice(-4_000) + text;
    });
    return child;
  }
}

const sparkProcess = new OracleProcess(sparkPython, "with_spark.py", icebergFolder);
const pyicebergProcess = new OracleProcess(process.env["FANFOLD_PYTHON"] ?? "python3", "with_pyiceberg.py");
afterAll(() => Promise.all([sparkProcess.stop(), pyicebergProcess.stop()]));

export interface ScanOptions {
  /** A condition in the oracle's own language, such as `day >= '2026-01-01' AND shop IS NOT NULL`. */
  readonly where?: string | undefined;
  /** The id of a snapshot. */
  readonly snapshot?: bigint | string | undefined;
}

/** Names are like `shop.orders`, and procedures like `system.rewrite_manifests`. */
export class Spark {
  readonly #catalog: IcebergCatalog;

  constructor(catalog: IcebergCatalog) {
    this.#catalog = catalog;
  }

  /** Runs code with the names `spark`, `sql(statement)`, `jvm`, `java_table(name)` and those of `values`, and returns what it assigns to `result`. */
  python<T = Canonical>(code: string, values: object = {}): Promise<T> {
    return sparkProcess.ask(this.#catalog, code, values);
  }

  /** Runs the statements, and returns the rows of the last in Spark's order. */
  sql(...statements: string[]): Promise<CanonicalRow[]> {
    return this.python("for each in statements: result = sql(each)", { statements });
  }

  async rows(table: string, { where = "true", snapshot }: ScanOptions = {}): Promise<CanonicalRow[]> {
    const version = snapshot === undefined ? "" : `VERSION AS OF ${snapshot}`;
    return canonicalRows(await this.sql(`SELECT * FROM ${table} ${version} WHERE ${where}`));
  }
}

export class Pyiceberg {
  readonly #catalog: IcebergCatalog;

  constructor(catalog: IcebergCatalog) {
    this.#catalog = catalog;
  }

  /** Runs code with the name `catalog` and those of `values`, and returns what it assigns to `result`. */
  python<T = Canonical>(code: string, values: object = {}): Promise<T> {
    return pyicebergProcess.ask(this.#catalog, code, values);
  }

  async rows(table: string, { where = "true", snapshot }: ScanOptions = {}): Promise<CanonicalRow[]> {
    const code = `scan = catalog.load_table(table).scan(row_filter=where, snapshot_id=snapshot and int(snapshot))
result = scan.to_arrow().to_pylist(maps_as_pydicts="strict")`;
    return canonicalRows(await this.python(code, { table, where, snapshot: snapshot?.toString() ?? null }));
  }
}
