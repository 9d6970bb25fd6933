/** Decides where the journals of a job's async steps are stored, and how they are written. */
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { JournalFolder, Journals } from "@fanfold/dataflow";
import { closeLike, isInStore, objectLocation, objectPlaceOf, resolveLocation } from "@fanfold/stores";
import { sharedStagingOf, valuesLocation } from "@fanfold/tables";
import { JournalFile } from "./journal-files.js";
import { journalFolder } from "./journal-folder.js";
import { JournalObjects } from "./journal-objects.js";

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

/**
 * Creates a folder in a cache on a disk, which no more users can read than the output. A cache that does not lie beside an output has
 * nothing to follow, and is created for its owner alone.
 */
export function protectCache(cacheDir: string, name: string, out: string | null | undefined): void {
  if (isInStore(cacheDir)) return;
  const onDisk = out && !isInStore(out) ? resolveLocation(out) : undefined;
  try {
    mkdirSync(dirname(cacheDir), { recursive: true });
    mkdirSync(cacheDir, {
      recursive: true,
      mode: onDisk && dirname(onDisk) === dirname(cacheDir) ? 0o777 : 0o700,
    });
    mkdirSync(join(cacheDir, name), { recursive: true });
    if (onDisk) closeLike(onDisk, join(cacheDir, name));
  } catch {
    // A cache that cannot be changed may still be read. The first write reports the problem.
  }
}

export function cacheFolder(cacheDir: string, name: string): JournalFolder {
  return journalsIn(`${cacheDir.replace(/\/$/, "")}/${name}`, true);
}

/** @param makesParents false for a folder inside a job's staging folder, which must not be recreated after the job has ended */
function journalsIn(location: string, makesParents: boolean): JournalFolder {
  return journalFolder(location, (name) =>
    isInStore(location)
      ? new JournalObjects(`${location}/${name}`)
      : new JournalFile(location, name, makesParents),
  );
}

export interface JournalPlaces extends Pick<Journals, "jobId" | "attempt" | "series" | "winner"> {
  /** The job's output. Temporary journals are kept in its staging area, and removed with it. */
  readonly out: string | null;
  /** The folder for temporary journals if the job has no output. */
  readonly localDir: string;
  readonly cacheDir: string | undefined;
  /** The output whose access rights the cache follows. Default: `out`. */
  readonly cacheFollows?: string | undefined;
}

export function journalsAt({ out, localDir, cacheDir, cacheFollows, ...attempt }: JournalPlaces): Journals {
  return {
    ...attempt,
    cached(name) {
      if (cacheDir === undefined) return undefined;
      protectCache(cacheDir, name, cacheFollows ?? out);
      return cacheFolder(cacheDir, name);
    },
    fingerprintOf: async (functions) => (await import("./step-fingerprint.js")).stepFingerprint(functions),
    temporary(step) {
      const name = `journals-${step}`;
      if (out === null) return journalsIn(join(localDir, name), false);
      const staging = sharedStagingOf(out, attempt.jobId);
      return journalsIn(
        staging === undefined ? valuesLocation(out, attempt.jobId, name) : join(staging, name),
        false,
      );
    },
  };
}
