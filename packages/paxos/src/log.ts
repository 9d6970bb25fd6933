/**
 * Decides nothing: holds the slots of the log that are not truncated, accepted and decided ones alike. Gaps are
 * possible above the decided index only.
 */
import type { Slot } from "./messages.js";

/** A message is encoded in one go, again for each repetition. A large one would delay heartbeats, and cost its sender the lead. */
const runBytesMax: number = 256 * 1024;

export class Log {
  readonly #slots: Map<number, Slot>;
  #truncatedTo: number;

  /** Slots up to `truncatedTo` are dropped. */
  constructor(slots: Iterable<readonly [number, Slot]> = [], truncatedTo = 0) {
    this.#slots = new Map(slots);
    this.#truncatedTo = 0;
    this.truncate(truncatedTo);
  }

  /** The highest index whose slot may be gone. */
  get truncatedTo(): number {
    return this.#truncatedTo;
  }

  get size(): number {
    return this.#slots.size;
  }

  get(index: number): Slot | undefined {
    return this.#slots.get(index);
  }

  set(index: number, slot: Slot): void {
    if (index > this.#truncatedTo) this.#slots.set(index, slot);
  }

  /** The slots from `first` on without a gap, at most `limit`, none above `last`. Ends with the slot that reaches `runBytesMax`. */
  run(first: number, last: number, limit: number): Slot[] {
    const slots: Slot[] = [];
    let bytes = 0;
    for (let index = first; index <= last && slots.length < limit && bytes < runBytesMax; index++) {
      const slot = this.#slots.get(index);
      if (slot === undefined) break;
      slots.push(slot);
      const { entry } = slot;
      if (entry.type === "command" && entry.command instanceof Uint8Array) bytes += entry.command.length;
    }
    return slots;
  }

  /** Every slot above `index`, in order of index. */
  above(index: number): [number, Slot][] {
    return [...this.#slots].filter(([at]) => at > index).sort(([a], [b]) => a - b);
  }

  truncate(upTo: number): void {
    if (upTo <= this.#truncatedTo) return;
    if (upTo - this.#truncatedTo > this.#slots.size) {
      for (const index of this.#slots.keys()) if (index <= upTo) this.#slots.delete(index);
    } else {
      for (let index = this.#truncatedTo + 1; index <= upTo; index++) this.#slots.delete(index);
    }
    this.#truncatedTo = upTo;
  }
}
