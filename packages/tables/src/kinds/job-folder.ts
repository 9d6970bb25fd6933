/** The output folder of a job that writes tables. It takes the job's plain files, and those of each table that lies in it. */
import { FanfoldError } from "@fanfold/job";
import { skippedOutputName, twinOf } from "@fanfold/records";
import { includesJob, type ManifestFile, manifestName } from "@fanfold/stores";
import type { Destination } from "../output/committer.js";
import { discardDestination, publicationError } from "../output/destination.js";
import { outputExists } from "../output/disk/output-target.js";
import { fileCommitter, publicationOf } from "../output/file-committer.js";
import type { NewFiles, OutputSite } from "../output/output-site.js";
import type { AfterStep, PublishRequest } from "../output/publish-request.js";
import { filesOf, manifestWith, type ShortManifest } from "../output/short-manifest.js";
import { removeAbandoned } from "../output/updates/abandoned-jobs.js";
import { TableUpdate } from "../output/updates/table-update.js";

export interface JobFolder {
  /** Fails if the job could not publish here. Returns whether it has removed files that may have been in a table's way. */
  check(): Promise<boolean>;
  /** @param request without the files of tables that lie elsewhere */
  begin(request: PublishRequest, afterStep: AfterStep): Promise<FolderCommit>;
}

/** One phase of the folder's commit. It returns a result only if that differs from the files that it lists. */
export interface FolderCommit {
  /** @param isNeeded false if no table needs the staged files any more */
  prepare(
    isNeeded: boolean,
  ): Promise<{ readonly listed: readonly ManifestFile[]; readonly result?: ShortManifest }>;
  /** Returns the prepared files, if tables take theirs from them. */
  list(): Promise<readonly ManifestFile[]>;
  /** Moves the files of these tables into their folders, where readers ignore them until the log lists them. */
  moveIn(folders: readonly string[]): Promise<void>;
  /** Commits the plain files, and removes the staging. */
  commit(): Promise<ShortManifest | undefined>;
}

interface Contents {
  readonly site: OutputSite;
  /** The prefixes of the tables in the folder. */
  readonly folders: readonly string[];
  /** Whether the job has outputs of plain files. */
  readonly hasFiles: boolean;
}

export function jobFolder(destination: Destination, contents: Contents): JobFolder {
  if (contents.folders.length === 0) return plainFolder(destination, contents);
  return {
    check: () => checkShared(destination, contents),
    begin: async (request, afterStep) =>
      sharedCommit(request, await newFilesOf(request, afterStep), contents, afterStep),
  };
}

/** Whether a file of the output is a data file of the table with this prefix. */
export function isInTable(folder: string, name: string): boolean {
  return name.startsWith(folder) && /^(?:[^/]*=[^/]*\/)*part-[^/]*\.parquet$/.test(name.slice(folder.length));
}

/** A folder without tables is published like that of any other job. */
function plainFolder(destination: Destination, { site, hasFiles }: Contents): JobFolder {
  return {
    async check() {
      if (hasFiles) await fileCommitter(destination).check();
      else await removeAbandoned(site, destination.warn).catch(() => undefined);
      return false;
    },
    async begin(all, afterStep) {
      const { loading: _loading, once: _once, partition: _partition, basis: _basis, ...unmarked } = all;
      // Without outputs, the folder takes only lists of skipped records. It then has no rows, and so no mark or key.
      const request = {
        ...(hasFiles ? all : ({ ...unmarked, force: false, mode: "append" } as const)),
        tables: undefined,
      };
      const isEmpty = !hasFiles && all.tasks.every(({ outputs }) => outputs.length === 0);
      const committer = fileCommitter(request);
      return {
        prepare: async () => ({
          listed: [],
          ...(!isEmpty && { result: await committer.prepare(request, afterStep) }),
        }),
        list: async () => [],
        moveIn: async () => undefined,
        async commit() {
          if (!isEmpty) return committer.commit(request, afterStep);
          await discardDestination(request.out, request.jobId);
          afterStep("remove staging");
          return undefined;
        },
      };
    },
  };
}

/** Tables may stand beside plain files that jobs update in place, but not in a folder that was published as a whole. */
async function checkShared(
  { out, mode, force, warn }: Destination,
  { site, folders, hasFiles }: Contents,
): Promise<boolean> {
  site.checkCalls([hasFiles ? "rename folders" : "rename files", "make hard links"]);
  const hasRemoved = await removeAbandoned(site, warn);
  const manifest = await site.files.head(manifestName);
  if (manifest === undefined) return hasRemoved;
  let isTaken = manifest.mode === undefined || folders.includes("");
  for await (const { name } of isTaken ? [] : filesOf(site.files.parts(manifestName)))
    isTaken ||= folders.some((folder) => name.startsWith(folder));
  if (isTaken) {
    const message = `${out} holds the plain files of an earlier job, so it cannot take a table with a log. Choose another folder.`;
    throw new FanfoldError("OUTPUT_EXISTS", message, { details: { path: out } });
  }
  if (hasFiles && mode === undefined && !force) throw outputExists(out);
  return hasRemoved;
}

/** Returns the job's files, which are named and moved as in an append. Empty files are left out, because a log has the table's columns. */
async function newFilesOf(request: PublishRequest, afterStep: AfterStep): Promise<NewFiles> {
  const tasks = request.tasks.map((task) => ({
    ...task,
    outputs: task.outputs.filter((file) => file.records > 0 || twinOf(file) !== undefined),
  }));
  return (await publicationOf({ ...request, mode: "append", tasks }, afterStep)).newFiles();
}

function sharedCommit(
  request: PublishRequest,
  files: NewFiles,
  { site, folders, hasFiles }: Contents,
  afterStep: AfterStep,
): FolderCommit {
  const { out, jobId, mode = "append" } = request;
  const list = (): Promise<readonly ManifestFile[]> => Array.fromAsync(files.list());
  // The plain files are prepared together with those of the tables.
  const update = new TableUpdate(
    site,
    { ...files, prepare: () => manifestWith(request, []) },
    { ...request, mode, tableFolders: folders, isWhole: request.mode === undefined },
    afterStep,
  );
  return {
    list,
    async prepare(isNeeded) {
      if (!isNeeded && !(await site.staging.exists(jobId))) return { listed: [] };
      // Ignore a failure if the list of files exists: an earlier try has then succeeded, and another worker may
      // have started to move the files.
      await files.prepare().catch((error: unknown) => list().catch(() => isNeeded && Promise.reject(error)));
      const listed = await list().catch((error: unknown) => (isNeeded ? Promise.reject(error) : []));
      const stray = listed.find(
        ({ name }) =>
          !name.startsWith(`${skippedOutputName}/`) && !folders.some((each) => isInTable(each, name)),
      );
      if (hasFiles) await update.prepare();
      else if (stray !== undefined)
        request.warn?.({
          code: "OUTPUT_FORM",
          text: `${stray.name} is not part of the table in ${out}, so a vacuum will delete it`,
        });
      return { listed };
    },
    async moveIn(open) {
      const isMoved = (name: string): boolean => {
        const folder = folders.find((each) => name.startsWith(each));
        return folder === undefined ? !hasFiles : open.includes(folder);
      };
      if (open.length > 0) await files.moveIn(() => site.staging.exists(jobId), isMoved);
      afterStep("add the files");
    },
    async commit() {
      if (hasFiles) await update.commit().catch((error: unknown) => failPlainFiles(site, jobId, error));
      else await (files.removeStaging?.() ?? site.staging.remove(jobId));
      afterStep("remove staging");
      return undefined;
    },
  };
}

/** Throws the error, with the detail whether the plain files are published. */
async function failPlainFiles({ out, files }: OutputSite, jobId: string, error: unknown): Promise<never> {
  const { code, message, details, cause } = publicationError(out, error);
  const isPublished = includesJob(await files.head(manifestName).catch(() => undefined), jobId);
  const published = isPublished ? `the plain files in ${out}` : "";
  throw new FanfoldError(code, message, { details: { ...details, published }, cause });
}
