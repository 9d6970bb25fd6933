/**
 * Makes several folders of one job appear together, although a rename moves only one. The additional folders
 * are renamed first, each with a manifest called `_PENDING` that names the main folder. Renaming the main
 * folder commits all of them. Each `_PENDING` then becomes `_SUCCESS`. A reader that finds `_PENDING` checks
 * the main folder to learn whether the job has committed.
 */
import { renameSync } from "node:fs";
import { join } from "node:path";
import {
  isInStore,
  isManifestOf,
  manifestIfAny,
  manifestName,
  manifestPartsAt,
  manifestText,
  osCodeOf,
  outputStoreOf,
  pendingName,
  syncFolder,
  whileTrue,
} from "@fanfold/stores";
import { filesOf, removeManifest, writeText } from "./objects/object-manifest.js";
import { below, removeStaging, stagingPrefix } from "./objects/object-staging.js";
import { shortManifest } from "./short-manifest.js";

/**
 * Turns an additional folder's `_PENDING` into `_SUCCESS`, after the main folder is published. Idempotent.
 */
export async function settlePending(folder: string, jobId: string): Promise<void> {
  if (isInStore(folder)) return settleObjects(folder, jobId);
  if (manifestIfAny(folder)?.jobId !== jobId) return;
  try {
    renameSync(join(folder, pendingName), join(folder, manifestName));
  } catch (error) {
    if (osCodeOf(error) === "ENOENT") return;
    throw error;
  }
  await syncFolder(folder);
}

async function settleObjects(folder: string, jobId: string): Promise<void> {
  const { store, key } = await outputStoreOf(folder);
  const [pending, staging] = [below(key, pendingName), stagingPrefix(key, jobId)];
  const isPending = (): Promise<boolean> => isManifestOf(store, pending, jobId);
  if (!(await isPending())) return;
  const manifest = await shortManifest(manifestPartsAt(store, pending));
  const text = manifestText(manifest, { files: filesOf(manifestPartsAt(store, pending)) });
  await whileTrue(store, isPending, (leased) =>
    writeText(leased, { key: below(key, manifestName), staging, jobId }, text),
  );
  await removeStaging(store, staging);
  await removeManifest(store, pending, jobId);
}
