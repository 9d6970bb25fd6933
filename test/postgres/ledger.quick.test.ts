import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { hasPostgres, PostgresServer } from "./postgres-server.js";
import { write } from "./steps.js";

describe.skipIf(!hasPostgres)("the ledger", () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off", default_transaction_isolation: "serializable" });
    vi.stubEnv("DATABASE_URL", server.url);
  });
  afterAll(() => server.remove());

  it("loses its old rows to the first job of a day, and is not searched by the others", async () => {
    const append = () => write({ table: "visits", create: { n: "int" } }, [{ n: 1 }]);
    const aged = async () =>
      (await server.query("SELECT job FROM fanfold_jobs WHERE output = 'aged' ORDER BY job")).map(
        ({ job }) => job,
      );
    await append();
    await server.query(`INSERT INTO fanfold_jobs VALUES
      ('old', 'aged', 'committed', now() - interval '31 days'), ('recent', 'aged', 'committed', now() - interval '29 days');
      -- The test may run at midnight.
      INSERT INTO fanfold_jobs SELECT job, to_char(output::date + 1, 'YYYY-MM-DD'), state FROM fanfold_jobs WHERE job = 'daily cleanup' ON CONFLICT DO NOTHING`);
    await append();
    expect(await aged()).toEqual(["old", "recent"]);
    await server.query("UPDATE fanfold_jobs SET output = 'before ' || output WHERE job = 'daily cleanup'");
    await append();
    expect(await aged()).toEqual(["recent"]);
  });
});
