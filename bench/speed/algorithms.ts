/** Measures jobs that spend their time in the user's own algorithms, against plain scripts with the same functions. */
import { createHash } from "node:crypto";
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, parse } from "node:path";
import { from } from "fanfold";
import { commandIn, repositoryRoot } from "./contender.js";
import { type AlgorithmFile, makeAlgorithmFile } from "./data/algorithm-files.js";
import { type BenchOptions, isChosen } from "./options.js";
import { type CommandRun, runCommand } from "./run-command.js";
import { ratioOf, spreadOf } from "./statistics.js";
import { markdownTable } from "./table.js";

const inputs: Readonly<Record<string, readonly AlgorithmFile[]>> = {
  polygons: ["points.csv", "zones.jsonl"],
  duplicates: ["people.csv"],
  kmeans: ["vectors.jsonl"],
  sketches: ["baskets.jsonl"],
  pairs: ["purchases.csv"],
  embeddings: ["people.csv"],
};

/** Makes a job's file and its inputs. Returns their folder, and the arguments of `fanfold run` there. */
export function algorithmJob(
  name: string,
  { dir: root, seed, scale }: BenchOptions,
): { readonly dir: string; readonly words: readonly string[] } {
  const [dir, files] = [join(root, `algorithms-${scale}-${seed}`), inputs[name]!];
  cpSync(join(repositoryRoot, "bench/speed/jobs/algorithms"), dir, { recursive: true });
  for (const file of files) makeAlgorithmFile(dir, file, seed, Number(scale));
  writeFileSync(join(dir, `${name}.mjs`), `export { ${name} as default } from "./jobs.mjs";\n`);
  return { dir, words: [`${name}.mjs`, ...files.map((file) => `--input=${parse(file).name}=${file}`)] };
}

async function run(dir: string, ...words: readonly string[]): Promise<CommandRun> {
  const ended = await runCommand([process.execPath, ...words], dir);
  if (ended.exitCode !== 0) throw new Error(ended.complaint);
  return ended;
}

/** @throws Error if a command fails, or two answers differ */
export async function measureAlgorithms(
  options: BenchOptions,
  onRun: (text: string) => void,
): Promise<string> {
  const { workers, memory, only, repeats, checkout = repositoryRoot } = options;
  const flags = ["--out=out", `--workers=${workers}`, "--quiet", ...(memory ? [`--memory=${memory}`] : [])];
  const rows: string[][] = [];
  let product = 1;
  for (const name of Object.keys(inputs).filter((each) => isChosen(each, only))) {
    onRun(name);
    const { dir, words } = algorithmJob(name, options);
    const [jobs, scripts]: [CommandRun[], CommandRun[]] = [[], []];
    for (let repeat = 0; repeat < repeats; repeat++) {
      for (const old of ["out", "answer"]) rmSync(join(dir, old), { recursive: true, force: true });
      jobs.push(await run(dir, commandIn(checkout), "run", ...words, ...flags));
      scripts.push(await run(dir, "scripts.mjs", name, "answer"));
    }
    if (!(await isSameAnswer(join(dir, "out/result"), readFileSync(join(dir, "answer")))))
      throw new Error(`The answers of ${name} differ.`);
    const seconds = [jobs, scripts].map((runs) => runs.map(({ wallSeconds }) => wallSeconds));
    const speed = ratioOf(seconds[1]!, seconds[0]!).median;
    const peak = Math.max(...jobs.map(({ use }) => use?.childBytesPeak ?? Number.NaN)) / 2 ** 20;
    product *= speed;
    rows.push([
      name,
      ...seconds.map((all) => spreadOf(all).median.toFixed(1)),
      speed.toFixed(2),
      peak.toFixed(0),
    ]);
  }
  const mean = ["geometric mean", "", "", (product ** (1 / rows.length)).toFixed(2), ""];
  return markdownTable(["job", "Fanfold s", "script s", "speed", "executor MiB"], [...rows, mean]);
}

async function isSameAnswer(folder: string, expected: Buffer): Promise<boolean> {
  const names = readdirSync(folder);
  const sorted = (text: string): string => text.split("\n").sort().join("\n");
  if (!names[0]!.endsWith(".parquet"))
    return (
      sorted(names.map((name) => readFileSync(join(folder, name), "utf8")).join("")) ===
      sorted(String(expected))
    );
  const floats = createHash("md5");
  await from<{ vector: number[] }>(folder)
    .filter(({ vector }) => !floats.update(new Float32Array(vector)))
    .toArray();
  return floats.digest().equals(createHash("md5").update(expected).digest());
}
