/**
 * One column of a typed table that is being written: its type, and its values in the current row group.
 *
 * A column without a declared type takes it from its first row group. Until then, its buffer is that of the first value's type, to which later values
 * may add nested fields. A value of another type moves all values to a general buffer, and `settle` finds their common type.
 */

import { deserialize, serialize } from "node:v8";
import { type ColumnSpec, isExactTime, isSwitchedOff, notePath, copyOf as plainCopy } from "@fanfold/job";
import { type Column, holdsDates, storedAt, Utf8Texts } from "@fanfold/records";
import type { SpilledPart, SpillFile } from "@fanfold/stores";
import { msPerDay } from "../values/whole-days.js";
import {
  exactMsMax,
  objectBytes,
  scalarBytes,
  sizeOf,
  type Test,
  type TestName,
  testNameOf,
  tests,
} from "./buffer-kinds.js";
import { type ColumnBuffer, isClonable, ValueBuffer } from "./column-buffers.js";
import {
  type ColumnType,
  checkPresent,
  commonType,
  hasLeaf,
  isList,
  LateValue,
  nestedStorer,
  storedValue,
  typeOfAll,
  unfit,
} from "./column-types.js";
import { bufferFor, NestedBuffer } from "./nested-buffers.js";
import { borrowBytes, giveBack } from "./spare-bytes.js";
import { isTimeType } from "./time-types.js";
import { OutgrownType, replacesExact, type TimeGrowth, typeHolding, withTimesOf } from "./wider-types.js";

/** The tests of the values that get a buffer of their own while their type is inferred, with the type of that buffer. */
const inferredKinds: ReadonlyMap<TestName, ColumnType> = new Map([
  ["string", { kind: "string" }],
  ["number", { kind: "number" }],
  ["boolean", { kind: "boolean" }],
  ["day", { kind: "date" }],
  ["timestamp", { kind: "timestamp" }],
  ["micros", { kind: "timestamp" }],
  ["bytes", { kind: "bytes" }],
  ["bigint", { kind: "bigint" }],
]);
/** Each of these tests takes the values of those before it. */
const timeTests: readonly TestName[] = ["day", "timestamp", "micros"];

/** The range of a `Date`, in milliseconds before and after 1970. */
const timeMsMax = 8.64e15;
export class OutputColumn {
  readonly spec: Omit<ColumnSpec, "type">;
  /** The column's type; undefined while it is still being inferred from the first rows. */
  type: ColumnType | undefined;
  buffer: ColumnBuffer;
  /** The number of rows that precede those in `buffer`. */
  spilledRows = 0;
  #spilled:
    | {
        readonly file: SpillFile;
        readonly parts: { readonly bytes: SpilledPart; readonly rest: SpilledPart }[];
      }
    | undefined;
  /** The borrowed memory that holds restored values. */
  #room: ArrayBuffer | undefined;
  readonly #takesNested = !isSwitchedOff("nested-columns");
  /** The size of the last checked value if a nested buffer takes it as it is; otherwise `NaN`. */
  #fitBytes = Number.NaN;
  /** The size of the last result of `checked`. */
  checkedBytes = 0;
  testName: TestName = "none";
  /** Tests whether the buffer can store a value without conversion. */
  takes: Test = tests.none;
  /**
   * Caches the checks of the most recent batch dictionary. `sizes` holds the size plus one of each entry that
   * `takes` has accepted.
   */
  #checked: { readonly values: Column["values"]; readonly sizes: Int32Array } | undefined;

  #growth: TimeGrowth | undefined;
  #storedNested: ((value: unknown) => unknown) | undefined;

  constructor(spec: Omit<ColumnSpec, "type">, type: ColumnType | undefined, growth?: TimeGrowth) {
    this.spec = spec;
    this.type = type;
    this.#growth = growth;
    this.buffer = bufferFor(type ?? { kind: "nothing" });
    if (type !== undefined && type.minimum !== "empty") this.#setTest(testNameOf(type));
  }

  /**
   * Validates a value and returns it in the form to be stored. Mutable values are copied if the buffer would keep
   * them, because the caller may change them later.
   * @throws `UnfitValue`
   */
  checked(value: unknown): unknown {
    this.#fitBytes = Number.NaN;
    const stored = this.takes(value) ? value : this.#converted(value);
    this.checkedBytes = Number.isNaN(this.#fitBytes) ? sizeOf(stored) : this.#fitBytes;
    return stored;
  }

  #converted(value: unknown): unknown {
    const { buffer } = this;
    const { name, elements, nested } = this.spec;
    if (nested !== undefined) {
      this.#checkTimes(value);
      this.#storedNested ??= nestedStorer(this.spec, this.type!);
      return this.#storedNested(value);
    }
    checkPresent(value, this.spec);
    if (elements !== undefined && value !== null && value !== undefined) {
      if (!isList(value)) throw unfit(name, "is a list, and takes only arrays");
      if (!elements.areOptional && (value.includes(null) || value.includes(undefined)))
        throw unfit(name, 'has a missing element, but its type has no "?" before the "[]"');
    }
    if (buffer instanceof NestedBuffer && this.#takesNested && value !== null && value !== undefined) {
      this.#fitBytes = buffer.fit(value, this.type !== undefined);
      if (this.#fitBytes >= 0) return value;
    }
    const { type } = this;
    if (type === undefined) return copyOf(value, name);
    this.#checkTimes(value);
    try {
      if (type.minimum !== "empty" && !replacesExact(value, type)) return storedValue(value, type, name);
    } catch (error) {
      if (type.minimum === undefined) throw error;
    }
    const wider = typeHolding(type, value, name);
    if (wider !== type) throw new OutgrownType(name, wider);
    return storedValue(value, type, name);
  }

  /** @throws `LateValue` if the column may get a wider type for the times of this value, and needs one */
  #checkTimes(value: unknown): void {
    if (this.#growth === undefined) return;
    const wider = withTimesOf(this.type!, value, this.#growth);
    if (wider === this.type) return;
    throw this.#growth === "inferred"
      ? new LateValue(this.spec.name, "has another kind of time than the first rows", false)
      : new OutgrownType(this.spec.name, wider);
  }

  /**
   * Converts the buffered values to a type that is wider only in its times. Returns false, and changes nothing, if that is not
   * simple. @throws `UnfitValue`
   */
  widen(wider: ColumnType): boolean {
    const { type } = this;
    if (type === undefined || type.minimum === "empty") return false;
    const isEmpty = this.buffer.count === 0 && this.#spilled === undefined;
    // Stored values cannot be stored again, except for Dates.
    const isSimple =
      isTimeType(type) && isTimeType(wider) ? isEmpty || !isExactTime(type.kind) : isEmpty && !type.minimum;
    if (!isSimple) return false;
    this.restore();
    this.#storedNested = undefined;
    this.#retype(wider, this.buffer.toArray());
    return true;
  }

  /** Appends the last result of `checked`. */
  add(value: unknown): void {
    if (value === null || value === undefined) this.buffer.addMissing();
    else {
      if (this.type === undefined && Number.isNaN(this.#fitBytes) && !this.takes(value)) this.#adapt(value);
      this.buffer.add(value);
    }
  }

  /** Moves the buffer's values to the file. */
  spill(file: SpillFile): void {
    const { buffer } = this;
    // A part always has a value, which `#adapt` relies on.
    if (buffer.count === 0) return;
    this.#spilled ??= { file, parts: [] };
    const { bytes, rest } = buffer.content();
    this.#spilled.parts.push({
      bytes: file.append(bytes),
      rest: file.append(serialize([buffer.missing, rest])),
    });
    this.spilledRows += buffer.rows;
    this.clear(false);
  }

  /** Empties the buffer. Unless `freesMemory` is set, it may keep its size. */
  clear(freesMemory: boolean): void {
    this.buffer.clear(freesMemory || this.#room !== undefined);
    if (this.#room !== undefined) giveBack(this.#room);
    this.#room = undefined;
  }

  /** Leaves the buffer as if nothing had been spilled. */
  restore(): void {
    if (this.#spilled === undefined) return;
    const [{ file, parts }, { buffer }] = [this.#spilled, this];
    this.spill(file);
    const { missing } = buffer;
    this.clear(true);
    this.#room = borrowBytes(parts.reduce((sum, { bytes }) => sum + bytes.length, 0));
    buffer.useRoom(this.#room);
    const addMissing = (rows: readonly number[], first = buffer.rows): void => {
      for (const row of rows) buffer.missing.push(first + row);
    };
    for (const part of parts) {
      const [rows, rest] = deserialize(file.read(part.rest.start, part.rest.length)) as [number[], unknown];
      const { start, length } = part.bytes;
      const room = borrowBytes(length);
      addMissing(rows);
      buffer.addContent({ bytes: file.read(start, length, Buffer.from(room, 0, length)), rest });
      giveBack(room);
    }
    addMissing(missing);
    [this.#spilled, this.spilledRows] = [undefined, 0];
  }

  /**
   * Fixes the column's type from the values so far. Calls `onMix` if numbers have to become bigints.
   * @param earlier the type of earlier rows, which the result must hold too
   * @param storable replaces the parts of a type that the format lacks
   * @throws `UnfitValue`
   */
  settle(
    onMix: () => void,
    storable: (type: ColumnType) => ColumnType,
    earlier: ColumnType = { kind: "nothing" },
  ): void {
    this.#settle(onMix, storable, earlier);
    if (!hasLeaf(this.type!, isTimeType) || this.type!.minimum) return;
    this.#growth = "inferred";
    if (this.testName === "date") this.#setTest("day");
  }

  #settle(onMix: () => void, storable: (type: ColumnType) => ColumnType, earlier: ColumnType): void {
    const inferred = this.testName === "micros" ? undefined : inferredKinds.get(this.testName);
    const common = inferred && commonType(earlier, inferred, this.spec.name);
    if (common !== undefined && common.kind === inferred!.kind) {
      this.type = common;
      this.#setTest(testNameOf(common));
      return;
    }
    if (this.buffer instanceof NestedBuffer && earlier.kind === "nothing") {
      this.type = this.buffer.type;
      if (storable(this.type) === this.type) return;
    }
    const { name } = this.spec;
    const values = this.buffer.toArray();
    const type = storable(commonType(earlier, typeOfAll(values, name), name));
    if (type.kind === "bigint" && values.some(Number.isInteger)) onMix();
    this.#retype(type, values);
  }

  #retype(type: ColumnType, values: readonly unknown[]): void {
    const stored = values.map((value) => storedValue(value, type, this.spec.name));
    this.type = type;
    this.#refill(bufferFor(type), testNameOf(type), stored);
  }

  /**
   * Returns the size that these rows of a batch add to the row group; NaN if `buffer.addRows` cannot take
   * them all.
   */
  sizeOfRows(column: Column, from: number, to: number): number {
    const { values, indices, holds } = column;
    const isNumeric = values instanceof Float64Array || values instanceof Int32Array;
    const { testName, spec } = this;
    if (holdsDates(holds)) return sizeOfTimes(column, { from, to }, testName, spec.isOptional);
    if (holds === "any" && this.buffer instanceof NestedBuffer)
      return this.#sizeOfNestedRows(column, { from, to });
    if (testName === "string" && values instanceof Utf8Texts)
      return sizeOfTexts(values, indices, { from, to }, spec.isOptional);
    if (column.isDictionary === true && indices !== undefined && !isNumeric)
      return this.#sizeOfEntries(column, indices, { from, to });
    const takesAll =
      values instanceof Int32Array
        ? ["number", "int32", "integer"].includes(testName)
        : testName === "number";
    if (!isNumeric || !takesAll) return sizeOfEach(column, { from, to }, this.takes, spec.isOptional);
    const isComplete =
      indices === undefined
        ? to <= values.length
        : spec.isOptional || areBelow(indices, from, to, values.length);
    return isComplete ? scalarBytes * (to - from) : Number.NaN;
  }

  /** Returns the size of a list or an object; NaN unless the buffer takes it as it is. */
  sizeOfNested(value: unknown): number {
    const { buffer, spec } = this;
    if (
      !(buffer instanceof NestedBuffer && this.#takesNested) ||
      (spec.nested ?? spec.elements) !== undefined
    )
      return Number.NaN;
    if (value === null || value === undefined) return spec.isOptional ? scalarBytes : Number.NaN;
    return buffer.fit(value, this.type !== undefined);
  }

  #sizeOfNestedRows(column: Column, { from, to }: Rows): number {
    let bytes = 0;
    for (let row = from; row < to && bytes >= 0; row++) bytes += this.sizeOfNested(storedAt(column, row));
    return bytes;
  }

  /** Like `sizeOfRows`, for a column that is dictionary-encoded. Each dictionary entry is checked only once. */
  #sizeOfEntries(column: Column, indices: Int32Array, { from, to }: Rows): number {
    const { values } = column;
    if (this.#checked?.values !== values)
      this.#checked = { values, sizes: new Int32Array(values.length + 1) };
    const { sizes } = this.#checked;
    let bytes = from - to;
    for (let row = from; row < to; row++) {
      let size = sizes[indices[row]!]!;
      if (size === 0) {
        size = 1 + sizeOfEach(column, { from: row, to: row + 1 }, this.takes, this.spec.isOptional);
        if (Number.isNaN(size)) return size;
        sizes[indices[row]!] = size;
      }
      bytes += size;
    }
    return bytes;
  }

  #adapt(value: unknown): void {
    const isFirst = this.buffer.count === 0 && this.#spilled === undefined;
    const candidates = isFirst
      ? [...inferredKinds.keys()]
      : timeTests.includes(this.testName)
        ? timeTests
        : [];
    const kind = candidates.find((each) => tests[each](value));
    if (isFirst && kind === undefined && this.#takesNested) {
      const type = typeOfAll([value], this.spec.name);
      if (type.kind === "list" || type.kind === "object") {
        notePath("nested-columns");
        this.#refill(bufferFor(type), "none", this.buffer.toArray());
      }
    }
    const { buffer } = this;
    if (buffer instanceof NestedBuffer) {
      if (buffer.widen(typeOfAll([value], this.spec.name)) && buffer.fit(value, false) >= 0) return;
    } else if (kind === undefined && this.testName === "none") return;
    this.restore();
    this.#refill(
      kind ? bufferFor(inferredKinds.get(kind)!) : new ValueBuffer(),
      kind ?? "none",
      this.buffer.toArray(),
    );
  }

  #refill(buffer: ColumnBuffer, testName: TestName, values: readonly unknown[]): void {
    buffer.addRows({ name: this.spec.name, values, holds: "any" }, 0, values.length);
    this.buffer = buffer;
    this.#setTest(testName);
  }

  #setTest(name: TestName): void {
    this.testName = name;
    this.takes = tests[name];
    this.#checked = undefined;
  }
}

function copyOf(value: unknown, name: string): unknown {
  if (typeof value !== "object" || value === null) {
    if (typeof value === "function" || typeof value === "symbol")
      throw unfit(name, `cannot hold a ${typeof value}`);
    return value;
  }
  typeOfAll([value], name);
  try {
    return isClonable(value) ? structuredClone(value) : plainCopy(value);
  } catch {
    throw unfit(name, "cannot hold an object that cannot be copied, such as a WeakMap or an iterator");
  }
}

function sizeOfTimes(
  { values, indices, holds }: Column,
  { from, to }: Rows,
  name: TestName,
  isOptional: boolean,
): number {
  const times = values as ArrayLike<number | undefined>;
  const takesDays = name === "date" || (name === "day" && holds === "days");
  const [takesMs, takesAll] = [name === "timestamp", name === "micros" || isExactTime(name)];
  const msMax = isExactTime(name) ? exactMsMax - 1 : timeMsMax;
  let bytes = 0;
  for (let row = from; row < to; row++) {
    const index = indices === undefined ? row : indices[row]!;
    const ms = index < times.length ? times[index] : undefined;
    const fits =
      ms === undefined
        ? isOptional
        : Math.abs(ms) <= msMax &&
          (takesMs ? Number.isInteger(ms) : takesAll || (takesDays && ms % msPerDay === 0));
    if (!fits) return Number.NaN;
    bytes += ms === undefined ? scalarBytes : objectBytes;
  }
  return bytes;
}

type Rows = { readonly from: number; readonly to: number };

function sizeOfEach(column: Column, { from, to }: Rows, takes: Test, isOptional: boolean): number {
  let bytes = 0;
  for (let row = from; row < to; row++) {
    const value = storedAt(column, row);
    if (takes(value)) bytes += sizeOf(value);
    else if (isOptional && (value === undefined || value === null)) bytes += scalarBytes;
    else return Number.NaN;
  }
  return bytes;
}

function sizeOfTexts(
  texts: Utf8Texts,
  indices: Column["indices"],
  { from, to }: Rows,
  isOptional: boolean,
): number {
  let bytes = 0;
  for (let row = from; row < to; row++) {
    const index = indices === undefined ? row : indices[row]!;
    if (index < texts.length) bytes += texts.lengthAt(index);
    else if (isOptional) bytes += scalarBytes;
    else return Number.NaN;
  }
  return bytes;
}

function areBelow(indices: Int32Array, from: number, to: number, limit: number): boolean {
  for (let row = from; row < to; row++) if (indices[row]! >>> 0 >= limit) return false;
  return true;
}
