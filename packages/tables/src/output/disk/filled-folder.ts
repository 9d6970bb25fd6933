/**
 * Publishes into a folder that a rename cannot replace: a mount point, a link, or a folder whose parent is
 * not writable.
 *
 * The guarantee is weaker than that of a rename: `_SUCCESS` exists if and only if the output is complete, and
 * each file appears atomically. Until then the folder holds `_PENDING`. The old contents are moved aside
 * first, and restored if the job fails.
 *
 * Two processes may do this at once if the first is presumed dead, and an old file may have the same name as
 * a new one. So the prepared folder is renamed for each phase, and every move goes into it or out of it. A
 * process that is a phase behind then finds no folder with the expected name. A rename in progress has
 * already resolved its folders, and fails only if one is removed. So the folder that receives the old files
 * is removed before new files take their names.
 *
 * | name | phase |
 * |---|---|
 * | `publish` | the old manifest goes aside, into `.replaced` within it |
 * | `clearing` | the new `_PENDING` comes into the output folder; the old files go aside |
 * | `moving` | the old files go on to `.retired`; the new files come into the output folder; `_PENDING` becomes `_SUCCESS` |
 * | `stopped` | the job has failed during `publish`: the old manifest comes back |
 * | `undone` | the job has failed later: the new files go to `.taken` |
 * | `restoring` | the old output comes back |
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import {
  entriesToTake,
  inTurns,
  manifestHead,
  manifestIfAny,
  paced,
  pendingName,
  type Steps,
  syncFolderIfAny,
} from "@fanfold/stores";
import { settlePending } from "../pending-folder.js";
import { asideName, isShown, namedMax, retiredName } from "./earlier-output.js";
import { obstaclesIn } from "./kept-files.js";
import { checkReplaceable, holdsForeignFiles, type TargetOptions } from "./output-target.js";
import { checkOwner } from "./own-output.js";
import { makeIfParent, removeIfEmpty, renameIfAny } from "./raced-files.js";
import { isComplete, manifestNames, takenName } from "./undone-filling.js";
import { undoOthers } from "./upgrade-stagings.js";

const ownNames = [retiredName, takenName, asideName];

interface Filling extends TargetOptions {
  readonly out: string;
  /** The job's staging folder, which is inside `out`. */
  readonly staging: string;
  readonly jobId: string;
  /**
   * Whether `out` is one of the job's additional output folders, which get their `_SUCCESS` only after the
   * main folder.
   */
  readonly isFurther: boolean;
  readonly afterStep: (step: string) => void;
}

/**
 * Moves the files that were prepared in `publish` into the output. Idempotent. @throws `OUTPUT_EXISTS` for
 * files that Fanfold did not write
 */
export async function fillFolder(filling: Filling): Promise<void> {
  const { out, staging, jobId, isFurther, afterStep } = filling;
  const [publish, clearing, moving] = [
    join(staging, "publish"),
    join(staging, "clearing"),
    join(staging, "moving"),
  ];
  if (isPrepared(publish) && !existsSync(clearing) && !existsSync(moving)) {
    await inTurns(moveManifestAside(filling, publish));
    if (isPrepared(publish)) renameIfAny(publish, clearing);
  }
  if (existsSync(clearing)) {
    await inTurns(moveFilesAside(filling, clearing));
    renameIfAny(clearing, moving);
    afterStep("begin to fill");
  }
  await inTurns(retireOldFiles(moving));
  for await (const { name } of paced(entriesToTake(moving))) {
    if (ownNames.includes(name)) continue;
    // If a file is both in the output folder and still waiting to be moved, another program has written the
    // one in the output folder.
    if (existsSync(join(out, name)) && existsSync(join(moving, name))) throw holdsForeignFiles(out, [name]);
    renameIfAny(join(moving, name), join(out, name));
    afterStep(`move in ${name}`);
  }
  // If the `moving` folder is gone, another worker has either finished the job or undone it. In the second
  // case, the files that seemed to be moved already were taken back.
  if (!existsSync(moving)) return checkNotUndone(filling);
  await syncFolderIfAny(out);
  if (!isFurther) await settlePending(out, jobId);
  afterStep("fill");
}

/**
 * Returns whether the `publish` folder is complete, which its manifest shows. The folder's existence proves
 * nothing, because a delayed worker that is still preparing creates it again.
 */
function isPrepared(publish: string): boolean {
  return existsSync(join(publish, pendingName));
}

function checkNotUndone({ out, staging, jobId }: Filling): void {
  if (!existsSync(join(staging, "undone")) || isComplete(out, jobId)) return;
  const message = `the job was discarded while its output at ${out} was published`;
  throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: out } });
}

function* moveManifestAside({ out, jobId, force, owner, afterStep }: Filling, publish: string): Steps {
  try {
    yield* checkReplaceable(out, { force, owner });
  } catch (error) {
    // Ignore the error if the prepared folder is gone: another worker is ahead, and the check has found the
    // files that it moved in.
    if (isPrepared(publish)) throw error;
  }
  if (!isPrepared(publish)) return;
  yield* undoOthers(out, jobId);
  // Create the subfolders now, so that the old output can be restored even if the disk fills up.
  for (const name of ownNames) makeIfParent(join(publish, name));
  afterStep("check the folder");
  if (!isPrepared(publish)) return;
  for (const name of manifestNames) {
    if (manifestHead(out, name) !== undefined) renameIfAny(join(out, name), join(publish, asideName, name));
  }
  afterStep("move the old manifest aside");
  // Another job may have published since the check. Failing restores its manifest.
  checkOwner(out, owner, manifestIfAny(join(publish, asideName)));
}

function* moveFilesAside({ out, afterStep }: Filling, clearing: string): Steps {
  const aside = join(clearing, asideName);
  renameIfAny(join(clearing, pendingName), join(out, pendingName));
  afterStep("announce");
  for (const { name } of entriesToTake(out)) {
    if (name === pendingName || !isShown(out, name)) continue;
    renameIfAny(join(out, name), join(aside, name));
    afterStep(`move ${name} aside`);
    yield;
  }
  // If users' files conflict with the new output, fail the job. The old output is then restored.
  const foreign = yield* obstaclesIn(aside, clearing);
  if (foreign.length > 0) throw holdsForeignFiles(out, foreign.slice(0, namedMax));
}

function* retireOldFiles(moving: string): Steps {
  const [aside, retired] = [join(moving, asideName), join(moving, retiredName)];
  while (!removeIfEmpty(aside)) {
    makeIfParent(retired);
    for (const { name } of entriesToTake(aside)) {
      renameIfAny(join(aside, name), join(retired, name));
      yield;
    }
    yield;
  }
}
