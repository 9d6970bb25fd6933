/** Applies the commands that change the state of one unfinished job. */

import {
  diskAdvice,
  type ErrorReport,
  formerDoubts,
  idleLoadWarnings,
  isDoubt,
  isIdle,
  refusalOf,
} from "@fanfold/job";
import { counterNamesMax, keepMsDefault, tasksPerStageMax } from "../limits.js";
import type {
  Command,
  JobPlanned,
  ManifestSummary,
  ParticipantCommitted,
  ParticipantPrepared,
} from "./command.js";
import { findOutputs } from "./found-outputs.js";
import type { JobRecord } from "./job-record.js";
import { digestsRelease, type JobState, withBoundSources } from "./job-spec.js";
import { mainParticipant, type ParticipantState, participantsOf } from "./participants.js";
import { listChecksum } from "./plain-checksum.js";
import { createStages, openStages } from "./plan-rules.js";
import { addCopies, loseCopies } from "./replica-rules.js";
import { moveJob } from "./resume-rules.js";
import { dropSpareStages } from "./spare-stages.js";
import type { TableEvent } from "./table-event.js";
import { addTotals } from "./totals.js";

export type JobCommand = Exclude<
  Command,
  | { type: "jobSubmitted" }
  | { type: "tasksFinished" }
  | { type: "attemptsFailed" }
  | { type: "jobDiscarded" }
  | { type: "jobLogKept" }
  | { type: "participantAborted" }
  | { type: "fleetChanged" }
  | { type: "membersChanged" }
  | { type: "accessChanged" }
  | { type: "reignBegan" }
  | { type: "scheduleChanged" }
  | { type: "noticesChanged" }
>;

const diskRemedy =
  "Free some space, choose another folder with --temp-dir (for a worker, --data-dir), or add workers to a cluster.";

/** Applies a command to an unfinished job. `states.md` has the transitions as a table. */
export function applyToJob(job: JobRecord, command: JobCommand, events: TableEvent[]): void {
  switch (command.type) {
    case "jobPlanned":
      plan(job, command, events);
      break;
    case "jobMoved":
      moveJob(job, command, events);
      break;
    case "outputsLost":
      loseCopies(job, command, events);
      break;
    case "diskRanShort":
      dropSpareStages(job, events);
      if (command.need !== undefined) job.warnings.add(diskAdvice(command.need, diskRemedy));
      break;
    case "outputsFound":
      findOutputs(job, command, events);
      break;
    case "outputsCopied":
      addCopies(job, command, events);
      break;
    case "participantPrepared":
    case "participantCommitted":
      noteParticipant(job, command, events);
      break;
    case "jobFailed":
      if (command.keepMs !== undefined)
        job.spec = { ...job.spec, options: { ...job.spec.options, keepMs: command.keepMs } };
      if (command.sources !== undefined) job.spec = withBoundSources(job.spec, command.sources);
      job.fail(command.error, command.atMs, events, command.isResumable);
      break;
    case "jobOverdue":
      failOverdue(job, command.atMs, events);
      break;
    default: {
      const state = nextState(job, command);
      if (state === undefined) return;
      if (command.type === "jobPrepareBegan") job.preparedMs = command.atMs;
      if (command.type === "jobCommitDecided") job.committedMs = command.atMs;
      if (command.type === "jobPublished") job.manifest = command.manifest ?? manifestOf(job);
      if (command.type === "jobPaused" || command.type === "jobCancelRequested") job.stoppedBy = command.by;
      if (command.type === "jobResumed") job.stoppedBy = undefined;
      const changed = state === "succeeded" && job.spec.options.basis?.changed;
      if (changed) job.fail({ code: "INPUT_CHANGED", message: changed }, command.atMs, events);
      else job.changeState(state, command.atMs, events);
    }
  }
}

type StateCommand = Exclude<
  JobCommand,
  | { type: "jobPlanned" }
  | { type: "outputsLost" }
  | { type: "diskRanShort" }
  | { type: "outputsFound" }
  | { type: "jobMoved" }
  | { type: "outputsCopied" }
  | { type: "jobFailed" }
  | { type: "jobOverdue" }
  | { type: "participantPrepared" }
  | { type: "participantCommitted" }
>;

/** Returns the job's state after a command; `undefined` if the command does not fit the current state. */
function nextState(job: JobRecord, command: StateCommand): JobState | undefined {
  const { state } = job;
  switch (command.type) {
    case "jobPaused":
      return state === "pending" || state === "running" ? "paused" : undefined;
    case "jobResumed":
      return state === "paused" ? (job.isPlanned ? "running" : "pending") : undefined;
    case "jobCancelRequested":
      return state === "committing" || command.evictedFrom !== undefined ? undefined : "cancelled";
    case "jobPrepareBegan":
      return state === "running" && job.areSinksDone ? "preparing" : undefined;
    case "jobCommitDecided":
      return state === "preparing" && areAll(job, "prepared") ? "committing" : undefined;
    case "jobPublished":
      return state === "committing" && areAll(job, "committed") ? "succeeded" : undefined;
  }
}

function areAll(job: JobRecord, state: ParticipantState): boolean {
  return job.participants.every((participant) => participant.state === state);
}

function noteParticipant(
  job: JobRecord,
  command: ParticipantPrepared | ParticipantCommitted,
  events: TableEvent[],
): void {
  const participant = job.participants[command.participant];
  const isVote = command.type === "participantPrepared";
  const [jobState, before] = isVote
    ? (["preparing", "open"] as const)
    : (["committing", "prepared"] as const);
  if (participant === undefined || job.state !== jobState || participant.state !== before) return;
  if (isVote) {
    const { from = 0, files } = command;
    if (from !== 0 && from !== participant.files.length) return;
    participant.files = from === 0 ? files : participant.files.concat(files);
    if (command.hasMore) {
      events.push({ type: "filesListed", jobId: job.id, participant: command.participant });
      return;
    }
  } else addTotals(job.counters, command.counters ?? {}, 1, counterNamesMax);
  participant.state = isVote ? "prepared" : "committed";
  for (const warning of command.warnings ?? []) job.warnings.add(warning);
  events.push({ type: "participantChanged", jobId: job.id, participant: command.participant });
}

export function noteAborted(job: JobRecord | undefined, index: number, events: TableEvent[]): void {
  const participant = job?.participants[index];
  if (job === undefined || participant === undefined || !job.owedAborts.includes(index)) return;
  participant.state = "aborted";
  events.push({ type: "participantChanged", jobId: job.id, participant: index });
}

function plan(job: JobRecord, command: JobPlanned, events: TableEvent[]): void {
  if (job.isPlanned) return;
  if (command.from === 0) job.splits = [];
  if (command.from !== job.splits.length) return;
  for (const split of command.splits) job.splits.push(split);
  // Otherwise the next checksum of the table would read the whole plan at once.
  listChecksum(job.splits);
  if (Math.max(job.splits.length, command.partitions) > tasksPerStageMax) {
    const message = `the job has more than ${tasksPerStageMax} splits or partitions`;
    job.fail({ code: "LIMIT_EXCEEDED", message }, command.atMs, events);
    return;
  }
  if (!command.isLast) return;
  job.partitions = command.partitions;
  job.coalescesUpTo = command.coalescesUpTo;
  job.storage = command.storage;
  job.workerRelease = command.release ?? job.workerRelease;
  job.isPlanned = true;
  job.plannedMs = command.atMs;
  job.stages = createStages(job);
  for (const warning of command.warnings ?? []) job.warnings.add(warning);
  // A retried job still has the basis of its first run.
  const [{ basis: _, ...options }, { basis }] = [job.spec.options, command];
  job.spec = { ...job.spec, options: { ...options, ...(basis && { basis }) } };
  // Older workers cannot read the basis.
  if (basis && job.workerRelease >= digestsRelease) job.spec = { ...job.spec, release: job.workerRelease };
  if (command.sources !== undefined) job.spec = withBoundSources(job.spec, command.sources);
  if (isIdle(basis)) {
    for (const warning of idleLoadWarnings(job.spec.options)) job.warnings.add(warning);
    const refusal = stopOf(job);
    if (refusal !== undefined) {
      // A resume would have no tasks, and so must list the input again.
      job.isPlanned = false;
      job.fail(refusal, command.atMs, events);
      return;
    }
    job.manifest = { out: job.spec.out, files: [] };
    job.changeState("succeeded", command.atMs, events);
    return;
  }
  if (job.state === "pending") job.changeState("running", command.atMs, events);
  events.push({ type: "jobPlanned", jobId: job.id });
  openStages(job, command.atMs, events);
}

/** Fails a job that its warnings forbid to publish, unless its commit is decided. It keeps its results like any failed job. */
export function failIfDoubtful(job: JobRecord, atMs: number, events: TableEvent[]): void {
  const refusal = job.isFinished || job.state === "committing" ? undefined : stopOf(job);
  if (refusal !== undefined) job.fail(refusal, atMs, events);
}

/** A replayed log must reach its decisions again, so the default is set at submission, and an earlier job keeps its codes. */
function stopOf(job: JobRecord): ErrorReport | undefined {
  const { options, release = 0 } = job.spec;
  if (options.failOnWarnings !== true) return undefined;
  const former = Math.max(release, job.workerRelease) < digestsRelease ? formerDoubts : [];
  return refusalOf(job.allWarnings, options, (code) => isDoubt(code) || former.includes(code));
}

/** Fails a job at its deadline and keeps its results, unless its commit is decided. */
function failOverdue(job: JobRecord, atMs: number, events: TableEvent[]): void {
  if (job.state === "committing") return;
  const { deadlineMs = 0, keepMs = keepMsDefault } = job.spec.options;
  job.spec = { ...job.spec, options: { ...job.spec.options, keepMs } };
  const [size, unit] = units.find(([ms]) => deadlineMs % ms === 0)!;
  const doing =
    job.state === "paused"
      ? "was paused"
      : job.isPlanned
        ? "was still running"
        : "was still waiting for a worker to list its input";
  const message = `the job has not ended within its deadline of ${deadlineMs / size}${unit}: it ${doing}`;
  job.fail({ code: "DEADLINE_EXCEEDED", message, details: { deadlineMs } }, atMs, events, true);
}

const units = [
  [3_600_000, "h"],
  [60_000, "m"],
  [1_000, "s"],
  [1, "ms"],
] as const;

/** Returns the list of a job's published files. Files outside the main output folder have their full path. */
function manifestOf(job: JobRecord): ManifestSummary {
  const participants = participantsOf(job.spec);
  const files = job.participants.flatMap(({ files: own }, index) => {
    const participant = participants[index]!;
    if (index === mainParticipant || participant.kind !== "folder") return own;
    return own.map((file) => ({ ...file, name: `${participant.out}/${file.name}` }));
  });
  return { out: job.spec.out, files };
}
