/**
 * Output files that stay on the worker that wrote them until the client has read them through the leader.
 * They are named by their SHA-256, so the client needs only the job's list of files.
 */
import { mkdirSync } from "node:fs";
import { basename, join } from "node:path";
import { isFileList } from "@fanfold/formats";
import { FanfoldError } from "@fanfold/job";
import { twinOf } from "@fanfold/records";
import { outputError } from "@fanfold/stores";
import type { PublishRequest, WinningFile } from "../publish-request.js";
import { publishedName, recordsFileOf, winnersOf } from "../published-names.js";
import { moveFile } from "./moved-file.js";

/**
 * The prefix that marks a file kept on its worker, both in a task's result and in the job's list of files.
 */
export const heldPrefix = "held:";

export function isHeld({ path }: Pick<WinningFile, "path">): boolean {
  return path.startsWith(heldPrefix);
}

/**
 * Moves an attempt's files to `dir`: all of them, or only the twins (the typed copies for `collect`). @throws
 * `OUTPUT_UNWRITABLE`, `DISK_FULL`, `USAGE`
 */
export async function holdFiles<F extends WinningFile>(
  outputs: readonly F[],
  dir: string,
  which: "twins" | "all",
): Promise<F[]> {
  const all: F[] = [];
  for (const file of outputs) {
    const isWanted = which === "all" || twinOf(file) !== undefined;
    if (isWanted && isFileList(file)) {
      const message = "The output consists of named files, so it needs an output folder.";
      throw new FanfoldError("USAGE", message, { details: { retry: "never" } });
    }
    try {
      if (isWanted) mkdirSync(dir, { recursive: true, mode: 0o700 });
      const to = join(dir, file.sha256);
      if (isWanted) await moveFile({ from: file.path, to, bytes: file.bytes }, `${to}.${process.pid}`);
    } catch (error) {
      throw outputError(dir, error, "temporary files");
    }
    all.push(isWanted ? { ...file, path: heldPrefix + basename(file.path) } : file);
  }
  return all;
}

/**
 * Lists the held files of the winning attempts, in row order. The pieces of one partition have the same name.
 */
export async function heldFilesOf({
  tasks: given,
  inFolders = false,
}: Pick<PublishRequest, "tasks" | "inFolders">): Promise<Omit<WinningFile, "path">[]> {
  const tasks = given.map((task) => ({ ...task, outputs: task.outputs.filter(isHeld) }));
  const listed: Omit<WinningFile, "path">[] = [];
  const add = (name: string | undefined, { bytes, records, sha256 }: WinningFile): void => {
    if (name !== undefined) listed.push({ name: heldPrefix + name, bytes, records, sha256 });
  };
  for await (const { task, winner } of winnersOf({ tasks }, async function* () {}))
    add(publishedName(task, winner, { inFolders, isShared: false }), winner);
  for (const { outputs, index } of tasks) for (const file of outputs) add(recordsFileOf(file, index), file);
  return listed;
}
