/**
 * Keeps the files that somebody has added to an output when that output is replaced.
 *
 * They go aside with the old output, and move into the new one when that is published. Until then the old output stays whole, so
 * it can be put back. Whoever removes a staging folder calls `returnKeptFiles` first.
 */
import { lstatSync, mkdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { entriesIn } from "../../folder-entries.js";
import { manifestIfAny, manifestName, pendingName } from "../../manifest.js";
import type { Steps } from "../../steps.js";
import { foreignEntries, hasEarlierOutput } from "./earlier-output.js";
import { renameIfAny } from "./raced-files.js";

/** Returns the added entries of an output. Empty folders are left out: a pipeline's empty output is one. */
export function* addedEntries(folder: string): Steps<string[]> {
  const isEmptyFolder = (name: string): boolean => {
    const [first] = entriesIn(join(folder, name));
    return name.endsWith("/") && first === undefined;
  };
  return (yield* foreignEntries(folder, Number.POSITIVE_INFINITY)).filter((name) => !isEmptyFolder(name));
}

/** Readers would take a file with the name of a part for one of the new output. */
export function isLikeOutput(name: string): boolean {
  return [manifestName, pendingName].includes(name) || /-\d{5,}\.\w+$/.test(basename(name));
}

/**
 * Returns the entries of `folder` that forbid replacing it by the `prepared` one: those that the new output needs the name of, and
 * all foreign ones if the folder is not an output.
 */
export function* obstaclesIn(folder: string, prepared: string): Steps<string[]> {
  const added = yield* addedEntries(folder);
  if (added.length === 0 || !(yield* hasEarlierOutput(folder))) return added;
  return added.filter((name) => isLikeOutput(name) || exists(join(prepared, withoutSlash(name))));
}

/** Moves the added entries of the old output in `aside` into the published one. Idempotent, and several workers may do it at once. */
export function* returnKeptFiles(aside: string, out: string): Steps {
  if (manifestIfAny(aside) === undefined) return;
  const added = yield* addedEntries(aside);
  // Another worker has done this and is removing the old output. Without its manifest, all of that would seem added.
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
    // A file is in the place of one of its folders.
    return true;
  }
}
