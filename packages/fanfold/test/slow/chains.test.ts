import { once } from "node:events";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { PassThrough } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { inspect } from "node:util";
import { gunzipSync } from "node:zlib";
import { DuckDBInstance } from "@duckdb/node-api";
import {
  count,
  csv,
  Decimal,
  definePipeline,
  delta,
  from,
  inFolders,
  jsonLines,
  newFiles,
  parquet,
  type Rows,
  range,
  saveAll,
  sum,
} from "fanfold";
import { duckdb } from "fanfold/duckdb";
import { testJob } from "fanfold/testing";
import { afterEach, beforeEach, describe, expect, expectTypeOf, it, vi } from "vitest";

const [start, system] = [process.cwd(), tmpdir()];
const db = await (
  await DuckDBInstance.create(":memory:", {
    autoinstall_known_extensions: "false",
    enable_external_file_cache: "false",
  })
).connect();
const ask = async (sql: string) => (await db.runAndReadAll(sql)).getRowObjectsJS();
const listeners = () => process.eventNames().map((name) => [name, process.listenerCount(name)]);
let home: string;
let before: unknown;

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

function openFiles(): string[] {
  return (process.platform === "linux" ? readdirSync("/proc/self/fd") : []).flatMap((fd) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`);
    } catch {
      return [];
    }
  });
}

beforeEach(() => {
  home = mkdtempSync(join(system, "fanfold-chains-"));
  for (const name of ["temp", "work"]) mkdirSync(join(home, name));
  vi.stubEnv("TMPDIR", join(home, "temp"));
  process.chdir(join(home, "work"));
  before = listeners();
});

// Every test also shows that its runs leave nothing behind, however they end.
afterEach(() => {
  const hidden = readdirSync(".", { recursive: true, encoding: "utf8" }).filter((name) =>
    /(^|\/)\./.test(name),
  );
  const left = [
    ...readdirSync(join(home, "temp")),
    ...hidden,
    ...openFiles().filter((path) => path.startsWith(home)),
  ];
  process.chdir(start);
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(home, { recursive: true });
  expect([left, listeners()]).toEqual([[], before]);
});

describe("reading", () => {
  it.each(["csv", "json", "parquet"])(
    "joins and groups %s files without declarations, as DuckDB does",
    async (format) => {
      await ask(`copy (select (n % 50)::int shop, n / 4 amount, n % 3 AS part from range(30000) t(n)) to 'sales' (format ${format}, partition_by part, write_partition_columns);
      copy (select n shop, 'town ' || n % 7 town from range(40) t(n)) to 'shops.csv'`);
      const towns = from("sales")
        .joinOn(from("shops.csv"), "shop")
        .groupBy("town", { sales: count(), revenue: sum("amount") });
      expect(await towns.orderBy("-revenue").toArray({ onWarning: expect.fail })).toEqual(
        await ask(
          `select town, count(*)::int sales, sum(amount) revenue from 'sales/*/*.${format}' join 'shops.csv' using (shop) group by 1 order by 3 desc`,
        ),
      );
      expect(await from("sales").toArray()).toHaveLength(30_000);
    },
  );

  it("takes all columns of a query, and returns bytes that later rows do not overwrite", async () => {
    const query = "select n::int id, md5(n::text)::blob bytes, [n::int] list from range(50000) t(n)";
    const textOf = ({ id, bytes, list }: Record<string, unknown>) =>
      [id, Buffer.from(bytes as Uint8Array), list].join();
    const expected = (await ask(query)).map(textOf);
    for (const chain of [from(duckdb({ query })), from(duckdb({ query })).orderBy("id")])
      expect((await chain.toArray()).map(textOf)).toEqual(expected);
  });

  it("passes the program's own objects, and refuses to read a generator twice", async () => {
    const urls = [new URL("https://a.example/"), new URL("https://b.example/")];
    const chain = from(urls.values()).filter((url) => url.host !== "a.example");
    expect((await chain.toArray())[0]).toBe(urls[1]);
    await expect(chain.toArray()).rejects.toThrow("has already been read");
  });

  it("names the line and shows the correction if a later row contradicts the guess", async () => {
    write("a.csv", `n,m\n${"1,2\n".repeat(90_000)}many,2\n`);
    await expect(from("a.csv").toArray()).rejects.toThrow(
      /line 90002.*"many".*guess\(\{ fields: \{ n: "string\?"/s,
    );
  });

  it("keeps numbers if the rows just after the sample have a fraction or a gap", async () => {
    write("a.csv", `n,m\n${"1,2\n".repeat(10_100)}1.5,\n`);
    expect((await from("a.csv").toArray()).at(-1)).toEqual({ n: 1.5 });
  });

  it("says what to write for a missing file and a mixed folder, and reads a column of a file that was not sampled", async () => {
    await expect(from("absent.csv").toArray()).rejects.toThrow(/absent\.csv.*a relative path starts at/s);
    for (let n = 10; n < 40; n += 1) write(`in/${n}.csv`, n === 11 ? "n,m,late\n1,2,3\n" : "n,m\n1,2\n");
    expect(await from("in").toArray({ onWarning: vi.fn() })).toContainEqual({ n: 1, m: 2, late: 3 });
    write("in/notes.jsonl", '{"n":1}\n');
    await expect(from("in").toArray()).rejects.toThrow(/in\/\*\.csv.*in\/\*\.jsonl/);
  });

  it.each(["csv", "json", "parquet"])(
    "guesses Dates for times with microseconds in %s, and keeps all digits",
    async (format) => {
      const path = join(process.cwd(), `a.${format}`);
      await ask(`COPY (SELECT 1 AS id, TIMESTAMP '2026-01-01 10:00:00.123456' AS t) TO '${path}'`);
      const onWarning = vi.fn();
      const [{ t }] = (await from(path).toArray({ onWarning })) as [{ t: Date }];
      expect([t.getTime(), t.toISOString()]).toEqual([
        Date.parse("2026-01-01T10:00:00.123Z"),
        "2026-01-01T10:00:00.123456Z",
      ]);
      expect(onWarning).not.toHaveBeenCalled();
    },
  );

  it.each([
    ["a.jsonl", '{"n":1,"s":"a"}\n{"n":\n{"n":2.5,"s":"b"}\n'],
    ["a.csv", "n,s\n1,a\n2.5,b\n7,c,d\n"],
  ])("guesses the reader of %s without the records that may be skipped", async (path, text) => {
    write(path, text);
    const onWarning = vi.fn();
    await expect(from(path).toArray()).rejects.toMatchObject({ code: "RECORD_MALFORMED" });
    expect(await from(path).toArray({ skipBadRecords: 1, onWarning })).toEqual([
      { n: 1, s: "a" },
      { n: 2.5, s: "b" },
    ]);
    expect(onWarning.mock.calls.join()).toMatch(/Bad records skipped: 1/);
  });

  it("guesses the reader without the files that may be skipped", async () => {
    write("in/a.parquet", "<html>Not found</html>");
    await from([{ n: 1 }]).save("in/b.parquet");
    writeFileSync("in/c.parquet", readFileSync("in/b.parquet").subarray(0, 50));
    expect(await from("in").toArray({ skipBadFiles: 2, onWarning() {} })).toEqual([{ n: 1 }]);
    await expect(from("in").toArray({ skipBadFiles: 1 })).rejects.toMatchObject({
      code: "SKIP_LIMIT_EXCEEDED",
    });
  });

  it("numbers the rows of an array in errors, and stops if they look like files", async () => {
    await expect(
      from(["1", "{"])
        .map((text) => JSON.parse(text))
        .toArray(),
    ).rejects.toThrow("at row 2 of from()");
    await expect(from(["a.csv", "b.csv"]).toArray()).rejects.toThrow("from(paths, csv())");
  });

  it("gives each of two overlapping runs its own warnings", async () => {
    write("a.jsonl", '{"name":"a"}\n');
    const [own, others]: [string[], string[]] = [[], []];
    async function* slow() {
      yield await from("a.jsonl", jsonLines({ fields: { nmae: "string?" } })).toArray({
        failOnWarnings: false,
        onWarning: (text) => own.push(text),
      });
    }
    await from(slow()).toArray({ onWarning: (text) => others.push(text) });
    expect([own, others]).toEqual([[expect.stringContaining("nmae")], []]);
  });
});

describe("for await", () => {
  it.each(["an input", "a sort", "a grouping", "a join"])(
    "pauses %s for a slow consumer, and ends at break",
    async (kind) => {
      write("a.csv", `n,m\n${Array.from({ length: 50_000 }, (_, n) => `${n},1\n`).join("")}`);
      const all = from<{ n: number; m: number }>("a.csv");
      const chains: Record<string, Pick<Rows<unknown>, "map">> = {
        "an input": all,
        "a sort": all.orderBy("n"),
        "a grouping": all.groupBy("n", { rows: count() }),
        "a join": all.joinOn(from([{ m: 1 }]), "m"),
      };
      let made = 0;
      for await (const n of chains[kind]!.map(() => made++)) {
        await setImmediate();
        expect(made - n).toBeLessThan(5_000);
        if (n === 6_000) break;
      }
      expect(made).toBeGreaterThan(6_000);
    },
  );

  it("gives the caller matches of a join that it may modify", async () => {
    const ids = from(Array.from({ length: 5_000 }, (_, id) => ({ k: 1, id })));
    const lengths = new Set<number>();
    for await (const { id, tags } of from([{ k: 1, tags: [0] }]).joinOn(ids, "k", "full"))
      lengths.add(tags!.push(id!));
    expect([...lengths]).toEqual([2]);
  });

  it("delivers a row before the next one exists, and closes a silent stream", async () => {
    const stream = new PassThrough({ objectMode: true });
    stream.write(1);
    for await (const n of from<number>(stream)) {
      if (n === 3) break;
      stream.write(n + 1);
    }
    expect(stream.destroyed).toBe(true);
  });

  it("shows the first rows of an endless input, and prints a chain as its steps", async () => {
    const log = vi.spyOn(console, "log").mockImplementation(() => undefined);
    const chain = from(range(1e15)).map((n) => ({
      n,
      day: new Date(0),
      price: Decimal.from("1.50"),
      text: "\u001b",
    }));
    await chain.show(1);
    expect(log.mock.calls).toEqual([
      ["n   day          price   text\n0   1970-01-01    1.50   \\u001b\n(more rows follow)"],
    ]);
    expect(inspect(from("a.csv").joinOn(from("b.csv"), "id").groupBy(["a"], { n: count() }))).toBe(
      'from("a.csv")\n  .joinOn(from("b.csv"), "id")\n  .groupBy(["a"], { n })',
    );
  });
});

describe("objects that the matches of a join share", () => {
  const ids = Array.from({ length: 2_000 }, (_, id) => ({ k: 1, id }));
  const tagged = (rows: Rows<{ k: number; id: number }>, first: number) =>
    rows
      .joinOn(
        rows.limit(1).map(({ k }) => ({ k, tags: [0] })),
        "k",
      )
      .map(({ id, tags }) => (id < first ? 2 : tags.push(id)));

  it("are copied for a function that modifies them from the start, or only late", async () => {
    expect(await tagged(from(ids), 0).toArray()).toEqual(ids.map(() => 2));
    expect(await tagged(from(ids), 1_500).toArray()).toEqual(ids.map(() => 2));
  });

  it("are always copied by testJob", async () => {
    const job = definePipeline({
      name: "late",
      inputs: { rows: jsonLines<{ k: number; id: number }>() },
      plan: ({ rows }) => ({ lengths: tagged(rows, 1_500) }),
    });
    expect((await testJob(job, { records: { rows: ids } })).outputs["lengths"]).toEqual(ids.map(() => 2));
  });
});

describe("saving", () => {
  const rows = Array.from({ length: 3_000 }, (_, n) => ({ n: n + 0.5, text: `"ü",\t\n${n}` }));

  it.each(["csv", "csv.gz", "tsv", "jsonl.zst", "json", "parquet", "arrow"])(
    "writes one .%s file, also without rows",
    async (extension) => {
      const path = `new/rows.${extension}`;
      expect(await from(rows).save(path)).toEqual({
        rows: 3_000,
        counters: {},
        skippedRecords: 0,
        warnings: [],
        warningCodes: [],
      });
      if (extension !== "arrow") expect(await ask(`from '${path}'`)).toEqual(rows);
      if (extension === "json") expect(JSON.parse(readFileSync(path, "utf8"))).toEqual(rows);
      expect(await from(path).toArray()).toEqual(rows);
      await from(path).limit(0).save(path, { force: true });
      expect(statSync(path).size).toBeLessThan(1_000);
      const unknown = from([]).save(path, { force: true });
      await (/parquet|arrow/.test(path) ? expect(unknown).rejects.toThrow("select()") : unknown);
      expect(readdirSync("new")).toEqual([`rows.${extension}`]);
    },
  );

  it("does not replace a file that appears during the run, and keeps the mode of one that it replaces", async () => {
    const chain = from([1]).map((n) => {
      writeFileSync("a.jsonl", "mine", { mode: 0o600 });
      return n;
    });
    await expect(chain.save("a.jsonl")).rejects.toThrow("{ force: true }");
    expect(readFileSync("a.jsonl", "utf8")).toBe("mine");
    await chain.total("all", sum()).save("a.jsonl", { force: true });
    expect([readFileSync("a.jsonl", "utf8"), statSync("a.jsonl").mode & 0o777]).toEqual(["1\n", 0o600]);
  });

  it("writes one file with the options of a writer if the name has an extension", async () => {
    const [rows, writer] = [from([{ a: 1, b: 2 }]), csv({ delimiter: ";" })];
    await rows.save("a.csv.gz", writer);
    await saveAll({ "b.txt": rows.write(writer) });
    for (const bytes of [gunzipSync(readFileSync("a.csv.gz")), readFileSync("b.txt")])
      expect(String(bytes)).toBe("a;b\n1;2\n");
    await expect(rows.save("c.csv", parquet())).rejects.toThrow(/another format/);
    await expect(rows.save("c.csv", writer, { files: 2 })).rejects.toThrow(/end the name with/);
    await rows.save("c.csv/", writer);
    expect(statSync("c.csv").isDirectory()).toBe(true);
  });

  it("computes the common steps of several outputs once", async () => {
    let calls = 0;
    const all = from(rows).map(({ n }) => ({ n, odd: calls++ % 2 }));
    await saveAll("report", {
      all: all.write(inFolders(["odd"], parquet())),
      last: all.orderBy("-n").limit(1),
    });
    await saveAll({ "a.csv": all, "b.csv": all.groupBy("odd", { rows: count() }) });
    await all.save("shards", csv(), { rowsPerFile: 1_000 });
    expect(calls).toBe(9_000);
    expect(
      await ask("select odd, count(*) AS rows from 'report/all/*/*.parquet' group by 1 order by 1"),
    ).toEqual(await ask("from 'b.csv'"));
    expect(await ask("select n from 'report/last/*.jsonl'")).toEqual([{ n: 2999.5 }]);
    expect(await ask("from 'shards/part-0000[012].csv'")).toEqual(await ask("from 'a.csv'"));
  });

  it("loads each new file once, into a folder and by upsert into a Delta table", async () => {
    const fields = { id: "int32", text: "string" } as const;
    const changes = from("in", newFiles(csv({ fields })));
    for (const [name, text, added] of [
      ["a", "1,a\n2,a\n", 2],
      ["b", "2,b\n", 1],
      ["", "", 0],
    ] as const) {
      if (name) write(`in/${name}.csv`, `id,text\n${text}`);
      expect(await changes.save("all", parquet(), { mode: "append" })).toMatchObject({
        rows: added,
        warnings: [],
      });
      expect(
        await changes.save("table", delta({ fields, upsert: ["id"] }), { mode: "append" }),
      ).toMatchObject({ rows: added, warnings: [] });
    }
    expect(await ask("select id::int id, text from 'in/*.csv' order by all")).toEqual(
      await ask("from 'all/*.parquet' order by all"),
    );
    expect(await from("table").orderBy("id").toArray()).toEqual(
      await ask("select id::int id, max(text) AS text from 'in/*.csv' group by 1 order by 1"),
    );
    await expect(changes.save("a.csv")).rejects.toThrow('{ mode: "append" }');
  });

  describe.each(["throws", "is aborted"])("a run that %s", (how) => {
    it.each([0, 1])("in stage %i leaves the earlier outputs as they were", async (stage) => {
      await from(range(20_000))
        .map((n) => ({ n, text: "x".repeat(400) }))
        .save("old", parquet());
      const files = readdirSync(".", { recursive: true });
      const reason = new RangeError("mine");
      for (const target of ["new.csv", "new", "old"]) {
        const stop = new AbortController();
        const failing = (at: number) => (row: { n: number }) => {
          if (at !== stage || row.n !== 15_000) return row;
          if (how === "throws") throw reason;
          stop.abort(reason);
          return row;
        };
        const chain = from(duckdb<{ n: number }>({ query: "from 'old/*.parquet'" }))
          .map(failing(0))
          .orderBy("n")
          .map(failing(1));
        const options = { signal: stop.signal, memoryBytes: 8 * 2 ** 20, force: true };
        const error = await (target.includes(".")
          ? chain.save(target, options)
          : chain.save(target, csv(), options)
        ).catch((thrown) => thrown);
        expect(how === "throws" ? error.cause : error).toBe(reason);
      }
      expect(readdirSync(".", { recursive: true })).toEqual(files);
    });
  });

  it("lets a timer abort endless work, a silent call and a query", async () => {
    const silent = from([1]).mapAsync("wait", (_, { signal }) => once(signal as AbortSignal, "abort"));
    const query = from(duckdb({ query: "select max(hash(n)) from range(1000000000000) t(n)" }));
    for (const chain of [from(range(1e15)).total("all", count()), silent, query])
      await expect(chain.toArray({ signal: AbortSignal.timeout(200) })).rejects.toMatchObject({
        name: "TimeoutError",
      });
  });
});

it("refuses to run the rows of a plan, and names mistakes", async () => {
  const pipeline = definePipeline({
    name: "p",
    inputs: { n: range(1) },
    plan: ({ n }) => ({ n: n.map(String, n.toArray() as never) }),
  });
  await expect(testJob(pipeline, { records: {} })).rejects.toMatchObject({ code: "JOB_API_IN_JOB" });
  await expect(from([1]).save("out")).rejects.toThrow("save(path, parquet())");
  await expect(from([1]).save("a.csv", { overwrite: true } as never)).rejects.toThrow('"force"');
  expect(() => from(csv() as never)).toThrow("needs the path");
});

it("infers the rows through a chain", async () => {
  write("shops.csv", "shop,town\n1,Ulm\n");
  const shops = from("shops.csv", csv({ fields: { shop: "int32", town: "string" } }));
  const sales = from([{ shop: 1, amount: 2 }]);
  const towns = sales.joinOn(shops, "shop").groupBy("town", { revenue: sum("amount") });
  for await (const row of towns)
    expectTypeOf([row.town, row.revenue] as const).toEqualTypeOf<readonly [string, number]>();
  expectTypeOf(await sales.total("all", sum("amount")).toArray()).toEqualTypeOf<number[]>();
  expectTypeOf(
    await from(new Set([1]))
      .mapAsync("text", async (n) => String(n))
      .toArray(),
  ).toEqualTypeOf<string[]>();
  // @ts-expect-error: the grouping has dropped this field
  await expect(towns.orderBy("amount").toArray()).rejects.toMatchObject({ code: "JOB_INVALID" });
});
