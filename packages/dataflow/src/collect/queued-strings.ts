/**
 * Queues pairs of a string and a number, and lets a kernel encode all the strings as keys at once.
 *
 * Intuition: V8 represents a string that a function has computed as a tree of its parts, or as a slice of
 * another string. Reading its characters one by one is slow, and so is a native call per string. Appending it
 * to another string costs almost nothing, and one native call then copies them all.
 */
import { ucs2Write } from "../codec/native-text.js";
import type { Kernel } from "../kernel/kernel.js";

/** The most code units of a queued string. Each takes up to three bytes, and a key's length must fit in one. */
export const queuedUnitsMax = 84;
const paddingBytes = 32;

export class QueuedStrings {
  count = 0;
  readonly numbers: Float64Array;
  readonly #lengths: Uint8Array;
  readonly #kernel: Kernel;
  readonly #unitsAt: number;
  #copiedBytes = 0;
  #joined = "";

  constructor(kernel: Kernel, countMax: number) {
    this.numbers = new Float64Array(countMax);
    this.#lengths = new Uint8Array(countMax);
    this.#kernel = kernel;
    this.#unitsAt = kernel.allocate(2 * queuedUnitsMax * countMax + paddingBytes);
  }

  add(key: string, value: number): void {
    this.#joined += key;
    this.#lengths[this.count] = key.length;
    this.numbers[this.count++] = value;
  }

  /** Copies the strings to the kernel's memory. Until then, a slice keeps its whole original string alive. */
  copy(): void {
    if (this.#joined === "") return;
    const start = this.#unitsAt + this.#copiedBytes;
    const target = this.#kernel.bytes.subarray(start, start + 2 * this.#joined.length);
    this.#copiedBytes += ucs2Write(target, this.#joined, 0);
    this.#joined = "";
  }

  /** Writes the keys and their one-byte lengths to these addresses, and empties the queue. */
  encodeTo(keysAt: number, lengthsAt: number): void {
    this.copy();
    this.#kernel.bytes.set(this.#lengths.subarray(0, this.count), lengthsAt);
    this.#kernel.calls.encodeStrings(this.#unitsAt, lengthsAt, this.count, keysAt);
    this.count = this.#copiedBytes = 0;
  }
}
