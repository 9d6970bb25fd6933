/**
 * Streams sorted records from a kernel's memory: in batches for other kernel functions, or one by one for
 * JavaScript.
 *
 * A batch is an array of *places*. A place locates one record with four 32-bit words: the key's address and
 * length, and the value's address and length. The highest bit of the key's length is set if the key equals
 * the previous one.
 */
import type { Kernel } from "@fanfold/records";
import { type RecordStream, RecordView } from "./record-view.js";

export const placeWords = 4;
/**
 * The number of record positions in a batch: few enough to stay in the CPU cache together with their records.
 */
export const placesMax = 1024;
/** The bits of a place's second word that hold the key's length. */
export const lengthMask = 0x7fffffff;

/** Produces the positions (*places*) of records in a kernel's memory, in sorted order. */
export interface PlaceSource {
  readonly kernel: Kernel;
  readonly placesAt: number;
  /**
   * Writes the positions of the next records, at most `placesMax`, to the address `placesAt`. Returns how
   * many it wrote; 0 at the end. The previous batch becomes invalid.
   */
  nextPlaces(): number;
}

export class PlacesStream implements RecordStream {
  readonly view: RecordView = new RecordView();
  readonly #source: PlaceSource;
  #words: Uint32Array;
  #count = 0;
  #next = 0;

  constructor(source: PlaceSource) {
    this.#source = source;
    this.#words = source.kernel.words(source.placesAt, placesMax * placeWords);
    source.kernel.onMoved(() => this.#look());
    this.#look();
  }

  get kernel(): Kernel {
    return this.#source.kernel;
  }

  get placesAt(): number {
    return this.#source.placesAt;
  }

  /** Skips to the next batch, and returns its number of records; 0 at the end. */
  nextBatch(): number {
    this.#count = this.#source.nextPlaces();
    this.#next = this.#count;
    return this.#count;
  }

  next(): boolean {
    if (this.#next === this.#count) {
      this.#count = this.#source.nextPlaces();
      this.#next = 0;
      if (this.#count === 0) return false;
    }
    this.show(this.#next);
    this.#next += 1;
    return true;
  }

  /** Points `view` at the record `index` of the current batch. */
  show(index: number): void {
    const view = this.view;
    const words = this.#words;
    const at = index * placeWords;
    const key = words[at]!;
    const value = words[at + 2]!;
    view.repeats = index + 1 < this.#count && words[at + placeWords + 1]! > lengthMask ? 1 : 0;
    view.keyStart = key;
    view.keyEnd = key + (words[at + 1]! & lengthMask);
    view.valueStart = value;
    view.valueEnd = value + words[at + 3]!;
  }

  #look(): void {
    const { kernel, placesAt } = this.#source;
    this.#words = kernel.words(placesAt, placesMax * placeWords);
    this.view.bytes = kernel.bytes;
  }
}
