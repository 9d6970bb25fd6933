/**
 * Follows the guide to Debezium word for word, with Debezium itself. Its jobs then load a random workload, and are killed at random
 * steps. Other programs must read the rows and the totals of the source.
 */
// @module-tag breadth
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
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

function start({ guide, env }: Services, [job, out]: (typeof jobs)[number], fault: Fault = {}) {
  return started(guide.dir, ["run", job, "--out", out, "--mode", "append"], fault, env);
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

/** Returns the number of runs that were killed. */
async function loadWithKills(services: Services, workload: ShopWorkload, draws: Draws): Promise<number> {
  let kills = 0;
  for (let round = sweep({ sample: 2, full: 8 }); round > 0; round -= 1) {
    for (const job of jobs) {
      await workload.run(25);
      await captured(services);
      // The source goes on meanwhile. A step is a rename or a link.
      const run = start(services, job, { kill: 1 + draws.below(STEPS) });
      const [{ exitCode, stderr }] = await Promise.all([run.finished, workload.run(10)]);
      expect([null, 0], stderr).toContain(exitCode);
      if (exitCode === null) kills += 1;
      console.log(job[0], stderr);
    }
    if (draws.oneIn(2)) await loadAndCompare(services, workload.hasCoupon);
  }
  await loadAndCompare(services, workload.hasCoupon);
  return kills;
}
const STEPS = 20;

it.skipIf(!canTest)("keeps three kinds of tables equal to a database", { timeout: 3_000_000 }, async () => {
  const services = await startServices();
  const { guide, source, connect, kafka, env, pyiceberg } = services;
  await guide.follow("2. Decode the events");
  await sent(services, "Oslo");
  await expect.poll(async () => (await kafka.clients.read(topic)).length, { timeout: 60_000 }).toBe(3);
  await guide.follow("5. Load them again");
  // Each of the two deletions has a tombstone.
  await expect.poll(async () => (await kafka.clients.read(topic)).length, { timeout: 60_000 }).toBe(8);
  await guide.follow("7. Add a column");

  for (const [job] of jobs) writeFileSync(join(guide.dir, job), guide.read(job).replace('"7d"', '"1s"'));
  const draws = new Draws(testSeed);
  const workload = new ShopWorkload(source, new Draws(testSeed + 1));
  let kills = await loadWithKills(services, workload, draws);

  // Connect dies with changes on their way, and the new column comes before the jobs have loaded those.
  await Promise.all([workload.run(60), workload.run(0).then(() => connect.kill())]);
  await guide.follow();
  workload.hasCoupon = true;
  await connect.start();
  kills += await loadWithKills(services, workload, draws);
  expect(kills).toBeGreaterThan(0);
  expect(queried(env.DATABASE_URL, leftoversQuery)).toEqual([]);

  const versions = readdirSync(join(guide.dir, "lake/orders/_delta_log")).filter((name) =>
    /^\d+\.json$/.test(name),
  );
  console.log(
    versions,
    readdirSync(join(guide.dir, "lake/orders"), { recursive: true }),
    await pyiceberg.python('result = len(catalog.load_table("shop.orders").snapshots())'),
  );

  // A run whose only change clears a column.
  await source.query(
    "UPDATE orders SET due = '2026-03-02', notes = (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 300) n) WHERE id <> -1",
  );
  await loadAndCompare(services, true);
  await source.query("UPDATE orders SET due = NULL");
  await loadAndCompare(services, true);

  const before = await copies(services, true);
  await source.query("ALTER TABLE orders REPLICA IDENTITY DEFAULT; UPDATE orders SET amount = 1");
  await sent(services, placeholder);
  for (const job of jobs) {
    const { exitCode, stderr } = await start(services, job).finished;
    expect(stderr).toContain("needs REPLICA IDENTITY FULL");
    expect(exitCode).toBeGreaterThan(0);
  }
  expect(await copies(services, true)).toEqual(before);
});
