/**
 * Decompresses Zstandard data (RFC 8878), including concatenated frames, in bounded memory. Checksums are
 * verified.
 */
import { CompressedDataError, type DamageKind, type Decompressor } from "./decompressor.js";
import { type ZstdLibrary, zstdErrorOf, zstdLibrary } from "./zstd-library.js";

/** The most input and output per call, which is one block of the format. */
const inputBytes = 128 * 1024;
const outputBytes = 128 * 1024;
/** The size of the input and output structs. Each has three 32-bit numbers: address, size and position. */
const structBytes = 12;

/** The library's error codes that mean something more specific than corrupt data. */
const kinds: Readonly<Record<number, DamageKind>> = { 10: "garbage", 16: "memory" };

export async function zstdDecompressor(): Promise<Decompressor> {
  return new ZstdDecompressor(await zstdLibrary());
}

class ZstdDecompressor implements Decompressor {
  readonly #library: ZstdLibrary;
  readonly #context: number;
  readonly #place: number;
  readonly #out: Buffer = Buffer.allocUnsafeSlow(outputBytes);
  #taken = 0;
  /** Whether the last frame has ended and no next one has begun. */
  #isBetween = true;

  constructor(library: ZstdLibrary) {
    this.#library = library;
    this.#context = library.ZSTD_createDCtx();
    this.#place = library.malloc(2 * structBytes + inputBytes + outputBytes);
  }

  *decompress(bytes: Buffer, isLast: boolean): Generator<Buffer, void, undefined> {
    for (let at = 0; at < bytes.length; at += inputBytes)
      yield* this.#step(bytes.subarray(at, at + inputBytes));
    if (isLast && !this.#isBetween) throw new CompressedDataError("cut", this.#taken);
  }

  close(): void {
    this.#library.ZSTD_freeDCtx(this.#context);
    this.#library.free(this.#place);
  }

  *#step(bytes: Buffer): Generator<Buffer, void, undefined> {
    const input = this.#place;
    const output = input + structBytes;
    const source = output + structBytes;
    const target = source + inputBytes;
    const numbers = (at: number, values: readonly number[]): void => {
      new Uint32Array(this.#library.memory.buffer, at, values.length).set(values);
    };
    new Uint8Array(this.#library.memory.buffer).set(bytes, source);
    let [used, isFull] = [0, false];
    while (used < bytes.length || isFull) {
      numbers(input, [source, bytes.length, used]);
      numbers(output, [target, outputBytes, 0]);
      const result = this.#library.ZSTD_decompressStream(this.#context, output, input);
      const error = zstdErrorOf(result);
      if (error !== undefined) throw this.#damage(error);
      // Fetch the buffer again, because it is replaced when the memory grows.
      const { buffer } = this.#library.memory;
      const [, , taken = 0, , , made = 0] = new Uint32Array(buffer, input, 6);
      this.#taken += taken - used;
      this.#isBetween = result === 0;
      [used, isFull] = [taken, made === outputBytes && result !== 0];
      if (made === 0) continue;
      this.#out.set(new Uint8Array(buffer, target, made));
      yield this.#out.subarray(0, made);
    }
  }

  #damage(error: number): CompressedDataError {
    const kind = kinds[error] ?? "data";
    return new CompressedDataError(kind === "garbage" && !this.#isBetween ? "data" : kind, this.#taken);
  }
}
