/**
 * Dictionary-encodes a column of texts, so that JavaScript creates one string per distinct text. The layout is
 * described in `src/scan/recalled-texts.ts`.
 */
import { copyLoosely } from "./bytes";
import { loadPadded } from "./table";

const textBytesMax: u32 = 240;
const slotMask: u32 = 0xffff;
const slotsOffset: usize = 64;
const entriesOffset: usize = slotsOffset + 2 * 0x10000;
/** After this many occupied slots, a text replaces the last of them. A duplicate entry is harmless. */
const probesMax: u32 = 8;

/**
 * Writes the number of each text of a column to `found`, and returns how many were in the dictionary. A missing
 * text has the number 0. The row of each new entry is appended to `added`.
 */
export function recallTexts(column: usize, count: u32, found: usize, added: usize, dictionary: usize): u32 {
  // A pass of its own has no branch that waits for a hash.
  for (let row: usize = 0; row < count; row++) {
    const cell = column + (row << 3);
    store<u32>(found + (row << 2), hashOf(load<u32>(cell), min<u32>(load<u32>(cell, 4), textBytesMax)));
  }
  touchTexts(found, count, dictionary);
  let recalled: u32 = 0;
  for (let row: usize = 0; row < count; row++) {
    const text = load<u32>(column + (row << 3)) as usize;
    const length = load<u32>(column + (row << 3), 4);
    const hash = load<u32>(found + (row << 2));
    let number: u32 = 0;
    for (let probe: u32 = 0; text != 0; probe++) {
      const slot = dictionary + slotsOffset + ((((hash + probe) & slotMask) as usize) << 1);
      number = load<u16>(slot);
      if (number == 0 || probe == probesMax) {
        number = add(dictionary, slot, text, length);
        store<u32>(added, row as u32);
        added += 4;
        break;
      }
      const entry = dictionary + entriesOffset + ((number as usize) << 3);
      if (load<u32>(entry, 4) != length || !isSame(text, load<u32>(entry), length)) continue;
      recalled += 1;
      break;
    }
    store<u32>(found + (row << 2), number);
  }
  return recalled;
}

/** Loads the slot, entry and text for each hash into the CPU cache. Without a branch, the cache misses overlap. */
function touchTexts(hashes: usize, count: u32, dictionary: usize): void {
  let sum: u32 = 0;
  for (let row: usize = 0; row < count; row++) {
    const number = load<u16>(dictionary + slotsOffset + ((load<u32>(hashes + (row << 2)) as usize) << 1)) as usize;
    sum += load<u8>(load<u32>(dictionary + entriesOffset + (number << 3)));
  }
  // Stored so that the compiler does not remove the loads.
  store<u32>(dictionary, sum, 8);
}

/** Gives a text the next number. A long text is not stored, and so never found again. */
function add(dictionary: usize, slot: usize, text: usize, length: u32): u32 {
  const number = load<u32>(dictionary);
  store<u32>(dictionary, number + 1);
  if (length > textBytesMax) return number;
  const kept = load<u32>(dictionary, 4);
  const entry = dictionary + entriesOffset + ((number as usize) << 3);
  copyLoosely(kept, text, length);
  store<u32>(dictionary, kept + length, 4);
  store<u32>(entry, kept);
  store<u32>(entry, length, 4);
  store<u16>(slot, number);
  return number;
}

/** It takes 32 bytes at a time, like `isSame`, so that the branches do not depend on the length of most texts. */
// @ts-ignore: decorator
@inline
function hashOf(text: usize, length: u32): u32 {
  let hash: u64 = length;
  for (let at: u32 = 0; at < length; at += 32) {
    const left = min<u32>(length - at, 32);
    const low = loadPadded(text + at, left);
    const high = loadPadded(text + at + 16, max<u32>(left, 16) - 16);
    hash = mixed(mixed(hash ^ i64x2.extract_lane(low, 0)) ^ i64x2.extract_lane(low, 1));
    hash = mixed(mixed(hash ^ i64x2.extract_lane(high, 0)) ^ i64x2.extract_lane(high, 1));
  }
  return (hash >> 48) as u32;
}

/** Folds the high half into the low one first. The product's high half then depends on all bits. */
// @ts-ignore: decorator
@inline
function mixed(hash: u64): u64 {
  return (hash ^ (hash >> 32)) * 0x9e3779b97f4a7c15;
}

// @ts-ignore: decorator
@inline
function isSame(a: usize, b: usize, length: u32): bool {
  for (let at: u32 = 0; at < length; at += 32) {
    const low = i8x16.bitmask(i8x16.ne(v128.load(a + at), v128.load(b + at)));
    const high = i8x16.bitmask(i8x16.ne(v128.load(a + at, 16), v128.load(b + at, 16)));
    if (ctz<u32>(low | (high << 16)) < min<u32>(length - at, 32)) return false;
  }
  return true;
}
