/** Small objects share tasks where that cannot show in the result. */
import { readdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LocalCluster, runJob } from "fanfold";
import { afterAll, afterEach, beforeAll, expect, it, vi } from "vitest";
import { countsByKind, SimulatedS3 } from "../../scripts/s3/simulated-s3.js";
import { tempFolder } from "../harness/fanfold-process.js";
import { itEach } from "../tags.js";

const files = 48;
const rowsOf = (file: number) =>
  Array.from({ length: 5 }, (_, n) => ({
    id: 5 * file + n,
    shop: (file * 7 + n) % 4,
    price: ((file + n) % 9) / 10,
  }));
let s3: SimulatedS3;
let cluster: LocalCluster;
let jobs = 0;

beforeAll(async () => {
  s3 = await SimulatedS3.start();
  Object.assign(process.env, s3.variables);
  for (let file = 0; file < files; file += 1)
    s3.put(
      `lake/sales/${100 + file}.jsonl`,
      rowsOf(file)
        .map((row) => `${JSON.stringify(row)}\n`)
        .join(""),
    );
  cluster = await LocalCluster.start({ workers: 2 });
});
afterAll(async () => {
  await cluster.close();
  await s3.close();
});
afterEach(() => void vi.unstubAllEnvs());

/** Returns the lines of the output in order, and the tasks of the largest stage. */
async function run(definition: string, options: object = { cluster }) {
  const dir = realpathSync(tempFolder());
  const [path, out] = [join(dir, `job-${jobs++}.mjs`), join(dir, "out")];
  writeFileSync(
    path,
    `import * as f from "fanfold";
    import { createHash } from "node:crypto";
    const sales = f.from("s3://lake/sales");
    export default ${definition};`,
  );
  const inputs = definition.includes("defineJob") ? { inputs: ["s3://lake/sales"] } : {};
  const job = await (await runJob(path, { ...inputs, ...options, out, collectRecords: false })).result();
  const parts = readdirSync(out, { recursive: true, encoding: "utf8" }).filter((name) => /part-/.test(name));
  const text = parts
    .sort()
    .map((name) => readFileSync(join(out, name), "utf8"))
    .join("");
  return {
    text,
    tasks: Math.max(...job.stages.filter(({ kind }) => kind === "map").map(({ tasks }) => tasks)),
  };
}

const exact =
  'n: f.count(), s: f.sum("price"), m: f.mean("price"), a: f.first("id"), z: f.last("id"), ids: f.collect("id"), d: f.distinct("price"), c: f.countDistinct("price"), x: f.approxDistinct("id"), mid: f.median("price"), often: f.mode("price"), top: f.topK(3, "price"), best: f.maxBy("price")';
const job = (rest: string): string =>
  `f.defineJob({ name: "shops", input: f.jsonLines(), map: (row, emit) => emit(row.shop, row.price), ${rest} })`;

itEach(
  [
    [`sales.groupBy("shop", { ${exact} })`, 2],
    ["sales.filter((row) => row.price > 0.2).limit(17)", 2],
    ['sales.orderBy("price")', 2],
    ['sales.orderBy("-price").limit(30)', 2],
    ['sales.select("shop", "price").distinct()', 2],
    ['sales.distinctOn("shop")', 2],
    ['sales.window({ by: "shop", order: "price" }, { before: f.lag("id") })', 2],
    [
      'sales.joinOn(sales.groupBy("shop", { n: f.count() }), "shop").groupBy("n", { ids: f.collect("id") })',
      2,
    ],
    [job("reduce: (shop, prices, emit) => emit(shop, [...prices])"), 2],
    [
      'sales.map((row) => ({ key: createHash("md5").update(String(row.id)).digest("hex")[0] })).groupBy("key", { n: f.count() })',
      16,
    ],
  ],
  (definition) => !/^sales\.(groupBy|filter|map)/.test(definition),
)("gives the same rows in the same order for %s, in %i tasks", async (definition, tasks) => {
  const grouped = await run(definition);
  vi.stubEnv("FANFOLD_OFF", "group-objects");
  const apart = await run(definition);
  expect([grouped.tasks, apart.tasks]).toEqual([tasks, files]);
  expect(grouped.text).toBe(apart.text);
  expect(grouped.text).not.toBe("");
});

itEach(
  [
    "sales.filter((row) => row.price > 0.2)",
    'sales.groupBy("shop", { spread: f.stddev("price") })',
    'sales.sample(0.5, 1).groupBy("shop", { n: f.count() })',
    'sales.map((row, _, { task }) => ({ task: task.index })).groupBy("task", { n: f.count() })',
    'sales.orderBy("price").sample(0.5, 1).groupBy("shop", { n: f.count() })',
    'sales.orderBy("price").total("spread", f.stddev("price"))',
    '((line) => sales.map(() => ({ line: ++line })))(0).groupBy("line", { n: f.count() })',
    job("combine: (shop, prices) => [...prices].length, reduce: f.sum()"),
  ],
  (definition) => !/^sales\.(groupBy|filter|map)/.test(definition),
)("keeps a task for each file for %s", async (definition) => {
  expect((await run(definition)).tasks).toBe(files);
});

it("keeps a task for each file if the split size is given", async () => {
  expect((await run("sales.limit(1)", { cluster, splitBytes: 2 ** 22 })).tasks).toBe(files);
});

it("lists the input once for a job with a cluster of its own", async () => {
  s3.takeLog();
  await run('sales.groupBy("shop", { n: f.count() })', { workers: 1 });
  expect(countsByKind(s3.takeLog().filter(({ query }) => query.get("prefix") === "sales/"))).toEqual({
    LIST: 1,
  });
});
