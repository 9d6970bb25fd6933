/**
 * The daemon of a worker. It has a link to the leader, runs the assigned attempts in its executors, serves their
 * segments to other workers, and repeats each report until it is settled.
 *
 * It decides nothing about jobs. Only segments and unsettled reports must not be lost.
 */
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import { protocolVersion, type WorkerOrder, type WorkerToCoordinator } from "@fanfold/protocol";
import {
  type AttemptId,
  type AttemptReport,
  formatAttemptId,
  type RunningAttempt,
  type TaskAssignment,
  type TaskResult,
} from "@fanfold/scheduler";
import { type Cancel, type FolderLock, type Surroundings, systemSurroundings } from "@fanfold/transport";
import { JobFolders } from "../job-folders.js";
import { executorEnded } from "../pool/executor-end.js";
import { type AttemptMessage, ExecutorPool } from "../pool/executor-pool.js";
import { startExecutorProcess } from "../pool/executor-process.js";
import { everyFewBeats } from "../pool/host-load.js";
import type { NodeLog } from "../ports.js";
import { readRecordTrace } from "../record-trace.js";
import { ReplicaStore } from "../shuffle/replica-store.js";
import { SegmentReplicator } from "../shuffle/segment-replicator.js";
import { createShuffleRoute } from "../shuffle/shuffle-holder.js";
import type { WorkerStatus } from "../watcher.js";
import { poolOptionsOf, type WorkerDependencies, type WorkerOptions } from "../worker-options.js";
import { AttemptFiles } from "./attempt-files.js";
import { AttemptInputs } from "./attempt-inputs.js";
import * as states from "./attempt-states.js";
import { BundleCache } from "./bundle-cache.js";
import { CoordinatorLink, type Welcome } from "./coordinator-link.js";
import { Drain, drainTimeoutMsDefault } from "./drain.js";
import { currentHostId } from "./host-id.js";
import { JobDiscards } from "./job-discards.js";
import { JobLogBuffer } from "./job-log-buffer.js";
import { JobWork } from "./job-work.js";
import { type LaunchMeans, launchMeansOf, renewS3Access } from "./launch-means.js";
import { outputService } from "./output-service.js";
import { StallWatch, stallCheckMs } from "./stall-watch.js";
import { WorkerListener } from "./worker-listener.js";
import { WorkerSnapshot } from "./worker-snapshot.js";

export class WorkerDaemon {
  readonly #options: WorkerOptions;
  readonly #log: NodeLog;
  readonly #listener: WorkerListener;
  readonly #folders: JobFolders;
  readonly #bundles: BundleCache;
  readonly #replicas: ReplicaStore;
  readonly #replicator: SegmentReplicator;
  /** Attempts that have ended and whose segment is being copied to another worker. */
  readonly #copying = new Set<string>();
  readonly #files: AttemptFiles;
  readonly #inputs: AttemptInputs;
  readonly #stalls = new StallWatch();
  readonly #pool: ExecutorPool;
  readonly #link: CoordinatorLink;
  readonly #workerId: string;
  readonly #hostId: string;
  readonly #surroundings: Surroundings;
  readonly #work: JobWork;
  readonly #hostLoad: ReturnType<typeof everyFewBeats>;
  /** Attempts that are assigned and have not ended. */
  readonly #live = new Map<string, states.LiveAttempt>();
  /** Ended attempts whose report is not settled. */
  readonly #unsettled = new Map<string, states.EndedAttempt>();
  readonly #discards: JobDiscards;
  #announced: readonly RunningAttempt[] = [];
  #stopStallTimer: Cancel | undefined;
  readonly #lines: JobLogBuffer;
  readonly #snapshot: WorkerSnapshot;
  #lock: FolderLock | undefined;
  readonly #drain = new Drain();

  constructor(options: WorkerOptions, dependencies: WorkerDependencies) {
    this.#options = options;
    this.#log = dependencies.log;
    this.#hostLoad = everyFewBeats(dependencies.hostLoad);
    const { surroundings = systemSurroundings, startExecutor = startExecutorProcess } = dependencies;
    this.#surroundings = surroundings;
    this.#listener = new WorkerListener(options, surroundings, dependencies.watcher);
    this.#hostId = options.hostId ?? currentHostId();
    this.#workerId = `${options.name}-${surroundings.randomBytes(4).toString("hex")}`;
    this.#folders = new JobFolders(options.dataDir);
    this.#lines = new JobLogBuffer({
      clock: surroundings.clock,
      workerId: this.#workerId,
      isUp: () => this.#link.isUp,
      send: (entries) => this.#link.send({ type: "jobLog", entries }),
    });
    this.#replicas = new ReplicaStore({ dataDir: options.dataDir }, this.#folders);
    this.#snapshot = new WorkerSnapshot(this.#workerId, {
      epoch: () => this.#link.epoch,
      attempts: () => states.attemptStates(this.#live, this.#unsettled),
      send: (message) => this.#link.send(message),
    });
    this.#replicator = new SegmentReplicator(this.#listener.token, surroundings, this.#log, this.#snapshot);
    this.#files = new AttemptFiles(this.#folders);
    const { readsLocalSegments = true, isAlone = false } = options;
    this.#inputs = new AttemptInputs({ hostId: this.#hostId, readsLocalSegments, isAlone });
    this.#bundles = new BundleCache(`${options.dataDir}/bundles`, (digest) =>
      this.#link.send({ type: "getBundle", digest }),
    );
    const { outputs = outputService } = dependencies;
    this.#work = new JobWork(
      { ...options, clock: surroundings.clock },
      {
        ...{ outputs, folders: this.#folders, bundles: this.#bundles, lines: this.#lines, log: this.#log },
        prober: { workerId: this.#workerId, surroundings, token: this.#listener.token },
        executors: () => this.#pool.busy,
        track: (what, work) => this.#snapshot.trackWork(what, work),
      },
    );
    this.#discards = new JobDiscards({
      folders: this.#folders,
      outputs,
      release: (jobId) => this.#pool.releases.release(jobId),
      memories: [this.#inputs, this.#replicas, this.#snapshot, this.#work],
      log: this.#log,
    });
    this.#pool = new ExecutorPool(
      poolOptionsOf(options),
      {
        onBegun: (assignment) => this.#mustGetOn(assignment),
        onMessage: (message) => this.#heard(message),
        onDeath: (attempt, how, printed, wasStopped) => this.#died(attempt, how, printed, wasStopped),
        onStopped: (attempt) => this.#stopped(attempt),
        onPrinted: (attempt, stream, line) =>
          attempt === undefined
            ? this.#log.warn({ stream }, `an idle executor printed: ${line}`)
            : this.#lines.addPrinted(attempt, stream, line),
        fetchNode: (attempt, send) => this.#snapshot.fetchBegins(attempt, send),
      },
      { clock: surroundings.clock, startExecutor },
    );
    this.#link = new CoordinatorLink(
      { ...options, surroundings },
      {
        hello: () => this.#hello(),
        heartbeat: () => this.#heartbeat(),
        onWelcome: (isNewTerm, welcome) => this.#welcomed(isNewTerm, welcome),
        onOtherCluster: (isSuccessor) => this.#startAfresh(isSuccessor),
        onOrder: (order) => this.#obey(order),
        onSignal: (signal) => this.#snapshot.signal(signal),
        onLost: (reason) => this.#snapshot.coordinatorLost(reason),
        onLeaseLost: () => this.#stopAll("the lease expired"),
      },
      this.#log,
    );
  }

  /** Starts the listener, the executors and the link. Resolves when the worker listens. */
  async start(): Promise<void> {
    this.#lock = await this.#surroundings.lockFolder(this.#options.dataDir);
    if (this.#lock.gap !== undefined) this.#log.warn({}, this.#lock.gap);
    const [token, notice] = [this.#options.token, this.#listener.notice];
    const shuffle = createShuffleRoute(token, this.#folders, this.#replicas, this.#snapshot, notice);
    this.#pool.start(await this.#listener.open([this.#pool.route(), shuffle], () => this.status));
    this.#link.start();
    this.#stopStallTimer = this.#surroundings.clock.every(stallCheckMs, () => this.#endStalled(), true);
  }

  /** Takes a new token and authority. The surroundings must use them from now on. */
  renew(token: string, tlsCa: string | undefined): void {
    this.#listener.renewSecret(token);
    this.#pool.trust(tlsCa);
  }

  get workerId(): string {
    return this.#workerId;
  }

  get recordsDir(): (jobId: string) => string {
    return (jobId) => this.#folders.recordsDir(jobId);
  }

  /** Lets executors load code that is already on this disk. */
  preload(digest: string, code: Uint8Array, jobName: string): void {
    this.#bundles.store(digest, code);
    void this.#bundles.pathOf(digest).then((path) => this.#pool.preload(path, jobName));
  }

  /**
   * Takes no new tasks, finishes running ones, and serves map outputs until their last reader has ended. Resolves
   * then, or at the time limit; other workers do the rest.
   */
  drain(timeoutMs: number = drainTimeoutMsDefault): Promise<void> {
    const drained = this.#drain.begin(this.#surroundings.clock, timeoutMs, () =>
      this.#log.warn({ attempts: this.#live.size }, "the drain timeout expired"),
    );
    this.#link.send({ type: "draining" });
    this.#checkDrained();
    return drained;
  }

  /** Kills the executors without replacing them. */
  killExecutors(): void {
    this.#pool.close();
  }

  /** Stops at once: kills the executors and closes all links. */
  async close(): Promise<void> {
    this.#lines.close();
    this.#stopStallTimer?.();
    this.#drain.close();
    if (this.#drain.hasBegun) this.#link.send({ type: "leaving" });
    this.#link.close();
    this.#work.close();
    this.#pool.close();
    await this.#listener.close();
    if (this.#drain.hasBegun) await this.#folders.removeAll();
    await this.#lock?.release();
  }

  get status(): WorkerStatus {
    const heldJobs = this.#folders.heldJobs().length;
    const counts = { running: this.#live.size, unsettled: this.#unsettled.size, heldJobs };
    const link = { url: this.#listener.url, isConnected: this.#link.isUp, problem: this.#link.problem };
    return { ...link, ...counts, isDraining: this.#drain.hasBegun, executorPids: this.#pool.pids };
  }

  #hello(): WorkerToCoordinator {
    const { name, slots, has } = this.#options;
    const place = { hostId: this.#hostId, shuffleUrl: this.#listener.url };
    const worker = { workerId: this.#workerId, name, slots, ...place, ...(has && { has }) };
    const running = states.runningAttempts(this.#live, this.#unsettled, (key) => this.#inputs.isWaiting(key));
    this.#announced = running;
    return { type: "workerHello", protocolVersion, worker, running, ...this.#folders.held() };
  }

  #heartbeat(): WorkerToCoordinator {
    renewS3Access(this.#live.values(), this.#pool);
    this.#snapshot.tick();
    const [progress, clockMs] = [states.progressOf(this.#live), this.#surroundings.clock.nowMs()];
    return { type: "heartbeat", progress, clockMs, ...this.#hostLoad(this.#pool.pids) };
  }

  #welcomed(isNewTerm: boolean, welcome: Welcome): void {
    this.#snapshot.welcomed(welcome);
    if (isNewTerm) this.#lines.tellAgain();
    for (const report of states.reportsDue(this.#announced, this.#live, this.#unsettled))
      this.#link.send({ type: "attemptReported", report });
    this.#bundles.requestAgain();
    if (this.#drain.hasBegun) this.#link.send({ type: "draining" });
  }

  #obey(order: WorkerOrder): void {
    this.#snapshot.heard(order);
    switch (order.type) {
      case "heartbeat":
        return;
      case "credentials":
        return void this.#listener.take(order);
      case "assignTask":
        this.#assign(order.assignment, order.segmentsToken);
        return;
      case "stopAttempt":
        return void this.#stop(order.attempt, order.reason === "yielded");
      case "settleAttempt":
        return void this.#settle(order.attempt, order.hasWon);
      case "leaseCalls":
        return void this.#pool.tell({ type: order.type, attempt: order.attempt, lease: order.lease });
      case "sendMapOutputs":
        return void this.#learn(order);
      case "sendBoundaries":
        return void this.#inputs.boundaries.apply(order);
      case "drain":
        this.#options.onDrainOrdered?.();
        return;
      case "releaseWorker":
        this.#drain.isReleased = true;
        this.#checkDrained();
        return;
      case "dropOutputs":
        this.#discards.dropStage(order, this.#live);
        return;
      case "discardJob":
        this.#discard(order.jobId, order.out);
        return;
      case "bundle":
        if (order.code === undefined) this.#bundles.refuse(order.digest, "is not stored on the coordinator");
        else this.#bundles.store(order.digest, order.code);
        return;
      default:
        this.#work.obey(order);
    }
  }

  #assign(assignment: TaskAssignment, segmentsToken = ""): void {
    const { attempt } = assignment;
    const key = formatAttemptId(attempt);
    if (this.#live.has(key) || this.#unsettled.has(key)) return;
    const live = { assignment, segmentsToken, isStopping: false, metrics: {} };
    this.#live.set(key, live);
    this.#inputs.expect(live);
    launchMeansOf(assignment, this.#bundles.pathOf(assignment.bundle)).then(
      (means) => this.#launch(key, assignment, means),
      (error: unknown) => this.#failed(attempt, FanfoldError.from(error).toReport()),
    );
  }

  /** Passes new locations to reduce attempts. With the last one, they stop waiting and must make progress. */
  #learn(order: Parameters<AttemptInputs["learn"]>[0]): void {
    for (const { assignment, read, sources, isLast } of this.#inputs.learn(order, this.#live)) {
      const isRunning = this.#pool.tell({ type: "sources", attempt: assignment.attempt, read, sources });
      if (isLast && isRunning) this.#mustGetOn(assignment);
    }
  }

  #mustGetOn(assignment: TaskAssignment): void {
    if (this.#inputs.isWaiting(formatAttemptId(assignment.attempt))) return;
    this.#stalls.begin(assignment, this.#surroundings.clock.elapsedMs());
  }

  #launch(key: string, assignment: TaskAssignment, means: LaunchMeans): void {
    const live = this.#live.get(key);
    if (live === undefined) return;
    try {
      this.#pool.run({ type: "run", ...means, ...this.#files.create(assignment), ...this.#inputs.of(live) });
    } catch (error) {
      this.#failed(assignment.attempt, FanfoldError.from(error, "OUTPUT_UNWRITABLE").toReport());
    }
  }

  #heard(message: AttemptMessage): void {
    const key = formatAttemptId(message.attempt);
    const live = this.#live.get(key);
    if (live === undefined) return;
    // An attempt renews its lease even while its calls hang, so that is no progress.
    if (message.type === "callsRequested") return void this.#link.send(message);
    this.#stalls.heard(key, this.#surroundings.clock.elapsedMs());
    switch (message.type) {
      case "snapshotSignal":
      case "snapshotPart":
      case "fetched":
        this.#snapshot.heardFetch(message);
        return;
      case "progress":
        live.metrics = message.metrics;
        return;
      case "log":
        this.#lines.addLogged(message);
        return;
      case "finished":
        void this.#finished(key, live, message.result);
        return;
      case "failed":
        this.#failed(message.attempt, message.error);
        return;
      case "fetchFailed":
        this.#lines.addFailure(message.attempt, message.error);
        this.#files.remove(live.assignment);
        this.#report(live.assignment, message);
        return;
    }
  }

  /** Reports a result. If a map output needs a second copy, it is reported when the copy is stored. */
  async #finished(key: string, live: states.LiveAttempt, result: TaskResult): Promise<void> {
    const { assignment } = live;
    if (result.segment !== undefined) this.#snapshot.holds(key);
    const copying = this.#replicator.reportAfterCopy(assignment, result);
    if (copying !== undefined) {
      this.#stalls.end(key);
      this.#copying.add(key);
    }
    const { attempt, inputsVersion } = assignment;
    const report = copying && (await copying);
    this.#copying.delete(key);
    // The attempt may have been stopped meanwhile.
    if (this.#live.get(key) !== live) return;
    this.#report(assignment, report ?? { type: "finished", attempt, inputsVersion, result });
  }

  #failed(attempt: AttemptId, error: ErrorReport): void {
    const live = this.#live.get(formatAttemptId(attempt));
    if (live === undefined) return;
    this.#lines.addFailure(attempt, error);
    this.#files.remove(live.assignment);
    this.#report(live.assignment, { type: "failed", attempt, error });
  }

  /** Kills the process of user code that hangs, because it cannot be asked to stop. `#died` reports the attempt. */
  #endStalled(): void {
    for (const key of this.#stalls.takeStalled(this.#surroundings.clock.elapsedMs())) {
      const live = this.#live.get(key);
      if (live === undefined) continue;
      this.#log.warn({ attempt: key }, "the attempt shows no progress: its executor is killed");
      this.#pool.kill(live.assignment.attempt);
    }
  }

  #died(attempt: AttemptId, how: string, printed: string, wasStopped: boolean): void {
    this.#snapshot.fetchBroke(attempt, how);
    if (wasStopped) this.#stopped(attempt);
    const key = formatAttemptId(attempt);
    const live = this.#live.get(key);
    if (live === undefined) return;
    const { assignment } = live;
    const details = readRecordTrace(this.#folders.workDir(attempt));
    const silentMs = this.#stalls.timeoutOf(key);
    const report = executorEnded(assignment, { how, printed, details, silentMs });
    this.#lines.addFailure(attempt, report.error);
    this.#files.remove(assignment);
    this.#report(assignment, report);
  }

  #report(assignment: TaskAssignment, ended: AttemptReport): void {
    const report = { ...ended, inputsVersion: assignment.inputsVersion };
    const key = formatAttemptId(report.attempt);
    this.#live.delete(key);
    this.#stalls.end(key);
    this.#unsettled.set(key, { report, assignment });
    this.#listener.notice({ type: "ended", report });
    this.#lines.flush();
    this.#link.send({ type: "attemptReported", report });
    this.#tidyUp();
  }

  #stop(attempt: AttemptId, isUrgent = false): void {
    const key = formatAttemptId(attempt);
    const live = this.#live.get(key);
    if (live !== undefined) live.isStopping = true;
    if (this.#copying.delete(key)) this.#stopped(attempt);
    else if (!this.#live.has(key) || !this.#pool.stop(attempt, isUrgent)) this.#forget(attempt);
  }

  /** Removes the files of an attempt that does not count. */
  #forget(attempt: AttemptId): void {
    const key = formatAttemptId(attempt);
    const known = this.#live.get(key) ?? this.#unsettled.get(key);
    this.#snapshot.drops(key);
    this.#live.delete(key);
    this.#unsettled.delete(key);
    this.#stalls.end(key);
    if (known === undefined) this.#folders.removeWorkDir(attempt);
    else this.#files.remove(known.assignment);
    this.#tidyUp();
  }

  #stopped(attempt: AttemptId): void {
    this.#forget(attempt);
    const report = { type: "stopped", attempt } as const;
    this.#listener.notice({ type: "ended", report });
    this.#link.send({ type: "attemptReported", report });
  }

  #stopAll(why: string): void {
    if (this.#live.size > 0) this.#log.warn({ attempts: this.#live.size }, `stopping all attempts: ${why}`);
    for (const { assignment } of [...this.#live.values()]) this.#stop(assignment.attempt);
  }

  #settle(attempt: AttemptId, hasWon: boolean): void {
    const key = formatAttemptId(attempt);
    if (!hasWon) this.#forget(attempt);
    const ended = this.#unsettled.get(key);
    this.#unsettled.delete(key);
    if (ended !== undefined && !states.keepsSegment(ended)) this.#folders.removeWorkDir(attempt);
    this.#checkDrained();
  }

  /** Stops a job's attempts and removes its files, including staged ones. Resolves when that is done. */
  discardJob(jobId: string, out: string | null): Promise<void> {
    return new Promise((resolve) => this.#discard(jobId, out, resolve));
  }

  #discard(jobId: string, out: string | null, onDone?: () => void): void {
    this.#discards.add(jobId, out, onDone);
    for (const { assignment } of [...this.#live.values()]) {
      if (assignment.attempt.jobId === jobId) this.#stop(assignment.attempt);
    }
    this.#tidyUp();
  }

  /** Removes files of finished jobs, and ends the drain if nothing is left. Call it when an attempt has ended. */
  #tidyUp(): void {
    const busy = new Set([...this.#live.values()].map(({ assignment }) => assignment.attempt.jobId));
    if (this.#discards.size > 0) this.#discards.finish(busy);
    this.#checkDrained();
  }

  /** Forgets an earlier cluster: attempts, open reports and files. A successor runs the same jobs, so their staging folders stay. */
  #startAfresh(isSuccessor: boolean): Promise<unknown> {
    const outs = new Map([...this.#live.values()].map(({ assignment: a }) => [a.attempt.jobId, a.out]));
    this.#unsettled.clear();
    this.#lines.forget();
    this.#stopAll("their cluster no longer exists");
    const jobIds = [...new Set([...this.#folders.heldJobs(), ...outs.keys()])];
    return Promise.all(jobIds.map((id) => this.discardJob(id, isSuccessor ? null : (outs.get(id) ?? null))));
  }

  /** Leaves if nothing is left to do. Files of jobs may still be read until the coordinator releases this worker. */
  #checkDrained(): void {
    if (!this.#drain.hasBegun || this.#live.size + this.#unsettled.size + this.#discards.size > 0) return;
    if (this.#drain.isReleased || this.#folders.heldJobs().length === 0) this.#drain.finish();
  }
}
