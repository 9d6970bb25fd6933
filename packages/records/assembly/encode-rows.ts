/**
 * Encodes the rows of typed columns as records of the sort buffer, with the bytes of `src/operators/keyed-rows.ts`.
 * The value is the row as an object. The key is that of `src/operators/order-key.ts`, or `null`.
 */
import { copyLoosely } from "./bytes";
import { arenaAt, rowShift, rowsAt } from "./rows";
import { putNumber } from "./states";
import {
  columnBytes,
  escapedZero,
  integers,
  TypedColumn,
  tagDate,
  tagEnd,
  tagNumber,
  tagString,
  texts,
  times,
  valueAscii,
  valueDate,
  valueObject,
  valueShortString,
} from "./typed-columns";

const tagNull: u8 = 2;
const tagFalse: u8 = 3;
const tagBytes: u8 = 9;
const tagTuple: u8 = 0x0a;
/** `loopedStringMax` of `src/codec/value-encoder.ts`. */
const shortTextMax: u32 = 24;
/** With longer texts, a key could exceed its limit. */
const keyTextMax: u32 = 240;
const ascending: usize = memory.data(keyTextMax + 32);

/**
 * Appends `count` rows as the records from `index` on, and to the arena from `used` on, which must have room. Returns
 * how many it has appended. `order` has a byte for each of `keyWidth` fields: twice the number of its column,
 * plus 1 if it is descending.
 */
export function encodeRows(
  columns: usize,
  width: u32,
  order: usize,
  keyWidth: u32,
  count: u32,
  index: u32,
  used: u32,
  partition: u32,
): u32 {
  let start = arenaAt + used;
  for (let row: u32 = 0; row < count; row++) {
    const keyEnd = putKey(start, columns, order, keyWidth, row);
    const end = keyEnd == 0 ? 0 : putObject(keyEnd, columns, width, row);
    if (end == 0) return row;
    const record = rowsAt + (((index + row) as usize) << rowShift);
    store<u32>(record, (start - arenaAt) as u32);
    store<u32>(record, (keyEnd - start) as u32, 4);
    store<u32>(record, (end - keyEnd) as u32, 8);
    store<u32>(record, partition, 12);
    start = end;
  }
  return count;
}

/** Returns the end of what it has written, or 0 for a row that it leaves to JavaScript. So do the next functions. */
function putKey(at: usize, columns: usize, order: usize, keyWidth: u32, row: u32): usize {
  store<u8>(at++, keyWidth == 0 ? tagNull : tagTuple);
  if (keyWidth == 0) return at;
  for (let n: usize = 0; n < keyWidth; n++) {
    const field = load<u8>(order + n) as usize;
    const column = changetype<TypedColumn>(columns + (field >> 1) * columnBytes);
    // The value is not missing.
    store<u8>(at++, tagFalse);
    at = (field & 1) == 0 ? putKeyPart(at, column, row) : putDescending(at, column, row);
    if (at == 0) return 0;
  }
  store<u8>(at, tagEnd);
  return at + 1;
}

function putKeyPart(at: usize, column: TypedColumn, row: u32): usize {
  if (column.form == texts) {
    if (lengthOf(column, row) > keyTextMax) return 0;
    store<u8>(at, tagString);
    at = putText(at + 1, column, row);
    store<u8>(at, tagEnd);
    return at + 1;
  }
  const value = numberOf(column, row);
  if (!(abs(value) <= f64.MAX_SAFE_INTEGER)) return 0;
  const bits = value == 0 ? 0 : reinterpret<i64>(value);
  store<u8>(at, column.form == times ? tagDate : tagNumber);
  store<i64>(at, bswap<i64>(bits < 0 ? ~bits : bits ^ i64.MIN_VALUE), 1);
  return at + 9;
}

/** Writes the complemented bytes of the key `[[value]]`, as a byte string within a tuple. */
function putDescending(at: usize, column: TypedColumn, row: u32): usize {
  store<u8>(ascending, tagTuple);
  store<u8>(ascending, tagTuple, 1);
  const end = putKeyPart(ascending + 2, column, row);
  if (end == 0) return 0;
  store<u16>(end, tagEnd);
  store<u8>(at++, tagBytes);
  for (let from = ascending; from < end + 2; from++) {
    store<u8>(at++, ~load<u8>(from));
    if (load<u8>(from) == 0xff) store<u8>(at++, escapedZero);
  }
  store<u8>(at, tagEnd);
  return at + 1;
}

function putObject(at: usize, columns: usize, width: u32, row: u32): usize {
  store<u8>(at++, valueObject);
  store<u8>(at++, width);
  for (let n: usize = 0; n < width && at != 0; n++) {
    const column = changetype<TypedColumn>(columns + n * columnBytes);
    copyLoosely(at, column.name, column.nameLength);
    at = putValue(at + column.nameLength, column, row);
  }
  return at;
}

function putValue(at: usize, column: TypedColumn, row: u32): usize {
  if (column.form == texts) {
    const length = lengthOf(column, row);
    store<u8>(at, length <= shortTextMax ? valueShortString + length : valueAscii);
    store<u32>(at, length, 1);
    return putText(at + (length <= shortTextMax ? 1 : 5), column, row);
  }
  const value = numberOf(column, row);
  // `NaN` has many bit patterns.
  if (value != value) return 0;
  if (column.form != times) return putNumber(at, value);
  store<u8>(at, valueDate);
  store<f64>(at, value, 1);
  return at + 9;
}

function putText(at: usize, column: TypedColumn, row: u32): usize {
  const length = lengthOf(column, row);
  copyLoosely(at, column.textsAt + load<u32>(column.values + (row << 3)), length);
  return at + length;
}

// @ts-ignore: decorator
@inline
function lengthOf(column: TypedColumn, row: u32): u32 {
  return load<u32>(column.values + (row << 3), 4) - load<u32>(column.values + (row << 3));
}

// @ts-ignore: decorator
@inline
function numberOf(column: TypedColumn, row: u32): f64 {
  return column.form == integers ? (load<i32>(column.values + (row << 2)) as f64) : load<f64>(column.values + (row << 3));
}
