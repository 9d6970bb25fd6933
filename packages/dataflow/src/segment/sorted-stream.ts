/** Streams the result of `sortRecords`. */
import type { RecordStream } from "./record-view.js";
import { RecordView } from "./record-view.js";
import { indexMask, rowWords, type Sortable, type SortedOrder } from "./sort-records.js";

/**
 * The number of records to prefetch at once. It exceeds the number of cache misses that a CPU core can wait
 * for at the same time.
 */
const fetchRecords = 32;
const cacheLineBytes = 64;

export class SortedStream implements RecordStream {
  readonly view: RecordView = new RecordView();
  readonly #input: Sortable;
  readonly #words: Uint32Array;
  #at: number;
  /** The first position that has not been fetched. */
  #fetchAt: number;
  #fetched = 0;
  readonly #end: number;

  constructor(input: Sortable, order: SortedOrder, partition: number) {
    this.#input = input;
    this.#words = order.words;
    this.#at = order.starts[partition]!;
    this.#fetchAt = this.#at;
    this.#end = order.starts[partition + 1]!;
    this.view.bytes = input.bytes;
  }

  next(): boolean {
    if (this.#at === this.#end) return false;
    if (this.#at === this.#fetchAt) this.#fetch();
    const index = this.#words[2 * this.#at]! & indexMask;
    this.#at += 1;
    const view = this.view;
    const rows = this.#input.rows;
    const start = rows[rowWords * index]!;
    const valueStart = start + rows[rowWords * index + 1]!;
    view.keyStart = start;
    view.keyEnd = valueStart;
    view.valueStart = valueStart;
    view.valueEnd = valueStart + rows[rowWords * index + 2]!;
    return true;
  }

  /**
   * Prefetches the next records. In key order each costs a cache miss or two, and this lets the CPU wait for
   * many misses at once.
   */
  #fetch(): void {
    const { bytes, rows } = this.#input;
    const end = Math.min(this.#at + fetchRecords, this.#end);
    let touched = 0;
    for (let i = this.#at; i < end; i++) {
      const start = rows[rowWords * (this.#words[2 * i]! & indexMask)]!;
      touched += bytes[start]! + (bytes[start + cacheLineBytes] ?? 0);
    }
    this.#fetched = (this.#fetched + touched) | 0;
    this.#fetchAt = end;
  }
}
