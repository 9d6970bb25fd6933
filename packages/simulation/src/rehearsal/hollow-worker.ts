/**
 * A worker without executors, on the real link to the leader. Its attempts only take time. It fails the rehearsal if an
 * order lacks something that a real attempt needs.
 */
import { protocolVersion, type WorkerOrder, type WorkerToCoordinator } from "@fanfold/protocol";
import { type AttemptId, type AttemptReport, formatAttemptId, type TaskAssignment } from "@fanfold/scheduler";
import type { Cancel, Surroundings } from "@fanfold/transport";
import { CoordinatorLink, type NodeLog } from "@fanfold/worker";
import type { Chance } from "../world/chance.js";
import type { HollowSort } from "./hollow-sort.js";

/** The speed of an attempt, as a multiple of the average. */
const pace = { least: 0.8, most: 1.2 } as const;
const startMs = 200;
const dataDir = "/var/lib/fanfold/worker";
const silent: NodeLog = { debug: nothing, info: nothing, warn: nothing, error: nothing };

export type StorageOrder = Extract<WorkerOrder, { type: "listInputs" | "checkStorage" | "publishOutput" }>;

export interface HollowWorkerOptions {
  readonly workerId: string;
  readonly slots: number;
  readonly bytesPerMs: number;
  readonly coordinators: readonly string[];
  readonly token: string;
  readonly surroundings: Surroundings;
  readonly sort: HollowSort;
  readonly chance: Chance;
  onStorageOrder(order: StorageOrder, answer: (message: WorkerToCoordinator) => void): void;
  onLeaseLost(): void;
}

interface Attempt {
  readonly assignment: TaskAssignment;
  /** Set once it knows where all its inputs are. */
  run?: { readonly sinceMs: number; readonly durationMs: number; readonly cancel: Cancel };
  /** Set from its end until the leader has settled it. */
  report?: AttemptReport;
}

export class HollowWorker {
  readonly #options: HollowWorkerOptions;
  readonly #link: CoordinatorLink;
  readonly #attempts = new Map<string, Attempt>();
  readonly #held: AttemptId[] = [];
  /** Which map outputs have a known location, by task, and how many. */
  #located = { flags: new Uint8Array(0), count: 0 };
  #boundaries = 0;

  constructor(options: HollowWorkerOptions) {
    this.#options = options;
    this.#link = new CoordinatorLink(
      options,
      {
        hello: () => this.#hello(),
        heartbeat: () => this.#heartbeat(),
        onWelcome: () => {
          for (const { report } of this.#attempts.values())
            if (report !== undefined) this.#link.send({ type: "attemptReported", report });
        },
        onOrder: (order) => this.#obey(order),
        onLeaseLost: options.onLeaseLost,
        ...{ onOtherCluster: nothing, onSignal: nothing, onLost: nothing, onRefused: nothing },
      },
      silent,
    );
    this.#link.start();
  }

  #hello(): WorkerToCoordinator {
    const { workerId, slots } = this.#options;
    const shuffleUrl = `ws://${workerId}.workers.fanfold.svc.cluster.local:7102`;
    const running = [...this.#attempts.values()].map(
      ({ assignment: { attempt, inputsVersion }, run, report }) => ({
        attempt,
        inputsVersion,
        ...(run === undefined && { isWaiting: true as const }),
        ...(report !== undefined && { hasEnded: true as const }),
      }),
    );
    const worker = { workerId, name: workerId, slots, hostId: workerId, shuffleUrl };
    const heldJobs = [...new Set(this.#held.map(({ jobId }) => jobId))];
    return { type: "workerHello", protocolVersion, worker, running, heldJobs, heldOutputs: [...this.#held] };
  }

  #heartbeat(): WorkerToCoordinator {
    const { surroundings, sort } = this.#options;
    const live = [...this.#attempts.values()].filter(({ report }) => report === undefined);
    const progress = live.map(({ assignment, run }) => {
      const bytesTotal = sort.bytesOf(assignment);
      const share = run === undefined ? 0 : (surroundings.clock.elapsedMs() - run.sinceMs) / run.durationMs;
      const [bytesIn, records] = [Math.floor(share * bytesTotal), Math.floor((share * bytesTotal) / 100)];
      return {
        attempt: assignment.attempt,
        metrics: { recordsIn: records, recordsOut: records, bytesIn, bytesTotal },
      };
    });
    return { type: "heartbeat", progress, clockMs: surroundings.clock.nowMs() };
  }

  #obey(order: WorkerOrder): void {
    switch (order.type) {
      case "assignTask":
        this.#assign(order.assignment);
        break;
      case "stopAttempt":
        this.#stop(order.attempt);
        break;
      case "settleAttempt":
        if (order.hasWon && this.#attempts.get(formatAttemptId(order.attempt))?.assignment.kind === "map")
          this.#held.push(order.attempt);
        this.#attempts.delete(formatAttemptId(order.attempt));
        break;
      case "sendBoundaries":
        this.#boundaries = order.boundaries.length;
        break;
      case "sendMapOutputs":
        this.#locate(order);
        break;
      case "copyOutputs": {
        const copies = order.outputs.map((output) => ({
          ...output,
          path: `${dataDir}/copies/${output.task}`,
        }));
        this.#link.send({ type: "outputsCopied", epoch: this.#link.epoch, order: order.order, copies });
        break;
      }
      case "probe": {
        const clockMs = this.#options.surroundings.clock.nowMs();
        this.#link.send({ type: "probed", probe: order.probe, step: order.step, clockMs });
        break;
      }
      case "listInputs":
      case "checkStorage":
      case "publishOutput":
        this.#options.onStorageOrder(order, (answer) => this.#link.send(answer));
        break;
    }
  }

  #assign(assignment: TaskAssignment): void {
    const { attempt: id, boundaryCount = this.#boundaries } = assignment;
    if (boundaryCount !== this.#boundaries)
      throw new Error(`${formatAttemptId(id)} has ${this.#boundaries} of ${boundaryCount} boundaries`);
    const attempt = { assignment };
    this.#attempts.set(formatAttemptId(id), attempt);
    this.#runIfReady(attempt);
  }

  #locate({ isComplete, entries, holders }: Extract<WorkerOrder, { type: "sendMapOutputs" }>): void {
    if (isComplete) this.#located = { flags: new Uint8Array(0), count: 0 };
    const located = this.#located;
    for (const { task, holder } of entries) {
      if (holders[holder] === undefined) throw new Error(`the output of task ${task} has no holder`);
      if (task >= located.flags.length) {
        const flags = new Uint8Array(2 * (task + 1));
        flags.set(located.flags);
        located.flags = flags;
      }
      located.count += 1 - located.flags[task]!;
      located.flags[task] = 1;
    }
    for (const attempt of this.#attempts.values()) this.#runIfReady(attempt);
  }

  #runIfReady(attempt: Attempt): void {
    const { assignment } = attempt;
    if (attempt.run !== undefined || this.#located.count < (assignment.reads?.[0]?.tasks ?? 0)) return;
    const { sort, chance, surroundings, bytesPerMs } = this.#options;
    const durationMs =
      startMs + sort.bytesOf(assignment) / (bytesPerMs * chance.between(pace.least, pace.most));
    const cancel = surroundings.clock.after(durationMs, () => {
      const { attempt: id, inputsVersion } = assignment;
      attempt.report = {
        type: "finished",
        attempt: id,
        inputsVersion,
        result: sort.resultOf(assignment, dataDir),
      };
      this.#link.send({ type: "attemptReported", report: attempt.report });
    });
    attempt.run = { sinceMs: surroundings.clock.elapsedMs(), durationMs, cancel };
  }

  #stop(id: AttemptId): void {
    const attempt = this.#attempts.get(formatAttemptId(id));
    this.#attempts.delete(formatAttemptId(id));
    if (attempt === undefined || attempt.report !== undefined) return;
    attempt.run?.cancel();
    this.#link.send({ type: "attemptReported", report: { type: "stopped", attempt: id } });
  }
}

function nothing(): undefined {
  return undefined;
}
