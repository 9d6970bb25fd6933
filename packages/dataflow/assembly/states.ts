/**
 * Combines neighbouring records of a merge that have the same key, if their values are aggregator states made
 * of numbers (`src/fold/number-accumulators.ts`). Any other record stays as it is, and in its place.
 */
import { numberRead, readNumber } from "./fold";
import { placeShift, sameKey, valueLengthOf, valueOf } from "./places";

/** The indices in `cellKinds`. The low part of a sum follows its high part. */
const kindCount: u32 = 0;
const kindHigh: u32 = 1;
const kindMin: u32 = 3;

const statesMark: u8 = 0x1f;
const valueUndefined: u8 = 0;
const valueDouble: u8 = 6;

/** Two arrays of `stateCellsMax` doubles. */
const cellsA: usize = memory.data(512, 64);
const cellsB: usize = memory.data(512, 64);

/**
 * Combines `count` places in place, and returns how many are left. `kinds` has a byte for each of the `width`
 * numbers of a state. The new values are written to `target`, and take `1 + 9 * width` bytes each.
 */
export function combineStates(places: usize, count: u32, kinds: usize, width: u32, target: usize): u32 {
  const placeBytes: usize = 1 << placeShift;
  const end = places + ((count as usize) << placeShift);
  let kept = places;
  let total = cellsA;
  let other = cellsB;
  for (let place = places; place < end; kept += placeBytes) {
    v128.store(kept, v128.load(place));
    place += placeBytes;
    if (!continuesKey(place, end) || !readCells(kept, total, width)) continue;
    const second = place;
    while (continuesKey(place, end) && readCells(place, other, width) && addEarlier(other, total, kinds, width)) {
      const spare = total;
      total = other;
      other = spare;
      place += placeBytes;
    }
    if (place == second) continue;
    store<u32>(kept, target as u32, 8);
    store<u32>(kept, 1 + 9 * width, 12);
    store<u8>(target++, statesMark);
    for (let cell: usize = 0; cell < width; cell++, target += 9) {
      store<u8>(target, valueDouble);
      store<f64>(target, load<f64>(total + (cell << 3)), 1);
    }
  }
  return ((kept - places) >> placeShift) as u32;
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

/** Merges the state `earlier` into `later`. Returns false, with `later` spoiled, if a sum would not be exact. */
function addEarlier(later: usize, earlier: usize, kinds: usize, width: u32): bool {
  for (let cell: usize = 0; cell < width; cell++) {
    const at = later + (cell << 3);
    const kind = load<u8>(kinds + cell) as u32;
    const old = load<f64>(earlier + (cell << 3));
    const value = load<f64>(at);
    if (kind == kindCount) store<f64>(at, old + value);
    else if (kind == kindHigh) {
      cell += 1;
      if (!addExactly(at, old) || !addExactly(at, load<f64>(earlier + (cell << 3)))) return false;
    } else if (old == old && !(kind == kindMin ? value < old : value > old)) store<f64>(at, old);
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
