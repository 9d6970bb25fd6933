/** Compares and copies byte strings. The functions are tuned for short strings, such as keys. */

/** From this length on, Node's native comparison is faster than a loop. */
const nativeFrom = 64;
const loopedCopyMax = 24;
const wordCopyMax = 256;
/** Node's `fill` calls `memcpy`, while `set` and `copy` move a kernel's shared memory by words at best. */
const hasNativeFill = !("deno" in process.versions || "bun" in process.versions);

/** Returns a negative number, zero or a positive number if `a[aStart, aEnd)` sorts before, equal to or after `b[bStart, bEnd)`. */
export function compareBytes(
  a: Buffer,
  aStart: number,
  aEnd: number,
  b: Buffer,
  bStart: number,
  bEnd: number,
): number {
  const aLength = aEnd - aStart;
  const bLength = bEnd - bStart;
  const shorter = Math.min(aLength, bLength);
  const looped = Math.min(shorter, nativeFrom);
  for (let i = 0; i < looped; i++) {
    const difference = a[aStart + i]! - b[bStart + i]!;
    if (difference !== 0) return difference;
  }
  if (looped === shorter) return aLength - bLength;
  return a.compare(b, bStart + looped, bEnd, aStart + looped, aEnd);
}

/** Whether the two ranges hold the same bytes. */
export function equalBytes(
  a: Buffer,
  aStart: number,
  aEnd: number,
  b: Buffer,
  bStart: number,
  bEnd: number,
): boolean {
  const length = aEnd - aStart;
  if (length !== bEnd - bStart) return false;
  if (length > nativeFrom) return a.compare(b, bStart, bEnd, aStart, aEnd) === 0;
  for (let i = 0; i < length; i++) {
    if (a[aStart + i] !== b[bStart + i]) return false;
  }
  return true;
}

/**
 * Cached `DataView`s for copying four bytes at a time. Creating a view costs as much as a copy, and copies
 * mostly go between the same few buffers: five while a combiner runs.
 */
const viewed: Buffer[] = Array.from({ length: 6 }, () => Buffer.alloc(0));
const views: DataView[] = viewed.map(({ buffer }) => new DataView(buffer));
let nextView = 0;

function viewOf(bytes: Buffer): DataView {
  for (let i = 0; i < viewed.length; i++) if (viewed[i] === bytes) return views[i]!;
  nextView = (nextView + 1) % viewed.length;
  viewed[nextView] = bytes;
  views[nextView] = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return views[nextView]!;
}

/**
 * Copies `source[start, end)` to `target` at `at`. Except for long ranges, a loop is faster than the native
 * call and allocates nothing. The ranges must not overlap.
 */
export function copyBytes(target: Buffer, at: number, source: Buffer, start: number, end: number): void {
  const length = end - start;
  if (length <= loopedCopyMax) {
    for (let i = 0; i < length; i++) target[at + i] = source[start + i]!;
  } else if (length <= wordCopyMax) {
    copyWords(target, at, source, start, end);
  } else {
    const part = new Uint8Array(source.buffer, source.byteOffset + start, length);
    if (hasNativeFill) target.fill(part, at, at + length);
    else target.set(part, at);
  }
}

function copyWords(target: Buffer, at: number, source: Buffer, start: number, end: number): void {
  const to = viewOf(target);
  const from = viewOf(source);
  const wordsEnd = end - 3;
  let i = start;
  let j = at;
  for (; i < wordsEnd; i += 4, j += 4) to.setInt32(j, from.getInt32(i, true), true);
  for (; i < end; i++, j++) target[j] = source[i]!;
}

/** Returns a `Buffer` over the same memory. The functions here take only `Buffer`s, so that V8 optimizes them for one type. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
