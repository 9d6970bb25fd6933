/** The types of the fields by which rows are grouped and sorted. */

import type { FieldOf } from "../aggregators/aggregator.js";
import type { Decimal } from "../values/decimal.js";
import type { Key, StepKey } from "../values/key.js";
import type { TemporalTime } from "../values/temporal.js";

/** One field whose values can be keys, or several. */
export type KeyFields<T> = FieldOf<T, StepKey> | readonly FieldOf<T, StepKey>[];

/** The fields to sort by. A leading `-` means descending. */
export type Order<T> =
  | FieldOf<T, StepKey>
  | `-${FieldOf<T, StepKey>}`
  | readonly (FieldOf<T, StepKey> | `-${FieldOf<T, StepKey>}`)[];

/** The type of the key that `keyBy` makes from field `F`. `reduce` and `groups` get a missing value as `null`. */
export type KeyIn<T, F extends keyof T> =
  | (T[F] & (Key | Decimal | TemporalTime))
  | (unknown extends F ? never : undefined extends T[F] ? null : never);

/** Fields of a row whose values can be keys. */
export type KeyField<T> = { [N in keyof T & string]: T[N] extends StepKey | undefined ? N : never }[keyof T &
  string];
export type KeysOf<T, F extends readonly KeyField<T>[]> = {
  readonly [I in keyof F]: F[I] extends keyof T ? KeyIn<T, F[I]> : never;
};
