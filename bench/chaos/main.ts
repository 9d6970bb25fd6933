/**
 * `pnpm chaos [--minutes 5] [--seed S] [--every 3]`: three coordinators and four workers under random faults (every few
 * seconds a worker or an executor is killed or frozen, every 20 s the leader is killed) while jobs of many kinds run,
 * one after the other. Prints the seed, jobs, kills, wrong outputs, hangs, and leaked files, sockets and processes;
 * exit code 1 if there was any of the bad ones. The seed chooses faults and jobs again; times are the machine's.
 */
import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { flagsOf, positive } from "@fanfold/scripts/command-line";
import { faultPlan } from "./fault-plan.js";
import { Fleet } from "./fleet.js";
import { type JobKind, jobKinds } from "./job-kinds.js";
import { JobTrial } from "./job-trial.js";
import { type Holdings, holdingsOf, type Leaks, leaksNow, leaksOf, survivors, witnessMiB } from "./leaks.js";
import { runInPrivateNetwork } from "./private-network.js";
import { Random } from "./random.js";
import { silenceTrial } from "./silence-trial.js";
import { electionMs, Tormentor } from "./tormentor.js";

const workers = 4;
const slots = 1;
const leaderEveryMs = 20_000;
const progressMs = 15_000;

const usage = `pnpm chaos [--minutes 5] [--every 3] [--seed S]

First the leader goes silent in each way, which may repeat no task. Then workers are killed or frozen every so many seconds, and the leader is
killed or silenced every 20, while jobs run one after the other.`;
const values = flagsOf(usage, { minutes: "5", every: "3", seed: String(randomInt(1, 2 ** 31)) });
const minutes = positive("--minutes", values.minutes);
const everyMs = positive("--every", values.every) * 1_000;
const seed = positive("--seed", values.seed);
const exitCode = runInPrivateNetwork();
if (exitCode !== undefined) process.exit(exitCode);

const dir = mkdtempSync(join(tmpdir(), "fanfold-chaos-"));
const outputs = join(dir, "work");
console.log(`seed ${seed}; logs and data: ${dir}`);
const kinds = jobKinds(join(dir, "inputs"), new Random(seed));
const trial = await JobTrial.prepare(outputs, kinds);
const fleet = await Fleet.start({ dir, coordinators: 3, workers, slots, networkShuffle: true });
const tormentor = new Tormentor(dir, fleet, new Random(seed + 1));
trial.faultsSince = (sinceMs) => tormentor.workerFaultsSince(sinceMs);
const chosen = new Random(seed + 2);
const beganMs = performance.now();
const ticker = setInterval(() => process.stderr.write(`${progress()}\n`), progressMs);
let leaks: Leaks;
let outlived: readonly string[];
let witness = "";
try {
  await fleet.leader(performance.now() + electionMs);
  // Once through all kinds, undisturbed: what an idle fleet then holds open is what it may hold open later.
  for (const kind of kinds) await trial.runOne(fleet.target, kind);
  const before = await atRest();
  const mibBefore = witnessMiB(fleet);
  for (const way of fleet.silences) {
    const { repeated } = await silenceTrial(fleet, way, join(dir, way), workers * slots);
    if (repeated > 0) trial.tally.wasteful.push(`a silent leader (${way}): ${repeated} tasks were repeated`);
  }
  await underFaults();
  const check = { dir, outputs, fleet, before, slots };
  await leaksOf(() => Object.values(leaksNow(check)).flat());
  leaks = leaksNow(check);
  witness = `${mibBefore} MiB before, ${witnessMiB(fleet)} MiB after`;
} finally {
  clearInterval(ticker);
  await fleet.stop();
  outlived = await leaksOf(() => survivors(dir));
}
process.exit(report(leaks, outlived) ? 0 : 1);

/** The same at two looks in a row, or so long later. */
async function atRest(): Promise<Holdings> {
  let last = "";
  await leaksOf(() => {
    const holdings = JSON.stringify(holdingsOf(fleet));
    const isSame = holdings === last;
    last = holdings;
    return isSame ? [] : [holdings];
  });
  return holdingsOf(fleet);
}

async function underFaults(): Promise<void> {
  let isOver = false;
  const jobs = (async () => {
    // Each kind comes before any comes again: also a short run has a join and a loop.
    let left: JobKind[] = [];
    while (!isOver) {
      if (left.length === 0) left = chosen.shuffled(kinds);
      await trial.runOne(fleet.target, left.pop()!);
    }
  })();
  const plan = faultPlan({ workers, everyMs, leaderEveryMs }, new Random(seed + 3));
  await tormentor.torment(plan, minutes * 60_000);
  isOver = true;
  await jobs;
}

function progress(): string {
  const { workersKilled, leadersKilled } = tormentor.damage;
  const { jobs, wrong, hung, failed } = trial.tally;
  const seconds = ((performance.now() - beganMs) / 1_000).toFixed(0);
  return `${seconds} s: ${workersKilled} workers and ${leadersKilled} leaders killed, ${jobs} jobs, ${wrong.length + hung.length + failed.length} bad`;
}

/** True when all is as it should be. */
function report({ files, sockets, processes }: Leaks, left: readonly string[]): boolean {
  const { jobs, runAgain, wasteful, wrong, hung, failed } = trial.tally;
  const { workersKilled, workersFrozen, executorsKilled, executorsFrozen, leadersKilled, leaderless } =
    tormentor.damage;
  const took = ((performance.now() - beganMs) / 60_000).toFixed(1);
  console.log(
    `${jobs} jobs of ${kinds.length} kinds in ${took} minutes, ${runAgain} tasks run again, ${wasteful.length} jobs beyond their bound`,
  );
  console.log(
    `killed: ${workersKilled} workers, ${leadersKilled} leaders, ${executorsKilled} executors; frozen: ${workersFrozen} workers, ${executorsFrozen} executors; silenced: ${fleet.silences.length + tormentor.damage.leadersSilenced} leaders`,
  );
  console.log(
    `${wrong.length} wrong outputs, ${hung.length} hangs, ${failed.length} jobs that ended otherwise than they should, ${leaderless} times no leader within ${electionMs / 1_000} s`,
  );
  console.log(
    `leaked: ${files.length} files, ${sockets.length} sockets, ${processes.length + left.length} processes; the worker that was never killed: ${witness}`,
  );
  const bad = [
    ...wrong.map((name) => `wrong: ${name}`),
    ...hung.map((name) => `hangs: ${name}`),
    ...failed,
    ...wasteful,
  ];
  for (const line of [...bad, ...files, ...sockets, ...processes, ...left]) console.log(`  ${line}`);
  const isGood =
    jobs > kinds.length &&
    leaderless + bad.length + files.length + sockets.length + processes.length + left.length === 0;
  if (isGood) rmSync(dir, { recursive: true, force: true });
  else console.log(`logs and data: ${dir}`);
  return isGood;
}
