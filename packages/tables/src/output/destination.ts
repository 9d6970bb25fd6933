/** Prepares and removes a job's staging at its output, which is a folder or a location in an object store. */
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { FanfoldError } from "@fanfold/job";
import { isDiskFull } from "@fanfold/records";
import {
  atOnceIfFew,
  chunksOfFile,
  filesAt,
  isGone,
  isInStore,
  objectOutputError,
  outputError,
  outputStoreOf,
  syncFolderIfAny,
} from "@fanfold/stores";
import { lockName } from "./disk/earlier-output.js";
import { moveFile } from "./disk/moved-file.js";
import { prepareStaging, stagingDirOf, stagingRemoval } from "./disk/staging.js";
import type { OutputSite } from "./output-site.js";
import { receiptOf } from "./updates/decided-commit.js";
import { disownJob, ownJob } from "./updates/job-owner.js";
import { releaseLock } from "./updates/output-lock.js";
import { discardAt } from "./updates/pending-update.js";

/**
 * Converts an error of a publication. A full disk is reported as such even for a store, because publishing
 * also writes local files.
 */
export function publicationError(out: string, error: unknown): FanfoldError {
  return isInStore(out) && !isDiskFull(error) ? objectOutputError(out, error) : outputError(out, error);
}

export async function siteOf(out: string): Promise<OutputSite> {
  if (!isInStore(out)) return (await import("./disk/folder-site.js")).folderSite(out);
  const { store, key } = await outputStoreOf(out);
  return (await import("./objects/store-site.js")).storeSite(out, store, key);
}

/**
 * Creates the staging for a job's attempts. If the job `endsWithProcess`, later jobs remove that staging once
 * this process is gone.
 *
 * @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`
 */
export async function prepareDestination(out: string, jobId: string, endsWithProcess = false): Promise<void> {
  const own = async (): Promise<void> => {
    if (endsWithProcess)
      await ownJob(await siteOf(out), out, jobId).catch((error: unknown) =>
        Promise.reject(publicationError(out, error)),
      );
  };
  if (isInStore(out)) return (await import("./objects/object-staging.js")).prepareObjects(out, jobId, own);
  prepareStaging(out, jobId);
  await own();
}

/**
 * Removes everything that an ended job has prepared. Idempotent. Returns a promise only if the work takes
 * long. @throws `OUTPUT_UNWRITABLE`
 */
export function discardDestination(out: string, jobId: string): Promise<void> | undefined {
  disownJob(out, jobId);
  const hasMore =
    isInStore(out) || existsSync(join(out, lockName)) || existsSync(stagingDirOf(out, receiptOf(jobId)));
  return hasMore ? discardAndUnlock(out, jobId) : atOnceIfFew(stagingRemoval(out, jobId));
}

/**
 * Puts a local file durably at `name` below `root`. A file of that name must have the same bytes, and is kept.
 * If the name `isRandom`, no such file is looked for, which on S3 would need the right to list the bucket.
 *
 * @param rest is awaited now and then during an upload
 * @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`
 */
export async function placeFile(
  { path, bytes, isRandom }: { readonly path: string; readonly bytes: number; readonly isRandom?: true },
  root: string,
  name: string,
  rest: () => Promise<void> | undefined,
): Promise<void> {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (const chunk of chunksOfFile(path)) {
      yield chunk;
      await rest();
    }
  }
  try {
    const files = await filesAt(root);
    const unlessGone = (error: unknown): unknown => (isGone(error) ? undefined : Promise.reject(error));
    if (!isRandom && (await files.stat(name).catch(unlessGone))) return;
    if (isInStore(root)) return await files.write(name, { chunks: chunks(), bytes });
    const to = join(root, name);
    files.makeFolder(dirname(name), true);
    await moveFile({ from: path, to, bytes }, join(root, `.${randomUUID()}.tmp`));
    for (let folder = dirname(to); folder.length >= root.length; folder = dirname(folder))
      await syncFolderIfAny(folder);
    await syncFolderIfAny(dirname(root));
  } catch (error) {
    throw publicationError(root, error);
  }
}

async function discardAndUnlock(out: string, jobId: string): Promise<void> {
  const site = await siteOf(out);
  if (await site.isClearOf?.(jobId).catch(() => false)) return;
  await discardAt(site, jobId);
  await releaseLock(site, jobId);
  if (await site.staging.exists(receiptOf(jobId))) await site.staging.remove(receiptOf(jobId));
}
