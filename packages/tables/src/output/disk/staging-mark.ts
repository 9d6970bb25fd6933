/**
 * Marker files that one worker writes, so that other workers can test whether they see the same storage at
 * that path.
 */
import { access, readdir, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { mountedLocations, outputError } from "@fanfold/stores";
import { stagingDirOf } from "./staging.js";

/**
 * Writes a marker into a job's staging folder. It is removed with that folder. @throws `OUTPUT_UNWRITABLE`,
 * `DISK_FULL`
 */
export async function markStaging(out: string, jobId: string, mark: string): Promise<void> {
  const staging = stagingDirOf(out, jobId);
  await writeFile(join(staging, `mark-${mark}`), "").catch((error: unknown) => {
    throw outputError(staging, error);
  });
}

export async function hasStagingMark(out: string, jobId: string, mark: string): Promise<boolean> {
  const look = (): Promise<boolean> =>
    access(join(stagingDirOf(out, jobId), `mark-${mark}`)).then(
      () => true,
      () => false,
    );
  if (await look()) return true;
  // Read the parent folders and look again, because a network file system remembers that a name was missing
  // until its folder is read.
  for (const folder of [...parentsOf(out).reverse(), out]) await readdir(folder).catch(() => undefined);
  return await look();
}

/**
 * The prefix of the marker files of `fanfold cluster check`. Inputs ignore them, because their names begin
 * with a dot.
 */
const probePrefix = ".storage-check-";

/**
 * Returns the marker files of one check at a location; undefined for a location in a store, which is the same
 * for all workers.
 */
export function probeMarksAt(location: string, probe: string): ProbeMarks | undefined {
  return mountedLocations([location]).length === 0 ? undefined : new ProbeMarks(location, probe);
}

/**
 * The marker files with which one run of `fanfold cluster check` tests that workers share a folder. They are
 * in the given folder or, if it does not exist, in its nearest ancestor.
 */
export class ProbeMarks {
  readonly #path: string;
  readonly #prefix: string;

  constructor(path: string, probe: string) {
    this.#path = path;
    this.#prefix = `${probePrefix}${probe}-`;
  }

  /** @throws the system's error */
  async write(workerId: string): Promise<void> {
    await writeFile(join(await this.#folder(), this.#prefix + workerId), workerId, { flush: true });
  }

  /** Returns the id of the worker whose marker sorts first. */
  async first(): Promise<string | undefined> {
    const names = await readdir(await this.#folder()).catch(() => []);
    return names
      .filter((name) => name.startsWith(this.#prefix))
      .sort()[0]
      ?.slice(this.#prefix.length);
  }

  async remove(workerId: string): Promise<void> {
    await rm(join(await this.#folder(), this.#prefix + workerId), { force: true }).catch(() => undefined);
  }

  async #folder(): Promise<string> {
    for (const path of [this.#path, ...parentsOf(this.#path)])
      if ((await stat(path).catch(() => undefined))?.isDirectory() === true) return path;
    return this.#path;
  }
}

/** Returns the ancestors of a path, nearest first. */
function parentsOf(path: string): string[] {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...parentsOf(parent)];
}
