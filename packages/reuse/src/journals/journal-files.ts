/** Writes a journal on a disk, by appending to one file. */
import { closeSync, fdatasync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { JournalWriter } from "@fanfold/dataflow";
import type { FanfoldError } from "@fanfold/job";
import { filesOnDisk, syncFolder } from "@fanfold/stores";
import { journalError } from "./journal-folder.js";

/**
 * The interval between syncs. Written bytes survive a crash of the process immediately. After a sync they
 * also survive a crash of the machine, and other machines can see them.
 */
const syncMs = 500;

export class JournalFile implements JournalWriter {
  readonly #dir: string;
  readonly #file: number;
  #timer: NodeJS.Timeout | undefined;
  #syncing: Promise<void> = Promise.resolve();
  #closing: Promise<void> | undefined;
  #failure: FanfoldError | undefined;

  constructor(dir: string, name: string, makesParents: boolean) {
    this.#dir = dir;
    try {
      filesOnDisk(dir).makeFolder("", makesParents);
      this.#file = openSync(join(dir, name), "w");
    } catch (error) {
      throw journalError(dir, error);
    }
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
