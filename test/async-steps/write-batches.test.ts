/** `writeBatches` fills a MariaDB table without a key, in which every repeated write shows. */
import { createReadStream, readdirSync } from "node:fs";
import { join } from "node:path";
import { type Connection, createConnection } from "mysql2/promise";
import { beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { entriesOf } from "../../packages/dataflow/src/calls/journal-format.js";
import { fanfold, startCoordinator, startWorker, tempFolder } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";
import { hasMariadb, startMariadb } from "../postgres/mariadb-server.js";

if (!hasMariadb) notTested("writeBatches to MariaDB, which needs mariadb-server-core");

async function journaledRows(dir: string): Promise<number> {
  let rows = 0;
  for (const name of readdirSync(dir, { recursive: true, encoding: "utf8" }))
    if (name.endsWith(".journal"))
      for await (const entries of entriesOf(createReadStream(join(dir, name)))) rows += entries.length;
  return rows;
}

describe.skipIf(!hasMariadb)("writeBatches", () => {
  let db: Connection;
  let job: string[];
  const query = async (sql: string) => (await db.query({ sql, rowsAsArray: true }))[0];
  /** Returns pairs of a frequency and the number of values that occur so often. */
  const frequencies = (column: string, rows = "numbers") =>
    query(
      `SELECT times, count(*) FROM (SELECT count(*) times FROM ${rows} GROUP BY ${column}) t GROUP BY 1 ORDER BY 1`,
    );

  beforeAll(async () => {
    const { port, stop } = await startMariadb("numbers (n int, batch char(32), place int)");
    db = await createConnection({ host: "127.0.0.1", port, user: "tester", database: "shop" });
    // The job counts its batches, to hang at one of them.
    job = [
      join(import.meta.dirname, "jobs/fill-mariadb.ts"),
      "--set",
      `port=${port}`,
      "--ignore-warning",
      "OUTER_STATE",
    ];
    return () => db.end().finally(stop);
  });
  beforeEach(async () => void (await query("DELETE FROM numbers")));

  it("writes nothing in dev, and all rows in each incremental run, without --out", async () => {
    const cwd = tempFolder();
    expect((await fanfold(["dev", ...job, "--once", "--workers", "1"], { cwd })).stderr).toContain(
      "2,000 rows in result",
    );
    expect(await frequencies("n")).toEqual([]);
    for (const times of [4, 8]) {
      const { exitCode, stderr } = await fanfold(["run", ...job, "--incremental", "--workers", "1"], { cwd });
      expect(exitCode, stderr).toBe(0);
      expect(stderr).not.toContain("still open");
      expect(await frequencies("n")).toEqual([[times, 500]]);
    }
  });

  it("repeats only the batch in progress when a worker is killed, and none in a replay", async () => {
    const dir = tempFolder();
    const { url } = await startCoordinator(join(dir, "coordinator"));
    const command = (...args: string[]) => fanfold([...args, "--coordinators", url]);
    expect((await command("submit", ...job, "--out", "-")).stderr).toContain("records its finished batches");
    vi.stubEnv("HANG_AT", "15");
    const first = await startWorker("first", url, join(dir, "first"), [
      "--slots",
      "1",
      "--pass-env",
      "HANG_AT",
    ]);
    vi.unstubAllEnvs();
    const run = command("submit", ...job, "--out", join(dir, "out"), "--json");
    await vi.waitFor(
      async () =>
        expect([await frequencies("batch"), await journaledRows(dir)]).toEqual([[[50, 15]], 14 * 50]),
      { timeout: 60_000, interval: 200 },
    );
    first.child.kill("SIGKILL");
    await startWorker("second", url, join(dir, "second"), ["--slots", "1"]);
    const { exitCode, stdout, stderr } = await run;
    expect(exitCode, stderr).toBe(0);
    const replay = await command("replay", JSON.parse(stdout).id, "save.0");
    expect(replay.exitCode, replay.stderr).toBe(0);
    expect(await frequencies("batch")).toEqual([
      [50, 39],
      [100, 1],
    ]);
    expect(await frequencies("n", "(SELECT DISTINCT * FROM numbers) once")).toEqual([[4, 500]]);
  });
});
