/**
 * Creates the context that an async step's function gets for one try of a call. It has no reference to the
 * task, so a call that outlives its timeout cannot change the output.
 */
import type { CallContext, JobLog } from "@fanfold/job";
import type { SideValues } from "@fanfold/planner";
import { Counters } from "../counters.js";
import { digestOf, keyBytes } from "./call-keys.js";

/** The part of the context that is the same for all calls of a task. */
export interface StepFacts {
  readonly log: JobLog;
  readonly resource: unknown;
  readonly side: SideValues;
  /** A text that identifies the step, its version and its side values. */
  readonly scope: string;
}

/** The context that one try of a call gets. Its costly parts are created on first use. */
export class TryContext implements CallContext<unknown, SideValues> {
  readonly log: JobLog;
  readonly resource: unknown;
  readonly side: SideValues;
  readonly #scope: string;
  readonly #keys: readonly string[];
  #abort: AbortController | undefined;
  #counters: Counters | undefined;

  constructor({ log, resource, side, scope }: StepFacts, keys: readonly string[]) {
    this.log = log;
    this.resource = resource;
    this.side = side;
    this.#scope = scope;
    this.#keys = keys;
  }

  get signal(): AbortSignal {
    this.#abort ??= new AbortController();
    return this.#abort.signal;
  }

  get counters(): Counters {
    this.#counters ??= new Counters();
    return this.#counters;
  }

  get idempotencyKey(): string {
    // Leave out the position that `keysInRowOrder` adds, which differs between runs.
    return digestOf([this.#scope, ...this.#keys.map((key) => key.slice(-2 * keyBytes))].join());
  }

  static abort(context: TryContext, reason: unknown): void {
    context.#abort ??= new AbortController();
    context.#abort.abort(reason);
  }

  static countersOf(context: TryContext): Readonly<Record<string, number>> | undefined {
    return context.#counters?.isEmpty === false ? context.#counters.toRecord() : undefined;
  }
}
