/** Tasks follow the size of the data: rows, their order and their files are those of plain code, also after faults. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type AnyPipeline, from, type JobSummary, runJob, submitJob } from "fanfold";
import { afterAll, beforeEach, expect, it, vi } from "vitest";
import { SimulatedS3 } from "../../scripts/s3/simulated-s3.js";
import { startWorker, tempFolder, token } from "../harness/fanfold-process.js";
import { patiently, Replicas } from "../harness/replicas.js";
import { itEach } from "../tags.js";

const s3 = await SimulatedS3.start();
afterAll(() => s3.close());
let dir: string;
const at = (name: string): string => join(dir, name);

/** Nine in ten have one status. Their notes do not compress to nothing. */
const tickets = Array.from({ length: 9_000 }, (_, id) => ({
  id,
  status: id % 10 === 0 ? `open ${id % 3}` : "done",
  note: createHash("shake256", { outputLength: 750 }).update(String(id)).digest("base64"),
}));
const byStatus = tickets.toSorted((a, b) => Number(a.status > b.status) - Number(a.status < b.status));
const idsOf = (rows: readonly unknown[]): number[] => rows.map((row) => Number((row as { id: unknown }).id));

beforeEach(() => {
  dir = tempFolder();
  for (const [name, value] of Object.entries(s3.variables)) vi.stubEnv(name, value);
});

function jobOf(rows: readonly object[], outputs: string): string {
  writeFileSync(at("rows.jsonl"), rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
  writeFileSync(
    at("job.mjs"),
    `import { count, csv, delta, from, inFolders, min, parquet } from "fanfold";
    const rows = from(${JSON.stringify(at("rows.jsonl"))});
    export default ${outputs};`,
  );
  return at("job.mjs");
}

itEach(["disk", "store"], (place) => place === "disk")(
  "a skewed sort writes its pieces as files of every format, to a %s",
  async (place) => {
    const job = jobOf(
      tickets,
      `((sorted) => ({ parquet: sorted.write(parquet()), csv: sorted.write(csv()), delta: sorted.write(delta({ fields: { id: "int32", status: "string", note: "string" } })) }))(rows.orderBy("status"))`,
    );
    const out = place === "disk" ? at("out") : "s3://lake/sorted";
    const { stages } = await (await runJob(job, { workers: 2, out, collectRecords: false })).result();
    expect(stages.at(-1)!.tasks).toBeGreaterThan(4);
    for (const name of ["parquet", "csv", "delta"])
      expect(idsOf(await from(`${out}/${name}`).toArray()), name).toEqual(idsOf(byStatus));
  },
);

it("rows that differ in their fields keep the one CSV header of their partition", async () => {
  const job = jobOf(
    tickets,
    `rows.map(({ id, note }) => JSON.parse(JSON.stringify({ id, key: 1, early: id < 9 ? "yes" : undefined, note }))).orderBy("key").write(csv())`,
  );
  await (await runJob(job, { workers: 2, out: at("out"), collectRecords: false })).result();
  const files = readdirSync(at("out/result")).filter((name) => name.endsWith(".csv"));
  const headers = files.map((name) => readFileSync(at(`out/result/${name}`), "utf8").split("\n", 1)[0]);
  expect(new Set(headers)).toEqual(new Set(["id,key,early,note"]));
});

itEach(["disk", "store"], (place) => place === "store")(
  "three rows on 100 slots take few tasks, and give the same files in a %s",
  async (place) => {
    const job = jobOf(
      tickets.slice(9, 12),
      `((sorted) => ({ flat: sorted, folders: sorted.write(inFolders(["status"], parquet())) }))(rows.groupBy("status", { n: count() }).orderBy("-n"))`,
    );
    const resultWith = async (name: string, options: object) => {
      const out = place === "disk" ? at(name) : `s3://lake/${name}`;
      const { stages, files } = await (
        await runJob(job, { ...options, out, collectRecords: false })
      ).result();
      return { tasks: stages.reduce((sum, { tasks }) => sum + tasks, 0), files, out };
    };
    const combined = await resultWith("combined", { workers: 100 });
    const plain = await resultWith("plain", { inline: true, reducers: 200 });
    expect([combined.tasks, plain.tasks]).toEqual([19, 403]);
    // A flat file for each partition, and one in the folder of each status.
    expect(combined.files).toHaveLength(200 + 2);
    expect(combined.files).toEqual(plain.files);
    expect(await from(`${combined.out}/flat`).toArray()).toEqual([
      { status: "done", n: 2 },
      { status: "open 1", n: 1 },
    ]);
  },
);

it("a few rows on many slots may go on to several shuffles", async () => {
  const job = jobOf(
    tickets.slice(0, 6).map(({ id }) => ({ shop: id % 3, till: id })),
    `((own) => own.keyBy("shop", "n").reduce("least", min()).join("both", own.keyBy("shop", "n").reduce("tills", count())))(rows.groupBy(["shop", "till"], { n: count() })).map(([shop, [least, tills]]) => ({ shop, least, tills }))`,
  );
  await (await runJob(job, { workers: 8, out: at("out"), collectRecords: false })).result();
  const rows = (await from(at("out/result")).toArray()) as { shop: number }[];
  expect(rows.sort((a, b) => a.shop - b.shop)).toEqual(
    [0, 1, 2].map((shop) => ({ shop, least: 1, tills: 2 })),
  );
});

it("an incremental run reuses repartitioned rows and pieces, and follows a change", {
  tags: "breadth",
}, async () => {
  const outputs = `rows.repartition().orderBy("status").write(csv())`;
  const options = {
    workers: 2,
    out: at("out"),
    incremental: true,
    cacheDir: at("cache"),
    collectRecords: false,
  };
  const run = async (job: string) => (await (await runJob(job, options)).result()).stages;
  const job = jobOf(tickets, outputs);
  await run(job);
  const again = await run(job);
  expect(again.at(-1)!.tasks).toBeGreaterThan(4);
  expect(again.map(({ incremental }) => incremental?.reused)).toEqual(again.map(({ tasks }) => tasks));
  await run(jobOf(tickets.slice(1), outputs));
  expect(idsOf(await from(at("out/result")).toArray())).toEqual(idsOf(byStatus).filter((id) => id > 0));
});

it("repartitioned, combined and split partitions keep their order while a worker and the leader are killed", {
  tags: "breadth",
}, async () => {
  const replicas = await Replicas.start(dir);
  await replicas.leader();
  const [first] = await Promise.all(
    ["w1", "w2"].map((name) => startWorker(name, replicas.urls, at(name), ["--slots", "5"])),
  );
  const job = jobOf(tickets, `rows.repartition().orderBy("status").write(csv())`);
  const run = await patiently(() =>
    submitJob<AnyPipeline>(job, {
      coordinators: replicas.urls.split(","),
      token,
      key: "once",
      out: at("out"),
    }),
  );
  const reach = async (step: string): Promise<void> => {
    const hasBegun = ({ stages }: JobSummary): boolean =>
      stages.some(({ name, kind, done }) => name === step && kind !== "sample" && done >= 1);
    for await (const event of run.events()) if ("job" in event && hasBegun(event.job)) break;
  };
  await reach("repartition");
  first!.child.kill("SIGKILL");
  await reach("order by status");
  await replicas.kill(await replicas.leader());
  const { pieces = [] } = (await run.result()).stages.at(-1)!;
  expect([pieces.includes(0), pieces.some((count) => count > 1)]).toEqual([true, true]);
  const names = readdirSync(at("out/result")).sort();
  expect(names).toEqual(names.map((_, n) => `part-${String(n).padStart(5, "0")}.csv`));
  const lines = names.flatMap((name) =>
    readFileSync(at(`out/result/${name}`), "utf8")
      .split("\n")
      .slice(1, -1),
  );
  expect(lines.map((line) => Number.parseInt(line, 10))).toEqual(idsOf(byStatus));
});
