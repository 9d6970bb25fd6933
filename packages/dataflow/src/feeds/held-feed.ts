/** Passes the program the rows of a shuffle that stayed in memory as objects. */
import type { ReduceChain } from "../program/program.js";
import type { SortedRows } from "../shuffle/held-rows.js";
import type { Attempt, Feed } from "../task/attempt.js";
import type { ReduceAttemptOptions } from "../task/attempt-options.js";

/** Rows are looked up this many at a time, so that the processor waits for their memory at once. */
const fetchedRows = 256;

export class HeldFeed implements Feed {
  readonly #attempt: Attempt;
  readonly #chain: ReduceChain;
  readonly #sorted: SortedRows;
  #passed = 0;
  /** Stored so that the compiler does not remove the loads. */
  touched = 0;

  constructor(attempt: Attempt, { program, heldRows }: ReduceAttemptOptions) {
    this.#attempt = attempt;
    this.#chain = program.open(attempt);
    this.#sorted = heldRows!;
    attempt.memory.reserveBytes(Math.min(this.#sorted.bytes, attempt.memory.limitOf("heldRows")));
  }

  async run(): Promise<void> {
    const { pace } = this.#attempt;
    const { rows, order } = this.#sorted;
    const fetched: unknown[] = [];
    let rowsAtOnce = 1;
    while (this.#passed < order.length && this.#chain.isDone?.() !== true) {
      const count = Math.min(rowsAtOnce, fetchedRows, order.length - this.#passed);
      for (let i = 0; i < count; i++) {
        const index = order[this.#passed + i]!;
        fetched[i] = rows[index];
        // A later shuffle may need the memory.
        rows[index] = undefined;
      }
      for (let i = 0; i < count; i++) if (Array.isArray(fetched[i])) this.touched += 1;
      this.#push(fetched, count);
      rowsAtOnce = pace.rowsAfter(count);
      if (pace.isDue()) await pace.rest();
    }
  }

  end(): boolean {
    return this.#chain.end?.() ?? false;
  }

  progress(): ReturnType<Feed["progress"]> {
    const { bytes, order } = this.#sorted;
    const bytesIn = Math.round((bytes * this.#passed) / Math.max(1, order.length));
    return { recordsIn: this.#passed, bytesIn, bytesTotal: bytes };
  }

  metrics(): ReturnType<Feed["metrics"]> {
    const { recordsIn, bytesIn } = this.progress();
    return { recordsIn, bytesIn, pairsEmitted: 0, groups: 0, spills: 0, spilledBytes: 0 };
  }

  #push(rows: readonly unknown[], count: number): void {
    const [{ guard, blame }, push] = [this.#attempt, this.#chain.push!];
    let i = 0;
    try {
      for (; i < count; i++) {
        push(rows[i]);
        guard.check();
      }
    } catch (thrown) {
      const { keyAt, order } = this.#sorted;
      const place = keyAt === undefined ? { row: rows[i] } : { key: keyAt(order[this.#passed + i]!) };
      throw blame(thrown, { function: "reduce", ...place });
    }
    this.#passed += count;
  }
}
