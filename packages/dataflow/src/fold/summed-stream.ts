/**
 * The records of a stream with one for each key, whose value is the sum of its values, rounded once.
 *
 * With `combine: sum()` a key comes from the maps as numbers that add up to its sum. How many they are depends on where the input was
 * split and on what the sum has lost to rounding; a reducer that does not add them up itself is to see neither.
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

  /** Records of the stream below that were passed. */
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
