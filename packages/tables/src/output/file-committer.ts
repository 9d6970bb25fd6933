/** The three protocols for plain files. `tables/known-tables.ts` chooses among them. */
import { manifestName, outputStoreOf, pendingName } from "@fanfold/stores";
import type { Committer, Destination } from "./committer.js";
import { discardDestination } from "./destination.js";
import { Publication } from "./disk/publication.js";
import { type OutputSite, siteOf } from "./output-site.js";
import type { AfterStep, PublishRequest } from "./publish-request.js";
import { removeAbandoned } from "./updates/abandoned-jobs.js";

type Protocol = (
  request: PublishRequest,
  afterStep: AfterStep,
) => Promise<Pick<Publication, "prepare" | "commit">>;

/** Publishes a new output on a disk, by a rename or by filling the folder. */
export const byRename: Protocol = async (request, afterStep) => new Publication(request, afterStep);

/** Publishes a new output in a store, by completing its uploads. */
export const byUploads: Protocol = async (request, afterStep) => {
  const { store, key } = await outputStoreOf(request.out);
  return new (await import("./objects/object-publication.js")).ObjectPublication(
    store,
    key,
    request,
    afterStep,
  );
};

/** Updates an output in place, on a disk or in a store. */
export const byUpdate: Protocol = async (request, afterStep) =>
  new (await import("./updates/table-update.js")).TableUpdate(await siteOf(request.out), request, afterStep);

export function fileCommitter(destination: Destination, protocol: Protocol): Committer {
  return {
    check: () => check(destination),
    prepare: async (request, afterStep) => (await protocol(request, afterStep)).prepare(),
    commit: async (request, afterStep) => (await protocol(request, afterStep)).commit(),
    abort: async (jobId) => discardDestination(destination.out, jobId),
  };
}

async function check(destination: Destination): Promise<void> {
  const { out, mode, warn } = destination;
  const site = await siteOf(out);
  const isUpdated = async (): Promise<boolean> =>
    mode !== undefined && (await isTable(site).catch(() => false));
  // Do not throw a failure of the cleanup. If the output cannot be reached, `checkTarget` reports why.
  const failure = await removeAbandoned(site, warn).catch((error: unknown) => error);
  if (failure === undefined && (await isUpdated())) return;
  try {
    await site.checkTarget(destination);
  } catch (error) {
    // Ignore the error if another job has created the table meanwhile, so that this job can update it.
    if (!(await isUpdated())) throw error;
  }
}

async function isTable({ files }: OutputSite): Promise<boolean> {
  return (
    (await files.head(pendingName))?.mode !== undefined || (await files.head(manifestName)) !== undefined
  );
}
