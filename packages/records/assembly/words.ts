/**
 * Finds words 64 bytes at a time, and counts or numbers them in the table. Words are separated by blanks or,
 * with `isMarked`, given by `markWords`. The caller puts blanks after the text, and leaves one byte before
 * it.
 */
import { marksOf } from "./marks";
import {
  batchMax,
  countGathered,
  entryOfString,
  gather,
  hashOfShort,
  hasRoom,
  numberOf,
  resolve,
  resolvedEntry,
  shortKey,
} from "./table";

/** Where the last call stopped, and how many words it took. */
let stoppedAt: usize = 0;
let taken: u32 = 0;

export function wordsStop(): usize {
  return stoppedAt;
}

export function wordsTaken(): u32 {
  return taken;
}

// @ts-ignore: decorator
@inline
function blanksIn(p: usize): u64 {
  const bytes = v128.load(p);
  const isSpace = i8x16.eq(bytes, i8x16.splat(32));
  const isControl = i8x16.lt_u(i8x16.sub(bytes, i8x16.splat(9)), i8x16.splat(5));
  return i8x16.bitmask(v128.or(isSpace, isControl)) as u32 as u64;
}

/**
 * Returns a bit for each of the 64 bytes at `p` that is outside words. With marked words, the last seven bits
 * may be zero regardless.
 */
// @ts-ignore: decorator
@inline
function gapsAt(p: usize, isMarked: bool): u64 {
  if (isMarked) return marksOf(p);
  return blanksIn(p) | (blanksIn(p + 16) << 16) | (blanksIn(p + 32) << 32) | (blanksIn(p + 48) << 48);
}

function longWordLength(at: usize, isMarked: bool): u32 {
  let p = at;
  while (true) {
    const gaps = gapsAt(p, isMarked);
    if (gaps != 0) return ((p - at) as u32) + (ctz<u64>(gaps) as u32);
    // `marksOf` covers this many bytes for certain.
    p += 57;
  }
}

/** Where `gatherWords` stopped: at the end, before a long word, or because it had enough. */
let gatheredTo: usize = 0;

/**
 * Gathers at most `most` words shorter than 16 bytes, from `from` on, which is not inside a word. Their
 * offsets from `base` go to `starts`. Word boundaries are found for 64 bytes at once, so no word waits for
 * the previous one.
 */
// @ts-ignore: decorator
@inline
function gatherWords(from: usize, to: usize, most: u32, starts: usize, base: usize, isMarked: bool): u32 {
  let p = from;
  let n: u32 = 0;
  while (p < to && n < most) {
    const gaps = gapsAt(p, isMarked);
    const behindGaps = (gaps << 1) | 1;
    let begins = ~gaps & behindGaps;
    let ends = gaps & ~behindGaps;
    while (ends != 0) {
      const first = ctz<u64>(begins) as usize;
      const length = (ctz<u64>(ends) as u32) - (first as u32);
      if (n == most || length >= 16) {
        gatheredTo = p + first;
        return n;
      }
      const at = p + first;
      const key = shortKey(at, length);
      gather(n, key, length + 1, hashOfShort(key));
      if (starts != 0) store<u32>(starts + ((n as usize) << 2), (at - base) as u32);
      n += 1;
      begins &= begins - 1;
      ends &= ends - 1;
    }
    // A word that continues past these bytes is scanned again from its start.
    const rest = begins == 0 ? 64 : (ctz<u64>(begins) as usize);
    if (rest == 0) break;
    p += rest;
  }
  gatheredTo = p;
  return n;
}

/** Adds one to the entry of each word in `[from, to)`. Stops before a word when there is no room; `wordsStop` tells. */
export function countWords(from: usize, to: usize, isMarked: bool): void {
  let p = from;
  let words: u32 = 0;
  while (p < to && hasRoom()) {
    const n = gatherWords(p, to, batchMax, 0, 0, isMarked);
    p = gatheredTo;
    if (n == 0) {
      if (p >= to) break;
      const length = longWordLength(p, isMarked);
      const entry = entryOfString(p, length);
      if (entry == 0) break;
      store<f64>(entry, load<f64>(entry, 24) + 1, 24);
      words += 1;
      p += length + 1;
      continue;
    }
    countGathered(n);
    words += n;
  }
  stoppedAt = min<usize>(p, to);
  taken = words;
}

/**
 * Numbers at most `most` words in `[from, to)` by their entries, and adds `each` to the sum of each entry.
 * The numbers go to `numbers`, and the offsets from `from` go to `starts`.
 */
export function numberWords(
  from: usize,
  to: usize,
  numbers: usize,
  starts: usize,
  most: u32,
  each: f64,
  isMarked: bool,
): void {
  let p = from;
  let words: u32 = 0;
  while (p < to && words < most && hasRoom()) {
    const startsAt = starts + ((words as usize) << 2);
    const numbersAt = numbers + ((words as usize) << 2);
    const n = gatherWords(p, to, min<u32>(batchMax, most - words), startsAt, from, isMarked);
    p = gatheredTo;
    if (n == 0) {
      if (p >= to) break;
      const length = longWordLength(p, isMarked);
      const entry = entryOfString(p, length);
      if (entry == 0) break;
      store<u32>(numbersAt, numberOf(entry));
      store<f64>(entry, load<f64>(entry, 24) + each, 24);
      store<u32>(startsAt, (p - from) as u32);
      words += 1;
      p += length + 1;
      continue;
    }
    resolve(n);
    for (let i: u32 = 0; i < n; i++) {
      const entry = resolvedEntry(i);
      store<u32>(numbersAt + ((i as usize) << 2), numberOf(entry));
      store<f64>(entry, load<f64>(entry, 24) + each, 24);
    }
    words += n;
  }
  stoppedAt = min<usize>(p, to);
  taken = words;
}
