/**
 * Queues pairs that have a short key and a numeric value. A kernel then adds them to the combiner's hash
 * table in batches.
 *
 * Intuition: looking up a rare key causes two CPU cache misses, during which the processor is idle. So `emit`
 * only copies the bytes of the key. The kernel looks up a few hundred keys at a time, so that their cache
 * misses overlap.
 */
import { copyBytes } from "../codec/compare-bytes.js";
import { writeFlatTuple } from "../codec/key-encoder.js";
import { tagString } from "../codec/key-tags.js";
import { type NumericFold, type NumericTable, numericFolds } from "../hash/numeric-table.js";
import type { Kernel } from "../kernel/kernel.js";

const keysMax = 512;
/**
 * The maximum length of an encoded key that counts as short. It covers strings of usual length, and tuples of
 * a few of them.
 */
export const shortKeyBytesMax = 64;
/** The maximum length of a string that this class encodes itself. */
const loopedStringMax = 24;
/** Space before the first key and after the last, for kernels that read sixteen bytes at a time. */
const paddingBytes = 64;

export class ShortKeys {
  count = 0;
  readonly #fold: number;
  readonly #kernel: Kernel;
  /** The addresses in the kernel's memory of the keys, their lengths and the numbers. */
  readonly #keysAt: number;
  readonly #lengthsAt: number;
  readonly #numbersAt: number;
  // Pairs are gathered outside of the kernel's memory, which may move.
  readonly #keys: Buffer = Buffer.alloc(keysMax * shortKeyBytesMax);
  readonly #lengths: Buffer = Buffer.alloc(keysMax);
  readonly #numbers: Float64Array = new Float64Array(keysMax);
  #used = 0;

  constructor(kernel: Kernel, fold: NumericFold) {
    this.#kernel = kernel;
    this.#fold = numericFolds.indexOf(fold);
    this.#keysAt = kernel.allocate(keysMax * shortKeyBytesMax + 2 * paddingBytes) + paddingBytes;
    this.#lengthsAt = kernel.allocate(keysMax);
    this.#numbersAt = kernel.allocate(keysMax * 8);
  }

  get isFull(): boolean {
    return this.count === keysMax;
  }

  /**
   * Adds a pair. Returns false, and does nothing, if the key is not short or not ASCII. There must be room.
   */
  add(key: string, value: number): boolean {
    const { length } = key;
    if (length > loopedStringMax) return false;
    const keys = this.#keys;
    const at = this.#used + 1;
    let units = 0;
    for (let i = 0; i < length; i++) {
      const unit = key.charCodeAt(i);
      units |= unit;
      keys[at + i] = unit;
    }
    if (units > 0x7f) return false;
    keys[at - 1] = tagString;
    this.#take(length + 1, value);
    return true;
  }

  /** Works like `add`, for a tuple of numbers and short ASCII strings. */
  addTuple(key: unknown, value: number): boolean {
    if (!Array.isArray(key)) return false;
    const start = this.#used;
    const end = writeFlatTuple(this.#keys, start, key, start + shortKeyBytesMax);
    if (end !== 0) this.#take(end - start, value);
    return end !== 0;
  }

  /** Adds a pair with any key, encoded in `bytes[0, length)`. */
  addEncoded(bytes: Buffer, length: number, value: number): boolean {
    if (length > shortKeyBytesMax) return false;
    copyBytes(this.#keys, this.#used, bytes, 0, length);
    this.#take(length, value);
    return true;
  }

  #take(length: number, value: number): void {
    this.#lengths[this.count] = length;
    this.#numbers[this.count] = value;
    this.#used += length;
    this.count += 1;
  }

  /** Adds all pairs to `table`, and calls `makeRoom` when it is full. */
  flush(table: NumericTable, makeRoom: () => void): void {
    const { count } = this;
    if (count === 0) return;
    const used = this.#used;
    // Reset the count first, because `makeRoom` may flush again and must not find the same pairs.
    this.count = 0;
    this.#used = 0;
    const kernel = this.#kernel;
    this.#keys.copy(kernel.bytes, this.#keysAt, 0, used);
    this.#lengths.copy(kernel.bytes, this.#lengthsAt, 0, count);
    const { buffer, byteOffset } = kernel.bytes;
    new Float64Array(buffer, byteOffset + this.#numbersAt, count).set(this.#numbers.subarray(0, count));
    let key = this.#keysAt;
    for (let done = 0; done < count; ) {
      const from = done;
      table.withKernel(kernel, () => {
        const [lengths, numbers] = [this.#lengthsAt + from, this.#numbersAt + from * 8];
        done += kernel.calls.foldKeys(key, lengths, numbers, count - from, this.#fold);
      });
      if (done === count) break;
      for (let i = from; i < done; i++) key += this.#lengths[i]!;
      makeRoom();
    }
  }
}
