/**
 * Reads and writes the files of a merge. As with other writers of Delta tables, a new file goes straight into the table's folder,
 * where it means nothing until a commit lists it. Its name is a hash of its content, so repeated attempts leave no copies.
 */
import { createHash, randomUUID } from "node:crypto";
import { mkdirSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join, posix } from "node:path";
import { setImmediate } from "node:timers/promises";
import {
  createSinkFactory,
  isFileList,
  listedFiles,
  parquetBatches,
  withStoredForms,
} from "@fanfold/formats";
import type { ColumnSpec, WriterSpec } from "@fanfold/job";
import { MemoryBudget, type RecordBatch, type RecordSink, type SinkSummary } from "@fanfold/records";
import { partitionEscapeAt } from "@fanfold/stores";
import { type MergeColumns, makeTemporaryFolder, placeFile, type Row, withNulls } from "@fanfold/tables";
import { type AddAction, decodedPath, encodedPath } from "../log/actions.js";
import { locationOf } from "../log/snapshot.js";
import { nameInTable } from "../log/table-paths.js";
import { located } from "../read/deletion-vector.js";
import { openTableFile } from "../read/delta-records.js";
import { columnOfField, type DeltaColumn } from "../schema/delta-schema.js";
import { addedFile } from "./added-file.js";
import { withRequiredFields } from "./required-fields.js";

export type MergeFile = StoredFile | NewFile;

/** A file of the table. `partition` has its values in UTC. */
export interface StoredFile {
  readonly role: "stored";
  readonly add: AddAction;
  readonly partition: AddAction["partitionValues"];
}

/** A file that the merge has written: with rows for the table, the new values of an update, or the keys to delete. */
export interface NewFile extends Pick<SinkSummary, "records" | "sha256"> {
  readonly role: "rows" | "updates" | "deletions";
  readonly add: AddAction;
}

export interface Workplace {
  readonly workDir: string;
  readonly memory: MemoryBudget;
  rest(): Promise<void> | undefined;
}

/** The rows of one or more new files. `end` puts those in the table, and returns them in the order of their partitions. */
interface NewRows {
  readonly sink: RecordSink;
  end(): Promise<NewFile[]>;
}

/** A new file of a table without partitions ends after this many rows, because a later merge rewrites whole files. */
const fileRowsMax = 1_000_000;
const memoryBytes: number = 128 * 1024 * 1024;

export function isOfTable({ role }: MergeFile): boolean {
  return role === "stored" || role === "rows";
}

/** Writes the rows of one task to as many files as they need. */
export class RowWriter {
  readonly #files: MergeFiles;
  readonly #task: number;
  readonly #written: NewFile[] = [];
  readonly #open = new Map<NewFile["role"], NewRows & { rows: number }>();
  #rows = 0;

  constructor(files: MergeFiles, task: number) {
    this.#files = files;
    this.#task = task;
  }

  async write(role: NewFile["role"], row: Row): Promise<void> {
    if (!this.#open.has(role))
      this.#open.set(role, {
        ...(await this.#files.begin(role, `${role} ${this.#task} ${this.#rows}`)),
        rows: 0,
      });
    const own = this.#open.get(role)!;
    own.sink.writeValue(row);
    this.#rows += 1;
    if (++own.rows < fileRowsMax || this.#files.columns.partitions.length > 0) return;
    this.#written.push(...(await own.end()));
    this.#open.delete(role);
  }

  async end(): Promise<readonly NewFile[]> {
    for (const { end } of this.#open.values()) for (const file of await end()) this.#written.push(file);
    return this.#written;
  }
}

export class MergeFiles {
  readonly root: string;
  readonly columns: MergeColumns;
  readonly #jobId: string;
  readonly #place: Workplace;
  readonly #sinks = createSinkFactory();
  readonly #open = new Set<RecordSink>();

  constructor(
    { root, jobId, columns }: Pick<MergeFiles, "root" | "columns"> & { jobId: string },
    place: Workplace,
  ) {
    this.root = root;
    this.columns = columns;
    this.#jobId = jobId;
    this.#place = place;
  }

  /** Yields some columns of a file's rows. The offset of a record is its row number in the file. */
  async *read(
    file: MergeFile,
    fields: readonly ColumnSpec[],
    isDropped?: (row: number) => boolean,
  ): AsyncGenerator<RecordBatch> {
    const { path, size, deletionVector, partitionValues } = file.add;
    const partitions = isOfTable(file) ? this.columns.partitions : [];
    const input = await openTableFile(
      { path: locationOf(this.root, path), start: 0, end: size, fileBytes: size },
      fields.map((field) => this.#columnOf(field, partitions.includes(field.name))),
      {
        partition: file.role === "stored" ? file.partition : partitionValues,
        ...(deletionVector && { deleted: located(this.root, deletionVector) }),
      },
    );
    try {
      const { isDeleted } = input.view;
      const view = isDropped && {
        ...input.view,
        isDeleted: (row: number) => isDropped(row) || isDeleted?.(row) === true,
      };
      const reading = { ...input, ...(view && { view }), skipsMalformed: false, memory: this.#place.memory };
      for await (const batch of parquetBatches({ kind: "delta", fields: fields.map(withNulls) }, reading)) {
        yield batch;
        await this.#place.rest();
      }
    } finally {
      input.close();
    }
  }

  /** Begins files for rows of the job. `label` must be unique within the merge. */
  async begin(role: NewFile["role"], label: string): Promise<NewRows> {
    const { compared, partitions, whole, upsert } = this.columns;
    const fields = role === "rows" && upsert.mode === "update" ? whole : this.columns.fields;
    const names = role === "rows" ? partitions : [];
    const writer = {
      fields: role === "deletions" ? compared : fields,
      ...(names.length > 0 && { folders: { names } }),
    };
    return this.#begin(writer, async (dir, written) => {
      const name = nameInTable(dir, written.path);
      const add = await addedFile(
        dir,
        name,
        names.map((each) => fields.find((field) => field.name === each)!),
        this.columns.forms,
      );
      return this.#placed({ role, add }, written, posix.dirname(name), label);
    });
  }

  /** Copies files of one partition into one, without some rows. Returns no file if no row is left. `logged` has at least the table's nested columns. */
  async rewrite(
    files: readonly MergeFile[],
    label: string,
    isDropped: (row: number) => boolean,
    logged: readonly DeltaColumn[],
  ): Promise<NewFile[]> {
    const { path, partitionValues } = files[0]!.add;
    const fields = this.columns.whole.filter(({ name }) => !this.columns.partitions.includes(name));
    // The log, and not the folder, gives a file its partition. So a file in an unusual place is replaced by one in the root.
    const folder = /^(?:[^/:]+=[^/]*\/)+(?=[^/]+$)/.exec(decodedPath(path))?.[0] ?? ".";
    const copied = fields.map((field) =>
      withRequiredFields(
        withNulls(field),
        (logged.find(({ name }) => name === field.name) ?? columnOfField(field, false)).type,
      ),
    );
    const { sink, end } = await this.#begin({ fields: copied }, async (dir, written) => {
      const add = { ...(await addedFile(dir, nameInTable(dir, written.path), [])), partitionValues };
      return this.#placed({ role: "rows", add }, written, folder, label);
    });
    for (const file of files)
      for await (const batch of this.read(file, fields, isDropped))
        if (batch.columns === undefined || sink.writeColumns?.(batch.columns) !== true)
          for (const row of batch.records) sink.writeValue(row);
    return end();
  }

  /** Removes the local files that are unfinished. */
  close(): void {
    for (const sink of this.#open) sink.abort();
  }

  #columnOf(field: ColumnSpec, isPartition: boolean): DeltaColumn {
    const form = this.columns.forms?.find(({ name }) => name === field.name);
    if (form === undefined) return columnOfField(field, isPartition);
    // The files of updates and deletions hold their partition columns too.
    const { isPartition: _, ...column } = form as DeltaColumn;
    return { ...column, ...(isPartition && { isPartition }) };
  }

  async #begin(
    spec: Pick<WriterSpec, "folders"> & { readonly fields: readonly ColumnSpec[] },
    place: (dir: string, written: SinkSummary) => Promise<NewFile>,
  ): Promise<NewRows> {
    const { workDir, memory, rest } = this.#place;
    const writer = withStoredForms<WriterSpec>(
      { kind: "parquet", ...spec, table: { kind: "delta" } },
      this.columns.forms,
    );
    const dir = join(workDir, randomUUID());
    mkdirSync(dir, { recursive: true });
    await this.#sinks.load?.([writer]);
    const sink = this.#sinks.open(writer, join(dir, "part"), memory);
    this.#open.add(sink);
    const end = async (): Promise<NewFile[]> => {
      await sink.settled?.(rest);
      const [summary, files]: [SinkSummary, NewFile[]] = [sink.close(), []];
      this.#open.delete(sink);
      for await (const batch of isFileList(summary) ? listedFiles(summary) : [[summary]])
        for (const written of batch) if (written.records > 0) files.push(await place(dir, written));
      await rm(dir, { recursive: true, force: true });
      return files;
    };
    return { sink, end };
  }

  async #placed(
    { role, add }: Pick<NewFile, "role" | "add">,
    { path, bytes, records, sha256 }: SinkSummary,
    folder: string,
    label: string,
  ): Promise<NewFile> {
    const tag = createHash("sha256").update(`${label} ${sha256}`).digest("hex").slice(0, 20);
    const escaped = await partitionEscapeAt(this.root);
    const name = escaped(posix.join(folder, `part-${this.#jobId}-${tag}-00000.parquet`));
    await placeFile({ path, bytes }, this.root, name, this.#place.rest);
    return { role, add: { ...add, path: encodedPath(name) }, records, sha256 };
  }
}

/** Reads and writes a table's files outside of a task, on the worker that commits. */
export function withMergeFiles(
  table: ConstructorParameters<typeof MergeFiles>[0],
  work: (files: MergeFiles, place: Workplace) => Promise<void>,
): Promise<void> {
  return inTemporaryFolder((workDir) => {
    const place = { workDir, memory: new MemoryBudget(memoryBytes), rest: () => setImmediate() };
    const files = new MergeFiles(table, place);
    return work(files, place).finally(() => files.close());
  });
}

export async function inTemporaryFolder(work: (dir: string) => Promise<void>): Promise<void> {
  const dir = makeTemporaryFolder("fanfold-merge-");
  await work(dir).finally(() => rm(dir, { recursive: true, force: true }));
}
