/** openpyxl and LibreOffice judge the workbooks that Fanfold writes. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { Decimal, from, jsonLines, range, saveAll, xlsx } from "fanfold";
import { describe, expect, it, onTestFinished } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { tempFolder } from "../harness/fanfold-process.js";
import { Project } from "../loading/project.js";
import { notTested } from "../oracles.js";
import { root } from "../released/built-release.js";
import { UserProject } from "../released/user-project.js";

const hasLibreOffice = spawnSync("which", ["soffice"]).status === 0;
if (!hasLibreOffice) notTested("written workbooks in LibreOffice: soffice is not installed");

/** Returns the rows of each sheet. A cell is its type in the file, a colon and its value. */
const sheetsOf = pythonAnswers<string, Record<string, (string | null)[][]>>(`
import openpyxl
from openpyxl.utils.escape import unescape
def shown(cell):
    if cell.value is None: return None
    return f"{cell.data_type}:{unescape(cell.value) if cell.data_type == 's' else cell.value}"
def answer(path):
    return {sheet.title: [[shown(cell) for cell in row] for row in sheet.rows] for sheet in openpyxl.load_workbook(path)}
`);
const rowsOf = async (path: string) => Object.values(await sheetsOf(path))[0]!;
const newPath = (): string => join(tempFolder(), "report.xlsx");
const quiet = { onWarning: (): void => undefined };

const texts = [
  "=1+2",
  "+1",
  "@SUM(A1)",
  "#N/A",
  "007",
  "1e3",
  "TRUE",
  "2026-03-01",
  " a ",
  "<b>&amp;",
  "a\nb",
  "grüß 🧮",
];
const escapedTexts = ["_x000D_", "_x005F_x0041_", "bell\u0007", "_x0041\u0001"];
const sale = {
  item: "=1+2",
  units: -3,
  share: 0.125,
  paid: true,
  day: new Date("2024-02-29"),
  at: new Date("2024-02-29T23:59:58.250Z"),
  serial: 123456789012345n,
  price: Decimal.from("19.90"),
  note: undefined,
  tags: ["a", 1],
};

describe.skipIf(!hasPython(["openpyxl"], "written workbooks"))("a written workbook", () => {
  it("has the local times of its timeZone, which are read back", async () => {
    const [path, timeZone, day] = [newPath(), "Europe/Berlin", new Date("2026-10-25")];
    const format = xlsx({ fields: { day: "date", at: "timestamp" }, timeZone });
    // The first is a local midnight, the second a midnight in UTC, and the last in the repeat of an hour.
    const rows = ["2026-10-24T22:00Z", "2026-10-25T00:00Z", "2026-10-25T01:30Z"].map((at) => ({
      day,
      at: new Date(at),
    }));
    await from(rows).save(path, format, quiet);
    expect((await rowsOf(path)).slice(1)).toEqual(
      ["d:2026-10-25 00:00:00", "d:2026-10-25 02:00:00", "s:2026-10-25T01:30:00.000Z"].map((at) => [
        "d:2026-10-25 00:00:00",
        at,
      ]),
    );
    expect(await from(path, format).toArray()).toEqual(rows);
    const cells = await from(path, xlsx({ timeZone })).toArray();
    expect([cells.slice(0, 2), `${cells[0]!["day"]}`]).toEqual([rows.slice(0, 2), "2026-10-25"]);
    const [first] = await from(
      path,
      xlsx({ fields: { day: "plain_date", at: "instant" }, timeZone }),
    ).toArray();
    expect([first!.day.dayOfWeek, first!.at.epochMilliseconds]).toEqual([7, rows[0]!.at.getTime()]);
  });

  it("has the types of its values", async () => {
    const path = newPath();
    const { warnings } = await from([sale]).save(path, xlsx({ sheet: "Q1 & Q2" }));
    expect(await sheetsOf(path)).toEqual({
      "Q1 & Q2": [
        Object.keys(sale).map((name) => `s:${name}`),
        [
          "s:=1+2",
          "n:-3",
          "n:0.125",
          "b:True",
          "d:2024-02-29 00:00:00",
          "d:2024-02-29 23:59:58.250000",
          "n:123456789012345",
          "n:19.9",
          null,
          's:["a",1]',
        ],
      ],
    });
    expect(warnings).toEqual([]);
  });

  it("keeps every text, also for Fanfold's own reader", async () => {
    const [path, all] = [newPath(), [...texts, ...escapedTexts, "a\r\nb", "\0\uFFFF", "x".repeat(32_767)]];
    const rows = all.map((text, n) => ({ n, "=_x0041_": text }));
    await from(rows).save(path);
    expect(await rowsOf(path)).toEqual([
      ["s:n", "s:=_x0041_"],
      ...all.map((text, n) => [`n:${n}`, `s:${text}`]),
    ]);
    expect(await from(path, xlsx()).toArray(quiet)).toEqual(rows);
  });

  it.each<[unknown, string, unknown, string]>([
    [9007199254740993n, "9007199254740993", -999999999999999n, "n:-999999999999999"],
    [1234567890123456, "1234567890123456", 0.1 + 0.2, "n:0.30000000000000004"],
    [
      Decimal.from("12345678901234.56"),
      "12345678901234.56",
      Decimal.from("0.001234567890123450"),
      "n:0.00123456789012345",
    ],
    [Number.NEGATIVE_INFINITY, "-Infinity", 1e300, "n:1e+300"],
    [
      Temporal.Instant.from("2026-03-02T10:00:00.000001Z"),
      "2026-03-02T10:00:00.000001Z",
      Temporal.ZonedDateTime.from("2026-10-25T02:10+01:00[Europe/Berlin]"),
      "d:2026-10-25 01:10:00",
    ],
    [new Date("1900-02-28"), "1900-02-28", new Date("1900-03-01"), "d:1900-03-01 00:00:00"],
    [new Date("+010000-01-01"), "+010000-01-01", new Date("9999-12-31"), "d:9999-12-31 00:00:00"],
  ])("has %s as text, with a warning, unlike a value that just fits", async (value, text, fitting, cell) => {
    const [path, other] = [newPath(), newPath()];
    expect((await from([{ v: value }]).save(path, quiet)).warnings).toEqual([expect.stringContaining(text)]);
    expect((await from([{ v: fitting }]).save(other)).warnings).toEqual([]);
    expect([(await rowsOf(path))[1], (await rowsOf(other))[1]]).toEqual([[`s:${text}`], [cell]]);
  });

  it("follows the exact types that a reader declares", async () => {
    const input = new Project().put("a.jsonl", [
      { at: "2025-05-06T07:08:09.010000Z", sum: "1.50" },
      { at: "2025-05-06T07:08:09.010011Z", sum: "2.00" },
    ]);
    const path = newPath();
    await from(input, jsonLines({ fields: { at: "timestamp_us", sum: "decimal(6,2)" } })).save(path, quiet);
    expect((await rowsOf(path)).slice(1)).toEqual([
      ["d:2025-05-06 07:08:09.010000", "n:1.5"],
      ["s:2025-05-06T07:08:09.010011Z", "n:2"],
    ]);
  });

  it("has a column for each field of any row, or for the declared ones", async () => {
    const rows = from<object>([{ a: 1 }, { c: "x", a: 2 }]);
    const [all, declared] = [newPath(), newPath()];
    await rows.save(all);
    await rows.save(declared, xlsx({ fields: { c: "string?" } }));
    expect(await rowsOf(all)).toEqual([
      ["s:a", "s:c"],
      ["n:1", null],
      ["n:2", "s:x"],
    ]);
    expect(await rowsOf(declared)).toEqual([["s:c"], [null], ["s:x"]]);
  });

  it("has only the header if there are no rows", async () => {
    const path = newPath();
    await from([sale])
      .filter(({ units }) => units > 0)
      .select("item", "day")
      .save(path);
    expect(await rowsOf(path)).toEqual([["s:item", "s:day"]]);
  });

  it("is a job's output, also in partitions and numbered files", async () => {
    const project = new Project().define(
      "jsonLines()",
      `one: rows.orderBy("n").write(xlsx(), { files: 1 }), some: rows.orderBy("n").write(xlsx(), { rowsPerFile: 2 }), parts: rows.write(inFolders(["k"], xlsx()))`,
      'import { xlsx } from "fanfold";',
    );
    await project.runOn(
      [3, 1, 2].map((n) => ({ n, k: n === 2 ? "even" : "odd" })),
      { force: true },
    );
    const numbersIn = async (output: string): Promise<unknown[]> => {
      const folder = join(project.out, output);
      const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) =>
        name.endsWith(".xlsx"),
      );
      const files: unknown[] = [];
      for (const name of names.sort())
        files.push((await rowsOf(join(folder, name))).map(([first]) => first).join(" "));
      return files;
    };
    expect(await numbersIn("one")).toEqual(["s:n n:1 n:2 n:3"]);
    expect(await numbersIn("some")).toEqual(["s:n n:1 n:2", "s:n n:3"]);
    expect(await numbersIn("parts")).toEqual(["s:n n:2", "s:n n:3 n:1"]);
  });

  it("holds as many columns as a sheet can", async () => {
    const wide = (length: number) =>
      from([Object.fromEntries(Array.from({ length }, (_, n) => [`c${n}`, n]))]);
    const path = newPath();
    await expect(wide(16_385).save(path)).rejects.toThrow("at most 16384 columns");
    await wide(16_384).save(path);
    expect((await rowsOf(path))[1]!.at(-1)).toBe("n:16383");
  });
});

it.each<[string, (path: string) => Promise<unknown>]>([
  ["32768 characters", (path) => from([{ v: "x".repeat(32_768) }]).save(path)],
  ["surrogate", (path) => from([{ v: "\uD83E" }]).save(path)],
  ["a sheet named", (path) => from([sale]).save(path, xlsx({ sheet: "2026/27" }))],
  ["at most 1048575 rows", (path) => from(range(0, 1_048_576)).save(path)],
  ["use rowsPerFile", (path) => saveAll(path, { rows: from([sale]).write(xlsx(), { bytesPerFile: "1M" }) })],
])("a workbook is refused, and leaves no file: %s", async (text, save) => {
  const path = newPath();
  await expect(save(path)).rejects.toThrow(text);
  expect(existsSync(path)).toBe(false);
});

it.skipIf(!hasLibreOffice)(
  "LibreOffice shows texts as they are, and numbers and days in their formats",
  async () => {
    const [dir, all] = [tempFolder(), [...texts, ...escapedTexts]];
    await from(all.map((item) => ({ ...sale, item }))).save(join(dir, "a.xlsx"));
    // This CSV has the cells as they are shown, with quotes around those that are text.
    const filter = "csv:Text - txt - csv (StarCalc):44,34,76,1,,0,true,true,true";
    const profile = `-env:UserInstallation=${pathToFileURL(join(dir, "profile"))}`;
    execFileSync(
      "soffice",
      [profile, "--headless", "--convert-to", filter, "--outdir", dir, join(dir, "a.xlsx")],
      { stdio: "ignore" },
    );
    const others = '-3,0.125,TRUE,2024-02-29,2024-02-29 23:59:58.250,123456789012345,19.90,,"[""a"",1]"';
    const header = Object.keys(sale).map((name) => `"${name}"`);
    expect(readFileSync(join(dir, "a.csv"), "utf8")).toBe(
      `${header}\n${all.map((text) => `"${text}",${others}\n`).join("")}`,
    );
  },
);

it("a full sheet is written within the memory budget", { tags: "breadth", timeout: 600_000 }, async () => {
  const project = new UserProject(root);
  onTestFinished(() => project.remove());
  project.write(
    "full.mjs",
    `import { from, range } from "fanfold";
    await from(range(0, 1_048_575))
      .map((n) => ({ n, name: "customer number " + n, cents: n / 100, day: new Date(n % 9000 * 86_400_000), odd: n % 2 === 1 }))
      .save("full.xlsx", { memoryBytes: 32 * 2 ** 20 });
    console.log(process.resourceUsage().maxRSS / 1024);`,
  );
  const { stdout, stderr } = await project.run(
    `node full.mjs && python3 -c "import zipfile; print(zipfile.ZipFile('full.xlsx').read('xl/worksheets/sheet1.xml').count(b'</row>'))"`,
  );
  const [mebibytes, rows] = stdout.split("\n").map(Number);
  expect(rows, stderr).toBe(1_048_576);
  expect(mebibytes).toBeLessThan(32 + 200);
});
