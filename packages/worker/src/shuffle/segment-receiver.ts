/** Writes the segment parts that one worker sends into one file, in the order of the request. */
import { writeSync } from "node:fs";
import type { SegmentSlice } from "@fanfold/dataflow";
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import type { ShuffleReply } from "@fanfold/protocol";
import type { MapOutputEntry } from "@fanfold/scheduler";
import { smallPartBytesMax } from "../disk/segment-cache.js";

export interface Unfetched {
  readonly entry: MapOutputEntry;
  readonly error: ErrorReport;
}

export interface ReceptionTarget {
  readonly path: string;
  readonly file: number;
  readonly slices: SegmentSlice[];
  readonly failures: Unfetched[];
  /** The remaining budget for also keeping small parts in memory, shared by all links of a fetch. */
  readonly memory: { freeBytes: number };
}

export class SegmentReceiver {
  readonly #entries: readonly MapOutputEntry[];
  readonly #target: ReceptionTarget;
  readonly #resolve: (error: ErrorReport | undefined) => void;
  #next = 0;
  /** The sizes of the announced parts, and how many of them have been received completely. */
  #sizes: readonly number[] = [];
  #whole = 0;
  /** Where the next part starts in the file, and how many bytes the file has. */
  #start = 0;
  #written = 0;

  constructor(
    entries: readonly MapOutputEntry[],
    target: ReceptionTarget,
    resolve: (error: ErrorReport | undefined) => void,
  ) {
    this.#entries = entries;
    this.#target = target;
    this.#resolve = resolve;
  }

  take(reply: ShuffleReply): void {
    if (reply.type !== "chunk" && this.#whole < this.#sizes.length)
      throw new FanfoldError("SEGMENT_CORRUPT", "A segment was shorter than announced.");
    switch (reply.type) {
      case "segments":
        [this.#sizes, this.#whole] = [reply.sizes, 0];
        this.#complete(undefined);
        return;
      case "chunk":
        this.#write(reply.data);
        return;
      case "missing": {
        const entry = this.#entries[this.#next];
        if (entry !== undefined) this.#target.failures.push({ entry, error: reply.error });
        this.#next += 1;
        return;
      }
      case "done": {
        const missing = this.#entries.length - this.#next;
        const message = `The holder ended ${missing} segment(s) early.`;
        this.#resolve(missing === 0 ? undefined : { code: "SEGMENT_UNAVAILABLE", message });
        return;
      }
      case "holderHello":
      case "snapshotSignal":
        return;
      case "written":
      case "stored":
      case "refused":
        throw new FanfoldError("MESSAGE_INVALID", "A fetch was answered as a store.");
    }
  }

  #write(data: Uint8Array): void {
    const { file, memory } = this.#target;
    for (let written = 0; written < data.length;) written += writeSync(file, data, written);
    const isKept = data.length <= Math.min(memory.freeBytes, this.#sizes.length * smallPartBytesMax);
    if (isKept) memory.freeBytes -= data.length;
    const cached = isKept ? { start: this.#written, bytes: Buffer.from(data) } : undefined;
    this.#written += data.length;
    this.#complete(cached);
    if (this.#whole === this.#sizes.length && this.#written > this.#start)
      throw new FanfoldError("SEGMENT_CORRUPT", "A segment was longer than announced.");
  }

  /**
   * Adds a slice for each part that has now been received completely. `cached` is the latest chunk, if it
   * stays in memory.
   */
  #complete(cached: SegmentSlice["cached"]): void {
    const { path, slices } = this.#target;
    for (; this.#whole < this.#sizes.length; this.#whole += 1) {
      const [start, entry] = [this.#start, this.#entries[this.#next]];
      const end = start + this.#sizes[this.#whole]!;
      if (end > this.#written) return;
      this.#start = end;
      this.#next += 1;
      if (entry === undefined) continue;
      const order = entry.task;
      const isCached = cached !== undefined && start >= cached.start;
      slices.push(isCached ? { path, start, end, order, cached } : { path, start, end, order });
    }
  }
}
