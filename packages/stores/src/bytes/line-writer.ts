/**
 * Builds lines byte by byte. For numbers and short texts, that is several times faster than building a string
 * and encoding it.
 */
import type { OutputFile } from "./output-file.js";

/** The size of the line buffer. It grows for a longer line. */
const bufferBytes = 64 * 1024;
/** Longer texts are encoded faster by Node than by a loop. */
const loopedTextMax = 64;
/** The most bytes that one UTF-16 code unit takes in UTF-8. */
const bytesPerUnitMax = 3;
/** The space for a 31-bit integer, which is written in words of four digits. */
const digitBytesMax = 12;

export class LineWriter {
  readonly #file: OutputFile;
  #buffer: Buffer = Buffer.allocUnsafeSlow(bufferBytes);
  #view: DataView = new DataView(this.#buffer.buffer);
  /** Flags for the ASCII characters that need escaping. */
  readonly #isSpecial: Uint8Array;
  #filled = 0;
  /** The start of the current, unfinished line. */
  #lineStart = 0;
  #lines = 0;

  constructor(file: OutputFile, special: string) {
    if (fourDigits[1] === 0) fillDigits();
    this.#file = file;
    this.#isSpecial = new Uint8Array(128);
    for (const character of special) this.#isSpecial[character.charCodeAt(0)] = 1;
  }

  /** Writes a number as JavaScript prints it. */
  number(value: number): void {
    if (value >= 0 && (value | 0) === value) this.#digits(value | 0);
    else this.text(String(value));
  }

  /**
   * Writes a short ASCII text that needs no escaping. For any other text, it writes nothing and returns
   * false.
   */
  plain(text: string): boolean {
    if (this.#filled + loopedTextMax > this.#buffer.length) this.#makeRoom(loopedTextMax);
    const end = putPlain(this.#view, this.#filled, text, this.#isSpecial);
    if (end >= 0) this.#filled = end;
    return end >= 0;
  }

  /**
   * Writes the leading cells of a row that are integers or plain texts, each followed by a separator, and
   * ends the line if no others remain. Returns how many cells it wrote. One loop over local variables is
   * faster than a call per cell.
   */
  simpleCells(cells: readonly unknown[], separator: number): number {
    const view = this.#view;
    const last = this.#buffer.length - loopedTextMax;
    let at = this.#filled;
    let count = 0;
    for (; count < cells.length && at < last; count += 1) {
      const cell = cells[count];
      let end = -1;
      if (typeof cell === "string") end = putPlain(view, at, cell, this.#isSpecial);
      else if (typeof cell === "number" && cell >= 0 && (cell | 0) === cell)
        end = putDigits(view, at, cell | 0);
      if (end < 0) break;
      view.setUint8(end, separator);
      at = end + 1;
    }
    this.#filled = at;
    if (count > 0 && count === cells.length) {
      view.setUint8(at - 1, lineFeed);
      this.#lineStart = at;
      this.#lines += 1;
    }
    return count;
  }

  /** Writes a text as it is. */
  text(text: string): void {
    const most = text.length * bytesPerUnitMax;
    if (this.#filled + most > this.#buffer.length) this.#makeRoom(Buffer.byteLength(text));
    this.#filled += this.#buffer.write(text, this.#filled);
  }

  byte(code: number): void {
    if (this.#filled === this.#buffer.length) this.#makeRoom(1);
    this.#buffer[this.#filled] = code;
    this.#filled += 1;
  }

  /** Ends the line of a record. */
  end(): void {
    this.byte(lineFeed);
    this.#lineStart = this.#filled;
    this.#lines += 1;
  }

  /** Discards the current, unfinished line. */
  drop(): void {
    this.#filled = this.#lineStart;
  }

  /**
   * Passes all finished lines to the file. Call it before anything else is written there, and before the file
   * is closed.
   */
  flush(): void {
    if (this.#lineStart > 0) this.#file.writeRange(this.#buffer, 0, this.#lineStart, this.#lines);
    this.#buffer.copyWithin(0, this.#lineStart, this.#filled);
    this.#filled -= this.#lineStart;
    this.#lineStart = 0;
    this.#lines = 0;
  }

  #makeRoom(bytes: number): void {
    this.flush();
    const needed = this.#filled + bytes;
    if (needed <= this.#buffer.length) return;
    const larger = Buffer.allocUnsafeSlow(Math.max(needed, 2 * this.#buffer.length));
    this.#buffer.copy(larger, 0, 0, this.#filled);
    this.#buffer = larger;
    this.#view = new DataView(larger.buffer);
  }

  #digits(value: number): void {
    if (this.#filled + digitBytesMax > this.#buffer.length) this.#makeRoom(digitBytesMax);
    this.#filled = putDigits(this.#view, this.#filled, value);
  }
}

/** Returns where the text ends, or -1 if it is long or not ordinary ASCII. */
function putPlain(view: DataView, start: number, text: string, isSpecial: Uint8Array): number {
  const { length } = text;
  if (length > loopedTextMax) return -1;
  for (let i = 0; i < length; i += 1) {
    const code = text.charCodeAt(i);
    if (code > 127 || isSpecial[code] === 1) return -1;
    view.setUint8(start + i, code);
  }
  return start + length;
}

/**
 * Writes an integer four digits at a time, and returns where the digits end. It may overwrite up to three
 * bytes after them.
 */
function putDigits(view: DataView, start: number, value: number): number {
  const high = (value / 10_000) | 0;
  const highest = (high / 10_000) | 0;
  const head = fourDigits[highest > 0 ? highest : high > 0 ? high : value]!;
  const leadingZeros = Math.clz32(head | 1) >> 3;
  let at = start;
  view.setInt32(at, (head | zeros) << (leadingZeros << 3));
  at += 4 - leadingZeros;
  if (highest > 0) {
    view.setInt32(at, fourDigits[high - highest * 10_000]! | zeros);
    at += 4;
  }
  if (high > 0) {
    view.setInt32(at, fourDigits[value - high * 10_000]! | zeros);
    at += 4;
  }
  return at;
}

/** The digits of each number below 10,000, one per byte. */
const fourDigits = new Int32Array(10_000);

function fillDigits(): void {
  for (let value = 1; value < fourDigits.length; value += 1)
    fourDigits[value] = (fourDigits[(value / 10) | 0]! << 8) | (value % 10);
}

const lineFeed = 10;
/** The character `0` in each of four bytes. */
const zeros = 0x30303030;
