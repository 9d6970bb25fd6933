/**
 * LZ4 blocks, with the same bytes as `src/kernel/lz4-script.ts` gives. Reads and writes may go up to 32 bytes beyond the end of the input
 * and the output.
 */

const hashBits: u32 = 14;

/** Returns the end of the block. `table` has room for 2 ** `hashBits` words. */
export function compressLz4(from: u32, end: u32, target: u32, table: u32): u32 {
  for (let i: u32 = 0; i < 4 << hashBits; i += 16) v128.store(table + i, i32x4.splat(from));
  let to = target;
  let literal = from;
  let misses: u32 = 64;
  for (let at = from + 1; at + 12 <= end; ) {
    const word = load<u32>(at);
    const slot = table + (((word * 0x9e3779b1 + u32(load<u8>(at, 4)) * 0x85ebca6b) >> (32 - hashBits)) << 2);
    const distance = at - load<u32>(slot);
    store<u32>(slot, at);
    if (distance > 65535 || load<u32>(at - distance) != word) {
      at += misses++ >> 6;
      continue;
    }
    let stop = at + 4;
    for (; stop < end; stop += 16) {
      const differing = i8x16.bitmask(i8x16.ne(v128.load(stop), v128.load(stop - distance)));
      if (differing == 0) continue;
      stop += ctz<i32>(differing);
      break;
    }
    stop = min<u32>(stop, end - 5);
    while (at > literal && at - distance > from && load<u8>(at - 1) == load<u8>(at - distance - 1)) at--;
    const length = stop - at - 4;
    to = putLiteral(to, literal, at - literal, min<u32>(length, 15));
    store<u16>(to, distance);
    to = putLength(to + 2, length);
    at = literal = stop;
    misses = 64;
  }
  return putLiteral(to, literal, end - literal, 0);
}

// @ts-ignore: decorator
@inline
function putLiteral(target: u32, from: u32, length: u32, matchPart: u32): u32 {
  store<u8>(target, (min<u32>(length, 15) << 4) | matchPart);
  const to = putLength(target + 1, length);
  copyAhead(to, from, length);
  return to + length;
}

// @ts-ignore: decorator
@inline
function putLength(target: u32, length: u32): u32 {
  if (length < 15) return target;
  let to = target;
  let rest = length - 15;
  for (; rest >= 255; rest -= 255) store<u8>(to++, 255);
  store<u8>(to, rest);
  return to + 1;
}

// @ts-ignore: decorator
@inline
function copyAhead(to: u32, from: u32, length: u32): void {
  v128.store(to, v128.load(from));
  for (let i: u32 = 16; i < length; i += 16) v128.store(to + i, v128.load(from + i));
}

/** Returns whether the block is valid and fills the output exactly. */
export function decompressLz4(from: u32, end: u32, output: u32, outputEnd: u32): bool {
  let at = from;
  let to = output;
  while (at < end) {
    const token: u32 = load<u8>(at++);
    let length = token >> 4;
    if (length == 15) for (let more: u32 = 255; more == 255 && at < end; length += more) more = load<u8>(at++);
    if (length > end - at || length > outputEnd - to) return false;
    copyAhead(to, at, length);
    at += length;
    to += length;
    if (at + 2 > end) return at == end && to == outputEnd;
    const distance: u32 = load<u16>(at);
    at += 2;
    length = (token & 15) + 4;
    if (length == 19) for (let more: u32 = 255; more == 255 && at < end; length += more) more = load<u8>(at++);
    if (distance - 1 >= to - output || length > outputEnd - to) return false;
    if (distance >= 16) copyAhead(to, to - distance, length);
    else for (let i: u32 = 0; i < length; i++) store<u8>(to + i, load<u8>(to + i - distance));
    to += length;
  }
  return false;
}
