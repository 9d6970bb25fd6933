/** The types of `joinOn` and `joinAsOf`. See `flat-rows.ts` for why some begin with `unknown extends`. */

import type { FieldOf, Missing } from "../aggregators/aggregator.js";
import type { StepKey } from "../values/key.js";
import type { Duration } from "./async-steps.js";
import type { Flat, Verdict } from "./flat-rows.js";

/** `semi` keeps the left rows that have a match, and `anti` those that have none. */
export type JoinOnKind = "inner" | "left" | "right" | "full" | "semi" | "anti";

/** A field that both sides have, several of them, or the right side's field for each field of the left side. */
export type JoinFields<T, U> =
  | (FieldOf<T, StepKey> & FieldOf<U, StepKey>)
  | readonly (FieldOf<T, StepKey> & FieldOf<U, StepKey>)[]
  | { readonly [N in FieldOf<T, StepKey>]?: FieldOf<U, Matching<Exclude<T[N], Missing>>> };

/** Numbers match bigints, because one column is often `int32` and the other `int64`. */
type Matching<V> = V extends number | bigint ? number | bigint : V extends string ? string : V;

/** The condition of a join, or an error text for the compiler to show. */
export type Where<T, U, H> = NoInfer<
  unknown extends H
    ? H
    : [H] extends ["right" | "full"]
      ? "where works only with inner, left, semi and anti joins"
      : ((left: T, right: U) => Verdict) | undefined
>;

type Absent<T> = { [N in keyof T]: T[N] | undefined };
type Own<T, U, IsOuter> = IsOuter extends true ? Absent<Omit<T, keyof U>> : Omit<T, keyof U>;
/**
 * The fields that both sides have, which must be join keys. Their value comes from the side that is present.
 */
type Shared<T, U, H> = { [N in keyof T & keyof U]: H extends "right" | "full" ? T[N] | U[N] : T[N] };

export type JoinedRow<T, U, H extends JoinOnKind> = H extends "semi" | "anti"
  ? T
  : Flat<
      Shared<T, U, H> &
        Own<T, U, H extends "right" | "full" ? true : false> &
        Own<U, T, H extends "left" | "full" ? true : false>
    >;

/** The fields that every row is known to have. Optional fields and index signatures do not count. */
type Named<T> = keyof {
  [N in keyof T as string extends N ? never : Record<never, never> extends Pick<T, N> ? never : N]: 1;
} &
  string;

/** The fields that both sides join by. If `O` is not a literal, these are all that it may name. */
type SharedKeys<O> = O extends string
  ? O
  : O extends readonly (infer F)[]
    ? F
    : { [N in keyof O]-?: N extends O[N] ? N : never }[keyof O];

/** The fields that both sides have, apart from those that they join by. */
type Clashing<T, U, O> = Exclude<Named<T> & Named<U>, SharedKeys<O>>;

/**
 * Resolves to `Given`, or to an error text for the compiler to show if both sides have a field of the same name.
 * `joinOn` cannot use this, because released programs compile with such a field, and work if the rows do not really
 * have it.
 */
type UnlessClashing<Given, T, U, O, Prefix> = [Prefix] extends [never]
  ? [Clashing<T, U, O>] extends [never]
    ? Given
    : `both sides have the field ${Clashing<T, U, O>}: pass a prefix, or use rename() or drop()`
  : Given;

/** The right side of a join, after `prefix` has renamed the fields that the left side has too. */
export type Prefixed<T, U, O, Prefix extends string> = unknown extends Prefix
  ? U
  : [Prefix] extends [never]
    ? U
    : { [N in keyof U as N extends Exclude<keyof T & string, SharedKeys<O>> ? `${Prefix}${N}` : N]: U[N] };

export interface AsOfOptions<T, U, By, On, Prefix> {
  readonly by?: By | readonly By[];
  readonly on: UnlessClashing<On, T, U, By | On, Prefix>;
  readonly direction?: "backward" | "forward";
  readonly tolerance?: number | bigint | Duration;
  readonly prefix?: Prefix;
  readonly name?: string;
}
