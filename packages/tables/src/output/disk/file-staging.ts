/** Chooses where the files of `save("x.parquet")` are written before they are published. */
import { realpathSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { diskOf } from "@fanfold/records";
import { existingFolder } from "./made-folders.js";
import { checkCalls } from "./needed-calls.js";
import { RunFolder } from "./run-folders.js";

/**
 * Creates a hidden folder beside the files, from which a rename publishes them. Files for several disks are written
 * on the one with the most room, which may be that of `TMPDIR`. Returns `undefined` if they must go through `TMPDIR`.
 *
 * @param paths has `undefined` for each file that goes to a store
 */
export function stageBeside(paths: readonly (string | undefined)[]): RunFolder | undefined {
  let staging: RunFolder | undefined;
  try {
    const folders = paths.map(folderOf);
    const [first] = folders;
    const isOneDisk = folders.every((each) => each && first && statSync(each).dev === statSync(first).dev);
    const folder = isOneDisk ? first : roomiest([undefined, ...folders]);
    if (folder === undefined) return undefined;
    // The run commits a folder there, which needs more of a file system than a single file does.
    checkCalls(folder, ["rename folders"]);
    staging = new RunFolder(folder);
    staging.make();
    return staging;
  } catch {
    // The publication may still work, and otherwise reports the problem under the file's own name.
    staging?.removeNow();
    return undefined;
  }
}

/** Returns the nearest existing folder of a file; `undefined` in a store, and for a device or a pipe. */
function folderOf(path: string | undefined): string | undefined {
  if (path === undefined) return undefined;
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) return existingFolder(dirname(path));
  return found.isFile() ? dirname(realpathSync(path)) : undefined;
}

function roomiest(folders: readonly (string | undefined)[]): string | undefined {
  const room = (folder: string = tmpdir()): number => diskOf(folder).freeBytes ?? 0;
  return folders.reduce((best, each) => (room(each) > room(best) ? each : best));
}
