import { type AnyPipeline, count, definePipeline, type Input, jsonLines, sum, topK } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { cannot } from "../src/effects/effects.js";
import { withoutBundle } from "../src/effects/job-code.js";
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
  const effectsOf = (f: () => unknown, isPlain = true) =>
    withoutBundle.effectsOf(f, isPlain ? "row" : "none");
  const isHarmless = (f: () => unknown, isPlain: boolean) =>
    cannot(effectsOf(f, isPlain), "modifies", "keeps", "acts");
  const isPure = (f: () => unknown, isPlain: boolean) =>
    isHarmless(f, isPlain) && cannot(effectsOf(f, isPlain), "hasState", "draws");
  const isSelfContained = (f: () => unknown) => cannot(effectsOf(f), "leaks", "keeps");
  const isRandom = (f: () => unknown) => effectsOf(f).draws === "does";

  it.each([
    "(row) => row.a >= 1 && row.b !== 2",
    "([, share = 0], { n }) => (1 - share) / n",
    "function* f({ to }) { const { length } = to; for (const each of to) yield { ...each, length }; }",
    "(line) => line.split(' ').map(Number).filter((n) => n > Math.max(1, 2))",
  ])("shows that it is pure: %s", (source) => expect(isPure(made(source), true)).toBe(true));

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
    "(row) => { for (const [name, value] of Object.entries(row)) row[name] = value; }",
    "(row) => { for (row.a of [1]); }",
    "(row) => ([row.a] = [1])",
    "(row) => { { let n; } n = 1; }",
    "(row) => prices.get(row)",
    "(row, { prices }) => prices.get(row)",
    "(row) => { const own = prices; return own.get(row); }",
    "(row) => (row.a ? prices : row).get(row)",
    "(row) => [row].map(Object.freeze)",
    "(row) => JSON.stringify(row, helper)",
    "(row) => tag`text`",
    "(row, Math) => Math.max(row)",
    "function () { return arguments[1].get(this); }",
    "() => ids.next + 1",
  ])("does not show that it is pure: %s", (source) => expect(isPure(made(source), true)).toBe(false));

  it("proves nothing about a method unless its receiver is plain data", () => {
    const f = made("(row) => row.name.trim() === params.name");
    expect([isHarmless(f, true), isHarmless(f, false)]).toEqual([true, false]);
  });

  it.each([
    ["(line) => ({ ...JSON.parse(line), net: line.length * rate })", true],
    ["(row) => { row.tags.sort(); return row; }", true],
    ["(row) => ({ tier: tiers[row.tier] })", false],
    ["(row, { all }) => [row, all]", false],
    ["(row) => ({ get n() { return 1; } })", false],
  ])("shows whether %s returns only plain data of its own", (source, expected) => {
    expect(isSelfContained(made(source))).toBe(expected);
  });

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
