/** The options with which `delta()` and `iceberg()` merge rows, add columns and maintain their tables. */
import type { OptionNames } from "../errors/option-names.js";
import { msOfDuration } from "../values/duration.js";
import type { TableKind, UpsertSpec } from "./format.js";
import { formatInvalid } from "./format-invalid.js";
import { type CombineRule, type CombineRules, mergeModeOf, mergeOptionsProblem } from "./merge-options.js";
import { type ColumnSpec, type NestedColumns, nestingOf } from "./schema.js";

/** The options for writing that Delta and Iceberg tables share. */
export interface TableWriteOptions<F extends NestedColumns> {
  /** Writing in a pipeline: the columns of the key. A row with a new key is inserted, and one with a stored key replaces that row. */
  readonly upsert?: (keyof F & string) | readonly (keyof F & string)[];
  /** Like `upsert`, but changes only the columns in `fields`, and never inserts. The table must exist, and `partitionBy` may be left out. */
  readonly update?: (keyof F & string) | readonly (keyof F & string)[];
  /** Like `upsert`, but also deletes the rows whose key the job lacks. A run without differences adds no version. */
  readonly sync?: (keyof F & string) | readonly (keyof F & string)[];
  /** With `sync`: deletes only rows that have the same values in these columns as one of the job's rows. */
  readonly within?: (keyof F & string) | readonly (keyof F & string)[];
  /** With `sync`: the largest share of the table's rows to delete, from 0 to 1. Beyond it, the job fails. Default: 0.5. */
  readonly maxDeleted?: number;
  /** With `sync`: deletes nothing in a run that has skipped any input. `false` deletes in spite of skipped records, or skipped files of `newFiles()`. Default: true. */
  readonly keepIfSkipped?: boolean;
  /** With `upsert`, `update` or `sync`: lets a field in which no row has a value erase stored values. By default, that fails the job, unless the rows give `null`. */
  readonly eraseMissing?: boolean;
  /**
   * With `upsert` or `update`: a stored row is replaced or deleted only if this column of the new row is not smaller. Among the job's
   * rows with one key, the greatest wins. A list is compared column by column. In a tie, the later row of a file or a source wins, and
   * different rows without an order fail the job. Without `newer`, a repeated key fails the job.
   */
  readonly newer?: (keyof F & string) | readonly (keyof F & string)[];
  /**
   * With `upsert` or `update` in a job of `newFiles()` or `newRows()`: states that the aggregates of a run are complete, because no group
   * spans two runs. Without it, such a plan is refused, since its results would replace those of earlier runs.
   */
  readonly wholeGroups?: boolean;
  /**
   * With `upsert`: the columns whose new values are combined with the stored ones, as in `{ hits: "sum", latest: "max" }`. Missing values
   * are ignored. The run needs `newFiles()`, `newRows()` or `once`, so that a repeat adds nothing.
   */
  readonly combine?: { readonly [Name in keyof F & string]?: CombineRule };
  /** With `upsert` or `update`: a boolean field of the rows that is not stored. A row in which it is true deletes its key. */
  readonly deleteIf?: string;
  /** Writing: adds the optional columns, and optional fields of structs, that the table lacks. */
  readonly addColumns?: boolean;
  /** Writing: after the commit, joins files under 10 MB once a partition has ten of a similar size. That adds a version with the same rows. */
  readonly compact?: boolean | undefined;
  /**
   * Writing: how long a replaced version stays readable, such as `"7d"`. After the commit, the files and metadata that only older
   * versions need are **deleted**. It must exceed the longest query or write of any program. Less than a week gives a warning.
   * Default: nothing is deleted.
   */
  readonly vacuum?: string | undefined;
}

type GivenOptions = TableWriteOptions<NestedColumns>;
type Kind = TableKind["kind"];

export const tableWriteNames: OptionNames<GivenOptions> = {
  upsert: ["mergeOn", "primaryKey"],
  update: [],
  sync: [],
  within: [],
  maxDeleted: [],
  keepIfSkipped: [],
  eraseMissing: [],
  newer: ["sequenceBy"],
  wholeGroups: [],
  combine: ["accumulate", "increment"],
  deleteIf: ["deleteWhen"],
  addColumns: ["mergeSchema"],
  compact: ["optimize", "autoCompact"],
  vacuum: ["retention"],
};

/** @throws `JOB_INVALID` */
export function tableWriteSpec(
  kind: Kind,
  options: GivenOptions,
  fields: readonly ColumnSpec[] = [],
): Partial<TableKind> {
  const upsert = upsertOf(kind, options, fields);
  if (typeof (options.addColumns ?? false) !== "boolean")
    throw formatInvalid(`${kind}: addColumns must be true or false`);
  return {
    ...(upsert && { upsert }),
    ...(options.addColumns && { addColumns: true }),
    ...upkeepOf(kind, options),
  };
}

function upkeepOf(kind: Kind, { compact, vacuum }: GivenOptions): Partial<TableKind> {
  if (typeof (compact ?? false) !== "boolean") throw formatInvalid(`${kind}: compact must be true or false`);
  if (vacuum !== undefined && !Number.isFinite(msOfDuration(vacuum)))
    throw formatInvalid(
      `${kind}: vacuum must be the time to keep old versions, with a unit, such as "7d" or "12h"`,
    );
  return {
    ...(compact && { compacts: true }),
    ...(vacuum !== undefined && { vacuumMs: msOfDuration(vacuum) }),
  };
}

function upsertOf(kind: Kind, options: GivenOptions, fields: readonly ColumnSpec[]): UpsertSpec | undefined {
  const { newer, deleteIf, maxDeleted, combine } = options;
  const [mode, problem] = [mergeModeOf(options), mergeOptionsProblem(options)];
  if (problem !== undefined) throw formatInvalid(`${kind}: ${problem}`);
  if (mode !== "sync" && options.keepIfSkipped !== undefined)
    throw formatInvalid(`${kind}: keepIfSkipped needs sync`);
  if (mode === undefined && options.upsert === undefined) {
    if (newer === undefined && deleteIf === undefined) return undefined;
    throw formatInvalid(`${kind}: newer and deleteIf need a key, as in upsert: ["id"]`);
  }
  const [key, within] = [mode === undefined ? [] : [options[mode]!].flat(), [options.within ?? []].flat()];
  if (key.length === 0 || key.some((name) => typeof name !== "string") || new Set(key).size < key.length)
    throw formatInvalid(`${kind}: ${mode ?? "upsert"} must name each column of the key once, as in ["id"]`);
  const versions = newer === undefined ? [] : [newer].flat();
  for (const [option, name] of [
    ...key.map((name) => [mode, name]),
    ...within.map((name) => ["within", name]),
    ...versions.map((name) => ["newer", name]),
    ...Object.keys(combine ?? {}).map((name) => ["combine", name]),
  ]) {
    const field = fields.find((each) => each.name === name);
    if (field === undefined) throw formatInvalid(`${kind}: ${option} has "${name}", which is not in fields`);
    if (nestingOf(field) !== undefined)
      throw formatInvalid(`${kind}: ${option} has "${name}", which is nested`);
  }
  const unsummed = fields.find(
    ({ name, type }) => combine?.[name] === "sum" && !/^(?:number|int32|float32|bigint|decimal)/.test(type),
  );
  if (unsummed !== undefined)
    throw formatInvalid(`${kind}: combine cannot add up "${unsummed.name}", which is no number`);
  const inKey = versions.find((name) => key.includes(name));
  if (inKey !== undefined) throw formatInvalid(`${kind}: newer has "${inKey}", which is part of the key`);
  if (
    deleteIf !== undefined &&
    (typeof deleteIf !== "string" || fields.some(({ name }) => name === deleteIf))
  )
    throw formatInvalid(
      `${kind}: deleteIf must name a field that is not in fields, because it is not stored`,
    );
  return {
    key,
    ...(newer !== undefined && { newer: versions.length === 1 ? versions[0]! : versions }),
    ...(deleteIf !== undefined && { deleteIf }),
    ...((mode === "update" || mode === "sync") && { mode }),
    ...(within.length > 0 && { within }),
    ...(maxDeleted !== undefined && { maxDeleted }),
    ...(mode === "sync" && { keepIfSkipped: options.keepIfSkipped ?? true }),
    ...(combine && { combine: combine as CombineRules }),
    ...(options.wholeGroups && { wholeGroups: true }),
    ...(options.eraseMissing && { eraseMissing: true }),
  };
}
