/** Opens the output files of tasks. */

import type { InternalWriterSpec, RecordSink, SinkFactory } from "@fanfold/dataflow";
import { FolderSink } from "./folders/folder-sink.js";
import { formatWriter } from "./known-formats.js";

/**
 * Opens files as sinks: `open(writer, fileStem)` writes to the stem plus the extension of the format, such as `.csv`.
 *
 * @throws on opening and writing: `OUTPUT_UNWRITABLE`, `DISK_FULL`, both with `path`; `VALUE_UNSUPPORTED` for what the
 * format cannot carry.
 */
export function createSinkFactory(): SinkFactory {
  return { open: openSink, load };
}

function load(writers: readonly InternalWriterSpec[]): Promise<void> | undefined {
  const loading = writers.flatMap((writer) => formatWriter(writer).load?.(writer) ?? []);
  return loading.length === 0 ? undefined : Promise.all(loading).then(() => undefined);
}

function openSink(writer: InternalWriterSpec, fileStem: string): RecordSink {
  if ("folders" in writer && writer.folders !== undefined) return new FolderSink(fileStem, writer, openSink);
  return formatWriter(writer).open(writer, fileStem);
}
