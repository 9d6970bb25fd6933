import type { OptionNames } from "@fanfold/job";
import type { ServerOptions } from "./server-options.js";

export interface PostgresSinkOptions extends ServerOptions {
  /** Name of the table, with its schema if need be: `shop.totals`. Capital letters count. */
  readonly table: string;
  /** Columns that the elements of a row go to, where rows are arrays. Objects name them. */
  readonly columns?: readonly string[];
  /** Makes the table if there is none, with these columns: `{ word: "text PRIMARY KEY", count: "bigint" }`. */
  readonly create?: Readonly<Record<string, string>>;
  /** The rows take the place of all that the table has, at the moment of the commit. Default: they are added. */
  readonly replace?: boolean;
  /**
   * A row whose key is in the table updates the columns that it has; other rows are added. Names the key's columns, which need a unique
   * index, or is `true` for the primary key.
   */
  readonly upsert?: boolean | string | readonly string[];
  /** Whether rows wait for the commit in a staging table, or else in a prepared transaction. Default: chosen by the server and the table. */
  readonly staging?: boolean;
  /** Columns of `json` or `jsonb` whose values are JSON text already. In others, a string is written as a JSON string. */
  readonly jsonText?: readonly string[];
}

export const optionNames: OptionNames<PostgresSinkOptions> = {
  table: ["into"],
  columns: ["fields"],
  create: ["createTable", "schema"],
  replace: ["overwrite", "truncate", "force"],
  upsert: [],
  staging: [],
  jsonText: [],
  urlFrom: ["url", "connectionString", "env"],
};
