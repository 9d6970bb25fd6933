/** Measures what processes of its own cost a small job on a warm cluster: with a pause between jobs, and without. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { flagsOf, whole } from "@fanfold/scripts/command-line";
import { LocalCluster, runJob } from "fanfold";

const flags = flagsOf("pnpm bench jobs [--jobs 200]", { jobs: "200" });
const jobs = whole("--jobs", flags.jobs);
const job = fileURLToPath(new URL("../../../test/harness/jobs/word-count.ts", import.meta.url));
const dir = mkdtempSync(join(tmpdir(), "fanfold-jobs-"));
const inputs = join(dir, "words.txt");
/** Long enough for the spare processes to start. */
const pauseMs = 1_000;
const pausedJobsMax = 10;

/** Returns the median time of a job in milliseconds. */
async function medianMs(cluster: LocalCluster, count: number, isPaused: boolean): Promise<number> {
  const times: number[] = [];
  while (times.length < count) {
    if (isPaused) await pause(pauseMs);
    const startedMs = performance.now();
    await (await runJob(job, { cluster, inputs, collectRecords: false })).result();
    times.push(performance.now() - startedMs);
  }
  return Math.round(times.sort((a, b) => a - b)[count >> 1]!);
}

// As for the commands of the other benchmarks: with it, each process of Node 20 parses the certificates as it starts.
delete process.env["NODE_EXTRA_CA_CERTS"];

try {
  writeFileSync(inputs, "to be or not to be\n");
  console.log("| processes | ms per job, after a pause | ms per job, in a row |\n|---|---|---|");
  for (const reuseProcesses of [false, true]) {
    const cluster = await LocalCluster.start({ reuseProcesses });
    try {
      const paused = await medianMs(cluster, Math.min(jobs, pausedJobsMax), true);
      console.log(
        `| ${reuseProcesses ? "reused" : "own"} | ${paused} | ${await medianMs(cluster, jobs, false)} |`,
      );
    } finally {
      await cluster.close();
    }
  }
} finally {
  rmSync(dir, { recursive: true, force: true });
}
