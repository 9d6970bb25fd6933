/** Incremental runs of a pipeline that parses, groups and sorts 100 log files, against a plain run. */
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  watch,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import type { StageSummary } from "fanfold";
import { repositoryRoot } from "./contender.js";
import { dataFile } from "./data/data-file.js";
import type { BenchOptions } from "./options.js";
import { spreadOf } from "./statistics.js";
import { markdownTable } from "./table.js";

const fileCount = 100;

/** All groups are merged and sorted again after a change to any file, so their number decides the gain. */
const groupings: readonly (readonly string[])[] = [["route", "status", "browser"], ["route"]];

/** It is written out, because the benchmark edits it. */
const jobWith = (fields: readonly string[], order: string): string => `
import { count, definePipeline, sum, textLines, tsv } from "fanfold";
import { parseRequest } from ${JSON.stringify(join(repositoryRoot, "bench/speed/plain/parse-request.ts"))};
export default definePipeline({
  name: "bench-incremental",
  inputs: { lines: textLines() },
  plan: ({ lines }) => ({
    totals: lines
      .map((line) => parseRequest(line))
      .filter((request) => request !== undefined)
      .groupBy(${JSON.stringify(fields)}, { requests: count(), bytes: sum("bytes") })
      .orderBy("${order}")
      .map(({ ${fields}, requests, bytes }) => [${fields}, requests, bytes])
      .write(tsv()),
  }),
});`;

interface Measured {
  readonly seconds: number;
  readonly stages: readonly Pick<StageSummary, "tasks" | "incremental">[];
  readonly digest: string;
}

class Bench {
  readonly #dir: string;
  readonly #workers: number;

  constructor({ dir, workers, seed, size = 10 ** 9 }: BenchOptions) {
    this.#dir = join(dir, "incremental");
    this.#workers = workers;
    const { path, bytes } = dataFile({ kind: "logs", bytes: size, seed, dir });
    this.remove("");
    mkdirSync(this.at("in"), { recursive: true });
    const [file, chunk] = [openSync(path, "r"), Buffer.alloc(Math.floor(bytes / fileCount))];
    for (let index = 0, at = 0; index < fileCount; index += 1) {
      const end = chunk.lastIndexOf("\n", readSync(file, chunk, 0, chunk.length, at) - 1) + 1;
      writeFileSync(this.at(`in/${100 + index}.log`), chunk.subarray(0, end), { flush: true });
      at += end;
    }
    closeSync(file);
  }

  at(name: string): string {
    return join(this.#dir, name);
  }

  remove(name: string): void {
    rmSync(this.at(name), { recursive: true, force: true });
  }

  start(flag: string, input = "in") {
    const { NODE_EXTRA_CA_CERTS: _, ...env } = process.env;
    const command = [
      join(repositoryRoot, "packages/cli/bin/fanfold.js"),
      "run",
      "job.ts",
      input,
      "--out",
      "out",
      "--json",
    ];
    const args = [...command, "--workers", String(this.#workers), "--temp-dir", this.#dir, flag];
    return spawn(process.execPath, args, { cwd: this.#dir, env, stdio: ["ignore", "pipe", "inherit"] });
  }

  /** @throws Error if the run fails */
  async run(flag: "--force" | "--incremental", input?: string): Promise<Measured> {
    // Otherwise a short run would pay for writing the files of the run before it to the disk.
    spawnSync("sync");
    const startMs = performance.now();
    const child = this.start(flag, input);
    const [chunks, [code]] = await Promise.all([child.stdout.toArray(), once(child, "exit")]);
    const seconds = (performance.now() - startMs) / 1000;
    if (code !== 0) throw new Error(`the run has failed: ${chunks.join("")}`);
    // Plain runs may divide the sorted rows differently among the files.
    const hash = createHash("sha256");
    for (const name of readdirSync(this.at("out/totals")).sort())
      hash.update(readFileSync(this.at(`out/totals/${name}`)));
    return {
      seconds,
      stages: JSON.parse(Buffer.concat(chunks).toString()).stages,
      digest: hash.digest("hex"),
    };
  }

  /** Kills a run when half of the files are in the cache. Returns how many are there afterwards. */
  async killHalfway(): Promise<number> {
    const cache = this.at(".fanfold-cache/tasks/bench-incremental");
    const entries = join(cache, "entries");
    for (const folder of [entries, join(cache, "runs")]) mkdirSync(folder, { recursive: true });
    const finished = (): number => {
      const stored = readdirSync(entries).filter((name) => !name.includes("."));
      // The merged results of several files have entries too.
      const notes = readdirSync(join(cache, "runs"), { recursive: true }).join();
      return stored.filter((key) => !notes.includes(`${key}.combined`)).length;
    };
    const child = this.start("--incremental");
    const watcher = watch(entries, () => finished() >= fileCount / 2 && child.kill("SIGKILL"));
    await once(child, "close");
    watcher.close();
    return finished();
  }
}

/** Returns a table for each grouping. @throws Error if an output differs from that of a plain run, or a finished task is repeated */
export async function measureIncremental(
  options: BenchOptions,
  progress: (text: string) => void,
): Promise<string> {
  const bench = new Bench(options);
  const tables: string[] = [];
  for (const fields of groupings)
    tables.push(
      `Grouped by ${fields.join(", ")}:\n\n${await measureGrouping(bench, fields, { ...options, progress })}`,
    );
  bench.remove("");
  return tables.join("\n\n");
}

async function measureGrouping(
  bench: Bench,
  fields: readonly string[],
  { repeats, progress }: { readonly repeats: number; readonly progress: (text: string) => void },
): Promise<string> {
  const runs = new Map<string, Measured[]>();
  const measure = async (name: string, expected?: Measured, input?: string): Promise<Measured> => {
    const run = await bench.run(name.startsWith("plain run") ? "--force" : "--incremental", input);
    progress(`${name}: ${run.seconds.toFixed(2)} s`);
    if (expected !== undefined && run.digest !== expected.digest)
      throw new Error(`${name}: the output is wrong`);
    runs.set(name, [...(runs.get(name) ?? []), run]);
    return run;
  };
  const [added, other] = [bench.at("in/150-new.log"), readFileSync(bench.at("in/100.log"))];
  let plain: Measured | undefined;
  for (let repeat = 0; repeat < repeats; repeat += 1) {
    bench.remove(".fanfold-cache");
    writeFileSync(bench.at("job.ts"), jobWith(fields, "-requests"));
    // A run after a change does at least this much work.
    await measure("plain run of one file", undefined, "in/100.log");
    plain = await measure("plain run");
    await measure("empty cache", plain);
    await measure("nothing changed", plain);
    writeFileSync(added, other);
    await measure("one file added");
    writeFileSync(added, readFileSync(bench.at("in/101.log")));
    await measure("one file changed");
    rmSync(added);
    // Deleting only the added file would restore an input whose results are all cached.
    bench.remove("in/100.log");
    await measure("one file deleted");
    writeFileSync(bench.at("job.ts"), jobWith(fields, "-bytes"));
    const edited = await measure("the last step edited");
    if (repeat === 0 && (await bench.run("--force")).digest !== edited.digest)
      throw new Error("the output after all changes is wrong");
    writeFileSync(bench.at("in/100.log"), other);
  }
  bench.remove(".fanfold-cache");
  writeFileSync(bench.at("job.ts"), jobWith(fields, "-requests"));
  const finished = await bench.killHalfway();
  const { stages } = await measure(`killed after ${finished} tasks, then run again`, plain);
  if (stages[0]!.incremental!.reused < finished) throw new Error("a finished task was repeated");
  return tableOf(runs);
}

function tableOf(runs: ReadonlyMap<string, readonly Measured[]>): string {
  const medianOf = (all: readonly Measured[]): number => spreadOf(all.map(({ seconds }) => seconds)).median;
  const rows = [...runs].map(([name, all]) => {
    const { stages } = all[0]!;
    const reused = stages.reduce((sum, { incremental }) => sum + (incremental?.reused ?? 0), 0);
    const ran = stages
      .flatMap(({ tasks, incremental }) =>
        incremental === undefined ? tasks : Object.values(incremental.ran),
      )
      .reduce((sum, tasks) => sum + tasks, 0);
    const ratio = medianOf(all) / medianOf(runs.get("plain run")!);
    return [name, medianOf(all).toFixed(2), ratio.toFixed(3), String(ran), String(reused)];
  });
  return markdownTable(["", "median s", "time ÷ plain", "tasks run", "reused"], rows);
}
