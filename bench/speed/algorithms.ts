/** Measures jobs that spend their time in the user's own algorithms, against plain scripts with the same functions. */
import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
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

/** @throws Error if a command fails, or two answers differ */
export async function measureAlgorithms(
  options: BenchOptions,
  onRun: (text: string) => void,
): Promise<string> {
  const { seed, scale, workers, memory, only, repeats, checkout = repositoryRoot } = options;
  const dir = join(options.dir, `algorithms-${scale}-${seed}`);
  mkdirSync(dir, { recursive: true });
  cpSync(join(repositoryRoot, "bench/speed/jobs/algorithms"), dir, { recursive: true });
  const run = async (...words: readonly string[]): Promise<CommandRun> => {
    const ended = await runCommand([process.execPath, ...words], dir);
    if (ended.exitCode !== 0) throw new Error(ended.complaint);
    return ended;
  };
  const rows: string[][] = [];
  let product = 1;
  for (const [name, files] of Object.entries(inputs).filter(([name]) => isChosen(name, only))) {
    onRun(name);
    for (const file of files) makeAlgorithmFile(dir, file, seed, Number(scale));
    writeFileSync(join(dir, `${name}.mjs`), `export { ${name} as default } from "./jobs.mjs";\n`);
    const flags = [
      ...files.map((file) => `--input=${parse(file).name}=${file}`),
      ...(memory ? [`--memory=${memory}`] : []),
    ];
    const [jobs, scripts]: [CommandRun[], CommandRun[]] = [[], []];
    for (let repeat = 0; repeat < repeats; repeat++) {
      for (const old of ["out", "answer"]) rmSync(join(dir, old), { recursive: true, force: true });
      jobs.push(
        await run(
          commandIn(checkout),
          "run",
          `${name}.mjs`,
          ...flags,
          "--out=out",
          `--workers=${workers}`,
          "--quiet",
        ),
      );
      scripts.push(await run("scripts.mjs", name, "answer"));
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
