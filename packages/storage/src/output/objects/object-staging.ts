/**
 * What a job prepares in an object store: uploads under the names that the files are to have, which nobody sees before
 * they are completed.
 *
 * The service does not say which job an upload is of. So each attempt notes its uploads in `<output>/.fanfold-<job>/` before
 * it sends the first byte, and whoever ends the job finds them there, whatever has become of the worker.
 *
 * Values for a sink and lists of files are never published, but any worker must be able to read them: they are complete objects in the same place.
 */
import { mkdir, open, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { FanfoldError, isPortableName } from "@fanfold/job";
import { fileListExtension, isFileList, listEntries } from "../../formats/folders/file-list.js";
import { outputError } from "../../os-error.js";
import { paced } from "../../steps.js";
import { eachInParallel, inParallel } from "../../stores/in-parallel.js";
import { outputStoreOf } from "../../stores/known-stores.js";
import { isInStore } from "../../stores/object-place.js";
import {
  bufferOf,
  chunksOf,
  isMissing,
  type ObjectStore,
  type StoredObject,
  type Upload,
  type UploadedPart,
} from "../../stores/object-store.js";
import { objectOutputError } from "../../stores/store-errors.js";
import { insidePrefix } from "../disk/earlier-output.js";
import { NameDifference } from "../name-difference.js";
import type { WinningFile, WinningTask } from "../publish-request.js";

/** Requests under way for one purpose. */
export const requestsAtATime = 16;
const partsAtATime = 4;
/** Few, because nobody can drop the uploads that a killed attempt has begun and not yet noted. */
export const uploadsPerNote: number = 2 * requestsAtATime;
const mebibyte = 1024 * 1024;
/** Of a part, unless that would make more parts than an upload may have. */
export const partBytesLeast: number = 8 * mebibyte;
const partsMax = 10_000;
/** There while the job goes on. */
export const markName = "job";
/** Names the process that the job ends with, if there is one. */
export const ownerName = "owner";
/** What is to be published. */
export const planName = "plan";
/** Holds complete objects: values for sinks, lists of files, copies of tables and their schemas, and the journals of async steps. */
export const valuesFolder = "values/";

/** Keys that begin so belong to the staging of a job. */
export function stagingPrefix(key: string, jobId: string): string {
  if (!isPortableName(jobId))
    throw new FanfoldError("MESSAGE_INVALID", `not a job id: ${JSON.stringify(jobId)}`);
  return `${below(key, `${insidePrefix}${jobId}`)}/`;
}

/** The key of a name in the output at `key`, which may be a whole bucket. */
export function below(key: string, name: string): string {
  return key === "" ? name : `${key}/${name}`;
}

/** Shows early that the workers may write and remove objects there. @throws `OUTPUT_UNWRITABLE` */
export async function prepareObjects(out: string, jobId: string): Promise<void> {
  const { store, key } = await outputStoreOf(out);
  try {
    await store.remove(`${stagingPrefix(key, jobId)}probe`);
    await store.write(`${stagingPrefix(key, jobId)}${markName}`, Buffer.alloc(0));
  } catch (error) {
    throw objectOutputError(out, error);
  }
}

export interface FinishedAttempt {
  /** Names it among all attempts of the job. */
  readonly attempt: string;
  readonly jobId: string;
  readonly out: string;
  readonly task: Pick<WinningTask, "stage" | "stageId" | "index">;
  readonly inFolders: boolean;
  /** Other tasks may write outputs of the same names. */
  readonly isShared: boolean;
  /** The job updates a table, so its files have its id in their names. */
  readonly isUpdate?: boolean;
  /** Names of the outputs that go to sinks. */
  readonly sinks?: readonly string[];
  readonly onProgress: () => void;
  /** Once it is aborted, no further uploads begin. */
  readonly signal?: AbortSignal;
}

export interface UploadTarget extends Pick<FinishedAttempt, "out" | "jobId" | "onProgress" | "signal"> {
  readonly store: ObjectStore;
  /** That of `out`. */
  readonly key: string;
  /** Returns where a file goes. An upload into the job's staging is completed at once. */
  keyOf(file: WinningFile): string;
}

/** @throws `OUTPUT_UNWRITABLE` if the job has ended, since nobody would remove what is written now */
export async function checkJobOpen({ store, key, out, jobId, signal }: UploadTarget): Promise<void> {
  if ((await store.find(`${stagingPrefix(key, jobId)}${markName}`)) === undefined)
    throw new FanfoldError("OUTPUT_UNWRITABLE", `the job that writes ${out} has ended`);
  signal?.throwIfAborted();
}

/** `note` names the object in which these uploads are noted. */
export async function uploadFiles<F extends WinningFile>(
  target: UploadTarget,
  note: string,
  files: readonly F[],
): Promise<F[]> {
  const { store, key, jobId, onProgress } = target;
  const staging = stagingPrefix(key, jobId);
  await checkJobOpen(target);
  const uploads = await inParallel(files, requestsAtATime, (file) => {
    onProgress();
    return store.beginUpload(target.keyOf(file), jobId);
  });
  await noteUploads(store, `${staging}${note}`, uploads);
  return inParallel([...files.entries()], filesAtATime(files), async ([index, file]) => {
    const upload = uploads[index]!;
    const bytes = isFileList(file) ? (await stat(file.path)).size : file.bytes;
    const parts = await uploadFile(store, upload, { ...file, bytes }, onProgress);
    // False may mean that an answer was lost. If the upload was dropped instead, the job is over.
    if (upload.key.startsWith(staging)) await store.completeUpload(upload, parts);
    await rm(file.path, { force: true });
    return { ...file, path: uploadPath(upload) + (isFileList(file) ? fileListExtension : "") };
  });
}

/** `key` lies in the job's staging, where `removeStaging` finds it. */
export function noteUploads(store: ObjectStore, key: string, uploads: readonly Upload[]): Promise<void> {
  return store.write(key, Buffer.from(JSON.stringify(uploads)));
}

/** Folders by date make many small files. Together, those under way take no more memory than the parts of a large one. */
function filesAtATime(files: readonly WinningFile[]): number {
  const largest = files.reduce((most, { bytes }) => Math.max(most, bytes), 1);
  return Math.max(1, Math.min(requestsAtATime, Math.floor((partsAtATime * partBytesLeast) / largest)));
}

async function uploadFile(
  store: ObjectStore,
  upload: Upload,
  { path, bytes }: WinningFile,
  onProgress: () => void,
): Promise<UploadedPart[]> {
  const partBytes = Math.max(partBytesLeast, Math.ceil(bytes / partsMax / mebibyte) * mebibyte);
  const numbers = Array.from({ length: Math.max(1, Math.ceil(bytes / partBytes)) }, (_, index) => index + 1);
  const file = await open(path, "r");
  try {
    return await inParallel(numbers, partsAtATime, async (number): Promise<UploadedPart> => {
      const start = (number - 1) * partBytes;
      const length = Math.min(partBytes, bytes - start);
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafeSlow(length), 0, length, start);
      if (bytesRead < length) throw new Error(`${path} became shorter while it was uploaded`);
      const part = await store.uploadPart(upload, number, buffer);
      onProgress();
      return part;
    });
  } finally {
    await file.close();
  }
}

function uploadPath({ key, id }: Upload): string {
  return `${key}#${id}`;
}

/** The upload that a winner's path names. @throws `MESSAGE_INVALID` for one outside of the output at `key` */
export function uploadOf(key: string, { path }: WinningFile): Upload {
  const at = path.lastIndexOf("#");
  const upload = { key: path.slice(0, at), id: path.slice(at + 1) };
  if (at > 0 && upload.key.startsWith(below(key, ""))) return upload;
  throw new FanfoldError("MESSAGE_INVALID", `not an upload of this output: ${path}`, { details: { path } });
}

/** Yields the uploads that an uploaded list names. @throws `OUTPUT_UNWRITABLE` */
export function listedUploads(
  store: ObjectStore,
  staging: string,
  list: WinningFile,
): AsyncIterable<WinningFile[]> {
  return listEntries(list, stagedBytes(store, staging, list));
}

async function* stagedBytes(
  store: ObjectStore,
  staging: string,
  file: WinningFile,
): AsyncGenerator<Uint8Array> {
  const found = await store.find(uploadOf(staging.slice(0, -1), file).key);
  if (found === undefined) throw new Error(`the data that a task staged for "${file.name}" is missing`);
  yield* chunksOf(store, found, isFileList(file) ? mebibyte : partBytesLeast);
}

interface ValuesDownload {
  readonly out: string | null;
  readonly jobId: string;
  /** The winning files of one sink, as `uploadOutputs` has returned them. */
  readonly files: readonly WinningFile[];
  readonly dir: string;
  readonly signal: AbortSignal;
}

/**
 * Returns the paths of a sink's values on this machine, in the same order. A sink iterates them synchronously, so those in a store are
 * copied into `dir`.
 *
 * @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`
 */
export async function localValues({ out, jobId, files, dir, signal }: ValuesDownload): Promise<string[]> {
  if (out === null || !isInStore(out)) return files.map(({ path }) => path);
  const { store, key } = await outputStoreOf(out);
  async function* partsOf(file: WinningFile): AsyncGenerator<Uint8Array> {
    try {
      yield* stagedBytes(store, stagingPrefix(key, jobId), file);
    } catch (error) {
      throw objectOutputError(out!, error);
    }
  }
  try {
    await mkdir(dir, { recursive: true });
    return await inParallel([...files.entries()], partsAtATime, async ([index, file]) => {
      const path = join(dir, `${index}.records`);
      await writeFile(path, partsOf(file), { signal });
      return path;
    });
  } catch (error) {
    throw outputError(dir, error, "temporary files");
  }
}

/** Removes all that the job has prepared. `completed` saves a request for each of its uploads. Idempotent. */
export async function removeStaging(
  store: ObjectStore,
  staging: string,
  completed: AsyncIterable<Upload> | readonly Upload[] = [],
): Promise<void> {
  const [uploads, objects] = [new NameDifference(), new NameDifference()];
  const nameOf = ({ key, id }: Upload): string => JSON.stringify({ key, id });
  const last: string[] = [];
  try {
    for await (const upload of completed) uploads.addKnown(nameOf(upload));
    for await (const page of store.list(staging)) {
      await inParallel(page, requestsAtATime, async (object) => {
        const name = object.key.slice(staging.length);
        if ([markName, ownerName, planName].includes(name)) return void last.push(object.key);
        objects.addFound(object.key);
        if (name.startsWith(valuesFolder)) return;
        for (const upload of await notedUploads(store, object)) uploads.addFound(nameOf(upload));
      });
    }
    await eachInParallel(paced(uploads.unknown()), requestsAtATime, (name) =>
      store.dropUpload(JSON.parse(name) as Upload),
    );
    await eachInParallel(paced(objects.unknown()), requestsAtATime, (key) => store.remove(key));
  } finally {
    uploads.close();
    objects.close();
  }
  // Without the plan nobody could go on, and without the owner nobody would clean up.
  for (const name of [planName, markName, ownerName])
    if (last.includes(staging + name)) await store.remove(staging + name);
}

/** Returns none if another worker has removed the note. */
async function notedUploads(
  store: ObjectStore,
  { key, bytes, version }: StoredObject,
): Promise<readonly Upload[]> {
  try {
    return JSON.parse(bufferOf(await store.read(key, { start: 0, end: bytes, version })).toString());
  } catch (error) {
    if (isMissing(error)) return [];
    throw error;
  }
}
