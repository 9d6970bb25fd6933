/**
 * Holds a column of lists or objects as a tree of buffers, with one flat buffer per leaf, as Arrow does. Each part has
 * one row for each value that its parent has. No object of a row is kept, so none has to be copied.
 */
import { isExactTime } from "@fanfold/job";
import { isPlainPrototype } from "@fanfold/records";
import {
  flatBufferFor,
  objectBytes,
  scalarBytes,
  sizeOf,
  type Test,
  testNameOf,
  tests,
} from "./buffer-kinds.js";
import { type BufferContent, ColumnBuffer, type NumberBuffer } from "./column-buffers.js";
import type { ColumnType } from "./column-types.js";

export function bufferFor(type: ColumnType): ColumnBuffer {
  if (type.kind === "list") return new ListBuffer(type);
  return type.kind === "object" ? new StructBuffer(type.fields) : flatBufferFor(type);
}

/** The items of a list, or a field of an object. */
export class Part {
  buffer: ColumnBuffer;
  /** The same buffer, if it has parts. */
  #nested: NestedBuffer | undefined;
  #type: ColumnType;
  #takes: Test = tests.none;

  constructor(type: ColumnType) {
    this.#type = type;
    this.buffer = this.#newBuffer();
  }

  get type(): ColumnType {
    return this.#nested?.type ?? this.#type;
  }

  /** See `NestedBuffer.fit`. The result is `NaN` if the value does not fit. */
  fit(value: unknown, isTyped: boolean): number {
    if (value === null || value === undefined) return scalarBytes;
    if (this.#nested !== undefined) return this.#nested.fit(value, isTyped);
    const { kind } = this.#type;
    // An ordinary array among Float32Arrays makes the inferred type a double. Exact times would come back as bigints.
    if (!isTyped && (kind === "float32" || isExactTime(kind) || (kind === "date" && !tests.day(value))))
      return Number.NaN;
    return this.#takes(value) ? sizeOf(value) : Number.NaN;
  }

  /** Stores the value of a row. Earlier rows that have not been given are missing. */
  set(row: number, value: unknown): void {
    if (value === null || value === undefined) return;
    this.padTo(row).add(value);
  }

  padTo(rows: number): ColumnBuffer {
    const { buffer } = this;
    for (let row = buffer.rows; row < rows; row++) buffer.missing.push(row);
    return buffer;
  }

  widen(type: ColumnType): boolean {
    if (this.#nested !== undefined) return this.#nested.widen(type);
    if (this.#type.kind !== "nothing") return type.kind === "nothing" || type.kind === this.#type.kind;
    this.#type = type;
    this.buffer = this.#newBuffer();
    return true;
  }

  clear(freesMemory: boolean): void {
    this.buffer.clear(freesMemory);
  }

  #newBuffer(): ColumnBuffer {
    const [type, buffer] = [this.#type, bufferFor(this.#type)];
    this.#nested = buffer instanceof NestedBuffer ? buffer : undefined;
    // A number among bigints, or a double among floats, may change the inferred type or need rounding.
    this.#takes =
      type.kind === "bigint" ? tests.bigint : type.kind === "float32" ? isFloat32 : tests[testNameOf(type)];
    return buffer;
  }
}

function isFloat32(value: unknown): boolean {
  return typeof value === "number" && Math.fround(value) === value;
}

/** Whether the value is a typed array whose elements a column of this type holds exactly, whatever they are. */
function isVectorOf(kind: ColumnType["kind"], value: unknown): value is ArrayLike<number> {
  if (value instanceof Float32Array) return kind === "float32" || kind === "number";
  if (value instanceof Float64Array || value instanceof Uint32Array) return kind === "number";
  return (
    (kind === "int32" || kind === "number") &&
    [Int32Array, Int16Array, Uint16Array, Int8Array].some((each) => value instanceof each)
  );
}

export abstract class NestedBuffer extends ColumnBuffer {
  abstract readonly type: ColumnType;

  /**
   * Returns the size that a value adds to its row group, if `add` can take it without a conversion; otherwise `NaN`.
   * @param isTyped whether the type is final. The fields that an object lacks then count too.
   */
  abstract fit(value: unknown, isTyped: boolean): number;

  /** Adds the parts of a type that this one lacks. Returns false if they conflict; some may have been added then. */
  abstract widen(type: ColumnType): boolean;

  /** Returns the values that are present, with all fields. */
  protected abstract values(): unknown[];

  valueAt(index: number): unknown {
    return this.values()[index];
  }

  override toArray(): unknown[] {
    const [values, { missing }] = [this.values(), this];
    let gaps = 0;
    return Array.from({ length: this.rows }, (_, row) => {
      if (missing[gaps] !== row) return values[row - gaps];
      gaps += 1;
      return null;
    });
  }

  content(): BufferContent {
    return { bytes: new Uint8Array(), rest: this.values() };
  }

  addContent({ rest }: BufferContent): void {
    for (const value of rest as unknown[]) this.add(value);
  }
}

export class ListBuffer extends NestedBuffer {
  readonly item: Part;
  readonly isMap: true | undefined;
  /** The number of items up to the end of each list. */
  ends: number[] = [];
  #items = 0;
  readonly #length: number | undefined;

  constructor({ item, isMap, length }: Extract<ColumnType, { kind: "list" }>) {
    super();
    this.#length = length;
    this.isMap = isMap;
    this.item = new Part(item);
  }

  get type(): ColumnType {
    return {
      kind: "list",
      item: this.item.type,
      ...(this.isMap && { isMap: true }),
      ...(this.#length && { length: this.#length }),
    };
  }

  /** The buffer of all lists' items. */
  get items(): ColumnBuffer {
    return this.item.padTo(this.#items);
  }

  fit(value: unknown, isTyped: boolean): number {
    if (this.#length !== undefined && (value as ArrayLike<unknown>).length !== this.#length)
      return Number.NaN;
    if (!Array.isArray(value)) {
      if (!isVectorOf(this.item.type.kind, value)) return Number.NaN;
      return isTyped ? objectBytes + scalarBytes * value.length : sizeOf(value);
    }
    let bytes = objectBytes;
    for (let i = 0; i < value.length; i++) bytes += this.item.fit(value[i], isTyped);
    return bytes;
  }

  add(value: unknown): void {
    const list = value as readonly unknown[];
    if (ArrayBuffer.isView(value)) {
      (this.items as NumberBuffer).addNumbers(value as Float64Array);
      this.#items += list.length;
    } else for (let i = 0; i < list.length; i++) this.item.set(this.#items++, list[i]);
    this.ends[this.count++] = this.#items;
  }

  widen(type: ColumnType): boolean {
    return type.kind === "list" ? this.item.widen(type.item) : type.kind === "nothing";
  }

  override clear(freesMemory: boolean): void {
    super.clear(freesMemory);
    [this.ends, this.#items] = [[], 0];
    this.item.clear(freesMemory);
  }

  protected values(): unknown[] {
    const [buffer, isFloat32] = [this.items, this.item.type.kind === "float32"];
    const items =
      isFloat32 && buffer.missing.length === 0 ? (buffer as NumberBuffer).stored() : buffer.toArray();
    return this.ends.map((end, n) => {
      const list = items.slice(this.ends[n - 1] ?? 0, end);
      // The type of the items may still be inferred from these values.
      return isFloat32 && Array.isArray(list) && !list.includes(null) ? Float32Array.from(list) : list;
    });
  }
}

export class StructBuffer extends NestedBuffer {
  readonly fields: Map<string, Part> = new Map();

  constructor(fields: ReadonlyMap<string, ColumnType>) {
    super();
    for (const [name, type] of fields) this.fields.set(name, new Part(type));
  }

  get type(): ColumnType {
    return { kind: "object", fields: new Map([...this.fields].map(([name, { type }]) => [name, type])) };
  }

  fit(value: unknown, isTyped: boolean): number {
    if (typeof value !== "object" || !isPlainPrototype(Object.getPrototypeOf(value))) return Number.NaN;
    let [bytes, absent] = [objectBytes, this.fields.size];
    for (const name in value) {
      bytes += this.fields.get(name)?.fit(value[name as never], isTyped) ?? Number.NaN;
      absent -= 1;
    }
    return isTyped ? bytes + absent * scalarBytes : bytes;
  }

  add(value: unknown): void {
    for (const name in value as object)
      this.fields.get(name)!.set(this.count, (value as object)[name as never]);
    this.count += 1;
  }

  widen(type: ColumnType): boolean {
    if (type.kind !== "object") return type.kind === "nothing";
    for (const [name, inner] of type.fields) {
      const known = this.fields.get(name);
      // An object puts fields that are named like indices first, so `values` would lose the place of a late one.
      if (known === undefined ? /^\d+$/.test(name) : !known.widen(inner)) return false;
      if (known === undefined) this.fields.set(name, new Part(inner));
    }
    return true;
  }

  override clear(freesMemory: boolean): void {
    super.clear(freesMemory);
    for (const part of this.fields.values()) part.clear(freesMemory);
  }

  protected values(): unknown[] {
    const columns = [...this.fields].map(([name, part]) => [name, part.padTo(this.count).toArray()] as const);
    return Array.from({ length: this.count }, (_, row) =>
      Object.fromEntries(columns.map(([name, values]) => [name, values[row]])),
    );
  }
}
