/** `pnpm chaos spot`: how much work is repeated when workers are replaced all the time, with a warning and without. */
import { rmSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { flagsOf } from "@fanfold/scripts/command-line";
import { type Fleet, root } from "./fleet.js";
import { onFleet, runTimedJob, type TimedJob } from "./timed-job.js";

const everyMs = 20_000;
/** About a minute on eight slots, half of it in the maps, with a shuffle of 30 MB. */
const job: TimedJob = {
  maps: 60,
  reducers: 24,
  pairs: 4_800,
  keys: 240,
  valueChars: 100,
  mapMs: 4_000,
  keyMs: 1_000,
};
const trials = [
  { name: "warned", signal: "SIGTERM", copies: 1, runsPerMapMax: 1 },
  { name: "killed", signal: "SIGKILL", copies: 2, runsPerMapMax: 1.3 },
] as const;

const usage = `pnpm chaos spot [--only warned|killed] [--checkout DIR]

Four workers run a job of ${job.maps} maps and ${job.reducers} reduces, and one of them is replaced every ${everyMs / 1_000} s.
  warned  It gets SIGTERM and 15 s to drain. No map may run again.
  killed  It gets SIGKILL, and map outputs have two copies. A map may run 1.3 times on average.
Exits with 1 if a limit is exceeded. --checkout runs another built checkout instead.`;
const flags = flagsOf(usage, { only: "", checkout: root });

/** Replaces the workers in turn, each by one with an empty disk. Resolves with their number once `signal` has aborted. */
async function replaceWorkers(
  { workers }: Fleet,
  how: "SIGTERM" | "SIGKILL",
  signal: AbortSignal,
): Promise<number> {
  const replacements: Promise<void>[] = [];
  while (await sleep(everyMs, true, { signal }).catch(() => false)) {
    const worker = workers[replacements.length % workers.length]!;
    replacements.push(
      worker.kill(how).then(() => {
        rmSync(worker.dataDir, { recursive: true, force: true });
        worker.start();
      }),
    );
  }
  return (await Promise.all(replacements)).length;
}

for (const { name, signal, copies, runsPerMapMax } of trials) {
  if (flags.only !== "" && flags.only !== name) continue;
  const fleet = {
    coordinators: 1,
    workers: 4,
    slots: 2,
    workerFlags: ["--drain-timeout", "15s"],
    checkout: resolve(flags.checkout),
  };
  await onFleet(fleet, async (trial) => {
    const over = new AbortController();
    const replacing = replaceWorkers(trial.fleet, signal, over.signal);
    const { mapRuns, seconds, stages } = await runTimedJob(trial, job, { shuffleReplicas: copies }).finally(
      () => {
        over.abort();
        return replacing;
      },
    );
    const runs = `${mapRuns} runs of ${job.maps} maps (${(mapRuns / job.maps).toFixed(2)} each)`;
    console.log(
      `${name}: ${await replacing} workers replaced, ${runs}, ${stages[0]?.remade} finished maps repeated, ${seconds.toFixed(0)} s`,
    );
    if (mapRuns > runsPerMapMax * job.maps) process.exitCode = 1;
  });
}
