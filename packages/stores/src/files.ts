/**
 * The files below one location, on a disk or in an object store. `filesAt` chooses the implementation.
 *
 * Names are relative to the location, with `/` between their parts. The empty name is the location itself. Methods throw the
 * error of the system or of the store as it is, because each caller has its own message.
 */
import type { ManifestHead, ManifestPart } from "./manifest.js";

export interface FileState {
  readonly name: string;
  readonly bytes: number;
  readonly modifiedMs: number;
  /** Set only in a store. */
  readonly version?: string;
}

export interface ListedFile {
  readonly name: string;
  /** Like `Files.stat`, but it needs no further request in a store. */
  stat(): Promise<FileState>;
}

/** The content of a small text file, such as a lock. */
export interface Note {
  readonly text: string;
  /** A text that changes whenever the content does. */
  readonly version: string;
  readonly modifiedMs: number;
}

export interface InputFiles {
  /** @throws an error for which `isGone` is true if there is no such file */
  stat(name: string): Promise<FileState>;
  /**
   * Yields the files whose names begin with `prefix`, at any depth, one page at a time. It may skip a folder for which
   * `isWanted` returns false; a folder's name ends in a slash. It may also skip the names that sort before `after`.
   */
  list(
    prefix: string,
    isWanted?: (folder: string) => boolean,
    after?: string,
  ): AsyncIterable<readonly ListedFile[]>;
  /**
   * Yields a file's bytes. A chunk is valid until the next one is requested. Given a name, it yields nothing if there is no
   * such file. Given a state, a disk reads the file as it is now, but a store reads only that version, up to `bytes`.
   *
   * @param requestBytes the most that one request to a store reads
   * @throws an error for which `isGone` or `isReplaced` is true if the file has changed
   */
  read(file: string | FileState, requestBytes?: number): AsyncGenerator<Uint8Array>;
  /** Whether a folder was deleted. A store lacks this method, because only a listing can tell there. */
  isFolderRemoved?(name: string): boolean;
  /** Returns undefined if there is no such file. */
  note(name: string): Promise<Note | undefined>;
  /** Reads the head of a manifest; undefined if there is no such manifest. */
  head(name: string): Promise<ManifestHead | undefined>;
  /** Reads a manifest in parts. @throws if there is no such manifest */
  parts(name: string): AsyncIterable<ManifestPart>;
}

/** Content that need not fit in memory. `bytes` is its approximate size. */
export interface Chunks {
  readonly chunks: AsyncIterable<Uint8Array>;
  readonly bytes: number;
}

export interface Files extends InputFiles {
  /** Makes a folder unless it exists. A store has no folders, and does nothing. */
  makeFolder(name: string, makesParents: boolean): void;
  /**
   * Creates or replaces a file in a folder that exists. The file appears whole or not at all, but a disk is not synced: after a
   * crash of the machine, the file may be truncated.
   */
  write(name: string, content: Uint8Array | Chunks): Promise<void>;
  /** Prepares a durable file directly below the location. On a disk, this makes the folder, and takes the space that the file needs. */
  stage(bytes: Uint8Array): Promise<StagedFile>;
  /** Whether `StagedFile.create` works. It may write a temporary file to find out. */
  canCreate(): Promise<boolean>;
  /** Removes those of the files that exist, and their folders if these become empty. */
  remove(names: readonly string[]): Promise<void>;
  /** Whether a folder really is below the location. A link or a `..` may lead out of it. */
  contains(folder: string): Promise<boolean>;
  /** Returns the name of the machine on which the location has this meaning; undefined for a store. */
  machine(): string | undefined;
  /** Returns the size of the disk and its free space; undefined for a store. */
  space(): { readonly bytes: number; readonly freeBytes: number } | undefined;
}

export interface StagedFile {
  /**
   * Creates a file, or does nothing if it exists. The caller must read the file to learn who wrote it.
   *
   * @param onDoubt is called before an error if a request has got no clear answer, so that the file may still appear
   */
  create(name: string, onDoubt?: () => void): Promise<void>;
  replace(name: string): Promise<void>;
  /** Must be called in the end, also after `create` or `replace`. */
  discard(): Promise<void>;
}

/** Ends the name under which a disk lists a file while `write` runs, or after its process was killed. */
export const unfinishedEnding = ".unfinished";

/** The maximum number of concurrent requests of one operation. */
export const requestsAtATime = 16;

/** The same for the small requests that a commit makes for each of its files. */
export const changesAtATime = 64;

export async function listAll(files: InputFiles, prefix: string): Promise<ListedFile[]> {
  const pages: (readonly ListedFile[])[] = [];
  for await (const page of files.list(prefix)) pages.push(page);
  return pages.flat();
}
