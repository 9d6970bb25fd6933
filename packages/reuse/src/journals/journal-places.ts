/** Decides where the journals of a job's async steps are stored. */
import { dirname, join } from "node:path";
import type { JournalFolder, Journals } from "@fanfold/dataflow";
import { isInStore, objectLocation, objectPlaceOf, resolveLocation } from "@fanfold/stores";
import { stagingDirOf, stagingPrefix, valuesFolder } from "@fanfold/tables";
import { journalsOnDisk } from "./journal-files.js";
import { journalsInStore } from "./journal-objects.js";

export const cacheDirName = ".fanfold-cache";

/**
 * Returns a job's cache folder: the named one, or else one next to the output, or else one in the working
 * directory.
 */
export function cacheDirOf(named: string | undefined, output: string | undefined): string {
  if (named !== undefined || output === undefined) return resolveLocation(named ?? cacheDirName);
  const out = resolveLocation(output);
  if (!isInStore(out)) return join(dirname(out), cacheDirName);
  const place = objectPlaceOf(out);
  return objectLocation({ ...place, key: place.key.replace(/[^/]*$/, cacheDirName) });
}

export function cacheFolder(cacheDir: string, name: string): JournalFolder {
  if (!isInStore(cacheDir)) return journalsOnDisk(join(cacheDir, name), true);
  return journalsInStore(`${cacheDir.replace(/\/$/, "")}/${name}`);
}

export interface JournalPlaces extends Pick<Journals, "jobId" | "attempt" | "winner"> {
  /** The job's output. Temporary journals are kept in its staging area, and removed with it. */
  readonly out: string | null;
  /** The folder for temporary journals if the job has no output. */
  readonly localDir: string;
  readonly cacheDir: string | undefined;
}

export function journalsAt({ out, localDir, cacheDir, ...attempt }: JournalPlaces): Journals {
  return {
    ...attempt,
    cached: (name) => (cacheDir === undefined ? undefined : cacheFolder(cacheDir, name)),
    temporary(step) {
      const name = `journals-${step}`;
      if (out === null || !isInStore(out))
        return journalsOnDisk(join(out === null ? localDir : stagingDirOf(out, attempt.jobId), name), false);
      const place = objectPlaceOf(out);
      const key = `${stagingPrefix(place.key, attempt.jobId)}${valuesFolder}${name}`;
      return journalsInStore(objectLocation({ ...place, key }));
    },
  };
}
