/** Pairs of declared fields, appended to the rows of a buffer. Values are written as `src/codec/value-encoder.ts` does. */
import {
  cellAt,
  fieldType,
  firstIncomplete,
  isTuple,
  keyField,
  sortedBits,
  typeBoolean,
  typeInt32,
  typeNumber,
  typeString,
  valueField,
  writeKeyAt,
} from "./columns";
import { arenaAt, rowShift, rowsAt } from "./rows";

/** Texts of up to so many characters are written the short way. */
const shortTextMax: u32 = 24;

let usedEnd: u32 = 0;
let needsFallback: bool = false;

/**
 * Appends the key and value of records `[from, to)`, as `useKey` says: as rows from `index` on, and to the arena from `used` to
 * `most`. Returns the first record that it did not take.
 */
export function appendColumns(from: u32, to: u32, index: u32, used: u32, most: u32): u32 {
  const whole = firstIncomplete(from, to);
  const end = arenaAt + most;
  let at = arenaAt + used;
  let row = rowsAt + ((index as usize) << rowShift);
  let record = from;
  needsFallback = false;
  const isNumberKey = !isTuple && (fieldType(keyField(0)) == typeInt32 || fieldType(keyField(0)) == typeNumber);
  const keys = isNumberKey ? cellAt(keyField(0), 0) : 0;
  for (; record < whole; record++) {
    const valueAt = isNumberKey ? writeNumberKey(keys + ((record as usize) << 3), at, end) : writeKeyAt(record, at, end);
    const next = valueAt == 0 ? 0 : writeValue(record, valueAt, end);
    if (next == 0) break;
    store<u32>(row, (at - arenaAt) as u32);
    store<u32>(row, (valueAt - at) as u32, 4);
    store<u32>(row, (next - valueAt) as u32, 8);
    store<u32>(row, 0, 12);
    row += 1 << rowShift;
    at = next;
  }
  usedEnd = (at - arenaAt) as u32;
  if (record == whole && whole < to) needsFallback = true;
  return record;
}

/** As `writeKeyAt`, without its calls. */
// @ts-ignore: decorator
@inline
function writeNumberKey(cell: usize, at: usize, end: usize): usize {
  if (at + 32 > end) return 0;
  store<u8>(at, 5);
  store<u64>(at, sortedBits(load<f64>(cell)), 1);
  return at + 9;
}

/** Where the used part of the arena ends. */
export function pairsEnd(): u32 {
  return usedEnd;
}

/** Whether `appendColumns` stopped before a record that it cannot write; else there was no room. */
export function pairsNeedFallback(): bool {
  return needsFallback;
}

/** Returns the end of the value; 0 when it may not fit, or is a text with letters outside ASCII. */
// @ts-ignore: decorator
@inline
function writeValue(record: u32, at: usize, end: usize): usize {
  if (valueField < 0) return at + 16 > end ? 0 : writeWhole(1, at);
  const field = valueField as u32;
  const cell = cellAt(field, record);
  const type = fieldType(field);
  if (type == typeString) return writeText(load<u32>(cell) as usize, load<u32>(cell, 4), at, end);
  if (at + 16 > end) return 0;
  const value = load<f64>(cell);
  if (type == typeBoolean) {
    store<u8>(at, value == 0 ? 2 : 3);
    return at + 1;
  }
  if (value >= -2147483648 && value <= 2147483647) {
    const whole = value as i32;
    const isMinusZero = whole == 0 && reinterpret<u64>(value) != 0;
    if ((whole as f64) == value && !isMinusZero) return writeWhole(whole, at);
  }
  store<u8>(at, 6);
  store<f64>(at, value, 1);
  return at + 9;
}

// @ts-ignore: decorator
@inline
function writeWhole(value: i32, at: usize): usize {
  if (value >= 0 && value < 128) {
    store<u8>(at, 0x80 | value);
    return at + 1;
  }
  store<u8>(at, value < 0 ? 5 : 4);
  let rest = (value < 0 ? ~value : value) as u32;
  let p = at + 1;
  for (; rest > 0x7f; rest >>= 7, p++) store<u8>(p, (rest & 0x7f) | 0x80);
  store<u8>(p, rest);
  return p + 1;
}

function writeText(start: usize, length: u32, at: usize, end: usize): usize {
  // Sixteen bytes are written at a time.
  if (at + (length as usize) + 32 > end) return 0;
  const text = at + (length > shortTextMax ? 5 : 1);
  let others: i32 = 0;
  for (let i: u32 = 0; i < length; i += 16) {
    const bytes = v128.load(start + i);
    v128.store(text + i, bytes);
    let found = i8x16.bitmask(bytes);
    if (length - i < 16) found &= (1 << (length - i)) - 1;
    others |= found;
  }
  if (others != 0) {
    needsFallback = true;
    return 0;
  }
  if (length > shortTextMax) {
    store<u8>(at, 9);
    store<u32>(at, length, 1);
  } else {
    store<u8>(at, 0x20 + length);
  }
  return text + length;
}
