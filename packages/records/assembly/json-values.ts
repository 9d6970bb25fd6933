/** Reads JSON values within one line as declared fields, or skips them. */
import { cellAt, fieldType, isOptional, putMissing, putNumber, typeBigint, typeBoolean, typeString } from "./columns";
import { readString, skipString, stringEnd } from "./json-strings";
import { numberRead, readNumber, readWhole, skipNumber, wholeRead } from "./numbers";

const quote: u32 = 34;
const depthMax: u32 = 32;

/** White space within a line: tabs, carriage returns and spaces. */
const blanks: u64 = (1 << 9) | (1 << 13) | ((1 as u64) << 32);

/**
 * Skips white space at `at`. Called only after a mismatch, because most lines have white space where the
 * previous ones had it.
 */
export function blankEnd(at: usize): usize {
  let p = at;
  while (load<u8>(p) <= 32 && (blanks >> (load<u8>(p) as u64)) & 1) p += 1;
  return p;
}

/** Where the value of the member at `at` begins, or 0. */
export function nameEnd(at: usize): usize {
  const name = blankEnd(at);
  if (load<u8>(name) != quote) return 0;
  const end = skipString(name + 1);
  if (end == 0) return 0;
  const colon = blankEnd(end);
  return load<u8>(colon) == 58 ? blankEnd(colon + 1) : 0;
}

export const wordTrue: u32 = 0x65757274;
export const wordFals: u32 = 0x736c6166;
export const wordNull: u32 = 0x6c6c756e;

/**
 * Reads the value at `at` into a declared field. Returns the address after it; 0 if it has another type or is
 * unusual.
 */
export function readValue(at: usize, field: u32, record: u32): usize {
  const byte = load<u8>(at);
  if (byte == quote) {
    if (fieldType(field) != typeString) return 0;
    const end = readString(at + 1);
    const cell = cellAt(field, record);
    store<u32>(cell, (at + 1) as u32);
    store<u32>(cell, (stringEnd - at - 1) as u32, 4);
    return end;
  }
  if (byte == 45 || byte - 48 < 10) {
    if (fieldType(field) == typeBigint) return readBigint(at, cellAt(field, record));
    const end = readNumber(at, true);
    return end != 0 && putNumber(field, record, numberRead) ? end : 0;
  }
  if (byte <= 32) {
    const first = blankEnd(at);
    return first == at ? 0 : readValue(first, field, record);
  }
  const word = load<u32>(at);
  if (word == wordNull) {
    if (!isOptional(field)) return 0;
    putMissing(field, record);
    return at + 4;
  }
  if (fieldType(field) != typeBoolean) return 0;
  if (word == wordTrue) {
    store<f64>(cellAt(field, record), 1);
    return at + 4;
  }
  if (word != wordFals || load<u8>(at, 4) != 101) return 0;
  store<f64>(cellAt(field, record), 0);
  return at + 5;
}

/** A whole number of JSON, without a fraction or an exponent. */
function readBigint(at: usize, cell: usize): usize {
  const end = skipNumber(at);
  if (end == 0 || readWhole(at) != end) return 0;
  store<i64>(cell, wholeRead);
  return end;
}

/** Validates the value at `at`, and returns the address after it; 0 if it is invalid or unusual. */
export function skipValue(at: usize, depth: u32): usize {
  const byte = load<u8>(at);
  if (byte == quote) return skipString(at + 1);
  if (byte == 45 || byte - 48 < 10) return skipNumber(at);
  if (byte == 123 || byte == 91) return depth < depthMax ? skipNested(at + 1, byte == 123, depth + 1) : 0;
  if (byte <= 32) {
    const first = blankEnd(at);
    return first == at ? 0 : skipValue(first, depth);
  }
  const word = load<u32>(at);
  if (word == wordNull || word == wordTrue) return at + 4;
  return word == wordFals && load<u8>(at, 4) == 101 ? at + 5 : 0;
}

function skipNested(at: usize, isObject: bool, depth: u32): usize {
  const close: u32 = isObject ? 125 : 93;
  let p = blankEnd(at);
  if (load<u8>(p) == close) return p + 1;
  while (true) {
    if (isObject) {
      p = nameEnd(p);
      if (p == 0) return 0;
    }
    p = skipValue(p, depth);
    if (p == 0) return 0;
    p = blankEnd(p);
    const byte = load<u8>(p);
    p += 1;
    if (byte == close) return p;
    if (byte != 44) return 0;
  }
}
