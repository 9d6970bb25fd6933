/**
 * Runs the assigned attempts in the worker's executors, and keeps the report of each until the leader has
 * acknowledged (*settled*) it.
 */

import type { RowNote } from "@fanfold/dataflow";
import { type ErrorReport, FanfoldError, type Warning } from "@fanfold/job";
import type { WorkerToCoordinator } from "@fanfold/protocol";
import {
  type AttemptId,
  type AttemptProgress,
  type AttemptReport,
  formatAttemptId,
  type Replan,
  type TaskAssignment,
  type TaskResult,
} from "@fanfold/scheduler";
import type { Cancel } from "@fanfold/transport";
import { hangCheckMs, hangChecksMax } from "../hang-reports.js";
import type { JobFolders } from "../job-folders.js";
import { executorEnded } from "../pool/executor-end.js";
import { type AttemptMessage, ExecutorPool, type PoolDependencies } from "../pool/executor-pool.js";
import type { NodeLog } from "../ports.js";
import type { WorkerSnapshot } from "../shuffle/worker-snapshot.js";
import type { Storage } from "../storage/storage-calls.js";
import type { WorkerEvent } from "../watcher.js";
import { poolOptionsOf, type WorkerOptions } from "../worker-options.js";
import { AttemptFiles } from "./attempt-files.js";
import { AttemptInputs } from "./attempt-inputs.js";
import * as states from "./attempt-states.js";
import type { Fitness } from "./fitness.js";
import type { JobCode } from "./job-code.js";
import type { JobLogBuffer } from "./job-log-buffer.js";
import { launchMeansOf } from "./launch-means.js";
import { RowInquiry } from "./row-inquiry.js";
import type { ShuffleService } from "./shuffle-service.js";
import { StallWatch, stallCheckMs } from "./stall-watch.js";

interface AttemptRunnerDependencies extends PoolDependencies {
  readonly folders: JobFolders;
  readonly storage: Storage;
  readonly code: JobCode;
  readonly lines: JobLogBuffer;
  readonly snapshot: WorkerSnapshot;
  readonly shuffle: ShuffleService;
  readonly log: NodeLog;
  readonly fitness: Fitness | undefined;
  notice(event: WorkerEvent): void;
  send(message: WorkerToCoordinator): void;
  /** Called when an attempt has ended or was forgotten. */
  onEnded(): void;
}

/** How long an attempt may wait for the daemon's calls on its files, even if its stall timeout is shorter. */
const filesWaitMs = 10_000;
/** How often a worker whose executors do not start tries again, in stall checks. */
const startRetryChecks = 10;
/** The metrics that rise only when an attempt gets on. */
const workMetrics = ["recordsIn", "recordsOut", "bytesIn"] as const;

export class AttemptRunner {
  readonly pool: ExecutorPool;
  readonly inputs: AttemptInputs;
  /** Attempts that are assigned and have not ended. */
  readonly live: Map<string, states.LiveAttempt> = new Map();
  /** Ended attempts whose report the leader has not acknowledged yet. */
  readonly unsettled: Map<string, states.EndedAttempt> = new Map();
  readonly #with: AttemptRunnerDependencies;
  /** Attempts whose trace is being read to see whether they are blocked. */
  readonly #inspected = new Set<string>();
  readonly #files: AttemptFiles;
  readonly #stalls = new StallWatch();
  #checks = 0;
  #stopStallTimer: Cancel | undefined;

  constructor(
    options: WorkerOptions & { readonly workerId: string; readonly hostId: string },
    dependencies: AttemptRunnerDependencies,
  ) {
    this.#with = dependencies;
    this.pool = new ExecutorPool(
      poolOptionsOf(options),
      {
        onBegun: (assignment) => this.#begun(assignment),
        onMessage: (message) => this.#heard(message),
        onDeath: (attempt, how, printed, wasStopped) => void this.#died(attempt, how, printed, wasStopped),
        onRefused: (attempt, how, printed) =>
          dependencies.fitness === undefined
            ? void this.#died(attempt, how, printed, false)
            : this.#stopped(attempt),
        onOverLimit: (attempt, how) => this.#overLimit(attempt, how),
        onTempUnused: (dir) => void this.#with.folders.removeTemp(dir),
        onStopped: (attempt) => this.#stopped(attempt),
        onPrinted: (attempt, stream, line) =>
          attempt === undefined
            ? this.#with.log.warn(
                { stream },
                `an idle executor printed: ${this.#with.code.mask(undefined, line)}`,
              )
            : this.#with.lines.addPrinted(attempt, stream, line),
        fetchNode: (attempt, send) =>
          this.#with.snapshot.fetchBegins(
            attempt,
            send,
            this.live.get(formatAttemptId(attempt))?.inquiry?.deaths,
          ),
      },
      { clock: dependencies.clock, startExecutor: dependencies.startExecutor },
    );
    this.#files = new AttemptFiles(this.#with.folders, this.#with.storage);
    const { workerId, hostId, readsLocalSegments = true, isAlone = false } = options;
    this.inputs = new AttemptInputs({ workerId, hostId, readsLocalSegments, isAlone });
  }

  /** Starts the executors, which connect to the daemon at `url`. */
  start(url: string): void {
    this.pool.start(url);
    this.#stopStallTimer = this.#with.clock.every(stallCheckMs, () => this.#endStalled(), true);
  }

  close(): void {
    this.#stopStallTimer?.();
    this.pool.close();
  }

  /** Whether an executor's attempt has got on within the time after which a call counts as hanging. */
  isWorking(pid: number): boolean {
    const busy = this.pool.busy.find(({ process }) => process.pid === pid);
    const workedMs = busy && this.live.get(formatAttemptId(busy.attempt))?.workedMs;
    return workedMs !== undefined && this.#with.clock.elapsedMs() - workedMs < hangChecksMax * hangCheckMs;
  }

  progress(): readonly AttemptProgress[] {
    const isHanging = this.#with.fitness?.hangingCall !== undefined;
    const pids = new Map(
      (isHanging ? this.pool.busy : []).map(({ attempt, process }) => [
        formatAttemptId(attempt),
        process.pid,
      ]),
    );
    const nowMs = this.#with.clock.elapsedMs();
    return Array.from(this.live, ([key, { assignment, metrics, heardMs, awaitsExecutor }]) => {
      // A hanging executor of any job may keep its slot, because it cannot always be killed.
      const isHeldUp =
        awaitsExecutor || this.#with.fitness?.callHolding(assignment.attempt.jobId) !== undefined;
      const isStuck =
        isHanging &&
        (pids.has(key)
          ? this.#with.fitness!.hangsIn(pids.get(key))
          : isHeldUp && nowMs - heardMs > filesWaitMs);
      return { attempt: assignment.attempt, metrics, ...(isStuck && { isStuck }) };
    });
  }

  assign(assignment: TaskAssignment, segmentsToken = ""): void {
    const { attempt } = assignment;
    const key = formatAttemptId(attempt);
    if (this.live.has(key) || this.unsettled.has(key)) return;
    const live = {
      assignment,
      segmentsToken,
      heardMs: this.#with.clock.elapsedMs(),
      isStopping: false,
      metrics: {},
      inquiry: RowInquiry.of(assignment),
    };
    this.live.set(key, live);
    this.inputs.expect(live);
    void this.#start(key, live);
  }

  /** Gives an attempt to the pool, unless it is stopped while it waits for its code or its folders. */
  async #start(key: string, live: states.LiveAttempt): Promise<void> {
    const { assignment, inquiry } = live;
    const { attempt, bundle } = assignment;
    const isStopped = (): boolean => this.live.get(key) !== live;
    // The code may take long to arrive over a slow line, so the wait counts only while a call hangs.
    const timeoutMs = Math.max(assignment.stallTimeoutMs, filesWaitMs);
    const stopWatch = this.#with.clock.every(
      stallCheckMs,
      () => {
        const call = this.#with.fitness?.callHolding(attempt.jobId);
        if (isStopped()) stopWatch();
        else if (call !== undefined && this.#with.clock.elapsedMs() - live.heardMs > timeoutMs)
          this.#failed(attempt, {
            code: "TASK_STALLED",
            message: `the task could not start, because the storage does not answer (${call})`,
          });
      },
      true,
    );
    try {
      if (isStopped()) return;
      const { secrets, ...means } = await launchMeansOf(
        assignment,
        this.#with.code.of(attempt.jobId, bundle),
      );
      if (isStopped()) return;
      const files = await this.#files
        .create(assignment)
        .catch((error: unknown) => Promise.reject(FanfoldError.from(error, "OUTPUT_UNWRITABLE")));
      if (isStopped()) return;
      const findings = inquiry && { findings: inquiry.findings };
      live.awaitsExecutor = true;
      this.pool.run(
        { type: "run", ...means, ...files, ...this.inputs.of(live), ...findings },
        secrets && { variables: secrets },
      );
    } catch (error) {
      const isInstalled = (await this.#with.fitness?.checkInstallation()) !== false;
      if (isStopped()) return;
      if (isInstalled) this.#failed(attempt, FanfoldError.from(error).toReport());
      else this.#stopped(attempt);
    } finally {
      stopWatch();
    }
  }

  /**
   * Passes new locations of map outputs to reduce attempts. Once an attempt has them all, it no longer counts
   * as waiting, and must show progress.
   */
  learn(order: Parameters<AttemptInputs["learn"]>[0]): void {
    for (const { assignment, read, sources, isLast } of this.inputs.learn(order, this.live)) {
      const isRunning = this.pool.tell({ type: "sources", attempt: assignment.attempt, read, sources });
      if (isLast && isRunning) this.#watchForStall(assignment);
    }
  }

  #begun(assignment: TaskAssignment): void {
    const live = this.live.get(formatAttemptId(assignment.attempt));
    if (live !== undefined) [live.awaitsExecutor, live.workedMs] = [false, this.#with.clock.elapsedMs()];
    this.#watchForStall(assignment);
  }

  #watchForStall(assignment: TaskAssignment): void {
    if (this.inputs.isWaiting(formatAttemptId(assignment.attempt))) return;
    this.#stalls.begin(assignment, this.#with.clock.elapsedMs());
  }

  #heard(message: AttemptMessage): void {
    const key = formatAttemptId(message.attempt);
    const live = this.live.get(key);
    if (live === undefined) return;
    // An attempt renews its lease even while its calls hang, so a renewal does not count as progress.
    if (message.type === "callsRequested") return void this.#with.send(message);
    live.heardMs = this.#with.clock.elapsedMs();
    this.#stalls.heard(key, live.heardMs);
    switch (message.type) {
      case "snapshotSignal":
      case "snapshotPart":
      case "fetched":
        this.#with.snapshot.heardFetch(message);
        return;
      case "progress":
        if (workMetrics.some((name) => (message.metrics[name] ?? 0) > (live.metrics[name] ?? 0)))
          live.workedMs = live.heardMs;
        live.metrics = message.metrics;
        return;
      case "log":
        this.#with.lines.addLogged(message);
        return;
      case "finished":
        void this.#finished(key, live, withWarning(message.result, live.warning));
        return;
      case "failed":
        this.#failed(message.attempt, message.error, message.replan);
        return;
      case "fetchFailed":
        this.#with.lines.addFailure(message.attempt, message.error);
        void this.#files.remove(live.assignment);
        this.#report(live.assignment, message);
        return;
    }
  }

  /** Reports a result. If a map output needs a second copy, it is reported when the copy is stored. */
  async #finished(key: string, live: states.LiveAttempt, result: TaskResult): Promise<void> {
    const { assignment } = live;
    if (result.segment !== undefined) this.#with.snapshot.holds(key);
    const copying = this.#with.shuffle.reportAfterCopy(assignment, result);
    if (copying !== undefined) this.#stalls.end(key);
    const { attempt, inputsVersion } = assignment;
    const report = copying && (await copying);
    // The attempt may have been stopped meanwhile.
    if (this.live.get(key) !== live) return;
    this.#report(assignment, report ?? { type: "finished", attempt, inputsVersion, result });
  }

  #failed(attempt: AttemptId, error: ErrorReport, replan?: Replan): void {
    const live = this.live.get(formatAttemptId(attempt));
    if (live === undefined) return;
    this.#with.lines.addFailure(attempt, error);
    void this.#files.remove(live.assignment);
    // A row that has crashed earlier processes of the attempt counts against the limit for deaths.
    const type = error.code === "EXECUTOR_EXITED" ? "exited" : "failed";
    this.#report(live.assignment, { type, attempt, error, ...(replan && { replan }) });
  }

  #overLimit(attempt: AttemptId, how: string): void {
    const key = formatAttemptId(attempt);
    const live = this.live.get(key);
    if (live === undefined || live.warning !== undefined) return;
    const text = `A task and the programs that it started ${how} (--executor-memory). Programs are not killed for that, so the whole worker may run out of memory. Raise the limit and use fewer --slots.`;
    live.warning = { code: "WORK_WASTED", topic: "memory of programs", text };
    // Log it now, because the worker may not live until the task's result.
    this.#with.log.warn({ attempt: key }, text);
    this.#with.lines.addLogged({ type: "log", attempt, level: "warn", message: text });
  }

  /** Kills the process of user code that hangs, because it cannot be asked to stop. `#died` reports the attempt. */
  #endStalled(): void {
    const nowMs = this.#with.clock.elapsedMs();
    if (this.#with.fitness !== undefined && ++this.#checks % startRetryChecks === 0) this.pool.retryStart();
    for (const key of this.#stalls.takeStalled(nowMs)) this.#killStalled(key);
    for (const [key, silentMs] of this.#stalls.silences(nowMs)) void this.#endIfBlocked(key, silentMs);
  }

  async #endIfBlocked(key: string, silentMs: number): Promise<void> {
    const { inquiry, assignment } = this.live.get(key) ?? {};
    if (inquiry === undefined || this.#inspected.has(key)) return;
    const { attempt, slackMs = 0 } = assignment!;
    this.#inspected.add(key);
    const notes = inquiry.needsNotes(silentMs - slackMs) ? await this.#traceOf(attempt) : undefined;
    this.#inspected.delete(key);
    // The process may have spoken or died meanwhile.
    const nowMs = this.#with.clock.elapsedMs();
    const stillSilentMs = new Map(this.#stalls.silences(nowMs)).get(key) ?? 0;
    if (inquiry.isBlocked(() => notes, stillSilentMs - slackMs, nowMs)) this.#killStalled(key);
  }

  #killStalled(key: string): void {
    const live = this.live.get(key);
    if (live === undefined) return;
    this.#with.log.warn({ attempt: key }, "the attempt shows no progress: its executor is killed");
    this.pool.kill(live.assignment.attempt);
  }

  #traceOf(attempt: AttemptId): Promise<readonly RowNote[] | undefined> {
    const { folders, clock } = this.#with;
    return new Promise((resolve, reject) => {
      // The disk that has stalled the attempt must not hold up its report.
      const cancel = clock.after(filesWaitMs, () => resolve(undefined), true);
      folders.disk.readRecordTrace(folders.workDir(attempt)).finally(cancel).then(resolve, reject);
    });
  }

  async #died(attempt: AttemptId, how: string, printed: string, wasStopped: boolean): Promise<void> {
    this.#with.snapshot.fetchBroke(attempt, how);
    if (wasStopped) this.#stopped(attempt);
    const key = formatAttemptId(attempt);
    const live = this.live.get(key);
    if (live === undefined) return;
    const { assignment, inquiry } = live;
    const silentMs = this.#stalls.timeoutOf(key) ?? inquiry?.exceededMs;
    this.#stalls.end(key);
    const notes = await this.#traceOf(attempt);
    if (this.live.get(key) !== live) return;
    const end = { how, printed, details: notes?.[0]?.place, silentMs };
    const report = executorEnded(assignment, end);
    if (inquiry?.died(notes, end)) {
      const message = `${report.error.message}\nThe task starts again in a new process, to find the row.`;
      this.#with.lines.addLogged({ type: "log", attempt, level: "warn", message });
      void this.#files.remove(assignment).then(() => this.#start(key, live));
      return;
    }
    this.#with.lines.addFailure(attempt, report.error);
    void this.#files.remove(assignment);
    this.#report(assignment, report);
  }

  #report(assignment: TaskAssignment, ended: AttemptReport): void {
    const report = { ...this.#with.code.maskReport(ended), inputsVersion: assignment.inputsVersion };
    const key = formatAttemptId(report.attempt);
    this.live.delete(key);
    this.#stalls.end(key);
    this.unsettled.set(key, { report, assignment });
    this.#with.notice({ type: "ended", report });
    this.#with.lines.flush();
    this.#with.send({ type: "attemptReported", report });
    this.#with.onEnded();
  }

  stop(attempt: AttemptId, isUrgent = false): void {
    const key = formatAttemptId(attempt);
    const live = this.live.get(key);
    if (live === undefined) return void this.#forget(attempt);
    live.isStopping = true;
    // An attempt that is not in the pool waits for its code, its files or the copy of its segment.
    if (!this.pool.stop(attempt, isUrgent)) this.#stopped(attempt);
  }

  /** Forgets an attempt whose result is not used, and removes its files. */
  #forget(attempt: AttemptId): void {
    const key = formatAttemptId(attempt);
    const known = this.live.get(key) ?? this.unsettled.get(key);
    this.#with.snapshot.drops(key);
    this.live.delete(key);
    this.unsettled.delete(key);
    this.#stalls.end(key);
    if (known === undefined) this.#with.folders.removeWorkDir(attempt);
    else void this.#files.remove(known.assignment);
    this.#with.onEnded();
  }

  #stopped(attempt: AttemptId): void {
    this.#forget(attempt);
    const report = { type: "stopped", attempt } as const;
    this.#with.notice({ type: "ended", report });
    this.#with.send({ type: "attemptReported", report });
  }

  stopAll(why: string): void {
    if (this.live.size > 0)
      this.#with.log.warn({ attempts: this.live.size }, `stopping all attempts: ${why}`);
    for (const { assignment } of [...this.live.values()]) this.stop(assignment.attempt);
  }

  settle(attempt: AttemptId, hasWon: boolean): void {
    const key = formatAttemptId(attempt);
    if (!hasWon) this.#forget(attempt);
    const ended = this.unsettled.get(key);
    this.unsettled.delete(key);
    if (ended !== undefined && !states.keepsSegment(ended)) this.#with.folders.removeWorkDir(attempt);
  }
}

function withWarning(result: TaskResult, warning: Warning | undefined): TaskResult {
  if (warning === undefined) return result;
  return { ...result, warnings: [...(result.warnings ?? []), warning] };
}
