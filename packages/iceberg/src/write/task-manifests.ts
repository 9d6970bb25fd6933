/**
 * Tells the committer which files a task has written. The task puts a manifest into the table's storage, named by its checksum,
 * and reports that checksum. So the log does not grow with the files, and those of attempts that have lost are never found.
 */
import { createHash } from "node:crypto";
import { isDiskFull } from "@fanfold/records";
import { filesAt, inParallel, outputError, requestsAtATime } from "@fanfold/stores";
import { avroFile } from "../format/avro.js";
import {
  type DataFile,
  type Entry,
  entrySchema,
  naming,
  type PartitionColumn,
  statuses,
} from "../format/manifests.js";
import { pathOf, recordsAt } from "../format/table.js";

const nameOf = (sha256: string): string => `fanfold-task-${sha256}.avro`;

/** Returns the checksum. */
export async function writeTaskManifest(
  folder: string,
  files: readonly DataFile[],
  partition: readonly PartitionColumn[],
): Promise<string> {
  const entries = files.map((file) => ({ status: statuses.added, data_file: file }));
  const bytes = await avroFile(entrySchema(2, partition), entries, { naming, notes: {} });
  const sha256 = createHash("sha256").update(bytes).digest("hex");
  await writeDurably(folder, nameOf(sha256), bytes);
  return sha256;
}

export async function filesOfTasks(folder: string, checksums: readonly string[]): Promise<DataFile[]> {
  const lists = await inParallel(checksums, requestsAtATime, async (sha256) => {
    const blocks: Entry[][] = [];
    for await (const block of recordsAt<Entry>(`${pathOf(folder)}/${nameOf(sha256)}`)) blocks.push(block);
    return blocks.flat().map(({ data_file: file }) => file);
  });
  return lists.flat();
}

export async function removeTaskManifests(folder: string, checksums: readonly string[]): Promise<void> {
  await (await filesAt(pathOf(folder))).remove(checksums.map(nameOf));
}

export async function writeDurably(folder: string, name: string, bytes: Uint8Array): Promise<void> {
  const path = pathOf(folder);
  try {
    const staged = await (await filesAt(path)).stage(bytes);
    await staged.replace(name).finally(() => staged.discard());
  } catch (error) {
    throw isDiskFull(error) ? outputError(`${path}/${name}`, error) : error;
  }
}
