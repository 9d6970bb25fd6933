import {
  type CombineRule,
  FanfoldError,
  mergeModeOf,
  mergeOptionsProblem,
  type OptionNames,
} from "@fanfold/job";
import type { ServerOptions } from "../server/server-options.js";

export interface PostgresSinkOptions extends ServerOptions {
  /** Name of the table, optionally with its schema: `shop.totals`. It is case-sensitive. */
  readonly table: string;
  /** For rows that are arrays: the column for each element. Rows that are objects use their field names. */
  readonly columns?: readonly string[];
  /** Creates the table if it does not exist, with these columns: `{ word: "text PRIMARY KEY", count: "bigint" }`. */
  readonly create?: Readonly<Record<string, string>>;
  /** Replaces all rows of the table when the job commits. By default, rows are appended. */
  readonly replace?: boolean;
  /** With `replace` or a run's `partition`: also deletes the rows of tables that inherit from this one. By default, such rows fail the job. */
  readonly replaceInherited?: boolean;
  /**
   * Updates the rows whose key exists, and inserts the others. Give the key's columns, which need a unique
   * index, or `true` for the primary key.
   */
  readonly upsert?: boolean | string | readonly string[];
  /** Like `upsert`, but it never inserts, so a row that was deleted meanwhile stays deleted. Equal rows are not written. */
  readonly update?: boolean | string | readonly string[];
  /** Like `upsert`, but it also deletes the rows whose key the job does not have. Equal rows are not written. */
  readonly sync?: boolean | string | readonly string[];
  /** With `sync`: deletes only in the groups of these columns that the job has rows for. They cannot be null. */
  readonly within?: string | readonly string[];
  /** With `sync`: the largest share of the table that may be deleted. Beyond it, the job fails and changes nothing. Default: 0.5. */
  readonly maxDeleted?: number;
  /**
   * With `sync`: deletes nothing in a run that has skipped any input. Such a run fails if it would replace its own input.
   * `false` deletes in spite of skipped records, or skipped files of `newFiles()`. Default: true.
   */
  readonly keepIfSkipped?: boolean;
  /**
   * With `upsert`, `update`, `sync`, or `replace` of the job's own input: lets a field in which no row has a value erase stored values.
   * By default, that fails the job, unless the rows give `null`.
   */
  readonly eraseMissing?: boolean;
  /**
   * With `update`, `upsert` or `sync`: commits in transactions of so many rows, so that other programs wait only briefly for their locks.
   * The write is then not atomic. If it is interrupted, run the job again.
   */
  readonly commitEvery?: number;
  /**
   * With `upsert` or `update`: a stored row is updated or deleted only if this column of the new row is not smaller. Among the job's
   * rows with one key, the greatest wins. A list is compared column by column. In a tie, the later row of a file or a source wins, and
   * different rows without an order fail the job. Without `newer`, a repeated key fails the job.
   */
  readonly newer?: string | readonly string[];
  /**
   * With `upsert` or `update` in a job of `newFiles()` or `newRows()`: states that the aggregates of a run are complete, because no group
   * spans two runs. Without it, such a plan is refused, since its results would replace those of earlier runs.
   */
  readonly wholeGroups?: boolean;
  /**
   * With `upsert`: the columns whose new values are combined with the stored ones, as in `{ hits: "sum", latest: "max" }`. Missing values
   * are ignored. The run needs `newFiles()`, `newRows()` or `once`, so that a repeat adds nothing.
   */
  readonly combine?: Readonly<Record<string, CombineRule>>;
  /**
   * In a job that reads this table: `update`, `upsert` and `sync` leave out the rows that have changed since the read, and `replace`
   * fails if there are any. `false` overwrites them. An explicit `true` also fails the job if it is not seen to read the table. Default: true.
   */
  readonly keepEdits?: boolean;
  /** With `upsert` or `update`: a boolean field of the rows that is not stored. A row in which it is true deletes its key. */
  readonly deleteIf?: string;
  /** Adds the columns of `create` that an existing table lacks. They must allow null. */
  readonly addColumns?: boolean;
  /**
   * Whether rows wait for the commit in a staging table, or else in a prepared transaction. Default: chosen according to
   * the server's settings and the table.
   */
  readonly staging?: boolean;
  /**
   * The `json` or `jsonb` columns whose values are already JSON text. In other JSON columns, a string is
   * written as a JSON string.
   */
  readonly jsonText?: readonly string[];
}

export const optionNames: OptionNames<PostgresSinkOptions> = {
  table: ["into"],
  columns: ["fields"],
  create: ["createTable", "schema"],
  replace: ["overwrite", "truncate", "force"],
  replaceInherited: [],
  upsert: [],
  update: [],
  sync: [],
  within: [],
  maxDeleted: [],
  keepIfSkipped: [],
  eraseMissing: [],
  commitEvery: ["batchSize"],
  newer: ["sequenceBy"],
  wholeGroups: [],
  combine: ["accumulate", "increment"],
  keepEdits: [],
  deleteIf: ["deleteWhen"],
  addColumns: ["mergeSchema"],
  staging: [],
  jsonText: [],
  urlFrom: ["url", "connectionString", "env"],
};

/** @throws `JOB_INVALID` */
export function checkValues(options: PostgresSinkOptions): void {
  for (const name of ["replace", "replaceInherited", "staging"] as const)
    if (typeof (options[name] ?? false) !== "boolean")
      throw new FanfoldError("JOB_INVALID", `postgresSink: ${name} must be true or false.`);
  const problem =
    mergeOptionsProblem(options) ?? problemOf(options) ?? batchProblemOf(options) ?? editsProblemOf(options);
  if (problem !== undefined) throw new FanfoldError("JOB_INVALID", `postgresSink: ${problem}`);
}

function problemOf(options: PostgresSinkOptions): string | undefined {
  const { table, replace, newer, deleteIf, addColumns = false, create } = options;
  if (typeof table !== "string" || table === "") return "table must be the name of a table";
  const mode = mergeModeOf(options);
  const key = mode === undefined || options[mode] === true ? ["primary"] : [options[mode]].flat();
  if (key.length === 0 || key.some((column) => typeof column !== "string"))
    return `${mode} must be true, or name the key, as in ["id"]`;
  // A sink without a key replaces rows with `replace`, or with a run's partition.
  if (options.keepIfSkipped !== undefined && (mode ?? "sync") !== "sync")
    return `keepIfSkipped cannot be used with ${mode}`;
  if (replace === true && (mode === "update" || mode === "sync"))
    return `${mode} cannot be used with replace`;
  if (replace === true && options.combine !== undefined) return "combine cannot be used with replace";
  const given = [...[newer].flat(), deleteIf].filter((name) => name !== undefined);
  if (given.some((name) => typeof name !== "string" || name === ""))
    return "newer must name fields, and deleteIf one field";
  if (given.length > 0 && (mode === undefined || replace === true))
    return 'newer and deleteIf need a key, as in upsert: ["id"], and cannot be used with replace';
  if (typeof addColumns !== "boolean") return "addColumns must be true or false";
  return addColumns && create === undefined
    ? "addColumns takes the types of new columns from create, which is missing"
    : undefined;
}

function editsProblemOf(options: PostgresSinkOptions): string | undefined {
  const { keepEdits = false, replace, newer } = options;
  if (typeof keepEdits !== "boolean") return "keepEdits must be true or false";
  return keepEdits && ((mergeModeOf(options) === undefined && replace !== true) || newer !== undefined)
    ? "keepEdits needs update, upsert, sync or replace, and cannot be used with newer"
    : undefined;
}

function batchProblemOf(options: PostgresSinkOptions): string | undefined {
  const { commitEvery, replace, addColumns } = options;
  if (commitEvery === undefined) return undefined;
  if (!Number.isSafeInteger(commitEvery) || commitEvery < 1)
    return "commitEvery must be a whole number of rows, at least 1";
  if (options.combine !== undefined)
    return "commitEvery cannot be used with combine, because a run after an interruption would add the finished batches again";
  if (mergeModeOf(options) === undefined || replace === true)
    return "commitEvery needs update, upsert or sync, and not replace, because only those can be completed by running the job again";
  return addColumns
    ? "commitEvery cannot be used with addColumns, which locks the whole table: add the columns first"
    : undefined;
}
