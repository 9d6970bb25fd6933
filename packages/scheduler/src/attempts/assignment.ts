/** Builds the messages that tell workers to run a task or to publish an output, from the job table alone. */
import {
  exchangeStart,
  forCommit,
  isPipelinePlan,
  outputOptionsOf,
  partCount,
  readsOf,
  type StageRead,
  sampleRecordsPerTask,
  taskPlace,
} from "@fanfold/job";
import type { AttemptId } from "../attempt-id.js";
import { stallTimeoutMs } from "../limits.js";
import type { PublicationWinner, PublishOutput, SendBoundaries } from "../messages/effect.js";
import type { AssignedRead, ReplicaTarget, TaskAssignment } from "../messages/task-assignment.js";
import type { JobRecord } from "../table/job-record.js";
import { taskCacheOf } from "../table/job-spec.js";
import {
  foldersOf,
  mainParticipant,
  outputNamesOf,
  type Participant,
  type PublicationStep,
  participantsOf,
} from "../table/participants.js";
import { splitOf } from "../table/plan-rules.js";
import { skippedBefore, skippedUpTo } from "../table/skip-rules.js";
import type { StageTable } from "../table/stage-table.js";
import type { StageRun } from "./job-run.js";
import type { PoolWorker } from "./worker-pool.js";

export function assignmentOf(
  job: JobRecord,
  stage: StageTable,
  attempt: AttemptId,
  replica?: ReplicaTarget,
): TaskAssignment {
  const { spec, partitions } = job;
  const { bundle, name: jobName, params, out, options } = spec;
  const inputsVersion = job.inputsVersionOf(stage);
  const all = {
    attempt,
    bundle,
    jobName,
    params,
    options: options.tables ? { ...options, ...skippedUpTo(job.skips, spec, stage.stage.after) } : options,
    out,
    ...(spec.folders === undefined ? {} : { folders: spec.folders }),
    partitions,
    inputsVersion,
    ...(job.firstVersion === 0 ? {} : { firstVersion: job.firstVersion }),
    stallTimeoutMs: options.stallTimeoutMs ?? stallTimeoutMs,
    ...(stage.hasUntoldFailure(attempt.task) ? { tracesRecords: true as const } : {}),
  };
  const { boundaries, stage: plan } = stage;
  const { digest, fallback, planner, sourceBytes } = spec.plan;
  const canFallBack = fallback !== undefined && { canFallBack: true as const };
  const { coalesced, ...place } = taskPlace(plan, attempt.task, stage);
  const reads = readsOf(plan).map((read, index) =>
    index < (plan.values?.length ?? 0)
      ? readOf(job, read, 0)
      : {
          ...readOf(job, read, place.partition),
          ...(coalesced && coalesced.count > 1 && { count: coalesced.count }),
        },
  );
  const split = splitOf(job, stage, attempt.task);
  const { columns } = stage;
  const winner =
    plan.makesCalls && columns.hasWinner(attempt.task)
      ? { ...attempt, attempt: columns.attempt[attempt.task]!, epoch: columns.epoch[attempt.task]! }
      : undefined;
  return {
    ...all,
    kind: plan.kind,
    ...(split === undefined ? place : { split }),
    ...(reads.length === 0 ? {} : { reads }),
    ...(plan.output.type === "boundaries"
      ? { sampleRecordsMax: sampleRecordsPerTask(plan, job.planned) }
      : {}),
    ...(boundaries === undefined ? {} : { boundaryCount: boundaries.length }),
    ...(replica === undefined ? {} : { replica }),
    ...(winner === undefined ? {} : { winner }),
    ...(digest === undefined
      ? {}
      : {
          pipeline: {
            stage: plan,
            tasks: partCount(stage) ?? stage.tasks,
            digest,
            planning: {
              ...(planner && { planner }),
              ...(sourceBytes && { sourceBytes }),
              ...(spec.schedule && { isRepeated: true }),
            },
            ...canFallBack,
          },
        }),
  };
}

function readOf(job: JobRecord, read: StageRead, partition: number): AssignedRead {
  const { stage, exchange } = job.placeOf(read);
  const source = job.stages[stage]!;
  return {
    stage,
    tasks: source.tasks,
    partition: exchangeStart(source.stage, exchange, job.partitions) + partition,
  };
}

/**
 * Returns the range boundaries to send before a worker's first map task of the stage. They are sent once per
 * worker, because there is one per reduce task. Returns `undefined` if there are none, or the worker has
 * them.
 */
export function boundariesFor(
  worker: PoolWorker,
  job: JobRecord,
  stage: StageRun,
): SendBoundaries | undefined {
  const { boundaries, stage: plan } = stage.table;
  if (boundaries === undefined || worker.boundariesSent.has(stage)) return undefined;
  worker.boundariesSent.add(stage);
  return { type: "sendBoundaries", workerId: worker.workerId, jobId: job.id, stage: plan.id, boundaries };
}

export function publicationOf(
  job: JobRecord,
  workerId: string,
  step: PublicationStep,
  index: number,
): PublishOutput {
  const { spec } = job;
  const participants = participantsOf(spec);
  const participant = participants[index]!;
  const others = foldersOf(spec).filter((folder) => folder !== spec.out);
  const cacheDir = taskCacheOf(spec.options);
  return {
    type: "publishOutput",
    workerId,
    jobId: job.id,
    jobName: spec.name,
    step,
    participant: index,
    ...(job.publicationRound === 0 ? {} : { round: job.publicationRound }),
    kind: participant.kind,
    name: participant.name,
    out: participant.kind === "folder" ? participant.out : null,
    main: spec.out,
    others: index === mainParticipant ? others : [],
    ...forCommit(outputOptionsOf(spec.options), () =>
      job.stages.flatMap((stage) => winnersOf(job, stage)).flatMap(({ outputs }) => outputs),
    ),
    ...(participant.kind === "sink" && skippedBefore(participant.name, job.skips, spec)),
    ...(cacheDir !== undefined && !spec.options.force && !spec.options.mode ? { replacesOwn: true } : {}),
    ...(cacheDir !== undefined && index === mainParticipant ? { cacheDir } : {}),
    ...(spec.options.stallTimeoutMs !== undefined && { stallTimeoutMs: spec.options.stallTimeoutMs }),
    ...(spec.sinks?.length && { hasSinks: true }),
    collectRecords: index === mainParticipant && spec.options.collectRecords,
    bundle: spec.bundle,
    params: spec.params,
    createdMs: job.preparedMs ?? 0,
    inFolders: isPipelinePlan(spec.plan),
    ...(index === mainParticipant && isPipelinePlan(spec.plan) ? { outputNames: outputNamesOf(spec) } : {}),
    winners: step === "abort" ? [] : winnersFor(job, index, participants),
    counters: Object.fromEntries(job.counters),
  };
}

/**
 * Returns the winning attempts, each with only the files that belong to one participant of the commit: the
 * files of its named output or, for the job's main folder, all remaining files.
 */
function winnersFor(
  job: JobRecord,
  index: number,
  participants: readonly Participant[],
): PublicationWinner[] {
  const elsewhere = new Set(participants.slice(1).map(({ name }) => name));
  const isHere = (name: string): boolean =>
    index === mainParticipant ? !elsewhere.has(name) : participants[index]!.name === name;
  return job.stages
    .flatMap((stage) => winnersOf(job, stage))
    .map((winner) => ({ ...winner, outputs: winner.outputs.filter(({ name }) => isHere(name)) }))
    .filter(({ outputs }) => outputs.length > 0);
}

/**
 * Returns the winning attempt of each task of a stage, once for each of its parts. This includes a map task whose segment was lost but is
 * no longer needed, because the files of its named outputs are still published.
 */
function winnersOf(job: JobRecord, table: StageTable): PublicationWinner[] {
  const { stage, columns, pieces, hasPieceFiles } = table;
  const { kind, id } = stage;
  if (kind === "sample") return [];
  const isSink = stage.output.type === "sink";
  return columns.outputs.flatMap((all = [], task) => {
    if (all.length === 0) return [];
    const place = taskPlace(stage, task, table);
    const { first, count } = place.parts ?? { first: task, count: 1 };
    const partition = place.coalesced?.index ?? place.partition;
    const attempt = {
      jobId: job.id,
      stage: id,
      attempt: columns.attempt[task]!,
      epoch: columns.epoch[task]!,
    };
    return Array.from({ length: count }, (_, offset) => ({
      attempt: { ...attempt, task: first + offset },
      kind,
      isSink,
      outputs: all.filter(({ part = first }) => part === first + offset),
      ...(pieces !== undefined && !hasPieceFiles && { partition: partition + offset }),
    }));
  });
}
