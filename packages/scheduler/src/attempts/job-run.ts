/** The leader's volatile state of a job: who runs what now. A new leader rebuilds it. */

import { inputBytesOf, mergedResources, type Plan, type Split } from "@fanfold/job";
import { textHash } from "@fanfold/placement";
import type { AttemptId } from "../attempt-id.js";
import { prefetchShare } from "../limits.js";
import type { JobRecord } from "../table/job-record.js";
import { taskBytes } from "../table/partition-pieces.js";
import { PartitionSizes } from "../table/partition-sizes.js";
import { splitOf } from "../table/plan-rules.js";
import type { StageTable } from "../table/stage-table.js";
import { taskDone, taskOutputLost } from "../table/task-columns.js";
import { OutputHolders } from "./output-holders.js";
import type { KnownLocations } from "./output-locations.js";
import { PendingTasks } from "./pending-tasks.js";
import { StagePace } from "./stage-pace.js";
import { emptyProgress, type Progress, StageRates } from "./stage-rates.js";
import { StorageAccess } from "./storage-access.js";
import { TaskSizes } from "./task-sizes.js";

/**
 * An attempt that is believed to be running, or that has reported its end but whose report is not yet in the
 * log.
 */
export interface AttemptRun {
  readonly id: AttemptId;
  readonly workerId: string;
  readonly job: JobRun;
  readonly stage: StageRun;
  readonly inputsVersion: number;
  /** When this leader first knew about it. */
  sinceMs: number;
  /** The fraction that was done at `sinceMs`; for an adopted attempt, known from its first heartbeat. */
  fractionThen: number;
  /** The fraction that is done, 0 to 1, as reported. */
  fraction: number;
  /** The attempt fetches while map outputs are still being made: it cannot end before it knows the last one. */
  isPrefetching: boolean;
  /** An earlier leader started it, so its running time is unknown. */
  readonly isAdopted: boolean;
  hasReported: boolean;
  /** An output that it reads has moved since it began, so a failed fetch may have asked the former holder. */
  hasMovedInputs: boolean;
  progress: Progress;
  /** The last reported metrics. */
  metrics?: Readonly<Record<string, number>>;
}

export class JobRun {
  readonly job: JobRecord;
  /** The plan that this run was created for. The table may have switched to another one since. */
  readonly plan: Plan;
  stages: StageRun[] = [];
  /** Attempts that use a slot. */
  running = 0;
  /**
   * Attempts whose files this leader has told workers to delete. Results of theirs that still arrive must be refused.
   */
  readonly dropped: Set<string>;
  /** Readers that failed to fetch an output, by the output's reference; see `PeerReach`. */
  readonly unfetched: Map<string, Set<string>> = new Map();
  /**
   * Set for a job that was taken over from another leader. Nothing starts until its workers have had time to
   * report their attempts.
   */
  isRecovering: boolean;
  /**
   * Used while no worker accepts connections from others: the one worker that runs the whole job, or `null`
   * if none has all the resources that it needs.
   */
  soleWorkerId: string | null | undefined = undefined;
  /** The worker that lists the input. */
  listerId: string | undefined = undefined;
  /**
   * The number of `outputsFound` commands that are proposed but not yet decided. No task starts meanwhile.
   */
  findsInFlight = 0;
  readonly access: StorageAccess;
  isPlanProposed = false;
  /** Splits that are listed and not yet proposed, a batch per log entry. */
  unproposedSplits: Split[][] = [];
  isCommitProposed = false;
  isDecisionProposed = false;
  isOutcomeProposed = false;

  /** `before` is this leader's previous run of the job, if it is resumed after a failure. */
  constructor(job: JobRecord, isRecovering: boolean, before?: JobRun) {
    this.job = job;
    this.plan = job.spec.plan;
    this.isRecovering = isRecovering;
    this.access = new StorageAccess(job.storage);
    if (job.isPlanned && !job.isFinished) this.createStages();
    for (const [index, { attempts }] of before?.stages.entries() ?? []) {
      const stage = this.stages[index];
      if (stage === undefined) continue;
      for (const task of stage.attempts.keys()) stage.noteAttempt(task, attempts[task] ?? 0);
    }
    this.dropped = before?.dropped ?? new Set();
  }

  createStages(): void {
    this.stages = this.job.stages.map((stage) => new StageRun(this.job, stage));
  }

  get owner(): string {
    return this.job.spec.owner ?? "";
  }

  get weight(): number {
    return Math.max(1, this.job.spec.options.priority ?? 1);
  }

  /** Whether the job has reached its `maxSlots`. */
  get isCapped(): boolean {
    return this.running >= (this.job.spec.options.maxSlots ?? Number.POSITIVE_INFINITY);
  }

  /** The first stage that could start but has no slot, while a later stage has some. */
  get starvedStage(): StageRun | undefined {
    const index = this.stages.findIndex((stage) => stage.running === 0 && this.canStart(stage));
    return this.stages.findLastIndex(({ running }) => running > 0) > index ? this.stages[index] : undefined;
  }

  /** Whether some task can start now. */
  get isRunnable(): boolean {
    if (this.findsInFlight > 0) return false;
    if (this.isCapped && this.starvedStage === undefined) return false;
    return (
      !this.isRecovering && this.job.state === "running" && this.stages.some((stage) => this.canStart(stage))
    );
  }

  /** Whether some task can start to fetch before the last map output is there. */
  get isPrefetchable(): boolean {
    return this.stages.some((stage) => this.canPrefetch(stage));
  }

  /** Samples throughput for display. */
  sampleRates(nowMs: number): void {
    for (const { table, live, rates } of this.stages) {
      if (table.startedMs === null) continue;
      const records = (table.metrics.get("recordsIn") ?? 0) + live.recordsIn;
      rates.sample(nowMs, records, (table.metrics.get("bytesIn") ?? 0) + live.bytesIn);
    }
  }

  /** Returns how many workers should hold each output of a stage; 0 if it writes no shuffle. */
  copiesOf({ table }: StageRun): number {
    if (!table.feedsShuffle) return 0;
    return Math.min(2, this.job.spec.options.shuffleReplicas ?? (table.stage.isKeptTwice ? 2 : 1));
  }

  /** Returns the attempts that read a stage's outputs and have not ended. */
  readersOf({ table }: StageRun): AttemptRun[] {
    return this.job
      .consumersOf(table)
      .flatMap(({ stage }) => this.stages[stage.id]!.allAttempts())
      .filter(({ hasReported }) => !hasReported);
  }

  canStart(stage: StageRun): boolean {
    return stage.pending.size > 0 && !stage.table.isSkipped && this.areInputsThere(stage);
  }

  /**
   * Returns whether tasks that read this stage's shuffle may start to prefetch: half of the map outputs are there,
   * the other maps run, and none waits for a slot.
   */
  canPrefetch({ pending, table, needs }: StageRun): boolean {
    const { job } = this;
    const { input, after } = table.stage;
    if (pending.size === 0 || input.type !== "shuffle" || job.spec.options.earlyFetch === false) return false;
    if (this.isRecovering || job.state !== "running") return false;
    // Scarce slots and resources are left to tasks that can make progress.
    if (needs.length > 0 || job.spec.options.maxSlots !== undefined) return false;
    const source = this.stages[input.from]!;
    const { tasks, done, isDone } = source.table;
    if (isDone || done < tasks * prefetchShare || source.pending.size > 0 || source.lossesInFlight > 0) {
      return false;
    }
    return after.every((id) => id === input.from || job.stages[id]!.isDone);
  }

  /** Orders the tasks of a stage that reads a shuffle by the size of their input, once it is known. */
  sizeUp(stage: StageRun): void {
    const { input, cut } = stage.table.stage;
    if (stage.sizedUp === "fully") return;
    if (cut !== undefined) {
      stage.sizedUp = "fully";
      stage.resize(taskBytes(this.job, stage.table));
    }
    if (input.type !== "shuffle") return;
    const source = this.stages[input.from]!;
    // Tasks that prefetch are ordered by what is known when the first of them starts; the others by all outputs.
    const known = source.table.isDone ? "fully" : "partly";
    if (stage.sizedUp === known) return;
    stage.sizedUp = known;
    stage.resize(source.partitionSizes.list(stage.table.tasks));
  }

  /** Returns whether all inputs of this stage's attempts are there, with no loss about to be logged. */
  areInputsThere({ table }: StageRun): boolean {
    if (!this.job.isReady(table)) return false;
    return this.job.sourcesOf(table).every(({ stage }) => this.stages[stage.id]!.lossesInFlight === 0);
  }
}

export class StageRun {
  readonly table: StageTable;
  readonly pending: PendingTasks;
  /** The current attempt of each task. A task that is not done is here or pending, or its retry is delayed. */
  readonly current: Map<number, AttemptRun> = new Map();
  /** Second attempts of tasks whose first one is slow. Each of these tasks is in `current` too. */
  readonly backups: Map<number, AttemptRun> = new Map();
  /** The resources that each task takes. */
  readonly needs: readonly (readonly [name: string, amount: number])[];
  /** How often each task has given its slot to another job, under this leader. */
  readonly yields: Map<number, number> = new Map();
  sizes: TaskSizes;
  readonly pace: StagePace = new StagePace();
  /** When its attempts were last checked for stragglers. */
  surveyedMs = 0;
  /** How many times slower each slow worker is at this stage than the others, as of `judgedMs`. */
  slowWorkers: ReadonlyMap<string, number> = new Map();
  judgedMs = 0;
  running = 0;
  /** The highest known attempt number of each task. */
  readonly attempts: Uint32Array;
  /** Workers with map outputs; only for a stage that feeds a shuffle. */
  readonly holders: OutputHolders | undefined;
  /** Workers with second copies. */
  readonly replicas: OutputHolders | undefined;
  /** Tasks whose outputs were made, or made again, under this leader. Its length is the version of the locations. */
  readonly made: number[] = [];
  /**
   * The number of finished tasks, as of the log events processed here. The table may be some commands ahead.
   */
  doneHeard: number;
  /** Losses of outputs that are proposed but not decided. No reader of this stage may start meanwhile. */
  lossesInFlight = 0;
  locations: KnownLocations | undefined = undefined;
  /** Sizes as reported to this leader; only for a stage that feeds a shuffle. */
  readonly partitionSizes: PartitionSizes = new PartitionSizes();
  /**
   * How much of the input's size was known when the waiting tasks were last sorted. Used only if the stage
   * reads a shuffle.
   */
  sizedUp: "not" | "partly" | "fully" = "not";
  readonly live: Progress = emptyProgress();
  readonly rates: StageRates = new StageRates();

  constructor(job: JobRecord, table: StageTable) {
    this.table = table;
    const isPlaceless = !readsFiles(table);
    this.doneHeard = table.done;
    this.needs = Object.entries(mergedResources([job.spec.options.needs, table.stage.needs]) ?? {});
    this.sizes = new TaskSizes(splitSizes(job, table));
    this.pending = new PendingTasks(taskHashes(job, table), { sizes: this.sizes.bytes, isPlaceless });
    this.attempts = table.columns.attempt.slice();
    for (const [task, records] of table.failures) {
      for (const { attempt } of records) this.noteAttempt(task, attempt);
    }
    this.holders = table.feedsShuffle ? new OutputHolders(table.tasks) : undefined;
    this.replicas = table.feedsShuffle ? new OutputHolders(table.tasks) : undefined;
    table.columns.state.forEach((state, task) => {
      if (state === taskDone) {
        this.pending.remove(task);
        this.noteHolders(job, task);
      } else if (state === taskOutputLost) {
        this.pending.remove(task);
        this.pending.requeue(task);
      }
    });
  }

  /** Updates the estimated sizes of all tasks. */
  resize(bytes: Float64Array): void {
    this.sizes = new TaskSizes(bytes);
    this.pending.resize(bytes);
  }

  /** Returns the running time of an attempt, scaled to a task of average size. */
  elapsedMs({ id, sinceMs }: Pick<AttemptRun, "id" | "sinceMs">, nowMs: number): number {
    return (nowMs - sinceMs) / this.sizes.allowanceOf(id.task);
  }

  /** Copies from the table which workers have the task's output. */
  noteHolders(job: JobRecord, task: number): void {
    const holder = job.workerOf(this.table, task);
    // If the job is over, its table may already be cleared.
    if (holder === undefined) return;
    this.holders?.set(task, holder);
    const replica = job.replicaOf(this.table, task);
    if (replica === undefined) this.replicas?.clear(task);
    else this.replicas?.set(task, replica);
  }

  /** Whether all outputs are there, as of the log events processed here. */
  get areOutputsKnown(): boolean {
    return this.doneHeard === this.table.tasks;
  }

  /** Returns the attempts of a task: the first one, then its backup. */
  attemptsOf(task: number): AttemptRun[] {
    const [first, backup] = [this.current.get(task), this.backups.get(task)];
    return [first, backup].filter((attempt) => attempt !== undefined);
  }

  /** Returns all attempts, backups first: when an attempt ends, its backup takes its place. */
  allAttempts(): AttemptRun[] {
    return [...this.backups.values(), ...this.current.values()];
  }

  noteAttempt(task: number, attempt: number): void {
    this.attempts[task] = Math.max(this.attempts[task]!, attempt);
  }

  isDone(task: number): boolean {
    return this.table.columns.state[task] === taskDone;
  }
}

function readsFiles({ stage: { input } }: StageTable): boolean {
  return input.type === "splits" || input.type === "splitSample";
}

/**
 * Returns a task's position on the hash ring. It depends on the split, so a second job on the same file finds a warm
 * cache.
 */
export function taskHash(job: JobRecord, stage: StageTable, task: number): number {
  const range = splitOf(job, stage, task)?.ranges[0];
  return textHash(range ? `${range.path}:${range.start}` : `${job.id}:${stage.stage.id}:${task}`);
}

function taskHashes(job: JobRecord, stage: StageTable): Uint32Array {
  const hashes = new Uint32Array(stage.tasks);
  for (let task = 0; task < stage.tasks; task++) hashes[task] = taskHash(job, stage, task);
  return hashes;
}

/** Returns the input bytes of each task; `undefined` for a stage that reads a shuffle. */
function splitSizes(job: JobRecord, stage: StageTable): Float64Array | undefined {
  if (!readsFiles(stage)) return undefined;
  return Float64Array.from({ length: stage.tasks }, (_, task) => {
    const split = splitOf(job, stage, task);
    return split === undefined ? 0 : inputBytesOf(split);
  });
}
