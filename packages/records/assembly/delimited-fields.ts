/** The fast path for fields of delimited lines. Most are short, and about as long as in the previous line. */
import { feeds, nines, quotes, zeros } from "./bytes";
import {
  cellAt,
  fieldType,
  isOptional,
  keepsMarks,
  putMissing,
  putNumber,
  typeBigint,
  typeBoolean,
  typeInt32,
  typeNumber,
  typeString,
  watchesCodes,
  watchesValues,
  watchOf,
} from "./columns";
import { digitsBefore, numberRead, powersOfTen, readNumber, readWhole, wholeRead } from "./numbers";
import { stepTo, trustLength } from "./steps";

const quote: u32 = 34;

/**
 * The state of each field of a line, by byte offset:
 *
 *     0    the type of its column, or -1 where it is not wanted
 *     4    where its column begins
 *     8    how long it was, with its delimiter: eight bytes of `steps.ts`
 */
let knownAt: usize = 0;
let knownEnd: usize = 0;
const knownBytes: usize = 16;
/** Number of the column that each field goes to, or -1. */
let columnsOfFields: usize = 0;
/** The delimiter, sixteen times. */
const delimiters: usize = memory.data(16, 16);
/** Whether there may be quoted fields. */
let hasQuoted: bool = false;
/**
 * The byte that also ends the search for a closing quote, sixteen times: a line feed if fields cannot contain
 * one, otherwise the quote.
 */
const quotedEnds: usize = memory.data(16, 16);

/** The decimal separator. */
let decimalSign: u32 = 46;
/** A number with this many decimals is ambiguous, because its point may separate thousands. 0: none is. */
let openDecimals: u32 = 0;
/** With a decimal comma: a bit, counted modulo 32, for each column in which a point may still be a decimal one. */
let openColumns: u32 = 0;
/** The texts that mean a missing value: the length of each, followed by its bytes. */
let nullsAt: usize = 0;
let nullCount: u32 = 0;
/** The type of a string field that may hold one of those texts, or whose values are watched. */
const typeNullable: i32 = 8;
/** The digit 0 if a field watches for codes, and otherwise no digit. */
let codeStart: u32 = 0;

/** Sets the notation of cells. With a decimal comma, points may separate thousands. */
export function useCells(sign: u32, open: u32, columns: u32, nulls: usize, count: u32): void {
  decimalSign = sign;
  openDecimals = open;
  openColumns = columns;
  nullsAt = nulls;
  nullCount = count;
}

/**
 * Prepares a scan. `columns` maps field numbers to columns. `known` has room for 16 bytes of state per field.
 */
export function beginFields(
  known: usize,
  columns: usize,
  fields: u32,
  delimiter: u32,
  isCsv: bool,
  quotedEnd: u32,
): void {
  knownAt = known;
  knownEnd = known + (fields as usize) * knownBytes;
  columnsOfFields = columns;
  hasQuoted = isCsv;
  codeStart = 0;
  v128.store(delimiters, i8x16.splat(delimiter as i8));
  v128.store(quotedEnds, i8x16.splat(quotedEnd as i8));
  for (let each = known, at = columns; each < knownEnd; each += knownBytes, at += 4) {
    const column = load<i32>(at);
    const type = column < 0 ? -1 : (fieldType(column as u32) as i32);
    const watch: u32 = column < 0 ? 0 : watchOf(column as u32);
    if (watch == watchesCodes) codeStart = 48;
    const hasMarks = nullCount > 0 && watch != keepsMarks;
    store<i32>(each, type == typeString && (hasMarks || watch == watchesValues) ? typeNullable : type);
    store<u32>(each, column < 0 ? 0 : (cellAt(column as u32, 0) as u32), 4);
    trustLength(each + 8);
  }
}

/** How many fields were read, and whether they were all of the line. */
export let fieldsRead: u32 = 0;
export let hasLineEnded: bool = false;

/**
 * Reads fields of the line at `at` while the fast path applies. Returns the start of the next field or line.
 */
export function readUsual(at: usize, record: u32): usize {
  const end = knownEnd;
  const quote16 = v128.load(quotes);
  const quotedEnd16 = v128.load(quotedEnds);
  const delimiter16 = v128.load(delimiters);
  const zero16 = v128.load(zeros);
  const nine16 = v128.load(nines);
  const row = (record as usize) << 3;
  const feed16 = i8x16.splat(10);
  const mayBeQuoted = hasQuoted;
  let isLast = false;
  hasLineEnded = false;
  let p = at;
  let each = knownAt;
  while (each < end) {
    let start = p;
    let length: u32;
    let next: usize;
    if (load<u8>(p) == quote && mayBeQuoted) {
      start += 1;
      length = lengthBefore(start, quote16, quotedEnd16);
      next = start + length + 1;
      if (load<u8>(next - 1) != quote) break;
    } else {
      length = lengthBefore(start, delimiter16, feed16);
      next = start + length;
    }
    if (load<u8>(next) != load<u8>(delimiters)) {
      if (load<u8>(next) != 10) break;
      if (load<u8>(next - 1) == 13) break;
      isLast = true;
    }
    next += 1;
    const type = load<i32>(each);
    if (type >= 0) {
      const cell = (load<u32>(each, 4) as usize) + row;
      if (type == typeString && length != 0) {
        store<u32>(cell, start as u32);
        store<u32>(cell, length, 4);
      } else if (!readDecimal(start, length, type, cell, zero16, nine16)) {
        const field = ((each - knownAt) / knownBytes) as u32;
        if (!putCell(start, start + length, field, record)) break;
      }
    }
    p = stepTo(next, p, each + 8);
    each += knownBytes;
    if (isLast) {
      hasLineEnded = true;
      break;
    }
  }
  fieldsRead = ((each - knownAt) / knownBytes) as u32;
  return p;
}

/** The start of the first line that `readPlainLines` did not read. */
export let plainEnd: usize = 0;

/**
 * Reads lines that have exactly the known fields, all short and unquoted, into the records `[first, most)`.
 * Returns the number of the next record. It makes no calls, so its state stays in registers.
 */
export function readPlainLines(from: usize, to: usize, starts: usize, first: u32, most: u32): u32 {
  const known = knownAt;
  const last = knownEnd - knownBytes;
  const delimiter16 = v128.load(delimiters);
  const zero16 = v128.load(zeros);
  const nine16 = v128.load(nines);
  const feed16 = v128.load(feeds);
  let line = from;
  let p = from;
  let record = first;
  let each = known;
  while (true) {
    const length = lengthBefore(p, delimiter16, feed16);
    // Empty and long fields, blanks and quotes.
    if (length - 1 >= 31 || load<u8>(p) <= quote) break;
    const type = load<i32>(each);
    const cell = (load<u32>(each, 4) as usize) + ((record as usize) << 3);
    if (type == typeString) {
      store<u32>(cell, p as u32);
      store<u32>(cell, length, 4);
    } else if (type >= 0 && !readDecimal(p, length, type, cell, zero16, nine16)) break;
    p += length + 1;
    if (each != last) {
      if (load<u8>(p - 1) == 10) break;
      each += knownBytes;
      continue;
    }
    if (load<u8>(p - 1) != 10 || load<u8>(p - 2) == 13) break;
    store<u32>(starts + ((record as usize) << 2), line as u32);
    record += 1;
    line = p;
    each = known;
    if (p >= to || record >= most) break;
  }
  plainEnd = line;
  return record;
}

/** Returns the distance to the first occurrence of either byte, or 32 if it is further. */
// @ts-ignore: decorator
@inline
function lengthBefore(at: usize, one16: v128, other16: v128): u32 {
  const low = v128.load(at);
  const high = v128.load(at, 16);
  const lows = i8x16.bitmask(v128.or(i8x16.eq(low, one16), i8x16.eq(low, other16)));
  return ctz<u32>(lows | (i8x16.bitmask(v128.or(i8x16.eq(high, one16), i8x16.eq(high, other16))) << 16));
}

/**
 * Reads a number with an optional minus, up to eight digits, and up to six decimals. Returns false for any
 * other.
 */
// @ts-ignore: decorator
@inline
function readDecimal(start: usize, bytes: u32, type: i32, cell: usize, zero16: v128, nine16: v128): bool {
  if (type != typeInt32) {
    if (type != typeNumber) return false;
  }
  // Without a branch: signs cannot be predicted.
  const minus = (load<u8>(start) == 45) as u32;
  const sign = (minus as u64) << 63;
  const at = start + minus;
  const length = bytes - minus;
  const others = ~i8x16.bitmask(i8x16.le_u(i8x16.sub(v128.load(at), zero16), nine16));
  const whole = ctz<u32>(others);
  if (whole - 1 >= select<u32>(1, 8, (load<u8>(at) as u32) == codeStart)) return false;
  const digits = digitsBefore(at + whole, whole);
  if (whole == length) {
    const number = reinterpret<f64>(reinterpret<u64>(digits as f64) | sign);
    // An int32 has no negative zero.
    store<f64>(cell, type == typeInt32 ? number + 0.0 : number);
    return true;
  }
  const fraction = length - whole - 1;
  if (type == typeInt32) return false;
  if (load<u8>(at + whole) != decimalSign || fraction == openDecimals) return false;
  if (fraction - 1 >= 6) return false;
  if (ctz<u32>(others & (-2 << whole)) != length) return false;
  const scale = load<u32>(powersOfTen + ((fraction as usize) << 2)) as i64;
  const number = ((digits * scale + digitsBefore(at + length, fraction)) as f64) / (scale as f64);
  store<u64>(cell, reinterpret<u64>(number) | sign);
  return true;
}

/** Stores an unescaped field in its column. Returns false if it does not fit the column's type. */
export function putCell(start: usize, end: usize, field: u32, record: u32): bool {
  let column = load<i32>(columnsOfFields + ((field as usize) << 2));
  if (column < 0) return true;
  const type = fieldType(column as u32);
  const cell = cellAt(column as u32, record);
  const watch = watchOf(column as u32);
  if (watch == watchesValues && start != end) return false;
  if (isOptional(column as u32) && start == end) {
    putMissing(column as u32, record);
    return true;
  }
  if (type == typeString) {
    if (watch != keepsMarks && isNull(start, end)) return putNull(column as u32, record);
    store<u32>(cell, start as u32);
    store<u32>(cell, (end - start) as u32, 4);
    return true;
  }
  let first = start;
  let last = end;
  while (first < last && load<u8>(first) == 32) first += 1;
  while (last > first && load<u8>(last - 1) == 32) last -= 1;
  if (first == last && isOptional(column as u32)) {
    putMissing(column as u32, record);
    return true;
  }
  if (watch != keepsMarks && isNull(first, last)) return putNull(column as u32, record);
  if (watch == watchesCodes && mayBeCode(first, last)) return false;
  if (type != typeBoolean && decimalSign != 46) {
    last = writePlain(first, last, ((openColumns >> column) & 1) != 0);
    if (last == 0) return false;
    first = plain;
  } else if (openDecimals != 0 && last - first > 4 && load<u8>(last - 4) == 46) return false;
  if (type == typeBigint) {
    if (readWhole(first) != last) return false;
    store<i64>(cell, wholeRead);
    return true;
  }
  if (type != typeBoolean) {
    // Infinity is not a number that can be written in a cell.
    return readNumber(first, false) == last && isFinite(numberRead) && putNumber(column as u32, record, numberRead);
  }
  // Case-insensitive: this bit converts letters to lower case.
  const word = load<u32>(first) | 0x20202020;
  if (last - first == 1) {
    const letter = word & 0xff;
    store<f64>(cell, letter == 116 ? 1 : 0);
    return letter == 116 || letter == 102;
  }
  const isTrue = last - first == 4 && word == 0x65757274;
  if (!isTrue && (last - first != 5 || word != 0x736c6166 || (load<u8>(first, 4) | 32) != 101)) return false;
  store<f64>(cell, isTrue ? 1 : 0);
  return true;
}

/** Must match `codeShape` in `late-cells.ts`. */
function mayBeCode(first: usize, last: usize): bool {
  const sign = load<u8>(first);
  const digits = sign == 43 || sign == 45 ? first + 1 : first;
  let p = digits;
  while (p < last && (load<u8>(p) as u32) - 48 < 10) p += 1;
  if (p - digits > 1 && load<u8>(digits) == 48) return true;
  if (p == last) return sign == 43 && p - digits > 5;
  return (load<u8>(p) | 32) == 101 && (load<u8>(p, 1) as u32) - 48 < 10;
}

function isNull(start: usize, end: usize): bool {
  const length = (end - start) as u32;
  let p = nullsAt;
  for (let i: u32 = 0; i < nullCount; i++) {
    const bytes = load<u32>(p);
    p += 4;
    if (bytes == length && memory.compare(p, start, length) == 0) return true;
    p += bytes;
  }
  return false;
}

/** Returns false if the field is required. */
function putNull(column: u32, record: u32): bool {
  if (isOptional(column)) putMissing(column, record);
  return isOptional(column);
}

/**
 * Scratch space for a number in plain notation, with a decimal point and no thousands separators, followed by
 * some zeros.
 */
const plain: usize = memory.data(64, 8);
const plainMax: usize = 48;

/** Converts a number with a decimal comma to plain notation, and returns its end; 0 if it is not a number. */
function writePlain(first: usize, last: usize, isOpen: bool): usize {
  if (last - first > plainMax) return 0;
  let to = plain;
  let digits: u32 = 0;
  let hasGroups = false;
  let p = first;
  for (; p < last; p++) {
    const byte = load<u8>(p);
    if (byte == 44) break;
    if (byte == 46) {
      if (hasGroups ? digits != 3 : digits == 0 || digits > 3) return 0;
      if (!hasGroups && load<u8>(p - digits) == 48) return 0;
      hasGroups = true;
      digits = 0;
      continue;
    }
    if (byte - 48 < 10) digits += 1;
    else if (p != first || (byte != 45 && byte != 43)) {
      // An exponent has no thousands separators.
      if (hasGroups) return 0;
      digits = plainMax as u32;
    }
    store<u8>(to, byte);
    to += 1;
  }
  // Only a single point without a comma is ambiguous.
  if (hasGroups && (digits != 3 || (isOpen && p == last && last - first == to - plain + 1))) return 0;
  for (; p < last; p++) {
    const byte = load<u8>(p);
    if (byte == 46) return 0;
    store<u8>(to, byte == 44 ? 46 : byte);
    to += 1;
  }
  store<u64>(to, 0);
  return to;
}
