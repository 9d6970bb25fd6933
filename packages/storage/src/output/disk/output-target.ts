/** Whether a job may, and can, publish to a folder: found out before any work is done. */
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
import { FanfoldError } from "@fanfold/job";
import { manifestName } from "../../manifest.js";
import { manifestChunkBytes } from "../../manifest-text.js";
import { osCodeOf, outputError } from "../../os-error.js";
import type { Steps } from "../../steps.js";
import { foreignFiles, hasEarlierOutput, holdsOutput, insidePrefix, namedMax } from "./earlier-output.js";
import { addedEntries, isLikeOutput } from "./kept-files.js";
import { blockedError, existingFolder } from "./made-folders.js";
import { sizeIfAny } from "./moved-file.js";

export interface TargetOptions {
  /** An earlier output will be replaced when the new one is published. */
  readonly force: boolean;
}

/**
 * Refuses a folder that could not be published to. Leaves nothing behind.
 *
 * @param out absolute path of the folder to be.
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

/** Permissions alone do not tell, and full disks take folders, but no files. */
function tryToWrite(folder: string): void {
  const probe = mkdtempSync(join(folder, `${insidePrefix}check-`));
  const file = join(probe, "file");
  try {
    writeFileSync(file, "x");
  } finally {
    rmSync(file, { force: true });
    rmdirSync(probe);
  }
}

/**
 * Refuses a folder that holds something: an earlier output unless `force`, and in any case files that Fanfold did not write,
 * unless they were added to an earlier output.
 *
 * @throws `OUTPUT_EXISTS`; `OUTPUT_UNWRITABLE` for what is not a folder.
 */
export function* checkReplaceable(out: string, { force }: TargetOptions): Steps {
  if (targetStats(out) === undefined) return;
  // The refusal is certain, and a search of many files would only delay it.
  if (!force && (sizeIfAny(join(out, manifestName)) ?? 0) > manifestChunkBytes) throw outputExists(out);
  const foreign = yield* foreignFiles(out);
  if (foreign.length > 0) {
    if (!(yield* hasEarlierOutput(out))) throw holdsForeignFiles(out, foreign);
    const parts = (yield* addedEntries(out)).filter(isLikeOutput);
    if (parts.length > 0) throw holdsForeignFiles(out, parts.slice(0, namedMax));
  }
  if (!force && holdsOutput(out)) throw outputExists(out);
}

/**
 * Whether the folder is there and cannot give way to another by a rename: a mount point, a link, the current folder, or
 * one whose parent is not writable. The system itself is asked, by a rename that cannot succeed, since the place that it
 * would go to is not empty: all other reasons to refuse come before that one.
 */
export function isFixedInPlace(out: string): boolean {
  const stats = lstatSync(out, { throwIfNoEntry: false });
  if (stats === undefined) return false;
  if (stats.isSymbolicLink() || isAround(realpathSync(out), process.cwd())) return true;
  let probe: string;
  try {
    probe = mkdtempSync(join(dirname(out), `${insidePrefix}check-`));
  } catch {
    return true;
  }
  const entry = join(probe, "entry");
  try {
    mkdirSync(entry);
    renameSync(out, probe);
  } catch (error) {
    // One by one, and only if empty: nothing else may ever go.
    rmdirSync(entry);
    rmdirSync(probe);
    const osCode = osCodeOf(error);
    return osCode !== "ENOTEMPTY" && osCode !== "EEXIST";
  }
  // Against all standards. It can be renamed, but not relied upon.
  renameSync(probe, out);
  return true;
}

/** The folder at the target, links followed; undefined where there is nothing. @throws `OUTPUT_UNWRITABLE` */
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
    `${out} is a file, but the output must be a folder; to get a single file, write: fanfold run … ` +
    `--out - > ${out}`;
  throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: out } });
}

export function outputExists(out: string): FanfoldError {
  const message = `The output folder ${out} already exists. Choose another, or replace it with --force (in a program, force: true). To add to it, use --mode append or --mode replace-partitions.`;
  return new FanfoldError("OUTPUT_EXISTS", message, { details: { path: out } });
}

export function holdsForeignFiles(out: string, files: readonly string[]): FanfoldError {
  const message =
    `${out} holds files that Fanfold did not write (${files.join(", ")}). ` +
    "Choose another output folder; --force replaces earlier output only.";
  return new FanfoldError("OUTPUT_EXISTS", message, { details: { path: out, files: files.join(", ") } });
}

function isAround(folder: string, inner: string): boolean {
  const way = relative(folder, inner);
  return way !== ".." && !way.startsWith(`..${sep}`) && !isAbsolute(way);
}
