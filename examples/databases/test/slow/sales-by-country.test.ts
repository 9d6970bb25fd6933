import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type AnyPipeline, runJob } from "fanfold";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasPostgres, PostgresServer } from "../../../../test/postgres/postgres-server.js";

let server: PostgresServer;
let dir: string;

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-example-"));
  if (!hasPostgres) return;
  server = await PostgresServer.start();
  process.env["DATABASE_URL"] = server.url;
});
afterAll(async () => {
  await server?.remove();
  rmSync(dir, { recursive: true, force: true });
});

describe.skipIf(!hasPostgres)("sales by country", () => {
  it("are what SQL gives, and replace those of the run before", async () => {
    const countries = ["DE", "FR", "NO"];
    const lines = Array.from({ length: 90 }, (_, id) => `${id},${countries[id % 3]}\n`);
    writeFileSync(join(dir, "customers.csv"), `id,country\n${lines.join("")}`);
    await server.query(`CREATE TABLE orders (id int PRIMARY KEY, customer int, cents int);
      INSERT INTO orders SELECT n, n % 100, n FROM generate_series(1, 5000) n`);
    for (const out of ["first", "second"]) {
      const run = await runJob<AnyPipeline>(new URL("../../sales-by-country.ts", import.meta.url), {
        inputs: { customers: join(dir, "customers.csv") },
        out: join(dir, out),
        workers: 1,
      });
      await run.result();
      run.close();
      expect(await server.query("SELECT * FROM sales_by_country ORDER BY country")).toEqual(
        await server.query(
          `SELECT (ARRAY['DE', 'FR', 'NO'])[customer % 3 + 1] AS country, count(*) AS orders, sum(cents) AS cents
           FROM orders WHERE customer < 90 GROUP BY 1 ORDER BY 1`,
        ),
      );
      await server.query("UPDATE orders SET cents = cents + 1");
    }
  });
});
