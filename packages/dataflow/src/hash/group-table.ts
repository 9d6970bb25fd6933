/**
 * Numbers the distinct keys of emitted pairs from 0, in the order of their first appearance.
 *
 * Grouping pairs by key pays off if there are few distinct keys, because only those keys need to be sorted,
 * written and merged. Look-ups are dominated by cache misses. So the hash index has only four bytes per slot,
 * and entries are stored in order of appearance, which puts the frequent keys side by side.
 *
 * A slot of the index is zero if it is free. Otherwise it holds the top byte of the hash, and the key's
 * number plus 1. An entry is six 32-bit words: the key itself, zero-padded, if it fits into 16 bytes, then
 * its length and its hash. All keys are also stored in the buffer `keys`.
 */
import { keyHash } from "@fanfold/placement";
import { copyBytes, equalBytes } from "../codec/compare-bytes.js";
import type { KeyEncoder } from "../codec/key-encoder.js";
import { tagString } from "../codec/key-tags.js";
import { rowWords } from "../segment/sort-records.js";

const entryWords = 6;
const lengthWord = 4;
const hashWord = 5;
/** The bits of a slot that hold the key's number plus 1. The other bits hold the top byte of its hash. */
const numberMask = 0xffffff;
const inlineBytesMax = 16;
/** The highest load factor at which linear probing is still fast. */
const loadMax = 0.6;
/**
 * The bytes per key in `#index`, `#entries` and `rows` in the worst case, just after these arrays have
 * doubled.
 */
const groupBytes: number = Math.ceil((2 * 4) / loadMax) + 2 * (entryWords + rowWords) * 4;
const slotsAtFirst = 1 << 13;
const arenaBytesAtFirst = 1 << 16;
const groupsAtFirst = 1 << 12;

/** The size of the largest table that is kept for the next task. */
const keptBytesMax = 32 * 1024 * 1024;
/**
 * The last task's table, emptied for reuse. Tasks of a job are alike, and growing a new table each time would
 * create garbage.
 */
let spare: GroupTable | undefined;

export class GroupTable {
  count = 0;
  /**
   * The encoded keys. The key of group g starts at offset `rows[4 * g]` and has length `rows[4 * g + 1]`,
   * which is the layout that `sortRecords` expects.
   */
  keys: Buffer = Buffer.allocUnsafeSlow(arenaBytesAtFirst);
  rows: Uint32Array = new Uint32Array(groupsAtFirst * rowWords);
  /** The total size of all keys. */
  keyBytes = 0;
  #index: Int32Array = new Int32Array(slotsAtFirst);
  #entries: Int32Array = new Int32Array(groupsAtFirst * entryWords);

  /** Returns an empty table. It reuses the last released one if that needs only a fraction of `bytesMax`. */
  static take(bytesMax: number): GroupTable {
    const table = spare;
    spare = undefined;
    return table !== undefined && table.#bytesTaken <= bytesMax / 4 ? table : new GroupTable();
  }

  /** Releases the table, which must not be used afterwards. */
  release(): void {
    this.clear();
    if (this.#bytesTaken <= keptBytesMax) spare = this;
  }

  get #bytesTaken(): number {
    const parts = [this.keys, this.rows, this.#index, this.#entries];
    return parts.reduce((bytes, part) => bytes + part.byteLength, 0);
  }

  /** An upper bound of the memory that the current keys need, including the table. */
  get bytes(): number {
    return this.count * groupBytes + this.keyBytes;
  }

  /**
   * Returns the group number of a short ASCII string, without encoding it into a buffer. Returns -1 if the
   * key is not in the table, is too long, or is not ASCII.
   */
  groupOfText(key: string): number {
    const { length } = key;
    if (length >= inlineBytesMax) return -1;
    let k0 = tagString;
    let k1 = 0;
    let k2 = 0;
    let k3 = 0;
    let units = 0;
    let i = 0;
    for (; i < length && i < 3; i++) {
      const unit = key.charCodeAt(i);
      units |= unit;
      k0 |= unit << (8 * i + 8);
    }
    for (; i < length && i < 7; i++) {
      const unit = key.charCodeAt(i);
      units |= unit;
      k1 |= unit << (8 * i - 24);
    }
    for (; i < length && i < 11; i++) {
      const unit = key.charCodeAt(i);
      units |= unit;
      k2 |= unit << (8 * i - 56);
    }
    for (; i < length; i++) {
      const unit = key.charCodeAt(i);
      units |= unit;
      k3 |= unit << (8 * i - 88);
    }
    if (units > 0x7f) return -1;
    const hash = hashWords(k0, k1, k2, k3);
    const index = this.#index;
    const entries = this.#entries;
    const mask = index.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const found = index[slot]!;
      if (found === 0) return -1;
      if ((found ^ hash) >>> 24 !== 0) continue;
      const group = (found & numberMask) - 1;
      const at = group * entryWords;
      if (
        entries[at] === k0 &&
        entries[at + 1] === k1 &&
        entries[at + 2] === k2 &&
        entries[at + 3] === k3 &&
        entries[at + lengthWord] === length + 1
      ) {
        return group;
      }
    }
  }

  /** Returns the group of the key that was just encoded; -1 if there is none. */
  groupOf(encoder: KeyEncoder): number {
    return (this.#index[this.#slotOf(encoder)]! & numberMask) - 1;
  }

  /** Adds a group for the new key that was just encoded, and returns its number. */
  add(encoder: KeyEncoder, partition: number): number {
    const group = this.count;
    if (group >= Math.floor(this.#index.length * loadMax)) this.#growIndex();
    if (rowWords * (group + 1) > this.rows.length) {
      this.rows = doubled(this.rows);
      this.#entries = doubled(this.#entries);
    }
    const { length, words } = encoder;
    const hash = hashOf(encoder);
    this.#index[this.#slotOf(encoder)] = (hash & ~numberMask) | (group + 1);
    const at = group * entryWords;
    const isLong = length > inlineBytesMax;
    for (let i = 0; i < 4; i++) this.#entries[at + i] = isLong ? 0 : words[i]!;
    this.#entries[at + lengthWord] = length;
    this.#entries[at + hashWord] = hash;
    const row = rowWords * group;
    this.rows[row] = this.keyBytes;
    this.rows[row + 1] = length;
    this.rows[row + 2] = 0;
    this.rows[row + 3] = partition;
    this.#keep(encoder);
    this.count = group + 1;
    return group;
  }

  clear(): void {
    this.#index.fill(0);
    this.count = 0;
    this.keyBytes = 0;
  }

  #keep(encoder: KeyEncoder): void {
    const end = this.keyBytes + encoder.length;
    if (end > this.keys.length) {
      const keys = Buffer.allocUnsafeSlow(Math.max(end, this.keys.length * 2));
      this.keys.copy(keys, 0, 0, this.keyBytes);
      this.keys = keys;
    }
    copyBytes(this.keys, this.keyBytes, encoder.bytes, 0, encoder.length);
    this.keyBytes = end;
  }

  /** The slot of the key that was just encoded, or the free one where it would go. */
  #slotOf(encoder: KeyEncoder): number {
    const hash = hashOf(encoder);
    const index = this.#index;
    const mask = index.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const found = index[slot]!;
      if (found === 0) return slot;
      if ((found ^ hash) >>> 24 === 0 && this.#isKey((found & numberMask) - 1, encoder, hash)) return slot;
    }
  }

  #isKey(group: number, { bytes, words, length }: KeyEncoder, hash: number): boolean {
    const entries = this.#entries;
    const at = group * entryWords;
    if (entries[at + hashWord] !== hash || entries[at + lengthWord] !== length) return false;
    if (length > inlineBytesMax) {
      const start = this.rows[rowWords * group]!;
      return equalBytes(this.keys, start, start + length, bytes, 0, length);
    }
    for (let i = 0; i < 4; i++) if (entries[at + i] !== words[i]) return false;
    return true;
  }

  #growIndex(): void {
    const index = new Int32Array(this.#index.length * 2);
    const mask = index.length - 1;
    for (let group = 0; group < this.count; group++) {
      const hash = this.#entries[group * entryWords + hashWord]!;
      let slot = hash & mask;
      while (index[slot] !== 0) slot = (slot + 1) & mask;
      index[slot] = (hash & ~numberMask) | (group + 1);
    }
    this.#index = index;
  }
}

function doubled<T extends Int32Array | Uint32Array>(words: T): T {
  const grown = new (words.constructor as new (length: number) => T)(words.length * 2);
  grown.set(words);
  return grown;
}

function hashOf(encoder: KeyEncoder): number {
  const { words, length } = encoder;
  if (length > inlineBytesMax) return keyHash(encoder.bytes, 0, length) | 0;
  return hashWords(words[0]!, words[1]!, words[2]!, words[3]!);
}

function hashWords(k0: number, k1: number, k2: number, k3: number): number {
  let hash = Math.imul(k0, 0x9e3779b1) ^ Math.imul(k1, 0x85ebca77);
  hash = Math.imul(hash ^ (hash >>> 15), 0xc2b2ae3d);
  hash ^= Math.imul(k2, 0x27d4eb2f) ^ Math.imul(k3, 0x165667b1);
  hash = Math.imul(hash ^ (hash >>> 13), 0x9e3779b1);
  return hash ^ (hash >>> 16);
}
