/** An output in an object store. Every change needs a lease (`leased-store.ts`). */
import { isPortableName } from "@fanfold/job";
import {
  type Files,
  filesInStore,
  inParallel,
  manifestName,
  type ObjectStore,
  pendingName,
  requestsAtATime,
  whileTrue,
} from "@fanfold/stores";
import { insidePrefix, lockName } from "../disk/earlier-output.js";
import type { OutputSite, SiteStaging } from "../output-site.js";
import { writeConditionally, writeUnlessChanged } from "./conditional-write.js";
import { checkObjects } from "./earlier-objects.js";
import { removePending, writeText } from "./object-manifest.js";
import { below, markName, ownerName, removeStaging, stagingPrefix, valuesFolder } from "./object-staging.js";

export function storeSite(out: string, store: ObjectStore, key: string): OutputSite {
  const lock = below(key, lockName);
  const files = filesInStore(store, key);
  const staging = stagingIn(store, key, files);
  return {
    out,
    files,
    async writeManifest(jobId, name, text, holds) {
      const place = { key: below(key, name), staging: stagingPrefix(key, jobId), jobId };
      // Another job may commit while this worker's lease lasts, and its manifest must stay.
      const write =
        name === manifestName
          ? await writeUnlessChanged(store, place.key, place.staging + valuesFolder)
          : undefined;
      await whileTrue(store, holds, (leased) => writeText(leased, place, text), write);
    },
    async removeFiles(names, holds) {
      await whileTrue(store, holds, (leased) => filesInStore(leased, key).remove(names));
    },
    staging,
    checkTarget: (options) => checkObjects(out, options),
    lock: {
      read: () => files.note(lockName),
      swap: (jobId, text, present) =>
        writeConditionally(store, {
          key: lock,
          bytes: Buffer.from(text),
          version: present?.version,
          scratchPrefix: stagingPrefix(key, jobId) + valuesFolder,
          jobId,
          isRunning: (other) => (isPortableName(other) ? staging.exists(other) : Promise.resolve(false)),
        }),
      remove: async (_, holds) => void (await whileTrue(store, holds, (leased) => leased.remove(lock))),
    },
  };
}

function stagingIn(store: ObjectStore, key: string, files: Files): SiteStaging {
  return {
    async jobs() {
      const jobs = new Set<string>();
      for await (const page of files.list(insidePrefix))
        for (const { name } of page) jobs.add(/^([^/]*)\//.exec(name.slice(insidePrefix.length))?.[1] ?? "");
      return [...jobs].filter(isPortableName);
    },
    exists: async (jobId) => (await store.find(stagingPrefix(key, jobId) + markName)) !== undefined,
    owner: (jobId) => files.note(stagingPrefix("", jobId) + ownerName),
    setOwner: (jobId, text) => files.write(stagingPrefix("", jobId) + ownerName, Buffer.from(text)),
    remove: (jobId) => discardObjects(store, key, jobId),
  };
}

/**
 * Removes everything that a failed job has prepared, and those of its files that it has already published.
 * Files that it has replaced are not restored. Idempotent, and safe to call after the job has succeeded.
 */
async function discardObjects(store: ObjectStore, key: string, jobId: string): Promise<void> {
  const output = filesInStore(store, key);
  // Remove the job's marker first, so that a worker that is still publishing stops.
  await store.remove(stagingPrefix(key, jobId) + markName);
  const announced = await output.head(pendingName);
  if (announced?.jobId === jobId && announced.mode === undefined) {
    const complete = await output.head(manifestName);
    let hasEarlier = false;
    for await (const { files = [], replaces } of complete?.jobId === jobId ? [] : output.parts(pendingName)) {
      hasEarlier ||= replaces !== undefined;
      await inParallel(files, requestsAtATime, async ({ name }) => {
        const isOwn = async (): Promise<boolean> => (await store.find(below(key, name)))?.owner === jobId;
        await whileTrue(store, isOwn, (leased) => leased.remove(below(key, name)));
      });
    }
    // Keep `_PENDING` if an earlier output was partly replaced, because it is then the only list of that
    // output's remaining files. It lets later jobs replace them, and keeps jobs from reading them.
    if (complete !== undefined || !hasEarlier) await removePending(store, key, jobId);
  }
  await removeStaging(store, stagingPrefix(key, jobId));
}
