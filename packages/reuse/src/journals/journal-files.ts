/** Journals of async steps on a disk. */
import { closeSync, fdatasync, mkdirSync, openSync, writeFileSync } from "node:fs";
import { open, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { JournalFolder, JournalWriter, StoredJournal } from "@fanfold/dataflow";
import { FanfoldError } from "@fanfold/job";
import { syncFolder } from "@fanfold/stores";

const chunkBytes: number = 256 * 1024;
/**
 * The interval between syncs. Written bytes survive a crash of the process immediately. After a sync they
 * also survive a crash of the machine, and other machines can see them.
 */
const syncMs = 500;

/**
 * @param makesParents false for a folder inside a job's staging folder, which must not be recreated after the
 *   job has ended
 */
export function journalsOnDisk(dir: string, makesParents: boolean): JournalFolder {
  return {
    async list() {
      const names = await unlessGone(dir, readdir(dir));
      const found: StoredJournal[] = [];
      for (const name of names ?? []) {
        const stats = await unlessGone(dir, stat(join(dir, name)));
        if (stats?.isFile()) found.push({ name, bytes: stats.size });
      }
      return found;
    },
    async *read({ name, bytes }) {
      const file = await unlessGone(dir, open(join(dir, name)));
      try {
        for (let at = 0; file !== undefined && at < bytes; ) {
          const chunk = Buffer.allocUnsafe(Math.min(chunkBytes, bytes - at));
          const { bytesRead = 0 } = (await unlessGone(dir, file.read(chunk, 0, chunk.length, at))) ?? {};
          if (bytesRead === 0) return;
          at += bytesRead;
          yield chunk.subarray(0, bytesRead);
        }
      } finally {
        await file?.close();
      }
    },
    create(name) {
      try {
        makeFolder(dir, makesParents);
        return new JournalFile(dir, openSync(join(dir, name), "w"));
      } catch (error) {
        throw journalError(dir, error);
      }
    },
  };
}

function makeFolder(dir: string, recursive: boolean): void {
  try {
    mkdirSync(dir, { recursive });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
}

class JournalFile implements JournalWriter {
  readonly #dir: string;
  readonly #file: number;
  #timer: NodeJS.Timeout | undefined;
  #syncing: Promise<void> = Promise.resolve();
  #closing: Promise<void> | undefined;
  #failure: FanfoldError | undefined;

  constructor(dir: string, file: number) {
    this.#dir = dir;
    this.#file = file;
  }

  append(bytes: Uint8Array): void {
    try {
      if (this.#failure === undefined) writeFileSync(this.#file, bytes);
    } catch (error) {
      this.#failure = journalError(this.#dir, error);
    }
    if (this.#failure !== undefined) throw this.#failure;
    this.#timer ??= setTimeout(() => this.#sync(), syncMs);
  }

  backlog(): undefined {
    return undefined;
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.#sync();
    await this.#syncing;
    closeSync(this.#file);
    if (this.#failure !== undefined) throw this.#failure;
    syncFolder(this.#dir);
  }

  #sync(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#syncing = this.#syncing
      .then(() => promisify(fdatasync)(this.#file))
      .catch((error: unknown) => {
        this.#failure ??= journalError(this.#dir, error);
      });
  }
}

/**
 * Returns the result of a read; undefined if the file is missing, because a cache may be pruned at any time.
 */
async function unlessGone<T>(dir: string, reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw journalError(dir, error);
  }
}

export function journalError(place: string, error: unknown): FanfoldError {
  const { code, message } = FanfoldError.from(error, "OUTPUT_UNWRITABLE");
  const text = `The results of an async step cannot be stored in ${place}: ${message}. For a step with cache, choose another location with --cache-dir.`;
  return new FanfoldError(code, text, { cause: error });
}
