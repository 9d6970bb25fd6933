/**
 * Buffers emitted records in encoded form until they are sorted. Keys and values lie in one byte array, the
 * *arena*. Each record has a *row* of four integers: its offset, key length, value length and partition. No
 * object is created per record.
 *
 * All memory is allocated at once, because untouched pages cost nothing and growing would copy. The memory
 * limit counts only what is used: the bytes in the arena, plus each record's row and its space for sorting.
 * If the memory belongs to a kernel, the kernel sorts.
 */

import type { FixedBlock, ValueEncoder } from "@fanfold/records";
import {
  bufferRecordsMax,
  copyBuffer,
  copyBytes,
  type GrowingMemory,
  Kernel,
  KeyEncoder,
  keyBytesMax,
  tagBytes,
} from "@fanfold/records";
import type { PartitionChooser } from "../group/partition-chooser.js";
import { looseBytes } from "../segment/block-gatherer.js";
import { PlacesStream } from "../segment/places-stream.js";
import type { RecordStream } from "../segment/record-view.js";
import type { Sortable } from "../segment/sort-records.js";
import { indexMask, rowWords, sortRecords } from "../segment/sort-records.js";
import { SortedPlaces, sortHistogramBytes } from "../segment/sorted-places.js";
import { SortedStream } from "../segment/sorted-stream.js";

/** The overhead per record: 16 bytes for its offset, lengths and partition, and 16 bytes for sorting. */
const overheadBytes = 32;
/**
 * The average record size that is assumed when the maximum number of records is computed. With smaller
 * records, the buffer reaches that number before it reaches its limit in bytes.
 */
const leanRecordBytes = 16;
/** The bytes beyond a record that may be read when it is prefetched. */
const spareBytes = 64 + looseBytes;
/** The maximum size of a block of records that is appended at once. */
const inputBytesMax = 256 * 1024;

export interface RecordBufferOptions {
  readonly partitions: number;
  readonly bytesMax: number;
  /** The maximum number of records: 2^24, or less in tests. */
  readonly recordsMax?: number | undefined;
  /** A kernel's memory, or plain memory. */
  readonly memory: GrowingMemory;
  /**
   * Chooses partitions. If it depends only on the keys' bytes, it is called for all records at once before
   * they are sorted.
   */
  readonly chooser: PartitionChooser;
}

interface Sorted {
  readonly places: SortedPlaces;
  readonly stream: PlacesStream;
}

export class RecordBuffer {
  count = 0;
  /**
   * The number of records that generated code has encoded directly into `bytes`, between `reserve` and
   * `commit`.
   */
  directPairs = 0;
  /** The arena, which holds the encoded keys and values. */
  bytes: Buffer = Buffer.alloc(0);
  view: DataView = new DataView(new ArrayBuffer(0));
  /** The number of records, counted from the first, whose partition has been computed. */
  #placed = 0;
  readonly #options: RecordBufferOptions;
  readonly #kernel: Kernel | undefined;
  readonly #recordsMax: number;
  readonly #rowsAt: number;
  readonly #spaceAt: number;
  readonly #otherAt: number;
  /**
   * The address of the partitions' start positions and cursors, which are followed by the histograms of the
   * sort.
   */
  readonly #startsAt: number;
  readonly #ownArenaAt: number;
  #arenaAt: number;
  #arenaBytes: number;
  #inputAt: number | undefined;
  #rows: Uint32Array<ArrayBuffer> = new Uint32Array(0);
  #used = 0;
  readonly #keys = new KeyEncoder();
  #partition = 0;
  readonly #sorted: Sorted | undefined;

  constructor(options: RecordBufferOptions) {
    this.#options = options;
    const { memory, partitions, bytesMax } = options;
    this.#kernel = memory instanceof Kernel ? memory : undefined;
    const fit = Math.floor(bytesMax / (overheadBytes + leanRecordBytes));
    this.#recordsMax = Math.max(1, Math.min(fit, options.recordsMax ?? bufferRecordsMax, bufferRecordsMax));
    const startsBytes = this.#kernel === undefined ? 0 : Math.ceil(partitions + 1) * 8 + sortHistogramBytes;
    // The arena must hold any single key without growing. Growing could move the memory while a key is being
    // copied from elsewhere in it, such as from the combiner's table.
    this.#arenaBytes = Math.max(bytesMax, keyBytesMax + spareBytes);
    // The arena comes first. Its used part is contiguous, so merges can reuse those pages.
    this.#ownArenaAt = memory.allocate(this.#arenaBytes + spareBytes);
    this.#rowsAt = memory.allocate(this.#recordsMax * overheadBytes + startsBytes);
    this.#spaceAt = this.#rowsAt + this.#recordsMax * rowWords * 4;
    this.#otherAt = this.#spaceAt + this.#recordsMax * 8;
    this.#startsAt = this.#otherAt + this.#recordsMax * 8;
    this.#arenaAt = this.#ownArenaAt;
    if (this.#kernel !== undefined) {
      options.chooser.prepare(this.#kernel);
      this.#sorted = sortedIn(this.#kernel);
    }
    memory.onMoved(() => this.#look());
    this.#look();
  }

  /** Creates new views after the memory has moved. */
  #look(): void {
    const { buffer, byteOffset } = this.#options.memory.bytes;
    this.#rows = new Uint32Array(
      buffer as ArrayBuffer,
      byteOffset + this.#rowsAt,
      this.#recordsMax * rowWords,
    );
    this.bytes = Buffer.from(buffer as ArrayBuffer, byteOffset + this.#arenaAt, this.#arenaBytes);
    this.view = new DataView(buffer, byteOffset + this.#arenaAt, this.#arenaBytes);
  }

  /** The size of the keys and values in the buffer. */
  get pairBytes(): number {
    return this.#used;
  }

  /** Returns the position for a record of at most `bytes`, or -1 if it may not fit. */
  reserve(bytes: number): number {
    const needed = this.#used + bytes + (this.count + 1) * overheadBytes;
    return this.count < this.#recordsMax && needed <= this.#options.bytesMax ? this.#used : -1;
  }

  /**
   * Encodes a key at the position from `reserve`, and returns its end; -1 if it has more than `bytesMax`
   * bytes. @throws the same errors as `Collector.emit`
   */
  putKey(key: unknown, bytesMax: number): number {
    const [keys, { chooser }] = [this.#keys, this.#options];
    const length = keys.encode(key);
    if (length > bytesMax) return -1;
    if (!chooser.looksAtBytes) this.#partition = chooser.choose(key, keys.bytes, length);
    const [view, { words }, start] = [this.view, keys, this.#used];
    for (let i = 0; 4 * i < length; i++) view.setInt32(start + 4 * i, words[i]!, true);
    return start + length;
  }

  /**
   * Appends the record that was written at the position from `reserve`. If `putKey` was not called, the
   * partition must depend only on the bytes of the key.
   */
  commit(keyEnd: number, end: number): void {
    this.#addRow(this.#used, keyEnd - this.#used, end - keyEnd, this.#partition);
    this.#used = end;
    this.directPairs += 1;
  }

  /**
   * Appends a record. Returns false, and does nothing, if the buffer is full. An empty buffer takes any
   * record.
   */
  append(
    partition: number,
    keys: Buffer,
    keyStart: number,
    keyEnd: number,
    values: Buffer,
    valueLength: number,
  ): boolean {
    const keyLength = keyEnd - keyStart;
    const used = this.#used;
    const needed = used + keyLength + valueLength;
    if (!this.#hasRoom(needed)) return false;
    const arena = this.bytes;
    this.#addRow(used, keyLength, valueLength, partition);
    copyBytes(arena, used, keys, keyStart, keyEnd);
    copyBytes(arena, used + keyLength, values, 0, valueLength);
    this.#used = needed;
    return true;
  }

  /**
   * Appends the pair that was just encoded, if its key has at most 16 bytes and there is room. The key is copied as four
   * words, because the processor mispredicts the end of a loop over its bytes.
   */
  appendShort(partition: number, { words, length }: KeyEncoder, values: ValueEncoder): boolean {
    const at = this.reserve(16 + values.length);
    if (length > 16 || at < 0) return false;
    const { view } = this;
    view.setInt32(at, words[0]!, true);
    view.setInt32(at + 4, words[1]!, true);
    view.setInt32(at + 8, words[2]!, true);
    view.setInt32(at + 12, words[3]!, true);
    copyBytes(this.bytes, at + length, values.bytes, 0, values.length);
    this.#addRow(at, length, values.length, partition);
    this.#used = at + length + values.length;
    return true;
  }

  /**
   * Appends a record whose value is a long string, encoding it in place. Returns false for other values, or
   * if the buffer is full.
   */
  appendString(partition: number, keys: KeyEncoder, value: unknown, values: ValueEncoder): boolean {
    const index = this.count;
    const valueAt = this.#used + keys.length;
    if (index === this.#recordsMax) return false;
    const valueLength = values.encodeInto(value, this.bytes, valueAt);
    if (valueLength < 0) return false;
    const needed = valueAt + valueLength;
    if (needed + (index + 1) * overheadBytes > this.#options.bytesMax) return false;
    this.#addRow(this.#used, keys.length, valueLength, partition);
    copyBytes(this.bytes, this.#used, keys.bytes, 0, keys.length);
    this.#used = needed;
    return true;
  }

  /**
   * Appends the fixed-size records of `block`, starting at index `first`. Keys and values are encoded as byte
   * arrays, and `head` is the encoding's prefix for each value. Returns how many records fit; an empty buffer
   * takes any record.
   */
  appendFixed(block: FixedBlock, first: number, head: Buffer): number {
    const { size, keyBytes, count } = block;
    const each = 1 + head.length + size;
    const room = this.#options.bytesMax - this.#used - this.count * overheadBytes;
    let taken = Math.min(
      count - first,
      this.#recordsMax - this.count,
      Math.floor(room / (each + overheadBytes)),
    );
    if (taken < 1) {
      if (!this.#hasRoom(this.#used + each)) return 0;
      taken = 1;
    }
    if (this.#kernel !== undefined && size <= inputBytesMax) {
      taken = Math.min(taken, Math.floor(inputBytesMax / size));
      this.#appendInKernel(this.#kernel, block, { first, taken }, head);
    } else {
      for (let i = first; i < first + taken; i++)
        this.#appendOne(block.bytes, i * size, size, keyBytes, head);
    }
    return taken;
  }

  /**
   * Lets the kernel build pairs from the records `[from, to)` that it has parsed into columns. `useKey` must
   * have told it which columns to use. Returns the index of the first record that was not appended.
   */
  appendColumns(kernel: Kernel, from: number, to: number): number {
    const fit = Math.min(to - from, this.#recordsMax - this.count);
    const most = this.#options.bytesMax - (this.count + fit) * overheadBytes;
    if (fit === 0 || most <= this.#used) return from;
    const { calls } = kernel;
    calls.useRows(this.#arenaAt, this.#rowsAt);
    const end = calls.appendColumns(from, from + fit, this.count, this.#used, most);
    this.count += end - from;
    this.#used = calls.pairsEnd() >>> 0;
    this.#placeRows(kernel);
    return end;
  }

  #appendInKernel(
    kernel: Kernel,
    { bytes, size, keyBytes }: FixedBlock,
    { first, taken }: { readonly first: number; readonly taken: number },
    head: Buffer,
  ): void {
    const headBytesMax = looseBytes;
    this.#inputAt ??= kernel.allocate(inputBytesMax + looseBytes + headBytesMax);
    const headAt = this.#inputAt + inputBytesMax + looseBytes;
    copyBuffer(head, kernel.bytes, headAt);
    copyBytes(kernel.bytes, this.#inputAt, bytes, first * size, (first + taken) * size);
    const { calls } = kernel;
    calls.useRows(this.#arenaAt, this.#rowsAt);
    calls.appendFixed(
      this.#inputAt,
      taken,
      size,
      keyBytes,
      tagBytes,
      headAt,
      head.length,
      this.count,
      this.#used,
    );
    this.count += taken;
    this.#used += taken * (1 + head.length + size);
    // Compute the partitions now, while the keys are in the processor's cache.
    this.#placeRows(kernel);
  }

  /** Sets the partitions of the new rows, if they depend only on the keys' bytes. */
  #placeRows(kernel: Kernel): void {
    const { chooser, partitions } = this.#options;
    if (chooser.looksAtBytes && partitions > 1) chooser.placeRows(kernel, this.#placed, this.count);
    this.#placed = this.count;
  }

  #appendOne(bytes: Buffer, start: number, size: number, keyBytes: number, head: Buffer): void {
    const arena = this.bytes;
    const used = this.#used;
    const valueAt = used + 1 + keyBytes;
    this.#addRow(used, keyBytes + 1, head.length + size - keyBytes, 0);
    arena[used] = tagBytes;
    copyBytes(arena, used + 1, bytes, start, start + keyBytes);
    copyBytes(arena, valueAt, head, 0, head.length);
    copyBytes(arena, valueAt + head.length, bytes, start + keyBytes, start + size);
    this.#used = used + 1 + head.length + size;
  }

  /**
   * Sorts the records, and returns a function that gives the stream of each partition, one at a time. Clear
   * the buffer before reusing it.
   */
  sorted(): (partition: number) => RecordStream {
    const { chooser, partitions } = this.#options;
    const kernel = this.#kernel;
    if (kernel === undefined) {
      if (chooser.looksAtBytes && partitions > 1) this.#placeAll(chooser);
      return this.#sortedHere();
    }
    kernel.calls.useRows(this.#arenaAt, this.#rowsAt);
    this.#placeRows(kernel);
    const { calls } = kernel;
    const starts = this.#startsAt;
    const histograms = starts + (partitions + 1) * 8;
    calls.sortRows(this.count, partitions, starts, this.#spaceAt, this.#otherAt, histograms);
    const { places, stream } = this.#sorted!;
    return (partition) => {
      const [from, to] = kernel.words(starts + partition * 4, 2);
      places.use(from!, to!);
      return stream;
    };
  }

  /** Sorts the records of a single partition, and returns their indices in order. Clear the buffer before reusing it. */
  order(): Int32Array {
    this.sorted();
    const { buffer, byteOffset } = this.#options.memory.bytes;
    const words = new Uint32Array(buffer, byteOffset + this.#spaceAt, 2 * this.count);
    const order = new Int32Array(this.count);
    for (let i = 0; i < order.length; i++) order[i] = words[2 * i]! & indexMask;
    return order;
  }

  /** Copies the keys of unsorted records that have no values. Key `i` is in `[starts[i], starts[i + 1])`. */
  copyOfKeys(): { readonly bytes: Buffer; readonly starts: Uint32Array } {
    const starts = new Uint32Array(this.count + 1);
    for (let i = 0; i < this.count; i++) starts[i] = this.#rows[rowWords * i]!;
    starts[this.count] = this.#used;
    return { bytes: Buffer.from(this.bytes.subarray(0, this.#used)), starts };
  }

  #sortedHere(): (partition: number) => RecordStream {
    const input: Sortable = {
      bytes: this.bytes,
      rows: this.#rows,
      count: this.count,
      partitionCount: this.#options.partitions,
    };
    const { buffer, byteOffset } = this.#options.memory.bytes;
    const space = new BigUint64Array(buffer as ArrayBuffer, byteOffset + this.#spaceAt, this.#recordsMax);
    const order = sortRecords(input, space);
    return (partition) => new SortedStream(input, order, partition);
  }

  #placeAll(chooser: PartitionChooser): void {
    const rows = this.#rows;
    for (let at = 0; at < this.count * rowWords; at += rowWords) {
      rows[at + 3] = chooser.place(this.bytes, rows[at]!, rows[at]! + rows[at + 1]!);
    }
  }

  /**
   * Returns whether a record that ends at position `needed` fits. An empty buffer grows to fit any record.
   */
  #hasRoom(needed: number): boolean {
    const { bytesMax, memory } = this.#options;
    if (this.count < this.#recordsMax && needed + (this.count + 1) * overheadBytes <= bytesMax) return true;
    if (this.count > 0) return false;
    if (needed <= this.#arenaBytes) return true;
    // Double the size, because the old arena is not freed, and each record may be slightly larger than the
    // last.
    this.#arenaBytes = Math.max(needed, 2 * this.#arenaBytes);
    this.#arenaAt = memory.allocate(this.#arenaBytes + spareBytes);
    this.#look();
    return true;
  }

  #addRow(offset: number, keyLength: number, valueLength: number, partition: number): void {
    const rows = this.#rows;
    const at = this.count * rowWords;
    rows[at] = offset;
    rows[at + 1] = keyLength;
    rows[at + 2] = valueLength;
    rows[at + 3] = partition;
    this.count += 1;
  }

  clear(): void {
    this.count = 0;
    this.#placed = 0;
    this.#used = 0;
  }
}

function sortedIn(kernel: Kernel): Sorted {
  const places = new SortedPlaces(kernel);
  return { places, stream: new PlacesStream(places) };
}
