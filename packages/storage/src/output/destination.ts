/** Where a job's output goes, as long as the job is not published: a folder, or a place in an object store. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { manifestName, pendingName } from "../manifest.js";
import { atOnceIfFew, inTurns } from "../steps.js";
import { isInStore } from "../stores/object-place.js";
import { removeAbandoned } from "./abandoned-jobs.js";
import { lockName } from "./earlier-output.js";
import { ownJob } from "./job-owner.js";
import { OutputLock } from "./output-lock.js";
import { type OutputSite, siteOf } from "./output-site.js";
import { checkTarget, type TargetOptions } from "./output-target.js";
import { discardAt } from "./pending-update.js";
import { publicationError } from "./publication.js";
import type { PublishRequest } from "./publish-request.js";
import { prepareStaging, stagingRemoval } from "./staging.js";

/**
 * Cleans up after killed jobs, and refuses a place that could not be published to, before any work.
 *
 * @throws `OUTPUT_EXISTS`, `OUTPUT_UNWRITABLE`, `DISK_FULL`
 */
export async function checkDestination(
  out: string,
  options: TargetOptions & Pick<PublishRequest, "mode" | "warn">,
): Promise<void> {
  const site = await siteOf(out);
  const isUpdated = async (): Promise<boolean> =>
    options.mode !== undefined && (await isTable(site).catch(() => false));
  // If the place cannot be reached, the check says why.
  const failure = await removeAbandoned(site, options.warn).catch((error: unknown) => error);
  if (failure === undefined && (await isUpdated())) return;
  try {
    if (isInStore(out)) await (await import("./earlier-objects.js")).checkObjects(out, options);
    else await inTurns(checkTarget(out, options));
  } catch (error) {
    // Another job may have begun the table meanwhile.
    if (!(await isUpdated())) throw error;
  }
}

async function isTable({ files }: OutputSite): Promise<boolean> {
  return (
    (await files.head(pendingName))?.mode !== undefined || (await files.head(manifestName)) !== undefined
  );
}

/**
 * Makes room for what the attempts of a job write. If the job `endsWithProcess`, later jobs remove all that once this process is gone.
 *
 * @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`
 */
export async function prepareDestination(out: string, jobId: string, endsWithProcess = false): Promise<void> {
  if (isInStore(out)) await (await import("./object-staging.js")).prepareObjects(out, jobId);
  else prepareStaging(out, jobId);
  if (!endsWithProcess) return;
  await ownJob(await siteOf(out), jobId).catch((error: unknown) =>
    Promise.reject(publicationError(out, error)),
  );
}

/** Removes all that a job which is over has prepared. May be repeated. A promise only where it takes long. @throws `OUTPUT_UNWRITABLE` */
export function discardDestination(out: string, jobId: string): Promise<void> | undefined {
  const mayHoldLock = isInStore(out) || existsSync(join(out, lockName));
  return mayHoldLock ? discardAndUnlock(out, jobId) : atOnceIfFew(stagingRemoval(out, jobId));
}

async function discardAndUnlock(out: string, jobId: string): Promise<void> {
  const site = await siteOf(out);
  await discardAt(site, jobId);
  await new OutputLock(site, jobId).release();
}
