/** A folder with a job and its input, which a test edits and runs. */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type AnyPipeline, LocalCluster, type RunOptions, runJob, type StageSummary } from "fanfold";
import { afterAll, beforeAll, expect } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";

type Stage = Pick<StageSummary, "name" | "kind" | "incremental">;

/** Each run gets new processes, as on a real cluster, so a second worker doubles the cost of a small one. */
export function sharedCluster(workers = 1): () => LocalCluster {
  let cluster: LocalCluster;
  beforeAll(async () => {
    cluster = await LocalCluster.start({ workers });
  });
  afterAll(async () => {
    await cluster.close();
    cluster.removeFiles();
  });
  return () => cluster;
}

/** Returns the files of an output with their bytes, without the manifest, which names the run. */
export function bytesOf(out: string): Record<string, string> {
  const names = readdirSync(out, { recursive: true, encoding: "utf8" }).sort();
  const files = names.filter((name) => name !== "_SUCCESS" && statSync(join(out, name)).isFile());
  return Object.fromEntries(files.map((name) => [name, readFileSync(join(out, name), "latin1")]));
}

/** Returns the counts of each step by reason, with `reused` among them. Samples and rounds are added to their step. */
export function tasksOf(stages: readonly Stage[]): Record<string, Record<string, number>> {
  const steps: Record<string, Record<string, number>> = {};
  for (const { name, kind, incremental } of stages) {
    if (incremental === undefined) continue;
    const step = (name ?? kind).replace(/#\d+/g, "");
    const counts = steps[step] ?? {};
    steps[step] = counts;
    for (const [reason, tasks] of Object.entries({
      ...(incremental.ranInDetail ?? incremental.ran),
      reused: incremental.reused,
    }))
      if (tasks > 0) counts[reason] = (counts[reason] ?? 0) + tasks;
  }
  return steps;
}

/** Returns the reasons of all tasks that ran. */
export function reasonsOf(stages: readonly Stage[]): readonly string[] {
  return [
    ...new Set(
      stages.flatMap(({ incremental }) => Object.keys(incremental?.ranInDetail ?? incremental?.ran ?? {})),
    ),
  ].sort();
}

export class Project {
  readonly dir: string = tempFolder();
  readonly #cluster: LocalCluster | undefined;

  constructor(files: Readonly<Record<string, string>>, cluster?: LocalCluster) {
    this.#cluster = cluster;
    this.write(files);
  }

  at(name: string): string {
    return join(this.dir, name);
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(this.at(name)), { recursive: true });
      writeFileSync(this.at(name), text);
    }
  }

  edit(name: string, from: string, to: string): void {
    const text = readFileSync(this.at(name), "utf8");
    expect(text).toContain(from);
    this.write({ [name]: text.replace(from, () => to) });
  }

  /** Runs `job.ts` on `in` incrementally. */
  async run(options: RunOptions = {}) {
    const run = await runJob<AnyPipeline>(this.at("job.ts"), {
      ...(this.#cluster && { cluster: this.#cluster }),
      inputs: this.at("in"),
      out: this.at("out"),
      reducers: 2,
      incremental: true,
      collectRecords: false,
      ...options,
    });
    const result = await run.result();
    const { stages } = result;
    return { ...result, tasks: tasksOf(stages), reasons: reasonsOf(stages), bytes: bytesOf(result.out!) };
  }

  runWithEmptyCache(options: RunOptions = {}): ReturnType<Project["run"]> {
    rmSync(this.at("fresh"), { recursive: true, force: true });
    return this.run({ ...options, out: this.at("fresh/out"), cacheDir: this.at("fresh/cache") });
  }

  /** Runs the job, and expects the result of a run with an empty cache. */
  async runAndCompare(options: RunOptions = {}): ReturnType<Project["run"]> {
    const [result, fresh] = [await this.run(options), await this.runWithEmptyCache(options)];
    expect(result.bytes).toEqual(fresh.bytes);
    expect([result.counters, result.skippedRecords]).toEqual([fresh.counters, fresh.skippedRecords]);
    return result;
  }
}
