/**
 * Resumes a failed job that has kept its results. Finished tasks stay finished, and all others get their full
 * attempt limit again.
 *
 * The code may have been fixed. The stages that the user names then run again, and so do incomplete stages,
 * because a stage must not mix the results of two versions. All stages that depend on them also run again.
 * Attempts from before the resume are refused by the version of their inputs (`firstVersion`).
 */
import { cutOf, type ErrorReport, type Plan, type Stage } from "@fanfold/job";
import type { JobChange, JobMoved, JobResumed } from "./command.js";
import { loseOutputs } from "./failure-rules.js";
import type { JobRecord } from "./job-record.js";
import type { JobSpec } from "./job-spec.js";
import { foldersOf } from "./participants.js";
import { partitionsFor } from "./partition-count.js";
import { plainChecksum } from "./plain-checksum.js";
import { closeStage, createStages, openStages } from "./plan-rules.js";
import { takeOut } from "./result-rules.js";
import type { StageTable } from "./stage-table.js";
import type { TableEvent } from "./table-event.js";
import { taskDone } from "./task-columns.js";
import { upgradeChange } from "./upgrade-table.js";

/** Returns why the job's failed publication does not allow it to resume. */
export function publicationRefusal(job: JobRecord, change: JobChange | undefined): ErrorReport | undefined {
  if (job.owedAborts.length > 0) {
    const message = `job ${job.id} is still rolling back its sinks; try again in a moment`;
    return { code: "OUTPUT_BUSY", message, details: { isAborting: true } };
  }
  if (job.committedMs === null || change === undefined) return undefined;
  const message = `job ${job.id} failed while it committed its outputs; resume it with the same code and options`;
  return { code: "USAGE", message };
}

/**
 * Keeps a failed job from overwriting what a later job has published. A schedule's run that would replace the whole
 * output loses its results. Other jobs only get a warning: they may write other keys or partitions, have a commit to
 * finish, or be meant to replace the output.
 */
export function supersede(failed: JobRecord, later: JobRecord, events: TableEvent[]): void {
  const out = foldersOf(failed.spec).find((folder) => foldersOf(later.spec).includes(folder));
  const { mode, tables = [] } = failed.spec.options;
  const upserts = tables.some(({ writer }) => "table" in writer && writer.table?.upsert !== undefined);
  if (out === undefined || (mode === "append" && !upserts)) return;
  const replacesAll = mode === undefined && !upserts;
  const isObsolete = replacesAll && failed.spec.schedule !== undefined && failed.committedMs === null;
  const effect = isObsolete
    ? "this job cannot be resumed, and a retry would replace that result"
    : "resuming this job may replace newer rows with older ones";
  failed.warnings.add({
    code: "COMMIT_REPORT",
    topic: "superseded",
    text: `The later job ${later.id} has written to ${out}, so ${effect}.`,
  });
  if (isObsolete) failed.release(events);
}

export function resumeFailed(job: JobRecord, command: JobResumed, events: TableEvent[]): void {
  const [{ atMs }, change] = [command, command.change && upgradeChange(command.change, job.spec)];
  job.isKept = false;
  job.error = undefined;
  job.finishedMs = null;
  job.rollbacks = [];
  job.replans = 0;
  if ((change ?? job.spec).options.deadlineMs !== undefined) job.resumedMs = atMs;
  if (!job.isPlanned) {
    if (change !== undefined) job.spec = changedSpec(job.spec, change);
    job.changeState("pending", atMs, events);
    return;
  }
  if (job.committedMs !== null) {
    // The decision to commit still holds, and so do the commits that succeeded.
    job.changeState("committing", atMs, events);
    return;
  }
  if (job.preparedMs !== null && job.participants.length > 1) job.publicationRound += 1;
  job.preparedMs = null;
  for (const participant of job.participants) Object.assign(participant, { state: "open", files: [] });
  job.state = "running";
  // If bad records are now skipped, use the plan without broadcast joins, as a submission with that option
  // does. A broadcast join would skip all matches of a row because of one bad match.
  const skips = change !== undefined && (change.options.skipBadRecords ?? 0) > 0;
  resetStages(job, skips ? withoutBroadcasts(job, change) : change, events);
  restart(job, atMs, events);
  if (job.isFinished) return;
  // Emit this event last, because the leader rebuilds its state of the job when it sees the event.
  events.push({ type: "jobStateChanged", jobId: job.id, from: "failed", state: "running" });
}

/**
 * Returns the change with its plan replaced by the fallback plan, which has no broadcast joins. Stages that
 * are the same in the job's current plan keep their results.
 */
export function withoutBroadcasts(job: JobRecord, change: JobChange): JobChange {
  const { fallback: stages, ...plan } = change.plan;
  if (stages === undefined) return change;
  // A rerun round would not know that an earlier one has ended its loop, so a plan with a loop starts over.
  const hasLoop = stages.some(({ unless }) => unless !== undefined);
  const isSame = (stage: Stage): boolean =>
    plainChecksum(stage) === plainChecksum(job.spec.plan.stages[stage.id] ?? null);
  const anew = stages.filter((stage) => hasLoop || !isSame(stage)).map(({ id }) => id);
  return { ...change, plan: { ...plan, stages, hasFallenBack: true }, anew: [...change.anew, ...anew] };
}

/** Switches a running job to its fallback plan, because a broadcast side is too large or some rows cannot be stored. */
export function fallBack(job: JobRecord, why: ErrorReport, atMs: number, events: TableEvent[]): void {
  const { bundle, options, plan } = job.spec;
  // Several tasks may report the same oversized side, and the job has then already fallen back.
  if (plan.fallback === undefined) return;
  // If the fallback broadcasts too, its tasks warn of a large side themselves.
  const broadcasts = plan.fallback.some(({ steps }) => steps?.broadcasts?.length);
  if (why.details?.["isExpected"] !== true && !broadcasts)
    job.warnings.add({ code: "WORK_WASTED", text: why.message });
  changeRunning(job, withoutBroadcasts(job, { bundle, options, plan, anew: [] }), atMs, events);
}

/** Runs all stages of a running job again, because its finished tasks have read segments that this version lays out differently. */
export function startOver(job: JobRecord, atMs: number, events: TableEvent[]): void {
  const { bundle, options, plan } = job.spec;
  job.warnings.add({
    code: "WORK_WASTED",
    text: "An earlier version of Fanfold began this job, and its intermediate data has another layout, so the job starts over.",
  });
  // Copy the plan, because the leader detects new stages by comparing plan objects by identity.
  const change = { bundle, options, plan: { ...plan }, anew: plan.stages.map(({ id }) => id) };
  changeRunning(job, change, atMs, events);
}

/** The files of finished tasks stay, but no map output is read by another release than the one that wrote it. */
export function moveJob(job: JobRecord, { release, atMs }: JobMoved, events: TableEvent[]): void {
  if (!job.isPlanned || job.workerRelease === release) return;
  job.workerRelease = release;
  for (const stage of job.stages) stage.isDropped ||= stage.feedsShuffle && stage.done > 0;
  const { bundle, options, plan } = job.spec;
  if (job.takesResults) changeRunning(job, { bundle, options, plan: { ...plan }, anew: [] }, atMs, events);
}

/** Applies a change to a running job. The stages in `skipped` stay skipped even if the change resets them. */
export function changeRunning(
  job: JobRecord,
  change: JobChange,
  atMs: number,
  events: TableEvent[],
  skipped: Iterable<number> = [],
): void {
  const restarted: TableEvent[] = [];
  resetStages(job, change, restarted);
  for (const id of skipped) job.stages[id]!.isSkipped = true;
  restart(job, atMs, restarted);
  // Order the events so that the leader rebuilds its state of the job after the old outputs are dropped, and before the job can end.
  const isDrop = ({ type }: TableEvent): boolean => type === "outputsDropped";
  events.push(...restarted.filter(isDrop), { type: "jobFellBack", jobId: job.id });
  events.push(...restarted.filter(({ type }) => type === "jobStateChanged"));
}

function resetStages(job: JobRecord, change: JobChange | undefined, events: TableEvent[]): void {
  job.firstVersion = 1 + Math.max(...job.stages.map((stage) => job.inputsVersionOf(stage)));
  if (change !== undefined) changePlan(job, change, events);
  for (const stage of job.stages) {
    stage.failures.clear();
    stage.fetchFailures.clear();
    stage.fetchRounds = 0;
  }
}

function restart(job: JobRecord, atMs: number, events: TableEvent[]): void {
  for (const stage of job.stages) reopenSources(job, stage, events);
  // Close the stages whose last result was logged after the failure.
  for (const stage of job.stages) {
    if (job.isFinished) break;
    if (stage.isDone && !stage.isSkipped && stage.finishedMs === null) closeStage(job, stage, atMs, events);
  }
  if (!job.isFinished) openStages(job, atMs, events);
}

function changedSpec(spec: JobSpec, { anew: _anew, ...changed }: JobChange): JobSpec {
  // Packages and files belong to a bundle, so other code does not inherit them.
  const { parts: _parts, ...withoutParts } = spec;
  return { ...(changed.bundle === spec.bundle ? spec : withoutParts), ...changed };
}

function changePlan(job: JobRecord, change: JobChange, events: TableEvent[]): void {
  const { anew, ...changed } = change;
  const { stages: before, spec } = job;
  const isOtherCode = changed.bundle !== spec.bundle;
  // The basis belongs to the splits, which stay.
  const { basis } = spec.options;
  job.spec = { ...changedSpec(spec, change), options: { ...changed.options, ...(basis && { basis }) } };
  if (job.partitions === 0) job.partitions = partitionsFor(changed.plan, changed.options.reducers, 1);
  const after = createStages(job);
  const reset = stagesToReset(changed.plan, (id) => {
    const [old, next] = [before[id], after[id]];
    if (anew.includes(id) || old?.plannedTasks !== next?.tasks || old === undefined) return true;
    // A piece that runs again must get the same rows, and the plan of an older client may not say how to find them.
    if (old.hasPieceFiles && cutOf(old.stage) !== cutOf(next!.stage)) return true;
    return isOtherCode && !old.isSkipped && old.won < old.tasks;
  });
  for (const old of before) {
    if (!reset.has(old.stage.id) && after[old.stage.id] !== undefined) continue;
    forgetResults(job, old);
    if (old.won > 0 && old.feedsShuffle)
      events.push({ type: "outputsDropped", jobId: job.id, stage: old.stage.id });
  }
  job.stages = after.map((next, id) => {
    const old = before[id];
    if (old === undefined) return next;
    if (reset.has(id)) {
      next.failedAttempts = old.failedAttempts;
      next.lostAttempts = old.lostAttempts;
      return next;
    }
    old.stage = next.stage;
    old.sources = undefined;
    old.consumers = undefined;
    return old;
  });
  for (const { stage, isDone, warnings } of job.stages) {
    for (const warning of warnings.stored) job.warnings.add(warning);
    if (stage.output.type === "boundaries" && isDone)
      job.stages[stage.output.to]!.boundaries = before[stage.output.to]?.boundaries;
  }
}

/** Returns the stages for which `isFirst` holds, and all that depend on them. */
export function stagesToReset({ stages }: Plan, isFirst: (id: number) => boolean): ReadonlySet<number> {
  const reset = new Set<number>();
  for (const { id, after } of stages) {
    if (isFirst(id) || after.some((source) => reset.has(source))) reset.add(id);
  }
  return reset;
}

/** Subtracts the results of a stage that will run again from the job's totals and warnings. */
function forgetResults(job: JobRecord, stage: StageTable): void {
  for (const warning of stage.warnings.stored) job.warnings.delete(warning);
  for (let task = 0; task < stage.columns.length; task++) {
    takeOut(job, stage, task);
    job.skips.delete(`${stage.stage.id}/${task}`);
  }
}

/** Reopens the stages whose dropped outputs this stage needs in order to run again. */
function reopenSources(job: JobRecord, stage: StageTable, events: TableEvent[]): void {
  if (stage.isDone) return;
  for (const source of job.sourcesOf(stage)) {
    if (!source.isDropped || !job.isNeeded(source)) continue;
    source.isDropped = false;
    const made = [...source.columns.state.keys()].filter((task) => source.columns.state[task] === taskDone);
    loseOutputs(job, source, made, events);
  }
}
