/**
 * What Fanfold asks of an object store. An object appears whole or not at all, has a name and no folder, and is never
 * renamed: so inputs are checked by their version, and outputs wait as uploads that nobody sees.
 */

export interface StoredObject {
  readonly key: string;
  readonly bytes: number;
  /** Changes with the content, such as the ETag. */
  readonly version: string;
  readonly modifiedMs: number;
}

/** An object that is being uploaded in parts. */
export interface Upload {
  readonly key: string;
  readonly id: string;
}

export interface UploadedPart {
  /** From 1. */
  readonly number: number;
  readonly version: string;
  readonly bytes: number;
}

/** One bucket that can be read. Requests that fail for a moment are repeated within; what is thrown is final. */
export interface InputStore {
  /** Objects whose keys begin with `prefix`, each once, in any order, a page at a time. A store with folders may skip those that `isWanted` refuses; their keys end in a slash. */
  list(prefix: string, isWanted?: (folder: string) => boolean): AsyncIterable<readonly StoredObject[]>;
  /** The object, and the owner that its upload was begun for; undefined where there is none. */
  find(key: string): Promise<(StoredObject & { readonly owner?: string }) | undefined>;
  /** `bytes[start, end)` of the object. @throws `ObjectMissing`; `ObjectReplaced` if it does not have `version` any more. */
  read(
    key: string,
    range: { readonly start: number; readonly end: number; readonly version: string },
  ): Promise<Uint8Array>;
}

/** One bucket that can also be written to. */
export interface ObjectStore extends InputStore {
  /** A store that retries awaits `beforeRetry` each time, and passes on its error: the change may be outdated by then. */
  write(key: string, bytes: Uint8Array, beforeRetry?: () => Promise<void>): Promise<void>;
  /**
   * Writes a small object only if the present one has `version`, or without a version only if there is none; otherwise does nothing.
   * Without this method, two jobs that begin to publish to one path at the same moment may not notice each other.
   */
  writeIf?(key: string, bytes: Uint8Array, version: string | undefined): Promise<void>;
  /** Does nothing where there is none. `beforeRetry` is as for `write`. */
  remove(key: string, beforeRetry?: () => Promise<void>): Promise<void>;
  beginUpload(key: string, owner: string): Promise<Upload>;
  /** All parts but the last have the same size, of at least 5 MiB. A part comes again, with the same bytes, if an answer is lost. */
  uploadPart(upload: Upload, number: number, bytes: Uint8Array): Promise<UploadedPart>;
  /** The parts that have arrived, by number; undefined or none for an upload that was completed or dropped. */
  partsOf(upload: Upload): Promise<readonly UploadedPart[] | undefined>;
  /** Makes the object appear, in place of any with its key. May come again: false if the upload is not there any more, as it was completed or dropped. */
  completeUpload(upload: Upload, parts: readonly UploadedPart[]): Promise<boolean>;
  dropUpload(upload: Upload): Promise<void>;
}

/** Bytes as this package uses them, without a copy. */
export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

// By name: a store of the user's own may have them from another copy of this package.

/** A store's `read` throws this if the object does not exist. */
export class ObjectMissing extends Error {
  override readonly name = "ObjectMissing";
}

/** A store's `read` throws this if the object no longer has the requested version. */
export class ObjectReplaced extends Error {
  override readonly name = "ObjectReplaced";
}

export function isMissing(error: unknown): boolean {
  return (error as Error | undefined)?.name === "ObjectMissing";
}

export function isReplaced(error: unknown): boolean {
  return (error as Error | undefined)?.name === "ObjectReplaced";
}

export async function* chunksOf(
  store: InputStore,
  { key, bytes, version }: StoredObject,
  chunkBytes: number,
): AsyncGenerator<Uint8Array> {
  for (let start = 0; start < bytes; start += chunkBytes)
    yield await store.read(key, { start, end: Math.min(bytes, start + chunkBytes), version });
}
