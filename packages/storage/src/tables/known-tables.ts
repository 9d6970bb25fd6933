/** The kinds of tables: the only place that picks one, for reading and for writing. */
import type { RecordSource } from "@fanfold/dataflow";
import type { InputSpec } from "@fanfold/job";
import type { RecordSourceLimits } from "../formats/record-source.js";
import type { Committer, Destination } from "../output/committer.js";
import { fileCommitter } from "../output/file-committer.js";
import { fileTable } from "./file-table.js";
import { sourceTable } from "./source-table.js";
import type { Table, TableInput } from "./table.js";

export function tableOf({ inputs, reader }: TableInput): Table {
  return reader.kind === "source" ? sourceTable(reader) : fileTable({ inputs, reader });
}

export async function committerOf(destination: Destination): Promise<Committer> {
  return fileCommitter(destination);
}

/**
 * Reads the splits of a table.
 *
 * @example
 * for await (const batch of createRecordSource(textLines().reader).batches(split)) use(batch.records);
 */
export function createRecordSource(reader: InputSpec, request: RecordSourceLimits = {}): RecordSource {
  return tableOf({ inputs: [], reader }).read(request);
}
