/** Filters skip data that pyarrow has written, and give the same rows as without skipping. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { type AnyPipeline, csv, definePipeline, from, inFolders, parquet } from "fanfold";
import * as fc from "fast-check";
import { beforeAll, describe, expect, it } from "vitest";
import { compile } from "../../packages/dataflow/dist/index.js";
import { temporaryFolder } from "../../packages/formats/test/files.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { asDate, conditionsText } from "../../packages/job/dist/index.js";
import { adviceOn, knownRules, pipelineOfChains, planOf } from "../../packages/planner/dist/index.js";
import { sweep } from "../sweeps.js";
import { type FileRunOptions, runOnFiles } from "./run-on-files.js";

/** In memory, because each run syncs its files. */
const dir = temporaryFolder(existsSync("/dev/shm") ? "/dev/shm" : undefined);
const fields = {
  text: "string?",
  n: "int32?",
  x: "number?",
  f: "float32?",
  id: "bigint?",
  day: "date",
  at: "timestamp?",
  us: "timestamp_us?",
  paid: "boolean?",
  ns: "timestamp",
  instant: "instant",
  plain: "plain_date",
} as const;

const helpers = `const dayMs = 24 * 3600 * 1000; let calls = 0;
  const dayBefore = (time) => new Date(Date.parse(time) - dayMs).toISOString().slice(0, 10);
  function back(date) { date.setUTCDate(date.getUTCDate() - 1); return date; }
  function twoBack(time) { const date = new Date(time); back(date); back(date); return date; }
  function counted(n) { calls += 1; return n; }
  function chosen(n) { if (n > 1) return 0; return n; }`;

/** `body` is the source of a plan, which the planner reads. */
function pipelineOf(
  body: string,
  input: unknown = parquet({ fields }),
): { pipeline: AnyPipeline; bundle: string } {
  const bundle = `${helpers} const limit = 7; const plan = ({ rows }, { params }) => { ${body} };`;
  const plan = new Function(`${bundle} return plan;`)();
  return { pipeline: definePipeline({ name: "p", inputs: { rows: input as never }, plan }), bundle };
}

const since = Temporal.Instant.from("2026-03-01T10:00:00.000002Z");
const timeParams = { since, fine: asDate(since) };

function conditionsIn(body: string): string {
  const { pipeline, bundle } = pipelineOf(body);
  const params = { n: 3, day: "2026-03-01", local: "2026-03-01T10:00", nested: { n: 1 }, ...timeParams };
  return conditionsText(
    planOf(compile(pipeline, params).pipeline!, { bundle }).stages[0]!.steps!.where ?? [],
  );
}

describe("the conditions of a filter", () => {
  it.each([
    ["", "(r) => r.n > 1 && 5 >= r.x && r.text === 'a'", 'n > 1 and x <= 5 and text === "a"'],
    ["", "({ n: count }) => { return count < -2; }", "n < -2"],
    ["", "(r) => r.n === params.n && r.id < 10n && r.x < limit", "n === 3 and id < 10 and x < 7"],
    ["const { n } = params;", "(r) => r.n === n", "n === 3"],
    [
      "const d = new Date(params.day);",
      "(r) => r.day.getTime() === d.getTime()",
      "day === 2026-03-01T00:00:00.000Z",
    ],
    ["", "(r) => (r.x < 1 || r.x !== 2) && r.n > 1 && console.log(r) && r.n < 5", "n > 1"],
    ["", "(r) => r.n > 1).filter((r) => r.n < 5", "n > 1 and n < 5"],
    ["", "(r) => r.text === dayBefore(params.day)", 'text === "2026-02-28"'],
    ["const d = twoBack(params.day);", "(r) => r.day >= d", "day >= 2026-02-27T00:00:00.000Z"],
    ["const { day = 'x' } = params;", "(r) => r.text === day.replace(/-/g, '')", 'text === "20260301"'],
    ["", "(r) => r.n === Number(params.day.split('-')[1]) + 1", "n === 4"],
    ["", "(r) => r.at < params.fine", "at < 2026-03-01T10:00:00.000Z"],
    [
      "",
      "(r) => Temporal.Instant.compare(r.instant, params.since) >= 0",
      "instant >= 2026-03-01T10:00:00.000002Z",
    ],
    [
      "",
      "(r) => 0 < Temporal.PlainDate.compare(params.day, r.plain) && r.n > 1",
      "plain < 2026-03-01T00:00:00.000Z and n > 1",
    ],
    [
      "const d = Temporal.PlainDate.from(params.day);",
      "({ plain }) => d.equals(plain)",
      "plain === 2026-03-01T00:00:00.000Z",
    ],
  ])("are found in %s %s", (before, filter, expected) => {
    expect(conditionsIn(`${before} return { out: rows.filter(${filter}) };`)).toBe(expected);
  });

  it.each([
    ["", "(r) => r.n > 1 || r.x > 1"],
    ["", "(r) => r.n !== 1"],
    ["", "(r) => r.instant > 1 && r.n > 1"],
    ["", "(r) => !r.plain.equals(params.day)"],
    ["", "(r) => r.plain.equals(params.day) === false"],
    ["", "(r) => Temporal.PlainDate.compare(r.plain, params.day)"],
    ["", "(r) => Temporal.PlainDate.compare(r.plain, params.day) < 1"],
    ["", "(r) => Temporal.Instant.compare(r.plain, params.since) > 0 && r.n > 1"],
    ["", "(r) => Temporal.Instant.compare(r.instant, params.local) > 0 && r.n > 1"],
    ["const Temporal = {};", "(r) => Temporal.Instant.compare(r.instant, params.since) > 0"],
    ["", "(r) => r.n == '1'"],
    ["", "(r) => r.text < '\\uffff'"],
    ["", "(r) => r.text.length > 1 && r.n > 1"],
    ["", "(r) => r.at.getTime() > 1"],
    ["", "({ n = 5 }) => n > 1"],
    ["", "(r) => r.day > new Date(params.local)"],
    ["", "(r) => r.n > params.nested.n"],
    ["", "(r, params) => r.n > params.n"],
    ["", "(r, side, context) => { context.count('seen'); return r.n > 1; }"],
    ["let seen = 0;", "(r) => ++seen > 0).filter((r) => r.n > 1"],
    ["let n = 1; n += 1;", "(r) => r.n > n"],
    ["let n = 1; [n] = [2];", "(r) => r.n > n"],
    ["const limit = Math.abs(2);", "(r) => r.n > limit"],
    ["const d = new Date(params.day); d.setUTCDate(5);", "(r) => r.day > d"],
    ["const { n } = params; Object.assign(params, { n: 9 });", "(r) => r.n > n"],
    ["const d = new Date(params.day); back(d);", "(r) => r.day > d"],
    ["const d = new Date(params.day);", "(r) => r.day > back(d)"],
    ["const parts = params.day.split('-'); parts.reverse();", "(r) => r.text === parts[0]"],
    ["const dayBefore = () => 'a';", "(r) => r.text === dayBefore(params.day)"],
    ["const { absent = 1 } = params;", "(r) => r.n > absent"],
    ["", "(r) => r.text === dayBefore(params.local)"],
    ["", "(r) => r.n === new Date(params.day).getDate()"],
    ["", "(r) => r.text === new Date(params.day) + ''"],
    ["", "(r) => r.day < Date.now()"],
    ["", "(r) => r.n > counted(1)"],
    ["", "(r) => r.n > chosen(2)"],
    ["const n = 1; { const n = 2; rows.filter((r) => r.n > n); }", "(r) => r.n > n"],
  ])("are not taken from %s %s", (before, filter) => {
    expect(conditionsIn(`${before} return { out: rows.filter(${filter}) };`)).toBe("");
  });

  it("are not used if another step reads the input", () => {
    expect(conditionsIn("return { out: rows.filter((r) => r.n > 1), all: rows };")).toBe("");
    expect(conditionsIn("return { out: rows.filter((r) => r.n > 1), all: rows.withPath() };")).toBe("");
  });
});

describe("a filter in a job of chains", () => {
  /** `bundle` declares the exported function `job`. */
  function planned(bundle: string): { where: string; advice: string } {
    const logs = () => from("logs", inFolders(["day"], csv({ fields: { n: "int32" } })));
    const params = { day: "b" };
    const exported = new Function("logs", `${bundle}; return job;`)(logs);
    const pipeline = pipelineOfChains(exported, { name: "p", params, inputs: [{ name: "logs" }] });
    const steps = compile(pipeline, params).pipeline!;
    const plan = planOf(steps, { bundle });
    const advice = adviceOn(steps, plan, { bundle }).filter((text) => text.includes("skips no files"));
    return { where: conditionsText(plan.stages[0]!.steps!.where ?? []), advice: advice.join() };
  }

  it.each([
    "var job = ({ day }) => logs().filter((r) => r.day === day)",
    "function job(params = {}) { return logs().filter((r) => r.day === params.day); }",
  ])("skips files by a parameter in %s", (bundle) => {
    expect(planned(bundle)).toEqual({ where: 'day === "b"', advice: "" });
  });

  it.each([
    ["day === 'b' ? job({ day: 'a' }) : logs().filter((r) => r.day === day)", "finds no condition"],
    ["{ day = 'a'; return logs().filter((r) => r.day === day); }", "finds no condition"],
    ["logs().filter((r) => r.day.startsWith(day))", "finds no condition"],
    ["logs().map((r) => r).filter((r) => r.day === day)", "comes after map()"],
    ["{ const all = logs(); return { all, one: all.filter((r) => r.day === day) }; }", "needs all rows"],
  ])("skips nothing in %s, and explains why", (body, reason) => {
    expect(planned(`var job = ({ day }) => ${body}`)).toEqual({
      where: "",
      advice: expect.stringContaining(reason),
    });
  });
});

const write = pythonAnswers<string, null>(String.raw`
import datetime, random, pyarrow as pa, pyarrow.parquet as pq
def answer(dir):
    random.seed(1)
    def runs(values, type, nulls=True):
        pool = values + [None] * nulls
        return pa.array([random.choice([own, own, own, random.choice(pool)]) for own in random.choices(pool, k=40) for _ in range(3)], type)
    floats = [float("nan"), float("-inf"), -0.0, 0.0, 0.1, 1.5, 3.0]
    micros = [-1001, -1, 0, 999, 1000, 1001, 86400000000]
    nanos = [1767225600 * 10**9 + n for n in [-1, 0, 1, 999, 1000, 999999, 10**6]]
    table = pa.table({
        "text": runs(["a", "ab", "b", "\u00e9", "\ufeffa", "\uff5e", "\U0001f600", "b" * 5000], pa.string()),
        "n": runs([-2, 0, 1, 3], pa.int32()), "x": runs(floats, pa.float64()), "f": runs(floats, pa.float32()),
        "id": runs([-1, 3, 2**53, 2**53 + 1], pa.int64()), "day": runs([-1, 0, 1], pa.date32(), False),
        "at": runs(micros, pa.timestamp("us", "UTC")), "us": runs(micros, pa.timestamp("us", "UTC")), "paid": runs([True, False], pa.bool_()),
        "ns": runs(nanos, pa.timestamp("ns", "UTC"), False), "instant": runs(nanos, pa.timestamp("ns", "UTC"), False), "plain": runs([-1, 0, 1], pa.date32(), False)})
    pq.write_table(table, dir + "/mixed.parquet", row_group_size=3)
    pq.write_to_dataset(table, dir + "/mixed", partition_cols=["day", "n"], row_group_size=6, use_threads=False)
    days = [datetime.date(2026, 1, 1) + datetime.timedelta(day) for day in range(365) for _ in range(2000)]
    year = pa.table({"day": days, "note": [random.randbytes(12).hex() for _ in days]})
    pq.write_table(year, dir + "/year.parquet", row_group_size=2000)
    pq.write_to_dataset(year, dir + "/year", partition_cols=["day"], use_threads=False)
    pq.write_table(pa.table({"day": pa.array([0, None, 5, 5], pa.date32())}), dir + "/null.parquet", row_group_size=2)
    # A footer without column_orders, whose maximum is below a value of its row group.
    pq.write_table(pa.table({"text": ["apple", "pear"]}), dir + "/unordered.parquet")
    data = open(dir + "/unordered.parquet", "rb").read()
    start = len(data) - 8 - int.from_bytes(data[-8:-4], "little")
    assert data[-14:-8] == b"\x19\x1c\x1c\0\0\0"
    footer = data[start:-14].replace(b"pear", b"pea ") + b"\0"
    open(dir + "/unordered.parquet", "wb").write(data[:start] + footer + len(footer).to_bytes(4, "little") + b"PAR1")
    assert pq.read_table(dir + "/unordered.parquet", filters=[("text", "=", "pear")]).num_rows == 1
    pq.write_table(pa.table({"n": [1, 2], "id": [1, 2**40]}), dir + "/bad.parquet", row_group_size=1)
`);

const numbers = ["-2", "-0", "0", "0.1", "1", "1.5", "3", "3n", "9007199254740992", "9007199254740993n"];
const times = ["new Date(-2)", "new Date(-1)", "new Date(0)", "1", "new Date(1)", "new Date('1970-01-02')"];
const constants: Record<string, readonly string[]> = {
  text: ["''", "'a'", "'aa'", "'b'", "'bc'", "'é'", "'\\uff5e'", "'😀'"],
  ...{
    n: numbers,
    x: numbers,
    f: numbers,
    id: numbers,
    day: times,
    "day.getTime()": ["0", "86400000"],
    at: [...times, "-0.5", "0.5", "1.0005"],
    ns: ["1767225600000", "1767225600000.5", "1767225600001"],
  },
  us: ["-1001n", "-1n", "0n", "999n", "1001n", "1000"],
  paid: ["true", "false"],
};
const comparison = fc
  .constantFrom(...Object.keys(constants))
  .chain((field) =>
    fc
      .tuple(
        fc.constantFrom("===", "==", "<", "<=", ">", ">=", "!=="),
        fc.constantFrom(...constants[field]!),
        fc.boolean(),
      )
      .map(([is, value, isFlipped]) =>
        isFlipped ? `${value} ${is} r.${field}` : `r.${field} ${is} ${value}`,
      ),
  );
const instants = ["", ".000000001", ".000001", ".000999999", ".001"].map(
  (digits) => `'2026-01-01T00:00:00${digits}Z'`,
);
const temporalComparisons = [
  ...instants.map((value) => ["Instant", "r.instant", value]),
  ["PlainDate", "r.plain", "'1970-01-01'"],
].flatMap(([kind, field, value]) => [
  `${field}.equals(${value})`,
  ...["===", "<", "<=", ">", ">="].flatMap((is) => [
    `Temporal.${kind}.compare(${field}, ${value}) ${is} 0`,
    `Temporal.${kind}.compare(${value}, ${field}) ${is} 0`,
  ]),
]);
const filter = fc
  .tuple(
    fc.array(
      fc.oneof(
        { arbitrary: comparison, weight: 4 },
        { arbitrary: fc.constantFrom(...temporalComparisons), weight: 1 },
      ),
      { minLength: 1, maxLength: 2 },
    ),
    fc.constantFrom(" && ", " && ", " && ", " || "),
  )
  .map(([parts, and]) => `.filter((r) => ${parts.join(and)})`);

/** Folders above a table, some named like its partitions, and how many of them the input names. */
const place = fc.record({
  above: fc.array(fc.constantFrom("day=1970-01-01", "day=2030-01-01", "n=0", "n=77", "n=x", "copy"), {
    maxLength: 3,
  }),
  named: fc.nat(4),
  glob: fc.constantFrom("", "", "/*"),
});

/** Every run includes these, whatever its seed draws. */
const examples = [0, 1, 2].map(
  (named): [string[], { above: ["day=2030-01-01", "n=77"]; named: number; glob: "" }] => [
    [".filter((r) => r.n === 1 && r.day.getTime() <= 0)"],
    { above: ["day=2030-01-01", "n=77"], named, glob: "" },
  ],
);

const withoutSkipping = knownRules.filter(({ name }) => name !== "skip-data");
const bytesRead = (): number => Number(/rchar: (\d+)/.exec(readFileSync("/proc/self/io", "utf8"))![1]);

describe.skipIf(!hasPython(["pyarrow"], "skipping data"))("a filtered input", () => {
  beforeAll(() => write(dir));

  it.each([
    ["mixed.parquet", parquet({ fields })],
    ["mixed", inFolders(["day", "n"], parquet({ fields }))],
  ])("gives the same rows of %s with skipping and without", async (name, input) => {
    let skipping = 0;
    const numRuns = sweep({ sample: 15, full: 1500 });
    await fc.assert(
      fc.property(fc.array(filter, { minLength: 1, maxLength: 2 }), place, async (filters, at) => {
        const [root, names] = [
          join(dir, `${name}-${at.above.join().replaceAll("=", "")}`),
          [...at.above, name],
        ];
        if (!existsSync(root)) {
          mkdirSync(join(root, ...at.above), { recursive: true });
          symlinkSync(join(dir, name), join(root, ...names));
        }
        const path = join(root, ...names.slice(0, at.named)) + (at.named < names.length ? at.glob : "");
        const { pipeline } = pipelineOf(`return { out: rows${filters.join("")} };`, input);
        const on = await runOnFiles(pipeline, [path], dir);
        const off = await runOnFiles(pipeline, [path], dir, { rules: withoutSkipping });
        expect(on.outputs).toEqual(off.outputs);
        const [read, all] = [on, off].map(({ outcomes }) =>
          outcomes.reduce((sum, { metrics }) => sum + metrics.recordsIn!, 0),
        );
        if (read! < all!) skipping += 1;
      }),
      { numRuns: numRuns + examples.length, examples },
    );
    expect(skipping).toBeGreaterThan(numRuns / 3);
  });

  it.each([
    "r.at > 0",
    "r.ns >= 1767225600001",
    "Temporal.Instant.compare(r.instant, '2026-01-01T00:00:00Z') > 0",
    "Temporal.Instant.compare(r.instant, '2026-01-01T00:00:00.000000001Z') < 0",
  ])("keeps the row groups that match %s only by digits below a millisecond", async (test) => {
    const { pipeline } = pipelineOf(`return { out: rows.filter((r) => ${test}).map((r) => r.n) };`);
    const [on, off] = [knownRules, withoutSkipping].map(
      (rules) => () => runOnFiles(pipeline, [join(dir, "mixed.parquet")], dir, { rules }),
    );
    expect((await on!()).outputs).toEqual((await off!()).outputs);
  });

  const daily = parquet({ fields: { day: "string", note: "string" } });
  it.skipIf(process.platform !== "linux").each([
    ["year.parquet", daily],
    ["year", inFolders(["day"], daily)],
  ])("reads under 2 percent of %s for one day", async (name, input) => {
    const { pipeline } = pipelineOf("return { out: rows.filter((r) => r.day === '2026-03-01') };", input);
    const path = join(dir, name);
    const files =
      name === "year"
        ? readdirSync(path, { recursive: true, encoding: "utf8" }).map((each) => join(path, each))
        : [path];
    const all = files.reduce((sum, file) => sum + (file.endsWith(".parquet") ? statSync(file).size : 0), 0);
    // The first run also reads Fanfold's own code.
    await runOnFiles(pipeline, [path], dir);
    const before = bytesRead();
    expect((await runOnFiles(pipeline, [path], dir)).outputs["out"]).toHaveLength(2000);
    expect((bytesRead() - before) / all).toBeLessThan(0.02);
  });

  it("does not fail on a bad record in a skipped row group, but finds it if bad records are skipped", async () => {
    const input = parquet({ fields: { n: "int32", id: "int32" } });
    const { pipeline } = pipelineOf("return { out: rows.filter((r) => r.n < 2) };", input);
    const run = (options: FileRunOptions) => runOnFiles(pipeline, [join(dir, "bad.parquet")], dir, options);
    await expect(run({ rules: withoutSkipping })).rejects.toMatchObject({ code: "RECORD_MALFORMED" });
    expect((await run({})).outputs["out"]).toEqual([{ n: 1, id: 1 }]);
    const { outcomes } = await run({ skipBadRecords: 1 });
    expect(outcomes.flatMap(({ outputs }) => outputs.map(({ name }) => name))).toContain("_skipped");
  });

  it("does not trust the bounds of a file that does not state their order", async () => {
    const input = parquet({ fields: { text: "string" } });
    const { pipeline } = pipelineOf("return { out: rows.filter((r) => r.text === 'pear') };", input);
    const { outputs } = await runOnFiles(pipeline, [join(dir, "unordered.parquet")], dir);
    expect(outputs["out"]).toEqual([{ text: "pear" }]);
  });

  it("still reports a null in a required field of a row group that cannot match", async () => {
    const { pipeline } = pipelineOf(
      "return { out: rows.filter((r) => r.day > 1) };",
      parquet({ fields: { day: "date" } }),
    );
    await expect(runOnFiles(pipeline, [join(dir, "null.parquet")], dir)).rejects.toThrow(
      /row 2 of .* is null/,
    );
  });
});

describe("a partition column has the value of its innermost folder", () => {
  const root = mkdtempSync(join(dir, "shops-"));
  const files = {
    "shop=old/sales/shop=a/1.csv": 1,
    "shop=old/sales/shop=a/shop=b": 2,
    "shop=old/sales/shop=b/3.csv": 3,
    "shop=old/sales/shop=b/shop=a.csv": 4,
    "shop=old/sales/shop=b/moved/shop=a/5.csv": 5,
  };
  for (const [name, id] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), `id\n${id}\n`);
  }
  symlinkSync("..", join(root, "shop=old/sales/shop=b/moved/up"));

  it.each(["", "shop=old", "shop=old/sales", "*/sales", "*/sales/*/*"])(
    "for the input '%s'",
    async (input) => {
      for (const { pipeline } of [
        pipelineOf("return { out: rows.filter((r) => r.shop === 'a') };", inFolders(["shop"], csv())),
        pipelineOf("return { out: rows };", inFolders(["shop"], csv(), { only: { shop: ["a"] } })),
      ]) {
        const { outputs } = await runOnFiles(pipeline, [join(root, input)], dir);
        expect(outputs["out"]).toEqual(["1", "2", "5"].map((id) => ({ id, shop: "a" })));
      }
    },
  );
});

it("does not read a skipped partition through a link to it", async () => {
  const root = mkdtempSync(join(dir, "linked-"));
  for (const day of ["1", "2"]) {
    mkdirSync(join(root, `day=${day}`));
    writeFileSync(join(root, `day=${day}/a.csv`), "id\n7\n");
  }
  symlinkSync("day=2", join(root, "latest"));
  const { pipeline } = pipelineOf(
    "return { out: rows.filter((r) => r.day === '1') };",
    inFolders(["day"], csv()),
  );
  expect((await runOnFiles(pipeline, [root], dir)).outputs["out"]).toEqual([{ id: "7", day: "1" }]);
});
