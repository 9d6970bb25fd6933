/** Checks, before any work is done, whether a job can publish to a folder. */
import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  renameSync,
  rmdirSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, isAbsolute, join, relative, sep } from "node:path";
import { FanfoldError, isInScript, withFlags } from "@fanfold/job";
import type { Steps } from "@fanfold/stores";
import { manifestChunkBytes, manifestName, osCodeOf, outputError } from "@fanfold/stores";
import { earlierManifests, foreignFiles, holdsOutput, namedMax, probePrefix } from "./earlier-output.js";
import { addedEntries, isLikeOutput } from "./kept-files.js";
import { blockedError, existingFolder } from "./made-folders.js";
import { sizeIfAny } from "./moved-file.js";
import { checkOwner } from "./own-output.js";

export interface TargetOptions {
  /** Whether an earlier output may be replaced when the new one is published. */
  readonly force: boolean;
  /** Limits `force` to an output whose rows are all from one run of the job with this name. */
  readonly owner?: string | undefined;
}

/**
 * Fails if the job could not publish to the folder. Leaves no files behind.
 *
 * @param out the absolute path of the output folder
 * @throws `OUTPUT_EXISTS`, `OUTPUT_UNWRITABLE`, `DISK_FULL`.
 */
export function* checkTarget(out: string, options: TargetOptions): Steps {
  yield* checkReplaceable(out, options);
  const folder = existingFolder(out);
  try {
    tryToWrite(folder);
  } catch (error) {
    throw outputError(folder, error);
  }
}

/**
 * Tests whether a folder is writable by writing a real file. Permissions alone prove nothing, and a full disk
 * still accepts new folders.
 */
function tryToWrite(folder: string): void {
  const probe = mkdtempSync(join(folder, probePrefix));
  const file = join(probe, "file");
  try {
    writeFileSync(file, "x");
  } finally {
    rmSync(file, { force: true });
    rmdirSync(probe);
  }
}

/**
 * Fails if the folder holds an earlier output and `force` is not set. Files that Fanfold did not write are
 * always refused, unless they were added to an earlier output.
 *
 * @throws `OUTPUT_EXISTS`; `OUTPUT_UNWRITABLE` if the path is not a folder
 */
export function* checkReplaceable(out: string, { force, owner }: TargetOptions): Steps {
  if (targetStats(out) === undefined) return;
  if (owner !== undefined)
    for (const manifest of yield* earlierManifests(out)) checkOwner(out, owner, manifest);
  // Without `force`, a large manifest already shows that the output exists. Fail at once, because searching
  // its many files would only delay the error.
  if (!force && (sizeIfAny(join(out, manifestName)) ?? 0) > manifestChunkBytes) throw outputExists(out);
  const foreign = yield* foreignFiles(out);
  if (foreign.length > 0) {
    if ((yield* earlierManifests(out)).length === 0) throw holdsForeignFiles(out, foreign);
    const parts = (yield* addedEntries(out)).filter(isLikeOutput);
    if (parts.length > 0) throw holdsForeignFiles(out, parts.slice(0, namedMax));
  }
  if (!force && holdsOutput(out)) throw outputExists(out);
}

/**
 * Whether the folder exists and a rename cannot replace it: a mount point, a link, the current folder, or a
 * folder whose parent is not writable. The test is a rename onto a folder that is not empty. That always
 * fails, but the system reports every other reason first.
 */
export function isFixedInPlace(out: string): boolean {
  const stats = lstatSync(out, { throwIfNoEntry: false });
  if (stats === undefined) return false;
  if (stats.isSymbolicLink() || isAround(realpathSync(out), process.cwd())) return true;
  let probe: string;
  try {
    probe = mkdtempSync(join(dirname(out), probePrefix));
  } catch {
    return true;
  }
  const entry = join(probe, "entry");
  try {
    mkdirSync(entry);
    renameSync(out, probe);
  } catch (error) {
    // Remove the probe folders non-recursively, so that no user file can ever be deleted here.
    rmdirSync(entry);
    rmdirSync(probe);
    const osCode = osCodeOf(error);
    return osCode !== "ENOTEMPTY" && osCode !== "EEXIST";
  }
  // The rename succeeded, which violates POSIX. Undo it, and do not rely on renames on this file system.
  renameSync(probe, out);
  return true;
}

/**
 * Returns the stats of the output folder, following links; undefined if it does not exist. @throws
 * `OUTPUT_UNWRITABLE`
 */
export function targetStats(out: string): Stats | undefined {
  try {
    const stats = statSync(out);
    if (stats.isDirectory()) return stats;
  } catch (error) {
    const blocked = blockedError(out);
    if (blocked !== undefined) throw blocked;
    if (osCodeOf(error) === "ENOENT") return undefined;
    throw outputError(out, error);
  }
  const message =
    `${out} is a file, but the output must be a folder; to get a single file, ` +
    (isInScript()
      ? "give save() a path with an extension such as .csv"
      : `write: fanfold run … --out - > ${out}`);
  throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: out } });
}

export function outputExists(out: string): FanfoldError {
  const message = withFlags`The output folder ${out} already exists. Choose another, or replace it with --force (in a program, force: true). To add to it, use --mode append or --mode replace-partitions.`;
  return new FanfoldError("OUTPUT_EXISTS", message, { details: { path: out } });
}

export function holdsForeignFiles(out: string, files: readonly string[]): FanfoldError {
  const message =
    `${out} holds files that Fanfold did not write (${files.join(", ")}). ` +
    withFlags`Choose another output folder; --force replaces earlier output only.`;
  return new FanfoldError("OUTPUT_EXISTS", message, { details: { path: out, files: files.join(", ") } });
}

function isAround(folder: string, inner: string): boolean {
  const way = relative(folder, inner);
  return way !== ".." && !way.startsWith(`..${sep}`) && !isAbsolute(way);
}
