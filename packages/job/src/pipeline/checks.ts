/**
 * The rules of `check()`. A test that throws counts as false. A failed check is not retried. The counter `check NAME: rows` has the
 * number of rows, and `check NAME: RULE` the number that fail a rule. With `--skip-bad-records`, a check reads its rows separately,
 * so it also judges those that a later step skips.
 */
export interface CheckRules<T> {
  /** The allowed number of rows. */
  readonly rows?: { readonly min?: number; readonly max?: number };
  /**
   * A field, or a combination of fields, that no two rows may share. Two missing values count as equal. The order of an object's
   * fields counts.
   */
  readonly unique?: (keyof T & string) | readonly (keyof T & string)[];
  /** Tests that all rows must pass, by name. */
  readonly every?: Readonly<Record<string, (row: T) => boolean>>;
  /** Tests that at least a `share` of the rows, from 0 to 1, must pass. */
  readonly most?: Readonly<Record<string, { readonly share: number; readonly test: (row: T) => boolean }>>;
  /** Whether a broken rule fails the job, or only gives a warning. Default: `"fail"`. */
  readonly onFailure?: "fail" | "warn";
}
