import { count, csv, delta, sum } from "@fanfold/job";
import { expect, it } from "vitest";
import { compile, compileAccepted } from "../src/index.js";
import { type Plan, pipelineOf, run } from "./small-runs.js";

type Row = { id: number; v: number };
const warningsOf = (plan: Plan<Row>) =>
  compile(pipelineOf(plan), {}).pipeline!.warnings!.map(({ text }) => text);
const table = (options: object) =>
  delta({ fields: { id: "int32", v: "int32?" }, upsert: ["id"], ...options });

it.each<Plan<Row>>([
  (rows) => ({ a: rows.select("id").total("t", sum("v" as never)) }),
  (rows) => ({ a: rows.select("id", "v").joinOn(rows.select("id", "v") as never, "id" as never) }),
  (rows) => ({ a: rows.select("id").write(table({ deleteIf: "gone" })) }),
  (rows) => ({ a: rows.write(csv(), { files: 0 }) }),
])("refuses a plan only at its submission (%#)", (plan) => {
  expect(() => compile(pipelineOf(plan), {})).toThrow(expect.objectContaining({ code: "JOB_INVALID" }));
  const { digest } = compileAccepted(pipelineOf(plan), {});
  compile(pipelineOf(plan), {}, digest).check(digest);
});

it("refuses to run the stages of a plan that was made from other steps", () => {
  const [plain, sized] = [{}, { files: 2 }].map((size) =>
    pipelineOf((rows) => ({ a: rows.write(csv(), size) })),
  );
  expect(() => compile(sized!, {}, compile(plain!, {}).digest)).toThrow(
    expect.objectContaining({ code: "PLAN_DIFFERS" }),
  );
});

it.each([0, "utf8", { delimiter: ";" }, { file: "a.csv" }])("write refuses %j", (given) => {
  expect(() => warningsOf((rows) => ({ a: rows.write(csv(), given as never) }))).toThrow(
    /is not an (object of )?option/,
  );
});

it.each<[RegExp, Plan<Row>]>([
  [/"v", which newer/, (rows) => ({ a: rows.select("id").write(table({ newer: "v" })) })],
  [
    /"v", which newer/,
    (rows) => ({
      a: rows
        .map(({ id }) => ({ id }))
        .limit(1)
        .write(table({ newer: "v" })),
    }),
  ],
  [
    /"gone", which deleteIf/,
    (rows) => ({ a: rows.map(({ id }) => ({ id })).write(table({ deleteIf: "gone" })) }),
  ],
  [
    /them: "size" \(plan-checks.test.ts:\d+\), map\(\) after "size" \(plan-checks.test.ts:\d+\)\./,
    (rows) => rows.total("size", count()).map(String) && { rows },
  ],
  [/them: filter\(\) after "rows" \(plan-checks.test.ts:\d+\)\./, (rows) => rows.filter(Boolean) && { rows }],
  [/them: write\(\) after "rows" \(plan-checks.test.ts:\d+\)\./, (rows) => rows.write(csv()) && { rows }],
])("warns %s", (warning, plan) => {
  expect(warningsOf(plan)).toEqual([expect.stringMatching(warning)]);
});

it("warns if no undeclared row has the field that newer names", async () => {
  const { warnings } = await run([{ id: 1, V: 2 }], (rows) => ({ a: rows.write(table({ newer: "v" })) }));
  expect(warnings).toEqual([expect.stringMatching(/newer of the output a: .* no field "v"/)]);
});

it.each<Plan<Row>>([
  (rows) => ({ a: rows.split({ odd: ({ id }) => id % 2 === 1 }).rest.write(csv(), { files: 2 }) }),
  (rows) => ({ a: rows.select("id", "v").write(table({ newer: "v" })) }),
  (rows, { repeat }) => ({
    a: repeat("r", rows.select("id"), 3, (next) => ({ next, done: next.total("n", count()).map(Boolean) })),
  }),
])("does not warn about branches, loops or added steps (%#)", (plan) => {
  expect(warningsOf(plan)).toEqual([]);
});
