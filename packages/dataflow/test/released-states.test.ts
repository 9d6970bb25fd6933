/** Reduce tasks read the values that release 1a45e431 wrote to a shuffle, beside the states of this version. */
import {
  type Aggregator,
  all,
  collect,
  count,
  countDistinct,
  max,
  mean,
  savedOf,
  sum,
  topK,
} from "@fanfold/job";
import { encodeValue, ValueEncoder } from "@fanfold/records";
import { expect, it } from "vitest";
import { Accumulators } from "../src/aggregate/accumulators.js";

const room = { set: () => new Set() } as never;

function resultOf(by: Aggregator<unknown, unknown>, records: readonly Uint8Array[]): unknown {
  const states = new Accumulators(by, room);
  states.growTo(1);
  for (const record of records) states.merge(0, Buffer.from(record), 0, record.length);
  return states.finish(0);
}

it("merges saved states with those of accumulators", () => {
  const by = all([count(), sum(), mean(), max(), topK(2), countDistinct()]) as Aggregator<unknown, unknown>;
  const saved = (values: readonly number[]) =>
    encodeValue(
      savedOf(
        by,
        values.reduce((state, value) => by.add(state as never, value), by.initial()),
      ),
    );
  const [own, encoder] = [new Accumulators(by), new ValueEncoder()];
  own.growTo(1);
  for (const part of own.parts) part.add(0, 7);
  own.write(0, encoder);
  expect(resultOf(by, [saved([1, 2.5]), encoder.copy(), saved([1, 8.5])])).toEqual([
    5,
    20,
    4,
    8.5,
    [8.5, 7],
    4,
  ]);
});

it("adds single rows where the plan does not merge", () => {
  const by = { ...all([count(), collect()]), takesRows: true } as Aggregator<unknown, unknown>;
  expect(resultOf(by, [encodeValue([1, "a"]), encodeValue([1, [2]])])).toEqual([2, ["a", [2]]]);
});
