import { defineAggregator, definePipeline, jsonLines } from "@fanfold/job";
import { expect, it } from "vitest";
import { stepsOfPipeline } from "../src/builder/builder.js";
import { noteBundle } from "../src/effects/job-code.js";

const helpers = `var shared = [0], gold = [1];
  function addTo(sums, v) { for (let i = 0; i < v.length; i++) sums[i] += v[i]; return sums; }`;

it.each([
  ["() => new Float64Array(2)", "(sums, { v }) => addTo(sums, v)", false],
  ["() => ({ n: 0, sums: [0] })", "({ n, sums }, { v }) => ({ n: n + 1, sums: addTo(sums, v) })", false],
  ["() => [0]", "(sums, { v }) => { v.forEach((x, i) => { sums[i] += x; }); return sums; }", false],
  ["() => shared", "(sums, { v }) => addTo(sums, v)", true],
  ["() => [0]", "(sums, { v }) => addTo(v, sums)", true],
  ["() => null", "(sums, { v }) => sums ? addTo(sums, v) : v", true],
  ["() => []", "(all, { v }) => { all.push({ v }); return all; }", true],
  ["() => 0", "(n, { v }) => n + v.pop()", true],
  ["() => 0", "(n, { v }) => n + (v === gold)", true],
  ["() => 0", "(n, { v, w }) => n + (v === w)", true],
  ["() => 0", "(n, { v }) => n + new Set(v).size", true],
  ["() => 0", "(n, { v }) => n + imported(v)", true],
])("an aggregator of %s and %s is guarded: %s", (initial, add, isGuarded) => {
  const text = `({ initial: ${initial}, add: ${add} })`;
  const by = defineAggregator<unknown, unknown>(new Function(`${helpers}; return ${text}`)());
  const pipeline = definePipeline({
    name: "sums",
    inputs: { rows: jsonLines<{ k: string }>() },
    plan: ({ rows }) => ({ result: rows.groupBy("k", { by }) }),
  });
  noteBundle(pipeline, () => `${helpers}; use${text};`);
  const step = stepsOfPipeline(pipeline, {}).steps.find((each) => each.type === "groupBy")!;
  expect("addUncopied" in step.aggregators[0]!).toBe(isGuarded);
});
