/**
 * Keeps a job from reading half of another job's output, on a disk or in a store.
 *
 * A listing takes time. The files of an output change only while it has no `_SUCCESS`, so a listing is complete if the same job's
 * manifest is there before and after it. An update of a table is the exception: its `_PENDING` names the files to leave out.
 */
import { FanfoldError, type Warning, withFlags } from "@fanfold/job";
import type { ManifestPart } from "@fanfold/stores";
import {
  eachInParallel,
  includesJob,
  isAccessDenied,
  type ManifestHead,
  manifestName,
  paced,
  pendingName,
  uncountedNames,
} from "@fanfold/stores";
import { partitionFolderOf } from "./partition-folder.js";

const checksAtATime = 32;

/** Reads the manifests of one disk or bucket. */
export interface Manifests {
  pathOf(folder: string, name: string): string;
  head(folder: string, name: string): Promise<ManifestHead | undefined>;
  parts(folder: string, name: string): AsyncIterable<ManifestPart>;
  /** Whether an error of `parts` means that the manifest was removed or replaced. */
  isChange(error: unknown): boolean;
  /**
   * Whether a folder that has only the `_PENDING` manifest `pending` is already committed, and so may be
   * read.
   */
  isCommitted?(folder: string, pending: ManifestHead): boolean;
}

/**
 * An output folder that was discovered during the listing. The listing shows the version of its manifest, but
 * not which job wrote it.
 */
export interface ListedOutput {
  /**
   * Whether Fanfold wrote the folder's `_SUCCESS`. False if the file is missing, or is empty like those of
   * other programs.
   */
  readonly isOwn: boolean;
  isUnchanged(): Promise<boolean>;
}

/** The findings of a listing, for the comparison with manifests. */
interface Listing {
  isRead(output: string): boolean;
  /** Whether a file would be read, but is not there. */
  isMissing(path: string): boolean;
  /** Whether a partition's folder is gone. */
  isRemoved(folder: string): boolean;
}

/** An update of a table has committed during the listing. The table is whole, so it can be listed again. */
export class UpdatedWhileListed extends FanfoldError {
  constructor(path: string) {
    super(
      "INPUT_CHANGED",
      `${path} was updated each time that this job listed its files; run the job again`,
      { details: { path } },
    );
  }
}

/** Watches the folders that a listing reads, and detects if a job has changed an output in them meanwhile. */
export class OutputWatch {
  /** The watched folders that a job has published. */
  readonly published: Set<string> = new Set();
  /**
   * For each watched folder, the id of the job that had published it, or what the listing showed of its
   * manifest; `undefined` if it had no output.
   */
  readonly #watched = new Map<string, string | ListedOutput | undefined>();
  readonly #manifests: Manifests;

  constructor(manifests: Manifests) {
    this.#manifests = manifests;
  }

  has(folder: string): boolean {
    return this.#watched.has(folder);
  }

  /**
   * Starts watching a folder. Call it before the folder is listed. @throws `INPUT_UNREADABLE` if a job is
   * publishing the folder
   */
  async add(folder: string): Promise<void> {
    this.#watch(folder, (await this.#publisherOf(folder))?.jobId);
  }

  /** Like `add` with one request less. It leaves it to `check` to notice a job that is publishing. */
  async addIfComplete(folder: string): Promise<void> {
    this.#watch(folder, (await this.#manifests.head(folder, manifestName).catch(ignoreRefusal))?.jobId);
  }

  #watch(folder: string, jobId: string | undefined): void {
    this.#watched.set(folder, jobId);
    if (jobId !== undefined) this.published.add(folder);
  }

  addListed(folder: string, listed: ListedOutput): void {
    // Do not replace the entry of a folder that was watched before the listing, because its check is
    // stricter.
    if (!this.has(folder) || typeof this.#watched.get(folder) === "object") this.#watched.set(folder, listed);
  }

  /**
   * Checks that no watched output has changed, and returns the paths of the files to leave out. Call it after
   * the listing. @throws `INPUT_CHANGED`, `INPUT_UNREADABLE`
   */
  async check(): Promise<ReadonlySet<string>> {
    const uncounted = new Set<string>();
    await eachInParallel(paced(this.#watched), checksAtATime, async ([folder, seen]) => {
      const [jobId, listed] = typeof seen === "string" ? [seen] : [undefined, seen];
      if (jobId !== undefined || listed?.isOwn) await this.#addUncounted(folder, uncounted);
      if (await listed?.isUnchanged()) return;
      const isSame = async (): Promise<boolean> =>
        (await this.#manifests.head(folder, manifestName).catch(ignoreRefusal))?.jobId === jobId;
      if (jobId !== undefined && (await isSame())) return;
      const publisher = await this.#publisherOf(folder);
      if (publisher?.jobId === jobId) return;
      throw publisher?.mode === undefined ? changedWhileListed(folder) : new UpdatedWhileListed(folder);
    });
    return uncounted;
  }

  /**
   * Returns warnings for the watched outputs whose manifests list missing files. Call it before `check`, which fails if the output
   * has changed instead.
   */
  async missingFiles(listing: Listing): Promise<Warning[]> {
    const warnings: Warning[] = [];
    await eachInParallel(paced(this.#watched), checksAtATime, async ([folder, seen]) => {
      if ((typeof seen === "string" || seen?.isOwn) && listing.isRead(folder))
        warnings.push(...(await this.#missingIn(folder, listing)));
    });
    return warnings.sort((a, b) => (a.text < b.text ? -1 : 1));
  }

  async #missingIn(folder: string, { isMissing, isRemoved }: Listing): Promise<Warning[]> {
    const { parts, pathOf } = this.#manifests;
    let [count, first, isUpdated] = [0, "", false];
    /** The first missing file whose partition, if it has one, is still there. */
    let lost: string | undefined;
    try {
      for await (const { files = [], mode } of parts(folder, manifestName)) {
        isUpdated ||= mode !== undefined;
        for (const { name, records } of files) {
          if (!(records > 0) || /(^|\/)[._]/.test(name) || !isMissing(pathOf(folder, name))) continue;
          if (count++ === 0) first = name;
          const partition = partitionFolderOf(name);
          lost ??= partition !== undefined && isRemoved(pathOf(folder, partition)) ? undefined : name;
        }
      }
    } catch {
      // The manifest may be another program's, or the credentials may not cover it.
    }
    if (count === 0) return [];
    const which = count === 1 ? `${first}, which is` : `${count} files, such as ${lost ?? first}, that are`;
    const text = `${pathOf(folder, manifestName)} lists ${which} missing, so the input lacks those rows`;
    if (lost !== undefined || !isUpdated)
      return [{ code: "DATA_LEFT_OUT", text: `${text}; restore the files, or write that output again` }];
    // Retention may run before every read, so only advice keeps a nightly job from failing for ever.
    const advice = "whole partitions were deleted, and the table's next update stops listing them";
    return [{ code: "EXTRAS_LEFT_OUT", text: `${text}: ${advice}` }];
  }

  /**
   * Adds to `uncounted` the files that are not part of a table because of an unfinished update: its new files
   * before the commit, or the replaced ones after it.
   */
  async #addUncounted(folder: string, uncounted: Set<string>): Promise<void> {
    const { head, parts, pathOf, isChange } = this.#manifests;
    const pending = await head(folder, pendingName).catch(ignoreRefusal);
    if (pending?.mode === undefined) return;
    const isCommitted = includesJob(await head(folder, manifestName), pending.jobId);
    try {
      for await (const part of parts(folder, pendingName)) {
        if ((part.jobId ?? pending.jobId) !== pending.jobId) throw new UpdatedWhileListed(folder);
        for (const name of uncountedNames(part, isCommitted)) uncounted.add(pathOf(folder, name));
      }
    } catch (error) {
      throw isChange(error) ? new UpdatedWhileListed(folder) : error;
    }
  }

  /**
   * Returns the manifest of the job that has published a folder, if any. Other programs write `_SUCCESS` and
   * `_PENDING` files too, so only a valid manifest counts.
   */
  async #publisherOf(folder: string): Promise<ManifestHead | undefined> {
    // Read `_PENDING` first. It does not disappear before `_SUCCESS` exists, so this order cannot miss both.
    const pending = await this.#manifests.head(folder, pendingName).catch(ignoreRefusal);
    const complete = await this.#manifests.head(folder, manifestName).catch(ignoreRefusal);
    if (pending === undefined || complete !== undefined) return complete;
    const { jobId, main } = pending;
    if (this.#manifests.isCommitted?.(folder, pending)) return pending;
    throw beingPublished(folder, main === undefined ? `job ${jobId}` : `job ${jobId}, together with ${main}`);
  }
}

export function isManifestName(name: string): boolean {
  return name === manifestName || name === pendingName;
}

/**
 * Ignores a failure to read a manifest, because the credentials may cover nothing but the input. If the store
 * distinguishes such a refusal from other failures, those are rethrown.
 */
export function ignoreRefusal(error: unknown): undefined {
  if (isAccessDenied(error) === false) throw error;
  return undefined;
}

export function beingPublished(path: string, publisher: string): FanfoldError {
  const message = withFlags`${path} is being published by ${publisher}: it is not committed yet. If that job has failed, run it again with --force`;
  return new FanfoldError("INPUT_UNREADABLE", message, { details: { path } });
}

function changedWhileListed(path: string): FanfoldError {
  const message = `${path} was published or removed while this job listed its files; run the job again`;
  return new FanfoldError("INPUT_CHANGED", message, { details: { path } });
}
