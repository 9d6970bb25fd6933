/**
 * The columns that scanners fill, one per declared field, and the encoding of keys from them. A column has
 * eight bytes per record. A string is its address and length (address 0 if missing), a number is a double
 * (NaN if missing), a boolean is 0 or 1, and a bigint is an `i64` (the minimum if missing).
 */

export const typeString: u32 = 0;
export const typeInt32: u32 = 1;
export const typeNumber: u32 = 2;
export const typeBoolean: u32 = 3;
export const typeBigint: u32 = 4;

/** For each declared field: the address and length of its name, its type, whether it is optional, and its watch. */
export let fieldsAt: usize = 0;
export let fieldCount: u32 = 0;
let columnsAt: usize = 0;
let columnBytes: usize = 0;

export function useColumns(fields: usize, count: u32, columns: usize, recordsMax: u32): void {
  fieldsAt = fields;
  fieldCount = count;
  columnsAt = columns;
  columnBytes = (recordsMax as usize) << 3;
}

// @ts-ignore: decorator
@inline
export function cellAt(field: u32, record: u32): usize {
  return columnsAt + (field as usize) * columnBytes + ((record as usize) << 3);
}

// @ts-ignore: decorator
@inline
export function fieldType(field: u32): u32 {
  return load<u32>(fieldsAt + ((field as usize) << 4), 8);
}

// @ts-ignore: decorator
@inline
export function isOptional(field: u32): bool {
  return load<u8>(fieldsAt + ((field as usize) << 4), 12) != 0;
}

/** The cells of a delimited field that are left to the caller, although they fit its type. */
export const watchesCodes: u32 = 1;
export const watchesValues: u32 = 2;
/** In this field, the texts that mean a missing value in others are ordinary. */
export const keepsMarks: u32 = 3;

// @ts-ignore: decorator
@inline
export function watchOf(field: u32): u32 {
  return load<u8>(fieldsAt + ((field as usize) << 4), 13);
}

export function putMissing(field: u32, record: u32): void {
  const cell = cellAt(field, record);
  const type = fieldType(field);
  if (type == typeString) store<u64>(cell, 0);
  else if (type == typeBigint) store<i64>(cell, i64.MIN_VALUE);
  else store<f64>(cell, NaN);
}

/** Stores a number in a field's column. Returns false if it does not fit the field's type. */
// @ts-ignore: decorator
@inline
export function putNumber(field: u32, record: u32, value: f64): bool {
  const type = fieldType(field);
  if (type == typeInt32) {
    if (value < -2147483648 || value > 2147483647) return false;
    const whole = value as i32;
    if ((whole as f64) != value) return false;
    store<f64>(cellAt(field, record), whole as f64);
    return true;
  }
  if (type != typeNumber) return false;
  store<f64>(cellAt(field, record), value);
  return true;
}

/** The scratch space for encoding a key. Longer keys are left to the caller. */
export let keyAt: usize = 0;
let keyEnd: usize = 0;
let keyFields: usize = 0;
export let keyFieldCount: u32 = 0;
export let isTuple: bool = false;
export let valueField: i32 = -1;

/**
 * Selects the key's fields, whose numbers are at `fields`. `value` is the value's field, or -1 for the
 * constant 1.
 */
export function useKey(scratch: usize, scratchEnd: usize, fields: usize, count: u32, tuple: bool, value: i32): void {
  keyAt = scratch;
  keyEnd = scratchEnd;
  keyFields = fields;
  keyFieldCount = count;
  isTuple = tuple;
  valueField = value;
}

// @ts-ignore: decorator
@inline
export function keyField(index: u32): u32 {
  return load<u32>(keyFields + ((index as usize) << 2));
}

/** The first record of `[from, to)` that lacks a field of its key or its value; `to` when none does. */
export function firstIncomplete(from: u32, to: u32): u32 {
  let whole = valueField < 0 ? to : firstWithout(valueField as u32, from, to);
  for (let i: u32 = 0; i < keyFieldCount; i++) {
    whole = firstWithout(keyField(i), from, whole);
  }
  return whole;
}

/** The first record of `[from, to)` that lacks this field; `to` when none does. */
function firstWithout(field: u32, from: u32, to: u32): u32 {
  if (!isOptional(field)) return to;
  const isString = fieldType(field) == typeString;
  for (let record = from; record < to; record++) {
    const cell = cellAt(field, record);
    if (isString ? load<u32>(cell) == 0 : isNaN(load<f64>(cell))) return record;
  }
  return to;
}

/** Writes a record's key at `at`, and returns its end; 0 when it may not fit before `end`. */
// @ts-ignore: decorator
@inline
export function writeKeyAt(record: u32, at: usize, end: usize): usize {
  keyAt = at;
  keyEnd = end;
  return writeKey(record);
}

export function writeKey(record: u32): usize {
  let p = keyAt;
  if (isTuple) {
    store<u8>(p, 0x0a);
    p += 1;
  }
  for (let i: u32 = 0; i < keyFieldCount; i++) {
    const field = keyField(i);
    p = writePart(field, cellAt(field, record), p);
    if (p == 0) return 0;
  }
  if (isTuple) {
    store<u8>(p, 0);
    p += 1;
  }
  return p;
}

function writePart(field: u32, cell: usize, at: usize): usize {
  const type = fieldType(field);
  if (type == typeString) return writeString(load<u32>(cell) as usize, load<u32>(cell, 4), at);
  const value = load<f64>(cell);
  if (type == typeBoolean) {
    if (at + 16 > keyEnd) return 0;
    store<u8>(at, value == 0 ? 3 : 4);
    return at + 1;
  }
  return writeDouble(value, at);
}

function writeDouble(value: f64, at: usize): usize {
  if (at + 32 > keyEnd) return 0;
  store<u8>(at, 5);
  store<u64>(at, sortedBits(value), 1);
  return at + 9;
}

/**
 * Encodes a number as `key-encoder.ts` does: big-endian, with the sign bit flipped, or all bits if it is
 * negative.
 */
// @ts-ignore: decorator
@inline
export function sortedBits(value: f64): u64 {
  const bits = value == 0 ? 0 : reinterpret<u64>(value);
  return bswap<u64>(bits >> 63 != 0 ? ~bits : bits ^ (1 << 63));
}

/** In a tuple, zero bytes are escaped and a zero byte ends the string. */
function writeString(start: usize, length: u32, at: usize): usize {
  // Room for the worst case, and for writing sixteen bytes at a time.
  if (at + 2 * (length as usize) + 32 > keyEnd) return 0;
  store<u8>(at, 8);
  let p = at + 1;
  let zeros: i32 = 0;
  for (let i: u32 = 0; i < length; i += 16) {
    const bytes = v128.load(start + i);
    v128.store(p + i, bytes);
    let found = i8x16.bitmask(i8x16.eq(bytes, i8x16.splat(0)));
    if (length - i < 16) found &= (1 << (length - i)) - 1;
    zeros |= found;
  }
  if (!isTuple) return p + length;
  if (zeros != 0) {
    for (let i: u32 = 0; i < length; i++) {
      const byte = load<u8>(start + i);
      store<u8>(p, byte);
      p += 1;
      if (byte != 0) continue;
      store<u8>(p, 0xff);
      p += 1;
    }
  } else {
    p += length;
  }
  store<u8>(p, 0);
  return p + 1;
}
