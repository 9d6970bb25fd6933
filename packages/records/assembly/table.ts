/**
 * The kernel's access to the combiner table of `src/hash/numeric-table.ts`. Both sides work on the same
 * index and entries, so the layout and hashes must match.
 *
 * Callers gather up to `batchMax` keys and resolve them together. The loads of the index, and then those of
 * the entries, then overlap, and do not wait for a mispredicted branch.
 */

/** In place of an inline key's length. */
const longKey: u32 = 31;
export const batchMax: u32 = 64;

let indexAt: usize = 0;
let mask: u32 = 0;
/** Entry 0, which is no entry: all zeros, so that it equals no key. */
export let entriesAt: usize = 0;
let arenaEnd: usize = 0;
let countMax: u32 = 0;
/** Entries in use, and the first free byte of the arena; the caller reads them back. */
let count: u32 = 0;
let arenaNext: usize = 0;
/** The rounding errors of sums; see `exact-sums.ts`. */
export let errorsAt: usize = 0;
/** The low part of each entry's sum, by entry number from 1; 0 if lows are not in use. */
export let lowsAt: usize = 0;
/** The number of values in each entry's sum, by entry number from 1; 0 if not needed. */
let countsAt: usize = 0;
/** The minimum and maximum of each entry, by entry number from 1; 0 if not needed. */
let extremesAt: usize = 0;
/** Whether the last lookup created its entry. */
export let isFresh: bool = false;

/**
 * Selects the table for the following calls. Once it has `most` entries, no batch begins and no single entry
 * is created, but a running batch may add `batchMax` more. Long keys are stored up to `arenaLimit`.
 */
export function useTable(
  index: usize,
  slots: u32,
  entries: usize,
  used: u32,
  most: u32,
  arena: usize,
  arenaLimit: usize,
  errors: usize,
  counts: usize,
  extremes: usize,
): void {
  indexAt = index;
  mask = slots - 1;
  entriesAt = entries;
  count = used;
  countMax = most;
  arenaNext = arena;
  arenaEnd = arenaLimit;
  errorsAt = errors;
  countsAt = counts;
  extremesAt = extremes;
  lowsAt = load<u32>(errors) == 0 ? 0 : (load<u32>(errors, 12) as usize);
  memory.fill(entries, 0, 32);
}

export function tableCount(): u32 {
  return count;
}

export function tableArena(): usize {
  return arenaNext;
}

// @ts-ignore: decorator
@inline
export function hasRoom(): bool {
  return count < countMax;
}

/** The number of an entry, from 0, in the order in which they were made. */
// @ts-ignore: decorator
@inline
export function numberOf(entry: usize): u32 {
  return (((entry - entriesAt) >> 5) as u32) - 1;
}

// @ts-ignore: decorator
@inline
export function entryAt(number: u32): usize {
  return entriesAt + (((number + 1) as usize) << 5);
}

// @ts-ignore: decorator
@inline
export function isLong(entry: usize): bool {
  return (load<u32>(entry, 4) & longKey) == longKey;
}

// @ts-ignore: decorator
@inline
export function keyLengthOf(entry: usize): u32 {
  const length = load<u32>(entry, 4) & longKey;
  return length == longKey ? load<u32>(entry, 12) : length;
}

// @ts-ignore: decorator
@inline
export function keyAtOf(entry: usize): usize {
  return isLong(entry) ? (load<u32>(entry, 8) as usize) : entry + 8;
}

// @ts-ignore: decorator
@inline
export function hashOfShort(key: v128): u32 {
  const parts = i32x4.mul(key, i32x4(0x9e3779b1, 0x85ebca77, 0x27d4eb2f, 0x165667b1));
  const halves = v128.xor(parts, i32x4.shuffle(parts, parts, 2, 3, 0, 1));
  let hash = i32x4.extract_lane(v128.xor(halves, i32x4.shuffle(halves, halves, 1, 0, 3, 2)), 0) as u32;
  hash = (hash ^ (hash >> 15)) * 0xc2b2ae3d;
  return hash ^ (hash >> 16);
}

/** A slot holds the first byte of the hash and the entry's number from 1; zero is a free one. */
// @ts-ignore: decorator
@inline
function mayBe(slot: u32, hash: u32): bool {
  return (slot ^ hash) >> 24 == 0;
}

// @ts-ignore: decorator
@inline
function entryOfSlot(slot: u32): usize {
  return entriesAt + (((slot & 0xffffff) as usize) << 5);
}

/** Puts a new entry of the next number, without its key, into a free slot. */
// @ts-ignore: decorator
@inline
function newEntry(slotAt: usize, hash: u32, length: u32): usize {
  count += 1;
  isFresh = true;
  store<u32>(slotAt, (hash & 0xff000000) | count);
  const entry = entryOfSlot(count);
  store<u32>(entry, hash);
  store<u32>(entry, length, 4);
  store<f64>(entry, 0, 24);
  if (lowsAt != 0) store<f64>(lowsAt + ((count as usize) << 3), 0);
  if (countsAt != 0) store<f64>(countsAt + ((count as usize) << 3), 0);
  if (extremesAt != 0) v128.store(extremesAt + ((count as usize) << 4), f64x2.splat(NaN));
  return entry;
}

/** Returns the address of an entry's count of values; 0 if counts are not in use. */
// @ts-ignore: decorator
@inline
export function countAt(entry: usize): usize {
  return countsAt == 0 ? 0 : countsAt + ((entry - entriesAt) >> 2);
}

/** Adds to an entry's count of values. */
// @ts-ignore: decorator
@inline
export function countMore(entry: usize, values: f64): void {
  const at = countsAt + ((entry - entriesAt) >> 2);
  store<f64>(at, load<f64>(at) + values);
}

/** Updates an entry's minimum and maximum. */
// @ts-ignore: decorator
@inline
export function extend(entry: usize, value: f64): void {
  const at = extremesAt + ((entry - entriesAt) >> 1);
  const least = load<f64>(at);
  if (least != least || value < least) store<f64>(at, value);
  const greatest = load<f64>(at, 8);
  if (greatest != greatest || value > greatest) store<f64>(at, value, 8);
}

/** Returns the address of an entry's low; 0 if lows are not in use. */
// @ts-ignore: decorator
@inline
export function lowAt(entry: usize): usize {
  return lowsAt == 0 ? 0 : lowsAt + ((entry - entriesAt) >> 2);
}

/** From now on entries have lows. */
export function beginLows(): void {
  lowsAt = load<u32>(errorsAt, 12) as usize;
  store<u32>(errorsAt, 1);
  memory.fill(lowsAt, 0, ((count as usize) + 1) << 3);
}

/** Marks the table as full until the caller has made room. */
export function stopHere(): void {
  countMax = 0;
}

// @ts-ignore: decorator
@inline
export function isStopped(): bool {
  return countMax == 0;
}

/** Finds or creates the entry of a zero-padded key of 1 to 16 bytes, without checking for room. */
function foundOrMade(key: v128, length: u32, hash: u32): usize {
  isFresh = false;
  let slot = hash & mask;
  while (true) {
    const slotAt = indexAt + ((slot as usize) << 2);
    const found = load<u32>(slotAt);
    if (found == 0) {
      const entry = newEntry(slotAt, hash, length);
      v128.store(entry, key, 8);
      return entry;
    }
    slot = (slot + 1) & mask;
    if (!mayBe(found, hash)) continue;
    const entry = entryOfSlot(found);
    if (isKeyOf(entry, key, length)) return entry;
  }
}

// @ts-ignore: decorator
@inline
function isKeyOf(entry: usize, key: v128, length: u32): bool {
  return (load<u32>(entry, 4) & longKey) == length && !v128.any_true(v128.xor(v128.load(entry, 8), key));
}

/** Finds or creates the entry of a zero-padded key of 1 to 16 bytes. Returns 0 if the table is full. */
// @ts-ignore: decorator
@inline
export function entryOfShort(key: v128, length: u32): usize {
  return hasRoom() ? foundOrMade(key, length, hashOfShort(key)) : 0;
}

/** MurmurHash3 x86_32, as `keyHash` of `placement`. It may read four bytes past the end. */
export function hashOfBytes(at: usize, length: u32): u32 {
  let hash: u32 = 0;
  const blocksEnd = at + (length & ~3);
  for (let p = at; p < blocksEnd; p += 4) {
    hash ^= rotl<u32>(load<u32>(p) * 0xcc9e2d51, 15) * 0x1b873593;
    hash = rotl<u32>(hash, 13) * 5 + 0xe6546b64;
  }
  // No branch on the length, which is hard to predict. An empty tail changes nothing.
  const tail = load<u32>(blocksEnd) & ((1 << ((length & 3) << 3)) - 1);
  hash ^= rotl<u32>(tail * 0xcc9e2d51, 15) * 0x1b873593;
  hash ^= length;
  hash ^= hash >> 16;
  hash *= 0x85ebca6b;
  hash ^= hash >> 13;
  hash *= 0xc2b2ae35;
  return hash ^ (hash >> 16);
}

/** Compares more than 16 bytes. The last comparison overlaps the one before it. */
function equalBytes(a: usize, b: usize, length: u32): bool {
  const last = length - 16;
  for (let i: u32 = 0; i < last; i += 16) {
    if (v128.any_true(v128.xor(v128.load(a + i), v128.load(b + i)))) return false;
  }
  return !v128.any_true(v128.xor(v128.load(a + last), v128.load(b + last)));
}

/** As `entryOfShort`, for a key of more than 16 bytes in memory. */
export function entryOfLong(key: usize, length: u32): usize {
  return entryOfHashed(key, length, hashOfBytes(key, length));
}

export function entryOfHashed(key: usize, length: u32, hash: u32): usize {
  if (!hasRoom()) return 0;
  isFresh = false;
  let slot = hash & mask;
  while (true) {
    const slotAt = indexAt + ((slot as usize) << 2);
    const found = load<u32>(slotAt);
    if (found == 0) {
      if (arenaNext + length > arenaEnd) return 0;
      memory.copy(arenaNext, key, length);
      const entry = newEntry(slotAt, hash, longKey);
      store<u32>(entry, arenaNext as u32, 8);
      store<u32>(entry, length, 12);
      arenaNext += length;
      return entry;
    }
    slot = (slot + 1) & mask;
    if (!mayBe(found, hash)) continue;
    const entry = entryOfSlot(found);
    if (load<u32>(entry) != hash || !isLong(entry) || load<u32>(entry, 12) != length) continue;
    if (equalBytes(load<u32>(entry, 8) as usize, key, length)) return entry;
  }
}

/**
 * A mask of 32 set bytes and 16 clear ones. The sixteen bytes from `32 - length` on keep the first `length`
 * bytes of a vector.
 */
const kept: usize = memory.data<u64>([-1, -1, -1, -1, 0, 0], 16);

/** Loads sixteen bytes at `at`, and clears those from `length` on. `length` is at most 32. */
// @ts-ignore: decorator
@inline
export function loadPadded(at: usize, length: u32): v128 {
  return v128.and(v128.load(at), v128.load(kept + 32 - (length as usize)));
}

/** A string of less than 16 bytes as a key: the tag of strings, then its bytes. */
// @ts-ignore: decorator
@inline
export function shortKey(at: usize, length: u32): v128 {
  // The tag is not stored and loaded again: a wide load of a byte just stored has to wait for the store.
  return i8x16.replace_lane(loadPadded(at - 1, length + 1), 0, 8);
}

/** The entry of the string in `[at, at + length)` as a key. */
// @ts-ignore: decorator
@inline
export function entryOfString(at: usize, length: u32): usize {
  if (length < 16) return entryOfShort(shortKey(at, length), length + 1);
  // A long key is read in place. The string tag temporarily replaces the byte before it.
  const before = load<u8>(at - 1);
  store<u8>(at - 1, 8);
  const entry = entryOfLong(at - 1, length + 1);
  store<u8>(at - 1, before);
  return entry;
}

/** A gathered key: its 16 bytes, length and hash. Once resolved, also its entry, and whether that is new. */
const gathered: usize = memory.data(2048, 64);
let touched: u32 = 0;

// @ts-ignore: decorator
@inline
export function gather(place: u32, key: v128, length: u32, hash: u32): void {
  const at = gathered + ((place as usize) << 5);
  v128.store(at, key);
  store<u32>(at, length, 16);
  store<u32>(at, hash, 20);
}

// @ts-ignore: decorator
@inline
export function resolvedEntry(place: u32): usize {
  return load<u32>(gathered + ((place as usize) << 5), 24) as usize;
}

// @ts-ignore: decorator
@inline
export function isResolvedFresh(place: u32): bool {
  return load<u32>(gathered + ((place as usize) << 5), 28) != 0;
}

/** Finds or makes the entries of the first `n` gathered keys, in their order. */
export function resolve(n: u32): void {
  const end = gathered + ((n as usize) << 5);
  touchEntries(end);
  for (let at = gathered; at < end; at += 32) {
    const key = v128.load(at);
    const length = load<u32>(at, 16);
    store<u32>(at, 0, 28);
    if (isKeyOf(load<u32>(at, 24), key, length)) continue;
    store<u32>(at, foundOrMade(key, length, load<u32>(at, 20)) as u32, 24);
    store<u32>(at, isFresh ? 1 : 0, 28);
  }
}

/** Adds one to the entries of the first `n` gathered keys, and creates missing ones. */
export function countGathered(n: u32): void {
  const end = gathered + ((n as usize) << 5);
  touchEntries(end);
  for (let at = gathered; at < end; at += 32) {
    const key = v128.load(at);
    const length = load<u32>(at, 16);
    let entry: usize = load<u32>(at, 24);
    if (!isKeyOf(entry, key, length)) entry = foundOrMade(key, length, load<u32>(at, 20));
    store<f64>(entry, load<f64>(entry, 24) + 1, 24);
  }
}

/** Prefetches the entry in each gathered key's first slot, and stores its address after the key. */
// @ts-ignore: decorator
@inline
function touchEntries(end: usize): void {
  const index = indexAt;
  const entries = entriesAt;
  const slotMask = mask;
  let touching: u32 = 0;
  for (let at = gathered; at < end; at += 32) {
    const slot = load<u32>(index + (((load<u32>(at, 20) & slotMask) as usize) << 2));
    store<u32>(at, (entries + (((slot & 0xffffff) as usize) << 5)) as u32, 24);
  }
  for (let at = gathered; at < end; at += 32) touching += load<u32>(load<u32>(at, 24));
  // Stored so that the compiler does not remove the loads.
  touched = touching;
}

const touchedEntries: usize = memory.data(256, 64);

/** Loads the slot, the entry and the key for each of `n` hashes of long keys into the cache. Within each pass, the cache misses overlap. */
export function touchLong(hashes: usize, n: u32): void {
  const end = (n as usize) << 2;
  for (let at: usize = 0; at < end; at += 4) {
    const slot = load<u32>(indexAt + (((load<u32>(hashes + at) & mask) as usize) << 2));
    store<u32>(touchedEntries + at, entryOfSlot(slot) as u32);
  }
  for (let at: usize = 0; at < end; at += 4) {
    const entry = load<u32>(touchedEntries + at) as usize;
    store<u32>(touchedEntries + at, select<u32>(load<u32>(entry, 8), 0, isLong(entry)));
  }
  let touching: u32 = 0;
  for (let at: usize = 0; at < end; at += 4) touching += load<u8>(load<u32>(touchedEntries + at), 8);
  touched = touching;
}

export function lastTouched(): u32 {
  return touched;
}
