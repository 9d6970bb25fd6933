/** An output in an object store. Every change needs a lease (`leased-store.ts`). */
import { isPortableName } from "@fanfold/job";
import {
  changesAtATime,
  type Files,
  filesInStore,
  includesJob,
  inParallel,
  manifestChunkBytes,
  manifestHeadIn,
  manifestName,
  type ObjectStore,
  pendingName,
  removeEmptyFolders,
  removeObjects,
  startOf,
  together,
} from "@fanfold/stores";
import { insidePrefix, lockName } from "../disk/earlier-output.js";
import type { OutputSite, SiteStaging } from "../output-site.js";
import { writeConditionally } from "./conditional-write.js";
import { checkObjects } from "./earlier-objects.js";
import { removeBelow, removePending, renewVersion, replaceManifest } from "./object-manifest.js";
import {
  below,
  dropManifestUploads,
  markName,
  ownerName,
  removeStaging,
  stagingPrefix,
  valuesFolder,
} from "./object-staging.js";

export function storeSite(out: string, store: ObjectStore, key: string): OutputSite {
  const lock = below(key, lockName);
  const files = filesInStore(store, key);
  const staging = stagingIn(store, key, files);
  return {
    out,
    files,
    writeManifest: async (jobId, name, text, holds) =>
      void (await replaceManifest(store, { key, name, jobId, mayBeUndone: true }, text, holds)),
    removeFiles: async (names, holds) => void (await removeBelow(store, key, names, holds)),
    async findManifest(name) {
      const found = await startOf(store, below(key, name), manifestChunkBytes);
      if (found === undefined) return undefined;
      const { start, version, modifiedMs } = found;
      return { head: manifestHeadIn(start), version, modifiedMs };
    },
    fenceManifest: () => renewVersion(store, key),
    fenceRemovals: async () => undefined,
    staging,
    checkTarget: (options) => checkObjects(out, options),
    checkCalls: () => undefined,
    async isClearOf(jobId) {
      const hasEntries = async (): Promise<boolean> => {
        const own = below(key, insidePrefix + jobId);
        for await (const page of store.list(below(key, insidePrefix)))
          if (page.some((each) => each.key === lock || each.key.startsWith(own))) return true;
        return false;
      };
      const [pending, isStaged] = await together([files.head(pendingName), hasEntries()]);
      if (isStaged || pending?.jobId === jobId) return false;
      await removeEmptyFolders(store, stagingPrefix(key, jobId));
      return true;
    },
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
      remove: async (_, holds) => void (await removeBelow(store, key, [lockName], holds)),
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
    note: (jobId, name) => files.note(stagingPrefix("", jobId) + valuesFolder + name),
    setNote(jobId, name, text) {
      const note = stagingPrefix(key, jobId) + valuesFolder + name;
      return text === undefined ? store.remove(note) : store.write(note, Buffer.from(text));
    },
    remove: (jobId, isReplacedNext = false) => discardObjects(store, key, { jobId, isReplacedNext }),
  };
}

/**
 * Removes everything that a failed job has prepared, and those of its files that it has already published.
 * Files that it has replaced are not restored. Idempotent, and safe to call after the job has succeeded.
 */
async function discardObjects(
  store: ObjectStore,
  key: string,
  { jobId, isReplacedNext }: { readonly jobId: string; readonly isReplacedNext: boolean },
): Promise<void> {
  const output = filesInStore(store, key);
  // Remove the job's marker first, so that a worker that is still publishing stops.
  await store.remove(stagingPrefix(key, jobId) + markName);
  await dropManifestUploads(store, stagingPrefix(key, jobId));
  const announced = isReplacedNext ? undefined : await output.head(pendingName);
  if (announced?.jobId === jobId && announced.mode === undefined) {
    const complete = await output.head(manifestName);
    let hasEarlier = false;
    for await (const { files = [], replaces } of includesJob(complete, jobId)
      ? []
      : output.parts(pendingName)) {
      hasEarlier ||= replaces !== undefined;
      await inParallel(files, changesAtATime, async ({ name }) => {
        const isOwn = async (): Promise<boolean> => (await store.find(below(key, name)))?.owner === jobId;
        await removeObjects(store, [below(key, name)], isOwn);
      });
    }
    // Keep `_PENDING` if an earlier output was partly replaced, because it is then the only list of that
    // output's remaining files. It lets later jobs replace them, and keeps jobs from reading them.
    if (complete !== undefined || !hasEarlier) await removePending(store, key, jobId);
  }
  await removeStaging(store, stagingPrefix(key, jobId));
}
