/** Reads the records of one partition in batches, one segment after the other, without merging them. */
import { blockBytes } from "../limits.js";
import type { SegmentSlice } from "./block-reader.js";
import { RecordView } from "./record-view.js";
import { SegmentReader } from "./segment-reader.js";

export class RecordBatches {
  /** Holds the records of the current batch, until the next one is read. */
  bytes: Buffer = Buffer.alloc(0);
  count = 0;
  /** Four words per record: the start and end of its key, and of its value. */
  readonly bounds: Int32Array;
  readonly #view = new RecordView();
  /** The slices that have not been opened, last one first. */
  readonly #slices: SegmentSlice[];
  readonly #partition: number;
  #reader: SegmentReader | undefined;
  #bytesBefore = 0;

  constructor(slices: readonly SegmentSlice[], partition: number, recordsMax: number) {
    this.#slices = inOrder(slices).reverse();
    this.#partition = partition;
    this.bounds = new Int32Array(4 * recordsMax);
  }

  get bytesRead(): number {
    return this.#bytesBefore + (this.#reader?.bytesRead ?? 0);
  }

  /** Reads the next batch. Returns false at the end. @throws `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE` */
  next(): boolean {
    this.count = 0;
    while (this.#reader?.next() !== true) {
      this.close();
      const slice = this.#slices.pop();
      if (slice === undefined) return false;
      const options = { partition: this.#partition, windowBytes: 4 * blockBytes, keepsFileOpen: true };
      this.#reader = new SegmentReader(slice, options);
    }
    const [reader, { view }, { bounds }] = [this.#reader, this.#reader, this];
    let at = 0;
    do {
      bounds[at] = view.keyStart;
      bounds[at + 1] = view.keyEnd;
      bounds[at + 2] = view.valueStart;
      bounds[at + 3] = view.valueEnd;
      at += 4;
    } while (at < bounds.length && reader.staysValid && reader.next());
    this.bytes = this.#view.bytes = view.bytes;
    this.count = at / 4;
    return true;
  }

  /** Returns a record of the batch. The result is valid until the next call. */
  record(index: number): RecordView {
    const view = this.#view;
    const { bounds } = this;
    view.keyStart = bounds[4 * index]!;
    view.keyEnd = bounds[4 * index + 1]!;
    view.valueStart = bounds[4 * index + 2]!;
    view.valueEnd = bounds[4 * index + 3]!;
    return view;
  }

  /** Closes the current file. Safe to call twice. */
  close(): void {
    this.#bytesBefore = this.bytesRead;
    this.#reader?.close();
    this.#reader = undefined;
  }
}

/** Returns the slices that are not empty, in the order of their map tasks. */
export function inOrder(slices: readonly SegmentSlice[]): SegmentSlice[] {
  return slices.filter(({ start, end }) => end > start).sort((a, b) => a.order - b.order);
}
