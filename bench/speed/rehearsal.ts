/** `pnpm bench rehearsal`: the control of very large sorts, without their data. Results go to standard output. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { flagsOf, positive, refuse, whole } from "@fanfold/scripts/command-line";
import { type RehearsalResult, rehearse } from "@fanfold/simulation";
import { markdownTable } from "./table.js";

const usage = `pnpm bench rehearsal [--terabytes 1,100] [--workers 20,1000] [--slots 8] [--speed 100] [--seed 1] [--verbose]

Sorts of so many terabytes on so many workers, from the listing to the commit, in virtual time. No data moves.
A slot takes as long as --speed MB/s would. It fails if a job does not succeed, or if a limit is exceeded.`;
const flags = flagsOf(usage, {
  terabytes: "1,100",
  workers: "20,1000",
  slots: "8",
  speed: "100",
  seed: "1",
  verbose: false,
});
const sizes = flags.terabytes.split(",").map((text) => positive("--terabytes", text));
const fleets = flags.workers.split(",").map((text) => whole("--workers", text));
const [slots, seed] = [whole("--slots", flags.slots), whole("--seed", flags.seed)];
const bytesPerMs = 1_000 * positive("--speed", flags.speed);
if (sizes.length !== fleets.length) refuse("--terabytes and --workers take lists of the same length");

// Each rehearsal gets a new process, because memory is hardly ever given back. Without a limit, V8 lets garbage grow to
// twice the live heap of all nodes, which says nothing about the leader.
const heapLimit = "--max-old-space-size=900";
if (!process.execArgv.includes(heapLimit)) {
  const args = [...process.execArgv, heapLimit, ...process.argv.slice(1)];
  const runs = sizes.map((size, index) =>
    spawnSync(process.execPath, [...args, `--terabytes=${size}`, `--workers=${fleets[index]}`], {
      stdio: "inherit",
    }),
  );
  process.exit(runs.every(({ status }) => status === 0) ? 0 : 1);
}

const mebibyte = 2 ** 20;
const [memoryBytesMax, messageBytesMax] = [2_048 * mebibyte, 8 * mebibyte];

interface Measured extends RehearsalResult {
  readonly title: string;
  readonly largest: readonly [type: string, bytes: number];
}

async function measure(terabytes: number, workers: number): Promise<Measured> {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-rehearsal-"));
  const onProgress = (text: string): void => void (flags.verbose && console.error(text));
  try {
    const result = await rehearse({
      inputBytes: Math.round(terabytes * 1e12),
      workers,
      slots,
      bytesPerMs,
      seed,
      dir,
      onProgress,
    });
    const bySize = [...result.largestBytes].sort(([, a], [, b]) => b - a);
    for (const [type, bytes] of bySize) onProgress(`largest ${type}: ${bytes} bytes`);
    return { ...result, title: `${terabytes} TB, ${workers} workers`, largest: bySize[0]! };
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

const count = (value: number): string => Math.round(value).toLocaleString("en-US");
const rows: Readonly<Record<string, (each: Measured) => string>> = {
  "Sample, map and reduce tasks": ({ tasks }) => Object.values(tasks).map(count).join(" / "),
  "Published files": ({ published }) => count(published.files),
  "Published TB": ({ published }) => (published.bytes / 1e12).toFixed(3),
  "Workers and leaders killed": ({ killed }) => `${killed.workers} / ${killed.leaders}`,
  Terms: ({ terms }) => count(terms),
  "Virtual time, s": ({ virtualMs }) => count(virtualMs / 1_000),
  "Leader's CPU time, s": ({ leaderCpuMs }) => (leaderCpuMs / 1_000).toFixed(1),
  "Leader's longest step, ms": ({ longestStepMs }) => count(longestStepMs),
  "Sent to workers and clients, MiB": ({ servedBytes }) => count(servedBytes / mebibyte),
  "Peak memory of all nodes, MiB (at most 2,048)": ({ memoryBytes }) => count(memoryBytes / mebibyte),
  "Largest message, MiB (at most 8)": ({ largest }) => (largest[1] / mebibyte).toFixed(2),
  "Type of that message": ({ largest }) => largest[0],
  "Healthy workers taken for lost (none)": ({ takenForLost }) => count(takenForLost.length),
};

const results: Measured[] = [];
for (const [index, terabytes] of sizes.entries()) results.push(await measure(terabytes, fleets[index]!));
console.log(
  `Rehearsal of a sort, with ${slots} slots of ${flags.speed} MB/s per worker. No data moves: tasks only report plausible sizes.\n`,
);
console.log(
  markdownTable(
    ["", ...results.map(({ title }) => title)],
    Object.entries(rows).map(([name, cell]) => [name, ...results.map(cell)]),
  ),
);
console.log(`
The coordinators' real CPU time passes on the virtual clock. Sockets, TLS and bandwidth cost nothing.
All nodes share this process, so its peak memory is an upper bound for the leader's.`);
const isWithinLimits = ({ memoryBytes, largest, takenForLost }: Measured): boolean =>
  memoryBytes <= memoryBytesMax && largest[1] <= messageBytesMax && takenForLost.length === 0;
if (!results.every(isWithinLimits)) {
  console.error("A limit is exceeded.");
  process.exitCode = 1;
}
