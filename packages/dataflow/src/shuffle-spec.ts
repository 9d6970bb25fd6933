import type { AnyJob } from "@fanfold/job";
import type { Elsewhere } from "@fanfold/planner";
import type { FirstRecords } from "./aggregate/first-records.js";

/**
 * How the pairs of one shuffle are combined, partitioned, grouped and reduced. The tasks that write the
 * shuffle and those that read it use the same description.
 */
export type Shuffle = {
  readonly [Name in "combine" | "partitioner" | "groupBy" | "reduce"]?: AnyJob[Name] | undefined;
} & {
  /** Set if the shuffle carries the saved states of the aggregator `reduce` instead of its input values. */
  readonly merges?: boolean;
  /** Set if the writer can use `HeldRows`, and the reader takes single rows. With `pairs`, its errors name their keys. */
  readonly holds?: "rows" | "pairs";
  /** Set if only the first records of each key count. */
  readonly firsts?: FirstRecords;
  /**
   * If set, each writing task keeps only this many pairs: its first ones, or with `isTop` those with the
   * smallest keys.
   */
  readonly limit?: { readonly rows: number; readonly isTop: boolean };
  /** How to check the fields that `reduce` takes. If absent, they are not checked. */
  readonly checks?: {
    readonly step: string;
    readonly isSparse?: boolean | undefined;
    /** Set in a pipeline, whose earlier steps may have dropped the rows with a field. */
    readonly elsewhere?: (field: string) => Elsewhere;
    readonly knowsFields?: boolean;
  };
};

/** Receives the pairs for a shuffle or an output. */
export interface EmitTarget {
  emit(key: unknown, value: unknown): void;
  /** Throws the error that `emit` would throw for an invalid pair, without emitting the pair. */
  check(key: unknown, value: unknown): void;
}
