/**
 * Reads and writes the files of a merge. A new file goes straight into the table's storage, where it means nothing until a commit
 * lists it. Its name has a hash of its content, so repeated attempts leave no copies.
 */
import { createHash, randomUUID } from "node:crypto";
import { mkdirSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { isFileList, listedFiles, parquetBatches } from "@fanfold/formats";
import type { ColumnSpec } from "@fanfold/job";
import { MemoryBudget, type RecordBatch, type RecordSink, type SinkSummary } from "@fanfold/records";
import { type MergeColumns, type Row, withNulls } from "../kinds/merge-columns.js";
import type { FileWriter, MergeFile, MergeTable, NewFile } from "../kinds/merge-table.js";
import { makeTemporaryFolder } from "../output/disk/temporary-folder.js";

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
  readonly table: MergeTable;
  readonly columns: MergeColumns;
  readonly #place: Workplace;
  readonly #open = new Set<RecordSink>();

  constructor(table: MergeTable, place: Workplace) {
    this.table = table;
    this.columns = table.columns;
    this.#place = place;
  }

  /** Yields some columns of a file's rows. The offset of a record is its row number in the file. */
  async *read(
    file: MergeFile,
    fields: readonly ColumnSpec[],
    isDropped?: (row: number) => boolean,
  ): AsyncGenerator<RecordBatch> {
    const input = await this.table.open(file, fields);
    try {
      const { isDeleted } = input.view;
      const view = isDropped && {
        ...input.view,
        isDeleted: (row: number) => isDropped(row) || isDeleted?.(row) === true,
      };
      const reading = { ...input, ...(view && { view }), skipsMalformed: false, memory: this.#place.memory };
      for await (const batch of parquetBatches(
        { kind: this.columns.format, fields: fields.map(withNulls) },
        reading,
      )) {
        yield batch;
        await this.#place.rest();
      }
    } finally {
      input.close();
    }
  }

  /** Begins files for rows of the job. `label` must be unique within the merge. */
  async begin(role: NewFile["role"], label: string): Promise<NewRows> {
    return await this.#begin(await this.table.writer(role), label);
  }

  /** Copies files of one partition, without some rows. Returns no file if no row is left. */
  async rewrite(
    files: readonly MergeFile[],
    label: string,
    isDropped?: (row: number) => boolean,
  ): Promise<NewFile[]> {
    const writer = await this.table.writer("rows", files[0]);
    const { sink, end } = await this.#begin(writer, label);
    for (const file of files)
      for await (const batch of this.read(file, writer.fields, isDropped))
        if (batch.columns === undefined || sink.writeColumns?.(batch.columns) !== true)
          for (const row of batch.records) sink.writeValue(row);
    return end();
  }

  /** Removes the local files that are unfinished. */
  close(): void {
    for (const sink of this.#open) sink.abort();
  }

  async #begin(writer: FileWriter, label: string): Promise<NewRows> {
    const { workDir, memory, rest } = this.#place;
    const dir = join(workDir, randomUUID());
    mkdirSync(dir, { recursive: true });
    const sink = await writer.open(join(dir, "part"), memory);
    this.#open.add(sink);
    const end = async (): Promise<NewFile[]> => {
      await sink.settled?.(rest);
      const [summary, files]: [SinkSummary, NewFile[]] = [sink.close(), []];
      this.#open.delete(sink);
      for await (const batch of isFileList(summary) ? listedFiles(summary) : [[summary]])
        for (const written of batch) {
          const tag = createHash("sha256").update(`${label} ${written.sha256}`).digest("hex").slice(0, 20);
          if (written.records > 0) files.push(await writer.place(written, { dir, tag, rest }));
        }
      await rm(dir, { recursive: true, force: true });
      return files;
    };
    return { sink, end };
  }
}

/** Reads and writes a table's files outside of a task, on the worker that commits. */
export function withMergeFiles(
  table: MergeTable,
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
