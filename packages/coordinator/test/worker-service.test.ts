/** When a worker is held to be dead: by how regularly it used to be heard, and never by our own standstill. */
import type { CoordinatorToWorker, WorkerToCoordinator } from "@fanfold/protocol";
import { protocolVersion } from "@fanfold/protocol";
import type { SchedulerInput } from "@fanfold/scheduler";
import type { Link, LinkHandlers, Peer } from "@fanfold/transport";
import { describe, expect, it } from "vitest";
import { ClusterSnapshot } from "../src/peers/cluster-snapshot.js";
import { WorkerService } from "../src/workers/worker-service.js";

const intervalMs = 500;
const insider = { role: "admin", name: undefined, expiresMs: undefined } as const;

const worker = { workerId: "w", name: "w1", slots: 1, hostId: "h", shuffleUrl: "ws://w" };
const hello = { type: "workerHello", protocolVersion, worker, running: [], heldJobs: [] } as const;

interface WorkerEnd {
  readonly handlers: LinkHandlers<WorkerToCoordinator>;
  /** Why it was closed. */
  readonly closed: readonly string[];
}

/** A service with a clock that is moved by hand, and one worker on a link that is none. */
class Bench {
  readonly inputs: SchedulerInput[] = [];
  readonly sent: CoordinatorToWorker[] = [];
  readonly service: WorkerService;
  /** Of a worker whose link is lost: to be called when it has had time enough to come back. */
  endGrace: (() => void) | undefined;
  epoch: number | undefined = 1;
  nowMs = 0;
  /** Of its links, also of messages that are not whole yet. */
  receivedBytes = 0;
  #worker: WorkerEnd;

  constructor() {
    const log = () => undefined;
    const clock = {
      nowMs: () => this.nowMs,
      elapsedMs: () => this.nowMs,
      after: (_ms: number, call: () => void) => {
        this.endGrace = call;
        return () => {
          this.endGrace = undefined;
        };
      },
      every: () => () => undefined,
    };
    const recordState = (): never => {
      throw new Error("nobody takes a snapshot here");
    };
    this.service = new WorkerService(
      { token: "secret", heartbeatIntervalMs: intervalMs, leaseMs: 5_000, reconnectGraceMs: 1_000 },
      {
        log: { debug: log, info: log, warn: log, error: log },
        clock,
        snapshot: new ClusterSnapshot("c", "1", { clock, recordState, sendPart: log }),
        epoch: () => this.epoch,
        members: () => ({ clusterId: "c", formerClusters: [], members: [] }),
        confirmLeading: () => Promise.resolve(),
        onProbed: log,
        onAnswered: log,
        leaderText: () => "another leads",
        handle: (input) => this.inputs.push(input),
        onJobLog: log,
        onHostLoad: log,
        bundleOf: () => Promise.resolve(undefined),
      },
    );
    this.#worker = this.dial();
    this.#worker.handlers.onMessage(hello);
  }

  /** A link that has not said anything. */
  dial(peer: Peer = insider): WorkerEnd {
    const closed: string[] = [];
    const receivedBytes = (): number => this.receivedBytes;
    const link = {
      isOpen: true,
      get receivedBytes() {
        return receivedBytes();
      },
      send: (order: CoordinatorToWorker) => this.sent.push(order),
      close: (reason: string) => closed.push(reason),
    } as unknown as Link<CoordinatorToWorker>;
    let handlers: LinkHandlers<WorkerToCoordinator> | undefined;
    this.service.route().accept((_codec, accept) => {
      handlers = accept(link as never) as unknown as LinkHandlers<WorkerToCoordinator>;
    }, peer);
    if (handlers === undefined) throw new Error("the route refuses links");
    return { handlers, closed };
  }

  get worker(): WorkerEnd {
    return this.#worker;
  }

  say(message: WorkerToCoordinator): void {
    this.#worker.handlers.onMessage(message);
  }

  /** Beats for so long; the worker is heard when `heartbeats` says so. */
  run(forMs: number, heartbeats: (atMs: number) => boolean): void {
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs;) {
      this.nowMs += intervalMs;
      if (heartbeats(this.nowMs)) this.say({ type: "heartbeat", progress: [] });
      this.service.beat(this.nowMs);
    }
  }

  get isLost(): boolean {
    return this.inputs.some(({ type }) => type === "workerLost");
  }

  /** Milliseconds of silence until it is given up. */
  silenceUntilLost(): number {
    const fromMs = this.nowMs;
    while (!this.isLost) this.run(intervalMs, () => false);
    return this.nowMs - fromMs;
  }
}

describe("a silent worker", () => {
  it("is given up before its lease when it used to be regular, and at the lease when it used to be late", () => {
    const regular = new Bench();
    regular.run(60_000, () => true);
    expect(regular.service.phiOf("w", regular.nowMs + 2_000)).toBe(0);
    expect(regular.service.phiOf("w", regular.nowMs + 3_000)).toBeGreaterThan(5);
    expect(regular.silenceUntilLost()).toBe(3_500);
    const late = new Bench();
    late.run(60_000, (atMs) => atMs % 2_500 === 0);
    expect(late.isLost).toBe(false);
    expect(late.silenceUntilLost()).toBe(5_000);
    expect(late.service.phiOf("w", late.nowMs)).toBe(Number.POSITIVE_INFINITY);
  });

  it("is not silent while a message that takes long is coming in", () => {
    const bench = new Bench();
    bench.run(10_000, () => true);
    bench.run(60_000, () => {
      bench.receivedBytes += 1;
      return false;
    });
    expect(bench.isLost).toBe(false);
    expect(bench.silenceUntilLost()).toBeLessThanOrEqual(5_000);
  });

  it("is not held to be dead because we stood still ourselves", () => {
    const bench = new Bench();
    bench.run(10_000, () => true);
    bench.nowMs += 60_000;
    bench.service.beat(bench.nowMs);
    expect(bench.isLost).toBe(false);
    // What it had sent meanwhile is read only now.
    bench.say({ type: "heartbeat", progress: [] });
    bench.run(5_000, () => true);
    expect(bench.isLost).toBe(false);
  });

  it("that has said that it leaves is gone at once, and one that is told to drain is told by name or id", () => {
    const bench = new Bench();
    expect(bench.service.drain("w1")).toEqual(["w"]);
    expect(bench.service.drain("w")).toEqual(["w"]);
    expect(bench.service.drain("other")).toEqual([]);
    expect(bench.sent.filter(({ type }) => type === "drain")).toHaveLength(2);
    bench.say({ type: "leaving" });
    expect(bench.inputs.at(-1)).toEqual({ type: "workerLost", workerId: "w", isDrained: true });
    expect(bench.service.workers()).toEqual([]);
  });
});

describe("a worker's link", () => {
  const attempt = { jobId: "j", stage: 0, task: 0, attempt: 1, epoch: 1 };
  const report = { type: "attemptReported", report: { type: "stopped", attempt } } as const;

  it("that was replaced by a newer one is closed, and nothing that still comes over it counts", () => {
    const bench = new Bench();
    const newer = bench.dial();
    newer.handlers.onMessage(hello);
    expect(bench.worker.closed[0]).toBe("replaced by a newer connection");
    const before = bench.inputs.length;
    bench.say(report);
    expect(bench.inputs).toHaveLength(before);
    bench.worker.handlers.onClose("closed");
    expect(bench.service.connected()).toEqual(["w"]);
    newer.handlers.onMessage(report);
    expect(bench.inputs.at(-1)).toMatchObject({ type: "attemptReported", workerId: "w" });
  });

  it("says hello first: with this protocol, under its own name, and to the leader", () => {
    const bench = new Bench();
    const refusals: readonly (readonly [WorkerToCoordinator, Peer, RegExp])[] = [
      [report, insider, /the handshake must come first/],
      [{ ...hello, protocolVersion: protocolVersion + 1 }, insider, /uses protocol/],
      [hello, { ...insider, name: "w2" }, /was issued to w2, not to w1/],
    ];
    const before = bench.inputs.length;
    for (const [message, peer, why] of refusals) {
      const end = bench.dial(peer);
      end.handlers.onMessage(message);
      expect(end.closed).toEqual([expect.stringMatching(why)]);
    }
    bench.epoch = undefined;
    const late = bench.dial();
    late.handlers.onMessage(hello);
    expect(late.closed).toEqual(["another leads"]);
    expect(bench.inputs).toHaveLength(before);
  });

  it("may be lost for a while: what the worker runs is its own until it has not come back in time", () => {
    const bench = new Bench();
    bench.worker.handlers.onClose("reset");
    const back = bench.dial();
    back.handlers.onMessage(hello);
    expect(bench.endGrace).toBeUndefined();
    expect(bench.isLost).toBe(false);
    back.handlers.onClose("reset again");
    expect(bench.isLost).toBe(false);
    bench.endGrace?.();
    expect(bench.isLost).toBe(true);
  });
});

describe("a leader under overload", () => {
  /** Eight workers. Returns the function that runs the leader while those are heard for which `isHeard` holds. */
  function crowd(bench: Bench): (forMs: number, isHeard: (worker: number, atMs: number) => boolean) => void {
    const others = Array.from({ length: 7 }, (_, index) => {
      const end = bench.dial();
      end.handlers.onMessage({ ...hello, worker: { ...hello.worker, workerId: `other${index}` } });
      return end;
    });
    return (forMs, isHeard) =>
      bench.run(forMs, (atMs) => {
        for (const [index, end] of others.entries())
          if (isHeard(index + 1, atMs)) end.handlers.onMessage({ type: "heartbeat", progress: [] });
        return isHeard(0, atMs);
      });
  }
  const lostBy = ({ inputs }: Bench): number => inputs.filter(({ type }) => type === "workerLost").length;

  it("gives up one silent worker of many in the usual time", () => {
    const bench = new Bench();
    const run = crowd(bench);
    run(30_000, () => true);
    run(3_500, (worker) => worker !== 0);
    expect(lostBy(bench)).toBe(1);
  });

  it("waits longer when many are silent at once, tells them so, and gives them up in the end", () => {
    const bench = new Bench();
    const run = crowd(bench);
    run(30_000, () => true);
    run(15_000, (worker) => worker >= 3);
    expect(lostBy(bench)).toBe(0);
    expect(bench.sent.at(-1)).toMatchObject({ type: "heartbeat", slackMs: 15_000 });
    run(5_000, (worker) => worker >= 3);
    expect(lostBy(bench)).toBe(3);
  });

  it("waits longer for each worker while many are often late, and as usual once they are regular again", () => {
    const bench = new Bench();
    const run = crowd(bench);
    run(30_000, (_worker, atMs) => atMs % 1_500 === 0);
    run(10_000, (worker, atMs) => worker !== 0 && atMs % 1_500 === 0);
    expect(lostBy(bench)).toBe(0);
    run(30_000, () => true);
    expect(bench.service.slackMs).toBe(0);
  });
});
