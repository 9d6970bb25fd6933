/**
 * Loads the native LZ4 package when the first block is compressed or decompressed. Small jobs on one machine
 * never need it.
 */
import { createRequire } from "node:module";

type Lz4 = Pick<typeof import("lz4-napi"), "compressSync" | "uncompressSync">;

let loaded: Lz4 | undefined;

export function lz4(): Lz4 {
  loaded ??= createRequire(import.meta.url)("lz4-napi") as Lz4;
  return loaded;
}

let isInstalled: boolean | undefined;

/** A program that has bundled Fanfold may lack the addon. */
export function hasLz4(): boolean {
  try {
    isInstalled ??= lz4() !== undefined;
  } catch {
    isInstalled = false;
  }
  return isInstalled;
}
