/** What `pending-input.ts` does on disk, for a store. */
import { includesJob, manifestName, pendingName, uncountedNames } from "../manifest.js";
import { inParallel } from "../stores/in-parallel.js";
import { manifestHeadAt, manifestPartsAt } from "../stores/manifest-head.js";
import { type InputStore, isMissing, isReplaced, type StoredObject } from "../stores/object-store.js";
import { S3Error } from "../stores/s3-error.js";
import { beingPublished, changedWhileListed, isManifestName } from "./pending-input.js";

const checksAtATime = 32;

/**
 * Watches a folder, whose key is empty or ends in a slash, and those above it. Returns the check to make after the listing, which gives
 * the keys that do not count.
 *
 * @throws `INPUT_UNREADABLE`; the check also `INPUT_CHANGED`
 */
export async function watchOutputs(
  store: InputStore,
  folder: string,
  locationOf: (key: string) => string,
): Promise<() => Promise<string[]>> {
  const folders = ["", ...Array.from(folder.matchAll(/\//g), ({ index }) => folder.slice(0, index + 1))];
  const publishers = (): Promise<(string | undefined)[]> =>
    Promise.all(folders.map((each) => publisherOf(store, each, locationOf(each))));
  const before = await publishers();
  return async () => {
    const outputs = folders.filter((_, index) => before[index] !== undefined);
    const uncounted = await Promise.all(outputs.map((each) => uncountedIn(store, each, locationOf(each))));
    const changed = (await publishers()).findIndex((jobId, index) => jobId !== before[index]);
    if (changed >= 0) throw changedWhileListed(locationOf(folders[changed]!));
    return uncounted.flat();
  };
}

/** Returns the keys that an unfinished update has added to a table, or has replaced. */
async function uncountedIn(store: InputStore, folder: string, path: string): Promise<string[]> {
  const pending = await manifestHeadAt(store, folder + pendingName).catch(ignoreRefusal);
  if (pending?.mode === undefined) return [];
  const isCommitted = includesJob(await manifestHeadAt(store, folder + manifestName), pending.jobId);
  const keys: string[] = [];
  try {
    for await (const part of manifestPartsAt(store, folder + pendingName)) {
      if ((part.jobId ?? pending.jobId) !== pending.jobId) throw changedWhileListed(path);
      for (const name of uncountedNames(part, isCommitted)) keys.push(folder + name);
    }
  } catch (error) {
    throw isMissing(error) || isReplaced(error) ? changedWhileListed(path) : error;
  }
  return keys;
}

/** The outputs that a listing comes across. Their keys are empty or end in a slash. */
export class ListedOutputs {
  /** Folder → the version of `_SUCCESS` that was listed first; undefined if it has only `_PENDING`. */
  readonly #versions = new Map<string, string | undefined>();
  /** The folders whose `_SUCCESS` is not empty, as that of other programs is. */
  readonly #own = new Set<string>();
  readonly #matters: (folder: string) => boolean;

  constructor(matters: (folder: string) => boolean) {
    this.#matters = matters;
  }

  get pending(): string[] {
    return [...this.#versions.keys()].filter((folder) => this.#versions.get(folder) === undefined);
  }

  /**
   * Adds the page that follows `previousKey`. Returns true if the listing must be repeated: an output began on an earlier page
   * than its manifest, and may have been replaced between the two.
   */
  add(page: readonly StoredObject[], previousKey: string | undefined): boolean {
    let isLate = false;
    for (const { key, version, bytes } of page) {
      const name = key.slice(key.lastIndexOf("/") + 1);
      if (!isManifestName(name)) continue;
      const folder = key.slice(0, -name.length);
      if (this.#versions.get(folder) !== undefined || !this.#matters(folder)) continue;
      this.#versions.set(folder, name === manifestName ? version : undefined);
      if (name === manifestName && bytes > 0) this.#own.add(folder);
      isLate ||= name === manifestName && bytes > 0 && previousKey?.startsWith(folder) === true;
    }
    return isLate;
  }

  /** Call it after the listing. Returns the keys that do not count. @throws `INPUT_CHANGED`, `INPUT_UNREADABLE` */
  async check(store: InputStore, locationOf: (key: string) => string): Promise<string[]> {
    const uncounted = await inParallel([...this.#own], checksAtATime, (folder) =>
      uncountedIn(store, folder, locationOf(folder)),
    );
    await inParallel([...this.#versions], checksAtATime, async ([folder, version]) => {
      const found = await store.find(folder + manifestName).catch(ignoreRefusal);
      if (found !== undefined && found.version === version) return;
      const path = locationOf(folder);
      if ((await publisherOf(store, folder, path)) !== undefined) throw changedWhileListed(path);
    });
    return uncounted.flat();
  }
}

/** Credentials may reach no further than the input. Only S3 tells such a refusal from a failure. */
export function ignoreRefusal(error: unknown): undefined {
  if (error instanceof S3Error && error.status !== 403) throw error;
  return undefined;
}

async function publisherOf(store: InputStore, folder: string, path: string): Promise<string | undefined> {
  const jobIn = async (name: string): Promise<string | undefined> =>
    (await manifestHeadAt(store, folder + name).catch(ignoreRefusal))?.jobId;
  // In this order, because `_PENDING` goes after `_SUCCESS` has come.
  const pending = await jobIn(pendingName);
  const complete = await jobIn(manifestName);
  if (pending !== undefined && complete === undefined) throw beingPublished(path, `job ${pending}`);
  return complete;
}
