/** Buffers encoded pairs one by one. A full buffer is sorted, combined, and written as a run. Every strategy of a collector falls back to it. */
import { KeyEncoder } from "../codec/key-encoder.js";
import { ValueEncoder } from "../codec/value-encoder.js";
import { type Combine, writeStream } from "../fold/combine-groups.js";
import type { Kernel } from "../kernel/kernel.js";
import type { FixedBlock } from "../ports.js";
import type { SegmentWriter } from "../segment/segment-writer.js";
import { RecordBuffer, type RecordBufferOptions } from "./record-buffer.js";
import type { SpilledRuns } from "./spilled-runs.js";

export class SinglePairs {
  /** The number of `undefined` values emitted. They are counted only where values are aggregated. */
  undefinedValues = 0;
  combine: Combine | undefined;
  /** Whether the buffer may have a key twice, so that combining can make it smaller. */
  hasRepeats = false;
  readonly keys: KeyEncoder = new KeyEncoder();
  readonly values: ValueEncoder = new ValueEncoder();
  readonly options: RecordBufferOptions;
  readonly runs: SpilledRuns;
  #buffer: RecordBuffer | undefined;

  /**
   * @param buffer the record buffer. By default it is created on first use, because a strategy may need its
   *   memory instead.
   */
  constructor(
    options: RecordBufferOptions,
    combine: Combine | undefined,
    runs: SpilledRuns,
    buffer?: RecordBuffer,
  ) {
    this.options = options;
    this.combine = combine;
    this.runs = runs;
    this.#buffer = buffer;
  }

  get buffer(): RecordBuffer {
    return this.#buffer ?? this.open();
  }

  /** Creates the buffer, which may move the memory. */
  open(): RecordBuffer {
    this.#buffer ??= new RecordBuffer(this.options);
    return this.#buffer;
  }

  /** The number of pairs in the buffer. */
  get count(): number {
    return this.#buffer?.count ?? 0;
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
    if (this.buffer.appendString(partition, keys, value, values)) return;
    values.encode(value);
    this.append(partition, keys.bytes, 0, keyLength, values);
  }

  /** Appends an encoded key and the last value of `values`. If there is no room, it spills first. */
  append(partition: number, keys: Buffer, keyStart: number, keyEnd: number, values: ValueEncoder): void {
    const { buffer } = this;
    if (buffer.append(partition, keys, keyStart, keyEnd, values.bytes, values.length)) return;
    this.spill();
    buffer.append(partition, keys, keyStart, keyEnd, values.bytes, values.length);
  }

  /**
   * Lets the kernel append pairs from the first `count` records that it has scanned into columns. Returns how
   * many it could take.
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

  /** Takes the records of a block. The first bytes of each are the key, the rest is the value. */
  appendFixed(block: FixedBlock): void {
    const head = this.values.headOfBytes(block.size - block.keyBytes);
    for (let done = 0; done < block.count; ) {
      const taken = this.buffer.appendFixed(block, done, head);
      if (taken === 0) this.spill();
      done += taken;
    }
  }

  spill(): void {
    this.runs.add((writer) => this.writeTo(writer), false);
  }

  /** Writes the buffer, and empties it. */
  writeTo(writer: SegmentWriter): void {
    const streamOf = this.buffer.sorted();
    const combine = this.hasRepeats ? this.combine : undefined;
    for (let p = 0; p < this.options.partitions; p++) writeStream(streamOf(p), p, writer, combine);
    this.buffer.clear();
  }
}
