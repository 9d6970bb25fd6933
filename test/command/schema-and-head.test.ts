/** `fanfold schema`, `head` and `init --from`. A printed reader must read what DuckDB reads. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import * as library from "fanfold";
import { afterAll, describe, expect, it } from "vitest";
import { readerNotes } from "../../packages/cli/src/scaffold/reader-notes.js";
import { jsonTextOf } from "../../packages/formats/src/index.js";
import { rowsIn } from "../../packages/formats/test/files.js";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { firstRows, surveyInput } from "../../packages/tables/src/index.js";
import { readerLines } from "../../packages/tables/src/survey/reader-code.js";
import { rowTable } from "../../packages/tables/src/survey/row-table.js";
import { fanfold, outputLines } from "../harness/fanfold-process.js";

const root = fileURLToPath(new URL("../../", import.meta.url));
/** Inside the checkout, so that `fanfold` resolves; ignored by git. */
const dir = join(root, ".fanfold", `first-look-${process.pid}`);
mkdirSync(dir, { recursive: true });
afterAll(() => rmSync(dir, { recursive: true, force: true }));
let files = 0;

function saved(content: string | Buffer, extension = "csv"): string {
  const path = join(dir, `${files++}.${extension}`);
  writeFileSync(path, content);
  return path;
}

/** Evaluates the printed text, as pasting it would, and reads the input with it. */
async function pasted(path: string) {
  const survey = await surveyInput([path]);
  const text = [...readerNotes(survey).map((note) => `// ${note}`), ...readerLines(survey)].join("\n");
  const { reader } = new Function(...Object.keys(library), `return (\n${text}\n)`)(...Object.values(library));
  const types = Object.fromEntries(survey.fields.map(({ name, type }) => [name, type]));
  return { text, types, rows: await rowsIn(reader, path) };
}

describe("a table that is saved", () => {
  const sales = [
    { shop: "Köln", zip: "01067", day: new Date("2026-12-21"), amount: 1200.5, items: 3 },
    { shop: "Ulm", zip: "89073", day: new Date("2026-03-04"), amount: undefined, items: 12 },
    { shop: "Ulm", zip: "89073", day: new Date("2026-01-02"), amount: -7.25, items: 1 },
  ];
  const table = (delimiter: string, days: string, amounts: string, end = "\n"): string =>
    [
      Object.keys(sales[0]!),
      ...sales.map(({ shop, zip, items }, n) => [
        shop,
        zip,
        days.split("|")[n],
        amounts.split("|")[n],
        items,
      ]),
    ]
      .map((cells) => cells.join(delimiter) + end)
      .join("");
  const [iso, points] = ["2026-12-21|2026-03-04|2026-01-02", "1200.5||-7.25"];
  const plain = table(",", iso, points);
  const german = table(";", "21.12.2026|04.03.2026|02.01.2026", "1.200,50||-7,25", "\r\n");

  it.each<[string, string | Buffer]>([
    ["plainly", plain],
    ["with gzip", gzipSync(plain)],
    ["by a German Excel", `\ufeff${german}`],
    ["as Unicode text", Buffer.from(`\ufeff${table("\t", iso, points, "\r\n")}`, "utf16le")],
    ["by an accountant", table(",", "12/21/2026|3/4/2026|1/2/2026", '"$1,200.50"|-|($7.25)')],
    ["by R", table(",", "21-Dec-2026|4-Mar-2026|2-Jan-2026", "1200.5|NA|-7.25")],
    ["with a title", `Sales, December\n\n${plain}`],
    ["with comments", `# exported\n# by, a, tool, of, ours\n${plain}`],
  ])("%s gets a reader for the same rows", async (_how, content) => {
    const { rows, text } = await pasted(saved(content));
    expect(rows).toEqual(sales);
    expect(text).not.toMatch(/CHECK/);
  });

  it("without a header keeps its first row", async () => {
    const { rows } = await pasted(saved(plain.slice(plain.indexOf("\n") + 1)));
    expect(rows.map((row) => Object.values(row as object))).toEqual(sales.map((row) => Object.values(row)));
  });

  it("with ambiguous values gets both meanings as comments", async () => {
    const { text } = await pasted(saved("day;n;land;m\n03/04/2026;1.234;NA;NA\n05/06/2026;5.678;DE;1\n"));
    expect(text).toContain(
      '"03/04/2026" may be 2026-03-04 or 2026-04-03; use guess({ dateFormat: { day: "M/d/yyyy" } })',
    );
    expect(text).toContain('"1.234" may be 1.234 or 1234; use guess({ decimal: "." })');
    expect(text).toMatch(/land: "string", .*"NA" stays text/);
  });

  it("keeps addresses, phone numbers and amounts beyond the range of a number as text", async () => {
    const { rows } = await pasted(
      saved("ip;phone;exact;third\n172.217.168.110;+6831234;98765432109876543,21;0,33333333333333331\n"),
    );
    expect(rows).toMatchObject([
      { ip: "172.217.168.110", phone: "+6831234", exact: "98765432109876543,21", third: 1 / 3 },
    ]);
  });

  it("in files with different conventions gets a comment for the ambiguous one", async () => {
    const folder = join(dir, "conventions");
    mkdirSync(folder);
    writeFileSync(join(folder, "a.csv"), "item;kg\nx;0,75\n");
    writeFileSync(join(folder, "b.csv"), "item,kg\ny,3.125\n");
    const lines = readerLines(await surveyInput([folder])).join("\n");
    expect(lines).toContain('"3.125" may be 3.125 or 3125; use guess({ decimal: "." })');
  });

  it("with many rows is guessed from the first, and says so", async () => {
    const survey = await surveyInput([saved(`n,m\n${"1,a\n".repeat(12_000)}`)]);
    expect(readerNotes(survey)).toEqual(["1 file; the types are guessed from the first 10,000 rows."]);
  });
});

it("keeps any column name a string in the code, and out of the terminal", async () => {
  const names = ['a"b', "x\ny", "__proto__", "`\\`", "\u001b[31m", "\u2028\u202e*/", "2026"];
  const line = `{${names.map((name, n) => `${JSON.stringify(name)}:${n}`).join()},"list\\n\\u009b":[]}\n`;
  const { text, types } = await pasted(saved(line, "jsonl"));
  expect(Object.keys(types).sort()).toEqual([...names, "list\n\u009b"].sort());
  expect(text).toMatch(/^[\n -~]*$/);
});

it("declares nested JSON, and says which fields are rare", async () => {
  const event = (n: number) => ({
    actor: { login: `u${n}`, ...(n < 2 && { address: { city: "Oslo" } }) },
    items: [{ sizes: [[n]], tags: ["a", null] }],
    payload: n % 2 === 0 ? "text" : { n },
  });
  const { text, rows } = await pasted(
    saved(Array.from({ length: 50 }, (_, n) => JSON.stringify(event(n))).join("\n"), "jsonl"),
  );
  expect(
    text
      .split("\n")
      .slice(3, -2)
      .map((line) => line.slice(4)),
  ).toEqual([
    "actor: struct({",
    '  login: "string",',
    "  address: optional(struct({ // in 4% of the rows",
    '    city: "string",',
    "  })),",
    "}),",
    "items: list(struct({",
    '  sizes: list("int32[]"),',
    '  tags: "string?[]",',
    "})),",
    expect.stringMatching(/^payload: "json", \/\/ its values have different types/),
  ]);
  expect(rows[1]).toEqual({ ...event(1), items: [{ sizes: [[1]], tags: ["a", undefined] }] });
});

it("reads lines of text, and a JSON document", async () => {
  expect(await pasted(saved("one line\nand another, longer one\n", "txt"))).toMatchObject({
    text: expect.stringMatching(/\ntextLines\(\)$/),
  });
  const document =
    '[\n {"id": 1234567890123456789, "at": "2026-12-21T10:00:00Z"},\n {"id": 2, "ok": true}\n]';
  expect((await pasted(saved(document, "json"))).types).toEqual({
    id: "bigint",
    at: "timestamp?",
    ok: "boolean?",
  });
});

describe.runIf(hasPython(["duckdb", "pyarrow"], "readers for other programs' tables"))(
  "a table of DuckDB",
  () => {
    const python = pythonAnswers<string, string>(`
import duckdb, json, os, pyarrow.feather
db = duckdb.connect(config={"autoinstall_known_extensions": False})
db.execute("""CREATE TABLE t AS SELECT n::int AS id, n * 4611686018427387 AS long, n / 4 AS share, nullif('w' || n, 'w2') AS word,
  n % 2 = 0 AS even, [n::int, 1] AS list, {'a': n::int} AS nested, date '2026-12-20' + (n % 2)::int AS day, n::int % 3 AS part FROM range(6) r(n)""")
def answer(path):
    db.execute(f"COPY t TO '{path}/folders' (FORMAT parquet, PARTITION_BY (day, part))")
    os.mkdir(f"{path}/mixed")
    db.execute(f"COPY (SELECT timestamp_ms '1970-01-01 00:00:01.002' AS t, date '1970-01-02' AS d, 1::int AS n) TO '{path}/mixed/a.parquet'")
    db.execute(f"COPY (SELECT timestamp '1970-01-01 00:00:03.000004' AS t, timestamp '1970-01-01' AS d, 2.5::double AS n) TO '{path}/mixed/b.parquet'")
    pyarrow.feather.write_feather(db.table("t").to_arrow_table(), f"{path}/t.arrow")
    rows = db.sql("SELECT * REPLACE (long::text AS long, day || 'T00:00:00.000Z' AS day) FROM t").to_arrow_table().to_pylist()
    return json.dumps(rows)
`);

    it("gets a reader for its rows, in partitioned Parquet and in Arrow", async () => {
      const expected = JSON.parse(await python(dir));
      const [folders, arrow] = [await pasted(join(dir, "folders")), await pasted(join(dir, "t.arrow"))];
      for (const { rows } of [folders, arrow]) {
        const text = JSON.stringify(rows, (_, value) =>
          typeof value === "bigint" ? String(value) : (value ?? null),
        );
        expect(JSON.parse(text).sort((a: { id: number }, b: { id: number }) => a.id - b.id)).toEqual(
          expected,
        );
      }
      const types = {
        id: "int32",
        long: "bigint",
        share: "number",
        word: "string?",
        even: "boolean",
        list: "int32[]",
        nested: "struct",
        day: "date",
        part: "int32",
      };
      expect(folders.types).toEqual(types);
      expect(Object.values(arrow.types).map((type) => type.replaceAll("?", ""))).toEqual(
        Object.values(types).map((type) => type.replace("?", "")),
      );
      expect((await pasted(join(dir, "mixed"))).rows).toEqual([
        { t: 1_002_000n, d: 86_400_000_000n, n: 1 },
        { t: 3_000_004n, d: 0n, n: 2.5 },
      ]);
    });
  },
);

it("aligns wide characters and numbers, and shortens long cells", () => {
  expect(
    rowTable(
      [
        { town: "東京", n: 5 },
        { town: "x".repeat(50), n: 1200n, more: [1] },
      ],
      [],
    ),
  ).toEqual([
    `town${" ".repeat(36)}      n   more`,
    `東京${" ".repeat(36)}      5`,
    `${"x".repeat(39)}…   1200   [1]`,
  ]);
});

it("prints what the manual shows, and no control characters", async () => {
  const content =
    "shop;zip;day;amount\nDresden;01067;21.12.2026;1.200,50\nUlm;89073;22.12.2026;\n\u001b[2J\u009b;89073;23.12.2026;3\n";
  writeFileSync(join(dir, "sales.csv"), content);
  const [, ...sessions] = /^```console\n(\$ fanfold schema.*?)```/ms
    .exec(readFileSync(join(root, "docs/cli.md"), "utf8"))![1]!
    .split("$ fanfold ");
  for (const [command = "", ...lines] of sessions.map((session) => session.split("\n")))
    expect(await fanfold(command.split(" "), { cwd: dir })).toEqual({
      exitCode: 0,
      stdout: lines.join("\n"),
      stderr: "",
    });
  const { stdout } = await fanfold(["head", "sales.csv", "--json"], { cwd: dir });
  expect(stdout.split("\n")[2]).toBe(
    '{"shop":"\\u001b[2J\\u009b","zip":"89073","day":"23.12.2026","amount":3}',
  );
});

it("writes a first pipeline that runs and compiles", async () => {
  writeFileSync(
    join(dir, "my data.csv"),
    'id,"the ""shop""",price,day\n1,a,1.5,2026-12-21\n2,b,2,2026-12-22\n3,b,4,2026-12-23\n',
  );
  const { stdout } = await fanfold(["init", "first", "--from", "my data.csv"], { cwd: dir });
  expect(stdout).toContain("fanfold run first/summary.ts 'my data.csv' --out first/report\n");
  await fanfold(["run", "first/summary.ts", "my data.csv", "--out", "first/report", "--inline"], {
    cwd: dir,
  });
  expect(outputLines(join(dir, "first/report/summary")).filter((line) => !line.includes("rows"))).toEqual([
    "b,2,6",
    "a,1,1.5",
  ]);
  const compiled = spawnSync(join(root, "node_modules/.bin/tsc"), ["-p", join(dir, "first")], {
    encoding: "utf8",
  });
  expect([compiled.stdout, compiled.status]).toEqual(["", 0]);
  await build({
    bundle: true,
    platform: "node",
    format: "esm",
    external: ["fanfold"],
    entryPoints: [join(dir, "first/summary.test.ts")],
    outfile: join(dir, "first/test.mjs"),
  });
  expect(spawnSync(process.execPath, [join(dir, "first/test.mjs")], { encoding: "utf8" }).stdout).toMatch(
    /^[#ℹ] pass 1$/m,
  );
});

it("warns about ignored files, also in the rows of JSON", async () => {
  mkdirSync(join(dir, "events"));
  for (const name of ["a.jsonl", "_late.jsonl"]) writeFileSync(join(dir, "events", name), '{"n":1}\n');
  expect((await fanfold(["head", "events"], { cwd: dir })).stderr).toMatch(
    /^warning: .*_late\.jsonl is not read/,
  );
});

describe.runIf(hasPython(["pyarrow", "deltalake"], "the first rows of nested tables"))(
  "nested tables of pyarrow",
  () => {
    const python = pythonAnswers<string, string>(`
import datetime, decimal, deltalake, json, pyarrow, pyarrow.feather, pyarrow.parquet
def answer(path):
    price, day = decimal.Decimal("1.50"), datetime.date(2026, 3, 4)
    row = {"shop": {"name": "a", "place": {"zip": "01"}}, "items": [{"share": 0.5}, None], "grid": [[1.5], []],
      "tags": ["x", None], "day": day, "days": [day], "sale": {"day": day, "price": price}, "prices": [price]}
    table = pyarrow.Table.from_pylist([row, {}])
    pyarrow.parquet.write_table(table, f"{path}/t.parquet")
    pyarrow.feather.write_feather(table, f"{path}/t.arrow")
    deltalake.write_deltalake(f"{path}-delta", table)
    return json.dumps(table.to_pylist(), default=str)
`);

    it("show their first rows, and a folder with several formats gets a glob for each", async () => {
      const folder = join(dir, "nested");
      mkdirSync(folder);
      const expected = JSON.parse(await python(folder));
      for (const path of [`${folder}/*.parquet`, `${folder}/*.arrow`, `${folder}-delta`]) {
        const rows = (await firstRows(await surveyInput([path]), 5)) as Record<string, unknown>[];
        const filled = rows.map((row) =>
          Object.fromEntries(Object.keys(expected[0]).map((name) => [name, row[name] ?? null])),
        );
        expect(JSON.parse(jsonTextOf(filled).replaceAll("T00:00:00.000Z", "")), path).toEqual(expected);
      }
      writeFileSync(join(folder, "a.csv.gz"), gzipSync("n\n1\n"));
      await expect(surveyInput([folder])).rejects.toThrow(
        `CSV ('${folder}/*.csv.gz'), Arrow ('${folder}/*.arrow'), Parquet ('${folder}/*.parquet').`,
      );
    });
  },
);

it("warns about another format among many files, but not about another name of the same format", async () => {
  const folder = join(dir, "many");
  mkdirSync(folder);
  for (let n = 10; n < 40; n += 1)
    writeFileSync(join(folder, `${n}.${["json", "ndjson", "log"][n % 3]}`), '{"n":1}\n');
  const warnings = async () =>
    (await surveyInput([folder])).notes.flatMap((note) => (typeof note === "string" ? [] : note.text));
  expect(await warnings()).toEqual([]);
  writeFileSync(join(folder, "11.csv"), "n\n1\n");
  expect(await warnings()).toEqual([expect.stringContaining(`CSV ('${folder}/*.csv')`)]);
});
