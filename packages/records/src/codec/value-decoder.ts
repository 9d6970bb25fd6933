/** Decodes the values that `ValueEncoder` has encoded, and rejects any other bytes. */

import {
  Decimal,
  dayAt,
  FanfoldError,
  fineTimeAt,
  KeyMap,
  rawJson,
  temporalKinds,
  timeAt,
} from "@fanfold/job";
import { valueDepthMax } from "../limits.js";
import { magnitudeAt } from "./magnitudes.js";
import { latin1Slice, ucs2Slice, utf8Slice } from "./native-text.js";
import { emptyShape } from "./object-shape.js";
import { restoredInstance, type StoredRest } from "./stored-instance.js";
import * as tag from "./value-tags.js";

const doubleView = new Float64Array(1);
const doubleWords = new Int32Array(doubleView.buffer);

/**
 * The position of the next part to read, and the position where the value must end. They are module state, so that
 * decoding allocates only values.
 */
let position = 0;
let limit = 0;

/**
 * The value encoded in `bytes[start, end)`.
 *
 * @throws `SEGMENT_CORRUPT` for bytes that are not an encoded value.
 */
export function decodeValueAt(bytes: Buffer, start: number, end: number): unknown {
  const head = bytes[start]!;
  if (head >= tag.valueSmallInt && end === start + 1) return head & 0x7f;
  // Fast path for the second most frequent case: an integer below 16384, which takes two bytes after its tag.
  if (head === tag.valueInt && end === start + 3) {
    const low = bytes[start + 1]!;
    const high = bytes[start + 2]!;
    if (low > 0x7f && high < 0x80) return (low & 0x7f) | (high << 7);
  }
  position = start;
  limit = end;
  const value = read(bytes, 0);
  if (position !== end) throw corrupt();
  return value;
}

/**
 * Starts reading the value in `[start, end)` piece by piece, with `nextValue` and `nextArrayLength`. Nothing
 * else may be decoded in between, because that would overwrite the position.
 */
export function seekValue(start: number, end: number): void {
  position = start;
  limit = end;
}

/** @throws `SEGMENT_CORRUPT` */
export function nextValue(bytes: Buffer): unknown {
  return read(bytes, 0);
}

/** Moves past the next value, and returns its end. Strings and bigints are not made. @throws `SEGMENT_CORRUPT` */
export function skipValue(bytes: Buffer): number {
  const head = bytes[position]!;
  if (head >= tag.valueShortString && head <= tag.valueShortString + tag.shortStringMax)
    position += 1 + head - tag.valueShortString;
  else if (head === tag.valueAscii || head === tag.valueUtf8)
    position += 5 + bytes.readUInt32LE(position + 1);
  else if (head === tag.valueBigint || head === tag.valueNegativeBigint || head === tag.valueUtf16) {
    position += 1;
    const count = readVarint(bytes);
    position += head === tag.valueUtf16 ? 2 * count : count;
  } else read(bytes, 0);
  if (position > limit) throw corrupt();
  return position;
}

/** Returns where the next value begins. */
export function valuePosition(): number {
  return position;
}

/** Reads what `appendNumbers` has encoded. Returns false, and reads nothing, if the next value is an array. @throws `SEGMENT_CORRUPT` */
export function nextNumbers(bytes: Buffer, into: Float64Array, count: number): boolean {
  if (bytes[position] === tag.valueArray) return false;
  for (let i = 0; i < count; i++) {
    const head = readByte(bytes);
    if (head >= tag.valueSmallInt) into[i] = head & 0x7f;
    else if (head === tag.valueDouble) {
      loadDouble(bytes);
      into[i] = doubleView[0]!;
    } else if (head === tag.valueUndefined) into[i] = Number.NaN;
    else into[i] = head === tag.valueInt ? readVarint(bytes) : -1 - readVarint(bytes);
  }
  return true;
}

/** Reads the head of an array, whose elements are the next values. @throws `SEGMENT_CORRUPT` */
export function nextArrayLength(bytes: Buffer): number {
  if (readByte(bytes) !== tag.valueArray) throw corrupt();
  return readCount(bytes);
}

/** Whether the value that starts with this byte is a number. */
export function isNumberHead(head: number): boolean {
  return head >= tag.valueSmallInt || (head >= tag.valueInt && head <= tag.valueDouble);
}

/** Decodes the number at `start` without allocating. Its first byte must have passed `isNumberHead`. */
export function decodeNumberAt(bytes: Buffer, start: number): number {
  const head = bytes[start]!;
  if (head >= tag.valueSmallInt) return head & 0x7f;
  position = start + 1;
  limit = bytes.length;
  if (head === tag.valueDouble) return readDouble(bytes);
  const magnitude = readVarint(bytes);
  return head === tag.valueInt ? magnitude : -1 - magnitude;
}

/** Where the number encoded at `start` ends. */
export function numberEndAt(bytes: Buffer, start: number): number {
  const head = bytes[start]!;
  if (head >= tag.valueSmallInt) return start + 1;
  if (head === tag.valueDouble) return start + 9;
  let at = start + 1;
  while (bytes[at]! > 0x7f) at += 1;
  return at + 1;
}

function read(bytes: Buffer, depth: number): unknown {
  const head = readByte(bytes);
  if (head >= tag.valueSmallInt) return head & 0x7f;
  if (head === tag.valueInt) return readVarint(bytes);
  if (head === tag.valueDouble) return readDouble(bytes);
  if (head >= tag.valueShortString) {
    if (head > tag.valueShortString + tag.shortStringMax) throw corrupt();
    return readLatin1(bytes, head - tag.valueShortString);
  }
  if (head >= tag.valueArray) {
    if (depth >= valueDepthMax) throw corrupt();
    return readContainer(bytes, head, depth);
  }
  return readScalar(bytes, head);
}

function readScalar(bytes: Buffer, head: number): unknown {
  switch (head) {
    case tag.valueUndefined:
      return undefined;
    case tag.valueNull:
      return null;
    case tag.valueFalse:
      return false;
    case tag.valueTrue:
      return true;
    case tag.valueNegativeInt:
      return -1 - readVarint(bytes);
    case tag.valueBigint:
      return readBigint(bytes);
    case tag.valueNegativeBigint:
      return -readBigint(bytes);
    case tag.valueDate:
      return timeAt(readDouble(bytes));
    case tag.valueArrayBuffer:
      return readBytes(bytes);
    case tag.valueView:
      return readView(bytes);
    default:
      return readStringBody(bytes, head);
  }
}

function readContainer(bytes: Buffer, head: number, depth: number): unknown {
  switch (head) {
    case tag.valueArray:
      return readArray(bytes, depth);
    case tag.valueObject:
      return readObject(bytes, depth);
    case tag.valueBareObject:
      return Object.setPrototypeOf(readObject(bytes, depth), null);
    case tag.valueInstance: {
      const [fields, rest] = [readObject(bytes, depth), read(bytes, depth + 1)];
      try {
        return restoredInstance(fields as Record<string, unknown>, rest as StoredRest);
      } catch {
        throw corrupt();
      }
    }
    case tag.valueMap:
    case tag.valueKeyMap: {
      const map = head === tag.valueMap ? new Map<unknown, unknown>() : new KeyMap([]);
      for (let left = readCount(bytes); left > 0; left--) {
        const key = read(bytes, depth + 1);
        map.set(key, read(bytes, depth + 1));
      }
      return map;
    }
    case tag.valueSet: {
      const set = new Set<unknown>();
      for (let left = readCount(bytes); left > 0; left--) set.add(read(bytes, depth + 1));
      return set;
    }
    case tag.valueDecimal: {
      const [scale, units] = [readVarint(bytes), readScalar(bytes, readByte(bytes))];
      if (typeof units !== "bigint" || scale < 0) throw corrupt();
      return new Decimal(units, scale);
    }
    case tag.valueDay:
      return dayAt(readDouble(bytes));
    case tag.valueFineTime:
      return fineTimeAt(readDouble(bytes), readVarint(bytes));
    case tag.valueTemporal:
      return readTemporal(bytes);
    case tag.valueRegExp:
      return readRegExp(bytes);
    case tag.valueRawJson:
      return readRawJson(bytes);
    case tag.valueError:
      return readError(bytes, depth);
    default:
      throw corrupt();
  }
}

function readTemporal(bytes: Buffer): unknown {
  const [kind, text] = [temporalKinds[readByte(bytes)], read(bytes, valueDepthMax)];
  try {
    return Temporal[kind!].from(text as string);
  } catch {
    throw corrupt();
  }
}

function readArray(bytes: Buffer, depth: number): unknown[] {
  const count = readCount(bytes);
  const numbers = depth > 0 && count <= numbersMax ? readNumbers(bytes, count) : undefined;
  if (numbers !== undefined) return numbers;
  const array: unknown[] = [];
  for (let i = 0; i < count; i++) array.push(read(bytes, depth + 1));
  return array;
}

/** V8 stores the numbers of a slice of these arrays unboxed, and without spare capacity. */
const [integers, doubles]: [number[], number[]] = [[0], [0.5]];
const numbersMax = 2 ** 16;

/** Returns undefined, and reads nothing, unless all values are numbers. */
function readNumbers(bytes: Buffer, count: number): number[] | undefined {
  const start = position;
  let areIntegers = true;
  for (let i = 0; i < count; i++) {
    const head = readByte(bytes);
    if (!isNumberHead(head)) {
      position = start;
      return undefined;
    }
    if (head === tag.valueDouble) {
      loadDouble(bytes);
      doubles[i] = doubleView[0]!;
      areIntegers = false;
      continue;
    }
    const value =
      head >= tag.valueSmallInt
        ? head & 0x7f
        : head === tag.valueInt
          ? readVarint(bytes)
          : -1 - readVarint(bytes);
    doubles[i] = value;
    areIntegers &&= value === (value | 0);
    if (areIntegers) integers[i] = value | 0;
  }
  return areIntegers ? integers.slice(0, count) : doubles.slice(0, count);
}

/**
 * Reads an object. Its shape is looked up by the bytes of the names, so that no strings are made of them and
 * the object is built as a literal.
 */
function readObject(bytes: Buffer, depth: number): unknown {
  const values = new Array<unknown>(readCount(bytes));
  let shape = emptyShape;
  for (let n = 0; n < values.length; n++) {
    const start = position;
    const known = shape.nextAt(bytes, start, limit);
    if (known === undefined) shape = shape.add(readString(bytes), bytes.subarray(start, position));
    else {
      shape = known;
      position += known.encoded.length;
    }
    values[n] = read(bytes, depth + 1);
  }
  return shape.make(values);
}

function readRegExp(bytes: Buffer): RegExp {
  const source = readString(bytes);
  const flags = readString(bytes);
  try {
    return new RegExp(source, flags);
  } catch {
    throw corrupt();
  }
}

function readRawJson(bytes: Buffer): unknown {
  const text = readString(bytes);
  try {
    return rawJson(text);
  } catch {
    throw corrupt();
  }
}

function readError(bytes: Buffer, depth: number): Error {
  const ErrorClass = tag.errorClasses[readByte(bytes)];
  if (ErrorClass === undefined) throw corrupt();
  const name = readString(bytes);
  const error = new ErrorClass(readString(bytes));
  const cause = read(bytes, depth + 1);
  if (error.name !== name) define(error, "name", name);
  if (cause !== undefined) define(error, "cause", cause);
  return error;
}

function define(error: Error, field: string, value: unknown): void {
  Object.defineProperty(error, field, { value, writable: true, enumerable: false, configurable: true });
}

/** V8 keeps a typed array of up to 64 bytes in its heap, which is much cheaper, unless it is made from a buffer. */
const shortBytes = new Uint8Array(64);
const shortViews: readonly ArrayBufferView[] = tag.viewClasses.map((View) => new View(shortBytes.buffer));

function readView(bytes: Buffer): ArrayBufferView {
  const kind = readByte(bytes);
  if (kind === tag.bufferClass) return Buffer.from(readBytes(bytes));
  const ViewClass = tag.viewClasses[kind];
  if (ViewClass === undefined) throw corrupt();
  const count = readCount(bytes);
  const width = (ViewClass as { BYTES_PER_ELEMENT?: number }).BYTES_PER_ELEMENT ?? 1;
  if (count % width !== 0) throw corrupt();
  const short = shortViews[kind]!;
  if (count > shortBytes.length || short instanceof DataView) return new ViewClass(readBytes(bytes, count));
  for (let i = 0; i < count; i++) shortBytes[i] = bytes[position + i]!;
  position += count;
  return (short as Uint8Array).slice(0, count / width);
}

/** Reads a byte string into its own memory, so that the value does not keep a block alive. */
function readBytes(bytes: Buffer, count: number = readCount(bytes)): ArrayBuffer {
  position += count;
  return new Uint8Array(new Uint8Array(bytes.buffer, bytes.byteOffset + position - count, count)).buffer;
}

function readString(bytes: Buffer): string {
  const head = readByte(bytes);
  if (head >= tag.valueShortString && head <= tag.valueShortString + tag.shortStringMax) {
    return readLatin1(bytes, head - tag.valueShortString);
  }
  return readStringBody(bytes, head);
}

function readStringBody(bytes: Buffer, head: number): string {
  if (head === tag.valueUtf8 || head === tag.valueAscii) {
    if (position + 4 > limit) throw corrupt();
    const start = position + 4;
    const end = start + bytes.readUInt32LE(position);
    if (end > limit) throw corrupt();
    position = end;
    return head === tag.valueAscii ? latin1Slice(bytes, start, end) : utf8Slice(bytes, start, end);
  }
  if (head !== tag.valueUtf16) throw corrupt();
  const count = readVarint(bytes) * 2;
  if (position + count > limit) throw corrupt();
  position += count;
  return ucs2Slice(bytes, position - count, position);
}

function readLatin1(bytes: Buffer, count: number): string {
  const start = position;
  if (start + count > limit) throw corrupt();
  position = start + count;
  return latin1Slice(bytes, start, position);
}

function readBigint(bytes: Buffer): bigint {
  const count = readCount(bytes);
  position += count;
  return magnitudeAt(bytes, position - count, count, 0);
}

function readDouble(bytes: Buffer): number {
  loadDouble(bytes);
  return doubleView[0]!;
}

function loadDouble(bytes: Buffer): void {
  const at = position;
  if (at + 8 > limit) throw corrupt();
  doubleWords[0] = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
  doubleWords[1] = bytes[at + 4]! | (bytes[at + 5]! << 8) | (bytes[at + 6]! << 16) | (bytes[at + 7]! << 24);
  position = at + 8;
}

/**
 * Reads a count of items that each take at least one byte, so that a corrupt count cannot exhaust the memory.
 */
function readCount(bytes: Buffer): number {
  const count = readVarint(bytes);
  if (position + count > limit) throw corrupt();
  return count;
}

function readVarint(bytes: Buffer): number {
  let value = 0;
  let at = position;
  for (let shift = 0; shift < 28 && at < limit; shift += 7) {
    const byte = bytes[at++]!;
    value |= (byte & 0x7f) << shift;
    position = at;
    if (byte < 0x80) return value;
  }
  const last = readByte(bytes);
  if (last >= 0x80) throw corrupt();
  return value + last * 2 ** 28;
}

function readByte(bytes: Buffer): number {
  if (position >= limit) throw corrupt();
  return bytes[position++]!;
}

function corrupt(): FanfoldError {
  return new FanfoldError("SEGMENT_CORRUPT", `not an encoded value (byte ${position})`, {
    details: { offset: position },
  });
}
