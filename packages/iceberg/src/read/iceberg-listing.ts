/** Turns a snapshot, or the files that some snapshots have added, into splits: ordinary ranges of Parquet files. */
import { type Split, warnJob } from "@fanfold/job";
import { inParallel, requestsAtATime } from "@fanfold/stores";
import { checkFileCount, type PlannedFile, type SplitOptions, splitsOfFiles } from "@fanfold/tables";
import { type Entry, hasLiveFiles, isData, type Manifest, statuses } from "../format/manifests.js";
import { jsonOf } from "../format/metadata.js";
import type { Partitioning } from "../format/partitioning.js";
import { damaged, type Table } from "../format/table.js";
import { toBytes } from "../format/values.js";
import { checkFormat, DeleteIndex, isEquality } from "./delete-index.js";
import { EqualityKey } from "./deleted-rows.js";
import { FileChoice } from "./file-choice.js";
import type { FileDetails, SplitData } from "./split-data.js";
import { declaredColumns, type IcebergInput, type TableVersion } from "./table-version.js";

/** Some manifests of a table, and which of their entries count. */
export interface FileSet {
  readonly manifests: readonly Manifest[];
  includes(entry: Entry, manifest: Manifest): boolean;
}

interface ChosenFile extends PlannedFile {
  readonly sequence: number;
}

export async function liveFilesOf({ table, snapshot }: TableVersion): Promise<FileSet> {
  return {
    manifests: await table.manifestsOf(snapshot),
    includes: ({ status }) => status !== statuses.deleted,
  };
}

export async function icebergSplits(
  version: TableVersion,
  { reader, where = [] }: IcebergInput,
  options: SplitOptions,
  set: FileSet,
): Promise<Split[]> {
  const { table } = version;
  const declared = declaredColumns(version, reader, options.warn ?? warnJob);
  const columns =
    reader.fields === undefined ? version.columns : [...new Set(declared.map(({ column }) => column))];
  try {
    let chosen = await chosenFiles(table, set, new FileChoice(declared, where));
    // At least one file is read, because without a task the outputs would not get their empty files.
    if (chosen.files.length === 0 && where.length > 0) {
      const first = set.manifests.filter((each) => isData(each) && hasLiveFiles(each)).slice(0, 1);
      const manifests = [...first, ...set.manifests.filter((each) => !isData(each))];
      const all = await chosenFiles(table, { ...set, manifests }, new FileChoice([], []));
      chosen = { ...all, files: all.files.slice(0, 1) };
    }
    const mapping = table.metadata.properties["schema.name-mapping.default"];
    const plain: SplitData = {
      columns,
      ...(mapping && { mapping: JSON.parse(mapping) }),
      ...(version.isVended && { vendedFor: table.name }),
    };
    const [data, withDeletes] = [plain, { ...plain, deletes: chosen.deletes }].map((each) =>
      Buffer.from(jsonOf(each)),
    );
    return (await splitsOfFiles(chosen.files, { splitBytes: undefined, ...options, reader })).map(
      (split) => ({
        ...split,
        data: split.ranges.some(({ details }) => details?.includes('"deletable"')) ? withDeletes! : data!,
      }),
    );
  } catch (error) {
    throw damaged(table.name, error);
  }
}

async function chosenFiles(
  table: Table,
  { manifests, includes }: FileSet,
  choice: FileChoice,
): Promise<{ readonly files: readonly PlannedFile[]; readonly deletes: SplitData["deletes"] }> {
  const partitioningOf = (manifest: Manifest): Partitioning => table.partitioning(manifest.partition_spec_id);
  const live = manifests.filter(hasLiveFiles);
  const ofDeletes = live.filter((each) => !isData(each));
  const index = await DeleteIndex.of(table, ofDeletes);
  const wanted = live.filter((each) => isData(each) && choice.mayHaveFiles(each, partitioningOf(each)));
  const equalityIds = new Set<number>();
  let count = 0;
  const lists = await inParallel(wanted, requestsAtATime, async (manifest) => {
    const [partitioning, files] = [partitioningOf(manifest), [] as ChosenFile[]];
    for await (const block of table.entriesOf(manifest))
      for (const entry of block) {
        const [file, sequence] = [entry.data_file, entry.sequence_number ?? 0];
        if (!includes(entry, manifest) || !choice.mayHaveRows(file, partitioning)) continue;
        checkFormat(table, file, "data");
        checkFileCount(++count);
        const deletable =
          ofDeletes.length === 0
            ? undefined
            : { location: file.file_path, sequence, partition: partitioning.keyOf(file) };
        const deletes = deletable === undefined ? [] : index.deletesOf(deletable);
        for (const id of deletes.flatMap((each) => (isEquality(each) ? each.equality_ids! : [])))
          equalityIds.add(id);
        const details: FileDetails = {
          ...identitiesOf(entry, partitioning),
          ...(deletes.length > 0 && { deletable: deletable! }),
        };
        const [path, bytes] = [table.pathOf(file.file_path), file.file_size_in_bytes];
        files.push({
          path,
          bytes,
          modifiedMs: 0,
          compression: undefined,
          details: JSON.stringify(details),
          sequence,
        });
      }
    return files;
  });
  // The order of the commits, and within each the order in which its writer has listed the files.
  const files = lists.flat().sort((one, other) => one.sequence - other.sequence);
  return { files, deletes: deletesFor(table, ofDeletes, [...equalityIds]) };
}

export function identitiesOf({ data_file: file }: Entry, partitioning: Partitioning): FileDetails {
  const values = partitioning.valuesOf(file);
  const entries = partitioning.fields.flatMap(({ transform, source, type }, at) =>
    transform?.name === "identity"
      ? [[source.at(-1)!.id, values[at] === null ? null : toBytes(type, values[at]!).toString("base64")]]
      : [],
  );
  return entries.length === 0 ? {} : { identities: Object.fromEntries(entries) };
}

/** Returns the part of the metadata with which a task can apply the deletes: only the columns of partitions and equality deletes. */
function deletesFor(
  table: Table,
  manifests: readonly Manifest[],
  equalityIds: readonly number[],
): SplitData["deletes"] {
  const {
    location,
    "format-version": version,
    "partition-specs": specs,
    "default-spec-id": specId,
  } = table.metadata;
  const sources = specs.flatMap((spec) =>
    table.partitioning(spec["spec-id"]).fields.flatMap(({ source }) => source[0] ?? []),
  );
  const fields = [...new EqualityKey(table, equalityIds).columns, ...new Set(sources)];
  return {
    name: table.name,
    metadata: {
      location,
      "format-version": version,
      "partition-specs": specs,
      "default-spec-id": specId,
      schemas: [{ fields }],
    },
    manifests: manifests.map((each) => [
      each.manifest_path,
      each.partition_spec_id,
      each.sequence_number ?? 0,
    ]),
  };
}
