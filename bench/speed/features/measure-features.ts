/** `pnpm bench features`: each step, reader, writer and inspecting command beside a peer on one thread, sorted by the gap. */
import { spawn } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { kafkaFolder } from "@fanfold/scripts/kafka-cluster";
import { commandIn, repositoryRoot } from "../contender.js";
import { type BenchOptions, chosen, isChosen } from "../options.js";
import { type Digest, isSame } from "../parquet-suites.js";
import { pythonOf } from "../query-suite.js";
import { runCommand } from "../run-command.js";
import { spreadOf } from "../statistics.js";
import { markdownTable } from "../table.js";
import { type Feature, featuresIn } from "./feature.js";
import { servers } from "./servers.js";

type Ask = <T>(verb: "prepare" | "peer" | "digest", folder: string, feature: Feature) => Promise<T>;

interface Setup extends BenchOptions {
  readonly ask: Ask;
}

interface Result {
  readonly name: string;
  library: string;
  /** CPU seconds of each repeat, by column. */
  readonly seconds: Map<string, number[]>;
  readonly faults: string[];
}

const forms = ["script", "job"];
const smallRows = 1_000;
/** A peer that answers from metadata would otherwise make the gap a matter of noise. */
const peerSecondsMin = 0.01;
const fanfold = [process.execPath, commandIn(repositoryRoot)] as const;

/** Prints the table. Returns 1 if a run has failed or an answer is wrong. */
export async function measureFeatures(
  options: BenchOptions,
  progress: (text: string) => void,
): Promise<number> {
  if (!(Number(options.scale) > 0)) throw new Error(`--scale takes a positive number, not ${options.scale}`);
  const columns = ["large", "small"].flatMap((size) => forms.map((form) => ({ name: `${size} ${form}` })));
  const sizes = new Set(chosen(columns, options.only).map(({ name }) => name.split(" ")[0]!));
  const dir = project(options);
  const features = chosen(await featuresIn(dir), options.queries);
  await using python = new AsyncDisposableStack();
  const setup = { ...options, dir, ask: startPython(pythonOf(options), python) };
  const [results, leftOut] = [[] as Result[], [] as string[]];
  for (const [group, own] of Map.groupBy(features, (feature) => feature.group)) {
    const server = servers[group];
    if (server?.remedy !== undefined) {
      leftOut.push(`left out: ${own.map(({ name }) => name).join(", ")} (${server.remedy})`);
      continue;
    }
    await using stack = new AsyncDisposableStack();
    await server?.start(
      stack,
      dir,
      new Set(own.flatMap((each) => [...sizes].map((size) => rowsOf(each, size, setup)))),
    );
    for (const feature of own) {
      const result: Result = { name: feature.name, library: "script", seconds: new Map(), faults: [] };
      for (const size of sizes)
        await measure(feature, size, result, setup).catch((error: Error) =>
          result.faults.push(`FAILED: ${feature.name}, ${size}: ${error.message}`),
        );
      const times = [...result.seconds.keys()].map(
        (column) => `${column} ${medianOf(result, column).toFixed(2)}`,
      );
      progress([`${feature.name}: ${times.join(", ")}`, ...result.faults].join("\n"));
      results.push(result);
    }
  }
  const faults = results.flatMap((result) => result.faults);
  console.log([tableOf(results), ...leftOut, ...faults].join("\n\n"));
  return faults.length > 0 ? 1 : 0;
}

/** Makes a project with the programs and their packages. The inputs of earlier runs stay. */
function project(options: BenchOptions): string {
  const dir = resolve(options.dir, "features");
  cpSync(join(repositoryRoot, "bench/speed/jobs/features"), dir, { recursive: true });
  for (const name of ["node_modules", "catalog"]) rmSync(join(dir, name), { recursive: true, force: true });
  for (const [name, target] of Object.entries({
    fanfold: repositoryRoot,
    pg: join(repositoryRoot, "bench/node_modules/pg"),
    "@duckdb": join(repositoryRoot, "node_modules/@duckdb"),
    "@platformatic": join(kafkaFolder, "node_modules/@platformatic"),
  })) {
    const link = join(dir, "node_modules", name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(target, link);
  }
  return dir;
}

/** One process serves all requests, because its imports take longer than most works. */
function startPython(python: string, stack: AsyncDisposableStack): Ask {
  const child = spawn(python, [join(repositoryRoot, "bench/speed/peers/features.py")], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  // Each of these errors also ends the answers.
  for (const emitter of [child, child.stdin]) emitter.on("error", () => {});
  stack.defer(() => void child.stdin.end());
  const answers = createInterface(child.stdout)[Symbol.asyncIterator]();
  return async (verb, folder, feature) => {
    child.stdin.write(`${JSON.stringify([verb, folder, feature, process.env["ICEBERG_CATALOG_URL"]])}\n`);
    const { done, value: line } = await answers.next();
    if (done) throw new Error(`${python} has ended: run .ci/install, and source .ci/environment`);
    const { value, error } = JSON.parse(line);
    if (error !== undefined) throw new Error(`${verb}: ${error}`);
    return value;
  };
}

function rowsOf({ share = 1 }: Feature, size: string, { scale }: BenchOptions): number {
  return size === "small"
    ? smallRows
    : Math.max(1, Math.round((share * Number(scale) * 1e6) / smallRows)) * smallRows;
}

async function measure(feature: Feature, size: string, result: Result, setup: Setup): Promise<void> {
  const { ask, repeats, only } = setup;
  const folder = join(setup.dir, String(rowsOf(feature, size, setup)));
  mkdirSync(folder, { recursive: true });
  // A command has only one form.
  const own = forms.filter(
    (form) => isChosen(`${size} ${form}`, only) && !(feature.command && form === "job"),
  );
  let expected: Digest | undefined;
  for (let repeat = 0; repeat < repeats; repeat += 1)
    for (const form of ["peer", ...own]) {
      await ask("prepare", folder, feature);
      let seconds: number;
      if (form === "peer" && feature.sql !== undefined)
        ({ seconds, library: result.library } = await ask<{ seconds: number; library: string }>(
          "peer",
          folder,
          feature,
        ));
      else seconds = await secondsOf(feature, form, folder, setup);
      result.seconds.set(`${size} ${form}`, [...(result.seconds.get(`${size} ${form}`) ?? []), seconds]);
      if (repeat > 0) continue;
      const answer = await ask<Digest>("digest", folder, feature);
      expected ??= answer;
      if (!isSame(answer, expected, feature.tolerance))
        result.faults.push(
          `WRONG: ${feature.name}, ${size} ${form}: ${JSON.stringify(answer)} instead of ${JSON.stringify(expected)}`,
        );
    }
}

async function secondsOf(
  feature: Feature,
  form: string,
  folder: string,
  { workers }: Setup,
): Promise<number> {
  const { name, group, command, mode } = feature;
  const run = async (...words: readonly [string, ...string[]]): Promise<number> => {
    const { exitCode, complaint, use } = await runCommand(words, folder);
    if (exitCode !== 0) throw new Error(`${form}: ${complaint}`);
    return use?.cpuSeconds ?? Number.NaN;
  };
  if (command !== undefined) {
    mkdirSync(join(folder, "out/rows"), { recursive: true });
    const whole = await run("sh", "-c", '"$@" > out/rows/part-0.json', "sh", ...fanfold, ...command);
    return Math.max(0, whole - (await run(...fanfold, "--version")));
  }
  if (form === "job") {
    const size = basename(folder);
    writeFileSync(
      join(folder, "job.mjs"),
      `import { outputsOf } from "../output.mjs";
import { features } from "../${group}.mjs";
const feature = features["${name}"];
export default outputsOf(feature, ${size}, feature.given?.(${size}));`,
    );
    return run(
      ...fanfold,
      "run",
      "job.mjs",
      "--out",
      "out",
      "--workers",
      String(workers),
      ...(mode ? ["--mode", mode] : []),
    );
  }
  await run(process.execPath, "../run.mjs", form === "peer" ? "plain" : group, name);
  return Number(readFileSync(join(folder, "seconds"), "utf8"));
}

function medianOf({ seconds }: Result, column: string): number {
  const all = seconds.get(column);
  return all === undefined ? Number.NaN : spreadOf(all).median;
}

function tableOf(results: readonly Result[]): string {
  const columns = ["large", "small"]
    .flatMap((size) => [...forms, "peer"].map((form) => `${size} ${form}`))
    .filter((column) => results.some(({ seconds }) => seconds.has(column)));
  // The first column is the large script, unless `--only` has left that out.
  const [first = ""] = columns;
  const gapOf = (result: Result): number =>
    medianOf(result, first) / Math.max(peerSecondsMin, medianOf(result, first.replace(/ .*/, " peer")));
  const cell = (figure: number, digits: number): string =>
    Number.isNaN(figure) ? "" : figure.toFixed(digits);
  return markdownTable(
    ["CPU seconds", "gap", ...columns, "peer", "answer"],
    results
      .toSorted((a, b) => (gapOf(b) || 0) - (gapOf(a) || 0))
      .map((result) => [
        result.name,
        cell(gapOf(result), 1),
        ...columns.map((column) => cell(medianOf(result, column), 2)),
        result.library,
        result.faults[0]?.split(":")[0] ?? "right",
      ]),
  );
}
