/**
 * Writes rows as CSV, TSV or JSON lines directly into a byte buffer. Ordinary numbers, dates and strings need no
 * intermediate string, also within nested JSON; the format supplies the text of all other values.
 */
import { dayAt, isDateObject, isDayObject, timeAt, timeKindOf } from "@fanfold/job";
import {
  type Column,
  copyWords,
  holdsDates,
  isPlainPrototype,
  numberTextMax,
  putNumberText,
  Utf8Texts,
  viewOf,
} from "@fanfold/records";
import type { OutputFile } from "@fanfold/stores";
import type { CellForm } from "../values/date-writer.js";
import { isPlainJson, jsonPartText } from "../values/json-text.js";
import { isPlainDate, putTime } from "../values/time-bytes.js";
import { msPerDay } from "../values/whole-days.js";

export interface LineFormat {
  /** The fields of a row, in the order of its cells. */
  readonly names: readonly string[];
  /** The text before each cell, followed by the text after the last one. */
  readonly frame: readonly string[];
  /** The ASCII characters, at most three, that need an escape or quotes, beside the control characters. */
  readonly special: string;
  /** Whether ordinary strings are written between double quotes. */
  readonly quotesStrings: boolean;
  /** Whether a row whose cells are all empty is refused, and so left to the sink's general code. */
  readonly refusesEmpty: boolean;
  /** Whether a list or object is written as `jsonFieldText` writes it, unless its field has the form "own". */
  readonly nestsJson?: boolean;
  /** Whether a day is written as `2024-01-31` in a field of the form "usual". */
  readonly shortensDays?: boolean;
  /** The form of each field. Default: "usual". */
  readonly forms?: readonly CellForm[] | undefined;
  /** Whether a string without special characters can be written as it is. It must hold for one that begins and ends with a visible ASCII character after `#`. */
  isOrdinary(text: string): boolean;
  /**
   * Returns the text of a value that is not an ordinary number, date or string. An error leaves the whole row to
   * the sink's general code.
   */
  textOf(value: unknown, field: number): string;
}

const flushedBytes = 128 * 1024;
/** The largest batch. A batch is buffered whole, so that it can be undone. */
const batchBytesMax = 16 * 1024 * 1024;
/** Longer strings are checked and encoded faster by Node's own code. */
const loopedCharsMax = 64;
/** The room for a number, a time or a short string, and for one byte of punctuation after it. */
const scalarBytesMax = Math.max(numberTextMax, 3 * loopedCharsMax + 2) + 1;
/** Deeper parts are left to `jsonPartText`, which detects cycles. */
const depthMax = 32;

/**
 * The fast path for writing rows. Each `write` method returns false and appends nothing if a row is unusual.
 * The sink's general code then writes it or reports its error.
 */
export class LineWriter {
  readonly #file: OutputFile;
  readonly #format: LineFormat;
  /**
   * The field names as object keys, which are interned and so compared by address. Undefined if no object can
   * have them in this order.
   */
  readonly #keys: readonly string[] | undefined;
  readonly #frame: DataView;
  readonly #frameStarts: Int32Array;
  readonly #isSpecial = new Uint8Array(0x80).fill(1, 0, 0x20);
  readonly #hasPlainTimes: boolean;
  readonly #forms: readonly CellForm[];
  #bytes: Buffer = Buffer.allocUnsafe(1024);
  #view: DataView = viewOf(this.#bytes);
  /** Each of the special characters, in all four bytes of a word. */
  readonly #specialWords: Int32Array;
  /** For each field, the texts of `undefined`, `null`, `false` and `true`, once they were needed. */
  readonly #constants: (string | undefined)[];
  #end = 0;
  #rows = 0;

  constructor(file: OutputFile, format: LineFormat) {
    this.#file = file;
    this.#format = format;
    const { names, frame, special } = format;
    const keys = Object.keys(Object.fromEntries(names.map((name) => [name, true])));
    this.#keys = names.every((name, n) => name === keys[n]) ? keys : undefined;
    this.#hasPlainTimes = !/[\d.:TZ-]/.test(special);
    this.#forms = format.forms ?? names.map(() => "usual");
    this.#frame = viewOf(Buffer.from(`${frame.join("")}    `));
    this.#frameStarts = new Int32Array(frame.length + 1);
    for (const [n, text] of frame.entries())
      this.#frameStarts[n + 1] = this.#frameStarts[n]! + Buffer.byteLength(text);
    this.#constants = new Array(4 * names.length).fill(undefined);
    this.#specialWords = Int32Array.from(
      Buffer.from(special.padEnd(3, special)),
      (code) => code * 0x01010101,
    );
    for (const code of Buffer.from(special)) this.#isSpecial[code] = 1;
  }

  /** Writes a plain object that has exactly the format's fields, in the same order. */
  writeObject(row: unknown): boolean {
    const keys = this.#keys;
    if (keys === undefined || typeof row !== "object" || row === null || Array.isArray(row)) return false;
    if (!isPlainPrototype(Object.getPrototypeOf(row))) return false;
    let at = this.#end;
    let n = 0;
    for (const key in row) {
      if (key !== keys[n]) return false;
      at = this.#putCell((row as Record<string, unknown>)[key], n++, at);
      if (at < 0) return false;
    }
    return n === keys.length && this.#commit(this.#endLine(this.#end, at), 1);
  }

  writeCells(cells: readonly unknown[]): boolean {
    let at = this.#end;
    for (let n = 0; n < cells.length && at >= 0; n++) at = this.#putCell(cells[n], n, at);
    return this.#commit(this.#endLine(this.#end, at), 1);
  }

  /** Writes a batch, given as one column for each of the format's fields. */
  writeColumns(given: readonly Column[], count: number): boolean {
    // With one shape, the reads of their properties stay fast.
    const columns = given.map(({ values, indices, holds }) => ({
      values,
      indices,
      texts: values instanceof Utf8Texts ? values : undefined,
      doubles: values instanceof Float64Array ? values : undefined,
      length: values.length,
      isTime: holdsDates(holds),
      isDay: holds === "days",
    }));
    let at = this.#end;
    for (let row = 0; row < count; row++) {
      const start = at;
      for (let n = 0; n < columns.length && at >= 0; n++) {
        const { values, texts, doubles, length, indices, isTime, isDay } = columns[n]!;
        const index = indices === undefined ? row : indices[row]!;
        const end = texts === undefined ? -1 : this.#putText(texts, index, n, at);
        if (end >= 0 || index >= length) {
          at = end >= 0 ? end : this.#putCell(undefined, n, at);
          continue;
        }
        const value = texts?.at(index) ?? doubles?.[index] ?? (values as ArrayLike<unknown>)[index];
        if (isTime && value !== undefined)
          at = this.#putTime(value as number, isDay, n, this.#putFrame(n, at));
        else at = this.#putCell(value, n, at);
      }
      at = this.#endLine(start, at);
      if (at < 0 || at > batchBytesMax) return false;
    }
    return this.#commit(at, count);
  }

  /** Flushes buffered lines. Call it before anything else is written to the file. */
  flush(): void {
    if (this.#end === 0) return;
    this.#file.writeRange(this.#bytes, 0, this.#end, this.#rows);
    [this.#end, this.#rows] = [0, 0];
  }

  #commit(end: number, rows: number): boolean {
    if (end < 0) return false;
    this.#end = end;
    this.#rows += rows;
    if (end >= flushedBytes) this.flush();
    return true;
  }

  /** Ends a line. Like the `put` methods, it returns the position after what it wrote, or -1. */
  #endLine(start: number, at: number): number {
    if (at < 0) return -1;
    const end = this.#putFrame(this.#format.names.length, at);
    return this.#format.refusesEmpty && end - start === this.#frameStarts.at(-1) ? -1 : end;
  }

  /** Writes the text before cell `n`, and reserves room for a number or a short string after it. */
  #putFrame(n: number, start: number): number {
    const from = this.#frameStarts[n]!;
    const length = this.#frameStarts[n + 1]! - from;
    this.#reserve(start + length + scalarBytesMax);
    return copyWords(this.#view, start, this.#frame, from, from + length);
  }

  /** Copies the bytes of an ordinary string, with the text before it. */
  #putText({ view, bounds, length }: Utf8Texts, index: number, n: number, start: number): number {
    if (index >= length || this.#forms[n] === "own") return -1;
    const from = bounds[2 * index]!;
    const to = bounds[2 * index + 1]!;
    const { quotesStrings } = this.#format;
    if (to === from || to - from > flushedBytes) return -1;
    if (!quotesStrings && !(isPlainEnd(view.getUint8(from)) && isPlainEnd(view.getUint8(to - 1)))) return -1;
    let at = this.#putFrame(n, start);
    const bytes = this.#reserve(at + to - from + 8);
    if (quotesStrings) bytes[at++] = 0x22;
    const own = this.#view;
    const a = this.#specialWords[0]!;
    const b = this.#specialWords[1]!;
    const c = this.#specialWords[2]!;
    let found = 0;
    for (let i = from; i < to; i = (i + 4) | 0) {
      const word = view.getInt32(i, true);
      own.setInt32((at + i - from) | 0, word, true);
      // A subtraction sets the high bit of an ASCII byte that is a control character, or that the XOR has made zero.
      const low =
        (word - 0x20202020) |
        ((word ^ a) - 0x01010101) |
        ((word ^ b) - 0x01010101) |
        ((word ^ c) - 0x01010101);
      found |= low & ~word & (to - i >= 4 ? -1 : (1 << ((to - i) << 3)) - 1);
    }
    at += to - from;
    if (quotesStrings) bytes[at++] = 0x22;
    return (found & 0x80808080) === 0 ? at : -1;
  }

  #putCell(value: unknown, n: number, start: number): number {
    const at = this.#putFrame(n, start);
    if (this.#forms[n] === "own") return this.#putOther(value, n, at);
    let end = -1;
    if (typeof value === "number") end = putNumberText(this.#bytes, at, value);
    else if (typeof value === "string" && value.length <= loopedCharsMax && this.#format.isOrdinary(value))
      end = this.#putString(value, at);
    else if (isPlainDate(value)) return this.#putTime((value as Date).getTime(), isDayObject(value), n, at);
    else if (typeof value === "object" && value !== null && this.#format.nestsJson && !isDateObject(value))
      return timeKindOf(value) ? this.#putOther(value, n, at) : this.#putNested(value, at);
    return end < 0 ? this.#putOther(value, n, at) : end;
  }

  #putNested(value: object, at: number): number {
    try {
      // Where `JSON.stringify` gives the right text, it is about as fast, and much faster for long fractions.
      return isPlainJson(value, 1) ? this.#putAsIs(JSON.stringify(value), at) : this.#putPart(value, 1, at);
    } catch {
      return -1;
    }
  }

  /** Writes the text of `jsonPartText`, without a string for common values. Leaves room for one more byte. */
  #putPart(value: unknown, depth: number, at: number): number {
    if (at > batchBytesMax) return -1;
    const bytes = this.#reserve(at + scalarBytesMax);
    let end = -1;
    if (typeof value === "number") end = putNumberText(bytes, at, value);
    else if (typeof value === "string" && value.length <= loopedCharsMax) end = this.#putString(value, at);
    else if (typeof value === "object" && value !== null && depth <= depthMax) {
      const isList = Array.isArray(value);
      const isLiteral = Object.getPrototypeOf(value) === (isList ? Array.prototype : Object.prototype);
      // With either property, even a literal may have a text of its own.
      if (isLiteral && !("toJSON" in value || Symbol.toStringTag in value))
        return isList ? this.#putList(value, depth + 1, at) : this.#putFields(value, depth + 1, at);
      if (isPlainDate(value)) end = putTime(bytes, at + 1, (value as Date).getTime());
      if (end >= 0) bytes[at] = bytes[end++] = 0x22;
    }
    return end >= 0 ? end : this.#putAsIs(jsonPartText(value, depth), at);
  }

  #putList(list: readonly unknown[], depth: number, start: number): number {
    let at = start;
    this.#bytes[at++] = 0x5b;
    for (const item of list) {
      if (at > start + 1) this.#bytes[at++] = 0x2c;
      at = this.#putPart(item, depth, at);
      if (at < 0) return -1;
    }
    this.#reserve(at + 2)[at] = 0x5d;
    return at + 1;
  }

  #putFields(fields: object, depth: number, start: number): number {
    let at = start;
    this.#bytes[at++] = 0x7b;
    for (const name of Object.keys(fields)) {
      if (at > start + 1) this.#bytes[at++] = 0x2c;
      at = this.#putPart(name, depth, at);
      if (at < 0) return -1;
      this.#bytes[at++] = 0x3a;
      at = this.#putPart((fields as Record<string, unknown>)[name], depth, at);
      if (at < 0) return -1;
    }
    this.#reserve(at + 2)[at] = 0x7d;
    return at + 1;
  }

  #putTime(time: number, isDay: boolean, n: number, at: number): number {
    const { quotesStrings, shortensDays } = this.#format;
    const form = isDay && shortensDays && this.#forms[n] === "usual" ? "days" : this.#forms[n];
    const isIso = this.#hasPlainTimes && (form === "days" ? time % msPerDay === 0 : form !== "own");
    let end = isIso ? putTime(this.#bytes, quotesStrings ? at + 1 : at, time) : -1;
    if (end < 0) return this.#putOther(isDay ? dayAt(time) : timeAt(time), n, at);
    if (form === "days") end -= "T00:00:00.000Z".length;
    if (!quotesStrings) return end;
    this.#bytes[at] = 0x22;
    this.#bytes[end] = 0x22;
    return end + 1;
  }

  #putString(text: string, start: number): number {
    const bytes = this.#bytes;
    const isSpecial = this.#isSpecial;
    const { quotesStrings } = this.#format;
    let at = start;
    if (quotesStrings) bytes[at++] = 0x22;
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code < 0x80) {
        if (isSpecial[code] === 1) return -1;
        bytes[at++] = code;
        continue;
      }
      if (code >= 0xd800 && code < 0xe000) return -1;
      if (code < 0x800) bytes[at++] = 0xc0 | (code >> 6);
      else {
        bytes[at++] = 0xe0 | (code >> 12);
        bytes[at++] = 0x80 | ((code >> 6) & 0x3f);
      }
      bytes[at++] = 0x80 | (code & 0x3f);
    }
    if (quotesStrings) bytes[at++] = 0x22;
    return at;
  }

  #putOther(value: unknown, n: number, at: number): number {
    if (typeof value === "string" && value.length > flushedBytes) return -1;
    let text: string;
    try {
      const constant =
        value === undefined ? 0 : value === null ? 1 : typeof value === "boolean" ? 2 + Number(value) : -1;
      if (constant >= 0) this.#constants[4 * n + constant] ??= this.#format.textOf(value, n);
      text = constant >= 0 ? this.#constants[4 * n + constant]! : this.#format.textOf(value, n);
    } catch {
      return -1;
    }
    return this.#putAsIs(text, at);
  }

  /** Writes a text without escaping it, and leaves room for one more byte. */
  #putAsIs(text: string, at: number): number {
    if (text.length > batchBytesMax) return -1;
    const bytes = this.#reserve(at + 3 * text.length + 1);
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code >= 0x80 || text.length > loopedCharsMax / 2) return at + bytes.write(text, at);
      bytes[at + i] = code;
    }
    return at + text.length;
  }

  #reserve(end: number): Buffer {
    if (end <= this.#bytes.length) return this.#bytes;
    this.#bytes = Buffer.concat([this.#bytes], Math.max(end, 2 * this.#bytes.length));
    this.#view = viewOf(this.#bytes);
    return this.#bytes;
  }
}

function isPlainEnd(byte: number): boolean {
  return byte > 0x23 && byte < 0x7f;
}
