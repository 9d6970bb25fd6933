/**
 * A dictionary of recently decoded strings. Field values often repeat, as in log files, and a known string need
 * not be created again. A column with few hits bypasses the dictionary, and tries it again some batches later.
 *
 * A kernel numbers the texts, so JavaScript touches only the new ones. Its part of the dictionary consists of:
 *
 *     head      the next number, and the address for the next text's bytes
 *     slots     a hash table of 16-bit numbers, in which 0 marks a free slot
 *     entries   the address and length of each number's text
 *     texts     their bytes
 */

import { isSwitchedOff, notePath } from "@fanfold/job";
import { textAt } from "../codec/native-text.js";
import type { Kernel } from "../kernel/kernel.js";

const entriesOffset: number = 64 + 2 * 2 ** 16;
/** The dictionary starts again when it has this many strings, or strings of this total size. */
const stringsMax: number = 2 ** 15;
const bytesMax: number = 2 * 1024 * 1024;
/** The kernel does not store longer texts. */
const textBytesMax = 240;
const paddingBytes = 32;
/** The minimum hit rate at which the dictionary is used. A lookup costs a tenth of creating a string. */
const recalledShareMin = 0.2;
/** How many batches of a column bypass the dictionary after one with too few hits. */
const pause = 15;

export class RecalledTexts {
  readonly #kernel: Kernel;
  readonly #dictionaryAt: number;
  readonly #foundAt: number;
  readonly #addedAt: number;
  #strings: (string | undefined)[] = [];
  #bytes = 0;
  /** For each column, how many more batches bypass the dictionary. */
  readonly #pauses: number[] = [];

  /** Creates a dictionary for columns of at most `recordsMax` texts. */
  constructor(kernel: Kernel, recordsMax: number) {
    this.#kernel = kernel;
    this.#foundAt = kernel.allocate(recordsMax * 4);
    this.#addedAt = kernel.allocate(recordsMax * 4);
    const textsBytes = bytesMax + recordsMax * textBytesMax + paddingBytes;
    this.#dictionaryAt = kernel.allocate(entriesOffset + 8 * stringsMax + textsBytes);
    this.#clear();
  }

  /**
   * Decodes the column at the address `columnAt`, whose cells each hold the address and length of a string.
   * `index` identifies the column for tracking its hit rate.
   */
  column(index: number, columnAt: number, count: number): (string | undefined)[] {
    const kernel = this.#kernel;
    const places = kernel.words(columnAt, 2 * count);
    const pauses = this.#pauses[index] ?? 0;
    if (pauses > 0 || isSwitchedOff("recalled-texts")) {
      this.#pauses[index] = pauses - 1;
      return this.#made(places, count);
    }
    notePath("recalled-texts");
    if (this.#strings.length + count > stringsMax || this.#bytes > bytesMax) this.#clear();
    const recalled = kernel.calls.recallTexts(
      columnAt,
      count,
      this.#foundAt,
      this.#addedAt,
      this.#dictionaryAt,
    );
    if (recalled < recalledShareMin * count) this.#pauses[index] = pause;
    this.#addNew(places);
    const [strings, found] = [this.#strings, kernel.words(this.#foundAt, count)];
    const texts = new Array<string | undefined>(count);
    for (let i = 0; i < count; i++) texts[i] = strings[found[i]!];
    return texts;
  }

  #clear(): void {
    const [kernel, at] = [this.#kernel, this.#dictionaryAt];
    // This includes entry 0, whose address the kernel follows for a free slot.
    kernel.bytes.fill(0, at, at + entriesOffset + 8);
    kernel.words(at, 2).set([1, at + entriesOffset + 8 * stringsMax]);
    this.#strings = [undefined];
    this.#bytes = 0;
  }

  #addNew(places: Uint32Array): void {
    const [kernel, strings] = [this.#kernel, this.#strings];
    const rows = kernel.words(this.#addedAt, kernel.words(this.#dictionaryAt, 1)[0]! - strings.length);
    for (let i = 0; i < rows.length; i++) {
      const start = places[2 * rows[i]!]!;
      const length = places[2 * rows[i]! + 1]!;
      strings.push(textAt(kernel.bytes, start, start + length));
      this.#bytes += length;
    }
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
}
