/**
 * Simulates a cluster that runs the job by a schedule. The seed's faults last for several due times, and the
 * coordinators' clocks jump meanwhile. The runs are then checked against the times of the expression. A second
 * schedule follows the first, and its runs are checked against the successes.
 */
import { isFinalState, type JobSpec, type JobSummary, type ScheduleSummary } from "@fanfold/scheduler";
import { pause } from "@fanfold/transport";
import { CoordinatorClient, isPassing } from "fanfold/internal";
import { Nemesis } from "./actors/nemesis.js";
import { Operator } from "./actors/operator.js";
import { throttle } from "./actors/throttle.js";
import type { FaultPlan } from "./faults.js";
import { type Cluster, clusterToken } from "./machines/cluster.js";
import type { UserCode } from "./machines/user-code.js";

const cron = "*/4 * * * * *";
const periodMs = 4_000;
const faultsMs = 5 * periodMs;
/** A clock is wrong by up to this much, and so can go back over several due times. */
const clockErrorMsMax = 1.5 * periodMs;
/** The times of jobs do not follow a step under 100 ms, which the leader takes for noise. With larger steps, they can be checked exactly. */
const clockErrorUnitMs = 107;
const clockStepEveryMs = { least: 300, most: 4_000 } as const;
/** After the faults, this many runs in a row must start on time and succeed. */
const calmRuns = 3;
const onTimeMs = 1_000;
const hangMs = 180_000;
const pollMs = 200;

export class ScheduleLife {
  readonly snapshots = 0;
  readonly #cluster: Cluster;
  readonly #code: UserCode;
  readonly #spec: JobSpec;
  readonly #plan: FaultPlan;
  readonly #nemesis: Nemesis;
  /** The runs as last listed, in the order of their submission. */
  #runs: readonly JobSummary[] = [];
  #runsUnderFaults = 0;
  #failure: string | undefined;

  constructor(job: { readonly code: UserCode; readonly spec: JobSpec }, cluster: Cluster, plan: FaultPlan) {
    this.#cluster = cluster;
    this.#code = job.code;
    this.#spec = { ...job.spec, bundle: job.code.digest, options: { ...job.spec.options, force: true } };
    this.#plan = { ...plan, untilMs: faultsMs };
    this.#nemesis = new Nemesis(cluster, this.#plan);
  }

  async run(): Promise<{ summary: JobSummary | undefined; failure: string | undefined }> {
    const { world } = this.#cluster;
    this.#cluster.start();
    const operator = new Operator(this.#cluster, this.#plan);
    for (const work of [this.#follow(), operator.work(() => this.#nemesis.isOver)])
      work.catch((error: unknown) => world.fail(error as Error));
    this.#nemesis.begin();
    const endThrottling = throttle(this.#cluster, this.#plan);
    this.#stepClocks();
    // Long tasks and slow disks make runs overlap their next due time, which is then skipped by design. So they end with the faults.
    world.after(faultsMs, () => {
      this.#cluster.taskLength = 1;
      endThrottling();
    });
    const hasEnded = await world.run(() => this.#failure !== undefined || this.#isCalm, faultsMs + hangMs);
    const late = "the runs did not start at each due time again, long after all faults had stopped";
    return { summary: this.#runs.at(-1), failure: hasEnded ? this.#failure : late };
  }

  #stepClocks(): void {
    const { world, coordinators } = this.#cluster;
    const chance = world.chance("clocks");
    const step = (): void => {
      if (this.#nemesis.isOver) {
        world.clockErrorsMs.clear();
        return;
      }
      const { name } = chance.happens(0.5)
        ? chance.pick(coordinators)
        : (this.#cluster.believedLeader ?? coordinators[0]!);
      const drawnMs = chance.between(-clockErrorMsMax, clockErrorMsMax);
      const errorMs = Math.trunc(drawnMs / clockErrorUnitMs) * clockErrorUnitMs;
      world.note(`the clock of ${name} is ${errorMs} ms ahead`);
      world.clockErrorsMs.set(name, errorMs);
      world.after(chance.between(clockStepEveryMs.least, clockStepEveryMs.most), step);
    };
    step();
  }

  get #isCalm(): boolean {
    const last = this.#runs.slice(this.#runsUnderFaults).filter(isTimed).slice(-calmRuns);
    const followed = this.#runs.filter((run) => !isTimed(run)).map(dueOf);
    const isRegular = ({ schedule, state, times }: JobSummary, at: number): boolean =>
      state === "succeeded" &&
      followed.includes(schedule!.dueMs) &&
      times.submittedMs - schedule!.dueMs < onTimeMs &&
      schedule!.dueMs === last[0]!.schedule!.dueMs + at * periodMs;
    return last.length === calmRuns && last.every(isRegular);
  }

  /** Sets the schedule, and then keeps listing its runs. */
  async #follow(): Promise<void> {
    const { surroundings } = this.#cluster.process("client");
    const target = { coordinators: this.#cluster.urls, token: clusterToken, surroundings };
    for (let isSet = false; ; await pause(surroundings.clock, pollMs)) {
      try {
        const client = await CoordinatorClient.connect(target);
        if (!isSet) {
          await client.request({ type: "putBundle", digest: this.#code.digest, code: this.#code.token });
          const often = {
            type: "setSchedule",
            name: "often",
            cron,
            timeZone: "UTC",
            spec: this.#spec,
          } as const;
          const spec = { ...this.#spec, out: `${this.#spec.out}-next` };
          // The first schedule is not due until its follower exists, so that every success counts.
          await client.request({ ...often, cron: "0 0 29 2 *" });
          await client.request({ ...often, name: "next", cron: "", after: "often", spec });
          await client.request({ type: "updateSchedule", name: "often", cron });
          isSet = true;
        }
        for (; ; await pause(surroundings.clock, pollMs)) {
          const success = this.#runs.findLast((run) => isTimed(run) && run.state === "succeeded");
          const next = await client.request({ type: "getSchedule", name: "next" });
          if (success && next.type === "schedules") this.#failure ??= lossOf(success, next.schedules[0]!);
          const listed = await client.request({ type: "listJobs" });
          if (listed.type === "jobs") this.#see(listed.jobs);
        }
      } catch (error) {
        if (!isPassing(error)) throw error;
      }
    }
  }

  #see(runs: readonly JobSummary[]): void {
    const lost = this.#runs.find(({ id }, at) => runs[at]?.id !== id);
    this.#failure ??=
      lost === undefined
        ? (faultOf(runs.filter(isTimed)) ?? followerFaultOf(runs))
        : `the run ${lost.id} was lost`;
    this.#runs = runs;
    if (!this.#nemesis.isOver) this.#runsUnderFaults = runs.length;
  }
}

const isTimed = ({ schedule }: JobSummary): boolean => schedule!.name === "often";
const dueOf = ({ schedule }: JobSummary): number => schedule!.dueMs;

/** From the moment of a success, the follower must have started its run or be due. */
function lossOf(success: JobSummary, { nextMs, runs }: ScheduleSummary): string | undefined {
  return (nextMs ?? runs?.[0]?.dueMs ?? 0) >= dueOf(success)
    ? undefined
    : `the success of ${success.id} was not followed`;
}

/** Uses only the order of the submissions, because the clocks are wrong. */
function followerFaultOf(runs: readonly JobSummary[]): string | undefined {
  let previous: JobSummary | undefined;
  for (const [at, run] of runs.entries()) {
    if (isTimed(run)) continue;
    const earlier = runs.slice(0, at).filter(isTimed);
    const cause = earlier.findIndex((each) => dueOf(each) === dueOf(run));
    if (earlier[cause]?.state !== "succeeded") return `the run ${run.id} follows no success`;
    // The last of the earlier runs may have succeeded only after this one started.
    if (earlier.slice(cause + 1, -1).some(({ state }) => state === "succeeded"))
      return `the run ${run.id} does not follow the latest success`;
    if (previous && dueOf(previous) >= dueOf(run)) return `a success has started a second job, ${run.id}`;
    if (previous && !isFinalState(previous.state)) return `the run ${previous.id} overlaps the next`;
    previous = run;
  }
  return undefined;
}

function faultOf(runs: readonly JobSummary[]): string | undefined {
  for (const [at, { schedule, times, state }] of runs.entries()) {
    const { dueMs } = schedule!;
    const due = new Date(dueMs).toISOString();
    if (dueMs % periodMs !== 0) return `a run has started for ${due}, which is no due time`;
    if (dueMs <= (runs[at - 1]?.schedule?.dueMs ?? 0)) return `the due time ${due} has started a job again`;
    // Both times come from the clock of the leader that started the run.
    if (times.submittedMs < dueMs) return `the run of ${due} has started early`;
    if (times.submittedMs >= dueMs + periodMs)
      return `the run of ${due} was made up, although a later one was due`;
    if (at < runs.length - 1 && !isFinalState(state)) return `the run of ${due} overlaps the next`;
  }
  return undefined;
}
