/**
 * Decompresses Zstandard data (RFC 8878), including concatenated frames, in bounded memory. Checksums are
 * verified.
 */
import { createZstdDecompress, type ZstdDecompress, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { osCodeOf } from "../os-error.js";
import { CompressedDataError, type DamageKind, type Decompressor } from "./decompressor.js";

const outputBytes = 256 * 1024;

/** The library's error codes that mean something more specific than corrupt data. */
const kinds: Readonly<Record<string, DamageKind>> = {
  ZSTD_error_prefix_unknown: "garbage",
  ZSTD_error_frameParameter_windowTooLarge: "memory",
};

/** A frame with this text follows the data. Unlike the end of the stream, it also shows a cut within a frame's first bytes. */
const endText = "This frame is read only if the one before it is whole.";

/** Decompresses zstd data that has at most `length` bytes. */
export function decompressZstd(bytes: Uint8Array, length: number): Uint8Array {
  return zstdDecompressSync(bytes, { chunkSize: length + 64, maxOutputLength: length || 1 });
}

export class ZstdDecompressor implements Decompressor {
  #wake: () => void = () => undefined;
  #stream: ZstdDecompress = this.#opened();
  /** The position at which the stream began. */
  #start = 0;

  async *decompress(bytes: Buffer, isLast: boolean): AsyncGenerator<Buffer, void, undefined> {
    for (let rest = bytes; rest.length > 0;) {
      rest = yield* this.#piecesOf(rest);
      if (rest.length === 0) break;
      // A stream ends silently at bytes that it does not expect after a frame. A new one reports them.
      this.#start += this.#stream.bytesWritten;
      this.close();
      this.#stream = this.#opened();
    }
    if (!isLast) return;
    const [end, pieces] = [
      this.#start + this.#stream.bytesWritten,
      this.#piecesOf(zstdCompressSync(endText)),
    ];
    const last = await Array.fromAsync(pieces).catch(() => []);
    if (String(Buffer.concat(last)) !== endText) throw new CompressedDataError("cut", end);
  }

  close(): void {
    this.#stream.destroy();
  }

  #opened(): ZstdDecompress {
    const wake = (): void => this.#wake();
    return createZstdDecompress({ chunkSize: outputBytes }).on("readable", wake).on("error", wake);
  }

  /** Returns the bytes that the stream has not taken. */
  async *#piecesOf(bytes: Buffer): AsyncGenerator<Buffer, Buffer, undefined> {
    const [stream, before] = [this.#stream, this.#stream.bytesWritten];
    let isTaken = false;
    stream.write(bytes, () => {
      isTaken = true;
      this.#wake();
    });
    for (let piece: Buffer | null = stream.read(); piece !== null || !isTaken; piece = stream.read()) {
      if (piece !== null) yield piece;
      else if (stream.errored) break;
      else await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    const at = this.#start + stream.bytesWritten;
    if (stream.errored) throw new CompressedDataError(kinds[osCodeOf(stream.errored) ?? ""] ?? "data", at);
    return bytes.subarray(stream.bytesWritten - before);
  }
}
