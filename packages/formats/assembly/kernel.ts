/**
 * Decodes Parquet pages. Nothing here allocates: the caller owns the memory. Reads and writes may go up to 64 bytes beyond the end of the
 * input and the output.
 */

/**
 * Decompresses the elements of a Snappy stream, which follow its length (format_description.txt in github.com/google/snappy).
 * Returns whether they are valid and fill the output exactly.
 */
export function decompressSnappy(from: u32, end: u32, output: u32, outputEnd: u32): bool {
  let at = from;
  let to = output;
  while (at < end) {
    const tag: u32 = load<u8>(at);
    const next = load<u32>(at, 1);
    const kind = tag & 3;
    let length = (tag >> 2) + 1;
    if (kind == 0) {
      at += 1;
      if (length <= 16 && length <= outputEnd - to) v128.store(to, v128.load(at));
      else {
        if (length > 60) {
          at += length - 60;
          length = (next & (u32.MAX_VALUE >> ((64 - length) << 3))) + 1;
        }
        if (length == 0 || at > end || length > end - at || length > outputEnd - to) return false;
        if (length > 256) memory.copy(to, at, length);
        else for (let i: u32 = 0; i < length; i += 16) v128.store(to + i, v128.load(at + i));
      }
      at += length;
    } else {
      let distance = next;
      if (kind == 1) {
        length = ((tag >> 2) & 7) + 4;
        distance = ((tag >> 5) << 8) | (next & 0xff);
        at += 2;
      } else if (kind == 2) {
        distance = next & 0xffff;
        at += 3;
      } else at += 5;
      if (distance - 1 >= to - output || length > outputEnd - to) return false;
      if (length <= 16 && distance >= length) v128.store(to, v128.load(to - distance));
      else repeat(to, distance, length);
    }
    to += length;
  }
  return at == end && to == outputEnd;
}

/** Copies from earlier output, which may overlap what it writes. */
// @ts-ignore: decorator
@inline
function repeat(to: u32, distance: u32, length: u32): void {
  const from = to - distance;
  if (distance >= 16) for (let i: u32 = 0; i < length; i += 16) v128.store(to + i, v128.load(from + i));
  else if (distance >= 8) for (let i: u32 = 0; i < length; i += 8) store<u64>(to + i, load<u64>(from + i));
  else if (distance >= 4) for (let i: u32 = 0; i < length; i += 4) store<u32>(to + i, load<u32>(from + i));
  else for (let i: u32 = 0; i < length; i += 1) store<u8>(to + i, load<u8>(from + i));
}

/**
 * Decodes repeated and bit-packed runs of `width` bits, from 1 to 28, to 32-bit integers.
 * Returns the greatest, or -1 if the runs are invalid or end too early.
 */
export function decodeRuns(from: u32, end: u32, width: u32, output: u32, count: u32): i32 {
  let at = from;
  let greatest: u32 = 0;
  for (let done: u32 = 0; done < count; ) {
    let head: u32 = 0;
    for (let bits: u32 = 0, byte: u32 = 0x80; byte >= 0x80; bits += 7) {
      if (at >= end || bits > 28) return -1;
      byte = load<u8>(at++);
      head |= (byte & 0x7f) << bits;
    }
    const to = output + 4 * done;
    const isPacked = (head & 1) == 1;
    const length = u32(min<u64>(u64(head >> 1) << (isPacked ? 3 : 0), count - done));
    const bytes = isPacked ? u32((u64(length) * width + 7) >> 3) : (width + 7) >> 3;
    if (bytes > end - at) return -1;
    if (isPacked) greatest = max<u32>(greatest, unpack(at, width, to, length));
    else {
      const value = load<u32>(at) & (u32.MAX_VALUE >> (32 - 8 * bytes));
      for (let i: u32 = 0; i < length; i += 4) v128.store(to + 4 * i, i32x4.splat(value));
      greatest = max<u32>(greatest, value);
    }
    at += bytes;
    done += length;
  }
  return greatest;
}

/** Returns the greatest value. Eight values take `width` bytes, and each load has two of them. */
function unpack(from: u32, width: u32, output: u32, count: u32): u32 {
  const mask = i32x4.splat((1 << width) - 1);
  let greatest = i32x4.splat(0);
  let at = from;
  let to = output;
  for (let groups = count >> 3; groups > 0; groups--) {
    const low = v128.and(fourAt(at, 0, width), mask);
    const high = v128.and(fourAt(at, 4 * width, width), mask);
    v128.store(to, low);
    v128.store(to, high, 16);
    greatest = i32x4.max_u(greatest, i32x4.max_u(low, high));
    at += width;
    to += 32;
  }
  let most = max<u32>(
    max<u32>(i32x4.extract_lane(greatest, 0), i32x4.extract_lane(greatest, 1)),
    max<u32>(i32x4.extract_lane(greatest, 2), i32x4.extract_lane(greatest, 3)),
  );
  for (let i: u32 = 0; i < (count & 7); i++) {
    const value = u32(bitsAt(at, i * width)) & ((1 << width) - 1);
    store<u32>(to + 4 * i, value);
    most = max<u32>(most, value);
  }
  return most;
}

/** Each lane has a value in its low bits. */
// @ts-ignore: decorator
@inline
function fourAt(at: u32, bit: u32, width: u32): v128 {
  const pairs = i64x2.replace_lane(i64x2.splat(bitsAt(at, bit)), 1, bitsAt(at, bit + 2 * width));
  return i32x4.shuffle(pairs, i64x2.shr_u(pairs, width), 0, 4, 2, 6);
}

/** Returns at least 57 bits. */
// @ts-ignore: decorator
@inline
function bitsAt(at: u32, bit: u32): u64 {
  return load<u64>(at + (bit >> 3)) >> (bit & 7);
}
