/**
 * The blocking calls that a daemon makes on its own disk. They take effect in the order in which they were made, so a
 * removal never overtakes the write before it. The caller chooses the handles, so it need not wait for them.
 */
import { lstatSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { RowNote } from "@fanfold/dataflow";
import type { Split } from "@fanfold/job";
import type { ShuffleReply, StoredSegment } from "@fanfold/protocol";
import type { AttemptId } from "@fanfold/scheduler";
import { attachmentOf, removeTree } from "@fanfold/stores";
import { confined } from "@fanfold/tables";
import { readRecordTrace } from "../record-trace.js";
import type { Remote } from "../remote-calls.js";
import { lacksPackages } from "../sent/own-packages.js";
import { archivesNeeded, type SentArchive } from "../sent/sent-list.js";
import { CopyReader, type CopyRoom, CopyWriter } from "./copy-files.js";
import {
  createEmpty,
  discard,
  discardWork,
  jobDirIn,
  privateFolders,
  removeAllJobs,
  removeSoon,
} from "./data-folder.js";
import { type Fetch, partitionReplies, type ReplyBatches } from "./partition-replies.js";
import { SegmentCache } from "./segment-cache.js";

export type Disk = Remote<DiskCalls>;

export class DiskCalls {
  readonly #dataDir: string;
  readonly #cache: SegmentCache;
  readonly #fetches = new Map<number, ReplyBatches>();
  readonly #readers = new Map<number, CopyReader>();
  readonly #writers = new Map<number, CopyWriter>();

  constructor(dataDir: string, cache: SegmentCache = new SegmentCache()) {
    this.#dataDir = dataDir;
    this.#cache = cache;
  }

  /** Returns `path` if it resolves to a place in the data folder. @throws `PATH_ESCAPES` */
  confined(path: string): string {
    return confined(this.#dataDir, path);
  }

  createEmpty(dir: string): void {
    createEmpty(this.#dataDir, dir);
  }

  makeFolder(dir: string): void {
    mkdirSync(dir, privateFolders);
  }

  removeTree(dir: string): Promise<void> | undefined {
    return removeTree(dir);
  }

  discard(dir: string): void {
    discard(this.#dataDir, dir);
  }

  removeStage(jobId: string, stage: number, kept: readonly string[]): void {
    this.#cache.forget(jobId, stage);
    discardWork(this.#dataDir, jobId, { prefix: `${jobId}-${stage}-`, kept });
  }

  removeJob(jobId: string): Promise<void> | undefined {
    this.#cache.forget(jobId);
    discardWork(this.#dataDir, jobId, { prefix: `${jobId}-`, kept: [] });
    return removeTree(jobDirIn(this.#dataDir, jobId));
  }

  removeAllJobs(): Promise<void> {
    return removeAllJobs(this.#dataDir);
  }

  readRecordTrace(workDir: string): readonly RowNote[] | undefined {
    return readRecordTrace(workDir);
  }

  isFile(path: string): boolean {
    return lstatSync(path, { throwIfNoEntry: false })?.isFile() === true;
  }

  /** Replaces a file atomically, without following a link in its place. */
  replaceFile(path: string, bytes: Uint8Array): void {
    // A cleaner of temporary files may have removed the folder while it was empty.
    mkdirSync(dirname(path), privateFolders);
    rmSync(`${path}.new`, { force: true });
    writeFileSync(`${path}.new`, bytes, { flag: "wx" });
    renameSync(`${path}.new`, path);
  }

  /** Renames `path` to `removed`, and deletes that in the background. */
  removeAs(path: string, removed: string): void {
    renameSync(path, removed);
    removeSoon(removed);
  }

  archivesNeeded(code: Uint8Array, cwd: string): readonly SentArchive[] {
    return archivesNeeded(code, cwd);
  }

  lacksPackages(packages: Parameters<typeof lacksPackages>[0], cwd: string): boolean {
    return lacksPackages(packages, cwd);
  }

  attachedSplits(bundlePath: string): readonly (readonly Split[] | null)[] | undefined {
    return attachmentOf(bundlePath)?.splits;
  }

  /** Returns the first replies to a fetch. */
  beginFetch(handle: number, fetch: Fetch): ShuffleReply[] {
    this.#fetches.set(handle, partitionReplies(fetch, this.#dataDir, this.#cache));
    return this.continueFetch(handle);
  }

  continueFetch(handle: number): ShuffleReply[] {
    return this.#fetches.get(handle)!.next().value!;
  }

  beginReading(handle: number, attempts: readonly AttemptId[]): Pick<CopyReader, "segments" | "problems"> {
    const reader = new CopyReader(this.#dataDir, attempts);
    this.#readers.set(handle, reader);
    return { segments: reader.segments, problems: reader.problems };
  }

  /** Returns the next chunk of the segments; `undefined` at their end, or if the handle is closed. */
  read(handle: number): Uint8Array | undefined {
    return this.#readers.get(handle)?.next();
  }

  /** @throws `DISK_FULL` */
  beginWriting(handle: number, segments: readonly StoredSegment[], room: CopyRoom): void {
    this.#writers.set(
      handle,
      new CopyWriter(segments, { ...room, dataDir: this.#dataDir, suffix: `.partial-${handle}` }),
    );
  }

  /** See `CopyWriter.take`. An error closes the handle, so the bytes that are already queued are dropped. */
  write(handle: number, data: Uint8Array): readonly string[] | undefined {
    try {
      return this.#writers.get(handle)?.take(data);
    } catch (error) {
      this.close(handle);
      throw error;
    }
  }

  /** Closes the files of a fetch or a copy. Never throws. */
  close(handle: number): void {
    try {
      this.#fetches.get(handle)?.return();
      this.#readers.get(handle)?.close();
      this.#writers.get(handle)?.close();
    } catch {
      // An incomplete copy that stays is removed with its job.
    }
    for (const open of [this.#fetches, this.#readers, this.#writers]) open.delete(handle);
  }
}
