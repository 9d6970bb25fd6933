/**
 * A worker's local copy of the plan for publishing to an object store.
 *
 * The first worker to finish removes the stored plan. A slower worker may then remove the new `_SUCCESS`
 * instead of the old one, and needs the plan to write it again.
 */

import {
  DiskSort,
  isMissing,
  type Manifest,
  type ManifestFile,
  type ManifestPart,
  paced,
  type Upload,
  type UploadedPart,
} from "@fanfold/stores";

/** The stored plan is the manifest, with an upload in each entry. */
export interface PlannedFile extends ManifestFile {
  readonly upload: Upload & { readonly parts: readonly UploadedPart[] };
}

export function withoutUpload({ upload: _, ...file }: PlannedFile): ManifestFile {
  return file;
}

export class PublicationPlan {
  /** All entries use the same sort key, so they keep their order. */
  readonly #files = new DiskSort<PlannedFile>();
  #replaced: DiskSort<boolean> | undefined;
  /** Whether this worker has sent `_PENDING`. */
  isAnnounced = false;
  /** Whether an additional folder has all its files. Any other folder is done once it has the job's `_SUCCESS`. */
  isFilled = false;
  /** See `Manifest`. */
  follows: string | undefined;
  /**
   * The totals of the published files. They differ from the job's totals if files were rewritten with another
   * schema.
   */
  totals: Manifest["totals"] = {};

  /** Reads the list of files to publish from the object store; undefined if the list has been removed. */
  static async read(parts: AsyncIterable<ManifestPart>): Promise<PublicationPlan | undefined> {
    const plan = new PublicationPlan();
    try {
      for await (const { files = [], totals } of parts) {
        for (const file of files) plan.#files.add("", file as PlannedFile);
        plan.totals = totals ?? plan.totals;
      }
      return plan;
    } catch (error) {
      plan.close();
      if (isMissing(error)) return undefined;
      throw error;
    }
  }

  files(): AsyncIterable<ManifestFile> {
    return paced(this.#each(withoutUpload));
  }

  uploads(): AsyncIterable<PlannedFile["upload"]> {
    return paced(this.#each(({ upload }) => upload));
  }

  /** The files of the earlier output that this worker has announced to remove; undefined if there was no such output. */
  replaced(): AsyncIterable<string> | undefined {
    const names = this.#replaced;
    function* each(): Generator<string> {
      for (const [name] of names!.entries()) yield name;
    }
    return names && paced(each());
  }

  async setReplaced(names: AsyncIterable<string> | undefined): Promise<void> {
    this.#replaced?.close();
    this.#replaced = names && new DiskSort<boolean>();
    for await (const name of names ?? []) this.#replaced!.add(name, true);
  }

  close(): void {
    this.#replaced?.close();
    this.#files.close();
  }

  *#each<T>(pick: (file: PlannedFile) => T): Generator<T> {
    for (const [, groups] of this.#files.groups())
      for (const group of groups) for (const file of group.values()) yield pick(file);
  }
}
