/** Runs attempts one at a time in an executor process, and reports their results to the daemon. */
import {
  type AttemptSettings,
  combineParts,
  type SegmentSummary as DataflowSegment,
  LateCall,
  runParts,
  runTask,
  type TaskOutcome,
  taskOptionsOf,
} from "@fanfold/dataflow";
import { type AnyJob, type AnyPipeline, describeThrown, FanfoldError, isTransientError } from "@fanfold/job";
import type { DaemonToExecutor, ExecutorToDaemon } from "@fanfold/protocol";
import { decodeValue } from "@fanfold/records";
import type { IncrementalJob, TaskPlace, TaskWatch } from "@fanfold/reuse";
import {
  type AttemptId,
  isSameAttempt,
  type OutputFile,
  type SegmentSummary,
  segmentLayoutMark,
  type TaskResult,
  taskCacheOf,
} from "@fanfold/scheduler";
import { acceptAccess } from "@fanfold/stores";
import { holdFiles, taskPorts, withEarlierForms, withTableForms } from "@fanfold/tables";
import { type Clock, type Link, type Network, systemSurroundings } from "@fanfold/transport";
import { SegmentCache, segmentCacheBytesMax } from "../disk/segment-cache.js";
import { jobStartOf } from "../job-start.js";
import type { PrintedBytes } from "../printed-lines.js";
import { RepeatedSources } from "../repeated-sources.js";
import { FetchSnapshot } from "../shuffle/fetch-snapshot.js";
import { FetchFailure } from "../shuffle/shuffle-fetch.js";
import { registerTableKinds } from "../table-kinds.js";
import { attemptLog } from "./attempt-log.js";
import { withStores } from "./attempt-stores.js";
import { awaitWatchOf } from "./await-watch.js";
import { compiledHere } from "./compiled-here.js";
import { reportOf } from "./error-report.js";
import { ExecutorCalls } from "./executor-calls.js";
import { loadForJob, resolveParams } from "./load-job.js";
import { outputPorts } from "./output-ports.js";
import { checkAssignedPlan, PlanOutdated } from "./plan-here.js";
import { afterTime, judged, withFileAdvice } from "./retry-advice.js";
import { withShownRows } from "./shown-rows.js";
import { type PartSegments, TaskFetch } from "./task-fetch.js";
import { type PartitionSizes, partitionSizesOf, skewMetrics, startWatch } from "./task-measures.js";
import { uploadedOutputs } from "./uploaded-outputs.js";
import { watchedTask } from "./watched-task.js";

registerTableKinds();

type Run = Extract<DaemonToExecutor, { type: "run" }>;

interface Running {
  metrics?: TaskResult["metrics"];
  readonly attempt: AttemptId;
  readonly abort: AbortController;
  /** Set for a reduce attempt until it has fetched its input. */
  readonly snapshot: FetchSnapshot | undefined;
  readonly fetch: TaskFetch;
  /** Returns the attempt's wall time and CPU time so far. */
  elapsed: (() => Readonly<Record<string, number>>) | undefined;
  fail(error: FanfoldError): void;
}

/** The dependencies with which an executor runs attempts. */
export interface ExecutorMeans {
  readonly network: Network;
  readonly clock?: Clock;
  /** `jobStart` is absent for a preload. */
  loadJob(bundlePath: string, jobName: string, jobStart?: string): Promise<AnyJob | AnyPipeline>;
  /** Set if `onTainted` ends the process. */
  readonly exitsWhenTainted?: boolean;
  /** Loads the code for incremental runs. If it is absent, an incremental job runs all its tasks. */
  loadIncremental?(): Promise<typeof import("./incremental-code.js")>;
  readonly runTask: typeof runTask;
  /** It lists a table, which takes real time. */
  readonly withEarlierForms: typeof withEarlierForms;
  /**
   * Resolves after the current turn of the event loop, when its promises have settled and their unhandled
   * rejections have been reported.
   */
  endOfTurn(): Promise<void>;
  /** Returns the bytes that this process has written to its standard streams. Absent if nobody reads them. */
  printedBytes?(): PrintedBytes;
  /** Measures how long an attempt takes, for its metrics. */
  startWatch?(): () => Readonly<Record<string, number>>;
  /** Returns the approximate sizes of a segment's partitions; `undefined` if they are unknown. */
  partitionSizes?(segment: DataflowSegment): PartitionSizes | undefined;
  /** Called before an attempt reports its result, after which the process may be killed. */
  recordCode?(use: string): void;
  /** Called between two attempts, to collect garbage. */
  tidy?(): void;
  /** Called as an attempt makes progress, with the memory that its job allows. */
  limitMemory?(memoryBytes: number): void;
  /** Returns metrics on the key that makes a partition of a segment too large, if there is one. */
  skewMetrics?(path: string): Readonly<Record<string, number>>;
}

export const ownMeans: ExecutorMeans = {
  network: systemSurroundings.network,
  loadJob: loadForJob,
  loadIncremental: () => import("./incremental-code.js"),
  runTask,
  withEarlierForms,
  endOfTurn: () => new Promise((resolve) => setImmediate(resolve)),
  startWatch,
  partitionSizes: partitionSizesOf,
  skewMetrics,
};

/** Returns the error for user code that failed outside any awaited call. */
export function strayError(
  thrown: unknown,
  { task, attempt }: Pick<AttemptId, "task" | "attempt">,
): FanfoldError {
  const message = `user code failed outside of an awaited call (a promise not returned, or a timer): ${describeThrown(thrown)} (task ${task}, attempt ${attempt})`;
  return new FanfoldError("USER_CODE_FAILED", message, {
    details: isTransientError(thrown) ? {} : { retry: "once" },
    cause: thrown,
  });
}

export class Executor {
  readonly #link: Link<ExecutorToDaemon>;
  readonly #onTainted: () => void;
  readonly #means: ExecutorMeans;
  readonly #calls = new ExecutorCalls((message) => this.#link.send(message));
  readonly #sources = new RepeatedSources();
  #cached: { readonly jobId: string; readonly cache: SegmentCache } | undefined;
  #running: Running | undefined;
  #observed: IncrementalJob | undefined;

  /** `onTainted` is called when stray code of an attempt may still be running, and the process should be replaced. */
  constructor(link: Link<ExecutorToDaemon>, onTainted: () => void, means: ExecutorMeans = ownMeans) {
    this.#link = link;
    this.#onTainted = onTainted;
    this.#means = means;
  }

  /**
   * Handles an error in user code that nobody awaits, such as an unreturned promise or a timer. The current
   * attempt fails, because that code's work is missing from its result.
   */
  blame(thrown: unknown): void {
    const running = this.#running;
    const isOfOtherJob = thrown instanceof LateCall && thrown.jobId !== running?.attempt.jobId;
    if (running === undefined || isOfOtherJob) {
      console.error("User code failed after its task had ended:", thrown);
      if (running === undefined) this.#onTainted();
      return;
    }
    running.fail(thrown instanceof LateCall ? thrown : strayError(thrown, running.attempt));
  }

  take(message: DaemonToExecutor): void {
    switch (message.type) {
      case "preload":
        // Ignore a load error here. The task that needs the code reports it.
        this.#preload(message).catch(() => undefined);
        return;
      case "bind":
        Object.assign(process.env, message.variables);
        return;
      case "run":
        void this.#run(message);
        return;
      case "storeAccess":
        acceptAccess(message.storeAccess);
        return;
      case "sources":
        if (this.#running !== undefined && isSameAttempt(this.#running.attempt, message.attempt))
          this.#running.fetch.add(message.read, message.sources);
        return;
      case "snapshotSignal":
        if (this.#running !== undefined && isSameAttempt(this.#running.attempt, message.attempt))
          this.#running.snapshot?.signal(message.signal);
        return;
      case "leaseCalls":
        this.#calls.leased(message);
        return;
      case "releaseJob":
        void this.#calls.release(message.jobId);
        return;
      case "stop":
        if (this.#running !== undefined && isSameAttempt(this.#running.attempt, message.attempt)) {
          this.#running.abort.abort(new FanfoldError("JOB_CANCELLED", "The attempt was stopped."));
        }
        return;
    }
  }

  async #preload({
    bundlePath,
    jobName,
    params,
  }: Extract<DaemonToExecutor, { type: "preload" }>): Promise<void> {
    if (params === undefined) await this.#means.loadJob(bundlePath, jobName);
    else (await this.#means.loadIncremental?.())?.preloadObserved(bundlePath, jobName, params);
  }

  async #run(run: Run): Promise<void> {
    const attempt = run.assignment.attempt;
    const abort = new AbortController();
    const snapshot =
      run.node === undefined
        ? undefined
        : new FetchSnapshot(run.node, attempt, (message) => this.#link.send(message));
    const { clock = systemSurroundings.clock } = this.#means;
    const startedMs = clock.nowMs();
    const fetch = new TaskFetch(run.assignment, this.#sources.restore(run.sources ?? []));
    let isStray = false;
    let running: Running | undefined;
    const stray = new Promise<never>((_resolve, reject) => {
      const fail = (error: FanfoldError): void => {
        isStray = true;
        reject(error);
        // Abort after a stray error, so that an incremental task does not store its incomplete result.
        if (run.assignment.options.incremental) abort.abort(error);
      };
      running = { attempt, abort, snapshot, fetch, elapsed: undefined, fail };
      this.#running = running;
    });
    try {
      if (running !== undefined) running.elapsed = this.#means.startWatch?.();
      const executing = withStores(run, abort.signal, () => this.#execute(run, fetch, abort.signal));
      const executed = await Promise.race([executing, stray]);
      const result = { ...executed, metrics: { ...executed.metrics, ...running?.elapsed?.() } };
      await Promise.race([this.#means.endOfTurn(), stray]);
      this.#means.recordCode?.(`${run.assignment.jobName} ${run.assignment.kind}`);
      this.#tellPrinted(attempt);
      this.#link.send({ type: "finished", attempt, result });
    } catch (error) {
      isStray ||= error instanceof LateCall;
      snapshot?.end();
      this.#tellPrinted(attempt);
      if (isStray && this.#means.exitsWhenTainted === true) this.#link.send({ type: "exiting" });
      if (error instanceof FetchFailure) {
        this.#link.send({ type: "fetchFailed", attempt, error: error.report, missing: error.missing });
      } else {
        const report = judged(run.isLocal ? reportOf(error) : withFileAdvice(reportOf(error)), run.isLocal);
        const replan = error instanceof PlanOutdated && { replan: error.replan };
        this.#link.send({
          type: "failed",
          attempt,
          error: afterTime(report, clock.nowMs() - startedMs),
          ...replan,
        });
      }
    } finally {
      this.#running = undefined;
      if (isStray) this.#onTainted();
    }
    // Collect garbage now, while the next attempt is on its way.
    this.#means.tidy?.();
  }

  #tellPrinted(attempt: AttemptId): void {
    const printed = this.#means.printedBytes?.();
    if (printed === undefined || printed.stdout + printed.stderr === 0) return;
    this.#link.send({ type: "printed", attempt, ...printed });
  }

  async #execute(run: Run, fetch: TaskFetch, signal: AbortSignal): Promise<TaskResult> {
    const { assignment } = run;
    this.#observed?.leave();
    const job = assignment.options.incremental ? await this.#incrementalJobOf(run) : undefined;
    this.#observed = job;
    const loaded =
      job?.observed.code.definition ??
      (await this.#means.loadJob(run.bundlePath, assignment.jobName, jobStartOf(assignment)));
    const encoded = assignment.params as Uint8Array;
    const params = await resolveParams(loaded, decodeValue(encoded));
    const parts = await this.#fetchAll(run, fetch, signal);
    try {
      const { pipeline } = assignment;
      const code = compiledHere(loaded, { resolved: params, encoded });
      checkAssignedPlan(code, assignment, run.bundlePath);
      const compression = run.isLocal === true ? "ifLarge" : "auto";
      const inputs = {
        ...assignment,
        stage: { kind: assignment.kind },
        ...pipeline,
        segments: parts[0]!,
        boundaries: run.boundaries,
        compression,
      } as const;
      const waited = awaitWatchOf(
        assignment.kind === "map" && this.#means.startWatch ? code.job?.map : undefined,
      );
      const { attempt, options, split } = assignment;
      const sampleBytes = options.sampleBytes?.[split?.source ?? 0];
      const settings = this.#settingsOf(run, params, signal, waited);
      const own = { inputs, index: attempt.task, workDir: run.workDir, onProgress: settings.onProgress };
      const update = options.mode === undefined || job !== undefined ? null : assignment.out;
      const compute = (
        { inputs, index, workDir, onProgress }: TaskPlace,
        watch?: TaskWatch,
      ): Promise<TaskOutcome> =>
        watchedTask(this.#watchOf(run), async (changes, wrap) => {
          const told = { taskIndex: index, workDir, onProgress, onContextRead: watch?.onContextRead };
          const runPart = async (part: AttemptSettings, offset: number): Promise<TaskOutcome> => {
            const next = offset > 0 && {
              segments: parts[offset]!,
              partition: assignment.partition! + offset,
            };
            const planned = withTableForms(taskOptionsOf(code, part, { ...inputs, ...next }), options);
            const task =
              update === null
                ? planned
                : await this.#means.withEarlierForms(planned, { out: update, jobId: attempt.jobId, options });
            const calls = this.#calls.portsOf(run);
            const ports = { ...taskPorts(task, sampleBytes), ...outputPorts(assignment, code), calls };
            return this.#means.runTask(wrap?.(task) ?? task, watch?.begin(ports) ?? ports);
          };
          const all = { ...settings, ...told, ...changes, compression } as const;
          return runParts(assignment.parts ?? { first: index, count: 1 }, all, runPart);
        });
      const pace = { signal, endOfTurn: this.#means.endOfTurn, showLife: () => this.showLife(assignment) };
      const outcome = await (job?.run({
        ...run,
        ...pace,
        ...own,
        options,
        params: encoded,
        attempt: attempt.attempt,
        compute,
        combine: (paths, progress) => combineParts(paths, taskOptionsOf(code, settings, inputs), progress),
      }) ?? compute(own));
      const written = { outputs: outcome.outputs, sinks: Object.keys(code.sinks) };
      const delivered = await uploadedOutputs(run, written, () => this.showLife(assignment), signal);
      const which = assignment.options.collectRecords ? "twins" : "all";
      const outputs = run.heldDir === undefined ? delivered : await holdFiles(delivered, run.heldDir, which);
      const metrics = { ...outcome.metrics, ...waited() };
      return { ...this.#resultOf(run, { ...outcome, outputs, metrics }), ...writingStepsOf(code) };
    } catch (error) {
      throw fetch.failureOf(error) ?? error;
    }
  }

  #watchOf({ assignment, workDir, findings }: Run): Parameters<typeof watchedTask>[0] {
    return {
      workDir,
      findings: this.#means.exitsWhenTainted === true ? findings : undefined,
      isAsync: assignment.pipeline?.stage.makesCalls === true,
      tracesRecords: assignment.tracesRecords,
    };
  }

  /**
   * Returns the observed job with which an incremental run executes this task; `undefined` if the job is not
   * incremental, or the task only previews rows or combines partitions.
   */
  async #incrementalJobOf({ assignment, bundlePath }: Run): Promise<IncrementalJob | undefined> {
    const cacheDir = taskCacheOf(assignment.options);
    const isPreview = assignment.pipeline?.stage.steps?.shows !== undefined;
    if (cacheDir === undefined || isPreview || assignment.parts !== undefined) return undefined;
    return (await this.#means.loadIncremental?.())?.incrementalJobOf(assignment, { bundlePath, cacheDir });
  }

  /** Returns the segments of each part. They are empty if the task only reads files. */
  async #fetchAll(run: Run, fetch: TaskFetch, signal: AbortSignal): Promise<readonly PartSegments[]> {
    const { assignment, workDir } = run;
    const snapshot = this.#running?.snapshot;
    const parts = await fetch.all(() => {
      if (snapshot === undefined)
        throw new FanfoldError("INTERNAL", "An attempt that fetches came without its node.");
      return {
        cache: this.#cacheFor(assignment),
        slackMs: assignment.slackMs,
        jobId: assignment.attempt.jobId,
        workDir,
        signal,
        network: this.#means.network,
        clock: this.#means.clock,
        snapshot,
        stallTimeoutMs: assignment.stallTimeoutMs,
        onProgress: () => this.showLife(assignment),
      };
    });
    snapshot?.end();
    // Restart the watch, because time spent waiting for other tasks is not this attempt's work.
    if (fetch.hasWaited && this.#running !== undefined) this.#running.elapsed = this.#means.startWatch?.();
    return parts;
  }

  /** Reduces a task's outcome to the fields that the replicated log stores. */
  #resultOf(
    { assignment }: Run,
    { outputs, counters, metrics, skipped, keySample, segment, endsLoop, observed, warnings }: TaskOutcome,
  ): TaskResult {
    // If several shuffles share one segment, its partitions are not the job's partitions, so skew is not
    // measured.
    const isShared = segment !== undefined && segment.partitions !== assignment.partitions;
    // Rows that are only stored for a later stage have no keys, and each task puts them in one partition, so
    // they have no skew either.
    const isStored = assignment.pipeline?.stage.steps?.exchanges[0]?.isStored === true;
    const skew = segment === undefined || isShared || isStored ? {} : this.#means.skewMetrics?.(segment.path);
    const result = {
      outputs: outputFiles(outputs),
      counters,
      metrics: { ...metrics, ...skew },
      ...(skipped === undefined || skipped.count === 0 ? {} : { skipped }),
      ...(keySample === undefined ? {} : { keySample }),
      ...(segment === undefined ? {} : { segment: this.#segmentOf(segment, isShared) }),
      ...(endsLoop ? { endsLoop } : {}),
      ...(observed && { observed }),
      ...(warnings && { warnings }),
    };
    const shows = assignment.pipeline?.stage.steps?.shows;
    return shows === undefined ? result : withShownRows(result, shows);
  }

  #segmentOf(segment: DataflowSegment, isShared: boolean): SegmentSummary {
    const { path, bytes, digest } = segment;
    return {
      path,
      bytes,
      digest: segmentLayoutMark + digest,
      ...(isShared ? {} : this.#means.partitionSizes?.(segment)),
    };
  }

  /** Reports progress for an attempt that is busy with something other than reading records. */
  showLife(work: Pick<Running, "attempt" | "metrics"> | undefined = this.#running): void {
    if (work) this.#link.send({ type: "progress", attempt: work.attempt, metrics: work.metrics ?? {} });
  }

  /**
   * Returns the segment cache for a job. The cache serves one job at a time, and takes a fraction of the
   * memory that the job may use.
   */
  #cacheFor({ attempt: { jobId }, options }: Run["assignment"]): SegmentCache {
    if (this.#cached?.jobId !== jobId)
      this.#cached = {
        jobId,
        cache: new SegmentCache(Math.min(segmentCacheBytesMax, options.memoryBytes / 4)),
      };
    return this.#cached.cache;
  }

  #settingsOf(run: Run, params: unknown, signal: AbortSignal, waited: () => object): AttemptSettings {
    const { assignment } = run;
    const { attempt } = assignment;
    return {
      jobId: attempt.jobId,
      stage: assignment.kind,
      taskIndex: attempt.task,
      attempt: attempt.attempt,
      params,
      ...assignment.options,
      workDir: run.workDir,
      outputDir: run.outputDir,
      log: attemptLog(this.#link, attempt),
      signal,
      onProgress: (metrics) => {
        this.#means.limitMemory?.(assignment.options.memoryBytes);
        if (this.#running !== undefined) this.#running.metrics = { ...metrics };
        this.#link.send({ type: "progress", attempt, metrics: { ...metrics, ...waited() } });
      },
    };
  }
}

/** Keeps only the fields of each file that the replicated log stores. */
function outputFiles(files: readonly OutputFile[]): OutputFile[] {
  return files.map(({ name, path, bytes, records, sha256, part }) => ({
    name,
    path,
    bytes,
    records,
    sha256,
    ...(part !== undefined && { part }),
  }));
}

function writingStepsOf({ pipeline }: ReturnType<typeof compiledHere>): Pick<TaskResult, "writingSteps"> {
  const ids = pipeline?.steps.flatMap((step, id) =>
    step.type === "mapAsync" && step.policy.isWrite ? id : [],
  );
  return ids?.length ? { writingSteps: ids } : {};
}
