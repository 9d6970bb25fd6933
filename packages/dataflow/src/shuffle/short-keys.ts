/**
 * Queues pairs that have a short key and a numeric value. A kernel then adds them to the combiner's hash
 * table in batches.
 *
 * Intuition: looking up a rare key causes two CPU cache misses, during which the processor is idle. So `emit`
 * only queues the key. The kernel looks up many keys at a time, so that their cache
 * misses overlap.
 */

import type { Kernel } from "@fanfold/records";
import {
  copyBuffer,
  copyBytes,
  type NumericFold,
  type NumericTable,
  numericFolds,
  tagString,
  writeFlatTuple,
} from "@fanfold/records";
import { QueuedStrings, queuedUnitsMax } from "./queued-strings.js";

const keysMax = 1024;
/**
 * The maximum length of an encoded key that counts as short. It covers strings of usual length, and tuples of
 * a few of them.
 */
export const shortKeyBytesMax: number = 1 + 3 * queuedUnitsMax;
/** V8 always stores a string of up to this length in one piece, so a loop reads it quickly. */
const flatStringMax = 12;
/** Space before the first key and after the last, for kernels that read sixteen bytes at a time. */
const paddingBytes = 64;

export class ShortKeys {
  count = 0;
  /** Strings that a kernel encodes have their own queue. They are added to the table last. */
  readonly strings: QueuedStrings;
  readonly #fold: number;
  readonly #kernel: Kernel;
  /** The addresses in the kernel's memory of the keys, their lengths and the numbers. */
  readonly #keysAt: number;
  readonly #lengthsAt: number;
  readonly #numbersAt: number;
  // Pairs are gathered outside of the kernel's memory, which may move.
  readonly #keys: Buffer = Buffer.allocUnsafeSlow(keysMax * shortKeyBytesMax);
  readonly #lengths: Buffer = Buffer.alloc(keysMax);
  readonly #numbers: Float64Array = new Float64Array(keysMax);
  #used = 0;
  #queuesAll = false;

  constructor(kernel: Kernel, fold: NumericFold) {
    this.#kernel = kernel;
    this.strings = new QueuedStrings(kernel, keysMax);
    this.#fold = numericFolds.indexOf(fold);
    this.#keysAt = kernel.allocate(keysMax * shortKeyBytesMax + 2 * paddingBytes) + paddingBytes;
    this.#lengthsAt = kernel.allocate(keysMax);
    this.#numbersAt = kernel.allocate(keysMax * 8);
  }

  get isFull(): boolean {
    return this.count === keysMax;
  }

  /** Adds a pair. Returns false, and does nothing, if the key is not short. There must be room. */
  add(key: string, value: number): boolean {
    // Where many keys are longer, the branch on the length costs more than the loop saves. Once this is true,
    // it stays true for the batch, so the values of a key stay in order.
    this.#queuesAll ||= 4 * this.strings.count > this.count + 16;
    if (!this.#queuesAll && key.length <= flatStringMax && this.#addAscii(key, value)) return true;
    if (key.length > queuedUnitsMax) return false;
    this.strings.add(key, value);
    this.count += 1;
    return true;
  }

  #addAscii(key: string, value: number): boolean {
    const { length } = key;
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
    const index = this.count - this.strings.count;
    this.#lengths[index] = length;
    this.#numbers[index] = value;
    this.#used += length;
    this.count += 1;
  }

  /** Adds all pairs to `table`, and calls `makeRoom` when it is full. */
  flush(table: NumericTable, makeRoom: () => void): void {
    const { count } = this;
    if (count === 0) return;
    this.#moveToKernel();
    const kernel = this.#kernel;
    let key = this.#keysAt;
    for (let done = 0; done < count;) {
      const from = done;
      table.withKernel(kernel, () => {
        const [lengths, numbers] = [this.#lengthsAt + from, this.#numbersAt + from * 8];
        done += kernel.calls.foldKeys(key, lengths, numbers, count - from, this.#fold);
      });
      if (done === count) break;
      for (let i = from; i < done; i++) key += kernel.bytes[this.#lengthsAt + i]!;
      makeRoom();
    }
  }

  /** This empties the queue before any pair is added, because `makeRoom` may flush again. */
  #moveToKernel(): void {
    const { count, strings } = this;
    const { bytes } = this.#kernel;
    const encoded = count - strings.count;
    const numbers = new Float64Array(bytes.buffer, bytes.byteOffset + this.#numbersAt, count);
    copyBytes(bytes, this.#keysAt, this.#keys, 0, this.#used);
    copyBuffer(this.#lengths, bytes, this.#lengthsAt, 0, encoded);
    numbers.set(this.#numbers.subarray(0, encoded));
    numbers.set(strings.numbers.subarray(0, strings.count), encoded);
    strings.encodeTo(this.#keysAt + this.#used, this.#lengthsAt + encoded);
    this.count = this.#used = 0;
    this.#queuesAll = false;
  }
}
