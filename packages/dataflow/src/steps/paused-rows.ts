/** Passes on the rows of one `flatMap` call only as fast as they are taken, so a generator may be long or endless. */
import type { Demand, Flow, FlowNode } from "../calls/flow.js";

/** Bounds the time between two looks at the event loop. */
const rowsPerTurn = 1024;

export class PausedRows implements FlowNode {
  readonly id: number;
  readonly dueMs: number = Number.POSITIVE_INFINITY;
  readonly hasLimit: boolean;
  readonly #demand: Demand;
  readonly #flow: Flow;
  readonly #pushAll: (rows: Iterable<unknown>) => void;
  #call: { readonly row: unknown; readonly rest: Iterator<unknown> } | undefined;

  constructor(
    pushAll: (rows: Iterable<unknown>) => void,
    { id, demand, flow }: { readonly id: number; readonly demand: Demand; readonly flow: Flow },
  ) {
    this.id = id;
    this.hasLimit = demand.hasLimit;
    this.#demand = demand;
    this.#flow = flow;
    this.#pushAll = pushAll;
  }

  /** Begins with the rows that the function has returned for `row`. */
  begin(row: unknown, rows: Iterable<unknown>): void {
    this.#call = { row, rest: rows[Symbol.iterator]() };
    this.#pass(true);
    if (this.#call !== undefined) this.#flow.wake();
  }

  /** A step that cannot pause, such as a join, may bring the next row early. Calls must not overlap. */
  finish(): void {
    if (this.#call !== undefined) this.#pass(false);
  }

  get isIdle(): boolean {
    return this.#call === undefined;
  }

  isWanted(): boolean {
    return this.#demand.isWanted();
  }

  isBlocked(): boolean {
    return this.#call !== undefined || this.#demand.isBlocked();
  }

  turn(): boolean {
    if (this.#call === undefined || (this.isWanted() && this.#demand.isBlocked())) return false;
    this.#flow.deliver(() => this.#pass(true), this.#call.row);
    return true;
  }

  stop(): void {
    const rest = this.#call?.rest;
    this.#call = undefined;
    try {
      rest?.return?.();
    } catch {
      // The run has its rows, or an earlier error.
    }
  }

  close(): undefined {
    this.stop();
  }

  #pass(mayPause: boolean): void {
    try {
      this.#pushAll(this.#some(mayPause));
    } catch (thrown) {
      this.stop();
      throw thrown;
    }
  }

  *#some(mayPause: boolean): Generator<unknown> {
    for (let count = 0; this.isWanted(); count += 1) {
      if (mayPause && (count === rowsPerTurn || this.#demand.isBlocked())) return;
      const next = this.#call!.rest.next();
      if (next.done) this.#call = undefined;
      if (next.done) return;
      yield next.value;
    }
    this.stop();
  }
}
