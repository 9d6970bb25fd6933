/** Reads the Parquet files of a Delta table as the table's rows: with its column names, its partition values, and without deleted rows. */

import {
  type FileView,
  type OpenInput,
  openRange,
  type ParquetInput,
  type RecordSourceLimits,
  unsupported,
  type ViewColumn,
} from "@fanfold/formats";
import type { InputRange, ParquetSpec, ScanRequest, Split } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import {
  describeLogged,
  type FileViews,
  type LoggedRange,
  locatedFile,
  loggedBatches,
} from "@fanfold/tables";
import type { SchemaElement } from "hyparquet";
import type { AddAction } from "../log/actions.js";
import { type DeltaColumn, type DeltaType, declarationOf, hasVariant } from "../schema/delta-schema.js";
import { partitionValue } from "../schema/partition-values.js";
import { deletedRows, type LocatedVector } from "./deletion-vector.js";

/** The `details` of a range, as JSON. The `data` of its split is the table's columns. */
export interface FileDetails {
  readonly partition?: AddAction["partitionValues"];
  readonly deleted?: LocatedVector;
}

export function deltaBatches(
  reader: ParquetSpec,
  split: Split,
  request: RecordSourceLimits & Pick<ParquetInput, "memory">,
): AsyncGenerator<RecordBatch> {
  const [spec, columns] = [{ ...reader, kind: "delta" }, columnsIn(split)];
  const variant = columns.find(
    ({ name, type }) => hasVariant(type) && request.columns?.includes(name) !== false,
  );
  if (variant !== undefined && split.ranges.length > 0)
    throw unsupported(
      split.ranges[0]!.path,
      `is part of a Delta table whose column "${variant.name}" has the type variant, which Fanfold cannot read; leave that column out of delta({ fields })`,
    );
  return loggedBatches(spec, split.ranges, viewsOf(columns), request);
}

export function describeSplit(
  reader: ParquetSpec,
  split: Split,
  request: ScanRequest,
): Promise<string | undefined> {
  return describeLogged(reader, split.ranges[0]!, viewsOf(columnsIn(split)), request);
}

function columnsIn({ data }: Split): readonly DeltaColumn[] {
  return data === undefined ? [] : JSON.parse(Buffer.from(data).toString());
}

export async function openTableFile(
  logged: LoggedRange,
  columns: readonly DeltaColumn[],
  details: FileDetails,
): Promise<OpenInput & { readonly view: FileView }> {
  const [range, views] = [await locatedFile(logged), viewsOf(columns, () => details)];
  const view = { columns: views.columnsOf(range), isDeleted: await views.deletedIn(range) };
  return { ...(await openRange(range)), view };
}

function viewsOf(
  columns: readonly DeltaColumn[],
  detailsOf = ({ details = "{}" }: InputRange): FileDetails => JSON.parse(details),
): FileViews {
  return {
    columnsOf: (range) => (schema) => viewOf(columns, detailsOf(range).partition ?? {}, schema),
    async deletedIn(range) {
      const { deleted } = detailsOf(range);
      return deleted && (await deletedRows(deleted, range.path));
    },
  };
}

function viewOf(
  columns: readonly DeltaColumn[],
  partition: AddAction["partitionValues"],
  schema: readonly SchemaElement[],
): ViewColumn[] {
  const byId = new Map(schema.map(({ field_id: id, name }) => [id, name]));
  const storedName = ({ id, stored }: DeltaColumn): string | undefined => {
    if (id !== undefined && byId.size === 1)
      throw new Error("its table maps columns by id, and it has no field ids");
    return id === undefined ? stored : byId.get(id);
  };
  return columns.map((column) =>
    column.isPartition
      ? { name: column.name, ...partitionValue(column, partition[column.stored]) }
      : {
          name: column.name,
          stored: storedName(column),
          reshape: reshapeOf(column.type, storedName),
          reshaped: declarationOf(column.type),
        },
  );
}

type Reshape = (value: unknown) => unknown;
type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns a function that converts the structs in a value to the table's current fields; undefined if the
 * type has no structs.
 */
function reshapeOf(
  type: DeltaType,
  storedName: (column: DeltaColumn) => string | undefined,
): Reshape | undefined {
  if (typeof type === "string") return undefined;
  const apply = (reshape: Reshape | undefined, value: unknown): unknown =>
    value === null || value === undefined ? null : reshape === undefined ? value : reshape(value);
  if (type.type === "struct") {
    const fields = type.fields.map(
      (field) => [field.name, storedName(field), reshapeOf(field.type, storedName)] as const,
    );
    return (value) =>
      Object.fromEntries(
        fields.map(([name, stored, own]) => [name, apply(own, fieldIn(value as Fields, stored))]),
      );
  }
  const inner = reshapeOf(type.type === "array" ? type.elementType : type.valueType, storedName);
  if (inner === undefined) return undefined;
  if (type.type === "array") return (value) => (value as unknown[]).map((each) => apply(inner, each));
  return (value) =>
    Object.fromEntries(Object.entries(value as Fields).map(([key, each]) => [key, apply(inner, each)]));
}

/** Returns a struct's field by name, ignoring case as Delta Lake does. */
function fieldIn(struct: Fields, name: string | undefined): unknown {
  if (name === undefined) return null;
  const key = Object.hasOwn(struct, name)
    ? name
    : Object.keys(struct).find((each) => each.toLowerCase() === name.toLowerCase());
  return key === undefined ? null : struct[key];
}
