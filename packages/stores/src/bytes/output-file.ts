/**
 * An output file. Text is buffered, encoded in bulk, hashed, and written in large pieces.
 *
 * Writes are synchronous, since a task has nothing else to do and this gives back-pressure for free. The file
 * is fsynced when it is closed, because a published output must survive a power failure. A long file is also
 * synced in the background, so that the disk works while the task does.
 */
import { createHash } from "node:crypto";
import { closeSync, fdatasync, fsyncSync, mkdirSync, openSync, rmSync, writeSync } from "node:fs";
import { dirname } from "node:path";
import { copyBuffer, returnBytes, type SinkSummary, takeBuffer } from "@fanfold/records";
import { osCodeOf, outputError } from "../os-error.js";

/** Up to this many bytes are copied with a loop, which is faster for them than a call. */
const loopedCopyMax = 32;
/**
 * How much text is buffered before it is encoded. More is not faster, since it falls out of the CPU cache.
 */
const textCharsMax = 64 * 1024;
/** Bytes gathered before they are hashed and written. */
const bufferBytes = 512 * 1024;
/** Data of at least this size is written directly, because copying it costs more than a system call. */
const writtenAtOnce = 128 * 1024;
/** A background sync starts when this many bytes are unsynced. */
const unsyncedBytesMax = 16 * 1024 * 1024;
/** The most bytes that one UTF-16 code unit takes in UTF-8. */
const bytesPerUnitMax = 3;

/** Compresses a piece of a file. The results of several calls, concatenated, must form a valid file. */
export interface Compress {
  (bytes: Uint8Array): Uint8Array;
  /** Returns the bytes that must follow the last piece. */
  end?(): Uint8Array;
}

/** Takes the bytes in place of a file. */
export interface Outlet {
  /** The name for messages. */
  readonly path: string;
  /** The bytes are valid only during the call. */
  write(bytes: Uint8Array): void;
}

export class OutputFile {
  readonly path: string;
  readonly #compress: Compress | undefined;
  readonly #descriptor: number = -1;
  readonly #outlet: Outlet | undefined;
  readonly #hash = createHash("sha256");
  #buffer: Buffer = nothing;
  #filled = 0;
  #text = "";
  #bytes = 0;
  #records = 0;
  #isOpen = true;
  #syncedTo = 0;
  #sync: Promise<void> | undefined;
  #syncError: unknown;
  /**
   * Set when the file is about to close. No further background sync starts, because its error would go
   * unnoticed.
   */
  #isEnding = false;

  /** Creates the file, or truncates the one that an earlier attempt left. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`. */
  constructor(to: string | Outlet, compress?: Compress) {
    this.#compress = compress;
    this.path = typeof to === "string" ? to : to.path;
    try {
      if (typeof to === "string") this.#descriptor = created(to);
      else this.#outlet = to;
    } catch (error) {
      throw outputError(this.path, error);
    }
    this.#buffer = takeBuffer(bufferBytes);
  }

  /** Appends the text of one record. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`. */
  writeRecord(text: string): void {
    this.#records += 1;
    this.writeText(text);
  }

  writeText(text: string): void {
    this.#text += text;
    if (this.#text.length >= textCharsMax) this.#encode();
  }

  /** Appends bytes that hold `records` records. Not to be mixed with text. */
  writeBytes(bytes: Buffer, records: number): void {
    this.#records += records;
    this.#append(bytes);
  }

  /** Appends `bytes[start, end)`, which may be reused at once, and counts `records` records. May be mixed with text. */
  writeRange(bytes: Buffer, start: number, end: number, records: number): void {
    this.#records += records;
    if (this.#text !== "") this.#encode();
    const length = end - start;
    if (this.#filled + length > bufferBytes || length >= writtenAtOnce) this.#flush();
    if (length >= writtenAtOnce) this.#write(bytes.subarray(start, end));
    else if (length > loopedCopyMax)
      this.#filled += copyBuffer(bytes, this.#buffer, this.#filled, start, end);
    else for (let i = start; i < end; i += 1) this.#buffer[this.#filled++] = bytes[i]!;
  }

  flush(): void {
    this.#encode();
    this.#flush();
  }

  /** Waits for the pending background sync, if any. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`. */
  async settled(): Promise<void> {
    this.#isEnding = true;
    if (this.#sync !== undefined) await this.#sync;
    // The system reports a write error only once. If the background sync got it, the final sync will not.
    if (this.#syncError !== undefined) throw outputError(this.path, this.#syncError);
  }

  /** Flushes, syncs and closes the file. Await `settled` first. @throws `OUTPUT_UNWRITABLE`, `DISK_FULL`. */
  close(): SinkSummary {
    try {
      this.flush();
      // An empty file is not valid compressed data.
      if (this.#bytes === 0) this.#write(nothing);
      this.#store(this.#compress?.end?.() ?? nothing);
      if (this.#outlet === undefined) fsyncSync(this.#descriptor);
    } catch (error) {
      throw outputError(this.path, error);
    }
    this.#closeDescriptor();
    return { path: this.path, bytes: this.#bytes, records: this.#records, sha256: this.#hash.digest("hex") };
  }

  /** Closes and removes the file. Never throws. */
  abort(): void {
    try {
      this.#closeDescriptor();
      if (this.#outlet === undefined) rmSync(this.path, { force: true });
    } catch {
      // The attempt has already failed, and leftovers are removed with its folder.
    }
  }

  #encode(): void {
    const text = this.#text;
    this.#text = "";
    const most = text.length * bytesPerUnitMax;
    if (most > bufferBytes) {
      this.#append(Buffer.from(text));
      return;
    }
    if (this.#filled + most > bufferBytes) this.#flush();
    this.#filled += this.#buffer.write(text, this.#filled);
  }

  #append(bytes: Buffer): void {
    if (this.#filled + bytes.length > bufferBytes) this.#flush();
    if (bytes.length > bufferBytes) this.#write(bytes);
    else this.#filled += copyBuffer(bytes, this.#buffer, this.#filled);
  }

  #flush(): void {
    if (this.#filled > 0) this.#write(this.#buffer.subarray(0, this.#filled));
    this.#filled = 0;
  }

  #write(plain: Buffer): void {
    this.#store(this.#compress?.(plain) ?? plain);
  }

  #store(bytes: Uint8Array): void {
    this.#bytes += bytes.length;
    if (this.#outlet !== undefined) {
      this.#outlet.write(bytes);
      return;
    }
    this.#hash.update(bytes);
    try {
      for (let at = 0; at < bytes.length;) at += writeSync(this.#descriptor, bytes, at);
    } catch (error) {
      throw outputError(this.path, error);
    }
    const isDue = this.#bytes - this.#syncedTo >= unsyncedBytesMax;
    if (isDue && this.#sync === undefined && !this.#isEnding) this.#syncBeside();
  }

  #syncBeside(): void {
    this.#syncedTo = this.#bytes;
    this.#sync = new Promise((resolve) => {
      fdatasync(this.#descriptor, (error) => {
        this.#syncError ??= error ?? undefined;
        this.#sync = undefined;
        if (!this.#isOpen) closeSync(this.#descriptor);
        resolve();
      });
    });
  }

  #closeDescriptor(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    returnBytes(this.#buffer);
    this.#buffer = nothing;
    // A pending sync closes the descriptor itself. If it were closed here, its number could be reused for
    // another file before the sync starts.
    if (this.#sync === undefined && this.#outlet === undefined) closeSync(this.#descriptor);
  }
}

const nothing: Buffer = Buffer.alloc(0);

/** Creates the file, and its folder if that is missing. Folders further up are not created. */
function created(path: string): number {
  try {
    return openSync(path, "w");
  } catch (error) {
    if (osCodeOf(error) !== "ENOENT") throw error;
    mkdirSync(dirname(path));
    return openSync(path, "w");
  }
}
