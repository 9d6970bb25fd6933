/**
 * Keeps strings as bytes until a function needs them. Most strings of a table only pass through a job, and
 * creating a JavaScript string for each would cost more than all the rest of their processing.
 *
 * Such strings are valid UTF-8 without zero bytes, so keys and files store them as they are. Readers deliver other
 * text as JavaScript strings.
 */
import { latin1Slice, textAt } from "./native-text.js";

/**
 * Padding after the last text. Texts are copied four bytes at a time, so this many bytes after it must be
 * readable.
 */
export const textSlackBytes = 4;

/** The UTF-16 units that a byte begins, by its high four bits. */
const unitsByNibble = Uint8Array.of(1, 1, 1, 1, 1, 1, 1, 1, 0, 0, 0, 0, 1, 1, 1, 2);

const singleStringsMax = 16;

export class Utf8Texts {
  readonly bytes: Buffer;
  readonly view: DataView;
  /** Text `i` is `bytes[bounds[2 * i], bounds[2 * i + 1])`. */
  readonly bounds: Int32Array;
  readonly length: number;
  /** If set, each byte is a character. */
  readonly isAscii: boolean;
  /** Whether many rows share each text. If so, the strings are cached in `strings`. */
  readonly isShared: boolean;
  strings: (string | undefined)[] | undefined;
  /** Makes all strings at once, if the reader has a cheaper way. It is used when a function turns out to read the column. */
  makeAll: (() => (string | undefined)[]) | undefined;
  #made = 0;

  constructor(
    bytes: Buffer,
    bounds: Int32Array,
    { isAscii = false, isShared = false }: { isAscii?: boolean; isShared?: boolean } = {},
  ) {
    this.isAscii = isAscii;
    this.isShared = isShared;
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.bounds = bounds;
    this.length = bounds.length >> 1;
  }

  at(index: number): string | undefined {
    if (index >= this.length) return undefined;
    const known = this.strings?.[index];
    if (known !== undefined) return known;
    if (this.makeAll !== undefined && ++this.#made === singleStringsMax) this.strings = this.makeAll();
    const [start, end] = [this.bounds[2 * index]!, this.bounds[2 * index + 1]!];
    const text = this.isAscii ? latin1Slice(this.bytes, start, end) : textAt(this.bytes, start, end);
    if (!this.isShared) return text;
    this.strings ??= new Array(this.length).fill(undefined);
    this.strings[index] = text;
    return text;
  }

  /** Returns the `length` of a string without making it. */
  lengthAt(index: number): number {
    const { bytes, view, bounds } = this;
    const start = bounds[2 * index]!;
    const end = bounds[2 * index + 1]!;
    if (this.isAscii) return end - start;
    let units = 0;
    let at = start;
    for (; at + 4 <= end; at += 4) {
      const word = view.getInt32(at, true);
      // A continuation byte begins no unit, and a byte from 0xf0 on begins two.
      const none = ((word & ~(word << 1)) >>> 7) & 0x01010101;
      const two = ((word & (word << 1) & (word << 2) & (word << 3)) >>> 7) & 0x01010101;
      units += Math.imul(0x01010101 + two - none, 0x01010101) >>> 24;
    }
    for (; at < end; at++) units += unitsByNibble[bytes[at]! >> 4]!;
    return units;
  }

  toArray(): string[] {
    return Array.from({ length: this.length }, (_, index) => this.at(index)!);
  }
}

/** Whether `[start, end)` is ASCII without zero bytes. Reads up to three bytes beyond. */
export function isAsciiText(view: DataView, start: number, end: number): boolean {
  let flags = 0;
  let at = start;
  // Subtracting 1 from a zero byte sets its high bit.
  for (; at + 4 < end; at += 4) {
    const word = view.getInt32(at, true);
    flags |= word | (word - 0x01010101);
  }
  if (at < end) {
    const word = view.getInt32(at, true);
    flags |= (word | (word - 0x01010101)) & (-1 >>> (8 * (at + 4 - end)));
  }
  return (flags & 0x80808080) === 0;
}

/** Whether the bytes of a key or of a well-formed string have neither a zero nor a lone surrogate. */
export function isPlainText(bytes: Buffer, start: number, end: number): boolean {
  for (let at = start; at < end; at++)
    if (bytes[at] === 0 || (bytes[at] === 0xed && bytes[at + 1]! >= 0xa0)) return false;
  return true;
}

/** Copies `[start, end)` and returns the end of the copy. Reads and writes up to three bytes beyond. */
export function copyWords(to: DataView, at: number, from: DataView, start: number, end: number): number {
  const shift = (at - start) | 0;
  for (let i = start; i < end; i = (i + 4) | 0) to.setInt32((i + shift) | 0, from.getInt32(i, true), true);
  return (end + shift) | 0;
}

export function viewOf({ buffer, byteOffset, length }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, length);
}
