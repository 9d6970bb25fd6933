/** Looks before a run's first task for a job that has stopped in its commit. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Warn } from "@fanfold/job";
import { includesJob, manifestName } from "@fanfold/stores";
import { publicationError, siteOf } from "../destination.js";
import type { OutputSite } from "../output-site.js";
import { cleanUp } from "./abandoned-jobs.js";
import { fateOf, fateOfAppend, type NextRun, undecidedError } from "./commit-rules.js";
import { type Held, lockHolder } from "./commit-state.js";
import { decisionOf } from "./decided-commit.js";
import { hasStopped, pollMs } from "./output-lock.js";

/**
 * Refuses an append that may or may not repeat a stopped one. Its commit would refuse too, but only after its tables and sinks have
 * taken the rows. @throws `OUTPUT_CONFLICT`
 */
export async function checkStoppedJob(
  out: string,
  next: NextRun & { readonly warn?: Warn | undefined },
): Promise<void> {
  try {
    const site = await siteOf(out);
    let [held, silentMs] = [await lockHolder(site), 0];
    while (held !== undefined) {
      const refusal = await refusalFor(site, held, next);
      if (refusal === undefined) return;
      if (hasStopped(held, silentMs)) throw refusal;
      if (silentMs === 80 * pollMs)
        next.warn?.({
          code: "WAITING",
          text: `job ${held.jobId} holds the lock on ${out}, but is not responding`,
        });
      await sleep(pollMs);
      const now = await lockHolder(site);
      // A job that renews its lock is alive.
      if (now?.note.version !== held.note.version) return;
      silentMs += pollMs;
      held = now;
    }
  } catch (error) {
    throw publicationError(out, error);
  }
}

async function refusalFor(
  site: OutputSite,
  { jobId, owner, after }: Held,
  next: NextRun,
): Promise<Error | undefined> {
  const [decision, manifest] = [await decisionOf(site, jobId), await site.files.head(manifestName)];
  // A cluster finishes the commit of its job, unless that has failed.
  const mayBeRepeated = owner !== undefined || decision?.hasFailed === true;
  const stopped = mayBeRepeated ? [...after, jobId] : after;
  if (manifest !== undefined && stopped.includes(manifest.jobId))
    if (fateOfAppend({ jobId: manifest.jobId, origin: manifest.origin }, next) === "ask")
      return undecidedError(site.out, manifest.jobId, "committed");
  const isOpen = mayBeRepeated && fateOf({ decision, life: "lost" }, next) === "ask";
  return isOpen ? undecidedError(site.out, jobId, "decided") : undefined;
}

/**
 * Removes the replaced files and the lock of a job that `_SUCCESS` includes, whether or not it is alive. A run without tasks calls it,
 * because it never takes the lock.
 */
export async function finishCommittedJob(out: string): Promise<void> {
  const site = await siteOf(out);
  const held = await lockHolder(site);
  if (held !== undefined && includesJob(await site.files.head(manifestName), held.jobId))
    await cleanUp(site, held.jobId);
}
