/**
 * `fanfold sim`: runs a job on simulated clusters, with different faults for each seed, and checks its
 * output.
 */
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import {
  allFaults,
  checkSizes,
  type Faults,
  noFaults,
  runSeeds,
  type SeedResult,
  Simulation,
  type SimulationOptions,
} from "@fanfold/simulation";
import { FanfoldError } from "fanfold";
import { terminalSafe } from "../display/terminal-safe.js";
import { ExitError, earlyError } from "../exit-codes.js";
import { givenInputs, type InputOptions } from "../running/given-inputs.js";
import { type SubmissionOptions, submitOptions } from "./run.js";

export interface SimCommandOptions
  extends InputOptions,
    Pick<SubmissionOptions, "set" | "external" | "json" | "quiet"> {
  readonly seed: number;
  readonly seeds: number;
  readonly killWorkers: boolean;
  readonly killLeader: boolean;
  readonly changeMembers: boolean;
  readonly partition: boolean;
  readonly slow: boolean;
  readonly drop?: number;
  /** False with `--no-faults`. */
  readonly faults: boolean;
  readonly coordinators: number;
  readonly workers: number;
  readonly slots: number;
  readonly threads?: number;
  readonly keepGoing: boolean;
  readonly trace?: string;
}

/** The interval between progress reports. */
const progressIntervalMs = 1_000;

export async function sim(
  jobFile: string,
  inputs: readonly string[],
  options: SimCommandOptions,
): Promise<void> {
  const simulated = simulationOptions(inputs, options);
  process.once("exit", tellExit);
  let simulation: Simulation | undefined;
  try {
    simulation = await prepare(jobFile, simulated);
    if (simulation.nonDeterminism !== undefined) throw notDeterministic(simulation);
    const tally = await runAll(jobFile, simulated, options);
    const replay = await replayed(simulation, tally, options);
    report(tally, replay, options);
    if (tally.failures.length > 0) {
      const message = `${tally.failures.length} of ${tally.results.length} seeds failed`;
      throw new ExitError(1, message, { isTold: true });
    }
  } finally {
    process.off("exit", tellExit);
    simulation?.close();
  }
}

/**
 * Reports a `process.exit` that the simulation cannot intercept: one that happens while the client first
 * loads the job's module.
 */
function tellExit(code: number): void {
  process.exitCode = 1;
  process.stderr.write(
    `error EXECUTOR_EXITED: the job's code exited with code ${code}, which ends the simulation because both run in one process\n`,
  );
}

async function prepare(jobFile: string, options: SimulationOptions): Promise<Simulation> {
  checkSizes(options);
  try {
    return await Simulation.prepare(jobFile, options);
  } catch (error) {
    throw earlyError(error);
  }
}

function simulationOptions(files: readonly string[], options: SimCommandOptions): SimulationOptions {
  const { coordinators, workers, slots, partition: _isPartitioned, ...others } = options;
  const wishes = submitOptions({ ...others, folder: {}, force: false });
  const inputs = givenInputs(files, options);
  return { ...wishes, inputs, faults: faultsOf(options), coordinators, workers, slots };
}

/** Returns the faults that the options select; all of them if none is selected. */
function faultsOf(options: SimCommandOptions): Faults {
  const { killWorkers, killLeader, changeMembers, partition, slow, drop } = options;
  const isChosen = killWorkers || killLeader || changeMembers || partition || slow || drop !== undefined;
  if (!options.faults && isChosen)
    throw new FanfoldError("USAGE", "--no-faults cannot be used with an option that injects a fault.");
  if (!options.faults) return noFaults;
  return isChosen
    ? { killWorkers, killLeader, changeMembers, partition, slow, lossRate: drop ?? 0 }
    : allFaults;
}

function notDeterministic({ nonDeterminism, impurities }: Simulation): ExitError {
  const uses = [...impurities.keys()].join(", ");
  const why = uses === "" ? "" : ` Its code uses ${uses}.`;
  const message = `The job gives a different result on each run, even when nothing fails: ${nonDeterminism ?? ""}.${why}`;
  return new ExitError(1, message);
}

interface Tally {
  readonly results: readonly SeedResult[];
  readonly failures: readonly SeedResult[];
  readonly seconds: number;
}

async function runAll(
  jobFile: string,
  simulated: SimulationOptions,
  { seed, seeds, threads, keepGoing, quiet }: SimCommandOptions,
): Promise<Tally> {
  const results: SeedResult[] = [];
  const failures: SeedResult[] = [];
  const beganMs = performance.now();
  let toldMs = beganMs;
  const onResult = (result: SeedResult): boolean => {
    results.push(result);
    if (result.failure !== undefined) failures.push(result);
    const nowMs = performance.now();
    if (!quiet && nowMs - toldMs >= progressIntervalMs) {
      toldMs = nowMs;
      const rate = (results.length / (nowMs - beganMs)) * 1000;
      process.stderr.write(
        `${results.length} of ${seeds} seeds, ${rate.toFixed(rate < 10 ? 1 : 0)} per second\n`,
      );
    }
    return keepGoing || failures.length === 0;
  };
  await runSeeds({
    jobFile,
    options: simulated,
    first: seed,
    count: seeds,
    ...(threads === undefined ? {} : { threads }),
    onResult,
  });
  const bySeed = (a: SeedResult, b: SeedResult): number => a.seed - b.seed;
  const seconds = (performance.now() - beganMs) / 1000;
  return { results: results.sort(bySeed), failures: failures.sort(bySeed), seconds };
}

interface Replay {
  readonly seed: number;
  readonly isSame: boolean;
}

/**
 * Reruns the first failing seed, or else the first seed, and records its events. The rerun must behave
 * identically.
 */
async function replayed(
  simulation: Simulation,
  { results, failures }: Tally,
  { trace }: SimCommandOptions,
): Promise<Replay | undefined> {
  const subject = failures[0] ?? results[0];
  if (subject === undefined || (trace === undefined && failures.length === 0)) return undefined;
  const again = await simulation.run(subject.seed, trace !== undefined);
  if (trace !== undefined) writeFileSync(trace, `${again.trace.join("\n")}\n`);
  return { seed: subject.seed, isSame: again.traceHash === subject.traceHash };
}

/** Returns one hash over all seeds' traces. It is the same on every machine for the same job and seeds. */
function hashOf(results: readonly SeedResult[]): string {
  const hash = createHash("sha256");
  for (const { seed, traceHash } of results) hash.update(`${seed} ${traceHash}\n`);
  return hash.digest("hex");
}

function report(tally: Tally, replay: Replay | undefined, options: SimCommandOptions): void {
  const { results, failures, seconds } = tally;
  const ended: Record<string, number> = {};
  const reasons: Record<string, number> = {};
  for (const { state, failure, error } of results) {
    const end = failure === undefined ? (state ?? "hung") : "wrong";
    ended[end] = (ended[end] ?? 0) + 1;
    if (end === "failed" && error !== undefined) reasons[error.code] = (reasons[error.code] ?? 0) + 1;
  }
  const snapshots = results.reduce((total, result) => total + result.snapshots, 0);
  const rate = Math.round(results.length / seconds);
  if (options.json) {
    const shown = failures.map(({ seed, failure, traceHash, events, virtualMs }) => ({
      seed,
      failure,
      traceHash,
      events,
      virtualMs: Math.round(virtualMs),
    }));
    const summary = {
      first: options.seed,
      seeds: results.length,
      seedsPerSecond: rate,
      ended,
      reasons,
      pictures: snapshots,
    };
    const whole = { ...summary, traceHash: hashOf(results), failures: shown, replay: replay ?? null };
    process.stdout.write(`${JSON.stringify(whole, null, 2)}\n`);
    return;
  }
  for (const failure of failures) process.stdout.write(`${failureText(failure)}\n`);
  const how = Object.entries(ended).map(([end, count]) => `${count} ${end}`);
  const why = Object.entries(reasons).map(([code, count]) => `${count} ${code}`);
  const because = why.length === 0 ? "" : ` (${why.join(", ")})`;
  process.stdout.write(
    `${results.length} seeds from ${options.seed}: ${how.join(", ")}${because}; ${snapshots} snapshots of the cluster checked; ${rate} seeds per second; trace ${hashOf(results)}\n`,
  );
  if (replay !== undefined) {
    const same = replay.isSame
      ? "identically, bit for bit"
      : "DIFFERENTLY: the simulation is not deterministic";
    process.stdout.write(`seed ${replay.seed} was repeated, and ran ${same}\n`);
  }
}

function failureText({ seed, failure, traceHash, impurities }: SeedResult): string {
  const uses = [...impurities.keys()].join(", ");
  const hint =
    uses === ""
      ? ""
      : `\n  the job's code uses ${uses}: another attempt of a task may give a different result`;
  return `seed ${seed} FAILED: ${terminalSafe(failure ?? "")}\n  trace ${traceHash}${hint}`;
}
