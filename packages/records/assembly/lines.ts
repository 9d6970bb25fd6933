/**
 * Formats sorted entries as the lines of `tsv()` or `jsonLines()`, each a key and a number. Keys may be
 * strings, integers, booleans, null, or tuples of those. Strings that need escapes, and other numbers as
 * keys, are left to the caller. The caller also formats values that are not integers.
 */
import { entryOfItem, touchSome } from "./drain";
import { keyAtOf, keyLengthOf } from "./table";

const formatTsv: u32 = 0;
/** Tags of keys, as in `key-tags.ts`. */
const tagEnd: u32 = 0;
const tagNull: u32 = 2;
const tagFalse: u32 = 3;
const tagTrue: u32 = 4;
const tagNumber: u32 = 5;
const tagString: u32 = 8;
const tagTuple: u32 = 10;
const escapedZero: u32 = 0xff;
const numberBytes: usize = 9;
/**
 * How much longer a line may be than its key's text. Among a tuple's elements, `false` and its comma grow the
 * most.
 */
const lineBytesMore: usize = 64;
const elementBytesFactor: usize = 6;
/** Whole numbers below 2^53 are printed with all their digits. */
const wholeMax: f64 = 9007199254740991;

let stoppedAt: u32 = 0;
let needsFallback: bool = false;

export function linesStop(): u32 {
  return stoppedAt;
}

/** Whether the last call stopped before an entry that it cannot write, and not because `out` was full. */
export function linesNeedFallback(): bool {
  return needsFallback;
}

/** Copies the values of the items `[from, to)`. */
export function copyValues(items: usize, from: u32, to: u32, target: usize): void {
  let at = target;
  for (let index = from; index < to; index++) {
    store<f64>(at, load<f64>(entryOfItem(items, index), 24));
    at += 8;
  }
}

/**
 * The caller's text for the next value, ended by a line feed. It is empty if the value is formatted here. 0:
 * all values are.
 */
let nextText: usize = 0;

/**
 * Writes entries from the `from`-th item on to `[out, outEnd)`, and returns where the lines end. `format` 0 is TSV, 1 JSON. `texts` are
 * those of the values, or 0.
 */
export function writeLines(
  items: usize,
  from: u32,
  count: u32,
  format: u32,
  out: usize,
  outEnd: usize,
  texts: usize,
): usize {
  let at = out;
  let index = from;
  needsFallback = false;
  nextText = texts;
  while (index < count) {
    touchSome(items, index, count);
    const entry = entryOfItem(items, index);
    const length = keyLengthOf(entry);
    if (at + textBytesMost(entry, length) + lineBytesMore > outEnd) {
      needsFallback = at == out;
      break;
    }
    const end = writeLine(entry, length, format, at);
    if (end == 0) {
      needsFallback = true;
      break;
    }
    at = end;
    index += 1;
  }
  stoppedAt = index;
  return at;
}

// @ts-ignore: decorator
@inline
function textBytesMost(entry: usize, length: u32): usize {
  return load<u8>(keyAtOf(entry)) == tagString ? length : (length as usize) * elementBytesFactor;
}

function writeLine(entry: usize, length: u32, format: u32, at: usize): usize {
  const key = keyAtOf(entry);
  const value = load<f64>(entry, 24);
  const isGiven = nextText != 0 && load<u8>(nextText) != 10;
  // JSON keeps the sign of zero.
  if (!isGiven && (!isWhole(value) || reinterpret<u64>(value) == 0x8000_0000_0000_0000)) return 0;
  let p = at;
  if (format != formatTsv) p = writeJsonHead(p);
  p = writeKey(key, length, format, p);
  if (p == 0) return 0;
  if (format == formatTsv) {
    store<u8>(p, 9);
    p += 1;
  } else {
    p = writeJsonMiddle(p);
  }
  p = isGiven ? writeGiven(p) : writeWhole(value, p);
  if (nextText != 0) nextText += 1;
  if (format != formatTsv) {
    store<u8>(p, 125);
    p += 1;
  }
  store<u8>(p, 10);
  return p + 1;
}

// @ts-ignore: decorator
@inline
function isWhole(value: f64): bool {
  return abs<f64>(value) <= wholeMax && trunc<f64>(value) == value;
}

// @ts-ignore: decorator
@inline
function writeKey(key: usize, length: u32, format: u32, at: usize): usize {
  const tag: u32 = load<u8>(key);
  if (tag == tagString) return writeString(key + 1, length - 1, format, at);
  if (tag != tagTuple) return writeScalar(key, tag, format, at);
  return writeTuple(key + 1, format, at);
}

/** Fields with tabs between them, or an array. */
function writeTuple(first: usize, format: u32, at: usize): usize {
  const separator: u32 = format == formatTsv ? 9 : 44;
  let p = at;
  if (format != formatTsv) {
    store<u8>(p, 91);
    p += 1;
  }
  let element = first;
  while (true) {
    const tag: u32 = load<u8>(element);
    if (tag == tagEnd) break;
    if (element != first) {
      store<u8>(p, separator);
      p += 1;
    }
    if (tag == tagString) {
      const length = lengthOfElement(element + 1);
      // A zero byte in it is escaped: in a key by another byte, in JSON as well.
      if (load<u8>(element + 2 + length) == escapedZero) return 0;
      p = writeString(element + 1, length, format, p);
      element += 2 + (length as usize);
    } else {
      p = writeScalar(element, tag, format, p);
      element += tag == tagNumber ? numberBytes : 1;
    }
    if (p == 0) return 0;
  }
  if (format == formatTsv) return p;
  store<u8>(p, 93);
  return p + 1;
}

/** Up to the first zero byte. */
// @ts-ignore: decorator
@inline
function lengthOfElement(at: usize): u32 {
  let p = at;
  while (true) {
    const zeros = i8x16.bitmask(i8x16.eq(v128.load(p), i8x16.splat(0)));
    if (zeros != 0) return (p - at + (ctz<i32>(zeros) as usize)) as u32;
    p += 16;
  }
}

/** A whole number, a boolean or null; 0 for any other. */
function writeScalar(at: usize, tag: u32, format: u32, to: usize): usize {
  if (tag == tagNumber) {
    const value = numberOfKey(at + 1);
    return isWhole(value) ? writeWhole(value, to) : 0;
  }
  if (tag == tagTrue) {
    store<u32>(to, 0x65757274);
    return to + 4;
  }
  if (tag == tagFalse) {
    store<u64>(to, 0x65736c6166);
    return to + 5;
  }
  if (tag != tagNull) return 0;
  store<u32>(to, format == formatTsv ? 0x4e5c : 0x6c6c756e);
  return to + (format == formatTsv ? 2 : 4);
}

/** Big-endian, the sign flipped, all bits of negatives: as `key-decoder.ts` reads it. Zero has no sign. */
// @ts-ignore: decorator
@inline
function numberOfKey(at: usize): f64 {
  const bits = bswap<u64>(load<u64>(at));
  return reinterpret<f64>(bits >> 63 != 0 ? bits ^ (1 << 63) : ~bits);
}

// @ts-ignore: decorator
@inline
function writeString(from: usize, length: u32, format: u32, at: usize): usize {
  if (format == formatTsv) return writeText(from, length, format, at);
  store<u8>(at, 34);
  const end = writeText(from, length, format, at + 1);
  if (end == 0) return 0;
  store<u8>(end, 34);
  return end + 1;
}

/** `{"key":` */
// @ts-ignore: decorator
@inline
function writeJsonHead(at: usize): usize {
  store<u64>(at, 0x3a2279656b227b);
  return at + 7;
}

/** `,"value":` */
// @ts-ignore: decorator
@inline
function writeJsonMiddle(at: usize): usize {
  store<u64>(at, 0x2265756c6176222c);
  store<u8>(at, 58, 8);
  return at + 9;
}

/**
 * Copies text that needs no escapes; returns 0 for any other. 0xED begins lone surrogates, and some valid
 * characters.
 */
// @ts-ignore: decorator
@inline
function writeText(from: usize, length: u32, format: u32, at: usize): usize {
  let special: i32 = 0;
  for (let i: u32 = 0; i < length; i += 16) {
    const bytes = v128.load(from + i);
    v128.store(at + i, bytes);
    const rare = v128.or(i8x16.eq(bytes, i8x16.splat(92)), i8x16.eq(bytes, i8x16.splat(0xed as i8)));
    const escaped =
      format == formatTsv
        ? v128.or(
            v128.or(i8x16.eq(bytes, i8x16.splat(9)), i8x16.eq(bytes, i8x16.splat(10))),
            i8x16.eq(bytes, i8x16.splat(13)),
          )
        : v128.or(i8x16.lt_u(bytes, i8x16.splat(32)), i8x16.eq(bytes, i8x16.splat(34)));
    let found = i8x16.bitmask(v128.or(rare, escaped));
    if (length - i < 16) found &= (1 << (length - i)) - 1;
    special |= found;
  }
  return special == 0 ? at + length : 0;
}

/** Copies the next text, and leaves its line feed. */
function writeGiven(at: usize): usize {
  let p = at;
  for (let byte = load<u8>(nextText); byte != 10; byte = load<u8>(nextText)) {
    store<u8>(p, byte);
    p += 1;
    nextText += 1;
  }
  return p;
}

const digits: usize = memory.data(32, 16);

function writeWhole(value: f64, at: usize): usize {
  let p = at;
  if (value < 0) {
    store<u8>(p, 45);
    p += 1;
  }
  let rest = abs<f64>(value) as u64;
  let first = digits + 16;
  do {
    const next = rest / 10;
    first -= 1;
    store<u8>(first, 48 + ((rest - next * 10) as u32));
    rest = next;
  } while (rest != 0);
  v128.store(p, v128.load(first));
  return p + (digits + 16 - first);
}
