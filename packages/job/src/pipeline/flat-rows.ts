/** The types of steps on rows with named fields. */
import type { FieldOf, Missing } from "../aggregator.js";
import type { Key } from "../key.js";

/** Shows an intersection as one object type, in editors and in errors. */
export type Flat<T> = { [N in keyof T]: T[N] } & {};

/** `semi` keeps the left rows that have a match, and `anti` those that have none. */
export type JoinOnKind = "inner" | "left" | "right" | "full" | "semi" | "anti";

/** A field that both sides have, several of them, or the right side's field for each field of the left side. */
export type JoinFields<T, U> =
  | (FieldOf<T, Key> & FieldOf<U, Key>)
  | readonly (FieldOf<T, Key> & FieldOf<U, Key>)[]
  | { readonly [N in FieldOf<T, Key>]?: FieldOf<U, Matching<Exclude<T[N], Missing>>> };

/** Numbers match bigints, because one column is often `int32` and the other `int64`. */
type Matching<V> = V extends number | bigint ? number | bigint : V extends string ? string : V;

type Absent<T> = { [N in keyof T]: T[N] | undefined };
type Own<T, U, IsOuter> = IsOuter extends true ? Absent<Omit<T, keyof U>> : Omit<T, keyof U>;
/** Only a key may have the same name on both sides. Its value comes from the side that is there. */
type Shared<T, U, H> = { [N in keyof T & keyof U]: H extends "right" | "full" ? T[N] | U[N] : T[N] };

export type JoinedRow<T, U, H extends JoinOnKind> = H extends "semi" | "anti"
  ? T
  : Flat<
      Shared<T, U, H> &
        Own<T, U, H extends "right" | "full" ? true : false> &
        Own<U, T, H extends "left" | "full" ? true : false>
    >;
