/** Aggregates scanned records in the combiner's table. */
import { cellAt, firstIncomplete, keyAt, valueField, writeKey } from "./columns";
import { guessBytes, guessEntries, guesses, remember, useMemo } from "./key-memo";
import { addTo } from "./sums";
import { batchMax, countMore, entryOfLong, entryOfShort, extend, isFresh, isStopped, loadPadded, numberOf } from "./table";

const foldSum: u32 = 0;
const foldMin: u32 = 1;
const foldMean: u32 = 4;
const foldAll: u32 = 5;
let foldKind: u32 = 0;

/** `fold`: 0 sum, 1 min, 2 max, 4 mean, 5 all of them. The memo has a power of two slots. */
export function useFold(fold: u32, memo: usize, memoSlots: u32): void {
  foldKind = fold;
  useMemo(memo, memoSlots);
}

/** The value of records that are counted. */
const one: usize = memory.data<f64>([1], 8);

/** Folds records `[from, to)` into the table and returns the first that was not: it has no room, too long a key, or lacks a field. */
export function foldColumns(from: u32, to: u32): u32 {
  const whole = firstIncomplete(from, to);
  const fold = foldKind;
  const stride: usize = valueField < 0 ? 0 : 8;
  let cell = valueField < 0 ? one : cellAt(valueField as u32, from);
  for (let record = from; record < whole; ) {
    if (isStopped()) return record;
    const end = min<u32>(whole, record + batchMax);
    guessEntries(record, end);
    for (let guess = guesses; record < end; guess += guessBytes, cell += stride, record++) {
      let entry = load<u32>(guess) as usize;
      if (entry == 0) {
        entry = entryOfRecord(record, load<u32>(guess, 4));
        if (entry == 0) return record;
        if (isFresh && fold != foldSum && fold < foldMean) store<f64>(entry, NaN, 24);
      }
      const value = load<f64>(cell);
      if (fold == foldSum || fold >= foldMean) {
        addTo(entry, value);
        if (fold >= foldMean) countMore(entry, 1);
        if (fold == foldAll) extend(entry, value);
        continue;
      }
      const old = load<f64>(entry, 24);
      if (old != old || (fold == foldMin ? value < old : value > old)) store<f64>(entry, value, 24);
    }
  }
  return whole;
}

/** Returns the entry of a record's key, which is made if there was none; 0 when there is no room for it. */
function entryOfRecord(record: u32, hash: u32): usize {
  const end = writeKey(record);
  if (end == 0) return 0;
  const length = (end - keyAt) as u32;
  const entry = length <= 16 ? entryOfShort(loadPadded(keyAt, length), length) : entryOfLong(keyAt, length);
  if (entry != 0) remember(hash, numberOf(entry) + 1);
  return entry;
}
