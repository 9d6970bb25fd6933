import { definePipeline, type Rows, type Stage, textLines } from "@fanfold/job";
import { expect, it } from "vitest";
import { planOf, sameStages, stepsOfPipeline } from "../src/index.js";

function planned(plan: (texts: Rows<string>) => Rows<unknown>, earlier?: readonly Stage[]) {
  const steps = stepsOfPipeline(
    definePipeline({
      name: "test",
      inputs: { texts: textLines() },
      plan: ({ texts }) => ({ out: plan(texts) }),
    }),
    {},
  );
  return { steps, plan: planOf(steps, { earlier }) };
}

const model = (texts: Rows<string>) =>
  texts.mapAsync("embed", String, { concurrency: 1, open: Object }).needs({ gpu: 1 });

it("needs() after an async step reaches its calls, and later functions that may use the resource", () => {
  const needing = (plan: Parameters<typeof planned>[0]) =>
    planned(plan).plan.stages.flatMap(({ name, needs }) => (needs ? [name] : []));
  expect(needing((texts) => model(texts).distinct())).toEqual(["embed"]);
  expect(needing((texts) => model(texts).map((text) => process.env[text]))).toEqual([
    "embed",
    "embed results",
  ]);
});

it("a resumed job keeps the stages of a plan that has no limit on tasks", () => {
  const before = planned((texts) => texts.mapAsync("embed", String).needs({ gpu: 2 }));
  expect(sameStages(before, planned(model)).size).toBe(0);
  expect(sameStages(before, planned(model, before.plan.stages)).size).toBe(3);
});
