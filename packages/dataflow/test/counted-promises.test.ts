import { collect, count, running } from "@fanfold/job";
import { expect, it } from "vitest";
import { type Plan, run } from "./small-runs.js";

const late = count(() => Promise.resolve(false) as never);

it.each<[string, Plan<{ id: number }>]>([
  ["total", (rows) => ({ n: rows.total("n", late) })],
  ["groupBy", (rows) => ({ n: rows.groupBy("id", { late }) })],
  ["groupBy with a list", (rows) => ({ n: rows.groupBy("id", { late, ids: collect("id") }) })],
  ["reduce", (rows) => ({ n: rows.keyBy("id").reduce("n", late) })],
  ["window", (rows) => ({ n: rows.window({ order: "id" }, { n: running(late) }) })],
])("refuses to count a promise in %s", (_, plan) =>
  expect(run([{ id: 1 }], plan)).rejects.toThrow("count returned a promise"),
);
