/**
 * Holds the log's untruncated slots, both accepted and decided. Gaps can occur only above the decided index.
 */
import type { Entry, Slot } from "../protocol/messages.js";

/**
 * The size limit for the entries of one message. Encoding a larger one would delay heartbeats, and could cost
 * the sender its leadership.
 */
const runBytesMax: number = 256 * 1024;

/** Returns the size of a command or a state; 0 unless it consists of bytes. */
export function bytesOf(value: unknown): number {
  return value instanceof Uint8Array ? value.length : 0;
}

export function commandBytes(entry: Entry): number {
  return entry.type === "command" ? bytesOf(entry.command) : 0;
}

export class Log {
  readonly #slots: Map<number, Slot>;
  #truncatedTo: number;

  /** Slots up to `truncatedTo` are dropped. */
  constructor(slots: Iterable<readonly [number, Slot]>, truncatedTo = 0) {
    this.#slots = new Map(slots);
    this.#truncatedTo = 0;
    this.truncate(truncatedTo);
  }

  /** The highest index whose slot may be gone. */
  get truncatedTo(): number {
    return this.#truncatedTo;
  }

  get(index: number): Slot | undefined {
    return this.#slots.get(index);
  }

  set(index: number, slot: Slot): void {
    if (index > this.#truncatedTo) this.#slots.set(index, slot);
  }

  /**
   * Returns up to `limit` consecutive slots from `first` to at most `last`. Stops after the slot that reaches
   * `runBytesMax`.
   */
  run(first: number, last: number, limit: number): Slot[] {
    const slots: Slot[] = [];
    let bytes = 0;
    for (let index = first; index <= last && slots.length < limit && bytes < runBytesMax; index++) {
      const slot = this.#slots.get(index);
      if (slot === undefined) break;
      slots.push(slot);
      bytes += commandBytes(slot.entry);
    }
    return slots;
  }

  /** Every slot, in order of index. */
  sorted(): [number, Slot][] {
    return [...this.#slots].sort(([a], [b]) => a - b);
  }

  truncate(upTo: number): void {
    if (upTo <= this.#truncatedTo) return;
    for (const index of this.#slots.keys()) if (index <= upTo) this.#slots.delete(index);
    this.#truncatedTo = upTo;
  }
}
