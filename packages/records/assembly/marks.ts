/**
 * Builds a bitmap of the bytes that are outside words, for words defined by a character class. ASCII is
 * looked up sixteen bytes at a time, and other characters one by one.
 */

let marksAt: usize = 0;
/** The address that the first bit describes. */
let markedFrom: usize = 0;

/** A page has one bit for each of 2^12 characters. */
const pageBits: u32 = 12;
const pages: usize = 0x110;
/** The first page that was missing, or -1. */
let missing: i32 = -1;

const lineFeed: u8 = 10;
const carriageReturn: u8 = 13;

/**
 * Marks the text in `[from, to)`, which is valid UTF-8 followed by a byte that is not a line feed. Bit
 * `c >> 4` of byte `c & 15` of `ascii` says whether `c` is in the class. Other characters are looked up in
 * pages: `known` has one byte per page that says whether it is loaded, followed by the pages. Returns -1, or
 * the number of a missing page, in which case the marks are invalid. Line endings are never part of a word,
 * whatever the class.
 */
export function markWords(from: usize, to: usize, ascii: usize, known: usize, marks: usize): i32 {
  marksAt = marks;
  markedFrom = from;
  const table = v128.load(ascii);
  /** The marks of a character that began in the previous sixteen bytes. */
  let carried: u32 = 0;
  let at = marks;
  missing = -1;
  for (let p = from; p < to; p += 16) {
    const bytes = v128.load(p);
    const wide = i8x16.bitmask(bytes) as u32;
    let gaps = carried | lineEnds(p, bytes) | (asciiGaps(bytes, table) & ~wide);
    if (wide != 0) {
      gaps |= wideGaps(p, wide, known);
      if (missing >= 0) return missing;
    }
    if (to - p < 16) gaps |= 0xffff << ((to - p) as u32);
    store<u16>(at, gaps);
    carried = gaps >> 16;
    at += 2;
  }
  store<u64>(at, ~(0 as u64));
  return -1;
}

// @ts-ignore: decorator
@inline
function asciiGaps(bytes: v128, table: v128): u32 {
  const row = i8x16.swizzle(table, v128.and(bytes, i8x16.splat(15)));
  const bit = i8x16.swizzle(
    i8x16(1, 2, 4, 8, 16, 32, 64, -128, 0, 0, 0, 0, 0, 0, 0, 0),
    i8x16.shr_u(bytes, 4),
  );
  return i8x16.bitmask(i8x16.eq(v128.and(row, bit), i8x16.splat(0))) as u32;
}

/** A line feed, and a carriage return before one. */
// @ts-ignore: decorator
@inline
function lineEnds(p: usize, bytes: v128): u32 {
  const ends = i8x16.eq(bytes, i8x16.splat(lineFeed));
  const returns = i8x16.eq(bytes, i8x16.splat(carriageReturn));
  const areNext = i8x16.eq(v128.load(p, 1), i8x16.splat(lineFeed));
  return i8x16.bitmask(v128.or(ends, v128.and(returns, areNext))) as u32;
}

/**
 * Returns the marks of the non-ASCII characters that begin in these sixteen bytes. The last one's may extend
 * beyond them.
 */
function wideGaps(p: usize, wide: u32, known: usize): u32 {
  let gaps: u32 = 0;
  for (let rest = wide; rest != 0; rest &= rest - 1) {
    const place = ctz<u32>(rest);
    const lead: u32 = load<u8>(p + place);
    if (lead < 0xc0) continue;
    const length: u32 = lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
    let code = lead & (0x7f >> length);
    for (let i: u32 = 1; i < length; i++) code = (code << 6) | (load<u8>(p + place + i) & 0x3f);
    if (load<u8>(known + (code >> pageBits)) == 0) missing = code >> pageBits;
    const answers: u32 = load<u8>(known + pages + (code >> 3));
    if (((answers >> (code & 7)) & 1) == 0) gaps |= ((1 << length) - 1) << place;
  }
  return gaps;
}

/** The marks of the 57 bytes at `p` and up to seven more, of the text last marked. */
// @ts-ignore: decorator
@inline
export function marksOf(p: usize): u64 {
  const place = p - markedFrom;
  return load<u64>(marksAt + (place >> 3)) >> ((place & 7) as u64);
}
