/**
 * Keeps strings as bytes until a function needs them. Most strings of a table only pass through a job, and
 * creating a JavaScript string for each would cost more than all the rest of their processing.
 *
 * Such strings are ASCII without zero bytes, so keys, values and files all store them as they are. Readers
 * deliver other text as JavaScript strings.
 */
import { latin1Slice } from "./native-text.js";

/**
 * Padding after the last text. Texts are copied four bytes at a time, so this many bytes after it must be
 * readable.
 */
export const textSlackBytes = 4;

export class AsciiTexts {
  readonly bytes: Buffer;
  readonly view: DataView;
  /** Text `i` is `bytes[bounds[2 * i], bounds[2 * i + 1])`. */
  readonly bounds: Int32Array;
  readonly length: number;
  /** Whether many rows share each text. If so, the strings are cached in `strings`. */
  readonly isShared: boolean;
  strings: (string | undefined)[] | undefined;

  constructor(bytes: Buffer, bounds: Int32Array, isShared = false) {
    this.isShared = isShared;
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.bounds = bounds;
    this.length = bounds.length >> 1;
  }

  at(index: number): string | undefined {
    if (index >= this.length) return undefined;
    const text =
      this.strings?.[index] ?? latin1Slice(this.bytes, this.bounds[2 * index]!, this.bounds[2 * index + 1]!);
    if (!this.isShared) return text;
    this.strings ??= new Array(this.length).fill(undefined);
    this.strings[index] = text;
    return text;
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

/** Copies `[start, end)` and returns the end of the copy. Reads and writes up to three bytes beyond. */
export function copyWords(to: DataView, at: number, from: DataView, start: number, end: number): number {
  const shift = (at - start) | 0;
  for (let i = start; i < end; i = (i + 4) | 0) to.setInt32((i + shift) | 0, from.getInt32(i, true), true);
  return (end + shift) | 0;
}
