/** `pnpm chaos failover`: how long decisions pause when the leader goes silent, and how much work is repeated. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { flagsOf, whole } from "@fanfold/scripts/command-line";
import { quantile } from "../speed/statistics.js";
import { measureElections, silenceGoalMs } from "./election-trials.js";
import { Fleet, type Silence } from "./fleet.js";
import { runInPrivateNetwork } from "./private-network.js";
import { type SilenceResult, silenceTrial } from "./silence-trial.js";

const workers = 2;

const usage = `pnpm chaos failover [--trials 50] [--way freeze|power|from|to|both|elections] [--sync-ms 800,10000]

Three coordinators and two workers run a job, and the leader goes silent: frozen, without power, or with its packets dropped in one
direction or both, in turn. Exits with 1 if a task runs twice, or if the 99th percentile of the pauses is above ${silenceGoalMs} ms;
the logs are then kept.

--way elections runs no job. It times the election after the leader is killed, frozen, or killed while each sync takes --sync-ms,
and counts the elections after a pause of 0.7 s. Each of these gets --trials, by default 5.`;
const flags = flagsOf(usage, { trials: "", way: "", "sync-ms": "800,10000" });
const isElections = flags.way === "elections";
const trials = whole("--trials", flags.trials || (isElections ? "5" : "50"));
const exitCode = isElections ? undefined : runInPrivateNetwork();
if (exitCode !== undefined) process.exit(exitCode);

const dir = mkdtempSync(join(tmpdir(), "fanfold-failover-"));
if (isElections) {
  const syncsMs = flags["sync-ms"].split(",").map((text) => whole("--sync-ms", text));
  end(await measureElections({ dir, trials, syncsMs }));
}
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
end(pauseAt(results, 0.99) <= silenceGoalMs && results.every(({ repeated }) => repeated === 0));

function end(isMet: boolean): never {
  if (isMet) rmSync(dir, { recursive: true, force: true });
  else console.log(`The logs are in ${dir}.`);
  process.exit(isMet ? 0 : 1);
}

function pauseAt(chosen: readonly SilenceResult[], share: number): number {
  return quantile(
    chosen.map(({ pauseMs }) => pauseMs),
    share,
  );
}
