/**
 * Reads the members of a JSON object. Most lines have the same members in the same order, so each is
 * predicted from the previous line. One comparison checks the bytes from the comma to the value. Only if it
 * fails is the name parsed and looked up.
 */
import { backslashes, controls, nines, quotes, zeros } from "./bytes";
import { cellAt, fieldCount, fieldsAt, fieldType, typeBoolean, typeInt32, typeNumber, typeString } from "./columns";
import { readString, stringEnd } from "./json-strings";
import { blankEnd, nameEnd, readValue, skipValue, wordFals, wordNull, wordTrue } from "./json-values";
import { digitsBefore, powersOfTen } from "./numbers";
import { stepTo, trustLength } from "./steps";
import { loadPadded } from "./table";

const quote: u32 = 34;

/**
 * The number of predicted members, followed at offset 16 by the members. Each has, by byte offset:
 *
 *     0    its bytes, from behind the member before to its value, zero-padded
 *     32   which bits of the first sixteen count
 *     48   how many bytes they are
 *     52   the type of its field, or -1 where it is none
 *     56   where the column of its field begins
 *     60   how long the whole member was: eight bytes of `steps.ts`
 *     68   the number of its field, or -1
 *     72   the bit of its field
 */
let layoutAt: usize = 0;
const memberBytes: usize = 80;
const memberTextMax: u32 = 32;
let membersMax: u32 = 0;
/** Whether a line with an undeclared member is left to the caller. */
let stopsAtOthers: bool = false;

/** Sets the memory for the prediction: 16 bytes, initially zero, followed by `most` members of 80 bytes. */
export function useJson(layout: usize, most: u32, stops: bool): void {
  stopsAtOthers = stops;
  layoutAt = layout;
  membersMax = most;
}

/** The state of the current object: the next predicted member, the fields seen, and whether it has ended. */
let member: usize = 0;
export let seenFields: u64 = 0;
export let hasEnded: bool = false;

export function beginObject(): void {
  member = layoutAt + 16;
  seenFields = 0;
  hasEnded = false;
}

// @ts-ignore: decorator
@inline
function expectedEnd(): usize {
  return layoutAt + 16 + (load<u32>(layoutAt) as usize) * memberBytes;
}

/** Prepares a scan: the length of each member is predicted again. */
export function beginLines(): void {
  const end = expectedEnd();
  for (let each = layoutAt + 16; each < end; each += memberBytes) trustLength(each + 60);
}

// @ts-ignore: decorator
@inline
function isExpected(each: usize, at: usize, length: u32): bool {
  if (v128.any_true(v128.and(v128.xor(v128.load(each), v128.load(at)), v128.load(each, 32)))) return false;
  if (length <= 16) return true;
  return !v128.any_true(v128.xor(v128.load(each, 16), loadPadded(at + 16, length - 16)));
}

/**
 * Reads members from `at` on, while they match the prediction and their values can be read. Returns the start
 * of the next one. Most values need no call, so its state stays in registers.
 */
export function readExpected(at: usize, record: u32): usize {
  const end = expectedEnd();
  const quote16 = v128.load(quotes);
  const backslash16 = v128.load(backslashes);
  const control16 = v128.load(controls);
  const zero16 = v128.load(zeros);
  const nine16 = v128.load(nines);
  const row = (record as usize) << 3;
  let p = at;
  let each = member;
  let seen = seenFields;
  while (each < end) {
    const length = load<u32>(each, 48);
    if (!isExpected(each, p, length)) break;
    const value = p + length;
    const byte = load<u8>(value);
    let next: usize;
    if (byte == quote) next = readText(each, value + 1, row, quote16, backslash16, control16);
    else if (byte <= 57) next = readDecimal(each, value, row, zero16, nine16);
    else next = readWord(each, value, row);
    if (next == 0) {
      next = readAny(each, value, record);
      if (next == 0) break;
    }
    seen |= load<u64>(each, 72);
    p = stepTo(next, p, each + 60);
    each += memberBytes;
  }
  member = each;
  seenFields = seen;
  return p;
}

/** Reads a value that is longer than most, or of another kind. */
function readAny(each: usize, value: usize, record: u32): usize {
  const field = load<i32>(each, 68);
  return field < 0 ? skipValue(value, 0) : readValue(value, field as u32, record);
}

/**
 * Reads a string of up to 32 bytes without escapes into the member's column, if it has one. Returns the
 * address after it; 0 for any other value.
 */
// @ts-ignore: decorator
@inline
function readText(each: usize, at: usize, row: usize, quote16: v128, backslash16: v128, control16: v128): usize {
  const low = v128.load(at);
  const high = v128.load(at, 16);
  const lows = i8x16.bitmask(
    v128.or(v128.or(i8x16.eq(low, quote16), i8x16.eq(low, backslash16)), i8x16.le_u(low, control16)),
  );
  const highs = i8x16.bitmask(
    v128.or(v128.or(i8x16.eq(high, quote16), i8x16.eq(high, backslash16)), i8x16.le_u(high, control16)),
  );
  // 32 if none was found. The quote may then be the next byte.
  const length = ctz<u32>(lows | (highs << 16));
  if (load<u8>(at + length) != quote) return 0;
  const type = load<i32>(each, 52);
  if (type >= 0) {
    if (type != typeString) return 0;
    const cell = (load<u32>(each, 56) as usize) + row;
    store<u32>(cell, at as u32);
    store<u32>(cell, length, 4);
  }
  return at + length + 1;
}

/**
 * Like `readText`, for a number of up to eight digits and six decimals. Both parts are exact, so it is
 * rounded only once.
 */
// @ts-ignore: decorator
@inline
function readDecimal(each: usize, at: usize, row: usize, zero16: v128, nine16: v128): usize {
  let first = at;
  let others = ~i8x16.bitmask(i8x16.le_u(i8x16.sub(v128.load(first), zero16), nine16));
  const isNegative = load<u8>(first) == 45;
  if (isNegative) {
    first += 1;
    others = ~i8x16.bitmask(i8x16.le_u(i8x16.sub(v128.load(first), zero16), nine16));
  }
  const whole = ctz<u32>(others);
  if (whole - 1 >= 8) return 0;
  if (whole > 1) {
    if (load<u8>(first) == 48) return 0;
  }
  let end = first + whole;
  let fraction: u32 = 0;
  if (load<u8>(end) == 46) {
    fraction = ctz<u32>(others & (-2 << whole)) - whole - 1;
    if (fraction - 1 >= 6) return 0;
    end += 1 + fraction;
  }
  if ((load<u8>(end) | 32) == 101) return 0;
  const type = load<i32>(each, 52);
  if (type < 0) return end;
  if (type == typeString) return 0;
  // Booleans and bigints come after the numbers.
  if (type > (typeNumber as i32)) return 0;
  let digits = digitsBefore(first + whole, whole);
  const cell = (load<u32>(each, 56) as usize) + row;
  if (fraction == 0) {
    // Zero has a sign only as a double.
    if (isNegative) {
      if (digits == 0) return 0;
      digits = -digits;
    }
    store<f64>(cell, digits as f64);
    return end;
  }
  if (type == typeInt32) return 0;
  const scale = load<u32>(powersOfTen + ((fraction as usize) << 2)) as i64;
  const value = ((digits * scale + digitsBefore(end, fraction)) as f64) / (scale as f64);
  store<f64>(cell, isNegative ? -value : value);
  return end;
}

/** Like `readText`, for `true` and `false`, and for `null` in an undeclared member. */
// @ts-ignore: decorator
@inline
function readWord(each: usize, at: usize, row: usize): usize {
  const word = load<u32>(at);
  const type = load<i32>(each, 52);
  const isTrue = word == wordTrue;
  if (!isTrue) {
    if (word == wordNull) return type < 0 ? at + 4 : 0;
    if (word != wordFals) return 0;
    if (load<u8>(at, 4) != 101) return 0;
  }
  if (type >= 0) {
    if (type != typeBoolean) return 0;
    store<f64>((load<u32>(each, 56) as usize) + row, isTrue ? 1 : 0);
  }
  return isTrue ? at + 4 : at + 5;
}

/** How many consecutive predicted members an object may lack before the next one is treated as new. */
const lackedMost: usize = 8;

/**
 * Reads a member that was not predicted, starting after the previous one. Returns where to continue: after
 * it, before it if it is now predicted, or at the end of the object. Returns 0 on failure.
 */
export function readMember(at: usize, isFirst: bool, record: u32): usize {
  const start = blankEnd(at);
  const byte: u32 = load<u8>(start);
  if (byte == 125 && !isFirst) {
    hasEnded = true;
    return start;
  }
  if (byte != (isFirst ? 123 : 44)) return 0;
  const end = min<usize>(expectedEnd(), member + (lackedMost + 1) * memberBytes);
  for (let each = member; each < end; each += memberBytes) {
    if (!isExpected(each, at, load<u32>(each, 48))) continue;
    // Its name matched the prediction, so its value is unreadable.
    if (each == member) return 0;
    member = each;
    return at;
  }
  const value = nameEnd(start + 1);
  if (value == 0) {
    const next = blankEnd(start + 1);
    hasEnded = isFirst && load<u8>(next) == 125;
    return hasEnded ? next : 0;
  }
  const field = learn(at, (value - at) as u32, start + 1);
  if (field == unreadable) return 0;
  if (field < 0) return skipValue(value, 0);
  seenFields |= (1 as u64) << (field as u64);
  return readValue(value, field as u32, record);
}

/** Replaces a field number if the name has a lone surrogate, because it might be a declared name. */
const unreadable: i32 = -2;
const allBits: usize = memory.data<u64>([-1, -1], 16);

/**
 * Returns the field of the name at `name`, or -1. The `length` bytes from `at` to its value, including white
 * space, become the prediction for this member. If they are too long, the next member takes its place.
 */
function learn(at: usize, length: u32, name: usize): i32 {
  const each = member;
  const number = ((each - layoutAt) / memberBytes) as u32;
  const known = load<u32>(layoutAt);
  if (length > memberTextMax || number >= membersMax) return fieldNamed(name);
  // Before escapes in them are replaced.
  v128.store(each, loadPadded(at, length));
  v128.store(each, length > 16 ? loadPadded(at + 16, length - 16) : i8x16.splat(0), 16);
  v128.store(each, loadPadded(allBits, length), 32);
  const field = fieldNamed(name);
  if (field == unreadable) {
    store<u32>(layoutAt, number);
    return field;
  }
  store<u32>(each, length, 48);
  store<i32>(each, field < 0 ? -1 : (fieldType(field as u32) as i32), 52);
  store<u32>(each, field < 0 ? 0 : (cellAt(field as u32, 0) as u32), 56);
  trustLength(each + 60);
  store<i32>(each, field, 68);
  store<u64>(each, field < 0 ? 0 : (1 as u64) << (field as u64), 72);
  if (number == known) store<u32>(layoutAt, known + 1);
  member += memberBytes;
  return field;
}

function fieldNamed(at: usize): i32 {
  const name = blankEnd(at) + 1;
  if (readString(name) == 0) return unreadable;
  const length = (stringEnd - name) as u32;
  for (let field: u32 = 0; field < fieldCount; field++) {
    const spec = fieldsAt + ((field as usize) << 4);
    if (load<u32>(spec, 4) == length && isSame(load<u32>(spec) as usize, name, length)) return field as i32;
  }
  return stopsAtOthers ? unreadable : -1;
}

// @ts-ignore: decorator
@inline
function isSame(a: usize, b: usize, length: u32): bool {
  for (let i: u32 = 0; i < length; i++) if (load<u8>(a + i) != load<u8>(b + i)) return false;
  return true;
}
