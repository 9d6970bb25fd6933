/**
 * Reduces a stream to one record per key, whose value is the sum of its values, rounded once.
 *
 * With `combine: sum()`, a key arrives from the maps as several numbers that add up to its sum. Their count
 * depends on the splits and on rounding errors, which a custom reducer must not see.
 */
import type { Aggregator } from "@fanfold/job";
import { copyBytes, ValueEncoder } from "@fanfold/records";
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
    this.#values.encode(foldGroup(groups, this.#sum));
    showCopy(this.view, groups.keyBytes, 0, groups.keyLength, this.#values);
    return true;
  }
}

/** Copies the key in `keys[start, end)` and the last value that `values` has encoded into the view's own buffer. */
export function showCopy(
  view: RecordView,
  keys: Buffer,
  start: number,
  end: number,
  values: ValueEncoder,
): void {
  view.keyEnd = view.valueStart = end - start;
  view.valueEnd = view.valueStart + values.length;
  if (view.bytes.length < view.valueEnd) view.bytes = Buffer.alloc(2 * view.valueEnd);
  copyBytes(view.bytes, 0, keys, start, end);
  copyBytes(view.bytes, view.valueStart, values.bytes, 0, values.length);
}
