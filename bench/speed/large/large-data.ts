/** The works of `pnpm bench large`, their inputs, and the digests of their answers. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { sizeText } from "../byte-sizes.js";
import { repositoryRoot } from "../contender.js";
import type { BenchOptions } from "../options.js";
import type { Digest } from "../parquet-suites.js";
import { pythonOf } from "../query-suite.js";

export interface LargeWork {
  readonly name: string;
  /** Its statement in `queries.sql`. */
  readonly query: string;
  readonly tables: readonly ("orders" | "payments")[];
  readonly sortedBy?: string;
}

export interface LargeData {
  readonly folder: string;
  readonly form: "csv" | "parquet";
  readonly csvBytes: Readonly<Record<"orders" | "payments", number>>;
}

export const largeWorks: readonly LargeWork[] = [
  { name: "sort", query: "q01", tables: ["orders"], sortedBy: "ordered_at" },
  { name: "distinct", query: "q02", tables: ["orders"] },
  { name: "join", query: "q03", tables: ["orders", "payments"] },
  { name: "group", query: "q04", tables: ["orders"] },
  { name: "window", query: "q05", tables: ["orders"] },
  { name: "folders", query: "q06", tables: ["orders"] },
];

/** The mean length of an order as a line of CSV. */
const orderBytes = 335;

/** Returns orders of about `bytes` as CSV, and their payments. Generates them unless an earlier run did. */
export function largeData(bytes: number, options: BenchOptions, progress: (text: string) => void): LargeData {
  const form = options.form === "flat" ? "csv" : options.form;
  if (form !== "csv" && form !== "parquet") throw new Error(`--form must be csv or parquet, not ${form}`);
  const folder = resolve(options.dir, `large-${sizeText(bytes)}-${form}-${options.seed}`);
  if (!existsSync(folder)) {
    progress(`generating ${folder}`);
    const [unfinished, rows] = [`${folder}.new`, Math.max(10, Math.round(bytes / orderBytes))];
    rmSync(unfinished, { recursive: true, force: true });
    mkdirSync(unfinished, { recursive: true });
    const generator = join(repositoryRoot, "bench/speed/data/etl_tables.py");
    execFileSync(pythonOf(options), [generator, `${rows}`, `${options.seed}`, unfinished, form]);
    renameSync(unfinished, folder);
  }
  return { folder, form, csvBytes: JSON.parse(readFileSync(join(folder, "meta/csv-bytes.json"), "utf8")) };
}

/** Returns the digest of the Parquet files in a folder, or undefined if they cannot be read. */
export function digestIn(folder: string, { sortedBy }: LargeWork, python: string): Digest | undefined {
  const digester = join(repositoryRoot, "bench/speed/peers/parquet_digest.py");
  const order = sortedBy === undefined ? [] : [`sorted=${sortedBy}`];
  try {
    return JSON.parse(execFileSync(python, [digester, folder, ...order], { encoding: "utf8" }));
  } catch {
    // Python has printed the reason.
    return undefined;
  }
}
