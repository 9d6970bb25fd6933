/** The options and context of `mapAsync` and `mapBatches`. */
import type { JobLog, JobSignal, TaskContext } from "../definition.js";

/** A time with its unit, such as `"500ms"`, `"30s"` or `"1m"`. */
export type Duration = `${number}${"ms" | "s" | "m" | "h" | "d"}`;

/** The second argument of the function of `mapAsync` and `mapBatches`. */
export interface CallContext<R = undefined, S = Readonly<Record<never, never>>> {
  /** Aborted when the call times out or its task is stopped. Pass it on to `fetch` or the client that you use. */
  readonly signal: JobSignal;
  readonly counters: TaskContext<unknown>["counters"];
  readonly log: JobLog;
  /** The result of `open`. */
  readonly resource: R;
  /** The side values, by name. */
  readonly side: S;
  /** 32 hex digits that depend only on the step's name, its cache version, the side values and the call's rows. */
  readonly idempotencyKey: string;
}

/** How `mapAsync` calls its function. */
export interface AsyncOptions<T, R = undefined, S = Readonly<Record<never, never>>, E = never> {
  /** The maximum number of concurrent calls in the whole job. Default: one per slot. */
  readonly concurrency?: number;
  /**
   * The maximum number of calls per period, in the whole job. Calls are evenly spaced. With `cost`, the limit is on the
   * sum of the rows' costs.
   */
  readonly rateLimit?: { readonly limit: number; readonly per: Duration; readonly cost?: (row: T) => number };
  /** How many times a failed call is retried, with exponential backoff. Default: 3 times, and only after transient errors. */
  readonly retries?: number;
  /**
   * Waits out an outage or a rate limit for up to this long. Transient errors then pause the whole step, for longer and longer,
   * and use up no `retries`.
   */
  readonly retryFor?: Duration;
  /** Decides which errors are retried. */
  readonly retryIf?: (error: unknown) => boolean;
  /** A call that takes longer is aborted, and fails with a transient error. If it blocks its process, that is replaced. */
  readonly timeout?: Duration;
  /**
   * Returns the result of a row whose last try has failed, or that crashes or blocks its process. That result is never
   * cached. If the function throws, the row is a bad record.
   */
  readonly onError?: (error: Error, row: T) => E;
  /** Creates `context.resource`, such as a model or a client, once per process. It is disposed of when the job ends. */
  readonly open?: (context: { readonly log: JobLog }) => R | PromiseLike<R>;
  /**
   * Keeps the results for later jobs. Change `version` when the function's results should change. `key` returns the part
   * of a row that decides its result; rows with equal keys share one result. Default: the whole row.
   * If the function or a value that it reads has changed, the run stops. To keep the results, set `confirmed` to the text in that
   * error; `true` accepts every change.
   */
  readonly cache?:
    | { readonly version: string; readonly key?: (row: T) => unknown; readonly confirmed?: string | true }
    | { readonly version?: string; readonly key: (row: T) => unknown; readonly confirmed?: string | true };
  /** Values of earlier steps, for `context.side`. */
  readonly side?: S;
}

/** How `mapBatches` calls its function. */
export interface BatchOptions<T, R = undefined, S = Readonly<Record<never, never>>, E = never>
  extends AsyncOptions<T, R, S, E> {
  /** The maximum number of rows per call. */
  readonly size: number;
}
