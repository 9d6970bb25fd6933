import { randomUUID } from "node:crypto";
import { closeSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { onDisk } from "../segment/work-area.js";

/** A file that is appended to and read at any place. It is created on first use and unlinked at once, so a killed process leaves nothing. */
export class ScratchFile {
  bytes = 0;
  readonly #dir: string;
  #file: number | undefined;

  constructor(dir: string) {
    this.#dir = dir;
  }

  /** Returns the position of the bytes. @throws `DISK_FULL`, `OUTPUT_UNWRITABLE` */
  append(bytes: Uint8Array): number {
    try {
      if (this.#file === undefined) {
        const path = join(onDisk(this.#dir), `scratch-${randomUUID()}`);
        this.#file = openSync(path, "ax+", 0o600);
        rmSync(path);
      }
      writeFileSync(this.#file, bytes);
    } catch (thrown) {
      throw FanfoldError.from(thrown, "OUTPUT_UNWRITABLE");
    }
    this.bytes += bytes.length;
    return this.bytes - bytes.length;
  }

  read(at: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    if (readSync(this.#file!, bytes, 0, length, at) === length) return bytes;
    throw new FanfoldError("INTERNAL", "a temporary file has become shorter");
  }

  /** Discards the content. */
  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    [this.#file, this.bytes] = [undefined, 0];
  }
}
