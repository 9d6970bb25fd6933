/** Decodes and encodes Parquet's mix of repeated and bit-packed runs, in which dictionary indices and definition levels are stored. */

/** A value of up to this many bits fits in one 32-bit read, wherever it begins. */
const quickWidthMax = 25;
/** In a run of up to this many values, a bit position fits in a 32-bit integer. */
const quickCountMax = 2 ** 26;
/** Runs of up to this many values are filled with a loop, which is faster for them than a call. */
const loopedFillMax = 32;

/** Fills `into` with values of `width` bits, and returns the greatest. @throws `Error` if the bytes end before that */
export function readRuns(bytes: Uint8Array, width: number, into: Int32Array): number {
  if (width > 31) throw new Error("a page has an invalid width");
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let greatest = 0;
  for (let at = 0, done = 0; done < into.length;) {
    let head = 0;
    for (let bits = 0, byte = 0x80; byte >= 0x80; bits += 7) {
      byte = bytes[at++] ?? cut();
      head |= (byte & 0x7f) << bits;
    }
    const isPacked = (head & 1) === 1;
    const end = Math.min(into.length, done + (isPacked ? 8 : 1) * (head >>> 1));
    let value = 0;
    if (isPacked) {
      if (8 * at + (end - done) * width > 8 * bytes.length) cut();
      // Values near the end of the buffer are read bit by bit, because a 32-bit read would go past the end.
      const isQuick = width <= quickWidthMax && end - done <= quickCountMax;
      const quickEnd = isQuick
        ? Math.max(done, Math.min(end, done + Math.floor((8 * (bytes.length - at - 4)) / width)))
        : done;
      value = unpack(words, at, width, into, done, quickEnd);
      for (let i = quickEnd; i < end; i++) {
        into[i] = bitsAt(bytes, 8 * at + (i - done) * width, width);
        value = Math.max(value, into[i]!);
      }
      at += (head >>> 1) * width;
    } else {
      for (let bits = 0; bits < width; bits += 8) value |= (bytes[at++] ?? cut()) << bits;
      if (end - done > loopedFillMax) into.fill(value, done, end);
      else for (let i = done; i < end; i++) into[i] = value;
    }
    greatest = Math.max(greatest, value >>> 0);
    done = end;
  }
  return greatest;
}

/** Whether the bytes begin with `count` repetitions of a value of one byte. The levels of most pages without nulls do. */
export function isOneRun(bytes: Uint8Array, value: number, count: number): boolean {
  return repeatedRun(value, count, 8).every((byte, at) => bytes[at] === byte);
}

/** Unpacks bit-packed values, and returns the largest. Each `| 0` avoids an overflow check. */
function unpack(
  words: DataView,
  start: number,
  width: number,
  into: Int32Array,
  from: number,
  to: number,
): number {
  const mask = (1 << width) - 1;
  const end = to | 0;
  let greatest = 0;
  for (let i = from | 0, bit = 0; i < end; i = (i + 1) | 0, bit = (bit + width) | 0) {
    const value = (words.getInt32((start + (bit >> 3)) | 0, true) >> (bit & 7)) & mask;
    into[i] = value;
    if (value > greatest) greatest = value;
  }
  return greatest;
}

function bitsAt(bytes: Uint8Array, first: number, width: number): number {
  let value = 0;
  for (let n = 0; n < width; n++)
    value |= ((bytes[Math.floor((first + n) / 8)]! >> ((first + n) % 8)) & 1) << n;
  return value;
}

function cut(): never {
  throw new Error("a page ends before its values do");
}

/** Shorter repetitions are bit-packed, since each run costs a header and slows readers down. */
const repeatsMin = 24;

/** Returns values of `width` bits as runs. `width` is from 1 to 16. */
export function runsOf(values: Int32Array | Uint16Array, width: number): Uint8Array {
  const { length } = values;
  // A repeated run takes at most 7 bytes, and the header of the bit-packed run before it takes at most 5.
  const bytes = Buffer.allocUnsafe(Math.ceil(length / 8) * width + 12 * Math.ceil(length / repeatsMin) + 8);
  let [at, packedFrom] = [0, 0];
  // A bit-packed run has a multiple of eight values, so a repeated run can begin only at such a boundary.
  for (let from = 0; from < length;) {
    const value = values[from]!;
    let to = from + 1;
    while (to < length && values[to] === value) to++;
    if (to - from < repeatsMin) from += 8;
    else {
      at = pack(values.subarray(packedFrom, from), width, bytes, at);
      at = putRepeats(bytes, at, { value, count: to - from, width });
      from = to;
      packedFrom = to;
    }
  }
  return bytes.subarray(0, pack(values.subarray(packedFrom), width, bytes, at));
}

/** Returns one run that repeats a value. */
export function repeatedRun(value: number, count: number, width: number): Uint8Array {
  const bytes = Buffer.allocUnsafe(8);
  return bytes.subarray(0, putRepeats(bytes, 0, { value, count, width }));
}

function putRepeats(
  bytes: Buffer,
  start: number,
  { value, count, width }: { readonly value: number; readonly count: number; readonly width: number },
): number {
  let at = putVarint(bytes, start, 2 * count);
  for (let bits = 0; bits < width; bits += 8) bytes[at++] = value >> bits;
  return at;
}

function pack(values: Int32Array | Uint16Array, width: number, bytes: Buffer, start: number): number {
  if (values.length === 0) return start;
  const groups = (values.length + 7) >> 3;
  let at = putVarint(bytes, start, 2 * groups + 1);
  const end = at + groups * width;
  let [pending, bits] = [0, 0];
  for (let i = 0; i < values.length; i++) {
    pending |= values[i]! << bits;
    bits += width;
    if (bits >= 16) {
      bytes[at] = pending;
      bytes[at + 1] = pending >> 8;
      at += 2;
      pending >>>= 16;
      bits -= 16;
    }
  }
  for (; at < end; pending >>>= 8) bytes[at++] = pending;
  return end;
}

/** Writes seven bits per byte, the lowest first, and returns the position after them. */
export function putVarint(bytes: Uint8Array, start: number, value: number): number {
  let [at, rest] = [start, value];
  for (; rest >= 0x80; rest >>>= 7) bytes[at++] = rest | 0x80;
  bytes[at] = rest;
  return at + 1;
}
