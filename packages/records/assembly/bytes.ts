/**
 * Operations on byte strings, eight or sixteen bytes at a time. They may read or write up to fifteen bytes
 * past the end of a string.
 */

/** From this length on, `memory.copy` is faster despite its call. */
const longCopy: u32 = 512;

/** Copies `length` bytes, and up to fifteen more. */
// @ts-ignore: decorator
@inline
export function copyLoosely(target: usize, source: usize, length: u32): void {
  if (length - 1 < 16) {
    v128.store(target, v128.load(source));
    return;
  }
  if (length > longCopy) {
    memory.copy(target, source, length);
    return;
  }
  for (let i: u32 = 0; i < length; i += 16) v128.store(target + i, v128.load(source + i));
}

/** Returns the length of the common prefix of two strings, up to `most`. */
export function commonLength(a: usize, b: usize, most: u32): u32 {
  for (let i: u32 = 0; i < most; i += 16) {
    const different = i8x16.bitmask(i8x16.ne(v128.load(a + i), v128.load(b + i)));
    if (different != 0) return min<u32>(most, i + ctz<u32>(different));
  }
  return most;
}

/**
 * Returns a negative number, zero or a positive number if the first string sorts before, with or after the
 * second.
 */
export function compareBytes(a: usize, aLength: u32, b: usize, bLength: u32): i32 {
  const most = min<u32>(aLength, bLength);
  const shared = inline.always(commonLength(a, b, most));
  if (shared == most) return (aLength as i32) - (bLength as i32);
  return (load<u8>(a + shared) as i32) - (load<u8>(b + shared) as i32);
}

/** Returns the first eight bytes, zero-padded, as a number that sorts like them. */
// @ts-ignore: decorator
@inline
export function prefixOf(at: usize, length: u32): u64 {
  const bytes = bswap<u64>(load<u64>(at));
  if (length >= 8) return bytes;
  return length == 0 ? 0 : bytes & ~(u64.MAX_VALUE >> ((length as u64) << 3));
}

/**
 * Vectors for comparisons. They are loaded from memory, because V8 rebuilds a constant at each use, but keeps
 * a loaded value.
 */
export const quotes: usize = memory.data<u64>([0x2222222222222222, 0x2222222222222222], 16);
export const backslashes: usize = memory.data<u64>([0x5c5c5c5c5c5c5c5c, 0x5c5c5c5c5c5c5c5c], 16);
export const controls: usize = memory.data<u64>([0x1f1f1f1f1f1f1f1f, 0x1f1f1f1f1f1f1f1f], 16);
export const feeds: usize = memory.data<u64>([0x0a0a0a0a0a0a0a0a, 0x0a0a0a0a0a0a0a0a], 16);
export const zeros: usize = memory.data<u64>([0x3030303030303030, 0x3030303030303030], 16);
export const nines: usize = memory.data<u64>([0x0909090909090909, 0x0909090909090909], 16);
