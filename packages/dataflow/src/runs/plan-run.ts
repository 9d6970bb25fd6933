/**
 * Runs the tasks of a plan sequentially in this process, without any cluster code. A cluster must produce the
 * same results. Chains, `testJob`, the simulation, replays and runs of a single step use it.
 */
import {
  errorOfStage,
  exchangeStart,
  FanfoldError,
  isSwitchedOff,
  type ObservedStage,
  type Plan,
  type PlannedInput,
  partCount,
  type Split,
  type Stage,
  type StageDivision,
  type StageRead,
  sampleRecordsPerTask,
  skippedSourceError,
  splitIndexOf,
  splitsPerSource,
  taskCount,
  taskPlace,
  type Warn,
  type Warning,
  WarningList,
  warningOf,
  warningsOfStage,
  warnJob,
} from "@fanfold/job";
import { boundariesOf } from "@fanfold/placement";
import { warningWithLine, withStepLine } from "@fanfold/planner";
import type { AttemptSettings } from "../attempt-settings.js";
import { ownLedger } from "../calls/call-gate.js";
import type { CallLink } from "../calls/call-ports.js";
import { Resources } from "../calls/resources.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import { sliceOf } from "../segment/segment-index.js";
import type { Compiled } from "../stage/compile.js";
import type { AttemptPorts } from "../task/attempt-options.js";
import { runParts } from "./combined-partitions.js";
import { HeldExchanges } from "./held-exchanges.js";
import { runTask, type TaskOptions, type TaskOutcome } from "./run-task.js";
import { type TaskInputs, taskOptionsOf } from "./task-options.js";

export interface PlannedJob {
  readonly plan: Plan;
  readonly splits: readonly Split[];
  /** The number of partitions; 0 for a job without `reduce`. */
  readonly partitions: number;
  /** The partition boundaries for a globally sorted output, if already known. Keys are then not sampled. */
  readonly boundaries?: readonly Uint8Array[] | undefined;
  readonly code: Compiled;
  /** How each stage's partitions are divided among its tasks, by its id. Default: each has one task. */
  readonly divisions?: readonly StageDivision[] | undefined;
  /**
   * Set if the caller can switch to the plan without broadcast joins (`Plan.fallback`) when a task requests
   * it.
   */
  readonly canFallBack?: boolean | undefined;
}

/** The environment of the tasks. */
export interface PlanHost {
  /** Returns the settings of an attempt. The folders in them must exist and belong only to that attempt. */
  attempt(stage: Stage, task: number): AttemptSettings;
  /**
   * Returns a task's input and output interfaces. `split` is the index of the split that it reads, if any.
   */
  ports(task: TaskOptions, stage: Stage, split: number | undefined): AttemptPorts;
  /** Returns the order in which a stage's tasks run. Default: by number. */
  order?(tasks: readonly number[]): readonly number[];
  /** If it returns a promise, the next task waits for it. */
  onOutcome?(stage: Stage, task: number, outcome: TaskOutcome): unknown;
  /** Changes a task before it runs. */
  adjust?(task: TaskOptions): Promise<TaskOptions>;
  /** Lets tasks leave their spills to the next stage, which saves a pass and its disk space. Outcomes then have no `segment`. */
  readonly handsSpills?: boolean;
  /** Set with `handsSpills` if the rows are the program's objects, which a sort then need not encode. */
  readonly ownRows?: { readonly collectsOutput: boolean } | undefined;
  /** Called with the warnings of each task and stage, which may repeat each other. Default: they are printed. */
  readonly onWarning?: Warn;
}

type TaskFiles = Pick<TaskOutcome, "segment" | "exchangeFiles">;

export class PlanRun {
  /** The sums of the tasks that have run. */
  readonly counters: Map<string, number> = new Map();
  readonly #job: PlannedJob;
  readonly #host: PlanHost;
  readonly #planned: PlannedInput;
  /** The shuffle files of each finished stage, indexed by task. */
  readonly #segments = new Map<number, readonly TaskFiles[]>();
  /** The range boundaries of each stage that partitions by ranges. */
  readonly #boundaries = new Map<number, readonly Uint8Array[]>();
  /**
   * `#ended` holds the stages that ended a loop. `#skipped` holds the stages of the rounds that then did not
   * run.
   */
  readonly #ended = new Set<number>();
  readonly #skipped = new Set<number>();
  readonly #observed: ObservedStage[] = [];
  readonly #printed = new WarningList();
  readonly #resources = new Resources();
  /** The rate and concurrency limiter of each async step, by stage id. */
  readonly #ledgers = new Map<number, CallLink>();
  /** The exchanges that are read as side values, as `stage/exchange`. */
  readonly #sideValues: ReadonlySet<string>;
  readonly #held: HeldExchanges | undefined;
  #hasSkips = false;

  constructor(job: PlannedJob, host: PlanHost) {
    this.#job = job;
    this.#host = host;
    this.#planned = { sources: splitsPerSource(job.splits), partitions: job.partitions };
    const places = job.plan.stages.flatMap(({ values = [] }) => values.flatMap(({ from }) => from));
    this.#sideValues = new Set(places.map(({ stage, exchange }) => `${stage}/${exchange}`));
    this.#held =
      host.ownRows && new HeldExchanges(job.plan.stages, job.code.pipeline!, host.ownRows.collectsOutput);
  }

  /** Runs every task once. @throws the same errors as `runTask`. */
  async all(): Promise<void> {
    try {
      for (const stage of this.#job.plan.stages) await this.#complete(stage);
    } finally {
      await this.#resources.dispose();
    }
  }

  /** Runs one task, after all tasks that it needs. @throws the same errors as `runTask`. */
  async task(stage: Stage, task: number): Promise<TaskOutcome> {
    try {
      for (const id of stage.after) await this.#complete(this.#job.plan.stages[id]!);
      return await this.#run(stage, task);
    } finally {
      await this.#resources.dispose();
    }
  }

  async #complete(stage: Stage): Promise<void> {
    const { output, id } = stage;
    if (this.#segments.has(id) || this.#skipped.has(id)) return;
    if (output.type === "boundaries" && this.#job.boundaries !== undefined) return;
    for (const earlier of stage.after) await this.#complete(this.#job.plan.stages[earlier]!);
    if (stage.unless !== undefined && (this.#ended.has(stage.unless) || this.#skipped.has(stage.unless))) {
      this.#skipped.add(id);
      return;
    }
    const pieces = this.#job.divisions?.[id]?.pieces;
    const count = pieces?.reduce((sum, own) => sum + own, 0) ?? taskCount(stage, this.#planned);
    const tasks = Array.from({ length: count }, (_, task) => task);
    const files: TaskFiles[] = [];
    const samples: Uint8Array[] = [];
    const observed = new Map<string, number>();
    for (const task of this.#host.order?.(tasks) ?? tasks) {
      const { segment, exchangeFiles, keySample, endsLoop, ...outcome } = await this.#run(stage, task);
      for (const [name, n] of Object.entries(outcome.observed ?? {}))
        observed.set(name, (observed.get(name) ?? 0) + n);
      this.#hasSkips ||= (outcome.skipped?.count ?? 0) > 0;
      files[task] = { segment, exchangeFiles };
      if (keySample !== undefined) samples[task] = keySample;
      if (endsLoop) this.#ended.add(id);
    }
    this.#judge({ observed, pieces });
    this.#segments.set(id, files);
    if (output.type === "boundaries")
      this.#boundaries.set(output.to, boundariesOf(samples, this.#job.partitions));
  }

  #judge(stage: ObservedStage): void {
    const others = (): ObservedStage[] => this.#observed;
    const error = errorOfStage(stage, others, this.#hasSkips);
    const { pipeline = { steps: [] } } = this.#job.code;
    if (error !== undefined)
      throw FanfoldError.fromReport({ ...error, message: withStepLine(pipeline, error.message) });
    for (const warning of warningsOfStage(stage, others, this.#hasSkips))
      this.#warn(warningWithLine(pipeline, warning));
    this.#observed.push(stage);
  }

  #warn(warning: Warning): void {
    if (this.#host.onWarning !== undefined) this.#host.onWarning(warning);
    else if (this.#printed.add(warning)) warnJob(warning);
  }

  async #run(stage: Stage, task: number): Promise<TaskOutcome> {
    const { parts } = taskPlace(stage, task, this.#job.divisions?.[stage.id] ?? {});
    const run = (settings: AttemptSettings, offset = 0): Promise<TaskOutcome> => {
      const options = this.#optionsOf(stage, task, settings, offset);
      // The segments of combined partitions are merged into one.
      const handsSpills = parts === undefined ? this.#handedExchanges(stage, options) : undefined;
      const heldRows = this.#held?.take(stage);
      const holdings = taskCount(stage, this.#planned) === 1 ? this.#held?.holdingsOf(stage) : undefined;
      return this.#runPart({ ...options, handsSpills, holdings, ...(heldRows && { heldRows }) }, stage, task);
    };
    const settings = this.#host.attempt(stage, task);
    const outcome = await (parts === undefined ? run(settings) : runParts(parts, settings, run));
    this.#held?.add(stage, outcome.heldRows);
    for (const warning of outcome.warnings ?? []) this.#warn(warningOf(warning));
    for (const [name, n] of Object.entries(outcome.counters))
      this.counters.set(name, (this.counters.get(name) ?? 0) + n);
    await this.#host.onOutcome?.(stage, task, outcome);
    return outcome;
  }

  /** A side value is read file by file, so its pairs are in order only if they come from one. */
  #handedExchanges({ id }: Stage, { program }: TaskOptions): readonly boolean[] | undefined {
    if (this.#host.handsSpills !== true || isSwitchedOff("handed-spills")) return undefined;
    return program.exchanges.map((_, exchange) => !this.#sideValues.has(`${id}/${exchange}`));
  }

  async #runPart(planned: TaskOptions, stage: Stage, task: number): Promise<TaskOutcome> {
    const options = (await this.#host.adjust?.(planned)) ?? planned;
    const split = splitIndexOf(stage, task, this.#planned);
    const ports = this.#host.ports(options, stage, split);
    if (stage.makesCalls && !this.#ledgers.has(stage.id)) this.#ledgers.set(stage.id, ownLedger());
    const calls = { resources: this.#resources, link: this.#ledgers.get(stage.id), ...ports.calls };
    return await runTask(options, { ...ports, calls });
  }

  #optionsOf(stage: Stage, task: number, settings: AttemptSettings, offset: number): TaskOptions {
    const { input, values = [] } = stage;
    const reads =
      input.type === "exchanges"
        ? input.reads
        : input.type === "shuffle"
          ? [{ from: [{ stage: input.from, exchange: 0 }] }]
          : [];
    const { partition, coalesced } = taskPlace(stage, task, this.#job.divisions?.[stage.id] ?? {});
    const partitions = Array.from({ length: coalesced?.count ?? 1 }, (_, more) => partition + offset + more);
    return plannedTaskOf(this.#job, { stage, task, offset }, settings, {
      segments: [
        ...values.map((read) => this.#slicesOf(read, 0)),
        ...reads.map((read) => partitions.flatMap((each) => this.#slicesOf(read, each))),
      ],
      boundaries: this.#boundariesOf(stage),
      compression: "auto",
    });
  }

  #boundariesOf({ id }: Stage): readonly Uint8Array[] | undefined {
    return this.#job.boundaries ?? this.#boundaries.get(id);
  }

  /** Returns the slices of earlier stages that the task of this partition reads. */
  #slicesOf({ from }: StageRead, partition: number): readonly SegmentSlice[] {
    const place = from.findLast(({ stage }) => this.#segments.has(stage));
    if (place === undefined)
      throw FanfoldError.fromReport(skippedSourceError(this.#job.plan.stages[from[0]!.stage]!));
    const start = exchangeStart(this.#job.plan.stages[place.stage]!, place.exchange, this.#job.partitions);
    const files = (this.#segments.get(place.stage) ?? []).flatMap(
      ({ segment, exchangeFiles }) =>
        exchangeFiles?.[place.exchange]?.map((path) => ({ path, index: partition })) ?? [
          { path: segment?.path ?? "", index: start + partition },
        ],
    );
    return files.map(({ path, index }, order) => ({ ...sliceOf(path, index, order), partition }));
  }
}

/**
 * Returns the options of `runTask` for one task of a plan, whether its input segments are local or were
 * fetched. `offset` chooses one of the task's partitions, if it has several.
 */
export function plannedTaskOf(
  { code, splits, partitions, divisions, canFallBack }: Omit<PlannedJob, "plan">,
  { stage, task, offset = 0 }: { readonly stage: Stage; readonly task: number; readonly offset?: number },
  settings: AttemptSettings,
  inputs: Pick<TaskInputs, "segments" | "boundaries" | "compression">,
): TaskOptions {
  const planned = { sources: splitsPerSource(splits), partitions };
  const split = splitIndexOf(stage, task, planned);
  const own = divisions?.[stage.id] ?? {};
  const { partition, piece } = taskPlace(stage, task, own);
  return taskOptionsOf(code, settings, {
    ...inputs,
    stage,
    canFallBack,
    tasks: partCount(own) ?? taskCount(stage, planned),
    ...(split === undefined ? { partition: partition + offset, piece } : { split: splits[split] }),
    partitions,
    sampleRecordsMax: stage.output.type === "boundaries" ? sampleRecordsPerTask(stage, planned) : undefined,
  });
}
