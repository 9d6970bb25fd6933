/** The types of a pipeline's definition: its inputs, its `plan` and its outputs. */

import type { Reader, Source } from "../formats/format.js";
import type { StandardSchema } from "../standard-schema.js";
import type { Input } from "./input.js";
import type { Written } from "./output-steps.js";
import type { Planned, Value } from "./planned.js";
import type { Rows } from "./rows.js";

/** The record type of a reader or source. */
export type RecordIn<R> = R extends Reader<infer T> | Source<infer T> ? T : never;
export type Readers = Readonly<Record<string, Reader<unknown> | Source<unknown>>>;
/** The return type of `plan`: the outputs by name. */
export type Outputs = Readonly<Record<string, Planned | Written<unknown>>>;

/** The second argument of `plan`. */
export interface PlanTools<P> {
  /**
   * The pipeline's parameters. With a `params` schema they are validated; otherwise they are strings by name.
   */
  readonly params: P;
  /**
   * Wraps a constant as a value of the plan.
   *
   * @example
   * sales.map((sale, { tax }) => sale.price + tax, { tax: value(1) })
   * // 3, 6, 9
   */
  value<T>(value: T): Value<T>;
  /**
   * Repeats steps up to `roundsMax` times. `round` builds one round from the previous round's rows or value and its own number, from
   * 1. It is called once per round during planning. If it returns `done`, the loop ends as soon as that is true.
   *
   * A plan can have up to 1,000 stages, so a loop with four stages per round can have almost 250 rounds. Later steps must use the
   * result of `repeat`, not a step of a round that might be skipped. Steps in a round have names such as `centre/weighed#3`;
   * `fanfold explain` shows the first round, and `fanfold status ID` shows all.
   *
   * @example
   * repeat("double", sales.map((sale) => sale.price), 3, (prices) => prices.map((price) => price * 2))
   * // 16, 40, 64
   */
  repeat<D extends Planned>(
    name: string,
    start: D,
    roundsMax: number,
    round: (last: D, round: number) => D | { readonly next: D; readonly done: Value<boolean> },
  ): D;
}

/** The definition of a pipeline: named inputs, and a plan that computes named outputs from them. */
export interface PipelineDefinition<I extends Readers, O extends Outputs, P> {
  /** The pipeline's name: at most 100 letters, digits, `.`, `_` and `-`. */
  readonly name: string;
  /** The reader or source of each input, by name. */
  readonly inputs: I;
  /** A Standard Schema (zod, valibot, arktype …) for the run's parameters. */
  readonly params?: StandardSchema<unknown, P>;
  /** How many partitions each shuffle has; default twice the cluster's slots, or more for a large input. `--reducers` overrides it. */
  readonly reducers?: number;
  /**
   * Builds the steps and returns the outputs. It runs on the client and on every worker and must build the same steps
   * each time, so it may depend only on the parameters.
   */
  readonly plan: (inputs: { readonly [N in keyof I]: Input<RecordIn<I[N]>> }, tools: PlanTools<P>) => O;
}

/** A pipeline of any types. */
export interface AnyPipeline {
  readonly name: string;
  readonly inputs: Readers;
  readonly params?: StandardSchema;
  readonly reducers?: number;
  readonly plan: (inputs: never, tools: never) => Outputs;
}

/** The rows or value of output `N` of pipeline `Q`. */
export type OutputOf<Q, N extends PropertyKey> = Q extends { readonly plan: (...given: never) => infer O }
  ? N extends keyof O
    ? O[N] extends Written<infer T>
      ? T
      : O[N] extends Value<infer T>
        ? T
        : O[N] extends Rows<infer T>
          ? T
          : never
    : never
  : never;
