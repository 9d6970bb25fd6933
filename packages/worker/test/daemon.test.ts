/** A daemon between a leader and executors that are played by hand: what it does with orders and reports. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type {
  CoordinatorToWorker,
  DaemonToExecutor,
  ExecutorToDaemon,
  ShuffleReply,
  ShuffleRequest,
  WorkerToCoordinator,
} from "@fanfold/protocol";
import type { AttemptId, AttemptReport, TaskAssignment, TaskResult } from "@fanfold/scheduler";
import type { LinkHandlers, Route, Surroundings } from "@fanfold/transport";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { WorkerDaemon } from "../src/daemon/daemon.js";
import { drainTimeoutMsDefault } from "../src/daemon/drain.js";
import { executorPath } from "../src/pool/executor-pool.js";
import { shufflePath } from "../src/shuffle/shuffle-holder.js";
import { HangingDisk } from "./hanging-disk.js";
import { End } from "./link-end.js";

const code = Buffer.from("export default {};");
const bundle = createHash("sha256").update(code).digest("hex");
const leaseMs = 10_000;

let dir: string;
let stage: Stage;

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-daemon-"));
  stage = new Stage();
  await stage.daemon.start();
  await stage.welcome(1);
});

afterEach(async () => {
  await stage.daemon.close();
  rmSync(dir, { recursive: true, force: true });
});

class Stage {
  readonly leaders: End<WorkerToCoordinator, CoordinatorToWorker>[] = [];
  readonly executors: End<DaemonToExecutor, ExecutorToDaemon>[] = [];
  readonly holders: End<ShuffleRequest, ShuffleReply>[] = [];
  readonly #exits: ((how: string) => void)[] = [];
  readonly daemon: WorkerDaemon;
  nowMs = 0;
  readonly disk = new HangingDisk(dir);
  #epoch = 0;
  #routes: readonly Route[] = [];
  readonly #regularly = new Set<() => void>();
  readonly #timers = new Set<{ readonly dueMs: number; readonly call: () => void }>();

  constructor() {
    const log = (): void => undefined;
    const dial = (address: { readonly path: string }, _codec: unknown, handlers: LinkHandlers<never>) => {
      const end = new End<never, never>();
      end.handlers = handlers;
      (address.path === shufflePath ? this.holders : this.leaders).push(end as never);
      return Promise.resolve(end.link);
    };
    const listen = (_options: unknown, routes: readonly Route[]) => {
      this.#routes = routes;
      return Promise.resolve({ host: "h", port: 1, url: "ws://h:1", close: () => Promise.resolve() });
    };
    const surroundings = {
      clock: {
        nowMs: () => this.nowMs,
        elapsedMs: () => this.nowMs,
        after: (ms: number, call: () => void) => {
          const timer = { dueMs: this.nowMs + ms, call };
          this.#timers.add(timer);
          return () => this.#timers.delete(timer);
        },
        every: (_ms: number, call: () => void) => {
          this.#regularly.add(call);
          return () => this.#regularly.delete(call);
        },
      },
      network: { dial, listen },
      randomBytes: (count: number) => Buffer.alloc(count),
      lockFolder: () => Promise.resolve({ release: () => Promise.resolve() }),
    } as unknown as Surroundings;
    this.daemon = new WorkerDaemon(
      { name: "w1", slots: 1, coordinators: ["ws://c"], token: "secret-of-a-test", dataDir: dir },
      {
        log: { debug: log, info: log, warn: log, error: log },
        surroundings,
        files: this.disk.calls,
        startExecutor: ({ handshake }, { onExit }) => {
          const end = new End<DaemonToExecutor, ExecutorToDaemon>();
          const route = this.#routes.find(({ path }) => path === executorPath);
          route?.accept((_codec, open) => {
            end.handlers = open(end.link as never) as never;
          }, {} as never);
          this.executors.push(end);
          this.#exits.push(onExit);
          end.say({ type: "ready", executorId: handshake.executorId });
          return { pid: undefined, kill: () => onExit("was killed") };
        },
      },
    );
  }

  /** The index of the latest executor that was given an attempt. Those after it are spares. */
  get #used(): number {
    return this.executors.findLastIndex(({ heard }) => heard.some(({ type }) => type === "run"));
  }

  exit(how: string): void {
    this.#exits[this.#used]!(how);
  }

  /** Time passes: whoever looks at it regularly looks once. */
  pass(ms: number): void {
    this.nowMs += ms;
    for (const call of [...this.#regularly]) call();
    for (const timer of [...this.#timers]) {
      if (timer.dueMs > this.nowMs) continue;
      this.#timers.delete(timer);
      timer.call();
    }
  }

  /** The leader is gone, and the worker dials the next one. */
  async loseLeader(): Promise<void> {
    const { length } = this.leaders;
    this.leader.link.close("it died");
    await this.dialled(length + 1);
  }

  async dialled(count: number): Promise<void> {
    while (this.leaders.length < count) {
      await settled();
      this.pass(50);
    }
  }

  /** The latest leader takes the worker in. */
  async welcome(epoch: number): Promise<void> {
    this.#epoch = epoch;
    await until(() => this.leader.heard.some(({ type }) => type === "workerHello"));
    const intervals = { heartbeatIntervalMs: 1_000, leaseMs };
    this.leader.say({ type: "welcome", clusterId: "c1", epoch, snapshots: [], ...intervals } as never);
  }

  get leader(): End<WorkerToCoordinator, CoordinatorToWorker> {
    return this.leaders.at(-1)!;
  }

  order(order: object): void {
    this.leader.say({ epoch: this.#epoch, ...order } as unknown as CoordinatorToWorker);
    if (this.leader.heard.at(-1)?.type === "getBundle")
      this.leader.say({ type: "bundle", epoch: this.#epoch, digest: bundle, code });
  }

  /** Attempts that executors were told to run. */
  get runs(): AttemptId[] {
    return this.executors.flatMap(({ heard }) =>
      heard.flatMap((message) => (message.type === "run" ? [message.assignment.attempt] : [])),
    );
  }

  /** What this leader was told of attempts. */
  get reports(): AttemptReport[] {
    return this.leader.heard.flatMap((each) => (each.type === "attemptReported" ? [each.report] : []));
  }

  /** Assigns a map, and resolves when an executor has it. */
  async assign(task: number, more: Partial<TaskAssignment> = {}): Promise<AttemptId> {
    const attempt = { jobId: "j1", stage: 0, task, attempt: 1, epoch: 1 };
    const runs = this.runs.length;
    this.order({ type: "assignTask", assignment: { ...assignmentOf(attempt), ...more } });
    await until(() => this.runs.length > runs);
    return attempt;
  }

  /** Its executor has made a segment of it. */
  finish(attempt: AttemptId): void {
    const path = join(folderOf(attempt), "segment");
    writeFileSync(path, "pairs");
    const segment = { path, bytes: 5, digest: "d" };
    const result: TaskResult = { outputs: [], counters: {}, metrics: {}, segment };
    this.executors[this.#used]!.say({ type: "finished", attempt, result });
  }
}

function assignmentOf(attempt: AttemptId): TaskAssignment {
  const options = { memoryBytes: 1, force: false, collectRecords: false };
  const budgets = { partitions: 1, inputsVersion: 0, stallTimeoutMs: 1_000 };
  const job = { bundle, jobName: "t", params: new Uint8Array(), out: null, options };
  return { kind: "map", attempt, ...job, ...budgets, split: { ranges: [] } };
}

const folderOf = ({ jobId, stage: id, task, attempt, epoch }: AttemptId): string =>
  join(dir, "jobs", jobId, `${jobId}-${id}-${task}-${attempt}-${epoch}`);

async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise((resolve) => setImmediate(resolve));
}

/** Whatever was begun has been done: there is nothing here that takes longer than a read of a small file. */
async function settled(): Promise<void> {
  for (let turn = 0; turn < 50; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}

describe("a daemon", () => {
  it("runs an attempt once, however often it is assigned, while it runs and until its report is settled", async () => {
    const attempt = await stage.assign(0);
    const again = { type: "assignTask", assignment: assignmentOf(attempt) };
    stage.order(again);
    stage.finish(attempt);
    await until(() => stage.reports.length === 1);
    stage.order(again);
    await settled();
    expect(stage.runs).toEqual([attempt]);
    expect(existsSync(join(folderOf(attempt), "segment"))).toBe(true);
  });

  it("repeats a report to each new leader until it is settled, and keeps the segment of a winner alone", async () => {
    const winner = await stage.assign(0);
    stage.finish(winner);
    await until(() => stage.reports.length === 1);
    await stage.loseLeader();
    await stage.welcome(2);
    expect(stage.reports).toMatchObject([{ type: "finished", attempt: winner }]);
    stage.order({ type: "settleAttempt", attempt: winner, hasWon: true });
    const beaten = await stage.assign(1);
    stage.finish(beaten);
    await until(() => stage.reports.length === 2);
    stage.order({ type: "settleAttempt", attempt: beaten, hasWon: false });
    expect([winner, beaten].map((each) => existsSync(folderOf(each)))).toEqual([true, false]);
    await stage.loseLeader();
    await stage.welcome(3);
    expect(stage.reports).toEqual([]);
  });

  it("tells a new leader of an attempt that has stopped between its hello and the welcome", async () => {
    const attempt = await stage.assign(0);
    stage.order({ type: "stopAttempt", attempt });
    await stage.loseLeader();
    await until(() => stage.leader.heard.length > 0);
    expect(stage.leader.heard).toMatchObject([{ type: "workerHello", running: [{ attempt }] }]);
    stage.exit("was killed");
    await stage.welcome(2);
    expect(stage.reports).toEqual([{ type: "stopped", attempt }]);
  });

  it("says nothing of a result whose attempt was stopped while its second copy was on its way", async () => {
    const replica = { workerId: "w2", shuffleUrl: "ws://w2" };
    const attempt = await stage.assign(0, { replica });
    stage.finish(attempt);
    await until(() => stage.holders.length === 1);
    stage.order({ type: "stopAttempt", attempt });
    expect(stage.reports).toEqual([{ type: "stopped", attempt }]);
    expect(existsSync(folderOf(attempt))).toBe(false);
    stage.holders[0]?.say({ type: "stored", paths: ["/copy"] });
    await settled();
    expect(stage.reports).toHaveLength(1);
  });

  it("reports a result with its second copy when that is held, and does not take the wait for a hang", async () => {
    const replica = { workerId: "w2", shuffleUrl: "ws://w2" };
    const attempt = await stage.assign(0, { replica });
    stage.finish(attempt);
    await until(() => stage.holders.length === 1);
    expect(stage.reports).toEqual([]);
    stage.pass(1_500);
    stage.holders[0]?.say({ type: "stored", paths: ["/copy"] });
    await until(() => stage.reports.length === 1);
    expect(stage.reports).toMatchObject([
      { type: "finished", result: { segment: { replica: { workerId: "w2", path: "/copy" } } } },
    ]);
    // The process of the job, and a spare.
    expect(stage.executors).toHaveLength(2);
  });

  it("ends an attempt that shows no progress for its time, and not one that does", async () => {
    const attempt = await stage.assign(0);
    stage.pass(900);
    stage.executors[0]?.say({ type: "progress", attempt, metrics: {} });
    stage.pass(900);
    await settled();
    expect(stage.reports).toEqual([]);
    stage.pass(900);
    await settled();
    expect(stage.reports).toMatchObject([{ type: "failed", attempt, error: { code: "TASK_STALLED" } }]);
  });

  it("does not take a reduce that waits for maps for one that hangs, until it knows of the last", async () => {
    const reads = [{ stage: 0, tasks: 1, partition: 0 }];
    const attempt = await stage.assign(0, { kind: "reduce", partition: 0, reads });
    stage.pass(5_000);
    const holders = [{ workerId: "w2", shuffleUrl: "ws://w2", hostId: "h2" }];
    const entries = [{ task: 0, attempt: 1, epoch: 1, holder: 0, path: "/segment", bytes: 1 }];
    const made = { jobId: "j1", stage: 0, version: 1, isComplete: true, holders, entries };
    stage.order({ type: "sendMapOutputs", ...made });
    expect(stage.executors[0]?.heard.at(-1)).toMatchObject({ type: "sources", sources: { entries } });
    expect(stage.reports).toEqual([]);
    stage.pass(1_500);
    await settled();
    expect(stage.reports).toMatchObject([{ type: "failed", attempt, error: { code: "TASK_STALLED" } }]);
  });

  it("stops what it runs when no leader was heard for a lease: somebody else may have been told to run it", async () => {
    const attempt = await stage.assign(0, { stallTimeoutMs: 10 * leaseMs });
    stage.pass(leaseMs);
    expect(stage.executors[0]?.heard.at(-1)).toEqual({ type: "stop", attempt });
  });

  it("charges nobody when an executor dies of being told to stop, and its task when it dies by itself", async () => {
    const stopped = await stage.assign(0);
    stage.order({ type: "stopAttempt", attempt: stopped });
    stage.exit("was killed");
    expect(stage.reports).toEqual([{ type: "stopped", attempt: stopped }]);
    const died = await stage.assign(1);
    stage.exit("exited with code 1");
    await settled();
    expect(stage.reports.at(-1)).toMatchObject({
      type: "exited",
      attempt: died,
      error: { code: "EXECUTOR_EXITED" },
    });
    expect(existsSync(folderOf(died))).toBe(false);
  });

  it("removes a job's files when its last attempt has ended, which may still write until then", async () => {
    const attempt = await stage.assign(0);
    stage.order({ type: "discardJob", jobId: "another", out: null });
    expect(stage.executors[0]?.heard.at(-1)).toMatchObject({ type: "run" });
    stage.order({ type: "discardJob", jobId: "j1", out: null });
    expect(stage.executors[0]?.heard.at(-1)).toEqual({ type: "stop", attempt });
    expect(existsSync(folderOf(attempt))).toBe(true);
    mkdirSync(join(folderOf(attempt), "written late"));
    stage.executors[0]?.say({
      type: "failed",
      attempt,
      error: { code: "JOB_CANCELLED", message: "stopped" },
    });
    expect(readdirSync(join(dir, "jobs"))).toEqual([]);
  });

  it("tells whoever has it discard a job when that is done", async () => {
    const attempt = await stage.assign(0);
    let isDone = false;
    const discarded = stage.daemon.discardJob("j1", null).then(() => {
      isDone = true;
    });
    await settled();
    expect(isDone).toBe(false);
    stage.executors[0]?.say({
      type: "failed",
      attempt,
      error: { code: "JOB_CANCELLED", message: "stopped" },
    });
    await discarded;
    expect(readdirSync(join(dir, "jobs"))).toEqual([]);
  });

  it("that ends without having drained keeps its segments for its next life, and takes no leave", async () => {
    const attempt = await stage.assign(0);
    stage.finish(attempt);
    await until(() => stage.reports.length === 1);
    await stage.daemon.close();
    expect(existsSync(join(folderOf(attempt), "segment"))).toBe(true);
    expect(stage.leader.heard).not.toContainEqual({ type: "leaving" });
  });

  it("forgets what it ran for a cluster that is no more, with its files and reports", async () => {
    const attempt = await stage.assign(0);
    stage.finish(attempt);
    await until(() => stage.reports.length === 1);
    const other = { clusterId: "c2", epoch: 1, snapshots: [], heartbeatIntervalMs: 1_000, leaseMs };
    stage.leader.say({ type: "welcome", ...other } as never);
    await stage.dialled(2);
    expect(readdirSync(join(dir, "jobs"))).toEqual([]);
    await until(() => stage.leader.heard.length > 0);
    expect(stage.leader.heard[0]).toMatchObject({ type: "workerHello", running: [], heldJobs: [] });
  });
});

describe("a daemon that drains", () => {
  /** Whether it has drained by now. */
  function draining(): { isDone: boolean } {
    const state = { isDone: false };
    void stage.daemon.drain().then(() => {
      state.isDone = true;
    });
    return state;
  }

  it("ends what it runs, has its report settled, and serves its segment until nobody needs it", async () => {
    const attempt = await stage.assign(0);
    const state = draining();
    expect(stage.leader.heard.at(-1)).toEqual({ type: "draining" });
    stage.finish(attempt);
    await until(() => stage.reports.length === 1);
    // Somebody's order may be older than the report.
    stage.order({ type: "releaseWorker" });
    await settled();
    expect(state.isDone).toBe(false);
    stage.order({ type: "settleAttempt", attempt, hasWon: true });
    await until(() => state.isDone);
  });

  it("stays as long as it holds a job's segments and has not been released", async () => {
    const attempt = await stage.assign(0);
    stage.finish(attempt);
    await until(() => stage.reports.length === 1);
    stage.order({ type: "settleAttempt", attempt, hasWon: true });
    const state = draining();
    await settled();
    expect(state.isDone).toBe(false);
    stage.order({ type: "discardJob", jobId: "j1", out: null });
    await until(() => state.isDone);
  });

  it("leaves at once when it has nothing", async () => {
    const state = draining();
    await until(() => state.isDone);
  });

  it("says so to each new leader, and when it leaves; and takes with it what nobody will ask for", async () => {
    const attempt = await stage.assign(0);
    stage.finish(attempt);
    await until(() => stage.reports.length === 1);
    const state = draining();
    await stage.loseLeader();
    await stage.welcome(2);
    expect(stage.leader.heard).toContainEqual({ type: "draining" });
    stage.order({ type: "settleAttempt", attempt, hasWon: true });
    stage.order({ type: "releaseWorker" });
    await until(() => state.isDone);
    await stage.daemon.close();
    expect(stage.leader.heard.at(-1)).toEqual({ type: "leaving" });
    expect(readdirSync(join(dir, "jobs"))).toEqual([]);
  });

  it("does not stay for ever", async () => {
    await stage.assign(0);
    const state = draining();
    stage.pass(drainTimeoutMsDefault);
    await until(() => state.isDone);
  });
});

describe("a daemon whose disk hangs", () => {
  it("tells a new leader what it holds", async () => {
    const attempt = await stage.assign(0);
    stage.finish(attempt);
    const resume = stage.disk.hang();
    await stage.loseLeader();
    await stage.welcome(2);
    expect(stage.leader.heard[0]).toMatchObject({ heldJobs: ["j1"], heldOutputs: [attempt] });
    resume();
  });

  it.each([0, 1, 2])(
    "leaves nothing of a job that ends after %i disk calls of an attempt's start",
    async (calls) => {
      const attempt = { jobId: "j1", stage: 0, task: 0, attempt: 1, epoch: 1 };
      let resume = stage.disk.hang();
      stage.order({ type: "assignTask", assignment: assignmentOf(attempt) });
      await settled();
      for (let call = 0; call < calls; call += 1) {
        resume();
        resume = stage.disk.hang();
        await settled();
      }
      const discarded = stage.daemon.discardJob("j1", null);
      resume();
      await discarded;
      await settled();
      expect(stage.reports).toEqual([{ type: "stopped", attempt }]);
      expect([stage.runs, readdirSync(join(dir, "jobs"))]).toEqual([[], []]);
    },
  );

  it("reports an attempt once if it is stopped while the trace of its dead process is read", async () => {
    const attempt = await stage.assign(0);
    const resume = stage.disk.hang();
    stage.exit("was killed");
    stage.order({ type: "stopAttempt", attempt });
    resume();
    await settled();
    expect(stage.reports).toEqual([{ type: "stopped", attempt }]);
  });
});
