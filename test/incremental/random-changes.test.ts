/** Random sequences of changes to files, code and parameters, and of kills. A model says which tasks must run after each. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, rmSync, statSync, symlinkSync, utimesSync } from "node:fs";
import { fileURLToPath } from "node:url";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { FanfoldProcess } from "../harness/fanfold-process.js";
import { sweep } from "../sweeps.js";
import { Project, sharedCluster } from "./project.js";

const cluster = sharedCluster(2);

/** A function that runs leaves a file in `ran`. Writing is no dependency, so this does not affect the cache. */
const job = `
import { appendFileSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { definePipeline, sum, textLines, tsv } from "fanfold";
import { scale } from "./scale.ts";
import { label } from "./label.ts";
const weights = JSON.parse(readFileSync(new URL("./weights.json", import.meta.url), "utf8"));
const mark = (name) => appendFileSync(import.meta.dirname + "/ran/" + name, "");
export default definePipeline({
  name: "changing",
  inputs: { lines: textLines() },
  plan: ({ lines }, { params }) => ({
    totals: lines
      .withPath()
      .map(([path, line]) => {
        const [key, n] = line.split(" ");
        if (key === "first") console.log("reading " + basename(path));
        mark(basename(path));
        return [key, scale(Number(n)) * weights.all + Number(params.extra)];
      })
      .keyBy(([key]) => key, ([, n]) => n)
      .reduce("total", sum())
      .sortBy("largest first", ([, n]) => n, "descending")
      .map((row) => (mark("last"), label(row)))
      .write(tsv()),
  }),
});`;

const file = fc.constantFrom("a", "b", "c", "d", "e");
const small = fc.integer({ min: 1, max: 3 });
const change = fc.oneof(
  fc.record({ type: fc.constantFrom("write", "overwriteUnseen", "delete"), file, n: small }),
  fc.record({ type: fc.constantFrom("scale", "weights", "param", "label", "nothing"), file, n: small }),
  fc.record({ type: fc.constant("kill" as const), file, n: small }),
);
type Change = typeof change extends fc.Arbitrary<infer T> ? T : never;

class Model {
  readonly project = new Project({ "job.ts": job }, cluster());
  readonly settings = { scale: 1, weights: 1, param: 1, label: 1 };
  /** By file: the number of the write that made it. */
  readonly files = new Map<string, number>();
  /** The reading tasks that each run has finished or reused, oldest first. */
  runs: { readonly tasks: ReadonlySet<string>; readonly hasSucceeded: boolean }[] = [];
  #writes = 0;

  constructor() {
    // The command and the API that tests import would each bundle their own copy.
    mkdirSync(this.project.at("node_modules"));
    symlinkSync(fileURLToPath(new URL("../..", import.meta.url)), this.project.at("node_modules/fanfold"));
    this.writeCode();
    for (const name of ["a", "b", "c"]) this.writeFile(name, 1);
  }

  writeCode(): void {
    const { scale, weights, label } = this.settings;
    this.project.write({
      "scale.ts": `const by = (factor) => (n) => n * factor; export const scale = by(${scale});`,
      "label.ts": `export const label = ([key, n]) => [key + "${label}", n];`,
      "weights.json": JSON.stringify({ all: weights }),
    });
  }

  /** All versions of a file have the same size, beginning and end. */
  writeFile(name: string, n: number): void {
    const padding = `pad ${"0".repeat(5_000)}\n`;
    this.project.write({ [`in/${name}`]: `first 1\n${padding}${name} ${n}\nkey${n} 7\n${padding}` });
    this.files.set(name, ++this.#writes);
  }

  apply({ type, file, n }: Change): void {
    const path = this.project.at(`in/${file}`);
    if (type === "write" || (type === "overwriteUnseen" && !this.files.has(file))) this.writeFile(file, n);
    else if (type === "overwriteUnseen") {
      const { atime, mtimeMs } = statSync(path);
      this.writeFile(file, n);
      utimesSync(path, atime, mtimeMs / 1000);
    } else if (type === "delete" && this.files.size > 1) {
      rmSync(path, { force: true });
      this.files.delete(file);
    } else if (type in this.settings) this.settings[type as keyof Model["settings"]] = n;
    this.writeCode();
  }

  taskOf(name: string): string {
    const { scale, weights, param } = this.settings;
    return [name, this.files.get(name), scale, weights, param].join();
  }

  /** The files whose tasks are not in the cache. */
  get missing(): readonly string[] {
    return [...this.files.keys()]
      .filter((name) => !this.runs.some(({ tasks }) => tasks.has(this.taskOf(name))))
      .sort();
  }

  clearMarks(): void {
    rmSync(this.project.at("ran"), { recursive: true, force: true });
    mkdirSync(this.project.at("ran"));
  }

  /** Kills a run while it reads a file that it has not cached. */
  async kill(n: number): Promise<void> {
    const { project, missing } = this;
    const victim = missing[n % missing.length];
    if (victim === undefined) return;
    this.clearMarks();
    // The task blocks when it opens the pipe.
    execFileSync("mkfifo", [project.at(`ran/${victim}`)]);
    const flags = ["--incremental", "--workers", "1", "--reducers", "2", "--temp-dir", project.dir];
    const args = ["run", "job.ts", "in", "--out", "out", "--set", `extra=${this.settings.param}`, ...flags];
    const run = new FanfoldProcess(args, { cwd: project.dir });
    await run.printed(new RegExp(`reading ${victim}`));
    run.child.kill("SIGKILL");
    await run.finished;
    const finished = readdirSync(project.at("ran")).filter((name) => name !== victim);
    expect(missing).toEqual(expect.arrayContaining(finished));
    this.runs.push({ tasks: new Set(finished.map((name) => this.taskOf(name))), hasSucceeded: false });
  }

  /** @param isSameOutput whether nothing has changed since the run before */
  async runAndCheck(isSameOutput: boolean): Promise<void> {
    const { project, missing } = this;
    const params = { extra: String(this.settings.param) };
    this.clearMarks();
    const result = await project.run({ params });
    const ran = readdirSync(project.at("ran"));
    expect(ran.filter((name) => name !== "last").sort(), JSON.stringify(result.tasks)).toEqual(missing);
    expect(result.stages[0]!.incremental!.reused).toBe(this.files.size - missing.length);
    if (isSameOutput) expect([ran, result.reasons]).toEqual([[], []]);
    for (const { tasks, incremental } of result.stages)
      expect(Object.values(incremental!.ran).reduce((sum, n) => sum + n, incremental!.reused)).toBe(tasks);
    expect(result.bytes).toEqual((await project.runWithEmptyCache({ params })).bytes);
    this.runs.push({
      tasks: new Set([...this.files.keys()].map((name) => this.taskOf(name))),
      hasSucceeded: true,
    });
    const oldest = this.runs.filter(({ hasSucceeded }) => hasSucceeded).at(-3);
    if (oldest !== undefined) this.runs = this.runs.slice(this.runs.indexOf(oldest));
  }
}

const everyKind: readonly Change[] = [
  { type: "label", file: "a", n: 2 },
  { type: "overwriteUnseen", file: "b", n: 2 },
  { type: "weights", file: "a", n: 2 },
  { type: "weights", file: "a", n: 1 },
  { type: "kill", file: "d", n: 2 },
  { type: "delete", file: "a", n: 1 },
  { type: "nothing", file: "a", n: 1 },
];

it("gives the output of an empty cache after any changes, and runs only the reading tasks that they affect", {
  tags: "breadth",
}, async () => {
  await fc.assert(
    fc.property(
      fc.array(
        change,
        sweep({ sample: { minLength: 2, maxLength: 2 }, full: { minLength: 4, maxLength: 8 } }),
      ),
      async (changes) => {
        const model = new Model();
        await model.runAndCheck(false);
        for (const each of changes) {
          // A kill needs work that is left to do.
          model.apply(each.type === "kill" ? { ...each, type: "scale" } : each);
          if (each.type === "kill") await model.kill(each.n);
          await model.runAndCheck(each.type === "nothing");
        }
      },
    ),
    { numRuns: sweep({ sample: 2, full: 25 }), examples: [[[...everyKind]]], endOnFailure: true },
  );
});
