/**
 * Simulates one life of a cluster: starts it, submits the job, applies the seed's faults, repairs everything, and
 * checks the result.
 */
import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import { isFinalState, type JobSpec, type JobSummary } from "@fanfold/scheduler";
import { readManifest } from "@fanfold/stores";
import { pause } from "@fanfold/transport";
import { CoordinatorClient, isPassing } from "fanfold/internal";
import { Nemesis } from "./actors/nemesis.js";
import { Onlooker } from "./actors/onlooker.js";
import { Operator } from "./actors/operator.js";
import { runRival } from "./actors/rival.js";
import { throttle } from "./actors/throttle.js";
import { BackfillLife } from "./backfill-life.js";
import { DaysLife } from "./days-life.js";
import { type FaultPlan, type Faults, planFaults } from "./faults.js";
import { HangLife } from "./hang-life.js";
import { Cluster, clusterToken } from "./machines/cluster.js";
import type { HangKind } from "./machines/held-calls.js";
import { ProcessEnded } from "./machines/process-global.js";
import type { UserCode } from "./machines/user-code.js";
import { outputDifference } from "./output-difference.js";
import { ScheduleLife } from "./schedule-life.js";
import { type SequentialRun, sourcesOf } from "./sequential-run.js";
import { Trace } from "./world/trace.js";
import { World } from "./world/world.js";

/**
 * How long to wait for the job after all faults are repaired. If it has not ended by then, it counts as hung.
 * The slowest seed took half of this time.
 */
const hangMs = 180_000;
/** On throttled disks, a job counts as hung only if it starts no new task for this many syncs more. */
const hangSyncs = 60;
/** How long after the end of a job the workers must have removed its files. */
const cleanUpMs = 30_000;
const stepMs = 100;
/**
 * The stack trace limit, Node's default. Error stacks are logged, so a test runner with longer ones must not
 * change the run.
 */
const stackFrames = 10;
const pollMs = 100;
/** Among the seeds with network cuts, the fraction in which some or all workers can only dial out. */
const edgeShare = 0.2;
/** Among the seeds with slow hosts and long tasks, the fraction with a second job. */
const rivalShare = 0.6;

export interface SeedOptions {
  readonly seed: number;
  readonly faults: Faults;
  readonly coordinators: number;
  readonly workers: number;
  readonly slots: number;
  /** An empty or missing folder. It is removed afterwards. */
  readonly dir: string;
  readonly keepsTrace: boolean;
  readonly isScheduled: boolean | "backfill" | "days";
  readonly hangs?: HangKind | undefined;
}

export interface SimulatedJob {
  readonly code: UserCode;
  readonly spec: JobSpec;
  readonly expected: SequentialRun;
  /** Whether the code asks for the time or for random numbers. */
  readonly isImpure: boolean;
}

export interface SeedResult {
  readonly seed: number;
  /** How the job ended; `undefined` if it did not. */
  readonly state: JobSummary["state"] | undefined;
  /** Describes the fault that was found; `undefined` if there is none. */
  readonly failure: string | undefined;
  /** Why the job failed, if it had a valid reason. */
  readonly error: ErrorReport | undefined;
  /** The SHA-256 of all events. Two runs with the same hash had the same course. */
  readonly traceHash: string;
  readonly events: number;
  readonly trace: readonly string[];
  readonly virtualMs: number;
  /** How many snapshots of the cluster were taken. Each must be consistent. */
  readonly snapshots: number;
  /** How many runs of tasks were repetitions. */
  readonly repeats: number;
  /** How often the job was rolled back. */
  readonly rollbacks: number;
  /** Calls of the job's code whose results differ between runs. */
  readonly impurities: ReadonlyMap<string, number>;
}

export async function runSeed(job: SimulatedJob, options: SeedOptions): Promise<SeedResult> {
  const trace = new Trace(options.keepsTrace);
  const world = new World(options.seed, trace);
  const plan = planFaults(options.faults, options.coordinators, world.chance("plan"));
  const cluster = new Cluster(
    world,
    {
      ...options,
      ...plan,
      ...(options.hangs && { taskLength: 1, leaseMs: 10_000 }),
      inputs: sourcesOf(job.spec).flatMap(({ inputs }) => inputs),
    },
    job.code,
  );
  const onStray = (thrown: unknown): void => {
    // Errors of a simulated process that has ended are expected.
    if (!(thrown instanceof ProcessEnded)) world.stray(thrown);
  };
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = stackFrames;
  process.on("unhandledRejection", onStray);
  // Replaces the handlers of the process, because the command's own ones would end it. Other code of this thread
  // shares them.
  const isFirst = !process.hasUncaughtExceptionCaptureCallback();
  if (isFirst) process.setUncaughtExceptionCaptureCallback(onStray);
  mkdirSync(join(options.dir, "out"), { recursive: true });
  let summary: JobSummary | undefined;
  let failure: string | undefined;
  let snapshots = 0;
  let rollbacks = 0;
  try {
    const scheduled = { code: job.code, spec: { ...job.spec, out: join(options.dir, "out", "result") } };
    const life = options.isScheduled
      ? new scheduledLives[`${options.isScheduled}`](scheduled, cluster, plan)
      : options.hangs
        ? new HangLife({ ...scheduled, expectedDir: job.expected.out, kind: options.hangs }, cluster)
        : new Life(job, cluster, plan, options.dir);
    ({ summary, failure } = await life.run());
    snapshots = life.snapshots;
    if (life instanceof Life) rollbacks = life.rollbacks;
  } catch (error) {
    failure = `the cluster broke: ${FanfoldError.from(error).message}`;
  } finally {
    for (const host of cluster.hosts) host.process?.end();
    process.off("unhandledRejection", onStray);
    if (isFirst) process.setUncaughtExceptionCaptureCallback(null);
    Error.stackTraceLimit = stackTraceLimit;
    rmSync(options.dir, { recursive: true, force: true });
  }
  return {
    seed: options.seed,
    state: summary?.state,
    failure,
    error: summary?.error ?? undefined,
    traceHash: trace.digest(),
    events: trace.count,
    trace: trace.lines,
    virtualMs: world.nowMs,
    snapshots,
    repeats: repeatsOf(cluster),
    rollbacks,
    impurities: cluster.impurities,
  };
}

const scheduledLives = { true: ScheduleLife, backfill: BackfillLife, days: DaysLife } as const;

function repeatsOf({ runs }: Cluster): number {
  return [...runs.values()].reduce((sum, count) => sum + count - 1, 0);
}

/** Options with which the first failure ends the job, and it can be resumed. */
const resumable = { maxAttempts: 1, keepMs: 24 * 3_600_000 } as const;
/**
 * The maximum number of times that the simulated user resumes a failed job. Fewer crashes than this are
 * injected, so further failures come from the job's own code.
 */
const resumedMax = 10;

class Life {
  readonly #job: SimulatedJob;
  readonly #cluster: Cluster;
  readonly #out: string;
  readonly #nemesis: Nemesis;
  readonly #plan: FaultPlan;
  /** How often the job has been resumed. */
  #resumed = 0;
  /** How often the job was rolled back before its last resume. */
  #earlierRollbacks = 0;
  #jobId: string | undefined;
  /**
   * What went wrong with the competing job of a second user (see `rival.ts`); `null` while it runs, and
   * undefined if nothing did.
   */
  #rivalFailure: string | null | undefined;
  #summary: JobSummary | undefined;
  /** How many snapshots of the running cluster were taken and checked. */
  snapshots = 0;

  constructor(job: SimulatedJob, cluster: Cluster, plan: FaultPlan, dir: string) {
    this.#job = job;
    this.#cluster = cluster;
    this.#out = join(dir, "out", "result");
    this.#nemesis = new Nemesis(cluster, plan);
    this.#plan = plan;
  }

  async run(): Promise<{ summary: JobSummary | undefined; failure: string | undefined }> {
    const { world } = this.#cluster;
    this.#hideWorkers();
    this.#cluster.start();
    this.#follow().catch((error: unknown) => world.fail(error as Error));
    const onlooker = new Onlooker(this.#cluster);
    onlooker.watch(() => this.#summary !== undefined).catch((error: unknown) => world.fail(error as Error));
    new Operator(this.#cluster, this.#plan)
      .work(() => this.#nemesis.isOver)
      .catch((error: unknown) => world.fail(error as Error));
    this.#nemesis.begin();
    const endThrottling = throttle(this.#cluster, this.#plan);
    this.#startRival();
    if (this.#job.isImpure) this.#nemesis.killThroughout(this.#job.expected.tasks);
    const isOver = (): boolean => this.#summary !== undefined && this.#rivalFailure !== null;
    await world.run(() => isOver() || this.#nemesis.isOver, Number.POSITIVE_INFINITY);
    this.#nemesis.heal();
    const ended = await this.#ends(isOver);
    endThrottling();
    if (!ended)
      return { summary: undefined, failure: "the job did not end, long after all faults had stopped" };
    const leftovers = await this.#cleanedUp();
    this.snapshots = onlooker.snapshots;
    return {
      summary: this.#summary,
      failure:
        this.#judge() ?? this.#rivalFailure ?? leftovers ?? onlooker.violation ?? this.#repeatedTooMuch(),
    };
  }

  get rollbacks(): number {
    return this.#earlierRollbacks + (this.#summary?.rollbacks ?? 0);
  }

  async #ends(isOver: () => boolean): Promise<boolean> {
    const { world, runs } = this.#cluster;
    const { throttleMs = 0 } = this.#plan;
    for (;;) {
      const started = runs.size;
      if (await world.run(isOver, world.nowMs + hangMs + hangSyncs * throttleMs)) return true;
      if (throttleMs === 0 || runs.size === started) return false;
    }
  }

  #startRival(): void {
    const { world } = this.#cluster;
    const { code, spec, expected } = this.#job;
    const chance = world.chance("rival");
    // Short tasks end before anybody would preempt them.
    if (this.#plan.slowEveryMs === undefined || this.#plan.taskLength < 10 || !chance.happens(rivalShare))
      return;
    const out = join(dirname(dirname(this.#out)), "rival");
    const options = {
      ...spec.options,
      keepMs: 0,
      priority: 1 + chance.below(3),
      maxSlots: 1 + chance.below(6),
    };
    this.#rivalFailure = null;
    this.#nemesis.blows.push([]);
    runRival(this.#cluster, code, { ...spec, out, options }).then(
      ({ state, error }) => {
        const fault =
          state === "succeeded"
            ? outputDifference(expected.out, out)
            : isLegitimate(error)
              ? undefined
              : (error?.message ?? state);
        this.#rivalFailure = fault && `the second job went wrong: ${fault}`;
      },
      (error: unknown) => world.fail(error as Error),
    );
  }

  #hideWorkers(): void {
    const { world, workers, network } = this.#cluster;
    const chance = world.chance("edge");
    if (this.#plan.cutEveryMs === undefined || !chance.happens(edgeShare)) return;
    for (const { name } of workers.slice(0, 1 + chance.below(workers.length))) {
      world.note(`${name} can only dial out`);
      network.behindNat.add(name);
      this.#nemesis.blows.push([name]);
    }
  }

  /** Submits the job and asks for it until it is over, like a user who loses the connection now and then. */
  async #follow(): Promise<void> {
    const { surroundings } = this.#cluster.process("client");
    const target = { coordinators: this.#cluster.urls, token: clusterToken, surroundings };
    for (;;) {
      try {
        const client = await CoordinatorClient.connect(target);
        this.#summary = await this.#followBy(client, () => pause(surroundings.clock, pollMs));
        client.close();
        return;
      } catch (error) {
        if (!isPassing(error)) throw error;
        await pause(surroundings.clock, pollMs);
      }
    }
  }

  async #followBy(client: CoordinatorClient, rest: () => Promise<void>): Promise<JobSummary> {
    const { code, spec } = this.#job;
    await client.request({ type: "putBundle", digest: code.digest, code: code.token });
    const { shuffleReplicas, executorCrashes } = this.#plan;
    // Backups of slow tasks would count as repetitions, and so would the prefetching attempts that a drain ends.
    const { sparesWorkers, drainEveryMs } = this.#plan;
    const once = sparesWorkers
      ? { backups: false, ...(drainEveryMs !== undefined && { earlyFetch: false }) }
      : {};
    const options = { shuffleReplicas, ...spec.options, ...once, ...(executorCrashes > 0 ? resumable : {}) };
    const submitted = { ...spec, bundle: code.digest, out: this.#out, options };
    const answer = await client.request({ type: "submit", key: "simulated", spec: submitted });
    if (answer.type !== "accepted")
      throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${answer.type}.`);
    this.#jobId ??= answer.jobId;
    if (answer.jobId !== this.#jobId)
      throw new Error(`the acknowledged job ${this.#jobId} was lost, or its key was`);
    for (;;) {
      const { jobId } = answer;
      const found = await client.request({ type: "getJob", jobId });
      if (found.type === "job" && isFinalState(found.job.state)) {
        const { keptUntilMs, error } = found.job;
        if (keptUntilMs === undefined) return found.job;
        const goesOn = isLegitimate(error) && this.#resumed < resumedMax && executorCrashes > 0;
        if (goesOn) this.#resumed += 1;
        if (goesOn) this.#earlierRollbacks += found.job.rollbacks ?? 0;
        await client.request({ type: goesOn ? "resume" : "cancel", jobId });
      }
      await rest();
    }
  }

  #judge(): string | undefined {
    const { expected } = this.#job;
    const summary = this.#summary;
    if (summary === undefined) return "the job did not end";
    const isThere = existsSync(this.#out);
    if (summary.state !== "succeeded") {
      if (isThere) return `the job ${summary.state}, but its output exists`;
      return isLegitimate(summary.error)
        ? undefined
        : `the job ${summary.state}: ${summary.error?.message ?? ""}`;
    }
    if (!isThere) return "the job succeeded, but there is no output";
    const difference = outputDifference(expected.out, this.#out);
    if (difference !== undefined) return `the output is wrong: ${difference}`;
    return this.#publishedOnce(summary) ?? this.#countedTwice(summary);
  }

  /**
   * A silent leader may cost no work, and neither may a drain with enough time. Any other fault may cost the attempts that run meanwhile, and one that hits a worker
   * also the tasks of that worker.
   */
  #repeatedTooMuch(): string | undefined {
    const { sparesWorkers, executorCrashes, publishCrashes, lossRate } = this.#plan;
    const { tasksOf, slots } = this.#cluster;
    const busiest = Math.max(0, ...[...tasksOf.values()].map(({ size }) => size));
    const costOf = (hosts: readonly string[]): number =>
      hosts.reduce((sum, host) => sum + (tasksOf.get(host)?.size ?? 0), slots);
    // These faults may hit any worker. Backups of slow tasks need no fault, and count as one more.
    const unplaced = executorCrashes + publishCrashes + (lossRate > 0 ? 1 : 0) + 1;
    const allowed = this.#nemesis.blows.reduce((sum, hosts) => sum + costOf(hosts), unplaced * busiest);
    // The job's own code may fail, and is tried again.
    const failed = this.#summary?.stages.reduce((sum, stage) => sum + stage.failed, 0) ?? 0;
    // After a fallback or a rollback, each task may run once more.
    const stages = this.#summary?.stages ?? [];
    const restarts = (this.#job.expected.hasFallenBack ? 1 : 0) + this.rollbacks;
    const replanned = restarts * stages.reduce((sum, { tasks }) => sum + tasks, 0);
    const bound = (sparesWorkers ? 0 : allowed) + failed + replanned;
    const repeats = repeatsOf(this.#cluster);
    return repeats <= bound
      ? undefined
      : `${repeats} runs of tasks were repeated, but at most ${bound} may be`;
  }

  /** Checks that the output was prepared once, after the last task and before the logged decision. */
  #publishedOnce({ id, times, stages }: JobSummary): string | undefined {
    const { jobId, createdAt } = readManifest(this.#out);
    if (jobId !== id) return `the output is that of job ${jobId}, not ${id}`;
    const madeMs = Date.parse(createdAt);
    const doneMs = Math.max(...stages.map(({ finishedMs }) => finishedMs ?? 0));
    const decidedMs = times.committedMs ?? 0;
    if (doneMs <= madeMs && madeMs <= decidedMs) return undefined;
    const decided = new Date(decidedMs).toISOString();
    return `published by a preparation of ${createdAt}, and not of before the decision of ${decided}`;
  }

  /** Checks that counters and records come from one attempt per task. */
  #countedTwice(summary: JobSummary): string | undefined {
    const { counters, recordsIn } = this.#job.expected;
    const names = new Set([...Object.keys(counters), ...Object.keys(summary.counters)]);
    for (const name of names) {
      const found = summary.counters[name] ?? 0;
      const wanted = counters[name] ?? 0;
      if (found !== wanted) return `the counter ${name} is ${found}, not ${wanted}`;
    }
    const maps = summary.stages.filter(({ kind }) => kind === "map");
    const mapped = maps.reduce((sum, { metrics }) => sum + (metrics["recordsIn"] ?? 0), 0);
    return mapped === recordsIn ? undefined : `${mapped} records were mapped, not ${recordsIn}`;
  }

  /** Checks that the job's files are removed some time after its end. */
  async #cleanedUp(): Promise<string | undefined> {
    const { world } = this.#cluster;
    const untilMs = world.nowMs + cleanUpMs;
    for (;;) {
      const left = this.#leftovers();
      if (left.length === 0) return undefined;
      if (world.nowMs >= untilMs) return `files are left: ${left.join(", ")}`;
      await world.run(() => false, world.nowMs + stepMs);
    }
  }

  #leftovers(): string[] {
    const name = this.#out.slice(dirname(this.#out).length + 1);
    const beside = readdirSync(dirname(this.#out)).filter((entry) => entry !== name);
    const stored = this.#cluster.workers.flatMap((worker) => {
      const jobs = join(this.#cluster.dataDirOf(worker), "jobs");
      return existsSync(jobs) ? readdirSync(jobs).map((job) => `${worker.name}/jobs/${job}`) : [];
    });
    return [...beside, ...stored];
  }
}

/** Errors that may end a job on such a bad cluster. Any other error is a bug, here or in the job. */
const legitimate: ReadonlySet<string> = new Set(["EXECUTOR_EXITED"]);

function isLegitimate(error: ErrorReport | null): boolean {
  return error !== null && legitimate.has(error.code);
}
