/**
 * Encodes the usual fields of a row straight into a buffer, with the same bytes as `KeyEncoder` and `ValueEncoder`. Generated code calls these
 * functions. Each returns the end of what it wrote, or -1 for a value that it leaves to those encoders.
 */
import { type AsciiTexts, copyWords } from "./ascii-texts.js";
import { writeOther } from "./key-encoder.js";
import { tagEnd, tagNull, tagString } from "./key-tags.js";
import { loopedStringMax } from "./value-encoder.js";
import * as tag from "./value-tags.js";

/** Longer strings are encoded faster by Node's own code. */
const stringCharsMax = 64;
const textBytesMax = 240;
/** The free space that each of these functions needs in the buffer. */
export const partBytesMax = 256;

/** Writes a key element that is not a number. A string gets a terminator only within a tuple. */
export function putKeyPart(bytes: Buffer, at: number, part: unknown, isInTuple: boolean): number {
  if (typeof part !== "string") return writeOther(bytes, at, part ?? null) || -1;
  const { length } = part;
  if (length > stringCharsMax) return -1;
  let units = 0;
  for (let i = 0; i < length; i++) {
    const unit = part.charCodeAt(i);
    // A zero character needs an escape. Subtracting 1 from it sets all bits, so the check below fails.
    units |= unit | (unit - 1);
    bytes[at + 1 + i] = unit;
  }
  if (units >>> 7 !== 0) return -1;
  bytes[at] = tagString;
  bytes[at + 1 + length] = tagEnd;
  return at + length + (isInTuple ? 2 : 1);
}

/** Writes a text as a part of a key. A missing text is written as `null`. */
export function putKeyText(
  view: DataView,
  at: number,
  texts: AsciiTexts,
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
  else return putDate(view, at, value);
  return at + 1;
}

function putDate(view: DataView, at: number, value: unknown): number {
  const time = Object.getPrototypeOf(value) === Date.prototype ? (value as Date).getTime() : Number.NaN;
  if (Number.isNaN(time)) return -1;
  view.setUint8(at, tag.valueDate);
  view.setFloat64(at + 1, time, true);
  return at + 9;
}

function putString(bytes: Buffer, view: DataView, at: number, text: string): number {
  const { length } = text;
  if (length > stringCharsMax) return -1;
  const start = putTextHead(view, at, length);
  let units = 0;
  for (let i = 0; i < length; i++) {
    const unit = text.charCodeAt(i);
    units |= unit;
    bytes[start + i] = unit;
  }
  return units > (length > loopedStringMax ? 0x7f : 0xff) ? -1 : start + length;
}

/**
 * Writes a text as a value.
 *
 * @param missing the tag to write if the text is missing
 */
export function putText(
  view: DataView,
  at: number,
  texts: AsciiTexts,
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
  return copyWords(view, putTextHead(view, at, end - start), texts.view, start, end);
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
