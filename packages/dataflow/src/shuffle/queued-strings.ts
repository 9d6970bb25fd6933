/**
 * Queues pairs of a string and a number, and lets a kernel encode all the strings as keys at once.
 *
 * Intuition: V8 represents a string that a function has computed as a tree of its parts, or as a slice of
 * another string. Reading its characters one by one is slow, and so is a native call per string. Appending it
 * to another string costs almost nothing, and one native call then copies them all.
 *
 * Until it is copied, a slice keeps its whole original string alive, and nothing shows how large that is. But
 * large strings take time to make, so strings are joined only while they arrive in quick succession.
 */

import type { Kernel } from "@fanfold/records";
import { copyBytes, ucs2Write } from "@fanfold/records";

/** The most code units of a queued string. Each takes up to three bytes, and a key's length must fit in one. */
export const queuedUnitsMax = 84;
/** The most strings that are joined, and the time within which they must arrive. */
const joinedMax = 32;
const joinedMsMax = 0.1;
const paddingBytes = 32;

export class QueuedStrings {
  count = 0;
  readonly numbers: Float64Array;
  readonly #lengths: Uint8Array;
  readonly #kernel: Kernel;
  readonly #unitsAt: number;
  readonly #units: Buffer;
  #copiedBytes = 0;
  #joined = "";
  /** How many strings are joined at present, and how many more may come before the next copy. */
  #limit = 1;
  #left = 1;
  #copiedMs = 0;

  constructor(kernel: Kernel, countMax: number) {
    this.numbers = new Float64Array(countMax);
    this.#lengths = new Uint8Array(countMax);
    this.#kernel = kernel;
    this.#units = Buffer.allocUnsafeSlow(2 * queuedUnitsMax * countMax);
    this.#unitsAt = kernel.allocate(this.#units.length + paddingBytes);
  }

  add(key: string, value: number): void {
    this.#joined += key;
    this.#lengths[this.count] = key.length;
    this.numbers[this.count++] = value;
    if (--this.#left === 0) this.#endRun();
  }

  #endRun(): void {
    this.#copy();
    const nowMs = performance.now();
    this.#limit = nowMs - this.#copiedMs > joinedMsMax ? 1 : Math.min(2 * this.#limit, joinedMax);
    this.#left = this.#limit;
    this.#copiedMs = nowMs;
  }

  #copy(): void {
    if (this.#joined !== "") this.#copiedBytes += ucs2Write(this.#units, this.#joined, this.#copiedBytes);
    this.#joined = "";
  }

  /** Writes the keys and their one-byte lengths to these addresses, and empties the queue. */
  encodeTo(keysAt: number, lengthsAt: number): void {
    this.#copy();
    copyBytes(this.#kernel.bytes, this.#unitsAt, this.#units, 0, this.#copiedBytes);
    this.#kernel.bytes.set(this.#lengths.subarray(0, this.count), lengthsAt);
    this.#kernel.calls.encodeStrings(this.#unitsAt, lengthsAt, this.count, keysAt);
    this.count = this.#copiedBytes = 0;
  }
}
