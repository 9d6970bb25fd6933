/**
 * The staging folder, in which a job's output is prepared.
 *
 * Everything that the job writes stays there until it commits. The folder is a sibling of the output folder,
 * and so on the same file system, where one rename can publish it. If a rename cannot replace the output
 * folder, the staging folder is inside it. Each attempt writes to its own subfolder, so an attempt that keeps
 * running after the staging folder is removed has nowhere to write.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { FanfoldError, isPortableName } from "@fanfold/job";
import {
  atOnce,
  closeLike,
  entriesIn,
  garbageRemoval,
  isInStore,
  outputError,
  type Steps,
  treeRemoval,
} from "@fanfold/stores";
import { discardedSuffix, insidePrefix, lockName, probePrefix } from "./earlier-output.js";
import { returnKeptFiles } from "./kept-files.js";
import { makeFolders } from "./made-folders.js";
import { isFixedInPlace, targetStats } from "./output-target.js";
import { removeIfEmpty, renameIfAny } from "./raced-files.js";
import { closeGates } from "./replaced-output.js";
import { removeIfStale } from "./stale-probes.js";
import { undoFilling } from "./undone-filling.js";

/**
 * Longer output names are hashed in the name of the staging folder, because file names are limited to 255
 * bytes.
 */
const spelledNameMax = 100;

/**
 * Returns a job's staging folder: `.<name>.fanfold-<job id>` next to the output, or `.fanfold-<job id>`
 * inside it.
 */
export function stagingDirOf(out: string, jobId: string): string {
  if (!isPortableName(jobId))
    throw new FanfoldError("MESSAGE_INVALID", `not a job id: ${JSON.stringify(jobId)}`);
  const inside = join(out, `${insidePrefix}${jobId}`);
  if (existsSync(inside)) return inside;
  return join(dirname(out), besidePrefix(out) + jobId);
}

/** Returns the staging folder that attempts write to; undefined if they write to their own disk, and deliver their files afterwards. */
export function sharedStagingOf(out: string | null, jobId: string): string | undefined {
  return out === null || isInStore(out) ? undefined : stagingDirOf(out, jobId);
}

function besidePrefix(out: string): string {
  const name = basename(out);
  const isShort = Buffer.byteLength(name) <= spelledNameMax;
  return `.${isShort ? name : createHash("sha256").update(name).digest("hex").slice(0, 32)}.fanfold-`;
}

/** Returns the jobs that have a staging folder for `out`, and removes stale probes and partly removed folders. */
export function* stagedJobsOf(out: string): Steps<string[]> {
  const jobs: string[] = [];
  for (const [folder, prefix] of [
    [out, insidePrefix],
    [dirname(out), besidePrefix(out)],
  ] as const) {
    for (const { name } of entriesIn(folder)) {
      yield;
      if (name.startsWith(probePrefix)) removeIfStale(join(folder, name));
      if (!name.startsWith(prefix) || name === lockName || name.startsWith(probePrefix)) continue;
      if (name.endsWith(discardedSuffix)) yield* garbageRemoval(join(folder, name));
      else jobs.push(name.slice(prefix.length));
    }
  }
  return jobs.filter(isPortableName);
}

/** Whether the staging folder is inside the output folder, which is then filled file by file. */
export function isInside(out: string, staging: string): boolean {
  return dirname(staging) === out;
}

/**
 * Creates the staging folder and the missing parents of the output folder, and returns the staging folder.
 * Idempotent.
 *
 * @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`.
 */
export function prepareStaging(out: string, jobId: string): string {
  const known = stagingDirOf(out, jobId);
  const isInPlace = !existsSync(known) && isFixedInPlace(out);
  const staging = isInPlace ? join(out, `${insidePrefix}${jobId}`) : known;
  makeFolders(staging);
  // Look the output up now, so that a name which is too long, or has characters that the file system refuses,
  // fails before the job runs.
  targetStats(out);
  try {
    closeLike(out, staging);
  } catch (error) {
    throw outputError(staging, error);
  }
  makeFolders(join(staging, "attempts"));
  return staging;
}

export function attemptOutputDir(staging: string, stage: number, task: number, attempt: number): string {
  return join(staging, "attempts", `${stage}-${task}-${attempt}`);
}

/**
 * Creates an empty folder for one attempt's output files, and returns it.
 *
 * @throws `OUTPUT_UNWRITABLE`, also if the staging folder is gone because the job has ended; `DISK_FULL`
 */
export function prepareAttemptOutputDir(
  staging: string,
  stage: number,
  task: number,
  attempt: number,
): string {
  const folder = attemptOutputDir(staging, stage, task, attempt);
  try {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
    return folder;
  } catch (error) {
    throw outputError(folder, error);
  }
}

/**
 * Synchronously removes everything that a failed or cancelled job has prepared on a disk, and restores an
 * output that was moved aside. Idempotent.
 *
 * @throws `OUTPUT_UNWRITABLE`
 */
export function discardStaging(out: string, jobId: string): void {
  // Skip outputs in a store, because an exiting process has no time for requests. Unfinished uploads are
  // invisible, and docs/stores.md says how to expire them.
  if (!isInStore(out)) atOnce(stagingRemoval(out, jobId));
}

/** The steps of `discardStaging`. */
export function* stagingRemoval(out: string, jobId: string): Steps {
  const staging = stagingDirOf(out, jobId);
  try {
    yield* restoreOutput(out, staging, jobId);
    // An update keeps its lock until its files are removed too.
    const isUndone = existsSync(staging) && !existsSync(join(staging, "update"));
    takeAway(staging, staging + discardedSuffix);
    if (isUndone && existsSync(join(out, lockName))) removeLock(out, jobId);
    // Compute the path inside the output too, because `stagingDirOf` no longer finds a staging folder there
    // once it has been renamed.
    const inside = join(out, `${insidePrefix}${jobId}`);
    if (existsSync(staging)) yield* treeRemoval(staging);
    for (const folder of [staging + discardedSuffix, inside + discardedSuffix])
      if (existsSync(folder)) yield* garbageRemoval(folder);
  } catch (error) {
    throw outputError(staging, error);
  }
}

export function removeLock(out: string, jobId: string): void {
  rmSync(join(out, lockName, jobId), { force: true });
  removeIfEmpty(join(out, lockName));
}

/**
 * Puts back an output that another job has moved aside and not replaced yet, so that `jobId` does not take the table for empty. It has
 * that job's lock in it. If that job is alive, it starts over.
 */
export function* restoreMovedOutput(out: string, jobId: string): Steps {
  for (const other of yield* stagedJobsOf(out)) {
    const staging = stagingDirOf(out, other);
    const moved =
      other !== jobId && existsSync(join(staging, "publish")) ? closeGates(staging).at(-1) : undefined;
    if (moved !== undefined) takeAway(moved, out);
  }
}

/** Renames a folder, so that workers that use it by name can no longer write to it. */
export function takeAway(folder: string, to: string): void {
  try {
    renameSync(folder, to);
  } catch {
    // Ignore the error: the folder is already gone, or the disk is too full for a new name. The caller then
    // removes it under its old name.
  }
}

function* restoreOutput(out: string, staging: string, jobId: string): Steps {
  // Rename the prepared folder first, so that no worker can start a commit during the removal.
  takeAway(join(staging, "publish"), join(staging, "stopped"));
  if (isInside(out, staging)) yield* undoFilling(out, staging, jobId);
  else {
    for (const replaced of closeGates(staging).reverse()) {
      if (targetStats(out) === undefined) renameIfAny(replaced, out);
      else yield* returnKeptFiles(replaced, out);
    }
  }
}
