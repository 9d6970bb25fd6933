import type { FlatColumns } from "@fanfold/job";

/** The part of the `DuckDBConnection` of `@duckdb/node-api` that needs no types of that package. */
export interface DuckdbConnection {
  /** Runs SQL. `values` are bound to its parameters, by position or by name. */
  run(sql: string, values?: readonly unknown[] | Readonly<Record<string, unknown>>): Promise<unknown>;
}

export interface DuckdbOptions<F extends FlatColumns> {
  /** One query. `$name` stands for the job's parameter of that name, which is bound and never pasted into the text. */
  readonly query: string;
  /** The names and types of the columns to read from the query's result. */
  readonly fields: F;
  /** Extensions to load. They must be installed, because none is downloaded. */
  readonly extensions?: readonly string[];
  /** Runs before the query, for example to attach a database, create a secret or change a setting. */
  readonly setup?: (connection: DuckdbConnection, context: { readonly params: unknown }) => unknown;
}
