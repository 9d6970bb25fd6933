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

it.skipIf(!hasPostgres)(
  "converts exact times for columns of times, and for the unit of a writer",
  async () => {
    const server = await PostgresServer.start({ fsync: "off" });
    onTestFinished(() => server.remove());
    vi.stubEnv("DATABASE_URL", server.url);
    const ask = (sql: string) => psql(server.url, sql).stdout.trim();
    await server.query(`
    CREATE TABLE a AS SELECT t zoned, t AT TIME ZONE 'UTC' plain, t whole, ARRAY[t] many
      FROM unnest('{2031-07-09 12:00:00.000001+00, 1969-12-31 23:59:59.999999+00, 1800-01-01 00:00+00}'::timestamptz[]) t;
    CREATE TABLE b (zoned timestamptz, plain timestamp, whole bigint, many timestamptz[])`);
    const fields = {
      zoned: "timestamp_ns",
      plain: "timestamp_us",
      whole: "timestamp_us",
      many: "timestamp_us[]",
    } as const;
    const rows = from(postgres({ table: "a", fields }));
    await rows.save(postgresSink({ table: "b" }), { failOnWarnings: true });
    expect(ask("TABLE b ORDER BY 1")).toBe(
      ask("SELECT zoned, plain, (extract(epoch FROM whole) * 1e6)::bigint, many FROM a ORDER BY 1"),
    );

    const [file, format] = [join(tempFolder(), "times.csv"), csv({ fields: { zoned: "timestamp_us" } })];
    await rows.save(file, format, { failOnWarnings: true });
    expect((await from(file, format).orderBy("zoned").toArray()).map(({ zoned }) => zoned).join("\n")).toBe(
      ask("SELECT whole FROM b ORDER BY 1"),
    );
  },
);
