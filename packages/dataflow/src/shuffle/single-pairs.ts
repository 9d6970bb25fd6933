/**
 * Buffers each encoded pair as a separate record. A full buffer is sorted, combined, and spilled as a run.
 */

import type { FixedBlock, Kernel } from "@fanfold/records";
import { KeyEncoder, ValueEncoder } from "@fanfold/records";
import { type Combine, writeStream } from "../aggregate/combine-groups.js";
import type { SegmentWriter } from "../segment/segment-writer.js";
import { RecordBuffer, type RecordBufferOptions } from "./record-buffer.js";
import type { SpilledRuns } from "./spilled-runs.js";

export class SinglePairs {
  /** The number of `undefined` values emitted. They are counted only where values are aggregated. */
  undefinedValues = 0;
  combine: Combine | undefined;
  /** Whether the buffer may have a key twice, so that combining can make it smaller. */
  hasRepeats = false;
  /** The approximate size of all that `writeTo` has written, including the rest of a write that failed. */
  diskBytes = 0;
  readonly keys: KeyEncoder = new KeyEncoder();
  readonly values: ValueEncoder = new ValueEncoder();
  readonly options: RecordBufferOptions;
  readonly runs: SpilledRuns;
  readonly buffer: RecordBuffer;

  constructor(options: RecordBufferOptions, combine: Combine | undefined, runs: SpilledRuns) {
    this.options = options;
    this.combine = combine;
    this.runs = runs;
    this.buffer = new RecordBuffer(options);
  }

  /** The number of pairs in the buffer. */
  get count(): number {
    return this.buffer.count;
  }

  /** Whether no pair is in the buffer or in a run. */
  get isEmpty(): boolean {
    return this.count === 0 && this.runs.count === 0;
  }

  emit(key: unknown, value: unknown): void {
    const { keys, values } = this;
    const keyLength = keys.encode(key);
    this.hasRepeats = true;
    if (value === undefined) this.undefinedValues += 1;
    const { chooser } = this.options;
    // If the partition depends only on the key's bytes, 0 is a placeholder: the buffer later computes the
    // partitions of all its records at once.
    const partition = chooser.looksAtBytes ? 0 : chooser.choose(key, keys.bytes, keyLength);
    if (typeof value === "string" && this.buffer.appendString(partition, keys, value, values)) return;
    values.encode(value);
    if (this.buffer.appendShort(partition, keys, values)) return;
    this.append(partition, keys.bytes, 0, keyLength, values);
  }

  /**
   * Appends an encoded key with the value that `values` encoded last. If the buffer is full, it spills first.
   */
  append(partition: number, keys: Buffer, keyStart: number, keyEnd: number, values: ValueEncoder): void {
    const { buffer } = this;
    if (buffer.append(partition, keys, keyStart, keyEnd, values.bytes, values.length)) return;
    this.spill();
    buffer.append(partition, keys, keyStart, keyEnd, values.bytes, values.length);
  }

  /**
   * Lets the kernel build pairs from the first `count` input records that it has parsed into columns, and
   * buffers them. Returns the number of records that it appended.
   */
  appendColumns(kernel: Kernel, count: number): number {
    let done = 0;
    while (done < count) {
      const next = this.buffer.appendColumns(kernel, done, count);
      if (next === done) {
        if (kernel.calls.pairsNeedFallback() !== 0 || this.count === 0) break;
        this.spill();
      }
      done = next;
    }
    return done;
  }

  /**
   * Appends a batch of fixed-size binary records. The first `block.keyBytes` bytes of each record are its
   * key, and the rest is its value.
   */
  appendFixed(block: FixedBlock): void {
    const head = this.values.headOfBytes(block.size - block.keyBytes);
    for (let done = 0; done < block.count;) {
      const taken = this.buffer.appendFixed(block, done, head);
      if (taken === 0) this.spill();
      done += taken;
    }
  }

  spill(): void {
    this.runs.add((writer) => this.writeTo(writer));
  }

  /** Writes the buffer, and empties it. */
  writeTo(writer: SegmentWriter): void {
    const streamOf = this.buffer.sorted();
    const combine = this.hasRepeats || this.buffer.directPairs > 0 ? this.combine : undefined;
    try {
      for (let p = 0; p < this.options.partitions; p++) writeStream(streamOf(p), p, writer, combine);
    } finally {
      const share = combine === undefined && writer.records > 0 ? writer.records / this.count : 1;
      this.diskBytes += writer.bytes / share;
    }
    this.buffer.clear();
  }
}
