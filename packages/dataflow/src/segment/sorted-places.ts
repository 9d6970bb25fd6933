/** Produces the addresses of the records that a kernel has sorted, in order. */
import type { Kernel } from "@fanfold/records";
import { type PlaceSource, placesMax, placeWords } from "./places-stream.js";

/** The size of the radix sort's histograms: 256 counters for each of five bytes. */
export const sortHistogramBytes: number = 5 * 256 * 4;

export class SortedPlaces implements PlaceSource {
  readonly kernel: Kernel;
  readonly placesAt: number;
  #at = 0;
  #end = 0;

  constructor(kernel: Kernel) {
    this.kernel = kernel;
    this.placesAt = kernel.allocate(placesMax * placeWords * 4);
  }

  /** Restricts the stream to the positions `[from, to)`. */
  use(from: number, to: number): void {
    this.#at = from;
    this.#end = to;
  }

  nextPlaces(): number {
    const count = Math.min(placesMax, this.#end - this.#at);
    if (count > 0) this.kernel.calls.placesOf(this.#at, count, this.placesAt);
    this.#at += count;
    return count;
  }
}
