/** Writes and removes manifests of any size in an object store. */
import { randomUUID } from "node:crypto";
import {
  filesInStore,
  manifestName,
  manifestText,
  type ObjectStore,
  outputStoreOf,
  partBytesLeast,
  pendingName,
  type Upload,
  whileTrue,
  writeInParts,
} from "@fanfold/stores";
import { filesOf, shortManifest } from "../short-manifest.js";
import { below, noteUploads, removeStaging, stagingPrefix } from "./object-staging.js";

/** Removes `_PENDING` from the output at `key`, unless it belongs to another job. */
export async function removePending(store: ObjectStore, key: string, jobId: string): Promise<void> {
  const isOwn = async (): Promise<boolean> =>
    (await filesInStore(store, key).head(pendingName))?.jobId === jobId;
  await whileTrue(store, isOwn, (leased) => leased.remove(below(key, pendingName)));
}

/**
 * Writes an object. A long text becomes a multipart upload, which is recorded in `staging` and so dropped
 * when the job ends.
 */
export async function writeText(
  store: ObjectStore,
  { key, staging, jobId }: { readonly key: string; readonly staging: string; readonly jobId: string },
  text: AsyncIterable<string | Uint8Array>,
): Promise<void> {
  const begin = async (): Promise<Upload> => {
    const upload = await store.beginUpload(key, jobId);
    try {
      await noteUploads(store, `${staging}manifest-${randomUUID()}`, [upload]);
      return upload;
    } catch (error) {
      await store.dropUpload(upload);
      throw error;
    }
  };
  // `completeUpload` also returns false if an earlier try succeeded but its response was lost, so check
  // whether the object is there.
  if (await writeInParts(store, { key, begin, partBytes: partBytesLeast }, text)) return;
  if ((await store.find(key))?.owner !== jobId) throw new Error(`the upload of ${key} was aborted`);
}

/** Does in a store what `settlePending` describes. */
export async function settleObjects(folder: string, jobId: string): Promise<void> {
  const { store, key } = await outputStoreOf(folder);
  const [files, staging] = [filesInStore(store, key), stagingPrefix(key, jobId)];
  const isPending = async (): Promise<boolean> => (await files.head(pendingName))?.jobId === jobId;
  if (!(await isPending())) return;
  const manifest = await shortManifest(files.parts(pendingName));
  const text = manifestText(manifest, { files: filesOf(files.parts(pendingName)) });
  await whileTrue(store, isPending, (leased) =>
    writeText(leased, { key: below(key, manifestName), staging, jobId }, text),
  );
  await removeStaging(store, staging);
  await removePending(store, key, jobId);
}
