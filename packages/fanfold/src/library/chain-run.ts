/**
 * Runs a plan in the calling process, with the task code of every other run. Each stage has one task and one attempt,
 * so rows reach a function in order, and nothing is repeated.
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import {
  type AttemptProgress,
  type CallPorts,
  localAttempts,
  type PlanHost,
  PlanRun,
  type SkipListener,
  type TaskOutcome,
} from "@fanfold/dataflow";
import {
  FanfoldError,
  idleLoadWarnings,
  isIdle,
  isUpdate,
  type Load,
  loaderOf,
  type SaveResult,
  type Split,
  type Stage,
} from "@fanfold/job";
import type { SinkFactory } from "@fanfold/records";
import { cacheDirOf, journalsAt } from "@fanfold/reuse";
import {
  type AttemptId,
  formatAttemptId,
  type JobSpec,
  noteSkipped,
  type PublicationWinner,
  type Skips,
  skippedUpTo,
} from "@fanfold/scheduler";
import { isWithin, keepingRun, uninterrupted } from "@fanfold/stores";
import {
  deliverOutputs,
  discardDestination,
  prepareDestination,
  sharedStagingOf,
  taskPorts,
  withEarlierForms,
  withTableForms,
} from "@fanfold/tables";
import { guestMemoryCheck, listJob, openJob, outputPorts, publishAll } from "@fanfold/worker";
import { isReadTwice, type PlannedChains } from "./chain-plan.js";
import { rowCountOf, wholeInput } from "./input-batches.js";
import { withoutOwnInput } from "./own-input.js";
import { type PipelinedSink, pipelinedSinkOf } from "./pipelined-sink.js";
import { pipelinedSourceOf } from "./pipelined-source.js";
import { ProgressBar } from "./progress-bar.js";
import { type RunScope, untilAborted } from "./run-scope.js";
import { SavedCounts } from "./saved-counts.js";
import { SkipReport } from "./skip-report.js";

/** Takes the rows of a run that has no output folder. */
export interface RowTaker {
  readonly sinks: SinkFactory;
  /** Set if it keeps all rows in memory, and the program has given no budget. */
  readonly collects?: boolean;
  /** Set if it takes only the first rows. */
  readonly endsEarly?: boolean;
  readonly backlog?: () => Promise<void> | undefined;
}

/** One task reads all files, so none needs to be divided. */
const splitBytes = Number.MAX_SAFE_INTEGER;

export class ChainRun {
  readonly #jobId = `j${Date.now().toString(36)}${randomBytes(5).toString("hex")}`;
  readonly #planned: PlannedChains;
  readonly #scope: RunScope;
  /** Gains the state of the outputs when the inputs are listed. */
  #spec: JobSpec;
  readonly #winners: PublicationWinner[] = [];
  readonly #pagedReads = new Set<object>();
  #pipelined: PipelinedSink | undefined;
  /** The rows that each finished stage has shuffled. */
  readonly #shuffled = new Map<number, number | undefined>();
  readonly #saved = new SavedCounts();
  readonly #skips: Skips = new Map();
  readonly #skipped: SkipReport;

  constructor(planned: PlannedChains, scope: RunScope) {
    this.#planned = planned;
    this.#scope = scope;
    this.#skipped = new SkipReport(scope);
    this.#spec = planned.spec;
  }

  get load(): Load | undefined {
    return this.#spec.options.basis?.load;
  }

  get skippedRecords(): number {
    return this.#skipped.records;
  }

  async read(taker: RowTaker): Promise<Pick<SaveResult, "counters">> {
    return { counters: await this.#runTasks(await this.#listInputs(), taker) };
  }

  /** Runs the plan, and commits its outputs as a job does. The caller then moves them to `files`, if there are any. */
  async save(files: readonly string[]): Promise<Omit<SaveResult, "warnings">> {
    const [{ code, params }, { dir, warn, signal }, jobId, out] = [
      this.#planned,
      this.#scope,
      this.#jobId,
      this.#spec.out!,
    ];
    let splits = await this.#listInputs();
    for (const path of files)
      splits = await withoutOwnInput(path, { sources: this.#spec.sources ?? [], splits, warn });
    const { basis } = this.#spec.options;
    if (isIdle(basis)) {
      idleLoadWarnings(this.#spec.options).forEach(warn);
      this.#scope.warnings.check();
      return { rows: 0, counters: {}, skippedRecords: 0, ...(basis!.isRepeat && { isRepeat: true }) };
    }
    try {
      await uninterrupted(() => prepareDestination(out, jobId, true));
      this.#pipelined = pipelinedSinkOf(this.#planned, this.#scope, { jobId, pagedReads: this.#pagedReads });
      const tasks = (): Promise<Record<string, number>> => this.#runTasks(splits);
      const counters = await (this.#pipelined?.during(tasks) ?? tasks());
      const [spec, winners] = [this.#spec, this.#winners];
      await uninterrupted(() =>
        publishAll({
          spec,
          jobId,
          code,
          skips: this.#skips,
          params,
          dir,
          warn,
          signal,
          winners,
          counters,
          onAlreadyLoaded: (output) => this.#saved.leaveOut(output),
          createdMs: Date.now(),
        }),
      );
      return { ...this.#saved.result(counters), skippedRecords: this.#skipped.records };
    } finally {
      await uninterrupted(() => discardDestination(out, jobId))?.catch((error: Error) =>
        warn({ code: "UPKEEP_INCOMPLETE", text: error.message }),
      );
    }
  }

  /** The output folder, unless it is removed with the run. */
  get #keptOut(): string | undefined {
    const { out } = this.#spec;
    return out === null || this.#scope.folders.some(({ path }) => isWithin(out, path)) ? undefined : out;
  }

  /** Checks the sinks, and returns the splits of each input. */
  async #listInputs(): Promise<readonly (readonly Split[])[]> {
    const [{ code, params, streams }, { dir, warn, signal }, jobId] = [
      this.#planned,
      this.#scope,
      this.#jobId,
    ];
    const { name: jobName, sources = [], out, options } = this.#spec;
    if (options.loading !== undefined && (this.#keptOut === undefined || options.mode !== "append"))
      throw new FanfoldError(
        "USAGE",
        `${loaderOf(sources)} keeps its lists of what is loaded in an output folder. Use save(folder, writer, { mode: "append" }), or saveAll(folder, { rows: chain.write(sink) }, { mode: "append" }).`,
      );
    const writesFile = sources.some(({ reader }) => reader.kind === "source" && reader.file !== undefined);
    if (out !== null || writesFile) this.#scope.area.makeFolder(dir);
    const splits: (readonly Split[])[] = [];
    const run = { name: jobName, params, words: process.argv.slice(1), areStreams: streams.map(Boolean) };
    const listing = listJob(
      { ...options, jobId, sources, out, folders: [], sourcesOut: join(dir, "sources"), splitBytes, run },
      {
        warn,
        async open(part) {
          signal.throwIfAborted();
          const loadsFiles = options.loading !== undefined;
          const { once, partition } = options;
          const opening = openJob(code, {
            jobId,
            jobName,
            params,
            ...part,
            signal,
            loadsFiles,
            once,
            partition,
          });
          const opened = await (part.files?.length ? opening : untilAborted(opening, signal));
          // A stream has no files to list.
          return { ...opened, splits: opened.splits.map((own, n) => (streams[n] ? [] : own)) };
        },
        take(_source, own) {
          signal.throwIfAborted();
          splits.push(own);
        },
      },
    );
    // A source that writes a file stops by itself, and must have stopped before its folder is removed.
    const basis = await (writesFile ? listing : untilAborted(keepingRun(listing), signal));
    this.#spec = { ...this.#spec, options: { ...options, ...(basis && { basis }) } };
    return splits;
  }

  /** Returns the counters. */
  async #runTasks(splits: readonly (readonly Split[])[], taker?: RowTaker): Promise<Record<string, number>> {
    const { code, params, inputs, streams } = this.#planned;
    const [{ dir, area, warn }, jobId] = [this.#scope, this.#jobId];
    const scope = { ...this.#scope, signal: (this.#pipelined ?? this.#scope).signal };
    const { log, progress } = scope.options;
    const flow = { pagedReads: this.#pagedReads, output: this.#pipelined?.output };
    const { plan, out, options } = this.#spec;
    const bar = progress === true && process.stderr.isTTY ? new ProgressBar(plan.stages.length) : undefined;
    const staging = sharedStagingOf(out, jobId);
    const folders = { workDir: dir, outputDir: staging === undefined ? dir : join(staging, "attempts") };
    const settingsOf = localAttempts({
      ...options,
      ...folders,
      ...(log && { log }),
      jobId,
      params,
      signal: scope.signal,
      isGuest: true,
      maxAttempts: 1,
      backlog: (taker ?? this.#pipelined)?.backlog,
    });
    const [workDirs, checkMemory] = [[] as string[], guestMemoryCheck()];
    const lastReaders = lastReadersOf(plan.stages);
    const host: PlanHost = {
      attempt(stage, task) {
        const settings = settingsOf(stage, task);
        // Writers and sinks expect their folders.
        if (out !== null) for (const own of [settings.workDir, settings.outputDir]) area.makeFolder(own);
        workDirs[stage.id] = settings.workDir;
        const onProgress = (done: AttemptProgress): void => {
          bar?.show(done);
          checkMemory?.(settings.memoryBytes);
        };
        return { ...settings, onWarning: warn, onProgress };
      },
      adjust: async (task) => {
        const own = withTableForms(task, options);
        return options.mode === undefined ? own : withEarlierForms(own, { out: out!, jobId, options });
      },
      ports: (task, stage, input) => {
        const usual = taskPorts(task);
        bar?.start(stage, input === undefined ? this.#rowsBefore(stage) : rowCountOf(inputs[input]!));
        const source = pipelinedSourceOf(this.#planned, stage, input, flow) ?? usual.source;
        const sinks = this.#pipelined?.before(usual.sinks) ?? usual.sinks;
        return {
          source:
            input === undefined
              ? source
              : wholeInput(inputs[input]!, streams[input] ?? splits[input]!, source, scope),
          sinks: taker?.sinks ?? sinks,
          skipListener: this.#skipListenerOf(input),
          calls: { ...this.#callsOf(stage), isRealRun: true, endsEarly: taker?.endsEarly },
          ...outputPorts(
            {
              attempt: this.#attemptOf(stage),
              out,
              options: { ...options, ...skippedUpTo(this.#skips, this.#spec, stage.after) },
            },
            code,
          ),
        };
      },
      ...shortcutsOf(inputs, taker),
      onWarning: warn,
      onOutcome: async (stage, _task, outcome) => {
        await this.#endStage(stage, outcome);
        // Otherwise a loop would keep the rows of all its rounds.
        for (const id of stage.after)
          if (lastReaders.get(id) === stage.id && id in workDirs) await area.removeFolder(workDirs[id]!);
      },
    };
    const whole = splits.map((own, source) => ({ source, ranges: own.flatMap(({ ranges }) => ranges) }));
    const run = new PlanRun({ plan, code, splits: whole, partitions: 1 }, host);
    await run.all().finally(() => {
      bar?.clear();
      // A loop may have used the rows of a run that fails or is left.
      this.#skipped.warn();
    });
    this.#scope.warnings.check();
    return Object.fromEntries(run.counters);
  }

  async #endStage(stage: Stage, outcome: TaskOutcome): Promise<void> {
    const { out } = this.#spec;
    await this.#skipped.endTask();
    if (outcome.outputs.length === 0) this.#shuffled.set(stage.id, outcome.metrics.recordsOut);
    noteSkipped(this.#skips, { stage: stage.id, task: 0 }, outcome.skipped);
    if (out === null) return;
    this.#saved.add(this.#planned.code.pipeline!, stage, outcome);
    await this.#keepOutputs(stage, outcome, out);
  }

  /** Returns how many rows a stage reads, if they are all that one other stage has written. Bytes are read too far ahead. */
  #rowsBefore({ id, after }: Stage): number | undefined {
    const isShared = this.#spec.plan.stages.some(
      (other) => other.id !== id && other.after.includes(after[0]!),
    );
    return after.length === 1 && !isShared ? this.#shuffled.get(after[0]!) : undefined;
  }

  #skipListenerOf(source: number | undefined): SkipListener {
    if (source === undefined) return this.#skipped.listener(false, undefined);
    return this.#skipped.listener(
      this.#planned.inputs[source]!.type === "rows",
      isReadTwice(this.#spec.plan, source) ? source : undefined,
    );
  }

  #attemptOf({ id }: Stage): AttemptId {
    return { jobId: this.#jobId, stage: id, task: 0, attempt: 1, epoch: 0 };
  }

  /** No task runs twice, so only a cache needs a journal. */
  #callsOf(stage: Stage): CallPorts | undefined {
    const isCached = this.#planned.code.pipeline!.steps.some(
      (step, id) =>
        step.type === "mapAsync" &&
        step.policy.version !== undefined &&
        (step.isPipelined ? !stage.makesCalls : id === stage.steps!.head),
    );
    if (!isCached) return undefined;
    const [{ options }, { dir, area }] = [this.#spec, this.#scope];
    area.makeFolder(dir);
    const cacheDir = cacheDirOf(options.cacheDir, this.#keptOut);
    const attempt = formatAttemptId(this.#attemptOf(stage));
    const places = { out: null, localDir: dir, cacheDir, cacheFollows: this.#keptOut };
    return { journals: journalsAt({ jobId: this.#jobId, attempt, ...places }) };
  }

  async #keepOutputs(stage: Stage, { outputs }: TaskOutcome, out: string): Promise<void> {
    const [attempt, kind] = [this.#attemptOf(stage), stage.kind as "map" | "reduce"];
    const inFolders = this.#planned.code.pipeline!.outputs[0]!.name !== "part";
    const finished = {
      attempt: formatAttemptId(attempt),
      jobId: this.#jobId,
      out,
      task: { stage: kind, index: 0, stageId: stage.id },
      inFolders,
      isShared: false,
      isUpdate: isUpdate(this.#spec.options),
      isNew: !this.#spec.options.force,
      copies: { dir: join(this.#scope.dir, "copies"), bytesMax: Number.POSITIVE_INFINITY },
      sinks: this.#spec.sinks ?? [],
      onProgress: () => undefined,
      signal: this.#scope.signal,
    };
    this.#winners.push({
      attempt,
      kind,
      isSink: stage.output.type === "sink",
      outputs: await uninterrupted(() => deliverOutputs(finished, outputs)),
    });
  }
}

/** Returns, for each stage that is read, the last stage that reads it. */
function lastReadersOf(stages: readonly Stage[]): ReadonlyMap<number, number> {
  return new Map(stages.flatMap(({ id, after }) => after.map((earlier) => [earlier, id])));
}

function shortcutsOf(
  inputs: PlannedChains["inputs"],
  taker: RowTaker | undefined,
): Pick<PlanHost, "handsSpills" | "ownRows"> {
  // The rows of files are encoded straight from their columns, which is as fast as making objects of them.
  const areOwn = inputs.every(({ type }) => type === "rows");
  return { handsSpills: true, ownRows: areOwn ? { collectsOutput: taker?.collects === true } : undefined };
}
