/**
 * Small files in which the tasks on Spark or Hadoop report their results. They are kept with the job's output, the only place that all
 * tasks can write to: in the staging folder, or under a hidden prefix in an object store.
 */
import { mkdir, readdir, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { inParallel, isInStore, outputStoreOf } from "@fanfold/stores";
import { stagingDirOf } from "./disk/staging.js";

interface ReportFile {
  readonly name: string;
  read(): Promise<Uint8Array>;
}

export interface ReportFiles {
  /** The time to wait between two listings. */
  readonly pollMs: number;
  /** The file appears atomically. */
  write(name: string, bytes: Uint8Array): Promise<void>;
  list(prefix: string): Promise<readonly ReportFile[]>;
  /** Removes all report files. Absent if they are removed with the staging folder. */
  removeAll?(): Promise<void>;
}

const removalsAtATime = 16;

export function reportFilesOf(out: string, jobId: string): Promise<ReportFiles> {
  // Publication ignores names that begin with `.fanfold-`.
  return isInStore(out)
    ? inStore(`${out.replace(/\/$/, "")}/.fanfold-${jobId}-reports`)
    : inFolder(join(stagingDirOf(out, jobId), "reports"));
}

async function inFolder(folder: string): Promise<ReportFiles> {
  // Do not create parent folders: a task that cannot see the staging folder must fail before it does any
  // work.
  await mkdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EEXIST") throw error;
  });
  return {
    pollMs: 250,
    write: async (name, bytes) => {
      await writeFile(join(folder, `${name}.part`), bytes);
      await rename(join(folder, `${name}.part`), join(folder, name));
    },
    list: async (prefix) =>
      (await readdir(folder))
        .filter((name) => name.startsWith(prefix) && !name.endsWith(".part"))
        .map((name) => ({ name, read: () => readFile(join(folder, name)) })),
  };
}

async function inStore(location: string): Promise<ReportFiles> {
  const { store, key: folder } = await outputStoreOf(location);
  const list = async (prefix: string): Promise<readonly ReportFile[]> => {
    const files: ReportFile[] = [];
    for await (const page of store.list(`${folder}/${prefix}`))
      for (const { key, bytes: end, version } of page)
        files.push({ name: key, read: () => store.read(key, { start: 0, end, version }) });
    return files;
  };
  return {
    // Poll less often than on a disk, because a store charges for each listing.
    pollMs: 1_000,
    write: (name, bytes) => store.write(`${folder}/${name}`, bytes),
    list,
    removeAll: async () => {
      await inParallel(await list(""), removalsAtATime, ({ name }) => store.remove(name));
    },
  };
}
