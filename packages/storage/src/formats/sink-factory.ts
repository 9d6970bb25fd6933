/** Which sink writes which format, and what its files are called. */
import { basename } from "node:path";
import type { InternalWriterSpec, RecordSink, SinkFactory } from "@fanfold/dataflow";
import { FixedRecordsSink } from "./binary/fixed-records.js";
import { RecordFileSink } from "./binary/record-file.js";
import { CsvSink } from "./csv/csv-sink.js";
import { FolderSink } from "./folders/folder-sink.js";
import { JsonLinesSink, LinesSink, TsvSink } from "./lines/line-sinks.js";
import { OwnSink } from "./own/own-format.js";
import { loadParquetWriter, ParquetSink } from "./parquet/parquet-sink.js";

/** The output of a job, which takes pairs. No other output can have this name. */
const mainOutputName = "part";

const extensions: Readonly<Record<Exclude<InternalWriterSpec["kind"], "own">, string>> = {
  tsv: ".tsv",
  textLines: ".txt",
  jsonLines: ".jsonl",
  csv: ".csv",
  parquet: ".parquet",
  fixedRecords: ".bin",
  records: ".records",
};

/**
 * Opens files as sinks: `open(writer, fileStem)` writes to the stem plus `.tsv`, `.txt`, `.jsonl`, `.csv`, `.parquet`, `.bin` or `.records`.
 *
 * @throws on opening and writing: `OUTPUT_UNWRITABLE`, `DISK_FULL`, both with `path`; `VALUE_UNSUPPORTED` for what the
 * format cannot carry.
 */
export function createSinkFactory(): SinkFactory {
  return {
    open: openSink,
    load: (writers) => (writers.some(({ kind }) => kind === "parquet") ? loadParquetWriter() : undefined),
  };
}

function openSink(writer: InternalWriterSpec, fileStem: string): RecordSink {
  if (writer.kind !== "records" && writer.folders !== undefined)
    return new FolderSink(fileStem, writer, openSink);
  const path = fileStem + (writer.kind === "own" ? writer.extension : extensions[writer.kind]);
  switch (writer.kind) {
    case "tsv":
      return new TsvSink(path);
    case "textLines":
      return new LinesSink(path);
    case "jsonLines":
      return new JsonLinesSink(path, writer.dates);
    case "csv":
      return new CsvSink(path, writer, basename(fileStem) === mainOutputName);
    case "parquet":
      return new ParquetSink(path, writer);
    case "fixedRecords":
      return new FixedRecordsSink(path, writer.bytes);
    case "own":
      return new OwnSink(path, writer);
    case "records":
      return new RecordFileSink(path);
  }
}
