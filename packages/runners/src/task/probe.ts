/** Finds out, before the first task, whether this machine can use the job's input and output. Loads no user code and reads no data. */
import { dirname } from "node:path";
import { accessProblem, checkReadable } from "@fanfold/stores";
import { checkDeliverable } from "@fanfold/tables";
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
      return accessProblem("read the input", path, error);
    }
  }
  for (const { out } of job.folders ?? []) {
    try {
      await checkDeliverable(job, out);
    } catch (error) {
      return accessProblem("write the output", out, error);
    }
  }
  try {
    await (await ReportBox.open(job)).checkWritable();
    return undefined;
  } catch (error) {
    return accessProblem("write the output", job.out, error);
  }
}

/** Returns one input file per folder. */
function sampledFiles({ splits }: EngineJob): readonly string[] {
  const byFolder = new Map(splits.flatMap(({ ranges }) => ranges.map(({ path }) => [dirname(path), path])));
  const step = Math.ceil(byFolder.size / foldersMax);
  return [...byFolder.values()].filter((_, index) => index % step === 0);
}
