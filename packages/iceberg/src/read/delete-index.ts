/** Decides which delete files apply to a data file ("Scan Planning" in the Iceberg Table Spec). */
import { inParallel, requestsAtATime } from "@fanfold/stores";
import { contents, type DataFile, type Manifest, statuses, valueFor } from "../format/manifests.js";
import type { Table } from "../format/table.js";

/** The properties of a data file that decide which deletes apply to it. */
export interface Deletable {
  /** Its path as the manifest spells it. */
  readonly location: string;
  readonly sequence: number;
  readonly partition: string;
}

export interface DeleteFile
  extends Pick<
    DataFile,
    | "content"
    | "file_path"
    | "file_format"
    | "file_size_in_bytes"
    | "record_count"
    | "equality_ids"
    | "content_offset"
    | "content_size_in_bytes"
  > {
  readonly sequence: number;
}

/** The ids of the columns of a file of position deletes. */
export const pathColumnId = 2147483546;
export const positionColumnId = 2147483545;

export class DeleteIndex {
  readonly #byFile = new Map<string, DeleteFile[]>();
  readonly #byPartition = new Map<string, DeleteFile[]>();
  /** Equality deletes of an unpartitioned spec, which apply to all partitions. */
  readonly #global: DeleteFile[] = [];

  /** @throws `INPUT_UNSUPPORTED` */
  static async of(table: Table, manifests: readonly Manifest[]): Promise<DeleteIndex> {
    const index = new DeleteIndex();
    await inParallel(manifests, requestsAtATime, async (manifest) => {
      for await (const block of table.entriesOf(manifest))
        for (const { status, sequence_number: sequence, data_file: file } of block)
          if (status !== statuses.deleted) index.#add(table, manifest, file, sequence!);
    });
    return index;
  }

  deletesOf({ location, sequence, partition }: Deletable): readonly DeleteFile[] {
    const candidates = [
      this.#byFile.get(location) ?? [],
      this.#byPartition.get(partition) ?? [],
      this.#global,
    ];
    const all = candidates
      .flat()
      .filter((each) => (isEquality(each) ? each.sequence > sequence : each.sequence >= sequence));
    // A vector includes all earlier position deletes of its file.
    return all.some(isVector) ? all.filter((each) => isVector(each) || isEquality(each)) : all;
  }

  #add(table: Table, manifest: Manifest, file: DataFile, sequence: number): void {
    if (!isVector(file)) checkFormat(table, file, "delete");
    const { content = 0, file_path, file_format, file_size_in_bytes, record_count } = file;
    const { equality_ids, content_offset, content_size_in_bytes } = file;
    const parts = { equality_ids, content_offset, content_size_in_bytes };
    const own = { content, file_path, file_format, file_size_in_bytes, record_count, ...parts, sequence };
    const partitioning = table.partitioning(manifest.partition_spec_id);
    if (isEquality(own) && partitioning.isUnpartitioned) {
      this.#global.push(own);
      return;
    }
    const target = isEquality(own) ? undefined : targetOf(file);
    const [lists, key] =
      target === undefined ? [this.#byPartition, partitioning.keyOf(file)] : [this.#byFile, target];
    lists.getOrInsert(key, []).push(own);
  }
}

/** Returns the data file that all position deletes of a file are for, if that is known. */
export function targetOf(file: DataFile): string | undefined {
  const [lower, upper] = [file.lower_bounds, file.upper_bounds].map((each) => valueFor(each, pathColumnId));
  return file.referenced_data_file ?? (lower && upper?.equals(lower) ? lower.toString() : undefined);
}

export function isEquality({ content }: DeleteFile): boolean {
  return content === contents.equalityDeletes;
}

export function isVector({ file_format: format }: Pick<DataFile, "file_format">): boolean {
  return format.toUpperCase() === "PUFFIN";
}

/** @throws `INPUT_UNSUPPORTED` */
export function checkFormat(table: Table, file: DataFile, role: "data" | "delete"): void {
  const format = file.file_format.toUpperCase();
  if (format !== "PARQUET")
    throw table.unsupported(
      `${role} files in ${format === "AVRO" ? "Avro" : format}`,
      "Rewrite them as Parquet.",
    );
  if (file.key_metadata) throw table.unsupported("encryption");
}
