/**
 * Encodes the usual fields of a row straight into a buffer, with the same bytes as `KeyEncoder` and `ValueEncoder`. Generated code calls these
 * functions. Each returns the end of what it wrote, or -1 for a value that it leaves to those encoders.
 */

import { columnTimeOf, isDatePrototype, isDayObject } from "@fanfold/job";
import { copyBytes } from "./compare-bytes.js";
import { writePart } from "./key-encoder.js";
import { tagEnd, tagNull, tagString } from "./key-tags.js";
import { copyMagnitude, loadMagnitude } from "./magnitudes.js";
import { utf8Write } from "./native-text.js";
import { copyWords, isAsciiText, type Utf8Texts } from "./utf8-texts.js";
import { loopedStringMax, ValueEncoder } from "./value-encoder.js";
import * as tag from "./value-tags.js";

/** Longer strings are encoded faster by Node's own code. */
const stringCharsMax = 64;
const textBytesMax = 1000;
/** The free space that each of these functions needs in the buffer. */
export const partBytesMax = 1024;

/** Writes a key element that is not a number, before `limit`. A string gets a terminator only within a tuple. */
export function putKeyPart(
  bytes: Buffer,
  at: number,
  part: unknown,
  isInTuple: boolean,
  limit: number = at + partBytesMax,
): number {
  return writePart(bytes, at, part ?? null, limit, isInTuple) || -1;
}

/** Writes a text as a part of a key. A missing text is written as `null`. */
export function putKeyText(
  view: DataView,
  at: number,
  texts: Utf8Texts,
  index: number,
  isInTuple: boolean,
): number {
  if (index >= texts.length) {
    view.setUint8(at, tagNull);
    return at + 1;
  }
  const start = texts.bounds[2 * index]!;
  const end = texts.bounds[2 * index + 1]!;
  if (end - start > textBytesMax) return -1;
  view.setUint8(at, tagString);
  const next = copyWords(view, at + 1, texts.view, start, end);
  view.setUint8(next, tagEnd);
  return isInTuple ? next + 1 : next;
}

/** Writes a value that is not a number. */
export function putValue(bytes: Buffer, view: DataView, at: number, value: unknown): number {
  if (typeof value === "string") return putString(bytes, view, at, value);
  if (value === undefined) bytes[at] = tag.valueUndefined;
  else if (value === null) bytes[at] = tag.valueNull;
  else if (typeof value === "boolean") bytes[at] = value ? tag.valueTrue : tag.valueFalse;
  else if (typeof value === "bigint") return putBigint(bytes, at, value);
  else
    return isDatePrototype(Object.getPrototypeOf(value))
      ? putDate(view, at, value as Date)
      : putNested(bytes, at, value);
  return at + 1;
}

function putBigint(bytes: Buffer, at: number, value: bigint): number {
  const count = loadMagnitude(value);
  if (count > 0x7f) return -1;
  bytes[at] = value < 0n ? tag.valueNegativeBigint : tag.valueBigint;
  bytes[at + 1] = count;
  copyMagnitude(bytes, at + 2, count, 0);
  return at + 2 + count;
}

let nested: ValueEncoder | undefined;
/** After a value that does not fit, this many more are not tried, because each would be encoded twice. */
const nestedPause = 16;
let pausedFor = 0;

function putNested(bytes: Buffer, at: number, value: unknown): number {
  if (pausedFor > 0 && pausedFor-- > 0) return -1;
  nested ??= new ValueEncoder();
  const length = nested.tryField(value);
  if (length >= 0 && length <= textBytesMax) {
    copyBytes(bytes, at, nested.bytes, 0, length);
    return at + length;
  }
  [nested, pausedFor] = [undefined, nestedPause];
  return -1;
}

function putDate(view: DataView, at: number, value: Date): number {
  const time = columnTimeOf(value);
  if (Number.isNaN(time)) return -1;
  view.setUint8(at, isDayObject(value) ? tag.valueDay : tag.valueDate);
  view.setFloat64(at + 1, time, true);
  return at + 9;
}

function putString(bytes: Buffer, view: DataView, at: number, text: string): number {
  const { length } = text;
  if (length > stringCharsMax) return putLongString(bytes, view, at, text);
  const start = putTextHead(view, at, length);
  let units = 0;
  for (let i = 0; i < length; i++) {
    const unit = text.charCodeAt(i);
    units |= unit;
    bytes[start + i] = unit;
  }
  if (length > loopedStringMax) return units > 0x7f ? putLongString(bytes, view, at, text) : start + length;
  if (units <= 0xff) return start + length;
  bytes[at] = tag.valueUtf16;
  bytes[at + 1] = length;
  for (let i = 0; i < length; i++) view.setUint16(at + 2 + 2 * i, text.charCodeAt(i), true);
  return at + 2 + 2 * length;
}

function putLongString(bytes: Buffer, view: DataView, at: number, text: string): number {
  if (3 * text.length > textBytesMax || !(text as string & { isWellFormed(): boolean }).isWellFormed())
    return -1;
  const written = utf8Write(bytes, text, at + 5);
  bytes[at] = written === text.length ? tag.valueAscii : tag.valueUtf8;
  view.setUint32(at + 1, written, true);
  return at + 5 + written;
}

/**
 * Writes a text as a value.
 *
 * @param missing the tag to write if the text is missing
 */
export function putText(
  bytes: Buffer,
  view: DataView,
  at: number,
  texts: Utf8Texts,
  index: number,
  missing: number,
): number {
  if (index >= texts.length) {
    view.setUint8(at, missing);
    return at + 1;
  }
  const start = texts.bounds[2 * index]!;
  const end = texts.bounds[2 * index + 1]!;
  if (end - start > textBytesMax) return -1;
  if (texts.isAscii || isAsciiText(texts.view, start, end))
    return copyWords(view, putTextHead(view, at, end - start), texts.view, start, end);
  // Short strings are not stored as UTF-8. No UTF-16 unit takes more than three bytes.
  if (end - start <= 3 * loopedStringMax && texts.lengthAt(index) <= loopedStringMax)
    return putLatin1(bytes, at, texts.bytes, start, end) || putString(bytes, view, at, texts.at(index)!);
  view.setUint8(at, tag.valueUtf8);
  view.setUint32(at + 1, end - start, true);
  return copyWords(view, at + 5, texts.view, start, end);
}

function putTextHead(view: DataView, at: number, length: number): number {
  if (length <= loopedStringMax) {
    view.setUint8(at, tag.valueShortString + length);
    return at + 1;
  }
  view.setUint8(at, tag.valueAscii);
  view.setUint32(at + 1, length, true);
  return at + 5;
}

/** Writes a short text, given as UTF-8. Returns 0 if it has a character beyond Latin-1. */
function putLatin1(bytes: Buffer, head: number, source: Buffer, start: number, end: number): number {
  let at = head + 1;
  for (let i = start; i < end; i++) {
    const byte = source[i]!;
    if (byte > 0xc3) return 0;
    bytes[at++] = byte < 0x80 ? byte : (byte << 6) | (source[++i]! & 0x3f);
  }
  bytes[head] = tag.valueShortString + at - head - 1;
  return at;
}
