/**
 * Aggregates values before the shuffle, by any aggregator that can merge its states. A key table gives each key a group number, and
 * accumulators hold the states by that number. The groups go to the collector when they outgrow their memory. They reach the reducer in
 * input order, so aggregators such as `first()` give the same result as without this table.
 *
 * Rows are staged in batches, as encoded keys and numbers, so that the cache misses of a batch overlap. Any other value is added at once: it
 * may be refused, and the error must name its row.
 */
import { type Aggregator, type AggregatorPart, fieldCode, generated, partsOf, takenOf } from "@fanfold/job";
import type { FieldCheck } from "../checks/field-check.js";
import { ValueEncoder } from "../codec/value-encoder.js";
import { Accumulators } from "../fold/accumulators.js";
import { KeyTable, stagedKeysMax } from "../group/key-table.js";
import type { Collector } from "./collector.js";

/** How much larger a state is on the heap than encoded. This is rough. */
const heapFactor = 8;
/** The size of states that are objects is estimated after this many values, and then each time that their number has doubled. */
const valuesToFirstLook = 256;
const statesSampled = 32;
/** Typed arrays double when they grow, and the old one is freed later. */
const growthFactor = 2.5;
/** A table grows beyond this many keys only if it has found earlier keys again, and not just the latest. */
const trialKeys = 16_384;
/** With fewer such values per key than this, a large table is not worth its cost. */
const returnsPerKeyMin = 1 / 128;
/** A table that does not pay stays this small, so that it stays in the processor's cache. It still joins neighbours with equal keys. */
const smallTableKeys = 256;
/** After so many small tables, a large one is tried again. */
const smallTables = 1024;
/** Long keys end a batch early. */
const stagedWordsMax = 2 ** 16;

export class PartialGroups {
  /** The values that generated code has added without `emit`. */
  directValues = 0;
  /** Such code shows the value to this check, calls `stage`, and then `put` for each part of the aggregator. */
  readonly fields: FieldCheck;
  /** They hold group numbers, so they are cleared with the table. */
  readonly memos: { clear(): void }[] = [];
  readonly emit: (key: unknown, value: unknown) => void;
  readonly #by: Aggregator<unknown, unknown>;
  readonly #collector: Collector;
  readonly #bytesMax: number;
  readonly #keys = new KeyTable();
  readonly #states: Accumulators;
  readonly #encoder = new ValueEncoder();
  /** By part and place in the batch: the number to add, or `NaN` for none. */
  readonly #numbers: Float64Array;
  /** By part: whether numbers can wait for the batch, and whether missing values change nothing. */
  readonly #takesNumbers: readonly boolean[];
  readonly #skipsMissing: readonly boolean[];
  readonly #columns: readonly Float64Array[];
  readonly #groups = new Int32Array(stagedKeysMax);
  /** The rows of the batch: all, those whose group is known, and those whose numbers are added. */
  #staged = 0;
  #found = 0;
  #applied = 0;
  /** The estimated heap of a group's objects. */
  #heapBytes = 0;
  #added = 0;
  #nextLook = valuesToFirstLook;
  /** Values whose key a small table would have lost. */
  #returns = 0;
  #smallLeft = 0;

  constructor(by: Aggregator<unknown, unknown>, fields: FieldCheck, collector: Collector, bytesMax: number) {
    this.#by = by;
    this.fields = fields;
    this.#collector = collector;
    this.#bytesMax = bytesMax;
    this.#states = new Accumulators(by);
    const { parts } = this.#states;
    this.#numbers = new Float64Array(parts.length * stagedKeysMax);
    this.#columns = parts.map((_, n) => this.#numbers.subarray(n * stagedKeysMax, (n + 1) * stagedKeysMax));
    this.#takesNumbers = parts.map((part) => part.addNumbers !== undefined);
    this.#skipsMissing = partsOf(by).map((part) => ["sum", "mean", "countWhere"].includes(part.by.kind));
    this.emit = emitterOf(by, this);
  }

  /** Begins a row, and returns its place in the batch. @throws `KEY_UNSUPPORTED`, and as `flush` */
  stage(key: unknown): number {
    if (this.#staged === stagedKeysMax || this.#keys.stagedSize > stagedWordsMax) this.#endBatch();
    this.#keys.stage(this.#staged, key);
    return this.#staged++;
  }

  /** Begins a row whose group `remember` has put into a slot, and returns its place; -1 if `stage` must be called instead. */
  stageKnown(slots: Int32Array, slot: number): number {
    if (this.#staged === stagedKeysMax || this.#found < this.#staged) this.#endBatch();
    const group = slots[slot]! - 1;
    if (group < 0 || ++this.#added >= this.#nextLook) return -1;
    if (group < this.#keys.size - smallTableKeys) this.#returns += 1;
    this.#groups[this.#staged] = group;
    this.#found += 1;
    return this.#staged++;
  }

  /** Puts the group of the current row into a slot, which must be one of `memos`. */
  remember(slots: Int32Array, slot: number): void {
    this.#findGroups();
    slots[slot] = this.#groups[this.#staged - 1]! + 1;
  }

  /** Gives a part of the aggregator its value of the current row. */
  put(part: number, place: number, value: unknown): void {
    if (typeof value === "number" && !Number.isNaN(value) && this.#takesNumbers[part] === true)
      this.#numbers[part * stagedKeysMax + place] = value;
    else this.#putOther(part, place, value);
  }

  /** Returns code that does the same as `put`, with the variables `place` and `value`. A call would put each number on the heap. */
  putCode(part: number, place: string, value: string, bind: (value: unknown) => string): string {
    const call = `${bind(this)}.put(${part}, ${place}, ${value});`;
    if (this.#takesNumbers[part] !== true) return call;
    return `if (typeof ${value} === "number" && ${value} === ${value}) ${bind(this.#columns[part])}[${place}] = ${value}; else ${call}`;
  }

  check(key: unknown, value: unknown): void {
    this.#collector.check(key);
    this.#by.add(this.#by.initial() as never, value);
  }

  /** Passes all groups on. @throws `VALUE_UNSUPPORTED`, `DISK_FULL`, `OUTPUT_UNWRITABLE` */
  flush(): void {
    this.#endBatch();
    this.#passOn();
  }

  #putOther(part: number, place: number, value: unknown): void {
    this.#numbers[part * stagedKeysMax + place] = Number.NaN;
    if ((value === undefined || value === null) && this.#skipsMissing[part] === true) return;
    this.#findGroups();
    // The earlier values of this part must come first.
    if (this.#takesNumbers[part] === true) this.#apply(place);
    this.#states.parts[part]!.add(this.#groups[place]!, value);
  }

  #endBatch(): void {
    this.#keys.prefetch(this.#found, this.#staged);
    this.#findGroups();
    this.#apply(this.#staged);
    this.#staged = this.#found = this.#applied = 0;
  }

  #findGroups(): void {
    const keys = this.#keys;
    for (let place = this.#found; place < this.#staged; place++) {
      let group = keys.findStaged(place);
      const hasOutgrown = ++this.#added >= this.#nextLook && this.#hasOutgrown(group, place);
      if (hasOutgrown || group < 0) group = this.#add(place, hasOutgrown || this.#isFull());
      else if (group < keys.size - smallTableKeys) this.#returns += 1;
      this.#groups[place] = group;
    }
    this.#found = this.#staged;
  }

  #apply(to: number): void {
    const { parts } = this.#states;
    this.#states.prefetch(this.#groups, this.#applied, to);
    for (let n = 0; n < parts.length && to > this.#applied; n++)
      parts[n]!.addNumbers?.(this.#groups, this.#columns[n]!, this.#applied, to);
    this.#applied = to;
  }

  #passOn(): void {
    const [keys, encoder] = [this.#keys, this.#encoder];
    for (let group = 0; group < keys.size; group++) {
      this.#states.write(group, encoder);
      // The buffer chooses the partitions later, from the bytes of the keys.
      this.#collector.append(0, keys.bytes, keys.startOf(group), keys.endOf(group), encoder);
    }
    keys.clear();
    for (const memo of this.memos) memo.clear();
    this.#added = 0;
    this.#returns = 0;
    this.#nextLook = this.#smallLeft > 0 ? 16 * valuesToFirstLook : valuesToFirstLook;
  }

  #add(place: number, isFull: boolean): number {
    if (isFull) {
      this.#apply(place);
      this.#passOn();
    }
    const group = this.#keys.addStaged(place);
    this.#states.start(group);
    return group;
  }

  #isFull(): boolean {
    const { size, usedBytes } = this.#keys;
    const bytes = growthFactor * (usedBytes + size * this.#states.groupBytes) + size * this.#heapBytes;
    const isAtLimit = size > 0 && bytes > this.#bytesMax;
    if (this.#smallLeft > 0) {
      if (size >= smallTableKeys) this.#smallLeft -= 1;
      return isAtLimit || size >= smallTableKeys;
    }
    const isWasted =
      size === trialKeys ? this.#returns < returnsPerKeyMin * size : isAtLimit && this.#returns < size / 2;
    if (isWasted) this.#smallLeft = smallTables;
    return isAtLimit || isWasted;
  }

  /** The current group counts by itself, because a frequent key has the largest state. */
  #hasOutgrown(current: number, place: number): boolean {
    this.#nextLook = Math.min(2 * this.#added, 2 ** 30);
    if (this.#added >= 2 ** 30) return true;
    const { size } = this.#keys;
    if (!this.#states.hasObjects) return false;
    this.#apply(place);
    const sampled = Math.min(size, statesSampled);
    const heapOf = (group: number): number => heapFactor * this.#states.write(group, this.#encoder);
    let bytes = 0;
    for (let group = 0; group < sampled; group++) bytes += heapOf(group);
    this.#heapBytes = bytes / Math.max(1, sampled);
    return size * this.#heapBytes + (current < 0 ? 0 : heapOf(current)) > this.#bytesMax;
  }
}

/** Returns the code of what a part takes, from the code of its field, of its function's result, or of the whole value. */
export function takenCode({ by }: AggregatorPart, taken: () => string): string {
  if (by.kind === "count") return "1";
  return by.kind === "countWhere" ? `(${taken()} ? 1 : 0)` : taken();
}

/** Returns the function that gives each part its share of a value. Generated, each call in it has one callee and can be inlined. */
function emitterOf(by: Aggregator<unknown, unknown>, groups: PartialGroups): PartialGroups["emit"] {
  const { fields } = groups;
  const parts = partsOf(by);
  const given: Record<string, unknown> = { fields, groups };
  const bind = (value: unknown): string => {
    const name = `given${Object.keys(given).length}`;
    given[name] = value;
    return name;
  };
  const puts = parts.map((part, n) => {
    const { field, of } = part;
    const taken = field === undefined ? "value" : `value == null ? undefined : ${fieldCode("value", field)}`;
    const own = takenCode(part, () => (of === undefined ? taken : `${bind(of)}(value)`));
    return `const taken${n} = ${own}; ${groups.putCode(n, "place", `taken${n}`, bind)}`;
  });
  const source = `return (key, value) => {
    if (fields.isOpen) fields.see(value);
    const place = groups.stage(key);
    ${puts.join("\n")}
  };`;
  return (
    generated<PartialGroups["emit"]>(source, given) ??
    ((key, value) => {
      if (fields.isOpen) fields.see(value);
      const place = groups.stage(key);
      for (const [n, { field, of, by: own }] of parts.entries()) {
        const taken = of ? of(value) : field === undefined ? value : takenOf(value, field);
        groups.put(n, place, own.kind === "count" ? 1 : taken);
      }
    })
  );
}
