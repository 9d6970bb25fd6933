import type { PartitionPiece, TaskParts } from "@fanfold/job";
import type { AssignedRead, Planning, ReplicaTarget, TaskAssignment } from "@fanfold/scheduler";
import {
  attemptId,
  bytes,
  digest,
  furtherFolders,
  list,
  literalTrue,
  name,
  oneOf,
  optional,
  orNull,
  path,
  readsMax,
  record,
  type SchemaOf,
  specOptions,
  split,
  stage,
  text,
  whole,
  workerAddress,
} from "./schemas.js";

export const taskAssignment: SchemaOf<TaskAssignment> = record<TaskAssignment>({
  attempt: attemptId,
  kind: oneOf(["sample", "map", "reduce"]),
  bundle: digest,
  jobName: name,
  params: bytes as SchemaOf<unknown>,
  options: specOptions,
  out: orNull(path),
  folders: optional(furtherFolders),
  partitions: whole,
  inputsVersion: whole,
  firstVersion: optional(whole),
  stallTimeoutMs: whole,
  tracesRecords: optional(literalTrue),
  split: optional(split),
  partition: optional(whole),
  piece: optional(record<PartitionPiece>({ index: whole, of: whole, by: oneOf(["keys", "rows"]) })),
  parts: optional(record<TaskParts>({ first: whole, count: whole })),
  reads: optional(
    list(
      record<AssignedRead>({ stage: whole, tasks: whole, partition: whole, count: optional(whole) }),
      readsMax,
    ),
  ),
  sampleRecordsMax: optional(whole),
  replica: optional(
    record<ReplicaTarget>({
      workerId: name,
      shuffleUrl: path,
      isOnlyCopy: optional(literalTrue),
      second: optional(workerAddress),
    }),
  ),
  slackMs: optional(whole),
  boundaryCount: optional(whole),
  winner: optional(attemptId),
  pipeline: optional(
    record<NonNullable<TaskAssignment["pipeline"]>>({
      stage,
      tasks: whole,
      digest,
      planning: optional(
        record<Planning>({
          planner: optional(text),
          sourceBytes: optional(list(orNull(whole), readsMax)),
          isRepeated: optional(literalTrue),
        }),
      ),
      canFallBack: optional(literalTrue),
      jobOut: optional(orNull(path)),
    }),
  ),
});
