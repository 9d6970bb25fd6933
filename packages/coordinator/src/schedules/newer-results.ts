/**
 * Finds out whether a run would replace a result that is newer than its own. The leader asks before it proposes a
 * command, so the table replays the logs of all releases unchanged.
 */
import { isDeepStrictEqual } from "node:util";
import { FanfoldError } from "@fanfold/job";
import {
  foldersOf,
  type JobRecord,
  type JobSpec,
  type JobTable,
  mayUndo,
  outputEffectsOf,
  readyDue,
  type Schedule,
  withRecord,
} from "@fanfold/scheduler";
import { periodName } from "./periods.js";
import { dueTimeParam, paramsOf } from "./run-params.js";

/** Returns the refusal of a request that `--yes` confirms. `harm` says what would be lost. */
export function needsConfirmation(harm: string, action: string): FanfoldError {
  return new FanfoldError("USAGE", `${harm}. To ${action} anyway, add --yes.`, {
    details: { isConfirmable: true },
  });
}

/** Whether the result of a run depends on its due time. If not, a late run does what a new one would. */
export function usesDueTime(spec: JobSpec): boolean {
  return spec.options.period !== undefined || dueTimeParam in paramsOf(spec);
}

/** Says how a run of this schedule undoes its other runs, if it does. */
export function overwriteBetweenRuns(spec: JobSpec): string | undefined {
  const { partition, period } = spec.options;
  if (outputEffectsOf(spec).includes("replacesAll")) return "replaces a whole output in each run";
  if (partition !== undefined && period === undefined) return "replaces the same partition in each run";
  return overwriteByKey(spec);
}

/** A job without a schedule has no `dependsOnOrder`, so its tables count too. */
function overwriteByKey({ options: { dependsOnOrder, tables = [] } }: JobSpec): string | undefined {
  const upserts = tables.flatMap(({ writer }) => ("table" in writer && writer.table?.upsert) || []);
  return dependsOnOrder || upserts.some(({ newer }) => newer === undefined)
    ? "changes rows by key without the option newer"
    : undefined;
}

/** Whether the run of a due time would undo that of a later one. */
export function isOvertaken(schedule: Schedule, dueMs: number, nowMs: number): boolean {
  return (
    laterDueMs(schedule, dueMs, nowMs) !== undefined &&
    overwriteBetweenRuns(schedule.spec) !== undefined &&
    usesDueTime(schedule.spec)
  );
}

/**
 * Whether a regular run must wait for a backfill, whose remaining runs would undo it. A confirmed backfill of a schedule
 * that replaces a whole output does not count, because the user has asked for the old day.
 */
export function backfillGoesFirst(schedule: Schedule, table: JobTable, nowMs: number): boolean {
  const due = readyDue(schedule, nowMs);
  const needsOrder = ({ spec }: Schedule): boolean =>
    !(mayUndo(due) && outputEffectsOf(spec).includes("replacesAll")) &&
    overwriteBetweenRuns(spec) !== undefined &&
    usesDueTime(spec);
  return due?.isBackfill === true && [schedule, ...table.schedules.allAfter(schedule.name)].some(needsOrder);
}

/** @throws `OUTPUT_BUSY` if a run by hand would overtake a backfill, whose remaining days could then not run */
export function assertNoEarlierBackfill(
  schedule: Schedule,
  dueMs: number,
  table: JobTable,
  nowMs: number,
): void {
  const [{ name }, due] = [schedule, readyDue(schedule, nowMs)];
  if (!due?.isUnconfirmed || due.dueMs >= dueMs || !backfillGoesFirst(schedule, table, nowMs)) return;
  throw new FanfoldError(
    "OUTPUT_BUSY",
    `A backfill of ${name} has older days left, which would undo this run. Let it end first, or cancel it: fanfold schedules cancel ${name}`,
  );
}

/** Returns a due time after the first of a backfill whose result the schedule's output has, or is about to get. */
export function laterThanBackfill(
  schedule: Schedule,
  dueTimes: readonly number[],
  table: JobTable,
  nowMs: number,
): number | undefined {
  const [firstMs, own, folders] = [dueTimes[0]!, new Set(dueTimes), foldersOf(schedule.spec)];
  // These jobs outlast the record of a schedule that was deleted, and perhaps submitted again.
  const written = [...table.jobs()].flatMap(({ spec, isFinished, committedMs }) => {
    if (spec.schedule === undefined || (isFinished && committedMs === null)) return [];
    const isShared = foldersOf(spec).some((folder) => folders.includes(folder));
    return isShared && overwriteOf(schedule.spec, spec) !== undefined ? spec.schedule.dueMs : [];
  });
  return (
    laterDueMs(schedule, firstMs, nowMs) ??
    [...written, ...comingDueTimes(schedule, own, table)].findLast((ms) => ms > firstMs && ms <= nowMs)
  );
}

/** Returns the due times that run or wait, here or in a schedule that this one follows. Those of `own` take their turn in the backfill. */
function comingDueTimes(schedule: Schedule, own: ReadonlySet<number>, table: JobTable): number[] {
  const { outcomes = [], queue = [], after, nextMs } = schedule;
  const followed = table.schedules.get(after ?? "");
  return [
    ...outcomes.flatMap(({ state, dueMs }) => (state === "running" ? dueMs : [])),
    ...queue.flatMap(({ dueMs }) => (own.has(dueMs) ? [] : dueMs)),
    ...(after === undefined || nextMs === null ? [] : [nextMs]),
    ...(followed ? comingDueTimes(followed, own, table) : []),
  ];
}

/** A due time in the future comes from a wrong clock, and must not hold up the runs before it. */
function laterDueMs(schedule: Schedule, dueMs: number, nowMs: number): number | undefined {
  const { outcomes = [], unrecordedUntilMs = 0 } = withRecord(schedule);
  return [unrecordedUntilMs, ...outcomes.flatMap((each) => (each.hasPublished ? each.dueMs : []))].findLast(
    (ms) => ms > dueMs && ms <= nowMs,
  );
}

export interface Rerun {
  readonly verb: "retry" | "resume";
  readonly spec: JobSpec;
  /** The job that runs again, if the request names it. */
  readonly jobId: string | undefined;
}

/** @throws `USAGE` if a job that runs again would replace a newer result; `OUTPUT_BUSY` while one is on its way */
export function assertNoNewerResult(rerun: Rerun, table: JobTable, nowMs: number): void {
  const { verb, spec } = rerun;
  const later = laterJobs(rerun, table).findLast((job) => overwriteOf(spec, job.spec) !== undefined);
  // Its commit may be decided before this request is.
  if (later?.isFinished === false)
    throw new FanfoldError("OUTPUT_BUSY", `job ${later.id} is about to write to ${later.spec.out}`, {
      details: { jobId: later.id },
    });
  // A retry reads its input again, so it is as good as the later job if it is the same. A resumed job keeps its old rows.
  if (later !== undefined && verb === "retry" && isSameWork(spec, later.spec)) return;
  const harm = later ? harmToJob(spec, later) : harmToForgottenRun(rerun, table, nowMs);
  if (harm !== undefined) throw needsConfirmation(harm, `${verb} the job`);
}

/** Returns the jobs that have written, or may still write, a newer result to the same output. */
function laterJobs({ spec, jobId }: Rerun, table: JobTable): JobRecord[] {
  const [jobs, folders] = [[...table.jobs()], foldersOf(spec)];
  const own = jobs.findIndex(({ id }) => id === jobId);
  return jobs.filter((job, at) => {
    if (at === own || (job.isFinished && job.committedMs === null)) return false;
    if (!foldersOf(job.spec).some((folder) => folders.includes(folder))) return false;
    const [ours, theirs] = [spec.schedule, job.spec.schedule];
    if (ours !== undefined && ours.name === theirs?.name && ours.dueMs !== theirs.dueMs)
      return ours.dueMs < theirs.dueMs;
    // A job that was resumed may have published after jobs that were submitted later.
    const failedMs = jobs[own]?.finishedMs ?? Number.POSITIVE_INFINITY;
    return own >= 0 && (at > own || (job.committedMs ?? 0) > failedMs);
  });
}

/** Says how a job undoes another one with the same output, if it does. */
function overwriteOf(spec: JobSpec, other: JobSpec): string | undefined {
  const { force, partition, outputEffects } = spec.options;
  if (outputEffects?.includes("replacesAll") ?? force) return "replaces a whole output";
  if (partition !== undefined) {
    const isShared = Object.entries(other.options.partition ?? {}).every(
      ([column, value]) => (partition[column] ?? value) === value,
    );
    return isShared ? "replaces its partition" : undefined;
  }
  return overwriteByKey(spec);
}

function isSameWork(spec: JobSpec, other: JobSpec): boolean {
  const inputsOf = (each: JobSpec): unknown =>
    spec.bindsInputs ?? (each.sources ?? [each]).map(({ inputs }) => inputs);
  const workOf = (each: JobSpec): unknown[] => [each.bundle, paramsOf(each), inputsOf(each)];
  return isDeepStrictEqual(workOf(spec), workOf(other));
}

function harmToJob(spec: JobSpec, later: JobRecord): string {
  const { schedule } = later.spec;
  const due = schedule && ` for ${schedule.period ?? new Date(schedule.dueMs).toISOString()}`;
  return `${spec.schedule?.name ?? spec.name} ${overwriteOf(spec, later.spec)}, so this older run would undo what job ${later.id} has published${due ?? ""}`;
}

/** A schedule remembers its due times for longer than the table keeps their jobs. */
function harmToForgottenRun({ verb, spec }: Rerun, table: JobTable, nowMs: number): string | undefined {
  const schedule = table.schedules.get(spec.schedule?.name ?? "");
  if (schedule?.spec.out !== spec.out || (verb === "retry" && !usesDueTime(spec))) return undefined;
  const [how, laterMs] = [overwriteBetweenRuns(spec), laterDueMs(schedule, spec.schedule!.dueMs, nowMs)];
  if (how === undefined || laterMs === undefined) return undefined;
  const { period } = spec.options;
  const due = period ? periodName(period, laterMs) : new Date(laterMs).toISOString();
  return `${schedule.name} ${how}, so this older run would undo that for ${due}`;
}
