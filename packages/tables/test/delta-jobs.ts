/** Writes and reads Delta tables as the tasks and workers of a job do. */
import { randomUUID } from "node:crypto";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { createSinkFactory } from "@fanfold/formats";
import {
  csv,
  type FieldCondition,
  inFolders,
  type OutputOptions,
  type Reader,
  type Writer,
} from "@fanfold/job";
import { temporaryFolder } from "../../formats/test/files.js";
import {
  checkDestination,
  deliverOutputs,
  type PublishRequest,
  prepareAttemptOutputDir,
  prepareDestination,
  publish,
  sharedStagingOf,
  tableOf,
  type WinningTask,
} from "../src/index.js";
import "./table-kinds.js";

const folder = temporaryFolder();

/** Returns a job whose tasks have written these rows or pairs, two each. With `names`, it is a pipeline that writes them to each of those tables. The output `archive` has plain files. */
export async function stagedJob(
  out: string,
  { writer }: Writer,
  rows: readonly object[],
  given: Partial<OutputOptions> = {},
  names?: readonly string[],
): Promise<PublishRequest> {
  const writerOf = (name: string) => (name === "archive" ? inFolders(["day"], csv()).writer : writer);
  const [jobId, options, sinks] = [
    randomUUID(),
    {
      force: false,
      ...given,
      tables: names?.map((name) => ({ name, writer: writerOf(name) })) ?? [{ writer }],
    },
    createSinkFactory(),
  ];
  await checkDestination(out, options);
  await prepareDestination(out, jobId);
  await sinks.load?.([writer]);
  const tasks: WinningTask[] = [];
  for (let index = 0; 2 * index < rows.length; index += 1) {
    const staging = sharedStagingOf(out, jobId);
    const dir =
      staging === undefined
        ? mkdtempSync(join(folder, "task-"))
        : prepareAttemptOutputDir(staging, 0, index, 1);
    const files = [];
    for (const name of names ?? ["part"]) {
      const sink = sinks.open(writerOf(name), join(dir, name));
      for (const row of rows.slice(2 * index, 2 * index + 2))
        if (Array.isArray(row)) sink.writePair(row[0], row[1]);
        else sink.writeValue(row);
      await sink.settled?.();
      files.push({ ...sink.close(), name });
    }
    const task = { stage: "map", index, attempt: 1 } as const;
    const finished = {
      attempt: `0-${index}-1`,
      jobId,
      out,
      task,
      inFolders: names !== undefined,
      isShared: false,
      isUpdate: true,
      onProgress: () => undefined,
    };
    tasks.push({ ...task, outputs: await deliverOutputs(finished, files) });
  }
  return {
    out,
    jobId,
    jobName: "a job",
    ...options,
    tasks,
    inFolders: names !== undefined,
    counters: {},
    totals: {},
    fanfoldVersion: "0.1.0",
    createdAt: "2026-01-02T03:04:05.000Z",
  };
}

export async function writeTable(...job: Parameters<typeof stagedJob>): Promise<void> {
  await publish(await stagedJob(...job));
}

export async function readTable<T>(
  input: string,
  { reader }: Reader<T>,
  where: readonly FieldCondition[] = [],
): Promise<T[]> {
  const table = tableOf({ inputs: [input], reader, where });
  const rows: T[] = [];
  for (const split of await table.splits({ splitBytes: 50_000 }))
    for await (const { records } of table.read({ where }).batches(split))
      for (const row of records) rows.push(row as T);
  return rows;
}
