import { readFileSync } from "node:fs";
import { type AnyPipeline, definePipeline, jsonLines, type Plan, type Rows } from "@fanfold/job";
import { expect, it, onTestFinished } from "vitest";
import { makeFolder } from "./memory-ports.js";
import { runPipeline } from "./pipeline-runs.js";

/** The plans that the planner made of these pipelines while it had the rule `filter-join`. */
const stored: Record<string, Plan> = JSON.parse(
  readFileSync(new URL("filtered-joins.json", import.meta.url), "utf8"),
);

type Sides = Record<"sales" | "items", Rows<{ id: number }>>;

it.each([
  ["flat", ({ sales, items }: Sides) => sales.joinOn(items, "id"), { id: 2, price: 5, name: "pear" }],
  [
    "keyed",
    ({ sales, items }: Sides) => sales.keyBy("id").join("both", items.keyBy("id")),
    [
      2,
      [
        { id: 2, price: 5 },
        { id: 2, name: "pear" },
      ],
    ],
  ],
])("a stored plan with a Bloom filter still gives the matches of a %s join", async (name, join, match) => {
  const folder = makeFolder();
  onTestFinished(folder.remove);
  const pipeline = definePipeline({
    name: "stored",
    inputs: { sales: jsonLines<{ id: number }>(), items: jsonLines<{ id: number }>() },
    plan: (sides) => ({ [name]: join(sides) as Rows<unknown> }),
  }) as AnyPipeline;
  const inputs = {
    sales: [1, 2].map((id) => ["/sales", { id, price: 5 }] as const),
    items: [2, 3].map((id) => ["/items", { id, name: "pear" }] as const),
  };
  const plan = stored[name]!;
  expect(JSON.stringify(plan)).toContain('"isKeys":true');
  const outputs = await runPipeline(pipeline, inputs, folder.path, { partitions: 2, splitRecords: 1, plan });
  expect(outputs).toEqual({ [name]: [match] });
});
