/**
 * The folder in which a job's output is prepared.
 *
 * Until the job is decided, everything it writes lies there. It is a sibling of the output folder, and so on the same
 * file system: one rename publishes it. Where the output folder cannot be replaced by a rename, staging lies inside of it.
 * Attempts write to folders of their own there; a zombie that goes on after the staging folder is gone finds no folder
 * to write to.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { FanfoldError, isPortableName } from "@fanfold/job";
import { entriesIn } from "../../folder-entries.js";
import { outputError } from "../../os-error.js";
import { treeRemoval } from "../../removed-tree.js";
import { atOnce, type Steps } from "../../steps.js";
import { isInStore } from "../../stores/object-place.js";
import { discardedSuffix, insidePrefix } from "./earlier-output.js";
import { undoFilling } from "./filled-folder.js";
import { returnKeptFiles } from "./kept-files.js";
import { makeFolders } from "./made-folders.js";
import { isFixedInPlace, targetStats } from "./output-target.js";
import { renameIfAny } from "./raced-files.js";
import { closeGates } from "./replaced-output.js";

/** Longest name of a target that is spelled out in the name of its staging folder; names end at 255 bytes. */
const spelledNameMax = 100;

/** The staging folder of a job: `.<name>.fanfold-<job id>` beside its target, or `.fanfold-<job id>` inside. */
export function stagingDirOf(out: string, jobId: string): string {
  if (!isPortableName(jobId))
    throw new FanfoldError("MESSAGE_INVALID", `not a job id: ${JSON.stringify(jobId)}`);
  const inside = join(out, `${insidePrefix}${jobId}`);
  if (existsSync(inside)) return inside;
  return join(dirname(out), besidePrefix(out) + jobId);
}

function besidePrefix(out: string): string {
  const name = basename(out);
  const isShort = Buffer.byteLength(name) <= spelledNameMax;
  return `.${isShort ? name : createHash("sha256").update(name).digest("hex").slice(0, 32)}.fanfold-`;
}

/** Returns the jobs that have a staging folder for `out`, and removes the folders that were only partly removed. */
export function* stagedJobsOf(out: string): Steps<string[]> {
  const jobs: string[] = [];
  for (const [folder, prefix] of [
    [out, insidePrefix],
    [dirname(out), besidePrefix(out)],
  ] as const) {
    for (const { name } of entriesIn(folder)) {
      yield;
      if (!name.startsWith(prefix)) continue;
      if (name.endsWith(discardedSuffix)) yield* treeRemoval(join(folder, name));
      else jobs.push(name.slice(prefix.length));
    }
  }
  return jobs.filter(isPortableName);
}

/** Whether the staging folder lies in the output folder, which is then filled file by file. */
export function isInside(out: string, staging: string): boolean {
  return dirname(staging) === out;
}

/**
 * Makes the staging folder if it is not there, with the missing parents of the output folder, and returns it.
 *
 * @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`.
 */
export function prepareStaging(out: string, jobId: string): string {
  const known = stagingDirOf(out, jobId);
  const isInPlace = !existsSync(known) && isFixedInPlace(out);
  const staging = isInPlace ? join(out, `${insidePrefix}${jobId}`) : known;
  makeFolders(join(staging, "attempts"));
  // The name itself may be too long, or have letters that the file system does not take: found out now, not at the end.
  targetStats(out);
  return staging;
}

/** The folder of one attempt's output files. */
export function attemptOutputDir(staging: string, stage: number, task: number, attempt: number): string {
  return join(staging, "attempts", `${stage}-${task}-${attempt}`);
}

/**
 * Makes the folder of one attempt's output files, empty, and returns it.
 *
 * @throws `OUTPUT_UNWRITABLE`, also when the staging folder is gone since the job has ended; `DISK_FULL`.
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
 * Removes all that a failed or cancelled job has prepared; idempotent. An output that was moved aside to be replaced is
 * put back.
 *
 * @throws `OUTPUT_UNWRITABLE`
 */
export function discardStaging(out: string, jobId: string): void {
  // An exiting process has no time for requests to a store. Unfinished uploads are invisible, and docs/s3.md says how to expire them.
  if (!isInStore(out)) atOnce(stagingRemoval(out, jobId));
}

/** The steps of `discardStaging`. */
export function* stagingRemoval(out: string, jobId: string): Steps {
  const staging = stagingDirOf(out, jobId);
  try {
    yield* restoreOutput(out, staging, jobId);
    takeAway(staging, staging + discardedSuffix);
    // Once it is renamed, a folder inside the output is not the one that `stagingDirOf` returns.
    const inside = join(out, `${insidePrefix}${jobId}`);
    for (const folder of [staging, staging + discardedSuffix, inside + discardedSuffix])
      if (existsSync(folder)) yield* treeRemoval(folder);
  } catch (error) {
    throw outputError(staging, error);
  }
}

/** Stops those who use a folder by its name. */
export function takeAway(folder: string, to: string): void {
  try {
    renameSync(folder, to);
  } catch {
    // It is gone already, or the disk is too full for a new name. Then it is removed where it is.
  }
}

function* restoreOutput(out: string, staging: string, jobId: string): Steps {
  // First, so that no worker begins to commit behind this one.
  takeAway(join(staging, "publish"), join(staging, "stopped"));
  if (isInside(out, staging)) yield* undoFilling(out, staging, jobId);
  else {
    const [replaced] = closeGates(staging);
    if (replaced === undefined) return;
    if (targetStats(out) === undefined) renameIfAny(replaced, out);
    else yield* returnKeptFiles(replaced, out);
  }
}
