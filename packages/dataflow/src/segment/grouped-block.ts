/**
 * Builds the payload of a block with few distinct keys. Each key is stored once, with its number of records.
 *
 * Without a combiner, a segment holds a frequent key thousands of times. Storing it once saves copying,
 * comparing and merging the repeats. Integer values, such as positions and identifiers, are delta-encoded,
 * mostly in one or two bytes.
 *
 * The same records always give the same payload, whether they are added with `append` or `appendNumbers`.
 */

import { copyBytes, equalBytes } from "../codec/compare-bytes.js";
import { decodeNumberAt, isNumberHead } from "../codec/value-decoder.js";
import { ValueEncoder } from "../codec/value-encoder.js";
import { blockBytes } from "../limits.js";
import { spread, writeLengths } from "./block-builder.js";
import { groupedHeadBytes, layoutGrouped, layoutNumbers, valueScratchBytes } from "./segment-format.js";

/**
 * The largest whole number that is delta-encoded. The difference of two such numbers is exact in a double,
 * even when doubled.
 */
const wholeMax = 2 ** 51;
const groupsAtFirst = 1024;
const recordsAtFirst = 4096;
/** The bytes counted per group for its key length and its record count, in addition to the key itself. */
const groupOverheadBytes = 4;
const lengthBytes = 2;
/** The maximum size of a delta-encoded value, which is a varint with seven bits per byte. */
const varintBytesMax = 8;
/** Smaller differences are encoded with 32-bit arithmetic. */
const smallMax = 2 ** 29;

/** Whether a number can be delta-encoded. */
export function isWhole(value: number): boolean {
  if ((value | 0) === value) return value !== 0 || 1 / value > 0;
  return Number.isInteger(value) && value <= wholeMax && value >= -wholeMax;
}

export class GroupedBlockBuilder {
  records = 0;
  #groups = 0;
  #keys: Buffer = Buffer.allocUnsafeSlow(blockBytes);
  #keysUsed = 0;
  /** Where the last group's key starts. */
  #lastKeyAt = 0;
  #keyLengths: Uint32Array = new Uint32Array(groupsAtFirst);
  #counts: Uint32Array = new Uint32Array(groupsAtFirst);
  #values: Buffer = Buffer.allocUnsafeSlow(blockBytes);
  #valuesUsed = 0;
  /** The length of each value. Used only if the values are not delta-encoded. */
  #valueLengths: Uint32Array = new Uint32Array(recordsAtFirst);
  #areNumbers = true;
  #lastNumber = 0;
  readonly #encoder: ValueEncoder = new ValueEncoder();

  /** The bytes so far. A block is full when this reaches `blockBytes`. */
  get bytes(): number {
    const lengths = this.#areNumbers ? 0 : this.records * lengthBytes;
    return this.#keysUsed + this.#valuesUsed + this.#groups * groupOverheadBytes + lengths;
  }

  /** The maximum number of bytes that `write` needs. */
  get payloadBytesMax(): number {
    const lengths = this.#groups * 8 + this.records * 4;
    return groupedHeadBytes + lengths + this.#keysUsed + this.#valuesUsed + valueScratchBytes;
  }

  /**
   * Appends a record. Returns false, and appends nothing, if it must go to the next block. An empty block
   * takes any record.
   */
  append(
    keys: Buffer,
    keyStart: number,
    keyEnd: number,
    values: Buffer,
    valueStart: number,
    valueEnd: number,
  ): boolean {
    if (this.bytes >= blockBytes) return false;
    if (this.#areNumbers) {
      const number = isNumberHead(values[valueStart]!) ? decodeNumberAt(values, valueStart) : Number.NaN;
      if (isWhole(number)) {
        this.#enterGroup(keys, keyStart, keyEnd);
        this.#putNumber(number);
        return true;
      }
      if (this.records > 0) return false;
      this.#areNumbers = false;
    }
    this.#enterGroup(keys, keyStart, keyEnd);
    this.#putBytes(values, valueStart, valueEnd);
    return true;
  }

  /**
   * Appends records of one key with the integer values `numbers[from, to)`. Returns the index of the first
   * one that did not fit.
   */
  appendNumbers(
    keys: Buffer,
    keyStart: number,
    keyEnd: number,
    numbers: Float64Array,
    from: number,
    to: number,
  ): number {
    let at = from;
    while (at < to && this.bytes < blockBytes) {
      this.#enterGroup(keys, keyStart, keyEnd);
      if (this.#areNumbers) {
        at = this.#putNumbers(numbers, at, to);
        continue;
      }
      const length = this.#encoder.encode(numbers[at]);
      this.#putBytes(this.#encoder.bytes, 0, length);
      at += 1;
    }
    return at;
  }

  /** Writes the payload at `at` and returns where it ends; the builder is empty afterwards. */
  write(target: Buffer, at: number): number {
    const groups = this.#groups;
    const keys = spread(this.#keyLengths, groups);
    const counts = spread(this.#counts, groups);
    const values = this.#areNumbers ? { width: 0, most: 0 } : spread(this.#valueLengths, this.records);
    target[at] = keys.width;
    target[at + 1] = values.width;
    target[at + 2] = this.#areNumbers ? layoutNumbers : layoutGrouped;
    target[at + 3] = counts.width;
    target.writeUInt32LE(keys.width === 0 ? keys.most : 0, at + 4);
    target.writeUInt32LE(values.width === 0 ? values.most : 0, at + 8);
    target.writeUInt32LE(groups, at + 12);
    target.writeUInt32LE(counts.width === 0 ? counts.most : 0, at + 16);
    let end = at + groupedHeadBytes;
    end = writeLengths(target, end, this.#keyLengths, groups, keys.width);
    end = writeLengths(target, end, this.#counts, groups, counts.width);
    end = writeLengths(target, end, this.#valueLengths, this.records, values.width);
    target.set(this.#keys.subarray(0, this.#keysUsed), end);
    end += this.#keysUsed;
    target.set(this.#values.subarray(0, this.#valuesUsed), end);
    end += this.#valuesUsed;
    if (this.#areNumbers) {
      target.fill(0, end, end + valueScratchBytes);
      end += valueScratchBytes;
    }
    this.#reset();
    return end;
  }

  #reset(): void {
    this.records = 0;
    this.#groups = 0;
    this.#keysUsed = 0;
    this.#valuesUsed = 0;
    this.#areNumbers = true;
    // Drop a buffer that a very large value has grown, so that it does not hold that memory for the rest of
    // the attempt.
    if (this.#values.length > blockBytes * 16) this.#values = Buffer.allocUnsafeSlow(blockBytes);
  }

  /** Starts a new group, unless the last one has this key. */
  #enterGroup(keys: Buffer, keyStart: number, keyEnd: number): void {
    const group = this.#groups;
    if (group > 0 && equalBytes(this.#keys, this.#lastKeyAt, this.#keysUsed, keys, keyStart, keyEnd)) return;
    if (group === this.#keyLengths.length) {
      this.#keyLengths = grownLengths(this.#keyLengths);
      this.#counts = grownLengths(this.#counts);
    }
    const length = keyEnd - keyStart;
    this.#keys = withRoom(this.#keys, this.#keysUsed, length);
    copyBytes(this.#keys, this.#keysUsed, keys, keyStart, keyEnd);
    this.#lastKeyAt = this.#keysUsed;
    this.#keysUsed += length;
    this.#keyLengths[group] = length;
    this.#counts[group] = 0;
    this.#groups = group + 1;
    this.#lastNumber = 0;
  }

  #putNumbers(numbers: Float64Array, from: number, to: number): number {
    // At least `room` more numbers fit into the block, so its size need not be checked after each.
    const room = Math.max(1, Math.ceil((blockBytes - this.bytes) / varintBytesMax));
    const end = Math.min(to, from + room);
    for (let i = from; i < end; i++) this.#putNumber(numbers[i]!);
    return end;
  }

  #putNumber(number: number): void {
    let at = this.#valuesUsed;
    if (at + varintBytesMax > this.#values.length) {
      this.#values = withRoom(this.#values, at, varintBytesMax);
    }
    const values = this.#values;
    const difference = number - this.#lastNumber;
    if (difference < smallMax && difference > -smallMax) {
      let rest = (difference << 1) ^ (difference >> 31);
      while (rest > 0x7f) {
        values[at++] = (rest & 0x7f) | 0x80;
        rest >>>= 7;
      }
      values[at++] = rest;
    } else {
      let rest = difference < 0 ? -2 * difference - 1 : 2 * difference;
      while (rest > 0x7f) {
        values[at++] = (rest % 128) | 0x80;
        rest = Math.floor(rest / 128);
      }
      values[at++] = rest;
    }
    this.#lastNumber = number;
    this.#valuesUsed = at;
    this.#count();
  }

  #putBytes(values: Buffer, start: number, end: number): void {
    const length = end - start;
    if (this.records === this.#valueLengths.length) this.#valueLengths = grownLengths(this.#valueLengths);
    this.#valueLengths[this.records] = length;
    this.#values = withRoom(this.#values, this.#valuesUsed, length);
    copyBytes(this.#values, this.#valuesUsed, values, start, end);
    this.#valuesUsed += length;
    this.#count();
  }

  #count(): void {
    this.records += 1;
    this.#counts[this.#groups - 1] = this.#counts[this.#groups - 1]! + 1;
  }
}

function withRoom(buffer: Buffer, used: number, more: number): Buffer {
  if (used + more <= buffer.length) return buffer;
  const grown = Buffer.allocUnsafeSlow(Math.max(used + more, buffer.length * 2));
  buffer.copy(grown, 0, 0, used);
  return grown;
}

function grownLengths(lengths: Uint32Array): Uint32Array {
  const grown = new Uint32Array(lengths.length * 2);
  grown.set(lengths);
  return grown;
}
