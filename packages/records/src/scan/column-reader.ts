/** Reads declared fields into columns of JavaScript values. */
import { isAsciiText, Utf8Texts, viewOf } from "../codec/utf8-texts.js";
import type { Column } from "../columns.js";
import type { Kernel } from "../kernel/kernel.js";
import { type FieldLayout, FieldScanner, scanRecordsMax } from "./field-scanner.js";
import { RecalledTexts } from "./recalled-texts.js";

const missingBigint = -(2n ** 63n);

export class ColumnReader extends FieldScanner {
  readonly #kernel: Kernel;
  readonly #fields: FieldLayout["fields"];
  readonly #texts: RecalledTexts;
  readonly #rooms: Int32Array[] = [];

  constructor(
    kernel: Kernel,
    layout: FieldLayout,
    texts: RecalledTexts = new RecalledTexts(kernel, scanRecordsMax),
  ) {
    super(kernel, layout);
    this.#kernel = kernel;
    this.#fields = layout.fields;
    this.#texts = texts;
  }

  /** Returns a column of numbers, valid until the next scan. `NaN` marks a missing value. */
  numbers(field: number, records: number): Float64Array {
    const { buffer, byteOffset } = this.#kernel.bytes;
    return new Float64Array(buffer, byteOffset + this.columnAt(field), records);
  }

  /**
   * Returns a column of 64-bit integers, valid until the next scan. `missingBigint` marks a missing value.
   */
  bigints(field: number, records: number): BigInt64Array {
    const { buffer, byteOffset } = this.#kernel.bytes;
    return new BigInt64Array(buffer, byteOffset + this.columnAt(field), records);
  }

  /** Returns a column of strings. `undefined` marks a missing value. */
  texts(field: number, records: number): (string | undefined)[] {
    return this.#texts.column(field, this.columnAt(field), records);
  }

  /** Returns the kernel's memory, and the address and the length of each text in it. The address of a missing one is 0. */
  places(field: number, records: number): readonly [Buffer, Uint32Array] {
    return [this.#kernel.bytes, this.#kernel.words(this.columnAt(field), 2 * records)];
  }

  /** Returns a column of strings that stay bytes, valid until the next scan. The scanned text must have no zero byte. */
  textBytes(field: number, records: number, isAscii: boolean): Column {
    const [bytes, places] = this.places(field, records);
    const { name, isOptional } = this.#fields[field]!;
    this.#rooms[field] ??= new Int32Array(3 * scanRecordsMax);
    const bounds = this.#rooms[field].subarray(0, 2 * records);
    const indices = this.#rooms[field].subarray(2 * records, 3 * records);
    const view = viewOf(bytes);
    let [areAscii, hasMissing] = [true, isOptional];
    for (let row = 0; row < records; row++) {
      const start = places[2 * row]!;
      const end = start === 0 ? 0 : start + places[2 * row + 1]!;
      bounds[2 * row] = start;
      bounds[2 * row + 1] = end;
      indices[row] = start === 0 ? records : row;
      hasMissing ||= start === 0;
      areAscii &&= isAscii || isAsciiText(view, start, end);
    }
    const values = new Utf8Texts(bytes, bounds, { isAscii: areAscii });
    values.makeAll = () => this.texts(field, records);
    return { name, holds: "texts", values, indices: hasMissing ? indices : undefined };
  }

  /** Returns the column of a field that is not a date, valid until the next scan. */
  column(field: number, records: number): Column {
    const { name, type, isOptional } = this.#fields[field]!;
    const holds = "scalars";
    if (type === "string") return { name, holds, values: this.texts(field, records) };
    if (type === "bigint") {
      const values = this.bigints(field, records);
      return {
        name,
        holds,
        values: isOptional
          ? Array.from(values, (value) => (value === missingBigint ? undefined : value))
          : values,
      };
    }
    const numbers = this.numbers(field, records);
    const values = type === "boolean" ? [false, true] : type === "int32" ? integersOf(numbers) : numbers;
    if (type !== "boolean" && !(isOptional && numbers.includes(Number.NaN))) return { name, holds, values };
    const indices = new Int32Array(records);
    for (let row = 0; row < records; row++)
      indices[row] = Number.isNaN(numbers[row]) ? values.length : type === "boolean" ? numbers[row]! : row;
    return { name, holds, values, indices };
  }

  /**
   * Filters a field's column in place, by moving the cells at the indexes `rows` to the front. The indexes
   * must be in ascending order.
   */
  keep(field: number, rows: Int32Array, records: number): void {
    const cells = this.#kernel.words(this.columnAt(field), 2 * records);
    for (let to = 0; to < rows.length; to++) {
      const from = 2 * rows[to]!;
      cells[2 * to] = cells[from]!;
      cells[2 * to + 1] = cells[from + 1]!;
    }
  }
}

/** A loop is several times as fast as the constructor's conversion. */
function integersOf(numbers: Float64Array): Int32Array {
  const integers = new Int32Array(numbers.length);
  for (let row = 0; row < numbers.length; row++) integers[row] = numbers[row]!;
  return integers;
}
