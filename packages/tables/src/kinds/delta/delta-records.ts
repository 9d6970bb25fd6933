/** Reads the Parquet files of a Delta table as the table's rows: with its column names, its partition values, and without deleted rows. */

import type { FetchPlan, FileView, ParquetInput, RecordSourceLimits, ViewColumn } from "@fanfold/formats";
import {
  describeParquet,
  type OpenInput,
  openRange,
  parquetBatches,
  parquetEnds,
  parquetSpans,
  readAhead,
  unsupported,
  warnOnce,
} from "@fanfold/formats";
import type { InputRange, ParquetSpec, ScanRequest, Split, Warn } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import { inputChanged, wholeFile } from "@fanfold/stores";
import type { SchemaElement } from "hyparquet";
import type { AddAction } from "./actions.js";
import { deletedRows, type LocatedVector } from "./deletion-vector.js";
import { type DeltaColumn, type DeltaType, declarationOf, hasVariant } from "./delta-schema.js";
import { partitionValue } from "./partition-values.js";

/** The `details` of a range, as JSON. The `data` of its split is the table's columns. */
export interface FileDetails {
  readonly partition?: AddAction["partitionValues"];
  readonly deleted?: LocatedVector;
}

export async function* deltaBatches(
  reader: ParquetSpec,
  split: Split,
  {
    columns: reads,
    paths,
    where,
    isLimited,
    skipsMalformed = false,
    memory,
  }: RecordSourceLimits & Pick<ParquetInput, "memory">,
): AsyncGenerator<RecordBatch> {
  const [spec, columns] = [{ ...reader, kind: "delta" }, columnsIn(split)];
  const variant = columns.find(({ name, type }) => hasVariant(type) && reads?.includes(name) !== false);
  if (variant !== undefined && split.ranges.length > 0)
    throw unsupported(
      split.ranges[0]!.path,
      `is part of a Delta table whose column "${variant.name}" has the type variant, which Fanfold cannot read; leave that column out of delta({ fields })`,
    );
  const warn: Warn = (warning) => warnOnce(spec, warning);
  const plan: FetchPlan = {
    isLimited,
    resolve: located,
    first: parquetEnds,
    rest(range) {
      const view: FileView = {
        columns: (schema) => viewOf(columns, detailsOf(range).partition ?? {}, schema),
      };
      return parquetSpans(spec, range, { reads, paths, where, view });
    },
  };
  for await (const range of readAhead(split.ranges, plan, memory)) {
    const input = await opened(range, columns);
    try {
      yield* parquetBatches(spec, { ...input, skipsMalformed, reads, paths, where, warn, memory });
      await input.file.checkUnchanged();
    } finally {
      input.close();
    }
  }
}

export async function describeSplit(
  reader: ParquetSpec,
  split: Split,
  { where }: ScanRequest,
): Promise<string | undefined> {
  const input = await opened(await located(split.ranges[0]!), columnsIn(split));
  try {
    return (await describeParquet(reader, { ...input, where })).written;
  } finally {
    input.close();
  }
}

function columnsIn({ data }: Split): readonly DeltaColumn[] {
  return data === undefined ? [] : JSON.parse(Buffer.from(data).toString());
}

function detailsOf({ details = "{}" }: InputRange): FileDetails {
  return JSON.parse(details);
}

type LoggedRange = Pick<InputRange, "path" | "start" | "end" | "fileBytes" | "details">;
type TableFile = OpenInput & { readonly view: FileView };

export async function openTableFile(
  range: LoggedRange,
  columns: readonly DeltaColumn[],
  details: FileDetails,
): Promise<TableFile> {
  return opened(await located(range), columns, details);
}

/**
 * Finds a data file of a table. It is identified by name and size only, because a table never changes a file,
 * while its time or ETag may differ in a copy of the table.
 */
async function located({ path, start, end, fileBytes, details }: LoggedRange): Promise<InputRange> {
  const now = await wholeFile(path);
  if (now.fileBytes !== fileBytes)
    throw inputChanged(path, `it has ${now.fileBytes} bytes, and the log of its table says ${fileBytes}`);
  return { ...now, start, end, ...(details !== undefined && { details }) };
}

async function opened(
  range: InputRange,
  columns: readonly DeltaColumn[],
  { partition = {}, deleted }: FileDetails = detailsOf(range),
): Promise<TableFile> {
  const view: FileView = {
    columns: (schema) => viewOf(columns, partition, schema),
    isDeleted: deleted && (await deletedRows(deleted, range.path)),
  };
  return { ...(await openRange(range)), view };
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
