/** A Delta table as merges and compactions see it. */
import { posix } from "node:path";
import { createSinkFactory, withStoredForms } from "@fanfold/formats";
import { type ColumnSpec, compareKeys, type WriterSpec } from "@fanfold/job";
import { partitionEscapeAt } from "@fanfold/stores";
import {
  type FileWriter,
  MergeColumns,
  type MergeStep,
  type MergeTable,
  type MergeVersion,
  type MergingJob,
  type NewFile,
  placeFile,
  type StoredFile,
  tableRoot,
  withNulls,
  writerIn,
} from "@fanfold/tables";
import { type AddAction, decodedPath, encodedPath, statisticsOf } from "../log/actions.js";
import { keyOf, locationOf, Snapshot } from "../log/snapshot.js";
import { nameInTable } from "../log/table-paths.js";
import { located } from "../read/deletion-vector.js";
import { openTableFile } from "../read/delta-records.js";
import { boundsOfFile } from "../read/file-choice.js";
import { columnOfField, columnsOf, type DeltaColumn } from "../schema/delta-schema.js";
import { inUtc } from "../schema/partition-zones.js";
import { addedFile } from "./added-file.js";
import { withRequiredFields } from "./required-fields.js";
import { layoutOf } from "./table-layout.js";
import { paddedColumnsOf } from "./text-lengths.js";

/** `partition` has its values in UTC. */
export type Stored = StoredFile & {
  readonly add: AddAction;
  readonly partition: AddAction["partitionValues"];
};
export type New = NewFile & { readonly add: AddAction };

/** Opens the version of the job's basis. Most tasks of an upsert do not need its log. */
export async function tableOfTask(
  { out, jobId, options }: MergingJob,
  { output, writer }: MergeStep,
): Promise<MergedTable> {
  const root = tableRoot(out, output);
  const { version } = options.basis!.tables.find((table) => table.root === root)!;
  const { mode } = writer.table!.upsert!;
  let loading: Promise<Snapshot> | undefined;
  const snapshot = async (): Promise<Snapshot | undefined> => {
    if ((!options.force || mode !== undefined) && version >= 0) loading ??= Snapshot.of(root, version);
    return loading;
  };
  const columns = new MergeColumns(
    writerIn(options, output, writer),
    mode && layoutOf(writer, await snapshot()),
  );
  return new MergedTable({ root, jobId, columns }, snapshot);
}

export class MergedTable implements MergeTable<Stored, New> {
  readonly place: string;
  readonly columns: MergeColumns;
  readonly #jobId: string;
  readonly #snapshot: () => Promise<Snapshot | undefined>;

  constructor(
    { root, jobId, columns }: { root: string; jobId: string; columns: MergeColumns },
    snapshot: () => Promise<Snapshot | undefined>,
  ) {
    this.place = root;
    this.columns = columns;
    this.#jobId = jobId;
    this.#snapshot = snapshot;
  }

  async version(): Promise<MergeVersion<Stored> | undefined> {
    const snapshot = await this.#snapshot();
    if (snapshot === undefined) return undefined;
    const logged = columnsOf(snapshot);
    const adjust = inUtc(snapshot, logged, { timeZone: this.columns.timeZone, warn: undefined });
    const declared = [...this.columns.keys, ...this.columns.within].map((field) => ({
      field,
      column: logged.find(({ name }) => name === field.name) ?? columnOfField(field, false),
    }));
    return {
      name: `version ${snapshot.version}`,
      padded: paddedColumnsOf(snapshot),
      files: async () =>
        [...snapshot.files]
          .sort(([one], [other]) => compareKeys(one, other))
          .map(([, action]) => {
            const [file, { stats: _stats, tags: _tags, ...add }] = [adjust(action), action];
            return {
              file: { role: "stored", add, partition: file.partitionValues },
              rows() {
                const rows = statisticsOf(action).numRecords;
                return typeof rows === "number" ? rows - (add.deletionVector?.cardinality ?? 0) : undefined;
              },
              boundsOf: (fields) => fields.map(({ name }) => name).map(boundsOfFile(file, declared)),
            };
          }),
    };
  }

  idOf({ add }: Stored | New): string {
    return keyOf(add);
  }

  open(file: Stored | New, fields: readonly ColumnSpec[]): ReturnType<MergeTable["open"]> {
    const { path, size, deletionVector, partitionValues } = file.add;
    // The files of updates and deletions hold their partition columns too.
    const partitions = file.role === "stored" || file.role === "rows" ? this.columns.partitions : [];
    return openTableFile(
      { path: locationOf(this.place, path), start: 0, end: size, fileBytes: size },
      fields.map((field) => this.#columnOf(field, partitions.includes(field.name))),
      {
        partition: file.role === "stored" ? file.partition : partitionValues,
        ...(deletionVector && { deleted: located(this.place, deletionVector) }),
      },
    );
  }

  async writer(role: NewFile["role"], copyOf?: Stored | New): Promise<FileWriter<New>> {
    if (copyOf !== undefined) return await this.#copier(copyOf.add);
    const { compared, partitions, whole, upsert, forms } = this.columns;
    const fields = role === "rows" && upsert.mode === "update" ? whole : this.columns.fields;
    const names = role === "rows" ? partitions : [];
    const spec = {
      fields: role === "deletions" ? compared : fields,
      ...(names.length > 0 && { folders: { names } }),
    };
    const inFolders = names.map((each) => fields.find((field) => field.name === each)!);
    return this.#writer(role, spec, async (dir, name) => [
      await addedFile(dir, name, inFolders, forms),
      posix.dirname(name),
    ]);
  }

  async #copier({ path, partitionValues }: AddAction): Promise<FileWriter<New>> {
    const own = this.columns.whole.filter(({ name }) => !this.columns.partitions.includes(name));
    const snapshot = own.some(({ nested }) => nested) ? await this.#snapshot() : undefined;
    const logged = snapshot === undefined ? [] : columnsOf(snapshot);
    // The log, and not the folder, gives a file its partition. So a file in an unusual place is replaced by one in the root.
    const folder = /^(?:[^/:]+=[^/]*\/)+(?=[^/]+$)/.exec(decodedPath(path))?.[0] ?? ".";
    const fields = own.map((field) =>
      withRequiredFields(
        withNulls(field),
        (logged.find(({ name }) => name === field.name) ?? columnOfField(field, false)).type,
      ),
    );
    return this.#writer("rows", { fields }, async (dir, name) => [
      { ...(await addedFile(dir, name, [])), partitionValues },
      folder,
    ]);
  }

  #writer(
    role: NewFile["role"],
    spec: Pick<WriterSpec, "folders"> & { readonly fields: readonly ColumnSpec[] },
    describe: (dir: string, name: string) => Promise<readonly [add: AddAction, folder: string]>,
  ): FileWriter<New> {
    const writer = withStoredForms<WriterSpec>(
      { kind: "parquet", ...spec, table: { kind: "delta" } },
      this.columns.forms,
    );
    return {
      fields: spec.fields,
      async open(fileStem, memory) {
        const sinks = createSinkFactory();
        await sinks.load?.([writer]);
        return sinks.open(writer, fileStem, memory);
      },
      place: async ({ path, bytes, records, sha256 }, { dir, tag, rest }) => {
        const [add, folder] = await describe(dir, nameInTable(dir, path));
        const escaped = await partitionEscapeAt(this.place);
        const name = escaped(posix.join(folder, `part-${this.#jobId}-${tag}-00000.parquet`));
        await placeFile({ path, bytes }, this.place, name, rest);
        return { role, add: { ...add, path: encodedPath(name) }, records, sha256 };
      },
    };
  }

  #columnOf(field: ColumnSpec, isPartition: boolean): DeltaColumn {
    const form = this.columns.forms?.find(({ name }) => name === field.name);
    if (form === undefined) return columnOfField(field, isPartition);
    const { isPartition: _, ...column } = form as DeltaColumn;
    return { ...column, ...(isPartition && { isPartition }) };
  }
}
