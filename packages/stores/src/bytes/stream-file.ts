/** Presents a stream as an input file of unknown size. It can seek among the bytes that have arrived and are not released. */
import { setImmediate } from "node:timers/promises";
import type { InputRange } from "@fanfold/job";
import { copyBuffer } from "@fanfold/records";
import type { InputFile } from "./input-file.js";

/** Returns the next bytes, which are valid until the next call; undefined at the end. */
export type NextChunk = () => Promise<Uint8Array | undefined>;

export class StreamFile implements InputFile {
  readonly range: InputRange;
  position = 0;
  /** The positions of the first byte that is held, and after the last. */
  start = 0;
  end = 0;
  hasEnded = false;
  readonly #next: NextChunk;
  #buffer: Buffer = Buffer.alloc(0);
  #bufferAt = 0;
  #counted = 0;
  /** A rejected one stays, so that a cut stream never seems to end. */
  #fetching: Promise<void> | undefined;

  constructor(path: string, next: NextChunk) {
    const size = Number.POSITIVE_INFINITY;
    this.range = { path, start: 0, end: size, fileBytes: size, modifiedMs: 0 };
    this.#next = next;
  }

  /** Waits for one more chunk, or the end. */
  fetch(): Promise<void> {
    this.#fetching ??= this.#next().then((chunk) => {
      if (chunk === undefined) this.hasEnded = true;
      else this.#append(chunk);
      this.#fetching = undefined;
    });
    return this.#fetching;
  }

  /** Whether a read would have to wait, or would fail. */
  async isQuiet(): Promise<boolean> {
    const isReady = (): boolean => this.position < this.end || this.hasEnded;
    if (!isReady()) await Promise.race([this.fetch().catch(() => undefined), setImmediate()]);
    return !isReady();
  }

  /** The result is valid until bytes are released. */
  held(from: number, to: number): Buffer {
    return this.#buffer.subarray(from - this.#bufferAt, Math.min(to, this.end) - this.#bufferAt);
  }

  release(before: number): void {
    this.start = Math.max(this.start, before);
  }

  async read(target: Buffer, at: number, length: number): Promise<number> {
    while (this.position >= this.end && !this.hasEnded) await this.fetch();
    const count = copyBuffer(this.held(this.position, this.position + length), target, at);
    this.position += count;
    return count;
  }

  seek(position: number): void {
    this.position = Math.max(this.start, position);
  }

  takeBytesRead(): number {
    const count = Math.max(0, this.position - this.#counted);
    this.#counted += count;
    return count;
  }

  hasGrown(): boolean {
    return false;
  }

  async checkUnchanged(): Promise<void> {}

  /** The stream is closed by its owner. */
  close(): void {}

  #append(chunk: Uint8Array): void {
    if (this.end - this.#bufferAt + chunk.length > this.#buffer.length) {
      const kept = this.held(this.start, this.end);
      const needed = kept.length + chunk.length;
      if (2 * needed > this.#buffer.length) this.#buffer = Buffer.allocUnsafeSlow(3 * needed);
      copyBuffer(kept, this.#buffer);
      this.#bufferAt = this.start;
    }
    this.#buffer.set(chunk, this.end - this.#bufferAt);
    this.end += chunk.length;
  }
}
