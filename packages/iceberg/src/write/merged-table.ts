/** An Iceberg table as merges and compactions see it. They rewrite files, and write no deletes, which not every engine reads. */
import { createSinkFactory, type FileView, openRange } from "@fanfold/formats";
import { type ColumnSpec, compareKeys, FanfoldError } from "@fanfold/job";
import { filesAt, inParallel, requestsAtATime } from "@fanfold/stores";
import {
  type FileWriter,
  type ListedFile,
  locatedFile,
  MergeColumns,
  type MergeStep,
  type MergeTable,
  type MergeVersion,
  type MergingJob,
  type NewFile,
  placeFile,
  type StoredFile,
  writerIn,
} from "@fanfold/tables";
import { Catalog } from "../catalog/catalog.js";
import {
  type ByField,
  contents,
  type DataFile,
  hasLiveFiles,
  isData,
  statuses,
} from "../format/manifests.js";
import { type Snapshot, snapshotWith } from "../format/metadata.js";
import { partitionRecord } from "../format/partitioning.js";
import type { Field } from "../format/schema.js";
import { pathOf, type Table } from "../format/table.js";
import { checkFormat, type DeleteFile, DeleteIndex, targetOf } from "../read/delete-index.js";
import { DeletedRows } from "../read/deleted-rows.js";
import { boundsIn } from "../read/file-choice.js";
import { columnsInFile, type Identities } from "../read/file-columns.js";
import { identitiesOf } from "../read/iceberg-listing.js";
import { DataSink, writerOf } from "./data-sink.js";
import type { Replacement } from "./replaced-files.js";
import { layoutIn, type TableLayout, type WholeLayout } from "./table-layout.js";

export interface Stored extends StoredFile {
  readonly data: Pick<DataFile, "file_path" | "file_size_in_bytes" | "partition">;
  readonly specId: number;
  readonly identities: Identities;
  readonly deletes: readonly DeleteFile[];
}

export type New = NewFile & { readonly data: DataFile };

export interface Listed extends ListedFile<Stored> {
  readonly partition: string;
}

/** A table, and its snapshot to merge into. */
type State = readonly [table: Table, snapshot: Snapshot | undefined];

/** Opens the snapshot of the job's basis, or the current one if that has expired. The commit checks the result in any case. */
export async function tableOfTask({ jobId, options }: MergingJob, step: MergeStep): Promise<MergedTable> {
  const writer = writerIn(options, step.output, step.writer);
  const layout = layoutIn(writer.table!.description!);
  const [name, whole] = [writer.table!.name!, layout.whole!];
  if (layout.isVended) await Catalog.current().grant(name);
  const id = options.basis!.tables.find(({ root }) => root === whole.dataFolder)?.snapshot;
  const load = async (): Promise<State> => {
    const needsHistory = ({ metadata }: Table): boolean => snapshotWith(metadata, id) === undefined;
    const table = await Catalog.current().load(name, { purpose: "rows", needsHistory });
    if (table === undefined || table.metadata["table-uuid"] !== whole.uuid) throw droppedError(name);
    return [table, snapshotWith(table.metadata, id) ?? table.current];
  };
  let loading: Promise<State> | undefined;
  const state = (): Promise<State> => {
    loading ??= load();
    return loading;
  };
  const isReplaced = options.force && writer.table!.upsert!.mode === undefined;
  const columns = new MergeColumns(writer, { fields: whole.fields, partitions: [] });
  return new MergedTable(
    { name, jobId, columns, layout: whole },
    isReplaced || id === undefined ? undefined : state,
  );
}

function droppedError(name: string): FanfoldError {
  return new FanfoldError("OUTPUT_CONFLICT", `The Iceberg table ${name} was dropped while the job ran.`, {
    details: { path: name, retry: "never" },
  });
}

export class MergedTable implements MergeTable<Stored, New> {
  readonly place: string;
  readonly columns: MergeColumns;
  readonly #jobId: string;
  readonly #layout: WholeLayout;
  readonly #state: (() => Promise<State>) | undefined;
  #listing: Promise<readonly Listed[]> | undefined;
  #deleted: DeletedRows | undefined;

  /** @param state undefined if no stored row stays */
  constructor(
    {
      name,
      jobId,
      columns,
      layout,
    }: { name: string; jobId: string; columns: MergeColumns; layout: WholeLayout },
    state: (() => Promise<State>) | undefined,
  ) {
    this.place = name;
    this.columns = columns;
    this.#jobId = jobId;
    this.#layout = layout;
    this.#state = state;
  }

  async version(): Promise<MergeVersion<Stored> | undefined> {
    const files = (): Promise<readonly Listed[]> => {
      this.#listing ??= this.#state!().then((state) => listedFiles(state, this.#layout.columns));
      return this.#listing;
    };
    return this.#state && { name: "its latest snapshot", padded: [], files };
  }

  idOf(file: Stored | New): string {
    return idOfFile(file);
  }

  async open(file: Stored | New, fields: readonly ColumnSpec[]): ReturnType<MergeTable["open"]> {
    const { file_path: location, file_size_in_bytes: bytes } = file.data;
    const { identities = {}, deletes = [] }: Partial<Stored> = file.role === "stored" ? file : {};
    const range = await locatedFile({ path: pathOf(location), start: 0, end: bytes, fileBytes: bytes });
    const viewOf =
      (columns: readonly Field[]): FileView["columns"] =>
      (schema) =>
        columnsInFile(columns, schema, { mapping: this.#layout.mapping, identities });
    if (deletes.length > 0) this.#deleted ??= new DeletedRows((await this.#state!())[0]);
    const isDeleted =
      deletes.length === 0 ? undefined : await this.#deleted!.of({ range, location, viewOf }, deletes);
    const columns = viewOf(
      this.#layout.columns.filter(({ name }) => fields.some((field) => field.name === name)),
    );
    return { ...(await openRange(range)), view: { columns, isDeleted } };
  }

  async writer(role: NewFile["role"], copyOf?: Stored | New): Promise<FileWriter<New>> {
    const whole = this.#layout;
    // A copy stays in its partition, unless the table is partitioned in another way now.
    const staysIn =
      copyOf?.role === "stored" && copyOf.specId !== whole.specId ? undefined : copyOf?.data.partition;
    const given = role === "deletions" ? this.columns.compared : this.columns.fields;
    const at =
      role === "rows"
        ? [...whole.fields.keys()]
        : given.map(({ name }) => whole.fields.findIndex((field) => field.name === name));
    const layout: TableLayout = {
      ...whole,
      fields: role === "rows" ? whole.fields : given,
      forms: at.map((index) => whole.forms[index]!),
      partitions: role === "rows" && staysIn === undefined ? whole.partitions : [],
    };
    let sink: DataSink;
    return {
      fields: layout.fields,
      async open(fileStem, memory) {
        await createSinkFactory().load?.([writerOf(layout)]);
        sink = new DataSink(layout, fileStem, memory);
        return sink;
      },
      place: async (written, { tag, rest }) => {
        const name = `${this.#jobId}-${tag}.parquet`;
        const data = await sink.describe(written, `${whole.dataFolder}/${name}`);
        // A file of this name has the same bytes, so it may as well be replaced.
        await placeFile({ ...written, isRandom: true }, pathOf(whole.dataFolder), name, rest);
        return {
          role,
          data: { ...data, partition: staysIn ?? data.partition },
          records: written.records,
          sha256: written.sha256,
        };
      },
    };
  }

  async remove(files: readonly New[]): Promise<void> {
    const { dataFolder } = this.#layout;
    await (await filesAt(pathOf(dataFolder))).remove(
      files.map(({ data }) => data.file_path.slice(dataFolder.length + 1)),
    );
  }
}

export function idOfFile(file: Stored | New): string {
  const deletes = file.role === "stored" ? file.deletes : [];
  return [
    file.data.file_path,
    ...deletes.map((each) => `${each.file_path} ${each.content_offset}`).sort(),
  ].join("\n");
}

/** Returns the data files of a snapshot, oldest first. */
export async function listedFiles(
  [table, snapshot]: State,
  columns: readonly Field[],
): Promise<readonly Listed[]> {
  const manifests = (await table.manifestsOf(snapshot)).filter(hasLiveFiles);
  const index = await DeleteIndex.of(
    table,
    manifests.filter((each) => !isData(each)),
  );
  const lists = await inParallel(manifests.filter(isData), requestsAtATime, async (manifest) => {
    const [specId, entries] = [
      manifest.partition_spec_id,
      (await Array.fromAsync(table.entriesOf(manifest))).flat(),
    ];
    const partitioning = table.partitioning(specId);
    return entries
      .filter(({ status }) => status !== statuses.deleted)
      .map((entry): Listed & { readonly sequence: number } => {
        const [data, sequence] = [entry.data_file, entry.sequence_number ?? 0];
        const { file_path, file_size_in_bytes } = data;
        checkFormat(table, data, "data");
        table.pathOf(file_path);
        const partition = partitioning.keyOf(data);
        const deletes = index.deletesOf({ location: file_path, sequence, partition });
        const { identities = {} } = identitiesOf(entry, partitioning);
        // The values of a column that was widened have its earlier type.
        const values = partitioning.fields.some(({ transform }) => !transform)
          ? {}
          : partitionRecord(partitioning.fields, partitioning.valuesOf(data));
        return {
          file: {
            role: "stored",
            data: { file_path, file_size_in_bytes, partition: values },
            specId,
            identities,
            deletes,
          },
          sequence,
          partition,
          rows: () => (deletes.length === 0 ? data.record_count : undefined),
          boundsOf: (fields) =>
            fields.map((field) =>
              boundsIn(data, { field, column: columns.find(({ name }) => name === field.name)! }),
            ),
        };
      });
  });
  return lists
    .flat()
    .sort(
      (one, other) =>
        one.sequence - other.sequence || compareKeys(one.file.data.file_path, other.file.data.file_path),
    );
}

/** Returns a new file for a manifest. A shuffle has turned its `Buffer`s into plain arrays of bytes. */
export function dataFileOf({ data }: New): DataFile {
  const asBuffer = <T>(value: T): T | Buffer => (value instanceof Uint8Array ? Buffer.from(value) : value);
  const bounds = (all: ByField<Buffer>): ByField<Buffer> =>
    all?.map(({ key, value }) => ({ key, value: asBuffer(value) }));
  return {
    ...data,
    partition: Object.fromEntries(
      Object.entries(data.partition).map(([key, value]) => [key, asBuffer(value)]),
    ),
    lower_bounds: bounds(data.lower_bounds),
    upper_bounds: bounds(data.upper_bounds),
  };
}

/** Removes rewritten files, with the deletes that apply to nothing else. */
export function removalOf(files: readonly Stored[]): Replacement | undefined {
  const paths = new Set(files.map(({ data }) => data.file_path));
  const includes = (file: DataFile): boolean =>
    paths.has((file.content === contents.positionDeletes ? targetOf(file) : file.file_path) ?? "");
  return paths.size === 0 ? undefined : { mayBeIn: () => true, includes };
}
