/** One job in the replicated table. */
import {
  type ErrorReport,
  type ExchangePlace,
  type PlannedInput,
  readsOf,
  type Split,
  type StageRead,
  splitsPerSource,
  type Warning,
  WarningList,
  warningsIn,
} from "@fanfold/job";
import { errorTextMax } from "../limits.js";
import type { ManifestSummary } from "./command.js";
import { isFinalState, type JobSpec, type JobState, keepMsOf } from "./job-spec.js";
import { mainParticipant, type ParticipantRecord, participantsOf } from "./participants.js";
import { forgetSkippedTasks, type Skips } from "./skip-rules.js";
import type { StageTable } from "./stage-table.js";
import type { JobStorage } from "./storage-view.js";
import type { TableEvent } from "./table-event.js";
import type { Totals } from "./totals.js";

export class JobRecord {
  readonly id: string;
  readonly key: string | undefined;
  spec: JobSpec;
  readonly submittedMs: number;
  /** When a job with a deadline was last resumed after a failure. The deadline counts from then. */
  resumedMs: number | undefined = undefined;
  state: JobState = "pending";
  isPlanned = false;
  splits: Split[] = [];
  partitions = 0;
  coalescesUpTo: number | undefined = undefined;
  storage: JobStorage | undefined = undefined;
  /** The release whose workers run the job, once it is planned. */
  workerRelease = 0;
  /** The user who paused or cancelled the job. */
  stoppedBy: string | undefined = undefined;
  stages: StageTable[] = [];
  /** The workers that hold or produced outputs of this job. Task columns refer to them by index. */
  readonly workers: string[] = [];
  /** Set if the job has failed and keeps the results of its finished tasks; see `resume-rules.ts`. */
  isKept = false;
  /**
   * The lowest inputs version (see `inputsVersionOf`) that is still accepted. Attempts with a lower one started
   * before the job was resumed or rolled back.
   */
  firstVersion = 0;
  /**
   * How often the job was resumed after its sinks had been aborted. Each round is a new transaction for the
   * sinks.
   */
  publicationRound = 0;
  /** The stage to which each rollback went back, since the job was submitted or resumed. */
  rollbacks: number[] = [];
  /** How often the job was planned again, since it was submitted or resumed. */
  replans = 0;
  readonly counters: Totals = new Map();
  readonly skips: Skips = new Map();
  /** It has the ignored warnings too, because a job can be resumed with other options. */
  readonly warnings: WarningList = new WarningList();
  error: ErrorReport | undefined = undefined;
  /** See `JobLogKept`. */
  lastLines: Uint8Array | undefined = undefined;
  manifest: ManifestSummary | undefined = undefined;
  /** The commit state of each output folder and sink, in the order of `participantsOf`. */
  readonly participants: readonly ParticipantRecord[];
  preparedMs: number | null = null;
  plannedMs: number | null = null;
  committedMs: number | null = null;
  finishedMs: number | null = null;
  readonly #workerIndexes: Map<string, number> = new Map();
  #planned: (PlannedInput & { readonly splits: readonly Split[] }) | undefined;

  constructor(id: string, key: string | undefined, spec: JobSpec, submittedMs: number) {
    this.id = id;
    this.key = key;
    this.spec = spec;
    this.submittedMs = submittedMs;
    this.participants = participantsOf(spec).map(() => ({ state: "open", files: [] }));
  }

  /** Whether results and failures of the job's tasks are still accepted. */
  get takesResults(): boolean {
    return this.state === "running" || (this.state === "paused" && this.isPlanned);
  }

  get isFinished(): boolean {
    return isFinalState(this.state);
  }

  /** Whether every task that writes final output has finished. */
  get areSinksDone(): boolean {
    return this.isPlanned && this.stages.every((stage) => stage.stage.output.type !== "sink" || stage.isDone);
  }

  /**
   * The output folders and sinks of a failed or cancelled job that have yet to abort. The main folder is cleaned up
   * with the job, and sinks have nothing to abort before they prepare. A resumable job aborts its sinks, which may
   * hold locks, but keeps its folders, which contain the tasks' files.
   */
  get owedAborts(): number[] {
    if (!this.isFinished || this.state === "succeeded" || this.committedMs !== null) return [];
    const kinds = participantsOf(this.spec).map(({ kind }) => kind);
    return [...this.participants.keys()].filter(
      (index) =>
        index !== mainParticipant &&
        this.participants[index]!.state !== "aborted" &&
        (kinds[index] === "folder" ? !this.isKept : this.preparedMs !== null),
    );
  }

  /** The warnings of the client and of the run, with the ignored ones. */
  get allWarnings(): readonly Warning[] {
    return [...warningsIn(this.spec), ...this.warnings.shown];
  }

  workerIndex(workerId: string): number {
    let index = this.#workerIndexes.get(workerId);
    if (index === undefined) {
      index = this.workers.push(workerId) - 1;
      this.#workerIndexes.set(workerId, index);
    }
    return index;
  }

  /** Returns the id of the worker that ran the task's winning attempt. */
  workerOf(stage: StageTable, task: number): string | undefined {
    return this.workers[stage.columns.worker[task] ?? -1];
  }

  /** Id of the worker that holds a second copy of a task's segment. */
  replicaOf(stage: StageTable, task: number): string | undefined {
    return this.workers[stage.columns.replica[task] ?? -1];
  }

  /** The numbers of splits and partitions, which determine the stages' tasks. */
  get planned(): PlannedInput {
    const { splits, partitions } = this;
    if (this.#planned?.splits !== splits || this.#planned.partitions !== partitions)
      this.#planned = { sources: splitsPerSource(splits), partitions, splits };
    return this.#planned;
  }

  /** Stages that read the shuffle of this one. */
  consumersOf(stage: StageTable): StageTable[] {
    stage.consumers ??= this.stages.flatMap((other, id) =>
      this.sourcesOf(other).includes(stage) ? [id] : [],
    );
    return stage.consumers.map((id) => this.stages[id]!);
  }

  /** Whether an unfinished stage may still read this stage's shuffle. */
  isNeeded(stage: StageTable): boolean {
    return this.consumersOf(stage).some(
      (consumer) => !consumer.isDone && readsOf(consumer.stage).some((read) => this.#mayRead(read, stage)),
    );
  }

  /** Returns whether a shuffle read may still use the output of this stage. In a loop, that ends once a later round has run. */
  #mayRead({ from }: StageRead, { stage }: StageTable): boolean {
    const at = from.findLastIndex((place) => place.stage === stage.id);
    const later = from.slice(at + 1).map((place) => this.stages[place.stage]!);
    return at >= 0 && !later.some(({ isDone, isSkipped }) => isDone && !isSkipped);
  }

  /** Stages whose shuffle this one reads. */
  sourcesOf(stage: StageTable): readonly StageTable[] {
    stage.sources ??= [
      ...new Set(readsOf(stage.stage).flatMap(({ from }) => from.map((place) => place.stage))),
    ];
    return stage.sources.map((id) => this.stages[id]!);
  }

  /** Returns the exchange to read. For a loop, that is the last round that ran. */
  placeOf({ from }: StageRead): ExchangePlace {
    return from.findLast((place) => !this.stages[place.stage]!.isSkipped) ?? from[0]!;
  }

  /**
   * Returns the version of a stage's inputs, which increases when one of them changes. Results of attempts that
   * started with another version are rejected.
   */
  inputsVersionOf(stage: StageTable): number {
    return this.sourcesOf(stage).reduce((sum, { inputsVersion }) => sum + inputsVersion, this.firstVersion);
  }

  /** Whether a stage's tasks may start now. */
  isReady(stage: StageTable): boolean {
    return stage.stage.after.every((id) => this.stages[id]!.isDone);
  }

  changeState(state: JobState, atMs: number, events: TableEvent[]): void {
    const from = this.state;
    this.state = state;
    if (isFinalState(state)) this.#finish(atMs);
    events.push({ type: "jobStateChanged", jobId: this.id, from, state });
  }

  fail(error: ErrorReport, atMs: number, events: TableEvent[], isResumable = false): void {
    this.error = clipError(error);
    const isAlone = this.participants.length === 1 || this.state !== "preparing";
    this.isKept =
      (isResumable || (this.isPlanned && this.committedMs === null && isAlone)) && keepMsOf(this.spec) > 0;
    this.changeState("failed", atMs, events);
  }

  /** Releases the results that a failed job has kept. */
  release(events: TableEvent[], evictedFrom?: string): void {
    if (evictedFrom !== undefined)
      this.warnings.add({
        code: "UPKEEP_INCOMPLETE",
        text: `The job cannot be resumed: its results were deleted because the disk of worker ${evictedFrom} was full.`,
      });
    this.isKept = false;
    this.#forgetTasks();
    events.push({ type: "jobReleased", jobId: this.id, out: this.spec.out });
  }

  #finish(atMs: number): void {
    this.finishedMs = atMs;
    if (!this.isKept) this.#forgetTasks();
  }

  /** Drops the per-task data of a finished job, so that many jobs can be remembered. */
  #forgetTasks(): void {
    this.splits = [];
    this.storage = undefined;
    forgetSkippedTasks(this.skips);
    this.workers.length = 0;
    this.#workerIndexes.clear();
    for (const stage of this.stages) stage.compact();
  }
}

function clipError(error: ErrorReport): ErrorReport {
  const { stack, ...rest } = error;
  const clipped = { ...rest, message: error.message.slice(0, errorTextMax) };
  return stack === undefined ? clipped : { ...clipped, stack: stack.slice(0, errorTextMax) };
}
