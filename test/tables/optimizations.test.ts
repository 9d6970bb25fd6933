/** What the planner's rules and generated code must not change, and what they must save. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type AnyPipeline,
  count,
  csv,
  definePipeline,
  lead,
  parquet,
  type Rows,
  rowNumber,
  sum,
} from "fanfold";
import { afterAll, describe, expect, it } from "vitest";
import { compile, taskPathOf } from "../../packages/dataflow/dist/index.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { knownRules } from "../../packages/planner/dist/index.js";
import { type FileRunOptions, runOnFiles } from "./run-on-files.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-rules-"));
afterAll(() => rmSync(dir, { recursive: true }));
const without = (rule: string) => knownRules.filter(({ name }) => name !== rule);
const range = (length: number): number[] => Array.from({ length }, (_, n) => n);

type Groups = Rows<{ user: number; clicks: number }>;

function csvOf(name: string, header: string, lines: readonly string[]): string {
  writeFileSync(join(dir, name), [header, ...lines, ""].join("\n"));
  return join(dir, name);
}

describe("a step with the groups of an earlier one", () => {
  // Each user has three rows at each time.
  const lines = range(600).map((n) => [n % 7, Math.floor(n / 21), n] as const);
  const file = csvOf("clicks.csv", "user,time,n", lines.map(String));
  const inputs = { clicks: csv({ fields: { user: "int32", time: "int32", n: "int32" } }) };
  const over = { by: "user", order: "time" } as const;
  const runBoth = async (pipeline: unknown, options: FileRunOptions = {}) => {
    const kept = await runOnFiles(pipeline as AnyPipeline, [file], dir, options);
    const shuffled = await runOnFiles(pipeline as AnyPipeline, [file], dir, {
      ...options,
      rules: without("keep-partitions"),
    });
    expect(kept.outputs).toEqual(shuffled.outputs);
    return { rows: kept.outputs["rows"], saved: shuffled.plan.stages.length - kept.plan.stages.length };
  };

  it("needs no shuffle for a window, which keeps the order of ties and gives its last rows too", async () => {
    const { rows, saved } = await runBoth(
      definePipeline({
        name: "windows",
        inputs,
        plan: ({ clicks }) => ({
          rows: clicks
            .window(over, { next: lead("n") })
            .filter((row) => row.n % 5 > 0)
            .window(over, { later: lead("next") })
            .window(over, { place: rowNumber() })
            .orderBy("n"),
        }),
      }),
    );
    const left = lines.filter(([, , n]) => n % 5 > 0);
    const nextOf = (n: number | undefined) => (n === undefined || n + 7 >= 600 ? undefined : n + 7);
    const expected = left.map(([user, time, n]) => {
      const own = left.filter((line) => line[0] === user).map((line) => line[2]);
      const place = own.indexOf(n) + 1;
      return { user, time, n, next: nextOf(n), later: nextOf(own[place]), place };
    });
    expect({ rows, saved }).toEqual({ rows: expected, saved: 2 });
  });

  it("needs no shuffle for a groupBy", async () => {
    const { rows, saved } = await runBoth(
      definePipeline({
        name: "groups",
        inputs,
        plan: ({ clicks }) => ({
          rows: clicks
            .groupBy("user", { clicks: count() })
            .filter((row) => row.user > 3)
            .groupBy("user", { groups: count(), twice: sum((row) => 2 * row.clicks) })
            .orderBy("user"),
        }),
      }),
    );
    expect(rows).toEqual([
      { user: 4, groups: 1, twice: 172 },
      { user: 5, groups: 1, twice: 170 },
      { user: 6, groups: 1, twice: 170 },
    ]);
    expect(saved).toBe(1);
  });

  it.each([
    ["replaces a key", (rows: Groups) => rows.withFields({ user: () => 0 })],
    ["modifies a key", (rows: Groups) => rows.filter((row) => Object.assign(row, { user: 0 }).clicks > 0)],
  ])("shuffles again after a step that %s", async (_what, between) => {
    const { rows, saved } = await runBoth(
      definePipeline({
        name: "moved",
        inputs,
        plan: ({ clicks }) => ({
          rows: between(clicks.groupBy("user", { clicks: count() })).groupBy("user", {
            clicks: sum("clicks"),
          }),
        }),
      }),
    );
    expect({ rows, saved }).toEqual({ rows: [{ user: 0, clicks: 600 }], saved: 0 });
  });
});

describe("a join", () => {
  const files = [
    csvOf(
      "sales.csv",
      "item,amount,note",
      range(20_000).map((n) => `${n % 5_000},${n},x`),
    ),
    csvOf(
      "items.csv",
      "item,kind",
      range(5_000).map((n) => `${n},${n % 50}`),
    ),
  ];
  const pipeline = (itemType: "int32" | "string" = "int32") =>
    definePipeline({
      name: "join",
      inputs: {
        sales: csv({ fields: { item: "int32", amount: "number", note: "string" } }),
        items: csv({ fields: { item: itemType as "int32", kind: "int32" } }),
      },
      plan: ({ sales, items }) => ({
        total: sales
          .joinOn(
            items.filter((row) => row.kind === 7),
            "item",
          )
          .groupBy([], { rows: count(), amount: sum("amount") }),
      }),
    }) as AnyPipeline;
  const matching = range(20_000).filter((n) => n % 50 === 7);
  const total = [{ rows: 400, amount: matching.reduce((a, b) => a + b) }];
  const run = async (options: FileRunOptions) => {
    const result = await runOnFiles(pipeline(), files, dir, options);
    expect(result.outputs).toEqual({ total });
    return {
      ...result,
      shuffled: result.outcomes.reduce((rows, { segment }) => rows + (segment?.records ?? 0), 0),
    };
  };
  const [small, large] = [2 ** 20, 2 ** 30];

  it("shuffles both sides if their sizes are not known", async () => {
    expect((await run({})).shuffled).toBeGreaterThan(20_000);
  });

  it("shuffles only the small side if that is broadcast", async () => {
    expect((await run({ sourceBytes: [large, small] })).shuffled).toBe(101);
  });

  it("goes on from disk, with a warning, if a broadcast side outgrows its memory", async () => {
    const { warnings } = await run({ sourceBytes: [large, small], bytesMax: { sideValue: 200 } });
    expect(warnings).toEqual([expect.stringContaining('The broadcast side of "join on item" does not fit')]);
  });

  it.each([small, large])("warns of keys of different types: %i bytes", async (bytes) => {
    const { warnings } = await runOnFiles(pipeline("string"), files, dir, { sourceBytes: [large, bytes] });
    const plain = await runOnFiles(pipeline("string"), files, dir);
    expect(plain.warnings).toHaveLength(1);
    expect(warnings).toEqual(plain.warnings);
  });
});

const write = pythonAnswers<{ path: string; rows: string }, null>(`
import duckdb
def answer(request):
    duckdb.execute(f"COPY (SELECT n::INT AS n, {request['rows']} FROM range(5000) t(n)) TO '{request['path']}' (ROW_GROUP_SIZE 2048)")
`);

describe.skipIf(!hasPython(["duckdb"], "unused columns of Parquet"))(
  "a declared column that no step uses",
  () => {
    const pipeline = (type: string) =>
      definePipeline({
        name: "unused",
        inputs: { rows: parquet({ fields: { n: "int32", unused: type as "number" } }) },
        plan: ({ rows }) => ({ total: rows.filter((row) => row.n >= 0).groupBy([], { rows: count() }) }),
      }) as AnyPipeline;

    it.each([
      ["number", "if(n = 4321, NULL, 1.5::DOUBLE)"],
      ["string", "if(n = 4321, NULL, 'a')"],
      ["number", "if(n = 4321, 9007199254740993, n)::BIGINT"],
      ["number", "if(n = 4321, 9007199254740993, n)::DECIMAL(18, 0)"],
      ["number?", "if(n = 4321, 18446744073709551615, n)::UBIGINT"],
      ["int32", "if(n = 4321, -2147483649, n)::BIGINT"],
      ["int32", "if(n = 4321, 4294967295, n)::UINTEGER"],
      ["date", "if(n = 4321, 'infinity', '2020-01-01')::DATE"],
      ["date", "if(n = 4321, '2020-01-02 03:00', if(n % 2 = 0, '2020-01-01', '2020-01-03'))::TIMESTAMP"],
      ["timestamp", "if(n = 4321, 'infinity', '2020-01-01')::TIMESTAMP"],
      ["number", "if(n = 4321, 'a', '1')"],
    ])("still makes a record bad: %s of %s", async (type, rows) => {
      const path = join(dir, "bad.parquet");
      await write({ path, rows: `${rows} AS unused` });
      await expect(runOnFiles(pipeline(type), [path], dir)).rejects.toThrow(/row 4322 .* "unused"/);
      const { outputs } = await runOnFiles(pipeline(type), [path], dir, { skipBadRecords: 1 });
      expect(outputs).toEqual({ total: [{ rows: 4_999 }] });
    });

    it("is not read if the footer shows that it is as declared", async () => {
      const path = join(dir, "good.parquet");
      await write({ path, rows: "md5(n::TEXT) AS unused" });
      const bytes = readFileSync(path);
      // The texts take most of the file.
      writeFileSync(path, bytes.fill(0xff, Math.floor(bytes.length / 10), Math.floor(bytes.length / 3)));
      expect((await runOnFiles(pipeline("string"), [path], dir)).outputs).toEqual({
        total: [{ rows: 5_000 }],
      });
      await expect(
        runOnFiles(pipeline("string"), [path], dir, { rules: without("prune-fields") }),
      ).rejects.toThrow(/damaged/);
    });
  },
);

describe("filters before a kernel", () => {
  // Keys of 20,000 characters make a kernel leave lines to JavaScript.
  const rows = range(30_000).map((n) => ({
    key: n % 997 === 0 ? "k".repeat(20_000) : `k${n % 13}`,
    amount: n % 101,
    tag: n % 7 === 0 ? undefined : `t"${n % 3}`,
    isOn: n % 5 > 0,
  }));
  const file = csvOf(
    "tagged.csv",
    "key,amount,tag,isOn",
    rows.map(({ key, amount, tag, isOn }) =>
      [key, amount, tag && `"${tag.replace('"', '""')}"`, isOn].join(),
    ),
  );
  const pipelineOf = (keeps: (row: (typeof rows)[number], side: { least: number }) => boolean) =>
    definePipeline({
      name: "filtered",
      inputs: { rows: csv({ fields: { key: "string", amount: "int32", tag: "string?", isOn: "boolean" } }) },
      plan: ({ rows }, { value }) => ({
        sums: rows
          .filter((row) => row.isOn)
          .filter(keeps, { least: value(20) })
          .groupBy("key", { sum: sum("amount") }),
      }),
    }) as AnyPipeline;

  it("give the sums and the counts of a plain loop", async () => {
    const keeps = (row: (typeof rows)[number], { least }: { least: number }): boolean =>
      row.tag !== 't"1' && row.amount > least;
    const sums = new Map<string, number>();
    const kept = rows.filter((row) => row.isOn && keeps(row, { least: 20 }));
    for (const { key, amount } of kept) sums.set(key, (sums.get(key) ?? 0) + amount);
    const { outputs, outcomes, plan } = await runOnFiles(pipelineOf(keeps), [file], dir);
    expect(taskPathOf(compile(pipelineOf(keeps), {}).programOf(plan.stages[0]!)).map.kind).toBe("fields");
    expect(
      new Map((outputs["sums"] as { key: string; sum: number }[]).map(({ key, sum }) => [key, sum])),
    ).toEqual(sums);
    expect(outcomes[0]!.metrics).toMatchObject({ recordsIn: rows.length, pairsEmitted: kept.length });
  });

  it("name the line that one of them fails at", async () => {
    await expect(
      runOnFiles(
        pipelineOf((row) => row.tag!.length > 0),
        [file],
        dir,
      ),
    ).rejects.toThrow(/TypeError.* line 9 of/);
  });
});

describe("generated code", () => {
  it("gives all steps the same Date, and each branch its own", async () => {
    const file = csvOf("days.csv", "day,n", ["2020-01-01,1", "2020-01-01,2"]);
    const pipeline = definePipeline({
      name: "days",
      inputs: { rows: csv({ fields: { day: "date", n: "int32" } }) },
      plan: ({ rows }) => ({
        moved: rows
          .filter((row) => row.day.setUTCDate(row.day.getUTCDate() + row.n) > 0)
          .map((row) => row.day.getUTCDate()),
        kept: rows.map((row) => row.day.getUTCDate()),
      }),
    });
    expect((await runOnFiles(pipeline as AnyPipeline, [file], dir)).outputs).toEqual({
      moved: [2, 3],
      kept: [1, 1],
    });
  });

  it("names the file and line of the row that a function fails at", async () => {
    const file = csvOf("many.csv", "n", range(9_000).map(String));
    const pipeline = definePipeline({
      name: "fails",
      inputs: { rows: csv({ fields: { n: "int32" } }) },
      plan: ({ rows }) => ({
        all: rows.filter((row) => row.n % 2 === 0).map((row) => "a".repeat(7_999 - row.n).length),
      }),
    });
    await expect(runOnFiles(pipeline as AnyPipeline, [file], dir)).rejects.toThrow(
      /line 8002 of .*many\.csv/,
    );
  });

  it.each(["", "--disallow-code-generation-from-strings"])(
    "keeps names of columns as text, with NODE_OPTIONS=%s",
    (flag) => {
      const names = ['a"]; throw 1; //', "__proto__", "constructor", `\u2028\`\${b}\``];
      const header = names.map((name) => `"${name.replaceAll('"', '""')}"`).join();
      const file = csvOf("names.csv", header, ["1,2,3,4", "1,2,3,5", "6,7,8,9"]);
      const job = join(dir, "names.mjs");
      writeFileSync(
        job,
        `import { csv, definePipeline, sum } from "fanfold";
      const names = ${JSON.stringify(names)};
      export default definePipeline({
        name: "names",
        inputs: { rows: csv({ fields: Object.fromEntries(names.map((name) => [name, "int32"])) }), plain: csv() },
        plan: ({ rows, plain }) => ({
          sums: rows
            .joinOn(rows.select(names[0]).distinct().broadcast(), names[0])
            .joinOn(plain.map((row) => ({ n: Number(row.constructor) })), { constructor: "n" }, "semi")
            .groupBy(names.slice(0, 3), { sum: sum(names[3]), twice: sum(names[1]) })
            .orderBy(names[0])
            .map(Object.entries),
        }),
      });`,
      );
      const out = join(dir, `out${flag.length}`);
      const command = new URL("../../packages/cli/bin/fanfold.js", import.meta.url).pathname;
      execFileSync(
        process.execPath,
        [command, "run", job, `--input=rows=${file}`, `--input=plain=${file}`, "--out", out, "--quiet"],
        {
          env: { ...process.env, NODE_OPTIONS: flag },
        },
      );
      const text = readdirSync(join(out, "sums"))
        .sort()
        .map((part) => (part.startsWith("part") ? readFileSync(join(out, "sums", part), "utf8") : ""));
      const rowOf = (values: readonly number[]): string =>
        JSON.stringify([...names.slice(0, 3), "sum", "twice"].map((name, n) => [name, values[n]]));
      expect(text.join("")).toBe(`${rowOf([1, 2, 3, 9, 4])}\n${rowOf([6, 7, 8, 9, 7])}\n`);
    },
  );
});
