/** Appends to a new file through one large buffer, with few large synchronous writes. In a work area, a segment stays in memory while there is room. */
import { closeSync, openSync, rmSync, writeSync, writevSync } from "node:fs";
import { basename, dirname } from "node:path";
import { notePath } from "@fanfold/job";
import { copyBytes, returnBytes, takeBuffer } from "@fanfold/records";
import { writeError } from "./disk-error.js";
import { segmentFileName } from "./segment-format.js";
import { areaOf, onDisk, type WorkArea } from "./work-area.js";

const bufferBytes = 512 * 1024;
/**
 * Appends of at least this size are written directly, because copying them to the buffer costs more than
 * another system call.
 */
const writtenAtOnce = 64 * 1024;

export class FileOutput {
  readonly path: string;
  /** How many bytes were appended. */
  bytes = 0;
  #file: number | undefined;
  #buffer: Buffer = nothing;
  #held: { readonly area: WorkArea; readonly chunks: Buffer[] } | undefined;
  #used = 0;

  /** @throws `OUTPUT_UNWRITABLE`, `DISK_FULL` */
  constructor(path: string) {
    this.path = path;
    // Spills are written because memory has run out.
    const area = basename(path) === segmentFileName ? areaOf(path) : undefined;
    if (area?.freeBytes) this.#held = { area, chunks: [] };
    else this.#open();
  }

  get isHeld(): boolean {
    return this.#held !== undefined;
  }

  #open(): void {
    const { path } = this;
    onDisk(dirname(path));
    try {
      this.#file = openSync(path, "wx");
    } catch (thrown) {
      throw writeError(thrown, path);
    }
    this.#buffer = takeBuffer(bufferBytes);
  }

  /** Appends `source[start, end)`, which may be reused at once. */
  append(source: Buffer, start: number, end: number): void {
    const length = end - start;
    if (this.#held !== undefined && length > this.#held.area.freeBytes) this.#moveToDisk();
    this.bytes += length;
    if (this.#held !== undefined) {
      this.#held.area.freeBytes -= length;
      this.#held.chunks.push(Buffer.from(source.subarray(start, end)));
      return;
    }
    if (length >= writtenAtOnce) {
      this.#writeWithBuffered(source.subarray(start, end));
      return;
    }
    if (this.#used + length > this.#buffer.length) this.#flush();
    copyBytes(this.#buffer, this.#used, source, start, end);
    this.#used += length;
  }

  /** Writes the buffered bytes and closes the file. */
  close(): void {
    if (this.#held !== undefined) {
      notePath("memory-segments");
      this.#held.area.segments.set(this.path, Buffer.concat(this.#held.chunks));
      this.#held = undefined;
      return;
    }
    this.#flush();
    this.#close();
  }

  /** Closes and removes the file. Never throws. */
  abort(): void {
    this.#release();
    try {
      this.#close();
      rmSync(this.path, { force: true });
    } catch {
      // The attempt has already failed, and the worker removes its folder.
    }
  }

  #moveToDisk(): void {
    const chunks = this.#release();
    this.#open();
    for (const chunk of chunks) this.#write(chunk, 0, chunk.length);
  }

  #release(): readonly Buffer[] {
    const held = this.#held;
    this.#held = undefined;
    if (held !== undefined) held.area.freeBytes += this.bytes;
    return held?.chunks ?? [];
  }

  #flush(): void {
    this.#write(this.#buffer, 0, this.#used);
    this.#used = 0;
  }

  /**
   * Writes the buffered bytes and then `bytes` with one system call. After a partial write, it writes the
   * rest separately.
   */
  #writeWithBuffered(bytes: Buffer): void {
    const used = this.#used;
    this.#used = 0;
    if (this.#file === undefined || used === 0) {
      this.#write(bytes, 0, bytes.length);
      return;
    }
    let written: number;
    try {
      written = writevSync(this.#file, [this.#buffer.subarray(0, used), bytes]);
    } catch (thrown) {
      throw writeError(thrown, this.path);
    }
    if (written < used) this.#write(this.#buffer, written, used);
    this.#write(bytes, Math.max(0, written - used), bytes.length);
  }

  #write(source: Buffer, start: number, end: number): void {
    if (this.#file === undefined) throw writeError(new Error("the file is closed"), this.path);
    try {
      for (let from = start; from < end;) from += writeSync(this.#file, source, from, end - from);
    } catch (thrown) {
      throw writeError(thrown, this.path);
    }
  }

  #close(): void {
    const file = this.#file;
    if (file === undefined) return;
    this.#file = undefined;
    returnBytes(this.#buffer);
    // Later calls must not write to the closed file.
    this.#buffer = nothing;
    try {
      closeSync(file);
    } catch (thrown) {
      throw writeError(thrown, this.path);
    }
  }
}

const nothing: Buffer = Buffer.alloc(0);
