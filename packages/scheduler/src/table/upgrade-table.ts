/**
 * Converts the commands and snapshots of the table formats 3 to 12, which the releases 0.1.0 to 0.10.0 wrote.
 *
 * A replayed log must reach the decisions that it reached then, because later commands depend on them. Where a rule has
 * changed, an old command therefore gets a mark that asks for the former rule. And an upgraded snapshot must equal the
 * table of its upgraded commands, because replicas that have begun from either compare their checksums.
 */
import { type ErrorReport, FanfoldError, type Plan, type Stage, type StageSteps } from "@fanfold/job";
import type { Command, JobChange, JobSubmitted } from "./command.js";
import { appends } from "./due-queue.js";
import { type JobSpec, type OutputEffect, outputEffectsOf } from "./job-spec.js";
import { outputNamesOf } from "./participants.js";
import { type JobSnapshot, type TableSnapshot, tableFormat } from "./table-snapshot.js";

export const tableFormatsRead: readonly number[] = [3, 4, 5, 6, 7, 8, 9, 10, 11, 12, tableFormat];

/** Up to format 12, a command does not say its format. Its flags show which rules its leader had. */
export type StoredCommand = Command & {
  readonly format?: number;
  /** Since format 7. */
  readonly sharesOutput?: true;
  /** Since format 8. */
  readonly supersedes?: true;
  /** Since format 9. */
  readonly mayRollBack?: true;
};

/** The protocol of 0.7.0. Up to that release, a job does not name the release of its workers. */
const unnamedRelease = 11;

export function upgradeCommand({ format, ...stored }: StoredCommand): Command {
  if (format !== undefined) return stored;
  const { sharesOutput, supersedes, mayRollBack, ...command } = stored;
  const exclusive = !sharesOutput && ({ isExclusive: true } as const);
  switch (command.type) {
    case "jobSubmitted":
      return { ...command, ...exclusive, ...upgradeRun(command), spec: upgradeSpec(command.spec) };
    case "jobResumed": {
      const { change } = command;
      return {
        ...command,
        ...exclusive,
        ...(change && { change: { ...change, plan: upgradePlan(change.plan) } }),
      };
    }
    case "jobPlanned":
      return command.isLast ? { release: unnamedRelease, ...command } : command;
    case "tasksFinished":
      return mayRollBack ? command : { ...command, cannotRollBack: true };
    case "attemptsFailed":
      return { ...command, ignoresRepeats: true };
    case "jobPublished":
      return supersedes ? command : { ...command, sparesKeptJobs: true };
    case "scheduleChanged": {
      const { change } = command;
      return change.type === "set"
        ? { ...command, change: { ...change, spec: upgradeScheduleSpec(change.spec) } }
        : command;
    }
    default:
      return command;
  }
}

/** Before 0.9.0, a run has no kind, and a schedule records no outcomes. */
function upgradeRun({ run }: JobSubmitted): Pick<JobSubmitted, "run"> {
  return run === undefined ? {} : { run: { ...run, kind: run.kind ?? "unrecorded" } };
}

/** @throws `FORMAT_UNSUPPORTED` for a format that this build does not know */
export function upgradeSnapshot(snapshot: TableSnapshot): TableSnapshot {
  if (!tableFormatsRead.includes(snapshot?.version)) {
    const message = `the job table's snapshot has format ${String(snapshot?.version)}, and this build reads ${tableFormatsRead.join(" and ")}`;
    throw new FanfoldError("FORMAT_UNSUPPORTED", message);
  }
  if (snapshot.version === tableFormat) return snapshot;
  const schedules = snapshot.schedules?.map((each) => ({ ...each, spec: upgradeScheduleSpec(each.spec) }));
  return {
    ...snapshot,
    version: tableFormat,
    jobs: snapshot.jobs.map(upgradeJob),
    ...(schedules && { schedules }),
  };
}

const jobDefaults = { isKept: false, firstVersion: 0, publicationRound: 0, rollbacks: [], replans: 0 };
const stageDefaults = {
  isSkipped: false,
  isDropped: false,
  hasPieceFiles: false,
  isCoalesced: false,
  observed: [],
};

function upgradeJob(job: JobSnapshot): JobSnapshot {
  return {
    ...jobDefaults,
    ...job,
    workerRelease: job.workerRelease ?? (job.isPlanned ? unnamedRelease : 0),
    spec: upgradeSpec(job.spec),
    stages: job.stages.map((stage) => ({ ...stageDefaults, ...stage })),
    error: job.error && upgradeError(job.error),
  };
}

/** Only the message has said that a job which could not roll back has written rows. */
function upgradeError(error: ErrorReport): ErrorReport {
  const hasWritten =
    error.details?.["reason"] === "notDeterministic" &&
    error.message.includes("writeBatches() cannot take them back");
  return hasWritten ? { ...error, details: { ...error.details, hasWrittenRows: true } } : error;
}

function upgradeSpec(spec: JobSpec): JobSpec {
  const upgraded = { ...spec, plan: upgradePlan(spec.plan) };
  return spec.schedule === undefined ? upgraded : withEffects(upgraded);
}

/** Completes the change of a resumed job. Its command cannot be upgraded alone, because it lacks the job's schedule and sinks. */
export function upgradeChange(change: JobChange, spec: JobSpec): JobChange {
  return spec.schedule ? { ...change, options: withEffects({ ...spec, ...change }).options } : change;
}

/** Also converts the requests of clients of 0.10.0. */
export function upgradeScheduleSpec(spec: JobSpec): JobSpec {
  return withKeys(withEffects({ ...spec, plan: upgradePlan(spec.plan) }));
}

/** Clients before 0.9.0 do not say what a run does to its outputs, so this assumes all that the spec allows. */
function withEffects(spec: JobSpec): JobSpec {
  const { options, sinks = [], plan } = spec;
  if (options.outputEffects !== undefined) return spec;
  const mayWriteEarly = plan.stages.some(({ makesCalls }) => makesCalls);
  const outputEffects: OutputEffect[] = [];
  if (options.mode === undefined) outputEffects.push("replacesAll");
  if (options.mode === "append" || sinks.length > 0 || mayWriteEarly) outputEffects.push("adds");
  if (mayWriteEarly) outputEffects.push("writesEarly");
  return { ...spec, options: { ...options, outputEffects } };
}

/** Clients before 0.11.0 ask for keys only with periods. Other appending schedules get them here, if their outputs can keep them. */
function withKeys(spec: JobSpec): JobSpec {
  const { once, mode, incremental, tables = [] } = spec.options;
  if (once !== undefined || !appends(spec) || mode !== "append" || incremental) return spec;
  // Only the code of a sink tells whether it honours a key.
  if (spec.sinks?.length || outputEffectsOf(spec).includes("writesEarly")) return spec;
  const folders = outputNamesOf(spec).filter(
    (name) => name !== "part" && !tables.some((each) => each.name === name && "table" in each.writer),
  );
  const keys = {
    name: spec.name,
    key: "",
    knownBy: "folder" as const,
    ...(folders.length > 0 && { folders }),
  };
  return { ...spec, options: { ...spec.options, once: keys } };
}

function upgradePlan(plan: Plan): Plan {
  const fallback = plan.fallback?.map(upgradeStage);
  return { ...plan, stages: plan.stages.map(upgradeStage), ...(fallback && { fallback }) };
}

/** 0.2.0 has the round of a loop only in the stage's name, as in `ranks/gifts#7`. */
function upgradeStage(stage: Stage): Stage {
  const round = /#(\d+)$/.exec(stage.name ?? "")?.[1];
  const steps = stage.steps && withoutHashJoin(stage.steps);
  return { ...(round && { round: Number(round) }), ...stage, ...(steps && { steps }) };
}

/** The hash join of 0.4.0 runs as a sorted one. */
function withoutHashJoin({ isHashed: _, ...steps }: StageSteps & { readonly isHashed?: true }): StageSteps {
  const exchanges: readonly (StageSteps["exchanges"][number] & { readonly isUnsorted?: true })[] =
    steps.exchanges;
  return { ...steps, exchanges: exchanges.map(({ isUnsorted: _, ...exchange }) => exchange) };
}
