/**
 * Buffers the pairs of jobs without a combiner, as long as keys repeat. It stores each distinct key once and
 * gives it a group number. For each pair, it stores only that number and the value, in the order of emission.
 *
 * Intuition: to sort a million pairs with a hundred thousand distinct words, it is enough to sort the hundred
 * thousand words. One pass over the pairs then moves each value to its key's range (a counting sort by the
 * rank of the key). The values of a key end up side by side, in order, without comparing, copying or reading
 * a key again.
 *
 * Integer values are stored as numbers, with eight bytes each. Once any other value arrives, all values are
 * stored as encoded bytes.
 */

import { copyBytes } from "../codec/compare-bytes.js";
import type { KeyEncoder } from "../codec/key-encoder.js";
import type { ValueEncoder } from "../codec/value-encoder.js";
import { isPlainScalar } from "../codec/value-tags.js";
import type { PartitionChooser } from "../group/partition-chooser.js";
import { GroupTable } from "../hash/group-table.js";
import type { GrowingMemory } from "../kernel/kernel.js";
import { bufferRecordsMax } from "../limits.js";
import { returnBytes, takeBuffer, takeBytes } from "../segment/buffer-pool.js";
import { isWhole } from "../segment/grouped-block.js";
import type { SegmentWriter } from "../segment/segment-writer.js";
import { indexMask, rowWords, sortRecords } from "../segment/sort-records.js";

/**
 * The bytes per record: 4 for its group number, 8 for its value or the value's position, and 8 for its slot
 * in the array that is sorted by key.
 */
const recordBytes = 20;
/** The additional bytes per group: 4 for the position of its values, and 8 for sorting its key. */
const groupBytes = 12;
/**
 * The number of records in the trial: the initial sample that decides whether keys repeat often enough for
 * grouping.
 */
const trialRecordsDefault = 16384;
/**
 * The initial sample also ends when its keys and values reach this many bytes. The limit is smaller than any
 * buffer, so the decision to group does not depend on the task's memory.
 */
const trialBytesMax: number = 1024 * 1024;
/**
 * The initial size of the buffer for encoded values, which is enough for the initial sample of records.
 * Reserving all the memory at once, even if unused, would cause a garbage collection in every attempt.
 */
const arenaBytesAtFirst: number = 2 * trialBytesMax;
/**
 * Grouping is used only if the initial sample has at least this many records per key. The threshold is low
 * because later records mostly repeat keys that were already seen.
 */
const repeatsMin = 1.5;
const notSeen = -1;

export interface GroupedBufferOptions {
  readonly partitions: number;
  readonly bytesMax: number;
  /** The memory that holds all records once the initial sample has shown that grouping is worthwhile. */
  readonly memory: GrowingMemory;
  readonly chooser: PartitionChooser;
  readonly keys: KeyEncoder;
  readonly values: ValueEncoder;
  /** Whether only the first value of each key is needed. */
  readonly keepsFirst: boolean;
  /**
   * Overrides for tests: the maximum number of buffered records, and the number of records that are sampled
   * to decide whether to group them by key.
   */
  readonly recordsMax?: number | undefined;
  readonly trialRecords?: number | undefined;
}

export class GroupedBuffer {
  count = 0;
  readonly #options: GroupedBufferOptions;
  readonly #table: GroupTable;
  readonly #trialRecords: number;
  /** The maximum number of records. Until `settle` is called, it is the size of the initial sample. */
  #recordsMax: number;
  #recordsFit = 0;
  /** The number of records that were dropped because their key already has its first value. */
  #dropped = 0;
  #isSettled = false;
  /** The bytes of the memory budget that are left for records and further values. */
  #room = 0;
  #groups: Uint32Array;
  /**
   * The values themselves, while all are integers. Once `#arena` holds the encoded values, this array has the
   * start of each one, followed by the end of the last.
   */
  #values: Float64Array;
  #ordered: Float64Array;
  #arena: Buffer | undefined;
  #arenaUsed = 0;
  /**
   * Caches the group number of each text, indexed by the number that the reader gave the text (see
   * `TextNumberer`).
   */
  #groupsOfTexts: Int32Array = new Int32Array(0);
  #texts: readonly string[] = [];

  constructor(options: GroupedBufferOptions) {
    this.#options = options;
    this.#table = GroupTable.take(options.bytesMax);
    this.#trialRecords = options.trialRecords ?? trialRecordsDefault;
    this.#recordsMax = Math.min(this.#trialRecords, this.#recordsMaxOfAll);
    this.#groups = new Uint32Array(takeBytes(this.#recordsMax * 4));
    this.#values = new Float64Array(takeBytes((this.#recordsMax + 1) * 8));
    this.#ordered = new Float64Array(takeBytes(this.#recordsMax * 8));
    this.#fit();
  }

  /** Frees the memory. The buffer must not be used afterwards. */
  release(): void {
    this.#table.release();
    this.#dropArena();
    // After `settle`, the arrays lie in the collector's memory, so they do not go back to the pool.
    if (this.#isSettled) return;
    for (const part of [this.#groups, this.#values, this.#ordered]) returnBytes(part);
  }

  get #recordsMaxOfAll(): number {
    const { bytesMax, recordsMax = bufferRecordsMax } = this.#options;
    return Math.max(1, Math.min(Math.floor(bytesMax / recordBytes), recordsMax));
  }

  /** Commits to grouping after the initial sample, and grows the buffer to all the available memory. */
  settle(): void {
    const { memory } = this.#options;
    const records = this.#recordsMaxOfAll;
    const [groups, values, ordered] = [this.#groups, this.#values, this.#ordered];
    const valuesAt = memory.allocate((records + 1) * recordBytes);
    const look = (): void => {
      const { buffer, byteOffset } = memory.bytes;
      const at = byteOffset + valuesAt;
      this.#values = new Float64Array(buffer as ArrayBuffer, at, records + 1);
      this.#ordered = new Float64Array(buffer as ArrayBuffer, at + (records + 1) * 8, records + 1);
      this.#groups = new Uint32Array(buffer as ArrayBuffer, at + (records + 1) * 16, records + 1);
    };
    look();
    memory.onMoved(look);
    this.#groups.set(groups);
    this.#values.set(values);
    for (const part of [groups, values, ordered]) returnBytes(part);
    this.#isSettled = true;
    this.#recordsMax = records;
    this.#fit();
  }

  /**
   * Whether there are enough records to decide whether grouping is worthwhile. The decision uses the same
   * records for any memory size.
   */
  get canTell(): boolean {
    return this.count + this.#dropped >= this.#trialRecords || this.#trialBytes >= trialBytesMax;
  }

  /** Whether grouping is worthwhile: keys repeat often, and keys and values are small. */
  get pays(): boolean {
    return this.#table.count * repeatsMin <= this.count + this.#dropped && this.#trialBytes < trialBytesMax;
  }

  get #trialBytes(): number {
    return this.#table.keyBytes + this.#arenaUsed;
  }

  /**
   * Sets the reader's list of distinct input strings. The `number` argument of `appendText` is an index into
   * this list.
   */
  expectTexts(texts: readonly string[]): void {
    if (texts !== this.#texts) this.#groupsOfTexts.fill(notSeen);
    this.#texts = texts;
    if (texts.length <= this.#groupsOfTexts.length) return;
    const grown = new Int32Array(Math.max(texts.length, 2 * this.#groupsOfTexts.length)).fill(notSeen);
    grown.set(this.#groupsOfTexts);
    this.#groupsOfTexts = grown;
  }

  /**
   * Like `append`, for a key that is the string at index `number` of the list given to `expectTexts`. The
   * index saves a hash look-up.
   */
  appendText(number: number, key: string, value: unknown): boolean {
    let group = this.#groupsOfTexts[number] ?? notSeen;
    if (group < 0) {
      group = this.#groupOf(key);
      this.#groupsOfTexts[number] = group;
    }
    return this.#append(group, value);
  }

  /**
   * Adds a pair. Returns false, and does nothing, if the buffer is full; an empty buffer takes any pair.
   *
   * @throws if the key or the value cannot be encoded, or if the partitioner fails
   */
  append(key: unknown, value: unknown): boolean {
    return this.#append(this.#groupOf(key), value);
  }

  #groupOf(key: unknown): number {
    if (typeof key === "string") {
      const known = this.#table.groupOfText(key);
      if (known >= 0) return known;
    }
    const { keys, chooser } = this.#options;
    const length = keys.encode(key);
    const known = this.#table.groupOf(keys);
    if (known >= 0) return known;
    const partition = chooser.choose(key, keys.bytes, length);
    // Encode the key again, because a partitioner that emits pairs may have encoded another key meanwhile.
    keys.encode(key);
    const group = this.#table.add(keys, partition);
    this.#fit();
    return group;
  }

  /** Computes how many records fit, with the current keys and values. */
  #fit(): void {
    const { bytesMax } = this.#options;
    this.#room = bytesMax - this.#table.bytes - this.#table.count * groupBytes - this.#arenaUsed;
    this.#recordsFit = Math.min(this.#recordsMax, Math.floor(this.#room / recordBytes));
  }

  #append(group: number, value: unknown): boolean {
    const index = this.count;
    // Drop the value if its key already has one. With `keepsFirst`, each group has exactly one record, so a
    // group number below the record count means that the key was seen before.
    if (this.#options.keepsFirst && group < index) {
      if (!isPlainScalar(value)) this.#options.values.encode(value);
      this.#dropped += 1;
      return true;
    }
    if (index >= this.#recordsFit && index > 0) return false;
    if (this.#arena === undefined) {
      if (typeof value === "number" && isWhole(value)) {
        this.#groups[index] = group;
        this.#values[index] = value;
        this.count = index + 1;
        return true;
      }
      if (!this.#encodeAll()) return false;
    }
    if (!this.#appendEncoded(index, value)) return false;
    this.#groups[index] = group;
    this.count = index + 1;
    return true;
  }

  /** Encodes a value after the others. Returns false if there is no room. */
  #appendEncoded(index: number, value: unknown): boolean {
    const { values } = this.#options;
    const arena = this.#arena!;
    const at = this.#arenaUsed;
    let length = values.encodeInto(value, arena, at);
    const isInPlace = length >= 0;
    if (!isInPlace) length = values.encode(value);
    if ((index + 1) * recordBytes + length > this.#room && index > 0) return false;
    if (!isInPlace) {
      if (at + length > arena.length) {
        this.#arena = takeBuffer(at + Math.max(length, at));
        arena.copy(this.#arena, 0, 0, at);
        returnBytes(arena);
      }
      copyBytes(this.#arena!, at, values.bytes, 0, length);
    }
    this.#values[index] = at;
    this.#values[index + 1] = at + length;
    this.#arenaUsed = at + length;
    this.#fit();
    return true;
  }

  /**
   * Switches from storing values as numbers to storing them encoded. Returns false if the current values
   * would then not fit.
   */
  #encodeAll(): boolean {
    const { values, bytesMax } = this.#options;
    const encodedMax = 10;
    if (this.count * (recordBytes + encodedMax) > this.#room && this.count > 0) return false;
    const count = this.count;
    const bytes = Math.max(count * encodedMax, Math.min(bytesMax, arenaBytesAtFirst));
    this.#arena = takeBuffer(bytes);
    for (let i = 0; i < count; i++) {
      const length = values.encode(this.#values[i]);
      copyBytes(this.#arena, this.#arenaUsed, values.bytes, 0, length);
      this.#values[i] = this.#arenaUsed;
      this.#arenaUsed += length;
    }
    this.#values[count] = this.#arenaUsed;
    this.#fit();
    return true;
  }

  /**
   * Calls `take` with the partition and key of each record, in the order of emission. During the call, the
   * encoder `options.values` holds the record's encoded value.
   */
  forEach(take: (partition: number, keys: Buffer, start: number, end: number) => void): void {
    const { values } = this.#options;
    const { keys, rows } = this.#table;
    for (let i = 0; i < this.count; i++) {
      const row = rowWords * this.#groups[i]!;
      const start = rows[row]!;
      if (this.#arena === undefined) values.encode(this.#values[i]);
      else this.#loadValue(i);
      take(rows[row + 3]!, keys, start, start + rows[row + 1]!);
    }
  }

  #loadValue(index: number): void {
    const start = this.#values[index]!;
    const end = this.#values[index + 1]!;
    const { values } = this.#options;
    if (values.bytes.length < end - start) values.bytes = Buffer.allocUnsafeSlow(end - start);
    copyBytes(values.bytes, 0, this.#arena!, start, end);
    values.length = end - start;
  }

  /**
   * Writes all records, sorted by partition and key. Records with the same key stay in the order of emission.
   * The buffer is empty afterwards.
   */
  writeTo(writer: SegmentWriter): void {
    const table = this.#table;
    const { count, keys, rows } = table;
    const space = new BigUint64Array(takeBytes(roomFor(count) * 8));
    const partitionCount = this.#options.partitions;
    const order = sortRecords({ bytes: keys, rows, count, partitionCount }, space);
    const ends = this.#dealValues(order.words);
    let from = 0;
    for (let position = 0; position < count; position++) {
      const group = order.words[2 * position]! & indexMask;
      const to = ends[group]!;
      if (to > from) this.#writeGroup(writer, group, from, to);
      from = to;
    }
    for (const part of [space, ends]) returnBytes(part);
    this.clear();
  }

  /**
   * Orders the values by group, and returns the end of each group. `words` lists the groups in sorted order.
   */
  #dealValues(words: Uint32Array): Uint32Array {
    const records = this.count;
    const groups = this.#groups;
    const ordered = this.#ordered;
    const cursors = new Uint32Array(takeBytes(roomFor(this.#table.count) * 4)).fill(0);
    for (let i = 0; i < records; i++) cursors[groups[i]!] = cursors[groups[i]!]! + 1;
    let next = 0;
    for (let position = 0; position < this.#table.count; position++) {
      const group = words[2 * position]! & indexMask;
      const count = cursors[group]!;
      cursors[group] = next;
      next += count;
    }
    const values = this.#values;
    const areNumbers = this.#arena === undefined;
    for (let i = 0; i < records; i++) {
      const group = groups[i]!;
      const to = cursors[group]!;
      cursors[group] = to + 1;
      ordered[to] = areNumbers ? values[i]! : i;
    }
    return cursors;
  }

  #writeGroup(writer: SegmentWriter, group: number, from: number, to: number): void {
    const { keys, rows } = this.#table;
    const row = rowWords * group;
    const start = rows[row]!;
    const end = start + rows[row + 1]!;
    const partition = rows[row + 3]!;
    const ordered = this.#ordered;
    const arena = this.#arena;
    if (arena === undefined) {
      writer.appendNumbers(partition, keys, start, end, ordered, from, to);
      return;
    }
    const values = this.#values;
    for (let i = from; i < to; i++) {
      const index = ordered[i]!;
      writer.append(partition, keys, start, end, arena, values[index]!, values[index + 1]!);
    }
  }

  #dropArena(): void {
    if (this.#arena !== undefined) returnBytes(this.#arena);
    this.#arena = undefined;
  }

  clear(): void {
    this.count = 0;
    this.#arenaUsed = 0;
    this.#table.clear();
    this.#groupsOfTexts.fill(notSeen);
    this.#dropArena();
    this.#fit();
  }
}

/** Rounds sizes up, so that pooled buffers can be reused by the next task. */
function roomFor(groups: number): number {
  return 2 ** Math.ceil(Math.log2(Math.max(groups, 1)));
}
