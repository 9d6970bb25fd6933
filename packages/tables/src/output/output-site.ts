/**
 * An output that several jobs may change. A disk and a store need different protocols to keep a job that has ended from
 * changing it, even by a call that is already under way. `siteOf` chooses between them.
 *
 * | change | on a disk | in a store |
 * |---|---|---|
 * | add a file | a rename from the job's staging | an upload, which is dropped with the job's staging |
 * | write a manifest | the same | a write on the condition of the old version, or else an upload |
 * | remove a file | a rename into a gate (`disk/gates.ts`) | a removal on the condition of the version, if the store has one |
 */

import type { InputFiles, ManifestFile, ManifestHead, Note } from "@fanfold/stores";
import type { NeededCall } from "./disk/needed-calls.js";
import type { TargetOptions } from "./disk/output-target.js";
import type { ShortManifest } from "./short-manifest.js";

/** Only a store gives more than `head`, which is undefined if the file is no manifest. */
export interface FoundManifest {
  readonly head?: ManifestHead | undefined;
  readonly version?: string;
  readonly modifiedMs?: number;
}

/**
 * The precondition of a change, by which a worker that was frozen notices that its job has ended meanwhile. A store asks it after it has
 * read the versions on which the change is conditional.
 */
export type Condition = () => Promise<boolean>;

/** The staging of the jobs that write the output. */
export interface SiteStaging {
  jobs(): Promise<readonly string[]>;
  exists(jobId: string): Promise<boolean>;
  owner(jobId: string): Promise<Note | undefined>;
  setOwner(jobId: string, text: string): Promise<void>;
  note(jobId: string, name: string): Promise<Note | undefined>;
  /** Writes a small file atomically, or removes it. */
  setNote(jobId: string, name: string, text: string | undefined): Promise<void>;
  /**
   * Removes a job's staging, after which no worker can publish the job. Undoes an unfinished replacement of
   * the whole output. If the caller replaces that output next, a store keeps the files: removing one would cancel the caller's
   * upload of the same name (`objects/overtaken-uploads.ts`).
   */
  remove(jobId: string, isReplacedNext?: boolean): Promise<void>;
}

export interface SiteLock {
  read(): Promise<Note | undefined>;
  /**
   * Writes the lock if it still equals `present`, as far as the storage can ensure that. The caller must read
   * it again to learn who holds it.
   */
  swap(jobId: string, text: string, present: Note | undefined): Promise<void>;
  remove(jobId: string, holds: Condition): Promise<void>;
}

/**
 * The files of a job's winning attempts that are to be added to an existing table. Each method is idempotent.
 */
export interface NewFiles {
  prepare(): Promise<ShortManifest>;
  /** Fetches what the commit will need, beside its first requests. It never fails. */
  open?(): Promise<void>;
  list(): AsyncIterable<ManifestFile>;
  /** Removes the staging of a job that has committed, with fewer requests than `SiteStaging.remove`. */
  removeStaging?: (() => Promise<void>) | undefined;
  /** Returns false if `holds` has stopped it. @param isChosen limits the move to some of the files, by their names */
  moveIn(holds: Condition, isChosen?: (name: string) => boolean): Promise<boolean>;
}

export interface OutputSite {
  readonly out: string;
  readonly files: InputFiles;
  readonly staging: SiteStaging;
  readonly lock: SiteLock;
  findManifest(name: string): Promise<FoundManifest | undefined>;
  /** Whether nothing of the job is left. It is cheaper than removing what is not there. */
  isClearOf?(jobId: string): Promise<boolean>;
  /** Fails if a new output may not be published here. @throws `OUTPUT_EXISTS`, `OUTPUT_UNWRITABLE` */
  checkTarget(options: TargetOptions): Promise<void>;
  /** Fails on a disk that lacks one of the calls. @throws `OUTPUT_UNWRITABLE` */
  checkCalls(calls: readonly NeededCall[]): void;
  /** Replaces a manifest atomically, unless the job's staging is gone. */
  writeManifest(jobId: string, name: string, text: AsyncIterable<string>, holds: Condition): Promise<void>;
  removeFiles(names: readonly string[], holds: Condition): Promise<void>;
  /** Makes the delayed writes of `_SUCCESS` fail whose jobs have no staging any more. */
  fenceManifest(): Promise<void>;
  /** Keeps delayed removals from hitting the files that are written from now on. */
  fenceRemovals(): Promise<void>;
}
