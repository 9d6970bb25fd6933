/**
 * The map side of the shuffle: takes emitted pairs, keeps them within a memory limit, and writes one sorted segment
 * file.
 *
 * Intuition: pairs are encoded at once and buffered as bytes. A full buffer is sorted, combined, and written as a
 * run. At the end the runs are merged, partition by partition, and combined again.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { isMissing } from "@fanfold/job";
import { KeyEncoder } from "../codec/key-encoder.js";
import { ValueEncoder } from "../codec/value-encoder.js";
import { type Combine, combineOf, numericFoldOf, writeStream } from "../fold/combine-groups.js";
import { entryBytes, NumericTable } from "../fold/numeric-table.js";
import { isPartial, keepsTable } from "../fold/partial-aggregation.js";
import { SortedEntries } from "../fold/sorted-entries.js";
import { PartitionChooser } from "../group/partition-chooser.js";
import { type GrowingMemory, type Kernel, PlainMemory, returnKernel, takeKernel } from "../kernel/kernel.js";
import { bufferBytesMax } from "../limits.js";
import type { Pace } from "../pace.js";
import type { FixedBlock } from "../ports.js";
import type { Shuffle } from "../program.js";
import { BlockGatherer } from "../segment/block-gatherer.js";
import { type Compression, type SegmentSummary, SegmentWriter } from "../segment/segment-writer.js";
import type { RecordPosition } from "../task-context.js";
import { GroupedBuffer } from "./grouped-buffer.js";
import { NumberedSums } from "./numbered-sums.js";
import { RecordBuffer, type RecordBufferOptions } from "./record-buffer.js";
import { ShortKeys, shortKeyBytesMax } from "./short-keys.js";
import { SpilledRuns } from "./spilled-runs.js";
import { type Numbers, sumsAtOnce, type TextNumberer } from "./text-numberer.js";

export interface CollectorOptions {
  readonly shuffle: Shuffle;
  readonly partitions: number;
  readonly boundaries: readonly Uint8Array[] | undefined;
  readonly memoryBytes: number;
  readonly workDir: string;
  readonly compression: Compression;
  /** Tests lower both. */
  readonly recordsMax?: number | undefined;
  readonly trialRecords?: number | undefined;
}

/** Stands for a record without a number. */
const notNumbered = -1;

/** The combiner's table, and the kernel in whose memory it lies. */
export interface KernelTable {
  readonly kernel: Kernel;
  readonly table: NumericTable;
}

export class Collector {
  /** Counted only where values are aggregated. */
  undefinedValues = 0;
  readonly #options: CollectorOptions;
  readonly #segmentPath: string;
  #combine: Combine | undefined;
  readonly #keys: KeyEncoder = new KeyEncoder();
  readonly #values: ValueEncoder = new ValueEncoder();
  readonly #chooser: PartitionChooser;
  readonly #bufferBytesMax: number;
  /** Buffers pairs one by one. A job uses either this buffer or the grouped one. */
  #records: RecordBuffer | undefined;
  /** Buffers pairs of jobs without a combiner, as long as keys repeat. */
  #groupedBuffer: GroupedBuffer | undefined;
  #isGroupingSure = false;
  /** Aggregates pairs as long as the combiner is a numeric one and the values are numbers. */
  #table: NumericTable | undefined;
  #kernel: Kernel | undefined;
  /** The kernel's memory, if there is a kernel. */
  readonly #memory: GrowingMemory;
  /** The number of the current record's text, if the reader numbers texts, and the texts by number. */
  #number = notNumbered;
  #texts: readonly string[] = [];
  readonly #numbered: NumberedSums | undefined;
  /** Pairs that a kernel will add to the table. */
  readonly #shortKeys: ShortKeys | undefined;
  /** The address of entries that a kernel reads from another table. */
  #entriesAt: number | undefined;
  /** Whether the buffer may have a key twice, so that combining can make it smaller. */
  #hasRepeats = false;
  readonly #runs: SpilledRuns;
  /** Set if there are kernels. The writers use it one after the other. */
  readonly #gatherer: BlockGatherer | undefined;

  constructor(options: CollectorOptions) {
    this.#options = options;
    this.#segmentPath = join(options.workDir, "segment");
    this.#combine = combineOf(options.shuffle);
    this.#chooser = new PartitionChooser(options.shuffle, options.partitions, options.boundaries);
    const fold = numericFoldOf(this.#combine);
    const share = Math.floor(options.memoryBytes / (fold === undefined ? 2 : 4));
    const bytesMax = Math.min(share, bufferBytesMax);
    this.#kernel = takeKernel();
    this.#memory = this.#kernel ?? new PlainMemory();
    this.#bufferBytesMax = bytesMax;
    const isUngrouped = this.#combine !== undefined || options.shuffle.isUngrouped === true;
    if (isUngrouped) this.#records = new RecordBuffer(this.#bufferOptions);
    if (this.#kernel !== undefined) this.#gatherer = new BlockGatherer(this.#kernel);
    this.#runs = new SpilledRuns({ ...options, gatherer: this.#gatherer });
    if (fold === undefined) return;
    this.#table = new NumericTable({ fold, chooser: this.#chooser, bytesMax, memory: this.#memory });
    if (this.#kernel !== undefined && this.#chooser.looksAtBytes)
      this.#shortKeys = new ShortKeys(this.#kernel, fold);
    // If a user's function chooses the partition, it is called when the key is emitted, so that its errors name the
    // record.
    if (fold !== "sum" || !this.#chooser.looksAtBytes) return;
    this.#numbered = new NumberedSums((source, zeros) => this.#addSums(source, zeros));
  }

  /** The number of runs that were written to disk, and their bytes. */
  get spills(): number {
    return this.#runs.spills;
  }

  get spilledBytes(): number {
    return this.#runs.spilledBytes;
  }

  get #bufferOptions(): RecordBufferOptions {
    const { partitions, recordsMax } = this.#options;
    const memory = this.#memory;
    return { partitions, recordsMax, memory, bytesMax: this.#bufferBytesMax, chooser: this.#chooser };
  }

  get buffer(): RecordBuffer {
    this.#records ??= new RecordBuffer(this.#bufferOptions);
    return this.#records;
  }

  /**
   * Returns the grouped buffer, if the job uses one. It is created with the first single pair, because blocks of
   * fixed records never need it.
   */
  #groupedBufferIfAny(): GroupedBuffer | undefined {
    if (this.#groupedBuffer !== undefined || this.#records !== undefined) return this.#groupedBuffer;
    const { shuffle, trialRecords } = this.#options;
    const keepsFirst = (shuffle.reduce as { readonly kind?: unknown } | undefined)?.kind === "first";
    const parts = { keys: this.#keys, values: this.#values, trialRecords, keepsFirst };
    this.#groupedBuffer = new GroupedBuffer({ ...this.#bufferOptions, ...parts });
    return this.#groupedBuffer;
  }

  /**
   * Returns the table for kernels that aggregate pairs themselves; `undefined` if that is not possible, or not any
   * more.
   */
  kernelTable(): KernelTable | undefined {
    const kernel = this.#kernel;
    const table = this.#table;
    if (kernel === undefined || table === undefined || !this.#chooser.looksAtBytes) return undefined;
    this.#flushShortKeys(table);
    return { kernel, table };
  }

  /** Returns the kernel that may append pairs by itself, where they are kept one by one and only bytes decide their partition. */
  get pairsKernel(): Kernel | undefined {
    return this.#combine === undefined && this.#chooser.looksAtBytes ? this.#kernel : undefined;
  }

  /** Takes the first `count` scanned records, as far as the kernel can, and returns how many it has taken. */
  appendColumns(count: number): number {
    const kernel = this.#kernel!;
    if (this.#groupedBuffer !== undefined) this.#leaveGroupedBuffer(this.#groupedBuffer);
    let done = 0;
    while (done < count) {
      const next = this.buffer.appendColumns(kernel, done, count);
      if (next === done) {
        if (kernel.calls.pairsNeedFallback() !== 0 || this.buffer.count === 0) break;
        this.#spill();
      }
      done = next;
    }
    return done;
  }

  /** Makes room in the table for another entry, and for `keyBytes` of long keys. */
  makeRoom(keyBytes: number): void {
    const table = this.#table!;
    if (table.makeRoom(keyBytes)) return;
    this.#drainTable(table);
    table.makeRoom(keyBytes);
  }

  /** Announces numbered records. A record that is emitted as its own key needs no look-up. */
  expectTexts(numbers: Numbers, position: RecordPosition): void {
    this.#texts = numbers.texts;
    this.#numbered?.use(numbers, position);
    this.#groupedBufferIfAny()?.expectTexts(numbers.texts);
  }

  /** Sets the number of the current record; without an argument, the record has none. */
  expectRecord(number: number = notNumbered): void {
    this.#number = number;
    this.#numbered?.expect(number);
  }

  /**
   * `Object.is` compares references first and reads nothing if they are equal. `===` would read the type, which is a
   * cache miss for most strings.
   */
  #isRecord(key: unknown): boolean {
    const number = this.#number;
    return number >= 0 && Object.is(key, this.#texts[number]);
  }

  /**
   * Takes one pair. The caller may change or reuse the key and value afterwards.
   *
   * @throws `KEY_UNSUPPORTED`, `VALUE_UNSUPPORTED`, `VALUE_TOO_LARGE`, `PARTITION_OUT_OF_RANGE`; while spilling also
   * `DISK_FULL`, `OUTPUT_UNWRITABLE`, and `USER_CODE_FAILED` of the combiner
   */
  emit(key: unknown, value: unknown): void {
    const numbered = this.#numbered;
    if (numbered !== undefined && this.#isRecord(key) && numbered.add(this.#number, value)) return;
    this.#emitOther(key, value);
  }

  /** This is a separate method so that `emit` stays small enough to be inlined into the user's function. */
  #emitOther(key: unknown, value: unknown): void {
    const numbered = this.#numbered;
    const table = this.#table;
    if (table !== undefined && typeof value === "number") {
      if (numbered !== undefined && !numbered.accepts(value)) numbered.stop();
      const short = this.#shortKeys;
      if (short === undefined) {
        if (typeof key === "string" && table.addKnown(key, value)) return;
      } else if (typeof key === "string" ? short.add(key, value) : short.addTuple(key, value)) {
        if (short.isFull) this.#flushShortKeys(table);
        return;
      }
    }
    const grouped = this.#groupedBufferIfAny();
    if (grouped !== undefined) {
      this.#emitGrouped(grouped, key, value);
      return;
    }
    const keyLength = this.#keys.encode(key);
    if (table !== undefined) {
      if (typeof value === "number") {
        if (this.#shortKeys?.addEncoded(this.#keys.bytes, keyLength, value)) {
          if (this.#shortKeys.isFull) this.#flushShortKeys(table);
          return;
        }
        if (table.add(key, this.#keys, value)) return;
        this.#drainTable(table);
        // Other keys were encoded meanwhile.
        this.#keys.encode(key);
        table.add(key, this.#keys, value);
        return;
      }
      if (!isMissing(value) && this.#leaveAhead(table)) {
        this.#emitOther(key, value);
        return;
      }
      if (!keepsTable(this.#combine)) this.#leaveTable(table, value);
    }
    this.#hasRepeats = true;
    if (value === undefined) this.undefinedValues += 1;
    const chooser = this.#chooser;
    // If only bytes decide the partition, the buffer chooses the partitions of all its records at once.
    const partition = chooser.looksAtBytes ? 0 : chooser.choose(key, this.#keys.bytes, keyLength);
    if (this.buffer.appendString(partition, this.#keys, value, this.#values)) return;
    this.#values.encode(value);
    this.append(partition, this.#keys.bytes, 0, keyLength, this.#values);
  }

  #emitGrouped(grouped: GroupedBuffer, key: unknown, value: unknown): void {
    const isTaken = this.#isRecord(key)
      ? grouped.appendText(this.#number, key as string, value)
      : grouped.append(key, value);
    if (isTaken) {
      if (!this.#isGroupingSure && grouped.canTell) this.#chooseBuffer(grouped);
      return;
    }
    // If it cannot tell yet, the buffer is full of large values.
    if (this.#isGroupingSure) this.#spill();
    else this.#leaveGroupedBuffer(grouped);
    this.emit(key, value);
  }

  #chooseBuffer(grouped: GroupedBuffer): void {
    if (!grouped.pays) {
      this.#leaveGroupedBuffer(grouped);
      return;
    }
    grouped.settle();
    this.#isGroupingSure = true;
  }

  /** Changes to single records, because keys hardly repeat. The buffered pairs move too. */
  #leaveGroupedBuffer(grouped: GroupedBuffer): void {
    this.#groupedBuffer = undefined;
    this.#records = new RecordBuffer(this.#bufferOptions);
    grouped.forEach((partition, keys, start, end) => {
      this.append(partition, keys, start, end, this.#values);
    });
    grouped.release();
  }

  /** Takes the records of a block. The first bytes of each are the key, the rest is the value. */
  appendFixed(block: FixedBlock): void {
    if (this.#groupedBuffer !== undefined) this.#leaveGroupedBuffer(this.#groupedBuffer);
    const head = this.#values.headOfBytes(block.size - block.keyBytes);
    for (let done = 0; done < block.count; ) {
      const taken = this.buffer.appendFixed(block, done, head);
      if (taken === 0) this.#spill();
      done += taken;
    }
  }

  /** Checks the key of a pair as `emit` does, without taking it. @throws as `emit` */
  check(key: unknown): void {
    const length = this.#keys.encode(key);
    this.#chooser.choose(key, this.#keys.bytes, length);
  }

  /** Adds the gathered pairs to the table, before other code uses it. */
  #flushShortKeys(table: NumericTable): void {
    this.#shortKeys?.flush(table, () => this.makeRoom(shortKeyBytesMax));
  }

  /** Adds the sums of texts to the table; of those that are zero, only `zeros`. A kernel does most of it. */
  #addSums(source: TextNumberer, zeros: readonly number[]): void {
    const { texts } = source;
    for (let from = 0; from < texts.length; ) {
      const to = Math.min(from + sumsAtOnce, texts.length);
      from += this.#addEntries(source, from, to);
      if (from === to) continue;
      const sum = source.sumOf(from);
      if (sum !== 0) this.#addText(texts[from]!, sum);
      from += 1;
    }
    for (const number of zeros) this.#addText(texts[number]!, 0);
  }

  /** Adds the sums of the texts `[from, to)` to the table by a kernel. Returns how many it has done. */
  #addEntries(source: TextNumberer, from: number, to: number): number {
    const kernel = this.#kernel!;
    this.#entriesAt ??= kernel.allocate(sumsAtOnce * entryBytes);
    const at = this.#entriesAt;
    source.copyEntries(from, to, kernel.bytes, at);
    let done = 0;
    this.#table!.withKernel(kernel, () => {
      done = kernel.calls.addEntries(at, to - from);
    });
    return done;
  }

  /** Adds the sum of one text to the table. */
  #addText(key: string, value: number): void {
    const table = this.#table!;
    if (table.addKnown(key, value)) return;
    this.#keys.encode(key);
    if (table.add(key, this.#keys, value)) return;
    this.#emptyTable(table);
    this.#keys.encode(key);
    table.add(key, this.#keys, value);
  }

  /** Appends an encoded key and the last value of `values`. If there is no room, it spills first. */
  append(partition: number, keys: Buffer, keyStart: number, keyEnd: number, values: ValueEncoder): void {
    const buffer = this.buffer;
    if (buffer.append(partition, keys, keyStart, keyEnd, values.bytes, values.length)) return;
    this.#spill();
    buffer.append(partition, keys, keyStart, keyEnd, values.bytes, values.length);
  }

  /** Empties a full table into the buffer, which has room for several tables before it is spilled. */
  #drainTable(table: NumericTable): void {
    this.#flushShortKeys(table);
    this.#emptyTable(table);
  }

  #emptyTable(table: NumericTable): void {
    if (this.buffer.count > 0) this.#hasRepeats = true;
    this.#moveToBuffer(table);
  }

  #moveToBuffer(table: NumericTable): void {
    table.forEach(this.#values, (partition, keys, start, end) => {
      this.append(partition, keys, start, end, this.#values);
    });
    table.clear();
  }

  /**
   * Ends the use of the table at the first value that is not a number. What was aggregated so far moves to the
   * buffer.
   */
  #leaveTable(table: NumericTable, value: unknown): void {
    if (typeof this.#combine === "object") this.#combine.add(this.#combine.initial() as never, value);
    this.#numbered?.stop();
    this.#flushShortKeys(table);
    this.#moveToBuffer(table);
    this.#table = undefined;
    this.#hasRepeats = true;
  }

  /** If the very first value is not a number, ends partial aggregation and returns true. Otherwise it does nothing. */
  #leaveAhead(table: NumericTable): boolean {
    const count = table.count + (this.#shortKeys?.count ?? 0) + this.buffer.count + this.#runs.count;
    if (count > 0 || !isPartial(this.#combine) || keepsTable(this.#combine)) return false;
    this.#combine = undefined;
    this.#table = undefined;
    this.#records = undefined;
    return true;
  }

  /** Writes the segment file `segment` in the work folder. The collector is empty afterwards. */
  async finish(pace: Pick<Pace, "restWhenDue">): Promise<SegmentSummary> {
    if (this.#table !== undefined) this.#flushShortKeys(this.#table);
    const sorted = this.#sortedSums() ?? this.#sortedTable();
    if (sorted === undefined && this.#table !== undefined) this.#emptyTable(this.#table);
    if (this.#groupedBuffer?.pays === false && !this.#isGroupingSure)
      this.#leaveGroupedBuffer(this.#groupedBuffer);
    if (this.#runs.count > 0 && (this.#groupedBuffer ?? this.buffer).count > 0) this.#spill();
    const writer = new SegmentWriter(this.#segmentPath, {
      partitions: this.#options.partitions,
      compression: this.#options.compression,
      isDigested: true,
      gatherer: this.#gatherer,
      isGrouped: this.#groupedBuffer !== undefined,
    });
    try {
      if (sorted !== undefined) sorted.writeTo(writer);
      else if (this.#runs.count === 0) this.#writeBuffer(writer);
      else await this.#runs.mergeTo(writer, this.#combine, this.#kernel, pace);
      return writer.finish();
    } catch (thrown) {
      writer.abort();
      throw thrown;
    } finally {
      this.#runs.remove();
      this.#releaseKernel();
    }
  }

  /**
   * Returns the sums of texts in the order of a segment, if there are no other pairs. Otherwise it adds them to the
   * table.
   */
  #sortedSums(): SortedEntries | undefined {
    const { partitions } = this.#options;
    const isRest = this.#table?.count !== 0 || this.#runs.count > 0 || this.buffer.count > 0;
    const isAll = !isRest && this.#chooser.isByHash;
    const sorted = isAll ? this.#numbered?.sorted(partitions, this.#chooser) : undefined;
    if (sorted === undefined) this.#numbered?.flush();
    return sorted;
  }

  /** Returns the table in the order of a segment, sorted by a kernel, if there are no other pairs. */
  #sortedTable(): SortedEntries | undefined {
    const table = this.#table;
    const kernel = this.#kernel;
    if (table?.isWritable !== true || kernel === undefined) return undefined;
    if (this.#runs.count > 0 || this.buffer.count > 0) return undefined;
    if (!table.settle()) return undefined;
    table.noteSize();
    return new SortedEntries(kernel, table, { partitions: this.#options.partitions, chooser: this.#chooser });
  }

  /** Removes spilled runs, and the segment if it was already written. */
  abort(): void {
    this.#runs.remove();
    this.#releaseKernel();
    rmSync(this.#segmentPath, { force: true });
  }

  #releaseKernel(): void {
    this.#numbered?.release();
    this.#groupedBuffer?.release();
    this.#groupedBuffer = undefined;
    if (this.#kernel !== undefined) returnKernel(this.#kernel);
    this.#kernel = undefined;
    this.#table = undefined;
  }

  #spill(): void {
    this.#runs.add((writer) => this.#writeBuffer(writer), this.#groupedBuffer !== undefined);
  }

  #writeBuffer(writer: SegmentWriter): void {
    if (this.#groupedBuffer !== undefined) {
      this.#groupedBuffer.writeTo(writer);
      return;
    }
    const streamOf = this.buffer.sorted();
    const combine = this.#hasRepeats ? this.#combine : undefined;
    for (let p = 0; p < this.#options.partitions; p++) writeStream(streamOf(p), p, writer, combine);
    this.buffer.clear();
  }
}
