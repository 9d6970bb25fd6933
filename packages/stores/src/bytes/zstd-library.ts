/**
 * The reference zstd library, compiled to WebAssembly. It is called directly, because the wrapper functions
 * of its npm package ignore errors in streams.
 */
import { FanfoldError } from "@fanfold/job";

export interface ZstdLibrary {
  readonly memory: { readonly buffer: ArrayBuffer };
  readonly malloc: (bytes: number) => number;
  readonly free: (at: number) => void;
  readonly ZSTD_createDCtx: () => number;
  readonly ZSTD_freeDCtx: (context: number) => void;
  /** Returns 0 at the end of a frame, and a negated error code from -1 to -120. */
  readonly ZSTD_decompressStream: (context: number, output: number, input: number) => number;
  readonly ZSTD_decompress: (
    target: number,
    targetBytes: number,
    source: number,
    sourceBytes: number,
  ) => number;
}

let library: Promise<ZstdLibrary> | undefined;

/** Loads the library once. */
export function zstdLibrary(): Promise<ZstdLibrary> {
  library ??= loaded();
  return library;
}

async function loaded(): Promise<ZstdLibrary> {
  const { ZSTDDecoder } = await import("zstddec/stream");
  const decoder = new ZSTDDecoder();
  const start = decoder._init;
  return new Promise((resolve, reject) => {
    decoder._init = (result) => {
      start(result);
      resolve(result.instance.exports as unknown as ZstdLibrary);
    };
    decoder
      .init()
      .catch((error: unknown) => reject(error instanceof RangeError ? noAddressSpace(error) : error));
  });
}

export function noAddressSpace(cause: Error): FanfoldError {
  const message =
    "zstd needs WebAssembly, which reserves 10 GiB of address space, and the system refuses that; raise ulimit -v, or set NODE_OPTIONS=--disable-wasm-trap-handler";
  return new FanfoldError("LIMIT_EXCEEDED", message, { cause });
}

const errorCodesMax = 120;

/** Returns the library's error code for a return value; undefined if it is not an error. */
export function zstdErrorOf(result: number): number | undefined {
  return result < 0 && result >= -errorCodesMax ? -result : undefined;
}

/** Returns a function that decompresses zstd data whose size is known. */
export async function zstdBufferDecompressor(): Promise<(bytes: Uint8Array, length: number) => Uint8Array> {
  const { memory, malloc, free, ZSTD_decompress } = await zstdLibrary();
  return (bytes, length) => {
    const source = bytes.length + length < 2 ** 31 ? malloc(bytes.length + length) : 0;
    if (source === 0) throw new Error(`zstd data is said to have ${length} bytes, which is too large`);
    try {
      new Uint8Array(memory.buffer).set(bytes, source);
      const made = ZSTD_decompress(source + bytes.length, length, source, bytes.length);
      const error = zstdErrorOf(made);
      if (error !== undefined) throw new Error(`zstd data is damaged (error ${error})`);
      return new Uint8Array(memory.buffer).slice(source + bytes.length, source + bytes.length + made);
    } finally {
      free(source);
    }
  };
}
