/**
 * Merges neighbouring records of a merge that have the same key, if their values are aggregator states made
 * of numbers (`dataflow/aggregate/number-accumulators.ts`).
 */
import { numberRead, readNumber } from "./fold";
import { keyLengthOf, keyOf, placeShift, putPlace, sameKey, valueLengthOf, valueOf } from "./places";

/** The indices in `cellKinds`. The low part of a sum follows its high part. */
const kindCount: u32 = 0;
const kindHigh: u32 = 1;
const kindMin: u32 = 3;

export const statesMark: u8 = 0x1f;
const valueUndefined: u8 = 0;
const valueInt: u8 = 4;
const valueNegativeInt: u8 = 5;
const valueDouble: u8 = 6;
const valueSmallInt: u32 = 0x80;

/** Two arrays of `stateCellsMax` doubles. */
const cellsA: usize = memory.data(512, 64);
const cellsB: usize = memory.data(512, 64);

let placesTaken: u32 = 0;

/**
 * Writes one place per key to `merged`, with the bytes that JavaScript would give it, and returns their number.
 * Stops before a key that it cannot merge, and before the last key, which may continue in the next batch.
 * `kinds` has a byte for each of the `width` numbers of a state. The new values are written to `target`, and take
 * up to `1 + 9 * width` bytes each.
 */
export function mergeStates(places: usize, count: u32, kinds: usize, width: u32, target: usize, merged: usize): u32 {
  const placeBytes: usize = 1 << placeShift;
  const end = places + ((count as usize) << placeShift);
  let first = places;
  let keys: u32 = 0;
  for (; first < end; keys++) {
    for (let cell: usize = 0; cell < width; cell++)
      store<f64>(cellsA + (cell << 3), (load<u8>(kinds + cell) as u32) >= kindMin ? NaN : 0);
    let place = first;
    let isExact = true;
    do {
      isExact = readCells(place, cellsB, width) && addCells(cellsA, cellsB, kinds, width);
      place += placeBytes;
    } while (isExact && continuesKey(place, end));
    if (!isExact || place == end) break;
    const valueEnd = putCells(target, cellsA, width);
    putPlace(merged + ((keys as usize) << placeShift), keyOf(first), keyLengthOf(first), target, (valueEnd - target) as u32);
    target = valueEnd;
    first = place;
  }
  placesTaken = ((first - places) >> placeShift) as u32;
  return keys;
}

/** Returns how many places the last `mergeStates` has merged. */
export function mergedStates(): u32 {
  return placesTaken;
}

// @ts-ignore: decorator
@inline
function continuesKey(place: usize, end: usize): bool {
  return place < end && (load<u32>(place, 4) & sameKey) != 0;
}

/** Decodes a record's state. Returns false if it is not exactly `width` numbers. */
function readCells(place: usize, cells: usize, width: u32): bool {
  let at = valueOf(place);
  const end = at + valueLengthOf(place);
  if (load<u8>(at++) != statesMark) return false;
  for (let cell: usize = 0; cell < width; cell++) {
    const isEmpty = load<u8>(at) == valueUndefined;
    at = isEmpty ? at + 1 : readNumber(at);
    if (at == 0 || at > end) return false;
    store<f64>(cells + (cell << 3), isEmpty ? NaN : numberRead);
  }
  return at == end;
}

/** Encodes a state as `appendNumbers` of `src/codec/value-encoder.ts` does, and returns where it ends. */
function putCells(target: usize, cells: usize, width: u32): usize {
  let at = target;
  store<u8>(at++, statesMark);
  for (let cell: usize = 0; cell < width; cell++) {
    const value = load<f64>(cells + (cell << 3));
    if (value != value) store<u8>(at++, valueUndefined);
    else at = putNumber(at, value);
  }
  return at;
}

/** Whether a number is encoded as a 32-bit integer. The bits are compared, because -0 is not. */
// @ts-ignore: decorator
@inline
export function isInteger(value: f64): bool {
  return reinterpret<u64>(value as i32 as f64) == reinterpret<u64>(value);
}

/** Encodes a number other than `NaN` as a value, and returns where it ends. */
// @ts-ignore: decorator
@inline
export function putNumber(target: usize, value: f64): usize {
  let at = target;
  const whole = value as i32;
  if (!isInteger(value)) {
    store<u8>(at, valueDouble);
    store<f64>(at, value, 1);
    at += 9;
  } else if ((whole as u32) < 0x80) store<u8>(at++, whole | valueSmallInt);
  else {
    store<u8>(at++, whole < 0 ? valueNegativeInt : valueInt);
    let rest = whole < 0 ? ~whole : whole;
    for (; rest > 0x7f; rest >>= 7) store<u8>(at++, rest | 0x80);
    store<u8>(at++, rest);
  }
  return at;
}

/**
 * Merges the state `other` into `cells`. Of equal extremes, such as 0 and -0, the earlier one stays. Returns
 * false, with `cells` spoiled, if a sum would not be exact.
 */
function addCells(cells: usize, other: usize, kinds: usize, width: u32): bool {
  for (let cell: usize = 0; cell < width; cell++) {
    const at = cells + (cell << 3);
    const kind = load<u8>(kinds + cell) as u32;
    const given = load<f64>(other + (cell << 3));
    const own = load<f64>(at);
    if (kind == kindCount) store<f64>(at, given + own);
    else if (kind == kindHigh) {
      cell += 1;
      if (!addExactly(at, given) || !addExactly(at, load<f64>(other + (cell << 3)))) return false;
    } else if (own != own || (kind == kindMin ? given < own : given > own))
      store<f64>(at, given);
  }
  return true;
}

/** Adds to the two doubles at `at`, by Knuth's TwoSum. Returns false if that loses a bit or overflows. */
// @ts-ignore: decorator
@inline
function addExactly(at: usize, value: f64): bool {
  const high = load<f64>(at);
  const low = load<f64>(at, 8);
  const lost = roundingError(high, value);
  store<f64>(at, high + value);
  store<f64>(at, low + lost, 8);
  return lost == 0 || roundingError(low, lost) == 0;
}

// @ts-ignore: decorator
@inline
function roundingError(a: f64, b: f64): f64 {
  const sum = a + b;
  const added = sum - a;
  return a - (sum - added) + (b - added);
}
