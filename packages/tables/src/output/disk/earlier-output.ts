/**
 * Determines which files in an output folder Fanfold wrote: those that its manifests list. Only these may be
 * replaced, because the rest belongs to the user (see `kept-files.ts`).
 *
 * Manifests are read before the folder is listed, because a publication moves files only after the manifest
 * that lists them.
 */
import { type Dirent, lstatSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Steps } from "@fanfold/stores";
import {
  entriesIn,
  type ManifestHead,
  manifestIfAny,
  manifestName,
  manifestParts,
  namesOf,
  pendingName,
} from "@fanfold/stores";
import { unlistedEntries } from "./unlisted-entries.js";

/** The maximum number of files that an error message names. */
export const namedMax = 3;
/** The prefix of the folders that jobs keep inside an output folder while they fill it. */
export const insidePrefix = ".fanfold-";
/** The name of the lock that a job holds while it changes the output in place; see `output-lock.ts`. */
export const lockName: string = `${insidePrefix}lock`;
/** The prefix of the folders in which a job tries out the file system. A kill can leave one behind. */
export const probePrefix: string = `${insidePrefix}check-`;
/** The suffix of a staging folder that is being removed. */
export const discardedSuffix = ".discarded";
/** The names that the prepared folder has in each phase of filling an output; see `filled-folder.ts`. */
export const fillingPhases = ["publish", "clearing", "moving", "stopped", "undone", "restoring"] as const;
/** The subfolder of the prepared folder into which the old output is moved first. */
export const asideName = ".replaced";
/** The subfolder to which the old output moves on, just before the new files enter the output folder. */
export const retiredName = ".retired";
/** Files that file managers and network file systems leave in folders. They may be deleted. */
const litter = /^(\.DS_Store|Thumbs\.db|desktop\.ini|\.(nfs|fuse_hidden)[0-9a-f]+)$/;

/** Whether an entry counts as content of the folder, unlike Fanfold's staging and the system's files. */
export function isShown(out: string, name: string): boolean {
  if (name.startsWith(insidePrefix) || litter.test(name)) return false;
  // Ignore `lost+found` in the root of a file system, because many file systems create it there.
  return name !== "lost+found" || !isFileSystemRoot(out);
}

export function holdsOutput(out: string): boolean {
  const [first] = shownEntries(out);
  return first !== undefined;
}

function* shownEntries(out: string): Generator<Dirent> {
  for (const entry of entriesIn(out)) if (isShown(out, entry.name)) yield entry;
}

/** Returns the manifest of the folder's output, and those that a job which fills the folder has moved aside. */
export function* earlierManifests(out: string): Steps<ManifestHead[]> {
  const asides = (yield* phasesInside(out)).flatMap((folder) => [
    join(folder, asideName),
    join(folder, retiredName),
  ]);
  return [out, ...asides].flatMap((folder) => manifestIfAny(folder) ?? []);
}

function* phasesInside(out: string): Steps<string[]> {
  return (yield* stagingInside(out)).flatMap((name) => fillingPhases.map((phase) => join(out, name, phase)));
}

/** Returns the relative paths of a few files in the folder that Fanfold did not write. */
export function* foreignFiles(out: string): Steps<string[]> {
  const entries = yield* foreignEntries(out, namedMax);
  return entries.map((name) => (name.endsWith("/") ? exampleIn(out, name.slice(0, -1)) : name));
}

/**
 * Returns at most `enough` entries that Fanfold did not write. A folder ends in a slash, and represents all
 * its contents.
 */
export function* foreignEntries(out: string, enough: number): Steps<string[]> {
  const phases = yield* phasesInside(out);
  const listed = writtenNames([
    out,
    ...phases.flatMap((folder) => [folder, join(folder, asideName), join(folder, retiredName)]),
  ]);
  const found: string[] = [];
  for (const name of unlistedEntries({ folder: out, listed, entriesOf: shownEntries, enough })) {
    if (name !== undefined) found.push(name);
    if (found.length === enough) break;
    yield;
  }
  return found;
}

/** Returns the names of the folders that jobs keep in `out` while they fill it. */
export function* stagingInside(out: string): Steps<string[]> {
  const names: string[] = [];
  for (const { name } of entriesIn(out)) {
    if (name.startsWith(insidePrefix)) names.push(name);
    yield;
  }
  return names;
}

/**
 * Yields the files that the manifests in these folders list. All manifests are opened first, because another
 * worker may move them.
 */
function* writtenNames(folders: readonly string[]): Generator<string> {
  const manifests = folders.flatMap((folder) =>
    [manifestName, pendingName].map((name) => namesIfAny(join(folder, name))),
  );
  try {
    yield* manifests.flatMap((names) => names.next().value ?? []);
    for (const names of manifests) yield* names;
  } finally {
    for (const names of manifests) names.return(undefined);
  }
}

function* namesIfAny(manifest: string): Generator<string, undefined> {
  try {
    for (const part of manifestParts(manifest)) yield* [...namesOf([part]), ...(part.replaces ?? [])];
    yield* [manifestName, pendingName];
  } catch {
    // Skip a missing or damaged manifest. A damaged one then counts as a file that Fanfold did not write.
  }
}

/** Returns the first file found below a folder, or the empty subfolder at which the search ends. */
function exampleIn(out: string, folder: string): string {
  const [first] = entriesIn(join(out, folder));
  if (first === undefined) return `${folder}/`;
  const name = `${folder}/${first.name}`;
  return first.isDirectory() ? exampleIn(out, name) : name;
}

function isFileSystemRoot(folder: string): boolean {
  return lstatSync(folder).dev !== lstatSync(dirname(folder)).dev;
}
