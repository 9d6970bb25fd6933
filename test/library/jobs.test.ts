/** A chain that a file exports is a job. */
import { cpSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { fanfold, outputLines, startCoordinator, startWorker } from "../harness/fanfold-process.js";
import { root } from "../released/built-release.js";
import { tsc, UserProject } from "../released/user-project.js";

const towns = ['{"town":"Graz","sales":1,"revenue":40}', '{"town":"Ulm","sales":3,"revenue":37.75}'];
let project: UserProject;
const at = (name: string): string => join(project.dir, name);
const run = (line: string) => fanfold(line.split(" "), { cwd: project.dir });
const define = (text: string) =>
  project.write(
    "job.mjs",
    `import { count, csv, from, guess, newFiles, parquet, repeat, saveAll, isMain, value } from "fanfold";\n${text}`,
  );

async function succeed(line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await run(line);
  expect([exitCode, stderr]).toEqual([0, expect.not.stringMatching(/warning/i)]);
  return stdout;
}

beforeEach(() => {
  project = new UserProject(root);
  onTestFinished(() => project.remove());
  for (const name of ["towns.ts", "data"])
    cpSync(join(root, "examples/from-script", name), at(name), { recursive: true });
});

it("takes the example from a script to a job on a cluster, and to a schedule", async () => {
  expect(await project.run(`${tsc} towns.ts; node towns.js 5`)).toMatchObject({
    stdout: "town   sales   revenue\nGraz       1        40\nUlm        3     37.75\n",
    stderr: "",
  });
  expect((await succeed("run towns.ts --set least=5 --out -")).trim().split("\n")).toEqual(towns);
  const { url } = await startCoordinator(at("c"));
  await startWorker("w", url, at("w"), ["--slots", "1"]);
  const onCluster = (line: string) => succeed(`${line} --coordinators ${url}`);
  await onCluster("submit towns.ts --set least=5 --out out");
  expect(outputLines(at("out/result"))).toEqual(towns);

  project.write("other.jsonl", '{"shop":2,"amount":9}\n');
  await onCluster("submit towns.ts --input sales=other.jsonl --out other --force --cron @yearly");
  await onCluster(`wait ${(await onCluster("schedules run towns")).trim()}`);
  expect(outputLines(at("other/result"))).toEqual(['{"town":"Graz","sales":1,"revenue":9}']);
  // The client has guessed once, and later data widens that guess.
  project.write("other.jsonl", '{"shop":2,"amount":9.5}\n');
  await onCluster(`wait ${(await onCluster("schedules run towns")).trim()}`);
  expect(outputLines(at("other/result"))).toEqual(['{"town":"Graz","sales":1,"revenue":9.5}']);

  define("export default ({ dueTime }) => from('logs', csv({ header: [dueTime] }));");
  expect(
    (await run(`submit job.mjs --out days --force --cron @daily --coordinators ${url}`)).stderr,
  ).toContain("PLAN_DIFFERS");

  define('export default from("data/sales.csv").groupBy("shop", { n: count() }).map((row) => row.n.trim());');
  const id = (await onCluster("submit job.mjs --out fixed --keep 1h --detach")).trim();
  expect((await run(`wait ${id} --coordinators ${url}`)).exitCode).toBe(1);
  define('export default from("data/sales.csv").groupBy("shop", { n: count() }).map((row) => row.n);');
  await onCluster(`resume ${id} job.mjs`);
  await onCluster(`wait ${id}`);
  expect(outputLines(at("fixed/result"))).toEqual(["2", "2", "2"]);
});

it("explains, simulates and reuses an object of chains with a loop and an array", {
  tags: "breadth",
}, async () => {
  define(`const { large, rest } = from("data/sales.csv").split({ large: (sale) => sale.amount > 10 });
    const factor = repeat("double", value(1), 3, (last) => last.map((n) => 2 * n));
    export default { large: large.select("amount").write(csv()),
      rest: rest.joinOn(from([{ shop: 1 }]), "shop").map((sale, side) => sale.amount * side.factor, { factor }) };`);
  expect(JSON.parse(await succeed("explain job.mjs --json")).inputs).toMatchObject([
    { name: "sales" },
    { name: "rows" },
  ]);
  await succeed("sim job.mjs --seeds 1");
  await succeed("run job.mjs --out out --incremental");
  const { stages } = JSON.parse(await succeed("run job.mjs --out out --incremental --json"));
  expect(stages[0]).toMatchObject({ name: "sales", incremental: { reused: 1 } });
  expect([outputLines(at("out/large")), outputLines(at("out/rest"))]).toEqual([
    ["amount", "12.5", "40", "18"],
    ["24"],
  ]);
});

it("continues as a job the load that it has begun as a script", async () => {
  define(`const outputs = { ids: from("in", newFiles(csv())).map(({ id }) => Number(id)) };
    export default outputs;
    if (isMain(import.meta)) await saveAll("out", outputs, { mode: "append" });`);
  mkdirSync(at("in"));
  for (const [id, line] of [
    "node job.mjs",
    "fanfold run job.mjs --out out --mode append --quiet",
    "node job.mjs",
  ].entries()) {
    writeFileSync(at(`in/${id}.csv`), `id\n${id}\n`);
    expect(await project.run(line)).toMatchObject({ exitCode: 0, stderr: "" });
  }
  expect(outputLines(at("out/ids"))).toEqual(["0", "1", "2"]);
});

it.each([
  ["await rows.show(); export default rows;", 2, "if (isMain(import.meta))"],
  ["export default from([1].values());", 2, "defineSource()"],
  [
    "const least = Number(process.argv[2]); export default rows.filter((row) => row.amount > least);",
    1,
    "in params",
  ],
  [
    "const seen = new Set(); export default rows.filter((row) => !seen.has(row.shop) && seen.add(row.shop));",
    1,
    "distinctOn()",
  ],
  ["export default () => { let n = 0; return rows.map(() => n++); };", 1, "context.counters"],
])("says what to write in place of: %s", async (text, exitCode, advice) => {
  define(`const rows = from("data/sales.csv");\n${text}`);
  expect(await run("run job.mjs --out out")).toMatchObject({
    exitCode,
    stderr: expect.stringContaining(advice),
  });
});

it("runs a CommonJS file", async () => {
  project.write(
    "job.cjs",
    'const { from } = require("fanfold");\nmodule.exports = from("data/shops.csv").map((row) => row.shop);',
  );
  expect(await succeed("run job.cjs --out -")).toBe("1\n2\n3\n");
});

it("corrects a guess in a job and in the commands, and widens it in all files of the output", async () => {
  project.write("late.csv", `zip,amount\n${"89073,2\n".repeat(40_000)}01067,0.5\n80331,NA\n`);
  define('export default from("late.csv", guess({ fields: { zip: "string" } })).write(parquet());');
  expect(await run("run job.mjs --out copy --split-size 100K --quiet")).toMatchObject({
    exitCode: 0,
    stderr: "",
  });
  const [first] = readdirSync(at("copy/result"))
    .filter((name) => name.startsWith("part"))
    .sort();
  expect(JSON.parse(await succeed(`schema copy/result/${first} --json`)).options.fields).toEqual({
    zip: "string",
    amount: "number",
  });
  expect((await succeed("head copy/result --rows 50000 --json")).trim().split("\n").slice(39_999)).toEqual([
    '{"zip":"89073","amount":2}',
    '{"zip":"01067","amount":0.5}',
    '{"zip":"80331","amount":null}',
  ]);
  expect(await succeed('head late.csv --rows 1 --json --guess guess({fields:{zip:"string"}})')).toBe(
    '{"zip":"89073","amount":2}\n',
  );
});

it("gives the rows of a pipelined script, and explains that it keeps its barriers", async () => {
  define('export default from([1, 2, 3]).pipelined().mapAsync("double", async (n) => 2 * n).limit(2);');
  const { stdout, stderr } = await run("run job.mjs --out - --quiet");
  expect([stdout, stderr]).toEqual(["2\n4\n", expect.stringContaining("although limit(2) follows")]);
  expect((await run("explain job.mjs")).stdout).toContain("a job keeps its barriers");
});
