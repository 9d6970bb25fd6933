/** Presents a member of an archive as an input file. Its beginning is held in memory, and the rest is a stream. */
import type { InputRange } from "@fanfold/job";
import { copyBuffer } from "@fanfold/records";
import type { ByteReader, InputFile } from "@fanfold/stores";
import { unsupported } from "../file-errors.js";

export class MemberFile implements InputFile {
  readonly range: InputRange;
  readonly #held: Buffer;
  readonly #rest: ByteReader;
  readonly #archive: InputFile;
  #position = 0;
  /** The position of the next byte of `#rest`. */
  #streamed: number;

  constructor(
    range: InputRange,
    content: { readonly held: Buffer; readonly rest: ByteReader },
    archive: InputFile,
  ) {
    this.range = range;
    this.#held = content.held;
    this.#rest = content.rest;
    this.#archive = archive;
    this.#streamed = content.held.length;
  }

  seek(position: number): void {
    this.#position = position;
  }

  read(target: Buffer, at: number, length: number): number | Promise<number> {
    if (this.#position >= this.range.fileBytes) return 0;
    if (this.#position < this.#held.length) {
      const count = copyBuffer(
        this.#held,
        target,
        at,
        this.#position,
        Math.min(this.#position + length, this.#held.length),
      );
      this.#position += count;
      return count;
    }
    if (this.#position !== this.#streamed)
      throw unsupported(
        this.range.path,
        "is too large to be read from an archive in this format; extract it",
      );
    const counted = (count: number): number => {
      this.#position = this.#streamed += count;
      return count;
    };
    const result = this.#rest.read(target, at, length);
    return typeof result === "number" ? counted(result) : result.then(counted);
  }

  takeBytesRead(): number {
    return this.#archive.takeBytesRead();
  }

  hasGrown(): boolean {
    return false;
  }

  /** The archive is checked as a whole, after its last member. */
  checkUnchanged(): Promise<void> {
    return Promise.resolve();
  }

  close(): void {
    // The archive stays open.
  }
}
