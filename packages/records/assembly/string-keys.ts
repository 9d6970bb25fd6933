/** Encodes JavaScript strings as keys, with the same bytes as `key-encoder.ts`. */

const tagString: u8 = 8;

/**
 * Encodes `n` contiguous UTF-16 strings at `units` as contiguous keys at `keys`. `lengths` has one byte per
 * string: its number of code units, which is replaced by the length of its key. It may read 32 bytes past the
 * last string, and write 16 past the last key.
 */
export function encodeStrings(units: usize, lengths: usize, n: u32, keys: usize): void {
  for (let i: u32 = 0; i < n; i++) {
    const length = load<u8>(lengths + i) as u32;
    const end = units + ((length as usize) << 1);
    store<u8>(keys, tagString);
    const next = copyAscii(units, length, keys + 1) ? keys + 1 + length : writeWtf8(units, end, keys + 1);
    store<u8>(lengths + i, (next - keys) as u32);
    units = end;
    keys = next;
  }
}

/** Copies code units as bytes, sixteen at a time. Returns false if one of them is not ASCII. */
// @ts-ignore: decorator
@inline
function copyAscii(units: usize, length: u32, target: usize): bool {
  // Narrowing reads its input as signed, and would turn the units from 0x8000 on into zeros.
  const byteMax = i16x8.splat(0xff);
  for (let done: u32 = 0; done < length; done += 16) {
    const at = units + ((done as usize) << 1);
    const bytes = i8x16.narrow_i16x8_u(i16x8.min_u(v128.load(at), byteMax), i16x8.min_u(v128.load(at, 16), byteMax));
    if ((i8x16.bitmask(bytes) & ((1 << min<u32>(length - done, 16)) - 1)) != 0) return false;
    v128.store(target + done, bytes);
  }
  return true;
}

/** Writes the code units in `[at, end)` as UTF-8, lone surrogates included. Returns the position after them. */
function writeWtf8(at: usize, end: usize, target: usize): usize {
  for (; at < end; at += 2) {
    let point = load<u16>(at) as u32;
    if (point < 0x80) {
      store<u8>(target++, point);
      continue;
    }
    const next = at + 2 < end ? (load<u16>(at, 2) as u32) : 0;
    if ((point & 0xfc00) == 0xd800 && (next & 0xfc00) == 0xdc00) {
      point = 0x10000 + ((point & 0x3ff) << 10) + (next & 0x3ff);
      at += 2;
    }
    let following: u32 = point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
    store<u8>(target++, (0xff80 >> following) | (point >> (6 * following)));
    while (following-- > 0) store<u8>(target++, 0x80 | ((point >> (6 * following)) & 0x3f));
  }
  return target;
}
