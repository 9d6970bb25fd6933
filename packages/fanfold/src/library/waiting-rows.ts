/** The rows between a run and its `for await`. The run is ahead of the loop, because taking turns for each row is slow. */
import { RowQueue } from "@fanfold/dataflow";
import type { PlannedChains } from "./chain-plan.js";

/** How many rows may wait before the run pauses. It notices that within a thousand more, or at once if their calls were paid for. */
const waitingMax = { usual: 256, paid: 4 } as const;

export class WaitingRows {
  readonly queue: RowQueue<unknown> = new RowQueue();
  readonly #filled = new Wakeup();
  readonly #emptied = new Wakeup();
  #most: number = waitingMax.usual;
  /** The rows that the loop has not finished with. */
  #unfinished = 0;
  /** A cursor may fill one object again for each row. The run waits for the loop until two rows have shown that it does not. */
  #cursor: { last?: unknown } | undefined;
  #isOver = false;

  /** @param dir set if the rows are copies, which may wait on disk there */
  prepare({ code, inputs }: PlannedChains, dir: string | undefined): void {
    if (dir !== undefined) this.queue.spillTo(dir);
    if (code.pipeline!.steps.some(({ type, isPipelined }) => type === "mapAsync" && isPipelined))
      this.#most = waitingMax.paid;
    else if (inputs.some((input) => input.type === "rows" && !Array.isArray(input.rows))) this.#cursor = {};
  }

  readonly take = (row: unknown): void => {
    const cursor = this.#cursor;
    if (cursor !== undefined)
      this.#cursor = typeof row === "object" && (cursor.last ?? row) === row ? { last: row } : undefined;
    this.queue.push(row);
    if (++this.#unfinished === 1) this.#filled.ring();
  };

  readonly backlog = (): Promise<void> | undefined =>
    this.#isOver || this.#unfinished < (this.#cursor ? 1 : this.#most) ? undefined : this.#emptied.next();

  /** Resolves when there is a row, or the run is over. */
  filled(): Promise<void> {
    return this.#filled.next();
  }

  finishRow(): void {
    if (--this.#unfinished <= this.#most / 2) this.#emptied.ring();
  }

  readonly end = (): void => {
    this.#isOver = true;
    this.#emptied.ring();
    this.#filled.ring();
  };
}

class Wakeup {
  #next: Promise<void> | undefined;
  #resolve: (() => void) | undefined;

  /** Resolves at the next `ring`. */
  next(): Promise<void> {
    this.#next ??= new Promise((resolve) => {
      this.#resolve = resolve;
    });
    return this.#next;
  }

  ring(): void {
    if (this.#next !== undefined) this.#resolve!();
    this.#next = undefined;
  }
}
