/** What `pending-input.ts` does on disk, for a store. */
import { manifestName, pendingName } from "../manifest.js";
import { manifestHeadAt } from "../stores/manifest-head.js";
import { type InputStore, isMissing } from "../stores/object-store.js";
import { S3Error } from "../stores/s3-error.js";
import { beingPublished, changedWhileListed } from "./pending-input.js";

/**
 * Watches a folder, whose key is empty or ends in a slash, and those above it. Returns the check to make after the listing.
 *
 * @throws `INPUT_UNREADABLE`; the check also `INPUT_CHANGED`
 */
export async function watchOutputs(
  store: InputStore,
  folder: string,
  locationOf: (key: string) => string,
): Promise<() => Promise<void>> {
  const folders = ["", ...Array.from(folder.matchAll(/\//g), ({ index }) => folder.slice(0, index + 1))];
  const publishers = (): Promise<(string | undefined)[]> =>
    Promise.all(folders.map((each) => publisherOf(store, each, locationOf(each))));
  const before = await publishers();
  return async () => {
    const changed = (await publishers()).findIndex((jobId, index) => jobId !== before[index]);
    if (changed >= 0) throw changedWhileListed(locationOf(folders[changed]!));
  };
}

async function publisherOf(store: InputStore, folder: string, path: string): Promise<string | undefined> {
  const jobIn = async (name: string): Promise<string | undefined> => {
    try {
      return (await manifestHeadAt(store, folder + name))?.jobId;
    } catch (error) {
      // Credentials may reach no further than the input. Only S3 tells such a refusal from a failure.
      if (error instanceof S3Error && error.status !== 403 && !isMissing(error)) throw error;
      return undefined;
    }
  };
  // In this order, because `_PENDING` goes after `_SUCCESS` has come.
  const pending = await jobIn(pendingName);
  const complete = await jobIn(manifestName);
  if (pending !== undefined && complete === undefined) throw beingPublished(path, `job ${pending}`);
  return complete;
}
