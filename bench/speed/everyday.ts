/** `pnpm bench everyday`: the works of `jobs/everyday` as whole commands, with compared answers. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { peersFolder, repositoryRoot } from "./contender.js";
import { type BenchOptions, isChosen } from "./options.js";
import { runCommand } from "./run-command.js";
import { spreadOf } from "./statistics.js";
import { markdownTable } from "./table.js";

interface Timing {
  readonly wall: number;
  readonly cpu: number;
}

/** By contender. One that lacks the work is absent. */
type Timings = ReadonlyMap<string, Timing>;

/** @throws Error if a work fails, or if two answers differ. */
export async function measureEveryday(
  options: BenchOptions,
  progress: (text: string) => void,
): Promise<string> {
  const { dir, contenders } = everydayProject(options, progress);
  const names = printed(
    dir,
    "-e",
    'import("./fanfold.mjs").then(({ works }) => console.log(...Object.keys(works)))',
  );
  const results = new Map<string, Timings>();
  for (const work of names.split(" ").filter((name) => isChosen(name, options.queries))) {
    progress(work);
    results.set(work, await measureWork(work, contenders, { ...options, dir }));
  }
  const costs = measureCosts({ ...options, dir });
  const builds = contenders.filter((name) => name === "fanfold" || name === "checkout");
  const firstRuns = measureFirstRuns(builds, { ...options, dir });
  return [
    ...(results.size > 0 ? [tableOf(results, contenders)] : []),
    ...(costs.length > 0 ? [markdownTable(["", "fanfold"], costs)] : []),
    ...(firstRuns.length > 0 ? [markdownTable(["ms", ...builds], firstRuns)] : []),
  ].join("\n\n");
}

/** Makes a project with the programs, their packages and their inputs. Returns it with the contenders that can run. */
export function everydayProject(
  options: BenchOptions,
  progress: (text: string) => void,
): { readonly dir: string; readonly contenders: readonly string[] } {
  const dir = resolve(options.dir, `everyday-${options.scale}`);
  cpSync(join(repositoryRoot, "bench/speed/jobs/everyday"), dir, { recursive: true });
  const modules = join(dir, "node_modules");
  rmSync(modules, { recursive: true, force: true });
  mkdirSync(join(modules, "@duckdb"), { recursive: true });
  symlinkSync(repositoryRoot, join(modules, "fanfold"));
  const contenders = ["fanfold"];
  if (options.checkout !== undefined) {
    symlinkSync(resolve(options.checkout), join(modules, "checkout"));
    writeFileSync(
      join(dir, "checkout.mjs"),
      readFileSync(join(dir, "fanfold.mjs"), "utf8").replace('"fanfold"', '"checkout"'),
    );
    contenders.push("checkout");
  }
  for (const [name, needed] of Object.entries({
    script: "udsv",
    arquero: "arquero",
    duckdb: "@duckdb/node-api",
  })) {
    const found = [repositoryRoot, peersFolder]
      .map((root) => join(root, "node_modules", needed))
      .find(existsSync);
    if (found === undefined) progress(`${name} is left out: npm install --prefix ${peersFolder} ${needed}`);
    else {
      symlinkSync(found, join(modules, needed));
      if (isChosen(name, options.only)) contenders.push(name);
    }
  }
  writeFileSync(join(dir, "scale"), options.scale);
  if (!existsSync(join(dir, "complete")) || !existsSync(join(dir, "tiny.csv")))
    writeFileSync(join(dir, "complete"), printed(dir, "files.mjs"));
  return { dir, contenders };
}

function printed(cwd: string, ...words: readonly string[]): string {
  return execFileSync(process.execPath, words, { cwd, encoding: "utf8" }).trim();
}

async function measureWork(
  work: string,
  contenders: readonly string[],
  { dir, repeats }: BenchOptions,
): Promise<Timings> {
  const outputs = (): string[] => readdirSync(dir).filter((name) => name.startsWith("out."));
  const runs = new Map<string, Timing[]>();
  const answers = new Set<string>();
  for (let repeat = 0; repeat < repeats; repeat += 1)
    for (const n of contenders.keys()) {
      const name = contenders[(n + repeat) % contenders.length]!;
      for (const output of outputs()) rmSync(join(dir, output));
      const run = await runCommand([process.execPath, "run.mjs", name, work], dir);
      if (run.exitCode !== 0) throw new Error(`${work} failed with ${name}: ${run.complaint}`);
      const [output] = outputs();
      if (output === undefined) continue;
      if (repeat === 0) answers.add(digestOf(join(dir, output), work.includes("sort")));
      if (answers.size > 1) throw new Error(`WRONG: fanfold and ${name} differ in ${work}`);
      runs.set(name, [
        ...(runs.get(name) ?? []),
        { wall: run.wallSeconds, cpu: run.use?.cpuSeconds ?? Number.NaN },
      ]);
    }
  const median = (all: readonly Timing[], figure: keyof Timing): number =>
    spreadOf(all.map((run) => run[figure])).median;
  return new Map(
    [...runs].map(([name, all]) => [name, { wall: median(all, "wall"), cpu: median(all, "cpu") }]),
  );
}

/** Ignores the order of JSON fields, and how days and missing values are written. */
function digestOf(path: string, isOrdered: boolean): string {
  const text = readFileSync(path, "utf8").trim().replaceAll("T00:00:00.000Z", "");
  const lineOf = (row: object): string =>
    JSON.stringify(
      Object.entries(row)
        .filter(([, value]) => value !== null)
        .sort(([a], [b]) => (a < b ? -1 : 1)),
    );
  const lines: string[] = path.endsWith(".csv")
    ? text.split("\n")
    : JSON.parse(path.endsWith(".json") ? text : `[${text.replaceAll("\n", ",")}]`).map(lineOf);
  return createHash("sha256")
    .update((isOrdered ? lines : lines.sort()).join("\n"))
    .digest("hex");
}

function tableOf(results: ReadonlyMap<string, Timings>, contenders: readonly string[]): string {
  const cell = (timing: Timing | undefined): string =>
    timing ? `${timing.wall.toFixed(2)} (${timing.cpu.toFixed(2)})` : "";
  const speed = (name: string, figure: keyof Timing): number => {
    const both = [...results.values()].filter((timings) => timings.has(name));
    const logs = both.map((timings) =>
      Math.log(timings.get(name)![figure] / timings.get("fanfold")![figure]),
    );
    return Math.exp(logs.reduce((sum, each) => sum + each, 0) / logs.length);
  };
  return markdownTable(
    ["seconds (CPU)", ...contenders],
    [
      ...[...results].map(([work, timings]) => [work, ...contenders.map((name) => cell(timings.get(name)))]),
      [
        "fanfold's relative speed, geometric mean",
        ...contenders.map((name) => cell({ wall: speed(name, "wall"), cpu: speed(name, "cpu") })),
      ],
    ],
  );
}

function measureFirstRuns(builds: readonly string[], { dir, repeats, queries }: BenchOptions): string[][] {
  const labels = {
    tiny: "a whole script that groups 100 CSV rows",
    sort: "a sort of a million objects",
    window: "a window of a million objects",
  };
  return Object.entries(labels)
    .filter(([name]) => isChosen(`first-${name}`, queries))
    .map(([name, label]) => {
      // The first round fills the cache of compiled code.
      const rounds = Array.from({ length: 1 + repeats }, () =>
        builds.map((build) => Number(printed(dir, "first-runs.mjs", build, name))),
      ).slice(1);
      return [label, ...builds.map((_, n) => spreadOf(rounds.map((round) => round[n]!)).median.toFixed(0))];
    });
}

function measureCosts({ dir, repeats, queries }: BenchOptions): string[][] {
  const ms = (...words: readonly string[]): number =>
    spreadOf(Array.from({ length: repeats }, () => Number(printed(dir, "costs.mjs", ...words)))).median;
  const rows: string[][] = [];
  for (const name of ["sort", "join", "grouping"])
    if (isChosen(`warm-${name}`, queries))
      rows.push([`a warm ${name} of 100 rows`, `${ms("warm", name).toFixed(1)} ms`]);
  for (const name of ["rows", "columns", "names", "files", "steps"])
    if (isChosen(`tenfold-${name}`, queries))
      rows.push([
        `ten times the ${name}`,
        `${(ms("tenfold", name, "10") / ms("tenfold", name, "1")).toFixed(1)} times the CPU`,
      ]);
  return rows;
}
