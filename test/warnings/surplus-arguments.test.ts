/** Aggregators and window functions with the arguments that they have in SQL or Spark. */
import { describe, expect, it } from "vitest";
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { inScript } from "./both-runs.js";

// biome-ignore lint/suspicious/noExplicitAny: the steps are combined freely, which no one type of rows describes
type Any = any;
type Row = Record<string, number>;
const { count, fillDown, overGroup, pivot, rowNumber }: Any = fanfold;
const sales = [0, 1, 2].map((at) => ({ shop: 1, item: at % 2, at, name: "Ulm" }));

describe("surplus arguments", () => {
  const { all, corr, countDistinct, lag, maxBy, quantiles, running, stddev, sum, topK }: Any = fanfold;
  const isFirst = (row: Row) => row["item"] === 0;
  const grouped = (by: unknown) => inScript((rows) => rows.groupBy("shop", { by }), sales);
  const windowed = (by: unknown) => inScript((rows) => rows.window({ order: "at" }, { by }), sales);

  it("get a warning, also inside another aggregator", async () => {
    const aggregators = [
      ...[
        "mean",
        "min",
        "max",
        "first",
        "last",
        "collect",
        "distinct",
        "median",
        "mode",
        "variance",
        "approxDistinct",
        "minBy",
      ].map((name) => (fanfold as Any)[name]("at", "item")),
      ...[sum("at", isFirst), maxBy("name", "at"), countDistinct("at", "item"), count(isFirst, true)],
      ...[stddev("at", { population: true }), topK(1, "at", "desc"), corr("at", "item", "spearman")],
      ...[
        quantiles("at", "item", [0.5]),
        all({ n: sum("at", isFirst) }),
        pivot("item", [0], sum("at", isFirst))[0],
      ],
    ];
    for (const by of aggregators) expect((await grouped(by)).codes, by.kind).toContain("OPTION_IGNORED");
    for (const by of [
      lag("at", 1, 0),
      running(sum("at"), { rows: 2 }),
      overGroup(sum("at", isFirst)),
      rowNumber("at"),
    ])
      expect((await windowed(by)).codes).toEqual(["OPTION_IGNORED"]);
  });

  it("get none if they are undefined, or come from map()", async () => {
    for (const by of [sum("at", undefined), ...["at", "item"].map(sum)])
      expect((await grouped(by)).codes).toEqual([]);
    for (const by of ["at", "item"].map(fillDown)) expect((await windowed(by)).codes).toEqual([]);
  });
});
