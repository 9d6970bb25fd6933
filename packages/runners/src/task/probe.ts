/** Finds out, before the first task, whether this machine can use the job's input and output. Loads no user code and reads no data. */
import { access, constants } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname } from "node:path";
import { isInStore, prepareDestination, stagingDirOf, storeOf } from "@fanfold/storage";
import type { EngineJob } from "../job-folder.js";
import { ReportBox } from "../report-box.js";
import { useStoresOf } from "./run-program.js";

/** The maximum number of folders to check. A table may have one for each hour of ten years. */
const foldersMax = 100;

/** Returns why the job cannot run on this machine, if it cannot. */
export async function probe(job: EngineJob): Promise<string | undefined> {
  useStoresOf(job);
  for (const path of sampledFiles(job)) {
    try {
      await checkReadable(path);
    } catch (error) {
      return problemWith("read the input", path, error);
    }
  }
  for (const { out } of job.folders ?? []) {
    try {
      if (isInStore(out)) await prepareDestination(out, job.jobId);
      // Between two folders on disks, the client moves the files.
      else if (isInStore(job.out)) await access(stagingDirOf(out, job.jobId), constants.W_OK);
    } catch (error) {
      return problemWith("write the output", out, error);
    }
  }
  try {
    await (await ReportBox.open(job)).checkWritable();
    return undefined;
  } catch (error) {
    return problemWith("write the output", job.out, error);
  }
}

/** One file per folder. */
function sampledFiles({ splits }: EngineJob): readonly string[] {
  const byFolder = new Map(splits.flatMap(({ ranges }) => ranges.map(({ path }) => [dirname(path), path])));
  const step = Math.ceil(byFolder.size / foldersMax);
  return [...byFolder.values()].filter((_, index) => index % step === 0);
}

async function checkReadable(path: string): Promise<void> {
  if (!isInStore(path)) return access(path, constants.R_OK);
  const { store, key } = await storeOf(path);
  if ((await store.find(key)) === undefined) throw new Error("there is no such file");
}

function problemWith(action: string, path: string, error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  const problem = `The host ${hostname()} cannot ${action} ${path}`;
  if (isInStore(path)) return `${problem}: ${message}\nEach machine needs its own access to this store.`;
  if (code === "EACCES")
    return `${problem}: permission denied. Give access to the user that runs tasks there (uid ${process.getuid?.()}).`;
  const reason = code === "ENOENT" ? "the path does not exist there" : message;
  return `${problem}: ${reason}. Mount the folder at the same path on every machine, or use an hdfs:// or s3:// path.`;
}
