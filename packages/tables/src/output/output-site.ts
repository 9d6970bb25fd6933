/** A common interface to an output on a disk or in an object store. */

import type { ManifestFile, ManifestHead, ManifestPart } from "@fanfold/stores";
import { isInStore, outputStoreOf } from "@fanfold/stores";
import type { TargetOptions } from "./disk/output-target.js";
import type { AfterStep, PublishRequest } from "./publish-request.js";
import type { ShortManifest } from "./short-manifest.js";

/** A small text file that a job keeps at the output, such as its lock. */
export interface Note {
  readonly text: string;
  /** A text that changes with every write of the file. */
  readonly version: string;
  readonly modifiedMs: number;
}

/**
 * A condition that is checked before each change, so that a worker that was frozen notices that its job has
 * ended meanwhile.
 */
export type Condition = () => Promise<boolean>;

/** The files of the output itself. Names are relative to it. */
export interface SiteFiles {
  head(name: string): Promise<ManifestHead | undefined>;
  /** Reads a manifest in parts. @throws if there is no such manifest */
  parts(name: string): AsyncIterable<ManifestPart>;
  /** Replaces a manifest atomically, unless the job's staging is gone. */
  write(jobId: string, name: string, text: AsyncIterable<string>, holds: Condition): Promise<void>;
  remove(names: readonly string[], holds: Condition): Promise<void>;
}

/** The staging of the jobs that write the output. */
export interface SiteStaging {
  jobs(): Promise<readonly string[]>;
  exists(jobId: string): Promise<boolean>;
  owner(jobId: string): Promise<Note | undefined>;
  setOwner(jobId: string, text: string): Promise<void>;
  /**
   * Removes a job's staging, after which no worker can publish the job. Undoes an unfinished replacement of
   * the whole output.
   */
  remove(jobId: string): Promise<void>;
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
  list(): AsyncIterable<ManifestFile>;
  moveIn(holds: Condition): Promise<void>;
}

export interface OutputSite {
  readonly out: string;
  readonly files: SiteFiles;
  readonly staging: SiteStaging;
  readonly lock: SiteLock;
  /** Fails if a new output may not be published here. @throws `OUTPUT_EXISTS`, `OUTPUT_UNWRITABLE` */
  checkTarget(options: TargetOptions): Promise<void>;
  newFiles(request: PublishRequest, afterStep: AfterStep): NewFiles;
}

export async function siteOf(out: string): Promise<OutputSite> {
  if (!isInStore(out)) return (await import("./disk/folder-site.js")).folderSite(out);
  const { store, key } = await outputStoreOf(out);
  return (await import("./objects/store-site.js")).storeSite(out, store, key);
}
