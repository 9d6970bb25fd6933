/**
 * Writes merged records without decoding them, and without a call per record. A kernel copies them into large
 * chunks for the writer. Records that it cannot write from their bytes take the JavaScript path.
 */

import type { GatheredLayout } from "@fanfold/records";
import { looseBytes } from "../segment/block-gatherer.js";
import type { PlacesStream } from "../segment/places-stream.js";
import { placeWords } from "../segment/places-stream.js";
import type { AttemptOutputs } from "../task/attempt-outputs.js";

/**
 * The size of a chunk. It is large enough to need few calls, and small enough to stay in the CPU cache until
 * it is hashed and written.
 */
const outputBytes = 256 * 1024;

export class GatheredOutput {
  /** The number of pairs that the kernel has written. `records` also counts those that JavaScript wrote. */
  pairs = 0;
  records = 0;
  readonly #stream: PlacesStream;
  readonly #outputs: AttemptOutputs;
  readonly #layout: GatheredLayout;
  readonly #at: number;
  readonly #bytes: number;
  #used = 0;
  #buffered = 0;

  constructor(stream: PlacesStream, outputs: AttemptOutputs, layout: GatheredLayout) {
    this.#stream = stream;
    this.#outputs = outputs;
    this.#layout = layout;
    this.#bytes = Math.max(outputBytes, layout.kind === "fixedRecords" ? layout.bytes : 0);
    this.#at = stream.kernel.allocate(this.#bytes + looseBytes);
  }

  /**
   * Writes the next batch of records, and returns their number; 0 at the end. For a record that the kernel
   * cannot write, it points the stream's view at the record and calls `passOne`.
   *
   * @throws errors of the writer and of `passOne`
   */
  passBatch(passOne: () => void): number {
    const count = this.#stream.nextBatch();
    for (let done = 0; done < count;) {
      const taken = this.#gather(done, count - done);
      done += taken;
      if (done === count) break;
      // The kernel stopped because the buffer is full, or because it cannot write this record. If it wrote
      // nothing although the buffer was empty, the record is the cause.
      const wasEmpty = this.#used === 0;
      this.flush();
      if (taken > 0 || !wasEmpty) continue;
      this.#stream.show(done);
      passOne();
      done += 1;
      this.records += 1;
    }
    return count;
  }

  /** Writes the buffered records. */
  flush(): void {
    if (this.#buffered === 0) return;
    const { bytes } = this.#stream.kernel;
    const [end, records] = [this.#at + this.#used, this.#buffered];
    this.#used = 0;
    this.#buffered = 0;
    this.#outputs.writeGathered(bytes, this.#at, end, records);
    this.pairs += records;
  }

  #gather(first: number, count: number): number {
    const { calls } = this.#stream.kernel;
    const places = this.#stream.placesAt + first * placeWords * 4;
    const [at, end] = [this.#at + this.#used, this.#at + this.#bytes];
    const taken =
      this.#layout.kind === "fixedRecords"
        ? calls.gatherFixed(places, count, at, end, this.#layout.bytes)
        : calls.gatherLines(places, count, at, end);
    this.#used = (calls.gatheredEnd() >>> 0) - this.#at;
    this.#buffered += taken;
    this.records += taken;
    return taken;
  }
}
