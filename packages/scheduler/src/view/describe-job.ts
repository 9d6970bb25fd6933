/** Builds a job's summary from the table and, on the leader, from the running attempts. */

import {
  type ErrorReport,
  hideQueriesIn,
  isIgnored,
  type StoreUsage,
  storeUsageIn,
  textsOf,
  totalStoreUsage,
} from "@fanfold/job";
import type { StageRun } from "../attempts/job-run.js";
import { addProgress, emptyProgress, progressOf } from "../attempts/stage-rates.js";
import { slowWorkersShown } from "../limits.js";
import type { JobRecord } from "../table/job-record.js";
import { type JobState, keepMsOf } from "../table/job-spec.js";
import { reuseOf } from "../table/reuse-metrics.js";
import { skippedCounts } from "../table/skip-rules.js";
import type { StageTable } from "../table/stage-table.js";
import type { CommitStep, JobSummary, ShownJobState, SlowWorker, StageSummary } from "./job-summary.js";

/** `live` has the leader's state of each stage, and `outsideTasks` the requests of listings and commits. A follower has neither. */
export function describeJob(
  job: JobRecord,
  live: readonly StageRun[] = [],
  outsideTasks?: StoreUsage,
): JobSummary {
  const stages = job.stages.map((stage, id) => describeStage(job, stage, live[id]));
  const warnings = job.allWarnings.filter(({ code }) => !isIgnored(code, job.spec.options));
  return {
    id: job.id,
    name: job.spec.name,
    ...(job.spec.owner === undefined ? {} : { owner: job.spec.owner }),
    ...(job.spec.schedule && { schedule: job.spec.schedule }),
    ...(job.stoppedBy === undefined ? {} : { stoppedBy: job.stoppedBy }),
    state: shownState(job.state),
    commit: commitStep(job.state),
    out: job.spec.out,
    stages,
    ...totalStoreUsage(outsideTasks, ...stages.map(({ metrics }) => storeUsageIn(metrics))),
    ...skippedCounts(job.skips),
    ...(job.rollbacks.length > 0 && { rollbacks: job.rollbacks.length }),
    ...(warnings.length === 0 ? {} : textsOf(warnings)),
    counters: Object.fromEntries(job.counters),
    outputs: job.manifest?.files ?? [],
    manifest: job.manifest ?? null,
    error: job.error === undefined ? null : withNeed(hideQueriesIn(job.error), job.stages),
    ...(job.isKept ? { keptUntilMs: (job.finishedMs ?? 0) + keepMsOf(job.spec) } : {}),
    ...(job.spec.options.basis?.load && { load: job.spec.options.basis.load }),
    ...(job.spec.options.basis?.isRepeat && { isRepeat: true }),
    times: timesOf(job),
  };
}

/** The times may come from leaders with different clocks. They are shown in order, so that no duration is negative. */
function timesOf(job: JobRecord): JobSummary["times"] {
  const { submittedMs } = job;
  const plannedMs = notBefore(job.plannedMs, submittedMs);
  const committedMs = notBefore(job.committedMs, plannedMs ?? submittedMs);
  return {
    submittedMs,
    plannedMs,
    committedMs,
    finishedMs: notBefore(job.finishedMs, committedMs ?? plannedMs ?? submittedMs),
  };
}

function notBefore(atMs: number | null, earliestMs: number | null): number | null {
  return atMs === null ? null : Math.max(atMs, earliestMs ?? atMs);
}

/** Adds the space that the failed stage needs to a `DISK_FULL` error. The estimate is computed on demand, and is not stored in the table. */
function withNeed(error: ErrorReport, stages: readonly StageTable[]): ErrorReport {
  const { use, stageId, taskBytes } = (error.details ?? {}) as { readonly [name: string]: unknown };
  const stage = stages[Number(stageId)];
  if (error.code !== "DISK_FULL" || stage === undefined) return error;
  const ownBytes =
    stage.expectedBytesOut ?? (typeof taskBytes === "number" ? taskBytes * stage.tasks : undefined);
  const fillsDisk = use === (stage.feedsShuffle ? "temporary files" : "output");
  if (!fillsDisk || ownBytes === undefined) return error;
  // The shuffles that the stage reads are on the same disks.
  const read = stages.filter((each) => each.feedsShuffle && stage.stage.after.includes(each.stage.id));
  const heldBytes = stage.feedsShuffle
    ? read.reduce((sum, each) => sum + (each.expectedBytesOut ?? 0), 0)
    : 0;
  const neededBytes = ownBytes + heldBytes;
  return { ...error, details: { ...error.details, neededBytes } };
}

/** Maps the table's states to the public ones; see `ShownJobState`. */
export function shownState(state: JobState): ShownJobState {
  return state === "preparing" ? "committing" : state;
}

function commitStep(state: JobState): CommitStep | null {
  if (state === "preparing") return "preparing";
  return state === "committing" ? "decided" : null;
}

function describeStage(job: JobRecord, table: StageTable, run: StageRun | undefined): StageSummary {
  // Once the job needs no more tasks, count every task that has ever finished. An output that was lost after its
  // last reader fetched it is not recomputed, but its task is still done.
  const isOver = job.state === "succeeded" || commitStep(job.state) !== null;
  const done = isOver && !table.isSkipped ? table.won : table.done;
  const outputsLost = table.remade + table.won - table.done;
  const metrics = Object.fromEntries(table.metrics);
  const incremental = reuseOf(metrics);
  const progress = progressOf(metrics);
  addProgress(progress, run?.live ?? emptyProgress(), 1);
  return {
    id: table.stage.id,
    kind: table.stage.kind,
    ...(table.stage.name === undefined ? {} : { name: table.stage.name }),
    ...(table.stage.within && { within: table.stage.within.map(({ name }) => name) }),
    ...(table.isSkipped ? { isSkipped: true as const } : {}),
    tasks: table.isSkipped ? 0 : table.tasks,
    ...(table.pieces === undefined ? {} : { pieces: table.pieces }),
    ...(table.isCoalesced && { isCoalesced: true }),
    done,
    share: shareDone({ tasks: table.tasks, done }, run),
    running: run?.running ?? 0,
    failed: table.failedAttempts,
    lost: table.lostAttempts,
    remade: table.remade,
    ...(outputsLost > 0 && { outputsLost }),
    backups: run?.backups.size ?? 0,
    backupsWon: table.backupsWon,
    slowWorkers: run === undefined || table.isDone ? [] : slowestOf(run),
    ...progress,
    recordsInPerSecond: run?.rates.recordsInPerSecond ?? 0,
    bytesInPerSecond: run?.rates.bytesInPerSecond ?? 0,
    ...waitsOf(table, run),
    ...(incremental && { incremental }),
    metrics,
    startedMs: table.startedMs,
    finishedMs: notBefore(table.finishedMs, table.startedMs),
  };
}

/**
 * The minimum waiting time of an async `map` that is reported. A shorter wait may only be the setup of a
 * connection.
 */
const awaitMsMin = 3_000;

function waitsOf(table: StageTable, run: StageRun | undefined): Pick<StageSummary, "calls" | "mostlyWaits"> {
  const running = [...(run?.current.values() ?? [])].filter(({ id }) => !table.columns.hasWinner(id.task));
  const sum = (name: string): number =>
    running.reduce((total, { metrics }) => total + (metrics?.[name] ?? 0), table.metrics.get(name) ?? 0);
  if (table.stage.makesCalls)
    return { calls: { called: sum("called"), cached: sum("cached"), retried: sum("retried") } };
  return sum("awaitMs") > Math.max(awaitMsMin, 2 * sum("activeMs")) ? { mostlyWaits: true } : {};
}

function shareDone({ tasks, done }: Pick<StageTable, "tasks" | "done">, run: StageRun | undefined): number {
  let underWay = 0;
  for (const { fraction } of run?.current.values() ?? []) underWay += fraction;
  return tasks === 0 ? 0 : Math.min(1, (done + underWay) / tasks);
}

function slowestOf({ slowWorkers }: StageRun): SlowWorker[] {
  const slowest = [...slowWorkers].sort(([, a], [, b]) => b - a).slice(0, slowWorkersShown);
  return slowest.map(([workerId, slowness]) => ({ workerId, slowness }));
}
