/** `Simulation`, the entry point of this package, which runs one job with many seeds. */
import { mkdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FanfoldError, withoutCatalogTables } from "@fanfold/job";
import type { JobSpec } from "@fanfold/scheduler";
import { makeTemporaryFolder } from "@fanfold/tables";
import { recordText } from "@fanfold/worker";
import { bundleJob, type SubmitOptions } from "fanfold";
import { prepareRun } from "fanfold/internal";
import { allFaults, type Faults } from "./faults.js";
import type { HangKind } from "./machines/held-calls.js";
import type { Impurities } from "./machines/user-code.js";
import { UserCode } from "./machines/user-code.js";
import { outputDifference } from "./output-difference.js";
import { runSeed, type SeedResult, type SimulatedJob } from "./run-seed.js";
import { ownSplitsOf, runSequentially, type SequentialRun, splitsOf } from "./sequential-run.js";
import { Chance } from "./world/chance.js";

export interface SimulationOptions extends Omit<SubmitOptions, "out" | "force" | "mode"> {
  /** Default {@link allFaults}. */
  readonly faults?: Faults;
  /** Default 3. */
  readonly coordinators?: number;
  /** Default 3. */
  readonly workers?: number;
  /** The number of slots per worker. Default 2. */
  readonly slots?: number;
  /** The folder for the files of the simulated hosts. Default: a folder in memory, if the system has one. */
  readonly tempDir?: string;
  /** Runs the job by a schedule while the coordinators' clocks jump, and checks the runs instead of their output. `backfill` checks backfills, catching up and retries, and `days` the outputs of daily appends. */
  readonly isScheduled?: boolean | "backfill" | "days";
  /** Appends twice to one table while storage calls hang, in place of the other faults. The seed is the number of the call. */
  readonly hangs?: HangKind;
}

/** The target number of splits, so that even a few kilobytes give several tasks. */
const splitsAimedAt = 6;
const reducersDefault = 3;
const memoryBytes: number = 8 * 1024 * 1024;
/** A folder in memory, where files are synced an order of magnitude faster than on disk. */
const memoryDir = "/dev/shm";

/** A job that is prepared to run with any number of seeds. */
export class Simulation {
  /**
   * The nondeterministic functions that the job's code calls, with their call counts. Empty for a
   * deterministic job.
   */
  readonly impurities: ReadonlyMap<string, number>;
  /** How two runs without faults differ; undefined if they are the same, as they should be. */
  readonly nonDeterminism: string | undefined;
  readonly splits: number;
  /** The output of a run without faults, which that of every seed must equal. */
  readonly expectedDir: string;
  readonly #job: SimulatedJob;
  readonly #options: SimulationOptions;
  readonly #dir: string;

  /**
   * Bundles the job, and runs it twice from start to end, one task after the other.
   *
   * @throws the errors that `runJob` reports before the job starts, and any error of the job's code in a run
   *   without faults.
   */
  static async prepare(jobFile: string, options: SimulationOptions): Promise<Simulation> {
    const dir = makeTemporaryFolder("fanfold-sim-", options.tempDir ?? scratchDir());
    try {
      return await prepareIn(dir, jobFile, options);
    } catch (error) {
      rmSync(dir, { recursive: true, force: true });
      throw error;
    }
  }

  /** Use {@link Simulation.prepare}. */
  constructor(prepared: Prepared, options: SimulationOptions) {
    this.#job = prepared.job;
    this.#dir = prepared.dir;
    this.#options = options;
    this.impurities = prepared.impurities;
    this.nonDeterminism = prepared.nonDeterminism;
    this.expectedDir = prepared.job.expected.out;
    this.splits = prepared.job.expected.splits.length;
  }

  /** Runs the job on one simulated cluster. The same seed always gives the same run. */
  run(seed: number, keepsTrace = false): Promise<SeedResult> {
    const {
      faults = allFaults,
      coordinators = 3,
      workers = 3,
      slots = 2,
      isScheduled = false,
      hangs,
    } = this.#options;
    const dir = join(this.#dir, "seed");
    return runSeed(this.#job, {
      seed,
      faults,
      coordinators,
      workers,
      slots,
      dir,
      keepsTrace,
      isScheduled,
      hangs,
    });
  }

  /** Removes all files. */
  close(): void {
    rmSync(this.#dir, { recursive: true, force: true });
  }
}

interface Prepared {
  readonly job: SimulatedJob;
  readonly dir: string;
  readonly impurities: Impurities;
  readonly nonDeterminism: string | undefined;
}

async function prepareIn(dir: string, jobFile: string, options: SimulationOptions): Promise<Simulation> {
  const bundle = await bundleJob(jobFile, options);
  const code = await UserCode.compile(bundle, join(dir, "code"));
  const place = { dir: join(dir, "client"), collectRecords: false };
  const wanted = { memoryBytes, ...options, out: join(dir, "out") };
  const prepared = await prepareRun(bundle, wanted, place);
  const { spec: submitted } = prepared;
  code.ownSplits = await ownSplitsOf(
    prepared.steps === undefined ? prepared.job : prepared.pipeline,
    submitted,
  );
  const { sinks: _sinks, checksSinks: _checks, ...withoutSinks } = submitted;
  const spec = await withSmallTasks(
    { ...withoutSinks, options: withoutCatalogTables(submitted.options) },
    code,
  );
  const impurities: Impurities = new Map();
  const first = await sequentially(code, spec, { dir: join(dir, "first"), seed: 1, impurities });
  const second = await sequentially(code, spec, { dir: join(dir, "second"), seed: 2, impurities });
  const nonDeterminism = outputDifference(first.out, second.out);
  const job = { code, spec, expected: first, isImpure: impurities.size > 0 };
  return new Simulation({ job, dir, impurities, nonDeterminism }, options);
}

async function sequentially(
  code: UserCode,
  spec: JobSpec,
  { dir, seed, impurities }: { readonly dir: string; readonly seed: number; readonly impurities: Impurities },
): Promise<SequentialRun> {
  mkdirSync(dir, { recursive: true });
  const clock = {
    nowMs: () => seed,
    elapsedMs: () => seed,
    after: () => () => undefined,
    every: () => () => undefined,
  };
  let ended: string | undefined;
  const onExit = (how: string): void => {
    ended ??= how;
  };
  try {
    const job = code.load({ chance: new Chance(seed), clock, impurities, onExit });
    const run = await runSequentially(job, spec, dir, code);
    // Code that caught the simulated exit has kept running, which a real process could not have.
    if (ended === undefined) return run;
  } catch (error) {
    if (ended === undefined) throw error;
    throw endedError(ended, error);
  }
  throw endedError(ended, undefined);
}

/**
 * Returns the error for an exit. It takes the record's position and the stack from the error that ended the
 * code.
 */
function endedError(how: string, error: unknown): FanfoldError {
  const { details, cause = error } = FanfoldError.from(error);
  const where = "function" in details ? recordText(details) : "";
  const message = `The job's code exits its process even when nothing fails: it ${how}${where}. On a cluster, a task that does so repeatedly fails its job.`;
  return new FanfoldError("EXECUTOR_EXITED", message, { details, cause });
}

/**
 * Sets options that give several tasks even for a small input, and a number of partitions that does not
 * depend on the slots.
 */
async function withSmallTasks(spec: JobSpec, { ownSplits }: UserCode): Promise<JobSpec> {
  const { options } = spec;
  const reducers = options.reducers ?? reducersDefault;
  if (options.splitBytes !== undefined) return { ...spec, options: { ...options, reducers } };
  const splits = await splitsOf(spec, ownSplits);
  const paths = new Set(splits.flatMap(({ ranges }) => ranges.map(({ path }) => path)));
  const bytes = [...paths].reduce((total, path) => total + statSync(path).size, 0);
  const splitBytes = Math.max(1, Math.ceil(bytes / splitsAimedAt));
  return { ...spec, options: { ...options, reducers, splitBytes } };
}

function scratchDir(): string {
  try {
    return statSync(memoryDir).isDirectory() ? memoryDir : tmpdir();
  } catch {
    return tmpdir();
  }
}

/** @throws `USAGE` for an invalid number of hosts. */
export function checkSizes({ coordinators = 3, workers = 3 }: SimulationOptions): void {
  if (![1, 3, 5].includes(coordinators))
    throw new FanfoldError("USAGE", "A simulation needs 1, 3 or 5 coordinators.");
  if (workers < 1 || workers > workersMax) {
    throw new FanfoldError("USAGE", `A simulation needs 1 to ${workersMax} workers.`);
  }
}

const workersMax = 50;
