import { checkOptions, type OptionNames } from "../errors/option-names.js";
import { msOfDuration } from "../values/duration.js";
import type { Reader, TableKind, UpsertSpec, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";
import { checkFolderNames } from "./in-folders.js";
import { mergeModeOf, mergeOptionsProblem } from "./merge-options.js";
import { withLeaves } from "./nested-values.js";
import { type ColumnRecord, type ColumnSpec, columnSpecs, type NestedColumns, nestingOf } from "./schema.js";
import { checkTimeZone } from "./zone-offsets.js";

export interface DeltaOptions<F extends NestedColumns> {
  /** Reading: the columns to read, with partition columns like any other. Writing: all columns of the table, or with `update` some. */
  readonly fields: F;
  /** Reading: the version of the table. Default: the latest when the job starts. */
  readonly version?: number | undefined;
  /**
   * The zone of `timestamp` partition values that the log has without one, such as `"Europe/Berlin"`. Spark may write them in the zone of
   * its session. Used for reading, and to find the partitions to replace. Default: UTC.
   */
  readonly timeZone?: string | undefined;
  /** Writing: the partition columns, from the outermost folder to the innermost. */
  readonly partitionBy?: readonly (keyof F & string)[];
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
  /** With `upsert` or `update`: a boolean field of the rows that is not stored. A row in which it is true deletes its key. */
  readonly deleteIf?: string;
  /** Writing: adds the optional columns, and optional fields of structs, that the table lacks. */
  readonly addColumns?: boolean;
  /** Writing: after the commit, joins files under 10 MB once a partition has ten of a similar size. That adds a version with the same rows. */
  readonly compact?: boolean | undefined;
  /**
   * Writing: how long a replaced version stays readable, such as `"7d"`. After the commit, the files and log entries that only older
   * versions need are **deleted**. It must exceed the longest query or write of any program. Less than a week gives a warning.
   * Default: nothing is deleted.
   */
  readonly vacuum?: string | undefined;
}

type GivenOptions = Partial<DeltaOptions<NestedColumns>> & { readonly commitEvery?: unknown };

const deltaOptions: OptionNames<DeltaOptions<NestedColumns>> = {
  fields: ["columns", "schema"],
  version: ["versionAsOf"],
  timeZone: ["tz"],
  partitionBy: ["partitionedBy", "partitionColumns"],
  upsert: ["mergeOn", "primaryKey"],
  update: [],
  sync: [],
  within: [],
  maxDeleted: [],
  keepIfSkipped: [],
  eraseMissing: [],
  newer: ["sequenceBy"],
  wholeGroups: [],
  deleteIf: ["deleteWhen"],
  addColumns: ["mergeSchema"],
  compact: ["optimize", "autoCompact"],
  vacuum: ["retention"],
};

/**
 * Reads or writes a Delta Lake table. The input is the table's folder, and all tasks read one version of it. Writing needs `fields`, and
 * adds one version: a new table by default, or as `--mode` or `--force` says. With `upsert`, `update` or `sync`, the rows are merged by key.
 *
 * @throws `INPUT_UNSUPPORTED` or `OUTPUT_UNWRITABLE` for a table with a feature that Fanfold lacks; `OUTPUT_EXISTS` for one with another
 * schema; `JOB_INVALID` for invalid options.
 * @example
 * delta({ fields: { day: "date", shop: "string", revenue: "number" }, partitionBy: ["day"] })
 */
export function delta<const F extends NestedColumns>(
  options: DeltaOptions<F>,
): Reader<ColumnRecord<F>> & Writer;
export function delta<T = Readonly<Record<string, unknown>>>(options?: {
  readonly version?: number | undefined;
  readonly timeZone?: string | undefined;
}): Reader<T>;
export function delta(options: GivenOptions = {}): Reader<unknown> & Writer {
  checkOptions("delta", options, deltaOptions);
  if (options.commitEvery !== undefined)
    throw formatInvalid(
      "delta: commitEvery is only for postgresSink(). A Delta table takes one commit, which blocks no other writer",
    );
  const { version, timeZone, partitionBy: names = [] } = options;
  const fields = options.fields && columnSpecs("delta", options.fields);
  if (version !== undefined && !(Number.isSafeInteger(version) && version >= 0))
    throw formatInvalid("delta: version must be a whole number of at least 0");
  checkTimeZone("delta", timeZone);
  if (!Array.isArray(names) || names.length > 0) checkFolderNames("delta: partitionBy", names);
  const unknown = names.find((name) => !fields?.some((field) => field.name === name));
  if (unknown !== undefined)
    throw formatInvalid(`delta: partitionBy has "${unknown}", which is not in fields`);
  // Delta Lake stores times in microseconds. A merge reads the table with these fields too, and compares their values with the job's.
  const written = fields?.map((field) =>
    withLeaves(field, ({ isTemporal: _, ...leaf }) =>
      leaf.type === "timestamp" ? { ...leaf, type: "timestamp_us" } : leaf,
    ),
  );
  const table = { kind: "delta", ...(timeZone && { timeZone }) } as const;
  const upsert = upsertOf(options, fields ?? []);
  if (typeof (options.addColumns ?? false) !== "boolean")
    throw formatInvalid("delta: addColumns must be true or false");
  return {
    reader: {
      kind: "parquet",
      ...(fields && { fields }),
      table: version === undefined ? table : { ...table, version },
    },
    writer: {
      kind: "parquet",
      ...(written && { fields: written }),
      ...(names.length > 0 && { folders: { names } }),
      table: {
        ...table,
        ...(upsert && { upsert }),
        ...(options.addColumns && { addColumns: true }),
        ...upkeepOf(options),
      },
    },
  };
}

function upkeepOf({ compact, vacuum }: GivenOptions): Partial<TableKind> {
  if (typeof (compact ?? false) !== "boolean") throw formatInvalid("delta: compact must be true or false");
  if (vacuum !== undefined && !Number.isFinite(msOfDuration(vacuum)))
    throw formatInvalid(
      'delta: vacuum must be the time to keep old versions, with a unit, such as "7d" or "12h"',
    );
  return {
    ...(compact && { compacts: true }),
    ...(vacuum !== undefined && { vacuumMs: msOfDuration(vacuum) }),
  };
}

function upsertOf(options: GivenOptions, fields: readonly ColumnSpec[]): UpsertSpec | undefined {
  const { newer, deleteIf, maxDeleted } = options;
  const [mode, problem] = [mergeModeOf(options), mergeOptionsProblem(options)];
  if (problem !== undefined) throw formatInvalid(`delta: ${problem}`);
  if (mode !== "sync" && options.keepIfSkipped !== undefined)
    throw formatInvalid("delta: keepIfSkipped needs sync");
  if (mode === undefined && options.upsert === undefined) {
    if (newer === undefined && deleteIf === undefined) return undefined;
    throw formatInvalid('delta: newer and deleteIf need a key, as in upsert: ["id"]');
  }
  const [key, within] = [mode === undefined ? [] : [options[mode]!].flat(), [options.within ?? []].flat()];
  if (key.length === 0 || key.some((name) => typeof name !== "string") || new Set(key).size < key.length)
    throw formatInvalid(`delta: ${mode ?? "upsert"} must name each column of the key once, as in ["id"]`);
  const versions = newer === undefined ? [] : [newer].flat();
  for (const [option, name] of [
    ...key.map((name) => [mode, name]),
    ...within.map((name) => ["within", name]),
    ...versions.map((name) => ["newer", name]),
  ]) {
    const field = fields.find((each) => each.name === name);
    if (field === undefined) throw formatInvalid(`delta: ${option} has "${name}", which is not in fields`);
    if (nestingOf(field) !== undefined)
      throw formatInvalid(`delta: ${option} has "${name}", which is nested`);
  }
  const inKey = versions.find((name) => key.includes(name));
  if (inKey !== undefined) throw formatInvalid(`delta: newer has "${inKey}", which is part of the key`);
  if (
    deleteIf !== undefined &&
    (typeof deleteIf !== "string" || fields.some(({ name }) => name === deleteIf))
  )
    throw formatInvalid("delta: deleteIf must name a field that is not in fields, because it is not stored");
  return {
    key,
    ...(newer !== undefined && { newer: versions.length === 1 ? versions[0]! : versions }),
    ...(deleteIf !== undefined && { deleteIf }),
    ...((mode === "update" || mode === "sync") && { mode }),
    ...(within.length > 0 && { within }),
    ...(maxDeleted !== undefined && { maxDeleted }),
    ...(mode === "sync" && { keepIfSkipped: options.keepIfSkipped ?? true }),
    ...(options.wholeGroups && { wholeGroups: true }),
    ...(options.eraseMissing && { eraseMissing: true }),
  };
}
