/**
 * The types of results that depend on the rows. An aggregator in a constant cannot know them, so its type notes its
 * field, and the step works the result out.
 *
 * The notes exist only in types. They are optional, so that aggregators stay assignable to each other. Each has its own
 * name, so that the compiler keeps both sides of `isTotal ? sum("price") : mean("price")`.
 */
import type { Decimal } from "../values/decimal.js";
import type { StepKey } from "../values/key.js";
import type { Aggregator, Missing } from "./aggregator.js";

type Note = "sum" | "mean" | "middle" | "extreme" | "one" | "list";

/** Notes that an aggregator computes `N` of the field `F`. The condition keeps this private name out of users' declaration files. */
export type Takes<N extends Note, F> = N extends Note ? { readonly [K in `~${N}`]?: F } : never;

type Sum<V> = [V] extends [number | Missing]
  ? [number]
  : [V] extends [bigint | Missing]
    ? [bigint]
    : [V] extends [Decimal | 0 | Missing]
      ? [Decimal | 0]
      : undefined;

type NumberFor<V, Taken> = [V] extends [Taken]
  ? [number]
  : [V] extends [Taken | Missing]
    ? [number | undefined]
    : undefined;

/** The result for a field of the type `V` in a tuple, or `undefined` if the aggregator cannot take it. */
interface Results<V> {
  readonly "~sum": Sum<V>;
  readonly "~mean": NumberFor<V, number | bigint | Decimal>;
  readonly "~middle": NumberFor<V, number | bigint>;
  readonly "~extreme": [V] extends [StepKey | undefined] ? [V] : undefined;
  readonly "~one": [V];
  readonly "~list": [V[]];
}

/** An aggregator reads an absent field as `undefined`. */
type Filled<T> = { [N in keyof T & string]: T[N] };

type NoteOf<A> = keyof A & keyof Results<never>;
type FieldIn<A> = NonNullable<A[NoteOf<A>]>;

/** The result of `A` for rows `T` in a tuple, or `undefined` if it cannot take them. */
export type Outcome<T, A> =
  A extends Aggregator<infer V, infer R>
    ? [NoteOf<A>] extends [never]
      ? [T] extends [V]
        ? [R]
        : [Filled<T>] extends [V]
          ? [R]
          : undefined
      : // A pivot needs another field too.
        [FieldIn<A>, Filled<T>] extends [keyof T, Omit<V, FieldIn<A> & string>]
        ? Results<T[FieldIn<A> & keyof T]>[NoteOf<A>]
        : undefined
    : undefined;

/** The result of the aggregator `A` for rows `T`. */
export type ResultFor<T, A> = unknown extends A ? A : Extract<Outcome<T, A>, [unknown]>[0];

/** The notes of `A`, for an aggregator that has its result. */
export type NotesOf<A> = unknown extends A
  ? unknown
  : [NoteOf<A>] extends [never]
    ? unknown
    : Pick<A, NoteOf<A>>;

declare const unmatched: unique symbol;

/**
 * No argument has this type. As an alternative in a parameter, it tells `pivot` the type of the rows, which the compiler
 * does not find in a mapped type.
 */
export type PivotOf<T> = Record<typeof unmatched, Aggregator<T, unknown>>;
