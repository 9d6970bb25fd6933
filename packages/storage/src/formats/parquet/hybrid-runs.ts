/** Decodes Parquet's mix of repeated and bit-packed runs, in which dictionary indices and definition levels are stored. */

/** A value of up to this many bits is within four bytes, wherever it begins. */
const quickWidthMax = 25;
/** The position of a bit in a run of this many values is a 32-bit integer. */
const quickCountMax = 2 ** 26;

/** Fills `into` with values of `width` bits, and returns the greatest. @throws `Error` if the bytes end before that */
export function readRuns(bytes: Uint8Array, width: number, into: Int32Array): number {
  if (width > 31) throw new Error("a page has an invalid width");
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let greatest = 0;
  for (let at = 0, done = 0; done < into.length; ) {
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
      // The last values of the bytes are too near their end to be read as words.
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
      for (let i = done; i < end; i++) into[i] = value;
    }
    greatest = Math.max(greatest, value >>> 0);
    done = end;
  }
  return greatest;
}

/** Each `| 0` spares a check for overflow. */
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
