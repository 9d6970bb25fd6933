/**
 * Loads the Arrow library (Flechette) and its codecs when the first Arrow file is used. `scripts/lazy-packages.ts`
 * lists the exports that are used.
 */

import { type ArrowSpec, FanfoldError } from "@fanfold/job";
import { hasRoomForWasm } from "@fanfold/records";
import { zstdBufferDecompressor } from "@fanfold/stores";
import type { ArrowLibrary } from "../columns/arrow-types.js";
import { compressorOf, loadCompressor } from "../output-compression.js";
import { compressLz4, decompressLz4 } from "./lz4-frame.js";

let library: ArrowLibrary | undefined;
/** Compression and decompression are separate modules, and each is loaded only when needed. */
let decompressZstd: ((bytes: Uint8Array, length: number) => Uint8Array) | undefined;

export async function arrowLibrary(): Promise<ArrowLibrary> {
  if (library !== undefined) return library;
  const loaded = await import("@uwdata/flechette");
  loaded.setCompressionCodec(loaded.CompressionType.LZ4_FRAME, {
    decode: decompressLz4,
    encode: compressLz4,
  });
  loaded.setCompressionCodec(loaded.CompressionType.ZSTD, {
    decode(bytes, length) {
      const decoded = decompressZstd!(bytes, length);
      if (decoded.length !== length) throw new Error("zstd data does not have its stated length");
      return decoded;
    },
    encode: (bytes) => compressorOf("zstd")(bytes),
  });
  library = loaded;
  return loaded;
}

/** Loads the zstd decoder. Await it before decoding a batch that is compressed with zstd. */
export async function loadZstdReader(): Promise<void> {
  if (decompressZstd !== undefined) return;
  if (hasRoomForWasm()) decompressZstd = await zstdBufferDecompressor();
  else {
    const { decompressZstd: inJavaScript } = await import("hyparquet-compressors");
    decompressZstd = (bytes) => inJavaScript(bytes).slice();
  }
}

export async function loadArrowWriter(spec: ArrowSpec): Promise<void> {
  await arrowLibrary();
  await loadCompressor(spec);
}

export function loadedArrowLibrary(): ArrowLibrary {
  if (library === undefined) throw new FanfoldError("INTERNAL", "the Arrow library was not loaded");
  return library;
}
