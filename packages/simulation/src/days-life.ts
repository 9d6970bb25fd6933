/**
 * Simulates an operator's weeks with daily appends: outages, late input, moved times, pauses, backfills and runs by hand. The
 * days pass by leaps of the coordinators' clocks. In the end, each day must be in its output once, or be shown as open.
 */
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import type { ScheduleRequest } from "@fanfold/protocol";
import type { JobSpec, JobSummary, ScheduleSummary, SpecOptions } from "@fanfold/scheduler";
import { pause } from "@fanfold/transport";
import { CoordinatorClient, isPassing } from "fanfold/internal";
import { Nemesis } from "./actors/nemesis.js";
import { Operator } from "./actors/operator.js";
import type { FaultPlan } from "./faults.js";
import { type Cluster, clusterToken } from "./machines/cluster.js";
import type { UserCode } from "./machines/user-code.js";
import type { Chance } from "./world/chance.js";

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const faultsMs = 30_000;
const hangMs = 600_000;
const steps = 40;
const stepMs = { least: 100, most: 1_500 } as const;
const crons = ["0 0 * * *", "30 2 * * *", "0 12 * * *", "59 23 * * *"];
const once = { name: "days", key: "", knownBy: "folder" } as const;

/** The schedules by name. `stored` has the spec of an earlier release, and the outputs of `unkeyed` can take no key. */
const kinds: Readonly<Record<string, Partial<SpecOptions>>> = {
  period: { once, outputEffects: [], period: "day" },
  keyed: { once, outputEffects: ["adds"] },
  stored: { outputEffects: ["adds"] },
  unkeyed: { outputEffects: ["adds", "writesEarly"] },
};
const names = Object.keys(kinds);

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

export class DaysLife {
  readonly snapshots = 0;
  readonly #cluster: Cluster;
  readonly #code: UserCode;
  readonly #spec: JobSpec;
  readonly #plan: FaultPlan;
  readonly #nemesis: Nemesis;
  readonly #chance: Chance;
  readonly #surroundings: ReturnType<Cluster["process"]>["surroundings"];
  /** Only a pause may make a schedule miss a day. */
  readonly #paused = new Set<string>();
  #client: CoordinatorClient | undefined;
  #leapMs = 0;

  /** The job must read one file, and write one line that begins with its `period`, or else with the day of its `dueTime`. */
  constructor(job: { readonly code: UserCode; readonly spec: JobSpec }, cluster: Cluster, plan: FaultPlan) {
    this.#cluster = cluster;
    this.#code = job.code;
    this.#spec = job.spec;
    this.#plan = { ...plan, untilMs: faultsMs };
    this.#nemesis = new Nemesis(cluster, this.#plan);
    this.#chance = cluster.world.chance("days");
    this.#surroundings = cluster.process("client").surroundings;
  }

  async run(): Promise<{ summary: JobSummary | undefined; failure: string | undefined }> {
    const { world } = this.#cluster;
    this.#cluster.taskLength = 1;
    this.#cluster.start();
    let faults: readonly string[] | undefined;
    const life = this.#live().then((found) => {
      faults = found;
    });
    for (const work of [life, new Operator(this.#cluster, this.#plan).work(() => this.#nemesis.isOver)])
      work.catch((error: unknown) => world.fail(error as Error));
    this.#nemesis.begin();
    await world.run(() => faults !== undefined, faultsMs + hangMs);
    return {
      summary: undefined,
      failure: faults ? faults[0] : "the schedules have not run all that was due",
    };
  }

  async #live(): Promise<string[]> {
    const { clock } = this.#surroundings;
    this.#setInput(true);
    for (const name of names) await this.#ask(this.#setting(name));
    const firstMs = this.#nowMs + dayMs;
    for (let step = 0; step < steps; step += 1) {
      await this.#act(this.#chance.pick(names)).catch((error: unknown) => {
        if (!["USAGE", "OUTPUT_BUSY"].includes(FanfoldError.from(error).code)) throw error;
      });
      await pause(clock, this.#chance.between(stepMs.least, stepMs.most));
    }
    this.#nemesis.heal();
    this.#setInput(true);
    for (const name of names) await this.#ask({ type: "changeSchedule", name, action: "resume" });
    const count = Math.floor((this.#nowMs - firstMs) / dayMs);
    const days = Array.from({ length: count }, (_, n) => dayOf(firstMs + n * dayMs));
    this.#leap(dayMs);
    const faults: string[] = [];
    for (const name of names) faults.push(...this.#faultsOf(await this.#settled(name), days));
    return faults;
  }

  async #act(name: string): Promise<unknown> {
    const [chance, change] = [this.#chance, { type: "changeSchedule", name } as const];
    const key = `k${chance.below(2 ** 30)}`;
    if (chance.happens(0.3)) return this.#leap(chance.between(1, chance.happens(0.3) ? 72 : 12) * hourMs);
    switch (chance.pick(["run", "run", "backfill", "move", "move", "submit", "late", "pause"] as const)) {
      case "run":
        return await this.#ask({ ...change, action: "run", key });
      case "backfill": {
        const [from, to] = [dayOf(this.#nowMs - 3 * dayMs), dayOf(this.#nowMs - dayMs)];
        // Without keys, a confirmation asks for the rows again.
        const isConfirmed = name !== "unkeyed" && chance.happens(0.5);
        return await this.#ask({ ...change, action: "run", key, backfill: { from, to, isConfirmed } });
      }
      case "move":
        return await this.#ask({ type: "updateSchedule", name, cron: chance.pick(crons) });
      case "submit":
        return await this.#ask(this.#setting(name));
      case "late":
        return this.#setInput(!existsSync(this.#input));
      case "pause":
        this.#paused.add(name);
        return await this.#ask({ ...change, action: chance.pick(["pause", "resume"] as const) });
    }
  }

  #faultsOf({ name, out, dueTimes = [] }: ScheduleSummary, days: readonly string[]): string[] {
    const files = existsSync(out!) ? readdirSync(out!).filter((file) => file.startsWith("part-")) : [];
    const published = files.flatMap(
      (file) => readFileSync(join(out!, file), "utf8").match(/^[\d-]{10}/gm) ?? [],
    );
    return [...new Set([...days, ...published])].flatMap((day) => {
      const count = published.filter((each) => each === day).length;
      const shown = dueTimes.filter((each) => each.day === day);
      if (count > 1) return `${name} has ${day} ${count} times`;
      if (shown.length > 1) return `${name} shows ${day} ${shown.length} times`;
      if (count === 0 && !shown[0]?.isOpen) return `${name} lacks ${day}, and does not show that`;
      return shown[0]?.state === "missed" && !this.#paused.has(name)
        ? `${name} has not caught up on ${day}`
        : [];
    });
  }

  /** Waits until nothing runs or waits. The clocks leap to each try that waits. */
  async #settled(name: string): Promise<ScheduleSummary> {
    for (; ; await pause(this.#surroundings.clock, stepMs.most)) {
      const [schedule] = await this.#ask({ type: "getSchedule", name });
      const busy = schedule!.dueTimes!.filter(({ state }) => state === "waiting" || state === "running");
      if (busy.length === 0) return schedule!;
      this.#leap(Math.max(0, (busy[0]!.retryMs ?? 0) - this.#nowMs));
    }
  }

  #setting(name: string): ScheduleRequest {
    const options = { ...this.#spec.options, mode: "append" as const, ...kinds[name] };
    const place = { bundle: this.#code.digest, inputs: [this.#input], out: `${this.#spec.out}-${name}` };
    const policy = { retryForMs: this.#chance.pick([0, 6 * hourMs]) };
    const timing = { cron: this.#chance.pick(crons), timeZone: "UTC" };
    return { type: "setSchedule", name, ...timing, policy, spec: { ...this.#spec, ...place, options } };
  }

  /** Repeats the request after a lost answer. */
  async #ask(request: ScheduleRequest): Promise<readonly ScheduleSummary[]> {
    const target = {
      coordinators: this.#cluster.urls,
      token: clusterToken,
      surroundings: this.#surroundings,
    };
    for (; ; await pause(target.surroundings.clock, stepMs.least)) {
      try {
        this.#client ??= await CoordinatorClient.connect(target);
        if (request.type === "setSchedule")
          await this.#client.request({
            type: "putBundle",
            digest: this.#code.digest,
            code: this.#code.token,
          });
        const result = await this.#client.request(request);
        return result.type === "schedules" ? result.schedules : [];
      } catch (error) {
        if (!isPassing(error)) throw error;
        this.#client = undefined;
      }
    }
  }

  get #input(): string {
    return `${this.#spec.out}.input`;
  }

  #setInput(exists: boolean): void {
    if (exists) copyFileSync(this.#spec.inputs[0]!, this.#input);
    else rmSync(this.#input);
  }

  get #nowMs(): number {
    return this.#surroundings.clock.nowMs() + this.#leapMs;
  }

  #leap(ms: number): void {
    const { world, coordinators } = this.#cluster;
    this.#leapMs += Math.round(ms);
    for (const { name } of coordinators) world.clockErrorsMs.set(name, this.#leapMs);
  }
}
