/** Creates and removes folders in a worker's data folder. Symbolic links that job code may have created are never followed out of it. */
import { lstatSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { segmentFileName } from "@fanfold/dataflow";
import { type AttemptId, formatAttemptId } from "@fanfold/scheduler";
import { removeTree } from "@fanfold/stores";
import { confined, isConfined } from "@fanfold/tables";

/** The name prefix of folders that were moved to the data folder and are being deleted. */
const discardedPrefix = "discarded-";

/** The folders hold users' rows and code, and the data folder itself may be open to others, as a mounted volume is. */
export const privateFolders = { recursive: true, mode: 0o700 } as const;

export function jobDirIn(dataDir: string, jobId: string): string {
  return join(dataDir, "jobs", jobId);
}

export function workDirIn(dataDir: string, attempt: AttemptId): string {
  return join(jobDirIn(dataDir, attempt.jobId), formatAttemptId(attempt));
}

/** Returns the path of a map attempt's segment. @throws `PATH_ESCAPES` */
export function segmentIn(dataDir: string, attempt: AttemptId): string {
  return confined(dataDir, join(workDirIn(dataDir, attempt), segmentFileName));
}

/** Returns the path for a copy of another worker's segment. An earlier copy there is left alone. @throws `PATH_ESCAPES` */
export function createCopyPath(dataDir: string, attempt: AttemptId): string {
  mkdirSync(confined(dataDir, workDirIn(dataDir, attempt)), privateFolders);
  return segmentIn(dataDir, attempt);
}

/** Prepares the folder at start-up, and returns the attempts of each job that an earlier process has left. */
export function openDataFolder(dataDir: string): Map<string, Set<string>> {
  mkdirSync(join(dataDir, "jobs"), privateFolders);
  for (const dir of discardedIn(dataDir)) removeSoon(dir);
  return new Map(readdirSync(join(dataDir, "jobs")).map((jobId) => [jobId, attemptsIn(dataDir, jobId)]));
}

function attemptsIn(dataDir: string, jobId: string): Set<string> {
  try {
    const names = readdirSync(jobDirIn(dataDir, jobId));
    return new Set(names.filter((name) => name.startsWith(jobId) && /(-\d{1,15}){4}$/.test(name)));
  } catch {
    // Job code has replaced the folder with something else.
    return new Set();
  }
}

/** Creates an empty folder, replacing any existing one. @throws `PATH_ESCAPES` */
export function createEmpty(dataDir: string, dir: string): void {
  // Checking the parent is enough, because a folder that is created inside it cannot be a link.
  confined(dataDir, dirname(dir));
  // The folder almost never exists, and finding that out is cheaper than trying to remove it.
  if (mkdirSync(dir, privateFolders) !== undefined) return;
  rmSync(dir, { recursive: true, force: true });
  mkdirSync(dir, privateFolders);
}

/** Frees the name of a folder at once. If it is a symbolic link, only the link is removed. */
export function discard(dataDir: string, dir: string): void {
  if (isConfined(dataDir, dirname(dir))) moveAway(dataDir, dir);
}

/** Discards a job's work folders whose names start with `prefix`, except those in `kept`. */
export function discardWork(
  dataDir: string,
  jobId: string,
  { prefix, kept }: { readonly prefix: string; readonly kept: readonly string[] },
): void {
  const dir = jobDirIn(dataDir, jobId);
  if (!isConfined(dataDir, dir) || lstatSync(dir, { throwIfNoEntry: false })?.isDirectory() !== true) return;
  for (const name of readdirSync(dir))
    if (name.startsWith(prefix) && !kept.includes(name)) moveAway(dataDir, join(dir, name));
}

export async function removeAllJobs(dataDir: string): Promise<void> {
  const jobs = readdirSync(join(dataDir, "jobs")).map((jobId) => jobDirIn(dataDir, jobId));
  await Promise.all([...jobs, ...discardedIn(dataDir)].map(removeTree));
}

/**
 * Renames a folder and deletes it in the background. Some file systems take milliseconds to remove a
 * folder, during which no task could start, but a rename is immediate.
 */
function moveAway(dataDir: string, dir: string): void {
  const discarded = join(dataDir, discardedPrefix + basename(dir));
  try {
    renameSync(dir, discarded);
    removeSoon(discarded);
  } catch {
    rmSync(dir, { recursive: true, force: true });
  }
}

function discardedIn(dataDir: string): string[] {
  const names = readdirSync(dataDir).filter((name) => name.startsWith(discardedPrefix));
  return names.map((name) => join(dataDir, name));
}

/** Removes a folder in the background. If that fails, the worker tries again at its next start. */
export function removeSoon(dir: string): void {
  rm(dir, { recursive: true, force: true }).catch(() => undefined);
}
