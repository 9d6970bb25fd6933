/**
 * Reduces a stream to one record per key, whose value is the sum of its values, rounded once.
 *
 * With `combine: sum()`, a key arrives from the maps as several numbers that add up to its sum. Their count
 * depends on the splits and on rounding errors, which a custom reducer must not see.
 */
import type { Aggregator } from "@fanfold/job";
import { copyBytes } from "../codec/compare-bytes.js";
import { ValueEncoder } from "../codec/value-encoder.js";
import { GroupStream } from "../group/group-stream.js";
import { type RecordStream, RecordView } from "../segment/record-view.js";
import { foldGroup } from "./fold-group.js";

export class SummedStream implements RecordStream {
  readonly view: RecordView = new RecordView();
  readonly #groups: GroupStream;
  readonly #sum: Aggregator<unknown, unknown>;
  readonly #values: ValueEncoder = new ValueEncoder();

  constructor(stream: RecordStream, sum: Aggregator<unknown, unknown>) {
    this.#groups = new GroupStream(stream);
    this.#sum = sum;
  }

  /** The number of records read from the underlying stream. */
  get records(): number {
    return this.#groups.records;
  }

  next(): boolean {
    const groups = this.#groups;
    if (!groups.nextGroup()) return false;
    const valueLength = this.#values.encode(foldGroup(groups, this.#sum));
    const { view } = this;
    const { keyLength } = groups;
    if (view.bytes.length < keyLength + valueLength) view.bytes = Buffer.alloc(2 * (keyLength + valueLength));
    copyBytes(view.bytes, 0, groups.keyBytes, 0, keyLength);
    copyBytes(view.bytes, keyLength, this.#values.bytes, 0, valueLength);
    view.keyEnd = keyLength;
    view.valueStart = keyLength;
    view.valueEnd = keyLength + valueLength;
    return true;
  }
}
