/** Writes and removes manifests of any size in an object store. */
import { randomUUID } from "node:crypto";
import {
  filesInStore,
  isMissing,
  isReplaced,
  manifestName,
  manifestText,
  ObjectMissing,
  type ObjectStore,
  outputStoreOf,
  type ProbedStore,
  partBytesLeast,
  pendingName,
  removeObjects,
  type Upload,
  whileTrue,
  writeInParts,
} from "@fanfold/stores";
import { insidePrefix } from "../disk/earlier-output.js";
import type { Condition } from "../output-site.js";
import { filesOf, shortManifest } from "../short-manifest.js";
import {
  below,
  dropManifestUploads,
  noteUploads,
  removeStaging,
  stagingPrefix,
  valuesFolder,
} from "./object-staging.js";

const renewalTriesMax = 5;

/** Removes files of the output at `key`. Returns false if `holds` has stopped it. */
export function removeBelow(
  store: ObjectStore,
  key: string,
  names: readonly string[],
  holds: Condition,
): Promise<boolean> {
  return removeObjects(
    store,
    names.map((name) => below(key, name)),
    holds,
  );
}

/** Removes `_PENDING` from the output at `key`, unless it belongs to another job. */
export async function removePending(store: ObjectStore, key: string, jobId: string): Promise<void> {
  const isOwn = async (): Promise<boolean> =>
    (await filesInStore(store, key).head(pendingName))?.jobId === jobId;
  await removeObjects(store, [below(key, pendingName)], isOwn);
}

interface Place {
  /** The key of the output. */
  readonly key: string;
  readonly name: string;
  readonly jobId: string;
}

type Text = AsyncIterable<string | Uint8Array>;

/**
 * Writes an object. A long text becomes a multipart upload, which is recorded in the job's staging and so dropped
 * when the job ends.
 */
export async function writeText(store: ObjectStore, place: Place, text: Text): Promise<void> {
  const key = below(place.key, place.name);
  const begin = (): Promise<Upload> => notedUpload(store, place, newNote(place));
  // `completeUpload` also returns false if an earlier try succeeded but its response was lost, so check
  // whether the object is there.
  if (await writeInParts(store, { key, begin, partBytes: partBytesLeast }, text)) return;
  if ((await store.find(key))?.owner !== place.jobId) throw new Error(`the upload of ${key} was aborted`);
}

function newNote({ key, jobId }: Place): string {
  return `${stagingPrefix(key, jobId)}manifest-${randomUUID()}`;
}

async function notedUpload(store: ObjectStore, { key, name, jobId }: Place, note: string): Promise<Upload> {
  const upload = await store.beginUpload(below(key, name), jobId);
  try {
    await noteUploads(store, note, [upload]);
    return upload;
  } catch (error) {
    await store.dropUpload(upload);
    throw error;
  }
}

/**
 * Writes a manifest if `holds` returns true, and nobody else writes it after that check, however long the request takes. Returns false
 * if `holds` did. The caller must read the manifest to learn who wrote it.
 *
 * A conditional write does this for a short text. Every store can do it with an upload: the writer records its own, drops those of
 * other jobs, and only then checks. `mayBeUndone` asks for a write that `renewVersion` or the removal of the staging can stop.
 */
export async function replaceManifest(
  store: ProbedStore,
  place: Place & { readonly mayBeUndone?: boolean },
  text: Text,
  holds: Condition,
): Promise<boolean> {
  const [key, staging] = [below(place.key, place.name), stagingPrefix(place.key, place.jobId)];
  const hasConditions = (await store.obeysConditions?.(staging + valuesFolder + randomUUID())) === true;
  const found = hasConditions ? await store.find(key) : undefined;
  const mustUpload =
    !hasConditions || (place.mayBeUndone === true && place.name === manifestName && !isRenewable(found));
  const note = newNote(place);
  let upload: Upload | undefined;
  const begin = async (): Promise<Upload> => {
    upload = await notedUpload(store, place, note);
    // Checking first keeps a late worker from disturbing the job whose turn it is.
    if (await holds()) await dropManifestUploads(store, below(place.key, insidePrefix), staging);
    return upload;
  };
  try {
    return await whileTrue(
      store,
      holds,
      async (leased) =>
        void (await writeInParts(leased, { key, begin, mustUpload, partBytes: partBytesLeast }, text)),
      (_, bytes, beforeRetry) => store.writeIf!(key, bytes, found?.version, beforeRetry),
    );
  } finally {
    // The job's staging may have been removed before the upload was recorded.
    if (upload !== undefined) await store.dropUpload(upload).then(() => store.remove(note));
  }
}

function isRenewable({ bytes = 0 }: { readonly bytes?: number } = {}): boolean {
  return bytes > 0 && bytes < partBytesLeast;
}

/** Gives `_SUCCESS` a new version, so that the conditional writes in flight fail. It adds a line feed, because a version may be a hash. */
export async function renewVersion(store: ProbedStore, out: string): Promise<void> {
  const key = below(out, manifestName);
  const found = await store.find(key);
  if (
    found === undefined ||
    !isRenewable(found) ||
    (await store.obeysConditions?.(below(out, insidePrefix + randomUUID()))) !== true
  )
    return;
  const { version } = found;
  try {
    const bytes = Buffer.concat([
      await store.read(key, { start: 0, end: found.bytes, version }),
      Buffer.from("\n"),
    ]);
    // A service may refuse both of two simultaneous writes.
    for (let tries = 0; tries < renewalTriesMax; tries += 1) await store.writeIf!(key, bytes, version);
    if ((await store.find(key))?.version !== version) return;
    throw new Error(`the store refuses conditional writes of ${key}`);
  } catch (error) {
    if (!isMissing(error) && !isReplaced(error)) throw error;
  }
}

/** Does in a store what `settlePending` describes. */
export async function settleObjects(folder: string, jobId: string): Promise<void> {
  const { store, key } = await outputStoreOf(folder);
  const [files, staging] = [filesInStore(store, key), stagingPrefix(key, jobId)];
  const isPending = async (): Promise<boolean> => (await files.head(pendingName))?.jobId === jobId;
  if (!(await isPending())) return;
  const manifest = await shortManifest(files.parts(pendingName));
  const text = manifestText(manifest, { files: filesOf(files.parts(pendingName)) });
  const isUnsettled = async (): Promise<boolean> =>
    (await isPending()) && (await files.head(manifestName)) === undefined;
  await replaceManifest(store, { key, name: manifestName, jobId }, text, isUnsettled);
  if (await isUnsettled()) throw new ObjectMissing(below(key, manifestName));
  await removeStaging(store, staging);
  await removePending(store, key, jobId);
}
