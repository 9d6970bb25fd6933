/** The chains, checks and backfills that cb983cca stored, under today's build, against DuckDB: see `README.md` beside this file. */
import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { hasPostgres } from "../postgres/postgres-server.js";
import { storedRecord } from "./stored-record.js";

const record = storedRecord("cb983cca", {
  ports: [17151, 17152, 17153],
  async expectRestored(ask) {
    const schedules: { name: string; after?: string }[] = JSON.parse(await ask("schedules --json"));
    expect(Object.fromEntries(schedules.map(({ name, after }) => [name, after ?? null]))).toEqual({
      load: null,
      report: "load",
      digest: "report",
    });
  },
});
const { text, written, move, idsOf, rowsOf, succeed, onCluster } = record;

const orders = "read_csv('in/orders.csv', nullstr = ['NA', ''], types = {zip: 'varchar'})";
const valuesOf = (rows: readonly object[]): string[] =>
  rows.map((row) => JSON.stringify(Object.values(row))).sort();
const valuesIn = (output: string): string[] => valuesOf(written(output).map((line) => JSON.parse(line)));

async function expectJobsWithoutNewCalls(): Promise<void> {
  move("late/checked.mjs", "jobs/checked.mjs");
  await record.finish(idsOf("enrich")[0]!, `${idsOf("checked")[0]} jobs/checked.mjs`);
  expect(text("rated")).toBe("17\n");
  expect(written("enrich/result")).toEqual(
    await rowsOf(
      `select id, zip, score, day, 'then', if(id = 17, 'now', 'then') from ${orders} where id % 5 <> 0 limit 40`,
    ),
  );
  expect(valuesIn("checked/rows")).toEqual(await rowsOf(`select id, amount, 'then' from ${orders}`));
  expect(await rowsOf("from read_csv('sent', header = false)")).toEqual(
    await rowsOf(`select id from ${orders}`),
  );
}

it("posts the waiting notices, finishes its jobs, loads only the new file, and then runs each follower once", async () => {
  move("late/feed/3.jsonl", "in/feed/3.jsonl");
  const [checked] = idsOf("checked");
  const [firstLoad, , thirdLoad] = idsOf("load");
  await record.startUntilPosted([checked!, firstLoad!, thirdLoad!]);
  expect(await onCluster(`logs ${checked}`)).toContain("order 20 is free");
  const shown = async (name: string) => JSON.parse(await onCluster(`schedules ${name} --json`));
  const stored = Object.entries<{ runs: object[] }>(JSON.parse(text("schedules.json")));
  for (const [name, schedule] of stored) expect(await shown(name)).toMatchObject(schedule);

  await record.startWorker();
  await onCluster("schedules run load");
  await expectJobsWithoutNewCalls();
  for (const [name, { runs }] of stored)
    await expect
      .poll(() => shown(name), { timeout: 120_000, interval: 500 })
      .toMatchObject({ runs: [{ state: "succeeded" }, ...runs] });
  const feed = "select id, amount, if(id < 30, 'then', 'now') era from 'in/feed/*.jsonl'";
  expect(valuesIn("load/result")).toEqual(await rowsOf(feed));
  expect(valuesIn("report/eras")).toEqual(
    await rowsOf(`select era, count(*), sum(amount) from (${feed}) group by era`),
  );
  expect(valuesIn("report/scores")).toEqual(
    await rowsOf(`select score, count(*) from ${orders} group by score`),
  );
  const digest = createHash("sha256").update("made-up-for-this-record").digest("hex").slice(0, 8);
  expect(written("digest/result")).toEqual(
    ["now", "then", "then"].map((era) => JSON.stringify([era, digest])),
  );
});

it.skipIf(!hasPostgres)(
  "ends the backfills of the job and of the script, and writes each row once",
  async () => {
    const server = await record.startPostgres({ port: "17157" });
    // A job that began again with its first batch would overwrite this.
    await server.query("update by_job.users set domain = 'edited' where id = 50");
    await record.start();
    await record.startWorker("--pass-env", "DATABASE_URL");
    await onCluster(`wait ${idsOf("backfill")[0]}`);
    await record.runScript("jobs/backfill.mjs");
    const irregular = (schema: string) =>
      server.query(
        `select id, domain from ${schema}.users where writes <> 1 or domain is distinct from split_part(email, '@', 2)`,
      );
    expect(await irregular("by_job")).toEqual([{ id: 50, domain: "edited" }]);
    expect(await irregular("by_script")).toEqual([]);
  },
);

it("goes on with a script's loads, vectors and cached results", async () => {
  const unused = JSON.parse(await succeed("cache --cache-dir out/cache --unused --json"));
  expect(unused.steps).toMatchObject(["embed", "label"].map((step) => ({ step, results: 10 })));
  const ticks = "select id, side, price from 'in/ticks/*.jsonl'";
  const ticksBefore = await rowsOf(ticks);
  const seen = JSON.parse(await record.runScript("jobs/script.mjs", "now"));
  expect(seen.idle).toEqual([0, 0]);
  expect(valuesOf(seen.ticksBefore)).toEqual(ticksBefore);
  expect(valuesOf(seen.ticks)).toEqual(await rowsOf(ticks));
  expect(valuesIn("drops")).toEqual(
    await rowsOf("select id, if(id < 20, 'then', 'now') from read_json('in/drops/*.gz')"),
  );
  const vectorOf = (...numbers: number[]) => ({ float32: numbers.map(Math.fround) });
  const points = [1, 2, 3, 4].map((id) => ({ id, embedding: vectorOf(id / 10, -id, 1e-7) }));
  // The script reads each table with and without fields. Without them, the release reads Arrow's vectors as arrays.
  const lists = points.map(({ id, embedding }) => ({ id, embedding: embedding.float32 }));
  for (const [format, guessed] of Object.entries({ parquet: points, arrow: lists, delta: points }))
    expect(valuesOf(seen[format]), format).toEqual(valuesOf([...points, ...guessed]));
  expect(seen.labels).toEqual(
    Array.from({ length: 35 }, (_, index) => {
      const [id, era] = [index + 1, index < 30 ? "then" : "now"];
      return { id, labelled: era, embedded: era, embedding: vectorOf(id / 10) };
    }),
  );
});
