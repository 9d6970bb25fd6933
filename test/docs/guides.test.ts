/** Follows each guide word for word, and compares its results with those of DuckDB or of plain JavaScript. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { freePorts } from "../../scripts/free-ports.js";
import { fanfold, outputLines, tempFolder } from "../harness/fanfold-process.js";
import { GuideReader } from "./guide-reader.js";

const hasDuckDb = hasPython(["duckdb"], "the SQL of the guides");
const askDuckDb = pythonAnswers<{ dir: string; sql: string }, (string | number)[][]>(`
import duckdb, os
def answer(request):
    os.chdir(request["dir"])
    result = duckdb.connect().sql(request["sql"])
    return [result.columns] + [[cell if isinstance(cell, (int, float)) else str(cell) for cell in row] for row in result.fetchall()]
`);

/** Runs the guide's own SQL, and returns the result as lines of CSV. */
async function sqlAnswerOf({ dir, blocks }: GuideReader): Promise<string[]> {
  const sql = blocks.find(({ language }) => language === "sql")?.text ?? "";
  return (await askDuckDb({ dir, sql })).map((row) => row.join());
}

const linesOf = (text: string): string[] => text.trimEnd().split("\n");

function totalsOf(pairs: readonly (readonly [string, number])[]): [string, number][] {
  const totals = new Map<string, number>();
  for (const [key, value] of pairs) totals.set(key, (totals.get(key) ?? 0) + value);
  return [...totals].sort();
}

it("has a test for each guide", () => {
  expect(readdirSync(new URL("../../docs/guides", import.meta.url)).sort()).toEqual([
    "call-an-api.md",
    "curate-web-pages.md",
    "faster-pipelines.md",
    "join-and-aggregate.md",
    "kafka-to-table.md", // in test/kafka/guide.test.ts
    "nightly-job.md",
    "run-on-spark.md", // in test/engines/packed/spark.test.ts
    "search-index.md", // in search-guide.test.ts
    "set-up-a-cluster.md",
  ]);
});

function withLibrary(page: string): GuideReader {
  const guide = new GuideReader(page);
  mkdirSync(join(guide.dir, "node_modules"));
  symlinkSync(new URL("../..", import.meta.url), join(guide.dir, "node_modules/fanfold"));
  return guide;
}

it("prints what the tutorial says", async () => {
  expect(await withLibrary("../tutorial.md").follow()).toContain("/,2,45");
});

it("runs the first lines of the README as a script and as a job", async () => {
  const { dir: cwd, blocks } = withLibrary("../../README.md");
  const job = blocks[0]!.text;
  writeFileSync(join(cwd, "sales.csv"), "shop,amount\na,2\nb,9\na,-1\na,3\n");
  writeFileSync(join(cwd, "shops.mjs"), job.replace("export default", "await").replace(/;\n$/, ".show();"));
  expect(String(execFileSync(process.execPath, ["shops.mjs"], { cwd }))).toMatch(/b\W+1\W+9\W+a\W+2\W+5/);
  writeFileSync(join(cwd, "shops.mjs"), job);
  const { stdout } = await fanfold(["run", "shops.mjs", "--out", "-"], { cwd });
  expect(stdout).toBe('{"shop":"b","sales":1,"revenue":9}\n{"shop":"a","sales":2,"revenue":5}\n');
});

it("runs the README's chain with types", async () => {
  const { dir: cwd, blocks } = new GuideReader("../../README.md");
  const commits = ["Fix a typo", "Revert it", "Add a prefix\nfix"].map((message) => ({
    message,
    author: { email: "a" },
  }));
  const events = [{ commits }, {}].map((payload) => JSON.stringify({ repo: { id: 1 }, payload }));
  writeFileSync(join(cwd, "events.jsonl"), events.join("\n"));
  writeFileSync(join(cwd, "repos.csv"), "id,language\n1,Go\n2,C\n");
  writeFileSync(join(cwd, "fixes.ts"), blocks.find(({ language }) => language === "ts")!.text);
  const { stdout } = await fanfold(["run", "fixes.ts", "--out", "-"], { cwd });
  expect(stdout).toBe('{"language":"Go","fixes":2,"authors":1}\n');
});

it("joins and aggregates tables as the guide's SQL does", async () => {
  const guide = new GuideReader("join-and-aggregate.md");
  await guide.follow();
  if (hasDuckDb) expect(outputLines(join(guide.dir, "report/countries"))).toEqual(await sqlAnswerOf(guide));
});

it("curates web pages with the code of the example, and keeps exactly the sound ones", {
  tags: "breadth",
}, async () => {
  const guide = new GuideReader("curate-web-pages.md");
  await guide.follow();
  for (const name of ["make-pages.mjs", "curate.ts", "minhash.ts"])
    expect(guide.read(name)).toBe(
      readFileSync(new URL(`../../examples/web-pages/${name}`, import.meta.url), "utf8"),
    );
  const kept = execFileSync("sh", ["-c", "zstd -dc corpus/train/* corpus/test/*"], {
    cwd: guide.dir,
    encoding: "utf8",
  });
  const numbers = linesOf(kept).map((line) => Number(/(\d+)\.html$/.exec(JSON.parse(line).id)![1]));
  expect(numbers.sort((a, b) => a - b)).toEqual(
    Array.from({ length: 200 }, (_, n) => n).filter((n) => n % 20 < 16),
  );
});

it("calls an API once for each row, and keeps the row that it rejects", async () => {
  const [port = 0] = await freePorts(1);
  const guide = new GuideReader("call-an-api.md", { replace: { 8080: port }, ready: [/is listening/] });
  expect(await guide.follow()).toContain("HTTP 400: the text is empty");
  const expected = ["id,label"];
  for (const line of linesOf(guide.read("reviews.csv")).slice(1)) {
    const [, id, text] = /^(\d+),"?(.*?)"?$/.exec(line)!;
    const response = await fetch(`http://127.0.0.1:${port}`, {
      method: "POST",
      body: JSON.stringify({ text }),
    });
    if (response.ok) expected.push(`${id},${JSON.parse(await response.text()).label}`);
  }
  expect(outputLines(join(guide.dir, "results/labels"))).toEqual(expected);
});

it("loads late files into a table as the guide's SQL does, which a failed night leaves as it was", async () => {
  const env = { XDG_STATE_HOME: tempFolder() };
  // The guide's cluster runs in the background.
  onTestFinished(async () => void (await fanfold(["cluster", "down"], { env })));
  const guide = new GuideReader("nightly-job.md", { replace: { "6h": "2m" }, env });
  const shown = linesOf(await guide.follow("5. Schedule it"));
  if (hasDuckDb) expect(await sqlAnswerOf(guide)).toEqual(shown);
  await guide.follow();
  expect(readdirSync(join(guide.dir, "lake/orders/_delta_log"))).toHaveLength(2);
});

it("sets up a cluster that runs a job after its first coordinator has stopped", {
  tags: "breadth",
}, async () => {
  const [a = 0, b = 0, c = 0] = await freePorts(3);
  const guide = new GuideReader("set-up-a-cluster.md", {
    replace: { 7101: a, 7102: b, 7103: c },
    ready: [/is listening/, /worker is up/, /is now a member/, /is now a member/],
  });
  const listed = await guide.follow("5. Stop a coordinator");
  for (const name of [a, b, c, "w1"]) expect(listed).toContain(String(name));
  await guide.interrupt(0);
  await guide.follow("6. Clean up");
  for (const index of [1, 2, 3]) await guide.interrupt(index);
  await guide.follow();
  const words = guide.read("input.txt").trim().split(/\s+/);
  const counts = totalsOf(words.map((word) => [word, 1]));
  expect(outputLines(join(guide.dir, "counts/result")).sort()).toEqual(counts.map((pair) => pair.join("\t")));
});

it("makes a pipeline shuffle three rows per task instead of all, with the same answer", async () => {
  // Enough rows for a broadcast to be worthwhile.
  const rows = process.env["FANFOLD_INSTALLED"] === undefined ? 10_000 : 1_000_000;
  const guide = new GuideReader("faster-pipelines.md", { replace: { 1000000: rows } });
  await guide.follow();
  const recordsOf = (file: string) => linesOf(guide.read(file)).map((line) => JSON.parse(line));
  const countries = new Map(recordsOf("shops.jsonl").map(({ id, country }) => [id, country]));
  const paid = recordsOf("sales.jsonl").filter(({ paid }) => paid);
  const totals = totalsOf(paid.map(({ shop, cents }) => [countries.get(shop), cents]));
  expect(recordsOf("slow.txt")).toEqual(totals.map(([country, cents]) => ({ country, cents })));

  const readerOfSales = (file: string) =>
    JSON.parse(guide.read(file)).stages.find(({ recordsIn }: { recordsIn: number }) => recordsIn === rows);
  expect(readerOfSales("slow.json").recordsOut).toBe(rows);
  expect(readerOfSales("fast.json").recordsOut).toBe(3 * readerOfSales("fast.json").tasks);
});
