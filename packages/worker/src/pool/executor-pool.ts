/**
 * Manages a worker's executor processes. A process runs the tasks of one job only, and is killed when that job
 * ends, so no job meets what another one has left. Processes start ahead as *spares*, and the first attempt that
 * a spare gets binds it to its job.
 */
import { join } from "node:path";
import type { DaemonToExecutor, ExecutorToDaemon, FetchNode, JobEnvironment } from "@fanfold/protocol";
import { daemonCodec } from "@fanfold/protocol";
import { type AttemptId, isSameAttempt, type TaskAssignment } from "@fanfold/scheduler";
import { type Clock, createToken, type Link, PagedLink, type Route } from "@fanfold/transport";
import { jobStartOf } from "../job-start.js";
import type { ExecutorProcessHandlers, ExecutorProcessOptions } from "./executor-process.js";
import { type PoolLoad, PoolWidth } from "./pool-width.js";
import { type ExecutorHandle, PooledExecutor, type RunningAttempt } from "./pooled-executor.js";

export const executorPath = "/v1/executor";
/** How long an attempt may take to stop before its executor is killed. */
const stopGraceMs = 1_000;
/** The shorter grace period that applies while another job waits for the slot. */
const urgentStopGraceMs = 250;
/** If this many executors per slot die in a row before they are ready, the machine has a problem. */
const startFailuresMax = 5;
/**
 * The time limit for an executor's start. One that is not ready by then is frozen or lost, and is replaced,
 * because attempts may be waiting.
 */
const startTimeoutMs = 60_000;
/**
 * How long a job that has run in one process so far stays in it when more attempts arrive. A spare needs about as long to load
 * the job and warm up, and another process must be started in its place.
 */
const soleProcessMs = 100;
/** The spares that are kept while all slots have a process. An idle worker has one for each slot. */
const sparesMin = 2;
/** A job's process ends after this long without a task. Workers are not told that a job has failed while it can be resumed. */
const idleMsMax = 60_000;

/** The most processes that jobs may have. Jobs that take turns in a slot keep theirs, within this bound on memory. */
function boundMax(slots: number): number {
  return 2 * slots + 2;
}

export type RunOrder = Extract<DaemonToExecutor, { type: "run" }>;

export interface PoolOptions {
  readonly slots: number;
  /**
   * How many executors start immediately; at least one. The others start when attempts wait for them.
   * Default: one per slot.
   */
  readonly slotsAhead?: number | undefined;
  /** Set if only one job will run, so that a spare need not be replaced. */
  readonly isForOneJob?: boolean | undefined;
  /** Set for the only worker of an embedded cluster, whose jobs are often tiny. See `soleProcessMs`. */
  readonly isAlone?: boolean | undefined;
  /** Set if jobs without an environment of their own share their processes. */
  readonly sharesProcesses?: boolean | undefined;
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly nodeFlags: readonly string[];
  /** The parent folder of the executors' temporary folders. It must be empty at the start. */
  readonly tempDir?: string | undefined;
  /** The memory limit of one executor. A process that exceeds it is killed. */
  readonly executorBytesMax?: number | undefined;
  /** The cluster's certificate authority, if links are encrypted. */
  readonly tlsCa?: string | undefined;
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
  /** Called for a waiting attempt if no executor can be started. */
  onRefused(attempt: AttemptId, how: string, lastPrinted: string): void;
  /** Called when an attempt that was told to stop has ended. */
  onStopped(attempt: AttemptId): void;
  /** Called with the temporary folder of an executor that has exited. */
  onTempUnused?(dir: string): void;
  onOverLimit?(attempt: AttemptId, how: string): void;
  onPrinted(attempt: AttemptId | undefined, stream: "stdout" | "stderr", line: string): void;
}

/** Messages of an executor about its attempt. */
export type AttemptMessage = Exclude<
  ExecutorToDaemon,
  { type: "ready" | "printed" | "jobReleased" | "exiting" }
>;

type Told = Extract<DaemonToExecutor, { readonly type: "sources" | "storeAccess" | "leaseCalls" }>;

interface Queued {
  readonly order: RunOrder;
  readonly env: JobEnvironment | undefined;
  readonly owner: NonNullable<PooledExecutor["owner"]>;
}

export class ExecutorPool {
  readonly #options: PoolOptions;
  readonly #handlers: PoolHandlers;
  readonly #dependencies: PoolDependencies;
  readonly #token: string = createToken();
  /** A process moves to the end when it finishes an attempt, so the least recently used ones come first. */
  readonly #executors = new Set<PooledExecutor>();
  readonly #queue: Queued[] = [];
  /** Messages for attempts that are still queued. They are delivered when the attempt starts. */
  #untold: Told[] = [];
  #preload: Extract<DaemonToExecutor, { type: "preload" }> | undefined;
  /** The number of slots for which processes are started. */
  readonly #width: PoolWidth;
  #starts = 0;
  #ends = 0;
  #startFailures = 0;
  #url = "";
  #tlsCa: string | undefined;
  #isClosed = false;
  /** Set while no executor can be started. */
  startProblem: string | undefined;

  constructor(options: PoolOptions, handlers: PoolHandlers, dependencies: PoolDependencies) {
    this.#options = options;
    this.#handlers = handlers;
    this.#tlsCa = options.tlsCa;
    this.#dependencies = dependencies;
    this.#width = new PoolWidth(options, dependencies.clock);
  }

  /** Returns the route on which executors connect. */
  route(): Route {
    return {
      path: executorPath,
      token: this.#token,
      access: "execute",
      accept: (upgrade) =>
        upgrade<ExecutorToDaemon, DaemonToExecutor>(daemonCodec, (link) =>
          this.#accept(new PagedLink(link, { codec: daemonCodec })),
        ),
    };
  }

  /** Starts the executors. `url` is the address of the listener with the route. */
  start(url: string): void {
    this.#url = url;
    while (this.#starts < this.#width.value) this.#spawn();
  }

  get busy(): BusyExecutor[] {
    return [...this.#executors].flatMap(({ running, process }) =>
      running === undefined || process === undefined ? [] : { attempt: running.attempt, process },
    );
  }

  /** The process ids of the executors, including the spares, for people and tests. */
  get pids(): number[] {
    return [...this.#executors].flatMap(({ process }) => process?.pid ?? []);
  }

  /**
   * Queues an attempt. If all executors have failed to start so far, starting them is tried once more.
   * @param env takes effect if the attempt binds a process to its job, so pass the same for all its attempts
   */
  run(order: RunOrder, env?: JobEnvironment): void {
    const { assignment } = order;
    const owner =
      this.#options.sharesProcesses === true && env === undefined
        ? { jobId: undefined, start: "" }
        : { jobId: assignment.attempt.jobId, start: jobStartOf(assignment) };
    for (const earlier of this.#bound.filter(({ isIdle }) => isIdle))
      if (earlier.owner!.jobId === owner.jobId && earlier.owner!.start !== owner.start) void earlier.retire();
    this.#queue.push({ order, env, owner });
    this.retryStart();
  }

  retryStart(): void {
    this.#startFailures = Math.min(this.#startFailures, startFailuresMax * this.#options.slots - 1);
    this.#dispatch();
  }

  /** Lets the spares load the code of the next job before its first task. They are then of no use to other jobs. */
  preload(bundlePath: string, jobName: string, params?: Uint8Array): void {
    this.#preload = { type: "preload", bundlePath, jobName, ...(params && { params }) };
    for (const executor of this.#spares) this.#preloadIn(executor);
  }

  /** Ends the processes of a job that has no attempts left. Returns a promise if they first dispose of resources. */
  endJob(jobId: string): Promise<unknown> | undefined {
    this.#preload = undefined;
    const ends = [...this.#executors].flatMap(
      (executor) => (executor.owner?.jobId === jobId ? executor.retire() : executor.release(jobId)) ?? [],
    );
    this.#dispatch();
    return ends.length === 0 ? undefined : Promise.all(ends);
  }

  /**
   * Sends a message to the executor that runs an attempt, and returns whether the attempt is running. For a
   * queued attempt, the message is held until it starts. Credentials are not held, because the worker
   * sends them again later.
   */
  tell(message: Told): boolean {
    const executor = this.#executorOf(message.attempt);
    if (executor !== undefined) executor.link?.send(message);
    else if (message.type !== "storeAccess" && this.#placeInQueue(message.attempt) >= 0)
      this.#untold.push(message);
    return executor !== undefined;
  }

  /** Stops an attempt that runs or waits. Returns false if it is not here. */
  stop(attempt: AttemptId, isUrgent = false): boolean {
    const queued = this.#placeInQueue(attempt);
    if (queued >= 0) {
      this.#queue.splice(queued, 1);
      this.#untold = this.#untold.filter((message) => !isSameAttempt(message.attempt, attempt));
      this.#handlers.onStopped(attempt);
      return true;
    }
    const executor = this.#executorOf(attempt);
    if (executor?.running === undefined) return false;
    if (executor.running.isStopping) return true;
    executor.running.isStopping = true;
    executor.link?.send({ type: "stop", attempt });
    executor.limit(isUrgent ? urgentStopGraceMs : stopGraceMs, () => executor.kill());
    return true;
  }

  /** Kills the executor of an attempt that hangs. `onDeath` reports its end. */
  kill(attempt: AttemptId): void {
    this.#executorOf(attempt)?.kill();
  }

  /** Switches to a new certificate authority. Each executor is replaced when it is next idle. */
  trust(tlsCa: string | undefined): void {
    this.#tlsCa = tlsCa;
    this.#dispatch();
  }

  /** Kills all executors. */
  close(): void {
    this.#isClosed = true;
    for (const executor of [...this.#executors]) executor.kill();
  }

  get #spares(): PooledExecutor[] {
    return [...this.#executors].filter(({ owner, isLeaving }) => owner === undefined && !isLeaving);
  }

  get #bound(): PooledExecutor[] {
    return [...this.#executors].filter(({ owner, isLeaving }) => owner !== undefined && !isLeaving);
  }

  #executorOf(attempt: AttemptId): PooledExecutor | undefined {
    return [...this.#executors].find(({ running }) => running && isSameAttempt(running.attempt, attempt));
  }

  #placeInQueue(attempt: AttemptId): number {
    return this.#queue.findIndex(({ order }) => isSameAttempt(order.assignment.attempt, attempt));
  }

  #spawn(): void {
    const { cwd, env, nodeFlags, tempDir, executorBytesMax: bytesMax } = this.#options;
    const tlsCa = this.#tlsCa;
    const executor = new PooledExecutor(`executor-${this.#starts++}`, tlsCa, this.#dependencies.clock);
    const ownTemp = tempDir && join(tempDir, executor.executorId);
    const handshake = {
      url: this.#url,
      path: executorPath,
      token: this.#token,
      executorId: executor.executorId,
      ...(ownTemp === undefined ? {} : { tempDir: ownTemp }),
      ...(tlsCa === undefined ? {} : { tlsCa }),
    };
    this.#executors.add(executor);
    executor.process = this.#dependencies.startExecutor(
      { handshake, cwd, env, nodeFlags, bytesMax },
      {
        onPrinted: (stream, line) => {
          if (stream === "stderr" && !executor.stderrTail.add(line)) return;
          this.#handlers.onPrinted(executor.running?.attempt, stream, line);
        },
        onOverLimit: (how) => executor.running && this.#handlers.onOverLimit?.(executor.running.attempt, how),
        onExit: (how) => {
          if (ownTemp !== undefined) this.#handlers.onTempUnused?.(ownTemp);
          this.#exited(executor, how);
        },
      },
    );
    executor.limit(startTimeoutMs, () => executor.process?.kill());
  }

  #accept(link: Link<DaemonToExecutor>): { onMessage(message: ExecutorToDaemon): void; onClose(): void } {
    let executor: PooledExecutor | undefined;
    return {
      onMessage: (message) => {
        if (message.type === "ready") {
          executor = [...this.#executors].find(({ executorId }) => executorId === message.executorId);
          if (executor === undefined) link.close("unknown executor");
          else this.#ready(executor, link);
        } else if (message.type === "jobReleased") executor?.released(message.jobId);
        else if (executor !== undefined) this.#hear(executor, message);
      },
      onClose: () => {
        // The process exits when its link closes, and then `onExit` is called.
        if (executor !== undefined) executor.isLeaving = true;
      },
    };
  }

  #ready(executor: PooledExecutor, link: Link<DaemonToExecutor>): void {
    executor.link = link;
    executor.clearLimit();
    [this.#startFailures, this.startProblem] = [0, undefined];
    this.#preloadIn(executor);
    this.#dispatch();
  }

  #preloadIn(executor: PooledExecutor): void {
    if (this.#preload === undefined || executor.link === undefined || executor.preloaded !== undefined)
      return;
    executor.preloaded = this.#preload.bundlePath;
    executor.link.send(this.#preload);
  }

  #hear(
    executor: PooledExecutor,
    message: Exclude<ExecutorToDaemon, { type: "ready" | "jobReleased" }>,
  ): void {
    const { running, printed, process } = executor;
    if (message.type === "exiting") executor.isLeaving = true;
    else if (running === undefined || !isSameAttempt(running.attempt, message.attempt)) return;
    else if (message.type === "printed") executor.printed = message;
    else if (message.type !== "finished" && message.type !== "failed" && message.type !== "fetchFailed")
      this.#handlers.onMessage(message);
    else if (printed === undefined || process?.whenPrinted === undefined)
      this.#ended(executor, running, message);
    else process.whenPrinted(printed, () => this.#ended(executor, running, message));
  }

  /** Ends the attempt after all its output has been passed on. */
  #ended(executor: PooledExecutor, running: RunningAttempt, message: AttemptMessage): void {
    executor.running = undefined;
    this.#ends += 1;
    this.#executors.delete(executor);
    this.#executors.add(executor);
    if (executor.isSole === undefined) this.#firstEnded(executor);
    executor.limit(idleMsMax, () => {
      if (executor.owner?.jobId !== undefined && this.#options.isForOneJob !== true) void executor.retire();
    });
    if (running.isStopping) this.#handlers.onStopped(running.attempt);
    else this.#handlers.onMessage(message);
    this.#dispatch();
  }

  #firstEnded(executor: PooledExecutor): void {
    const { isAlone, isForOneJob } = this.#options;
    const { jobId, start } = executor.owner!;
    const all = [...this.#bound, ...this.#queue].filter(({ owner }) => owner!.start === start);
    executor.isSole = isAlone === true && isForOneJob !== true && jobId !== undefined && all.length === 1;
    const widen = (): void => {
      executor.isSole = false;
      this.#dispatch();
    };
    if (executor.isSole) this.#dependencies.clock.after(soleProcessMs, widen, true);
  }

  #mayTakeSpare({ start }: Queued["owner"]): boolean {
    return !this.#bound.some(({ isSole, owner }) => isSole && owner!.start === start);
  }

  #exited(executor: PooledExecutor, how: string): void {
    const { running, link, stderrTail } = executor;
    this.#executors.delete(executor);
    executor.running = undefined;
    executor.exited();
    if (link === undefined) this.#startFailures += 1;
    if (running !== undefined)
      this.#handlers.onDeath(running.attempt, how, stderrTail.text, running.isStopping);
    if (this.#cannotStart) this.#refuse(`executors cannot be started: the last one ${how}`, stderrTail.text);
    this.#dispatch();
  }

  get #cannotStart(): boolean {
    return this.#startFailures >= startFailuresMax * this.#options.slots;
  }

  /** Gives up the waiting attempts that no process will ever take. */
  #refuse(how: string, lastPrinted: string): void {
    if (this.#isClosed || this.#spares.length > 0) return;
    this.startProblem = how;
    const starts = new Set(this.#bound.map(({ owner }) => owner!.start));
    const refused = this.#queue.filter(({ owner }) => !starts.has(owner.start));
    for (const queued of refused) this.#queue.splice(this.#queue.indexOf(queued), 1);
    for (const { order } of refused) this.#handlers.onRefused(order.assignment.attempt, how, lastPrinted);
  }

  #begin(executor: PooledExecutor, { order, env, owner }: Queued): void {
    const link = executor.link!;
    const { attempt, pipeline, reads } = order.assignment;
    if (executor.owner === undefined && env !== undefined) link.send({ type: "bind", ...env });
    executor.owner = owner;
    executor.running = { attempt, isStopping: false };
    executor.clearLimit();
    if (pipeline?.stage.makesCalls) executor.hold(attempt.jobId);
    this.#handlers.onBegun(order.assignment);
    if (reads === undefined) link.send(order);
    else {
      const node = this.#handlers.fetchNode(attempt, (message) => link.send(message));
      link.send({ ...order, node, sources: executor.sources.shorten(order.sources ?? []) });
      for (const message of this.#untold) if (isSameAttempt(message.attempt, attempt)) link.send(message);
      this.#untold = this.#untold.filter((message) => !isSameAttempt(message.attempt, attempt));
    }
  }

  #dispatch(): void {
    if (this.#isClosed || this.#url === "") return;
    for (const executor of [...this.#executors])
      if (executor.isIdle && executor.tlsCa !== this.#tlsCa) void executor.retire();
    for (const queued of [...this.#queue]) {
      if (this.busy.length >= this.#options.slots || ![...this.#executors].some(({ isIdle }) => isIdle))
        break;
      const executor = this.#executorFor(queued);
      if (executor === undefined || !this.#queue.includes(queued)) continue;
      this.#queue.splice(this.#queue.indexOf(queued), 1);
      this.#begin(executor, queued);
    }
    if (this.#bound.length > boundMax(this.#options.slots))
      void this.#bound.find(({ isIdle }) => isIdle)?.retire();
    this.#startSpares();
    this.#width.watch(
      () => this.#load(),
      () => this.#dispatch(),
    );
  }

  /** Returns an idle process of the attempt's job, or else a spare. */
  #executorFor({ order, env, owner }: Queued): PooledExecutor | undefined {
    const own = this.#bound.findLast((each) => each.isIdle && each.owner!.start === owner.start);
    if (own !== undefined || !this.#mayTakeSpare(owner)) return own;
    for (const spare of this.#spares.filter(({ isIdle }) => isIdle)) {
      const { preloaded } = spare;
      if (preloaded === undefined || (preloaded === order.bundlePath && env === undefined)) return spare;
      this.#preload = undefined;
      spare.kill();
    }
    return undefined;
  }

  /** Starts a process for each waiting attempt that has a free slot, and those that later jobs will need. */
  #startSpares(): void {
    const { isForOneJob, sharesProcesses } = this.#options;
    const width = this.#width.value;
    const takers = this.#queue.filter(({ owner }) => this.#mayTakeSpare(owner));
    const waiting = Math.max(0, Math.min(takers.length, width - this.busy.length));
    const ahead = Math.max(width - this.#bound.length, waiting + Math.min(width, sparesMin));
    const wanted = isForOneJob === true || sharesProcesses === true ? waiting : ahead;
    while (this.#spares.length < wanted && !this.#cannotStart) this.#spawn();
  }

  #load(): PoolLoad {
    const spares = this.#spares;
    const isStarting = spares.some(({ isIdle }) => !isIdle);
    return {
      busy: this.busy.length,
      waiting: this.#queue.length,
      spares: spares.length,
      isStarting,
      ended: this.#ends,
    };
  }
}
