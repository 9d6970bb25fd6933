/**
 * Turns any plain, structured-clonable value into bytes, the same bytes for the same value.
 *
 * Intuition: values are opaque to the shuffle (it never compares them), so the form is chosen for size and speed:
 * a tag byte, then as little as the value needs. Numbers and short strings, which most values are, take a few
 * instructions and no allocation.
 *
 * Supported: undefined, null, booleans, numbers (with -0 and NaN), bigints, strings (with lone surrogates),
 * dates (also invalid), Temporal values, ArrayBuffer, Buffer, typed arrays and DataView, arrays (holes become undefined),
 * plain and null-prototype objects (own enumerable string keys, in order), Map, Set, RegExp, Decimal, raw JSON, and the
 * built-in errors (class, message, cause). An object that is referenced twice is decoded as two objects. For class
 * instances, see `stored-instance.ts`. Anything else is rejected, with its path.
 */

import {
  builtInNameOf,
  columnTimeOf,
  Decimal,
  FanfoldError,
  finerNanosOf,
  isDatePrototype,
  isDayObject,
  isErrorObject,
  isInstanceCopy,
  isRawJson,
  KeyMap,
  lostFieldsOf,
  temporalKindOf,
  temporalKinds,
} from "@fanfold/job";
import { valueBytesMax, valueDepthMax } from "../limits.js";
import { copyBytes } from "./compare-bytes.js";
import { copyMagnitude, loadMagnitude } from "./magnitudes.js";
import { ucs2Write, utf8Write } from "./native-text.js";
import {
  doubleView,
  isMinusZero,
  numberBytesMax,
  putDouble,
  putDoubleBytes,
  putInteger,
  putNumber,
} from "./number-values.js";
import { isPlainPrototype } from "./plain-prototypes.js";
import { copyBuffer } from "./small-buffers.js";
import { conversionOf, isStoredAsDate, storedInstance } from "./stored-instance.js";
import { classOf, unsupportedValue } from "./unsupported-value.js";
import * as tag from "./value-tags.js";

/** Strings up to this length are encoded with a loop, which is faster for them than a native call. */
export const loopedStringMax = 24;

/** Encodes one value at a time into `bytes`, which it reuses. Not re-entrant. */
export class ValueEncoder {
  /** The last encoded value, in `[0, length)`. The buffer is replaced when a value does not fit. */
  bytes: Buffer = Buffer.allocUnsafeSlow(4096);
  length = 0;
  /**
   * The key or index at each depth of the path to the part that is being written. It is read only for the error if
   * that part cannot be encoded.
   */
  readonly #path: (string | number)[] = [];
  readonly #bufferClass: number;
  #takesInstances = true;
  /** Set to leave out the digits of times below a millisecond. */
  cutsTimes = false;

  /** @param bufferClass 0 encodes for a hash, in which a `Buffer` is a plain `Uint8Array`, a day a plain `Date`, and raw JSON a bare object */
  constructor(bufferClass: number = tag.bufferClass) {
    this.#bufferClass = bufferClass;
  }

  /**
   * Encodes `value` and returns its length in bytes.
   *
   * @throws `VALUE_UNSUPPORTED` with the path to what cannot be carried, `VALUE_TOO_LARGE` beyond 256 MiB.
   */
  encode(value: unknown): number {
    this.length = 0;
    if (
      typeof value === "number" &&
      value >= 0 &&
      value < 128 &&
      (value | 0) === value &&
      !isMinusZero(value)
    ) {
      this.bytes[0] = tag.valueSmallInt | value;
      this.length = 1;
      return 1;
    }
    this.#write(value, 0);
    return this.length;
  }

  /**
   * Encodes several numbers one after another, and returns their length in bytes. Partial sums are shuffled
   * in this form. It is not an ordinary encoded value, so only the readers of partial sums can decode it.
   */
  encodeNumbers(numbers: readonly number[]): number {
    this.length = 0;
    for (const number of numbers) this.#writeNumber(number);
    return this.length;
  }

  /**
   * Encodes a string directly into `target` at `at`, which saves a copy of large values, and returns its length.
   * Returns -1 if the value is not a string that certainly fits; use `encode` then.
   */
  encodeInto(value: unknown, target: Buffer, at: number): number {
    if (typeof value !== "string" || value.length <= loopedStringMax) return -1;
    if (at + value.length * 3 + 8 > target.length) return -1;
    const own = this.bytes;
    this.bytes = target;
    this.length = at;
    this.#writeLongString(value);
    this.bytes = own;
    return this.length - at;
  }

  /**
   * Appends a value to the bytes written since `length` was set to 0. With `appendArrayHead`, this encodes an
   * array without creating one.
   */
  append(value: unknown): void {
    this.#write(value, 0);
  }

  /** Encodes a field of a row, and returns its length; -1 unless it is plain data. */
  tryField(value: unknown): number {
    [this.length, this.#takesInstances] = [0, false];
    try {
      this.#write(value, 1);
      return this.length;
    } catch {
      return -1;
    } finally {
      this.#takesInstances = true;
    }
  }

  /** Appends `count` numbers, with `undefined` in place of `NaN`. */
  appendNumbers(numbers: Float64Array, from: number, count: number): void {
    if (this.length + count * numberBytesMax > this.bytes.length) this.#reserve(count * numberBytesMax);
    const { bytes } = this;
    let at = this.length;
    for (let i = from; i < from + count; i++) {
      const value = numbers[i]!;
      if ((value | 0) === value && !isMinusZero(value)) at = putInteger(bytes, at, value | 0);
      else if (Number.isNaN(value)) bytes[at++] = tag.valueUndefined;
      else {
        doubleView[0] = value;
        at = putDoubleBytes(bytes, at, tag.valueDouble);
      }
    }
    this.length = at;
  }

  /** Appends values that are encoded already. */
  appendEncoded(bytes: Buffer, start: number, end: number): void {
    this.#reserve(end - start);
    copyBytes(this.bytes, this.length, bytes, start, end);
    this.length += end - start;
  }

  appendArrayHead(length: number): void {
    this.#put(tag.valueArray);
    this.#writeVarint(length);
  }

  /** Returns the header that precedes `length` raw bytes in an encoded value. */
  headOfBytes(length: number): Buffer {
    this.length = 0;
    this.#put(tag.valueView);
    this.#put(0);
    this.#writeVarint(length);
    return this.copy();
  }

  /** A copy of the last encoded value. */
  copy(): Buffer {
    const copy = Buffer.allocUnsafeSlow(this.length);
    copyBuffer(this.bytes, copy, 0, 0, this.length);
    return copy;
  }

  /** Writes any value. It avoids a `switch` on `typeof`, which would make V8 compute the name of the type. */
  #write(value: unknown, depth: number): void {
    if (typeof value === "number") this.#writeNumber(value);
    else if (typeof value === "string") this.#writeString(value);
    else if (value === null) this.#put(tag.valueNull);
    else if (typeof value === "object") this.#writeObject(value, depth);
    else if (typeof value === "boolean") this.#put(value ? tag.valueTrue : tag.valueFalse);
    else if (value === undefined) this.#put(tag.valueUndefined);
    else if (typeof value === "bigint") this.#writeBigint(value);
    else throw this.#unsupported(typeof value === "function" ? "a function" : "a symbol", depth);
  }

  #writeNumber(value: number): void {
    if (this.length + numberBytesMax > this.bytes.length) this.#reserve(numberBytesMax);
    this.length = putNumber(this.bytes, this.length, value);
  }

  #writeVarint(value: number): void {
    let rest = value;
    while (rest > 0x7f) {
      this.#put((rest & 0x7f) | 0x80);
      rest = Math.floor(rest / 128);
    }
    this.#put(rest);
  }

  #writeBigint(value: bigint): void {
    const count = loadMagnitude(value);
    this.#put(value < 0n ? tag.valueNegativeBigint : tag.valueBigint);
    this.#writeVarint(count);
    this.#reserve(count);
    copyMagnitude(this.bytes, this.length, count, 0);
    this.length += count;
  }

  #writeString(text: string): void {
    const length = text.length;
    if (length > loopedStringMax) {
      this.#writeLongString(text);
      return;
    }
    this.#reserve(length * 2 + 2);
    const bytes = this.bytes;
    const start = this.length + 1;
    let i = 0;
    for (; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit > 0xff) break;
      bytes[start + i] = unit;
    }
    if (i < length) {
      this.#writeUtf16(text);
      return;
    }
    bytes[this.length] = tag.valueShortString + length;
    this.length = start + length;
  }

  /** Writes a long string. The encoding depends on the text alone, so that equal strings have equal bytes. */
  #writeLongString(text: string): void {
    if (!(text as string & { isWellFormed(): boolean }).isWellFormed()) {
      this.#writeUtf16(text);
      return;
    }
    // Reserve the worst case of three bytes per UTF-16 code unit. For long texts, counting the bytes costs
    // less than reserving that much.
    this.#reserve(5 + (text.length > 0x10000 ? Buffer.byteLength(text, "utf8") : text.length * 3));
    const written = utf8Write(this.bytes, text, this.length + 5);
    this.bytes[this.length] = written === text.length ? tag.valueAscii : tag.valueUtf8;
    this.bytes.writeUInt32LE(written, this.length + 1);
    this.length += 5 + written;
  }

  #writeUtf16(text: string): void {
    this.#put(tag.valueUtf16);
    this.#writeVarint(text.length);
    this.#reserve(text.length * 2);
    this.length += ucs2Write(this.bytes, text, this.length);
  }

  #writeObject(value: object, depth: number): void {
    if (depth >= valueDepthMax) {
      throw this.#unsupported(
        `a value that is nested deeper than ${valueDepthMax} levels or contains itself`,
        depth,
      );
    }
    if (Array.isArray(value)) {
      this.#writeArray(value, depth);
      return;
    }
    const prototype = Object.getPrototypeOf(value) as object | null;
    if (prototype === Object.prototype) {
      if (isInstanceCopy(value)) this.#writeInstance(value, depth);
      else this.#writeFields(tag.valueObject, value, depth);
      return;
    }
    if (prototype === null) {
      if (this.#bufferClass !== 0 && isRawJson(value)) {
        this.#put(tag.valueRawJson);
        this.#writeString(value.rawJSON);
      } else this.#writeFields(tag.valueBareObject, value, depth);
      return;
    }
    if (isDatePrototype(prototype)) this.#writeDate(value as Date);
    else if (isPlainPrototype(prototype)) this.#writeFields(tag.valueObject, value, depth);
    else this.#writeBuiltIn(value, prototype, depth);
  }

  #writeArray(array: readonly unknown[], depth: number): void {
    this.appendArrayHead(array.length);
    for (let i = this.#writeShortItems(array); i < array.length; i++) {
      const item = array[i];
      if (typeof item === "number") this.#writeNumber(item);
      else {
        this.#path[depth] = i;
        this.#write(item, depth + 1);
      }
    }
  }

  /**
   * Writes the leading numbers and short Latin-1 strings of an array in one fast loop, and returns their
   * count. Most rows contain nothing else.
   */
  #writeShortItems(array: readonly unknown[]): number {
    const { bytes } = this;
    let at = this.length;
    let count = 0;
    for (; count < array.length && at + loopedStringMax + 1 < bytes.length; count++) {
      const item = array[count];
      if (typeof item === "number") at = putNumber(bytes, at, item);
      else if (typeof item !== "string" || item.length > loopedStringMax) break;
      else {
        let units = 0;
        for (let i = 0; i < item.length; i++) {
          const unit = item.charCodeAt(i);
          units |= unit;
          bytes[at + 1 + i] = unit;
        }
        if (units > 0xff) break;
        bytes[at] = tag.valueShortString + item.length;
        at += 1 + item.length;
      }
    }
    this.length = at;
    return count;
  }

  #writeFields(kind: number, value: object, depth: number): void {
    const names = Object.keys(value);
    this.#put(kind);
    this.#writeVarint(names.length);
    for (const name of names) {
      this.#writeString(name);
      const field = (value as Readonly<Record<string, unknown>>)[name];
      if (typeof field === "number") this.#writeNumber(field);
      else if (typeof field === "string") this.#writeString(field);
      else {
        this.#path[depth] = name;
        this.#write(field, depth + 1);
      }
    }
  }

  #writeDate(date: Date): void {
    const time = this.cutsTimes ? date.getTime() : columnTimeOf(date);
    const isFine = Number.isNaN(time) && !Number.isNaN(date.getTime());
    const head = isFine
      ? tag.valueFineTime
      : this.#bufferClass !== 0 && isDayObject(date)
        ? tag.valueDay
        : tag.valueDate;
    this.#reserve(numberBytesMax);
    this.length = putDouble(this.bytes, this.length, head, isFine ? date.getTime() : time);
    if (isFine) this.#writeVarint(finerNanosOf(date));
  }

  #writeBuiltIn(value: object, prototype: object, depth: number): void {
    const temporal = temporalKindOf(value);
    const kind =
      temporal || value instanceof Decimal || ArrayBuffer.isView(value)
        ? undefined
        : builtInNameOf(prototype);
    if (temporal !== undefined) {
      this.#put(tag.valueTemporal);
      this.#put(temporalKinds.indexOf(temporal));
      this.#writeString(String(value));
    } else if (value instanceof Decimal) {
      this.#put(tag.valueDecimal);
      this.#writeVarint(value.scale);
      this.#writeBigint(value.units);
    } else if (kind === "Date" || isStoredAsDate(value)) {
      this.#writeDate(value as Date);
    } else if (kind === "Map" || prototype === KeyMap.prototype) {
      this.#writeMap(value as ReadonlyMap<unknown, unknown>, depth);
    } else if (kind === "Set") {
      this.#writeSet(value as ReadonlySet<unknown>, depth);
    } else if (kind === "ArrayBuffer") {
      this.#put(tag.valueArrayBuffer);
      this.#writeBytes(new Uint8Array(value as ArrayBuffer));
    } else if (ArrayBuffer.isView(value)) {
      this.#writeView(value, prototype, depth);
    } else if (kind === "RegExp") {
      this.#put(tag.valueRegExp);
      this.#writeString((value as RegExp).source);
      this.#writeString((value as RegExp).flags);
    } else if (isErrorObject(value)) {
      this.#writeError(value, prototype, depth);
    } else {
      this.#writeInstance(value, depth);
    }
  }

  #writeInstance(value: object, depth: number): void {
    const row = this.#takesInstances ? storedInstance(value, depth === 0) : undefined;
    if (row === undefined)
      throw this.#unsupported(classOf(value), depth, conversionOf(value, this.#path.slice(0, depth)));
    // The key of a cached result depends only on the fields.
    const lost = this.#bufferClass === 0 ? [] : lostFieldsOf(row);
    this.#writeFields(lost.length === 0 ? tag.valueObject : tag.valueInstance, row, depth);
    if (lost.length > 0) this.#write([Object.fromEntries(lost.map((name) => [name, null]))], depth + 1);
  }

  #writeMap(map: ReadonlyMap<unknown, unknown>, depth: number): void {
    this.#put(map instanceof KeyMap ? tag.valueKeyMap : tag.valueMap);
    this.#writeVarint(map.size);
    let index = 0;
    for (const [key, item] of map) {
      this.#path[depth] = `(key ${index})`;
      this.#write(key, depth + 1);
      this.#path[depth] = `(value ${index++})`;
      this.#write(item, depth + 1);
    }
  }

  #writeSet(set: ReadonlySet<unknown>, depth: number): void {
    this.#put(tag.valueSet);
    this.#writeVarint(set.size);
    let index = 0;
    for (const item of set) {
      this.#path[depth] = `(item ${index++})`;
      this.#write(item, depth + 1);
    }
  }

  #writeView(view: ArrayBufferView, prototype: object, depth: number): void {
    const kind = Buffer.isBuffer(view) ? this.#bufferClass : indexOfClass(tag.viewClasses, prototype);
    if (kind < 0 || view.buffer instanceof SharedArrayBuffer) throw this.#unsupported(classOf(view), depth);
    this.#put(tag.valueView);
    this.#put(kind);
    this.#writeBytes(new Uint8Array(view.buffer, view.byteOffset, view.byteLength));
  }

  #writeBytes(data: Uint8Array): void {
    this.#writeVarint(data.length);
    this.#reserve(data.length);
    this.bytes.set(data, this.length);
    this.length += data.length;
  }

  #writeError(value: Error, prototype: object, depth: number): void {
    const kind = indexOfClass(tag.errorClasses, prototype);
    if (kind < 0) throw this.#unsupported(classOf(value), depth);
    this.#put(tag.valueError);
    this.#put(kind);
    this.#writeString(String(value.name));
    this.#writeString(String(value.message));
    this.#path[depth] = "cause";
    this.#write(value.cause, depth + 1);
  }

  #put(byte: number): void {
    if (this.length === this.bytes.length) this.#reserve(1);
    this.bytes[this.length++] = byte;
  }

  #reserve(count: number): void {
    const needed = this.length + count;
    if (needed <= this.bytes.length) return;
    if (needed > valueBytesMax) {
      throw new FanfoldError(
        "VALUE_TOO_LARGE",
        `the value is larger than ${valueBytesMax} bytes when encoded`,
      );
    }
    const grown = Buffer.allocUnsafeSlow(Math.min(valueBytesMax, Math.max(needed, this.bytes.length * 2)));
    copyBuffer(this.bytes, grown, 0, 0, this.length);
    this.bytes = grown;
  }

  #unsupported(what: string, depth: number, conversion?: string): FanfoldError {
    return unsupportedValue(what, this.#path.slice(0, depth), conversion);
  }
}

function indexOfClass(
  classes: readonly { readonly name: string; readonly prototype: unknown }[],
  prototype: object,
): number {
  const index = classes.findIndex((each) => each.prototype === prototype);
  return index >= 0 ? index : classes.findIndex(({ name }) => name === builtInNameOf(prototype));
}
