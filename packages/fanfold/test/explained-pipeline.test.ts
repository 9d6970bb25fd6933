/** The steps of a pipeline's stages are said in the words of a job's. */

import { compile } from "@fanfold/dataflow";
import type { AnyPipeline } from "@fanfold/job";
import { collect, csv, definePipeline, sum } from "fanfold";
import { expect, it } from "vitest";
import { hintsOfPipeline, stepsOfStage } from "../src/workbench/explain-pipeline.js";

const sales = definePipeline({
  name: "sales",
  inputs: { orders: csv({ fields: { customer: "int32", amount: "number" } }) },
  plan: ({ orders }) => ({
    sums: orders.keyBy("customer", "amount").reduce("by customer", sum()),
    lists: orders
      .filter(({ amount }) => amount > 1)
      .keyBy("customer", "amount")
      .reduce("all of a customer", collect()),
  }),
});
const alone = definePipeline({
  name: "alone",
  inputs: { orders: csv({ fields: { customer: "int32", amount: "number" } }) },
  plan: ({ orders }) => ({ sums: orders.keyBy("customer", "amount").reduce("by customer", sum()) }),
});

function told(pipeline: unknown, skipBadRecords: number): { steps: string[]; hints: readonly string[] } {
  const steps = compile(pipeline as AnyPipeline, {});
  const { stages } = steps.plan();
  const options = { skipBadRecords };
  const each = stages.flatMap((stage) => stepsOfStage(steps, stage, options).map(({ what }) => what));
  return { steps: each, hints: hintsOfPipeline(steps, stages, options) };
}

it("says which stages work on the bytes of the input, and what keeps them from it", () => {
  const { steps, hints } = told(alone, 0);
  expect(steps).toContain("map by keyBy() on the bytes of the input, field by field");
  expect(steps).toContain("reduce by sum() in a flat table");
  expect(hints).toEqual([]);
  const skipping = told(alone, 1);
  expect(skipping.steps).toContain("map by keyBy() on each record");
  expect(skipping.steps).toContain("reduce by sum()");
  expect(skipping.hints).toEqual([expect.stringContaining("skipBadRecords")]);
});

it("says what begins before the shuffle, for each step that reads it", () => {
  const { steps } = told(sales, 0);
  expect(steps).toContain('pre-aggregate "by customer" by sum() in a flat table, while values are numbers');
  expect(steps.filter((what) => what.startsWith("map by"))).toEqual([
    "map by keyBy() on each record",
    "map by keyBy() on each record",
  ]);
  expect(steps.join()).not.toContain('pre-aggregate "all of a customer"');
});
