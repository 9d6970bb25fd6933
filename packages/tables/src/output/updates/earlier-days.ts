/**
 * Makes a task write days as the CSV table that it updates has them. Releases before 0.4.0 wrote them with a time, and two forms
 * of one day would be two groups for a program that reads the column as text.
 */

import { fileRecords } from "@fanfold/formats";
import type { CsvWriterSpec, DateColumn, ReaderSpec, WriterSpec } from "@fanfold/job";
import { fromEarlierFiles, splitOfFile } from "./earlier-types.js";

/** The number of files in which a value of each column is searched. */
const filesMax = 32;

interface Update {
  readonly out: string;
  readonly jobId: string;
}

interface WritingTask {
  readonly program: {
    readonly outputs: { readonly rows: readonly { readonly name: string; readonly writer: WriterSpec }[] };
  };
}

/** The results for the outputs of the latest job, whose tasks all ask the same. */
let latest: { readonly jobId: string; readonly timed: Map<string, ReadonlySet<string>> } | undefined;

export async function withEarlierDays<Task extends WritingTask>(task: Task, update: Update): Promise<Task> {
  const { program } = task;
  const rows = [];
  for (const output of program.outputs.rows) {
    const { name, writer } = output;
    const days =
      writer.kind === "csv" ? writer.dates?.columns.filter(({ isPlanned }) => isPlanned) : undefined;
    const wanted = (days ?? []).map((day) => day.name).filter((day) => !writer.folders?.names.includes(day));
    if (writer.kind !== "csv" || wanted.length === 0) {
      rows.push(output);
      continue;
    }
    if (latest?.jobId !== update.jobId) latest = { jobId: update.jobId, timed: new Map() };
    const known = latest.timed;
    const timed =
      known.get(name) ??
      (await fromEarlierFiles(update, name, (paths) => timedColumns(paths, writer, wanted))) ??
      new Set<string>();
    known.set(name, timed);
    const columns = writer.dates!.columns.map(
      (column): DateColumn => (timed.has(column.name) ? { name: column.name, type: "timestamp" } : column),
    );
    rows.push({ ...output, writer: { ...writer, dates: { ...writer.dates, columns } } });
  }
  return { ...task, program: { ...program, outputs: { ...program.outputs, rows } } };
}

/** Returns the columns whose first value in the files is a day with a time. */
async function timedColumns(
  paths: AsyncIterable<string>,
  { delimiter, quote, escape: escaping }: CsvWriterSpec,
  names: readonly string[],
): Promise<ReadonlySet<string>> {
  const reader = {
    kind: "csv",
    header: true,
    isMultiline: true,
    delimiter,
    quote,
    escape: escaping,
  } as ReaderSpec;
  const [open, timed] = [new Set(names), new Set<string>()];
  let files = 0;
  for await (const path of paths) {
    const split = path.endsWith(".csv") ? await splitOfFile(path, reader) : undefined;
    if (split === undefined || ++files > filesMax) break;
    for await (const { records } of fileRecords(reader, { skipsMalformed: true }).batches(split)) {
      for (const name of open) {
        const row = (records as readonly Record<string, string>[]).find((each) => each[name]);
        if (row !== undefined) open.delete(name);
        if (row?.[name]?.endsWith("T00:00:00.000Z")) timed.add(name);
      }
      if (open.size === 0) return timed;
    }
  }
  return timed;
}
