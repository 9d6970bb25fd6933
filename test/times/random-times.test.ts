/** Random pipelines on days and times write the rows and types that DuckDB computes, in zones with all kinds of offsets. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { from, LocalCluster, parquet, runJob } from "fanfold";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { switches } from "../../packages/job/dist/index.js";
import { seeds } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { randomQuery, randomTables, readersOf } from "./random-times.js";

const askDuckDb = pythonAnswers<string, unknown[][]>(`
import duckdb
db = duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False})
def answer(sql):
    return db.execute(sql).fetchall()
`);

const zones = ["UTC", "America/Los_Angeles", "Asia/Kolkata", "Australia/Lord_Howe"];
const queriesPerSeed = 6;
const names = ["events", "marks"] as const;

describe.skipIf(!hasPython(["duckdb"], "random pipelines on times")).each(zones)("in %s", (zone) => {
  const chosen = seeds({ sample: 2, full: 40 }).map((seed) => zones.length * seed + zones.indexOf(zone));
  let cluster: LocalCluster;
  let dir: string;
  beforeAll(async () => {
    vi.stubEnv("TZ", zone);
    await askDuckDb(`SET TimeZone = '${zone}'`);
    // Inside the checkout, so that a job file finds the package.
    const scratch = fileURLToPath(new URL("../../.fanfold/", import.meta.url));
    mkdirSync(scratch, { recursive: true });
    dir = mkdtempSync(join(scratch, "times-"));
    cluster = await LocalCluster.start({ workers: 1, reuseProcesses: true });
  });
  afterAll(async () => {
    await cluster?.close();
    rmSync(dir, { recursive: true, force: true });
    vi.unstubAllEnvs();
  });

  async function writeTables(seed: number): Promise<Record<string, string>> {
    const [tables, readers] = [randomTables(seed), readersOf(seed)];
    const paths = names.map(
      (name) => [name, join(dir, `${seed}-${name}.${readers[name].extension}`)] as const,
    );
    for (const [name, path] of paths) {
      const values = tables[name].map(({ id, day, at }) => `(${id}, DATE '${day}', TIMESTAMPTZ '${at}')`);
      await askDuckDb(
        `CREATE OR REPLACE TABLE ${name} AS FROM (VALUES ${values}) t(id, day, "at"); COPY ${name} TO '${path}'`,
      );
    }
    return Object.fromEntries(paths);
  }

  async function expectAnswer(seed: number, sql: string, folder: string): Promise<void> {
    const [written, message] = [`read_parquet('${folder}/part-*')`, `query ${seed}: ${sql}`];
    const [[rows]] = (await askDuckDb(`SELECT count(*) FROM (${sql})`)) as [[number]];
    if (rows === 0) return expect(await from(folder).toArray(), message).toEqual([]);
    const columns = (await askDuckDb(`DESCRIBE ${sql}`)).map(([name]) =>
      /^f\d/.test(name as string)
        ? `regexp_replace(${name}::TEXT, '\\.0$', '')`
        : `"${name}"::${name === "id" ? "INT" : "TEXT"}`,
    );
    const linesOf = (source: string) => askDuckDb(`SELECT ${columns} FROM ${source} ORDER BY id`);
    expect(await linesOf(written), message).toEqual(await linesOf(`(${sql})`));
  }

  const queriesOf = (seed: number): number[] =>
    Array.from({ length: queriesPerSeed }, (_, n) => seed * queriesPerSeed + n);

  it.each(chosen)("scripts give DuckDB's rows, with seed %i", async (seed) => {
    const [paths, readers] = [await writeTables(seed), readersOf(seed)];
    const inputs = Object.fromEntries(
      names.map((name) => [name, from(paths[name]!, readers[name].reader as never)]),
    );
    for (const query of queriesOf(seed)) {
      const draws = new Draws(query + 1);
      vi.stubEnv("FANFOLD_OFF", switches.filter(() => query % 2 === 1 && draws.oneIn(4)).join());
      const [{ rows, sql }, folder] = [randomQuery(query, inputs as never), join(dir, `script-${query}`)];
      await (rows as unknown as ReturnType<typeof from>).save(`${folder}/`, parquet(), {
        failOnWarnings: true,
      });
      await expectAnswer(query, sql, folder);
    }
  });

  it.each(chosen.filter((_, n) => n % 2 === 0))(
    "a job with several tasks does so too, with seed %i",
    async (seed) => {
      const [paths, file, out] = [
        await writeTables(seed),
        join(dir, `job-${seed}.ts`),
        join(dir, `job-${seed}`),
      ];
      writeFileSync(
        file,
        `import { from, parquet } from "fanfold";
      import { randomQuery, readersOf } from ${JSON.stringify(fileURLToPath(new URL("random-times.ts", import.meta.url)))};
      const { events, marks } = readersOf(${seed});
      const inputs = { events: from(${JSON.stringify(paths["events"])}, events.reader), marks: from(${JSON.stringify(paths["marks"])}, marks.reader) };
      export default Object.fromEntries([${queriesOf(seed)}].map((n) => ["q" + n, randomQuery(n, inputs).rows.write(parquet())]));`,
      );
      const options = { cluster, out, reducers: 3, splitBytes: 1500, failOnWarnings: true };
      const run = await runJob(file, options as never);
      await run.result();
      run.close();
      const empty = from([]) as never;
      for (const query of queriesOf(seed))
        await expectAnswer(
          query,
          randomQuery(query, { events: empty, marks: empty }).sql,
          join(out, `q${query}`),
        );
    },
  );
});
