/** The types of rows that differ in their fields. `flat-rows.ts` says why they begin with `unknown extends …`. */
import type { Flat } from "./flat-rows.js";
import type { JoinedRow, JoinOnKind } from "./joined-rows.js";

type FieldOfAny<T> = T extends unknown ? keyof T : never;
type ValueOfAny<T, N> = T extends unknown ? (N extends keyof T ? T[N] : never) : never;

/** The rows of a union. A field that only some of them have is optional. */
export type United<T, U> = unknown extends U ? NoInfer<T> : AllFields<T | U>;

type AllFields<T> = Flat<
  Pick<T, keyof T> & { readonly [N in Exclude<FieldOfAny<T>, keyof T>]?: ValueOfAny<T, N> | undefined }
>;

/** `unknown` if the objects `T` and `U` have different fields, and otherwise `never`. */
export type IfFieldsDiffer<T, U> = unknown extends U
  ? never
  : [T | U] extends [object]
    ? [Exclude<FieldOfAny<T | U>, keyof (T | U)>] extends [never]
      ? never
      : true extends IsUnion<T>
        ? never
        : unknown
    : never;

type IsUnion<T, All = T> = T extends unknown ? ([All] extends [T] ? false : true) : never;

/**
 * `Omit` keeps only the common fields of a union. An intersection with this type restores its variants, without the
 * fields `Gone`. Unlike a conditional type of the whole row, that leaves the rows of a generic function usable.
 */
export type Variants<T, Gone, Own = Gone> = unknown extends Own
  ? unknown
  : true extends IsUnion<T>
    ? T extends unknown
      ? Flat<Omit<T, Gone & PropertyKey>>
      : never
    : unknown;

/** The same for the rows of a join. */
export type JoinedVariants<T, U, H extends JoinOnKind> = unknown extends U
  ? unknown
  : H extends "semi" | "anti"
    ? unknown
    : true extends IsUnion<T> | IsUnion<U>
      ? EachJoined<T, U, H>
      : unknown;

type EachJoined<T, U, H extends JoinOnKind> = T extends unknown
  ? U extends unknown
    ? JoinedRow<T, U, H>
    : never
  : never;

/** `unknown` if `T` is a union of objects and `U` are objects, and otherwise `never`. */
export type IfVariants<T, U> = unknown extends U
  ? never
  : [T | U] extends [object]
    ? true extends IsUnion<T>
      ? unknown
      : never
    : never;

/** A row of `joinOn` or `joinAsOf`. */
export type Matched<T, U, H extends JoinOnKind> = JoinedRow<T, U, H> & JoinedVariants<T, U, H>;
