/**
 * Collects the files of the winning attempts and their manifest in the folder that will become the output.
 *
 * With many files this takes minutes, and after a change of leader two workers may do it at once. So each
 * worker writes its unfinished files under a unique name outside that folder, and never undoes a step of the
 * other.
 */
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, open, rename } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { listedFiles } from "@fanfold/formats";
import { FanfoldError, isOutputName } from "@fanfold/job";
import {
  ExactFolders,
  eachInParallel,
  entriesIn,
  type ManifestFile,
  manifestName,
  manifestParts,
  manifestText,
  namesOf,
  paced,
  pendingName,
  removeTree,
  syncFolderIfAny,
} from "@fanfold/stores";
import type { NewFiles } from "../output-site.js";
import { type AfterStep, manifestOf, type PublishRequest, type WinningFile } from "../publish-request.js";
import { type NamedFile, namedFiles, recordsFileOf } from "../published-names.js";
import { tablesOnDisk, withSharedSchemas } from "../shared-schema.js";
import { filesOf, type ShortManifest, shortManifest } from "../short-manifest.js";
import { confined } from "./confined-path.js";
import { asideName } from "./earlier-output.js";
import { joinFiles } from "./joined-file.js";
import { missingFile, moveFile, sizeIfAny } from "./moved-file.js";
import { makeIfParent } from "./raced-files.js";
import { isInside, sharedStagingOf, stagingDirOf } from "./staging.js";
import { newFolders, unlistedEntries, withFolders } from "./unlisted-entries.js";

/** The number of folders that are synced concurrently. Concurrent syncs share one flush of the disk. */
const syncsAtATime = 8;

export class PreparedFolder {
  readonly #request: PublishRequest;
  readonly #afterStep: AfterStep;
  readonly #staging: string;
  readonly #folder: string;
  /** The staging folder that the attempts have written to. */
  readonly #source: string;
  readonly #partial: string;
  readonly #manifestName: string;
  /**
   * Creates subfolders, but never their missing parents: if the staging folder is gone, the job has ended and
   * must not recreate it.
   */
  readonly #folders = new ExactFolders();

  /** `folder` is inside the job's staging folder. */
  constructor(request: PublishRequest, folder: string, afterStep: AfterStep) {
    const { out, main, jobId } = request;
    this.#request = request;
    this.#afterStep = afterStep;
    this.#folder = folder;
    this.#staging = dirname(folder);
    this.#source = sharedStagingOf(main ?? null, jobId) ?? this.#staging;
    this.#partial = join(this.#staging, `partial-${randomUUID()}`);
    // Name the manifest `_PENDING` if the folder appears before the output is committed. That is the case for
    // a job's additional folder, which waits for the main one, and for a folder that is filled file by file.
    this.#manifestName = main === undefined && !isInside(out, this.#staging) ? manifestName : pendingName;
  }

  /** Moves the winning attempts' files into the folder, and writes its manifest. Idempotent. */
  async fill(): Promise<ShortManifest> {
    this.#folders.make(this.#folder);
    this.#afterStep("make folder");
    const manifest = `${this.#partial}.json`;
    const tables = tablesOnDisk(this.#source, (file) => this.#checked(file));
    const request = await withSharedSchemas(this.#request, tables);
    await writeDurably(manifest, manifestText(manifestOf(request), { files: this.#placedFiles(request) }));
    this.#afterStep("write manifest");
    if (await this.#removeStrays(namesOf(manifestParts(manifest)))) await this.#checkAllThere(manifest);
    for (const name of this.#request.outputNames?.filter(isOutputName) ?? [])
      this.#folders.make(join(this.#folder, name));
    await eachInParallel(paced(withFolders(namesOf(manifestParts(manifest)))), syncsAtATime, async (name) => {
      if (name.endsWith("/")) await syncFolderIfAny(join(this.#folder, name));
    });
    await this.#keepRecords();
    const summary = await shortManifest(paced(manifestParts(manifest)));
    await rename(manifest, join(this.#folder, this.#manifestName));
    this.#afterStep("place manifest");
    await syncFolderIfAny(this.#folder);
    this.#afterStep("sync folder");
    return summary;
  }

  async *#placedFiles(request: PublishRequest): AsyncGenerator<ManifestFile> {
    let before = "";
    const read = (list: WinningFile): AsyncIterable<WinningFile[]> => listedFiles(this.#checked(list));
    for await (const named of namedFiles(request, read, this.#staging)) {
      for (const folder of newFolders(named.file.name, before))
        this.#folders.make(join(this.#folder, folder));
      before = named.file.name;
      yield await this.#placeFile(named);
    }
  }

  async #placeFile({ winners, file }: NamedFile): Promise<ManifestFile> {
    const to = join(this.#folder, file.name);
    if (winners.length === 1) {
      await this.#place(winners[0], to, this.#partial);
      return file;
    }
    const sha256 = await joinFiles(
      winners.map((winner) => this.#checked(winner)),
      to,
      this.#partial,
    );
    this.#afterStep(`join ${file.name}`);
    return { ...file, sha256 };
  }

  async #place(winner: WinningFile, to: string, partial?: string): Promise<void> {
    await moveFile({ from: this.#checked(winner).path, to, bytes: winner.bytes }, partial);
    this.#afterStep(`place ${relative(this.#folder, to)}`);
  }

  /**
   * Returns the file after checking that it is inside the job's staging folder, so that only files of the
   * job's own tasks are published.
   */
  #checked(winner: WinningFile): WinningFile {
    const way = relative(this.#source, winner.path);
    if (way === "" || way.startsWith("..") || winner.path.includes("\0")) {
      const message = `not an output file of job ${this.#request.jobId}: ${winner.path}`;
      throw new FanfoldError("MESSAGE_INVALID", message, { details: { path: winner.path } });
    }
    confined(this.#source, winner.path);
    return winner;
  }

  /** Removes all entries except the listed files, even those of other workers. Returns whether anything was removed. */
  async #removeStrays(listed: Iterable<string>): Promise<boolean> {
    const comparison = {
      folder: this.#folder,
      scratch: this.#staging,
      listed,
      entriesOf: entriesIn,
      enough: Number.POSITIVE_INFINITY,
    };
    let hasRemoved = false;
    for await (const name of paced(unlistedEntries(comparison))) {
      if (name === this.#manifestName || name === `${asideName}/`) continue;
      await removeTree(join(this.#folder, name));
      hasRemoved = true;
    }
    this.#afterStep("remove strays");
    return hasRemoved;
  }

  /**
   * Checks that all files of the manifest still exist. A disk that changes names, or treats two names as one,
   * makes a listed file look unlisted, so that it gets removed.
   */
  async #checkAllThere(manifest: string): Promise<void> {
    for await (const name of paced(namesOf(manifestParts(manifest)))) {
      const from = join(this.#folder, name);
      if (sizeIfAny(from) === undefined) throw missingFile({ from, bytes: 0 }, undefined);
    }
  }

  async #keepRecords(): Promise<void> {
    const { recordsDir, tasks } = this.#request;
    if (recordsDir === undefined) return;
    await mkdir(recordsDir, { recursive: true });
    for await (const task of paced(tasks)) {
      for (const winner of task.outputs) {
        const name = recordsFileOf(winner, task.index);
        if (name !== undefined) await this.#place(winner, join(recordsDir, name));
      }
    }
  }
}

/** Returns the job's files for an update of an existing table. */
export function newFilesOnDisk(request: PublishRequest, afterStep: AfterStep): NewFiles {
  const { out, jobId, outputNames = [] } = request;
  const prepared = join(stagingDirOf(out, jobId), "update");
  const list = (): AsyncIterable<ManifestFile> => {
    const name = existsSync(join(prepared, manifestName)) ? manifestName : pendingName;
    return filesOf(paced(manifestParts(join(prepared, name))));
  };
  return {
    prepare: () => new PreparedFolder(request, prepared, afterStep).fill(),
    list,
    async moveIn(_holds, isChosen) {
      makeIfParent(out);
      const folders = new ExactFolders();
      for (const name of outputNames.filter(isOutputName)) folders.make(join(out, name));
      const entered = new Set<string>();
      let before = "";
      for await (const { name, bytes } of list()) {
        if (isChosen?.(name) === false) continue;
        for (const folder of newFolders(name, before)) folders.make(join(out, folder));
        before = name;
        await moveFile({ from: join(prepared, name), to: join(out, name), bytes });
        for (const each of withFolders([name])) if (each.endsWith("/")) entered.add(each);
        afterStep(`move in ${name}`);
      }
      for (const folder of [...entered, "", ".."]) await syncFolderIfAny(join(out, folder));
      return true;
    },
  };
}

export async function writeDurably(path: string, text: AsyncIterable<string>): Promise<void> {
  await using handle = await open(path, "w");
  for await (const chunk of text) await handle.writeFile(chunk);
  await handle.sync();
}
