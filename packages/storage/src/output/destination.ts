/** Where a job's output goes, as long as the job is not published: a folder, or a place in an object store. */

import { atOnceIfFew, inTurns } from "../steps.js";
import { isInStore } from "../stores/object-place.js";
import { checkTarget, type TargetOptions } from "./output-target.js";
import { prepareStaging, stagingRemoval } from "./staging.js";

/** Refuses a place that could not be published to, before any work. @throws `OUTPUT_EXISTS`, `OUTPUT_UNWRITABLE`, `DISK_FULL` */
export async function checkDestination(out: string, options: TargetOptions): Promise<void> {
  if (!isInStore(out)) return inTurns(checkTarget(out, options));
  const { checkObjects } = await import("./earlier-objects.js");
  await checkObjects(out, options);
}

/** Makes room for what the attempts of a job write. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL` */
export async function prepareDestination(out: string, jobId: string): Promise<void> {
  if (isInStore(out)) await (await import("./object-staging.js")).prepareObjects(out, jobId);
  else prepareStaging(out, jobId);
}

/** Removes all that a job which is over has prepared. May be repeated. A promise only where it takes long. @throws `OUTPUT_UNWRITABLE` */
export function discardDestination(out: string, jobId: string): Promise<void> | undefined {
  return isInStore(out) ? discardObjectsOf(out, jobId) : atOnceIfFew(stagingRemoval(out, jobId));
}

async function discardObjectsOf(out: string, jobId: string): Promise<void> {
  const { discardObjects } = await import("./object-publication.js");
  const { outputStoreOf } = await import("../stores/known-stores.js");
  const { store, key } = await outputStoreOf(out);
  await discardObjects(store, key, jobId);
}
