/**
 * Stores the code of jobs by digest: on disk if there is a data folder, else in memory. The parts of their packages and
 * files, and their sealed secrets, are stored in the same way, and all are called bundles here.
 *
 * One write and one read run at a time. Node has four threads for files, and the log must always find a free one.
 */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { FanfoldError } from "@fanfold/job";
import type { LogFiles } from "../disk/log-files.js";
import { NodeLogFiles } from "../disk/node-log-files.js";

const hashedBytesPerTurn: number = 1024 * 1024;

/** @throws `MESSAGE_INVALID` if the digest does not match */
export async function checkDigest(digest: string, code: Uint8Array): Promise<void> {
  const hash = createHash("sha256");
  for (let start = 0; start < code.length; start += hashedBytesPerTurn) {
    if (start > 0) await nextTurn();
    hash.update(code.subarray(start, start + hashedBytesPerTurn));
  }
  if (hash.digest("hex") !== digest)
    throw new FanfoldError("MESSAGE_INVALID", "The bundle does not match its digest.");
}

export class BundleStore {
  readonly #files: LogFiles | undefined;
  /** With a disk, it holds only the bundles that are being written. */
  readonly #inMemory = new Map<string, { readonly code: Uint8Array; readonly stored: Promise<void> }>();
  readonly #digests = new Set<string>();
  readonly #deleting = new Set<string>();
  #lastWrite: Promise<unknown> = Promise.resolve();
  #lastRead: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  static async open(
    dataDir: string | undefined,
    openFiles: (dir: string) => Promise<LogFiles> = NodeLogFiles.open,
  ): Promise<BundleStore> {
    if (dataDir === undefined) return new BundleStore(undefined);
    const files = await openFiles(join(dataDir, "bundles"));
    const store = new BundleStore(files);
    for (const name of (await files.list()).sort()) {
      if (/^[0-9a-f]{64}\.mjs$/.test(name)) store.#digests.add(name.slice(0, -".mjs".length));
      else if (name.endsWith(".mjs.new")) await files.remove(name);
    }
    return store;
  }

  private constructor(files: LogFiles | undefined) {
    this.#files = files;
  }

  /** The bundles whose writes have finished. */
  get digests(): ReadonlySet<string> {
    return this.#digests;
  }

  isWriting(digest: string): boolean {
    return this.#files !== undefined && this.#inMemory.has(digest);
  }

  /** Deletes a bundle in the background. If that fails or the bundle is being written, it stays listed, so that it is tried again. */
  delete(digest: string): void {
    const files = this.#files;
    if (files !== undefined && this.#inMemory.has(digest)) return;
    this.#digests.delete(digest);
    this.#inMemory.delete(digest);
    if (files === undefined || this.#isClosed) return;
    this.#deleting.add(digest);
    this.#lastWrite = this.#lastWrite
      .then(() => files.remove(`${digest}.mjs`))
      .catch(({ code }: NodeJS.ErrnoException) => code === "ENOENT" || this.#digests.add(digest))
      .finally(() => this.#deleting.delete(digest));
  }

  /** Stores a bundle durably. The caller has checked its digest. @throws `DISK_FULL`, `LOG_UNWRITABLE`, `NOT_LEADER` */
  put(digest: string, code: Uint8Array): Promise<void> {
    const [files, known] = [this.#files, this.#inMemory.get(digest)];
    if (known !== undefined) return known.stored;
    if (files === undefined) {
      this.#inMemory.set(digest, { code: new Uint8Array(code), stored: Promise.resolve() });
      this.#digests.add(digest);
      return Promise.resolve();
    }
    const stored = this.#lastWrite
      .then(() => this.#write(files, digest, code))
      .finally(() => this.#inMemory.delete(digest));
    this.#lastWrite = stored.catch(() => undefined);
    this.#inMemory.set(digest, { code, stored });
    return stored;
  }

  async #write(files: LogFiles, digest: string, code: Uint8Array): Promise<void> {
    if (this.#isClosed) throw new FanfoldError("NOT_LEADER", "The coordinator is shutting down.");
    const name = `${digest}.mjs`;
    // Many jobs have the same code, so it is written again only if the file is damaged.
    const stored = this.#digests.has(digest) ? await contentOf(files, digest) : undefined;
    if (stored !== undefined && Buffer.compare(stored, code) === 0) return;
    try {
      const file = await files.create(`${name}.new`);
      try {
        await file.write(0, code);
        await file.sync();
      } finally {
        await file.close();
      }
      await files.rename(`${name}.new`, name);
      await files.syncDirectory();
      this.#digests.add(digest);
    } catch (cause) {
      // The log needs the space.
      await files.remove(`${name}.new`).catch(() => undefined);
      const message = `The coordinator cannot store the job's code: ${(cause as Error).message}.`;
      const isFull = FanfoldError.from(cause).code === "DISK_FULL";
      throw new FanfoldError(isFull ? "DISK_FULL" : "LOG_UNWRITABLE", message, { cause });
    }
  }

  /** Returns a bundle, also while it is being written. */
  get(digest: string): Promise<Uint8Array | undefined> {
    const read = this.#lastRead.then(() => this.#inMemory.get(digest)?.code ?? this.#read(digest));
    this.#lastRead = read.then(() => undefined);
    return read;
  }

  async #read(digest: string): Promise<Uint8Array | undefined> {
    if (this.#files === undefined || this.#deleting.has(digest)) return undefined;
    const wasListed = this.#digests.has(digest);
    const code = await contentOf(this.#files, digest);
    // Follow files that were removed or copied by hand, without undoing a write or deletion during this read.
    if (wasListed && code === undefined) this.#digests.delete(digest);
    if (!wasListed && code !== undefined && !this.#inMemory.has(digest)) this.#digests.add(digest);
    return code;
  }

  /** Refuses the writes that have not begun, and resolves when the folder no longer changes. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#lastWrite;
  }
}

async function contentOf(files: LogFiles, digest: string): Promise<Uint8Array | undefined> {
  try {
    return await files.read(`${digest}.mjs`);
  } catch {
    return undefined;
  }
}
