/**
 * Holds one field of the rows that a task decodes from a shuffle. It keeps numbers, 64-bit integers and dates in typed arrays
 * and text as bytes, as long as all values have one type. It only ever changes to a more general
 * representation, which limits how often the generated loop must be recompiled.
 */

import { isAscii } from "node:buffer";
import { columnTimeOf, dayAt, isDateObject, isDayObject, timeAt } from "@fanfold/job";
import type { Column } from "../columns.js";
import { textAt, utf8Write } from "./native-text.js";
import { copyBuffer } from "./small-buffers.js";
import { copyWords, isAsciiText, isPlainText, textSlackBytes, Utf8Texts } from "./utf8-texts.js";
import { nextValue, seekValue, valuePosition } from "./value-decoder.js";
import * as tag from "./value-tags.js";

const [none, integers, numbers, times, texts, scalars, int64s, objects, days] = [0, 1, 2, 3, 4, 5, 6, 7, 8];

export class DecodedColumn {
  /** The maximum number of rows. An index equal to it marks a missing value. */
  readonly #capacity: number;
  #form: number = none;
  /** The values of a column of integers. For a column of texts, it holds the start and end offset of each. */
  #integers = new Int32Array(0);
  #numbers = new Float64Array(0);
  /** The memory of `#numbers`, for a column of bigints. */
  #int64s = new BigInt64Array(0);
  #scalars: unknown[] = [];
  #bytes: Buffer = Buffer.alloc(0);
  #view: DataView = new DataView(this.#bytes.buffer);
  #used = 0;
  /** For each row, 1 if its value is missing. Allocated at the first such row. */
  #isMissing: Uint8Array | undefined;
  #indices: Int32Array | undefined;

  readonly #isReadOnce: boolean;
  /** Whether the missing values are `null`. */
  #hasNulls = false;

  /** @param isReadOnce whether each value goes to exactly one row, unlike in a join. The column can then hold objects. */
  constructor(capacity: number, isReadOnce = false) {
    this.#isReadOnce = isReadOnce;
    this.#capacity = capacity;
  }

  /** Reads the encoded value at `at` into a row, and returns its end; -1 if the value is an object that the column cannot hold. */
  read(row: number, bytes: Buffer, view: DataView, at: number): number {
    const end = this.#readUsual(row, bytes, view, at);
    if (end >= 0) return end;
    seekValue(at, bytes.length);
    return this.set(row, nextValue(bytes)) ? valuePosition() : -1;
  }

  /** Reads a value of the column's current type, and returns its end; -1 for a value of another type. */
  #readUsual(row: number, bytes: Buffer, view: DataView, at: number): number {
    const head = bytes[at]!;
    const form = this.#form;
    if (head <= tag.valueTrue) {
      if (head >= tag.valueFalse && form === scalars) this.#scalars[row] = head === tag.valueTrue;
      else if (
        this.#isMissing !== undefined &&
        head === (this.#hasNulls ? tag.valueNull : tag.valueUndefined)
      )
        this.#isMissing[row] = 1;
      else return -1;
      return at + 1;
    }
    if (form === texts) {
      if (head === tag.valueAscii || head === tag.valueUtf8)
        return this.#readText(row, view, at + 5, at + 5 + view.getInt32(at + 1, true), false);
      const length = head - tag.valueShortString;
      return length >= 0 && length <= tag.shortStringMax
        ? this.#readText(row, view, at + 1, at + 1 + length, true)
        : -1;
    }
    if (
      head ===
      (form === numbers
        ? tag.valueDouble
        : form === times
          ? tag.valueDate
          : form === days
            ? tag.valueDay
            : -1)
    ) {
      this.#numbers[row] = view.getFloat64(at + 1, true);
      return at + 9;
    }
    if (form !== integers && form !== numbers) return -1;
    let [value, end] = [head & 0x7f, at + 1];
    if (head < tag.valueSmallInt) {
      if (head !== tag.valueInt && head !== tag.valueNegativeInt) return -1;
      value = 0;
      for (let shift = 0, byte = 0x80; byte > 0x7f; shift += 7) {
        byte = bytes[end++]!;
        value |= (byte & 0x7f) << shift;
      }
      if (head === tag.valueNegativeInt) value = ~value;
    }
    if (form === integers) this.#integers[row] = value;
    else this.#numbers[row] = value;
    return end;
  }

  /**
   * Stores a value, and returns whether it could. Unless it is read once, objects are refused, except for a `Date` in a column of dates,
   * from which each reader gets a new `Date`.
   */
  set(row: number, value: unknown): boolean {
    if (typeof value === "number") {
      const isInteger = (value | 0) === value && (value !== 0 || 1 / value > 0);
      if (this.#form === none) this.#change(isInteger ? integers : numbers, row);
      else if (this.#form === integers && !isInteger) this.#change(numbers, row);
      if (this.#form === integers) this.#integers[row] = value;
      else if (this.#form === numbers) this.#numbers[row] = value;
      else return this.#setScalar(row, value);
      return true;
    }
    if (value === null && this.#isReadOnce && this.#isMissing === undefined && !this.#isGeneral)
      this.#hasNulls = true;
    if (value === (this.#hasNulls ? null : undefined)) {
      this.#isMissing ??= new Uint8Array(this.#capacity + 1);
      this.#isMissing[row] = 1;
      return true;
    }
    if (typeof value === "string") return this.#setText(row, value) || this.#setScalar(row, value);
    if (typeof value === "bigint") return this.#setInt64(row, value) || this.#setScalar(row, value);
    if (typeof value !== "object" || value === null) return this.#setScalar(row, value);
    if (!isDateObject(value)) return this.#setObject(row, value);
    const [form, time] = [isDayObject(value) ? days : times, columnTimeOf(value)];
    if (Number.isNaN(time) || (this.#form !== none && this.#form !== form))
      return this.#setObject(row, value);
    if (this.#form === none) this.#change(form, row);
    this.#numbers[row] = time;
    return true;
  }

  get(row: number): unknown {
    if (this.#isMissing?.[row] === 1) return this.#hasNulls ? null : undefined;
    const [form, bounds] = [this.#form, this.#integers];
    if (form === texts) return textAt(this.#bytes, bounds[2 * row]!, bounds[2 * row + 1]!);
    if (form === integers) return this.#integers[row];
    if (form === int64s) return this.#int64s[row];
    if (form === times || form === days) return (form === days ? dayAt : timeAt)(this.#numbers[row]!);
    return form === numbers ? this.#numbers[row] : this.#scalars[row];
  }

  /** Returns the column of the first `count` rows. It is valid until the next change. */
  column(name: string, count: number): Column {
    // One search for a zero is much faster than one in each text.
    if (this.#form === texts && this.#bytes.subarray(0, this.#used).includes(0))
      this.#change(scalars, this.#capacity);
    const [form, isMissing] = [this.#form, this.#isMissing];
    let indices: Int32Array | undefined;
    if (isMissing !== undefined) {
      this.#indices ??= new Int32Array(this.#capacity);
      indices = this.#indices.subarray(0, count);
      for (let row = 0; row < count; row++) indices[row] = isMissing[row] === 1 ? this.#capacity : row;
    }
    const hasNulls = this.#hasNulls;
    if (form === texts) return { name, indices, hasNulls, holds: "texts", values: this.#texts(false) };
    if (form === int64s) return { name, indices, hasNulls, holds: "scalars", values: this.#int64s };
    if (form === times || form === days)
      return { name, indices, hasNulls, holds: form === days ? "days" : "times", values: this.#numbers };
    const values = form === integers ? this.#integers : form === numbers ? this.#numbers : this.#scalars;
    return { name, indices, hasNulls, holds: form === objects ? "any" : "scalars", values };
  }

  /**
   * Returns the whole column, as a dictionary in which joins look rows up. The column must not be changed
   * afterwards.
   */
  shared(): Omit<Column, "name"> {
    if (this.#form === none) this.#change(scalars, 0);
    const column = { ...this.column("", this.#capacity), isDictionary: true };
    return this.#form === texts ? { ...column, values: this.#texts(true) } : column;
  }

  get #isAscii(): boolean {
    return isAscii(this.#bytes.subarray(0, this.#used));
  }

  #texts(isShared: boolean): Utf8Texts {
    return new Utf8Texts(this.#bytes, this.#integers, { isAscii: this.#isAscii, isShared });
  }

  clear(): void {
    if (this.#form === texts) this.#integers.fill(0);
    this.#used = 0;
    this.#isMissing?.fill(0);
    this.#scalars.fill(undefined);
  }

  #readText(row: number, view: DataView, start: number, end: number, isLatin1: boolean): number {
    if (end + textSlackBytes > view.byteLength) return -1;
    const at = this.#reserve(end - start + tag.shortStringMax);
    this.#used =
      isLatin1 && !isAsciiText(view, start, end)
        ? utf8OfLatin1(this.#bytes, at, view, start, end)
        : copyWords(this.#view, at, view, start, end);
    this.#integers[2 * row] = at;
    this.#integers[2 * row + 1] = this.#used;
    return end;
  }

  #setText(row: number, text: string): boolean {
    if (this.#form === none) this.#change(texts, row);
    if (this.#form !== texts) return false;
    const at = this.#reserve(3 * text.length);
    const end = at + utf8Write(this.#bytes, text, at);
    const isWellFormed = (text as string & { isWellFormed(): boolean }).isWellFormed();
    if (!isWellFormed || !isPlainText(this.#bytes, at, end)) return false;
    [this.#integers[2 * row], this.#integers[2 * row + 1], this.#used] = [at, end, end];
    return true;
  }

  #setInt64(row: number, value: bigint): boolean {
    if (this.#form === none) this.#change(int64s, row);
    if (this.#form !== int64s || BigInt.asIntN(64, value) !== value) return false;
    this.#int64s[row] = value;
    return true;
  }

  #setScalar(row: number, value: unknown): boolean {
    if (this.#form === times || this.#form === days || this.#form === objects)
      return this.#setObject(row, value);
    if (this.#form !== scalars) this.#change(scalars, row);
    this.#scalars[row] = value;
    return true;
  }

  #setObject(row: number, value: unknown): boolean {
    if (!this.#isReadOnce) return false;
    if (this.#form !== objects) this.#change(objects, row);
    this.#scalars[row] = value;
    return true;
  }

  get #isGeneral(): boolean {
    return this.#form === scalars || this.#form === objects;
  }

  /** Changes the column's representation, and converts the first `count` rows to it. */
  #change(form: number, count: number): void {
    if (form === scalars || form === objects)
      this.#scalars = Array.from({ length: this.#capacity }, (_, row) =>
        row < count ? this.get(row) : undefined,
      );
    else if (form === integers || form === texts)
      this.#integers = new Int32Array((form === texts ? 2 : 1) * this.#capacity);
    else {
      this.#numbers = new Float64Array(this.#capacity);
      this.#numbers.set(this.#integers);
      this.#int64s = new BigInt64Array(this.#numbers.buffer);
    }
    this.#form = form;
    if (this.#isGeneral && this.#hasNulls) [this.#hasNulls, this.#isMissing] = [false, undefined];
  }

  #reserve(length: number): number {
    const end = this.#used + length + textSlackBytes;
    if (end > this.#bytes.length) {
      const bytes = Buffer.alloc(2 * end + 1024);
      copyBuffer(this.#bytes, bytes);
      [this.#bytes, this.#view] = [bytes, new DataView(bytes.buffer, bytes.byteOffset, bytes.length)];
    }
    return this.#used;
  }
}

/** Decodes an array of values into one row of the columns. Returns false if the array contains an object. */
export function readRow(
  columns: readonly DecodedColumn[],
  row: number,
  bytes: Buffer,
  view: DataView,
  start: number,
): boolean {
  if (columns.length > 0 && (bytes[start] !== tag.valueArray || bytes[start + 1] !== columns.length))
    return false;
  let at = start + 2;
  for (let n = 0; n < columns.length && at >= 0; n++) at = columns[n]!.read(row, bytes, view, at);
  return at >= 0;
}

function utf8OfLatin1(target: Buffer, first: number, source: DataView, start: number, end: number): number {
  let at = first;
  for (let i = start; i < end; i++) {
    const code = source.getUint8(i);
    if (code >= 0x80) target[at++] = 0xc0 | (code >> 6);
    target[at++] = code < 0x80 ? code : code & 0xbf;
  }
  return at;
}
