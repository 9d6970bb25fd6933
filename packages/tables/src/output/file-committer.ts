/** Commits plain files: as a new output, or as an update of an existing one. */

import { isMergeOutput } from "@fanfold/job";
import { twinOf } from "@fanfold/records";
import { isInStore, manifestName, outputStoreOf, pendingName } from "@fanfold/stores";
import type { NamedMark } from "../input/unmarked-outputs.js";
import type { Committer, Destination } from "./committer.js";
import { siteOf } from "./destination.js";
import { Publication } from "./disk/publication.js";
import { statesOfFolders } from "./folder-marks.js";
import type { OutputSite } from "./output-site.js";
import type { AfterStep, PublishRequest } from "./publish-request.js";
import { hasJobId } from "./published-names.js";
import { removeAbandoned } from "./updates/abandoned-jobs.js";

/** Chooses how a job's files enter the output: by renames on a disk, and by completing their uploads in a store. */
export async function publicationOf(
  given: PublishRequest,
  afterStep: AfterStep,
): Promise<Pick<Publication, "prepare" | "commit" | "newFiles"> & { readonly site?: OutputSite }> {
  // The result of a merge is only for the commit of its table.
  const tasks = given.tasks.map((task) => ({
    ...task,
    outputs: task.outputs.filter(({ name }) => !isMergeOutput(name)),
  }));
  const request = { ...given, tasks };
  if (!isInStore(request.out)) return new Publication(request, afterStep);
  const { store, key } = await outputStoreOf(request.out);
  const { ObjectPublication } = await import("./objects/object-publication.js");
  return new ObjectPublication(store, key, request, afterStep);
}

/**
 * Whether a job can replace an output in a store as an update does, which keeps the old one whole until the commit. None of its files
 * may take the name of an old one, and no other folder may have to appear with it.
 */
function replacesSideBySide({ out, jobId, force, tasks, main, others = [] }: PublishRequest): boolean {
  if (!force || !isInStore(out) || main !== undefined || others.length > 0) return false;
  const files = tasks.flatMap(({ outputs }) => outputs).filter((file) => twinOf(file) === undefined);
  return files.length > 0 && files.every(({ path }) => hasJobId(path, jobId));
}

export function fileCommitter(destination: Destination): Committer {
  const protocol = async (
    request: PublishRequest,
    afterStep: AfterStep,
  ): Promise<Pick<Publication, "prepare" | "commit">> => {
    const publication = await publicationOf(request, afterStep);
    const isWhole = destination.mode === undefined;
    if (isWhole && !replacesSideBySide(request)) return publication;
    const { TableUpdate } = await import("./updates/table-update.js");
    return new TableUpdate(
      publication.site ?? (await siteOf(request.out)),
      publication.newFiles(),
      isWhole ? { ...request, mode: "append", isWhole } : request,
      afterStep,
    );
  };
  return {
    check: () => check(destination),
    state: async () => ({ tables: [], marks: await folderMarks(destination) }),
    prepare: async (request, afterStep) => (await protocol(request, afterStep)).prepare(),
    commit: async (request, afterStep) => (await protocol(request, afterStep)).commit(),
  };
}

export async function folderMarks(destination: Destination): Promise<readonly NamedMark[]> {
  return statesOfFolders((await siteOf(destination.out)).files, destination);
}

async function check(destination: Destination): Promise<void> {
  const { out, mode, loading, warn } = destination;
  const site = await siteOf(out);
  site.checkCalls(["rename folders", ...(loading === undefined ? [] : (["make hard links"] as const))]);
  const isUpdated = async (): Promise<boolean> =>
    mode !== undefined && (await isTable(site, destination).catch(() => false));
  // Do not throw a failure of the cleanup. If the output cannot be reached, `checkTarget` reports why.
  const cleanup = removeAbandoned(site, warn).catch(() => undefined);
  // There is seldom anything to clean up, so a store is checked meanwhile.
  const isFit = (): Promise<boolean> =>
    mode === undefined
      ? site.checkTarget(destination).then(
          () => true,
          () => false,
        )
      : isUpdated();
  if (isInStore(out) && (await isFit()) && (await cleanup) === false) return;
  if ((await cleanup) !== undefined && (await isUpdated())) return;
  try {
    await site.checkTarget(destination);
  } catch (error) {
    // Ignore the error if another job has created the table meanwhile, so that this job can update it.
    if (!(await isUpdated())) throw error;
  }
}

async function isTable({ files }: OutputSite, { out, loading }: Destination): Promise<boolean> {
  // `_PENDING` goes only after `_SUCCESS` has come, so the second look at that misses no table.
  const hasManifest = async (): Promise<boolean> => (await files.head(manifestName)) !== undefined;
  if ((await hasManifest()) || (await files.head(pendingName))?.mode !== undefined || (await hasManifest()))
    return true;
  // A load writes its list of files before its first commit.
  return (
    loading !== undefined &&
    !(await (await (await import("../input/loaded-files.js")).LoadedFiles.at(out)).isEmpty())
  );
}
