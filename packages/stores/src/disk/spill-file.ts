/** A temporary file for data that does not fit in memory. It is unlinked as soon as it is open, so a killed process leaves nothing. */
import { randomUUID } from "node:crypto";
import { closeSync, openSync, readSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { outputError } from "../os-error.js";

export interface SpilledPart {
  readonly start: number;
  readonly length: number;
}

export class SpillFile {
  readonly #folder: () => string;
  #open: { readonly path: string; readonly descriptor: number; bytes: number } | undefined;

  /** `folder` returns the folder for the file. It is called only when something is appended. */
  constructor(folder: () => string) {
    this.#folder = folder;
  }

  /** Returns where the bytes are in the file. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL` */
  append(bytes: Uint8Array): SpilledPart {
    const path = this.#open?.path ?? join(this.#folder(), `.fanfold-spill-${randomUUID()}`);
    try {
      if (this.#open === undefined) {
        this.#open = { path, descriptor: openSync(path, "wx+", 0o600), bytes: 0 };
        rmSync(path, { force: true });
      }
      const { descriptor, bytes: start } = this.#open;
      for (let at = 0; at < bytes.length;)
        at += writeSync(descriptor, bytes, at, bytes.length - at, start + at);
      this.#open.bytes += bytes.length;
      return { start, length: bytes.length };
    } catch (error) {
      throw outputError(path, error, "temporary files");
    }
  }

  read(at: number, length: number, bytes: Buffer = Buffer.allocUnsafe(length)): Buffer {
    const { descriptor, path } = this.#open!;
    for (let filled = 0; filled < length;) {
      const count = readSync(descriptor, bytes, filled, length - filled, at + filled);
      if (count === 0) throw outputError(path, new Error("it became shorter"));
      filled += count;
    }
    return bytes;
  }

  /** Discards the content. The next `append` begins a new file. */
  close(): void {
    const open = this.#open;
    this.#open = undefined;
    if (open !== undefined) closeSync(open.descriptor);
  }
}
