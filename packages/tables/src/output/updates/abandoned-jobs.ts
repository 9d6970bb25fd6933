/** Completes or removes the unfinished work of killed jobs at an output. */

import type { Warn } from "@fanfold/job";
import { includesJob, manifestName, together } from "@fanfold/stores";
import type { OutputSite } from "../output-site.js";
import { settlePending } from "../pending-folder.js";
import { fateOf } from "./commit-rules.js";
import { lockHolder } from "./commit-state.js";
import { decisionOf } from "./decided-commit.js";
import { isOwnerGone } from "./job-owner.js";
import { hasDeadOwner, releaseLock } from "./output-lock.js";
import { discardAt } from "./pending-update.js";

/**
 * Cleans up after the killed jobs at an output. A failure only causes a warning, because the caller's own
 * work does not depend on it. Returns whether there were any.
 */
export async function removeAbandoned(site: OutputSite, warn?: Warn): Promise<boolean> {
  const [holder, jobs] = await together([lockHolder(site), site.staging.jobs()]);
  const dead = new Set(holder !== undefined && hasDeadOwner(holder) ? [holder.jobId] : []);
  for (const jobId of jobs) {
    const owner = await site.staging.owner(jobId).catch(() => undefined);
    if (owner !== undefined && isOwnerGone(owner)) dead.add(jobId);
  }
  if (holder !== undefined && dead.has(holder.jobId) && (await awaitsNextCommit(site, holder.jobId)))
    dead.delete(holder.jobId);
  for (const jobId of dead) {
    await cleanUp(site, jobId).catch((error: Error) =>
      warn?.({
        code: "UPKEEP_INCOMPLETE",
        text: `job ${jobId} was killed, and its files at ${site.out} could not be removed: ${error.message}`,
      }),
    );
  }
  return dead.size > 0;
}

/** Whether a killed job's rows may have to be published. The next commit decides that, because it knows its own rows. */
async function awaitsNextCommit(site: OutputSite, jobId: string): Promise<boolean> {
  const fate = fateOf({ decision: await decisionOf(site, jobId), life: "dead" }, {});
  return fate !== "undo" && !includesJob(await site.files.head(manifestName), jobId);
}

/** Stops a killed job permanently, and completes or removes what it has left. */
export async function cleanUp(site: OutputSite, jobId: string): Promise<void> {
  const published = await site.files.head(manifestName);
  const isPublished = published?.jobId === jobId;
  for (const folder of isPublished ? (published.folders ?? []) : []) await settlePending(folder, jobId);
  await discardAt(site, jobId);
  // Keep the lock of a killed job that has committed an append. It tells the next append that it may be a
  // retry of that job.
  if (!isPublished || published.origin === undefined) await releaseLock(site, jobId);
}
