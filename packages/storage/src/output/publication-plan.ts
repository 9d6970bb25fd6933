/**
 * A worker's own copy of what is to be published to an object store.
 *
 * The first worker to finish removes the stored plan. A slower one may then remove the new `_SUCCESS` in place of the old one,
 * and needs the plan to write it again.
 */
import { DiskSort } from "../disk-sort.js";
import type { ManifestFile } from "../manifest.js";
import { paced } from "../steps.js";
import { manifestPartsAt } from "../stores/manifest-head.js";
import { isMissing, type ObjectStore, type Upload, type UploadedPart } from "../stores/object-store.js";
import { filesOf } from "./object-manifest.js";

/** The stored plan is the manifest, with an upload in each entry. */
export interface PlannedFile extends ManifestFile {
  readonly upload: Upload & { readonly parts: readonly UploadedPart[] };
}

export function withoutUpload({ upload: _, ...file }: PlannedFile): ManifestFile {
  return file;
}

export class PublicationPlan {
  /** All under one name, so they keep their order. */
  readonly #files = new DiskSort<PlannedFile>();

  /** Returns undefined if the plan is gone. */
  static async read(store: ObjectStore, key: string): Promise<PublicationPlan | undefined> {
    const plan = new PublicationPlan();
    try {
      for await (const file of filesOf(manifestPartsAt(store, key))) plan.#files.add("", file as PlannedFile);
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

  close(): void {
    this.#files.close();
  }

  *#each<T>(pick: (file: PlannedFile) => T): Generator<T> {
    for (const [, groups] of this.#files.groups())
      for (const group of groups) for (const file of group.values()) yield pick(file);
  }
}
