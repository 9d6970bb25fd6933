/** Stores the code of jobs by digest: on disk if there is a data folder, else in memory. */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";

export class BundleStore {
  readonly #dir: string | undefined;
  readonly #inMemory = new Map<string, Uint8Array>();

  constructor(dir: string | undefined) {
    this.#dir = dir;
    if (dir !== undefined) mkdirSync(dir, { recursive: true });
  }

  /** Stores a bundle. @throws `MESSAGE_INVALID` if the digest does not match; `DISK_FULL`, `LOG_UNWRITABLE` */
  put(digest: string, code: Uint8Array): void {
    if (createHash("sha256").update(code).digest("hex") !== digest) {
      throw new FanfoldError("MESSAGE_INVALID", "The bundle does not match its digest.");
    }
    if (this.#dir === undefined) {
      this.#inMemory.set(digest, Uint8Array.from(code));
      return;
    }
    // Skip the write if the bundle is stored already. Many jobs have the same code, and the synchronous write
    // holds up everything else.
    const stored = this.get(digest);
    if (stored !== undefined && Buffer.compare(stored, code) === 0) return;
    const path = join(this.#dir, `${digest}.mjs`);
    try {
      writeFileSync(`${path}.new`, code, { flush: true });
      renameSync(`${path}.new`, path);
    } catch (cause) {
      const message = `The coordinator cannot store the job's code: ${(cause as Error).message}.`;
      const isFull = FanfoldError.from(cause).code === "DISK_FULL";
      throw new FanfoldError(isFull ? "DISK_FULL" : "LOG_UNWRITABLE", message, { cause });
    }
  }

  get(digest: string): Uint8Array | undefined {
    if (this.#dir === undefined) return this.#inMemory.get(digest);
    try {
      return readFileSync(join(this.#dir, `${digest}.mjs`));
    } catch {
      return undefined;
    }
  }
}
