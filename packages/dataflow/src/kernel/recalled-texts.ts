/**
 * A cache of recently decoded strings. Field values often repeat, as in log files, and a cached string need
 * not be created again. A column with few hits bypasses the cache, and tries it again some batches later.
 */

import { textAt } from "../codec/native-text.js";
import type { Kernel } from "./kernel.js";

/**
 * The number of cache slots. It is small enough for the frequent slots to stay in the CPU cache, and must
 * match the kernel's layout.
 */
const slotCount = 16_384;
const slotBytes = 64;
const restBytes = 192;
/**
 * The kernel reports a cache slot for each string. It adds the flag `isNew` on a miss, when the string must
 * be decoded and stored in that slot. It reports `noSlot` for a string that is missing or too long to cache.
 */
const isNew = 0x8000;
const noSlot = 0xffff;
/** The minimum hit rate at which the cache is used. A lookup costs a tenth of creating a string. */
const recalledShareMin = 0.2;
/** How many batches of a column bypass the cache after one with too few hits. */
const pause = 15;

export class RecalledTexts {
  readonly #kernel: Kernel;
  readonly #slotsAt: number;
  readonly #restsAt: number;
  readonly #foundAt: number;
  readonly #strings: string[] = new Array<string>(slotCount).fill("");
  /** For each column, how many more batches bypass the cache. */
  readonly #pauses: number[] = [];

  /** Creates a cache for columns of at most `recordsMax` texts. */
  constructor(kernel: Kernel, recordsMax: number) {
    this.#kernel = kernel;
    this.#foundAt = kernel.allocate(recordsMax * 2);
    this.#slotsAt = kernel.allocate(slotCount * slotBytes);
    this.#restsAt = kernel.allocate(slotCount * restBytes);
    kernel.bytes.fill(0, this.#slotsAt, this.#slotsAt + slotCount * slotBytes);
  }

  /**
   * Decodes the column at the address `columnAt`, whose cells each hold the address and length of a string.
   * `index` identifies the column for tracking its hit rate. `undefined` marks a missing value.
   */
  column(index: number, columnAt: number, count: number): (string | undefined)[] {
    const places = this.#kernel.words(columnAt, 2 * count);
    const pauses = this.#pauses[index] ?? 0;
    if (pauses > 0) {
      this.#pauses[index] = pauses - 1;
      return this.#made(places, count);
    }
    const { calls } = this.#kernel;
    const recalled = calls.recallTexts(
      columnAt,
      count,
      this.#foundAt,
      this.#slotsAt,
      this.#restsAt,
      slotCount,
    );
    if (recalled < recalledShareMin * count) this.#pauses[index] = pause;
    return this.#recalled(places, count);
  }

  #made(places: Uint32Array, count: number): (string | undefined)[] {
    const { bytes } = this.#kernel;
    // Use a loop, because `Array.from` takes several times as long.
    const texts = new Array<string | undefined>(count);
    for (let i = 0; i < count; i++) {
      const start = places[2 * i]!;
      texts[i] = start === 0 ? undefined : textAt(bytes, start, start + places[2 * i + 1]!);
    }
    return texts;
  }

  /**
   * Returns a column's strings, taking hits from the cache and storing misses in it. It must go through them
   * in the same order as the kernel did, because a slot may be reused within one batch.
   */
  #recalled(places: Uint32Array, count: number): (string | undefined)[] {
    const { bytes } = this.#kernel;
    const strings = this.#strings;
    const found = new Uint16Array(places.buffer, this.#foundAt, count);
    const texts = new Array<string | undefined>(count);
    for (let i = 0; i < count; i++) {
      const slot = found[i]!;
      if (slot < isNew) {
        texts[i] = strings[slot]!;
        continue;
      }
      const start = places[2 * i]!;
      if (start === 0) continue;
      const text = textAt(bytes, start, start + places[2 * i + 1]!);
      if (slot !== noSlot) strings[slot - isNew] = text;
      texts[i] = text;
    }
    return texts;
  }
}
