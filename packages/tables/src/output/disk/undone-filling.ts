/** Undoes the filling of a folder (`filled-folder.ts`), at whichever phase it has stopped. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  entriesToTake,
  garbageRemoval,
  manifestHead,
  manifestName,
  manifestParts,
  namesOf,
  osCodeOf,
  pendingName,
  type Steps,
} from "@fanfold/stores";
import { asideName, fillingPhases, retiredName } from "./earlier-output.js";
import { removeGates } from "./gates.js";
import { returnKeptFiles } from "./kept-files.js";
import { makeIfParent, renameIfAny } from "./raced-files.js";

export const takenName = ".taken";
export const manifestNames: readonly string[] = [manifestName, pendingName];

/** Returns the location of the old output after the folder has been filled. */
export function retiredFolderOf(staging: string): string {
  return join(staging, "moving", retiredName);
}

export function hasBegun(staging: string): boolean {
  return fillingPhases.some((phase) =>
    existsSync(
      phase === "publish" || phase === "stopped" ? join(staging, phase, asideName) : join(staging, phase),
    ),
  );
}

/**
 * Removes the files that a failed job has moved in, and restores the old output. If the new output is already
 * complete, it only moves back the files that users had added to the old one. Idempotent, and all workers may
 * run it at once.
 */
export function* undoFilling(out: string, staging: string, jobId: string): Steps {
  const [undone, restoring] = [join(staging, "undone"), join(staging, "restoring")];
  if (isComplete(out, jobId)) {
    if (existsSync(join(staging, "moving")) && manifestHead(out, pendingName)?.jobId === jobId)
      renameIfAny(join(out, pendingName), join(staging, pendingName));
    return yield* returnKeptFiles(retiredFolderOf(staging), out);
  }
  if (!hasBegun(staging)) return;
  // Rename `publish` to a name that no later phase uses, because a delayed worker that is still preparing may
  // create `publish` again next to the folder of a later phase.
  const stopped = join(staging, "stopped");
  if (!existsSync(stopped)) renameIfAny(join(staging, "publish"), stopped);
  yield* restoreOldFiles(out, stopped);
  if (!existsSync(restoring)) {
    // Try the latest phase first and then go forward, because a worker that fills the folder may advance
    // meanwhile.
    for (const phase of ["moving", "clearing", "moving"])
      if (existsSync(undone) || renameIfAny(join(staging, phase), undone)) break;
    if (manifestHead(out, pendingName)?.jobId === jobId)
      renameIfAny(join(out, pendingName), join(undone, pendingName));
    removeGates(out);
    // There is nothing to undo if the worker that fills the folder has finished first.
    if (isComplete(out, jobId)) return;
    yield* takeBack(out, undone);
    renameIfAny(undone, restoring);
  }
  yield* restoreOldFiles(out, restoring);
}

function* restoreOldFiles(out: string, restoring: string): Steps {
  yield* garbageRemoval(join(restoring, takenName));
  const asides = [asideName, retiredName].map((name) => join(restoring, name));
  const restore = (aside: string, name: string): void => {
    if (!existsSync(join(out, name))) renameIfAny(join(aside, name), join(out, name));
  };
  for (const aside of asides) {
    for (const { name } of entriesToTake(aside)) {
      if (!manifestNames.includes(name)) restore(aside, name);
      yield;
    }
  }
  // The manifest is restored last, because it signals that the output is complete.
  for (const aside of asides) for (const name of manifestNames) restore(aside, name);
}

/** Moves the job's files out of the output folder. */
function* takeBack(out: string, undone: string): Steps {
  const taken = join(undone, takenName);
  makeIfParent(taken);
  try {
    for (const file of namesOf(manifestParts(join(undone, pendingName)))) {
      const name = file.replace(/\/.*/s, "");
      if (![undone, taken].some((folder) => existsSync(join(folder, name))))
        renameIfAny(join(out, name), join(taken, name));
      yield;
    }
  } catch (error) {
    if (osCodeOf(error) !== "ENOENT") throw error;
  }
}

export function isComplete(out: string, jobId: string): boolean {
  return manifestHead(out, manifestName)?.jobId === jobId;
}
