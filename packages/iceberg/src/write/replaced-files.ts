/** Decides which files of a table a job replaces. */
import { FanfoldError, withFlags } from "@fanfold/job";
import { type Destination, outsideError, PartitionRows } from "@fanfold/tables";
import { contents, type DataFile, hasLiveFiles, type Manifest, statuses } from "../format/manifests.js";
import type { Partitioning } from "../format/partitioning.js";
import type { Table } from "../format/table.js";
import { partitionFromText, partitionText } from "../format/transforms.js";
import { compare, fromBytes, keyOf, type Value } from "../format/values.js";

export interface Replacement {
  mayBeIn(manifest: Manifest): boolean;
  /** Whether a data or delete file of such a manifest is replaced. */
  includes(file: DataFile): boolean;
}

/** The values of some partitions: for each partition field by its index, those that occur. */
type Wanted = ReadonlyMap<number, readonly (Value | null)[]>;

/** @throws `USAGE` if the stated partition is not one of the table */
export function statedPartition(table: Table, { partition = {} }: Destination): Wanted {
  const { fields } = table.partitioning();
  const entries = Object.entries(partition).map(([name, text]): [number, Value[]] => {
    const at = fields.findIndex(({ name: own, source, transform }) =>
      transform?.name === "identity"
        ? source.map((each) => each.name).join(".") === name
        : transform?.name !== "void" && own === name,
    );
    const others = fields.length === 0 ? "" : `, but by ${fields.map((each) => each.name).join(", ")}`;
    if (at < 0)
      throw new FanfoldError(
        "USAGE",
        `The Iceberg table ${table.name} is not partitioned by ${name}${others}.`,
      );
    try {
      return [at, [partitionFromText(fields[at]!.transform!, text)]];
    } catch (cause) {
      throw new FanfoldError(
        "USAGE",
        `The partition ${name} of ${table.name} is invalid: ${(cause as Error).message}.`,
        { cause },
      );
    }
  });
  return new Map(entries);
}

/** @throws `VALUE_UNSUPPORTED` if one of the job's files is outside the partition that it has stated */
export function checkInPartition(table: Table, destination: Destination, added: readonly DataFile[]): void {
  const [stated, partitioning] = [statedPartition(table, destination), table.partitioning()];
  const outside = added.find((file) => !isIn(stated, partitioning, file));
  if (outside !== undefined)
    throw outsideError(table.name, folderOf(partitioning, outside), destination.partition!);
}

/** @throws `INPUT_UNSUPPORTED` if rows of a partition may be in files that are not partitioned in that way */
export function checkOneSpec(table: Table, manifests: readonly Manifest[]): void {
  const isEarlier = (each: Manifest): boolean =>
    (each.content ?? contents.data) === contents.data &&
    each.partition_spec_id !== table.metadata["default-spec-id"];
  if (manifests.some((each) => hasLiveFiles(each) && isEarlier(each)))
    throw table.unsupported(
      withFlags`files of an earlier partitioning, for --mode replace-partitions`,
      "Rewrite those files first, as Spark's rewrite_data_files does.",
    );
}

/** Returns undefined if the job only adds rows. */
export function replacementOf(
  table: Table,
  destination: Destination,
  added: readonly DataFile[],
): Replacement | undefined {
  const { mode, force, partition } = destination;
  if (mode === "append" || (mode === undefined && !force)) return undefined;
  if (force) return { mayBeIn: () => true, includes: () => true };
  const partitioning = table.partitioning();
  if (partition !== undefined) {
    const stated = statedPartition(table, destination);
    return {
      mayBeIn: (manifest) => mayHave(manifest, partitioning, stated),
      includes: (file) => isIn(stated, partitioning, file),
    };
  }
  const written = new Map(added.map((file) => [partitioning.keyOf(file), partitioning.valuesOf(file)]));
  const wanted = new Map(
    partitioning.fields.map((_, at) => [at, [...written.values()].map((values) => values[at]!)]),
  );
  return {
    mayBeIn: (manifest) => mayHave(manifest, partitioning, wanted),
    includes: (file) => written.has(partitioning.keyOf(file)),
  };
}

/** Returns the data and delete files that a commit on this state would remove. */
export async function filesReplacedBy(table: Table, replacement: Replacement): Promise<readonly DataFile[]> {
  const files: DataFile[] = [];
  for (const manifest of await table.manifestsOf(table.current))
    for await (const block of hasLiveFiles(manifest) && replacement.mayBeIn(manifest)
      ? table.entriesOf(manifest)
      : [])
      for (const { status, data_file: file } of block)
        if (status !== statuses.deleted && replacement.includes(file)) files.push(file);
  return files;
}

/** @throws `OUTPUT_EXISTS` if the job's files would replace far more rows than they have */
export function checkLosses(
  table: Table,
  destination: Destination,
  { added, removed }: Record<"added" | "removed", readonly DataFile[]>,
): void {
  const [partitioning, rows] = [table.partitioning(), new PartitionRows()];
  const add = (file: DataFile, when: "before" | "after", count: number): void =>
    rows.add(
      partitioning.keyOf(file),
      partitioning.isUnpartitioned ? "" : folderOf(partitioning, file),
      when,
      count,
    );
  for (const file of added) add(file, "after", file.record_count);
  for (const file of removed) {
    const { content = contents.data, record_count: count } = file;
    // Only a scan could tell how many rows an equality delete removes, so those still count.
    add(
      file,
      "before",
      content === contents.data ? count : content === contents.positionDeletes ? -count : 0,
    );
  }
  const refusal = rows.refusal(table.name, destination);
  if (refusal !== undefined) throw refusal;
}

function folderOf(partitioning: Partitioning, file: DataFile): string {
  const values = partitioning.valuesOf(file);
  return partitioning.fields
    .map(({ name, transform }, at) => `${name}=${partitionText(transform!, values[at]!)}`)
    .join("/");
}

function isIn(stated: Wanted, partitioning: Partitioning, file: DataFile): boolean {
  const values = partitioning.valuesOf(file);
  return [...stated].every(([at, [value]]) => values[at] !== null && keyOf(values[at]) === keyOf(value));
}

function mayHave(
  { partition_spec_id: specId, partitions }: Manifest,
  { spec, fields }: Partitioning,
  wanted: Wanted,
): boolean {
  if (specId !== spec["spec-id"]) return false;
  return [...wanted].every(([at, values]) => {
    const { lower_bound: lower, upper_bound: upper } = partitions?.[at] ?? {};
    const { type } = fields[at]!;
    // Programs disagree on the order of floats and UUIDs.
    if (!lower || !upper || ["float", "double", "uuid"].includes(type)) return true;
    const [min, max] = [fromBytes(type, lower), fromBytes(type, upper)];
    return values.some((value) => value === null || (compare(min, value) <= 0 && compare(value, max) <= 0));
  });
}
