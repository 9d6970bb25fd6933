/**
 * Finds the numbers at some ranks of a list in bounded memory. A list that outgrows its buffer goes to a file, and each pass over that file
 * finds 16 more bits of the wanted number (radix selection).
 */

import { appendFileSync, closeSync, mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readError, writeError } from "../segment/disk-error.js";
import { onDisk } from "../segment/work-area.js";

/** The number of doubles held in memory (2 MiB). Each aggregator of a key has a buffer of its own. */
const heldMax = 2 ** 18;
const digitValues = 2 ** 16;
const digitsPerNumber = 4;
const signBit = 0x8000;

export class SpillingNumbers {
  readonly #workDir: string;
  #held = new Float64Array(heldMax / 32);
  #count = 0;
  #dir: string | undefined;

  constructor(workDir: string) {
    this.#workDir = workDir;
  }

  /** Adds a number, which must not be `NaN`. */
  add(value: number): void {
    if (this.#count === heldMax) this.#spill();
    else if (this.#count === this.#held.length) {
      const grown = new Float64Array(2 * this.#count);
      grown.set(this.#held);
      this.#held = grown;
    }
    this.#held[this.#count++] = value;
  }

  /** Returns the numbers at these ranks. It removes the file, so it may be called only once. */
  atRanks(ranks: readonly number[]): readonly number[] {
    const dir = this.#dir;
    if (dir === undefined) {
      const sorted = this.#held.subarray(0, this.#count).sort();
      return ranks.map((rank) => sorted[rank]!);
    }
    this.#spill();
    try {
      return ranks.map((rank) => this.#select(join(dir, "numbers"), rank));
    } catch (thrown) {
      throw readError(thrown, dir);
    } finally {
      rmSync(dir, { recursive: true, force: true });
    }
  }

  #spill(): void {
    try {
      this.#dir ??= mkdtempSync(join(onDisk(this.#workDir), "median-"));
      appendFileSync(join(this.#dir, "numbers"), new Uint8Array(this.#held.buffer, 0, 8 * this.#count));
    } catch (thrown) {
      throw writeError(thrown, this.#workDir);
    }
    this.#count = 0;
  }

  #select(path: string, rank: number): number {
    // The 16-bit digits of the wanted number, lowest first, because every platform that Node runs on today is
    // little-endian.
    const found = new Uint16Array(digitsPerNumber);
    let left = rank;
    for (let place = digitsPerNumber - 1; place >= 0; place--) {
      const counts = this.#countDigits(path, found, place);
      for (let nth = 0; ; nth++) {
        // Negative numbers sort first, and among them larger digits mean a smaller number.
        const isNegative = place === digitsPerNumber - 1 ? nth < signBit : found.at(-1)! >= signBit;
        const digit = isNegative
          ? digitValues - 1 - nth
          : place === digitsPerNumber - 1
            ? nth - signBit
            : nth;
        found[place] = digit;
        if (left < counts[digit]!) break;
        left -= counts[digit]!;
      }
    }
    return new Float64Array(found.buffer)[0]!;
  }

  /** Counts the digits at one place, among the numbers whose higher digits are those of `found`. */
  #countDigits(path: string, found: Uint16Array, place: number): Float64Array {
    const counts = new Float64Array(digitValues);
    const digits = new Uint16Array(this.#held.buffer);
    const file = openSync(path, "r");
    try {
      for (let bytes = readSync(file, digits); bytes > 0; bytes = readSync(file, digits)) {
        for (let at = 0; 2 * at < bytes; at += digitsPerNumber) {
          let higher = digitsPerNumber - 1;
          while (higher > place && digits[at + higher] === found[higher]) higher--;
          if (higher === place) counts[digits[at + place]!]! += 1;
        }
      }
    } finally {
      closeSync(file);
    }
    return counts;
  }
}
