/** `pnpm chaos soak`: whether the disks and the memory of the daemons stop growing while small jobs follow each other. */
import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { flagsOf, positive } from "@fanfold/scripts/command-line";
import type { Member } from "./fleet.js";
import { residentMiB } from "./proc.js";
import { onFleet, type Trial, textOf } from "./timed-job.js";

const usage = `pnpm chaos soak [--jobs 2000] [--history 20]

Three coordinators and two workers run small jobs, two at a time. Each job brings a file and a secret of its own, and every tenth fails.
Forty times, the command prints the disk, the live heap and the resident memory of each daemon.
The log is compacted about every 350 jobs, so with 2,000 or more, each half of the run has several cycles.
The command then exits with 1 if the peak of a disk or a heap in the second half is clearly above that in the first.`;
const flags = flagsOf(usage, { jobs: "2000", history: "20" });
const jobs = positive("--jobs", flags.jobs);
const samples = 40;
const judgedJobsMin = 2_000;
/** The bounded lists of events and tokens, and compiled code, still fill during the first half. */
const noiseMiB = { disk: 4, heap: 6 } as const;

const job = `import { readFileSync } from "node:fs";
import { defineJob, sum, textLines, tsv } from "fanfold";
export default defineJob({
  name: "soak", input: textLines(), combine: sum(), reduce: sum(), output: tsv(),
  map(line, emit, { params }) {
    console.log(process.env.KEY);
    if (params.fails) throw new Error("as planned");
    emit(line, readFileSync(new URL("model", import.meta.url)).length);
  },
});`;

/** Makes a daemon print its live heap on SIGUSR2. V8 frees buffers in the background, so only a second collection is sure to find them gone. */
const probe = `process.on("SIGUSR2", () => {
  require("node:v8").setFlagsFromString("--expose-gc");
  const collect = require("node:vm").runInNewContext("gc");
  collect();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  console.error("live heap " + (heapUsed + arrayBuffers));
});`;

type Sample = Readonly<Record<keyof typeof noiseMiB | "resident", number>>;

async function runOne({ dir, fleet, api }: Trial, lane: string, number: number): Promise<void> {
  const at = (name: string): string => join(dir, lane, name);
  const fails = number % 10 === 0;
  writeFileSync(at("model"), randomBytes(100_000));
  const run = await api.submitJob(at("job.ts"), {
    ...{ ...fleet.target, inputs: at("job.ts"), out: at("out"), force: true, reducers: 1, maxAttempts: 1 },
    ...{ files: at("model"), secrets: { KEY: `key of job ${number}` }, params: { fails } },
  });
  await run.result().catch((error: Error) => {
    if (!error.message.includes("as planned")) throw error;
  });
  run.close();
}

async function sampleOf(member: Member, dir: string): Promise<Sample> {
  const heaps = (): string[] => textOf(join(dir, `${member.name}.log`)).match(/(?<=^live heap )\d+$/gm) ?? [];
  const before = heaps().length;
  process.kill(member.pid!, "SIGUSR2");
  while (heaps().length === before) await sleep(100);
  return {
    disk: bytesIn(member.dataDir) / 2 ** 20,
    heap: Number(heaps().at(-1)) / 2 ** 20,
    resident: residentMiB(member.pid!),
  };
}

function bytesIn(dir: string): number {
  try {
    const sizes = readdirSync(dir, { withFileTypes: true }).map((entry) =>
      entry.isDirectory()
        ? bytesIn(join(dir, entry.name))
        : entry.isFile()
          ? (statSync(join(dir, entry.name), { throwIfNoEntry: false })?.size ?? 0)
          : 0,
    );
    return sizes.reduce((sum, size) => sum + size, 0);
  } catch {
    // The daemon has just removed the folder.
    return 0;
  }
}

const fleetOptions = {
  coordinators: 3,
  workers: 2,
  slots: 1,
  coordinatorFlags: ["--history", flags.history],
  preload: probe,
};
await onFleet(fleetOptions, async (trial) => {
  const { dir, fleet } = trial;
  const [lanes, members] = [
    ["one", "two"],
    [...fleet.coordinators, ...fleet.workers],
  ];
  for (const lane of lanes) {
    mkdirSync(join(dir, lane));
    writeFileSync(join(dir, lane, "job.ts"), job);
  }
  console.log(`jobs\t${members.map(({ name }) => `${name}: disk, heap, resident (MiB)`).join("\t")}`);
  const taken: Sample[][] = [];
  for (let started = 0; taken.length < samples;) {
    const until = Math.ceil((jobs * (taken.length + 1)) / samples);
    await Promise.all(
      lanes.map(async (lane) => {
        while (started < until) await runOne(trial, lane, ++started);
      }),
    );
    taken.push(await Promise.all(members.map((member) => sampleOf(member, dir))));
    const cells = taken
      .at(-1)!
      .map(({ disk, heap, resident }) => `${disk.toFixed(1)} ${heap.toFixed(1)} ${resident}`);
    console.log([started, ...cells].join("\t"));
  }
  if (jobs < judgedJobsMin) return;
  for (const [at, { name }] of members.entries())
    for (const kind of ["disk", "heap"] as const) {
      const [earlier, later] = [taken.slice(0, samples / 2), taken.slice(samples / 2)].map((part) =>
        Math.max(...part.map((all) => all[at]![kind])),
      );
      if (later! <= earlier! + noiseMiB[kind]) continue;
      console.log(
        `The ${kind} of ${name} still grows: from ${earlier!.toFixed(1)} to ${later!.toFixed(1)} MiB.`,
      );
      process.exitCode = 1;
    }
});
