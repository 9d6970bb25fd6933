/**
 * Strings of texts that were met lately: where fields repeat, as most of a log do, one that comes again is the same string, and
 * is not made again. A column whose texts hardly repeat is left alone, but for a look now and then.
 */

import { textAt } from "../codec/native-text.js";
import type { Kernel } from "./kernel.js";

/** Few enough for a processor's cache to hold the usual ones; as the kernel lays them out. */
const slotCount = 16_384;
const slotBytes = 64;
const restBytes = 192;
/** Of a text's slot: that it is new there. One without a slot has all bits. */
const isNew = 0x8000;
const noSlot = 0xffff;
/** A look costs a tenth of making a string. */
const recalledShareMin = 0.2;
/** Times that a column is left alone when too few were recalled. */
const pause = 15;

export class RecalledTexts {
  readonly #kernel: Kernel;
  readonly #slotsAt: number;
  readonly #restsAt: number;
  readonly #foundAt: number;
  readonly #strings: string[] = new Array<string>(slotCount).fill("");
  /** By column, how many times more it is left alone. */
  readonly #pauses: number[] = [];

  /** For columns of at most `recordsMax` texts. */
  constructor(kernel: Kernel, recordsMax: number) {
    this.#kernel = kernel;
    this.#foundAt = kernel.allocate(recordsMax * 2);
    this.#slotsAt = kernel.allocate(slotCount * slotBytes);
    this.#restsAt = kernel.allocate(slotCount * restBytes);
    kernel.bytes.fill(0, this.#slotsAt, this.#slotsAt + slotCount * slotBytes);
  }

  /** The texts of a column of places at `columnAt`; undefined is a missing one. */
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
    // A loop: `Array.from` takes several times as long.
    const texts = new Array<string | undefined>(count);
    for (let i = 0; i < count; i++) {
      const start = places[2 * i]!;
      texts[i] = start === 0 ? undefined : textAt(bytes, start, start + places[2 * i + 1]!);
    }
    return texts;
  }

  /** In the order in which the kernel went, so that each slot has the string of its text at that time. */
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
