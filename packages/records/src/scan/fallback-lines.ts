/**
 * Decides how many lines the JavaScript parser (the *fallback*) reads after a kernel has stopped at a line
 * that it cannot read.
 *
 * Switching costs about as much as reading a few lines. While the kernel makes little progress between stops,
 * the fallback gets twice as many lines each time. So it reads nearly all of a file that does not suit the
 * kernel.
 */
const linesMax = 512;
/** Switching to the kernel is worthwhile if it reads at least this many records before it stops again. */
const recordsMin = 8;

export class FallbackLines {
  #count = 1;

  /**
   * Returns how many lines JavaScript should parse next, given how many records the kernel read before it
   * stopped.
   */
  next(records: number): number {
    this.#count = records < recordsMin ? Math.min(this.#count * 2, linesMax) : 1;
    return this.#count;
  }
}
