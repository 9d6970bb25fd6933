/** Calls the function of an async step for rows: in batches, within the limits, with timeouts and retries. */
import { access } from "node:fs";
import { inspect } from "node:util";
import {
  describeThrown,
  type ErrorReport,
  FanfoldError,
  isErrorObject,
  isTransientError,
  missingModuleAdvice,
} from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { decodeValue, encodeValue } from "@fanfold/records";
import { errorOfDeath, type RowWatch } from "../row-watch.js";
import { shownForm } from "../user-error.js";
import { inOrderOfRows } from "./batch-order.js";
import { type StepFacts, TryContext } from "./call-context.js";
import { CallGate } from "./call-gate.js";
import type { CallLink } from "./call-ports.js";
import type { Entry } from "./journal-format.js";
import { backoffAfter, longPauseMs, pauseAskedBy, pauseInOutage, tellPause } from "./retry-delay.js";

export interface CallRow {
  readonly key: string;
  /** The encoded row. Each try decodes its own copy, because the function may modify it. */
  readonly bytes: Uint8Array;
}

/** The outcome of a row: its result, or the error that makes it a bad record. */
export interface Settled<Row> {
  /** The error for `onError`, if the calls have failed. */
  readonly thrown?: Error | undefined;
  /** The cause of the error in the entry: what the function, or else `onError`, has thrown. */
  readonly cause?: unknown;
  readonly row: Row;
  readonly entry: Entry;
}

interface Call<Row> {
  readonly rows: readonly Row[];
  readonly cost: number;
  /**
   * The number of failed tries for these rows, including the tries of a larger batch that they were split
   * from.
   */
  tries: number;
  retriesLeft: number;
  /** The time of the first transient error of these rows. */
  failingSinceMs: number | undefined;
  /**
   * Set if these rows are one half of a batch that was split after it had used all its retries. Only transient
   * errors are retried further.
   */
  readonly isHalf: boolean;
  counters: Record<string, number> | undefined;
}

interface CallerParts {
  readonly facts: StepFacts;
  readonly link: CallLink;
  /** Called to wake the task's main loop when there is new work for it. */
  readonly wake: () => void;
  readonly watch?: RowWatch | undefined;
  /** Set if no call may start before the earlier ones have ended, with all their retries. */
  readonly keepsOrder?: boolean;
}

/**
 * Rows are sorted by size in groups of this many batches, and then divided into batches. A model pads each row to
 * the longest one in its batch, and without sorting nearly every batch would have a long row.
 */
export const sortedBatches = 16;
const rowCharsMax = 200;
const noResult: Uint8Array = new Uint8Array(0);

export class Caller<Row extends CallRow> {
  retried = 0;
  /** The number of tries that have ended. */
  ended = 0;
  /** An error in the step itself, which fails the task even if bad records may be skipped. */
  mistake: FanfoldError | undefined;
  readonly gate: CallGate<Call<Row>>;
  readonly #step: StepOf<"mapAsync">;
  readonly #parts: CallerParts;
  readonly #tries = new Set<TryContext>();
  readonly #timers = new Set<NodeJS.Timeout>();
  #settled: Settled<Row>[] = [];
  #batch: Row[] = [];
  #isStopped = false;
  /** The suspects of a crash that have been added and not settled. */
  readonly #suspects = new Set<Row>();
  /** The greatest key of a suspect, until the rows, which arrive in key order, have reached it. */
  #lastSuspect: string | undefined;
  /** The number of calls that have timed out, and wait for a sign of life from the thread pool. */
  #held = 0;
  #latest: Call<Row> | undefined;
  /** The time of the first transient error since the last success. */
  #outageSinceMs: number | undefined;

  constructor(step: StepOf<"mapAsync">, parts: CallerParts) {
    this.#step = step;
    this.#parts = parts;
    this.gate = new CallGate(step.policy, parts.link, { nowMs: () => performance.now(), wake: parts.wake });
    this.#lastSuspect = [...(parts.watch?.suspects ?? [])].sort().at(-1);
    this.gate.isSerial = this.#lastSuspect !== undefined;
  }

  add(row: Row): void {
    const { name, policy } = this.#step;
    const { size = 1 } = policy;
    const { watch } = this.#parts;
    const death = watch?.guilty.get(row.key);
    if (death !== undefined) {
      const error = errorOfDeath(`"${name}"`, death, `at row ${rowText(row)}`);
      this.#fail(row, { error, thrown: error }, undefined);
      this.#parts.wake();
    } else if (watch?.suspects.has(row.key)) {
      this.#suspects.add(row);
      this.#queue([row], undefined);
    } else if (this.#batch.push(row) === (size === 1 ? 1 : size * sortedBatches)) this.endBatch();
    if (this.#lastSuspect !== undefined && row.key >= this.#lastSuspect) this.#lastSuspect = undefined;
  }

  /** Whether calls are in progress that this process cannot end. */
  get mayHang(): boolean {
    return this.#held > 0 || (this.gate.running > 0 && this.#step.policy.timeoutMs === undefined);
  }

  /** The number of rows that wait for their batch to fill. */
  get batched(): number {
    return this.#batch.length;
  }

  /** Queues the rows that wait for their batch to fill. */
  endBatch(): void {
    const { size = 1, isWrite } = this.#step.policy;
    // Unsorted, the unfinished rows of a retried write form the same batches again, with the same idempotency keys.
    const rows = isWrite ? this.#batch : this.#batch.sort((a, b) => b.bytes.length - a.bytes.length);
    this.#batch = [];
    for (let at = 0; at < rows.length; at += size) this.#queue(rows.slice(at, at + size), undefined);
  }

  /** Starts the next call if the limits allow it, and returns whether it did. */
  startNext(nowMs: number): boolean {
    const call = this.gate.take(nowMs);
    if (call !== undefined) this.#try(call);
    return call !== undefined;
  }

  takeSettled(): readonly Settled<Row>[] {
    const settled = this.#settled;
    if (settled.length > 0) this.#settled = [];
    if (this.gate.isSerial) {
      for (const { row } of settled) this.#suspects.delete(row);
      this.gate.isSerial = this.#lastSuspect !== undefined || this.#suspects.size > 0;
    }
    return settled;
  }

  /** Stops starting calls. Those in progress continue. */
  stop(): void {
    this.#isStopped = true;
    this.#batch = [];
    this.gate.clear();
  }

  /** Aborts the calls in progress, and releases the lease. */
  close(reason: unknown): void {
    this.stop();
    for (const timer of this.#timers) clearTimeout(timer);
    for (const context of [...this.#tries]) {
      this.#tries.delete(context);
      this.gate.release();
      TryContext.abort(context, reason);
    }
    this.gate.request(performance.now());
  }

  #queue(rows: readonly Row[], whole: Call<Row> | undefined): void {
    const cost = this.#costOf(rows);
    if (this.#isStopped) return;
    const [retriesLeft, isHalf] = [this.#step.policy.retries, whole !== undefined];
    this.gate.add(
      {
        rows,
        cost,
        tries: whole?.tries ?? 0,
        retriesLeft,
        failingSinceMs: whole?.failingSinceMs,
        isHalf,
        counters: whole?.counters,
      },
      isHalf,
    );
    if (whole !== undefined) whole.counters = undefined;
  }

  #costOf(rows: readonly Row[]): number {
    const { cost } = this.#step.policy;
    if (cost === undefined) return 1;
    let sum = 0;
    for (const row of rows) {
      try {
        const own = cost(decodeValue(row.bytes));
        if (typeof own === "number" && Number.isFinite(own) && own >= 0) sum += own;
        else
          this.#refuse(
            `rateLimit.cost must return a number of at least 0, not ${shown(own)}, at row ${rowText(row)}`,
          );
      } catch (thrown) {
        this.#refuse(`rateLimit.cost threw ${describeThrown(thrown)}, at row ${rowText(row)}`, thrown);
      }
    }
    return sum;
  }

  #try(call: Call<Row>): void {
    const { run, policy } = this.#step;
    const ids = call.rows.map(({ key }) => key);
    const context = new TryContext(this.#parts.facts, ids);
    let hasTimedOut = false;
    const end = (outcome: () => void): void => {
      if (!this.#tries.delete(context)) return;
      if (timer !== undefined) this.#cancel(timer);
      this.gate.release();
      this.ended += 1;
      for (const [name, n] of Object.entries(TryContext.countersOf(context) ?? {})) {
        call.counters ??= Object.create(null) as Record<string, number>;
        call.counters[name] = (call.counters[name] ?? 0) + n;
      }
      outcome();
      this.#parts.wake();
    };
    const timeOut = (): void => {
      const error = new DOMException(`the call took more than ${policy.timeoutMs} ms`, "TimeoutError");
      hasTimedOut = true;
      // A suspect's call must really end before the next begins, or no row would be alone at the next death.
      this.#afterTimeout(this.#suspects.has(call.rows[0]!) ? settled : undefined, () =>
        end(() => this.#failed(call, error)),
      );
      TryContext.abort(context, error);
    };
    const timer = policy.timeoutMs === undefined ? undefined : this.#after(policy.timeoutMs, timeOut);
    const rows = call.rows.map(({ bytes }) => decodeValue(bytes));
    const batch = [...rows];
    this.#tries.add(context);
    this.#latest = call;
    // The note outlasts a timeout, because the call may still crash the process or hold a thread.
    const erase = this.#parts.watch?.begin({ ids, timeoutMs: policy.timeoutMs });
    const settle = (outcome: () => void): void => {
      erase?.();
      if (!hasTimedOut) end(outcome);
    };
    const settled = new Promise((resolve) =>
      resolve(run(policy.size === undefined ? rows[0] : batch, context)),
    ).then(
      (returned) => {
        this.#checkOrder(call);
        settle(() =>
          this.#returned(
            call,
            policy.isWrite ? rows.map(() => null) : inOrderOfRows(returned, batch, rows, run),
          ),
        );
      },
      (thrown: unknown) => settle(() => this.#failed(call, thrown)),
    );
  }

  /**
   * A blocked native call keeps its thread of Node's pool. Once all are taken, sound rows time out too. So a
   * timeout counts only when the pool has answered, after `awaited`; if it never does, the worker replaces the process.
   */
  #afterTimeout(awaited: Promise<void> | undefined, fail: () => void): void {
    if (this.#parts.watch === undefined) {
      fail();
      return;
    }
    this.#held += 1;
    void Promise.resolve(awaited).then(() =>
      access(process.execPath, () => {
        this.#held -= 1;
        fail();
      }),
    );
  }

  #returned(call: Call<Row>, returned: unknown): void {
    const { rows } = call;
    this.#outageSinceMs = undefined;
    const results = this.#step.policy.size === undefined ? [returned] : returned;
    if (!Array.isArray(results) || results.length !== rows.length) {
      const got = Array.isArray(results) ? `${results.length} results` : shown(results);
      this.#refuse(
        `the function must return an array with one result per row, but returned ${got} for ${rows.length} rows`,
      );
      return;
    }
    for (const [index, row] of rows.entries()) {
      const counters = index === 0 ? call.counters : undefined;
      try {
        const entry = { key: row.key, result: encodeValue(results[index]), note: counters && { counters } };
        this.#settled.push({ row, entry });
      } catch (thrown) {
        const { code, message } = FanfoldError.from(thrown, "VALUE_UNSUPPORTED");
        const text = `the result of "${this.#step.name}" cannot be stored: ${message}, at row ${rowText(row)}`;
        this.#giveUp(row, new FanfoldError(code, text), counters);
      }
    }
  }

  #failed(call: Call<Row>, thrown: unknown): void {
    const { rows } = call;
    const pauseMs = pauseAskedBy(thrown);
    call.tries += 1;
    if (pauseMs !== undefined) this.gate.pause(performance.now() + pauseMs);
    if (this.#isStopped) return;
    if (pauseMs !== undefined && pauseMs >= longPauseMs)
      tellPause(this.#step.name, pauseMs, thrown, this.#parts.facts.log);
    const isTransient = pauseMs !== undefined || isTransientError(thrown);
    if (isTransient && this.#waitsOut(call, thrown)) return;
    if (call.retriesLeft > 0 && this.#deservesRetry(call, thrown, isTransient)) {
      call.retriesLeft -= 1;
      this.retried += 1;
      this.#retry(call, backoffAfter(this.#step.policy.retries - call.retriesLeft));
    } else if (rows.length > 1) {
      const middle = rows.length >> 1;
      this.retried += 2;
      for (const half of [rows.slice(middle), rows.slice(0, middle)]) this.#queue(half, call);
    } else {
      const tries = call.tries === 1 ? "" : ` (tried ${call.tries} times)`;
      const mayWait = isTransient && call.tries > 1 && this.#step.policy.retryForMs === undefined;
      const advice = mayWait
        ? '. To wait out an outage or a rate limit, give the step retryFor: "5m"'
        : missingModuleAdvice(thrown);
      const message = `"${this.#step.name}" threw ${describeThrown(thrown)}${tries}, at row ${rowText(rows[0]!)}${advice}`;
      const error = new FanfoldError("USER_CODE_FAILED", message, { cause: thrown });
      this.#fail(rows[0]!, { error, thrown }, call.counters);
    }
  }

  /** Pauses the step and retries the call, unless it or the whole service has failed for all of `retryFor`. */
  #waitsOut(call: Call<Row>, thrown: unknown): boolean {
    const [{ retryForMs = 0 }, nowMs] = [this.#step.policy, performance.now()];
    call.failingSinceMs ??= nowMs;
    this.#outageSinceMs ??= nowMs;
    const leftMs = Math.min(call.failingSinceMs, this.#outageSinceMs) + retryForMs - nowMs;
    if (leftMs <= 0 || !this.#deservesRetry(call, thrown, true)) return false;
    this.retried += 1;
    this.gate.pause(nowMs + Math.min(leftMs, pauseInOutage(nowMs - this.#outageSinceMs)));
    this.#retry(call, Math.min(leftMs, pauseInOutage(nowMs - call.failingSinceMs)));
    return true;
  }

  #retry(call: Call<Row>, delayMs: number): void {
    if (this.#parts.keepsOrder) {
      this.gate.pause(performance.now() + delayMs);
      this.gate.add(call, true);
      return;
    }
    this.#after(delayMs, () => {
      if (!this.#isStopped) this.gate.add(call, true);
      this.#parts.wake();
    });
  }

  /** Only a call that has timed out, and has ignored its signal, can succeed after a later one has begun. */
  #checkOrder(call: Call<Row>): void {
    if (this.#parts.keepsOrder && this.#latest !== call)
      this.#refuse(
        "a batch was written after its timeout, and may have overwritten later rows. Pass the context's signal to the client, or raise the timeout, and run again",
      );
  }

  /** Ends a row whose calls have failed for good. `onError` may give it a result. */
  #fail(
    row: Row,
    { error, thrown }: { readonly error: FanfoldError; readonly thrown: unknown },
    counters: Call<Row>["counters"],
  ): void {
    const given = isErrorObject(thrown) ? thrown : new Error(describeThrown(thrown), { cause: thrown });
    const {
      result,
      report,
      cause = error.cause,
    } = handledFailure(this.#step, row, { given, report: error.toReport() });
    this.#settled.push({
      row,
      entry: { key: row.key, result, note: { error: report, counters } },
      thrown: given,
      cause,
    });
  }

  #deservesRetry({ isHalf }: Call<Row>, thrown: unknown, isTransient: boolean): boolean {
    const { retryIf } = this.#step.policy;
    if (retryIf === undefined || (isHalf && !isTransient)) return isTransient;
    try {
      return Boolean(retryIf(thrown));
    } catch (own) {
      this.#refuse(`retryIf threw ${describeThrown(own)}, when it was given ${describeThrown(thrown)}`, own);
      return false;
    }
  }

  #giveUp(row: Row, error: FanfoldError, counters: Call<Row>["counters"]): void {
    this.#settled.push({
      row,
      entry: { key: row.key, result: noResult, note: { error: error.toReport(), counters } },
    });
  }

  #refuse(message: string, cause?: unknown): void {
    const details = { function: "map", retry: "never" };
    this.mistake ??= new FanfoldError("USER_CODE_FAILED", `"${this.#step.name}": ${message}`, {
      details,
      cause,
    });
    this.stop();
  }

  #after(delayMs: number, action: () => void): NodeJS.Timeout {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      action();
    }, delayMs);
    this.#timers.add(timer);
    return timer;
  }

  #cancel(timer: NodeJS.Timeout): void {
    clearTimeout(timer);
    this.#timers.delete(timer);
  }
}

/** Returns the beginning of a row, for messages. */
export function rowText({ bytes }: CallRow): string {
  return shown(decodeValue(bytes));
}

function shown(value: unknown): string {
  const text = inspect(shownForm(value), {
    breakLength: Infinity,
    compact: true,
    maxStringLength: 80,
    maxArrayLength: 10,
  });
  return text.length <= rowCharsMax ? text : `${text.slice(0, rowCharsMax)}…`;
}

/** Passes a failed row to `onError`. The result is empty if the step has none, or if it throws. */
export function handledFailure(
  { name, policy }: StepOf<"mapAsync">,
  row: CallRow,
  { given, report }: { readonly given: Error; readonly report: ErrorReport },
): { readonly result: Uint8Array; readonly report: ErrorReport; readonly cause?: unknown } {
  try {
    return {
      result: policy.onError ? encodeValue(policy.onError(given, decodeValue(row.bytes))) : noResult,
      report,
    };
  } catch (own) {
    const message = `onError of "${name}" threw ${describeThrown(own)}, at row ${rowText(row)}`;
    const ofHandler = new FanfoldError("USER_CODE_FAILED", message, { cause: own });
    return own === given
      ? { result: noResult, report }
      : { result: noResult, report: ofHandler.toReport(), cause: own };
  }
}
