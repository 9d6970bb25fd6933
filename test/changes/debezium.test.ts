/**
 * Follows the guide to Debezium word for word, with Debezium itself. Its jobs then load a random workload, and are killed at random
 * steps. Other programs must read the rows and the totals of the source.
 */
// @module-tag breadth
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import pg from "pg";
import { expect, it, onTestFailed, onTestFinished } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { freePorts } from "../../scripts/free-ports.js";
import { IcebergCatalog } from "../../scripts/iceberg/iceberg-catalog.js";
import { KafkaCluster, kafkaFolder } from "../../scripts/kafka/kafka-cluster.js";
import { GuideReader } from "../docs/guide-reader.js";
import { tempFolder } from "../harness/fanfold-process.js";
import { type CanonicalRow, canTestPyiceberg, canTestSpark, Pyiceberg, Spark } from "../iceberg/oracles.js";
import { canTestKafka } from "../kafka/topic-load.js";
import { type Fault, started, succeeded } from "../loading/lake.js";
import { hasPostgres, leftoversQuery, PostgresServer, password, psql } from "../postgres/postgres-server.js";
import { sweep, testSeed } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { canTestDebezium, KafkaConnect } from "./kafka-connect.js";
import { ShopWorkload } from "./shop-workload.js";

const canTest =
  canTestDebezium() &&
  canTestKafka &&
  hasPostgres &&
  canTestSpark() &&
  canTestPyiceberg() &&
  hasPython(["deltalake"], "the guide to Debezium");
const topic = "shop.public.orders";
const placeholder = "__debezium_unavailable_value";
const jobs = [
  ["to-delta.mjs", "lake"],
  ["to-others.mjs", "others"],
] as const;

async function startServices() {
  const [kafka, server, catalog, [port = 0]] = await Promise.all([
    KafkaCluster.start(),
    PostgresServer.start({ wal_level: "logical", fsync: "off" }),
    IcebergCatalog.start({ dir: tempFolder() }),
    freePorts(1),
  ]);
  const connect = new KafkaConnect({ dir: kafka.dir, brokers: kafka.brokers("PLAINTEXT"), port });
  const source = new pg.Client(server.url);
  onTestFailed(() => console.error(connect.log));
  onTestFinished(async () => {
    await Promise.all([source.end(), connect.kill()]);
    await Promise.all([kafka.remove(), server.remove(), catalog.stop()]);
  });
  await Promise.all([connect.start(), source.connect(), catalog.createNamespace("shop")]);
  await source.query("CREATE DATABASE copy");
  await kafka.clients.ask("create", { topic, partitions: 3, replicas: 1 });
  const env = {
    ...catalog.env,
    KAFKA_BROKERS: kafka.brokers("PLAINTEXT"),
    SHOP_URL: server.url,
    DATABASE_URL: server.url.replace(/postgres$/, "copy"),
  };
  const replace = { 5432: server.port, 8083: port, USER: "tester", PASSWORD: password };
  const guide = new GuideReader("../debezium.md", { env, replace });
  const modules = join(guide.dir, "node_modules");
  mkdirSync(modules);
  symlinkSync(new URL("../..", import.meta.url), join(modules, "fanfold"));
  symlinkSync(join(kafkaFolder, "node_modules/@platformatic"), join(modules, "@platformatic"));
  return { kafka, connect, source, env, guide, spark: new Spark(catalog), pyiceberg: new Pyiceberg(catalog) };
}

type Services = Awaited<ReturnType<typeof startServices>>;

/** Waits until Kafka's own consumer sees a committed message with this text. Connect commits all earlier ones first, or with it. */
async function sent({ kafka }: Services, text: string): Promise<void> {
  await expect
    .poll(async () => (await kafka.clients.read(topic)).some(({ value }) => value?.includes(text)), {
      timeout: 240_000,
      interval: 500,
    })
    .toBe(true);
}

let markers = 0;

/** Waits until the topic has all changes so far. A transaction of Connect ends in each partition separately, so it takes a second one to be sure. */
async function captured(services: Services): Promise<void> {
  for (const notes of [`marker ${++markers}.`, `marker ${++markers}.`]) {
    await services.source.query(
      "INSERT INTO orders (id, shop, amount, notes) VALUES (-1, 'Ulm', 1, $1) ON CONFLICT (id) DO UPDATE SET notes = $1",
      [notes],
    );
    await sent(services, notes);
  }
}

function start(
  { guide, env }: Services,
  [job, out]: (typeof jobs)[number],
  fault: Fault = {},
  more: readonly string[] = [],
) {
  return started(guide.dir, ["run", job, "--out", out, "--mode", "append", ...more], fault, env);
}

/** Returns a query's rows in the form of the oracles for Iceberg. */
function queried(url: string, query: string): CanonicalRow[] {
  const { stdout, stderr } = psql(url, `SELECT to_json(t) FROM (${query}) t`, { PGCLIENTENCODING: "UTF8" });
  expect(stderr).toBe("");
  return stdout.split("\n").flatMap((line) => (line === "" ? [] : JSON.parse(line)));
}

/** Integers from 2^53 on are texts in that form. */
function ordersQuery(hasCoupon: boolean): string {
  const times = ["due", "placed", "paid"].map(
    (name) => `(extract(epoch FROM ${name}) * 1000000)::bigint AS ${name}`,
  );
  return `SELECT CASE WHEN id < 2 ^ 53 THEN to_json(id) ELSE to_json(id::text) END AS id, shop, amount::text, ${times}, notes${hasCoupon ? ", coupon" : ""} FROM orders`;
}

/** Returns the rows of both tables, as each reader sees them. */
async function copies({ env, guide, spark, pyiceberg }: Services, hasCoupon: boolean) {
  const both = async (read: (table: string) => Promise<CanonicalRow[]> | CanonicalRow[]) => ({
    orders: keyed(
      "id",
      (await read("orders")).map(({ lsn: _, ...row }) => row),
    ),
    // A shop keeps its row when its last order goes.
    shops: keyed(
      "shop",
      (await read("shops")).filter((row) => row["orders"] !== 0 || row["amount"] !== "0.00"),
    ),
  });
  const inDelta =
    "from deltalake import DeltaTable\nresult = DeltaTable(path).to_pyarrow_table().to_pylist()";
  return {
    deltalake: await both((table) => pyiceberg.python(inDelta, { path: join(guide.dir, "lake", table) })),
    pyiceberg: await both((table) => pyiceberg.rows(`shop.${table}`)),
    spark: await both((table) => spark.rows(`shop.${table}`)),
    psql: await both((table) =>
      queried(
        env.DATABASE_URL,
        table === "orders" ? ordersQuery(hasCoupon) : "SELECT shop, orders, amount::text FROM shops",
      ),
    ),
  };
}

function keyed(key: string, rows: readonly CanonicalRow[]): CanonicalRow[] {
  return rows.toSorted((one, other) => (String(one[key]) < String(other[key]) ? -1 : 1));
}

async function loadAndCompare(services: Services, hasCoupon: boolean): Promise<void> {
  await captured(services);
  for (const job of jobs) await succeeded(start(services, job));
  const url = services.env.SHOP_URL;
  const source = {
    orders: keyed("id", queried(url, ordersQuery(hasCoupon))),
    shops: keyed(
      "shop",
      queried(url, "SELECT shop, count(*) AS orders, sum(amount)::text AS amount FROM orders GROUP BY shop"),
    ),
  };
  for (const [reader, tables] of Object.entries(await copies(services, hasCoupon)))
    expect(tables, reader).toEqual(source);
}

async function loadWithKills(services: Services, workload: ShopWorkload, draws: Draws): Promise<void> {
  for (let round = sweep({ sample: 2, full: 8 }); round > 0; round -= 1) {
    for (const job of jobs) {
      await workload.run(25);
      await captured(services);
      // A step is a rename or a link. The source goes on meanwhile.
      const run = start(services, job, { kill: 1 + draws.below(20) });
      const [{ exitCode, stderr }] = await Promise.all([run.finished, workload.run(10)]);
      expect([null, 0], stderr).toContain(exitCode);
    }
    if (draws.oneIn(2)) await loadAndCompare(services, workload.hasCoupon);
  }
  await killWithinCommits(services);
  await workload.run(10);
  await loadAndCompare(services, workload.hasCoupon);
}

/** Kills each job when it is about to commit a table of totals. Random steps seldom get there. */
async function killWithinCommits(services: Services): Promise<void> {
  await captured(services);
  const held = start(services, jobs[0], { hold: /shops\/_delta_log\/\d+\.json$/ });
  await held.printed(/held/);
  held.child.kill("SIGKILL");
  await held.finished;

  const copy = new pg.Client(services.env.DATABASE_URL);
  await copy.connect();
  await copy.query(`CREATE OR REPLACE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(7); RETURN NEW; END';
    CREATE OR REPLACE TRIGGER hold BEFORE INSERT ON fanfold_loads FOR EACH ROW WHEN (NEW.target = 'public.shops') EXECUTE FUNCTION hold();
    SELECT pg_advisory_lock(7)`);
  const blocked = start(services, jobs[1]);
  const waiting = "SELECT FROM pg_locks WHERE locktype = 'advisory' AND objid = 7 AND NOT granted";
  await expect.poll(async () => (await copy.query(waiting)).rowCount, { timeout: 240_000 }).toBe(1);
  blocked.child.kill("SIGKILL");
  await Promise.all([blocked.finished, copy.end()]);
}

/** Returns the data files of both tables of orders, and the operations in their histories. */
function upkeepOf({ guide, pyiceberg }: Services): Promise<Record<"files" | "operations", string[]>> {
  const code = `from deltalake import DeltaTable
delta, iceberg = DeltaTable(path), catalog.load_table("shop.orders")
result = {
  "files": delta.file_uris() + [task.file.file_path.removeprefix("file://") for task in iceberg.scan().plan_files()],
  "operations": [each["operation"] for each in delta.history()] + [each.summary.operation.value for each in iceberg.snapshots()],
}`;
  return pyiceberg.python(code, { path: join(guide.dir, "lake/orders") });
}

async function followGuide({ guide, kafka }: Services): Promise<void> {
  const messages = (count: number) =>
    expect.poll(() => kafka.clients.read(topic), { timeout: 240_000, interval: 500 }).toHaveLength(count);
  await guide.follow("2. Decode the events");
  await messages(3);
  await guide.follow("5. Load them again");
  // The changed key is a deletion and an insert, and each deletion has a tombstone.
  await messages(8);
  await guide.follow("7. Add a column");
}

it.skipIf(!canTest)("keeps three kinds of tables equal to a database", { timeout: 3_000_000 }, async () => {
  const services = await startServices();
  const { guide, source, connect, env } = services;
  await followGuide(services);
  const { files: firstFiles } = await upkeepOf(services);
  expect(firstFiles.map(existsSync)).not.toContain(false);

  // Only new keys, in many tasks, give enough small files for a compaction.
  await source.query(
    "INSERT INTO orders (id, shop, amount) SELECT n, 'Ulm', n FROM generate_series(100, 299) n",
  );
  await captured(services);
  for (const job of jobs) await succeeded(start(services, job, {}, ["--reducers", "16"]));
  expect((await upkeepOf(services)).operations).toEqual(expect.arrayContaining(["OPTIMIZE", "replace"]));

  for (const [job] of jobs) writeFileSync(join(guide.dir, job), guide.read(job).replace('"7d"', '"1s"'));
  const [draws, workload] = [new Draws(testSeed), new ShopWorkload(source, new Draws(testSeed + 1))];
  await loadWithKills(services, workload, draws);

  // Connect dies with changes on their way, and the column comes before the jobs have loaded those.
  await workload.run(30);
  await Promise.all([connect.kill(), workload.run(30)]);
  await guide.follow();
  workload.hasCoupon = true;
  await connect.start();
  await loadWithKills(services, workload, draws);

  // The second run has no value for a column that has stored ones, and leaves the long values unchanged.
  const long = "(SELECT string_agg(md5(n::text), '') FROM generate_series(1, 300) n)";
  for (const change of [`due = '2026-03-02', notes = ${long}`, "due = NULL"]) {
    await source.query(`UPDATE orders SET ${change} WHERE id < 110`);
    await loadAndCompare(services, true);
  }
  expect(queried(env.DATABASE_URL, leftoversQuery)).toEqual([]);

  const before = await copies(services, true);
  await source.query(
    "ALTER TABLE orders REPLICA IDENTITY DEFAULT; UPDATE orders SET amount = 1 WHERE id = 101",
  );
  await sent(services, placeholder);
  for (const job of jobs) {
    const { exitCode, stderr } = await start(services, job).finished;
    expect(stderr).toContain("order 101 has a placeholder for a long value");
    expect(exitCode).toBeGreaterThan(0);
  }
  expect(await copies(services, true)).toEqual(before);
  expect(firstFiles.filter(existsSync), "files that vacuum has left").toEqual([]);
});
