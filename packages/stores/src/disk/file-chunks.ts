import { closeSync, openSync, readSync } from "node:fs";
import { manifestChunkBytes } from "../manifest-text.js";

/** The buffer of the last read that has ended. Filling new memory takes longer than the read itself. */
let spareChunk: Buffer | undefined;

/** Yields the bytes of a local file. A chunk is valid until the next one is requested, or the reading ends. */
export function* chunksOfFile(path: string): Generator<Buffer> {
  const file = openSync(path, "r");
  const chunk = spareChunk ?? Buffer.allocUnsafeSlow(manifestChunkBytes);
  spareChunk = undefined;
  try {
    for (let read = readSync(file, chunk); read > 0; read = readSync(file, chunk))
      yield chunk.subarray(0, read);
  } finally {
    spareChunk = chunk;
    closeSync(file);
  }
}
