/**
 * Lends the buffers into which spilled row groups are read back. An attempt's outputs often complete their groups at the
 * same row, and new buffers for each would all be in memory before the garbage collector runs.
 */

/** A buffer has room for a value of any fixed width. */
const sizeLeast = 8;

/** By size. They are held weakly, so that they cost nothing once the groups are written. */
const spares = new Map<number, WeakRef<ArrayBuffer>[]>();

/** Returns at least this many bytes, with undefined content. Their unused end takes no physical memory. */
export function borrowBytes(bytes: number): ArrayBuffer {
  const size = 2 ** Math.ceil(Math.log2(Math.max(bytes, sizeLeast)));
  return spares.get(size)?.pop()?.deref() ?? (Buffer.allocUnsafeSlow(size).buffer as ArrayBuffer);
}

export function giveBack(buffer: ArrayBuffer): void {
  spares.getOrInsert(buffer.byteLength, []).push(new WeakRef(buffer));
}
