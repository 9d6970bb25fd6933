/** The traps in functions are found in the code that compilers, minifiers and coverage tools make of them. */
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { tempFolder } from "../harness/fanfold-process.js";
import { breadthIf } from "../tags.js";

const require = createRequire(import.meta.url);
const babel = (code: string): string =>
  require("@babel/core").transformSync(code, {
    presets: [[require.resolve("@babel/preset-env"), { targets: { ie: "11" }, modules: false }]],
    configFile: false,
    sourceType: "module",
  }).code;
const terser = (code: string): string => require("terser").minify_sync(code, { module: true }).code;
const tsc = (code: string): string =>
  require("typescript-5").transpileModule(code, { compilerOptions: { target: "es5", module: "esnext" } })
    .outputText;
const istanbul = (code: string): string =>
  require("istanbul-lib-instrument").createInstrumenter({ esModules: true }).instrumentSync(code, "job.js");

const tools: Record<string, (code: string) => string> = {
  "no tool": (code) => code,
  "tsc for ES5": tsc,
  Babel: babel,
  terser,
  istanbul,
  "Babel and terser": (code) => terser(babel(code)),
};

/** The code of the warning, the steps that have the trap, and the same steps without it. */
const traps = [
  ["BIGINT_AS_NUMBER", ".filter(({ year }) => year === 2024)", ".filter(({ year }) => year === 2024n)"],
  [
    "BIGINT_AS_NUMBER",
    ".map((row) => ({ ...row, one: 1 })).filter((row) => [2023, 2024].includes(row.year))",
    ".map((row) => ({ ...row, year: Number(row.year) })).filter((row) => [2023, 2024].includes(row.year))",
  ],
  [
    "DATA_UNUSUAL",
    ".map(({ sold, year }) => { const share = sold / year; return { share }; })",
    ".map(({ sold, year }) => { const share = Number(sold) / Number(year); return { share }; })",
  ],
  [
    "DATE_AS_TEXT",
    '.map((row) => ({ ...row, one: 1 })).filter((row) => row.Age > 1 && row.day >= "2024-03-01")',
    '.map((row) => ({ ...row, one: 1 })).filter((row) => row.Age > 1 && row.day >= new Date("2024-03-01"))',
  ],
  [
    "DATE_AS_TEXT",
    '.filter(({ day }) => day === "2024-03-04")',
    '.filter(({ day }) => day == "2024-03-04" && day.getDay())',
  ],
  [
    "FIELD_MISSING",
    ".map(({ Age, rebate }) => Age - rebate * 2)",
    ".map(({ Age, rebate = 0 }) => Age - rebate * 2)",
  ],
  ["FIELD_MISSING", ".filter((row) => (row.age ?? 0) > 18)", ".filter((row) => (row.Age ?? 0) > 18)"],
  ["FIELD_MISSING", ".map((row) => [row.country])", ".map((row) => [row.country?.trim()])"],
  [
    "OBJECTS_COMPARED",
    '.filter(({ day }) => day === new Date("2024-03-04"))',
    '.filter(({ day }) => +day === +new Date("2024-03-04"))',
  ],
  ["ARGUMENT_MISREAD", ".filter((row, index) => index > 0)", ".filter((row, side) => row.Age > 0 && side)"],
  [
    "ARGUMENT_MISREAD",
    '.mapAsync("ask", (row, index) => ({ age: row.Age, id: index + 1, text: index.toString() }))',
    '.mapAsync("ask", (row, { idempotencyKey, resource }) => ({ age: row.Age * resource, id: idempotencyKey }), { open: () => 2 })',
  ],
] as const;

let cluster: fanfold.LocalCluster;
beforeAll(async () => {
  cluster = await fanfold.LocalCluster.start({ workers: 1 });
});
afterAll(async () => {
  await cluster.close();
});

const fields = { year: "bigint", sold: "bigint", day: "date", Age: "int32" } as const;

async function table(): Promise<string> {
  const path = join(tempFolder(), "people.parquet");
  const row = { year: 2024n, sold: 7n, day: new Date("2024-03-04"), Age: 30 };
  await fanfold.from([row]).save(path, fanfold.parquet({ fields }));
  return path;
}

describe.each(Object.entries(tools))("after %s", (tool, compile) => {
  const inJobs = breadthIf(tool !== "no tool");
  const inScripts = breadthIf(tool !== "no tool" && tool !== "Babel and terser");

  async function codesInScript(steps: string): Promise<readonly string[]> {
    const code = compile(`globalThis.steps = (rows) => rows${steps};`).replace(/export ?\{\};?/, "");
    onTestFinished(() => void Reflect.deleteProperty(globalThis, "steps"));
    const chain = new Function(`${code};\nreturn globalThis.steps;`)()(
      fanfold.from(await table(), fanfold.guess({ fields })),
    );
    return (await chain.save(join(tempFolder(), "out.jsonl"), { failOnWarnings: false, onWarning() {} }))
      .warningCodes;
  }

  async function codesInJob(steps: string, top = ""): Promise<readonly string[]> {
    const dir = tempFolder();
    const source = `import { from, guess } from "fanfold"; ${top}
      export default from(${JSON.stringify(await table())}, guess({ fields: ${JSON.stringify(fields)} }))${steps};`;
    writeFileSync(join(dir, "job.mjs"), compile(source));
    const run = await fanfold.runJob(join(dir, "job.mjs"), {
      cluster,
      out: join(dir, "out"),
      failOnWarnings: false,
    });
    return (await run.result().finally(() => run.close())).warningCodes ?? [];
  }

  it.each(traps)(
    "a script gets %s for %s, but not for correct code",
    inScripts,
    async (code, wrong, right) => {
      expect([await codesInScript(wrong), await codesInScript(right)]).toEqual([[code], []]);
    },
  );

  it.each(traps)("a job gets %s for %s, but not for correct code", inJobs, async (code, wrong, right) => {
    expect([await codesInJob(wrong), await codesInJob(right)]).toEqual([[code], []]);
  });

  it.each([
    ["let format;", "(format ??= new Intl.NumberFormat()).format(row.Age)", []],
    [
      "const memo = new Map(); const f = (n) => { if (!memo.has(n)) memo.set(n, n * 2); return memo.get(n); };",
      "f(row.Age)",
      [],
    ],
    ["const memo = {}; const f = (n) => memo[n] || (memo[n] = n * 2);", "f(row.Age)", []],
    [
      "const ids = new Map(); const f = (n) => { if (!ids.has(n)) ids.set(n, ids.size); return ids.get(n); };",
      "f(row.Age)",
      ["OUTER_STATE"],
    ],
    ["const seen = {}; const f = (n) => seen[n] || (seen[n] = true);", "f(row.Age)", ["OUTER_STATE"]],
    ["const first = new Map();", "first.get(row.Age) ?? first.set(row.Age, row.day).size", ["OUTER_STATE"]],
    ["const digit = /\\d/g;", "((digit.lastIndex = 0), digit.test(row.Age))", []],
    ["let first;", "(first ??= row.Age)", ["OUTER_STATE"]],
  ])(
    "a cache is no outer state, but what depends on earlier rows is: %s %s",
    inJobs,
    async (top, value, codes) => {
      expect(await codesInJob(`.map((row) => ${value})`, top)).toEqual(codes);
    },
  );

  it("helpers and memoized functions are no outer state, but a counter is", inJobs, async () => {
    const memoize = JSON.stringify(require.resolve("lodash/memoize"));
    const top = `import memoize from ${memoize}; const twice = memoize((n) => 2 * n); let calls = 0;`;
    const copy = "({ Age, ...rest }) => ({ ...rest, list: [...[Age], 1], twice: twice(Age) })";
    expect(await codesInJob(`.map(${copy})`, top)).toEqual([]);
    expect(await codesInJob(".map((row) => ({ ...row, n: (calls += 1) }))", top)).toEqual(["OUTER_STATE"]);
  });
});

it("follows the types through a sum and an async step", async () => {
  const codesOf = async (rows: fanfold.Rows<unknown>) =>
    (await rows.save(join(tempFolder(), "out.jsonl"), { failOnWarnings: false, onWarning() {} }))
      .warningCodes;
  const rows = fanfold.from(await table(), fanfold.guess({ fields }));
  const sums = rows.groupBy("Age", {
    sold: fanfold.sum("sold"),
    years: fanfold.sum("year"),
    n: fanfold.count(),
  });
  expect(await codesOf(sums.map(({ sold, years }) => sold / years))).toEqual(["DATA_UNUSUAL"]);
  expect(await codesOf(sums.filter(({ n }) => n === 1))).toEqual([]);
  const labelled = rows.mapAsync("label", async (row) => ({ ...row, label: await Promise.resolve(1) }));
  expect(await codesOf(labelled.map((row) => Object(row).Age + Object(row).label))).toEqual([]);
  expect(await codesOf(labelled.filter(({ age }: Record<string, number>) => age! > 1))).toEqual([
    "FIELD_MISSING",
  ]);
});

it.each<[string[], (row: { day: Temporal.PlainDate; end: Temporal.PlainDate }) => boolean]>([
  [["OBJECTS_COMPARED"], ({ day, end }) => day === end],
  [["OBJECTS_COMPARED"], ({ day }) => day !== Temporal.PlainDate.from("2024-03-04")],
  [["DATE_AS_TEXT"], ({ day }) => day === ("2024-03-04" as unknown)],
  [[], ({ day, end }) => day.equals("2024-03-04") || day === end],
  [[], ({ day, end }) => day === end || Temporal.PlainDate.compare(day, end) < 0],
])("gives %j for Temporal values in %s", async (codes, test) => {
  const path = join(tempFolder(), "days.csv");
  writeFileSync(path, "day,end\n2024-03-04,2024-03-04\n");
  const rows = fanfold.from(path, fanfold.csv({ fields: { day: "plain_date", end: "plain_date" } }));
  const saved = await rows
    .filter(test)
    .save(join(tempFolder(), "out.jsonl"), { failOnWarnings: false, onWarning() {} });
  expect(saved.warningCodes).toEqual(codes);
  for (const text of saved.warnings) expect(text).toContain("equals(");
});
