/**
 * Adds a job's files to an existing output, in the modes `append` and `replace-partitions`, or puts them in place of all its files.
 *
 * The new files have the job's id in their names, so they can coexist with the old ones, and replacing
 * `_SUCCESS` is the commit. Before the first change, `_PENDING` lists the files to add and to remove. While
 * it exists, readers use it to leave out the files that are not part of the table, and a worker that finds
 * the update interrupted knows what to remove (`pending-update.ts`). Every step is idempotent.
 */
import { FanfoldError } from "@fanfold/job";
import {
  DiskSort,
  includesJob,
  type ManifestHead,
  type ManifestPart,
  manifestName,
  manifestText,
  pendingName,
  together,
} from "@fanfold/stores";
import { dueFolders, foldersOf } from "../folder-marks.js";
import type { NewFiles, OutputSite } from "../output-site.js";
import { type AfterStep, manifestOf, type PublishRequest } from "../publish-request.js";
import { partsOf, type ShortManifest, shortManifest } from "../short-manifest.js";
import { isHalfPublished, isUpdating, mayAnnounce } from "./commit-rules.js";
import type { CommitObserver, CommitState } from "./commit-state.js";
import { OutputLock, releaseLock } from "./output-lock.js";
import { endUpdate, isBelow, isPending, removeUncounted } from "./pending-update.js";
import { TableChange } from "./table-change.js";

const removalsPerCall = 1_000;

export class TableUpdate {
  readonly #site: OutputSite;
  readonly #request: PublishRequest;
  readonly #afterStep: AfterStep;
  readonly #all: NewFiles;
  readonly #new: NewFiles;
  readonly #lock: OutputLock;
  readonly #observer: CommitObserver;
  #hasRemovedOldFiles = false;

  constructor(site: OutputSite, files: NewFiles, request: PublishRequest, afterStep: AfterStep) {
    this.#site = site;
    this.#request = request;
    this.#afterStep = afterStep;
    this.#all = files;
    this.#new = filesOutside(files, request.tableFolders);
    this.#lock = new OutputLock(site, request);
    this.#observer = this.#lock.observer;
  }

  async prepare(): Promise<ShortManifest> {
    try {
      const state = await this.#observer.look();
      const begun = await this.#ownManifest(state);
      if (begun !== undefined) return begun;
      const manifest = await this.#new.prepare();
      // If the files do not fit the table, fail now, before a sink commits.
      await TableChange.of(this.#site, ...this.#lackedBy(state), state)
        .then(async (change) => {
          await change.checkUnlisted();
          for (const warning of change.warnings) this.#request.warn?.(warning);
        })
        .catch(async (error: unknown) => {
          // Ignore other errors, because another job may replace the manifest while it is read. The commit
          // checks again.
          if (error instanceof FanfoldError && !this.#isDone(await this.#observer.read())) throw error;
        });
      return manifest;
    } catch (error) {
      // Ignore the error if another worker has already begun to move the files.
      return (await this.#ownManifest(await this.#observer.look())) ?? Promise.reject(error);
    }
  }

  async commit(): Promise<ShortManifest> {
    const [site, observer, { out, jobId }] = [this.#site, this.#observer, this.#request];
    const [first] = await together([observer.read(), this.#new.open?.()]);
    const state = await this.#lock.update(
      first,
      (now) => !this.#isDone(now),
      (locked) => this.#change(locked),
    );
    if (!this.#isDone(state)) {
      const isAbsent = this.#request.tableFolders === undefined;
      const message = `the job was discarded while it updated ${out}, or another job replaced that output; nothing was added${isAbsent ? "" : " to its plain files"}`;
      // A worker that lacks the mount finds no staging either, but it also finds no table.
      const isUndone = !state.isStaged && state.manifest !== undefined;
      throw new FanfoldError("OUTPUT_UNWRITABLE", message, {
        details: { path: out, ...(isAbsent && { published: "" }), ...(isUndone && { isUndone }) },
      });
    }
    if (!includesJob(state.manifest, jobId)) this.#reportAlreadyLoaded();
    const manifest = await this.#ownFilesIn(manifestName, state.manifest);
    await (this.#new.removeStaging?.() ?? site.staging.remove(jobId));
    await this.#afterStep("remove staging");
    const isOwn = (now: CommitState): boolean => isUpdating(now, jobId);
    const ending = this.#hasRemovedOldFiles
      ? site.removeFiles([pendingName], observer.condition(isOwn))
      : endUpdate(site, jobId);
    // Once the staging is gone, the next job may replace what is read here, and cleans up itself.
    await ending.catch((error: unknown) => this.#stateIf((now) => !isOwn(now), error));
    await this.#afterStep("remove the pending manifest");
    await releaseLock(site, jobId);
    return manifest;
  }

  /** Returns the present state if it makes the error harmless, and throws the error otherwise. */
  async #stateIf(isHarmless: (state: CommitState) => boolean, error: unknown): Promise<CommitState> {
    const state = await this.#observer.look();
    return isHarmless(state) ? state : Promise.reject(error);
  }

  /** Returns the request and the files without the outputs that already have the run's key or files, which it reports. */
  #lackedBy({ marks = {} }: CommitState): [PublishRequest, NewFiles] {
    const { outputNames, tableFolders = [], onAlreadyLoaded } = this.#request;
    const { due } = dueFolders(marks, this.#request);
    const done = foldersOf(this.#request).filter((name) => name !== "" && !due.includes(name));
    if (done.length === 0) return [this.#request, this.#new];
    for (const name of done) onAlreadyLoaded?.(name);
    const open = outputNames?.filter((name) => !done.includes(name));
    return [
      { ...this.#request, outputNames: open },
      filesOutside(this.#all, [...tableFolders, ...done.map((name) => `${name}/`)]),
    ];
  }

  #reportAlreadyLoaded(): void {
    const { inFolders, outputNames = [], tables = [], onAlreadyLoaded } = this.#request;
    for (const output of inFolders ? outputNames : ["part"])
      if (!tables.some(({ name, writer }) => name === output && writer.table !== undefined))
        onAlreadyLoaded?.(output);
  }

  async #change(locked: CommitState): Promise<CommitState> {
    const [site, { jobId }, replaced] = [this.#site, this.#request, new DiskSort<boolean>()];
    let state = locked;
    try {
      if (!this.#isDone(state))
        state = await this.#write(state, replaced).catch((error: unknown) =>
          this.#stateIf((now) => this.#isDone(now), error),
        );
      if (!includesJob(state.manifest, jobId)) return state;
      const { files, replaces }: ManifestPart = state.pending ?? {};
      const replacesNothing = isUpdating(state, jobId) && Boolean(files?.length) && !replaces?.length;
      this.#hasRemovedOldFiles =
        replacesNothing || ((await removeUncounted(site, jobId)) && (await isPending(site, jobId)));
      if (!this.#hasRemovedOldFiles) await this.#removeReplaced(replaced);
    } finally {
      replaced.close();
    }
    await this.#afterStep("remove the old files");
    return state;
  }

  /** In a store without conditional removals, a delayed request of an earlier job can remove this job's `_PENDING`. */
  async #removeReplaced(replaced: DiskSort<boolean>): Promise<void> {
    const { staging, removeFiles } = this.#site;
    const isOpen = (): Promise<boolean> => staging.exists(this.#request.jobId);
    const names: string[] = [];
    for (const [name] of replaced.entries())
      if (isBelow(name) && names.push(name) === removalsPerCall) await removeFiles(names.splice(0), isOpen);
    await removeFiles(names, isOpen);
  }

  async #write(locked: CommitState, replaced: DiskSort<boolean>): Promise<CommitState> {
    const [site, observer, { jobId, warn }] = [this.#site, this.#observer, this.#request];
    const [request, files] = this.#lackedBy(locked);
    const change = await TableChange.of(site, request, files, locked, locked.lock!.after);
    const isCurrent = (now: CommitState): boolean => now.manifest?.jobId === locked.manifest?.jobId;
    const isTurn = (now: CommitState): boolean => isCurrent(now) && mayAnnounce(now, jobId);
    const isOpen = (now: CommitState): boolean => isCurrent(now) && now.isStaged && isUpdating(now, jobId);
    async function* replaces(): AsyncGenerator<string> {
      for await (const name of change.replaced()) {
        replaced.add(name, true);
        yield name;
      }
    }
    if (isHalfPublished(locked)) await this.#removeHalfPublished(locked);
    const pending = manifestText(manifestOf(this.#request), { files: change.added(), replaces: replaces() });
    await site.writeManifest(jobId, pendingName, pending, observer.condition(isTurn));
    await this.#afterStep("announce");
    const announced = await observer.look("pending");
    if (!isOpen(announced)) return announced;
    const holds = observer.condition(isOpen);
    if (!(await files.moveIn(holds))) return observer.look();
    await this.#afterStep("add the files");
    await site.writeManifest(jobId, manifestName, change.text(holds), holds);
    await this.#afterStep("commit the update");
    for (const warning of change.warnings) warn?.(warning);
    this.#request.onReplaced?.(site.out, change.replacedRows);
    return observer.look("manifest");
  }

  /** Removes files that no reader may use, before their only list is overwritten. */
  async #removeHalfPublished({ pending }: CommitState): Promise<void> {
    const isSame = this.#observer.condition((now) => now.isStaged && now.pending?.jobId === pending!.jobId);
    for await (const { files = [], replaces = [] } of partsOf(this.#site.files, pendingName, pending))
      await this.#site.removeFiles([...files.map(({ name }) => name), ...replaces].filter(isBelow), isSame);
  }

  /** Whether the output has the job's rows, or those that another run has made of the same new files or for the same key. */
  #isDone({ manifest, marks }: CommitState): boolean {
    const request = this.#request;
    return (
      includesJob(manifest, request.jobId) ||
      (marks !== undefined && dueFolders(marks, request).due.length === 0)
    );
  }

  /** Returns the job's result if its commit has begun. */
  async #ownManifest(state: CommitState): Promise<ShortManifest | undefined> {
    if (isUpdating(state, this.#request.jobId)) return this.#ownFilesIn(pendingName, state.pending);
    if (includesJob(state.manifest, this.#request.jobId))
      return this.#ownFilesIn(manifestName, state.manifest);
    return undefined;
  }

  #ownFilesIn(name: string, head: ManifestHead | undefined): Promise<ShortManifest> {
    const [request, parts] = [this.#request, partsOf(this.#site.files, name, head)];
    async function* own(): AsyncGenerator<ManifestPart> {
      for await (const { files = [] } of parts)
        yield { files: files.filter(({ jobId }) => jobId === request.jobId) };
      yield manifestOf(request);
    }
    return shortManifest(own());
  }
}

/** Leaves out the files of Delta tables in the same output, and of outputs that already have the run's rows. */
function filesOutside(all: NewFiles, folders: readonly string[] = []): NewFiles {
  const isPlain = (name: string): boolean => !folders.some((folder) => name.startsWith(folder));
  return {
    ...all,
    async *list() {
      for await (const file of all.list()) if (isPlain(file.name)) yield file;
    },
    moveIn: (holds) => all.moveIn(holds, isPlain),
  };
}
