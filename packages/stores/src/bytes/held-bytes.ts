/** A `ByteReader` over a buffer in memory. */

import { copyBuffer } from "@fanfold/records";
import type { ByteReader } from "./input-file.js";

export class HeldBytes implements ByteReader {
  readonly #bytes: Buffer;
  #position = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  seek(position: number): void {
    this.#position = Math.min(position, this.#bytes.length);
  }

  read(target: Buffer, at: number, length: number): number {
    const count = copyBuffer(this.#bytes, target, at, this.#position, this.#position + length);
    this.#position += count;
    return count;
  }
}
