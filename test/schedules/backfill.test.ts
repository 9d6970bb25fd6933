/** A backfill on real processes. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { getSchedule } from "fanfold";
import { expect, it } from "vitest";
import { startWorker, tempFolder, token } from "../harness/fanfold-process.js";
import { patiently, Replicas } from "../harness/replicas.js";

const patient = { timeout: 240_000, interval: 200 };

it("appends each of 30 days once across a change of the clocks, though the leader and a worker are killed", {
  tags: "breadth",
}, async () => {
  const dir = tempFolder();
  const at = (name: string): string => join(dir, name);
  // The first and the last folder are outside the backfill.
  for (let n = 0; n < 32; n += 1) {
    const folder = at(`logs/day=${new Date(Date.UTC(2026, 2, 14 + n)).toISOString().slice(0, 10)}`);
    mkdirSync(folder, { recursive: true });
    const lines = Array.from({ length: 20 + n }, (_, row) => `shop${(row * n) % 3},${row * 7 + n}\n`);
    writeFileSync(join(folder, "sales.csv"), `shop,cents\n${lines.join("")}`);
  }
  writeFileSync(
    at("daily.mjs"),
    `import { csv, from, inFolders, parquet, sum } from "fanfold";
    const dayOf = (time) => new Date(time).toLocaleDateString("sv", { timeZone: "Europe/Berlin" });
    export default ({ dueTime }) =>
      from(${JSON.stringify(at("logs/day="))} + dayOf(dueTime), csv({ fields: { shop: "string", cents: "int32" } }))
        .withFields({ day: () => dayOf(dueTime) })
        .groupBy(["day", "shop"], { cents: sum("cents") })
        .write(inFolders(["day"], parquet()));`,
  );
  const replicas = await Replicas.start(dir);
  const [first] = await Promise.all(
    ["w1", "w2"].map((name) => startWorker(name, replicas.urls, at(name), ["--slots", "1"])),
  );
  const run = async (...args: string[]): Promise<string> => {
    const { stdout, stderr } = await replicas.run(args);
    return stdout + stderr;
  };
  // 02:30 does not exist on 29 March.
  const timing = ["--cron", "30 2 * 3,4 *", "--time-zone", "Europe/Berlin"];
  const output = ["--out", at("lake"), "--mode", "append", "--reducers", "1"];
  expect(await run("submit", at("daily.mjs"), ...output, ...timing)).toContain("daily active");
  const backfill = ["schedules", "run", "daily", "--from", "2026-03-15", "--to", "2026-04-13"];
  expect(await run(...backfill)).toContain("30 runs, due from 2026-03-15 02:30:00 to 2026-04-13 02:30:00");

  const target = { coordinators: replicas.all.map(({ url }) => url), token };
  const left = async (): Promise<number> =>
    (await patiently(() => getSchedule("daily", target))).backfill?.runs ?? 0;
  await expect.poll(left, patient).toBeLessThan(25);
  await replicas.kill(await replicas.leader());
  await expect.poll(left, patient).toBeLessThan(15);
  first!.child.kill("SIGKILL");
  await expect.poll(left, patient).toBe(0);

  const duckdb = await (
    await DuckDBInstance.create(":memory:", { autoinstall_known_extensions: "false" })
  ).connect();
  const rowsOf = async (sql: string) => (await duckdb.runAndReadAll(`${sql} ORDER BY ALL`)).getRowsJson();
  const expected = await rowsOf(
    `SELECT day, shop, sum(cents)::INT FROM read_csv('${dir}/logs/*/*.csv', hive_partitioning = true)
     WHERE day BETWEEN '2026-03-15' AND '2026-04-13' GROUP BY ALL`,
  );
  expect(new Set(expected.map(([day]) => day)).size).toBe(30);
  expect(
    await rowsOf(
      `SELECT day, shop, cents::INT FROM read_parquet('${dir}/lake/result/*/*.parquet', hive_partitioning = true)`,
    ),
  ).toEqual(expected);
  expect(await run("schedules", "daily")).toMatch(/^2026-03 +\+( {2}\+){16}\n2026-04( {2}\+){13}$/m);
  expect(await run(...backfill)).toContain("has every due time from 2026-03-15 to 2026-04-13");
});
