/** Decides how much a writer may buffer before it has to spill. */
import type { MemoryBudget, Reservation } from "@fanfold/records";

/** The part of the budget that the writers get together even if nothing is free. The fixed buffers are seldom all full. */
const shareLeast = 1 / 4;

const openWriters = new WeakMap<MemoryBudget, Set<WriterMemory>>();

export class WriterMemory {
  readonly #memory: MemoryBudget;
  readonly #reservation: Reservation;
  readonly #writers: Set<WriterMemory>;

  constructor(memory: MemoryBudget) {
    this.#memory = memory;
    this.#reservation = memory.open();
    this.#writers = openWriters.getOrInsert(memory, new Set()).add(this);
  }

  /**
   * Reserves at least this size. If it returns false, the caller must spill, and may then fill its buffers again. An
   * attempt's only writer is never refused, because it would have to read all that it spilled into memory again.
   */
  keeps(bytes: number): boolean {
    const [reservation, writers] = [this.#reservation, this.#writers.size];
    if (bytes <= reservation.bytes || reservation.tryResize(bytes)) return true;
    const isGranted = writers === 1 || bytes <= (this.#memory.bytes * shareLeast) / writers;
    if (isGranted) reservation.resize(bytes);
    return isGranted;
  }

  close(): void {
    this.#reservation.resize(0);
    this.#writers.delete(this);
  }
}
