/** Tests which tasks an incremental run reuses, and the reasons that it reports for the others. */
import { readdirSync, readFileSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { explainJob } from "fanfold";
import { describe, expect, it, onTestFinished } from "vitest";
import { sweep } from "../sweeps.js";
import { itEach } from "../tags.js";
import { Project, sharedCluster, tasksOf } from "./project.js";

const cluster = sharedCluster();
const words = { "in/a": "x\ny\n", "in/b": "y\nz\n", "in/c": "z\nx\nx\n" };

function pipeline(plan: string, top = "", input = "textLines()"): string {
  return `
    import * as fs from "node:fs";
    import { count, csv, definePipeline, defineSource, inFolders, parquet, sum, textLines, topK } from "fanfold";
    ${top}
    export default definePipeline({ name: "job", inputs: { words: ${input} }, plan: ({ words }, { repeat, params }) => ({ rows: ${plan} }) });`;
}

const counted = 'words.map((word) => ({ word })).groupBy("word", { n: count() })';
const projectOf = (...given: Parameters<typeof pipeline>): Project =>
  new Project({ "job.ts": pipeline(...given), ...words }, cluster());

it("names what has changed, and explain says so beforehand", async () => {
  const project = projectOf(`${counted}.sortBy("sorted", ({ n }) => n).map((row) => [row.word, 1])`);
  const step = async (options = {}): Promise<unknown> => {
    const given = { inputs: project.at("in"), out: project.at("out"), reducers: 2, collectRecords: false };
    const { stages } = await explainJob(project.at("job.ts"), { ...given, ...options, incremental: true });
    const { tasks } = await project.run(options);
    for (const [name, counts] of Object.entries(tasksOf(stages)))
      if (!("input may change" in counts)) expect(counts, name).toEqual(tasks[name]);
    return tasks;
  };
  expect(await step()).toMatchObject({ words: { "first run": 3 }, sorted: { "first run": 2 } });
  project.edit("job.ts", "[row.word, 1]", "[row.word, 2]");
  expect(await step()).toEqual({
    words: { reused: 3 },
    "by word": { reused: 2 },
    "stored rows": { reused: 4 },
    sorted: { "code changed": 2 },
  });
  project.write({ "in/a": "q\n", "in/0": "x\n" });
  expect(await step()).toMatchObject({ words: { "file changed": 1, "new file": 1, reused: 2 } });
  expect(await step({ params: { a: "1" } })).toMatchObject({ words: { "parameters changed": 4 } });
});

it("does not merge the groups again when only their sort is edited", async () => {
  const project = projectOf(`${counted}.orderBy(["n", "word"])`);
  await project.run();
  project.edit("job.ts", '"n", "word"', '"-n", "word"');
  const { tasks, bytes } = await project.run();
  expect(tasks).toMatchObject({ words: { reused: 3 }, "by word": { reused: 2 } });
  const plain = await project.run({ incremental: false, force: true });
  expect(Object.values(bytes).join("")).toBe(Object.values(plain.bytes).join(""));
});

it("reuses the later stages if a task has run again with the same result", async () => {
  const project = projectOf(counted);
  await project.run();
  project.write({ "in/a": words["in/a"] });
  expect((await project.run()).tasks).toEqual({
    words: { "file changed": 1, reused: 2 },
    "by word": { reused: 2 },
  });
});

const plans: Readonly<Record<string, string>> = {
  "a loop": `repeat("twice", words.keyBy((word) => word).reduce("n", count()), 3, (rows) => rows.mapValues((n) => 2 * n).reduce("again", sum()))`,
  "a sort": `words.sortBy("sorted", (word) => word)`,
};

const furtherPlans: typeof plans = {
  "a join": `words.keyBy((word) => word).join("pairs", words.keyBy((word) => word).reduce("n", count()))`,
  "a union": "words.union(words.map((word) => word + word))",
  "a partitioned table": `words.map((word) => ({ word, n: 1 })).write(inFolders(["word"], parquet()))`,
  "stored rows": "words.persist().map((word) => word + 1)",
  "a sample": "words.flatMap((word) => Array(20).fill(word)).sample(0.5)",
  "a limit": `${counted}.orderBy("-n").limit(2)`,
  "a side value": `words.map((word, { all }) => [word, all], { all: words.total("all", count()) })`,
  "a table whose types are inferred": `words.map((word) => ({ word, n: word === "w" ? 0.5 : 1 })).write(parquet())`,
  "the position of its task": "words.map((word, _, context) => [word, context.task.index])",
};

itEach(Object.entries({ ...plans, ...furtherPlans }), (kind) => kind in furtherPlans)(
  "reuses all of a pipeline with %s, and is right after a new file moves the others",
  async (_, plan) => {
    const project = projectOf(plan);
    const first = await project.run();
    expect(await project.run()).toMatchObject({ reasons: [], bytes: first.bytes });
    project.write({ "in/0": "w\nx\n" });
    await project.runAndCompare();
  },
);

it("restores the counters, named outputs and skipped records of a job, and keeps its maps when reduce changes", async () => {
  const job = `
    import { defineJob, textLines } from "fanfold";
    export default defineJob({
      name: "job",
      input: textLines(),
      map(word, emit, context) {
        if (word === "bad") throw new Error("no");
        context.counters.add(word);
        context.output("seen").write(word);
        emit(word, 1);
      },
      reduce(word, ones, emit) { emit(word, [...ones].length); },
    });`;
  const project = new Project({ "job.ts": job, ...words, "in/d": "bad\n" }, cluster());
  const options = { skipBadRecords: 1 };
  const { bytes } = await project.run(options);
  expect(await project.run(options)).toMatchObject({
    reasons: [],
    bytes,
    counters: { x: 3 },
    skippedRecords: 1,
  });
  project.edit("job.ts", ".length)", ".length + 1)");
  expect((await project.runAndCompare(options)).tasks).toEqual({
    map: { reused: 3, "bundle changed": 1 },
    reduce: { "code changed": 2 },
  });
});

it("hashes the whole bundle if a function holds an object that cannot be read", async () => {
  const plan = `words.filter((word) => order.compare(word, "y") < 0).keyBy((word) => word).reduce("n", count()).map(([word]) => word + 1)`;
  const project = projectOf(plan, 'const order = new Intl.Collator("en");');
  await project.run();
  expect((await project.run()).reasons).toEqual([]);
  project.edit("job.ts", "word + 1", "word + 2");
  expect((await project.run()).tasks).toEqual({ words: { "bundle changed": 3 }, n: { "code changed": 2 } });
});

describe("a function that reads by itself", () => {
  const accesses = [
    ["reads a file", "let kept; const f = () => (kept ??= fs.readFileSync(import.meta.filename).length);"],
    ["reads the clock", "const f = () => new Date().getFullYear();"],
    ["uses random numbers", "const { random } = Math; const f = () => random() > 2;"],
    ["reads the clock", "const f = () => Date.now() > 0;"],
    ["reads the clock", "const f = () => performance.now() > 0;"],
    ["uses random numbers", 'import { randomUUID } from "node:crypto"; const f = () => randomUUID().length;'],
    ["uses random numbers", 'import all from "node:crypto"; const f = () => all.rng(2).length;'],
    ["uses random numbers", "const f = () => URL.createObjectURL(new Blob([])).length;"],
    ["uses random numbers", "const f = () => crypto.randomUUID().length;"],
    [
      "starts a program",
      'import { execFileSync } from "node:child_process"; const f = () => execFileSync("true").length;',
    ],
    ["asks the system", 'import os from "node:os"; const f = () => os.hostname();'],
    ["asks the system", "const f = () => process.pid > 0;"],
    ["asks the system", 'const f = () => require("v" + String(8)).getHeapStatistics() > 0;'],
    ["reads the clock", 'const f = () => new Intl.DateTimeFormat("en").format() > "";'],
    ["reads the clock", "const f = () => performance.timeOrigin > 0;"],
    ["uses random numbers, in generated code", 'const f = new Function("return Math.random() > 2");'],
    ["uses random numbers", "const f = () => crypto.getRandomValues(new Uint8Array(1)).length;"],
    ["loads a module", 'import vm from "node:vm"; const f = () => vm.runInNewContext("Date.now() > 0");'],
    [
      "reads the clock while loading",
      "const at = Date.now(), c = new Intl.Collator(); const f = () => c.compare(at, at);",
    ],
  ] as const;
  const isBreadth = (reason: string, top: string): boolean =>
    reason.startsWith("uses random numbers") ? !top.includes("= Math;") : top.includes("performance.");

  itEach(accesses, isBreadth)("is not cached: %s, %s", async (reason, top) => {
    const project = projectOf('words.map((word) => ({ word, f: f() })).groupBy("word", { n: count() })', top);
    const options = { ignoreWarnings: ["NOT_DETERMINISTIC"] } as const;
    await project.run(options);
    const words = { [reason.includes(",") ? reason : `${reason}, in job.ts:4`]: 3 };
    expect((await project.run(options)).tasks).toEqual({ words, "by word": { reused: 2 } });
  });

  it.each([
    "const f = () => fs.realpathSync.native(path).at(-1);",
    "const held = new Proxy(await new fs.ReadStream(path).toArray(), {}); const f = () => held.join();",
  ])("follows a link that changes: %s", async (code) => {
    const project = projectOf(
      "words.map((word) => word + f())",
      `const path = import.meta.dirname + "/link"; ${code}`,
    );
    project.write({ a: "first", b: "second" });
    symlinkSync("a", project.at("link"));
    const { bytes } = await project.run();
    rmSync(project.at("link"));
    symlinkSync("b", project.at("link"));
    expect((await project.runAndCompare()).bytes).not.toEqual(bytes);
  });

  it("is cached until the version of its rows changes", async () => {
    const plan = `words.map((word) => ({ word: word + fs.readFileSync(import.meta.dirname + "/data") })).groupBy("word", { n: count() }).versioned("1").total("top", topK(2, ({ n }) => n))`;
    const project = projectOf(plan);
    project.write({ data: "old" });
    const { bytes } = await project.run();
    project.write({ data: "new" });
    expect(await project.run()).toMatchObject({ reasons: [], bytes });
    project.edit("job.ts", 'versioned("1")', 'versioned("2")');
    expect((await project.runAndCompare()).tasks["words"]).toEqual({ "version changed": 3 });
  });
});

it("reads only the splits of a source whose versions have changed, and all of a source without versions", async () => {
  const top = `
    const text = (name) => fs.readFileSync(import.meta.dirname + "/in/" + name, "utf8");
    const source = defineSource({ name: "own", splits: () => ["a", "b", "c"], read: (name) => text(name).split("\\n"), version: text });`;
  const project = projectOf(counted, top, "source");
  await project.run({ inputs: [] });
  project.write({ "in/b": "q\n" });
  expect((await project.run({ inputs: [] })).tasks["words"]).toEqual({ "input changed": 1, reused: 2 });
  project.edit("job.ts", ", version: text", "");
  expect((await project.run({ inputs: [] })).tasks).toEqual({
    words: { "source has no version": 3 },
    "by word": { reused: 2 },
  });
});

it("leaves an async step to its own cache, so that a confirmed edit repeats no call, and reuses the stages around it", async () => {
  let calls = 0;
  const server = createServer((request, response) => response.end(`${request.url} ${++calls}`));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const project = projectOf(
    `words.mapAsync("ask", async (word) => (await fetch("${url}" + word)).text(), { cache: { version: "1" } })`,
  );
  const { bytes } = await project.run();
  project.edit("job.ts", "+ word))", "+ String(word)))");
  project.edit("job.ts", 'version: "1"', 'version: "1", confirmed: true');
  const again = await project.run();
  expect(again.tasks).toEqual({
    words: { reused: 3 },
    ask: { "async step": 2 },
    "ask results": { reused: 2 },
  });
  expect([again.bytes, calls]).toEqual([bytes, 3]);
});

it("stores nothing of a task whose promise fails unhandled", async () => {
  const project = projectOf('words.map((word) => { Promise.reject(new Error("lost")); return word; })');
  await expect(project.run({ maxAttempts: 2 })).rejects.toMatchObject({ code: "USER_CODE_FAILED" });
});

describe("the cache", () => {
  const entriesOf = (project: Project): readonly string[] => {
    const folder = project.at(".fanfold-cache/tasks/job/entries");
    return readdirSync(folder).map((name) => `${folder}/${name}`);
  };

  it("counts a damaged or cut entry as a miss, and replaces it", async () => {
    const project = projectOf(counted);
    const { bytes } = await project.run();
    for (const [index, path] of entriesOf(project).entries()) {
      const content = readFileSync(path);
      const at = [50, content.length - 10][index % 3];
      if (at === undefined) truncateSync(path, content.length - 1);
      else writeFileSync(path, content.fill(content[at]! ^ 1, at, at + 1));
    }
    const again = await project.run();
    expect(again.tasks).toEqual({
      words: { "unreadable cache entry": 3 },
      "by word": { "unreadable cache entry": 2 },
    });
    expect(again.bytes).toEqual(bytes);
    expect((await project.run()).reasons).toEqual([]);
  });

  it("keeps the entries of the last three runs", async () => {
    const project = projectOf("words");
    for (const n of [1, 2, 3, 4]) await project.run({ params: { n } });
    expect(entriesOf(project)).toHaveLength(9);
    expect((await project.run({ params: { n: 2 } })).reasons).toEqual([]);
  });

  it("serves two runs at the same time", async () => {
    const project = projectOf(counted);
    const both = await Promise.all(["one", "two"].map((out) => project.run({ out: project.at(out) })));
    const third = await project.run();
    expect([third.reasons, third.bytes, third.bytes]).toEqual([[], ...both.map(({ bytes }) => bytes)]);
  });

  it("runs at most two reading tasks for a new file among thousands", async () => {
    const length = sweep({ sample: 1_100, full: 10_000 });
    const files = Array.from({ length }, (_, n) => [`in/${n}`, `word${n % 7}\n`]);
    const project = new Project({ "job.ts": pipeline(counted), ...Object.fromEntries(files) }, cluster());
    await project.run();
    project.write({ "in/5000-new": "new\n" });
    const { stages, bytes } = await project.run();
    // These are counts of splits, of which a task may read several.
    const { ran, reused } = stages[0]!.incremental!;
    expect(reused).toBeGreaterThan(10);
    expect(Object.values(ran).reduce((a, b) => a + b, 0)).toBeOneOf([1, 2]);
    expect(Object.values(bytes).join()).toContain('{"word":"new","n":1}');
    rmSync(project.at("in"), { recursive: true });
  });
});

it.each(["", ".broadcast()"])("joins again when the condition of a join%s is edited", async (mark) => {
  const sides = [
    "words.map((word) => ({ k: 1, a: word }))",
    `words.map((word) => ({ k: 1, b: word, c: "y" }))${mark}`,
  ];
  const project = projectOf(
    `${sides[0]}.joinOn(${sides[1]}, "k", "semi", { where: ({ a }, right) => isBefore(a, right.b) }).map(({ a }) => a)`,
    "const isBefore = (a, b) => a < b;",
  );
  const kept = async (): Promise<string> => {
    const { bytes } = await project.run();
    return [
      ...Object.values(bytes)
        .join("")
        .matchAll(/"([xyz])"/g),
    ]
      .map(([, word]) => word)
      .sort()
      .join("");
  };
  expect(await kept()).toBe("xxxyy");
  project.edit("job.ts", "a < b", "a > b");
  expect(await kept()).toBe("yyzz");
  project.edit("job.ts", "right.b", "right.c");
  expect(await kept()).toBe("zz");
});
