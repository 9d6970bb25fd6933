/**
 * The accumulator of an aggregator that cannot merge its states. A map task lists the values of each group, and only the reduce task calls the
 * aggregator. Values are encoded when they come, so later changes of an object do not reach the list.
 */
import type { AggregatorPart, AggregatorRoom } from "@fanfold/job";
import { copyBytes, grown, nextArrayLength, nextValue, ValueEncoder } from "@fanfold/records";
import { type Accumulator, States } from "./accumulator.js";

export class ValueLists implements Accumulator {
  readonly hasObjects = false;
  /** The encoded values, in input order. */
  readonly #log = new ValueEncoder();
  /** The end position and the group of each value. */
  #ends: Int32Array = new Int32Array(256);
  #groups: Int32Array = new Int32Array(256);
  #count = 0;
  /** The number of leading values whose group is known. */
  #placed = 0;
  #size = 0;
  /** The values sorted by group, with the end position and the count of each group's values. */
  #sorted: { readonly bytes: Buffer; readonly ends: Int32Array; readonly counts: Int32Array } | undefined;
  /** The aggregator's states. Set only in a reduce task. */
  readonly #states: States | undefined;

  constructor(part: AggregatorPart, room: AggregatorRoom | undefined) {
    if (room !== undefined) this.#states = new States(part, room);
  }

  get usedBytes(): number {
    return this.#log.length + 8 * this.#count;
  }

  start(from: number, to: number): void {
    this.#size = to;
    this.#states?.start(from, to);
  }

  /** Appends the value of the next row, whose group `place` gives later. @throws `VALUE_UNSUPPORTED`, `VALUE_TOO_LARGE` */
  append(value: unknown): void {
    this.#log.append(value);
    if (this.#count === this.#ends.length) {
      this.#ends = grown(this.#ends, 2 * this.#count);
      this.#groups = grown(this.#groups, 2 * this.#count);
    }
    this.#ends[this.#count++] = this.#log.length;
  }

  /** Sets the group of each value that was appended since the last call. */
  place(groups: Int32Array): void {
    this.#groups.set(groups.subarray(0, this.#count - this.#placed), this.#placed);
    this.#placed = this.#count;
  }

  /** Adds a value to the aggregator's state. Only a reduce task may call it. */
  add(group: number, value: unknown): void {
    this.#states!.add(group, value);
  }

  clear(): void {
    this.#log.length = this.#count = this.#placed = 0;
    this.#sorted = undefined;
  }

  write(group: number, encoder: ValueEncoder): void {
    this.#sorted ??= this.#sort();
    const { bytes, ends, counts } = this.#sorted;
    encoder.appendArrayHead(counts[group]!);
    encoder.appendEncoded(bytes, group === 0 ? 0 : ends[group - 1]!, ends[group]!);
  }

  merge(group: number, bytes: Buffer): void {
    for (let left = nextArrayLength(bytes); left > 0; left--) this.add(group, nextValue(bytes));
  }

  finish(group: number): unknown {
    return this.#states!.finish(group);
  }

  /** A counting sort, which keeps the input order within a group. */
  #sort(): { readonly bytes: Buffer; readonly ends: Int32Array; readonly counts: Int32Array } {
    const [log, valueEnds, groups, count] = [this.#log.bytes, this.#ends, this.#groups, this.#count];
    const [ends, counts] = [new Int32Array(this.#size + 1), new Int32Array(this.#size)];
    for (let i = 0, start = 0; i < count; start = valueEnds[i++]!) {
      ends[groups[i]! + 1]! += valueEnds[i]! - start;
      counts[groups[i]!]! += 1;
    }
    for (let group = 1; group <= this.#size; group++) ends[group]! += ends[group - 1]!;
    const bytes = Buffer.allocUnsafeSlow(this.#log.length);
    for (let i = 0, start = 0; i < count; start = valueEnds[i++]!) {
      const at = ends[groups[i]!]!;
      copyBytes(bytes, at, log, start, valueEnds[i]!);
      ends[groups[i]!] = at + valueEnds[i]! - start;
    }
    return { bytes, ends, counts };
  }
}
