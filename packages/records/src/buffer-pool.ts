/**
 * Pools the large buffers that every attempt needs. The garbage collector does not count their bytes as its
 * own, so without a pool those of dozens of attempts would accumulate.
 */

/** The size of the whole pool. When it is exceeded, the oldest buffers are left to the garbage collector. */
const bytesKeptMax = 16 * 1024 * 1024;
/** Larger buffers are not pooled, because each would displace many others. */
const pieceKeptMax = 4 * 1024 * 1024;
const spares: ArrayBuffer[] = [];
let bytesKept = 0;

/** Returns a buffer of exactly this size, with undefined content. */
function takeBytes(bytes: number): ArrayBuffer {
  const found = spares.findLastIndex((spare) => spare.byteLength === bytes);
  if (found < 0) return Buffer.allocUnsafeSlow(bytes).buffer as ArrayBuffer;
  bytesKept -= bytes;
  return spares.splice(found, 1)[0]!;
}

export function takeBuffer(bytes: number): Buffer {
  return Buffer.from(takeBytes(bytes));
}

/**
 * Returns the buffer behind `view` to the pool. It must come from here, not be in use, and be returned only
 * once.
 */
export function returnBytes(view: ArrayBufferView): void {
  const buffer = view.buffer as ArrayBuffer;
  if (buffer.byteLength > pieceKeptMax) return;
  bytesKept += buffer.byteLength;
  spares.push(buffer);
  while (bytesKept > bytesKeptMax) bytesKept -= spares.shift()!.byteLength;
}
