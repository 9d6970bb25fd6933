/** Publishes plain files: by a rename or by filling a folder on a disk, by completing uploads in a store, or by updating either in place. */
import { manifestName, pendingName } from "../manifest.js";
import { inTurns } from "../steps.js";
import { isInStore } from "../stores/object-place.js";
import type { Committer, Destination } from "./committer.js";
import { checkTarget } from "./disk/output-target.js";
import { Publication } from "./disk/publication.js";
import { type OutputSite, siteOf } from "./output-site.js";
import type { AfterStep, PublishRequest } from "./publish-request.js";
import { removeAbandoned } from "./updates/abandoned-jobs.js";

export function fileCommitter(destination: Destination): Committer {
  return {
    check: () => check(destination),
    prepare: async (request, afterStep) => (await publicationOf(request, afterStep)).prepare(),
    commit: async (request, afterStep) => (await publicationOf(request, afterStep)).commit(),
  };
}

async function publicationOf(
  request: PublishRequest,
  afterStep: AfterStep,
): Promise<Pick<Publication, "prepare" | "commit">> {
  if (request.mode !== undefined)
    return new (await import("./updates/table-update.js")).TableUpdate(
      await siteOf(request.out),
      request,
      afterStep,
    );
  if (!isInStore(request.out)) return new Publication(request, afterStep);
  const { ObjectPublication } = await import("./objects/object-publication.js");
  const { outputStoreOf } = await import("../stores/known-stores.js");
  const { store, key } = await outputStoreOf(request.out);
  return new ObjectPublication(store, key, request, afterStep);
}

async function check(destination: Destination): Promise<void> {
  const { out, mode, warn } = destination;
  const site = await siteOf(out);
  const isUpdated = async (): Promise<boolean> =>
    mode !== undefined && (await isTable(site).catch(() => false));
  // If the place cannot be reached, the check says why.
  const failure = await removeAbandoned(site, warn).catch((error: unknown) => error);
  if (failure === undefined && (await isUpdated())) return;
  try {
    if (isInStore(out)) await (await import("./objects/earlier-objects.js")).checkObjects(out, destination);
    else await inTurns(checkTarget(out, destination));
  } catch (error) {
    // Another job may have begun the table meanwhile.
    if (!(await isUpdated())) throw error;
  }
}

async function isTable({ files }: OutputSite): Promise<boolean> {
  return (
    (await files.head(pendingName))?.mode !== undefined || (await files.head(manifestName)) !== undefined
  );
}
