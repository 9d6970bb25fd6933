/** The tables of features in `jobs/features`. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/** Each has a file, because a job would bundle the packages of all sources that its file imports. */
const groups = ["steps", "formats", "duckdb", "iceberg", "postgres", "kafka"];

/**
 * An entry of those tables. It also has functions: `rows(size, given)` makes the chain, `given(size)` its arrays, which are not timed,
 * `output(rows)` its output if that is not Parquet or JSON lines, and `script()` replaces the chain in a script.
 */
export interface Feature {
  readonly name: string;
  /** The file that defines it. */
  readonly group: string;
  /** The peer's query. It sees each input under its name, and the first also as `input`. Without it, the peer is in `plain.mjs`. */
  readonly sql?: string;
  /** Names from `INPUTS` or `FORMATS` in `peers/features.py`. Default: the sales in Parquet. */
  readonly inputs: readonly string[];
  /** The format of the output; Parquet by default. A script returns an `array` from memory. */
  readonly writes: string;
  /** The input that the output holds before the run. */
  readonly onto?: string;
  readonly mode?: string;
  /** The arguments of `fanfold`, if the feature is a command. */
  readonly command?: readonly string[];
  /** The rows of the large input, in millions. Default: 1. */
  readonly share?: number;
  /** A query on `result` that gives the part of an answer in which both sides must agree. */
  readonly check?: string;
  /** The arguments of `peers/parquet_digest.py`. */
  readonly digest?: readonly string[];
  /** The relative difference that is allowed between estimates. */
  readonly tolerance?: number;
}

export async function featuresIn(dir: string): Promise<Feature[]> {
  const all: Feature[] = [];
  for (const group of groups) {
    const { features } = await import(pathToFileURL(join(dir, `${group}.mjs`)).href);
    for (const [name, entry] of Object.entries<Partial<Feature>>(features))
      all.push({ name, group, inputs: ["sales"], writes: "parquet", ...entry });
  }
  return all;
}
