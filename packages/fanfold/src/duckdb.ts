/** The entry point of `fanfold/duckdb`, which makes a SQL query an input. */

import {
  type AnyRow,
  type ColumnRecord,
  checkOptions,
  columnSpecs,
  FanfoldError,
  type FlatColumns,
  type OptionNames,
  type Source,
  type SourceFileContext,
} from "@fanfold/job";
import type { DuckdbOptions } from "./duckdb-options.js";
import { copyQuery } from "./duckdb-query.js";

export type { DuckdbConnection, DuckdbOptions } from "./duckdb-options.js";

const duckdbOptions: OptionNames<DuckdbOptions<FlatColumns>> = {
  query: ["sql"],
  fields: ["columns", "schema"],
  extensions: [],
  setup: [],
};

/**
 * Makes the result of a DuckDB query an input. The query runs once, on one worker, and the tasks then read its result in parallel. It
 * needs the package `@duckdb/node-api`. Without `fields`, it gives all columns, as `parquet()` without `fields` does.
 *
 * @throws `JOB_INVALID` for invalid options; `USER_CODE_FAILED` if the query fails or does not fit `fields`.
 * @example
 * duckdb({ query: "SELECT shop, sum(amount) AS total FROM read_csv($file) GROUP BY shop", fields: { shop: "string", total: "number" } })
 */
export function duckdb<T = AnyRow>(
  options: Omit<DuckdbOptions<never>, "fields"> & { readonly fields?: undefined },
): Source<T>;
export function duckdb<const F extends FlatColumns>(options: DuckdbOptions<F>): Source<ColumnRecord<F>>;
export function duckdb(
  options: Omit<DuckdbOptions<never>, "fields"> & { readonly fields?: FlatColumns | undefined },
): Source<unknown> {
  checkOptions("duckdb", options, duckdbOptions);
  const { query, extensions = [], setup } = options;
  const invalid = (reason: string): FanfoldError => new FanfoldError("JOB_INVALID", `duckdb: ${reason}`);
  if (typeof query !== "string" || query.trim() === "") throw invalid("query must be the text of a query");
  if (!Array.isArray(extensions) || !extensions.every((name) => /^\w+$/.test(name)))
    throw invalid("extensions must be an array of names");
  if (setup !== undefined && typeof setup !== "function") throw invalid("setup must be a function");
  const fields = options.fields ? columnSpecs("duckdb", options.fields) : undefined;
  const nested = fields?.find((field) => field.nested !== undefined);
  if (nested !== undefined) throw invalid(`field "${nested.name}" is nested; declare it as "any"`);
  const write = (path: string, context: SourceFileContext): Promise<void> =>
    copyQuery({ query, fields, extensions, setup, ...context }, path);
  return {
    reader: {
      kind: "source",
      name: "duckdb",
      file: { reader: { kind: "parquet", ...(fields && { fields }) }, write },
    },
  };
}
