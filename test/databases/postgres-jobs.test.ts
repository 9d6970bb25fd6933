/**
 * A job from one table to another, whose worker, leader and database are killed between the steps of its commit: the table has each row
 * once, and nothing stays prepared. `postgres-sink-faults.test.ts` breaks the connection at every message within the steps.
 */
import { existsSync, readFileSync, rmSync, watch, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type JobRun, submitJob } from "fanfold";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { FanfoldProcess, fanfold, startWorker, tempFolder, token } from "../cluster/fanfold-process.js";
import { patiently, Replicas } from "../cluster/replicas.js";
import { hasPostgres, PostgresServer } from "./postgres-server.js";

const job = fileURLToPath(new URL("./jobs/order-totals.ts", import.meta.url));
let server: PostgresServer;
let dir: string;
const at = (name: string): string => join(dir, name);

beforeAll(async () => {
  if (!hasPostgres) return;
  server = await PostgresServer.start();
  process.env["DATABASE_URL"] = server.url;
  await server.query(`CREATE TABLE orders (id int PRIMARY KEY, customer bigint, cents int);
    INSERT INTO orders SELECT n, 9007199254740993 + n % 50, n FROM generate_series(1, 3000) n;
    CREATE TABLE totals (customer bigint, total bigint)`);
});
afterAll(() => server?.remove());

beforeEach(async () => {
  if (!hasPostgres) return;
  dir = tempFolder();
  writeFileSync(at("trace"), "");
  await server.query("DELETE FROM totals");
});

interface Cluster {
  readonly replicas: Replicas;
  readonly workers: readonly FanfoldProcess[];
  readonly run: JobRun;
}

/** Starts the job, and resolves when it is held at this moment, with the worker that is there. */
async function heldAt(moment: string): Promise<Cluster & { readonly worker: FanfoldProcess }> {
  writeFileSync(at("hold"), moment);
  const replicas = await Replicas.start(dir);
  await replicas.leader();
  const start = (name: string): Promise<FanfoldProcess> =>
    startWorker(name, replicas.urls, at(name), ["--slots", "1", "--pass-env", "DATABASE_URL"]);
  const workers = await Promise.all(["w1", "w2"].map(start));
  const options = {
    coordinators: replicas.urls.split(","),
    token,
    key: "once",
    out: at("out"),
    reducers: 2,
    params: { trace: at("trace"), hold: at("hold") },
  };
  const run = await patiently(() => submitJob(job, options));
  const pid = await Promise.race([reached(moment), run.result().then(() => 0)]);
  const worker = workers.find(({ child }) => child.pid === pid);
  expect(worker).toBeDefined();
  return { replicas, workers, run, worker: worker! };
}

/** Resolves with the pid of the worker that has reached a moment. */
function reached(moment: string): Promise<number> {
  return new Promise((resolve) => {
    const look = (): void => {
      const lines = readFileSync(at("trace"), "utf8").split("\n");
      const found = lines.find((line) => line.startsWith(moment));
      if (found === undefined) return;
      watcher.close();
      resolve(Number(found.split(" ")[1]));
    };
    const watcher = watch(at("trace"), look);
    look();
  });
}

const prepared = (): Promise<readonly object[]> => server.query("SELECT gid FROM pg_prepared_xacts");
const totals = (): Promise<readonly object[]> => server.query("SELECT * FROM totals ORDER BY customer");

describe.skipIf(!hasPostgres)("a job from table to table", () => {
  it.each([
    ["reading", ["worker"]],
    ["before-prepare", ["worker"]],
    ["copying", ["server"]],
    ["copying", ["worker", "leader"]],
    ["after-prepare", ["worker", "leader", "server"]],
    ["before-commit", ["server"]],
    ["before-commit", ["worker", "leader"]],
    ["after-commit", ["worker", "leader", "server"]],
  ] as const)("writes each row once when at %s the %j are killed", async (moment, victims) => {
    const { replicas, run, worker } = await heldAt(moment);
    if (moment !== "after-commit") expect(await totals()).toEqual([]);
    expect(existsSync(at("out"))).toBe(false);
    for (const victim of victims) {
      if (victim === "worker") worker.child.kill("SIGKILL");
      else if (victim === "leader") await replicas.kill(await replicas.leader());
      else await server.kill();
    }
    rmSync(at("hold"));
    if (victims.some((victim) => victim === "server")) await server.startAgain();
    await run.result();
    expect(await totals()).toEqual(
      await server.query(
        "SELECT customer, sum(cents) AS total FROM orders GROUP BY customer ORDER BY customer",
      ),
    );
    expect(await prepared()).toEqual([]);
  });

  it("leaves nothing of a job that is cancelled when its rows are prepared", async () => {
    const { run } = await heldAt("after-prepare");
    expect(await prepared()).toHaveLength(1);
    await run.cancel();
    await reached("after-abort");
    expect(await prepared()).toEqual([]);
    expect(await totals()).toEqual([]);
  });
});

describe.skipIf(!hasPostgres)("what a job says", () => {
  const run = async (env: Readonly<Record<string, string>>): Promise<string> => {
    const places = [
      "--out",
      at("out"),
      "--quiet",
      "--set",
      `trace=${at("trace")}`,
      "--set",
      `hold=${at("hold")}`,
    ];
    const { exitCode, stderr } = await fanfold(["run", job, ...places], { env: { ...process.env, ...env } });
    expect(exitCode).toBe(2);
    expect(existsSync(at("out"))).toBe(false);
    return stderr;
  };

  it("names the place and the variables where there is no server, or it refuses, and never a password", async () => {
    const secret = "not-the-password";
    const refused = await run({ DATABASE_URL: server.url.replace(/:[^:]*@/, `:${secret}@`) });
    expect(refused).toContain(
      `127.0.0.1:${server.port} refused the connection: password authentication failed`,
    );
    const url = await run({ DATABASE_URL: `postgres://tester:${secret}@127.0.0.1:1/postgres` });
    expect(url).toContain("there is no PostgreSQL server at 127.0.0.1:1 (ECONNREFUSED)");
    const broken = await run({ DATABASE_URL: `postgres://tester:${secret}@:x:/` });
    expect(broken).toContain("the variable DATABASE_URL has no URL such as");
    expect(`${refused}${url}${broken}`).not.toContain(secret);
  });

  it("tells on the terminal which transaction it waits for", async () => {
    await server.query(`ALTER TABLE totals ADD CONSTRAINT once UNIQUE (customer);
      BEGIN; INSERT INTO totals VALUES (9007199254740993); PREPARE TRANSACTION 'fanfold:left:rows'`);
    const running = new FanfoldProcess([
      "run",
      job,
      "--out",
      at("out"),
      "--set",
      `trace=${at("trace")}`,
      "--set",
      `hold=${at("hold")}`,
    ]);
    await running.printed(
      /\[publishing warn\] prepare of sink "totals": waiting .* ROLLBACK PREPARED 'fanfold:left:rows'/,
    );
    await server.query("ROLLBACK PREPARED 'fanfold:left:rows'");
    expect(await running.finished).toMatchObject({ exitCode: 0 });
    expect(await totals()).toHaveLength(50);
  });

  it("tells how to switch prepared transactions on, before any work", async () => {
    await server.stop();
    await server.startAgain({ max_prepared_transactions: "0" });
    expect(await run({})).toContain(
      "set max_prepared_transactions = 20 in its postgresql.conf, and restart it",
    );
  });
});
