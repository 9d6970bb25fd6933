import { type AnyPipeline, count, definePipeline, type Input, jsonLines, sum, topK } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { isPure, isRandom } from "../src/function-traits.js";
import { fingerprintsOf, planOf, stepsOfPipeline } from "../src/index.js";

type Rows = Input<{ a: number; b: number }>;

function stepsOf(plan: (rows: Rows) => unknown) {
  const inputs = { rows: jsonLines({ fields: { a: "number", b: "number" } }) };
  return stepsOfPipeline(
    definePipeline({ name: "p", inputs, plan: ({ rows }) => ({ out: plan(rows) }) as never }) as AnyPipeline,
    {},
  );
}

describe("a fingerprint", () => {
  const printOf = (plan: (rows: Rows) => unknown) => fingerprintsOf(stepsOf(plan)).at(-1)!;

  it("differs with the arguments of a step or of one before it", () => {
    const plans: ((rows: Rows) => unknown)[] = [
      (rows) => rows.keyBy("a").reduce("r", count()),
      (rows) => rows.keyBy("b").reduce("r", count()),
      (rows) => rows.keyBy("a").reduce("r", sum("a")),
      (rows) => rows.keyBy("a").reduce("r", sum("b")),
      (rows) => rows.keyBy("a").reduce("r", topK(1, "b")),
      (rows) => rows.keyBy("a").reduce("r", topK(2, "b")),
    ];
    expect(new Set(plans.map((plan) => printOf(plan).hash)).size).toBe(plans.length);
  });

  it("does not depend on other steps, and says whether a function takes part", () => {
    const alone = printOf((rows) => rows.keyBy("a"));
    expect(printOf((rows) => rows.limit(1) && rows.keyBy("a"))).toEqual(alone);
    expect([alone.usesFunction, printOf((rows) => rows.filter(() => true).keyBy("a")).usesFunction]).toEqual([
      false,
      true,
    ]);
  });
});

it.each<[string, (rows: Rows) => unknown, string[]]>([
  ["top-n", (rows) => rows.orderBy("a").limit(3), ["rows", "limit 3"]],
  ["broadcast-join", (rows) => rows.joinOn(rows.select("a").broadcast(), "a"), ["rows", "rows"]],
  [
    "reduce-in-join",
    (rows) => rows.keyBy("a").join("j", rows.keyBy("b").reduce("r", count())),
    ["rows", "j"],
  ],
  ["partial-aggregation", (rows) => rows.groupBy("a", { n: sum("b") }), ["rows", "by a"]],
  ["store-rows", (rows) => rows.persist(), ["rows", "stored rows"]],
])("the rule %s is named, and leaves these stages", (rule, plan, names) => {
  const { stages, rules } = planOf(stepsOf(plan));
  expect(rules).toContain(rule);
  expect(stages.map(({ name }) => name)).toEqual(names);
});

describe("the source of a function", () => {
  const made = (source: string) => new Function(`return ${source}`)() as () => unknown;

  it.each([
    "(row) => row.a >= 1 && row.b !== 2",
    "([, share = 0], { n }) => (1 - share) / n",
    "function* f({ to }) { const { length } = to; for (const each of to) yield { ...each, length }; }",
    "(line) => line.split(' ').map(Number).filter((n) => n > Math.max(1, 2))",
  ])("shows that it is pure: %s", (source) => expect(isPure(made(source))).toBe(true));

  it.each([
    "(row) => { row.a = 1; }",
    "(row) => (row.a ||= 1)",
    "(row) => (row.a >>= 1)",
    "(row) => ({ id: next++ })",
    "(row) => delete row.a",
    "(row) => row.tags.sort()",
    "(row) => Object.assign(row, {})",
    "(row) => helper(row)",
    "(row) => row.tags.map(helper)",
    "(row) => row.tags.map((tag) => tag.fix())",
    "(row) => row.fix?.()",
    "(row) => table[row.a](row)",
    "(row) => new Date()",
    "(row) => (a = row.list.pop())",
  ])("does not show that it is pure: %s", (source) => expect(isPure(made(source))).toBe(false));

  it("shows chance and the time", () => {
    const sources = [
      "Math.random()",
      "crypto.randomUUID()",
      "Date.now()",
      "new Date()",
      "new Date(row.day)",
      "row.randomScore",
    ];
    expect(sources.map((source) => isRandom(made(`(row) => ${source}`)))).toEqual([
      true,
      true,
      true,
      true,
      false,
      false,
    ]);
  });
});
