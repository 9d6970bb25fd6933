/** The arguments and results of `split`. */
import type { Given, StepContext } from "./planned.js";

/** The branches by name. Each is a test of a row, or a share of the rows from 0 to 1. */
export type BranchTests<T, S> = {
  readonly [name: string]: number | ((row: T, side: Given<S>, context: StepContext) => boolean);
};

export interface SplitBy<T> {
  /** Draws the shares by these fields, or by the result of a function, so that rows with equal values stay together. Default: the whole row. */
  readonly by?: (keyof T & string) | readonly (keyof T & string)[] | ((row: T) => unknown);
}

export interface SplitOptions<S> {
  /** The prefix of the counters, as in `quality.short`. Default: `split`. */
  readonly name?: string;
  /** Selects other rows for the shares. Default: 0. */
  readonly seed?: number;
  /** Values of earlier steps, which the tests get as their second argument. */
  readonly side?: S;
}

// biome-ignore lint/suspicious/noExplicitAny: the parameter of a type guard must be a supertype of any result
type Guarded<F> = F extends (row: any, ...more: never) => row is infer U ? U : never;
type Narrowed<T, U> = [U] extends [never] ? T : U;

/** The rows of the branch `N`. A type guard narrows its own branch, and removes its type from `rest`. */
export type BranchRows<T, B, N> = N extends keyof B
  ? Narrowed<T, Guarded<B[N]>>
  : Exclude<T, Guarded<B[keyof B]>>;
