/** An output in an object store. Every change needs a lease (`leased-store.ts`). */
import { isPortableName } from "@fanfold/job";
import {
  bufferOf,
  inParallel,
  isMissing,
  isReplaced,
  manifestHeadAt,
  manifestName,
  manifestPartsAt,
  type ObjectStore,
  whileTrue,
} from "@fanfold/stores";
import { insidePrefix, lockName } from "../disk/earlier-output.js";
import type { Note, OutputSite, SiteStaging } from "../output-site.js";
import { writeConditionally, writeUnlessChanged } from "./conditional-write.js";
import { checkObjects } from "./earlier-objects.js";
import { writeText } from "./object-manifest.js";
import { discardObjects, ObjectPublication } from "./object-publication.js";
import {
  below,
  markName,
  ownerName,
  requestsAtATime,
  stagingPrefix,
  valuesFolder,
} from "./object-staging.js";

export function storeSite(out: string, store: ObjectStore, key: string): OutputSite {
  const lock = below(key, lockName);
  const staging = stagingIn(store, key);
  return {
    out,
    files: {
      head: (name) => manifestHeadAt(store, below(key, name)),
      parts: (name) => manifestPartsAt(store, below(key, name)),
      async write(jobId, name, text, holds) {
        const place = { key: below(key, name), staging: stagingPrefix(key, jobId), jobId };
        // Another job may commit while this worker's lease lasts, and its manifest must stay.
        const write =
          name === manifestName
            ? await writeUnlessChanged(store, place.key, place.staging + valuesFolder)
            : undefined;
        await whileTrue(store, holds, (leased) => writeText(leased, place, text), write);
      },
      async remove(names, holds) {
        await whileTrue(store, holds, async (leased) => {
          await inParallel(names, requestsAtATime, (name) => leased.remove(below(key, name)));
        });
      },
    },
    staging,
    checkTarget: (options) => checkObjects(out, options),
    lock: {
      read: () => noteAt(store, lock),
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
    newFiles: (request, afterStep) => new ObjectPublication(store, key, request, afterStep).newFiles(),
  };
}

function stagingIn(store: ObjectStore, key: string): SiteStaging {
  const prefix = below(key, insidePrefix);
  return {
    async jobs() {
      const jobs = new Set<string>();
      for await (const page of store.list(prefix))
        for (const object of page) jobs.add(/^([^/]*)\//.exec(object.key.slice(prefix.length))?.[1] ?? "");
      return [...jobs].filter(isPortableName);
    },
    exists: async (jobId) => (await store.find(stagingPrefix(key, jobId) + markName)) !== undefined,
    owner: (jobId) => noteAt(store, stagingPrefix(key, jobId) + ownerName),
    setOwner: (jobId, text) => store.write(stagingPrefix(key, jobId) + ownerName, Buffer.from(text)),
    remove: (jobId) => discardObjects(store, key, jobId),
  };
}

async function noteAt(store: ObjectStore, key: string): Promise<Note | undefined> {
  for (let tries = 1; ; tries += 1) {
    const found = await store.find(key);
    if (found === undefined) return undefined;
    const { bytes: end, version, modifiedMs } = found;
    try {
      const text = end === 0 ? "" : bufferOf(await store.read(key, { start: 0, end, version })).toString();
      return { text, version, modifiedMs };
    } catch (error) {
      // Another process may have changed the object between the two requests.
      if (tries === triesMax || !(isMissing(error) || isReplaced(error))) throw error;
    }
  }
}

const triesMax = 10;
