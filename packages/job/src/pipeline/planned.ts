/** The types that all steps share: their results, and what their functions receive besides a row. */
import type { TaskContext } from "../definition.js";
import type { Runnable, SaveOptions, SaveResult } from "./runnable.js";

export declare const planned: unique symbol;
declare const made: unique symbol;

/** The result of a step: rows or a value. */
export interface Planned {
  readonly [planned]: "rows" | "value";
}

/** One small value, made by an earlier step, which functions are given as a side input. */
export interface Value<T> extends Planned, Omit<Runnable<T>, "save"> {
  readonly [planned]: "value";
  readonly [made]: T;
  readonly save: (path: string, options?: SaveOptions) => Promise<SaveResult>;
  /**
   * Computes another value from this one. The function runs in every task that needs the result.
   *
   * @example
   * sales.total("revenue", sum("price")).map((revenue) => revenue / 3)
   * // 5
   */
  map<U, S extends Sides = NoSides>(f: (value: T, side: Given<S>) => U, side?: S): Value<U>;
}

/** Side inputs, by the names under which a function receives them. */
export type Sides = Readonly<Record<string, Value<unknown>>>;
export type NoSides = Readonly<Record<never, never>>;
/** The values that a function receives for the side inputs `S`. */
export type Given<S> = { readonly [N in keyof S]: S[N] extends { readonly [made]: infer T } ? T : never };

/** The part of the task context that a step's functions receive. */
export type StepContext = Pick<TaskContext<unknown>, "counters" | "log" | "signal">;
