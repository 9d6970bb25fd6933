/** Collects the values of one column of a row group in typed arrays, from which Parquet and Arrow are encoded. */
import {
  columnTimeOf,
  Decimal,
  dayAt,
  type ExactTimeType,
  epochNanosOf,
  finerNanosOf,
  isByteArray,
  isDateObject,
  isDayObject,
  isTemporal,
  timeAt,
} from "@fanfold/job";
import { type Column, decodeValue, encodeValue, storedAt } from "@fanfold/records";
import { msPerDay } from "../values/whole-days.js";

/** The initial capacity is small, because a partitioned table may have a million files of a few rows each. */
const firstCapacity = 8;

/** The values that are present in a buffer, for spilling. */
export interface BufferContent {
  /** The bulk, which is written without a copy. */
  readonly bytes: Uint8Array;
  /** Is written with `v8.serialize`. */
  readonly rest?: unknown;
}

/** The values of one column. Missing values take no slot; their rows are listed in `missing`. */
export abstract class ColumnBuffer {
  /** The number of values that are present. */
  count = 0;
  /** The rows without a value, in ascending order. */
  missing: number[] = [];

  get rows(): number {
    return this.count + this.missing.length;
  }

  addMissing(): void {
    this.missing.push(this.count + this.missing.length);
  }

  /** Appends a value that has been checked against the column's type. */
  abstract add(value: unknown): void;

  /** Returns the `index`-th value that is present. */
  abstract valueAt(index: number): unknown;

  /** The result is valid until the buffer changes. */
  abstract content(): BufferContent;

  /** Appends a result of `content`, whose bytes are aligned and may be reused at once. */
  abstract addContent(content: BufferContent): void;

  /** Lets an empty buffer store its values in `room`, until it outgrows that or frees its memory. */
  useRoom(_room: ArrayBuffer): void {}

  /** Appends some rows of a batch, whose values have been checked. */
  addRows(column: Column, from: number, to: number): void {
    for (let row = from; row < to; row++) {
      const value = storedAt(column, row);
      if (value === undefined || value === null) this.addMissing();
      else this.add(value);
    }
  }

  /** Returns the value of each row, or null. */
  toArray(): unknown[] {
    let gaps = 0;
    return Array.from({ length: this.rows }, (_, row) => {
      if (this.missing[gaps] !== row) return this.valueAt(row - gaps);
      gaps += 1;
      return null;
    });
  }

  /** @param _freesMemory Unless it is set, the buffer may keep its size. */
  clear(_freesMemory: boolean): void {
    this.count = 0;
    this.missing = [];
  }
}

/** Fixed-width values as Parquet and Arrow store them. Booleans take one byte each. */
export type FixedValues = Int32Array | Float32Array | Float64Array | BigInt64Array | Uint8Array;

export type NumberKind = "number" | "int32" | "float32" | "boolean" | "date" | "timestamp";

/** Holds numbers, and booleans and dates as numbers. */
export class NumberBuffer extends ColumnBuffer {
  readonly kind: NumberKind;
  #values: Float64Array = new Float64Array(firstCapacity);

  constructor(kind: NumberKind) {
    super();
    this.kind = kind;
  }

  add(value: unknown): void {
    this.addNumber(isDateObject(value) ? columnTimeOf(value) : Number(value));
  }

  addNumber(value: number): void {
    if (this.count === this.#values.length) this.#reserve(1);
    this.#values[this.count++] = value;
  }

  addNumbers(values: ArrayLike<number>): void {
    this.#reserve(values.length);
    this.#values.set(values, this.count);
    this.count += values.length;
  }

  override addRows(column: Column, from: number, to: number): void {
    const { values, indices } = column;
    if (!(values instanceof Float64Array || values instanceof Int32Array)) super.addRows(column, from, to);
    else if (indices === undefined) this.addNumbers(values.subarray(from, to));
    else {
      this.#reserve(to - from);
      this.#gather(values, indices, from, to);
    }
  }

  valueAt(index: number): unknown {
    const value = this.#values[index]!;
    if (this.kind === "date") return dayAt(value);
    if (this.kind === "timestamp") return timeAt(value);
    return this.kind === "boolean" ? value === 1 : value;
  }

  content(): BufferContent {
    return { bytes: new Uint8Array(this.#values.buffer, 0, 8 * this.count) };
  }

  addContent({ bytes }: BufferContent): void {
    const values = new Float64Array(bytes.buffer, bytes.byteOffset, bytes.length / 8);
    this.addRows({ name: "", values, holds: "scalars" }, 0, values.length);
  }

  override useRoom(room: ArrayBuffer): void {
    this.#values = new Float64Array(room);
  }

  override clear(freesMemory: boolean): void {
    super.clear(freesMemory);
    if (freesMemory) this.#values = new Float64Array(firstCapacity);
  }

  stored(): FixedValues {
    const values = this.#values.subarray(0, this.count);
    switch (this.kind) {
      case "number":
        return withOneNaN(values);
      case "float32":
        return new Float32Array(withOneNaN(values));
      case "int32":
        return new Int32Array(values);
      case "boolean":
        return new Uint8Array(values);
      case "date":
        return daysOf(values);
      case "timestamp":
        return int64Of(values);
    }
  }

  #gather(values: Float64Array | Int32Array, indices: Int32Array, from: number, to: number): void {
    const own = this.#values;
    const { length } = values;
    let count = this.count;
    for (let row = from; row < to; row++) {
      const index = indices[row]!;
      if (index >= 0 && index < length) own[count++] = values[index]!;
      else this.missing.push(count + this.missing.length);
    }
    this.count = count;
  }

  #reserve(more: number): void {
    let capacity = this.#values.length;
    if (this.count + more <= capacity) return;
    while (capacity < this.count + more) capacity *= 2;
    const values = new Float64Array(capacity);
    values.set(this.#values);
    this.#values = values;
  }
}

/**
 * Replaces every NaN with the canonical one. A NaN's bits depend on how it was computed, but a file's bytes
 * must not.
 */
function withOneNaN(values: Float64Array): Float64Array {
  for (let i = 0; i < values.length; i++) if (Number.isNaN(values[i])) values[i] = Number.NaN;
  return values;
}

function daysOf(times: Float64Array): Int32Array {
  const days = new Int32Array(times.length);
  for (let i = 0; i < days.length; i++) days[i] = times[i]! / msPerDay;
  return days;
}

function int64Of(integers: Float64Array): BigInt64Array {
  const halves = new Int32Array(2 * integers.length);
  for (let i = 0; i < integers.length; i++) putHalves(halves, i, integers[i]!);
  return new BigInt64Array(halves.buffer);
}

/** Stores a safe integer as 64 bits, without making a bigint. */
function putHalves(halves: Int32Array, index: number, integer: number): void {
  halves[2 * index] = integer;
  halves[2 * index + 1] = Math.floor(integer / 2 ** 32);
}

/** Holds 64-bit integers, given as bigints or safe integers. */
export class Int64Buffer extends ColumnBuffer {
  #values: BigInt64Array = new BigInt64Array(firstCapacity);
  #halves: Int32Array = new Int32Array(this.#values.buffer);

  add(value: unknown): void {
    if (this.count === this.#values.length) this.#moveTo(new BigInt64Array(2 * this.count));
    if (typeof value === "bigint") this.#values[this.count++] = value;
    else putHalves(this.#halves, this.count++, value as number);
  }

  valueAt(index: number): unknown {
    return this.#values[index];
  }

  stored(): FixedValues {
    return this.#values.subarray(0, this.count);
  }

  content(): BufferContent {
    return { bytes: new Uint8Array(this.#values.buffer, 0, 8 * this.count) };
  }

  addContent({ bytes }: BufferContent): void {
    for (const value of new BigInt64Array(bytes.buffer, bytes.byteOffset, bytes.length / 8)) this.add(value);
  }

  override useRoom(room: ArrayBuffer): void {
    this.#moveTo(new BigInt64Array(room));
  }

  override clear(freesMemory: boolean): void {
    super.clear(freesMemory);
    if (freesMemory) this.#moveTo(new BigInt64Array(firstCapacity));
  }

  #moveTo(values: BigInt64Array): void {
    values.set(this.#values.subarray(0, this.count));
    this.#values = values;
    this.#halves = new Int32Array(values.buffer);
  }
}

/** Holds microseconds or nanoseconds, given as bigints, as Dates or as the numbers of a column of times. */
export class TimeBuffer extends Int64Buffer {
  readonly #isNanos: boolean;

  constructor(kind: ExactTimeType) {
    super();
    this.#isNanos = kind === "timestamp_ns";
  }

  override add(value: unknown): void {
    if (typeof value === "bigint") super.add(value);
    else if (this.#isNanos)
      super.add(epochNanosOf(typeof value === "number" ? timeAt(value) : (value as Date)));
    else if (isDateObject(value)) super.add(1000 * value.getTime() + finerNanosOf(value) / 1000);
    else {
      const ms = Math.floor(value as number);
      super.add(1000 * ms + Math.round(1000 * ((value as number) - ms)));
    }
  }
}

/** Whether `structuredClone` and `v8.serialize` keep all of a value. They lose decimals, days, finer digits and Temporal. */
export function isClonable(value: unknown): boolean {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return true;
  if (isDateObject(value)) return !isDayObject(value) && finerNanosOf(value) === 0;
  return !(value instanceof Decimal || isTemporal(value)) && Object.values(value).every(isClonable);
}

/** Holds lists, objects, and the values of a column whose type is not known yet. */
export class ValueBuffer extends ColumnBuffer {
  #values: unknown[] = [];

  add(value: unknown): void {
    this.#values[this.count++] = value;
  }

  valueAt(index: number): unknown {
    return this.#values[index];
  }

  content(): BufferContent {
    return {
      bytes: new Uint8Array(),
      rest: isClonable(this.#values) ? this.#values : encodeValue(this.#values),
    };
  }

  addContent({ rest }: BufferContent): void {
    for (const value of (isByteArray(rest) ? decodeValue(rest) : rest) as unknown[]) this.add(value);
  }

  override clear(freesMemory: boolean): void {
    super.clear(freesMemory);
    this.#values = [];
  }
}

/** Packs values that are 0 or 1 into bits, the lowest bit first. */
export function bitsOf(flags: Uint8Array): Uint8Array {
  const bits = new Uint8Array((flags.length + 7) >> 3);
  for (let i = 0; i < flags.length; i++) bits[i >> 3]! |= flags[i]! << (i & 7);
  return bits;
}
