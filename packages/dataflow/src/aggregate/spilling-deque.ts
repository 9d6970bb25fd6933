/** A double-ended queue of plain data in bounded memory. The values at both ends are in memory, and those between them in a file. */

import { closeSync, mkdtempSync, openSync, readSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { decodeValueAt, ValueEncoder } from "@fanfold/records";
import { readError, writeError } from "../segment/disk-error.js";
import { onDisk } from "../segment/work-area.js";

/** Values go to the file, and come back, in chunks of this many. At most four chunks are in memory. */
const chunkValues = 512;
const encoder = new ValueEncoder();

export class SpillingDeque<T> {
  length = 0;
  readonly #workDir: string;
  /** The values are `head` from `headAt` on, then the chunks in the file, then `tail`. */
  #head: T[] = [];
  #headAt = 0;
  #chunks: { readonly start: number; readonly end: number }[] = [];
  #tail: T[] = [];
  #file: { readonly dir: string; readonly descriptor: number } | undefined;

  constructor(workDir: string) {
    this.#workDir = workDir;
  }

  /** @throws `VALUE_UNSUPPORTED`, `DISK_FULL`, `OUTPUT_UNWRITABLE` */
  push(value: T): void {
    this.length += 1;
    // While the queue is short, append to `head`, so that only one array is used.
    if (this.#head.length < chunkValues && this.#tail.length === 0 && this.#chunks.length === 0)
      this.#head.push(value);
    else if (this.#tail.push(value) === 2 * chunkValues) this.#spill(this.#tail.splice(0, chunkValues));
  }

  /** Returns the first value. This and `last`, `shift` and `pop` require a queue that is not empty. */
  get first(): T {
    if (this.#headAt === this.#head.length) {
      this.#head = this.#chunks.length > 0 ? this.#read(this.#chunks.shift()!) : this.#tail;
      this.#headAt = 0;
      if (this.#head === this.#tail) this.#tail = [];
    }
    return this.#head[this.#headAt]!;
  }

  get last(): T {
    if (this.#tail.length === 0 && this.#chunks.length > 0) this.#tail = this.#read(this.#chunks.pop()!);
    return (this.#tail.length > 0 ? this.#tail : this.#head).at(-1)!;
  }

  shift(): T {
    const value = this.first;
    this.#headAt += 1;
    this.length -= 1;
    return value;
  }

  pop(): T {
    const value = this.last;
    (this.#tail.length > 0 ? this.#tail : this.#head).pop();
    this.length -= 1;
    return value;
  }

  clear(): void {
    if (this.length === 0) return;
    this.length = this.#headAt = 0;
    [this.#head, this.#chunks, this.#tail] = [[], [], []];
  }

  close(): void {
    if (this.#file === undefined) return;
    closeSync(this.#file.descriptor);
    rmSync(this.#file.dir, { recursive: true, force: true });
    this.#file = undefined;
  }

  #spill(values: readonly T[]): void {
    const length = encoder.encode(values);
    const start = this.#chunks.at(-1)?.end ?? 0;
    try {
      if (this.#file === undefined) {
        const dir = mkdtempSync(join(onDisk(this.#workDir), "window-"));
        this.#file = { dir, descriptor: openSync(join(dir, "rows"), "w+") };
      }
      for (let done = 0; done < length;)
        done += writeSync(this.#file.descriptor, encoder.bytes, done, length - done, start + done);
    } catch (thrown) {
      throw writeError(thrown, this.#workDir);
    }
    this.#chunks.push({ start, end: start + length });
  }

  #read({ start, end }: { readonly start: number; readonly end: number }): T[] {
    const { dir, descriptor } = this.#file!;
    const bytes = Buffer.allocUnsafe(end - start);
    try {
      if (readSync(descriptor, bytes, 0, bytes.length, start) < bytes.length)
        throw new Error("the file ended early");
    } catch (thrown) {
      throw readError(thrown, dir);
    }
    return decodeValueAt(bytes, 0, bytes.length) as T[];
  }
}
