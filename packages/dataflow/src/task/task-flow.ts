/**
 * Drives the operators of a task that hold rows back (see `calls/flow.ts`), and makes its feed wait for them.
 *
 * An error keeps its place among the rows, as in a loop. The steps up to the failed one stop, and the later ones finish the rows that they have.
 * If those rows fill a `limit`, the error came after the end, and does not count.
 */

import { setImmediate } from "node:timers/promises";
import { FanfoldError } from "@fanfold/job";
import { yieldIntervalMs } from "@fanfold/records";
import { Alarm } from "../calls/alarm.js";
import type { CallPorts } from "../calls/call-ports.js";
import type { Demand, Flow, FlowNode } from "../calls/flow.js";
import type { Guard } from "../guard.js";
import type { Pace } from "../pace.js";
import { shownForm, type UserPlace } from "../user-error.js";
import type { AttemptOptions } from "./attempt-options.js";
import { skippedRowOf } from "./shortened-row.js";
import type { Skips } from "./skips.js";
import { isBadRecord, type Trial } from "./trial.js";

interface FlowAttempt {
  readonly guard: Guard;
  readonly pace: Pace;
  readonly trial: Trial | undefined;
  readonly skips: Skips | undefined;
  readonly context: { readonly counters: { add(name: string, n: number): void } };
  blame(thrown: unknown, place: UserPlace): FanfoldError;
}

/** Ends a feed from wherever it waits. No handler takes this code for a bad record. */
const unwanted = new FanfoldError("JOB_CANCELLED", "The rows are no longer wanted.");
const allSteps: number = Number.POSITIVE_INFINITY;

export class TaskFlow implements Flow {
  readonly settings: AttemptOptions;
  readonly jobName: string;
  readonly ports: CallPorts;
  readonly ofOutputs: Demand | undefined;
  written = 0;
  readonly #alarm = new Alarm();
  readonly wake: () => void = this.#alarm.ring;
  readonly #attempt: FlowAttempt;
  /** From the last step to the first, so that a turn makes room before it fills it. */
  readonly #nodes: FlowNode[] = [];
  /** Set while the flow decides when the feed goes on. */
  #demand: Demand | undefined;
  #isFeeding = true;
  #hasEnded = false;
  /** `id` is the last step that the error has stopped: -1 for the feed. */
  #failure: { readonly error: unknown; readonly id: number } | undefined;
  #pause: { readonly promise: Promise<void>; resume(): void } | undefined;
  #endRead: (() => void) | undefined;
  #lastBacklog: Promise<void> | undefined;

  constructor(attempt: FlowAttempt, settings: AttemptOptions, ports: CallPorts = {}) {
    this.#attempt = attempt;
    this.settings = settings;
    this.jobName = settings.program.jobName;
    this.ports = ports;
    this.ofOutputs = settings.backlog && {
      isWanted: () => true,
      isBlocked: () => this.#hasBacklog(),
      hasLimit: false,
    };
  }

  add(node: FlowNode): void {
    this.#nodes.push(node);
    this.#nodes.sort((a, b) => b.id - a.id);
  }

  feedBy(demand: Demand | undefined): void {
    if (this.#nodes.length > 0 || demand?.hasLimit) this.#demand = demand;
  }

  /** Whether the feed must ask for the backlog after each row. */
  get isActive(): boolean {
    return this.#demand !== undefined;
  }

  /** The share of the rows read so far that no step still holds. */
  get passedShare(): number {
    return this.#nodes.reduce((share, { passedShare = 1 }) => share * passedShare, 1);
  }

  /** Returns a promise while the feed must wait. It rejects if the feed must end. */
  readonly backlog = (): Promise<void> | undefined => {
    if (this.#demand === undefined) return this.settings.backlog?.();
    if (this.#pause === undefined && (this.#isStopped || this.#demand.isBlocked())) {
      let resume = (): void => undefined;
      const promise = new Promise<void>((resolve, reject) => {
        resume = () => (this.#isStopped ? reject(unwanted) : resolve());
      });
      // The feed may have asked only whether it must wait.
      promise.catch(() => undefined);
      this.#pause = { promise, resume };
      if (this.#isStopped) resume();
      this.wake();
    }
    return this.#pause?.promise;
  };

  /** Yields an input's batches while they are wanted. It ends even if the input has fallen silent. */
  async *whileWanted<T>(batches: AsyncIterable<T>): AsyncGenerator<T> {
    const iterator = batches[Symbol.asyncIterator]();
    let isSilent = false;
    try {
      while (!this.#isStopped) {
        const next = await new Promise<IteratorResult<T> | undefined>((resolve, reject) => {
          this.#endRead = () => resolve(undefined);
          iterator.next().then(resolve, reject);
        });
        isSilent = next === undefined;
        if (next === undefined || next.done) return;
        yield next.value;
      }
    } finally {
      const closing = iterator.return?.();
      if (isSilent) closing?.catch(() => undefined);
      else await closing;
    }
  }

  /** Runs the feed, and then finishes the rows that are under way. Returns false if the feed was stopped. */
  async run(feed: () => Promise<boolean>): Promise<boolean> {
    if (!this.isActive) return await feed();
    const { signal } = this.settings;
    signal.addEventListener("abort", this.wake);
    const feeding = feed()
      .catch((error: unknown) => {
        if (error !== unwanted && this.#failure === undefined)
          this.#fail(error, this.#isStopped && !isBadRecord(error) ? allSteps : -1);
        return false;
      })
      .finally(() => {
        this.#isFeeding = false;
        this.wake();
      });
    let isWhole = false;
    try {
      await this.#work();
      if (this.#failure !== undefined && this.#hasLostRows(this.#failure.id)) throw this.#failure.error;
      isWhole = true;
      return await feeding;
    } finally {
      signal.removeEventListener("abort", this.wake);
      this.#hasEnded = true;
      this.#tendFeed();
      this.#alarm.close();
      await Promise.all([feeding, ...this.#nodes.map((node) => node.close(isWhole))]);
      this.#demand = undefined;
    }
  }

  deliver(push: (row: unknown) => void, row: unknown): void {
    const { trial, skips, guard } = this.#attempt;
    try {
      trial?.begin();
      push(row);
      guard.check();
      trial?.commit();
      guard.check();
    } catch (thrown) {
      const error = this.#attempt.blame(thrown, { function: "map", row });
      if (!trial?.canRollBack || this.settings.signal.aborted || !isBadRecord(error)) throw error;
      trial.rollback();
      skips!.add({ partition: 0, key: shownForm(row), row }, error);
    }
  }

  skip(row: Uint8Array, error: FanfoldError, step: string): void {
    if (this.#attempt.skips === undefined) throw error;
    this.#attempt.skips.add({ partition: 0, ...skippedRowOf(row) }, error, step);
  }

  count(counter: string, n: number): void {
    this.#attempt.context.counters.add(counter, n);
  }

  get #isStopped(): boolean {
    return this.#hasEnded || this.#failure !== undefined || !this.#demand!.isWanted();
  }

  async #work(): Promise<void> {
    for (let restedMs = performance.now(); ;) {
      this.settings.signal.throwIfAborted();
      const hasMoved = this.#turn();
      this.#tendFeed();
      if (hasMoved) this.#attempt.pace.report();
      if (!this.#isFeeding && this.#nodes.every(({ isIdle }) => isIdle)) return;
      await (hasMoved ? undefined : this.#alarm.sleep(Math.min(...this.#nodes.map(({ dueMs }) => dueMs))));
      // Calls that answer at once would never let the event loop run.
      if (performance.now() - restedMs < yieldIntervalMs) continue;
      await setImmediate();
      restedMs = performance.now();
    }
  }

  #turn(): boolean {
    let hasMoved = false;
    for (const node of this.#nodes) {
      const hasInput = this.#isFeeding || this.#nodes.some(({ id, isIdle }) => id < node.id && !isIdle);
      try {
        if (node.turn(hasInput)) hasMoved = true;
      } catch (error) {
        this.#fail(error, node.id);
        hasMoved = true;
      }
    }
    return hasMoved;
  }

  /** A later step fails at an earlier row, so its error replaces the last one. */
  #fail(error: unknown, step: number): void {
    const { guard, trial } = this.#attempt;
    // A shuffle or an output that has thrown cannot take further rows.
    const id = guard.hasFailed ? allSteps : step;
    if (id > (this.#failure?.id ?? -2)) this.#failure = { error, id };
    trial?.rollback();
    for (const node of this.#nodes) if (node.id <= id) node.stop();
  }

  /** Whether any step that has stopped, up to this one, still has a consumer. */
  #hasLostRows(id: number): boolean {
    return (
      id === allSteps ||
      [this.#demand!, ...this.#nodes.filter((node) => node.id <= id)].some((each) => each.isWanted())
    );
  }

  #tendFeed(): void {
    if (this.#isStopped) this.#endRead?.();
    else if (this.#demand!.isBlocked()) return;
    this.#pause?.resume();
    this.#pause = undefined;
  }

  #hasBacklog(): boolean {
    const backlog = this.settings.backlog!();
    if (backlog !== this.#lastBacklog)
      void backlog?.catch((error: unknown) => this.#fail(error, allSteps)).then(this.wake);
    this.#lastBacklog = backlog;
    return backlog !== undefined;
  }
}
