/**
 * Manages a worker's slots. Each has one executor process. A process that dies is replaced, and its attempt is
 * reported as ended. The next attempt goes to any idle executor.
 */
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { DaemonToExecutor, ExecutorToDaemon, FetchNode } from "@fanfold/protocol";
import { daemonCodec } from "@fanfold/protocol";
import { type AttemptId, isSameAttempt, type TaskAssignment } from "@fanfold/scheduler";
import { type Cancel, type Clock, createToken, type Link, type Route } from "@fanfold/transport";
import { jobStartOf } from "../job-start.js";
import type { PrintedBytes } from "../printed-lines.js";
import { RepeatedSources } from "../repeated-sources.js";
import type { ExecutorProcessHandlers, ExecutorProcessOptions } from "./executor-process.js";
import { JobReleases } from "./job-releases.js";
import type { ProfilerPipe } from "./profiler-pipe.js";
import { StderrTail } from "./stderr-tail.js";

export const executorPath = "/v1/executor";
/** How long an attempt may take to stop before its executor is killed. */
const stopGraceMs = 1_000;
/** The shorter grace period that applies while another job waits for the slot. */
const urgentStopGraceMs = 250;
/** If an executor dies this many times in a row before it is ready, the machine has a problem. */
const startFailuresMax = 5;
/**
 * The time limit for an executor's start. One that is not ready by then is frozen or lost, and is replaced,
 * because attempts may be waiting.
 */
const startTimeoutMs = 60_000;
/**
 * How long an attempt waits for a busy executor before the remaining executors are started. Most short
 * attempts end within this time.
 */
const patienceMs = 50;
/** How many jobs keep their number. One that has lost it counts as new. */
const numberedJobsMax = 1_000;

export type RunOrder = Extract<DaemonToExecutor, { type: "run" }>;

export interface PoolOptions {
  readonly slots: number;
  /**
   * How many executors start immediately; at least one. The others start when attempts wait for them.
   * Default: all.
   */
  readonly slotsAhead?: number | undefined;
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly nodeFlags: readonly string[];
  /** The parent folder of the executors' temporary folders. Each executor starts with an empty one. */
  readonly tempDir?: string | undefined;
  /** The memory limit of one executor. A process that exceeds it is killed. */
  readonly executorBytesMax?: number | undefined;
  /** The cluster's certificate authority, if links are encrypted. */
  readonly tlsCa?: string | undefined;
}

/** An executor's process, or its stand-in within this process. */
export interface ExecutorHandle {
  readonly pid: number | undefined;
  /** The pipe to the executor's profiler. Only the executors of `fanfold worker` have one. */
  readonly profiler?: ProfilerPipe | undefined;
  /** Kills the executor. `onExit` is called when it has ended. */
  kill(): void;
  /**
   * Calls `then` when this many bytes of the executor's output have arrived, or it has ended. Only executors
   * with their own process have this method.
   */
  whenPrinted?(bytes: PrintedBytes, then: () => void): void;
}

export interface BusyExecutor {
  readonly attempt: AttemptId;
  readonly process: ExecutorHandle;
}

export interface PoolDependencies {
  readonly clock: Clock;
  /** Starts an executor. It connects with the data of its handshake. */
  startExecutor(options: ExecutorProcessOptions, handlers: ExecutorProcessHandlers): ExecutorHandle;
}

export interface PoolHandlers {
  /** Called when an executor gets the attempt, which may have been queued until then. */
  onBegun(assignment: TaskAssignment): void;
  /**
   * Called just before a reduce attempt starts. Returns the node that represents it in cluster snapshots;
   * `send` reaches its executor.
   */
  fetchNode(attempt: AttemptId, send: (message: DaemonToExecutor) => void): FetchNode;
  /** Called with each message of an attempt: progress, log, finished, failed or fetchFailed. */
  onMessage(message: AttemptMessage): void;
  /**
   * Called when the executor has died while it ran the attempt. `wasStopped` means that it was killed on
   * purpose.
   */
  onDeath(attempt: AttemptId, how: string, lastPrinted: string, wasStopped: boolean): void;
  /** Called when an attempt that was told to stop has ended. */
  onStopped(attempt: AttemptId): void;
  onPrinted(attempt: AttemptId | undefined, stream: "stdout" | "stderr", line: string): void;
}

/** Messages of an executor about its attempt. */
export type AttemptMessage = Exclude<
  ExecutorToDaemon,
  { type: "ready" | "printed" | "jobReleased" | "spent" | "exiting" }
>;

type Told = Extract<DaemonToExecutor, { readonly type: "sources" | "s3Access" | "leaseCalls" }>;

interface RunningAttempt {
  readonly attempt: AttemptId;
  isStopping: boolean;
}

interface Slot {
  readonly executorId: string;
  process: ExecutorHandle | undefined;
  link: Link<DaemonToExecutor> | undefined;
  /** The lists of map outputs that were already sent over `link`. */
  sources: RepeatedSources;
  running: RunningAttempt | undefined;
  startFailures: number;
  /** The certificate authority that the slot's executor was started with. */
  tlsCa?: string | undefined;
  /** Cancels the executor's start timeout. Set while the executor is not ready. */
  stopTimer: Cancel | undefined;
  stderrTail: StderrTail;
  /** How many bytes the slot's executor has printed, as last reported. */
  printed: PrintedBytes | undefined;
  /** Set once its process keeps something that later jobs must not see, such as an outside package. */
  isSpent?: boolean;
  isExiting?: boolean;
  /** The number of the latest job that had arrived when its process started, or that it has run. */
  latestJob: number;
}

export class ExecutorPool {
  readonly releases: JobReleases;
  readonly #options: PoolOptions;
  readonly #handlers: PoolHandlers;
  readonly #dependencies: PoolDependencies;
  readonly #token: string = createToken();
  readonly #slots: Slot[] = [];
  readonly #queue: RunOrder[] = [];
  /** Messages for attempts that are still queued. They are delivered when the attempt starts. */
  #untold: Told[] = [];
  readonly #preloads = new Map<string, Extract<DaemonToExecutor, { type: "preload" }>>();
  /** Numbers the job starts in the order of their first attempts here. */
  readonly #jobNumbers = new Map<string, number>();
  #jobs = 0;
  #url = "";
  #tlsCa: string | undefined;
  #isClosed = false;
  #isPatient = false;

  constructor(options: PoolOptions, handlers: PoolHandlers, dependencies: PoolDependencies) {
    this.#options = options;
    this.#handlers = handlers;
    this.#tlsCa = options.tlsCa;
    this.#dependencies = dependencies;
    this.releases = new JobReleases(dependencies.clock);
  }

  /** Returns the route on which executors connect. */
  route(): Route {
    return {
      path: executorPath,
      token: this.#token,
      access: "execute",
      accept: (upgrade) =>
        upgrade<ExecutorToDaemon, DaemonToExecutor>(daemonCodec, (link) => this.#accept(link)),
    };
  }

  /** Starts the executors. `url` is the address of the listener with the route. */
  start(url: string): void {
    this.#url = url;
    const { slots, slotsAhead = slots } = this.#options;
    for (let index = 0; index < slots; index += 1) {
      const slot: Slot = {
        executorId: `executor-${index}`,
        process: undefined,
        link: undefined,
        sources: new RepeatedSources(),
        running: undefined,
        startFailures: 0,
        stopTimer: undefined,
        stderrTail: new StderrTail(),
        printed: undefined,
        latestJob: 0,
      };
      this.#slots.push(slot);
      if (index < Math.max(slotsAhead, 1)) this.#spawn(slot);
    }
  }

  get runningCount(): number {
    return this.#queue.length + this.#slots.filter((slot) => slot.running !== undefined).length;
  }

  get busy(): BusyExecutor[] {
    return this.#slots.flatMap(({ running, process }) =>
      running === undefined || process === undefined ? [] : { attempt: running.attempt, process },
    );
  }

  /** The process ids of the executors, for people and tests. */
  get pids(): number[] {
    return this.#slots.flatMap((slot) => slot.process?.pid ?? []);
  }

  /** Queues an attempt. If all executors have failed to start so far, starting them is tried once more. */
  run(order: RunOrder): void {
    this.#numberOf(order);
    this.#queue.push(order);
    this.#dispatch();
    if (this.#isClosed) return;
    if (this.#slots.some((slot) => slot.process !== undefined)) this.#startOthersIfNeeded();
    else for (const slot of this.#slots) this.#spawn(slot);
  }

  /** Starts the executors that were not started ahead, once attempts wait for one. */
  #startOthersIfNeeded(): void {
    if (this.#isPatient || this.#queue.length === 0 || !this.#slots.some(isUnstarted)) return;
    this.#isPatient = true;
    const look = (): void => {
      this.#isPatient = false;
      const starting = this.#slots.filter(({ process, link }) => process !== undefined && link === undefined);
      if (this.#isClosed) return;
      if (this.#queue.length <= starting.length) this.#startOthersIfNeeded();
      else for (const slot of this.#slots.filter(isUnstarted)) this.#spawn(slot);
    };
    this.#dependencies.clock.after(patienceMs, look, true);
  }

  /** Lets idle and starting executors load a job's code before its first task. */
  preload(bundlePath: string, jobName: string, params?: Uint8Array): void {
    const message = { type: "preload", bundlePath, jobName, ...(params && { params }) } as const;
    this.#preloads.set(bundlePath, message);
    for (const slot of this.#slots) {
      if (slot.running === undefined) slot.link?.send(message);
    }
  }

  /**
   * Sends a message to the executor that runs an attempt, and returns whether the attempt is running. For a
   * queued attempt, the message is held until it starts. S3 credentials are not held, because the worker
   * sends them again later.
   */
  tell(message: Told): boolean {
    const { attempt } = message;
    const slot = this.#slots.find(({ running }) => running && isSameAttempt(running.attempt, attempt));
    if (slot !== undefined) slot.link?.send(message);
    else if (
      message.type !== "s3Access" &&
      this.#queue.some((order) => isSameAttempt(order.assignment.attempt, attempt))
    )
      this.#untold.push(message);
    return slot !== undefined;
  }

  /** Stops an attempt that runs or waits. Returns false if it is not here. */
  stop(attempt: AttemptId, isUrgent = false): boolean {
    const queued = this.#queue.findIndex((order) => isSameAttempt(order.assignment.attempt, attempt));
    if (queued >= 0) {
      this.#queue.splice(queued, 1);
      this.#untold = this.#untold.filter((message) => !isSameAttempt(message.attempt, attempt));
      this.#handlers.onStopped(attempt);
      return true;
    }
    const slot = this.#slots.find(
      ({ running }) => running !== undefined && isSameAttempt(running.attempt, attempt),
    );
    if (slot?.running === undefined) return false;
    if (slot.running.isStopping) return true;
    slot.running.isStopping = true;
    slot.link?.send({ type: "stop", attempt });
    const { process } = slot;
    const killIfStill = (): void => {
      if (
        slot.process === process &&
        slot.running !== undefined &&
        isSameAttempt(slot.running.attempt, attempt)
      ) {
        process?.kill();
      }
    };
    this.#dependencies.clock.after(isUrgent ? urgentStopGraceMs : stopGraceMs, killIfStill, true);
    return true;
  }

  /** Kills the executor of an attempt that hangs. `onDeath` reports its end. */
  kill(attempt: AttemptId): void {
    for (const { running, process } of this.#slots) {
      if (running !== undefined && isSameAttempt(running.attempt, attempt)) process?.kill();
    }
  }

  /** Switches to a new certificate authority. Each executor is replaced when it is next idle. */
  trust(tlsCa: string | undefined): void {
    this.#tlsCa = tlsCa;
    this.#dispatch();
  }

  /** Kills all executors. */
  close(): void {
    this.#isClosed = true;
    for (const slot of this.#slots) slot.process?.kill();
  }

  #spawn(slot: Slot): void {
    const { cwd, env, nodeFlags, tempDir, executorBytesMax } = this.#options;
    const tlsCa = this.#tlsCa;
    slot.tlsCa = tlsCa;
    const ownTemp = tempDir === undefined ? undefined : freshFolder(join(tempDir, slot.executorId));
    const handshake = {
      url: this.#url,
      path: executorPath,
      token: this.#token,
      executorId: slot.executorId,
      ...(ownTemp === undefined ? {} : { tempDir: ownTemp }),
      ...(tlsCa === undefined ? {} : { tlsCa }),
    };
    slot.stderrTail = new StderrTail();
    slot.printed = undefined;
    slot.isSpent = slot.isExiting = false;
    slot.latestJob = this.#jobs;
    slot.process = this.#dependencies.startExecutor(
      {
        handshake,
        cwd,
        env,
        nodeFlags,
        bytesMax: executorBytesMax,
      },
      {
        onPrinted: (stream, line) => {
          if (stream === "stderr") slot.stderrTail.add(line);
          this.#handlers.onPrinted(slot.running?.attempt, stream, line);
        },
        onExit: (how) => this.#exited(slot, how),
      },
    );
    const { process } = slot;
    slot.stopTimer = this.#dependencies.clock.after(startTimeoutMs, () => process.kill(), true);
  }

  #accept(link: Link<DaemonToExecutor>): { onMessage(message: ExecutorToDaemon): void; onClose(): void } {
    let slot: Slot | undefined;
    return {
      onMessage: (message) => {
        if (message.type === "ready") {
          slot = this.#slots.find((candidate) => candidate.executorId === message.executorId);
          if (slot === undefined) link.close("unknown executor");
          else this.#ready(slot, link);
          return;
        }
        if (message.type === "jobReleased") return this.releases.remove(link, message.jobId);
        if (message.type === "spent" || message.type === "exiting") {
          if (slot?.link === link) slot[message.type === "spent" ? "isSpent" : "isExiting"] = true;
          return;
        }
        const running = slot?.running;
        if (slot === undefined || running === undefined || !isSameAttempt(running.attempt, message.attempt))
          return;
        if (message.type === "printed") slot.printed = message;
        else this.#hear(slot, running, message);
      },
      onClose: () => {
        // The process exits when its link closes, and then `onExit` is called.
      },
    };
  }

  #ready(slot: Slot, link: Link<DaemonToExecutor>): void {
    slot.link = link;
    slot.sources = new RepeatedSources();
    slot.stopTimer?.();
    slot.startFailures = 0;
    for (const message of this.#preloads.values()) link.send(message);
    this.#dispatch();
  }

  #hear(slot: Slot, running: RunningAttempt, message: AttemptMessage): void {
    if (message.type !== "finished" && message.type !== "failed" && message.type !== "fetchFailed") {
      this.#handlers.onMessage(message);
      return;
    }
    const end = (): void => this.#ended(slot, running, message);
    if (slot.printed === undefined || slot.process?.whenPrinted === undefined) end();
    else slot.process.whenPrinted(slot.printed, end);
  }

  /** Ends the attempt after all its output has been passed on. */
  #ended(slot: Slot, running: RunningAttempt, message: AttemptMessage): void {
    slot.running = undefined;
    if (running.isStopping) this.#handlers.onStopped(running.attempt);
    else this.#handlers.onMessage(message);
    this.#dispatch();
  }

  #exited(slot: Slot, how: string): void {
    const { running, link } = slot;
    const lastPrinted = slot.stderrTail.text;
    slot.stopTimer?.();
    slot.process = undefined;
    slot.link = undefined;
    slot.running = undefined;
    if (link === undefined) slot.startFailures += 1;
    else this.releases.remove(link);
    if (running !== undefined) this.#handlers.onDeath(running.attempt, how, lastPrinted, running.isStopping);
    if (this.#isClosed) return;
    if (slot.startFailures < startFailuresMax) this.#spawn(slot);
    else this.#refuseAll(`executors cannot be started: the last one ${how}`, lastPrinted);
  }

  /** Fails all waiting attempts, because no executor can start. */
  #refuseAll(how: string, lastPrinted: string): void {
    if (this.#slots.some((slot) => slot.process !== undefined)) return;
    for (const order of this.#queue.splice(0)) {
      this.#handlers.onDeath(order.assignment.attempt, how, lastPrinted, false);
    }
  }

  #begin(link: Link<DaemonToExecutor>, repeated: RepeatedSources, order: RunOrder): void {
    this.#handlers.onBegun(order.assignment);
    if (order.assignment.pipeline?.stage.makesCalls) this.releases.add(order.assignment.attempt.jobId, link);
    if (order.assignment.reads === undefined) link.send(order);
    else {
      const node = this.#handlers.fetchNode(order.assignment.attempt, (message) => link.send(message));
      link.send({ ...order, node, sources: repeated.shorten(order.sources ?? []) });
      const { attempt } = order.assignment;
      for (const message of this.#untold) if (isSameAttempt(message.attempt, attempt)) link.send(message);
      this.#untold = this.#untold.filter((message) => !isSameAttempt(message.attempt, attempt));
    }
  }

  #numberOf({ assignment }: RunOrder): number {
    const name = jobStartOf(assignment);
    if (!this.#jobNumbers.has(name)) this.#jobNumbers.set(name, ++this.#jobs);
    if (this.#jobNumbers.size > numberedJobsMax)
      this.#jobNumbers.delete(this.#jobNumbers.keys().next().value!);
    return this.#jobNumbers.get(name)!;
  }

  #dispatch(): void {
    for (const slot of this.#slots) {
      if (slot.tlsCa === this.#tlsCa || slot.link === undefined || slot.running !== undefined) continue;
      replace(slot);
    }
    for (const slot of this.#slots) {
      if (this.#queue.length === 0) return;
      if (slot.link === undefined || slot.running !== undefined || slot.isExiting) continue;
      const order = this.#queue[0]!;
      const job = this.#numberOf(order);
      // Jobs that alternate replace a process once each. The resources of async steps must be disposed of first.
      if (slot.isSpent && job > slot.latestJob && !this.releases.isHolder(slot.link)) {
        replace(slot);
        continue;
      }
      this.#queue.shift();
      slot.latestJob = Math.max(slot.latestJob, job);
      slot.running = { attempt: order.assignment.attempt, isStopping: false };
      this.#begin(slot.link, slot.sources, order);
    }
  }
}

/** Kills an idle executor. Another starts when it has exited. */
function replace(slot: Slot): void {
  slot.link = undefined;
  slot.process?.kill();
}

function freshFolder(dir: string): string {
  rmSync(dir, { recursive: true, force: true });
  mkdirSync(dir, { recursive: true });
  return dir;
}

/** Whether the slot's executor was never started, as opposed to having failed to start. */
function isUnstarted({ process, startFailures }: Slot): boolean {
  return process === undefined && startFailures === 0;
}
