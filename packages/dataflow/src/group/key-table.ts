/**
 * Numbers distinct keys from 0, in the order of their first appearance, and keeps their encoded bytes.
 *
 * It is a flat hash table in typed arrays, so a look-up touches one slot and one entry, and creates no object. A 32-bit integer is stored
 * in its slot, and is found without encoding it. In a large table, both are cache misses. So keys can be *staged* in a batch, whose misses
 * `prefetch` lets overlap.
 */
import { KeyEncoder } from "../codec/key-encoder.js";

/** The keys in a batch. */
export const stagedKeysMax = 256;
const slotsAtFirst = 256;
/** A table with fewer keys is in the processor's cache. */
const prefetchedKeysMin = 2048;
/** An entry has the key's number and its length in bytes, and then the bytes, padded with zeros to whole words. */
const headWords = 2;

export class KeyTable {
  size = 0;
  /** Holds the entries. */
  bytes: Buffer = Buffer.alloc(0);
  #words: Int32Array = new Int32Array(0);
  /** Position 0 stays unused, so that it can mark a free slot. */
  #used = 1;
  /** By number: the position of the entry, in words. */
  #entries: Int32Array = new Int32Array(slotsAtFirst);
  /** Pairs of a hash and the position of an entry. */
  readonly #hashes = new Slots();
  /** Pairs of an integer and its number plus one. */
  readonly #integers = new Slots();
  readonly #encoder = new KeyEncoder();
  /** By place in the batch: the hash or the integer, the length in bytes or 0 for an integer, and the position in `#stagedWords`. */
  readonly #staged = new Int32Array(3 * stagedKeysMax);
  #stagedWords: Int32Array = new Int32Array(1024);
  /** The words of the staged keys. */
  stagedSize = 0;
  /** Keeps the compiler from dropping the loads of `prefetch`. */
  touched = 0;

  /** The memory that is in use. */
  get usedBytes(): number {
    return 4 * (this.#used + this.size + this.#hashes.pairs.length + this.#integers.pairs.length);
  }

  /** Returns the number of a key, or -1. The key is then staged at place 0. @throws `KEY_UNSUPPORTED` */
  find(key: unknown): number {
    this.stage(0, key);
    return this.findStaged(0);
  }

  /** Puts a key at the next place of the batch, or begins a new batch with place 0. @throws `KEY_UNSUPPORTED` */
  stage(place: number, key: unknown): void {
    if (place === 0) this.stagedSize = 0;
    if (typeof key !== "number" || (key | 0) !== key) this.#stageEncoded(place, key);
    else {
      this.#staged[3 * place] = key;
      this.#staged[3 * place + 1] = 0;
    }
  }

  /** Loads the slots and entries of some staged keys into the cache. */
  prefetch(from: number, to: number): void {
    if (this.size < prefetchedKeysMin) return;
    const [staged, words] = [this.#staged, this.#words];
    const [integers, hashes] = [this.#integers, this.#hashes];
    let sum = 0;
    for (let at = 3 * from; at < 3 * to; at += 3) {
      const { pairs, shift } = staged[at + 1] === 0 ? integers : hashes;
      sum ^= pairs[slotOf(staged[at]!, shift)]!;
    }
    for (let at = 3 * from; at < 3 * to && this.stagedSize > 0; at += 3)
      sum ^= words[hashes.pairs[slotOf(staged[at]!, hashes.shift) + 1]! + headWords]!;
    this.touched = sum;
  }

  /** Returns the number of a staged key, or -1. */
  findStaged(place: number): number {
    const hash = this.#staged[3 * place]!;
    if (this.#staged[3 * place + 1] !== 0) return this.#findEncoded(place, hash);
    const { pairs, shift } = this.#integers;
    let at = slotOf(hash, shift);
    while (pairs[at] !== hash && pairs[at + 1] !== 0) at = (at + 2) & (pairs.length - 1);
    return pairs[at + 1]! - 1;
  }

  /** Adds a staged key that is not in the table, and returns its number. */
  addStaged(place: number): number {
    const hash = this.#staged[3 * place]!;
    const isInteger = this.#staged[3 * place + 1] === 0;
    const length = isInteger ? this.#encoder.encode(hash) : this.#staged[3 * place + 1]!;
    const given = isInteger ? this.#encoder.words : this.#stagedWords;
    const from = isInteger ? 0 : this.#staged[3 * place + 2]!;
    const at = this.#used;
    const count = (length + 3) >> 2;
    this.#used = at + headWords + count;
    if (this.#used > this.#words.length || this.size === this.#entries.length) this.#grow();
    const words = this.#words;
    words[at] = this.size;
    words[at + 1] = length;
    for (let i = 0; i < count; i++) words[at + headWords + i] = given[from + i]!;
    this.#entries[this.size] = at;
    if (isInteger) this.#integers.add(hash, this.size + 1);
    else this.#hashes.add(hash, at);
    return this.size++;
  }

  /** Returns where a key begins in `bytes`. */
  startOf(number: number): number {
    return 4 * (this.#entries[number]! + headWords);
  }

  endOf(number: number): number {
    return this.startOf(number) + this.#words[this.#entries[number]! + 1]!;
  }

  clear(): void {
    this.size = 0;
    this.#used = 1;
    this.#hashes.clear();
    this.#integers.clear();
  }

  #stageEncoded(place: number, key: unknown): void {
    const length = this.#encoder.encode(key);
    const given = this.#encoder.words;
    const from = this.stagedSize;
    const count = (length + 3) >> 2;
    if (from + count > this.#stagedWords.length)
      this.#stagedWords = grown(this.#stagedWords, 2 * (from + count));
    const words = this.#stagedWords;
    given[count - 1]! &= -1 >>> (8 * (4 * count - length));
    let hash = length;
    for (let i = 0; i < count; i++) {
      words[from + i] = given[i]!;
      hash = Math.imul(hash ^ given[i]!, 0x85ebca6b);
      hash ^= hash >>> 15;
    }
    this.stagedSize = from + count;
    this.#staged[3 * place] = hash;
    this.#staged[3 * place + 1] = length;
    this.#staged[3 * place + 2] = from;
  }

  #findEncoded(place: number, hash: number): number {
    const length = this.#staged[3 * place + 1]!;
    const from = this.#staged[3 * place + 2]!;
    const count = (length + 3) >> 2;
    const { pairs, shift } = this.#hashes;
    const words = this.#words;
    const given = this.#stagedWords;
    for (let at = slotOf(hash, shift); pairs[at + 1] !== 0; at = (at + 2) & (pairs.length - 1)) {
      const entry = pairs[at + 1]!;
      if (pairs[at] !== hash || words[entry + 1] !== length) continue;
      let same = 0;
      while (same < count && words[entry + headWords + same] === given[from + same]) same += 1;
      if (same === count) return words[entry]!;
    }
    return -1;
  }

  #grow(): void {
    if (this.size === this.#entries.length) this.#entries = grown(this.#entries, 2 * this.size);
    if (this.#used <= this.#words.length) return;
    this.#words = grown(this.#words, 2 * this.#used + 1024);
    this.bytes = Buffer.from(this.#words.buffer);
  }
}

function grown(old: Int32Array, length: number): Int32Array {
  const words = new Int32Array(length);
  words.set(old);
  return words;
}

/** Fibonacci hashing: the high bits of the product depend on all bits of the hash. */
function slotOf(hash: number, shift: number): number {
  return 2 * (Math.imul(hash ^ (hash >>> 16), 0x9e3779b1) >>> shift);
}

/** Pairs of words, with linear probing. The second word is 0 in a free slot, and at most half of the slots are used. */
class Slots {
  pairs: Int32Array = new Int32Array(2 * slotsAtFirst);
  shift: number = 32 - Math.log2(slotsAtFirst);
  #size = 0;

  add(hash: number, value: number): void {
    this.#put(hash, value);
    if (4 * ++this.#size <= this.pairs.length) return;
    const old = this.pairs;
    this.pairs = new Int32Array(2 * old.length);
    this.shift -= 1;
    for (let at = 0; at < old.length; at += 2) if (old[at + 1] !== 0) this.#put(old[at]!, old[at + 1]!);
  }

  /** A table that was mostly empty shrinks, so that clearing costs no more than filling. */
  clear(): void {
    if (this.#size === 0) return;
    if (16 * this.#size >= this.pairs.length) this.pairs.fill(0);
    else [this.pairs, this.shift] = [new Int32Array(2 * slotsAtFirst), 32 - Math.log2(slotsAtFirst)];
    this.#size = 0;
  }

  #put(hash: number, value: number): void {
    const { pairs } = this;
    let at = slotOf(hash, this.shift);
    while (pairs[at + 1] !== 0) at = (at + 2) & (pairs.length - 1);
    pairs[at] = hash;
    pairs[at + 1] = value;
  }
}
