/** An Iceberg table in a folder, without a catalog. Its data files exist only if a test writes them. */
import { mkdtempSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "../../formats/test/files.js";
import { avroFile } from "../src/format/avro.js";
import {
  contents,
  type DataFile,
  type Entry,
  entrySchema,
  listSchema,
  type Manifest,
  naming,
  statuses,
} from "../src/format/manifests.js";
import { jsonOf, type Metadata, type Snapshot } from "../src/format/metadata.js";
import { Table } from "../src/format/table.js";
import { NewSnapshot } from "../src/write/new-snapshot.js";
import type { Replacement } from "../src/write/replaced-files.js";

const folder = temporaryFolder();

export interface Commit {
  readonly added?: readonly string[];
  readonly removed?: readonly string[];
  /** Files of position deletes. */
  readonly deletes?: readonly string[];
  /** In place of `removed`. */
  readonly replacement?: Replacement | undefined;
  readonly label?: string;
  readonly notes?: Readonly<Record<string, string>>;
  /** Set if it takes over no manifests, and names no parent. */
  readonly replacesTable?: true;
}

export class LocalTable {
  readonly dir: string = mkdtempSync(join(folder, "table-"));
  metadata: Metadata;
  #ids = 2n ** 62n;

  constructor(version = 2, properties: Metadata["properties"] = {}) {
    const others = {
      "last-column-id": 1,
      "sort-orders": [{ "order-id": 0, fields: [] }],
      "default-sort-order-id": 0,
    };
    this.metadata = {
      ...others,
      "format-version": version,
      "table-uuid": crypto.randomUUID(),
      location: this.dir,
      "last-updated-ms": 1,
      schemas: [
        {
          ...{ type: "struct" },
          "schema-id": 0,
          fields: [{ id: 1, name: "id", required: false, type: "long" }],
        },
      ],
      "current-schema-id": 0,
      "partition-specs": [{ "spec-id": 0, fields: [] }],
      "default-spec-id": 0,
      properties,
      snapshots: [],
    };
  }

  get table(): Table {
    return new Table("shop.local", this.metadata);
  }

  manifests(): Promise<Manifest[]> {
    return this.table.manifestsOf(this.table.current);
  }

  /** Returns the live entries, with what they inherit, by the names of their files. */
  async entries(): Promise<Record<string, Entry>> {
    const entries: Record<string, Entry> = {};
    for (const manifest of await this.manifests())
      for await (const block of this.table.entriesOf(manifest))
        for (const entry of block.filter(({ status }) => status !== statuses.deleted)) {
          const name = entry.data_file.file_path.slice(this.dir.length + 1);
          if (name in entries) throw new Error(`${name} is listed twice`);
          entries[name] = entry;
        }
    return entries;
  }

  /** Returns the path of a file with the present metadata. */
  save(): string {
    const path = join(this.dir, "v1.metadata.json");
    writeFileSync(path, jsonOf(this.metadata));
    return path;
  }

  newSnapshot(added: readonly string[]): NewSnapshot {
    this.#ids += 1n;
    return new NewSnapshot(
      this.#ids,
      added.map((name) => this.#fileOf(name, contents.data)),
      this.dir,
    );
  }

  async commit(
    { added = [], removed, deletes = [], label, replacesTable, replacement: given, notes: own }: Commit,
    next: NewSnapshot = this.newSnapshot(added),
  ): Promise<void> {
    if (replacesTable) this.metadata = { ...this.metadata, "current-snapshot-id": -1 };
    const replacement =
      removed === undefined
        ? given
        : {
            mayBeIn: () => true,
            includes: ({ file_path: path }: DataFile) =>
              removed.some((name) => path === join(this.dir, name)),
          };
    const notes = { ...own, ...(label && { operation: label }) };
    const { snapshot } = (await next.after(this.table, await this.manifests(), { replacement, notes })) as {
      readonly snapshot: Snapshot & { readonly "first-row-id"?: number; readonly "added-rows"?: number };
    };
    this.metadata = {
      ...this.metadata,
      snapshots: [...this.metadata.snapshots, snapshot],
      "current-snapshot-id": next.id,
      "last-sequence-number": snapshot["sequence-number"] ?? 0,
      "next-row-id": (snapshot["first-row-id"] ?? 0) + (snapshot["added-rows"] ?? 0),
    };
    if (deletes.length > 0) await this.#addDeletes(snapshot, deletes);
  }

  rollBack(): this {
    this.metadata = { ...this.metadata, "current-snapshot-id": this.table.current!["parent-snapshot-id"]! };
    return this;
  }

  /** Leaves only the current snapshot, without the id of its parent, as pyiceberg and Nessie do. */
  expire(): void {
    this.metadata = { ...this.metadata, snapshots: [{ ...this.table.current!, "parent-snapshot-id": null }] };
  }

  async #addDeletes(snapshot: Snapshot, names: readonly string[]): Promise<void> {
    const [version, sequence] = [this.metadata["format-version"], snapshot["sequence-number"]!];
    const entries = names.map((name) => ({
      status: statuses.added,
      data_file: this.#fileOf(name, contents.positionDeletes),
    }));
    const [path, bytes] = [
      join(this.dir, `deletes-${sequence}.avro`),
      await avroFile(entrySchema(version, []), entries, { naming, notes: {} }),
    ];
    writeFileSync(path, bytes);
    const manifest: Manifest = {
      manifest_path: path,
      manifest_length: bytes.length,
      partition_spec_id: 0,
      content: 1,
      sequence_number: sequence,
      min_sequence_number: sequence,
      added_snapshot_id: BigInt(snapshot["snapshot-id"]),
      added_files_count: names.length,
      added_rows_count: 2 * names.length,
      existing_files_count: 0,
      existing_rows_count: 0,
      deleted_files_count: 0,
      deleted_rows_count: 0,
    };
    const manifests = [...(await this.manifests()), manifest];
    writeFileSync(
      snapshot["manifest-list"]!,
      await avroFile(listSchema(version), manifests, { naming, notes: {} }),
    );
  }

  /** Each file has two rows. */
  #fileOf(name: string, content: number): DataFile {
    const path = join(this.dir, name);
    const bytes = statSync(path, { throwIfNoEntry: false })?.size ?? 500;
    return {
      content,
      file_path: path,
      file_format: "PARQUET",
      partition: {},
      record_count: 2,
      file_size_in_bytes: bytes,
    };
  }
}
