/** Decodes the keys that `KeyEncoder` has encoded, and rejects any other bytes. */

import { FanfoldError, type Key } from "@fanfold/job";
import { keyDepthMax } from "../limits.js";
import { decimalKeyAt } from "./decimal-key.js";
import {
  bigintShortMax,
  bigintZero,
  escapedZero,
  markTemporal,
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
import { magnitudeAt } from "./magnitudes.js";
import { latin1Slice, utf8Slice } from "./native-text.js";
import { timeKeyAt } from "./time-key.js";

const doubleView = new Float64Array(1);
const wordView = new Uint32Array(doubleView.buffer);

/**
 * The end of the last element that was read. It is module state, so that reading allocates only the element.
 */
let position = 0;

/**
 * The key encoded in `bytes[start, end)`.
 *
 * @throws `SEGMENT_CORRUPT` for bytes that are not an encoded key.
 */
export function decodeKeyAt(bytes: Buffer, start: number, end: number): Key {
  if (bytes[start] === tagString && start < end) return readText(bytes, start + 1, end);
  if (bytes[start] === tagBytes && start < end) return new Uint8Array(bytes.subarray(start + 1, end));
  const key = readElement(bytes, start, end, 0);
  if (position !== end) throw corrupt(start);
  return key;
}

function readElement(bytes: Buffer, start: number, end: number, depth: number): Key {
  if (start >= end) throw corrupt(start);
  position = start + 1;
  switch (bytes[start]) {
    case tagNull:
      return null;
    case tagFalse:
      return false;
    case tagTrue:
      return true;
    case tagNumber:
      return readNumber(bytes, end);
    case tagDate:
      return readTime(bytes, end);
    case tagBigint:
      return readBigint(bytes, end);
    case tagString: {
      let stop = position;
      while (stop < end && bytes[stop] !== 0) stop += 1;
      if (stop + 1 < end && bytes[stop + 1] !== escapedZero) {
        position = stop + 1;
        return readText(bytes, start + 1, stop);
      }
      const plain = readEscaped(bytes, end);
      return readText(plain, 0, plain.length);
    }
    case tagBytes:
      return new Uint8Array(readEscaped(bytes, end));
    case tagDecimal: {
      const found = decimalKeyAt(bytes, position, end);
      if (found === undefined) throw corrupt(start);
      position = found[1];
      return found[0] as unknown as Key;
    }
    case tagTuple:
      return readTuple(bytes, end, depth);
    default:
      throw corrupt(start);
  }
}

function readTuple(bytes: Buffer, end: number, depth: number): Key {
  if (depth >= keyDepthMax) throw corrupt(position);
  const tuple: Key[] = [];
  while (position < end && bytes[position] !== tagEnd)
    tuple.push(readElement(bytes, position, end, depth + 1));
  if (position >= end) throw corrupt(position);
  position += 1;
  return tuple;
}

function readTime(bytes: Buffer, end: number): Key {
  const ms = readNumber(bytes, end);
  if (position === end || bytes[position]! < markTemporal) return new Date(ms);
  const found = timeKeyAt(bytes, position, end, ms);
  if (found === undefined) throw corrupt(position);
  position = found[1];
  return found[0] as Key;
}

function readNumber(bytes: Buffer, end: number): number {
  if (position + 8 > end) throw corrupt(position);
  position += 8;
  return numberAt(bytes, position - 8);
}

/** Decodes the eight bytes that follow the tag of a number. */
export function numberAt(bytes: Buffer, at: number): number {
  const high = wordAt(bytes, at);
  const low = wordAt(bytes, at + 4);
  const isNegative = high >= 0;
  wordView[1] = isNegative ? ~high : high ^ 0x80000000;
  wordView[0] = isNegative ? ~low : low;
  return doubleView[0]!;
}

/** Reads a big-endian 32-bit word. It is signed, so that V8 never allocates a heap number for it. */
function wordAt(bytes: Buffer, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
}

function readBigint(bytes: Buffer, end: number): bigint {
  const head = bytes[position]!;
  if (position >= end) throw corrupt(position);
  position += 1;
  if (head === bigintZero) return 0n;
  const flip = head < bigintZero ? 0xff : 0;
  let count = (head ^ flip) - bigintZero;
  if (count > bigintShortMax) {
    if (position + 4 > end) throw corrupt(position);
    count = (bytes.readUInt32BE(position) ^ (flip === 0 ? 0 : -1)) >>> 0;
    position += 4;
  }
  if (count === 0 || position + count > end) throw corrupt(position);
  const magnitude = magnitudeAt(bytes, position, count, flip);
  position += count;
  return flip === 0 ? magnitude : -magnitude;
}

/** Reads a string or byte string within a tuple, and unescapes its zero bytes. */
function readEscaped(bytes: Buffer, end: number): Buffer {
  const start = position;
  let zeros = 0;
  let i = start;
  for (; ; i++) {
    if (i >= end) throw corrupt(start);
    if (bytes[i] !== 0) continue;
    if (i + 1 >= end || bytes[i + 1] !== escapedZero) break;
    zeros += 1;
    i += 1;
  }
  position = i + 1;
  if (zeros === 0) return bytes.subarray(start, i);
  const plain = Buffer.allocUnsafe(i - start - zeros);
  for (let from = start, to = 0; from < i; from++, to++) {
    plain[to] = bytes[from]!;
    if (bytes[from] === 0) from += 1;
  }
  return plain;
}

/** Decodes WTF-8. The native decoder handles everything except lone surrogates. */
function readText(bytes: Buffer, start: number, end: number): string {
  let isAscii = true;
  for (let i = start; i < end; i++) {
    const byte = bytes[i]!;
    if (byte < 0x80) continue;
    isAscii = false;
    if (byte === 0xed && bytes[i + 1]! >= 0xa0) return readSurrogates(bytes, start, end);
  }
  return isAscii ? latin1Slice(bytes, start, end) : utf8Slice(bytes, start, end);
}

function readSurrogates(bytes: Buffer, start: number, end: number): string {
  let text = "";
  let from = start;
  for (let i = start; i < end; i++) {
    if (bytes[i] !== 0xed || bytes[i + 1]! < 0xa0) continue;
    if (i + 2 >= end) throw corrupt(i);
    const unit = 0xd000 | ((bytes[i + 1]! & 0x3f) << 6) | (bytes[i + 2]! & 0x3f);
    text += utf8Slice(bytes, from, i) + String.fromCharCode(unit);
    from = i + 3;
    i += 2;
  }
  return text + utf8Slice(bytes, from, end);
}

function corrupt(at: number): FanfoldError {
  return new FanfoldError("SEGMENT_CORRUPT", `not an encoded key (byte ${at})`, { details: { offset: at } });
}
