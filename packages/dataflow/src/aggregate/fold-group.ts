/**
 * Runs a built-in aggregator over the current group. Numbers are read directly from the bytes, without objects or
 * iterators. `min` and `max` continue with JavaScript values at the first one that is not a number.
 */

import type { Aggregator } from "@fanfold/job";
import { decodeValueAt, isNumberHead } from "@fanfold/records";
import type { GroupStream } from "../group/group-stream.js";
import type { Pace } from "../pace.js";
import type { TaskRoom } from "./accumulator.js";
import { Accumulators } from "./accumulators.js";
import {
  CountedSum,
  extremeOfNumbers,
  isPartial,
  type PartialAggregator,
  summaryOfNumbers,
} from "./partial-aggregation.js";

type AnyAggregator = Aggregator<unknown, unknown>;

/** Merging a state of this size takes far longer than reading the clock. */
const largeStateBytes = 2 ** 14;

/** Consumes the rest of a group and returns its aggregate. */
export type GroupFold = (groups: GroupStream) => unknown;

/** Returns the fold of groups whose values are the saved states of an aggregator. */
export function foldOfStates(by: AnyAggregator, room: TaskRoom, pace: Pace): GroupFold {
  const states = new Accumulators(by, room);
  return (groups) => mergeStates(groups, states, pace).finish(0);
}

/** Consumes the rest of the group, and returns `states` with its merged states as the group 0. */
export function mergeStates(groups: GroupStream, states: Accumulators, pace?: Pace): Accumulators {
  const { view } = groups;
  states.size = 0;
  states.growTo(1);
  for (; groups.isInGroup; groups.advance()) {
    states.merge(0, view.bytes, view.valueStart, view.valueEnd);
    // One group may be the whole task, and the executor collects garbage only when it hears of progress.
    if (view.valueEnd - view.valueStart >= largeStateBytes) pace?.report();
  }
  return states;
}

/** Consumes the rest of the group and returns the aggregator's result. The values may be partially aggregated. */
export function foldGroup(groups: GroupStream, aggregator: AnyAggregator): unknown {
  switch (aggregator.kind) {
    case "count":
      return isPartial(aggregator) ? totalOfGroup(groups, aggregator) : countGroup(groups);
    case "sum":
    case "mean":
      return totalOfGroup(groups, aggregator);
    case "min":
      return extremeOfGroup(groups, aggregator, false);
    case "max":
      return extremeOfGroup(groups, aggregator, true);
    case "all":
      return isPartial(aggregator) ? foldSummaries(groups, aggregator) : foldValues(groups, aggregator);
    case "first": {
      const view = groups.view;
      return decodeValueAt(view.bytes, view.valueStart, view.valueEnd);
    }
    default:
      return foldValues(groups, aggregator);
  }
}

function foldValues(groups: GroupStream, aggregator: AnyAggregator): unknown {
  return aggregator.finish(foldRest(groups, aggregator, aggregator.initial()) as never);
}

/**
 * Aggregates a group that mixes partial results (count, minimum, maximum and sum), single numbers and other
 * values, in any order.
 */
function foldSummaries(groups: GroupStream, aggregator: PartialAggregator): unknown {
  const { view } = groups;
  let state = aggregator.initial();
  while (groups.isInGroup) {
    const numbers = summaryOfNumbers(groups);
    if (numbers !== undefined) state = aggregator.addNumbers!(state as never, numbers);
    for (; groups.isInGroup && !isNumberHead(view.bytes[view.valueStart]!); groups.advance())
      state = aggregator.add(state as never, decodeValueAt(view.bytes, view.valueStart, view.valueEnd));
  }
  return aggregator.finish(state as never);
}

function countGroup(groups: GroupStream): number {
  let count = 0;
  for (; groups.isInGroup; groups.advance()) count += 1;
  return count;
}

/** Returns the sum or mean of the rest of the group. @throws the aggregator's error for a value that it cannot take */
function totalOfGroup(groups: GroupStream, aggregator: AnyAggregator): unknown {
  const isMean = aggregator.kind === "mean";
  const sum = new CountedSum();
  const others = addUp(groups, aggregator, sum, isMean && isPartial(aggregator));
  const { total, count } = sum;
  if (others === undefined) return isMean ? total.dividedBy(count) : total.value;
  const numbers = { count, sum: total.parts(), least: Number.NaN, greatest: Number.NaN };
  return aggregator.finish(aggregator.addNumbers!(others as never, numbers) as never);
}

/**
 * Adds the numbers of the rest of the group to `sum`; each value may be a partial sum of several. Returns the aggregator's state after the
 * other values, such as bigints and nulls; `undefined` if there are none.
 */
export function addUp(
  groups: GroupStream,
  aggregator: AnyAggregator,
  sum: CountedSum,
  isCounted: boolean,
): unknown {
  const view = groups.view;
  let others: unknown;
  for (; groups.isInGroup; groups.advance()) {
    const { bytes, valueStart, valueEnd } = view;
    if (isNumberHead(bytes[valueStart]!)) {
      sum.add(bytes, valueStart, valueEnd, isCounted);
      if (!isCounted) sum.count += 1;
    } else
      others = aggregator.add(
        (others ?? aggregator.initial()) as never,
        decodeValueAt(bytes, valueStart, valueEnd),
      );
  }
  return others;
}

function extremeOfGroup(groups: GroupStream, aggregator: AnyAggregator, isMax: boolean): unknown {
  const best = extremeOfNumbers(groups, isMax);
  return groups.isInGroup ? foldRest(groups, aggregator, best ?? aggregator.initial()) : best;
}

/** Aggregates the rest of the group as JavaScript values, starting with `state`. */
function foldRest(groups: GroupStream, aggregator: AnyAggregator, state: unknown): unknown {
  const view = groups.view;
  let folded = state;
  for (; groups.isInGroup; groups.advance()) {
    const value = decodeValueAt(view.bytes, view.valueStart, view.valueEnd);
    folded = aggregator.add(folded as never, value);
  }
  return folded;
}
