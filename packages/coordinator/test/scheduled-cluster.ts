/** The leader's service on a real job table, with a clock and a log that the test controls. */
import { encodeValue } from "@fanfold/records";
import {
  type Command,
  type DueRun,
  type JobSpec,
  JobTable,
  type OutputEffect,
  type RunPolicy,
  type ScheduleSummary,
  type SpecOptions,
  type TableEvent,
  upgradeScheduleSpec,
} from "@fanfold/scheduler";
import { expect } from "vitest";
import {
  ScheduleService,
  type ScheduleServiceDependencies,
  type ScheduleUser,
} from "../src/schedules/schedule-service.js";

export const minuteMs = 60_000;
export const hourMs = 3_600_000;
const splits = { type: "splits" } as const;

export function specOf(
  name: string,
  outputEffects: readonly OutputEffect[],
  options: Partial<SpecOptions> = {},
): JobSpec {
  return {
    name,
    owner: "ann",
    bundle: "b".repeat(64),
    plan: { stages: [{ id: 0, kind: "map", input: splits, output: { type: "sink" }, after: [] }] },
    inputs: ["/in"],
    reader: { kind: "textLines" } as JobSpec["reader"],
    out: `/${name}`,
    options: {
      memoryBytes: 2 ** 26,
      force: false,
      collectRecords: false,
      outputEffects,
      keepMs: hourMs,
      ...options,
    },
    params: encodeValue({ dueTime: "" }),
  };
}

export class Cluster {
  table: JobTable = new JobTable();
  nowMs: number;
  /** The due times of each schedule's runs, in the order of their starts. */
  readonly started: Record<string, string[]> = {};
  /** The sender of all requests. */
  user: ScheduleUser = { by: "ann", isAdmin: false };
  #ids = 0;
  #isDeciding = true;
  #service = this.#newLeader();

  constructor(now: string) {
    this.nowMs = Date.parse(now);
    this.apply({ type: "noticesChanged", atMs: 0, isOn: true, delivered: [] });
  }

  #newLeader(): ScheduleService {
    const log = {
      propose: (command: Command) => void (this.#isDeciding && this.apply(command)),
      confirm: async () => undefined,
    };
    return new ScheduleService({
      log: Object.defineProperty(log, "table", { get: () => this.table }),
      nodeLog: { error: (_fields: unknown, text: string) => expect.fail(text) },
      surroundings: { clock: { nowMs: () => this.nowMs }, randomBytes: () => Buffer.from(`r${this.#ids++}`) },
      submit: async (job: { spec: JobSpec; run?: DueRun }) => {
        const events = this.apply({
          type: "jobSubmitted",
          jobId: `j${this.#ids++}`,
          atMs: this.nowMs,
          ...job,
        });
        const refused = events.find((event) => event.type === "jobRefused");
        if (refused && job.run?.kind === "byHand") return { ok: false, error: refused.error };
        expect(events).toMatchObject(
          expect.arrayContaining([expect.objectContaining({ type: "jobAccepted" })]),
        );
        const { name, dueMs } = job.spec.schedule!;
        this.started[name] = [...(this.started[name] ?? []), new Date(dueMs).toISOString().slice(5, 16)];
        return { ok: true };
      },
    } as unknown as ScheduleServiceDependencies);
  }

  /** The next leader has only a snapshot. */
  changeLeader(): void {
    this.table = JobTable.fromSnapshot(structuredClone(this.table.toSnapshot()));
    this.#service = this.#newLeader();
  }

  apply(command: Command): TableEvent[] {
    const events = this.table.apply(command);
    this.#service.decided(command, events);
    return events;
  }

  set(
    name: string,
    effects: readonly OutputEffect[] = [],
    more: RunPolicy & { after?: string; cron?: string; options?: Partial<SpecOptions> } & Partial<
        Pick<JobSpec, "out" | "params">
      > = {},
  ): Promise<ScheduleSummary[]> {
    const { after, cron = "30 2 * * *", options, out = `/${name}`, params, ...policy } = more;
    const timing = { cron, timeZone: "Europe/Berlin", ...(after && { after }) };
    return this.#service.request(
      {
        type: "setSchedule",
        name,
        ...timing,
        policy,
        spec: upgradeScheduleSpec({
          ...specOf(name, effects, options),
          out,
          ...(params !== undefined && { params }),
        }),
      },
      this.user,
    );
  }

  async backfill(
    name: string,
    from: string,
    to: string,
    { isConfirmed = false, key = `k${this.#ids++}` }: { isConfirmed?: boolean; key?: string } = {},
  ): Promise<ScheduleSummary> {
    const request = { type: "changeSchedule", name, action: "run", key } as const;
    return (await this.#service.request({ ...request, backfill: { from, to, isConfirmed } }, this.user))[0]!;
  }

  act(
    name: string,
    action: "pause" | "resume" | "cancel" | "run" | "delete",
    more: { isConfirmed?: true; key?: string } = {},
  ): Promise<ScheduleSummary[]> {
    return this.#service.request({ type: "changeSchedule", name, action, ...more }, this.user);
  }

  update(
    name: string,
    changes: { cron?: string; timeZone?: string; after?: string; policy?: RunPolicy },
  ): Promise<ScheduleSummary[]> {
    return this.#service.request({ type: "updateSchedule", name, ...changes }, this.user);
  }

  /** Ends the leader's term while the log has not decided a change. */
  async loseTermDuring(request: () => Promise<unknown>): Promise<unknown> {
    this.#isDeciding = false;
    const answer = request();
    await new Promise(setImmediate);
    this.#service.dismiss({ code: "NOT_LEADER", message: "the term has ended" });
    this.#isDeciding = true;
    return answer;
  }

  async calendar(name: string): Promise<string[]> {
    const [{ dueTimes = [] } = {}] = await this.#service.describe(name);
    return dueTimes.map(({ day, state }) => `${day.slice(5)} ${state}`);
  }

  /** Starts the runs that are due, and returns all that have not ended. */
  async tick(): Promise<string[]> {
    await new Promise(setImmediate);
    this.#service.tick();
    return [...this.table.jobs()].flatMap(({ id, isFinished }) => (isFinished ? [] : id));
  }

  end(
    jobId: string,
    how: "succeeds" | "fails" | "fails in its commit" = "succeeds",
    more: { isResumable?: true } = {},
  ): void {
    const common = { jobId, atMs: this.nowMs };
    const manifest = { out: "/", files: [] };
    if (how !== "fails") {
      this.apply({ type: "jobPlanned", ...common, from: 0, splits: [], partitions: 0, isLast: true });
      this.apply({ type: "jobPrepareBegan", ...common });
      this.apply({ type: "participantPrepared", ...common, participant: 0, files: [] });
      this.apply({ type: "jobCommitDecided", ...common });
    }
    if (how === "succeeds") {
      this.apply({ type: "participantCommitted", ...common, participant: 0 });
      this.apply({ type: "jobPublished", ...common, manifest });
    } else
      this.apply({
        type: "jobFailed",
        ...common,
        error: { code: "INPUT_NOT_FOUND", message: "late" },
        ...more,
      });
    expect(this.table.job(jobId)!.state).toBe(how === "succeeds" ? "succeeded" : "failed");
  }

  /** Ends runs until none is due. */
  async settle(how?: "fails"): Promise<void> {
    for (let runs = await this.tick(); runs.length > 0; runs = await this.tick())
      for (const jobId of runs) this.end(jobId, how);
  }
}
