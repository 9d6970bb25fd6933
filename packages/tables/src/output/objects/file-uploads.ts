/** Uploads local files for a job, and records the uploads in its staging (`object-staging.ts`). */

import { open, readFile, rm, stat } from "node:fs/promises";
import { fileListExtension, isFileList } from "@fanfold/formats";
import { FanfoldError } from "@fanfold/job";
import {
  changesAtATime,
  filesInStore,
  inParallel,
  manifestName,
  ObjectMissing,
  type ObjectStore,
  partBytesLeast,
  partsAtATime,
  type StoredObject,
  startOf,
  together,
  uploadParts,
} from "@fanfold/stores";
import { lockName } from "../disk/earlier-output.js";
import type { WinningFile, WinningTask } from "../publish-request.js";
import { hasJobId } from "../published-names.js";
import { lockHolder } from "../updates/commit-state.js";

import {
  below,
  markName,
  type NotedUpload,
  noteUploads,
  stagingPrefix,
  type UploadStart,
} from "./object-staging.js";

/**
 * The number of uploads that are started before they are recorded in the staging area. It is small, because
 * the unrecorded uploads of a killed attempt cannot be dropped.
 */
export const uploadsPerNote: number = changesAtATime;
const mebibyte = 1024 * 1024;
const partsMax = 10_000;

export interface FinishedAttempt {
  /** A name of the attempt that is unique within the job. */
  readonly attempt: string;
  readonly jobId: string;
  readonly out: string;
  readonly task: Pick<WinningTask, "stage" | "stageId" | "index">;
  readonly inFolders: boolean;
  /** Whether the job's reduce tasks may write outputs of the same names as this map task. */
  readonly isShared: boolean;
  /** Set if the job updates or replaces an output, so that its files get the job's id in their names. */
  readonly isUpdate?: boolean;
  /** Set if the job fails rather than replace an earlier output. */
  readonly isNew?: boolean;
  /** Set if this machine also publishes the job: a folder that lasts until then, and how much this process may keep in it. */
  readonly copies?: { readonly dir: string; readonly bytesMax: number } | undefined;
  /** Names of the outputs that go to sinks. */
  readonly sinks?: readonly string[];
  readonly onProgress: () => void;
  /** Once this signal is aborted, no further uploads begin. */
  readonly signal?: AbortSignal;
}

export interface UploadTarget
  extends Pick<FinishedAttempt, "out" | "jobId" | "isNew" | "copies" | "onProgress" | "signal"> {
  readonly store: ObjectStore;
  /** The key of `out`. */
  readonly key: string;
  /**
   * Returns the object key to which a file is uploaded. If the key is in the job's staging area, the upload
   * is completed immediately.
   */
  keyOf(file: WinningFile): string;
}

/** @throws `OUTPUT_UNWRITABLE` if the job has ended, because anything written now would never be removed */
export async function checkJobOpen({ store, key, out, jobId, signal }: UploadTarget): Promise<void> {
  if ((await store.find(`${stagingPrefix(key, jobId)}${markName}`)) === undefined)
    throw new FanfoldError("OUTPUT_UNWRITABLE", `the job that writes ${out} has ended`, {
      cause: new ObjectMissing(markName),
    });
  signal?.throwIfAborted();
}

/** Uploads files and removes the local copies. `note` names the object in which the uploads are recorded. */
export async function uploadFiles<F extends WinningFile>(
  target: UploadTarget,
  note: string,
  files: readonly F[],
): Promise<F[]> {
  const { store, key, jobId, onProgress } = target;
  const staging = stagingPrefix(key, jobId);
  const sizes = await Promise.all(
    files.map(async (file) => (isFileList(file) ? (await stat(file.path)).size : file.bytes)),
  );
  const keys = files.map(target.keyOf);
  // A small object that is never published needs no upload.
  const isPlain = (index: number): boolean =>
    keys[index]!.startsWith(staging) && sizes[index]! < partBytesLeast;
  const uploads = await beginUploads(
    target,
    keys.map((each, index) => (isPlain(index) ? undefined : each)),
  );
  const begun = uploads.filter((each) => each !== undefined);
  const noting = begun.length > 0 && noteUploads(store, `${staging}${note}`, begun);
  // The parts of an upload that a killed attempt has not recorded would stay, so only small ones are sent meanwhile.
  if (sizes.reduce((sum, bytes) => sum + bytes, 0) > partBytesLeast) await noting;
  const sending = inParallel([...files.entries()], filesAtATime(sizes), async ([index, file]) => {
    const upload = uploads[index];
    if (upload === undefined) await store.write(keys[index]!, await readFile(file.path));
    else {
      const parts = await uploadParts(store, upload, partsOfFile(file.path, sizes[index]!), onProgress);
      // Ignore a result of false, which may only mean that a response was lost. If the upload was dropped
      // instead, the job has ended anyway.
      if (upload.key.startsWith(staging)) await store.completeUpload(upload, parts);
    }
    await rm(file.path, { force: true });
    return {
      ...file,
      path: `${keys[index]}#${upload?.id ?? ""}${isFileList(file) ? fileListExtension : ""}`,
    };
  });
  return (await together([noting, sending]))[1];
}

/** Checks meanwhile that the job is open, and drops the uploads again if it is not. */
async function beginUploads(
  target: UploadTarget,
  keys: readonly (string | undefined)[],
): Promise<(NotedUpload | undefined)[]> {
  const { store, jobId, onProgress, signal } = target;
  const uploads: (NotedUpload | undefined)[] = [];
  const begin = async (): Promise<void> => {
    const starts = await startsOf(target, keys);
    await inParallel([...keys.entries()], changesAtATime, async ([index, key]) => {
      onProgress();
      if (key !== undefined)
        uploads[index] = { ...(await store.beginUpload(key, jobId)), start: starts[index] };
    });
  };
  signal?.throwIfAborted();
  try {
    await together([checkJobOpen(target), begin()]);
    return uploads;
  } catch (error) {
    await Promise.allSettled(uploads.map((upload) => upload && store.dropUpload(upload)));
    throw error;
  }
}

/** Equal files of two jobs have equal versions, so the owner counts too. */
export function identityOf(object: (StoredObject & { readonly owner?: string }) | undefined): string {
  return object === undefined ? "" : `${object.owner} ${object.version}`;
}

/** Returns undefined for the keys that no other job writes. */
async function startsOf(
  { store, key, jobId, isNew }: UploadTarget,
  keys: readonly (string | undefined)[],
): Promise<(UploadStart | undefined)[]> {
  const isShared = (each: string | undefined): each is string =>
    each !== undefined && !isNew && !hasJobId(each, jobId) && !each.startsWith(stagingPrefix(key, jobId));
  if (!keys.some(isShared)) return [];
  const [base, holder, objects] = await Promise.all([
    lastJobAt(store, key),
    lockHolder({ lock: { read: () => filesInStore(store, key).note(lockName) } }),
    inParallel(keys, changesAtATime, async (each) =>
      isShared(each) ? identityOf(await store.find(each)) : undefined,
    ),
  ]);
  return objects.map((object) =>
    object === undefined ? undefined : { object, publisher: holder?.jobId, base },
  );
}

/** Reads only the start of the manifest, because every attempt asks. */
async function lastJobAt(store: ObjectStore, key: string): Promise<string | undefined> {
  const found = await startOf(store, below(key, manifestName), 512);
  return /"jobId": ?"([^"]+)"/.exec(String(found?.start))?.[1];
}

/**
 * Returns how many files to upload at once, since partitioned tables have many small ones. Together they take
 * no more memory than the parts of one large file.
 */
function filesAtATime(sizes: readonly number[]): number {
  const largest = sizes.reduce((most, bytes) => Math.max(most, bytes), 1);
  return Math.max(1, Math.min(changesAtATime, Math.floor((partsAtATime * partBytesLeast) / largest)));
}

async function* partsOfFile(path: string, bytes: number): AsyncGenerator<Buffer> {
  const partBytes = Math.max(partBytesLeast, Math.ceil(bytes / partsMax / mebibyte) * mebibyte);
  await using file = await open(path, "r");
  for (let start = 0; start === 0 || start < bytes; start += partBytes) {
    const length = Math.min(partBytes, bytes - start);
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafeSlow(length), 0, length, start);
    if (bytesRead < length) throw new Error(`${path} became shorter while it was uploaded`);
    yield buffer;
  }
}
