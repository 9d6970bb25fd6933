/**
 * Simulates schedules that must run every due time once: a frequent one that catches up, a daily one with a backfill, and one
 * that follows the daily one. The input appears only when the faults are half over, so the first runs fail and are tried again.
 */
import { copyFileSync } from "node:fs";
import type { ScheduleRequest } from "@fanfold/protocol";
import type { JobSpec, JobSummary } from "@fanfold/scheduler";
import { pause } from "@fanfold/transport";
import { CoordinatorClient, isPassing } from "fanfold/internal";
import { Nemesis } from "./actors/nemesis.js";
import { Operator } from "./actors/operator.js";
import type { FaultPlan } from "./faults.js";
import { type Cluster, clusterToken } from "./machines/cluster.js";
import type { UserCode } from "./machines/user-code.js";

const periodMs = 10_000;
const faultsMs = 2 * periodMs;
const dayMs = 24 * 3_600_000;
const days = 4;
/** The first pause is then about two seconds. */
const retryForMs = 600_000;
const hangMs = 400_000;
const pollMs = 500;

export class BackfillLife {
  readonly snapshots = 0;
  readonly #cluster: Cluster;
  readonly #code: UserCode;
  readonly #spec: JobSpec;
  readonly #plan: FaultPlan;
  readonly #nemesis: Nemesis;
  /** The runs in the order of their submission. */
  #runs: readonly JobSummary[] = [];
  #backfilled: readonly number[] = [];

  /** The job must read one file. */
  constructor(job: { readonly code: UserCode; readonly spec: JobSpec }, cluster: Cluster, plan: FaultPlan) {
    const { spec, code } = job;
    const late = `${spec.out}.late`;
    this.#cluster = cluster;
    this.#code = code;
    this.#spec = { ...spec, bundle: code.digest, inputs: [late], options: { ...spec.options, force: true } };
    this.#plan = { ...plan, untilMs: faultsMs };
    this.#nemesis = new Nemesis(cluster, this.#plan);
    cluster.world.after(faultsMs / 2, () => copyFileSync(spec.inputs[0]!, late));
  }

  async run(): Promise<{ summary: JobSummary | undefined; failure: string | undefined }> {
    const { world } = this.#cluster;
    this.#cluster.taskLength = 1;
    this.#cluster.start();
    const operator = new Operator(this.#cluster, this.#plan);
    for (const work of [this.#follow(), operator.work(() => this.#nemesis.isOver)])
      work.catch((error: unknown) => world.fail(error as Error));
    this.#nemesis.begin();
    const isOver = (): boolean =>
      this.#fault !== undefined || (this.#nemesis.isOver && this.#lack === undefined);
    await world.run(isOver, faultsMs + hangMs);
    return { summary: this.#runs.at(-1), failure: this.#fault ?? this.#lack };
  }

  #runsOf(name: string): readonly JobSummary[] {
    return this.#runs.filter(({ schedule }) => schedule!.name === name);
  }

  get #fault(): string | undefined {
    for (const name of ["often", "daily", "next"]) {
      const runs = this.#runsOf(name);
      const repeated = runs.find((run, at) =>
        runs.slice(0, at).some((each) => isSuccessOf(each, dueOf(run))),
      );
      if (repeated !== undefined) return `the run ${repeated.id} of ${name} repeats a success`;
    }
    const firstTries = [...new Set(this.#runsOf("daily").map(dueOf))];
    return firstTries.every((dueMs, at) => dueMs === this.#backfilled[at])
      ? undefined
      : "the backfill has not begun its days oldest first";
  }

  /** Names a due time that has not succeeded yet. */
  get #lack(): string | undefined {
    const first = this.#runsOf("often")[0];
    if (first === undefined || this.#backfilled.length === 0) return "the schedules have not begun";
    const frequent = Array.from({ length: faultsMs / periodMs + 2 }, (_, n) => dueOf(first) + n * periodMs);
    const wanted = { often: frequent, daily: this.#backfilled, next: this.#backfilled };
    for (const [name, times] of Object.entries(wanted)) {
      const dueMs = times.find((each) => !this.#runsOf(name).some((run) => isSuccessOf(run, each)));
      if (dueMs !== undefined) return `${name} has no success for ${new Date(dueMs).toISOString()}`;
    }
    return undefined;
  }

  /** Sets the schedules, and then keeps listing their runs. After a lost answer, it repeats all requests. */
  async #follow(): Promise<void> {
    const { surroundings } = this.#cluster.process("client");
    const target = { coordinators: this.#cluster.urls, token: clusterToken, surroundings };
    const lastMs = (Math.floor(surroundings.clock.nowMs() / dayMs) - 1) * dayMs;
    // The daily schedule is due in the hour that lies farthest from now.
    const hour = (new Date(surroundings.clock.nowMs()).getUTCHours() + 12) % 24;
    const times = Array.from({ length: days }, (_, n) => lastMs - (days - 1 - n) * dayMs + hour * 3_600_000);
    const [from, to] = [times[0]!, lastMs].map((ms) => new Date(ms).toISOString().slice(0, 10));
    for (; ; await pause(surroundings.clock, pollMs)) {
      try {
        const client = await CoordinatorClient.connect(target);
        if (this.#backfilled.length === 0) {
          await client.request({ type: "putBundle", digest: this.#code.digest, code: this.#code.token });
          await client.request(this.#setting("often", { cron: "*/10 * * * * *" }));
          await client.request(this.#setting("daily", { cron: `0 ${hour} * * *` }));
          await client.request(this.#setting("next", { cron: "", after: "daily" }));
          const backfill = { from: from!, to: to!, isConfirmed: true };
          await client.request({
            type: "changeSchedule",
            name: "daily",
            action: "run",
            key: "once",
            backfill,
          });
          this.#backfilled = times;
        }
        for (; ; await pause(surroundings.clock, pollMs)) {
          const listed = await client.request({ type: "listJobs" });
          if (listed.type === "jobs") this.#runs = listed.jobs;
        }
      } catch (error) {
        if (!isPassing(error)) throw error;
      }
    }
  }

  #setting(name: string, timing: { readonly cron: string; readonly after?: string }): ScheduleRequest {
    // The runs stand for those of a table with a partition for each due time, so a later one does not end the tries of an earlier one.
    const options = { ...this.#spec.options, outputEffects: [] };
    const spec = { ...this.#spec, out: `${this.#spec.out}-${name}`, options };
    const policy = { catchUp: name === "often", retryForMs };
    return { type: "setSchedule", name, ...timing, timeZone: "UTC", policy, spec };
  }
}

const dueOf = ({ schedule }: JobSummary): number => schedule!.dueMs;

function isSuccessOf(run: JobSummary, dueMs: number): boolean {
  return run.state === "succeeded" && dueOf(run) === dueMs;
}
