import { existsSync } from "node:fs";
import { join } from "node:path";
import { garbageRemoval, type Steps } from "@fanfold/stores";
import { discardedSuffix, insidePrefix, lockName, stagingInside } from "./earlier-output.js";

import { hasBegun, undoFilling } from "./undone-filling.js";

/**
 * Restores the files that dead jobs have moved aside in this folder without the lock, as those of 0.7.0 and earlier did. Until that is
 * done, it is impossible to tell which files Fanfold wrote.
 */
export function* undoOthers(out: string, jobId: string): Steps {
  for (const name of yield* stagingInside(out)) {
    const staging = join(out, name);
    if (name === `${insidePrefix}${jobId}` || !hasBegun(staging)) continue;
    // If the lock has passed on, this worker is late, and the other job is alive.
    if (!existsSync(join(out, lockName, jobId))) return;
    if (!name.endsWith(discardedSuffix)) yield* undoFilling(out, staging, name.slice(insidePrefix.length));
    yield* garbageRemoval(staging);
  }
}
