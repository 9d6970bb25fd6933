/** One state of a table: its metadata, and the way to its manifests. */
import { decompressed } from "@fanfold/formats";
import { FanfoldError } from "@fanfold/job";
import { bytesOf, resolveLocation, wholeFile } from "@fanfold/stores";
import { avroBlocks } from "./avro.js";
import { type Entry, type Manifest, naming, statuses } from "./manifests.js";
import {
  currentSnapshot,
  lackingFeature,
  type Metadata,
  metadataOf,
  parseJson,
  type Snapshot,
  schemaOf,
  specOf,
} from "./metadata.js";
import { Partitioning } from "./partitioning.js";
import { kindOf } from "./schema.js";

export class Table {
  /** Its name in the catalog, or the path of its metadata file. */
  readonly name: string;
  readonly metadata: Metadata;
  readonly #partitionings = new Map<number, Partitioning>();
  readonly #origin: string;

  /** @param origin a location in the store that has the table's files. @throws `INPUT_CORRUPT`, `INPUT_UNSUPPORTED` */
  constructor(name: string, json: unknown, origin?: string) {
    this.name = name;
    try {
      this.metadata = metadataOf(json);
      this.#origin = origin ?? pathOf(this.metadata.location);
      const lacking = lackingFeature(this.metadata);
      if (lacking !== undefined) throw this.unsupported(lacking);
      schemaOf(this.metadata);
      specOf(this.metadata);
      currentSnapshot(this.metadata);
    } catch (error) {
      throw damaged(name, error);
    }
  }

  /** Reads a metadata file. */
  static async at(path: string): Promise<Table> {
    const bytes = await bytesOf(await wholeFile(path));
    try {
      return new Table(path, parseJson(bytes[0] === 0x1f ? await decompressed("gzip", bytes) : bytes), path);
    } catch (error) {
      throw damaged(path, error);
    }
  }

  get current(): Snapshot | undefined {
    return currentSnapshot(this.metadata);
  }

  /** @throws `INPUT_UNSUPPORTED` */
  partitioning(specId: number = this.metadata["default-spec-id"]): Partitioning {
    const known = this.#partitionings.get(specId);
    if (known !== undefined) return known;
    const partitioning = new Partitioning(specOf(this.metadata, specId), this.metadata);
    // Iceberg's Java library puts a length before such a value in a manifest, against its schema. It cannot read pyiceberg's, nor the reverse.
    const fixed = partitioning.fields.find(
      ({ type, transform }) => transform?.name === "identity" && kindOf(type) === "fixed",
    );
    if (fixed !== undefined)
      throw this.unsupported(`the partition "${fixed.name}" of the type ${fixed.type}`);
    this.#partitionings.set(specId, partitioning);
    return partitioning;
  }

  /** Returns the path of a location in the metadata. A table in a store must not lead a worker to the files on its disk. */
  pathOf(location: string): string {
    const path = pathOf(location);
    if (schemeOf(path) === schemeOf(this.#origin)) return path;
    throw this.unsupported(`files in more than one kind of store, such as ${location}`);
  }

  unsupported(feature: string, advice = ""): FanfoldError {
    const message = `The Iceberg table ${this.name} has ${feature}, which Fanfold does not support.${advice && ` ${advice}`}`;
    return new FanfoldError("INPUT_UNSUPPORTED", message, { details: { path: this.name, retry: "never" } });
  }

  async manifestsOf(snapshot: Pick<Snapshot, "manifest-list" | "key-id"> | undefined): Promise<Manifest[]> {
    if (snapshot === undefined) return [];
    const location = snapshot["manifest-list"];
    if (location === undefined) throw this.unsupported("a snapshot without a manifest list");
    const manifests: Manifest[] = [];
    for await (const block of recordsAt<Manifest>(this.pathOf(location)))
      for (const manifest of block) manifests.push(manifest);
    if (snapshot["key-id"] || manifests.some((each) => each.key_metadata))
      throw this.unsupported("encryption");
    return manifests;
  }

  /** Yields a manifest's entries in blocks, with the ids and numbers that they inherit from it. */
  async *entriesOf(manifest: Manifest): AsyncGenerator<Entry[]> {
    const sequence = manifest.sequence_number ?? 0;
    let [nextRowId, count] = [manifest.first_row_id ?? undefined, 0];
    const inherited = (entry: Entry): Entry => {
      let file = entry.data_file;
      if (
        nextRowId !== undefined &&
        entry.status !== statuses.deleted &&
        typeof file.first_row_id !== "number"
      ) {
        file = { ...file, first_row_id: nextRowId };
        nextRowId += file.record_count;
      }
      const own = entry.status === statuses.added || sequence === 0 ? sequence : null;
      return {
        status: entry.status,
        snapshot_id: entry.snapshot_id ?? manifest.added_snapshot_id,
        sequence_number: entry.sequence_number ?? own,
        file_sequence_number: entry.file_sequence_number ?? own,
        data_file: file,
      };
    };
    const path = this.pathOf(manifest.manifest_path);
    for await (const block of recordsAt<Entry>(path)) {
      count += block.length;
      yield block.map(inherited);
    }
    // A file that ends after a whole block is valid Avro.
    if (count < (manifest.added_files_count ?? 0) + (manifest.existing_files_count ?? 0))
      throw damaged(path, new Error("it has fewer files than its manifest list says"));
  }
}

/** Iceberg's locations look like URLs, but have no escapes. */
export function pathOf(location: string): string {
  return resolveLocation(location.replace(/^file:(?:\/\/(?:localhost)?)?(?=\/)/, "").replace(/^s3n:/, "s3:"));
}

function schemeOf(path: string): string | undefined {
  return /^(\w+):\/\//.exec(path)?.[1];
}

export async function* recordsAt<T>(path: string): AsyncGenerator<T[]> {
  const bytes = await bytesOf(await wholeFile(path));
  try {
    yield* avroBlocks<T>(bytes, naming);
  } catch (error) {
    throw damaged(path, error);
  }
}

export function damaged(path: string, cause: unknown): FanfoldError {
  if (cause instanceof FanfoldError) return cause;
  const message = `The Iceberg metadata of ${path} cannot be read: ${(cause as Error).message}.`;
  return new FanfoldError("INPUT_CORRUPT", message, { details: { path, retry: "never" }, cause });
}
