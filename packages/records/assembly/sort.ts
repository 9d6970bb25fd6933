/**
 * The kernel's version of `src/segment/sort-records.ts`, which explains the method: a stable sort of rows by
 * partition, then key bytes. Here the packed numbers are sorted by an LSD radix sort. Runs that are still to
 * be sorted form a linked list in the second array, each in its own range of it.
 */
import { commonLength, compareBytes } from "./bytes";
import { keyOf, placeShift, putPlace, valueLengthOf, valueOf } from "./places";
import { arenaAt, rowShift, rowsAt } from "./rows";

const prefixBytes: u32 = 5;
const indexBits: u64 = 24;
const indexMask: u32 = 0xffffff;
/** Runs this short are sorted by comparing. */
const comparedMax: u32 = 12;
/** Below this many numbers, their histograms cost more than comparing them. */
const insertedMax: u32 = 64;
const digits: u32 = 5;
/** How many keys are sampled to guess the common prefix. */
const samples: u32 = 256;
/** A record of this size, such as two whole numbers, fits in its row. */
const tinyBytesMax: u32 = 15;
const noRun: u32 = 0xffffffff;

/** Packed numbers, `first five key bytes << 24 | index`; a second array like it; counts of digits. */
let spaceAt: usize = 0;
let otherAt: usize = 0;
let histogramsAt: usize = 0;
/** Position of the run that comes next. */
let pending: u32 = noRun;
/**
 * Whether keys can differ only in their packed bytes, as integers do. Equal prefixes then need no refinement.
 */
let arePrefixesKeys = false;
let areRowsRecords = false;
/** Stored so that the compiler does not remove the loads. */
let touched: u32 = 0;

// @ts-ignore: decorator
@inline
function rowOf(index: u32): usize {
  return rowsAt + ((index as usize) << rowShift);
}

// @ts-ignore: decorator
@inline
function packedAt(position: u32): usize {
  return spaceAt + ((position as usize) << 3);
}

// @ts-ignore: decorator
@inline
function indexAt(position: u32): u32 {
  return load<u32>(packedAt(position)) & indexMask;
}

/** Five key bytes from `depth` on, zeros after the key's end, and the index. */
// @ts-ignore: decorator
@inline
function packedOf(index: u32, depth: u32): u64 {
  const row = rowOf(index);
  const left = (load<u32>(row, 4) as i32) - (depth as i32);
  if (left <= 0) return index as u64;
  let bytes = bswap<u64>(load<u64>(arenaAt + load<u32>(row) + depth));
  if (left < 5) bytes &= ~(u64.MAX_VALUE >> ((left as u64) << 3));
  return (bytes & 0xffffffffff000000) | (index as u64);
}

/**
 * Sorts `count` rows. `starts` has room for `2 * partitions + 1` words, and receives the start of each
 * partition and the end of the last. `space` and `other` have eight bytes per row, and `histograms` 5,120
 * bytes. Afterwards only `placesOf` can read the rows.
 */
export function sortRows(
  count: u32,
  partitions: u32,
  starts: usize,
  space: usize,
  other: usize,
  histograms: usize,
): void {
  spaceAt = space;
  otherAt = other;
  histogramsAt = histograms;
  pending = noRun;
  // A sample usually shows the common prefix. `deal` checks it for all keys.
  let shared = sharedPrefix(min<u32>(count, samples));
  if (!deal(count, partitions, starts, shared)) {
    shared = sharedPrefix(count);
    deal(count, partitions, starts, shared);
  }
  for (let p: u32 = 0; p < partitions; p++) {
    const at = starts + ((p as usize) << 2);
    sortPacked(load<u32>(at), load<u32>(at, 4), shared);
    while (pending != noRun) {
      const start = pending;
      const run = otherAt + ((start as usize) << 3);
      pending = load<u32>(run, 8);
      refine(start, load<u32>(run), load<u32>(run, 4));
    }
  }
  areRowsRecords = areAllTiny(count);
  if (areRowsRecords) moveIntoRows(count);
}

function areAllTiny(count: u32): bool {
  for (let row = rowsAt, end = rowOf(count); row < end; row += 1 << rowShift) {
    if (load<u32>(row, 4) + load<u32>(row, 8) > tinyBytesMax) return false;
  }
  return true;
}

/** Replaces each row by its record, with both lengths in the last byte. In key order, a record is then one cache miss instead of two. */
function moveIntoRows(count: u32): void {
  const arena = arenaAt;
  for (let row = rowsAt, end = rowOf(count); row < end; row += 1 << rowShift) {
    const lengths = (load<u32>(row, 4) << 4) | load<u32>(row, 8);
    v128.store(row, v128.load(arena + load<u32>(row)));
    store<u8>(row, lengths, tinyBytesMax);
  }
}

/** How many leading bytes the first `count` keys share. */
function sharedPrefix(count: u32): u32 {
  if (count == 0) return 0;
  const first = arenaAt + load<u32>(rowsAt);
  let shared = load<u32>(rowsAt, 4);
  for (let i: u32 = 1; i < count && shared > 0; i++) {
    const row = rowOf(i);
    shared = commonLength(first, arenaAt + load<u32>(row), min<u32>(shared, load<u32>(row, 4)));
  }
  return shared;
}

/** Counting sort by partition, packing each row as it goes; false when keys do not share their first `depth` bytes. */
function deal(count: u32, partitions: u32, starts: usize, depth: u32): bool {
  const cursors = starts + ((partitions as usize) << 2) + 4;
  memory.fill(starts, 0, ((partitions as usize) << 2) + 4);
  for (let i: u32 = 0; i < count; i++) {
    const at = starts + ((load<u32>(rowOf(i), 12) as usize) << 2);
    store<u32>(at, load<u32>(at, 4) + 1, 4);
  }
  for (let p: u32 = 0; p < partitions; p++) {
    const at = starts + ((p as usize) << 2);
    store<u32>(cursors + ((p as usize) << 2), load<u32>(at));
    store<u32>(at, load<u32>(at) + load<u32>(at, 4), 4);
  }
  if (count == 0) return true;
  const first = arenaAt + load<u32>(rowsAt);
  const first16 = v128.load(first);
  const firstLength = load<u32>(rowsAt, 4);
  const head = min<u32>(depth, 16);
  let differing: u32 = 0;
  let otherLengths: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const row = rowOf(i);
    const key = arenaAt + load<u32>(row);
    differing |= i8x16.bitmask(i8x16.ne(first16, v128.load(key)));
    otherLengths |= load<u32>(row, 4) ^ firstLength;
    if (load<u32>(row, 4) < depth || ctz<u32>(differing) < head) return false;
    if (depth > 16 && commonLength(first, key, depth) < depth) return false;
    const at = cursors + ((load<u32>(row, 12) as usize) << 2);
    const position = load<u32>(at);
    store<u32>(at, position + 1);
    store<u64>(packedAt(position), packedOf(i, depth));
  }
  arePrefixesKeys =
    otherLengths == 0 && firstLength <= 16 && (differing & ((1 << firstLength) - 1)) >> (depth + prefixBytes) == 0;
  return true;
}

/** Sorts positions `[start, end)`, packed from `depth` on, and lists the runs of equal bytes. */
function sortPacked(start: u32, end: u32, depth: u32): void {
  if (end - start < 2) return;
  sortNumbers(start, end);
  if (arePrefixesKeys) return;
  let runStart = start;
  let before = load<u64>(packedAt(start)) >> indexBits;
  for (let i = start + 1; i < end; i++) {
    const prefix = load<u64>(packedAt(i)) >> indexBits;
    if (prefix == before) continue;
    before = prefix;
    if (i - runStart > 1) list(runStart, i, depth + prefixBytes);
    runStart = i;
  }
  if (end - runStart > 1) list(runStart, end, depth + prefixBytes);
}

/** A run is two records at least, whose share of the second array holds these three words. */
function list(start: u32, end: u32, depth: u32): void {
  const run = otherAt + ((start as usize) << 3);
  store<u32>(run, end);
  store<u32>(run, depth, 4);
  store<u32>(run, pending, 8);
  pending = start;
}

/** Sorts the packed numbers at `[start, end)`, whose indexes ascend already. */
function sortNumbers(start: u32, end: u32): void {
  if (end - start <= insertedMax) {
    insertNumbers(packedAt(start), packedAt(end));
    return;
  }
  countDigits(start, end);
  let from = packedAt(start);
  let to = otherAt + ((start as usize) << 3);
  const bytes = ((end - start) as usize) << 3;
  for (let digit: u32 = 0; digit < digits; digit++) {
    const counts = histogramsAt + ((digit as usize) << 10);
    const shift = indexBits + ((digit as u64) << 3);
    // Nothing moves when all have the same digit.
    const any = ((load<u64>(from) >> shift) as u32) & 0xff;
    if (load<u32>(counts + ((any as usize) << 2)) == end - start) continue;
    moveByDigit(from, from + bytes, to, counts, shift);
    const swapped = from;
    from = to;
    to = swapped;
  }
  if (from != packedAt(start)) memory.copy(packedAt(start), from, bytes);
}

function insertNumbers(start: usize, end: usize): void {
  for (let i = start + 8; i < end; i += 8) {
    const number = load<u64>(i);
    let at = i;
    while (at > start && load<u64>(at - 8) > number) {
      store<u64>(at, load<u64>(at - 8));
      at -= 8;
    }
    store<u64>(at, number);
  }
}

function countDigits(start: u32, end: u32): void {
  memory.fill(histogramsAt, 0, (digits as usize) << 10);
  for (let at = packedAt(start); at < packedAt(end); at += 8) {
    const number = load<u64>(at);
    count(histogramsAt, (number >> 24) as u32);
    count(histogramsAt + 1024, (number >> 32) as u32);
    count(histogramsAt + 2048, (number >> 40) as u32);
    count(histogramsAt + 3072, (number >> 48) as u32);
    count(histogramsAt + 4096, (number >> 56) as u32);
  }
}

// @ts-ignore: decorator
@inline
function count(counts: usize, digit: u32): void {
  const at = counts + (((digit & 0xff) as usize) << 2);
  store<u32>(at, load<u32>(at) + 1);
}

function moveByDigit(from: usize, end: usize, to: usize, counts: usize, shift: u64): void {
  let sum: u32 = 0;
  for (let at = counts; at < counts + 1024; at += 4) {
    const own = load<u32>(at);
    store<u32>(at, sum);
    sum += own;
  }
  for (let at = from; at < end; at += 8) {
    const number = load<u64>(at);
    const cursor = counts + ((((number >> shift) as u32) & 0xff) << 2);
    const position = load<u32>(cursor);
    store<u32>(cursor, position + 1);
    store<u64>(to + ((position as usize) << 3), number);
  }
}

/** Sorts a run of records, in order of their indexes, whose keys agree before `depth`, counting ended keys as zeros. */
function refine(start: u32, end: u32, depth: u32): void {
  if (end - start <= comparedMax) {
    compareAll(start, end, depth - prefixBytes);
    return;
  }
  const from = putEndedFirst(start, end, depth);
  if (end - from < 2) return;
  const shared = sharedFrom(from, end, depth);
  if (shared < 0) return;
  for (let i = from; i < end; i++) store<u64>(packedAt(i), packedOf(indexAt(i), shared as u32));
  sortPacked(from, end, shared as u32);
}

/** Keys that end before `depth` are prefixes of all others in the run. They come first, shortest first. */
function putEndedFirst(start: u32, end: u32, depth: u32): u32 {
  const first = load<u32>(rowOf(indexAt(start)), 4);
  let ended: u32 = 0;
  let areSameLength = true;
  for (let i = start; i < end; i++) {
    const length = load<u32>(rowOf(indexAt(i)), 4);
    if (length <= depth) ended += 1;
    if (length != first) areSameLength = false;
  }
  if (ended == 0) return start;
  if (ended == end - start && areSameLength) return end;
  splitEnded(start, end, depth);
  sortNumbers(start, start + ended);
  return start + ended;
}

/**
 * Puts ended keys first, packed by their length, and then the others. Both keep the order of their indexes.
 */
function splitEnded(start: u32, end: u32, depth: u32): void {
  let ended = packedAt(start);
  const others = otherAt + ((start as usize) << 3);
  let other = others;
  for (let i = start; i < end; i++) {
    const index = indexAt(i);
    const length = load<u32>(rowOf(index), 4);
    if (length <= depth) {
      store<u64>(ended, ((length as u64) << indexBits) | (index as u64));
      ended += 8;
    } else {
      store<u64>(other, index as u64);
      other += 8;
    }
  }
  memory.copy(ended, others, other - others);
}

/** Returns the position of the first difference among the run's keys; -1 if they are all equal. */
function sharedFrom(start: u32, end: u32, depth: u32): i32 {
  const head = rowOf(indexAt(start));
  const headLength = load<u32>(head, 4);
  const headAt = arenaAt + load<u32>(head) + depth;
  let shared = headLength;
  let areSameLength = true;
  for (let i = start + 1; i < end; i++) {
    const row = rowOf(indexAt(i));
    const length = load<u32>(row, 4);
    if (length != headLength) areSameLength = false;
    const most = min<u32>(length, shared) - depth;
    shared = depth + commonLength(headAt, arenaAt + load<u32>(row) + depth, most);
    if (shared == depth) return depth as i32;
  }
  return areSameLength && shared == headLength ? -1 : (shared as i32);
}

function compareAll(start: u32, end: u32, depth: u32): void {
  for (let i = start + 1; i < end; i++) {
    const index = indexAt(i);
    let at = i;
    while (at > start && compareRows(indexAt(at - 1), index, depth) > 0) {
      store<u64>(packedAt(at), load<u64>(packedAt(at - 1)));
      at -= 1;
    }
    store<u64>(packedAt(at), index as u64);
  }
}

/** Compares from `depth` on, where both keys have been found to agree. */
function compareRows(a: u32, b: u32, depth: u32): i32 {
  const rowA = rowOf(a);
  const rowB = rowOf(b);
  const skippedA = min<u32>(depth, load<u32>(rowA, 4));
  const skippedB = min<u32>(depth, load<u32>(rowB, 4));
  return compareBytes(
    arenaAt + load<u32>(rowA) + skippedA,
    load<u32>(rowA, 4) - skippedA,
    arenaAt + load<u32>(rowB) + skippedB,
    load<u32>(rowB, 4) - skippedB,
  );
}

/**
 * Writes the places of the sorted rows at positions `[from, from + count)`, and prefetches their records. In
 * key order each record costs several cache misses, and this lets the CPU wait for many at once. The rows
 * miss the cache too, so they have their own loop.
 */
export function placesOf(from: u32, count: u32, places: usize): void {
  if (areRowsRecords) {
    placesInRows(from, count, places);
    return;
  }
  let sum: u32 = 0;
  // The shorter a loop, the more of its misses overlap.
  const rows = rowsAt;
  for (let at = packedAt(from), end = packedAt(from + count); at < end; at += 8) {
    sum += load<u32>(rows + (((load<u32>(at) & indexMask) as usize) << rowShift));
  }
  const arena = arenaAt;
  for (let at = packedAt(from), end = packedAt(from + count); at < end; at += 8) {
    sum += load<u8>(arena + load<u32>(rows + (((load<u32>(at) & indexMask) as usize) << rowShift)));
  }
  for (let i: u32 = 0; i < count; i++) {
    const row = rowOf(indexAt(from + i));
    const key = arenaAt + load<u32>(row);
    const keyLength = load<u32>(row, 4);
    putPlace(places + ((i as usize) << placeShift), key, keyLength, key + keyLength, load<u32>(row, 8));
  }
  for (let i: u32 = 0; i < count; i++) {
    const place = places + ((i as usize) << placeShift);
    const key = keyOf(place);
    const end = valueOf(place) + valueLengthOf(place);
    sum += (load<u8>(min<usize>(key + 64, end)) as u32) + (load<u8>(end) as u32);
  }
  touched = sum;
}

function placesInRows(from: u32, count: u32, places: usize): void {
  let sum: u32 = 0;
  const rows = rowsAt;
  for (let at = packedAt(from), end = packedAt(from + count); at < end; at += 8) {
    // Values are copied sixteen bytes at a time, so the next row is read too.
    sum += load<u32>(rows + (((load<u32>(at) & indexMask) as usize) << rowShift), tinyBytesMax);
  }
  touched = sum;
  for (let i: u32 = 0; i < count; i++) {
    const row = rowOf(indexAt(from + i));
    const lengths = load<u8>(row, tinyBytesMax) as u32;
    putPlace(places + ((i as usize) << placeShift), row, lengths >> 4, row + (lengths >> 4), lengths & 15);
  }
}
