/**
 * Writes rows to partition folders.
 *
 * Rows arrive in any order, and there may be more folders than the limit on open files. So rows are sorted by
 * folder, and written one folder at a time at the end. The sink reports the list of its files
 * (`file-list.ts`) as its summary.
 */

import { basename, dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  type ColumnSpec,
  FanfoldError,
  isSwitchedOff,
  reportColumns,
  type WriterSpec,
  warnJob,
} from "@fanfold/job";
import {
  BatchEncoder,
  type Column,
  type ColumnBatch,
  decodeValueAt,
  MemoryBudget,
  type RecordSink,
  type SinkSummary,
  storedAt,
  valueAt,
} from "@fanfold/records";
import { atOnce, DiskSort, ExactFolders, osCodeOf, outputError, valueFolderRemoval } from "@fanfold/stores";
import { checkDeclared, formatNameOf } from "../columns/column-types.js";
import { checkStoredRange, storedFormsOf } from "../columns/stored-forms.js";
import {
  declaringOption,
  differingHeaders,
  infersHeader,
  infersTypes,
  noteHeader,
  noteSchema,
  RowSchema,
  type TableSpec,
} from "../columns/table-schema.js";
import { warnOnce } from "../reader-warning.js";
import { isFields } from "../values/json-text.js";
import { WriterMemory } from "../writer-memory.js";
import { BatchedRows } from "./batched-rows.js";
import { FileList } from "./file-list.js";
import { fileWriter } from "./folder-columns.js";
import { folderName, nullName } from "./folder-names.js";
import { RowFolders } from "./row-folders.js";

type OpenSink = (writer: WriterSpec, fileStem: string) => RecordSink;

/**
 * The row that is written if a CSV file would have no columns, since a header needs at least one. DuckDB
 * gives this name to an unnamed column.
 */
const blankRow = { column0: "" } as const;

/** Rows are never spilled in smaller runs, because merging slows down with their number. */
const runBytesLeast = 1024 * 1024;

/** Separates a folder from the number of a file in it. Folder names have this character escaped. */
const beforeNumber = "#";

export class FolderSink implements RecordSink {
  readonly #open: OpenSink;
  readonly #writer: WriterSpec;
  /** Whether all declared columns of a CSV table are partition columns. */
  readonly #hasNoColumns: boolean;
  readonly #names: readonly string[];
  /**
   * The partition columns that have a declared type. They are checked here, because the files' sinks never
   * see them.
   */
  readonly #declared: readonly ColumnSpec[];
  readonly #rowFolders: RowFolders;
  readonly #schema: RowSchema | undefined;
  /** The partition columns that no row has contained so far. */
  readonly #unseen: Set<string>;
  readonly #stem: string;
  readonly #memory: WriterMemory;
  readonly #rows = new DiskSort<object>(
    () => dirname(this.#stemIn("")),
    (bytes) => bytes < runBytesLeast || this.#memory.keeps(bytes),
  );
  readonly #encoder = new BatchEncoder();
  readonly #folders = new ExactFolders();
  /** The folder of the most recent file, with a final slash. Its parent folders need not be created again. */
  #latest = "";
  /** The number of the next rows' file within their folder, if the output has a size. */
  #number: string | undefined;
  #list: FileList | undefined;
  #summary: SinkSummary | undefined;
  #current: RecordSink | undefined;
  /** The header of the first CSV file, if the columns are not declared. */
  #header: readonly string[] | undefined;

  constructor(
    fileStem: string,
    writer: WriterSpec,
    {
      open,
      memory = new MemoryBudget(),
    }: { readonly open: OpenSink; readonly memory: MemoryBudget | undefined },
  ) {
    this.#stem = fileStem;
    this.#rowFolders = new RowFolders(writer);
    this.#names = this.#rowFolders.names;
    this.#declared = this.#rowFolders.declared;
    this.#unseen = new Set(this.#names);
    const own = fileWriter(writer);
    this.#hasNoColumns = own.kind === "csv" && own.columns?.length === 0;
    this.#writer = this.#hasNoColumns ? ({ ...own, columns: Object.keys(blankRow) } as WriterSpec) : own;
    this.#schema = infersTypes(this.#writer) ? new RowSchema(this.#writer) : undefined;
    this.#open = open;
    this.#memory = new WriterMemory(memory);
  }

  beginFile(number: string): void {
    this.#number = number;
  }

  writePair(key: unknown, value: unknown): void {
    this.writeValue(this.#rowFolders.rowOfPair(key, value));
  }

  writeValue(value: unknown): void {
    if (!isFields(value)) {
      const message = `inFolders takes rows with the fields ${this.#names.join(", ")}, and got a value that is not an object`;
      throw new FanfoldError("VALUE_UNSUPPORTED", message);
    }
    for (const column of this.#declared) this.#check(value[column.name], column);
    for (const name of this.#unseen) if (name in value) this.#unseen.delete(name);
    const rest = this.#rowFolders.restOf(value);
    this.#rows.add(this.#fileIn(this.#rowFolders.pathOf(value)), rest);
    this.#schema?.see(rest);
  }

  writeColumns({ count, columns }: ColumnBatch): boolean {
    const own = this.#names.flatMap((name) => columns.find((column) => column.name === name) ?? []);
    if (own.length < Math.max(1, this.#names.length) || count === 0) return false;
    const rest = { count, columns: columns.filter((column) => !own.includes(column)) };
    let [folders, starts]: [readonly string[], Int32Array | undefined] = [[], undefined];
    try {
      folders = own
        .map((column) => this.#foldersOf(column, count))
        .reduce((outer, inner) => outer.map((folder, row) => `${folder}/${inner[row]}`));
      starts = this.#encoder.encode(rest);
    } catch {
      // `writeValue` reports the row.
    }
    if (starts === undefined) return false;
    this.#unseen.clear();
    for (let row = 0; row < count; row++)
      this.#rows.addEncoded(this.#fileIn(folders[row]!), this.#encoder.bytes, starts[row]!, starts[row + 1]!);
    this.#schema?.seeBatch(rest);
    return true;
  }

  #foldersOf(column: Column, count: number): string[] {
    const declared = this.#declared.find(({ name }) => name === column.name);
    const known = new Map<unknown, string>();
    const folders: string[] = [];
    for (let row = 0; row < count; row++) {
      const stored = storedAt(column, row);
      // A map takes -0 for 0.
      const key = Object.is(stored, -0) ? known : stored;
      if (!known.has(key)) {
        if (declared !== undefined) this.#check(valueAt(column, row), declared);
        known.set(key, this.#rowFolders.folderOf(column.name, valueAt(column, row)));
      }
      folders.push(known.get(key)!);
    }
    return folders;
  }

  /** Returns the name by which a row is sorted. */
  #fileIn(folder: string): string {
    return this.#number === undefined ? folder : `${folder}${beforeNumber}${this.#number}`;
  }

  /**
   * Checks a partition value against its column. The empty string is read back as null, and in a Delta table
   * so is `nullName`. In a required column of a Delta table, a null would make the table unreadable.
   */
  #check(value: unknown, column: ColumnSpec): void {
    const format = formatNameOf(this.#writer);
    const isNull = value === "" || (value === nullName && this.#writer.table !== undefined);
    if (isNull && !column.isOptional && column.type === "string")
      throw new FanfoldError(
        "VALUE_UNSUPPORTED",
        `${format}(): the partition column "${column.name}" has the text "${value}", which counts as a missing value, but its type has no "?"; declare it as "string?", or write another text`,
      );
    checkDeclared(value === "" ? null : value, column, format);
    const form = storedFormsOf(this.#writer)?.find(({ name }) => name === column.name);
    if (form !== undefined) checkStoredRange(value, form.type, form.name);
  }

  /** Writes the files. @throws as the sinks of the format do */
  async settled(rest?: () => Promise<void> | undefined): Promise<void> {
    const columnTypes = this.#schema?.columns;
    const isInferred = this.#schema !== undefined || infersHeader(this.#writer);
    const writer = isInferred ? { ...this.#writer, columnTypes, notesSchema: false } : this.#writer;
    const batched = isSwitchedOff("column-output") ? undefined : new BatchedRows();
    for (const [sorted, groups] of this.#rows.groups()) {
      const [name = "", number] = sorted.split(beforeNumber);
      this.#list ??= new FileList(this.#stem);
      const sink = this.#open(writer, this.#stemIn(name) + (number === undefined ? "" : `-${number}`));
      this.#current = sink;
      let first: object | undefined;
      for (const group of groups) {
        for (const [bytes, start, end] of group.encoded()) {
          if (first !== blankRow && batched?.add(sink, bytes, start, end)) continue;
          const row = decodeValueAt(bytes, start, end) as object;
          first ??= this.#checkedFirst(row, columnTypes);
          sink.writeValue(first === blankRow ? { ...blankRow, ...row } : row);
        }
        await rest?.();
      }
      batched?.end(sink);
      if (infersHeader(this.#writer)) this.#seeHeader(Object.keys(first!));
      await sink.settled?.();
      const file = sink.close();
      this.#current = undefined;
      this.#list.add({ ...file, path: `${name}/${basename(file.path)}`, number });
    }
    this.#rows.close();
    this.#memory.close();
    if (!this.hasNothing) this.#reportFields();
    this.#summary = await this.#list?.close();
    if (this.#header !== undefined) noteHeader(this.#summary!.path, this.#writer, this.#header);
    if (this.#summary === undefined || this.#schema === undefined) return;
    const spec = this.#writer as TableSpec;
    if (columnTypes === undefined)
      warnJob({
        code: "SCHEMAS_DIFFER",
        text: `inFolders: a column has values of different types, so the files have different schemas, and other programs may refuse them; declare it with ${spec.kind}({ ${declaringOption(spec)} })`,
      });
    else if (spec.notesSchema) noteSchema(this.#summary.path, spec, columnTypes);
  }

  /** Leaves the warning to the stage if there is one, because the rows of other tasks may have the field. */
  #reportFields(): void {
    const [names, absent] = [this.#names, [...this.#unseen]];
    const present = names.filter((name) => !absent.includes(name));
    const unusedText = (name: string): string =>
      `inFolders: no row has a field "${name}", so all would be in the folder ${folderName(name, null)}; correct its name`;
    if (reportColumns({ kind: "inFolders", names, present, absent, unusedText })) return;
    for (const name of absent) warnJob({ code: "FIELD_MISSING", text: unusedText(name) });
  }

  get hasNothing(): boolean {
    return this.#list === undefined;
  }

  close(): SinkSummary {
    if (this.#summary === undefined) throw new FanfoldError("INTERNAL", "no folders were written");
    return this.#summary;
  }

  abort(): void {
    this.#current?.abort();
    this.#list?.abort();
    this.#memory.close();
    try {
      this.#rows.close();
      if (this.hasNothing) return;
      // The attempt has failed, so the folders that it shares with its other outputs can be removed too.
      atOnce(valueFolderRemoval(dirname(this.#stem)));
    } catch {
      // Leftovers are removed with the attempt's folder.
    }
  }

  /** Returns the first row of a file, or `blankRow` in its place. @throws `VALUE_UNSUPPORTED` if the file would have no columns, and so could not hold rows */
  #checkedFirst(row: object, inferred: readonly unknown[] | undefined): object {
    const writer = this.#writer;
    const listsNames = writer.kind === "csv" || writer.kind === "xlsx";
    if (!listsNames && writer.kind !== "parquet" && writer.kind !== "arrow") return row;
    const declared = listsNames ? writer.columns : writer.fields;
    if (!this.#hasNoColumns && (declared ?? inferred ?? Object.keys(row)).length > 0) return row;
    const message = (outcome: string): string =>
      `inFolders: all columns are partition columns (${this.#names.join(", ")}), so the files of ${writer.kind}() ${outcome}; add a column, partition by fewer, or use jsonLines()`;
    if (writer.kind !== "csv")
      throw new FanfoldError("VALUE_UNSUPPORTED", message("would have none"), {
        details: { retry: "never" },
      });
    warnJob({ code: "OUTPUT_FORM", text: message('get an empty column "column0"') });
    return blankRow;
  }

  #seeHeader(names: readonly string[]): void {
    this.#header ??= names;
    if (isDeepStrictEqual(names, this.#header)) return;
    const message = `the files of inFolders have different columns, and other programs may refuse or misread them: ${differingHeaders(this.#header, names)}`;
    warnOnce(this.#writer, { code: "SCHEMAS_DIFFER", topic: "headers", text: message });
  }

  /**
   * Creates the attempt's folder and the folder `name` in it, and returns the file stem there. It never
   * creates the staging folder, which must stay gone once the job has ended.
   */
  #stemIn(name: string): string {
    const parts = name.split("/").filter((part) => part !== "");
    let path = "";
    for (const part of [dirname(this.#stem), ...parts]) {
      path = join(path, part);
      try {
        if (!this.#latest.startsWith(`${path}/`)) this.#folders.make(path);
      } catch (error) {
        if (osCodeOf(error) === "ENAMETOOLONG" && parts.includes(part)) {
          const message = `inFolders: "${part.slice(0, 60)}…" is too long for the name of a folder; shorten the values, or partition by another column`;
          throw new FanfoldError("VALUE_UNSUPPORTED", message);
        }
        throw outputError(path, error);
      }
    }
    this.#latest = `${path}/`;
    return join(path, basename(this.#stem));
  }
}
