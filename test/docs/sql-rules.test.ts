/** Checks the Fanfold column of "Where the rules differ from SQL" in docs/coming-from.md. */
import { count, definePipeline, jsonLines, max, mean, sum } from "fanfold";
import { testJob } from "fanfold/testing";
import { expect, it } from "vitest";

// biome-ignore lint/suspicious/noExplicitAny: several cases pass rows that the types would reject.
type Table = any;

function run(plan: (left: Table, right: Table) => Table, left: unknown[], right: unknown[] = []) {
  const pipeline = definePipeline({
    name: "rules",
    inputs: { left: jsonLines(), right: jsonLines() },
    plan: (inputs) => ({ rows: plan(inputs.left, inputs.right), right: inputs.right }),
  });
  return testJob(pipeline, { records: { left, right } });
}

const rowsOf = async (...given: Parameters<typeof run>) => (await run(...given)).outputs.rows;
const column = (...values: unknown[]) => values.map((x) => ({ x }));

it("aggregates no values to 0 and undefined, and counts rows with missing values", async () => {
  const aggregate = (rows: Table) => rows.groupBy([], { sum: sum("x"), mean: mean("x"), rows: count() });
  expect(await rowsOf(aggregate, [])).toEqual([{ sum: 0, mean: undefined, rows: 0 }]);
  expect(await rowsOf(aggregate, column(null, 4))).toEqual([{ sum: 4, mean: 4, rows: 2 }]);
});

it("propagates NaN in a sum, and skips it in a maximum", async () => {
  const aggregate = (rows: Table) => rows.groupBy([], { sum: sum("x"), max: max("x") });
  expect(await rowsOf(aggregate, column(1, Number.NaN))).toEqual([{ sum: Number.NaN, max: 1 }]);
  expect(await rowsOf(aggregate, column(Number.NaN))).toEqual([{ sum: Number.NaN, max: Number.NaN }]);
});

it("matches neither nulls nor strings with numbers in joinOn, but does match bigints", async () => {
  const join = (left: Table, right: Table) => left.joinOn(right, "x", "semi");
  expect(await rowsOf(join, column(null, 1, 2), column(null, 1n, "2"))).toEqual(column(1));
});

it("matches nulls with a warning in a join of pairs, and no keys of different types", async () => {
  const join = (left: Table, right: Table) => left.keyBy("x", "x").join("pairs", right.keyBy("x", "x"));
  const { outputs, warnings } = await run(join, column(null, 1, 2), column(null, 1n, "2"));
  expect(outputs.rows).toEqual([[null, [null, null]]]);
  expect(JSON.stringify(warnings)).toContain("null");
});

it("rejects a column on both sides of a join", async () => {
  const rows = [{ x: 1, shade: "red" }];
  await expect(run((left, right) => left.joinOn(right, "x"), rows, rows)).rejects.toThrow("shade");
});

it("keeps duplicates in a union", async () => {
  expect(await rowsOf((left, right) => left.union(right), [1], [1])).toEqual([1, 1]);
});

it("sorts nulls last in orderBy, and first in sortBy", async () => {
  const rows = column(1, null, 2);
  expect(await rowsOf((left) => left.orderBy("x"), rows)).toEqual(column(1, 2, null));
  expect(await rowsOf((left) => left.orderBy("-x"), rows)).toEqual(column(2, 1, null));
  expect(await rowsOf((left) => left.sortBy("x", ({ x }: Table) => x), rows)).toEqual(column(null, 1, 2));
});
