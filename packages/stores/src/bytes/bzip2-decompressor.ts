/**
 * Decompresses bzip2 data, including concatenated streams, one block of up to 900 kB at a time. Checksums are
 * verified.
 */
/// <reference path="./seek-bzip.d.ts" />
import type Bunzip from "seek-bzip";
import { CompressedDataError, type Decompressor } from "./decompressor.js";

/** The largest compressed block: 900,000 symbols of at most 20 bits, plus their tables. */
const compressedBlockBytesMax = 2_500_000;
/** The signature at the start of each stream. */
const magic = "BZh";

export async function bzip2Decompressor(): Promise<Decompressor> {
  const { default: decoder } = await import("seek-bzip");
  return new Bzip2Decompressor(decoder);
}

class Bzip2Decompressor implements Decompressor {
  readonly #decoder: typeof Bunzip;
  readonly #compressed = new CompressedBytes();
  readonly #block = new BlockBytes();
  /** The decoder of the current stream. */
  #stream: Bunzip | undefined;

  constructor(decoder: typeof Bunzip) {
    this.#decoder = decoder;
  }

  *decompress(bytes: Buffer, isLast: boolean): Generator<Buffer, void, undefined> {
    this.#compressed.add(bytes);
    while (
      this.#compressed.left >= compressedBlockBytesMax ||
      (isLast && (this.#compressed.left > 0 || this.#stream !== undefined))
    ) {
      this.#block.clear();
      this.#step();
      const block = this.#block.bytes();
      if (block.length > 0) yield block;
    }
  }

  close(): void {
    this.#stream = undefined;
  }

  /** Decodes a block, or the end of a stream. */
  #step(): void {
    const start = this.#compressed.position;
    if (this.#stream === undefined && !magic.startsWith(this.#compressed.peek(magic.length))) {
      throw new CompressedDataError("garbage", start);
    }
    try {
      const stream = this.#stream ?? new this.#decoder(this.#compressed, this.#block);
      this.#stream = stream;
      if (stream._init_block()) stream._read_bunzip();
      else if (stream.reader.read(32) >>> 0 === stream.streamCRC) this.#stream = undefined;
      else throw new CompressedDataError("data", this.#compressed.position);
    } catch (error) {
      if (error instanceof CompressedDataError) throw error;
      // The package throws its own errors, and arbitrary others on invalid data.
      throw new CompressedDataError("data", start);
    }
  }
}

/** A buffer of compressed bytes that have arrived and wait to be decoded. */
class CompressedBytes {
  #bytes: Buffer = Buffer.alloc(0);
  #used = 0;
  /** The position of `#bytes[0]` in the compressed data. */
  #start = 0;

  get left(): number {
    return this.#bytes.length - this.#used;
  }

  get position(): number {
    return this.#start + this.#used;
  }

  add(bytes: Buffer): void {
    this.#start += this.#used;
    this.#bytes = Buffer.concat([this.#bytes.subarray(this.#used), bytes]);
    this.#used = 0;
  }

  peek(length: number): string {
    return this.#bytes.toString("latin1", this.#used, this.#used + length);
  }

  readByte(): number {
    if (this.#used === this.#bytes.length) throw new CompressedDataError("cut", this.position);
    return this.#bytes[this.#used++]!;
  }

  read(target: Uint8Array, at: number, length: number): number {
    for (let index = 0; index < length; index += 1) target[at + index] = this.readByte();
    return length;
  }
}

/** The output of one block. It is usually the size of the original block, and at most fifty times that. */
class BlockBytes {
  #bytes: Buffer = Buffer.allocUnsafeSlow(1024 * 1024);
  #length = 0;

  clear(): void {
    this.#length = 0;
  }

  writeByte(byte: number): void {
    if (this.#length === this.#bytes.length) {
      this.#bytes = Buffer.concat([this.#bytes], 2 * this.#length);
    }
    this.#bytes[this.#length++] = byte;
  }

  bytes(): Buffer {
    return this.#bytes.subarray(0, this.#length);
  }
}
