/** A temporary file of chunks of bytes, each after its length. */
import { appendFileSync, closeSync, openSync, readSync } from "node:fs";

const lengthBytes = 4;

export function appendChunk(path: string, bytes: Uint8Array): void {
  const framed = Buffer.allocUnsafe(lengthBytes + bytes.length);
  framed.set(bytes, framed.writeUInt32LE(bytes.length));
  appendFileSync(path, framed);
}

export function* chunksIn(path: string): Generator<Buffer> {
  const file = openSync(path, "r");
  try {
    for (const head = Buffer.alloc(lengthBytes); readSync(file, head) > 0; ) {
      const bytes = Buffer.allocUnsafe(head.readUInt32LE());
      yield bytes.subarray(0, readSync(file, bytes));
    }
  } finally {
    closeSync(file);
  }
}
