/**
 * Adds a job's files to an existing output, in the modes `append` and `replace-partitions`.
 *
 * The new files have the job's id in their names, so they can coexist with the old ones, and replacing
 * `_SUCCESS` is the commit. Before the first change, `_PENDING` lists the files to add and to remove. While
 * it exists, readers use it to leave out the files that are not part of the table, and a worker that finds
 * the update interrupted knows what to remove (`pending-update.ts`). Every step is idempotent.
 */
import { FanfoldError, loadOutcome } from "@fanfold/job";
import {
  includesJob,
  type ManifestPart,
  manifestName,
  manifestText,
  markOf,
  pendingName,
} from "@fanfold/stores";
import type { NewFiles, OutputSite } from "../output-site.js";
import { type AfterStep, manifestOf, type PublishRequest } from "../publish-request.js";
import { type ShortManifest, shortManifest } from "../short-manifest.js";
import { type Holder, OutputLock } from "./output-lock.js";
import { discardAt, isPending, removeUncounted } from "./pending-update.js";
import { TableChange } from "./table-change.js";

const lockTriesMax = 3;

export class TableUpdate {
  readonly #site: OutputSite;
  readonly #request: PublishRequest;
  readonly #afterStep: AfterStep;
  readonly #new: NewFiles;
  readonly #lock: OutputLock;

  constructor(site: OutputSite, files: NewFiles, request: PublishRequest, afterStep: AfterStep) {
    this.#site = site;
    this.#request = request;
    this.#afterStep = afterStep;
    this.#new = files;
    this.#lock = new OutputLock(site, request.jobId, request.warn);
  }

  async prepare(): Promise<ShortManifest> {
    try {
      const begun = await this.#begunManifest();
      if (begun !== undefined) return begun;
      const manifest = await this.#new.prepare();
      // If the files do not fit the table, fail now, before a sink commits.
      await TableChange.of(this.#site, this.#request, this.#new, [])
        .then((change) => change.checkUnlisted())
        .catch(async (error: unknown) => {
          // Ignore other errors, because another job may replace the manifest while it is read. The commit
          // checks again.
          if (error instanceof FanfoldError && !(await this.#isDone())) throw error;
        });
      return manifest;
    } catch (error) {
      // Ignore the error if another worker has already begun to move the files.
      return (await this.#begunManifest()) ?? Promise.reject(error);
    }
  }

  async commit(): Promise<ShortManifest> {
    const { out, jobId } = this.#request;
    // A delayed worker of the previous holder may remove the lock, which stops the change. It is then repeated.
    for (let tries = 0; tries < lockTriesMax && !(await this.#isDone()); tries += 1) {
      await this.#lock
        .during((holder) => this.#change(holder))
        .catch(async (error: unknown) => {
          // Ignore the error if the staging is gone: another worker has committed, or the job was discarded.
          // The next check tells which.
          if (await this.#site.staging.exists(jobId)) throw error;
        });
    }
    if (!(await this.#isDone())) {
      const message = `the job was discarded while it updated ${out}, or another job replaced that output; nothing was added`;
      throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: out } });
    }
    await this.#reportIfAlreadyLoaded();
    await this.#site.staging.remove(jobId);
    this.#afterStep("remove staging");
    const manifest = await this.#ownManifest(manifestName);
    await discardAt(this.#site, jobId);
    this.#afterStep("remove the pending manifest");
    await this.#lock.release();
    return manifest;
  }

  async #reportIfAlreadyLoaded(): Promise<void> {
    const { basis, inFolders, outputNames = [], tables = [], onAlreadyLoaded } = this.#request;
    if (basis?.load === undefined || onAlreadyLoaded === undefined || (await this.#isCommitted())) return;
    for (const output of inFolders ? outputNames : ["part"])
      if (!tables.some(({ name, writer }) => name === output && writer.table !== undefined))
        onAlreadyLoaded(output);
  }

  async #change({ after }: Holder): Promise<void> {
    const { jobId } = this.#request;
    try {
      if (!(await this.#isDone())) await this.#write(after);
    } catch (error) {
      if (!(await this.#isDone())) throw error;
    }
    if (!(await this.#isCommitted())) return;
    await removeUncounted(this.#site, jobId);
    this.#afterStep("remove the old files");
  }

  async #write(interrupted: readonly string[]): Promise<void> {
    const { files, staging } = this.#site;
    const { jobId, warn } = this.#request;
    const earlier = await files.head(pendingName);
    if (earlier?.mode !== undefined && earlier.jobId !== jobId) await discardAt(this.#site, earlier.jobId);
    const change = await TableChange.of(this.#site, this.#request, this.#new, interrupted);
    const isOpen = async (): Promise<boolean> =>
      (await Promise.all([staging.exists(jobId), this.#lock.isHeld(), change.isCurrent()])).every(Boolean);
    const pending = manifestText(manifestOf(this.#request), {
      files: change.added(),
      replaces: change.replaced(),
    });
    await this.#site.writeManifest(jobId, pendingName, pending, isOpen);
    this.#afterStep("announce");
    if (!(await isOpen())) return;
    await this.#new.moveIn(isOpen);
    this.#afterStep("add the files");
    await this.#site.writeManifest(
      jobId,
      manifestName,
      manifestText(change.manifest, { files: change.files() }),
      isOpen,
    );
    this.#afterStep("write manifest");
    for (const message of change.warnings) warn?.(message);
  }

  async #isCommitted(): Promise<boolean> {
    return includesJob(await this.#site.files.head(manifestName), this.#request.jobId);
  }

  /** Whether the output has the job's rows, or those that another run has made of the same new files. */
  async #isDone(): Promise<boolean> {
    const { jobId, jobName, basis } = this.#request;
    const manifest = await this.#site.files.head(manifestName);
    return (
      includesJob(manifest, jobId) ||
      (basis?.load !== undefined && loadOutcome(basis.load, markOf(manifest, jobName)) === "skip")
    );
  }

  async #begunManifest(): Promise<ShortManifest | undefined> {
    if (await isPending(this.#site, this.#request.jobId)) return this.#ownManifest(pendingName);
    return (await this.#isCommitted()) ? this.#ownManifest(manifestName) : undefined;
  }

  /** Returns the manifest for the job's result, which lists only the job's own files. */
  #ownManifest(name: string): Promise<ShortManifest> {
    const [request, parts] = [this.#request, this.#site.files.parts(name)];
    async function* own(): AsyncGenerator<ManifestPart> {
      for await (const { files = [] } of parts)
        yield { files: files.filter(({ jobId }) => jobId === request.jobId) };
      yield manifestOf(request);
    }
    return shortManifest(own());
  }
}
