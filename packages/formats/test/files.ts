/** Temporary files for the tests of this package. */

import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { InputRange, ReaderSpec } from "@fanfold/job";
import type { RecordBatch, SinkSummary } from "@fanfold/records";
import { afterAll } from "vitest";
import { createRecordSource, planSplits } from "../../tables/src/index.js";
import { listedFiles } from "../src/folders/file-list.js";
import type { RecordSourceLimits } from "../src/index.js";

/** A folder that is removed after the tests of the file that asks for it. */
export function temporaryFolder(parent: string = tmpdir()): string {
  const folder = mkdtempSync(join(parent, "fanfold-storage-"));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Writes a file and returns its path. */
export function fileOf(folder: string, name: string, content: string | Uint8Array): string {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
}

/** The whole file as a range, or the part of it that is asked for. */
export function rangeOf(path: string, start = 0, end?: number): InputRange {
  const stats = statSync(path);
  return { path, start, end: end ?? stats.size, fileBytes: stats.size, modifiedMs: stats.mtimeMs };
}

export interface ReadRecord {
  readonly record: unknown;
  readonly offset: number;
}

/** All records of the ranges, with their offsets. */
export async function recordsOf(
  reader: ReaderSpec,
  ranges: readonly InputRange[],
  limits: RecordSourceLimits = {},
): Promise<ReadRecord[]> {
  const found: ReadRecord[] = [];
  for await (const batch of createRecordSource(reader, limits).batches({ ranges }))
    found.push(...recordsOfBatch(batch));
  return found;
}

/** The records of a file or folder, read as a job plans it. */
export async function rowsIn(
  reader: ReaderSpec,
  input: string,
  { splitBytes, ...limits }: RecordSourceLimits & { readonly splitBytes?: number } = {},
): Promise<unknown[]> {
  const splits = await planSplits({ inputs: [input], reader, splitBytes });
  const found = await recordsOf(
    reader,
    splits.flatMap(({ ranges }) => ranges),
    limits,
  );
  return found.map(({ record }) => record);
}

function recordsOfBatch(batch: RecordBatch): ReadRecord[] {
  return batch.records.map((record, index) => ({ record, offset: batch.offsetOf(index) }));
}

/** Returns the files that a list names, and removes the list. */
export async function takeListed(list: SinkSummary): Promise<SinkSummary[]> {
  const all: SinkSummary[] = [];
  for await (const files of listedFiles(list)) all.push(...files);
  rmSync(list.path);
  return all;
}
