/** The wide rows, guessed readers and caches that 3090df85 stored, under today's build, against plain loops: see `README.md` beside this file. */
import { spawnSync } from "node:child_process";
import { renameSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { startWorker } from "../harness/fanfold-process.js";
import { hasPostgres, PostgresServer } from "../postgres/postgres-server.js";
import { essence } from "./stored-cluster.js";
import { storedRecord } from "./stored-record.js";

const { dir, urls, text, written, idsOf, succeed, runScript, onCluster, startCoordinator, startStored } =
  await storedRecord("3090df85", 17161);

interface Row {
  readonly id: number;
  readonly shop: number;
}

const linesIn = (name: string): string[] => text(name).trimEnd().split("\n");
/** Rows are compared as text, because the order of their fields counts. */
const linesOf = (rows: readonly unknown[]): string[] => rows.map((row) => JSON.stringify(row)).sort();

/** Returns the input rows as `jobs/wide.mjs` prints them if every value has kept its type. */
function wideRows(...more: string[]): Row[] {
  return ["wide/0", "wide/1", ...more]
    .flatMap((name) => linesIn(`in/${name}.jsonl`))
    .map((line) => JSON.parse(line))
    .map((row) => ({ ...row, typed: [row.id, row.id, `${row.id}.50`, 4, true, true] }));
}

const ofShop = (row: Row, rows: readonly Row[]): Row[] => rows.filter(({ shop }) => shop === row.shop);
const placeOf = (row: Row, rows: readonly Row[]): number =>
  ofShop(row, rows).filter(({ id }) => id >= row.id).length;

it("shows the rollback, and finishes the paused jobs on wide rows without calling again", async () => {
  await startStored();
  const ids = ["stamped", "persisted", "sending"].flatMap(idsOf);
  expect(JSON.parse(await onCluster(`status ${ids[0]} --json`)).rollbacks).toBe(1);
  await startWorker("w", urls, join(dir, "w"));
  for (const id of ids) await onCluster(`resume ${id}`);
  await onCluster(`wait ${ids.join(" ")}`);

  const rows = wideRows();
  expect(linesOf(written("stamped/result").map((line) => JSON.parse(line).id))).toEqual(
    linesOf(rows.map(({ id }) => id)),
  );
  expect(written("persisted/result")).toEqual(
    linesOf(rows.map((row) => ({ ...row, ofShop: ofShop(row, rows).length, place: placeOf(row, rows) }))),
  );
  expect(linesIn("sent").sort()).toEqual(linesOf(rows.map((row) => ({ ...row, asked: "then" }))));
});

it("reads with the stored guesses, also a later file with another encoding and other values", async () => {
  const outputsOf = (folder: string) =>
    ["sales", "items", "zipped", "prices"].map((name) => written(`${folder}/${name}`));
  const [sales, ...others] = outputsOf("nightly");
  await startStored();
  expect(JSON.parse(await onCluster("schedules nightly --json"))).toMatchObject(
    JSON.parse(text("schedule.json")),
  );
  await startWorker("w", urls, join(dir, "w"));
  for (const verb of ["resume", "wait"]) await onCluster(`${verb} ${idsOf("guessed")[1]}`);
  expect(outputsOf("guessed")).toEqual([sales, ...others]);

  renameSync(join(dir, "late/sales/1.csv"), join(dir, "in/sales/1.csv"));
  await onCluster(`wait ${(await onCluster("schedules run nightly")).trim()}`);
  const late = ['["01067","Łódź","2026-04-06",null]', '["89073","Ulm","2026-04-07",1.5]'];
  expect(outputsOf("nightly")).toEqual([[...sales!, ...late].sort(), ...others]);
});

it("calls only for the new rows of a script's cached steps", async () => {
  const seen = JSON.parse(await runScript("jobs/script.mjs"));
  const eraOf = (id: number): string => (id < 20 ? "then" : "now");
  const rows = wideRows().filter(({ id }) => id < 24);
  expect(linesOf(seen.shuffled)).toEqual(
    linesOf(rows.map((row) => ({ ...row, place: 1, asked: eraOf(row.id) }))),
  );
  expect(linesOf(seen.pipelined)).toEqual(linesOf(rows.map((row) => ({ ...row, asked: eraOf(row.id) }))));
  const ids = [...Array(24).keys()];
  expect(seen.getters).toEqual(ids.map((id) => [`user ${id}`, eraOf(id)]));
  expect(seen.fields).toEqual(ids.map((id) => [id, eraOf(id)]));
  expect(seen.workbook).toEqual([
    { sku: "007", price: 1.5, asked: "then" },
    { sku: "008", price: 4, asked: "then" },
  ]);
});

it("gives the right rows when the stored tasks of an incremental run meet a new file", async () => {
  renameSync(join(dir, "late/more/3.jsonl"), join(dir, "in/more/3.jsonl"));
  await succeed("run jobs/report.mjs --out out/report --incremental --cache-dir out/tasks");
  const rows = wideRows("more/2", "more/3");
  expect(written("report/result")).toEqual(
    linesOf(rows.map((row) => ({ ...row, place: placeOf(row, rows) }))),
  );
});

it.skipIf(!hasPostgres)("ends the pipelined backfill with one call, and writes each row once", async () => {
  const server = await PostgresServer.start({ fsync: "off", port: "17167" });
  onTestFinished(() => server.remove());
  vi.stubEnv("DATABASE_URL", server.url);
  expect(spawnSync("psql", [server.url, "-f", join(dir, "postgres.sql")], { encoding: "utf8" }).stderr).toBe(
    "",
  );
  await runScript("jobs/backfill.mjs");
  const isRight = "loud = upper(title) || case id when 31 then ' now' else ' then' end";
  expect(await server.query(`select ${isRight} ok, writes, count(*)::int from posts group by 1, 2`)).toEqual([
    { ok: true, writes: 1, count: 60 },
  ]);
});

it("opens the snapshot, the backup and the folder that the release restored", async () => {
  expect(await succeed("inspect cluster.snapshot")).toMatch(/\d nodes[\s\S]*paused/);
  await succeed("cluster restore cluster.backup --id r --data-dir data/new");
  for (const folder of ["new", "restored"]) {
    const { url } = await startCoordinator(`--id r --data-dir data/${folder} --listen 127.0.0.1:0`);
    const ask = (line: string) => succeed(`${line} --json --coordinators ${url}`);
    expect(essence(await ask("jobs"))).toEqual(essence(text("jobs.json")));
    expect(JSON.parse(await ask("schedules"))).toMatchObject([{ name: "nightly", state: "paused" }]);
  }
});
