/** A table's metadata file ("Table Metadata" in the Iceberg Table Spec), with the differences between format versions removed. */
import { exactValue } from "@fanfold/formats";
import { type Field, pathTo } from "./schema.js";

/** Ids have 63 bits. JSON gives a number for one that a double holds, and otherwise a bigint. */
type Id = number | bigint;

export interface Snapshot {
  readonly "snapshot-id": Id;
  readonly "parent-snapshot-id"?: Id | null;
  readonly "sequence-number"?: number;
  readonly "timestamp-ms": number;
  readonly "manifest-list"?: string;
  readonly "schema-id"?: number;
  readonly "key-id"?: string;
  readonly summary?: Readonly<Record<string, string>>;
}

/** A branch or a tag. */
export interface Ref {
  readonly "snapshot-id": Id;
  readonly type: string;
  readonly "min-snapshots-to-keep"?: number | null;
  readonly "max-snapshot-age-ms"?: number | null;
  readonly "max-ref-age-ms"?: number | null;
}

interface StatisticsFile {
  readonly "snapshot-id": Id;
  readonly "statistics-path": string;
}

export interface Schema {
  readonly "schema-id"?: number;
  readonly "identifier-field-ids"?: readonly number[];
  readonly fields: readonly Field[];
}

export interface PartitionField {
  readonly name: string;
  readonly transform: string;
  /** Absent for a transform with several arguments. */
  readonly "source-id"?: number;
  readonly "field-id": number;
}

export interface PartitionSpec {
  readonly "spec-id": number;
  readonly fields: readonly PartitionField[];
}

export interface Metadata {
  readonly "format-version": number;
  readonly "table-uuid"?: string;
  readonly location: string;
  readonly "last-sequence-number"?: number;
  readonly "last-updated-ms": number;
  readonly schemas: readonly Schema[];
  readonly "current-schema-id": number;
  readonly "partition-specs": readonly PartitionSpec[];
  readonly "default-spec-id": number;
  readonly "last-column-id"?: number;
  readonly "last-partition-id"?: number;
  readonly "default-sort-order-id"?: number;
  readonly properties: Readonly<Record<string, string>>;
  readonly "current-snapshot-id"?: Id | null;
  readonly snapshots: readonly Snapshot[];
  readonly refs?: Readonly<Record<string, Ref>>;
  /** The changes of the current snapshot, oldest first. See `parseJson`. */
  readonly "snapshot-log"?: readonly Pick<Snapshot, "snapshot-id" | "timestamp-ms">[];
  readonly "metadata-log"?: readonly { readonly "metadata-file": string }[];
  readonly statistics?: readonly StatisticsFile[];
  readonly "partition-statistics"?: readonly StatisticsFile[];
  readonly "next-row-id"?: Id;
  readonly "encryption-keys"?: readonly unknown[];
}

const formatVersionMax = 3;
export const firstPartitionId = 1000;

/** Leaves `snapshot-log` empty by default. Only a vacuum uses it, and a catalog sends all of it even without the snapshots. */
export function parseJson<T>(bytes: Buffer, keepsLog = false): T {
  const key = '"snapshot-log":[{';
  const start = keepsLog ? -1 : bytes.indexOf(key);
  // Its entries have only numbers, so the first bracket ends it.
  const end = start < 0 ? -1 : bytes.indexOf("]", start);
  const text =
    end < 0
      ? bytes.toString()
      : bytes.toString("utf8", 0, start + key.length - 1) + bytes.toString("utf8", end);
  return exactValue(text) as T;
}

/** Like `JSON.stringify`, but it writes a bigint as a number. */
export function jsonOf(value: unknown): string {
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(jsonOf)}]`;
  const entries = Object.entries(value).filter(([, each]) => each !== undefined);
  return `{${entries.map(([key, each]) => `${JSON.stringify(key)}:${jsonOf(each)}`)}}`;
}

/** Fills in what version 1 leaves out. @throws `Error` if the JSON is not a table's metadata */
export function metadataOf(json: unknown): Metadata {
  const given = Object(json) as Partial<Metadata> & {
    readonly schema?: Schema;
    readonly "partition-spec"?: readonly PartitionField[];
  };
  if (typeof given["format-version"] !== "number" || typeof given.location !== "string")
    throw new Error("it has no format version or location");
  const specs = given["partition-specs"] ?? [{ "spec-id": 0, fields: given["partition-spec"] ?? [] }];
  return {
    ...(given as Metadata),
    schemas: given.schemas ?? [{ "schema-id": 0, ...given.schema! }],
    "current-schema-id": given["current-schema-id"] ?? given.schema?.["schema-id"] ?? 0,
    "partition-specs": specs.map(({ fields, ...spec }) => ({
      ...spec,
      fields: fields.map((field, at) => ({
        ...field,
        "field-id": field["field-id"] ?? firstPartitionId + at,
      })),
    })),
    "default-spec-id": given["default-spec-id"] ?? 0,
    properties: given.properties ?? {},
    snapshots: given.snapshots ?? [],
  };
}

/** Returns the feature that keeps Fanfold from reading and writing a table, if it has one. */
export function lackingFeature(metadata: Metadata): string | undefined {
  const version = metadata["format-version"];
  if (version > formatVersionMax) return `format version ${version}`;
  if (metadata.properties["encryption.key-id"] || metadata["encryption-keys"]?.length) return "encryption";
  return undefined;
}

/** Nessie keeps a table's history in commits of its own, and shows only the current snapshot. */
export function isInNessie({ properties }: Metadata): boolean {
  return "nessie.catalog.content-id" in properties;
}

export function schemaOf(metadata: Metadata, id: number = metadata["current-schema-id"]): Schema {
  const schema = metadata.schemas.find((each) => (each["schema-id"] ?? 0) === id);
  if (schema === undefined) throw new Error(`it has no schema ${id}`);
  return schema;
}

/** Like `pathTo`, in the latest schema that has the field. Deletes and partitions may name a field that was dropped since. */
export function latestPathTo(metadata: Metadata, id: number | undefined): readonly Field[] | undefined {
  const byId = metadata.schemas.toSorted((one, other) => (other["schema-id"] ?? 0) - (one["schema-id"] ?? 0));
  // The current schema need not have the highest id: a change that is undone returns to the earlier one.
  for (const { fields } of [schemaOf(metadata), ...byId]) {
    const path = pathTo(fields, id);
    if (path !== undefined) return path;
  }
  return undefined;
}

export function specOf(metadata: Metadata, id: number = metadata["default-spec-id"]): PartitionSpec {
  const spec = metadata["partition-specs"].find((each) => each["spec-id"] === id);
  if (spec === undefined) throw new Error(`it has no partition spec ${id}`);
  return spec;
}

export function idOf(snapshot: Snapshot): string {
  return String(snapshot["snapshot-id"]);
}

export function snapshotWith(metadata: Metadata, id: Id | string | null | undefined): Snapshot | undefined {
  const wanted = String(id);
  return metadata.snapshots.find((each) => idOf(each) === wanted);
}

/** Returns undefined for a table that nothing was written to. @throws `Error` if the snapshot is missing */
export function currentSnapshot(metadata: Metadata): Snapshot | undefined {
  const id = metadata.refs?.["main"]?.["snapshot-id"] ?? metadata["current-snapshot-id"] ?? -1;
  const snapshot = snapshotWith(metadata, id);
  if (snapshot === undefined && id !== -1) throw new Error(`it lacks its current snapshot ${id}`);
  return snapshot;
}

/** Returns a snapshot and those of its ancestors that have not expired, newest first. */
export function lineageOf(last: Snapshot | undefined, byId: ReadonlyMap<string, Snapshot>): Snapshot[] {
  const lineage = new Set<Snapshot>();
  for (let each = last; each && !lineage.has(each); each = byId.get(String(each["parent-snapshot-id"])))
    lineage.add(each);
  return [...lineage];
}

/**
 * Returns the snapshots after `since` up to `last`, oldest first; undefined if some have expired, or `since` is not an ancestor.
 * `since` itself may have expired. With `since.sequence`, the first result may have no parent, and only its manifests can tell whether
 * it follows `since` or replaces the table.
 */
export function snapshotsAfter(
  metadata: Metadata,
  since: { readonly id: string; readonly sequence?: number | undefined } | undefined,
  last: Snapshot | undefined,
): Snapshot[] | undefined {
  const byId = new Map(metadata.snapshots.map((each) => [idOf(each), each]));
  const found: Snapshot[] = [];
  let id = last && idOf(last);
  while (id !== since?.id) {
    const snapshot = byId.get(id ?? "");
    if (snapshot === undefined) return undefined;
    byId.delete(id!);
    found.push(snapshot);
    const parent = snapshot["parent-snapshot-id"] ?? undefined;
    // Some programs remove the id of a parent that expires. The sequence numbers then show that nothing was in between.
    if (parent === undefined && since?.sequence && snapshot["sequence-number"] === since.sequence + 1) break;
    id = parent === undefined ? undefined : String(parent);
  }
  return found.reverse();
}
