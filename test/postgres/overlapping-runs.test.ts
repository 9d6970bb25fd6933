/** A stopped job stays stopped, and two runs neither mix their rows nor both count them. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { delta, from, jsonLines, newFiles, saveAll } from "fanfold";
import { type PostgresSinkOptions, postgresSink } from "fanfold/postgres";
import pg from "pg";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";
import { hasPostgres, leftoversQuery, PostgresServer } from "./postgres-server.js";
import { collectWarnings, jobOf, write } from "./steps.js";

type Options = Omit<PostgresSinkOptions, "table">;
const rowsOf = (v: number, ids = [1, 2, 3, 4]) => ids.map((id) => ({ id, v }));

describe.skipIf(!hasPostgres)("overlapping runs", () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off" });
    vi.stubEnv("DATABASE_URL", server.url);
  });
  afterAll(() => server.remove());
  beforeEach(async () => {
    await server.query(`DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE TABLE log (n int);
      CREATE TABLE t (id int PRIMARY KEY, v int, w int); INSERT INTO t SELECT generate_series(1, 4), 0`);
  });
  const stored = async (): Promise<string> =>
    (await server.query<{ v: number }>("SELECT v FROM t ORDER BY id")).map(({ v }) => v).join("");
  const until = (holds: () => Promise<boolean>) => vi.waitUntil(holds, { timeout: 60_000, interval: 20 });
  const backfill = postgresSink({ table: "t", update: true, commitEvery: 1 });

  /** Starts a backfill that is held before its third row. Returns a function that lets it finish. */
  async function heldBackfill(): Promise<() => Promise<void>> {
    const [gate, job] = [new pg.Client(server.url), jobOf()];
    await gate.connect();
    onTestFinished(() => gate.end());
    await gate.query(`SELECT pg_advisory_lock(1);
      ALTER TABLE t ADD CHECK (CASE WHEN id = 3 AND v = 1 THEN pg_advisory_xact_lock(1)::text = '' END)`);
    await backfill.prepare(job, rowsOf(1));
    const committed = backfill.commit(job);
    await until(async () => (await stored()) === "1100");
    return async () => {
      await gate.query("SELECT pg_advisory_unlock(1)");
      await committed;
    };
  }

  async function failedBackfill(job = jobOf()): Promise<void> {
    await server.query("ALTER TABLE t ADD CONSTRAINT third CHECK (id <> 3 OR v <> 1)");
    await backfill.prepare(job, rowsOf(1));
    await expect(backfill.commit(job)).rejects.toThrow("earlier batches have changed 2 rows");
    await server.query("ALTER TABLE t DROP CONSTRAINT third");
  }

  it.each<Options>([{ sync: true, commitEvery: 2 }, { upsert: true }, { replace: true, staging: false }])(
    "waits for the batches of an earlier job: %o",
    async (options) => {
      const finish = await heldBackfill();
      const later = write({ table: "t", ...options }, rowsOf(2));
      const polling =
        "SELECT FROM pg_stat_activity WHERE query LIKE 'SELECT FROM pg_stat_activity WHERE application_name%'";
      await until(async () => (await server.query(polling)).length > 0);
      await Promise.all([finish(), later]);
      expect(await stored()).toBe("2222");
    },
  );

  it("does not wait with other keys, other columns or an append", async () => {
    const finish = await heldBackfill();
    await write({ table: "t", upsert: true, commitEvery: 1 }, rowsOf(5, [5]));
    await write({ table: "t", update: true }, [{ id: 4, w: 1 }]);
    await write({ table: "t", staging: true }, rowsOf(6, [6]));
    await finish();
    expect(await stored()).toBe("111156");
  });

  it("does not continue failed batches over the rows of a later job", async () => {
    const [job, warnings] = [jobOf(), collectWarnings()];
    await failedBackfill(job);
    await write({ table: "t", update: true }, rowsOf(2));
    await expect(backfill.commit(job)).rejects.toMatchObject({ code: "OUTPUT_CONFLICT" });
    expect([await stored(), warnings]).toEqual(["2222", [expect.stringContaining("remaining batches")]]);
    expect(await server.query(leftoversQuery)).toEqual([]);
  });

  it("commits neither the batches of a dead job nor the outputs after them", async () => {
    const job = { ...jobOf(), ownerPid: spawnSync(process.execPath, ["--version"]).pid };
    await write({ table: "log" }, [{ n: 1 }], { ...job, output: "begun" });
    await postgresSink({ table: "log" }).prepare({ ...job, output: "ended" }, [{ n: 2 }]);
    await failedBackfill(job);
    const warnings = collectWarnings();
    await write({ table: "log" }, [{ n: 3 }]);
    expect([await stored(), await server.query("TABLE log ORDER BY n")]).toEqual([
      "1100",
      [{ n: 1 }, { n: 3 }],
    ]);
    expect(warnings).toEqual(Array(2).fill(expect.stringMatching(/^rolled back/)));
  });

  it("counts the rows of new files only where they were added", async () => {
    const [input, out, fields] = [
      tempFolder(),
      join(tempFolder(), "lake"),
      { id: "int32", v: "int32" } as const,
    ];
    writeFileSync(join(input, "a.jsonl"), '{"id":7,"v":7}\n');
    const load = (meanwhile?: () => Promise<void>, hasCopy = false) => {
      const rows = from(input, newFiles(jsonLines({ fields }))).mapAsync("wait", async (row) => {
        await meanwhile?.();
        return row;
      });
      const outputs = {
        plain: rows,
        synced: rows.write(delta({ fields, sync: "id", within: "v" })),
        sink: rows.write(postgresSink({ table: "t" })),
        ...(hasCopy && { copy: rows.write(delta({ fields })) }),
      };
      return saveAll(out, outputs, { mode: "append" });
    };
    const loser = await load(async () => {
      expect(await load()).toMatchObject({ rows: 3, counters: { "synced.inserted": 1 } });
    });
    expect(loser).toMatchObject({ rows: 0, counters: { "synced.inserted": 0 } });
    expect([(await load(undefined, true)).rows, await stored()]).toEqual([1, "00007"]);
  });
});
