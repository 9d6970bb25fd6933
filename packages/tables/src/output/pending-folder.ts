/**
 * Makes several folders of one job appear together, although a rename moves only one. The additional folders
 * are renamed first, each with a manifest called `_PENDING` that names the main folder. Renaming the main
 * folder commits all of them. Each `_PENDING` then becomes `_SUCCESS`. A reader that finds `_PENDING` checks
 * the main folder to learn whether the job has committed.
 */
import { linkSync } from "node:fs";
import { join } from "node:path";
import { isInStore, manifestHead, manifestName, pendingName, syncFolderIfAny } from "@fanfold/stores";
import { removeThrough, throughGate } from "./disk/gates.js";
import { renameIfAny, unlessGone } from "./disk/raced-files.js";

/**
 * Turns an additional folder's `_PENDING` into `_SUCCESS`, after the main folder is published. Idempotent.
 */
export async function settlePending(folder: string, jobId: string): Promise<void> {
  if (isInStore(folder)) return (await import("./objects/object-manifest.js")).settleObjects(folder, jobId);
  const [pending, complete] = [join(folder, pendingName), join(folder, manifestName)];
  const isPending = async (): Promise<boolean> => {
    const head = manifestHead(folder, pendingName);
    return head?.jobId === jobId && head.mode === undefined;
  };
  if (!(await isPending())) return;
  // A direct rename, if it were delayed, could take the `_PENDING` of a later job.
  await throughGate(folder, isPending, async (gate) => {
    if (manifestHead(folder, manifestName) === undefined) renameIfAny(linkedIn(gate, pending), complete);
    removeThrough(gate, pending);
  });
  await syncFolderIfAny(folder);
}

/** Returns a second name of the file in the gate, or its own name if the file system has no links. */
function linkedIn(gate: string | undefined, path: string): string {
  if (gate === undefined) return path;
  try {
    unlessGone(() => linkSync(path, join(gate, manifestName)));
    return join(gate, manifestName);
  } catch {
    return path;
  }
}
