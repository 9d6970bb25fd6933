import { checkOptions, type OptionNames } from "../errors/option-names.js";
import type { Reader, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";
import { checkFolderNames } from "./in-folders.js";
import { withLeaves } from "./nested-values.js";
import { type ColumnRecord, columnSpecs, type NestedColumns } from "./schema.js";
import { type TableWriteOptions, tableWriteNames, tableWriteSpec } from "./table-options.js";
import { checkTimeZone } from "./zone-offsets.js";

export interface DeltaOptions<F extends NestedColumns> extends TableWriteOptions<F> {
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
}

type GivenOptions = Partial<DeltaOptions<NestedColumns>> & { readonly commitEvery?: unknown };

const deltaOptions: OptionNames<DeltaOptions<NestedColumns>> = {
  fields: ["columns", "schema"],
  version: ["versionAsOf"],
  timeZone: ["tz"],
  partitionBy: ["partitionedBy", "partitionColumns"],
  ...tableWriteNames,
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
      table: { ...table, ...tableWriteSpec("delta", options, fields) },
    },
  };
}
