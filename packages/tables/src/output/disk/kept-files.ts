/**
 * Preserves the files that users have added to an output when that output is replaced.
 *
 * They are moved aside with the old output, and into the new one after it is published. Until then the old
 * output stays intact, so it can be restored. Code that removes a staging folder must call `returnKeptFiles`
 * first.
 */
import { lstatSync, mkdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Steps } from "@fanfold/stores";
import { entriesIn, manifestIfAny, manifestName, pendingName } from "@fanfold/stores";
import { earlierManifests, foreignEntries } from "./earlier-output.js";
import { renameIfAny } from "./raced-files.js";

/**
 * Returns the entries that users have added to an output. Empty folders are left out, because a pipeline
 * writes one for an empty output.
 */
export function* addedEntries(folder: string): Steps<string[]> {
  const isEmptyFolder = (name: string): boolean => {
    const [first] = entriesIn(join(folder, name));
    return name.endsWith("/") && first === undefined;
  };
  return (yield* foreignEntries(folder, Number.POSITIVE_INFINITY)).filter((name) => !isEmptyFolder(name));
}

/** Whether readers would mistake a file with this name for part of the new output. */
export function isLikeOutput(name: string): boolean {
  return [manifestName, pendingName].includes(name) || /-\d{5,}\.\w+$/.test(basename(name));
}

/**
 * Returns the entries that prevent replacing `folder` by `prepared`: those whose names conflict with the new
 * output or, if the folder is not an output, all that Fanfold did not write.
 */
export function* obstaclesIn(folder: string, prepared: string): Steps<string[]> {
  const added = yield* addedEntries(folder);
  if (added.length === 0 || (yield* earlierManifests(folder)).length === 0) return added;
  return added.filter((name) => isLikeOutput(name) || exists(join(prepared, withoutSlash(name))));
}

/**
 * Moves the files that users had added to the old output, now in `aside`, into the newly published one.
 * Idempotent, and several workers may do it at once.
 */
export function* returnKeptFiles(aside: string, out: string): Steps {
  if (manifestIfAny(aside) === undefined) return;
  const added = yield* addedEntries(aside);
  // Stop if the old manifest is gone: another worker has finished and is removing the old output. Without the
  // manifest, all its files would look like users' files.
  if (manifestIfAny(aside) === undefined) return;
  for (const name of added.map(withoutSlash)) {
    if (isLikeOutput(name) || exists(join(out, name))) continue;
    mkdirSync(dirname(join(out, name)), { recursive: true });
    renameIfAny(join(aside, name), join(out, name));
    yield;
  }
}

function withoutSlash(name: string): string {
  return name.replace(/\/$/, "");
}

function exists(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch {
    // One of the path's parent folders is a file.
    return true;
  }
}
