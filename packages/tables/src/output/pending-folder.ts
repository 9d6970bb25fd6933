/**
 * Makes several folders of one job appear together, although a rename moves only one. The additional folders
 * are renamed first, each with a manifest called `_PENDING` that names the main folder. Renaming the main
 * folder commits all of them. Each `_PENDING` then becomes `_SUCCESS`. A reader that finds `_PENDING` checks
 * the main folder to learn whether the job has committed.
 */
import { renameSync } from "node:fs";
import { join } from "node:path";
import { isInStore, manifestIfAny, manifestName, osCodeOf, pendingName, syncFolder } from "@fanfold/stores";

/**
 * Turns an additional folder's `_PENDING` into `_SUCCESS`, after the main folder is published. Idempotent.
 */
export async function settlePending(folder: string, jobId: string): Promise<void> {
  if (isInStore(folder)) return (await import("./objects/object-manifest.js")).settleObjects(folder, jobId);
  if (manifestIfAny(folder)?.jobId !== jobId) return;
  try {
    renameSync(join(folder, pendingName), join(folder, manifestName));
  } catch (error) {
    if (osCodeOf(error) === "ENOENT") return;
    throw error;
  }
  await syncFolder(folder);
}
