import { checkOptions, type OptionNames } from "../errors/option-names.js";
import type { Reader, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";
import { withLeaves } from "./nested-values.js";
import { type AnyRow, type ColumnRecord, columnSpecs, type NestedColumns } from "./schema.js";
import { catalogScheme } from "./table-facts.js";
import { type TableWriteOptions, tableWriteNames, tableWriteSpec } from "./table-options.js";

export interface IcebergOptions<F extends NestedColumns = NestedColumns> extends TableWriteOptions<F> {
  /** The table's name in the catalog, with its namespace: `shop.orders`. Without it, the input's path is a metadata file. */
  readonly table?: string | undefined;
  /** Reading: the id of a snapshot, or the name of a tag or branch. Default: the current snapshot when the job starts. */
  readonly snapshot?: bigint | string | undefined;
  /**
   * Writing: the partitioning of a new table. Each entry is a column, or one of `year(column)`, `month(column)`, `day(column)`,
   * `hour(column)`, `bucket(16, column)` and `truncate(4, column)`. An existing table keeps its own, so it may be left out.
   */
  readonly partitionBy?: readonly string[] | undefined;
}

const optionNames: OptionNames<IcebergOptions & { readonly fields: NestedColumns }> = {
  table: ["name", "identifier"],
  fields: ["columns", "schema"],
  snapshot: ["snapshotId", "version", "branch", "tag"],
  partitionBy: ["partitionedBy", "partitionColumns"],
  ...tableWriteNames,
};

/**
 * Reads or writes an Apache Iceberg table. All tasks read one snapshot. Writing needs `table` and `fields`, and adds one snapshot:
 * to a new table by default, or as `--mode` or `--force` says. With `upsert`, `update` or `sync`, the rows are merged by key.
 * The REST catalog is set in the workers' environment:
 * `ICEBERG_CATALOG_URL`, `ICEBERG_WAREHOUSE`, `ICEBERG_TOKEN` and so on.
 *
 * @throws `INPUT_UNSUPPORTED` or `OUTPUT_UNWRITABLE` for a table with a feature that Fanfold lacks; `OUTPUT_EXISTS` for one with other
 * columns; `JOB_INVALID` for invalid options.
 * @example
 * iceberg({ table: "shop.daily", fields: { day: "date", shop: "string", revenue: "number" }, partitionBy: ["day"] })
 */
export function iceberg<const F extends NestedColumns>(
  options: IcebergOptions<NoInfer<F>> & { readonly table: string; readonly fields: F },
): Reader<ColumnRecord<F>> & Writer & { readonly paths: readonly string[] };
export function iceberg<const F extends NestedColumns>(
  options: IcebergOptions & { readonly fields: F },
): Reader<ColumnRecord<F>>;
export function iceberg<T = AnyRow>(
  options: IcebergOptions & { readonly table: string; readonly fields?: undefined },
): Reader<T> & { readonly paths: readonly string[] };
export function iceberg<T = AnyRow>(options?: IcebergOptions & { readonly fields?: undefined }): Reader<T>;
export function iceberg(
  options: IcebergOptions & { readonly fields?: NestedColumns | undefined } = {},
): Reader<unknown> {
  checkOptions("iceberg", options, optionNames);
  const { table: name, snapshot, partitionBy } = options;
  if (name !== undefined && (typeof name !== "string" || !/^[^.\p{Cc}]+(?:\.[^.\p{Cc}]+)+$/u.test(name)))
    throw formatInvalid('iceberg: table must be a namespace and a name, such as "shop.orders"');
  if (!["undefined", "bigint", "string"].includes(typeof snapshot))
    throw formatInvalid("iceberg: snapshot must be a bigint or a text, because a number would round its id");
  if (
    partitionBy !== undefined &&
    !(Array.isArray(partitionBy) && partitionBy.every((each) => typeof each === "string"))
  )
    throw formatInvalid('iceberg: partitionBy must be a list, such as ["shop", "day(created)"]');
  const fields = options.fields && columnSpecs("iceberg", options.fields);
  // Iceberg stores times in microseconds. An "instant" takes the unit of the table's column.
  const written = fields?.map((field) =>
    withLeaves(field, (leaf) =>
      leaf.type === "timestamp" && !leaf.isTemporal ? { ...leaf, type: "timestamp_us" } : leaf,
    ),
  );
  const read = snapshot === undefined ? {} : { snapshot: String(snapshot) };
  const table: Reader<unknown> & Writer = {
    reader: { kind: "parquet", ...(fields && { fields }), table: { kind: "iceberg", ...read } },
    writer: {
      kind: "parquet",
      ...(written && { fields: written }),
      table: {
        kind: "iceberg",
        ...(name && { name }),
        ...(partitionBy && { partitionBy }),
        ...read,
        ...tableWriteSpec("iceberg", options, fields),
      },
    },
    ...(name && { paths: [`${catalogScheme}${name}`] }),
  };
  return table;
}
