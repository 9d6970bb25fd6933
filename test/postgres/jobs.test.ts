/**
 * A job from one table to another, whose worker, leader and database are killed between the steps of its commit: the table has each row
 * once, and nothing stays prepared. `sink-faults.test.ts` breaks the connection at every message within the steps.
 */
import { existsSync, readFileSync, rmSync, watch, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type JobRun, resumeJob, submitJob } from "fanfold";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { FanfoldProcess, fanfold, startWorker, tempFolder, token } from "../harness/fanfold-process.js";
import { patiently, Replicas } from "../harness/replicas.js";
import { breadthIf, itEach } from "../tags.js";
import { defaultSettings, hasPostgres, leftoversQuery, PostgresServer } from "./postgres-server.js";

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
async function heldAt(
  moment: string,
  coordinators = 1,
): Promise<Cluster & { readonly worker: FanfoldProcess }> {
  writeFileSync(at("hold"), moment);
  const replicas = await Replicas.start(dir, coordinators);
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

const prepared = (): Promise<readonly object[]> => server.query(leftoversQuery);
const totals = (): Promise<readonly object[]> => server.query("SELECT * FROM totals ORDER BY customer");

describe.skipIf(!hasPostgres).each([
  ["with default settings", defaultSettings],
  ["with prepared transactions", { max_prepared_transactions: "10" }],
])("a job from table to table, on a server %s,", (_name, settings) => {
  const isDefault = settings === defaultSettings;
  const variation = breadthIf(!isDefault);

  beforeAll(async () => {
    await server.stop();
    await server.startAgain(settings);
  });

  const kills = [
    ["reading", ["worker"]],
    ["before-prepare", ["worker"]],
    ["copying", ["server"]],
    ["copying", ["worker", "leader"]],
    ["after-prepare", ["worker", "leader", "server"]],
    ["before-commit", ["server"]],
    ["before-commit", ["worker", "leader"]],
    ["after-commit", ["worker", "leader", "server"]],
  ] as const;
  const isBreadth = (moment: string, victims: readonly string[]): boolean =>
    isDefault
      ? !victims.includes("leader") || moment.endsWith("-prepare") || moment === "before-commit"
      : moment !== "after-prepare";

  itEach(kills, isBreadth)("writes each row once when at %s the %j are killed", async (moment, victims) => {
    const { replicas, run, worker } = await heldAt(
      moment,
      victims.some((victim) => victim === "leader") ? 3 : 1,
    );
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

  it("removes what a killed `fanfold run` has left, and writes each row once", variation, async () => {
    writeFileSync(at("hold"), "after-prepare");
    const args = [
      "run",
      job,
      "--out",
      at("out"),
      "--set",
      `trace=${at("trace")}`,
      "--set",
      `hold=${at("hold")}`,
    ];
    const killed = new FanfoldProcess(args, { env: { ...process.env, TMPDIR: dir } });
    await reached("after-prepare");
    killed.child.kill("SIGKILL");
    await killed.finished;
    rmSync(at("hold"));
    expect(await prepared()).toHaveLength(1);
    expect(await fanfold(args)).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('rolled back the output "totals"'),
    });
    expect(await totals()).toHaveLength(50);
    expect(await prepared()).toEqual([]);
  });

  it("resumes a pipeline whose sink failed, without running a task again", variation, async () => {
    await server.query(
      `DROP TABLE IF EXISTS few, many; CREATE TABLE few (id int); CREATE TABLE many (id int CONSTRAINT low CHECK (id < 2999))`,
    );
    const replicas = await Replicas.start(dir, 1);
    await replicas.leader();
    await startWorker("w1", replicas.urls, at("w1"), ["--slots", "2", "--pass-env", "DATABASE_URL"]);
    const target = { coordinators: replicas.urls.split(","), token };
    const pipeline = fileURLToPath(new URL("./jobs/two-tables.ts", import.meta.url));
    const run = await patiently(() =>
      submitJob(pipeline, { ...target, key: "once", out: at("out"), params: { trace: at("trace") } }),
    );
    await expect(run.result()).rejects.toThrow('violates check constraint "low"');
    const counts = "SELECT (SELECT count(*)::int FROM few) AS few, (SELECT count(*)::int FROM many) AS many";
    expect(await server.query(counts)).toEqual([{ few: 0, many: 0 }]);
    const work = readFileSync(at("trace"), "utf8");
    expect(work).not.toBe("");
    await server.query("ALTER TABLE many DROP CONSTRAINT low");
    await (await resumeJob(run.id, target)).result();
    expect(await server.query(counts)).toEqual([{ few: 10, many: 3_000 }]);
    expect(readFileSync(at("trace"), "utf8")).toBe(work);
    expect(await prepared()).toEqual([]);
  });

  it("leaves nothing of a job that is cancelled when its rows are prepared", variation, async () => {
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
    expect(url).toMatch(/OUTPUT_UNWRITABLE: .*check of sink/);
    expect(url).not.toContain("another folder");
    const broken = await run({ DATABASE_URL: `postgres://tester:${secret}@:x:/` });
    expect(broken).toContain("the variable DATABASE_URL contains neither a URL such as");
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
    await running.printed(/\[publishing warning\] .*waiting .* ROLLBACK PREPARED 'fanfold:left:rows'/);
    await server.query("ROLLBACK PREPARED 'fanfold:left:rows'");
    expect(await running.finished).toMatchObject({ exitCode: 0 });
    expect(await totals()).toHaveLength(50);
  });
});
