/** The runs of a schedule: plain data for `fanfold schedules NAME` and the schedule's page. */
import { hideQueriesIn, loadSummary, rowsBehind, withoutQuery } from "@fanfold/job";
import { noticeTextMax, scheduleRunsKept } from "../limits.js";
import { type CheckResult, checkResults } from "../table/check-results.js";
import { isIdleRun } from "../table/idle-runs.js";
import type { JobRecord } from "../table/job-record.js";
import type { JobTable } from "../table/job-table.js";
import { skippedPaths } from "../table/skip-rules.js";
import { describeJob } from "./describe-job.js";
import type { ShownJobState } from "./job-summary.js";

/** Bounds the size of an answer. */
const runsShownMax = 100;

/** One run of a schedule. */
export interface RunSummary {
  readonly jobId: string;
  readonly state: ShownJobState;
  readonly dueMs: number;
  /** The name of its period, if the schedule has periods. */
  readonly period?: string;
  /** The cause of the run, if that was not its due time or the schedule that it follows. */
  readonly trigger?: "backfill" | "retry" | "user";
  /** The first five of the paths that were made for this run, once they are listed. Absent if the schedule has secrets. */
  readonly inputs?: readonly string[];
  /** `null` until the run has ended. */
  readonly durationMs: number | null;
  /** The number of files that `newFiles()` has chosen; `null` without it. */
  readonly newFiles: number | null;
  /** With `newRows()`: the rows that were not loaded when the run ended. Absent if that is unknown. */
  readonly rowsBehind?: number;
  /** The rows that the run has published, also to sinks. */
  readonly rows: number;
  /** The files that the run has published. */
  readonly files: number;
  readonly skippedRecords: number;
  readonly skippedFiles: number;
  /** The first five of the skipped files. */
  readonly skippedPaths: readonly string[];
  readonly checks: readonly CheckResult[];
  /** The run's error and warnings, shortened. */
  readonly messages: readonly string[];
}

/** Returns the latest runs, newest first. Earlier ones that had something to do take the places of idle ones. */
export function describeRuns(name: string, table: JobTable): RunSummary[] {
  const runs = [...table.jobs()].filter(({ spec }) => spec.schedule?.name === name).reverse();
  const earlier = runs.slice(scheduleRunsKept).filter((run) => !isIdleRun(run));
  const shown = new Set(
    [...new Set([...runs.slice(0, scheduleRunsKept), ...earlier, ...runs])].slice(0, runsShownMax),
  );
  return runs.filter((run) => shown.has(run)).map(describeRun);
}

function describeRun(job: JobRecord): RunSummary {
  const {
    state,
    times,
    load,
    outputs,
    error,
    warnings = [],
    skippedRecords,
    skippedFiles = 0,
  } = describeJob(job);
  const { dueMs, period, trigger } = job.spec.schedule!;
  // A path may be made from a secret, which only workers can mask.
  const bound = (job.spec.bindsInputs ?? job.spec.secrets) === undefined ? (job.spec.sources ?? []) : [];
  const inputs = bound
    .flatMap((source) => ("followsDueTime" in source.reader ? source.inputs : []))
    .slice(0, 5);
  const ofSinks =
    state === "succeeded" ? job.stages.map(({ metrics }) => metrics.get("sinkRecords") ?? 0) : [];
  const behind = rowsBehind(load, state === "succeeded");
  const data = outputs.filter(({ name }) => !name.startsWith("_skipped/"));
  return {
    jobId: job.id,
    state,
    dueMs,
    ...(period && { period }),
    ...(trigger && { trigger }),
    ...(inputs.length > 0 && { inputs: inputs.map((path) => withoutQuery(path)) }),
    durationMs: times.finishedMs === null ? null : times.finishedMs - times.submittedMs,
    newFiles: loadSummary(load).newFiles?.loaded ?? null,
    ...(behind !== undefined && { rowsBehind: behind }),
    rows: [...data.map(({ records }) => records), ...ofSinks].reduce((sum, rows) => sum + rows, 0),
    files: data.reduce((sum, { count = 1 }) => sum + count, 0),
    skippedRecords,
    skippedFiles,
    skippedPaths: skippedPaths(job.skips),
    checks: checkResults(job.counters),
    messages: [...(error ? [`${error.code}: ${error.message}`] : []), ...warnings].map((text) =>
      hideQueriesIn(text).slice(0, noticeTextMax),
    ),
  };
}
