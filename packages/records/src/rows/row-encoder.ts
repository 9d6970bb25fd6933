/**
 * Encodes a row from its columns, with the bytes that `ValueEncoder` gives its object. It is one loop for all rows, because
 * generated code for a wide row takes longer to compile than to run.
 */
import { generated, hasPlainDays, literalCode } from "@fanfold/job";
import { putInteger, putNumber } from "../codec/number-values.js";
import { partBytesMax, putText, putValue } from "../codec/short-parts.js";
import { copyWords, Utf8Texts, viewOf } from "../codec/utf8-texts.js";
import { valueDate, valueDay, valueDouble, valueNull, valueUndefined } from "../codec/value-tags.js";
import { type Column, holdsDates, valueAt } from "../columns.js";
import { type FieldHead, headsOf } from "./field-heads.js";

const entriesMax = 1024;
const entryBytesMax = 64 * 1024;

/** Each kind of array has its own property, so that each read sees only one. */
class Field {
  readonly head: FieldHead;
  column: Column = { name: "", values: [], holds: "any" };
  values: ArrayLike<unknown> = [];
  length = 0;
  missing: number = valueUndefined;
  isTime = false;
  texts: Utf8Texts | undefined;
  doubles: Float64Array | undefined;
  integers: Int32Array | undefined;
  /** The encoded values of a small dictionary, with the start of each. */
  entries: { readonly view: DataView; readonly starts: Int32Array } | undefined;

  constructor(head: FieldHead) {
    this.head = head;
  }

  use(
    { holds, hasNulls = false, isDictionary }: Omit<Column, "name" | "values">,
    values: Column["values"],
  ): void {
    if (values !== this.values)
      this.entries =
        isDictionary && holds === "scalars" && Array.isArray(values) ? encodedEntries(values) : undefined;
    this.column = { name: "", values, holds, hasNulls };
    this.values = values as ArrayLike<unknown>;
    this.length = values.length;
    this.missing = hasNulls ? valueNull : valueUndefined;
    this.isTime = holdsDates(holds);
    this.texts = values instanceof Utf8Texts ? values : undefined;
    this.doubles = values instanceof Float64Array ? values : undefined;
    this.integers = values instanceof Int32Array && !this.isTime ? values : undefined;
  }
}

let scratch: Buffer | undefined;

function encodedEntries(values: readonly unknown[]): Field["entries"] {
  if (values.length > entriesMax) return undefined;
  scratch ??= Buffer.alloc(entryBytesMax + 2 * partBytesMax);
  const [view, starts] = [viewOf(scratch), new Int32Array(values.length + 1)];
  for (const [n, value] of values.entries()) {
    const end = typeof value === "string" ? putValue(scratch, view, starts[n]!, value) : -1;
    if (end < 0 || end > entryBytesMax) return undefined;
    starts[n + 1] = end;
  }
  return { view: viewOf(Buffer.from(scratch.subarray(0, starts[values.length]! + 4))), starts };
}

export class RowEncoder {
  /** The fields in the order of an object, which has the names that look like integers first. */
  readonly names: readonly string[];
  /** For each field of the current row, its index in its column, or -1 if it is in `values`. */
  readonly indices: Int32Array;
  readonly values: unknown[];
  /** The room that `put` needs. */
  readonly bytesMax: number;
  readonly #fields: readonly Field[];
  #make: ((cells: readonly unknown[]) => object) | undefined;

  /** @param names from 1 to `rowFieldsMax` */
  constructor(names: readonly string[]) {
    this.names = Object.keys(Object.fromEntries(names.map((name) => [name, true])));
    this.#fields = headsOf(this.names).map((head) => new Field(head));
    this.indices = new Int32Array(this.names.length).fill(-1);
    this.values = this.names.map(() => undefined);
    this.bytesMax = this.#fields.reduce((bytes, { head }) => bytes + head.length + partBytesMax, 0);
  }

  use(field: number, kind: Omit<Column, "name" | "values">, values: Column["values"]): void {
    this.#fields[field]!.use(kind, values);
  }

  /** Writes the current row, and returns its end; -1 if the caller must encode `row()` instead. */
  put(bytes: Buffer, view: DataView, start: number): number {
    const fields = this.#fields;
    let at = start;
    for (let n = 0; n < fields.length && at >= 0; n++) {
      const field = fields[n]!;
      const index = this.indices[n]!;
      at = field.head.put(view, at);
      if (index < 0) at = putAny(bytes, view, at, this.values[n]);
      else if (index >= field.length) bytes[at++] = field.missing;
      else if (field.texts !== undefined) at = putText(bytes, view, at, field.texts, index, field.missing);
      else if (field.integers !== undefined) at = putInteger(bytes, at, field.integers[index]!);
      else if (field.doubles !== undefined) at = putDoubleAt(bytes, view, at, field, index);
      else if (field.entries !== undefined)
        at = copyWords(
          view,
          at,
          field.entries.view,
          field.entries.starts[index]!,
          field.entries.starts[index + 1]!,
        );
      else
        at = putAny(
          bytes,
          view,
          at,
          (field.isTime ? undefined : field.values[index]) ?? valueAt(field.column, index),
        );
    }
    return at;
  }

  row(): object {
    this.#make ??= generated(
      `return (cells) => (${literalCode(this.names.map((name, n) => [name, `cells[${n}]`]))});`,
    );
    const cells = this.#fields.map(({ column }, n) =>
      this.indices[n]! < 0 ? this.values[n] : valueAt(column, this.indices[n]!),
    );
    return this.#make?.(cells) ?? Object.fromEntries(this.names.map((name, n) => [name, cells[n]]));
  }
}

function putAny(bytes: Buffer, view: DataView, at: number, value: unknown): number {
  return typeof value === "number" ? putNumber(bytes, at, value) : putValue(bytes, view, at, value);
}

/** It reads the number itself, because V8 would allocate it as an argument. */
function putDoubleAt(bytes: Buffer, view: DataView, at: number, field: Field, index: number): number {
  const value = field.doubles![index]!;
  const isUsual = field.isTime ? Math.abs(value) <= 8.64e15 : !Number.isNaN(value);
  if (!isUsual || Object.is(value, -0)) return putAny(bytes, view, at, valueAt(field.column, index));
  if (!field.isTime && (value | 0) === value) return putInteger(bytes, at, value | 0);
  bytes[at] = !field.isTime
    ? valueDouble
    : field.column.holds === "days" && !hasPlainDays()
      ? valueDay
      : valueDate;
  view.setFloat64(at + 1, value, true);
  return at + 9;
}
