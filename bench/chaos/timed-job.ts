/** Runs `jobs/timed-tasks.ts` on a fleet, checks its output, and counts its repeated work. */
import {
  copyFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type { JobOptions, JobSummary } from "fanfold";
import { Fleet, type FleetOptions, root } from "./fleet.js";

export type Api = typeof import("fanfold");

export interface TimedJob {
  readonly maps: number;
  readonly reducers: number;
  readonly pairs: number;
  readonly keys: number;
  readonly valueChars?: number;
  readonly mapMs?: number;
  readonly keyMs?: number;
}

export interface Trial {
  readonly dir: string;
  readonly fleet: Fleet;
  /** The API of the fleet's checkout. */
  readonly api: Api;
}

export interface TimedResult {
  readonly stages: JobSummary["stages"];
  readonly seconds: number;
  /** How often a map function began. */
  readonly mapRuns: number;
}

export const lineBytes = 8;

/** Runs a trial in a new folder, and removes that afterwards. After an error it is kept, for its logs. */
export async function inFolder<T>(trial: (dir: string) => Promise<T>): Promise<T> {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-trial-"));
  // Outside of this checkout, `fanfold` is the copy that runs the job.
  copyFileSync(join(root, "bench/chaos/jobs/timed-tasks.ts"), join(dir, "job.ts"));
  const result = await trial(dir).catch((cause: unknown) => {
    throw new Error(`The trial failed. Its logs are in ${dir}.`, { cause });
  });
  rmSync(dir, { recursive: true, force: true });
  return result;
}

/** Runs a trial on a new fleet whose workers have all joined. They fetch over the network. */
export function onFleet<T>(options: Omit<FleetOptions, "dir">, trial: (on: Trial) => Promise<T>): Promise<T> {
  return inFolder(async (dir) => {
    const api = (await import(pathToFileURL(join(options.checkout ?? root, "dist/index.js")).href)) as Api;
    const fleet = await Fleet.start({ networkShuffle: true, ...options, dir });
    try {
      while (fleet.workers.some(({ name }) => !textOf(join(dir, `${name}.log`)).includes("worker is up")))
        await sleep(200);
      return await trial({ dir, fleet, api });
    } finally {
      await fleet.stop();
    }
  });
}

export function textOf(path: string): string {
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}

/** Writes the input, and returns its path and the job's parameters. */
export function prepare(
  dir: string,
  { maps, reducers: _reducers, ...numbers }: TimedJob,
): { input: string; params: Record<string, string> } {
  const input = join(dir, "input.txt");
  writeFileSync(
    input,
    Array.from({ length: maps }, (_, n) => `${String(n).padStart(lineBytes - 1, "0")}\n`).join(""),
  );
  const params = Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, String(value)]));
  return { input, params: { ...params, notes: join(dir, "notes") } };
}

export async function runTimedJob(
  { dir, fleet, api }: Trial,
  job: TimedJob,
  options: JobOptions = {},
): Promise<TimedResult> {
  const { input, params } = prepare(dir, job);
  const [out, beganMs] = [join(dir, "out"), performance.now()];
  const sizes = { reducers: job.reducers, splitBytes: lineBytes };
  const run = await api.submitJob(join(dir, "job.ts"), {
    ...fleet.target,
    inputs: input,
    out,
    params,
    ...sizes,
    backups: false,
    ...options,
  });
  const { stages } = await run.result();
  const seconds = (performance.now() - beganMs) / 1_000;
  checkOutput(out, job);
  return { stages, seconds, mapRuns: textOf(join(dir, "notes")).length / lineBytes };
}

/** @throws if a key has another number of values than the maps have emitted */
export function checkOutput(out: string, { maps, pairs, keys }: TimedJob): void {
  const counts = new Array<number>(keys).fill(0);
  for (let map = 0; map < maps; map += 1)
    for (let pair = 0; pair < pairs; pair += 1) counts[(map + pair) % keys]! += 1;
  const expected = counts.flatMap((count, key) => (count === 0 ? [] : [`${key}\t${count}`]));
  const parts = readdirSync(out).filter((name) => name.startsWith("part-"));
  const found = parts.flatMap((name) => readFileSync(join(out, name), "utf8").split("\n").slice(0, -1));
  if (found.sort().join() !== expected.sort().join()) throw new Error(`The output in ${out} is wrong.`);
}
