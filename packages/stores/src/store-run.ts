/**
 * The scope of everything that is cached about stores: one run of a script, a client's guess, one listing or
 * publication step of a worker, or one attempt. Outside a run, nothing is cached, apart from the credentials of each setting of the variables.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { setMaxListeners } from "node:events";
import { FanfoldError, type StoreUsage, totalStoreUsage } from "@fanfold/job";
import { RequestMeter } from "./request-meter.js";
import { copiedVariables, liveVariables, type Variables } from "./store-variables.js";

export class StoreRun {
  readonly meter: RequestMeter = new RequestMeter();
  /** The variables of stores as they were at the start, so that a run never changes its store halfway. */
  readonly variables: Variables;
  readonly #states = new Map<() => unknown, unknown>();
  /** It is made on demand, because most runs use no store. */
  #stop: AbortController | undefined;
  #stopped: { readonly reason: unknown } | undefined;

  constructor(variables: Variables = copiedVariables()) {
    this.variables = variables;
  }

  /** Returns this run's value of `make`, which must be the same function each time. */
  state<T>(make: () => T): T {
    return this.#states.getOrInsertComputed(make, () => make()) as T;
  }

  /** Drops all states, before the run reads what it has written itself. */
  forget(): void {
    this.#states.clear();
  }

  /** Aborts when the run is aborted, and when it ends. */
  get signal(): AbortSignal {
    if (this.#stop === undefined) {
      this.#stop = new AbortController();
      setMaxListeners(0, this.#stop.signal);
      if (this.#stopped !== undefined) this.stop();
    }
    return this.#stop.signal;
  }

  end(): void {
    this.stop();
    this.forget();
  }

  stop(reason?: unknown): void {
    this.#stopped ??= { reason };
    this.#stop?.abort(this.#stopped.reason ?? new FanfoldError("JOB_CANCELLED", "The run has ended."));
  }
}

/** Every timer, socket and promise that begins in a run keeps this value, and a pooled connection outlives the run. So `held` is emptied. */
interface Context {
  readonly held: { run: StoreRun | undefined; users: number; readonly endsRun: boolean };
  readonly token: object | undefined;
  readonly isUninterrupted?: true;
}

const current = new AsyncLocalStorage<Context>();
let running = 0;

export function currentStoreRun(): StoreRun | undefined {
  return current.getStore()?.held.run;
}

/** Returns the variables of stores: those of the current run, or else of the process. */
export function currentVariables(): Variables {
  return currentStoreRun()?.variables ?? liveVariables();
}

/** Returns the `token` of the innermost run that was given one. */
export function currentRunToken(): object | undefined {
  return current.getStore()?.token;
}

/** Returns the requests of the current run as the field of a result, which is absent if there were none. */
export function storeUsageSoFar(): { readonly storeUsage?: StoreUsage } {
  return totalStoreUsage(currentStoreRun()?.meter.usage);
}

/** Calls `work` so that its reads go on after an abort. Commits and cleanups need that. */
export function uninterrupted<T>(work: () => T): T {
  const context = current.getStore();
  return context?.held.run === undefined ? work() : current.run({ ...context, isUninterrupted: true }, work);
}

export function isUninterrupted(): boolean {
  return current.getStore()?.isUninterrupted === true;
}

/** Returns the signal that ends a read which begins now. */
export function readSignal(): AbortSignal | undefined {
  return isUninterrupted() ? undefined : currentStoreRun()?.signal;
}

export interface StoreRunOptions {
  readonly signal?: AbortSignal | undefined;
  /** An empty object that identifies the run to its caller, which then needs no `AsyncLocalStorage` of its own. */
  readonly token?: object;
  /** A run that spans several calls. Its owner ends it. */
  readonly run?: StoreRun | undefined;
  /** The variables of a new run. Default: those of the enclosing run, or else of the process. */
  readonly variables?: Variables | undefined;
}

/** Calls `work` in a new run. */
export async function inStoreRun<T>(work: () => Promise<T>, options: StoreRunOptions = {}): Promise<T> {
  const { signal, token = currentRunToken(), variables = currentStoreRun()?.variables } = options;
  const run = options.run ?? new StoreRun(variables);
  const held: Context["held"] = { run, users: 1, endsRun: options.run === undefined };
  const abort = (): void => run.stop(signal!.reason);
  if (signal?.aborted) abort();
  signal?.addEventListener("abort", abort);
  running += 1;
  try {
    return await current.run({ held, token }, work);
  } finally {
    signal?.removeEventListener("abort", abort);
    release(held);
  }
}

/**
 * Keeps the current run from ending before `work` has. Reads that nobody awaits any more then still see the run's abort, and
 * its success does not cancel them.
 */
export function keepingRun<T>(work: Promise<T>): Promise<T> {
  const held = current.getStore()?.held;
  if (held?.run === undefined) return work;
  held.users += 1;
  return work.finally(() => release(held));
}

function release(held: Context["held"]): void {
  if (--held.users > 0) return;
  if (held.endsRun) held.run!.end();
  held.run = undefined;
  running -= 1;
  if (running === 0) current.disable();
}
