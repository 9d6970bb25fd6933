/**
 * Adds up numbers by key while they are emitted: the combiner of counting jobs.
 *
 * Intuition: a JavaScript `Map` costs a cache miss for the bucket, another for the entry, and an object per string. Here
 * an entry has 32 bytes, half a cache line, with keys of up to 16 bytes inside. Entries are stored in the order in which
 * their keys first appeared. Frequent keys appear early, so they share few pages and cache lines. An index with four bytes
 * per slot finds the entries, by open addressing with linear probing. Longer keys are stored in an arena.
 *
 * A slot of the index has the first byte of the hash and the number of the entry, from 1; zero marks a free slot. An
 * entry has eight 32-bit words:
 *
 *     0      hash
 *     1      partition << 5 | length of an inline key, or 31
 *     2..5   the key, zero-padded; for long keys its address and its length
 *     6..7   the accumulator, a double
 *
 * Sums are exact: rounding errors are stored separately (`exact-sums.ts`).
 *
 * If there is a kernel, the table lies in its memory, and `assembly/table.ts` finds and creates the same entries. Kernels
 * do not know partitions, so those are chosen when the entries leave the table.
 *
 * Memory for the largest number of entries is reserved at once. Unused pages cost nothing, and growing only needs a new
 * index.
 */
import { keyHash } from "@fanfold/placement";
import { copyBytes, equalBytes } from "../codec/compare-bytes.js";
import type { KeyEncoder } from "../codec/key-encoder.js";
import { copyBuffer } from "../codec/small-buffers.js";
import type { ValueEncoder } from "../codec/value-encoder.js";
import type { GrowingMemory, Kernel } from "../kernel/kernel.js";
import { keyBytesMax, numericTableEntriesMax } from "../limits.js";
import { ExactSums } from "./exact-sums.js";
import type { Partitioner } from "./partitioner.js";

/**
 * The numeric aggregations. Kernels identify each by its index in this list. `count` applies to records that
 * are already aggregated. `mean` keeps a sum and a count, and `all` also keeps the minimum and maximum.
 */
export const numericFolds = ["sum", "min", "max", "count", "mean", "all"] as const;
export type NumericFold = "sum" | "min" | "max" | "mean" | "all";

export const entryBytes = 32;
const inlineBytesMax = 16;
/** The value of an entry's length field if its key is too long to be inline. */
const longKey = 31;
const lengthBits = 5;
const slotsAtFirst = 1 << 13;
/**
 * The minimum number of slots, for a table with a tiny memory budget. Some must still be free after a kernel
 * has added a whole batch of entries.
 */
const slotsLeast = 1 << 8;
/** The bytes needed per slot, for the index, the entries, the exact sums and the space for sorting. */
const slotBytes = 64;
/** The position of the hash bits in a slot of the index. The bits below them hold the number of the entry. */
const tagShift = 24;
const numberMask = (1 << tagShift) - 1;
/**
 * The most entries that a kernel adds in one batch of keys. It may start a batch when there is room for only one.
 * `assembly/table.ts` has the same constant.
 */
const batchMax = 64;
/** Space after the last key, for kernels that read eight bytes at a time. */
const slackBytes = 64;
/** The highest load factor of the hash table at which linear probing is still fast. */
const loadMax = 0.6;

/**
 * The initial size of the next table in this process, which is the size that the last one needed. Tasks of a
 * job need similar sizes, and growing the table in every task took a fifth of the time of a word count.
 */
let slotsExpected = slotsAtFirst;

export interface NumericTableOptions {
  readonly fold: NumericFold;
  readonly chooser: Partitioner;
  readonly bytesMax: number;
  /** The memory of the table: a kernel's, or plain memory. */
  readonly memory: GrowingMemory;
}

export class NumericTable {
  count = 0;
  readonly #fold: NumericFold;
  readonly #chooser: Partitioner;
  readonly #memory: GrowingMemory;
  readonly #slotsMax: number;
  readonly #indexAt: number;
  /** Entry 0 is unused. Kernels expect it to be all zeros. */
  readonly #entriesAt: number;
  readonly #entryWords: number;
  readonly #arenaAt: number;
  readonly #arenaEnd: number;
  #arenaNext: number;
  #slots: number;
  #index: Int32Array<ArrayBuffer>;
  #words: Int32Array<ArrayBuffer>;
  #doubles: Float64Array<ArrayBuffer>;
  readonly #sums: ExactSums;
  readonly #isSum: boolean;
  /** The address of each entry's minimum and maximum; 0 if they are not needed. */
  readonly #extremesAt: number;
  #extremes: Float64Array<ArrayBuffer>;
  /** The free slot for the last key that was not found, and that key's hash. */
  #freeSlot = 0;
  #hash = 0;

  constructor(options: NumericTableOptions) {
    this.#fold = options.fold;
    this.#chooser = options.chooser;
    this.#memory = options.memory;
    const slots = Math.min(numericTableEntriesMax, options.bytesMax / slotBytes);
    this.#slotsMax = Math.max(slotsLeast, 2 ** Math.floor(Math.log2(slots)));
    this.#slots = Math.min(slotsExpected, this.#slotsMax);
    const entriesMax = 1 + Math.floor(this.#slotsMax * loadMax) + batchMax;
    const arenaBytes = Math.max(2 * keyBytesMax, Math.floor(options.bytesMax / 8));
    this.#indexAt = this.#memory.allocate(this.#slotsMax * 4);
    this.#entriesAt = this.#memory.allocate(entriesMax * entryBytes);
    this.#entryWords = (entriesMax * entryBytes) / 4;
    this.#arenaAt = this.#memory.allocate(arenaBytes + slackBytes);
    this.#arenaNext = this.#arenaAt;
    this.#arenaEnd = this.#arenaAt + arenaBytes;
    const { memory, fold } = options;
    this.#isSum = fold === "sum" || fold === "mean" || fold === "all";
    this.#extremesAt = fold === "all" ? memory.allocate(entriesMax * 16) : 0;
    this.#sums = new ExactSums({
      memory,
      entriesAt: this.#entriesAt,
      entriesMax,
      isCounted: fold === "mean" || fold === "all",
    });
    this.#index = this.#indexOf();
    this.#words = this.#wordsOf();
    this.#doubles = doublesOf(this.#words);
    this.#extremes = this.#extremesOf();
    this.#index.fill(0);
    this.#memory.onMoved(() => this.#look());
  }

  /** Recreates the typed array views. Call it after the memory has grown or moved. */
  #look(): void {
    this.#index = this.#indexOf();
    this.#words = this.#wordsOf();
    this.#doubles = doublesOf(this.#words);
    this.#extremes = this.#extremesOf();
    this.#sums.look();
  }

  #indexOf(): Int32Array<ArrayBuffer> {
    const { buffer, byteOffset } = this.#memory.bytes;
    return new Int32Array(buffer as ArrayBuffer, byteOffset + this.#indexAt, this.#slots);
  }

  #wordsOf(): Int32Array<ArrayBuffer> {
    const { buffer, byteOffset } = this.#memory.bytes;
    return new Int32Array(buffer as ArrayBuffer, byteOffset + this.#entriesAt, this.#entryWords);
  }

  #extremesOf(): Float64Array<ArrayBuffer> {
    const { buffer, byteOffset } = this.#memory.bytes;
    const count = this.#extremesAt === 0 ? 0 : this.#entryWords / 4;
    return new Float64Array(buffer as ArrayBuffer, byteOffset + this.#extremesAt, count);
  }

  /** Whether kernels can write the table's entries. */
  get isWritable(): boolean {
    return this.#extremesAt === 0;
  }

  /** Runs `work`, in which a kernel adds entries. If the kernel stops for lack of room, call `makeRoom`. */
  withKernel(kernel: Kernel, work: () => void): void {
    const { calls } = kernel;
    const most = this.#sums.isFull ? 0 : Math.floor(this.#slots * loadMax);
    calls.useTable(
      this.#indexAt,
      this.#slots,
      this.#entriesAt,
      this.count,
      most,
      this.#arenaNext,
      this.#arenaEnd,
      this.#sums.at,
      this.#sums.countsAt,
      this.#extremesAt,
    );
    work();
    this.count = calls.tableCount();
    this.#arenaNext = calls.tableArena() >>> 0;
  }

  /** Makes room for another entry, and for `keyBytes` more bytes of keys too long to be inline. Returns false if the table is full. */
  makeRoom(keyBytes: number): boolean {
    if (!this.#hasArena(keyBytes) || !this.#sums.makeRoom(this.count)) return false;
    if (this.count < Math.floor(this.#slots * loadMax)) return true;
    if (this.#slots >= this.#slotsMax) return false;
    this.#grow();
    return true;
  }

  /** Grows the table until this many more entries fit, or until it reaches its maximum size. */
  expect(entries: number): void {
    this.#sums.makeRoom(this.count);
    while (this.count + entries > Math.floor(this.#slots * loadMax) && this.#slots < this.#slotsMax)
      this.#grow();
  }

  /**
   * Adds `value` to the entry of the key that was just encoded. Returns false, and does nothing, if the table is
   * full.
   *
   * @throws errors of the function that chooses the partition of a new key
   */
  add(key: unknown, encoder: KeyEncoder, value: number): boolean {
    const length = encoder.length;
    const entry =
      length <= inlineBytesMax ? this.#findInline(encoder, length) : this.#findLong(encoder, length);
    if (entry === 0) return this.#insert(key, encoder, value);
    return (
      this.#accumulate(entry, value) || (this.#sums.makeRoom(this.count) && this.#accumulate(entry, value))
    );
  }

  /**
   * Calls `take` for every entry, in insertion order. The key is in `bytes[start, end)`. The value is encoded
   * into `values`, and is `valueLength` bytes long.
   */
  forEach(
    values: ValueEncoder,
    take: (partition: number, bytes: Buffer, start: number, end: number, valueLength: number) => void,
  ): void {
    this.noteSize();
    this.#sums.settle(this.count);
    const encode = this.#isSum
      ? this.#sums.encoder(values, this.#extremes)
      : (entry: number): number => values.encode(this.#doubles[entry * 4 + 3]!);
    const words = this.#words;
    const bytes = this.#memory.bytes;
    const chooser = this.#chooser;
    for (let entry = 1; entry <= this.count; entry++) {
      const base = entry * 8;
      const meta = words[base + 1]!;
      const length = meta & longKey;
      const isLong = length === longKey;
      const start = isLong ? words[base + 2]! >>> 0 : this.#entriesAt + base * 4 + 8;
      const end = start + (isLong ? words[base + 3]! : length);
      const partition = chooser.looksAtBytes ? chooser.place(bytes, start, end) : meta >>> lengthBits;
      take(partition, bytes, start, end, encode(entry));
    }
  }

  /**
   * Normalizes each sum to the fewest doubles that represent it. Returns false if some sum needs more than
   * two, in which case the entries can be read only with `forEach`.
   */
  settle(): boolean {
    return this.#sums.settle(this.count);
  }

  /** Rounds each sum once for `valueAt`, and divides means by the number of their values. */
  round(): void {
    this.#sums.round(this.count);
  }

  /** Stores each key's partition in its entry, for partitions that a WebAssembly kernel cannot compute. */
  choosePartitions(): void {
    const chooser = this.#chooser;
    if (!chooser.looksAtBytes) return;
    const { bytes } = this.#memory;
    for (let number = 0; number < this.count; number++) {
      const { start, end } = this.keyAt(number);
      const at = (number + 1) * 8 + 1;
      this.#words[at] = (chooser.place(bytes, start, end) << lengthBits) | (this.#words[at]! & longKey);
    }
  }

  /** Sets the initial size of the next table in this process to the size that this one needed. */
  noteSize(): void {
    slotsExpected = Math.max(slotsAtFirst, 2 ** Math.ceil(Math.log2((this.count + 1) / loadMax)));
  }

  /** Returns the position of the key of the `number`-th entry, counted from 0. */
  keyAt(number: number): { readonly start: number; readonly end: number } {
    const base = (number + 1) * 8;
    const words = this.#words;
    const length = words[base + 1]! & longKey;
    const isLong = length === longKey;
    const start = isLong ? words[base + 2]! >>> 0 : this.#entriesAt + base * 4 + 8;
    return { start, end: start + (isLong ? words[base + 3]! : length) };
  }

  /** Copies the entries `[from, to)`, counted from 0, into `target` at `at`. Only inline keys are copied. */
  copyEntries(from: number, to: number, target: Buffer, at: number): void {
    const start = this.#entriesAt + entryBytes;
    copyBuffer(this.#memory.bytes, target, at, start + from * entryBytes, start + to * entryBytes);
  }

  /** Returns the value of the `number`-th entry, counted from 0. */
  valueAt(number: number): number {
    return this.#doubles[(number + 1) * 4 + 3]!;
  }

  clear(): void {
    this.#index.fill(0);
    this.count = 0;
    this.#arenaNext = this.#arenaAt;
    this.#sums.clear();
  }

  #findInline(encoder: KeyEncoder, length: number): number {
    const key = encoder.words;
    return this.#find(key[0]!, key[1]!, key[2]!, key[3]!, length);
  }

  /** Returns the number, from 1, of the entry of a short key; 0 if there is none. */
  #find(k0: number, k1: number, k2: number, k3: number, length: number): number {
    const words = this.#words;
    const index = this.#index;
    const mask = this.#slots - 1;
    const hash = hashWords(k0, k1, k2, k3);
    let slot = hash & mask;
    for (;;) {
      const found = index[slot]!;
      if (found === 0) break;
      if ((found ^ hash) >>> tagShift === 0) {
        const entry = found & numberMask;
        const base = entry * 8;
        if (
          words[base + 2] === k0 &&
          words[base + 3] === k1 &&
          words[base + 4] === k2 &&
          words[base + 5] === k3 &&
          (words[base + 1]! & longKey) === length
        ) {
          return entry;
        }
      }
      slot = (slot + 1) & mask;
    }
    this.#freeSlot = slot;
    this.#hash = hash;
    return 0;
  }

  #findLong(encoder: KeyEncoder, length: number): number {
    const hash = keyHash(encoder.bytes, 0, length) | 0;
    const words = this.#words;
    const mask = this.#slots - 1;
    let slot = hash & mask;
    for (; ; slot = (slot + 1) & mask) {
      const found = this.#index[slot]!;
      if (found === 0) break;
      const entry = found & numberMask;
      const base = entry * 8;
      if (words[base] !== hash || (words[base + 1]! & longKey) !== longKey) continue;
      const start = words[base + 2]! >>> 0;
      if (equalBytes(this.#memory.bytes, start, start + words[base + 3]!, encoder.bytes, 0, length))
        return entry;
    }
    this.#freeSlot = slot;
    this.#hash = hash;
    return 0;
  }

  /**
   * Adds a value to an entry. Returns false, and does nothing, if there is no room to store the rounding
   * error.
   */
  #accumulate(entry: number, value: number): boolean {
    if (this.#isSum) {
      if (!this.#sums.add(entry, value, this.count)) return false;
      if (this.#extremesAt !== 0) this.#extend(entry, value);
      return true;
    }
    const doubles = this.#doubles;
    const at = entry * 4 + 3;
    const old = doubles[at]!;
    if (Number.isNaN(old) || (this.#fold === "min" ? value < old : value > old)) doubles[at] = value;
    return true;
  }

  #extend(entry: number, value: number): void {
    const extremes = this.#extremes;
    const at = entry * 2;
    const [least, greatest] = [extremes[at]!, extremes[at + 1]!];
    if (Number.isNaN(least) || value < least) extremes[at] = value;
    if (Number.isNaN(greatest) || value > greatest) extremes[at + 1] = value;
  }

  /** Creates an entry for the key that was just looked up. */
  #insert(key: unknown, encoder: KeyEncoder, value: number): boolean {
    const length = encoder.length;
    const isLong = length > inlineBytesMax;
    if (this.count >= Math.floor(this.#slots * loadMax)) {
      if (this.#slots >= this.#slotsMax) return false;
      this.#grow();
      return this.add(key, encoder, value);
    }
    if (isLong && !this.#hasArena(length)) return false;
    const chooser = this.#chooser;
    const partition = chooser.looksAtBytes ? 0 : chooser.choose(key, encoder.bytes, length);
    this.count += 1;
    const base = this.count * 8;
    const words = this.#words;
    this.#index[this.#freeSlot] = (this.#hash & ~numberMask) | this.count;
    words[base] = this.#hash;
    words[base + 1] = (partition << lengthBits) | (isLong ? longKey : length);
    if (isLong) {
      words[base + 2] = this.#keep(encoder.bytes, length);
      words[base + 3] = length;
    } else {
      for (let i = 0; i < 4; i++) words[base + 2 + i] = encoder.words[i]!;
    }
    if (this.#isSum) this.#sums.begin(this.count, value);
    else this.#doubles[this.count * 4 + 3] = value;
    if (this.#extremesAt !== 0) this.#extremes.fill(value, this.count * 2, this.count * 2 + 2);
    return true;
  }

  #keep(bytes: Buffer, length: number): number {
    const start = this.#arenaNext;
    copyBytes(this.#memory.bytes, start, bytes, 0, length);
    this.#arenaNext = start + length;
    return start;
  }

  #hasArena(length: number): boolean {
    return this.#arenaNext + length <= this.#arenaEnd;
  }

  #grow(): void {
    this.#slots *= 2;
    this.#index = this.#indexOf();
    const index = this.#index;
    const words = this.#words;
    const mask = this.#slots - 1;
    index.fill(0);
    for (let entry = 1; entry <= this.count; entry++) {
      const hash = words[entry * 8]!;
      let slot = hash & mask;
      while (index[slot] !== 0) slot = (slot + 1) & mask;
      index[slot] = (hash & ~numberMask) | entry;
    }
  }
}

function doublesOf(words: Int32Array<ArrayBuffer>): Float64Array<ArrayBuffer> {
  return new Float64Array(words.buffer, words.byteOffset, words.length / 2);
}

/** This hash only spreads keys over slots. Partitions have their own hash, which is part of the format. */
function hashWords(k0: number, k1: number, k2: number, k3: number): number {
  let hash =
    Math.imul(k0, 0x9e3779b1) ^
    Math.imul(k1, 0x85ebca77) ^
    Math.imul(k2, 0x27d4eb2f) ^
    Math.imul(k3, 0x165667b1);
  hash = Math.imul(hash ^ (hash >>> 15), 0xc2b2ae3d);
  return hash ^ (hash >>> 16);
}
