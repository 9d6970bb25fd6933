/** A query of the real DuckDB as an input. */
import {
  appendFileSync,
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { ColumnDeclaration } from "fanfold";
import { type DuckdbOptions, duckdb } from "fanfold/duckdb";
import { describe, expect, it } from "vitest";
import { useS3Access } from "../../packages/stores/dist/index.js";
import { askS3 } from "../../packages/stores/dist/services/s3-requests.js";
import { keys, s3Problem, sharedS3 } from "../../packages/stores/test/s3-server.js";
import {
  createRecordSource,
  discardDestination,
  listSplits,
  withStagedSources,
  writeSourceFile,
} from "../../packages/tables/dist/index.js";
import {
  FanfoldProcess,
  fanfold,
  outputLines,
  startCoordinator,
  startWorker,
  tempFolder,
} from "../harness/fanfold-process.js";
import { sweep } from "../sweeps.js";

async function rowsOf(options: DuckdbOptions<ColumnDeclaration>, params: object = {}): Promise<unknown[]> {
  const rows: unknown[] = [];
  for await (const { records } of createRecordSource(duckdb(options).reader, { params }).batches({
    ranges: [],
  }))
    rows.push(...records);
  return rows;
}

describe("a query", () => {
  it("gets parameters as values, whatever they hold", async () => {
    const params = {
      text: "'); DROP TABLE t; -- $n",
      n: 2.5,
      big: 2n ** 40n,
      at: new Date(1234),
      ids: [1, 2],
      unused: {},
    };
    const query =
      "SELECT $text AS text, $n AS n, $big AS big, $at AS at, $ids AS ids, '$n' AS plain; -- the end";
    const fields = {
      text: "string",
      n: "number",
      big: "bigint",
      at: "timestamp",
      ids: "int32[]",
      plain: "string",
    } as const;
    expect(await rowsOf({ query, fields }, params)).toEqual([{ ...params, unused: undefined, plain: "$n" }]);
  });

  it("gives Temporal values for their types", async () => {
    const query = "SELECT DATE '2026-03-02' AS day, TIMESTAMP_NS '2026-03-02 10:00:00.000000001' AS at";
    const [row] = await rowsOf({ query, fields: { day: "plain_date", at: "instant" } });
    const { day, at } = row as { day: Temporal.PlainDate; at: Temporal.Instant };
    expect([day.dayOfWeek, at.epochNanoseconds]).toEqual([1, 1772445600000000001n]);
  });

  it("gets every element of an array, whatever the first one is", async () => {
    const cases: [unknown, string][] = [
      [[null, "de"], "[NULL, 'de']"],
      [[], "[]"],
      [[7, 0.25], "[7, 0.25::DOUBLE]"],
      [[7, 2 ** 40], "[7, 1099511627776]"],
      [[7, 2n ** 53n + 1n], "[7, 9007199254740993]"],
      [[[], null, [null, true]], "[[], NULL, [NULL, true]]"],
      [[null, new Date(1000)], "[NULL, to_timestamp(1)]"],
      [[null, Uint8Array.of(65)], "[NULL, 'A'::BLOB]"],
      [Temporal.PlainDate.from("2026-03-02"), "DATE '2026-03-02'"],
      [
        Temporal.ZonedDateTime.from("2026-03-02T01:00:00.000001[Europe/Berlin]"),
        "TIMESTAMPTZ '2026-03-02 00:00:00.000001Z'",
      ],
      [new Temporal.Instant(1n), "TIMESTAMP_NS '1970-01-01 00:00:00.000000001'"],
      [1e30, "1e30"],
    ];
    const params = Object.fromEntries(cases.map(([value], index) => [`p${index}`, value]));
    const query = `SELECT [${cases.map((_, index) => `$p${index}::VARCHAR`)}] AS bound, [${cases.map(([, sql]) => `(${sql})::VARCHAR`)}] AS written`;
    const [row] = await rowsOf({ query, fields: { bound: "string[]", written: "string[]" } }, params);
    const { bound, written } = row as Record<string, string[]>;
    expect(bound).toEqual(written);
  });

  it.each([
    [["a", 1], "values of different types"],
    [[0.5, 2n ** 53n + 1n], "would be rounded"],
    [{}, "holds an object"],
  ])("refuses a parameter that no type holds (%#)", async (list, message) => {
    await expect(rowsOf({ query: "SELECT $list AS v", fields: { v: "any" } }, { list })).rejects.toThrow(
      message,
    );
  });

  it.each(["$$a; -- b$$ AS v", "'a; -- b' AS v; -- it's done\n/* ; */;", "-- ;\n'a; -- b' AS v;"])(
    "ends at its own semicolon: %j",
    async (rest) => {
      expect(await rowsOf({ query: `SELECT ${rest}`, fields: { v: "string" } })).toEqual([{ v: "a; -- b" }]);
    },
  );

  it.each([
    ["INTERVAL '1 year 2 months 3 days 1.500999 seconds'", "string", "P14M3DT1.5S"],
    ["to_hours(5000)", "string", "P0M208DT28800S"],
    ["row(1, to_hours(-25))", "any", { element1: 1, element2: "P0M-1DT-3600S" }],
    ["INTERVAL '-13 months 2 days -00:01:00.25'", "string", "P-13M2DT-60.25S"],
    ["[to_days(-1), NULL]", "string?[]", ["P0M-1DT0S", undefined]],
    [
      "{ a: [[to_days(-2)]], 'b c': MAP { 'k': to_days(-3) }, n: 1 }",
      "any",
      { a: [["P0M-2DT0S"]], "b c": { k: "P0M-3DT0S" }, n: 1 },
    ],
    ["[NULL, { a: to_days(-2) }]", "any", [null, { a: "P0M-2DT0S" }]],
    ["TIMETZ '01:00:00.5+02:30'", "string", "22:30:00.500"],
    [`['{"a": 1.10}', '7', '"text"', 'null']::JSON[]`, "string?[]", ['{"a": 1.10}', "7", "text", undefined]],
    [`'{"a": 1}'::JSON`, "any", { a: 1 }],
  ] as const)("gives %s as %s", async (value, type, v) => {
    expect(await rowsOf({ query: `SELECT ${value} AS v`, fields: { v: type } })).toEqual([{ v }]);
  });

  it("takes a bigint where only 64 bits are allowed, and where a product needs more", async () => {
    const fields = { v: "string" } as const;
    const query = "SELECT count(*)::VARCHAR AS v FROM range($n)";
    expect(await rowsOf({ query, fields }, { n: 3n })).toEqual([{ v: "3" }]);
    const product = await rowsOf({ query: "SELECT ($n * $n)::VARCHAR AS v", fields }, { n: 2n ** 40n });
    expect(product).toEqual([{ v: String(2n ** 80n) }]);
  });

  it("may be a PIVOT", async () => {
    const query = "PIVOT (FROM (VALUES ('x', 1), ('y', 2), ('x', 3)) t(k, n)) ON k USING sum(n);";
    expect(await rowsOf({ query, fields: { x: "int32", y: "int32" } })).toEqual([{ x: 4, y: 2 }]);
  });

  it("keeps the digits of an integer sum, the order of its rows, and times in UTC", async () => {
    const query = `SELECT n, sum(9007199254740993) AS total, sum(1) AS small, [sum(9007199254740993)] AS list, current_setting('TimeZone') AS "a ""zone"""
      FROM t GROUP BY n ORDER BY n DESC`;
    const fields = {
      n: "number",
      total: "bigint",
      small: "int32",
      list: "bigint[]",
      'a "zone"': "string",
    } as const;
    const rows = await rowsOf({
      query,
      fields,
      setup: (connection) => connection.run("CREATE TABLE t AS FROM range(2) r(n)"),
    });
    expect(rows).toEqual(
      [1, 0].map((n) => ({
        n,
        total: 9007199254740993n,
        small: 1,
        list: [9007199254740993n],
        'a "zone"': "UTC",
      })),
    );
  });

  it.each([
    [{ query: "SELECT 1 AS m" }, 'has no column "n", but "m"'],
    [{ query: "SELECT 'x' AS n" }, 'is VARCHAR, which cannot be read as "number"'],
    [{ query: "SELECT $n AS n" }, "--set n=VALUE"],
    [{ query: "SELECT 1 AS n; SELECT 2 AS n" }, "one statement"],
    [{ query: "SELEC 1" }, "syntax error"],
    [{ query: "SELECT NULL::INT AS n" }, "is null"],
    [{ query: "SELECT 1 AS n", extensions: ["absent"] }, "absent"],
  ])("is refused: %j", async (options, message) => {
    await expect(rowsOf({ ...options, fields: { n: "number" } })).rejects.toThrow(message);
  });

  it.skipIf(s3Problem !== undefined)(
    "is staged on S3 with the job's output, and removed with it",
    async () => {
      const server = await sharedS3();
      useS3Access({ endpoint: server.url, region: "us-east-1", ...keys.writer });
      await askS3("queries", { method: "PUT" });
      const { reader } = duckdb({ query: "FROM range(100000) r(n)", fields: { n: "number" } });
      const job = {
        jobId: "j",
        sources: [{ inputs: [], reader }],
        out: "s3://queries/out",
        splitBytes: 100_000,
      };
      const known = await withStagedSources(job, ([path]) =>
        writeSourceFile(reader, path!, { params: {} }).then(() => []),
      );
      const splits = (await listSplits(job.sources, {}, known)).flat();
      let rows = 0;
      for (const split of splits)
        for await (const { records } of createRecordSource(reader).batches(split)) rows += records.length;
      expect([rows, splits.length > 1]).toEqual([100_000, true]);
      await discardDestination(job.out, "j");
      expect((await askS3("queries", { method: "GET" })).body.toString()).not.toContain("<Key>");
    },
  );
});

/** Its rows differ with every run of the query. `setup` notes each run, and tasks fail while the file `broken` exists. */
const job = `import { appendFileSync, existsSync } from "node:fs";
import { countDistinct, definePipeline } from "fanfold";
import { duckdb } from "fanfold/duckdb";
export default definePipeline({
  name: "ids",
  inputs: { rows: duckdb({
    query: "SELECT uuid()::VARCHAR AS id FROM range($n::BIGINT)",
    fields: { id: "string" },
    setup: (_, { params }) => appendFileSync(params.dir + "/runs", process.pid + "\\n"),
  }) },
  plan({ rows }, { params }) {
    const checked = rows.map((row) => { if (row.id.startsWith("00") && existsSync(params.dir + "/broken")) throw new Error("broken"); return row; });
    return { total: checked.groupBy([], { ids: countDistinct("id") }) };
  },
});`;

describe("a job with a query", () => {
  const place = (): { dir: string; runs(): string[] } => {
    const dir = tempFolder();
    writeFileSync(join(dir, "job.ts"), job);
    appendFileSync(join(dir, "runs"), "");
    return { dir, runs: () => readFileSync(join(dir, "runs"), "utf8").split("\n").filter(Boolean) };
  };

  /** Each worker has one slot and 512 MiB. */
  async function startCluster(dir: string): Promise<string> {
    const { url } = await startCoordinator(join(dir, "c"));
    const limits = ["--slots", "1", "--executor-memory", "512MiB"];
    const names = sweep({ sample: ["w1"], full: ["w1", "w2"] });
    await Promise.all(names.map((name) => startWorker(name, url, join(dir, name), limits)));
    return url;
  }

  it("runs it once on a cluster, though tasks fail and the job is resumed", async () => {
    const { dir, runs } = place();
    const url = await startCluster(dir);
    const line = ["job.ts", "--set", "n=50000", "--set", `dir=${dir}`, "--split-size", "500KiB"];
    expect((await fanfold(["explain", ...line], { cwd: dir })).stdout).toContain("the source duckdb");
    writeFileSync(join(dir, "broken"), "");
    const failed = await fanfold(["submit", ...line, "--out", "out", "--coordinators", url], { cwd: dir });
    const [, jobId] = /fanfold resume (\S+)/.exec(failed.stderr) ?? [];
    expect(jobId, failed.stderr).toBeDefined();
    rmSync(join(dir, "broken"));
    await fanfold(["resume", jobId!, "--coordinators", url]);
    const resumed = await fanfold(["status", jobId!, "--follow", "--coordinators", url]);
    expect(resumed.exitCode, resumed.stderr).toBe(0);
    expect([outputLines(join(dir, "out/total")), runs().length]).toEqual([['{"ids":50000}'], 1]);
    expect(readdirSync(dir).filter((name) => name.startsWith(".out"))).toEqual([]);
  });

  it("gives it the worker's limits, shows its progress, and stops it when the job is cancelled", async () => {
    const { dir, runs } = place();
    const url = await startCluster(dir);
    const settings = "concat(current_setting('threads'), ' ', current_setting('memory_limit'))";
    // With other settings the query fails at once.
    const endless = `range(1e15::BIGINT) r(n) WHERE hash(n) = if(${settings} = '1 512.0 MiB', 1, error(${settings}))`;
    writeFileSync(join(dir, "job.ts"), job.replace("range($n::BIGINT)", endless));
    const line = ["submit", "job.ts", "--set", `dir=${dir}`, "--out", "out", "--coordinators", url];
    const run = new FanfoldProcess(line, { cwd: dir });
    await run.printed(/\[planning info\] duckdb: the query has run for \d+ s, about 0 % done/);
    const staging = readdirSync(dir).find((name) => name.startsWith(".out.fanfold-"))!;
    await fanfold(["cancel", staging.slice(".out.fanfold-".length), "--coordinators", url]);
    expect((await run.finished).stderr).toContain("cancelled");
    await expect.poll(() => existsSync(`/proc/${runs()[0]}`), { timeout: 30_000 }).toBe(false);
    await expect
      .poll(() => readdirSync(dir).filter((name) => name.includes("out")), { timeout: 30_000 })
      .toEqual([]);
  });

  it("stops it when the command is interrupted, and leaves nothing", async () => {
    const { dir, runs } = place();
    writeFileSync(
      join(dir, "job.ts"),
      job.replace("range($n::BIGINT)", "range(1e15::BIGINT) r(n) WHERE hash(n) = 1"),
    );
    const run = new FanfoldProcess(["run", "job.ts", "--set", `dir=${dir}`, "--out", "out"], { cwd: dir });
    await expect.poll(() => runs().length, { timeout: 120_000 }).toBe(1);
    run.child.kill("SIGINT");
    await run.finished;
    await expect.poll(() => existsSync(`/proc/${runs()[0]}`), { timeout: 30_000 }).toBe(false);
    expect(readdirSync(dir).filter((name) => name.includes("out"))).toEqual([]);
  });

  it("says what to install where DuckDB is missing", async () => {
    const dir = tempFolder();
    cpSync(fileURLToPath(new URL("../../dist/duckdb.js", import.meta.url)), join(dir, "alone.mjs"));
    writeFileSync(join(dir, "job.ts"), job.replace("fanfold/duckdb", "./alone.mjs"));
    const { stderr } = await fanfold(["run", "job.ts", "--out", "out"], { cwd: dir, env: { NODE_PATH: "" } });
    expect(stderr).toContain('Run "npm install @duckdb/node-api"');
  });
});
