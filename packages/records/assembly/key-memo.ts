/**
 * Finds the table's entries for a batch of scanned records, without encoding their keys.
 *
 * Each step is a loop over one column of the batch, with no branch on the data: lengths of keys cannot be predicted, and the loads of
 * different records overlap.
 */
import { cellAt, fieldType, isTuple, keyField, keyFieldCount, sortedBits, typeBoolean, typeString } from "./columns";
import { batchMax, entriesAt, isLong, tableCount } from "./table";

/**
 * The memo maps a hash of the key's fields to an entry number, from 1. A slot holds the hash's first byte and
 * the number. A wrong number is harmless, because the key is compared. The memo is four-way associative, so
 * few keys evict each other.
 */
let memoAt: usize = 0;
let memoMask: u32 = 0;
const memoWays: u32 = 4;
const numberMask: u32 = 0xffffff;

/** `slots` is a power of two. */
export function useMemo(memo: usize, slots: u32): void {
  memoAt = memo;
  memoMask = (slots - 1) & ~(memoWays - 1);
}

/** Four words per record: its entry or 0; its hash; the part of the entry's key that is still to be compared, and its end. */
export const guesses: usize = memory.data(batchMax * 16, 64);
export const guessBytes: usize = 16;

/** Fills `guesses` for the records `[from, to)`, at most `batchMax`. */
export function guessEntries(from: u32, to: u32): void {
  const end = guesses + ((to - from) as usize) * guessBytes;
  for (let at = guesses; at < end; at += guessBytes) store<u64>(at, 0);
  for (let i: u32 = 0; i < keyFieldCount; i++) {
    const cells = cellAt(keyField(i), from);
    if (fieldType(keyField(i)) == typeString) hashTexts(cells, end);
    else hashNumbers(cells, end);
  }
  lookUp(end);
  if (isTuple) matchByte(0x0a, end);
  for (let i: u32 = 0; i < keyFieldCount; i++) {
    const cells = cellAt(keyField(i), from);
    const type = fieldType(keyField(i));
    if (type == typeBoolean) matchBooleans(cells, end);
    else if (type != typeString) matchNumbers(cells, end);
    else {
      matchTexts(cells, end);
      if (isTuple) matchByte(0, end);
    }
  }
  if (isTuple) matchByte(0, end);
  for (let at = guesses; at < end; at += guessBytes) if (load<u32>(at, 8) != load<u32>(at, 12)) store<u32>(at, 0);
}

/** Until the lookup, the first two words of a guess hold the partial hash. */
// @ts-ignore: decorator
@inline
function mix(guess: usize, bits: u64): void {
  const hash = load<u64>(guess) ^ bits;
  store<u64>(guess, (hash ^ (hash >> 32)) * 0x9e3779b97f4a7c15);
}

/** Hashes the length and the first and last eight bytes. */
function hashTexts(cells: usize, end: usize): void {
  for (let at = guesses, cell = cells; at < end; at += guessBytes, cell += 8) {
    const start = load<u32>(cell) as usize;
    const length = load<u32>(cell, 4) as i32;
    if (length == 0) continue;
    const lacking = (((8 - length) & ((length - 8) >> 31)) << 3) as u64;
    const last = load<u64>(start + length - 8) >> lacking;
    mix(at, (load<u64>(start) << lacking) ^ (last * 0xff51afd7ed558ccd) ^ (length as u64));
  }
}

/**
 * The bits are rotated because a small double has only high bits, which a product does not carry into the low
 * half.
 */
function hashNumbers(cells: usize, end: usize): void {
  for (let at = guesses, cell = cells; at < end; at += guessBytes, cell += 8) mix(at, rotl<u64>(load<u64>(cell), 20));
}

/** A record without a number gets entry 0, whose empty key matches none. */
function lookUp(end: usize): void {
  const count = tableCount();
  const entries = entriesAt;
  const memo = memoAt;
  const mask = memoMask;
  for (let at = guesses; at < end; at += guessBytes) {
    const hash = load<u32>(at, 4);
    const slots = memo + (((hash & mask) as usize) << 2);
    const way = ctz<i32>(waysOf(slots, hash)) & (memoWays - 1);
    const number = load<u32>(slots + ((way as usize) << 2)) & numberMask;
    store<u32>(at, (entries as u32) + (number <= count ? number << 5 : 0));
  }
  for (let at = guesses; at < end; at += guessBytes) {
    const entry = load<u32>(at);
    const long = -(isLong(entry) as u32);
    const key = (load<u32>(entry, 8) & long) | ((entry + 8) & ~long);
    store<u32>(at, key, 8);
    store<u32>(at, key + ((load<u32>(entry, 12) & long) | (load<u32>(entry, 4) & 31 & ~long)), 12);
  }
}

/** Steps over `length` bytes of the key that have matched, or gives the guess up. It never leaves the key. */
// @ts-ignore: decorator
@inline
function advance(guess: usize, length: u32, isWrong: bool): void {
  const key = load<u32>(guess, 8);
  if (isWrong || length > load<u32>(guess, 12) - key) store<u32>(guess, 0);
  else store<u32>(guess, key + length, 8);
}

function matchByte(byte: u32, end: usize): void {
  for (let at = guesses; at < end; at += guessBytes) advance(at, 1, load<u8>(load<u32>(at, 8)) != byte);
}

function matchBooleans(cells: usize, end: usize): void {
  for (let at = guesses, cell = cells; at < end; at += guessBytes, cell += 8) {
    advance(at, 1, load<u8>(load<u32>(at, 8)) != 3 + ((load<f64>(cell) != 0) as u32));
  }
}

function matchNumbers(cells: usize, end: usize): void {
  for (let at = guesses, cell = cells; at < end; at += guessBytes, cell += 8) {
    const key = load<u32>(at, 8) as usize;
    advance(at, 9, load<u8>(key) != 5 || load<u64>(key, 1) != sortedBits(load<f64>(cell)));
  }
}

/**
 * A text with a zero byte never matches, because a tuple has it escaped. Reads up to 32 bytes past texts and
 * keys.
 */
function matchTexts(cells: usize, end: usize): void {
  for (let at = guesses, cell = cells; at < end; at += guessBytes, cell += 8) {
    const key = load<u32>(at, 8) as usize;
    const text = load<u32>(cell) as usize;
    const length = load<u32>(cell, 4);
    const most = min<u32>(length, load<u32>(at, 12) - (key as u32));
    let same = sameBytes(text, key + 1);
    for (let done: u32 = 32; same == done && done < most; done += 32) same += sameBytes(text + done, key + 1 + done);
    advance(at, 1 + length, same < length || load<u8>(key) != 8);
  }
}

/** Returns how many of 32 bytes come before the first that differs or is zero. */
// @ts-ignore: decorator
@inline
function sameBytes(text: usize, key: usize): u32 {
  return ctz<u32>(unequal(text, key) | (unequal(text + 16, key + 16) << 16));
}

// @ts-ignore: decorator
@inline
function unequal(text: usize, key: usize): u32 {
  const bytes = v128.load(text);
  return i8x16.bitmask(i8x16.eq(v128.and(bytes, i8x16.eq(bytes, v128.load(key))), i8x16.splat(0)));
}

/** Which of the slots have the first byte of the hash. */
// @ts-ignore: decorator
@inline
function waysOf(slots: usize, hash: u32): i32 {
  const differences = v128.xor(v128.load(slots), i32x4.splat(hash as i32));
  return i32x4.bitmask(i32x4.eq(i32x4.shr_u(differences, 24), i32x4.splat(0)));
}

/**
 * Stores a number in the slot that had a wrong one for this hash, or else in a free slot, or else in an
 * occupied one.
 */
// @ts-ignore: decorator
@inline
export function remember(hash: u32, number: u32): void {
  const slots = memoAt + (((hash & memoMask) as usize) << 2);
  const same = waysOf(slots, hash);
  const free = same != 0 ? same : i32x4.bitmask(i32x4.eq(v128.load(slots), i32x4.splat(0)));
  const way = free == 0 ? number & (memoWays - 1) : (ctz<i32>(free) as u32);
  store<u32>(slots + ((way as usize) << 2), (hash & ~numberMask) | number);
}
