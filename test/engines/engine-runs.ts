/** Checks that hold on every engine: each runs the real command, most of them also on Fanfold's own workers to compare. */
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect } from "vitest";
import { installStandInHadoop } from "../../packages/runners/test/install-stand-in-hadoop.js";
import {
  FanfoldProcess,
  type ProcessOptions,
  parentOf,
  processesWith,
  tempFolder,
} from "../harness/fanfold-process.js";
import {
  asyncSteps,
  chained,
  flatRows,
  harmful,
  loops,
  numbers,
  shares,
  sorted,
  suffixed,
  type TestJob,
  words,
} from "./engine-jobs.js";

export interface EngineCommand extends ProcessOptions {
  /** The end of the command line, from `--runner` on. */
  readonly args: readonly string[];
}

export const ownWorkers: EngineCommand = { args: [] };

export function standIn(...args: readonly string[]): EngineCommand {
  return { args: ["--runner", "hadoop", "--", ...args], env: installStandInHadoop(tempFolder()) };
}

/** For an engine that hangs, not for a slow one. */
const endWait = { timeout: 180_000, interval: 200 };

/** A job and its input `in`, in a folder of their own. */
export class JobPlace {
  readonly dir: string = tempFolder();

  constructor({ code, inputs }: TestJob) {
    writeFileSync(join(this.dir, "job.ts"), code);
    mkdirSync(join(this.dir, "in"));
    for (const [name, text] of Object.entries(inputs)) writeFileSync(join(this.dir, "in", name), text);
  }

  start(options: readonly string[], { args, env, ...how }: EngineCommand): FanfoldProcess {
    const line = ["run", "job.ts", ...options, "--json", "--quiet", ...args];
    return new FanfoldProcess(line, { ...how, cwd: this.dir, env: { ...env, TMPDIR: this.dir } });
  }

  /** Returns every file but the manifest, which has times and the job's id. */
  contentOf(out: string): Record<string, string> {
    const pathOf = (name: string): string => join(this.dir, out, name);
    const names = readdirSync(pathOf(""), { recursive: true, encoding: "utf8" }).sort();
    const files = names.filter((name) => !name.endsWith("_SUCCESS") && statSync(pathOf(name)).isFile());
    return Object.fromEntries(files.map((name) => [name, readFileSync(pathOf(name), "utf8")]));
  }

  /** Returns the process of the latest attempt of `words` that has waited. */
  async waitingTask({ finished }: FanfoldProcess): Promise<number> {
    const file = join(this.dir, "pid");
    while (!existsSync(file)) expect(await Promise.race([finished, setTimeout(50)])).toBeUndefined();
    return Number(readFileSync(file, "utf8"));
  }
}

export async function resultOf({ finished }: FanfoldProcess): Promise<Record<string, unknown>> {
  const { exitCode, stdout, stderr } = await finished;
  expect(exitCode, stderr).toBe(0);
  return JSON.parse(stdout) as Record<string, unknown>;
}

/** @param victimOf returns the engine's process to kill, given that of a running task */
export async function expectSameThoughKilled(
  engine: EngineCommand,
  victimOf: (task: number) => number,
): Promise<void> {
  const place = new JobPlace(words);
  // No word has five letters or more, so most partitions are empty.
  const options = ["in", "--reducers", "8", "--skip-bad-records", "1"];
  const own = await resultOf(place.start([...options, "--out", "own"], ownWorkers));
  const run = place.start([...options, "--out", "there", "--set", `meet=${place.dir}`], engine);
  const first = await place.waitingTask(run);
  // A task that may skip records computes in a child process.
  process.kill(victimOf(parentOf(first)!), "SIGKILL");
  await expect.poll(() => place.waitingTask(run), endWait).not.toBe(first);
  await expect.poll(() => processesWith("task.mjs"), endWait).not.toContain(first);
  writeFileSync(join(place.dir, "go"), "");
  const there = await resultOf(run);
  const files = place.contentOf("there");
  expect(files).toEqual(place.contentOf("own"));
  expect(Object.keys(files).filter((name) => name.startsWith("part-"))).toHaveLength(8);
  expect(files["part-00003.tsv"]).toBe("for\t1\nnot\t1\n");
  expect(Object.keys(files)).toContainEqual(expect.stringMatching(/^lengths-/));
  expect(there["counters"]).toEqual(own["counters"]);
  expect(there).toMatchObject({ counters: { lines: 4 }, skippedRecords: 1 });
}

async function sameFiles(
  job: TestJob,
  engine: EngineCommand,
  reducers: number,
): Promise<Record<string, string>> {
  const place = new JobPlace(job);
  for (const [out, command] of Object.entries({ own: ownWorkers, there: engine }))
    await resultOf(place.start(["in", "--out", out, "--reducers", String(reducers)], command));
  expect(place.contentOf("there")).toEqual(place.contentOf("own"));
  return place.contentOf("there");
}

export async function expectTotalOrder(engine: EngineCommand): Promise<void> {
  const files = Object.entries(await sameFiles(sorted, engine, 3));
  const parts = files.filter(([name]) => name.startsWith("part-")).map(([, text]) => text);
  expect(parts.filter(Boolean)).toHaveLength(3);
  expect(parts.join("").trim().split("\n").map(Number)).toEqual(numbers.toSorted((a, b) => a - b));
}

async function sameText(job: TestJob, engine: EngineCommand): Promise<string> {
  return Object.values(await sameFiles(job, engine, 2)).join("");
}

/** Each is a test of its own, because Hadoop needs minutes for one pipeline. */
export const pipelineCases = Object.entries<(engine: EngineCommand) => Promise<void>>({
  "a pipeline of several stages": async (engine) =>
    expect((await sameText(shares, engine)).trim().split("\n").sort()).toEqual(["DE\t0.875", "FR\t0.125"]),
  "a pipeline of flat rows": async (engine) =>
    expect(await sameText(flatRows, engine)).toBe("DE 7 of 2, 4\nFR 1 of 1, 1\n"),
  "a chain": async (engine) => expect(await sameText(chained, engine)).toBe("France 1\nGermany 7\n"),
  "a check that fails, and publishes nothing": async (engine) => {
    const refused = new JobPlace({ ...chained, code: chained.code.replace("min: 3", "min: 4") });
    const { exitCode, stdout, stderr } = await refused.start(["in", "--out", "out"], engine).finished;
    expect(stdout + stderr).toMatch(/CHECK_FAILED.*it has 3 rows/s);
    expect([exitCode, existsSync(join(refused.dir, "out"))]).toEqual([1, false]);
  },
  "async steps": async (engine) =>
    expect((await sameText(asyncSteps, engine)).trim().split("\n").sort()).toEqual(["DE 14", "FR 2"]),
});

/** A task deletes the client's file, and then reads the copy that was sent. */
export async function expectFileSent(engine: EngineCommand): Promise<void> {
  const place = new JobPlace(suffixed);
  writeFileSync(join(place.dir, "suffix.txt"), "ing");
  await resultOf(place.start(["in", "--out", "out", "--file", "suffix.txt"], engine));
  expect(Object.values(place.contentOf("out")).join("")).toBe("word\ting\n");
}

export async function expectHarmfulRowsSkipped(engine: EngineCommand): Promise<void> {
  const place = new JobPlace(harmful);
  const args = ["in", "--out", "out", "--reducers", "1", "--skip-bad-records", "2"];
  expect(await resultOf(place.start(args, engine))).toMatchObject({ skippedRecords: 2 });
  const text = Object.values(place.contentOf("out")).join("");
  expect(text.match(/EXECUTOR_EXITED|TASK_STALLED|^[A-Z]+$/gm)?.sort()).toEqual([
    "EXECUTOR_EXITED",
    "ONE",
    "TASK_STALLED",
    "TWO",
  ]);
}

export async function expectSameLoops(engine: EngineCommand): Promise<void> {
  const text = Object.values(await sameFiles(loops, engine, 2)).join("");
  expect(text.trim().split("\n").sort()).toEqual(["16\t8", "32\t16", "8\t4"]);
}

export async function expectErrorOfUserCode(engine: EngineCommand): Promise<void> {
  const place = new JobPlace(words);
  const { exitCode, stderr } = await place.start(["in", "--out", "there", "--reducers", "1"], engine)
    .finished;
  expect(exitCode).toBe(1);
  expect(stderr).toMatch(
    /^error USER_CODE_FAILED: .*a bad line, at line 2 of \S+a\.txt .*\n +at map \(\S+job\.ts:14:\d+\)\n$/,
  );
  expect(readdirSync(place.dir).filter((name) => name.includes("there"))).toEqual([]);
}

/** The command finds the folder below `/proc/self/cwd`. Tasks have other working folders, so they find nothing at that path. */
export async function expectUnseenRefused(engine: EngineCommand, unseen: "input" | "output"): Promise<void> {
  const place = new JobPlace({ ...words, inputs: { "a.txt": "wait\n" } });
  writeFileSync(join(place.dir, "go"), "");
  mkdirSync(join(place.dir, "results"));
  const [input, out, problem] =
    unseen === "input"
      ? ["/proc/self/cwd/in", "results/there", "read the input /proc/self/cwd/in/a.txt"]
      : ["in", "/proc/self/cwd/results/there", "write the output /proc/self/cwd/results/there"];
  const { exitCode, stderr } = await place.start([input, "--out", out, "--set", `meet=${place.dir}`], engine)
    .finished;
  expect(stderr).toContain(`The host ${hostname()} cannot ${problem}: the path does not exist there. Mount`);
  expect(exitCode).toBe(2);
  expect(existsSync(join(place.dir, "pid")), "whether map has run").toBe(false);
  expect(readdirSync(join(place.dir, "results"))).toEqual([]);
}

/** Signals the command's whole process group, as a terminal and `timeout` do. Returns its exit code. */
export async function expectEndWithCommand(
  engine: EngineCommand,
  signal: NodeJS.Signals,
): Promise<number | null> {
  const place = new JobPlace({ ...words, inputs: { "a.txt": "wait\n" } });
  const through = ["setsid", ...(engine.through ?? [])];
  const run = place.start(["in", "--out", "there", "--set", `meet=${place.dir}`], { ...engine, through });
  await place.waitingTask(run);
  const supervisors = processesWith("supervisor.mjs").filter((pid) => parentOf(pid) === run.child.pid);
  expect(supervisors).toHaveLength(1);
  process.kill(-run.child.pid!, signal);
  await expect.poll(() => processesWith("supervisor.mjs"), endWait).not.toContain(supervisors[0]);
  await expect.poll(() => processesWith("task.mjs"), endWait).not.toContain(await place.waitingTask(run));
  expect(existsSync(join(place.dir, "there"))).toBe(false);
  return (await run.finished).exitCode;
}
