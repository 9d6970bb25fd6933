/**
 * Folds the records of a segment's block into the table, as a built-in aggregator reduces numbers. Sources
 * are folded one after the other, so the values of a key arrive in the same order as in a merge.
 */
import { addTo } from "./sums";
import {
  batchMax,
  countMore,
  entryAt,
  entryOfHashed,
  entryOfLong,
  extend,
  gather,
  hashOfBytes,
  hashOfShort,
  hasRoom,
  isFresh,
  isResolvedFresh,
  loadPadded,
  resolve,
  resolvedEntry,
  touchLong,
} from "./table";

const foldSum: u32 = 0;
const foldMin: u32 = 1;
const foldCount: u32 = 3;
const foldMean: u32 = 4;
const foldAll: u32 = 5;

/** The results of `foldBlock`. */
const isDone: u32 = 0;
const isFull: u32 = 1;
const needsFallback: u32 = 2;

/** The values of the gathered keys. */
const values: usize = memory.data(512, 64);
/** For means, how many values of its key each of these stands for. */
const counts: usize = memory.data(512, 64);

// @ts-ignore: decorator
@inline
function lengthAt(column: usize, index: u32, width: u32, common: u32): u32 {
  if (width == 1) return load<u8>(column + index);
  if (width == 0) return common;
  return width == 2 ? load<u16>(column + ((index as usize) << 1)) : load<u32>(column + ((index as usize) << 2));
}

function lengthsOf(column: usize, records: u32, width: u32, common: u32): u64 {
  if (width == 0) return (records as u64) * (common as u64);
  let total: u64 = 0;
  for (let i: u32 = 0; i < records; i++) total += lengthAt(column, i, width, common) as u64;
  return total;
}

/**
 * Folds the payload in `[at, end)`. `fold`: 0 sum, 1 min, 2 max, 3 count, 4 mean, whose values are a count
 * followed by a sum. Returns `isDone`, `isFull` if the table ran out of room, or `needsFallback` if a value
 * is not a number. In the last two cases the table's content is useless.
 */
export function foldBlock(at: usize, end: usize, records: u32, fold: u32): u32 {
  const keyWidth = load<u8>(at) as u32;
  const valueWidth = load<u8>(at, 1) as u32;
  const keyCommon = load<u32>(at, 4);
  const valueCommon = load<u32>(at, 8);
  const keyLengths = at + 12;
  const valueLengths = keyLengths + (records as usize) * keyWidth;
  let key = valueLengths + (records as usize) * valueWidth;
  if (key > end) return needsFallback;
  const keyBytes = lengthsOf(keyLengths, records, keyWidth, keyCommon);
  const valueBytes = lengthsOf(valueLengths, records, valueWidth, valueCommon);
  if ((key as u64) + keyBytes + valueBytes != (end as u64)) return needsFallback;
  let value = key + (keyBytes as usize);
  let n: u32 = 0;
  for (let i: u32 = 0; i < records; i++) {
    const keyLength = lengthAt(keyLengths, i, keyWidth, keyCommon);
    const valueLength = lengthAt(valueLengths, i, valueWidth, valueCommon);
    const valueEnd = value + valueLength;
    let standsFor: f64 = 1;
    if (fold == foldMean) {
      value = readNumber(value);
      if (value == 0 || value >= valueEnd) return needsFallback;
      standsFor = numberRead;
    }
    // A sum may come as several numbers.
    do {
      if (fold == foldCount) value = valueEnd;
      else {
        value = readNumber(value);
        if (value == 0 || value > valueEnd || (value != valueEnd && !isSum(fold))) return needsFallback;
      }
      const number = fold == foldCount ? 1 : numberRead;
      if (keyLength <= 16) {
        const padded = loadPadded(key, keyLength);
        gather(n, padded, keyLength, hashOfShort(padded));
        store<f64>(values + ((n as usize) << 3), number);
        if (fold == foldMean) store<f64>(counts + ((n as usize) << 3), standsFor);
        n += 1;
        if (n == batchMax) {
          if (!foldGathered(n, fold)) return isFull;
          n = 0;
        }
      } else {
        if (!foldGathered(n, fold)) return isFull;
        n = 0;
        const entry = entryOfLong(key, keyLength);
        if (entry == 0) return isFull;
        accumulate(entry, number, isFresh, fold);
        if (fold == foldMean) countMore(entry, standsFor);
      }
      standsFor = 0;
    } while (value < valueEnd);
    key += keyLength;
  }
  return foldGathered(n, fold) ? isDone : isFull;
}

function foldGathered(n: u32, fold: u32): bool {
  if (n == 0) return true;
  if (!hasRoom()) return false;
  foldBegun(n, fold);
  return true;
}

/** Folds a batch for which the table had room when it began. */
function foldBegun(n: u32, fold: u32): void {
  resolve(n);
  for (let i: u32 = 0; i < n; i++) {
    accumulate(resolvedEntry(i), load<f64>(values + ((i as usize) << 3)), isResolvedFresh(i), fold);
  }
  if (fold < foldMean) return;
  for (let i: u32 = 0; i < n; i++) countMore(resolvedEntry(i), load<f64>(counts + ((i as usize) << 3)));
}

// @ts-ignore: decorator
@inline
function isSum(fold: u32): bool {
  return fold == foldSum || fold >= foldMean;
}

// @ts-ignore: decorator
@inline
function accumulate(entry: usize, value: f64, isFirst: bool, fold: u32): void {
  if (isSum(fold) || fold == foldCount) {
    addTo(entry, value);
    if (fold == foldAll) extend(entry, value);
    return;
  }
  const old = load<f64>(entry, 24);
  if (isFirst || old != old || (fold == foldMin ? value < old : value > old)) store<f64>(entry, value, 24);
}

export let numberRead: f64 = 0;

/** Reads a number as `value-encoder.ts` writes it, and returns where it ends; 0 for any other value. */
// @ts-ignore: decorator
@inline
export function readNumber(at: usize): usize {
  const head = load<u8>(at) as u32;
  if (head >= 0x80) {
    numberRead = (head & 0x7f) as f64;
    return at + 1;
  }
  return readLongNumber(at, head);
}

function readLongNumber(at: usize, head: u32): usize {
  if (head == 6) {
    numberRead = load<f64>(at, 1);
    return at + 9;
  }
  if (head != 4 && head != 5) return 0;
  let magnitude: u64 = 0;
  // Five bytes hold 31 bits.
  for (let i: u32 = 1; i <= 5; i++) {
    const byte = load<u8>(at + i) as u64;
    magnitude |= (byte & 0x7f) << ((7 * (i - 1)) as u64);
    if (byte > 0x7f) continue;
    numberRead = head == 4 ? (magnitude as f64) : -1 - (magnitude as f64);
    return at + i + 1;
  }
  return 0;
}

/** Sets the sums of the first `n` entries to zero. */
export function clearSums(n: u32): void {
  for (let i: u32 = 0; i < n; i++) store<f64>(entryAt(i), 0, 24);
}

/** Adds `value` to the sum of each of the entries whose `n` numbers, counted from 0, are at `numbers`. */
export function addToEach(numbers: usize, n: u32, value: f64): void {
  const end = numbers + ((n as usize) << 2);
  for (let at = numbers; at < end; at += 4) {
    const entry = entryAt(load<u32>(at));
    store<f64>(entry, load<f64>(entry, 24) + value, 24);
  }
}

/** Adds the `n` whole numbers at `values` to the sums of the entries whose numbers, counted from 0, are at `numbers`. */
export function addNumbered(numbers: usize, values: usize, n: u32): void {
  const end = numbers + ((n as usize) << 2);
  const toValue = values - numbers;
  for (let at = numbers; at < end; at += 4) {
    const entry = entryAt(load<u32>(at));
    store<f64>(entry, load<f64>(entry, 24) + (load<i32>(at + toValue) as f64), 24);
  }
}

/**
 * Adds the non-zero sums of another table's `n` entries at `at` to the entries with the same keys. Stops at a
 * long key, or when the table is full. Returns how many it has done.
 */
export function addEntries(at: usize, n: u32): u32 {
  let done: u32 = 0;
  while (done < n && hasRoom()) {
    let gathered: u32 = 0;
    let next = done;
    while (next < n && gathered < batchMax) {
      const entry = at + ((next as usize) << 5);
      if (load<f64>(entry, 24) != 0) {
        const length = load<u32>(entry, 4) & 31;
        if (length > 16) break;
        gather(gathered, v128.load(entry, 8), length, load<u32>(entry));
        store<f64>(values + ((gathered as usize) << 3), load<f64>(entry, 24));
        gathered += 1;
      }
      next += 1;
    }
    foldGathered(gathered, foldSum);
    if (next == done) break;
    done = next;
  }
  return done;
}

/**
 * Folds the `n` doubles at `numbers` into the entries of the contiguous keys at `keys`, whose one-byte
 * lengths are at `lengths`. Stops when the table is full, and returns how many it has done. Reads 16 bytes at
 * each key.
 */
export function foldKeys(keys: usize, lengths: usize, numbers: usize, n: u32, fold: u32): u32 {
  let key = keys;
  let done: u32 = 0;
  while (done < n && hasRoom()) {
    // Sort a batch into inline and long keys without a branch, because their lengths are hard to predict.
    const end = min<u32>(n, done + batchMax);
    const start = key;
    let shorts: u32 = 0;
    let longs: u32 = 0;
    for (let i = done; i < end; i++) {
      const length = load<u8>(lengths + i) as u32;
      const item = (i << 16) | ((key - start) as u32);
      store<u32>(shortItems + ((shorts as usize) << 2), item);
      store<u32>(longItems + ((longs as usize) << 2), item);
      shorts += (length <= 16) as u32;
      longs += (length > 16) as u32;
      key += length;
    }
    done = min<u32>(end, foldLongKeys(start, lengths, numbers, longs, fold));
    let gathered: u32 = 0;
    for (; gathered < shorts; gathered++) {
      const item = load<u32>(shortItems + ((gathered as usize) << 2));
      const index = item >> 16;
      if (index >= done) break;
      const length = load<u8>(lengths + index) as u32;
      const padded = loadPadded(start + (item & 0xffff), length);
      gather(gathered, padded, length, hashOfShort(padded));
      store<f64>(values + ((gathered as usize) << 3), load<f64>(numbers + ((index as usize) << 3)));
      if (fold >= foldMean) store<f64>(counts + ((gathered as usize) << 3), 1);
    }
    foldBegun(gathered, fold);
    if (done < end) break;
  }
  return done;
}

/** An item has a key's index in its high half, and its offset from the batch's first key in its low half. */
const shortItems: usize = memory.data(256, 64);
const longItems: usize = memory.data(256, 64);
const hashes: usize = memory.data(256, 64);

/** Folds the first `n` of `longItems`. Returns the index of the first key that has no room; all ones if there is none. */
function foldLongKeys(keys: usize, lengths: usize, numbers: usize, n: u32, fold: u32): u32 {
  const end = (n as usize) << 2;
  for (let at: usize = 0; at < end; at += 4) {
    const item = load<u32>(longItems + at);
    store<u32>(hashes + at, hashOfBytes(keys + (item & 0xffff), load<u8>(lengths + (item >> 16))));
  }
  touchLong(hashes, n);
  for (let at: usize = 0; at < end; at += 4) {
    const item = load<u32>(longItems + at);
    const index = item >> 16;
    const entry = entryOfHashed(keys + (item & 0xffff), load<u8>(lengths + index), load<u32>(hashes + at));
    if (entry == 0) return index;
    accumulate(entry, load<f64>(numbers + ((index as usize) << 3)), isFresh, fold);
    if (fold >= foldMean) countMore(entry, 1);
  }
  return u32.MAX_VALUE;
}
