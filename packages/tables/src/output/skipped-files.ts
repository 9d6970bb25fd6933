import { StringDecoder } from "node:string_decoder";
import { skippedOutputName } from "@fanfold/records";
import { filesAt } from "@fanfold/stores";
import { LoadedFiles } from "../input/loaded-files.js";
import type { PublishRequest } from "./publish-request.js";
import { publishedName } from "./published-names.js";

/** Stands for the file of a task, whose own path is an upload if the output is in a store. */
const report = { name: skippedOutputName, path: "skipped.jsonl" };

/**
 * Records the files that a committed load has skipped, so that a changed version of one is new. A run that only catches up records
 * nothing, because the other outputs may have rows of those files.
 */
export async function recordSkippedFiles({ out, jobId, tasks, basis }: PublishRequest): Promise<void> {
  const { to, ahead } = basis!.load!;
  const [files, paths] = [await filesAt(out), new Set<string>()];
  for (const task of ahead.length > 0 ? [] : tasks) {
    if (!task.outputs.some(({ name }) => name === report.name)) continue;
    const decoder = new StringDecoder();
    let rest = "";
    for await (const chunk of files.read(
      publishedName(task, report, { inFolders: false, isShared: false, tag: jobId }),
    )) {
      const lines = (rest + decoder.write(chunk)).split("\n");
      rest = lines.pop()!;
      for (const { path, isWholeFile } of lines.map((line) => JSON.parse(line)))
        if (isWholeFile) paths.add(path);
    }
  }
  if (paths.size > 0) await (await LoadedFiles.at(out)).addSkipped(to, [...paths]);
}
