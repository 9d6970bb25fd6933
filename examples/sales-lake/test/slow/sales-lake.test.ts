/** The example with real servers and a cluster, one of whose workers is killed: SQL gives the same rows. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { submitJob } from "fanfold";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { askS3 } from "../../../../packages/stores/src/services/s3-requests.js";
import { keys, type SharedS3, s3Problem, sharedS3 } from "../../../../packages/stores/test/s3-server.js";
import {
  fanfold,
  startCoordinator,
  startWorker,
  tempFolder,
  token,
} from "../../../../test/harness/fanfold-process.js";
import { hasPostgres, PostgresServer, password } from "../../../../test/postgres/postgres-server.js";

const fileOf = (name: string): string => fileURLToPath(new URL(`../../${name}`, import.meta.url));
const countries = ["de", "fr", "it"];
const customers = Array.from({ length: 40 }, (_, id) => ({ id, country: countries[(id * id) % 3]! }));
/** Some are of customers that nobody knows. */
const orders = Array.from({ length: 3_000 }, (_, n) => ({
  customer: (n * 7) % 45,
  day: `2026-12-${10 + (n % 4)}`,
  cents: 100 + ((n * n) % 900),
}));

describe.skipIf(!hasPostgres || s3Problem !== undefined)("the example of a lake", () => {
  let s3: SharedS3;
  let database: PostgresServer;

  beforeAll(async () => {
    [s3, database] = await Promise.all([sharedS3(), PostgresServer.start()]);
    Object.assign(process.env, {
      DATABASE_URL: `postgres://tester:${password}@127.0.0.1:${database.port}/postgres`,
      AWS_ENDPOINT_URL_S3: s3.url,
      AWS_ACCESS_KEY_ID: keys.writer.accessKeyId,
      AWS_SECRET_ACCESS_KEY: keys.writer.secretAccessKey,
    });
    await askS3("shop", { method: "PUT" });
    await database.query("CREATE TABLE people (id int PRIMARY KEY, country text)");
    // Reading a row waits for a lock, so the test can hold a task until it has killed the worker.
    await database.query(
      "CREATE VIEW customers AS SELECT people.* FROM people, pg_advisory_xact_lock_shared(1)",
    );
    await database.query("CREATE TABLE orders (customer int, day date, cents int)");
    for (const [table, rows] of Object.entries({ people: customers, orders }))
      await database.query(`INSERT INTO ${table} SELECT * FROM json_populate_recordset(null::${table}, $1)`, [
        JSON.stringify(rows),
      ]);
  });
  afterAll(async () => {
    await database?.remove();
  });

  it("gives the rows that SQL gives, though a worker is killed", async () => {
    const dir = tempFolder();
    const csv = join(dir, "orders.csv");
    const lines = orders.map(({ customer, day, cents }) => `${customer},${day},${cents}\n`);
    writeFileSync(csv, `customer,day,cents\n${lines.join("")}`);
    const made = await fanfold([
      "run",
      fileOf("orders-to-parquet.ts"),
      csv,
      "--split-size",
      "8k",
      "--out",
      "s3://shop/lake",
    ]);
    expect(made.exitCode, made.stderr).toBe(0);

    const { url } = await startCoordinator(join(dir, "coordinator"));
    const options = ["--slots", "1", "--pass-env", "DATABASE_URL"];
    const first = await startWorker("w1", url, join(dir, "w1"), options);
    await database.query("BEGIN; SELECT pg_advisory_xact_lock(1); PREPARE TRANSACTION 'hold'");
    const run = await submitJob(fileOf("sales-lake.ts"), {
      coordinators: [url],
      token,
      inputs: { orders: "s3://shop/lake/orders" },
      out: "s3://shop/report",
      reducers: 4,
    });
    await expect
      .poll(() => database.query("SELECT 1 FROM pg_locks WHERE NOT granted"), { timeout: 60_000 })
      .toHaveLength(1);
    first.child.kill("SIGKILL");
    // A second worker could finish a backup attempt before the loss is noticed, so it starts only afterwards.
    for await (const event of run.events())
      if ("job" in event && event.job.stages.some(({ lost }) => lost > 0)) break;
    await database.query("ROLLBACK PREPARED 'hold'");
    await startWorker("w2", url, join(dir, "w2"), options);
    const { stages } = await run.result();
    expect(stages.find(({ name }) => name === "customers")).toMatchObject({ lost: 1, failed: 0, done: 1 });

    const { stdout, stderr } = await fanfold([
      "run",
      fileOf("list-sales.ts"),
      "s3://shop/report/sales",
      "--reducers",
      "1",
      "--out",
      "-",
    ]);
    const rows = await database.query<{ readonly line: string }>(
      `SELECT concat_ws(E'\\t', day, country, sum(cents)) AS line
       FROM orders JOIN customers ON id = customer GROUP BY day, country ORDER BY day, country`,
    );
    expect(stdout.trim().split("\n"), stderr).toEqual(rows.map(({ line }) => line));
    expect(await database.query("SELECT * FROM totals ORDER BY country")).toEqual(
      await database.query(
        "SELECT country, sum(cents) AS cents FROM orders JOIN customers ON id = customer GROUP BY country ORDER BY country",
      ),
    );
    console.log(`date\tcountry\tcents\n${stdout}`);
  });
});
