/**
 * The types of steps on rows with named fields.
 *
 * To compare two types of rows, the compiler replaces the type parameters of their methods with `any`. A conditional type of the row would
 * then stop `Rows<Sale>` from being assignable to `Rows<unknown>`, so such types begin with `unknown extends …`, which holds for `any`.
 */

/** Overrides the name of a step, which by default is derived from its fields. */
export type StepOptions = { readonly name?: string };

/** Shows an intersection as one object type, in editors and in errors. */
export type Flat<T> = { [N in keyof T]: T[N] } & {};

/**
 * The rows `T` with the added or replaced fields `R`. Each step nests the type of its input, and the compiler allows 100
 * levels. This takes one of them, whereas `Flat<Replaced<T, R>>` takes three. As an alias, its private name would
 * appear in users' declaration files.
 */
export interface Extended<T, R> {
  readonly row: { [N in keyof Replaced<T, R>]: Replaced<T, R>[N] };
}
type Replaced<T, R> = Omit<T, keyof R> & R;

type NoSuchField<N> = `the rows have no field ${N & string}`;

/**
 * `O`, unless it is an object that names a field which `T` lacks. The compiler does not check that for an inferred type.
 * Computed names are not checked.
 */
export type OfKnownFields<O, T> = unknown extends O
  ? O
  : O extends string | readonly unknown[]
    ? O
    : keyof O extends keyof T
      ? O
      : string extends keyof O
        ? O
        : NoSuchField<Exclude<keyof O, keyof T>>;

export type NewNames<T, M> = { readonly [N in keyof M]: N extends keyof T ? string : NoSuchField<N> };

export type Renamed<T, M> = unknown extends M
  ? NoInfer<T>
  : Flat<{ [N in keyof T as N extends keyof M ? M[N] & string : N]: T[N] }>;

/** The result of a condition, which counts if it is truthy. It is no promise, list or function, because those would always count. */
export type Verdict =
  | boolean
  | number
  | bigint
  | string
  | null
  | undefined
  | (object & { readonly then?: never; readonly length?: never });
