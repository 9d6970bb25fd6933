/** Incremental runs of so many files that each task reads several, and merges their partial groups. */
// @module-tag breadth
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, truncateSync } from "node:fs";
import { explainJob } from "fanfold";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { FanfoldProcess, fanfold, startCoordinator, startWorker } from "../harness/fanfold-process.js";
import { sweep } from "../sweeps.js";
import { itEach } from "../tags.js";
import { bytesOf, Project, sharedCluster, tasksOf } from "./project.js";

const cluster = sharedCluster();
const fileCount = 50;

/** Rounding would lose the halves beside the large values. */
const amounts = [0.5, 1e16, 3, -1e16, 1.5, -7, 2 ** 60];
const textOf = (file: number, version = 0): string =>
  Array.from({ length: 12 }, (_, n) => {
    const draw = file * 31 + n * 7 + version * 5;
    return `${file} k${draw % 9} ${amounts[(draw + n) % amounts.length]}\n`;
  }).join("");
const files = Object.fromEntries(Array.from({ length: fileCount }, (_, n) => [`in/${n}`, textOf(n)]));

/** Parsing a line leaves the number of its file in `ran`. Writing is no dependency, so this does not affect the cache. */
const head = `
import { appendFileSync } from "node:fs";
import { count, defineJob, definePipeline, first, max, mean, min, sum, textLines, tsv } from "fanfold";
const parse = (line) => {
  const [file, key, amount] = line.split(" ");
  appendFileSync(import.meta.dirname + "/ran/" + file, "");
  return { file, key, amount: Number(amount) };
};`;
const pipeline = (steps: string): string => `${head}
export default definePipeline({ name: "job", inputs: { lines: textLines() }, plan: ({ lines }) => ({
  rows: lines.map((line, _, { counters }) => (counters.add("lines"), parse(line)))${steps}.write(tsv()) }) });`;
const job = (value: string, rest: string): string => `${head}
export default defineJob({ name: "job", input: textLines(), output: tsv(), ${rest},
  map(line, emit) { const row = parse(line); emit(row.key, ${value}); } });`;
const summed = pipeline('.groupBy("key", { total: sum("amount") }).map(Object.values)');

interface Row {
  readonly file: string;
  readonly amount: number;
}
const exactSum = (rows: readonly Row[]): number =>
  Number(rows.reduce((total, { amount }) => total + BigInt(2 * amount), 0n)) / 2;
const greatestFile = (rows: readonly Row[]): string =>
  rows
    .map(({ file }) => file)
    .sort()
    .at(-1)!;

const kinds: Readonly<
  Record<string, readonly [source: string, resultsOf: (rows: readonly Row[]) => unknown[]]>
> = {
  "a groupBy with numbers, strings and bigints": [
    pipeline(`.groupBy("key", {
      n: count(), total: sum("amount"), mean: mean("amount"), least: min("amount"), last: max("file"),
      files: sum((row) => BigInt(row.file)),
    }).orderBy("-n").map(Object.values)`),
    (rows) => [
      rows.length,
      exactSum(rows),
      exactSum(rows) / rows.length,
      Math.min(...rows.map(({ amount }) => amount)),
      greatestFile(rows),
      rows.reduce((total, { file }) => total + Number(file), 0),
    ],
  ],
};

const furtherKinds: typeof kinds = {
  "a job's mean": [job("row.amount", "reduce: mean()"), (rows) => [exactSum(rows) / rows.length]],
  "a job's maximum of strings": [job("row.file", "reduce: max()"), (rows) => [greatestFile(rows)]],
  "a job's own reduce of combined sums": [
    job(
      "row.amount",
      "combine: sum(), reduce(key, sums, emit) { for (const each of sums) emit(key, -each); }",
    ),
    (rows) => [-exactSum(rows)],
  ],
};

class Files extends Project {
  constructor(source: string) {
    super({ ...files, "job.ts": source }, cluster());
    mkdirSync(this.at("ran"));
  }

  /** Returns the files that were parsed since the last call. */
  takeRan(): readonly string[] {
    const names = readdirSync(this.at("ran")).sort();
    for (const name of names) rmSync(this.at(`ran/${name}`));
    return names;
  }

  expected(resultsOf: (rows: readonly Row[]) => unknown[]): readonly string[] {
    const groups = new Map<string, Row[]>();
    for (const name of readdirSync(this.at("in")))
      for (const line of readFileSync(this.at(`in/${name}`), "utf8")
        .trim()
        .split("\n")) {
        const [file, key, amount] = line.split(" ") as [string, string, string];
        groups.set(key, [...(groups.get(key) ?? []), { file, amount: Number(amount) }]);
      }
    return [...groups].map(([key, rows]) => [key, ...resultsOf(rows)].join("\t")).sort();
  }
}

const linesOf = (bytes: Record<string, string>): string[] =>
  Object.values(bytes).join("").trim().split("\n").sort();

itEach(Object.entries({ ...kinds, ...furtherKinds }), (kind) => kind in furtherKinds)(
  "reads only the changed files of %s",
  async (_, [source, resultsOf]) => {
    const project = new Files(source);
    const first = await project.run();
    expect(first.stages[0]!.tasks).toBeLessThan(fileCount);
    expect(first.stages[0]!.incremental).toEqual({ reused: 0, ran: { "first run": fileCount } });
    let version = 0;
    const change = fc.record({ file: fc.nat(fileCount + 4), isDeleted: fc.constantFrom(false, false, true) });
    const check = async (changes: readonly { file: number; isDeleted: boolean }[]): Promise<void> => {
      const written = new Set<string>();
      for (const { file, isDeleted } of changes) {
        if (isDeleted) rmSync(project.at(`in/${file}`), { force: true });
        else project.write({ [`in/${file}`]: textOf(file, ++version) });
        written[isDeleted ? "delete" : "add"](String(file));
      }
      project.takeRan();
      const { bytes, stages, counters } = await project.run();
      expect(project.takeRan()).toEqual([...written].sort());
      const present = readdirSync(project.at("in")).length;
      expect([stages[0]!.incremental!.reused, stages[0]!.metrics["recordsIn"]]).toEqual([
        present - written.size,
        12 * present,
      ]);
      expect(linesOf(bytes)).toEqual(project.expected(resultsOf));
      const plain = await project.run({ incremental: false, out: project.at("plain"), force: true });
      expect([bytes, counters]).toEqual([plain.bytes, plain.counters]);
    };
    await fc.assert(fc.property(fc.array(change, { minLength: 1, maxLength: 3 }), check), {
      numRuns: sweep({ sample: 2, full: 20 }),
      endOnFailure: true,
    });
  },
);

it("keeps the parts through runs that need only their merged results, and explains a run by its files", async () => {
  const project = new Files(summed);
  await project.run();
  for (let run = 0; run < 4; run += 1) expect((await project.run()).reasons).toEqual([]);
  project.write({ "in/7": textOf(7, 1), "in/77": textOf(77) });
  const given = { inputs: project.at("in"), out: project.at("out"), reducers: 2, collectRecords: false };
  const { stages, input } = await explainJob(project.at("job.ts"), {
    ...given,
    workers: 2,
    incremental: true,
  });
  expect(input.splits).toBe(fileCount + 1);
  const lines = { "file changed": 1, "new file": 1, reused: fileCount - 1 };
  expect(tasksOf(stages)).toEqual({ lines, "by key": { "input may change": 2 } });
  project.takeRan();
  const run = await project.run();
  expect([run.tasks["lines"], run.stages[0]!.tasks]).toEqual([lines, stages[0]!.tasks]);
  expect(project.takeRan()).toEqual(["7", "77"]);
});

it("does not cache a merged result if one part has read outside data, or if its entry is damaged", async () => {
  const withRate = '.map((row) => ({ ...row, amount: row.file === "20" ? rate() : 0 }))';
  const project = new Files(
    `import { readFileSync } from "node:fs";
     const rate = () => Number(readFileSync(import.meta.dirname + "/rate", "utf8"));
     ${pipeline(`${withRate}.groupBy([], { total: sum("amount") }).map(Object.values)`)}`,
  );
  for (const rate of [1, 2]) {
    project.write({ rate: String(rate) });
    expect(linesOf((await project.run()).bytes)).toEqual([String(12 * rate)]);
  }
  const entries = project.at(".fanfold-cache/tasks/job/entries");
  for (const name of readdirSync(entries)) truncateSync(`${entries}/${name}`, 100);
  const { tasks, bytes } = await project.run();
  expect(Object.entries(tasks["lines"]!).sort()).toEqual([
    [expect.stringMatching(/^reads a file, in job\.ts:\d+$/), 1],
    ["unreadable cache entry", fileCount - 1],
  ]);
  expect(linesOf(bytes)).toEqual(["24"]);
});

it("takes the same sample as without combining, also after a new file has moved the others", async () => {
  const project = new Files(pipeline('.sample(0.5).groupBy("file", { n: count() }).map(Object.values)'));
  await project.run();
  project.write({ "in/10-new": textOf(99) });
  const { bytes, stages } = await project.run();
  expect(stages[0]!.tasks).toBeLessThan(fileCount);
  expect(bytes).toEqual((await project.run({ incremental: false, force: true })).bytes);
});

it.each([
  [
    "an aggregator that depends on the order",
    pipeline('.groupBy("key", { of: first("file") }).map(Object.values)'),
  ],
  ["rows that are written", pipeline(".map(Object.values)")],
  ["a combiner that the reducer can see", job("1", "combine: max(), reduce: count()")],
  [
    "a map that may write a named output",
    job("1", "reduce: sum()").replace(
      "map(line, emit) {",
      'map(line, emit, { output }) { output("all").write(line);',
    ),
  ],
])("gives each file its own task for %s", async (_, source) => {
  expect((await new Files(source).run()).stages[0]!.tasks).toBe(fileCount);
});

const command = ["run", "job.ts", "in", "--out", "out", "--incremental", "--workers", "1", "--json"];

it("notices a changed variable that only one part has read, and combines nothing without the analysis", async () => {
  const project = new Files(
    pipeline(`.map((row) => ({ n: row.file === "20" ? Number(process.env.RATE) : 0 }))
      .groupBy([], { total: sum("n") }).map(Object.values)`),
  );
  const totalWith = async (env: Record<string, string>): Promise<unknown> => {
    const { stages } = JSON.parse((await fanfold(command, { cwd: project.dir, env })).stdout);
    return [readFileSync(project.at("out/rows/part-00000.tsv"), "utf8"), stages[0].tasks < fileCount];
  };
  expect(await totalWith({ RATE: "1" })).toEqual(["12\n", true]);
  expect(await totalWith({ RATE: "2" })).toEqual(["24\n", true]);
  expect(await totalWith({ RATE: "3", FANFOLD_OFF: "analysis" })).toEqual(["36\n", false]);
});

it("repeats no finished part after a kill", async () => {
  const project = new Files(
    summed.replace("  appendFileSync(", '  console.log("file " + file + ".");\n  appendFileSync('),
  );
  // The task blocks when it opens the pipe.
  execFileSync("mkfifo", [project.at("ran/33")]);
  const run = new FanfoldProcess([...command.slice(0, -1), "--temp-dir", project.dir], { cwd: project.dir });
  await run.printed(/file 33\./);
  run.child.kill("SIGKILL");
  await run.finished;
  const finished = project.takeRan().filter((name) => name !== "33");
  expect((await fanfold(command, { cwd: project.dir })).exitCode).toBe(0);
  expect([...finished, ...project.takeRan()].sort()).toEqual(readdirSync(project.at("in")).sort());
});

it("names the file and the task of a failed part, which a replay finds and a resumed job can skip", async () => {
  const project = new Files(
    summed.replace("  return { file", '  if (file === "44") throw new Error("bad");\n  return { file'),
  );
  const { url } = await startCoordinator(project.at("c"));
  await startWorker("w", url, project.at("w"), ["--slots", "1"]);
  const ask = (...args: string[]) => fanfold([...args, "--coordinators", url], { cwd: project.dir });
  const { stderr } = await ask(
    "submit",
    "job.ts",
    "in",
    "--out",
    "out",
    "--incremental",
    "--max-attempts",
    "1",
  );
  expect(stderr).toMatch(/bad.*in\/44/s);
  const replay = /Debug it: fanfold (replay \S+ \S+)/.exec(stderr)![1]!;
  project.takeRan();
  expect((await ask(...replay.replaceAll('"', "").split(" "))).stderr).toMatch(/bad.*in\/44/s);
  expect(project.takeRan().length).toBeLessThan(10);

  const id = replay.split(" ")[1]!;
  expect((await ask("resume", id, "--skip-bad-records", "12")).exitCode).toBe(0);
  await ask("wait", id);
  rmSync(project.at("in/44"));
  expect(linesOf(bytesOf(project.at("out/rows")))).toEqual(project.expected((rows) => [exactSum(rows)]));
});
