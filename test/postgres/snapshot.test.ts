/** A table is read from one snapshot, whatever the application commits meanwhile. `psql` plays the application. */
import { from } from "fanfold";
import { postgres } from "fanfold/postgres";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { hasPostgres, PostgresServer, psql } from "./postgres-server.js";

interface Account {
  readonly id: number;
  readonly cents: number;
}

describe.skipIf(!hasPostgres).each(["keyed", "keyless"])("a read of a %s table", (table) => {
  const accounts = 12_000;
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off" });
    vi.stubEnv("DATABASE_URL", server.url);
    await server.query(`CREATE TABLE ${table} (id int ${table === "keyed" ? "PRIMARY KEY" : ""}, cents int, note text);
      INSERT INTO ${table} SELECT n, 100, repeat('x', 900) FROM generate_series(1, ${accounts}) n; ANALYZE`);
  });
  afterAll(() => server.remove());

  function transfer(): void {
    const moved = `UPDATE ${table} SET cents = cents + CASE WHEN id <= 50 THEN -1 ELSE 1 END WHERE id <= 50 OR id > ${accounts - 50}`;
    expect(psql(server.url, moved).stderr).toBe("");
  }
  const totalsOf = (rows: readonly Account[]): number[] => [
    rows.length,
    rows.reduce((sum, { cents }) => sum + cents, 0),
  ];

  it("gives the tasks of a job each row once, and the right sum", async () => {
    const { reader } = postgres({ table });
    const [context, rows] = [{ params: {}, splitBytes: 1_000_000 }, [] as Account[]];
    for (const split of await reader.splits!(context))
      for await (const row of reader.read!(split, context)) if (rows.push(row as Account) === 100) transfer();
    expect(totalsOf(rows)).toEqual([accounts, 100 * accounts]);
  });

  it.each([{}, { splits: 4 }])("does so in a script: %o", async (more) => {
    let seen = 0;
    const rows = await from(postgres<Account>({ table, ...more }))
      .map((row) => {
        if (++seen === 100) transfer();
        return row;
      })
      .toArray();
    expect(totalsOf(rows)).toEqual([accounts, 100 * accounts]);
  });
});
