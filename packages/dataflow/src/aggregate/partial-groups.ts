/**
 * Aggregates values by key before the shuffle. A hash table gives each key a group number, which indexes the
 * aggregator's states. When the groups exceed their memory, their states are passed to the collector. They
 * reach the reducer in input order, so aggregators such as `first()` give the same result as without this
 * table.
 *
 * The encoded keys and numeric values of rows are queued and processed in batches, so that their CPU cache
 * misses overlap. Any other value is added at once, because the aggregator may reject it, and the error must
 * name its row.
 */

import {
  type Aggregator,
  type AggregatorPart,
  aggregatorFacts,
  countOfCondition,
  fieldCode,
  generated,
  partsOf,
  takenOf,
} from "@fanfold/job";
import { KeyTable, stagedKeysMax, ValueEncoder } from "@fanfold/records";
import type { FieldCheck } from "../checks/field-check.js";
import { Accumulators } from "./accumulators.js";
import { DistinctPairs } from "./distinct-values.js";
import { ValueLists } from "./value-lists.js";

/** A rough estimate of how many times larger an aggregator's state is on the heap than when it is encoded. */
const heapFactor = 8;
const statesSampled = 32;
/**
 * The factor by which the table's memory is overestimated, because typed arrays double when they grow, and
 * the old one is freed later.
 */
const growthFactor = 2.5;
/**
 * When the table reaches this many keys, it checks whether a large table is worthwhile. It keeps growing only
 * if older keys recur, and not just the latest ones.
 */
const trialKeys = 16_384;
/**
 * The threshold for growing beyond `trialKeys`. The rows whose key a small table (`smallTableKeys`) would
 * already have evicted are counted, and there must be at least this many of them per key in the table.
 */
const returnsPerKeyMin = 1 / 128;
/**
 * If a large table does not reduce the data, the table is emptied at this many keys, so that it stays in the
 * processor's cache. It still combines neighbouring rows with equal keys.
 */
const smallTableKeys = 256;
/** After the table has been emptied this many times at `smallTableKeys` keys, it may grow large again. */
const smallTables = 1024;
/** A batch of rows ends early once its encoded keys reach this size. */
const stagedBytesMax = 2 ** 18;
/**
 * The maximum bytes in `ValueLists`, which lists each group's values if an aggregator cannot merge its
 * states. A group's list is shuffled as one value, which must stay far below the size limit for values.
 */
const listBytesMax = 2 ** 24;
/** A group with more distinct values is shuffled in several records, so that a merge needs only small blocks. */
const distinctBytesMax = 2 ** 15;

/** The buffer behind a table. It takes single pairs, and encoded keys with the value that `values` encoded last. */
export interface GroupsTarget {
  emit(key: unknown, value: unknown): void;
  check(key: unknown): void;
  append(partition: number, keys: Buffer, keyStart: number, keyEnd: number, values: ValueEncoder): void;
}

export class PartialGroups {
  /** The number of values that generated code has added without `emit`. */
  directPairs = 0;
  /**
   * Checks that rows have the fields that the aggregator reads. Generated code passes rows to it before
   * adding them (see `codegen/grouping-code.ts`).
   */
  readonly fields: FieldCheck;
  readonly keys: KeyTable = new KeyTable();
  /** The group number of each row in the batch. */
  readonly groups: Int32Array = new Int32Array(stagedKeysMax);
  /**
   * The caches in which generated code remembers the group numbers of keys. They must be cleared whenever the
   * key table is.
   */
  readonly memos: { clear(): void }[] = [];
  readonly emit: (key: unknown, value: unknown) => void;
  readonly #by: Aggregator<unknown, unknown>;
  readonly #parts: readonly AggregatorPart[];
  readonly #collector: GroupsTarget;
  readonly #bytesMax: number;
  readonly #states: Accumulators;
  /** The parts that keep values as bytes, and get their groups at the end of each batch. */
  readonly #lists: readonly (ValueLists | DistinctPairs)[];
  /** The distinct values that may be shuffled in several records per group. */
  readonly #divided: readonly DistinctPairs[];
  readonly #encoder = new ValueEncoder();
  /**
   * One array for each part of the aggregator (see `partsOf`). It holds the number that each row of the batch
   * adds, or `NaN` for none. It is `undefined` for a part that cannot add numbers in batches.
   */
  readonly #columns: readonly (Float64Array | undefined)[];
  /** For each part of the aggregator, whether it ignores missing values. */
  readonly #skipsMissing: readonly boolean[];
  /**
   * `#staged` is the number of rows in the batch, and `#stagedMax` is its limit. `#applied` counts the rows
   * whose numbers have already been added to the aggregator's states.
   */
  #staged = 0;
  #applied = 0;
  #stagedMax = stagedKeysMax;
  /**
   * The estimated heap size of one group's state. It is measured again each time that the number of added
   * rows has doubled.
   */
  #heapBytes = 0;
  #added = 0;
  #nextLook = 0;
  /** The number of keys before this batch. */
  #sizeBefore = 0;
  /**
   * The number of rows whose key would already have been evicted from a table of `smallTableKeys` keys. It
   * measures the benefit of a larger table.
   */
  #returns = 0;
  #smallLeft = 0;

  constructor(
    by: Aggregator<unknown, unknown>,
    fields: FieldCheck,
    collector: GroupsTarget,
    bytesMax: number,
  ) {
    this.#by = by;
    this.#parts = partsOf(by);
    this.fields = fields;
    this.#collector = collector;
    this.#bytesMax = bytesMax;
    this.#states = new Accumulators(by);
    const { parts } = this.#states;
    const distinct = parts.filter((part) => part instanceof DistinctPairs);
    this.#lists = [...parts.filter((part) => part instanceof ValueLists), ...distinct];
    // The later records have empty states of the other parts, which only the built-in numbers are known to ignore.
    this.#divided = parts.every((part) => part.kinds ?? part instanceof DistinctPairs) ? distinct : [];
    for (const part of this.#divided) part.writtenBytesMax = distinctBytesMax;
    this.#columns = parts.map((part) => part.addNumbers && new Float64Array(stagedKeysMax).fill(1));
    this.#skipsMissing = this.#parts.map(({ by }) => aggregatorFacts(by).missing === "skipped");
    this.emit = emitterOf(by, this);
  }

  /**
   * Adds a row to the batch, and returns its index there. The caller must then queue the row's key in `keys`
   * or write its group number to `groups`, and call `put` for each part of the aggregator.
   *
   * @throws the same errors as `flush`
   */
  begin(): number {
    if (this.#staged >= this.#stagedMax || this.keys.stagedBytes > stagedBytesMax) this.#endBatch();
    return this.#staged++;
  }

  /** Looks up the group number of each queued key, and creates the aggregator's states for new groups. */
  findGroups(): void {
    this.keys.intern(this.groups);
    if (this.#states.size < this.keys.size) this.#states.growTo(this.keys.size);
  }

  /** Adds the current row's value to one part of the aggregator. `place` is the row's index in the batch. */
  put(part: number, place: number, value: unknown): void {
    const [column, states] = [this.#columns[part], this.#states.parts[part]!];
    if (column !== undefined) {
      column[place] = typeof value === "number" ? value : Number.NaN;
      if (!Number.isNaN(column[place])) return;
      if ((value === undefined || value === null) && this.#skipsMissing[part] === true) return;
      if (states instanceof DistinctPairs) {
        if (value !== undefined && value !== null) states.append(value, place);
        return;
      }
    } else if (states instanceof ValueLists) {
      states.append(value);
      if (states.usedBytes > Math.min(listBytesMax, this.#bytesMax)) this.#stagedMax = 0;
      return;
    }
    this.findGroups();
    // Apply the batched numbers first, so that the aggregator gets its values in input order.
    if (column !== undefined) this.#apply(place);
    states.add(this.groups[place]!, value);
  }

  /**
   * Returns JavaScript source that does the same as `put`. `place` and `value` are names of variables in that
   * source. Numbers are stored inline, because passing them to `put` would allocate each on the heap.
   */
  putCode(part: number, place: string, value: string, bind: (value: unknown) => string): string {
    const column = this.#columns[part];
    const call = `${bind(this)}.put(${part}, ${place}, ${value});`;
    if (column === undefined) return call;
    // A count needs no code, because its column is already filled with ones.
    if (this.#parts[part]!.by.kind === "count") return "";
    return `if (typeof ${value} === "number" && ${value} === ${value}) ${bind(column)}[${place}] = ${value}; else ${call}`;
  }

  check(key: unknown, value: unknown): void {
    this.#collector.check(key);
    if (this.#lists.some((list) => list instanceof ValueLists)) return;
    this.#by.add(this.#by.initial() as never, value);
    if (this.#lists.length === 0) return;
    for (const [n, states] of this.#states.parts.entries())
      if (states instanceof DistinctPairs) states.check(takenBy(this.#parts[n]!, value));
  }

  /**
   * Writes the state of all groups to the collector, and empties the table. @throws `VALUE_UNSUPPORTED`,
   * `DISK_FULL`, `OUTPUT_UNWRITABLE`
   */
  flush(): void {
    this.#endBatch();
    this.#passOn();
  }

  #endBatch(): void {
    const count = this.#staged;
    this.findGroups();
    this.#apply(count);
    for (const list of this.#lists) list.place(this.groups);
    this.#countReturns(count);
    this.#added += count;
    const isOver = this.#stagedMax === 0 || (count > 0 && this.#hasOutgrown(this.groups[count - 1]!));
    this.#staged = this.#applied = 0;
    this.#stagedMax = stagedKeysMax;
    if (this.#isFull() || isOver) this.#passOn();
    this.#sizeBefore = this.keys.size;
  }

  #countReturns(count: number): void {
    const [groups, recent] = [this.groups, this.#sizeBefore - smallTableKeys];
    if (recent <= 0 || this.#returns > this.keys.size) return;
    let returns = 0;
    for (let place = 0; place < count; place++) returns += (groups[place]! - recent) >>> 31;
    this.#returns += returns;
  }

  #apply(to: number): void {
    const [{ parts }, from] = [this.#states, this.#applied];
    if (to === from) return;
    this.#states.prefetch(this.groups, from, to);
    for (let n = 0; n < parts.length; n++) parts[n]!.addNumbers?.(this.groups, this.#columns[n]!, from, to);
    this.#applied = to;
  }

  #passOn(): void {
    const [keys, encoder, divided] = [this.keys, this.#encoder, this.#divided];
    const empty = keys.size;
    if (divided.length > 0) this.#states.growTo(empty + 1);
    for (let group = 0, others = 0; group < empty;) {
      this.#states.write(group, encoder, others);
      // Pass 0 as the partition: the buffer chooses the partitions later, from the bytes of the keys.
      this.#collector.append(0, keys.entryBytes, keys.startOf(group), keys.endOf(group), encoder);
      let hasMore = false;
      for (let n = 0; n < divided.length; n++) hasMore ||= divided[n]!.hasMore(group);
      others = hasMore ? empty : ++group;
    }
    for (const held of [keys, ...this.#lists, ...this.memos]) held.clear();
    this.#states.size = this.#added = this.#returns = 0;
    this.#nextLook = this.#smallLeft > 0 ? 8 * stagedKeysMax : 0;
  }

  #isFull(): boolean {
    const { size, usedBytes } = this.keys;
    const listBytes = this.#lists.reduce((bytes, list) => bytes + list.usedBytes, 0);
    const arrayBytes = usedBytes + listBytes + size * this.#states.groupBytes;
    const isAtLimit =
      growthFactor * arrayBytes + size * this.#heapBytes > this.#bytesMax || listBytes > 4 * listBytesMax;
    if (this.#smallLeft > 0) {
      if (size >= smallTableKeys) this.#smallLeft -= 1;
      return isAtLimit || size >= smallTableKeys;
    }
    const endsTrial = this.#sizeBefore < trialKeys && size >= trialKeys;
    const isWasted = endsTrial
      ? this.#returns < returnsPerKeyMin * size
      : isAtLimit && size > smallTableKeys && this.#returns < size / 2;
    if (isWasted) this.#smallLeft = smallTables;
    return isAtLimit || isWasted;
  }

  /**
   * Returns whether the estimated heap size of all groups exceeds the budget. The current group is measured
   * separately, because a frequent key has the largest state.
   */
  #hasOutgrown(current: number): boolean {
    if (this.#added < this.#nextLook) return false;
    this.#nextLook = 2 * this.#added;
    const parts = this.#states.parts.filter(({ hasObjects }) => hasObjects);
    if (parts.length === 0) return false;
    const heapOf = (group: number): number => {
      this.#encoder.length = 0;
      for (const part of parts) part.write(group, this.#encoder);
      return heapFactor * this.#encoder.length;
    };
    const { size } = this.keys;
    const sampled = Math.min(size, statesSampled);
    let bytes = 0;
    for (let group = 0; group < sampled; group++) bytes += heapOf(group);
    this.#heapBytes = bytes / sampled;
    return size * this.#heapBytes + heapOf(current) > this.#bytesMax;
  }
}

/**
 * Returns the JavaScript expression for the value that one part of an aggregator adds. `taken` returns the
 * expression for the part's input: a field, a function's result or the whole value.
 */
export function takenCode(
  { by }: AggregatorPart,
  taken: () => string,
  bind: (value: unknown) => string,
): string {
  if (by.kind === "count") return "1";
  return by.kind === "countWhere" ? `${bind(countOfCondition)}(${taken()})` : taken();
}

function takenBy({ field, of, by }: AggregatorPart, value: unknown): unknown {
  const taken = of ? of(value) : field === undefined ? value : takenOf(value, field);
  if (by.kind === "countWhere") return countOfCondition(taken);
  return by.kind === "count" ? 1 : taken;
}

/**
 * Returns the `emit` function that passes each part of the aggregator its input. It is generated, so that
 * each call in it has one callee and can be inlined.
 */
function emitterOf(by: Aggregator<unknown, unknown>, groups: PartialGroups): PartialGroups["emit"] {
  const { fields, keys } = groups;
  const parts = partsOf(by);
  const given: Record<string, unknown> = { fields, groups, keys };
  const bind = (value: unknown): string => {
    const name = `given${Object.keys(given).length}`;
    given[name] = value;
    return name;
  };
  const puts = parts.map((part, n) => {
    const { field, of } = part;
    const taken = field === undefined ? "value" : `value == null ? undefined : ${fieldCode("value", field)}`;
    const own = takenCode(part, () => (of === undefined ? taken : `${bind(of)}(value)`), bind);
    return `const taken${n} = ${own}; ${groups.putCode(n, "place", `taken${n}`, bind)}`;
  });
  const source = `return (key, value) => {
    if (fields.isOpen) fields.see(value);
    const place = groups.begin();
    keys.stage(place, key);
    ${puts.join("\n")}
  };`;
  return (
    generated<PartialGroups["emit"]>(source, given) ??
    ((key, value) => {
      if (fields.isOpen) fields.see(value);
      const place = groups.begin();
      keys.stage(place, key);
      for (const [n, part] of parts.entries()) groups.put(n, place, takenBy(part, value));
    })
  );
}
