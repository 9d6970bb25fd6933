/**
 * Avoids a crash of Node 26. V8 keeps a buffer of up to 64 bytes in its heap, and `Buffer#copy` and `Buffer#write` move it
 * out during a fast API call. That may start a garbage collection. If the collection discards the optimized code of the
 * caller, V8 aborts the process: "Lazy deopt after a fast API call with return value is unsupported".
 */

const onHeapBytesMax = 64;

/** Returns a buffer over the same bytes that is safe for `write`. A second view makes V8 move the bytes beforehand. */
export function offHeap(bytes: Buffer): Buffer {
  return bytes.length > onHeapBytesMax ? bytes : bytes.subarray();
}

/** Does what `source.copy(target, at, start, end)` does, and is safe for buffers of any size. */
export function copyBuffer(source: Buffer, target: Buffer, at = 0, start = 0, end?: number): number {
  return offHeap(source).copy(offHeap(target), at, start, end);
}
