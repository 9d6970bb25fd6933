import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { csv, from, newFiles, saveAll } from "fanfold";
import { postgres, postgresSink } from "fanfold/postgres";
import { expect, it, onTestFinished, vi } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";
import { hasPostgres, leftoversQuery, PostgresServer, psql } from "./postgres-server.js";

it.skipIf(!hasPostgres)(
  "a chain reads and writes PostgreSQL, all or nothing, and loads each file once",
  async () => {
    const server = await PostgresServer.start({ fsync: "off" });
    onTestFinished(() => server.remove());
    vi.stubEnv("DATABASE_URL", server.url);
    const ask = (sql: string) => psql(server.url, sql).stdout.trim();
    await server.query(
      "CREATE TABLE a AS SELECT generate_series(1, 50000) n; CREATE TABLE b (n int CHECK (n < 50000)); CREATE TABLE c (n int)",
    );
    const rows = from(postgres<{ n: number }>({ table: "a" }));
    await expect(rows.save(postgresSink({ table: "b" }))).rejects.toThrow("b_n_check");
    expect(await rows.filter(({ n }) => n % 7 === 0).save(postgresSink({ table: "b" }))).toMatchObject({
      rows: 7_142,
    });
    expect(ask("SELECT sum(n) FROM b")).toBe(ask("SELECT sum(n) FROM a WHERE n % 7 = 0"));
    for await (const _row of rows) break;

    const dir = tempFolder();
    mkdirSync(join(dir, "in"));
    const load = from(join(dir, "in"), newFiles(csv({ fields: { n: "int32" } }))).write(
      postgresSink({ table: "c" }),
    );
    for (const n of [1, 2]) {
      writeFileSync(join(dir, "in", `${n}.csv`), `n\n${n}\n`);
      await saveAll(join(dir, "lists"), { load }, { mode: "append" });
    }
    expect([ask("TABLE c"), ask(leftoversQuery)]).toEqual(["1\n2", ""]);
    const others = "SELECT count(*) FROM pg_stat_activity WHERE application_name ILIKE 'fanfold%'";
    await expect.poll(() => ask(others), { timeout: 30_000 }).toBe("0");
  },
);
