/** Tracks a job on another engine through the reports of its tasks. */
import type { OutputFile } from "@fanfold/dataflow";
import {
  type ErrorReport,
  errorOfStage,
  type ObservedStage,
  type Warning,
  warningOf,
  warningsOfStage,
} from "@fanfold/job";
import { type JobSummary, noteSkipped, type Skips, skipError, skippedCounts } from "@fanfold/scheduler";
import { type EngineStage, skippedStages } from "./engine-plan.js";
import type { EngineJob } from "./job-folder.js";
import type { AttemptReport } from "./report-box.js";

type StageSummary = JobSummary["stages"][number];

/** A task that has succeeded. */
export interface DoneTask {
  readonly report: AttemptReport;
  readonly outcome: NonNullable<AttemptReport["outcome"]>;
}

export class TaskReports {
  readonly #job: EngineJob;
  readonly #stages: readonly EngineStage[];
  readonly #submittedMs: number;
  /** By stage and task. */
  readonly #done: readonly Map<number, DoneTask>[];
  readonly #errors = new Map<string, ErrorReport[]>();
  readonly #startedMs = new Map<number, number>();
  readonly #finishedMs = new Map<number, number>();
  readonly skips: Skips = new Map();
  readonly #observed: ObservedStage[] = [];
  /** The stages that have ended their loop, and those that are skipped because of that. */
  readonly #loopEnds = new Set<number>();
  #skipped: ReadonlySet<number> = new Set();
  /** The warnings that the client has not taken yet. */
  readonly warnings: Warning[] = [];
  /** Why the job cannot succeed any more. */
  error: ErrorReport | undefined;

  constructor(job: EngineJob, stages: readonly EngineStage[], submittedMs: number) {
    this.#job = job;
    this.#stages = stages.toSorted((a, b) => a.id - b.id);
    this.#done = stages.map(() => new Map());
    this.#submittedMs = submittedMs;
  }

  get plan(): EngineJob["plan"] {
    return this.#job.plan;
  }

  add(report: AttemptReport, nowMs: number): void {
    const { stage, task, outcome, error } = report;
    const name = `${stage}.${task}`;
    // Tasks report only their end, so a stage is taken to begin when the previous one ends.
    if (!this.#startedMs.has(stage))
      this.#startedMs.set(stage, Math.max(this.#submittedMs, ...this.#finishedMs.values()));
    if (error !== undefined) this.#addError(name, error);
    if (outcome === undefined) return;
    const earlier = this.#done[stage]!.get(task);
    if (earlier === undefined) this.#done[stage]!.set(task, { report, outcome });
    else if (fingerprintOf(earlier.outcome) !== fingerprintOf(outcome))
      this.error ??= differs(this.#nameOf(report));
    if (outcome.endsLoop === true) this.#skipped = skippedStages(this.#stages, this.#loopEnds.add(stage));
    noteSkipped(this.skips, report, outcome.skipped);
    // Each task checks the limit only for itself, but it applies to the whole job.
    if (outcome.skipped?.count) this.error ??= skipError(this.skips, this.#job.options);
    this.warnings.push(...(outcome.warnings ?? []).map(warningOf));
    if (this.#done[stage]!.size < this.#tasksOf(stage)) return;
    if (!this.#finishedMs.has(stage)) this.#judge(stage);
    this.#finishedMs.set(stage, nowMs);
  }

  #judge(id: number): void {
    const stage = {
      observed: Object.entries(summed(this.#doneOf(id).map(({ outcome }) => outcome.observed ?? {}))),
    };
    const others = (): ObservedStage[] => this.#observed;
    this.error ??= errorOfStage(stage, others, this.skips.size > 0);
    this.warnings.push(...warningsOfStage(stage, others, this.skips.size > 0));
    this.#observed.push(stage);
  }

  /** Whether all tasks have succeeded. */
  get areAllDone(): boolean {
    return this.#stages.every(({ id }) => this.#done[id]!.size === this.#tasksOf(id));
  }

  /** The latest error of the first task that has failed and not succeeded since. */
  get lastError(): ErrorReport | undefined {
    const isDone = (name: string): boolean => {
      const [stage, task] = name.split(".").map(Number);
      return this.#done[stage!]!.has(task!);
    };
    return [...this.#errors].find(([name]) => !isDone(name))?.[1].at(-1);
  }

  /** The tasks that have succeeded, sorted by stage and task. */
  get done(): readonly DoneTask[] {
    return this.#stages.flatMap(({ id }) =>
      this.#doneOf(id).toSorted((a, b) => a.report.task - b.report.task),
    );
  }

  summary(state: JobSummary["state"], out: string | null): JobSummary {
    return {
      id: this.#job.jobId,
      name: this.#job.name,
      state,
      commit: null,
      out,
      stages: this.#stages.map((stage) => this.#stageSummary(stage)),
      counters: summed(this.done.map(({ outcome }) => outcome.counters)),
      ...skippedCounts(this.skips),
      outputs: [],
      manifest: null,
      error: this.error ?? null,
      times: {
        submittedMs: this.#submittedMs,
        plannedMs: this.#submittedMs,
        committedMs: null,
        finishedMs: null,
      },
    };
  }

  #stageSummary({ id }: EngineStage): StageSummary {
    const tasks = this.#tasksOf(id);
    const { kind, name } = this.#job.plan.stages[id]!;
    const done = this.#doneOf(id);
    const metrics = summed(done.map(({ outcome }) => outcome.metrics));
    const failed = [...this.#errors].filter(([task]) => task.startsWith(`${id}.`));
    return {
      id,
      kind,
      ...(name === undefined ? {} : { name }),
      ...(this.#skipped.has(id) && { isSkipped: true as const }),
      tasks,
      done: done.length,
      share: tasks === 0 ? 1 : done.length / tasks,
      running: 0,
      failed: failed.reduce((sum, [, errors]) => sum + errors.length, 0),
      lost: 0,
      remade: 0,
      backups: 0,
      backupsWon: 0,
      slowWorkers: [],
      recordsIn: metrics["recordsIn"] ?? 0,
      bytesIn: metrics["bytesIn"] ?? 0,
      recordsOut: metrics["recordsOut"] ?? 0,
      bytesOut: metrics["bytesOut"] ?? 0,
      recordsInPerSecond: 0,
      bytesInPerSecond: 0,
      metrics,
      startedMs: this.#startedMs.get(id) ?? null,
      finishedMs: this.#finishedMs.get(id) ?? null,
    };
  }

  /**
   * Records an error. One that is not transient fails the job at its first or second occurrence, as on
   * Fanfold's own workers. For the others, the engine limits the attempts.
   */
  #addError(name: string, error: ErrorReport): void {
    const errors = this.#errors.get(name) ?? [];
    this.#errors.set(name, [...errors, error]);
    const retry = error.details?.["retry"];
    const isTold = errors.some(({ code, message }) => code === error.code && message === error.message);
    const isPermanent =
      retry === "never" || error.details?.["fallsBack"] === true || (isTold && retry !== undefined);
    if (isPermanent || errors.length + 1 >= (this.#job.options.maxAttempts ?? Number.POSITIVE_INFINITY))
      this.error ??= error;
  }

  #doneOf(stage: number): readonly DoneTask[] {
    return [...this.#done[stage]!.values()];
  }

  #tasksOf(stage: number): number {
    return this.#skipped.has(stage) ? 0 : (this.#stages[stage]?.tasks ?? 0);
  }

  #nameOf({ stage, task }: AttemptReport): string {
    const { kind, name } = this.#job.plan.stages[stage]!;
    return `${name ?? kind}.${task}`;
  }
}

/**
 * Returns the parts of a result that must be the same for all attempts, because other tasks may have read
 * either one.
 */
function fingerprintOf({ digest, outputs, endsLoop }: DoneTask["outcome"]): string {
  return JSON.stringify([digest, endsLoop, outputs.map(({ name, sha256 }: OutputFile) => [name, sha256])]);
}

function differs(task: string): ErrorReport {
  const message = `${task} was run twice with different results; map and reduce must depend only on their input and the parameters`;
  return { code: "JOB_FAILED", message, details: { reason: "notDeterministic" } };
}

function summed(parts: readonly Readonly<Record<string, number | undefined>>[]): Record<string, number> {
  const sums = new Map<string, number>();
  for (const part of parts)
    for (const [name, value = 0] of Object.entries(part)) sums.set(name, (sums.get(name) ?? 0) + value);
  return Object.fromEntries(sums);
}
