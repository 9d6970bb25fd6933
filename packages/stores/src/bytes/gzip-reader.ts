/**
 * Streams the decompressed content of a gzip file (RFC 1952), including all its members, in bounded memory.
 *
 * zlib silently ignores bytes after the last member if they start with a zero. Zeros up to the end are
 * padding from tapes and block devices. Anything else means that the file is damaged or was concatenated
 * wrongly, so it is reported instead of silently losing data.
 *
 * A file that has grown since the job was planned may end inside a member, and is then read up to that point.
 * zlib must not be told of the end before all output was read, because its error would discard the last
 * decompressed bytes.
 */
import { createGunzip, type Gunzip } from "node:zlib";
import { copyBuffer } from "@fanfold/records";
import { inputError, osCodeOf } from "../os-error.js";
import { gzipDamage } from "./gzip-damage.js";
import { type ByteReader, bytesAt, type InputFile } from "./input-file.js";

/** The chunk size for both compressed input and decompressed output. */
const chunkBytes = 256 * 1024;

export class GzipReader implements ByteReader {
  readonly #file: InputFile;
  readonly #gunzip: Gunzip;
  #chunk: Buffer = Buffer.alloc(0);
  #used = 0;
  /** Compressed bytes given to zlib. */
  #fed = 0;
  #state: "feeding" | "fed" | "ending" | "ended" = "feeding";
  #error: Error | undefined;
  /** The pending read of compressed bytes, if the file is remote. */
  #fetching: Promise<void> | undefined;
  #wake: () => void = () => undefined;

  constructor(file: InputFile) {
    this.#file = file;
    file.seek(0);
    this.#gunzip = createGunzip({ chunkSize: chunkBytes });
    this.#gunzip.on("readable", () => this.#wake());
    this.#gunzip.on("end", () => this.#enter("ended"));
    this.#gunzip.on("error", (error) => {
      this.#error = error;
      this.#wake();
    });
    this.#feed();
  }

  read(target: Buffer, at: number, length: number): number | Promise<number> {
    return this.#used < this.#chunk.length
      ? this.#copy(target, at, length)
      : this.#refill(target, at, length);
  }

  /** Stops reading and decompressing, so that the file may be closed. */
  close(): void {
    this.#gunzip.destroy();
  }

  async #refill(target: Buffer, at: number, length: number): Promise<number> {
    const next = await this.#nextChunk();
    if (next === undefined) return 0;
    this.#chunk = next;
    this.#used = 0;
    return this.#copy(target, at, length);
  }

  #copy(target: Buffer, at: number, length: number): number {
    const end = Math.min(this.#chunk.length, this.#used + length);
    const count = copyBuffer(this.#chunk, target, at, this.#used, end);
    this.#used += count;
    return count;
  }

  async #nextChunk(): Promise<Buffer | undefined> {
    while (this.#error === undefined) {
      const chunk: Buffer | null = this.#gunzip.read();
      if (chunk !== null) return chunk;
      if (this.#state === "ended") return this.#checkPadding();
      if (this.#state === "fed") this.#end();
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    return this.#failed(this.#error);
  }

  /** Feeds zlib the next chunk once it has consumed the last one, and stops when it accepts no more. */
  #feed(): void {
    const isWanted = this.#gunzip.bytesWritten === this.#fed && !this.#gunzip.destroyed;
    if (!isWanted || this.#state !== "feeding") return;
    const chunk = Buffer.allocUnsafeSlow(chunkBytes);
    const fail = (error: unknown): void => void this.#gunzip.destroy(error as Error);
    try {
      const count = this.#file.read(chunk, 0, chunk.length);
      if (typeof count === "number") this.#give(chunk, count);
      else this.#fetching = count.then((fetched) => this.#give(chunk, fetched)).catch(fail);
    } catch (error) {
      fail(error);
    }
  }

  #give(chunk: Buffer, count: number): void {
    // The stream ended meanwhile. Any bytes after its data are checked separately.
    if (this.#state !== "feeding" || this.#gunzip.destroyed) return;
    if (count === 0) {
      this.#enter("fed");
      return;
    }
    this.#fed += count;
    this.#gunzip.write(chunk.subarray(0, count), () => this.#feed());
  }

  #end(): void {
    this.#state = "ending";
    this.#gunzip.end();
  }

  #enter(state: "fed" | "ended"): void {
    this.#state = state;
    this.#wake();
  }

  async #failed(error: Error): Promise<undefined> {
    const { path } = this.#file.range;
    const osCode = osCodeOf(error);
    if (osCode?.startsWith("Z_") !== true) throw inputError(path, error);
    if (osCode === "Z_BUF_ERROR" && this.#file.hasGrown()) return undefined;
    await this.#fetching;
    throw await gzipDamage(this.#file, this.#gunzip.bytesWritten, error);
  }

  async #checkPadding(): Promise<undefined> {
    const { fileBytes } = this.#file.range;
    await this.#fetching;
    for (let at = this.#gunzip.bytesWritten; at < fileBytes; at += chunkBytes) {
      const rest = await bytesAt(this.#file, at, Math.min(chunkBytes, fileBytes - at));
      if (rest.length === 0) break;
      if (rest.some((byte) => byte !== 0)) {
        throw await gzipDamage(this.#file, this.#gunzip.bytesWritten, undefined);
      }
    }
    return undefined;
  }
}
