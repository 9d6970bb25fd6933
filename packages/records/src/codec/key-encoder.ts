/**
 * Turns a key into bytes whose order is the order of keys.
 *
 * Intuition: a tag byte orders the types. Within a type, comparing the bytes as unsigned numbers gives the
 * documented order. A string or byte string on its own needs no terminator, because a key's length is always
 * stored with it. Inside a tuple, each element is terminated and zero bytes are escaped, as in the tuple
 * layer of FoundationDB. Different keys never have the same bytes.
 *
 * Strings are UTF-8 generalised to lone surrogates (WTF-8), so that order is by code point and no two strings merge.
 */

import {
  asDate,
  Decimal,
  FanfoldError,
  isByteArray,
  isDateObject,
  type TemporalTime,
  timeKindOf,
} from "@fanfold/job";
import { keyBytesMax, keyDepthMax } from "../limits.js";
import { decimalKey } from "./decimal-key.js";
import {
  bigintShortMax,
  bigintZero,
  escapedZero,
  tagBigint,
  tagBytes,
  tagDate,
  tagDecimal,
  tagEnd,
  tagFalse,
  tagNull,
  tagNumber,
  tagString,
  tagTrue,
  tagTuple,
} from "./key-tags.js";
import { copyMagnitude, loadMagnitude } from "./magnitudes.js";
import { utf8Write } from "./native-text.js";
import { copyBuffer } from "./small-buffers.js";
import { finerBytesMax, temporalSuffixOf, writeFiner } from "./time-key.js";

const doubleView = new Float64Array(1);
/** A view of the same eight bytes as two 32-bit words. The low word is first on every platform that Node runs on today. */
const wordView = new Uint32Array(doubleView.buffer);

const scratchBytes = 4096;
/** Strings up to this length are encoded with a loop, which is faster for them than a native call. */
const loopedStringMax = 24;
/** The size of an encoded number, including its tag. */
const numberBytes = 9;
/** Strings up to this length fit the smallest scratch buffer, however they are encoded. */
const fastStringLengthMax = 1000;

/** Encodes one key at a time into `bytes`, which it reuses. Not re-entrant. */
export class KeyEncoder {
  /** The last encoded key, in `[0, length)`. The buffer is replaced when a key does not fit. */
  bytes: Buffer = Buffer.from(new ArrayBuffer(scratchBytes));
  length = 0;
  /**
   * A 32-bit view of `bytes`. A key shorter than 16 bytes is padded with zeros to fill the first four words.
   */
  words: Int32Array<ArrayBufferLike> = new Int32Array(this.bytes.buffer);

  /**
   * Encodes `key` and returns its length in bytes.
   *
   * @throws `KEY_UNSUPPORTED` for anything but the types of `Key`, for an invalid date, and beyond the limits.
   */
  encode(key: unknown): number {
    const words = this.words;
    words[0] = 0;
    words[1] = 0;
    words[2] = 0;
    words[3] = 0;
    if (typeof key === "string" && key.length <= fastStringLengthMax) {
      const bytes = this.bytes;
      const length = key.length;
      if (length > loopedStringMax) return this.#encodeLonger(key);
      let i = 0;
      for (; i < length; i++) {
        const unit = key.charCodeAt(i);
        if (unit > 0x7f) break;
        bytes[i + 1] = unit;
      }
      if (i === length) {
        bytes[0] = tagString;
        this.length = length + 1;
        return length + 1;
      }
    }
    if (typeof key !== "number") return this.#encodeAny(key);
    this.length = writeNumber(this.bytes, 0, key);
    return this.length;
  }

  /**
   * Encodes a string that is too long for the character loop but fits the scratch buffer. If it is
   * well-formed, UTF-8 and WTF-8 agree on it.
   */
  #encodeLonger(key: string): number {
    if (!(key as string & { isWellFormed(): boolean }).isWellFormed()) return this.#encodeAny(key);
    this.bytes[0] = tagString;
    this.length = 1 + utf8Write(this.bytes, key, 1);
    return this.length;
  }

  #encodeAny(key: unknown): number {
    this.length = Array.isArray(key)
      ? writeFlatTuple(this.bytes, 0, key, scratchBytes)
      : writePart(this.bytes, 0, key, scratchBytes, false);
    if (this.length > 0) return this.length;
    this.words.fill(0, 0, 4);
    this.#write(key, 0, []);
    return this.length;
  }

  /** A copy of the last encoded key. */
  copy(): Buffer {
    const copy = Buffer.allocUnsafeSlow(this.length);
    copyBuffer(this.bytes, copy, 0, 0, this.length);
    return copy;
  }

  #write(key: unknown, depth: number, path: number[]): void {
    switch (typeof key) {
      case "string":
        this.#put(tagString);
        this.#writeString(key, depth > 0);
        return;
      case "number":
        this.#writeNumber(key);
        return;
      case "boolean":
        this.#put(key ? tagTrue : tagFalse);
        return;
      case "bigint":
        this.#put(tagBigint);
        this.#writeBigint(key);
        return;
      default:
        this.#writeObject(key, depth, path);
    }
  }

  #writeObject(key: unknown, depth: number, path: number[]): void {
    if (key === null) {
      this.#put(tagNull);
    } else if (Array.isArray(key)) {
      this.#writeTuple(key, depth, path);
    } else if (isDateObject(key) || timeKindOf(key)) {
      this.#writeTime(key as Date | TemporalTime, path);
    } else if (isByteArray(key)) {
      this.#put(tagBytes);
      this.#writeBytes(key, depth > 0);
    } else if (key instanceof Decimal) {
      this.#put(tagDecimal);
      this.#writeBytes(decimalKey(key), false);
    } else {
      throw unsupported(describe(key), path);
    }
  }

  #writeTuple(tuple: readonly unknown[], depth: number, path: number[]): void {
    if (depth >= keyDepthMax) throw unsupported(`a tuple nested deeper than ${keyDepthMax}`, path);
    this.#put(tagTuple);
    for (let i = 0; i < tuple.length; i++) {
      path.push(i);
      this.#write(tuple[i], depth + 1, path);
      path.pop();
    }
    this.#put(tagEnd);
  }

  #writeNumber(value: number): void {
    this.#reserve(numberBytes);
    this.length = writeNumber(this.bytes, this.length, value);
  }

  #writeTime(time: Date | TemporalTime, path: number[]): void {
    const [date, kind] = [asDate(time)!, timeKindOf(time)];
    if (Number.isNaN(date.getTime())) throw unsupported("an invalid Date", path);
    const suffix = kind === undefined ? "" : temporalSuffixOf(time as TemporalTime, kind);
    this.#reserve(numberBytes + finerBytesMax + suffix.length);
    this.length = writeOther(this.bytes, this.length, date);
    for (let i = 0; i < suffix.length; i++) this.bytes[this.length++] = suffix.charCodeAt(i);
  }

  /**
   * Writes a bigint: a head byte with its sign and length, then its magnitude, big-endian. All bytes are
   * complemented for a negative value.
   */
  #writeBigint(value: bigint): void {
    if (value === 0n) {
      this.#put(bigintZero);
      return;
    }
    const flip = value < 0n ? 0xff : 0;
    const count = loadMagnitude(value);
    this.#reserve(count + 5);
    if (count <= bigintShortMax) {
      this.#put((bigintZero + count) ^ flip);
    } else {
      this.#put(0xff ^ flip);
      this.#putWord(flip === 0 ? count : ~count);
    }
    copyMagnitude(this.bytes, this.length, count, flip);
    this.length += count;
  }

  #writeString(text: string, isInTuple: boolean): void {
    this.#reserve(text.length);
    this.#grow(this.length + 3 * text.length + 1);
    this.length = writeString(this.bytes, this.length, text, isInTuple);
    this.#reserve(0);
  }

  #writeBytes(data: Uint8Array, isInTuple: boolean): void {
    this.#reserve(data.length);
    if (!isInTuple) {
      this.bytes.set(data, this.length);
      this.length += data.length;
      return;
    }
    for (let i = 0; i < data.length; i++) {
      this.#put(data[i]!);
      if (data[i] === 0) this.#put(escapedZero);
    }
    this.#put(tagEnd);
  }

  #put(byte: number): void {
    this.#reserve(1);
    this.bytes[this.length++] = byte;
  }

  #putWord(word: number): void {
    this.#reserve(4);
    this.length = this.bytes.writeUInt32BE(word >>> 0, this.length);
  }

  /** Makes room for `count` more bytes after `length`. @throws `KEY_UNSUPPORTED` if the key would exceed its size limit */
  #reserve(count: number): void {
    const needed = this.length + count;
    if (needed > keyBytesMax) {
      throw new FanfoldError("KEY_UNSUPPORTED", `the key is longer than ${keyBytesMax} bytes when encoded`);
    }
    this.#grow(needed);
  }

  #grow(needed: number): void {
    if (needed <= this.bytes.length) return;
    const grown = Buffer.from(new ArrayBuffer(Math.max((needed + 3) & ~3, this.bytes.length * 2)));
    copyBuffer(this.bytes, grown, 0, 0, this.length);
    this.bytes = grown;
    this.words = new Int32Array(grown.buffer);
  }
}

/** Writes a tuple of what `writePart` takes to `bytes[start, limit)`, and returns its end; 0 for any other, or if it may not fit. */
export function writeFlatTuple(
  bytes: Buffer,
  start: number,
  tuple: readonly unknown[],
  limit: number,
): number {
  bytes[start] = tagTuple;
  let at = start + 1;
  for (let i = 0; i < tuple.length; i++) {
    const element = tuple[i];
    if (typeof element === "number" && at + numberBytes < limit) at = writeNumber(bytes, at, element);
    else at = writePart(bytes, at, element, limit, true);
    if (at === 0) return 0;
  }
  bytes[at] = tagEnd;
  return at + 1;
}

/**
 * Writes a string, a bigint, a null, a boolean, a valid date, or bytes within a tuple, and returns the position after it. Returns 0 for any
 * other value, and for one that might reach `limit`.
 */
export function writePart(
  bytes: Buffer,
  at: number,
  part: unknown,
  limit: number,
  isInTuple: boolean,
): number {
  if (typeof part === "string") {
    if (at + 3 * part.length + 2 >= limit) return 0;
    bytes[at] = tagString;
    return writeString(bytes, at + 1, part, isInTuple);
  }
  if (typeof part === "bigint") return writeBigint(bytes, at, part, limit);
  if (isByteArray(part)) return isInTuple ? writeEscaped(bytes, at, part, limit) : 0;
  return at + numberBytes + finerBytesMax < limit ? writeOther(bytes, at, part) : 0;
}

/** Writes a string without its tag, in at most three bytes per UTF-16 unit and a terminator. */
function writeString(bytes: Buffer, start: number, text: string, isInTuple: boolean): number {
  let at = start;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) {
      bytes[at++] = unit;
      if (unit === 0 && isInTuple) bytes[at++] = escapedZero;
      continue;
    }
    const point = unit >> 10 === 0x36 ? text.codePointAt(i)! : unit;
    if (point < 0x800) bytes[at++] = 0xc0 | (point >> 6);
    else {
      if (point < 0x10000) bytes[at++] = 0xe0 | (point >> 12);
      else {
        bytes[at++] = 0xf0 | (point >> 18);
        bytes[at++] = 0x80 | ((point >> 12) & 0x3f);
        i += 1;
      }
      bytes[at++] = 0x80 | ((point >> 6) & 0x3f);
    }
    bytes[at++] = 0x80 | (point & 0x3f);
  }
  if (isInTuple) bytes[at++] = tagEnd;
  return at;
}

function writeBigint(bytes: Buffer, at: number, value: bigint, limit: number): number {
  const count = value === 0n ? 0 : loadMagnitude(value);
  if (count > bigintShortMax || at + count + 2 >= limit) return 0;
  const flip = value < 0n ? 0xff : 0;
  bytes[at] = tagBigint;
  bytes[at + 1] = (bigintZero + count) ^ flip;
  copyMagnitude(bytes, at + 2, count, flip);
  return at + 2 + count;
}

/** Writes bytes as an element of a tuple, and returns the position after them; 0 if they might reach `limit`. */
function writeEscaped(bytes: Buffer, start: number, data: Uint8Array, limit: number): number {
  const { length } = data;
  if (start + 2 * length + 2 >= limit) return 0;
  let at = start;
  bytes[at++] = tagBytes;
  for (let i = 0; i < length; i++) {
    const byte = data[i]!;
    bytes[at++] = byte;
    if (byte === 0) bytes[at++] = escapedZero;
  }
  bytes[at] = tagEnd;
  return at + 1;
}

/** Writes a null, a boolean or a valid date, and returns the position after it; 0 for any other value. */
function writeOther(bytes: Buffer, at: number, element: unknown): number {
  if (element === null || typeof element === "boolean") {
    bytes[at] = element === null ? tagNull : element ? tagTrue : tagFalse;
    return at + 1;
  }
  if (!isDateObject(element) || Number.isNaN(element.getTime())) return 0;
  writeNumber(bytes, at, element.getTime());
  bytes[at] = tagDate;
  return writeFiner(bytes, at + numberBytes, element);
}

/**
 * Writes the type tag and the number as big-endian IEEE 754. The sign bit is flipped, and for a negative
 * number all bits are, so that the bytes sort like the numbers.
 */
export function writeNumber(bytes: Buffer, at: number, value: number): number {
  doubleView[0] = value === 0 ? 0 : value;
  let high = wordView[1]!;
  let low = wordView[0]!;
  if (Number.isNaN(value)) {
    high = 0x7ff80000;
    low = 0;
  }
  if (high >= 0x80000000) {
    high = ~high;
    low = ~low;
  } else {
    high ^= 0x80000000;
  }
  bytes[at] = tagNumber;
  bytes[at + 1] = high >>> 24;
  bytes[at + 2] = high >>> 16;
  bytes[at + 3] = high >>> 8;
  bytes[at + 4] = high;
  bytes[at + 5] = low >>> 24;
  bytes[at + 6] = low >>> 16;
  bytes[at + 7] = low >>> 8;
  bytes[at + 8] = low;
  return at + numberBytes;
}

function describe(key: unknown): string {
  if (key === undefined) return "undefined";
  if (typeof key === "function") return "a function";
  if (typeof key === "symbol") return "a symbol";
  const name = (key as { constructor?: { name?: unknown } }).constructor?.name;
  return typeof name === "string" && name !== "Object" ? `an object of class ${name}` : "a plain object";
}

function unsupported(what: string, path: readonly number[]): FanfoldError {
  const where = path.map((index) => `[${index}]`).join("");
  const place = where === "" ? "" : ` at ${where}`;
  const subject = `a key cannot be ${where === "" ? what : `a tuple with ${what}${place}`}`;
  const advice = what.endsWith(" Promise")
    ? "is an await missing?"
    : /class (?:Plain\w+|Duration)$/.test(what)
      ? "use its text, String(value), which sorts rightly for months and times of day"
      : what === "undefined"
        ? "if the field is optional, write `?? null` after it, or drop such rows with filter(); if not, check its name"
        : "keys must be null, booleans, numbers, bigints, strings, bytes, valid dates, and tuples of those";
  return new FanfoldError("KEY_UNSUPPORTED", `${subject}: ${advice}`, { details: { what, where } });
}
