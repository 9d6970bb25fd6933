/**
 * Publishes a job's files as the next version of each of its Delta tables.
 *
 * The files move into the table under names with the job's id. Readers ignore them, because the log does not
 * list them yet. The commit then creates the next log file, which only one writer can do. A writer that loses
 * reads the new commits and retries. A `txn` action with the job's id records the commit, so repeating it
 * does nothing. No file that a commit could list is ever deleted, so a worker that was presumed dead cannot commit files
 * that are gone.
 */

import { type Basis, FanfoldError, isMergeOutput, type TableBasis } from "@fanfold/job";
import { skippedOutputName, twinOf } from "@fanfold/records";
import type { ManifestPart } from "@fanfold/stores";
import {
  currentStoreRun,
  includesJob,
  inParallel,
  type ManifestFile,
  manifestName,
  together,
} from "@fanfold/stores";
import {
  type AfterStep,
  type Committer,
  type Destination,
  discardDestination,
  filesOf,
  folderMarks,
  manifestOf,
  type NamedMark,
  type NewFiles,
  type OutputSite,
  type OutputState,
  outputExists,
  type PublishRequest,
  publicationError,
  publicationOf,
  removeAbandoned,
  type ShortManifest,
  shortManifest,
  siteOf,
  TableUpdate,
} from "@fanfold/tables";
import { partitionValuesOf } from "./added-file.js";
import { formsOf } from "./column-fit.js";
import { isTableAmong } from "./same-table.js";
import { Snapshot } from "./snapshot.js";
import { TableCommit, writableLogOf } from "./table-commit.js";
import { snapshotFor } from "./table-jobs.js";
import type { TableMerge } from "./table-merge.js";
import { TableTarget } from "./table-target.js";

interface OpenTable {
  readonly target: TableTarget;
  readonly snapshot: Snapshot;
}

/** The forms that the check of a run has seen, by table and as JSON, so that `describe` needs no further request. */
const checkedForms = (): Map<string, string | undefined> => new Map();

export async function deltaCommitter(destination: Destination): Promise<Committer> {
  return new DeltaCommitter(destination, await siteOf(destination.out));
}

class DeltaCommitter implements Committer {
  readonly #destination: Destination;
  readonly #site: OutputSite;
  readonly #targets: readonly TableTarget[];

  /** Whether outputs of plain files share the folder. They commit together, after the tables. */
  readonly #hasFiles: boolean;
  /** The tables whose commit was sent without an answer, and may still arrive. */
  readonly #inDoubt = new Set<string>();

  constructor(destination: Destination, site: OutputSite) {
    this.#destination = destination;
    this.#site = site;
    const tables = destination.tables!.filter(({ writer }) => writer.table !== undefined);
    this.#targets = tables.map((table) => new TableTarget(table, destination));
    this.#hasFiles = tables.length < destination.tables!.length;
  }

  async check(): Promise<void> {
    const { out, warn } = this.#destination;
    try {
      this.#site.checkCalls([this.#hasFiles ? "rename folders" : "rename files", "make hard links"]);
      const [, open] = await together([
        removeAbandoned(this.#site, warn).then(() => this.#checkManifest()),
        this.#openTables(),
      ]);
      for (const { target, snapshot } of open) {
        if (snapshot.version < 0) await this.#checkIsEmpty(target, snapshot);
        await writableLogOf(target.root);
        currentStoreRun()?.state(checkedForms).set(target.root, descriptionOf(target, snapshot));
      }
    } catch (error) {
      throw publicationError(out, error);
    }
  }

  /** Tables may stand beside plain files that jobs update in place, but not in a folder that was published as a whole. */
  async #checkManifest(): Promise<void> {
    const { out, mode, force } = this.#destination;
    const manifest = await this.#site.files.head(manifestName);
    if (manifest === undefined) return;
    let isTaken = manifest.mode === undefined || this.#targets[0]!.prefix === "";
    for await (const { name } of isTaken ? [] : filesOf(this.#site.files.parts(manifestName)))
      isTaken ||= this.#targets.some(({ prefix }) => name.startsWith(prefix));
    if (isTaken) {
      const message = `${out} holds the plain files of an earlier job, so it cannot take a Delta table. Choose another folder.`;
      throw new FanfoldError("OUTPUT_EXISTS", message, { details: { path: out } });
    }
    if (this.#hasFiles && mode === undefined && !force) throw outputExists(out);
  }

  async #checkIsEmpty(target: TableTarget, snapshot: Snapshot): Promise<void> {
    await target.checkIsEmpty().catch(async (error: unknown) => {
      // Another program may have created the table meanwhile.
      await snapshot.update();
      if (snapshot.version < 0) throw error;
      await target.check(snapshot);
    });
  }

  async state(read: readonly string[]): Promise<OutputState> {
    const isLoad = (this.#destination.loading ?? this.#destination.once) !== undefined;
    const [tables, marks]: [TableBasis[], NamedMark[]] = [[], []];
    for (const target of this.#targets) {
      const { root, isMerged } = target;
      const isRead = await isTableAmong(root, read);
      if (!isLoad && !isRead && !isMerged) continue;
      const snapshot = await Snapshot.of(root);
      if (isRead || isMerged) tables.push({ root, version: snapshot.version, isRead });
      if (isLoad) marks.push({ ...(await target.stateIn(snapshot)), output: target.table.name ?? "part" });
    }
    return { tables, marks: [...marks, ...(this.#hasFiles ? await folderMarks(this.#destination) : [])] };
  }

  async describe(): Promise<Basis["sinks"]> {
    const checked = currentStoreRun()?.state(checkedForms);
    const all = await inParallel(this.#targets, 1, async (target) => {
      const { root, table } = target;
      const description = checked?.has(root)
        ? checked.get(root)
        : descriptionOf(target, await Snapshot.of(root));
      return description === undefined ? [] : [{ output: table.name ?? "part", description }];
    });
    return all.flat();
  }

  async maintain(): Promise<void> {
    for (const { root, table } of this.#targets) {
      const { vacuumMs } = table.writer.table!;
      if (vacuumMs !== undefined)
        await (await import("./upkeep.js")).vacuumIdle(root, vacuumMs, this.#destination.warn);
    }
  }

  async prepare(request: PublishRequest, afterStep: AfterStep): Promise<ShortManifest> {
    const files = await this.#newFiles(request, afterStep);
    const open = await this.#openTables(request);
    if (await this.#hasEnded(request, open)) return summaryOf(request, []);
    // Ignore a failure if the list of files exists: an earlier try has then succeeded, and another worker may
    // have started to move the files.
    await files
      .prepare()
      .catch((error: unknown) => listOf(files).catch(() => open.length > 0 && Promise.reject(error)));
    const listed = await listOf(files).catch((error: unknown) =>
      open.length > 0 ? Promise.reject(error) : [],
    );
    const stray = listed.find(
      ({ name }) =>
        !name.startsWith(`${skippedOutputName}/`) && !this.#targets.some((target) => isOf(target, name)),
    );
    if (this.#hasFiles) await this.#fileUpdate(files, request, afterStep).prepare();
    else if (stray !== undefined)
      request.warn?.({
        code: "OUTPUT_FORM",
        text: `${stray.name} is not part of the Delta table in ${request.out}, so a vacuum will delete it`,
      });
    const merged = await inParallel(open, 1, async ({ target, snapshot }) => {
      const own = listed.filter(({ name }) => isOf(target, name));
      target.checkPartition(own.map(({ name }) => name));
      await target.checkLosses(
        snapshot,
        own.map(({ name, records }) => ({
          partitionValues: partitionValuesOf(name, target.partitions, target.forms),
          rows: records,
        })),
      );
      const merge = await mergeOf(target, request);
      await merge?.check(snapshot);
      for (const warning of merge?.warnings ?? []) request.warn?.(warning);
      return merge?.listed ?? [];
    });
    return summaryOf(request, [...listed, ...merged.flat()]);
  }

  async commit(request: PublishRequest, afterStep: AfterStep): Promise<ShortManifest> {
    const { jobId } = request;
    const files = await this.#newFiles(request, afterStep);
    let listed: readonly ManifestFile[] = [];
    let commits: readonly TableCommit[] = [];
    try {
      const read = async (): Promise<void> => {
        listed = await listOf(files);
      };
      const [, open] = await together([read(), this.#openTables(request)]);
      const isMoved = (name: string): boolean =>
        this.#isInTable(name) ? open.some(({ target }) => name.startsWith(target.prefix)) : !this.#hasFiles;
      if (open.length > 0) await files.moveIn(() => this.#site.staging.exists(jobId), isMoved);
      afterStep("add the files");
      commits = await this.#commitAll(open, listed, request, afterStep);
    } catch (error) {
      // Ignore the error if all tables have this job's commit: another worker was faster, and has removed the
      // staging.
      const roots = await this.#committedRoots(request);
      if (roots?.length !== this.#targets.length && !(await this.#hasEnded(request).catch(() => false)))
        throw withPublished(publicationError(request.out, error), roots, [...this.#inDoubt]);
    }
    if (this.#hasFiles)
      await this.#fileUpdate(files, request, afterStep)
        .commit()
        .catch(async (error: unknown) => {
          const roots = this.#targets.map(({ root }) => root);
          if (includesJob(await this.#site.files.head(manifestName).catch(() => undefined), jobId))
            roots.push(`the plain files in ${request.out}`);
          throw withPublished(publicationError(request.out, error), roots);
        });
    else await (files.removeStaging?.() ?? this.#site.staging.remove(jobId));
    afterStep("remove staging");
    for (const commit of commits) await commit.removeSkipped();
    for (const commit of commits) await commit.keepUp(afterStep);
    return summaryOf(request, listed);
  }

  /** Whether an earlier try has made every commit that the job needs, and has removed the staging. */
  async #hasEnded(request: PublishRequest, known?: readonly OpenTable[]): Promise<boolean> {
    const open = known ?? (await this.#openTables(request));
    return (
      open.every(({ target, snapshot }) => target.needsNoCommit(snapshot, request)) &&
      !(await this.#site.staging.exists(request.jobId))
    );
  }

  /** Returns the update that commits the plain files, which are already prepared. */
  #fileUpdate(all: NewFiles, request: PublishRequest, afterStep: AfterStep): TableUpdate {
    const files: NewFiles = { ...all, prepare: () => summaryOf(request, []) };
    const tableFolders = this.#targets.map(({ prefix }) => prefix);
    const { mode = "append" } = request;
    return new TableUpdate(
      this.#site,
      files,
      { ...request, mode, tableFolders, isWhole: request.mode === undefined },
      afterStep,
    );
  }

  #isInTable(name: string): boolean {
    return this.#targets.some(({ prefix }) => name.startsWith(prefix));
  }

  /**
   * Removes the job's staging. Files that were already moved into the table stay there, unlisted, until a
   * vacuum.
   */
  async abort(jobId: string): Promise<void> {
    await discardDestination(this.#destination.out, jobId);
  }

  /**
   * Each table commits on its own. So all that can fail is done for every table before the first one commits, including the
   * writing of its log entry, and the checkpoints come last. A disk that fills up then hardly ever splits the commit.
   */
  async #commitAll(
    open: readonly OpenTable[],
    listed: readonly ManifestFile[],
    request: PublishRequest,
    afterStep: AfterStep,
  ): Promise<readonly TableCommit[]> {
    const commits: TableCommit[] = [];
    try {
      for (const { target, snapshot } of open) {
        const names = listed.flatMap(({ name }) =>
          isOf(target, name) ? name.slice(target.prefix.length) : [],
        );
        commits.push(
          await TableCommit.staged({
            target,
            snapshot,
            names,
            request,
            merge: await mergeOf(target, request),
          }),
        );
      }
      for (const commit of commits)
        await commit.write(
          () => this.#site.staging.exists(request.jobId),
          afterStep,
          (root) => this.#inDoubt.add(root),
        );
    } finally {
      for (const commit of commits) await commit.discard();
    }
    for (const commit of commits) await commit.finish(afterStep);
    return commits;
  }

  /** Returns the tables that have the job's commit, or undefined if a log cannot be read. */
  async #committedRoots(request: PublishRequest): Promise<readonly string[] | undefined> {
    const rootIfDone = async (target: TableTarget): Promise<readonly string[]> =>
      (await target.isDone(await snapshotFor(target.root, request), request)) ? [target.root] : [];
    return (await Promise.all(this.#targets.map(rootIfDone)).catch(() => undefined))?.flat();
  }

  /**
   * Returns the tables to which the job has not committed yet. @throws if the job may not write one of them
   */
  async #openTables(request?: PublishRequest): Promise<readonly OpenTable[]> {
    const open: OpenTable[] = [];
    for (const target of this.#targets) {
      const snapshot = await (request ? snapshotFor(target.root, request) : Snapshot.of(target.root));
      if (request !== undefined && (await target.isDone(snapshot, request))) continue;
      await target.check(snapshot);
      if (request !== undefined) target.checkForms(snapshot);
      open.push({ target, snapshot });
    }
    return open;
  }

  /**
   * Returns the job's files, which are named and moved as in an append. Empty files are left out, because the
   * log already records the table's columns.
   */
  async #newFiles(request: PublishRequest, afterStep: AfterStep): Promise<NewFiles> {
    const tasks = request.tasks.map((task) => ({
      ...task,
      outputs: task.outputs.filter(
        (file) => (file.records > 0 && !isMergeOutput(file.name)) || twinOf(file) !== undefined,
      ),
    }));
    return (await publicationOf({ ...request, mode: "append", tasks }, afterStep)).newFiles();
  }
}

function descriptionOf({ table }: TableTarget, snapshot: Snapshot): string | undefined {
  const forms = formsOf(snapshot, table.writer);
  return forms && JSON.stringify(forms);
}

/** Adds the tables that have changed to an error, for the scheduler, which decides by them whether the job may run again. */
function withPublished(
  error: FanfoldError,
  roots: readonly string[] | undefined,
  inDoubt: readonly string[] = [],
): FanfoldError {
  const published = roots?.join(", ") ?? "unknown, because a log cannot be read";
  const unanswered = inDoubt.find((root) => !roots?.includes(root));
  const { code, message, details, cause } = error;
  return new FanfoldError(code, message, {
    details: { ...details, published, ...(unanswered && { unanswered }) },
    cause,
  });
}

async function mergeOf(
  { isMerged, table }: TableTarget,
  request: PublishRequest,
): Promise<TableMerge | undefined> {
  return isMerged ? (await import("./table-merge.js")).TableMerge.of(request, table) : undefined;
}

function isOf({ prefix }: TableTarget, name: string): boolean {
  return name.startsWith(prefix) && /^(?:[^/]*=[^/]*\/)*part-[^/]*\.parquet$/.test(name.slice(prefix.length));
}

async function listOf(files: NewFiles): Promise<readonly ManifestFile[]> {
  const listed: ManifestFile[] = [];
  for await (const file of files.list()) listed.push(file);
  return listed;
}

function summaryOf(request: PublishRequest, files: readonly ManifestFile[]): Promise<ShortManifest> {
  async function* parts(): AsyncGenerator<ManifestPart> {
    yield { ...manifestOf(request), files };
  }
  return shortManifest(parts());
}
