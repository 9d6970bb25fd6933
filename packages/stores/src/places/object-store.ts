/**
 * An object in a store. Objects appear atomically, have a key instead of a folder, and cannot be renamed. So Fanfold
 * detects changed inputs by their version, and stages outputs as incomplete uploads, which readers cannot see.
 */

export interface StoredObject {
  readonly key: string;
  readonly bytes: number;
  /** A text that changes whenever the content does, such as the ETag. */
  readonly version: string;
  readonly modifiedMs: number;
}

/** An object that is being uploaded in parts. */
export interface Upload {
  readonly key: string;
  readonly id: string;
}

export interface UploadedPart {
  /** The part's number, starting at 1. */
  readonly number: number;
  readonly version: string;
  readonly bytes: number;
}

/** A bucket that can be read. The store must retry transient failures itself; any error that it throws is treated as final. */
export interface InputStore {
  /**
   * Yields the objects whose keys begin with `prefix`, one page at a time. Each must appear once, in any order. A store
   * with folders may skip a folder for which `isWanted` returns false; a folder's key ends in a slash.
   */
  list(prefix: string, isWanted?: (folder: string) => boolean): AsyncIterable<readonly StoredObject[]>;
  /** Returns the object and the owner that was given to `beginUpload`, or `undefined` if the object does not exist. */
  find(key: string): Promise<(StoredObject & { readonly owner?: string }) | undefined>;
  /**
   * Returns the object's bytes from `start` up to but not including `end`. @throws `ObjectMissing`; `ObjectReplaced` if it
   * does not have `version` any more.
   */
  read(
    key: string,
    range: { readonly start: number; readonly end: number; readonly version: string },
  ): Promise<Uint8Array>;
}

/** One bucket that can also be written to. */
export interface ObjectStore extends InputStore {
  /**
   * Writes an object. Before each retry, the store must await `beforeRetry` and rethrow its error, because the write may
   * be outdated by then.
   */
  write(key: string, bytes: Uint8Array, beforeRetry?: () => Promise<void>): Promise<void>;
  /**
   * Writes a small object only if the current object has `version` or, when `version` is undefined, only if the object
   * does not exist. Otherwise it does nothing. Without this method, jobs take turns by writing and listing objects, so
   * `list` must show every write that has finished.
   */
  writeIf?(key: string, bytes: Uint8Array, version: string | undefined): Promise<void>;
  /** Removes an object, and does nothing if it does not exist. `beforeRetry` works as in `write`. */
  remove(key: string, beforeRetry?: () => Promise<void>): Promise<void>;
  beginUpload(key: string, owner: string): Promise<Upload>;
  /** All parts but the last have the same size, of at least 5 MiB. If a response is lost, the same part is uploaded again. */
  uploadPart(upload: Upload, number: number, bytes: Uint8Array): Promise<UploadedPart>;
  /**
   * Returns the uploaded parts, ordered by number. For an upload that was completed or dropped, returns `undefined` or an
   * empty array.
   */
  partsOf(upload: Upload): Promise<readonly UploadedPart[] | undefined>;
  /**
   * Makes the object visible, replacing any object with the same key. It may be called again, and returns false if the
   * upload has already been completed or dropped.
   */
  completeUpload(upload: Upload, parts: readonly UploadedPart[]): Promise<boolean>;
  dropUpload(upload: Upload): Promise<void>;
}

/** Wraps bytes in a `Buffer` without copying them. */
export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

// The errors below are recognized by name instead of `instanceof`, because a user's store may import them
// from another copy of this package.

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
