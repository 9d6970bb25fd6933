/** Delta and PostgreSQL each have every committed message once, despite kills and overlapping runs. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { getSchedule } from "fanfold";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { KafkaCluster } from "../../scripts/kafka/kafka-cluster.js";
import { FanfoldProcess, fanfold, token } from "../harness/fanfold-process.js";
import { patiently, Replicas } from "../harness/replicas.js";
import { rowsOf, succeeded } from "../loading/lake.js";
import { hasPostgres, leftoversQuery, PostgresServer } from "../postgres/postgres-server.js";
import { sweep, testSeed } from "../sweeps.js";
import { canTestKafka, runArguments, sorted, TopicLoad } from "./topic-load.js";

let cluster: KafkaCluster;
let server: PostgresServer;
const outputs =
  '{ orders: rows.write(delta({ fields })), copy: rows.write(postgresSink({ table: "orders" })), rows }';
const commitOfTable = /orders\/_delta_log\/\d+\.json$/;
const patient = { timeout: 120_000, interval: 200 };

async function newLoad(): Promise<TopicLoad> {
  const load = await new TopicLoad(cluster).define("fields, splits: 3", outputs).create(3);
  Object.assign(load.env, server.environment);
  return load;
}

/** Adds plain messages, and a committed and an aborted transaction. */
async function arrive(load: TopicLoad): Promise<void> {
  const producer = { "transactional.id": load.topic, "compression.type": "snappy" };
  for (const end of ["abort", "commit"]) {
    await load.arrive(7, {}, producer);
    await load.arrive(3);
    await load.ask(end, { producer });
  }
}

async function expectEachOnce(load: TopicLoad): Promise<void> {
  const committed = await load.committed();
  expect(sorted(await rowsOf(join(load.dir, "lake/orders"), "SELECT id FROM t"))).toEqual(committed);
  expect((await server.query("SELECT id FROM orders ORDER BY id")).map((row) => row["id"])).toEqual(
    committed,
  );
  expect(load.ids()).toEqual(committed);
}

const canTest = canTestKafka && hasPostgres && hasPython(["deltalake", "pyarrow"], "loads from Kafka");
if (canTest) {
  beforeAll(async () => {
    [cluster, server] = await Promise.all([KafkaCluster.start(), PostgresServer.start()]);
  }, 240_000);
  afterAll(() => Promise.all([cluster?.remove(), server?.remove()]));
  beforeEach(() =>
    server.query("DROP TABLE IF EXISTS orders; CREATE TABLE orders (id integer)").then(() => undefined),
  );
}

it.skipIf(!canTest)(
  "loads each committed message once, after a kill between two outputs",
  { timeout: 240_000 },
  async () => {
    const load = await newLoad();
    await arrive(load);
    const held = load.start([], { hold: commitOfTable });
    await held.printed(/held/);
    held.child.kill("SIGKILL");
    await held.finished;
    await arrive(load);
    expect(await load.run()).toMatchObject({ newRows: { waiting: 0 } });
    await expectEachOnce(load);
  },
);

describe.skipIf(!canTest)("a load", { timeout: 1_800_000, tags: "breadth" }, () => {
  it("is completed by the next run after a kill before each step", async () => {
    const load = await newLoad();
    const stride = sweep({ sample: 6, full: 1 });
    // A step is a rename or a link. The kills go on until a run has fewer steps.
    for (let step = 1 + (testSeed % stride), isKilled = true; isKilled; step += stride) {
      await arrive(load);
      const { exitCode, stderr } = await load.start([], { kill: step }).finished;
      expect([null, 0], stderr).toContain(exitCode);
      isKilled = exitCode === null;
      if (step <= 20) expect(isKilled, `step ${step}`).toBe(true);
      await arrive(load);
      await load.run();
      await expectEachOnce(load);
    }
    expect(await server.query(leftoversQuery)).toEqual([]);
  });

  it("commits only one of two overlapping runs", async () => {
    const load = await newLoad();
    await load.run();
    for (const hold of [/_loads\/\d+\.jsonl\.gz$/, commitOfTable]) {
      await arrive(load);
      const held = load.start([], { hold });
      await held.printed(/held/);
      await arrive(load);
      await load.run();
      held.child.stdin?.end();
      const { exitCode, stderr } = await held.finished;
      if (hold !== commitOfTable || exitCode !== 0) expect(stderr).toContain("OUTPUT_CONFLICT");
      await expectEachOnce(load);
    }
    const runs = [load.start(), load.start()];
    await arrive(load);
    for (const { exitCode, stderr } of await Promise.all(
      [...runs, load.start()].map(({ finished }) => finished),
    ))
      if (exitCode !== 0) expect(stderr).toContain("OUTPUT_CONFLICT");
    await load.run();
    await expectEachOnce(load);
  });

  it("goes on as a schedule when the leader and a worker are killed, and tells how far behind it is", async () => {
    const load = await newLoad();
    const replicas = await Replicas.start(load.dir);
    const target = { coordinators: replicas.all.map(({ url }) => url), token };
    const workerOf = (name: string) =>
      new FanfoldProcess(
        [
          "worker",
          "--name",
          name,
          "--coordinators",
          replicas.urls,
          "--data-dir",
          join(load.dir, name),
          ...Object.keys(server.environment).flatMap((variable) => ["--pass-env", variable]),
          "--slots",
          "1",
        ],
        { env: server.environment },
      );
    const workers = ["one", "two"].map(workerOf);
    await Promise.all(workers.map((worker) => worker.printed(/worker is up/)));
    const schedule = () => patiently(() => getSchedule("orders", target));
    const ended = async (sinceMs: number) =>
      (await schedule()).runs!.filter(({ dueMs, state }) => dueMs > sinceMs && state === "succeeded").length;
    const set = [
      "submit",
      ...runArguments,
      "--name",
      "orders",
      "--secret",
      "KAFKA_BROKERS",
      "--cron",
      "* * * * * *",
      "--coordinators",
      replicas.urls,
    ];
    await replicas.leader();
    await succeeded({ finished: fanfold(set, { cwd: load.dir, env: load.env }) });
    // The workers have no client, so the job must bring it.
    rmSync(join(load.dir, "node_modules"), { recursive: true });
    for (const kill of [
      async () => replicas.kill(await replicas.leader()),
      () => workers[0]!.child.kill("SIGKILL"),
    ]) {
      await expect
        .poll(async () => {
          await arrive(load);
          return (await schedule()).lastRun?.state;
        }, patient)
        .toMatch(/running|committing/);
      await kill();
      await arrive(load);
      const nowMs = Date.now();
      await expect.poll(() => ended(nowMs), patient).toBeGreaterThan(1);
    }
    await expectEachOnce(load);

    const metrics = async () => {
      const page = (await replicas.leader()).url.replace("ws", "http");
      return (await fetch(`${page}/metrics`, { headers: { authorization: `Bearer ${token}` } })).text();
    };
    await expect.poll(metrics, patient).toContain('fanfold_schedule_rows_behind{schedule="orders"} 0');
    await load.send([{ value: "not JSON" }, { value: "{}" }]);
    await expect.poll(metrics, patient).toContain('fanfold_schedule_rows_behind{schedule="orders"} 2');
    expect((await replicas.run(["schedules", "orders"])).stdout).toMatch(/2 rows behind\n +RECORD_MALFORMED/);
  });
});
