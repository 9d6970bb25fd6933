/**
 * Creates folders with their missing parents, like `mkdir -p`, and reports which path is in the way if that
 * fails.
 */
import { lstatSync, mkdirSync, type Stats, statSync } from "node:fs";
import { dirname } from "node:path";
import { FanfoldError } from "@fanfold/job";
import type { DiskUse } from "@fanfold/records";
import { osCodeOf, outputError } from "@fanfold/stores";

/** Makes a folder with its missing parents. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL` */
export function makeFolders(folder: string, use: DiskUse = "output"): void {
  try {
    makeOneByOne(folder);
  } catch (error) {
    throw blockedError(folder, use) ?? outputError(folder, error, use);
  }
}

/**
 * Node's `recursive` option loops forever if the system refuses a folder with `ENOENT`, as it does in
 * `/proc`.
 */
function makeOneByOne(folder: string): void {
  if (statIfAny(folder)?.isDirectory() === true) return;
  if (dirname(folder) !== folder) makeOneByOne(dirname(folder));
  try {
    mkdirSync(folder);
  } catch (error) {
    // Another process may have just created it.
    if (statIfAny(folder)?.isDirectory() !== true) throw error;
  }
}

/** Returns the folder if it exists, or else its nearest existing ancestor. */
export function existingFolder(folder: string): string {
  const isThere = statIfAny(folder) !== undefined || dirname(folder) === folder;
  return isThere ? folder : existingFolder(dirname(folder));
}

/**
 * Returns an error if the path or one of its ancestors is a file or a broken link, so that the folder cannot
 * be created.
 */
export function blockedError(folder: string, use: DiskUse = "output"): FanfoldError | undefined {
  for (let at = folder; ; at = dirname(at)) {
    const what = obstacleAt(at);
    if (what !== undefined) {
      const message = `cannot write ${folder}: ${at === folder ? "it" : at} is ${what}`;
      return new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: at, use } });
    }
    if (statIfAny(at) !== undefined || dirname(at) === at) return undefined;
  }
}

function obstacleAt(path: string): string | undefined {
  try {
    return statSync(path).isDirectory() ? undefined : "a file, not a folder";
  } catch (error) {
    if (osCodeOf(error) === "ELOOP") return "a symbolic link that points to itself";
    return isLink(path) ? "a symbolic link whose target does not exist" : undefined;
  }
}

function isLink(path: string): boolean {
  try {
    return lstatSync(path).isSymbolicLink();
  } catch {
    return false;
  }
}

function statIfAny(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}
