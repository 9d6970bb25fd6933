/** The leader's in-memory state of a job: which attempts run on which workers. A new leader rebuilds it. */

import { mergedResources, type Plan, type Split, splitIndexOf } from "@fanfold/job";
import { textHash } from "@fanfold/placement";
import type { AttemptId } from "../attempt-id.js";
import { prefetchShare } from "../limits.js";
import type { MapOutputEntry, MapOutputHolder } from "../messages/effect.js";
import type { JobRecord } from "../table/job-record.js";
import { followsSizes, mayCoalesce, taskBytes } from "../table/partition-pieces.js";
import { PartitionSizes } from "../table/partition-sizes.js";
import { splitOf } from "../table/plan-rules.js";
import type { StageTable } from "../table/stage-table.js";
import { taskDone, taskOutputLost } from "../table/task-columns.js";
import { OutputHolders } from "./output-holders.js";
import { PendingTasks } from "./pending-tasks.js";
import { measureSplits } from "./split-measures.js";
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
  /** When this leader first knew about the attempt. */
  sinceMs: number;
  /**
   * The fraction of its work that the attempt had done at `sinceMs`. For an attempt that an earlier leader started,
   * it comes from the first heartbeat.
   */
  fractionThen: number;
  /** The fraction that is done, 0 to 1, as reported. */
  fraction: number;
  /**
   * Set while the attempt fetches map outputs and other map tasks still run. It cannot finish until it knows
   * the locations of all outputs.
   */
  isPrefetching: boolean;
  /** Set if an earlier leader started the attempt, so that its running time is unknown. */
  readonly isAdopted: boolean;
  hasReported: boolean;
  /**
   * Set if a map output that the attempt reads has moved to another worker since the attempt began. A failed
   * fetch may then only mean that it asked the old worker.
   */
  hasMovedInputs: boolean;
  /** Since when the worker has said that the attempt waits for a hanging call. */
  stuckSinceMs?: number | undefined;
  progress: Progress;
  /** The last reported metrics. */
  metrics?: Readonly<Record<string, number>>;
}

export class JobRun {
  /** The workers on which a listing or a publication step of the job has hung. */
  readonly hungOn: Set<string> = new Set();
  /** The longest time for which an attempt of the job was stuck, and then went on. */
  longestStuckMs = 0;
  readonly job: JobRecord;
  /** The job's plan when this object was created. The job table may have switched to another plan since. */
  readonly plan: Plan;
  stages: StageRun[] = [];
  /** The number of the job's attempts that occupy a slot. */
  running = 0;
  /**
   * Attempts whose files this leader has told workers to delete. Results of theirs that still arrive must be refused.
   */
  readonly dropped: Set<string>;
  /** The workers that failed to fetch each map output; see `PeerReach`. */
  readonly unfetched: Map<string, Set<string>> = new Map();
  /**
   * Set for a job that was taken over from another leader. Nothing starts until its workers have had time to
   * report their attempts.
   */
  isRecovering: boolean;
  /**
   * The one worker that runs the whole job, or `null` if no worker has all the resources that the job needs.
   * It is used only while no worker accepts connections from other workers.
   */
  soleWorkerId: string | null | undefined = undefined;
  /** The workers that list the job's input, and since when. There are several if the first one hangs. */
  readonly listers: Map<string, number> = new Map();
  /** Since when another release could serve the job better. */
  strandedSinceMs: number | undefined = undefined;
  isMoveProposed = false;
  isDiskAdviceProposed = false;
  /**
   * The number of `outputsFound` commands that are proposed but not yet decided. No task starts meanwhile.
   */
  findsInFlight = 0;
  readonly access: StorageAccess;
  isPlanProposed = false;
  /** Splits that are listed but not yet proposed to the log. Each batch becomes one log entry. */
  unproposedSplits: Split[][] = [];
  isCommitProposed = false;
  isDecisionProposed = false;
  isOutcomeProposed = false;

  /** If the job is resumed or rolled back, `before` is the state that this leader had for it until then. */
  constructor(job: JobRecord, isRecovering: boolean, before?: JobRun) {
    this.job = job;
    this.plan = job.spec.plan;
    this.isRecovering = isRecovering;
    this.access = new StorageAccess(job.storage);
    if (job.isPlanned && !job.isFinished) this.createStages(before);
    this.dropped = before?.dropped ?? new Set();
  }

  createStages(before?: JobRun): void {
    this.stages = this.job.stages.map((stage, id) => new StageRun(this.job, stage, before?.stages[id]));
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

  /** The first stage that has tasks ready to start but none running, while a later stage waits in slots. */
  get starvedStage(): StageRun | undefined {
    const index = this.stages.findIndex((stage) => stage.running === 0 && this.canStart(stage));
    return this.stages.findLastIndex((stage) => this.isBlocked(stage)) > index
      ? this.stages[index]
      : undefined;
  }

  /** Whether a stage has attempts that may wait for missing inputs. Any other attempt frees its slot by itself. */
  isBlocked(stage: StageRun): boolean {
    return stage.running > 0 && !this.job.isReady(stage.table);
  }

  /** Whether some task can start now. */
  get isRunnable(): boolean {
    if (this.findsInFlight > 0) return false;
    if (this.isCapped && this.starvedStage === undefined) return false;
    return (
      !this.isRecovering && this.job.state === "running" && this.stages.some((stage) => this.canStart(stage))
    );
  }

  /** Whether some reduce task can start to fetch before all map tasks have finished. */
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
    const isCostly = table.stage.isKeptTwice || this.job.rollbacks.length > 0;
    return Math.min(2, this.job.spec.options.shuffleReplicas ?? (isCostly ? 2 : 1));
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
    if (this.isRecovering || job.state !== "running" || mayCoalesce(job, table.stage)) return false;
    // Do not prefetch if resources or slots are limited, because tasks that can make progress need them.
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
    const { input } = stage.table.stage;
    if (stage.sizedUp === "fully") return;
    if (followsSizes(stage.table.stage)) {
      stage.sizedUp = "fully";
      stage.resize(taskBytes(this.job, stage.table));
    }
    if (input.type !== "shuffle" || stage.table.isCoalesced) return;
    const source = this.stages[input.from]!;
    // Sort the tasks at most twice: by the partial sizes when the first task prefetches, and by the final
    // sizes once all map outputs exist.
    const known = source.table.isDone ? "fully" : "partly";
    if (stage.sizedUp === known) return;
    stage.sizedUp = known;
    stage.resize(source.partitionSizes.list(stage.table.tasks));
  }

  /**
   * Returns whether all inputs of the stage are available, and no loss of an input is waiting to be logged.
   */
  areInputsThere({ table }: StageRun): boolean {
    if (!this.job.isReady(table)) return false;
    return this.job.sourcesOf(table).every(({ stage }) => this.stages[stage.id]!.lossesInFlight === 0);
  }
}

/** Locations in the form that is sent to workers. */
export interface OutputLocations {
  readonly holders: readonly MapOutputHolder[];
  readonly entries: readonly MapOutputEntry[];
}

/** Cached lists of a stage's output locations, which are shared by all workers that need the same list. */
export interface KnownLocations {
  /**
   * A fingerprint of the set of workers and of the lost or moved outputs. When it changes, the cached lists
   * may have invalid locations.
   */
  readonly state: string;
  /** The locations of all outputs, with the version at which the list was built. */
  all: (OutputLocations & { readonly version: number }) | undefined;
  /** The version of the stage's output locations up to which the lists in `since` reach. */
  version: number;
  /** For each earlier version, the locations of the outputs that were added after it. */
  readonly since: Map<number, OutputLocations>;
}

export class StageRun {
  readonly table: StageTable;
  readonly pending: PendingTasks;
  /** The current attempt of each task. An unfinished task is either here, or in `pending`, or waiting for a delayed retry. */
  readonly current: Map<number, AttemptRun> = new Map();
  /** Second attempts of tasks whose first one is slow. Each of these tasks is in `current` too. */
  readonly backups: Map<number, AttemptRun> = new Map();
  /** The resources that each task of the stage needs. */
  readonly needs: readonly (readonly [name: string, amount: number])[];
  /** How often each task has been preempted in favour of another job, under this leader. */
  readonly yields: Map<number, number> = new Map();
  /** How often each task has been moved away from hanging storage. */
  readonly stuckMoves: Map<number, number> = new Map();
  /** The workers on which each unfinished task has been stuck. */
  readonly stuckOn: Map<number, Set<string>> = new Map();
  sizes: TaskSizes;
  readonly pace: StagePace = new StagePace();
  /** When the stage's attempts were last checked for stragglers. */
  surveyedMs = 0;
  /** The slowdown of each slow worker at this stage, relative to the other workers, as measured at `judgedMs`. */
  slowWorkers: ReadonlyMap<string, number> = new Map();
  judgedMs = 0;
  running = 0;
  /** The highest known attempt number of each task. */
  readonly attempts: Uint32Array;
  /** The workers that hold the stage's map outputs. Set only if the stage writes a shuffle. */
  readonly holders: OutputHolders | undefined;
  /** The workers that hold second copies of the stage's map outputs. */
  readonly replicas: OutputHolders | undefined;
  /**
   * The tasks whose outputs were computed or recomputed under this leader, in order. The length of the list
   * serves as the version number of the stage's output locations.
   */
  readonly made: number[] = [];
  /**
   * The number of finished tasks, according to the log events that the scheduler has processed. The job table
   * may be some commands ahead.
   */
  doneHeard: number;
  /** Which tasks count in `doneHeard`. A stage that was built from the table may hear of a change that it already has. */
  readonly #isHeard: Uint8Array;
  /**
   * The number of `outputsLost` commands that are proposed but not yet decided. No task that reads this stage
   * may start meanwhile.
   */
  lossesInFlight = 0;
  locations: KnownLocations | undefined = undefined;
  /**
   * The partition sizes that map tasks have reported to this leader. Used only if the stage writes a shuffle.
   */
  readonly partitionSizes: PartitionSizes = new PartitionSizes();
  /**
   * How much of the input's size was known when the waiting tasks were last sorted. Used only if the stage
   * reads a shuffle.
   */
  sizedUp: "not" | "partly" | "fully" = "not";
  readonly live: Progress = emptyProgress();
  readonly rates: StageRates = new StageRates();

  /** Attempt numbers continue after those of `before`, because they name files. */
  constructor(job: JobRecord, table: StageTable, before?: StageRun) {
    this.table = table;
    const isPlaceless = !readsFiles(table);
    this.doneHeard = table.done;
    this.#isHeard = table.columns.state.map((state) => Number(state === taskDone));
    this.needs = Object.entries(mergedResources([job.spec.options.needs, table.stage.needs]) ?? {});
    this.sizes = new TaskSizes(splitSizes(job, table));
    const sizes = withNewestFirst(job, table, this.sizes.bytes);
    this.pending = new PendingTasks(taskHashes(job, table), { sizes, isPlaceless });
    // A stage that runs again has other tasks until its partitions are divided again.
    this.attempts = new Uint32Array(Math.max(table.columns.length, before?.attempts.length ?? 0));
    this.attempts.set(table.columns.attempt);
    for (const [task, attempt] of before?.attempts.entries() ?? []) this.noteAttempt(task, attempt);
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

  /** Reads from the job table which workers have the task's output, and updates `holders` and `replicas`. */
  noteHolders(job: JobRecord, task: number): void {
    const holder = job.workerOf(this.table, task);
    // If the job is over, its table may already be cleared.
    if (holder === undefined) return;
    this.holders?.set(task, holder);
    const replica = job.replicaOf(this.table, task);
    if (replica === undefined) this.replicas?.clear(task);
    else this.replicas?.set(task, replica);
  }

  /**
   * Whether all tasks of the stage have an output, according to the log events that the scheduler has
   * processed.
   */
  get areOutputsKnown(): boolean {
    return this.doneHeard === this.table.tasks;
  }

  /** Returns the attempts of a task: the first one, then its backup. */
  attemptsOf(task: number): AttemptRun[] {
    const [first, backup] = [this.current.get(task), this.backups.get(task)];
    return [first, backup].filter((attempt) => attempt !== undefined);
  }

  /**
   * Returns all attempts of the stage. Backups come first, because a caller that ends the attempts in order
   * would otherwise promote each backup to the current attempt.
   */
  allAttempts(): AttemptRun[] {
    return [...this.backups.values(), ...this.current.values()];
  }

  noteDone(task: number, isDone: boolean): void {
    this.doneHeard += Number(isDone) - (this.#isHeard[task] ?? 0);
    this.#isHeard[task] = Number(isDone);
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
 * Returns a task's position on the hash ring. It depends on the split, so a second job on the same file goes to a
 * worker that has the file cached.
 */
export function taskHash(job: JobRecord, stage: StageTable, task: number): number {
  const index = splitIndexOf(stage.stage, task, job.planned);
  const ofSplit = index === undefined ? undefined : measureSplits(job.splits).hashes[index];
  return ofSplit ?? textHash(`${job.id}:${stage.stage.id}:${task}`);
}

function taskHashes(job: JobRecord, stage: StageTable): Uint32Array {
  const hashes = new Uint32Array(stage.tasks);
  for (let task = 0; task < stage.tasks; task++) hashes[task] = taskHash(job, stage, task);
  return hashes;
}

/** Returns the input bytes of each task; `undefined` for a stage that reads a shuffle. */
function splitSizes(job: JobRecord, stage: StageTable): Float64Array | undefined {
  if (!readsFiles(stage)) return undefined;
  const [{ bytes }, sizes] = [measureSplits(job.splits), new Float64Array(stage.tasks)];
  for (let task = 0; task < stage.tasks; task++)
    sizes[task] = bytes[splitIndexOf(stage.stage, task, job.planned)!] ?? 0;
  return sizes;
}

/**
 * Returns the sizes by which a stage's tasks are ordered. In an incremental run, the task with the newest file counts as
 * the largest: it is the least likely to be cached, and the other slots can take the cached tasks while it runs.
 */
function withNewestFirst(
  job: JobRecord,
  stage: StageTable,
  sizes: ArrayLike<number> | undefined,
): ArrayLike<number> | undefined {
  if (!sizes?.length || !job.spec.options.incremental) return sizes;
  const ordered = Float64Array.from(sizes);
  const times = ordered.map((_, task) => splitOf(job, stage, task)?.ranges[0]?.modifiedMs ?? 0);
  const greatest = (numbers: Float64Array): number => numbers.reduce((a, b) => Math.max(a, b), 0);
  ordered[times.indexOf(greatest(times))] = 2 * greatest(ordered);
  return ordered;
}
