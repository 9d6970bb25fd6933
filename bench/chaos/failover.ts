/** `pnpm bench:failover`: how long decisions pause when the leader goes silent, and how much work is repeated. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { flagsOf, whole } from "@fanfold/scripts/command-line";
import { quantile } from "../speed/statistics.js";
import { Fleet, type Silence } from "./fleet.js";
import { runInPrivateNetwork } from "./private-network.js";
import { type SilenceResult, silenceTrial } from "./silence-trial.js";

const goalMs = 2_000;
const workers = 2;

const usage = `pnpm bench:failover [--trials 50] [--way freeze|power|from|to|both]

Three coordinators and two workers run a job, and the leader goes silent: frozen, without power, or with its packets dropped in one
direction or both, in turn. Exits with 1 if a task runs twice, or if the 99th percentile of the pauses is above ${goalMs} ms;
the logs are then kept.`;
const flags = flagsOf(usage, { trials: "50", way: "" });
const trials = whole("--trials", flags.trials);
const exitCode = runInPrivateNetwork();
if (exitCode !== undefined) process.exit(exitCode);

const dir = mkdtempSync(join(tmpdir(), "fanfold-failover-"));
const fleet = await Fleet.start({ dir, coordinators: 3, workers, slots: 1 });
const results: (SilenceResult & { readonly way: Silence })[] = [];
const ways = fleet.silences.filter((way) => flags.way === "" || way === flags.way);
try {
  await fleet.leader(performance.now() + 30_000);
  for (let trial = 0; trial < trials; trial += 1) {
    const way = ways[trial % ways.length] ?? "freeze";
    const began = new Date().toISOString();
    const result = await silenceTrial(fleet, way, join(dir, `trial-${trial}`), workers);
    results.push({ ...result, way });
    process.stderr.write(
      `${began} ${trial + 1} (${way}): ${result.pauseMs.toFixed(0)} ms, ${result.repeated} tasks repeated\n`,
    );
  }
} finally {
  await fleet.stop();
}
for (const way of [...fleet.silences, "all"]) {
  const chosen = results.filter((result) => way === "all" || result.way === way);
  if (chosen.length === 0) continue;
  const [median, p99] = [0.5, 0.99].map((share) => pauseAt(chosen, share).toFixed(0));
  const repeated = chosen.reduce((sum, result) => sum + result.repeated, 0);
  console.log(
    `${way}: ${chosen.length} trials, pause ${median} ms (median), ${p99} ms (p99), ${repeated} tasks repeated`,
  );
}
const isMet = pauseAt(results, 0.99) <= goalMs && results.every(({ repeated }) => repeated === 0);
if (isMet) rmSync(dir, { recursive: true, force: true });
else console.log(`The logs are in ${dir}.`);
process.exit(isMet ? 0 : 1);

function pauseAt(chosen: readonly SilenceResult[], share: number): number {
  return quantile(
    chosen.map(({ pauseMs }) => pauseMs),
    share,
  );
}
