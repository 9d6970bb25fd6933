/** The chains, checks and backfills that cb983cca stored, under today's build, against DuckDB: see `README.md` beside this file. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { renameSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { startWorker } from "../harness/fanfold-process.js";
import { hasPostgres, PostgresServer } from "../postgres/postgres-server.js";
import { essence } from "./stored-cluster.js";
import { storedRecord } from "./stored-record.js";

const {
  dir,
  urls,
  text,
  written,
  idsOf,
  rowsOf,
  succeed,
  runScript,
  onCluster,
  startCoordinator,
  startStored,
  startUntilPosted,
  expectHistory,
} = await storedRecord("cb983cca", 17151);

const orders = "read_csv('in/orders.csv', nullstr = ['NA', ''], types = {zip: 'varchar'})";
const valuesOf = (rows: readonly object[]): string[] =>
  rows.map((row) => JSON.stringify(Object.values(row))).sort();
const valuesIn = (output: string): string[] => valuesOf(written(output).map((line) => JSON.parse(line)));

it("posts the waiting failure and warnings, and finishes the paused and the failed job without calling again", async () => {
  const [enrich, checked] = [idsOf("enrich")[0]!, idsOf("checked")[0]!];
  const [firstLoad, , thirdLoad] = idsOf("load");
  await startUntilPosted([checked, firstLoad!, thirdLoad!]);
  await expectHistory();
  expect(await onCluster(`logs ${checked}`)).toContain("order 20 is free");

  await startWorker("w", urls, join(dir, "w"));
  renameSync(join(dir, "late/checked.mjs"), join(dir, "jobs/checked.mjs"));
  for (const words of [enrich, `${checked} jobs/checked.mjs`]) await onCluster(`resume ${words}`);
  await onCluster(`wait ${enrich} ${checked}`);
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
});

it("shows the schedules' runs, loads only the new file, and then runs each follower once", async () => {
  renameSync(join(dir, "late/feed/3.jsonl"), join(dir, "in/feed/3.jsonl"));
  await startStored();
  const shown = async (name: string) => JSON.parse(await onCluster(`schedules ${name} --json`));
  const stored = Object.entries<{ runs: object[] }>(JSON.parse(text("schedules.json")));
  for (const [name, schedule] of stored) expect(await shown(name)).toMatchObject(schedule);

  await startWorker("w", urls, join(dir, "w"));
  await onCluster("schedules run load");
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
    const server = await PostgresServer.start({ fsync: "off", port: "17157" });
    onTestFinished(() => server.remove());
    vi.stubEnv("DATABASE_URL", server.url);
    expect(
      spawnSync("psql", [server.url, "-f", join(dir, "postgres.sql")], { encoding: "utf8" }).stderr,
    ).toBe("");
    // A job that began again with its first batch would overwrite this.
    await server.query("update by_job.users set domain = 'edited' where id = 50");
    await startStored();
    await startWorker("w", urls, join(dir, "w"), ["--pass-env", "DATABASE_URL"]);
    await onCluster(`wait ${idsOf("backfill")[0]}`);
    await runScript("jobs/backfill.mjs");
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
  const seen = JSON.parse(await runScript("jobs/script.mjs", "now"));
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

it("opens the snapshot, the backup and the folder that the release restored", async () => {
  expect(await succeed("inspect cluster.snapshot")).toMatch(/\d nodes[\s\S]*paused/);
  await succeed("cluster restore cluster.backup --id r --data-dir data/new");
  for (const folder of ["new", "restored"]) {
    const { url } = await startCoordinator(`--id r --data-dir data/${folder} --listen 127.0.0.1:0`);
    const ask = (line: string) => succeed(`${line} --json --coordinators ${url}`);
    expect(essence(await ask("jobs"))).toEqual(essence(text("jobs.json")));
    const schedules: { name: string; after?: string }[] = JSON.parse(await ask("schedules"));
    expect(Object.fromEntries(schedules.map(({ name, after }) => [name, after ?? null]))).toEqual({
      load: null,
      report: "load",
      digest: "report",
    });
  }
});
