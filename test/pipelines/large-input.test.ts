/** The plan follows the size of the input: 64 MB are large for one slot with 16 MiB. Rows are compared with plain code. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { explainJob, from, runJob } from "fanfold";
import { afterAll, beforeEach, expect, it, vi } from "vitest";
import { SimulatedS3 } from "../../scripts/s3/simulated-s3.js";
import { tempFolder } from "../harness/fanfold-process.js";

const s3 = await SimulatedS3.start();
afterAll(() => s3.close());
let dir: string;
const at = (name: string): string => join(dir, name);
const small = { workers: 1, memoryBytes: 16 * 2 ** 20, collectRecords: false };
const lines = (rows: readonly object[]): string => rows.map((row) => `${JSON.stringify(row)}\n`).join("");

const events = Array.from({ length: 16_000 }, (_, n) => ({
  id: (n * 7_919) % 16_000,
  shop: `shop ${n % 37}`,
  text: createHash("shake256", { outputLength: 3_000 }).update(String(n)).digest("base64"),
}));
const shops = Array.from({ length: 30 }, (_, n) => ({ shop: `shop ${n}`, town: `town ${n % 4}` }));
const countOf = (shop: string): number => events.filter((event) => event.shop === shop).length;

beforeEach(() => {
  dir = tempFolder();
  for (const [name, value] of Object.entries(s3.variables)) vi.stubEnv(name, value);
  writeFileSync(at("events.jsonl"), lines(events));
  writeFileSync(at("shops.jsonl"), lines(shops));
});

function jobOf(definition: string): string {
  writeFileSync(
    at("job.mjs"),
    `import { count, defineJob, from, jsonLines, parquet, rowNumber } from "fanfold";
    const [events, shops] = [from(${JSON.stringify(at("events.jsonl"))}), from(${JSON.stringify(at("shops.jsonl"))})];
    export default ${definition};`,
  );
  return at("job.mjs");
}

const partsIn = (folder: string): string[] => readdirSync(folder).filter((name) => name.includes("part-"));

it("a sort of all rows has the tasks that its bytes need, and explain says so", async () => {
  const job = jobOf(`events.orderBy("id")`);
  expect(await explainJob(job, small)).toMatchObject({ partitions: 8, partitionsFollowInput: true });
  const { stages } = await (await runJob(job, { ...small, out: at("out") })).result();
  expect(stages.at(-1)!.tasks).toBe(8);
  expect(await from(at("out/result")).toArray()).toEqual(events.toSorted((a, b) => a.id - b.id));
});

it.each(["disk", "store"])("small results keep two files per slot in a %s", async (place) => {
  const job = jobOf(`{
    counts: events.groupBy("shop", { n: count() }).joinOn(shops, "shop").write(parquet()),
    rare: events.filter(({ id }) => id % 100 === 0).select("id", "shop").orderBy("-id"),
  }`);
  const out = place === "disk" ? at("out") : "s3://lake/small";
  const { files, stages } = await (await runJob(job, { ...small, out })).result();
  expect(stages.filter(({ isCoalesced }) => isCoalesced).map(({ pieces }) => pieces)).toEqual([
    [1, 0, 0, 0, 1, 0, 0, 0],
    [1, 0, 0, 0, 1, 0, 0, 0],
  ]);
  expect(files.map(({ name }) => name).sort()).toEqual([
    ...["counts/part-00000.parquet", "counts/part-00001.parquet"],
    ...["rare/part-00000.jsonl", "rare/part-00001.jsonl"],
  ]);
  const counts = await from(`${out}/counts`).toArray();
  expect(counts).toHaveLength(shops.length);
  expect(counts).toEqual(expect.arrayContaining(shops.map((row) => ({ ...row, n: countOf(row.shop) }))));
  const rare = events.filter(({ id }) => id % 100 === 0).map(({ id, shop }) => ({ id, shop }));
  expect(await from(`${out}/rare`).toArray()).toEqual(rare.sort((a, b) => b.id - a.id));
});

it("a window keeps its groups whole in coalesced partitions", async () => {
  const job = jobOf(`events.select("id", "shop").window({ by: "shop", order: "id" }, { n: rowNumber() })`);
  const { stages } = await (await runJob(job, { ...small, out: at("out") })).result();
  expect(stages.at(-1)).toMatchObject({ tasks: 2, isCoalesced: true });
  const seen = new Map<string, number>();
  const numbered = events
    .toSorted((a, b) => a.id - b.id)
    .map(({ id, shop }) => ({ id, shop, n: seen.set(shop, (seen.get(shop) ?? 0) + 1).get(shop) }));
  const rows = (await from(at("out/result")).toArray()) as { id: number }[];
  expect(rows.sort((a, b) => a.id - b.id)).toEqual(numbered);
});

const counting = (more: string): string => `defineJob({
  name: "shops", input: jsonLines(), ${more}
  map(event, emit) { emit(event.shop, 1); },
  reduce(shop, ones, emit) { emit(shop, [...ones].length); },
})`;
const pairsIn = (name: string): [string, number][] =>
  readFileSync(at(`out/${name}`), "utf8")
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => Object.values(JSON.parse(line)) as [string, number]);

it("the keys of a MapReduce job stay sorted within each coalesced file", async () => {
  const run = await runJob(jobOf(counting("")), { ...small, inputs: [at("events.jsonl")], out: at("out") });
  expect((await run.result()).stages.at(-1)).toMatchObject({ tasks: 2, isCoalesced: true });
  const files = partsIn(at("out")).map(pairsIn);
  for (const pairs of files) expect(pairs.map(([shop]) => shop)).toEqual(pairs.map(([shop]) => shop).sort());
  const all = [...new Set(events.map(({ shop }) => shop))].map((shop) => [shop, countOf(shop)]);
  expect(files.flat().sort()).toEqual(all.sort());
});

it("a job that chooses its partitions keeps them as files", async () => {
  const job = jobOf(counting(`partitioner: (shop) => (shop === "shop 5" ? 1 : 0),`));
  await (await runJob(job, { ...small, inputs: [at("events.jsonl")], out: at("out") })).result();
  expect(partsIn(at("out"))).toHaveLength(2);
  expect(pairsIn("part-00001.jsonl")).toEqual([["shop 5", countOf("shop 5")]]);
});

it("a log in the order of its times is sorted into even files", async () => {
  const log = Array.from({ length: 24_000 }, (_, n) => ({ time: 1e9 + 5 * n + ((n * 31) % 12) }));
  writeFileSync(at("events.jsonl"), lines(log));
  const options = { ...small, splitBytes: 4_000, reducers: 24, out: at("out") };
  const { files } = await (await runJob(jobOf(`events.orderBy("time")`), options)).result();
  const sizes = files.map(({ records }) => records);
  expect(Math.max(...sizes)).toBeLessThan(1_600);
  expect(await from(at("out/result")).toArray()).toEqual(log.sort((a, b) => a.time - b.time));
});

it.each([
  { gibibytes: 4, splits: 125, partitions: 32 },
  { gibibytes: 10, splits: 160, partitions: 80 },
  { gibibytes: 1_024, splits: 16_384, partitions: 4_096 },
  { gibibytes: 8_192, splits: 32_768, partitions: 16_384 },
])("a sparse file of $gibibytes GiB has $splits splits", async ({ gibibytes, splits, partitions }) => {
  truncateSync(at("events.jsonl"), gibibytes * 2 ** 30);
  const plan = await explainJob(jobOf(`events.orderBy("id")`), { workers: 2, memoryBytes: 256 * 2 ** 20 });
  expect(plan).toMatchObject({ input: { splits }, partitions });
});

it("explain estimates the disk for each shuffle of all rows, and none for an aggregation", async () => {
  const estimate = async (rows: string) => (await explainJob(jobOf(rows), small)).temporaryBytes!;
  const once = await estimate(`events.orderBy("id")`);
  expect(once / lines(events).length).toBeCloseTo(0.7);
  expect(await estimate(`events.distinctOn("id").orderBy("shop")`)).toBeCloseTo(2 * once, -1);
  expect(await estimate(`events.groupBy("shop", { n: count() }).orderBy("n")`)).toBe(0);
  expect(await estimate("events")).toBe(0);
});
