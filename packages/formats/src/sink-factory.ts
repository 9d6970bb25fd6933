/** Opens the output files of tasks. */

import { FanfoldError, type WriterSpec, warnJob } from "@fanfold/job";
import type {
  InternalWriterSpec,
  MemoryBudget,
  RecordSink,
  RowTaker,
  SinkFactory,
  SinkSummary,
} from "@fanfold/records";
import { declaredType, hasMap } from "./columns/column-types.js";
import { infersTypes, type TableSpec } from "./columns/table-schema.js";
import type { TableSink } from "./columns/table-sink.js";
import { fileWriter } from "./folders/folder-columns.js";
import { FolderSink } from "./folders/folder-sink.js";
import { RowFolders } from "./folders/row-folders.js";
import { formatWriter } from "./known-formats.js";
import { NumberedSink } from "./numbered-sink.js";
import { isFields } from "./values/json-text.js";
import { WideningSink } from "./widening-sink.js";

/**
 * Opens files as sinks: `open(writer, fileStem)` writes to the stem plus the extension of the format, such as `.csv`.
 *
 * @throws on opening and writing: `OUTPUT_UNWRITABLE`, `DISK_FULL`, both with `path`; `VALUE_UNSUPPORTED` for what the
 * format cannot carry.
 */
export function createSinkFactory(): SinkFactory {
  return { open: openSink, load, measure, folderNamer, writeEmpty };
}

function load(writers: readonly InternalWriterSpec[]): Promise<void> | undefined {
  const loading = writers.flatMap((writer) => formatWriter(writer).load?.(writer) ?? []);
  return loading.length === 0 ? undefined : Promise.all(loading).then(() => undefined);
}

/** The rows of an output with a key reach their table through the stages of a merge, so the output itself has no files. */
function isMerged(writer: InternalWriterSpec): boolean {
  return "table" in writer && writer.table?.upsert !== undefined;
}

const noFile: RecordSink = {
  hasNothing: true,
  writePair: () => undefined,
  writeValue: () => undefined,
  abort: () => undefined,
  close() {
    throw new FanfoldError("INTERNAL", "a merged output has no file");
  },
};

function openSink(writer: InternalWriterSpec, fileStem: string, memory?: MemoryBudget): RecordSink {
  if (isMerged(writer)) return noFile;
  if ("warning" in writer) warnJob({ code: "OUTPUT_FORM", text: String(writer.warning) });
  if ("folders" in writer && writer.folders !== undefined)
    return new FolderSink(fileStem, writer, { open: openSink, memory });
  if ("isNumbered" in writer)
    return new NumberedSink(fileStem, writer, (spec, stem) => openSink(spec, stem, memory));
  const format = formatWriter(writer);
  if (!infersTypes(writer) || (writer as TableSpec).columnTypes !== undefined)
    return format.open(writer, fileStem, memory);
  return new WideningSink(
    writer,
    fileStem,
    (spec, stem) => format.open(spec as WriterSpec, stem, memory) as TableSink,
  );
}

function folderNamer(writer: WriterSpec): RowTaker<string> {
  const folders = new RowFolders(writer);
  const writeValue = (row: unknown): string => {
    try {
      return isFields(row) ? folders.pathOf(row) : "";
    } catch {
      // The sink reports the row.
      return "";
    }
  };
  return { writeValue, writePair: (key, value) => writeValue(folders.rowOfPair(key, value)) };
}

/** Measures one file without the partition columns. */
function measureInFolder(writer: WriterSpec, fileStem: string, write: (sink: RowTaker) => void): number {
  const folders = new RowFolders(writer);
  const rows: object[] = [];
  const writeValue = (row: unknown): void => {
    const rest = isFields(row) ? folders.restOf(row) : {};
    if (Object.keys(rest).length > 0) rows.push(rest);
  };
  write({ writeValue, writePair: (key, value) => writeValue(folders.rowOfPair(key, value)) });
  if (rows.length === 0) return 0;
  return measure(fileWriter(writer), fileStem, (sink) => {
    for (const row of rows) sink.writeValue(row);
  });
}

function measure(writer: InternalWriterSpec, fileStem: string, write: (sink: RowTaker) => void): number {
  if ("folders" in writer && writer.folders !== undefined) return measureInFolder(writer, fileStem, write);
  // A sink that notes its schema leaves the warnings about it to others.
  const sink = openSink(Object.assign({ notesSchema: true }, writer), fileStem);
  try {
    write(sink);
    return sink instanceof WideningSink ? sink.sizeOfParts() : sink.close().bytes;
  } finally {
    sink.abort();
  }
}

function writeEmpty(
  writer: InternalWriterSpec,
  fileStem: string,
  fields?: readonly string[],
): SinkSummary | Promise<SinkSummary> | undefined {
  const flat = writer.kind === "records" || isMerged(writer) ? undefined : withColumns(writer, fields);
  const sink = flat && formatWriter(flat).open(flat, fileStem);
  return flat?.kind === "xlsx" ? sink!.settled!().then(() => sink!.close()) : sink?.close();
}

/**
 * Returns the writer for a single file with all columns, including partition columns; undefined if the
 * columns are unknown.
 */
function withColumns(
  { folders: _, ...given }: WriterSpec,
  names?: readonly string[],
): WriterSpec | undefined {
  const writer = given as WriterSpec;
  if (writer.kind === "csv" || writer.kind === "xlsx") {
    const columns = writer.columns ?? names;
    return columns?.length ? { ...writer, columns } : undefined;
  }
  if (writer.kind !== "parquet" && writer.kind !== "arrow")
    return writer.kind === "jsonLines" ? writer : undefined;
  const storable = writer.planned?.filter(
    (column) => writer.kind === "parquet" || !hasMap(declaredType(column)),
  );
  const planned = new Map(storable?.map((column) => [column.name, column]));
  const fields =
    writer.fields ??
    names?.map((name) => planned.get(name) ?? { name, type: "any" as const, isOptional: true });
  return fields?.length ? { ...writer, fields } : undefined;
}
