/** Encodes numbers and times as values. */
import * as tag from "./value-tags.js";

/** Holds the argument of `putDoubleBytes`, which V8 would otherwise allocate. */
export const doubleView: Float64Array = new Float64Array(1);
const doubleWords = new Int32Array(doubleView.buffer);
export const numberBytesMax = 9;

/** Writes a number, and returns the position after it. */
export function putNumber(bytes: Buffer, start: number, value: number): number {
  if ((value | 0) !== value || isMinusZero(value)) return putDouble(bytes, start, tag.valueDouble, value);
  return putInteger(bytes, start, value | 0);
}

/** Writes a 32-bit integer, and returns its end. */
export function putInteger(bytes: Buffer, start: number, value: number): number {
  let at = start;
  let rest = value < 0 ? ~value : value;
  if (value >= 0 && value < 128) rest |= tag.valueSmallInt;
  else {
    bytes[at++] = value < 0 ? tag.valueNegativeInt : tag.valueInt;
    for (; rest > 0x7f; rest >>= 7) bytes[at++] = (rest & 0x7f) | 0x80;
  }
  bytes[at] = rest;
  return at + 1;
}

export function putDouble(bytes: Buffer, at: number, head: number, value: number): number {
  doubleView[0] = Number.isNaN(value) ? Number.NaN : value;
  return putDoubleBytes(bytes, at, head);
}

export function putDoubleBytes(bytes: Buffer, at: number, head: number): number {
  const [low, high] = [doubleWords[0]!, doubleWords[1]!];
  bytes[at] = head;
  bytes[at + 1] = low;
  bytes[at + 2] = low >> 8;
  bytes[at + 3] = low >> 16;
  bytes[at + 4] = low >> 24;
  bytes[at + 5] = high;
  bytes[at + 6] = high >> 8;
  bytes[at + 7] = high >> 16;
  bytes[at + 8] = high >> 24;
  return at + numberBytesMax;
}

export function isMinusZero(value: number): boolean {
  return value === 0 && 1 / value < 0;
}
