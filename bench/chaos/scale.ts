/** `pnpm bench cluster`: the costs that grow with a cluster, and what overload does to it. */
import { execFileSync, spawn } from "node:child_process";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { flagsOf, whole } from "@fanfold/scripts/command-line";
import { commandOf, root } from "./fleet.js";
import { cpuSecondsOf, fleetProcesses, residentMiB } from "./proc.js";
import {
  checkOutput,
  inFolder,
  lineBytes,
  onFleet,
  prepare,
  runTimedJob,
  type TimedJob,
  type Trial,
  textOf,
} from "./timed-job.js";

const usage = `pnpm bench cluster [--only NAME] [--checkout DIR] [--width 1000] [--tasks 200000]

  local     CPU time of fanfold run for a shuffle of --width maps and as many reduces, with four records per block
  network   the same on six workers that fetch over the network
  memory    the coordinators' peak memory for 20,000 maps; at most 300 MiB
  plan      each daemon's longest computation without a pause, in CPU time, while a job of --tasks maps is planned,
            runs for 20 s and is cancelled; at most 100 ms
  submit    one program submits 200 jobs at once; at most 20 s
  overload  40 workers run 2,000 tasks beside 20 busy processes; less than 5 % may be repeated
Exits with 1 if a limit is exceeded. --checkout runs another built checkout instead.`;
const flags = flagsOf(usage, { only: "", checkout: root, width: "1000", tasks: "200000" });
const checkout = resolve(flags.checkout);
const width = whole("--width", flags.width);
const wide: TimedJob = { maps: width, reducers: width, pairs: 4 * width, keys: 4 * width };
const sixWorkers = { coordinators: 3, workers: 6, slots: 1, checkout };

function within(value: number, limit: number): void {
  if (value > limit) process.exitCode = 1;
}

function local(): Promise<string> {
  return inFolder(async (dir) => {
    const { input, params } = prepare(dir, wide);
    const settings = Object.entries(params).flatMap(([name, value]) => ["--set", `${name}=${value}`]);
    const sizes = ["--reducers", String(width), "--split-size", String(lineBytes)];
    const out = join(dir, "out");
    // The shell waits for the command, which waits for its executors, so `times` covers them all.
    const command = [
      process.execPath,
      commandOf(checkout),
      "run",
      join(dir, "job.ts"),
      input,
      "--out",
      out,
      "--quiet",
      ...sizes,
      ...settings,
    ];
    const times = execFileSync("sh", ["-c", '"$@" && times', "sh", ...command], { encoding: "utf8" });
    checkOutput(out, wide);
    const seconds = [...times.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
      (sum, [, m, s]) => sum + 60 * Number(m) + Number(s),
      0,
    );
    return `${width} × ${width} blocks in ${seconds.toFixed(1)} CPU seconds`;
  });
}

function network(): Promise<string> {
  return onFleet(sixWorkers, async (trial) => {
    const cpu = (): number => fleetProcesses(trial.dir).reduce((sum, { pid }) => sum + cpuSecondsOf(pid), 0);
    const before = cpu();
    const { seconds } = await runTimedJob(trial, wide);
    return `${width} × ${width} blocks in ${(cpu() - before).toFixed(1)} CPU seconds of all daemons and executors, ${seconds.toFixed(0)} s`;
  });
}

function memory(): Promise<string> {
  return onFleet(sixWorkers, async (trial) => {
    const { seconds, mapRuns } = await runTimedJob(trial, {
      maps: 20_000,
      reducers: 10,
      pairs: 10,
      keys: 100,
    });
    const peaks = trial.fleet.coordinators.map(({ pid }) => residentMiB(pid ?? 0, "peak"));
    within(Math.max(...peaks), 300);
    return `coordinators reached ${peaks.join(", ")} MiB; ${mapRuns} runs of 20000 maps, ${setbacksOf(trial)}, ${seconds.toFixed(0)} s`;
  });
}

/** Logs the CPU time of the main thread between two turns of the event loop. Other load on the machine does not add to it. */
const stallMeter = `
  const { readFileSync } = require("node:fs");
  const cpuMs = () => Number.parseInt(readFileSync("/proc/thread-self/schedstat", "utf8")) / 1e6;
  let beforeMs = cpuMs();
  if (require("node:worker_threads").isMainThread) setInterval(() => {
    const nowMs = cpuMs();
    if (nowMs - beforeMs > 10) console.error(process.pid + " computed for " + Math.round(nowMs - beforeMs) + " ms");
    beforeMs = nowMs;
  }, 2).unref();`;

function plan(): Promise<string> {
  return onFleet({ ...sixWorkers, workers: 1, preload: stallMeter }, async (trial) => {
    const { dir, fleet, api } = trial;
    const maps = whole("--tasks", flags.tasks);
    const { input, params } = prepare(dir, { maps, reducers: 10, pairs: 1, keys: 10 });
    const leader = await fleet.leader(performance.now() + 60_000);
    const logOf = (name: string): string => textOf(join(dir, `${name}.log`));
    const daemons = [...fleet.coordinators, ...fleet.workers].map((each) => ({
      name: each.name,
      // A daemon's child processes may write to its log too.
      pid: each.pid,
      role: each === leader ? "leader" : fleet.workers.includes(each) ? "worker" : "follower",
      startUpChars: logOf(each.name).length,
    }));
    const job = { inputs: input, out: join(dir, "out"), params, reducers: 10, splitBytes: lineBytes };
    const run = await api.submitJob(join(dir, "job.ts"), { ...fleet.target, ...job });
    const began = async (): Promise<void> => {
      while (textOf(join(dir, "notes")) === "") await sleep(200, undefined, { ref: false });
    };
    await Promise.race([began(), run.result()]);
    await sleep(20_000);
    await run.cancel();
    await sleep(2_000);
    const figures = daemons.map(({ name, pid, role, startUpChars }) => {
      const found = logOf(name)
        .slice(startUpChars)
        .matchAll(new RegExp(`\\b${pid} computed for (\\d+) ms`, "g"));
      const stalls = [...found].map(([, ms]) => Number(ms));
      const longestMs = Math.max(10, ...stalls);
      within(longestMs, 100);
      return `${role} ${longestMs} ms (${stalls.filter((ms) => ms > 100).length} over 100)`;
    });
    return `${maps} tasks: ${figures.join(", ")}; ${setbacksOf(trial)}`;
  });
}

function submit(): Promise<string> {
  return onFleet(sixWorkers, async ({ dir, fleet, api }) => {
    const job = { maps: 1, reducers: 1, pairs: 1, keys: 1 };
    const { input, params } = prepare(dir, job);
    const outs = Array.from({ length: 200 }, (_, n) => join(dir, `out-${n}`));
    const beganMs = performance.now();
    const elapsed = (): number => (performance.now() - beganMs) / 1_000;
    const runs = await Promise.all(
      outs.map((out) =>
        api.submitJob(join(dir, "job.ts"), { ...fleet.target, inputs: input, out, params, reducers: 1 }),
      ),
    );
    const submitted = elapsed();
    await Promise.all(runs.map((run) => run.result()));
    for (const out of outs) checkOutput(out, job);
    within(submitted, 20);
    return `200 jobs submitted after ${submitted.toFixed(1)} s, and finished after ${elapsed().toFixed(1)} s`;
  });
}

function overload(): Promise<string> {
  return onFleet({ coordinators: 3, workers: 40, slots: 1, checkout }, async (trial) => {
    // Each ends by itself if this process is killed.
    const spin = "const parent = process.ppid; while (process.ppid === parent);";
    const busy = Array.from({ length: 20 }, () => spawn(process.execPath, ["-e", spin], { stdio: "ignore" }));
    const job = { maps: 1_960, reducers: 40, pairs: 400, keys: 400 };
    const { seconds, stages } = await runTimedJob(trial, job).finally(() => {
      for (const each of busy) each.kill("SIGKILL");
    });
    const repeated = stages.reduce((sum, { lost, remade, failed }) => sum + lost + remade + failed, 0);
    within(repeated, 0.05 * 2_000 - 1);
    return `2000 tasks in ${seconds.toFixed(0)} s, ${repeated} repeated (${(repeated / 20).toFixed(1)} %), ${setbacksOf(trial)}`;
  });
}

function setbacksOf({ dir, fleet }: Trial): string {
  const logs = fleet.coordinators.map(({ name }) => textOf(join(dir, `${name}.log`))).join("");
  const count = (text: string): number => logs.split(text).length - 1;
  return `${count("worker considered lost")} workers declared lost, ${count('"msg":"leading"') - 1} changes of leader`;
}

for (const [name, trial] of Object.entries({ local, network, memory, plan, submit, overload }))
  if (flags.only === "" || flags.only === name) console.log(`${name}: ${await trial()}`);
