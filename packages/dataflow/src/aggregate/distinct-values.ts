/**
 * The accumulators of `countDistinct`. A group keeps its first few numbers in the typed array. All other values are
 * kept as encoded bytes in a hash table, so no object is made for a group or a value.
 *
 * A group is encoded for the shuffle as the count of its numbers and those numbers or, if it has other values, as an
 * array with the aggregator's saved state: the list of all its values.
 */
import { distinctIdentityOf, isMissing } from "@fanfold/job";
import {
  copyBytes,
  grown,
  isNumberHead,
  KeyTable,
  nextArrayLength,
  nextNumbers,
  nextValue,
  skipValue,
  stagedKeysMax,
  ValueEncoder,
  valuePosition,
} from "@fanfold/records";
import type { Accumulator, TaskRoom } from "./accumulator.js";
import type { Cells } from "./number-accumulators.js";
import type { SpillingSet } from "./spilling-set.js";

/** Most groups of a large table have few values, and seven fill a cache line together with their count. */
const numbersMax = 7;
const scratch = new Float64Array(numbersMax);
const oneGroup = new Int32Array(numbersMax);

abstract class DistinctValues implements Accumulator {
  readonly hasObjects = false;
  protected readonly cells: Cells;
  readonly #offset: number;

  constructor(cells: Cells) {
    this.cells = cells;
    this.#offset = cells.initial.length;
    cells.initial.push(...new Array<number>(1 + numbersMax).fill(0));
  }

  abstract start(from: number, to: number): void;
  /** Adds a primitive that is not among the group's numbers. */
  protected abstract addOther(group: number, identity: unknown): void;

  add(group: number, value: unknown): void {
    if (!isMissing(value)) this.addIdentity(group, distinctIdentityOf(value));
  }

  addNumbers(groups: Int32Array, given: Float64Array, from: number, to: number): void {
    const [{ numbers }, width, offset] = [this.cells, this.cells.initial.length, this.#offset];
    for (let i = from; i < to; i++) {
      const value = given[i]!;
      if (Number.isNaN(value)) continue;
      const first = (Math.imul(groups[i]!, width) + offset) | 0;
      const count = numbers[first]! | 0;
      let place = 1;
      while (place <= count && numbers[first + place] !== value) place++;
      if (place <= count) continue;
      // Adding 0 turns -0 into 0.
      if (count === numbersMax) this.addOther(groups[i]!, value + 0);
      else {
        numbers[first] = place;
        numbers[first + place] = value;
      }
    }
  }

  write(_group: number, _encoder: ValueEncoder): void {
    throw new Error("only a task that writes a shuffle encodes distinct values");
  }

  merge(_group: number, _bytes: Buffer): void {
    throw new Error("only a task that reads a shuffle merges distinct values");
  }

  finish(_group: number): unknown {
    throw new Error("only a task that reads a shuffle counts distinct values");
  }

  protected addIdentity(group: number, identity: unknown): void {
    if (typeof identity !== "number" || Number.isNaN(identity)) this.addOther(group, identity);
    else {
      [scratch[0], oneGroup[0]] = [identity, group];
      this.addNumbers(oneGroup, scratch, 0, 1);
    }
  }

  protected at(group: number): number {
    return group * this.cells.initial.length + this.#offset;
  }
}

const groupBytes = 4;
/** A batch of look-ups ends early at this size. */
const stagedBytesMax = 2 ** 18;

/** Before the shuffle: one table of the pairs of a group and a value, in which the pairs of each group form a list. */
export class DistinctPairs extends DistinctValues {
  /** The most bytes of values that one `write` encodes. `hasMore` tells whether it must be called again. */
  writtenBytesMax: number = Number.POSITIVE_INFINITY;
  readonly #pairs = new KeyTable();
  readonly #numbers = new Int32Array(stagedKeysMax);
  readonly #encoder = new ValueEncoder();
  #staged = 0;
  /** The number plus one of each group's latest pair, and of the pair before each pair. */
  #latest: Int32Array = new Int32Array(256);
  #earlier: Int32Array = new Int32Array(256);
  /** The values of the current batch of rows, whose groups are not known yet, and the places of those rows. */
  readonly #waiting: unknown[] = [];
  readonly #places = new Int32Array(stagedKeysMax);

  get usedBytes(): number {
    return this.#pairs.usedBytes + 4 * this.#pairs.size;
  }

  start(from: number, to: number): void {
    if (to > this.#latest.length) this.#latest = grown(this.#latest, 2 * to);
    this.#latest.fill(0, from, to);
  }

  /** @throws `VALUE_UNSUPPORTED` if `append` would */
  check(value: unknown): void {
    if (typeof value === "function" || typeof value === "symbol") this.#encoder.encode(value);
  }

  /** Takes the value of a row, whose group `place` gives later. @throws `VALUE_UNSUPPORTED` */
  append(value: unknown, place: number): void {
    this.check(value);
    this.#places[this.#waiting.push(distinctIdentityOf(value)) - 1] = place;
  }

  place(groups: Int32Array): void {
    const waiting = this.#waiting;
    for (let i = 0; i < waiting.length; i++) {
      const group = groups[this.#places[i]!]!;
      // Neighbouring rows often have the same value.
      if (i === 0 || waiting[i] !== waiting[i - 1] || group !== groups[this.#places[i - 1]!])
        this.addOther(group, waiting[i]);
    }
    waiting.length = 0;
    this.#intern();
  }

  clear(): void {
    this.#pairs.clear();
  }

  hasMore(group: number): boolean {
    return this.#latest[group] !== 0;
  }

  override write(group: number, encoder: ValueEncoder): void {
    const [{ numbers }, at, pairs, others] = [this.cells, this.at(group), this.#pairs, this.#encoder];
    const count = numbers[at]! | 0;
    if (!this.hasMore(group)) encoder.appendNumbers(numbers, at, 1 + count);
    else {
      let [total, next] = [count, this.#latest[group]!];
      others.length = 0;
      for (; next !== 0 && others.length < this.writtenBytesMax; next = this.#earlier[next - 1]!, total++)
        others.appendEncoded(pairs.entryBytes, pairs.startOf(next - 1) + groupBytes, pairs.endOf(next - 1));
      this.#latest[group] = next;
      encoder.appendArrayHead(1);
      encoder.appendArrayHead(total);
      encoder.appendNumbers(numbers, at + 1, count);
      encoder.appendEncoded(others.bytes, 0, others.length);
    }
    numbers[at] = 0;
  }

  protected addOther(group: number, identity: unknown): void {
    const [pairs, length] = [this.#pairs, this.#encoder.encode(identity)];
    const at = pairs.reserve(groupBytes + length);
    pairs.view.setInt32(at, group, true);
    copyBytes(pairs.bytes, at + groupBytes, this.#encoder.bytes, 0, length);
    pairs.stageWritten(this.#staged++, at + groupBytes + length);
    if (this.#staged === stagedKeysMax || pairs.stagedBytes > stagedBytesMax) this.#intern();
  }

  #intern(): void {
    const pairs = this.#pairs;
    const known = pairs.size;
    pairs.intern(this.#numbers);
    this.#staged = 0;
    if (pairs.size > this.#earlier.length) this.#earlier = grown(this.#earlier, 2 * pairs.size);
    for (let pair = known; pair < pairs.size; pair++) {
      const group = pairs.entryBytes.readInt32LE(pairs.startOf(pair));
      this.#earlier[pair] = this.#latest[group]!;
      this.#latest[group] = pair + 1;
    }
  }
}

/** After the shuffle, which gives one group at a time. */
export class DistinctCount extends DistinctValues {
  readonly #room: TaskRoom;
  #others: SpillingSet | undefined;

  constructor(cells: Cells, room: TaskRoom) {
    super(cells);
    this.#room = room;
  }

  start(): void {
    this.#others = undefined;
  }

  override merge(group: number, bytes: Buffer): void {
    if (nextNumbers(bytes, scratch, 1)) {
      const count = scratch[0]! | 0;
      if (count > 0) nextNumbers(bytes, scratch, count);
      for (let i = 0; i < count; i++) oneGroup[i] = group;
      this.addNumbers(oneGroup, scratch, 0, count);
      return;
    }
    nextArrayLength(bytes);
    for (let left = nextArrayLength(bytes); left > 0; left--) {
      const start = valuePosition();
      if (isNumberHead(bytes[start]!)) this.addIdentity(group, nextValue(bytes));
      else this.#set.addEncoded(bytes, start, skipValue(bytes));
    }
  }

  override finish(group: number): number {
    return (this.cells.numbers[this.at(group)]! | 0) + (this.#others?.size ?? 0);
  }

  protected addOther(_group: number, identity: unknown): void {
    this.#set.add(identity);
  }

  get #set(): SpillingSet {
    this.#others ??= this.#room.set();
    return this.#others;
  }
}
