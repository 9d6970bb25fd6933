/** Reads and writes manifests of any size in an object store. */
import { randomUUID } from "node:crypto";
import type { ManifestFile, ManifestPart, ObjectStore, Upload, UploadedPart } from "@fanfold/stores";
import { isManifestOf, whileTrue } from "@fanfold/stores";
import { noteUploads, partBytesLeast } from "./object-staging.js";

export async function* filesOf(parts: AsyncIterable<ManifestPart>): AsyncGenerator<ManifestFile> {
  for await (const { files = [] } of parts) yield* files;
}

/** Removes a manifest, unless it belongs to another job. */
export async function removeManifest(store: ObjectStore, key: string, jobId: string): Promise<void> {
  await whileTrue(
    store,
    () => isManifestOf(store, key, jobId),
    (leased) => leased.remove(key),
  );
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
  let upload: Upload | undefined;
  const parts: UploadedPart[] = [];
  for await (const bytes of partsOf(text)) {
    if (upload === undefined) {
      if (bytes.length < partBytesLeast) return store.write(key, bytes);
      upload = await store.beginUpload(key, jobId);
      await noteOrDrop(store, `${staging}manifest-${randomUUID()}`, upload);
    }
    parts.push(await store.uploadPart(upload, parts.length + 1, bytes));
  }
  // `completeUpload` also returns false if an earlier try succeeded but its response was lost, so check
  // whether the object is there.
  if (await store.completeUpload(upload!, parts)) return;
  if ((await store.find(key))?.owner !== jobId) throw new Error(`the upload of ${key} was aborted`);
}

async function noteOrDrop(store: ObjectStore, note: string, upload: Upload): Promise<void> {
  try {
    await noteUploads(store, note, [upload]);
  } catch (error) {
    await store.dropUpload(upload);
    throw error;
  }
}

/** Yields at least one part. All but the last have the same size, as some services require. */
async function* partsOf(text: AsyncIterable<string | Uint8Array>): AsyncGenerator<Buffer> {
  let [held, bytes] = [[] as Buffer[], 0];
  for await (const chunk of text) {
    held.push(Buffer.from(chunk));
    for (bytes += held.at(-1)!.length; bytes > partBytesLeast; bytes -= partBytesLeast) {
      const all = Buffer.concat(held);
      held = [all.subarray(partBytesLeast)];
      yield all.subarray(0, partBytesLeast);
    }
  }
  yield Buffer.concat(held);
}
