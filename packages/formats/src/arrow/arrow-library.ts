/**
 * Loads the Arrow library (Flechette) and its codecs when the first Arrow file is used. `scripts/lazy-packages.ts`
 * lists the exports that are used.
 */

import { FanfoldError } from "@fanfold/job";
import { decompressZstd } from "@fanfold/stores";
import type { ArrowLibrary } from "../columns/arrow-types.js";
import { compressorOf } from "../output-compression.js";
import { compressLz4, decompressLz4 } from "./lz4-frame.js";

let library: ArrowLibrary | undefined;

export async function arrowLibrary(): Promise<ArrowLibrary> {
  if (library !== undefined) return library;
  const loaded = await import("@uwdata/flechette");
  loaded.setCompressionCodec(loaded.CompressionType.LZ4_FRAME, {
    decode: decompressLz4,
    encode: compressLz4,
  });
  loaded.setCompressionCodec(loaded.CompressionType.ZSTD, {
    decode(bytes, length) {
      const decoded = decompressZstd(bytes, length);
      if (decoded.length !== length) throw new Error("zstd data does not have its stated length");
      return decoded;
    },
    encode: (bytes) => compressorOf("zstd")(bytes),
  });
  library = loaded;
  return loaded;
}

export function loadedArrowLibrary(): ArrowLibrary {
  if (library === undefined) throw new FanfoldError("INTERNAL", "the Arrow library was not loaded");
  return library;
}
