/** Writes the manifests and the manifest list of a job's snapshot, for one state of its table. */
import { randomUUID } from "node:crypto";
import { inParallel, requestsAtATime } from "@fanfold/stores";
import type { Commit } from "../catalog/catalog.js";
import { avroFile } from "../format/avro.js";
import {
  contents,
  type DataFile,
  type Entry,
  entrySchema,
  hasLiveFiles,
  listSchema,
  type Manifest,
  naming,
  type PartitionSummary,
  statuses,
} from "../format/manifests.js";
import { idOf, jsonOf, type Snapshot, schemaOf } from "../format/metadata.js";
import { type Partitioning, partitionRecord } from "../format/partitioning.js";
import type { Table } from "../format/table.js";
import { compare, toBytes, type Value } from "../format/values.js";
import { entriesPerManifest, manifestMerges } from "./manifest-merges.js";
import type { Replacement } from "./replaced-files.js";
import { writeDurably } from "./task-manifests.js";

/** Each holds all its entries in memory. */
const rewritesAtATime = 4;
/** Version 1 requires this field, which no program reads. */
const blockBytes = 64 * 1024 * 1024;

interface Merge {
  readonly sources: readonly string[];
  readonly manifest: Manifest;
}

export class NewSnapshot {
  readonly id: bigint;
  readonly added: readonly DataFile[];
  readonly #folder: string;
  /** The manifests of the job's own files do not depend on the parent, so each try with the same format version shares them. */
  readonly #own = new Map<number, readonly Manifest[]>();
  /** The same holds for merged manifests, as long as the parent has all their sources. */
  readonly #merges = new Map<number, readonly Merge[]>();

  constructor(id: bigint, added: readonly DataFile[], folder: string) {
    this.id = id;
    this.added = added;
    this.#folder = folder;
  }

  /** Returns the snapshot that follows the table's current one, and the data and delete files that it removes. */
  async after(
    table: Table,
    parents: readonly Manifest[],
    {
      replacement,
      notes,
    }: { readonly replacement: Replacement | undefined; readonly notes: Readonly<Record<string, string>> },
  ): Promise<{ readonly snapshot: Snapshot; readonly removed: readonly DataFile[] }> {
    const { metadata, current } = table;
    const version = metadata["format-version"];
    const sequence = version === 1 ? 0 : (metadata["last-sequence-number"] ?? 0) + 1;
    const removed: DataFile[] = [];
    const kept = await inParallel(parents.filter(hasLiveFiles), rewritesAtATime, (manifest) =>
      replacement?.mayBeIn(manifest)
        ? this.#without(table, manifest, replacement, removed)
        : Promise.resolve(manifest),
    );
    const firstRowId = Number(metadata["next-row-id"] ?? 0);
    let nextRowId = firstRowId;
    const all = await this.#merged(table, [...(await this.#ownManifests(table)), ...kept]);
    const manifests = all.map((manifest): Manifest => {
      const isOwn = manifest.added_snapshot_id === this.id;
      const { content = contents.data, sequence_number: own = isOwn ? sequence : 0 } = manifest;
      const listed = {
        ...manifest,
        content,
        sequence_number: own,
        min_sequence_number: manifest.min_sequence_number ?? own,
      };
      if (version < 3 || content !== contents.data || typeof manifest.first_row_id === "number")
        return listed;
      nextRowId += manifest.added_rows_count! + manifest.existing_rows_count!;
      return {
        ...listed,
        first_row_id: nextRowId - manifest.added_rows_count! - manifest.existing_rows_count!,
      };
    });
    const header = {
      "snapshot-id": String(this.id),
      "parent-snapshot-id": current === undefined ? "null" : idOf(current),
      "format-version": String(version),
      ...(version > 1 && { "sequence-number": String(sequence) }),
      ...(version > 2 && { "first-row-id": String(firstRowId) }),
    };
    const name = `snap-${this.id}-${randomUUID()}.avro`;
    await writeDurably(
      this.#folder,
      name,
      await avroFile(listSchema(version), manifests, { naming, notes: header }),
    );
    const snapshot = {
      "snapshot-id": this.id,
      ...(current && { "parent-snapshot-id": current["snapshot-id"] }),
      ...(version > 1 && { "sequence-number": sequence }),
      // A catalog refuses a time that is well before its last change.
      "timestamp-ms": Math.max(Date.now(), metadata["last-updated-ms"]),
      "manifest-list": `${this.#folder}/${name}`,
      "schema-id": metadata["current-schema-id"],
      ...(version > 2 && { "first-row-id": firstRowId, "added-rows": nextRowId - firstRowId }),
      summary: { ...summaryOf(this.added, removed, current), ...notes },
    };
    return { snapshot, removed };
  }

  async #ownManifests(table: Table): Promise<readonly Manifest[]> {
    const version = table.metadata["format-version"];
    const manifests = [...(this.#own.get(version) ?? [])];
    for (
      let first = manifests.length * entriesPerManifest;
      first < this.added.length;
      first += entriesPerManifest
    ) {
      const files = this.added.slice(first, first + entriesPerManifest);
      const entries = files.map((file) => ({
        status: statuses.added,
        snapshot_id: this.id,
        data_file: file,
      }));
      manifests.push(await this.#write(table, table.partitioning(), contents.data, entries));
    }
    this.#own.set(version, manifests);
    return manifests;
  }

  /** Replaces small manifests of earlier snapshots by merged ones. */
  async #merged(table: Table, manifests: readonly Manifest[]): Promise<readonly Manifest[]> {
    const version = table.metadata["format-version"];
    const kept = manifests.filter(({ added_snapshot_id: id }) => id !== this.id);
    if (!this.#merges.has(version)) {
      const groups = manifestMerges(table.metadata, kept, manifests.length - kept.length);
      // The commit is right without a merge, so it does not fail with one.
      const merges = await inParallel(groups, 1, (group) => this.#merge(table, group).catch(() => []));
      this.#merges.set(version, merges.flat());
    }
    const keys = new Set(kept.map(keyOf));
    const replacements = new Map(
      this.#merges
        .get(version)!
        .filter(({ sources }) => sources.every((key) => keys.has(key)))
        .flatMap(({ sources, manifest }) => sources.map((key) => [key, manifest] as const)),
    );
    return [...new Set(manifests.map((each) => replacements.get(keyOf(each)) ?? each))];
  }

  /** Each file keeps its snapshot, its row ids and its sequence numbers, by which deletes apply to it. */
  async #merge(table: Table, group: readonly Manifest[]): Promise<Merge> {
    const lists = await inParallel(group, requestsAtATime, async (manifest) => {
      const blocks: Entry[][] = [];
      for await (const block of table.entriesOf(manifest)) blocks.push(block);
      return blocks.flat();
    });
    const entries = lists
      .flat()
      .filter(({ status }) => status !== statuses.deleted)
      .map((entry) => ({ ...entry, status: statuses.existing }));
    const manifest = await this.#write(table, table.partitioning(), contents.data, entries);
    return { sources: group.map(keyOf), manifest };
  }

  /** Removed files stay listed as deleted, because the expiry of snapshots finds them that way. */
  async #without(
    table: Table,
    manifest: Manifest,
    replacement: Replacement,
    removed: DataFile[],
  ): Promise<Manifest> {
    const entries: Entry[] = [];
    for await (const block of table.entriesOf(manifest))
      for (const entry of block) {
        if (entry.status === statuses.deleted) continue;
        if (!replacement.includes(entry.data_file)) entries.push({ ...entry, status: statuses.existing });
        else {
          entries.push({ ...entry, status: statuses.deleted, snapshot_id: this.id });
          removed.push(entry.data_file);
        }
      }
    if (entries.every(({ status }) => status === statuses.existing)) return manifest;
    return await this.#write(
      table,
      table.partitioning(manifest.partition_spec_id),
      manifest.content ?? contents.data,
      entries,
    );
  }

  async #write(
    table: Table,
    partitioning: Partitioning,
    content: number,
    entries: readonly Entry[],
  ): Promise<Manifest> {
    const [version, { spec, fields }] = [table.metadata["format-version"], partitioning];
    const unknown = fields.findIndex(({ transform }) => transform === undefined);
    if (unknown >= 0)
      throw table.unsupported(
        `files with the partition transform ${spec.fields[unknown]!.transform} to replace`,
      );
    const schema = schemaFor(table, partitioning);
    const notes = {
      schema: jsonOf({ type: "struct", ...schema }),
      "schema-id": String(schema["schema-id"] ?? 0),
      "partition-spec": jsonOf(spec.fields),
      "partition-spec-id": String(spec["spec-id"]),
      "format-version": String(version),
      ...(version > 1 && { content: content === contents.data ? "data" : "deletes" }),
    };
    const values = entries.map(({ data_file: file }) => partitioning.valuesOf(file));
    const records = entries.map((entry, at) => ({
      ...entry,
      data_file: {
        content,
        block_size_in_bytes: blockBytes,
        ...entry.data_file,
        partition: partitionRecord(fields, values[at]!),
      },
    }));
    const [name, bytes] = [
      `${randomUUID()}-m0.avro`,
      await avroFile(entrySchema(version, fields), records, { naming, notes }),
    ];
    await writeDurably(this.#folder, name, bytes);
    const counts = Object.entries(statuses).flatMap(([word, status]) => {
      const files = entries.flatMap((entry) => (entry.status === status ? entry.data_file : []));
      return [
        [`${word}_files_count`, files.length],
        [`${word}_rows_count`, sumOf(files, "record_count")],
      ];
    });
    const sequences = entries.flatMap((each) =>
      each.status === statuses.existing ? (each.sequence_number ?? 0) : [],
    );
    return {
      manifest_path: `${this.#folder}/${name}`,
      manifest_length: bytes.length,
      partition_spec_id: spec["spec-id"],
      content,
      added_snapshot_id: this.id,
      ...(sequences.length > 0 && {
        min_sequence_number: sequences.reduce((one, other) => Math.min(one, other)),
      }),
      ...Object.fromEntries(counts),
      partitions: fields.map(({ type }, at) =>
        summaryOfValues(
          type,
          values.map((each) => each[at]!),
        ),
      ),
    };
  }
}

/** Returns the request that makes a snapshot the current one, unless the table has changed. @param before goes first */
export function commitOf({ metadata, current }: Table, snapshot: Snapshot, before?: Commit): Commit {
  const uuid = metadata["table-uuid"];
  return {
    requirements: [
      ...(uuid === undefined ? [] : [{ type: "assert-table-uuid", uuid }]),
      { type: "assert-ref-snapshot-id", ref: "main", "snapshot-id": current?.["snapshot-id"] ?? null },
      { type: "assert-current-schema-id", "current-schema-id": metadata["current-schema-id"] },
      { type: "assert-default-spec-id", "default-spec-id": metadata["default-spec-id"] },
      ...(before?.requirements ?? []),
    ],
    updates: [
      ...(before?.updates ?? []),
      { action: "add-snapshot", snapshot },
      // The branch keeps its own rules for the expiry of snapshots.
      {
        ...metadata.refs?.["main"],
        action: "set-snapshot-ref",
        "ref-name": "main",
        type: "branch",
        "snapshot-id": snapshot["snapshot-id"],
      },
    ],
  };
}

/** Another writer may give row ids to a manifest of an upgraded table. */
function keyOf({ manifest_path: path, first_row_id: firstRowId }: Manifest): string {
  return `${firstRowId} ${path}`;
}

/** A reader binds a manifest's spec to its schema, which must therefore have the spec's columns. */
function schemaFor({ metadata }: Table, { fields }: Partitioning): ReturnType<typeof schemaOf> {
  const hasSources = ({ fields: columns }: ReturnType<typeof schemaOf>): boolean =>
    fields.every(({ source }) => source.length === 0 || columns.some(({ id }) => id === source[0]!.id));
  return [schemaOf(metadata), ...metadata.schemas.toReversed()].find(hasSources) ?? schemaOf(metadata);
}

function summaryOfValues(type: string, values: readonly (Value | null)[]): PartitionSummary {
  const ordered = values
    .filter((value): value is Value => value !== null && !Number.isNaN(value))
    .sort(compare);
  const bounds = ordered.length > 0 && {
    lower_bound: toBytes(type, ordered[0]!),
    upper_bound: toBytes(type, ordered.at(-1)!),
  };
  return { contains_null: values.includes(null), contains_nan: values.includes(Number.NaN), ...bounds };
}

function sumOf(files: readonly DataFile[], size: "record_count" | "file_size_in_bytes"): number {
  return files.reduce((sum, file) => sum + file[size], 0);
}

/** Planners take the size of a table from these totals. */
function summaryOf(
  added: readonly DataFile[],
  removed: readonly DataFile[],
  parent: Snapshot | undefined,
): Record<string, string> {
  const of = (content: number): readonly DataFile[] =>
    removed.filter((file) => (file.content ?? contents.data) === content);
  const data = of(contents.data);
  const changes: readonly (readonly [name: string, more: number, verb: string, fewer: number])[] = [
    ["data-files", added.length, "deleted", data.length],
    ["records", sumOf(added, "record_count"), "deleted", sumOf(data, "record_count")],
    ["files-size", sumOf(added, "file_size_in_bytes"), "removed", sumOf(removed, "file_size_in_bytes")],
    ["delete-files", 0, "removed", removed.length - data.length],
    ["position-deletes", 0, "removed", sumOf(of(contents.positionDeletes), "record_count")],
    ["equality-deletes", 0, "removed", sumOf(of(contents.equalityDeletes), "record_count")],
  ];
  const summary: Record<string, string> = {
    operation: removed.length === 0 ? "append" : added.length === 0 ? "delete" : "overwrite",
  };
  for (const [name, more, verb, fewer] of changes) {
    const total = (parent === undefined ? 0 : Number(parent.summary?.[`total-${name}`])) + more - fewer;
    if (more > 0 || name === "records") summary[`added-${name}`] = String(more);
    if (fewer > 0) summary[`${verb}-${name}`] = String(fewer);
    if (total >= 0) summary[`total-${name}`] = String(total);
  }
  return summary;
}
