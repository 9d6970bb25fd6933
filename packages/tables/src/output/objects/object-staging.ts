/**
 * A job's staging in an object store. Output files are multipart uploads under their final names, and stay
 * invisible until they are completed.
 *
 * The service does not record which job an upload belongs to. So each attempt lists its uploads in a note in
 * `<output>/.fanfold-<job>/` before it sends more than a few megabytes. The worker that ends the job finds them there,
 * even if the attempt's worker has died.
 *
 * Values for a sink and file lists are never published, but any worker must be able to read them. They are
 * complete objects under the same prefix.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { isFileList, listEntries } from "@fanfold/formats";
import { FanfoldError, isPortableName } from "@fanfold/job";
import {
  bufferOf,
  changesAtATime,
  chunksFrom,
  eachInParallel,
  inParallel,
  isMissing,
  ObjectMissing,
  type ObjectStore,
  objectOutputError,
  outputError,
  outputStoreOf,
  type ProbedStore,
  paced,
  partBytesLeast,
  partsAtATime,
  removeEmptyFolders,
  requestsAtATime,
  type StoredObject,
  startOf,
  together,
  type Upload,
} from "@fanfold/stores";
import { insidePrefix } from "../disk/earlier-output.js";
import { NameDifference } from "../name-difference.js";
import type { WinningFile } from "../publish-request.js";

const mebibyte = 1024 * 1024;
/** Leaves room for the last three objects of a staging within the 1,000 that S3 allows. */
const removalsPerRequest = 990;
const manifestNote = /\.fanfold-[^/]+\/manifest-[\da-f-]{36}$/;
/** The name of the marker object that exists while the job is running. */
export const markName = "job";
/** The name of the object that identifies the process with which the job ends, if there is one. */
export const ownerName = "owner";
/** The name of the object that lists the uploads to publish. */
export const planName = "plan";
/**
 * The prefix in the staging area for objects that are not published: values for sinks, file lists, copies of tables
 * and their schemas, and the journals of async steps.
 */
export const valuesFolder = "values/";

/** Returns the prefix of all keys in a job's staging. */
export function stagingPrefix(key: string, jobId: string): string {
  if (!isPortableName(jobId))
    throw new FanfoldError("MESSAGE_INVALID", `not a job id: ${JSON.stringify(jobId)}`);
  return `${below(key, `${insidePrefix}${jobId}`)}/`;
}

/** Returns the location of `name` among the objects of a job's staging that are not published. */
export function valuesLocation(out: string, jobId: string, name: string): string {
  return `${out.replace(/\/$/, "")}/${stagingPrefix("", jobId)}${valuesFolder}${name}`;
}

/** Returns the key of `name` inside the output at `key`, which is empty for a whole bucket. */
export function below(key: string, name: string): string {
  return key === "" ? name : `${key}/${name}`;
}

/**
 * Creates the staging, and checks early that the workers may write and remove objects there. @throws
 * `OUTPUT_UNWRITABLE`
 */
export async function prepareObjects(
  out: string,
  jobId: string,
  beside?: () => Promise<void>,
): Promise<void> {
  const { store, key } = await outputStoreOf(out);
  try {
    await store.remove(`${stagingPrefix(key, jobId)}probe`);
    await together([store.write(`${stagingPrefix(key, jobId)}${markName}`, Buffer.alloc(0)), beside?.()]);
  } catch (error) {
    throw objectOutputError(out, error);
  }
}

/** The state of an upload's key just before it began, for `overtaken-uploads.ts`. */
export interface UploadStart {
  /** The object at that key, as `identityOf` describes it. */
  readonly object: string;
  /** The job that was publishing, and so had begun all its uploads. */
  readonly publisher: string | undefined;
  /** The last job that had written the output. */
  readonly base: string | undefined;
}

export interface NotedUpload extends Upload {
  readonly start?: UploadStart | undefined;
}

/** Records uploads at `key`, which is in the job's staging, so that `removeStaging` can drop them. */
export function noteUploads(store: ObjectStore, key: string, uploads: readonly NotedUpload[]): Promise<void> {
  return store.write(key, Buffer.from(JSON.stringify(uploads)));
}

/**
 * Returns the upload that a winning file's path names. @throws `MESSAGE_INVALID` if it is outside the output
 * at `key`
 */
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

/** Returns `listedUploads` for lists that are read in this order. It requests the next ones ahead, because each task has its own. */
export function listReader(
  store: ObjectStore,
  staging: string,
  lists: readonly WinningFile[],
): (list: WinningFile) => AsyncIterable<WinningFile[]> {
  const ahead = new Map<WinningFile, ReturnType<typeof stagedStart>>();
  let next = 0;
  return (list) => {
    for (; next < lists.length && ahead.size < requestsAtATime; next += 1) {
      const start = stagedStart(store, staging, lists[next]!);
      start.catch(() => undefined);
      ahead.set(lists[next]!, start);
    }
    const start = ahead.get(list);
    ahead.delete(list);
    return listEntries(list, stagedBytes(store, staging, list, start));
  };
}

async function stagedStart(
  store: ObjectStore,
  staging: string,
  file: WinningFile,
): ReturnType<typeof startOf> {
  return startOf(store, uploadOf(staging.slice(0, -1), file).key, mebibyte);
}

async function* stagedBytes(
  store: ObjectStore,
  staging: string,
  file: WinningFile,
  start?: ReturnType<typeof stagedStart>,
): AsyncGenerator<Uint8Array> {
  const found = await (start ?? stagedStart(store, staging, file));
  if (found === undefined)
    throw new Error(`the data that a task staged for "${file.name}" is missing`, {
      cause: new ObjectMissing(file.path),
    });
  yield* chunksFrom(store, found, isFileList(file) ? mebibyte : partBytesLeast);
}

export interface ValuesDownload {
  readonly out: string;
  readonly jobId: string;
  /** The winning files of one sink, as `uploadOutputs` has returned them. */
  readonly files: readonly WinningFile[];
  readonly dir: string;
  readonly signal: AbortSignal;
}

/** Copies a sink's values into `dir`, and returns their paths. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL` */
export async function downloadValues({ out, jobId, files, dir, signal }: ValuesDownload): Promise<string[]> {
  const { store, key } = await outputStoreOf(out);
  async function* partsOf(file: WinningFile): AsyncGenerator<Uint8Array> {
    try {
      yield* stagedBytes(store, stagingPrefix(key, jobId), file);
    } catch (error) {
      throw objectOutputError(out, error);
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

/**
 * Removes everything that the job has prepared. The uploads in `completed` need not be dropped, which saves a
 * request each. Idempotent.
 */
export async function removeStaging(
  store: ProbedStore,
  staging: string,
  completed: AsyncIterable<Upload> | readonly Upload[] = [],
): Promise<void> {
  using uploads = new NameDifference();
  using objects = new NameDifference();
  const nameOf = ({ key, id }: Upload): string => JSON.stringify({ key, id });
  const [keys, last]: [string[], string[]] = [[], []];
  for await (const upload of completed) uploads.addKnown(nameOf(upload));
  for await (const page of store.list(staging)) {
    await inParallel(page, changesAtATime, async (object) => {
      const name = object.key.slice(staging.length);
      if ([markName, ownerName, planName].includes(name)) return void last.push(object.key);
      objects.addFound(object.key);
      if (name.startsWith(valuesFolder)) return;
      for (const upload of await notedUploads(store, object)) uploads.addFound(nameOf(upload));
    });
  }
  await eachInParallel(paced(uploads.unknown()), changesAtATime, (name) =>
    store.dropUpload(JSON.parse(name) as Upload),
  );
  for await (const key of paced(objects.unknown()))
    if (keys.push(key) === removalsPerRequest) await removeKeys(store, keys.splice(0), []);
  // Remove the plan, the marker and the owner last: another worker needs the plan to continue, and a later
  // job needs the owner to clean up.
  const ordered = [planName, markName, ownerName].map((name) => staging + name);
  await removeKeys(
    store,
    keys,
    ordered.filter((key) => last.includes(key)),
  );
  await removeEmptyFolders(store, staging);
}

/** Removes `last` after `keys` and in their order, unless one request removes all. */
async function removeKeys(
  store: ProbedStore,
  keys: readonly string[],
  last: readonly string[],
): Promise<void> {
  const all = [...keys, ...last];
  const left = all.length > 1 ? ((await store.removeTogether?.(all)) ?? all) : all;
  await inParallel(
    left.filter((key) => !last.includes(key)),
    changesAtATime,
    (key) => store.remove(key),
  );
  for (const key of last) if (left.includes(key)) await store.remove(key);
}

/** Stops the manifests that are being uploaded in the stagings whose keys begin with `prefix`, except in the staging `own`. */
export async function dropManifestUploads(store: ObjectStore, prefix: string, own?: string): Promise<void> {
  for await (const page of store.list(prefix, (folder) => !folder.endsWith(`/${valuesFolder}`))) {
    for (const object of page) {
      if (!manifestNote.test(object.key) || (own !== undefined && object.key.startsWith(own))) continue;
      for (const upload of await notedUploads(store, object)) await store.dropUpload(upload);
    }
  }
}

/**
 * Returns the uploads that a staged object records; an empty list if another worker has removed that object.
 */
export async function notedUploads(
  store: ObjectStore,
  { key, bytes, version }: StoredObject,
): Promise<readonly NotedUpload[]> {
  try {
    return JSON.parse(bufferOf(await store.read(key, { start: 0, end: bytes, version })).toString());
  } catch (error) {
    if (isMissing(error)) return [];
    throw error;
  }
}
