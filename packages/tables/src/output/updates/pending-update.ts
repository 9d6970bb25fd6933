/** Cleans up after an update of a table (`table-update.ts`), at whichever step it was interrupted. */
import { includesJob, manifestName, pendingName, uncountedNames } from "@fanfold/stores";
import type { OutputSite } from "../output-site.js";
import { isUpdating } from "./commit-rules.js";

/** Stops a job permanently, and removes all its leftovers except its lock. Idempotent. */
export async function discardAt(site: OutputSite, jobId: string, isReplacedNext = false): Promise<void> {
  // Fence the job first, so that it cannot commit after the manifest has been read.
  await site.staging.remove(jobId, isReplacedNext);
  await endUpdate(site, jobId);
}

/** Removes the `_PENDING` of a job that has no staging any more, and first the files that do not count. */
export async function endUpdate(site: OutputSite, jobId: string): Promise<void> {
  if (!(await isPending(site, jobId))) return;
  if (!includesJob(await site.files.head(manifestName), jobId)) await site.fenceManifest();
  if (!(await removeUncounted(site, jobId))) return;
  await site.removeFiles([pendingName], () => isPending(site, jobId));
}

/** Removes the files that a committed update replaces, or those that an uncommitted one adds. Returns false if the job has no pending update. */
export async function removeUncounted(site: OutputSite, jobId: string): Promise<boolean> {
  if (!(await isPending(site, jobId))) return false;
  const isCommitted = includesJob(await site.files.head(manifestName), jobId);
  try {
    for await (const part of site.files.parts(pendingName))
      await site.removeFiles(uncountedNames(part, isCommitted).filter(isBelow), () => isPending(site, jobId));
  } catch (error) {
    // Ignore the error if the update is no longer pending, because another worker has then finished the
    // cleanup.
    if (await isPending(site, jobId)) throw error;
  }
  return true;
}

export async function isPending({ files }: OutputSite, jobId: string): Promise<boolean> {
  return isUpdating({ pending: await files.head(pendingName) }, jobId);
}

/** Rejects names that leave the output, because a manifest may have been edited. */
export function isBelow(name: string): boolean {
  return !/(^|[/\\])\.\.([/\\]|$)/.test(name);
}
