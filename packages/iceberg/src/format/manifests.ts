/** The records of manifests and manifest lists ("Manifests" and "Manifest Lists" in the Iceberg Table Spec), and their Avro schemas. */
import { fixedBytesOf } from "@fanfold/formats";
import { type DecimalType, digitsOf } from "@fanfold/job";
import type { AvroField, AvroSchema, Naming } from "./avro.js";
import { firstPartitionId } from "./metadata.js";
import { kindOf, scalarTypeOf } from "./schema.js";

export const statuses = { existing: 0, added: 1, deleted: 2 } as const;
export const contents = { data: 0, positionDeletes: 1, equalityDeletes: 2 } as const;

type Optional<T> = T | null | undefined;
export type ByField<T> = Optional<readonly { readonly key: number; readonly value: T }[]>;

export interface DataFile {
  readonly content?: number;
  readonly file_path: string;
  readonly file_format: string;
  /** By `partitionKeyOf`. */
  readonly partition: Readonly<Record<string, unknown>>;
  readonly record_count: number;
  readonly file_size_in_bytes: number;
  readonly column_sizes?: ByField<number>;
  readonly value_counts?: ByField<number>;
  readonly null_value_counts?: ByField<number>;
  readonly nan_value_counts?: ByField<number>;
  readonly lower_bounds?: ByField<Buffer>;
  readonly upper_bounds?: ByField<Buffer>;
  readonly key_metadata?: Optional<Buffer>;
  readonly split_offsets?: Optional<readonly number[]>;
  readonly equality_ids?: Optional<readonly number[]>;
  readonly first_row_id?: Optional<number>;
  readonly referenced_data_file?: Optional<string>;
  readonly content_offset?: Optional<number>;
  readonly content_size_in_bytes?: Optional<number>;
}

export interface Entry {
  readonly status: number;
  readonly snapshot_id?: Optional<bigint>;
  readonly sequence_number?: Optional<number>;
  readonly file_sequence_number?: Optional<number>;
  readonly data_file: DataFile;
}

export interface PartitionSummary {
  readonly contains_null: boolean;
  readonly contains_nan?: Optional<boolean>;
  readonly lower_bound?: Optional<Buffer>;
  readonly upper_bound?: Optional<Buffer>;
}

type Counts = Readonly<
  Partial<Record<`${keyof typeof statuses}_${"files" | "rows"}_count`, Optional<number>>>
>;

/** A record of a manifest list. */
export interface Manifest extends Counts {
  readonly manifest_path: string;
  readonly manifest_length: number;
  readonly partition_spec_id: number;
  /** 1 for a manifest of delete files. */
  readonly content?: number;
  readonly sequence_number?: number;
  readonly min_sequence_number?: number;
  readonly added_snapshot_id: bigint;
  readonly partitions?: Optional<readonly PartitionSummary[]>;
  readonly key_metadata?: Optional<Buffer>;
  readonly first_row_id?: Optional<number>;
}

export function partitionKeyOf(fieldId: number): string {
  return `p${fieldId}`;
}

export function valueFor<T>(values: ByField<T>, id: number): T | undefined {
  return values?.find(({ key }) => key === id)?.value;
}

export function isData({ content = contents.data }: Manifest): boolean {
  return content === contents.data;
}

/** Returns false if a manifest only records the removal of files. */
export function hasLiveFiles({
  added_files_count: added,
  existing_files_count: existing,
}: Manifest): boolean {
  return added !== 0 || existing !== 0;
}

const required = (id: number, name: string, type: AvroSchema): AvroField => ({ name, type, "field-id": id });
const optional = (id: number, name: string, type: AvroSchema): AvroField => ({
  ...required(id, name, ["null", type]),
  default: null,
});
const record = (name: string, fields: readonly (AvroField | false)[]): AvroSchema => ({
  type: "record",
  name,
  fields: fields.filter((field) => field !== false),
});
const list = (id: number, items: AvroSchema): AvroSchema => ({ type: "array", items, "element-id": id });
const byField = (id: number, type: string): AvroSchema => ({
  type: "array",
  items: record(`k${id}_v${id + 1}`, [required(id, "key", "int"), required(id + 1, "value", type)]),
  logicalType: "map",
});

export function listSchema(version: number): AvroSchema {
  const count = version === 1 ? optional : required;
  const summary = record("r508", [
    required(509, "contains_null", "boolean"),
    optional(518, "contains_nan", "boolean"),
    optional(510, "lower_bound", "bytes"),
    optional(511, "upper_bound", "bytes"),
  ]);
  return record("manifest_file", [
    required(500, "manifest_path", "string"),
    required(501, "manifest_length", "long"),
    required(502, "partition_spec_id", "int"),
    version > 1 && required(517, "content", "int"),
    version > 1 && required(515, "sequence_number", "long"),
    version > 1 && required(516, "min_sequence_number", "long"),
    required(503, "added_snapshot_id", "long"),
    count(504, "added_files_count", "int"),
    count(505, "existing_files_count", "int"),
    count(506, "deleted_files_count", "int"),
    count(512, "added_rows_count", "long"),
    count(513, "existing_rows_count", "long"),
    count(514, "deleted_rows_count", "long"),
    optional(507, "partitions", list(508, summary)),
    optional(519, "key_metadata", "bytes"),
    version > 2 && optional(520, "first_row_id", "long"),
  ]);
}

export interface PartitionColumn {
  readonly id: number;
  readonly name: string;
  readonly type: string;
}

export function entrySchema(version: number, partition: readonly PartitionColumn[]): AvroSchema {
  const values = partition.map(({ id, name, type }) => optional(id, avroName(name), avroTypeOf(type, id)));
  const file = record("r2", [
    version > 1 && required(134, "content", "int"),
    required(100, "file_path", "string"),
    required(101, "file_format", "string"),
    required(102, "partition", record("r102", values)),
    required(103, "record_count", "long"),
    required(104, "file_size_in_bytes", "long"),
    version === 1 && required(105, "block_size_in_bytes", "long"),
    optional(108, "column_sizes", byField(117, "long")),
    optional(109, "value_counts", byField(119, "long")),
    optional(110, "null_value_counts", byField(121, "long")),
    optional(137, "nan_value_counts", byField(138, "long")),
    optional(125, "lower_bounds", byField(126, "bytes")),
    optional(128, "upper_bounds", byField(129, "bytes")),
    optional(131, "key_metadata", "bytes"),
    optional(132, "split_offsets", list(133, "long")),
    version > 1 && optional(135, "equality_ids", list(136, "int")),
    optional(140, "sort_order_id", "int"),
    version > 2 && optional(142, "first_row_id", "long"),
    version > 1 && optional(143, "referenced_data_file", "string"),
    version > 2 && optional(144, "content_offset", "long"),
    version > 2 && optional(145, "content_size_in_bytes", "long"),
  ]);
  return record("manifest_entry", [
    required(0, "status", "int"),
    (version === 1 ? required : optional)(1, "snapshot_id", "long"),
    version > 1 && optional(3, "sequence_number", "long"),
    version > 1 && optional(4, "file_sequence_number", "long"),
    required(2, "data_file", file),
  ]);
}

/** Escapes a name as Iceberg's own library does. */
function avroName(name: string): string {
  return name.replace(/^\d|\W/g, (each) =>
    /\d/.test(each) ? `_${each}` : `_x${each.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

function avroTypeOf(type: string, id: number): AvroSchema {
  const [kind, fixed] = [kindOf(type), { type: "fixed", name: `fixed${id}` }];
  if (kind === "decimal") {
    const digits = digitsOf(scalarTypeOf(type) as DecimalType);
    return { ...fixed, size: fixedBytesOf(digits.precision), logicalType: kind, ...digits };
  }
  if (kind === "uuid") return { ...fixed, size: 16, logicalType: kind };
  if (kind === "fixed") return { ...fixed, size: Number(/\d+/.exec(type)) };
  if (kind === "date") return { type: "int", logicalType: kind };
  if (kind === "time") return { type: "long", logicalType: "time-micros" };
  if (!kind.startsWith("timestamp")) return kind === "binary" ? "bytes" : kind;
  const logicalType = kind.endsWith("_ns") ? "timestamp-nanos" : "timestamp-micros";
  return { type: "long", logicalType, "adjust-to-utc": kind.includes("tz") };
}

let names: ReadonlyMap<number, string> | undefined;

/** Programs and format versions name some fields differently, so records get the names above by id. */
export const naming: Naming = (id) => {
  if (id === undefined) return undefined;
  if (id >= firstPartitionId) return { name: partitionKeyOf(id), isExact: true };
  names ??= new Map([listSchema(3), entrySchema(1, []), entrySchema(3, [])].flatMap(namesIn));
  const name = names.get(id);
  return name === undefined ? undefined : { name, isExact: name.endsWith("snapshot_id") };
};

function namesIn(schema: AvroSchema): [number, string][] {
  if (typeof schema === "string") return [];
  if (!("type" in schema)) return schema.flatMap(namesIn);
  const { fields = [], items = [] } = schema;
  const own = fields.map((field): [number, string] => [field["field-id"]!, field.name]);
  return [...own, ...namesIn([items, ...fields.map(({ type }) => type)])];
}
