/** `===` on fields whose types the plan does not know is judged by their values. */
import { describe, expect, it } from "vitest";
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { inJob, inScript, type Plan } from "./both-runs.js";

// biome-ignore lint/suspicious/noExplicitAny: the steps are combined freely, which no one type of rows describes
type Any = any;
const { count }: Any = fanfold;

describe.each([
  ["a script", inScript],
  ["a job", inJob],
] as const)("in %s, === on two fields", (_, run) => {
  const stays = [0, 1, 2].map((n) => ({
    shop: n,
    from: new Date(n),
    to: new Date(2),
    a: [n],
    b: [2],
    c: [7],
  }));
  const same = (row: Any) => row.from === row.to;

  it.each<Plan>([
    (rows) => rows.filter(same),
    (rows) =>
      rows.withFields({ day: (row: Any) => new Date(+row.from) }).map((row: Any) => row.day !== row.to),
    (rows) => rows.groupBy([], { n: count(same) }),
    (rows) => rows.keyBy(same).reduce("n", count()),
    (rows) => rows.filter((row: Any) => row.a === row.b),
    (rows) =>
      rows.select("from").joinOn(rows.select("to"), [], { where: (a: Any, b: Any) => a.from === b.to }),
  ])("gets a warning for objects: %s", async (plan) => {
    expect((await run(plan, stays)).codes).toEqual(["OBJECTS_COMPARED"]);
  });

  it.each<Plan>([
    (rows) => rows.filter((row: Any) => +row.from === +row.to),
    (rows) => rows.withFields({ n: () => 1 }).filter((row: Any) => row.shop === row.n),
    (rows) => rows.map((row: Any) => ({ ...row, to: row.from })).filter(same),
    (rows) => rows.filter((row: Any) => row.a === row.c),
    (rows) => rows.filter((row: Any) => row.from === row.to || row.from.getTime() === row.to.getTime()),
  ])("gets none if the answer is right: %s", async (plan) => {
    expect((await run(plan, stays)).codes).toEqual([]);
  });
});
