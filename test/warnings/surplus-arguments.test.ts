/** Aggregators and window functions with the arguments that they have in SQL or Spark. */
import { describe, expect, it } from "vitest";
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { inScript } from "./both-runs.js";

// biome-ignore lint/suspicious/noExplicitAny: the steps are combined freely, which no one type of rows describes
type Any = any;
type Row = Record<string, number>;
const { count, fillDown, pivot, rowNumber }: Any = fanfold;
const sales = [0, 1, 2].map((at) => ({ shop: 1, item: at % 2, at, name: "Ulm" }));

describe("surplus arguments", () => {
  const { corr, lag, quantiles, running, stddev, sum, topK }: Any = fanfold;
  const isFirst = (row: Row) => row["item"] === 0;
  const grouped = (by: unknown) => inScript((rows) => rows.groupBy("shop", { by }), sales);
  const windowed = (by: unknown) => inScript((rows) => rows.window({ order: "at" }, { by }), sales);

  it("are refused", () => {
    const names =
      "mean min max first last collect distinct median mode variance approxDistinct minBy maxBy countDistinct";
    const calls = [
      ...names.split(" ").map((name) => () => (fanfold as Any)[name]("at", "item")),
      () => sum("at", isFirst),
      () => count(isFirst, true),
      () => stddev("at", { population: true }),
      () => topK(1, "at", "desc"),
      () => corr("at", "item", "spearman"),
      () => quantiles("at", "item", [0.5]),
      () => pivot("item", [0], sum("at"), 0),
      () => lag("at", 1, 0),
      () => running(sum("at"), { rows: 2 }),
      () => rowNumber("at"),
    ];
    for (const call of calls) expect(call).toThrow("gets more arguments than it takes");
  });

  it("pass if they are undefined, or come from map()", async () => {
    for (const by of [sum("at", undefined), ...["at", "item"].map(sum)])
      expect((await grouped(by)).codes).toEqual([]);
    for (const by of ["at", "item"].map(fillDown)) expect((await windowed(by)).codes).toEqual([]);
  });
});
