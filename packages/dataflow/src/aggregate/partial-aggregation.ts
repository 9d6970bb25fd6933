/**
 * Aggregates values before the shuffle although the job has no combiner. The reducers `sum()`, `count()`,
 * `mean()`, `min()` and `max()` are exact, so map tasks can start them without changing the result.
 *
 * The partial result of a key is a sequence of numbers. An exact sum is stored as several doubles, its
 * *parts*.
 * - `sum`: the parts of the sum.
 * - `count`: the count.
 * - `mean`: the count, then the parts of the sum.
 * - `min`, `max`: the least or greatest number.
 * - Several aggregators of the same number: the count, the least, the greatest, then the parts of the sum.
 *
 * Values that are not numbers stay as they are. The reducer rejects or compares them, as it would without
 * partial aggregation.
 */
import {
  type Aggregator,
  aggregatorFacts,
  ExactSum,
  type NumberSummary,
  partsOf,
  summaryOf,
} from "@fanfold/job";
import { decodeNumberAt, isNumberHead, numberEndAt } from "@fanfold/records";
import type { GroupStream } from "../group/group-stream.js";
import type { Shuffle } from "../shuffle-spec.js";

/** A reducer whose values are partially aggregated. */
export interface PartialAggregator extends Aggregator<unknown, unknown> {
  readonly isPartial: true;
  /**
   * The only field that the aggregator takes from the emitted values. Just that field is shuffled and passed
   * to `add`.
   */
  readonly field?: string | undefined;
}

/**
 * Returns the job's reducer if map tasks can aggregate for it partially; otherwise `undefined`. All attempts
 * of a job must get the same answer, or partial results would be mistaken for input values. So the answer
 * must not depend on `map`, because an attempt that is traced after a crash runs a different `map` function.
 */
export function partialAggregatorOf(shuffle: Shuffle): PartialAggregator | undefined {
  const { combine, groupBy } = shuffle;
  const reduce: unknown = shuffle.reduce;
  if (shuffle.merges === true) return undefined;
  // Jobs with `groupBy` are not aggregated early, because their full keys hardly repeat.
  if (typeof reduce !== "object" || combine !== undefined || groupBy !== undefined) return undefined;
  const aggregator = reduce as Aggregator<unknown, unknown>;
  if (aggregatorFacts(aggregator).state === "numbers") return { ...aggregator, isPartial: true };
  const summary = summaryOf(aggregator);
  if (summary === undefined) return undefined;
  const { field } = summary;
  const add = aggregator.add as (state: unknown, value: unknown) => unknown;
  const addTaken = (state: unknown, taken: unknown): unknown => add(state, { [field!]: taken });
  return { ...aggregator, isPartial: true, field, add: field === undefined ? add : addTaken };
}

export function isPartial(fold: unknown): fold is PartialAggregator {
  return typeof fold === "object" && (fold as { readonly isPartial?: unknown }).isPartial === true;
}

/**
 * Returns whether numbers may still be aggregated in the table after a value that is not a number. They may
 * not for `min` and `max`, because ties are decided by the order of the values.
 */
export function keepsTable(combine: unknown): boolean {
  if (!isPartial(combine)) return false;
  const kinds = partsOf(combine).map(({ by }) => by.kind);
  return kinds.some((kind) => kind !== "min" && kind !== "max" && (kinds.length === 1 || kind !== "count"));
}

/** A count and a sum, of values or of partial results. */
export class CountedSum {
  count = 0;
  readonly total: ExactSum = new ExactSum();

  /** Adds the numbers in `bytes[start, end)`. With `isCounted`, the first one is a count. */
  add(bytes: Buffer, start: number, end: number, isCounted: boolean): void {
    let at = start;
    if (isCounted) {
      this.count += decodeNumberAt(bytes, at);
      at = numberEndAt(bytes, at);
    }
    for (; at < end; at = numberEndAt(bytes, at)) this.total.add(decodeNumberAt(bytes, at));
  }
}

/**
 * Aggregates the numbers of the current group, and returns the partial result; empty if no value is a number.
 * For sums, counts and means, `passOn` is called for each value that is not a number. For `min`, `max` and
 * combined aggregators, order matters, so it stops at the first such value and leaves the rest of the group
 * unread.
 */
export function aggregatePartially(
  groups: GroupStream,
  { kind }: PartialAggregator,
  passOn: () => void,
): readonly number[] {
  if (kind === "all") {
    const numbers = summaryOfNumbers(groups);
    return numbers === undefined ? [] : [numbers.count, numbers.least, numbers.greatest, ...numbers.sum];
  }
  if (kind === "min" || kind === "max") {
    const best = extremeOfNumbers(groups, kind === "max");
    return best === undefined ? [] : [best];
  }
  const view = groups.view;
  const sum = new CountedSum();
  let numbers = 0;
  for (; groups.isInGroup; groups.advance()) {
    if (isNumberHead(view.bytes[view.valueStart]!)) {
      sum.add(view.bytes, view.valueStart, view.valueEnd, kind === "mean");
      numbers += 1;
    } else passOn();
  }
  if (numbers === 0) return [];
  return kind === "mean" ? [sum.count, ...sum.total.parts()] : sum.total.parts();
}

/**
 * Consumes the group's values up to the first one that is not a number, and returns their minimum or maximum;
 * `undefined` if there are none.
 */
export function extremeOfNumbers(groups: GroupStream, isMax: boolean): number | undefined {
  const view = groups.view;
  let best: number | undefined;
  for (; groups.isInGroup && isNumberHead(view.bytes[view.valueStart]!); groups.advance()) {
    const candidate = decodeNumberAt(view.bytes, view.valueStart);
    if (best === undefined || Number.isNaN(best) || (isMax ? candidate > best : candidate < best)) {
      best = candidate;
    }
  }
  return best;
}

/**
 * Consumes the group's values up to the first one that is not a number, and returns their count, minimum,
 * maximum and sum; `undefined` if there are none. A value may itself be such a summary, encoded as several
 * numbers.
 */
export function summaryOfNumbers(groups: GroupStream): NumberSummary | undefined {
  const { view } = groups;
  const total = new ExactSum();
  let count = 0;
  let least = Number.NaN;
  let greatest = Number.NaN;
  const extend = (low: number, high: number): void => {
    if (Number.isNaN(least) || low < least) least = low;
    if (Number.isNaN(greatest) || high > greatest) greatest = high;
  };
  for (; groups.isInGroup && isNumberHead(view.bytes[view.valueStart]!); groups.advance()) {
    const { bytes, valueStart, valueEnd } = view;
    const first = decodeNumberAt(bytes, valueStart);
    const second = numberEndAt(bytes, valueStart);
    if (second === valueEnd) {
      count += 1;
      extend(first, first);
      total.add(first);
      continue;
    }
    const third = numberEndAt(bytes, second);
    count += first;
    extend(decodeNumberAt(bytes, second), decodeNumberAt(bytes, third));
    for (let at = numberEndAt(bytes, third); at < valueEnd; at = numberEndAt(bytes, at))
      total.add(decodeNumberAt(bytes, at));
  }
  return count === 0 ? undefined : { count, least, greatest, sum: total.parts() };
}
