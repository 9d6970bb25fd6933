/** The steps on flat rows and the warnings of a job, through the command: alone, in the simulator, and on a cluster that loses its leader. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type AnyPipeline, resumeJob, stepRows, submitJob } from "fanfold";
import { beforeEach, expect, it } from "vitest";
import { fanfold, outputLines, startWorker, tempFolder, token } from "../harness/fanfold-process.js";
import { patiently, Replicas } from "../harness/replicas.js";
import { sweep } from "../sweeps.js";

let dir: string;
const at = (name: string): string => join(dir, name);
const sales = Array.from({ length: 300 }, (_, n) => ({ shop: `s${n % 7}`, price: n % 11 }));
const misspelled = /reads the field "prize", which its rows lack/;

function write(name: string, plan: string, reader = "jsonLines"): string {
  const code = `
    import { count, definePipeline, jsonLines, max, parquet, rowNumber, sum } from "fanfold";
    export default definePipeline({ name: "flat", inputs: { sales: ${reader}() }, plan({ sales }) { ${plan} } });`;
  writeFileSync(at(name), code);
  return at(name);
}

const rowsOf = (out: string, name: string) =>
  outputLines(join(at(out), name)).map((line) => JSON.parse(line));

beforeEach(() => {
  dir = tempFolder();
  writeFileSync(at("sales.jsonl"), sales.map((sale) => `${JSON.stringify(sale)}\n`).join(""));
});

it("warns once, though every task sees the cause, also with --quiet", async () => {
  const job = write(
    "job.ts",
    `return { shops: sales.groupBy("shop", { most: max((sale) => sale.prize) }) };`,
  );
  const args = [
    "run",
    job,
    at("sales.jsonl"),
    "--out",
    at("out"),
    "--split-size",
    "1000",
    "--quiet",
    "--no-fail-on-warnings",
    "--json",
  ];
  const { exitCode, stdout, stderr } = await fanfold(args);
  expect(exitCode, stderr).toBe(0);
  const { warnings, stages } = JSON.parse(stdout);
  expect(stages[0].tasks).toBeGreaterThan(3);
  expect(warnings).toEqual([expect.stringMatching(misspelled)]);
  expect(stderr).toBe(`warning: ${warnings[0]} [FIELD_MISSING]\n`);
});

it("gives the same rows in the simulator, whichever workers die", { tags: "breadth" }, async () => {
  const job = write(
    "job.ts",
    `const some = sales.sample(0.5).persist();
     const totals = some.groupBy("shop", { total: sum("price") });
     const rows = some.union(sales).joinOn(totals.broadcast(), "shop").distinct();
     return { rows: rows.orderBy(["-total", "shop", "price"]).limit(20) };`,
  );
  const seeds = sweep({ sample: 1, full: 4 });
  const { exitCode, stdout, stderr } = await fanfold([
    "sim",
    job,
    at("sales.jsonl"),
    "--seeds",
    String(seeds),
    "--kill-workers",
    "--json",
  ]);
  expect(exitCode, stderr).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ ended: { succeeded: seeds }, failures: [] });
});

it("keeps warnings and random rows through a failure, a new leader and a resume", async () => {
  const plan = (last: string) => `
    const drawn = sales.withFields({ lot: () => Math.floor(Math.random() * 1000) });
    const totals = drawn.groupBy("shop", { total: sum("lot"), most: max((sale) => sale.prize) });
    const joined = drawn.joinOn(totals.select("shop", "total"), "shop");
    return { totals, checked: joined.groupBy(["shop", "total"], { again: sum("lot"), n: count() }).map((row) => ${last}) };`;
  const replicas = await Replicas.start(dir);
  await replicas.leader();
  await startWorker("w1", replicas.urls, at("w1"), ["--slots", "2"]);
  const target = { coordinators: replicas.urls.split(","), token };
  const options = {
    ...target,
    failOnWarnings: false,
    reducers: 2,
    splitBytes: 2_000,
    inputs: at("sales.jsonl"),
    out: at("out"),
  };
  const run = await patiently(() =>
    submitJob<AnyPipeline>(write("broken.ts", plan("row.n.no.such")), options),
  );
  await expect(run.result()).rejects.toMatchObject({ code: "USER_CODE_FAILED" });

  await replicas.kill(await replicas.leader());
  await replicas.leader();
  const { stdout } = await fanfold(["status", run.id, "--coordinators", replicas.urls]);
  expect(stdout.split("\n").filter((line) => misspelled.test(line))).toHaveLength(1);

  const module = write("repaired.ts", plan("row"));
  const again = await patiently(() => resumeJob<AnyPipeline>(run.id, { ...target, module }));
  expect((await again.result()).warnings).toEqual([expect.stringMatching(misspelled)]);
  const checked = rowsOf("out", "checked");
  expect(checked.reduce((all, { n }) => all + n, 0)).toBe(sales.length);
  expect(checked.map(({ again }) => again)).toEqual(checked.map(({ total }) => total));
  const pairs = (rows: { shop: string; total: number }[]) =>
    rows.map(({ shop, total }) => [shop, total]).sort();
  expect(pairs(rowsOf("out", "totals"))).toEqual(pairs(checked));
});

it("shows steps without a stage of their own, and repeats what a resume needs more fields of", async () => {
  const plan = (last: string) => `
    const rows = sales.map((sale) => ({ shop: sale.shop, price: sale.price, double: 2 * sale.price }));
    const shops = rows.groupBy("shop", { sales: count() });
    const top = shops.orderBy(["-sales", "shop"]).limit(2).select("shop");
    const joined = rows.joinOn(shops, "shop", "inner", { name: "shuffled" }).joinOn(top.broadcast(), "shop", "semi", { name: "best" });
    return { total: joined.map((row) => ${last}).total("all", sum()) };`;
  const replicas = await Replicas.start(dir);
  await replicas.leader();
  await startWorker("w1", replicas.urls, at("w1"), ["--slots", "2"]);
  const target = { coordinators: replicas.urls.split(","), token };
  const options = { ...target, reducers: 1, inputs: at("sales.jsonl"), out: at("out") };
  const run = await patiently(() =>
    submitJob<AnyPipeline>(write("broken.ts", plan("row.price.no.such")), options),
  );
  await expect(run.result()).rejects.toMatchObject({ code: "USER_CODE_FAILED" });

  const shown = async (step: string): Promise<unknown[]> => {
    const rows: unknown[] = [];
    for await (const line of stepRows(run.id, step, { ...target, rows: 1_000 })) rows.push(JSON.parse(line));
    return rows;
  };
  const best = sales.filter(({ shop }) => shop === "s0" || shop === "s1");
  expect(await shown("best")).toHaveLength(best.length);
  expect(await shown("order by -sales, shop")).toEqual([
    { shop: "s0", sales: 43 },
    { shop: "s1", sales: 43 },
  ]);

  const module = write("repaired.ts", plan("row.double + row.sales"));
  await (await patiently(() => resumeJob<AnyPipeline>(run.id, { ...target, module }))).result();
  expect(rowsOf("out", "total")).toEqual([best.reduce((total, { price }) => total + 2 * price + 43, 0)]);
});

it("shows all fields of sorted rows, although later steps use only one", { tags: "breadth" }, async () => {
  const noted = sales.slice(0, 11).map((sale) => ({ ...sale, note: { text: "long ".repeat(200) } }));
  writeFileSync(at("noted.jsonl"), noted.map((sale) => `${JSON.stringify(sale)}\n`).join(""));
  const replicas = await Replicas.start(dir);
  await replicas.leader();
  await startWorker("w1", replicas.urls, at("w1"), ["--slots", "2"]);
  const target = { coordinators: replicas.urls.split(","), token };
  const steps = [
    ['orderBy("price")', "order by price"],
    ['orderBy("price").limit(11)', "limit 11"],
    ['distinctOn("price", { order: "shop", name: "first" })', "first"],
    ['window({ order: "price", name: "counted" }, { n: rowNumber() })', "counted"],
  ] as const;
  const storing = write("store.ts", "return { rows: sales.write(parquet()) };");
  expect((await fanfold(["run", storing, at("noted.jsonl"), "--out", at("stored")])).exitCode).toBe(0);
  const inputs = { jsonLines: at("noted.jsonl"), parquet: at("stored/rows") };
  const cases = Object.entries(inputs).flatMap((input) => steps.map((step) => [...input, ...step] as const));
  for (const [index, [reader, inputs, call, step]] of cases.entries()) {
    const plan = `return { rows: sales.${call}.map((row) => row.price.no.such) };`;
    const job = write(`${index}.ts`, plan, reader);
    const options = { ...target, reducers: 1, inputs, out: at(`out-${index}`) };
    const run = await patiently(() => submitJob<AnyPipeline>(job, options));
    await expect(run.result()).rejects.toMatchObject({ code: "USER_CODE_FAILED" });
    const rows = [];
    for await (const line of stepRows(run.id, step, { ...target, rows: 100 })) rows.push(JSON.parse(line));
    expect(rows.sort((a, b) => a.price - b.price)).toMatchObject(noted);
  }
});

it("shows the results of an async step, and names the row of an error after distinct()", async () => {
  const plan = `
    const asked = sales.mapAsync("ask", async ({ shop }) => ({ shop }));
    return { rows: asked.distinct().map((row) => row.no.such) };`;
  const replicas = await Replicas.start(dir);
  await replicas.leader();
  await startWorker("w1", replicas.urls, at("w1"), ["--slots", "2"]);
  const target = { coordinators: replicas.urls.split(","), token };
  const options = { ...target, reducers: 1, inputs: at("sales.jsonl"), out: at("out") };
  const run = await patiently(() => submitJob<AnyPipeline>(write("broken.ts", plan), options));
  await expect(run.result()).rejects.toThrow(/a function threw TypeError.*, at row \{ shop: 's\d' \}/);
  const shops: string[] = [];
  for await (const line of stepRows(run.id, "ask", { ...target, rows: 1_000 }))
    shops.push(JSON.parse(line).shop);
  expect(shops.sort()).toEqual(sales.map(({ shop }) => shop).sort());
});
