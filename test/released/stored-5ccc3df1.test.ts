/** The keys, positions and periods that 5ccc3df1 stored, under today's build: see `README.md` beside this file. */
import { createHash } from "node:crypto";
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { from } from "fanfold";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { hasIcebergCatalog, IcebergCatalog } from "../../scripts/iceberg/iceberg-catalog.js";
import { outputLines } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";
import { hasPostgres, type PostgresServer, psql } from "../postgres/postgres-server.js";
import { storedRecord } from "./stored-record.js";

const record = storedRecord("5ccc3df1", {
  ports: [17191, 17192, 17193],
  // A restore pauses the schedules and their runs.
  backedUp: (jobs) =>
    jobs.map(({ state, ...job }) => (/running|committing/.test(state) ? job : { ...job, state })),
});
const { text, written, idsOf, rowsOf, onCluster } = record;
const patience = { timeout: 180_000, interval: 500 };
if (!hasIcebergCatalog) notTested("the stored Iceberg tables, whose catalog is not installed");

const script = async (line: string): Promise<string> =>
  (await record.runScript(...`scripts/${line}`.split(" "))).trim();
const upTo = (last: number): number[] => Array.from({ length: last }, (_, n) => n + 1);
const ascending = (ids: readonly number[]): number[] => ids.toSorted((a, b) => a - b);
const valuesOf = (name: string): string[] =>
  written(name)
    .map((row) => JSON.stringify(Object.values(JSON.parse(row))))
    .sort();
const scheduleOf = async (name: string) => JSON.parse(await onCluster(`schedules ${name} --json`));
const rowsIn = <Row>(name: string): Promise<Row[]> => from<Row>(join(record.dir, "out", name)).toArray();

/** Checks the ids in these outputs, and in a table of the database. */
async function expectIds(
  ids: readonly number[],
  outputs: readonly string[],
  server: PostgresServer,
  table: string,
): Promise<void> {
  for (const name of outputs)
    expect(ascending((await rowsIn<{ id: number }>(name)).map(({ id }) => id)), name).toEqual(ascending(ids));
  expect(psql(server.url, `select id from ${table} order by id`).stdout).toBe(
    `${ascending(ids).join("\n")}\n`,
  );
}

describe.skipIf(!hasPostgres)("the outputs of scripts", () => {
  it("take no key twice, and a new key once", async () => {
    const server = await record.startPostgres();
    expect(await script("once.mjs 1 2 12 13 13")).toBe("1\n2\n12\n13");
    const ids = upTo(13).flatMap((n) => (n === 2 ? [] : [n, n + 100]));
    await expectIds(ids, ["once/folders", "once/plain", "once/table"], server, "once");

    expect(await script("stated.mjs k1 north 9")).toBe("true");
    await expectIds([3, 4], ["stated/folders", "stated/table"], server, "stated");
    expect(await script("stated.mjs k4 a/b 5 6")).toBe("false");
    await expectIds([4, 5, 6], ["stated/folders", "stated/table"], server, "stated");
  });

  it("go on from their positions, also the one that is behind", { tags: "breadth" }, async () => {
    const server = await record.startPostgres();
    await script("follow.mjs 11");
    const outputs = ["orders/plain", "orders/table", "orders/behind", "sources/tickets", "sources/events"];
    await expectIds(upTo(11), outputs, server, "orders");
  });
});

it.skipIf(!hasIcebergCatalog)(
  "adds no key twice to an Iceberg table, and copies each later row once",
  { tags: "breadth" },
  async () => {
    const catalog = await IcebergCatalog.start({ dir: join(record.dir, "iceberg") });
    onTestFinished(() => catalog.stop());
    vi.stubEnv("ICEBERG_CATALOG_URL", catalog.url);
    const ids = [1, 2, 3, 101, 102, 103];
    expect(JSON.parse(await script("iceberg.mjs 1 2 3"))).toEqual({ repeats: [1, 2], keyed: ids, copy: ids });
  },
);

it("calls cached steps only for new rows", async () => {
  const { calls, rows } = JSON.parse(await script("labels.mjs 22"));
  expect(ascending(calls)).toEqual([20, 20, 21, 21]);
  expect(rows.map((row: object) => JSON.stringify(Object.values(row))).sort()).toEqual(
    await rowsOf(
      "select id, item || '!', day::varchar, id::varchar, 2 * id from 'in/sales/*.csv' where id < 22",
    ),
  );
});

async function expectJobs(): Promise<void> {
  expect(valuesOf("merged/result")).toEqual(
    await rowsOf("select key, count(*), sum(id), true from 'in/padded.jsonl' group by key"),
  );
  expect(valuesOf("unique/result")).toEqual(
    await rowsOf(`select distinct shop, item, day::varchar, (id % 2 * 100000000000000000000)::varchar,
      if(id % 5 = 0, null, [{half: id % 3 / 2}]), true from 'in/sales/*.csv'`),
  );
  // Ties keep the order of the input, in which the ids rise.
  const sorted = Array.from({ length: 600 }, (_, id) => ({
    rank: id % 2 === 0 ? 300 : id,
    id,
    end: createHash("shake128", { outputLength: 100 }).update(`${id}`).digest("hex").slice(-4),
    passed: true,
  })).sort((one, other) => one.rank - other.rank);
  expect(outputLines(join(record.dir, "out/many/result")).map((row) => JSON.parse(row))).toEqual(sorted);
  expect(text("out/paged-total.json")).toBe('[{"rows":250}]');
  expect(await rowsOf("select id, item from 'out/paged/files/**/*.csv'")).toEqual(
    await rowsOf("select id, item from 'in/sales/*.csv' where id < 250"),
  );
}

async function expectSchedules(): Promise<void> {
  for (const [name, count] of Object.entries({ visits: 5, totals: 5, bills: 2, calls: 3 }))
    await expect
      .poll(async () => (await scheduleOf(name)).dueTimes.slice(0, count), patience)
      .toMatchObject(Array(count).fill({ state: "succeeded" }));
  const visits = "read_csv('in/days/*/*.csv', hive_types = {day: 'varchar'})";
  const midnight = (days: number): string => `strftime(day::date + ${days}, '%Y-%m-%dT23:00:00.000Z')`;
  const stored = await rowsOf(`select day, ${midnight(-1)}, ${midnight(0)}, id, guests, true from ${visits}`);
  expect(valuesOf("visits/result")).toEqual(stored);
  const totals = await rowsIn<{ day: string; guests: number }>("totals/result");
  expect(totals.map(({ day, guests }) => JSON.stringify([day, guests])).sort()).toEqual(
    await rowsOf(`select day, sum(guests) from ${visits} group by day`),
  );
  expect((await rowsIn<{ month: string }>("bills/result")).map(({ month }) => month).sort()).toEqual([
    "2026-01",
    "2026-02",
  ]);
  expect(valuesOf("calls/result")).toEqual(
    await rowsOf("select '2026-03-0' || id % 10 || 'T02:30:00.000Z', id from 'in/due/*/*.csv'"),
  );

  writeFileSync(
    join(record.dir, "visits.mjs"),
    'import { from } from "fanfold"; export default from("in/fuel");',
  );
  const again =
    "run visits.mjs --out out/visits --mode append --once 2026-03-01 --no-fail-on-warnings --json";
  expect(JSON.parse(await record.succeed(again))).toMatchObject({ isRepeat: true });
  expect(valuesOf("visits/result")).toEqual(stored);
}

it("shows the calendars, finishes the jobs, and runs each period once", async () => {
  await record.start();
  for (const name of ["visits", "totals", "bills", "calls", "doubtful"]) {
    const { dueTimes } = JSON.parse(text(`schedule-${name}.json`));
    expect((await scheduleOf(name)).dueTimes.slice(0, dueTimes.length), name).toMatchObject(dueTimes);
  }
  cpSync(join(record.dir, "late"), join(record.dir, "in"), { recursive: true });
  await onCluster("schedules run visits --from 2026-03-01 --to 2026-03-05");
  await onCluster("schedules run calls --from 2026-03-01 --to 2026-03-03");
  for (const name of ["visits", "bills", "calls"]) await onCluster(`schedules resume ${name}`);

  await record.startWorker();
  await record.finish(...["merged", "unique", "many"].flatMap(idsOf));
  await onCluster(`wait ${idsOf("paged")}`);
  await expectJobs();
  await expectSchedules();
  const before = written("doubtful/result");
  await record.runSchedule("doubtful");
  expect(written("doubtful/result")).toEqual([...before, ...before].sort());
}, 600_000);
