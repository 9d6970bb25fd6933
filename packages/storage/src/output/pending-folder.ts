/**
 * Several folders of one job appear together although no rename can move two: the further ones are renamed first, with
 * a manifest called `_PENDING` that names the job's own folder; the rename of that one is what makes all of them count;
 * then each `_PENDING` becomes `_SUCCESS`. A reader that meets `_PENDING` can tell from the job's own folder which it is.
 */
import { renameSync } from "node:fs";
import { join } from "node:path";
import { manifestIfAny, manifestName, pendingName } from "../manifest.js";
import { manifestText } from "../manifest-text.js";
import { osCodeOf } from "../os-error.js";
import { outputStoreOf } from "../stores/known-stores.js";
import { whileTrue } from "../stores/leased-store.js";
import { isManifestOf, manifestPartsAt } from "../stores/manifest-head.js";
import { isInStore } from "../stores/object-place.js";
import { syncFolder } from "./disk/sync-folder.js";
import { filesOf, removeManifest, writeText } from "./objects/object-manifest.js";
import { below, removeStaging, stagingPrefix } from "./objects/object-staging.js";
import { shortManifest } from "./short-manifest.js";

/** The job's own folder is there: its further folder counts from now on. May be repeated. */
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
