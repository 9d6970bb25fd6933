/** Validates the job table commands that other replicas send. */
import type { Command, DueRun, FailedAttempt, FinishedAttempt } from "@fanfold/scheduler";
import * as v from "valibot";
import { decodeCommand } from "../frames/codec.js";
import { member, memberList } from "../schemas/cluster-members.js";
import { manifestFiles, manifestSummary } from "../schemas/publication-schemas.js";
import { replan } from "../schemas/report-schemas.js";
import * as s from "../schemas/schemas.js";
import { jobStorage } from "../schemas/storage-probe.js";
import { accessChange } from "./access-messages.js";
import { scheduleChange } from "./schedule-messages.js";

type Kind<T extends Command["type"]> = Extract<Command, { type: T }>;

const atMs = s.amount;
const jobId = s.name;
const by = s.optional(s.text);

const finished = s.record<FinishedAttempt>({
  attempt: s.attemptId,
  workerId: s.name,
  inputsVersion: s.whole,
  isBackup: s.optional(v.literal(true) as unknown as s.SchemaOf<true>),
  result: s.taskResult,
});

const failed = s.record<FailedAttempt>({
  attempt: s.attemptId,
  workerId: s.name,
  kind: s.oneOf(["failed", "exited", "lost", "fetchFailed"]),
  error: s.errorReport,
  missing: s.optional(s.mapOutputRefs),
  replan: s.optional(replan),
});

/** One schema per type of command. The compiler reports a missing one. */
const kinds: { readonly [K in Command["type"]]: s.SchemaOf<Kind<K>> } = {
  jobSubmitted: s.record<Kind<"jobSubmitted">>({
    type: s.literal("jobSubmitted"),
    jobId,
    atMs,
    key: s.optional(s.text),
    spec: s.jobSpec,
    isExclusive: s.optional(s.literalTrue),
    run: s.optional(
      s.record<DueRun>({
        revision: s.name,
        nextMs: s.orNull(s.whole),
        kind: s.oneOf(["next", "queued", "byHand", "unrecorded"]),
        isDue: s.optional(s.literalTrue),
        missed: s.optional(s.list(s.whole)),
      }),
    ),
  }),
  jobPlanned: s.record<Kind<"jobPlanned">>({
    type: s.literal("jobPlanned"),
    warnings: s.optional(s.warnings),
    jobId,
    atMs,
    from: s.whole,
    splits: s.list(s.split),
    isLast: s.flag,
    partitions: s.whole,
    coalescesUpTo: s.optional(s.whole),
    storage: s.optional(jobStorage),
    basis: s.outputOptions.basis,
    sources: s.optional(s.list(s.jobSource)),
    release: s.optional(s.whole),
  }),
  jobMoved: s.record<Kind<"jobMoved">>({ type: s.literal("jobMoved"), jobId, atMs, release: s.whole }),
  tasksFinished: s.record<Kind<"tasksFinished">>({
    type: s.literal("tasksFinished"),
    atMs,
    results: s.list(finished),
    cannotRollBack: s.optional(s.literalTrue),
  }),
  attemptsFailed: s.record<Kind<"attemptsFailed">>({
    type: s.literal("attemptsFailed"),
    atMs,
    failures: s.list(failed),
    ignoresRepeats: s.optional(s.literalTrue),
  }),
  diskRanShort: s.record<Kind<"diskRanShort">>({
    type: s.literal("diskRanShort"),
    jobId,
    atMs,
    need: s.optional(
      s.record<NonNullable<Kind<"diskRanShort">["need"]>>({ neededBytes: s.whole, freeBytes: s.whole }),
    ),
  }),
  outputsLost: s.record<Kind<"outputsLost">>({
    type: s.literal("outputsLost"),
    jobId,
    atMs,
    stage: s.whole,
    tasks: s.list(s.whole),
    workerId: s.name,
  }),
  outputsFound: s.record<Kind<"outputsFound">>({
    type: s.literal("outputsFound"),
    jobId,
    atMs,
    outputs: s.mapOutputRefs,
    workerId: s.name,
  }),
  outputsCopied: s.record<Kind<"outputsCopied">>({
    type: s.literal("outputsCopied"),
    jobId,
    atMs,
    from: s.name,
    to: s.name,
    copies: s.outputCopies,
    isHandOver: s.flag,
  }),
  jobPaused: s.record<Extract<Command, { type: "jobPaused" }>>({
    type: s.literal("jobPaused"),
    jobId,
    atMs,
    by,
  }),
  jobResumed: s.record<Kind<"jobResumed">>({
    type: s.literal("jobResumed"),
    by,
    jobId,
    atMs,
    change: s.optional(s.jobChange),
    isExclusive: s.optional(s.literalTrue),
  }),
  jobCancelRequested: s.record<Kind<"jobCancelRequested">>({
    type: s.literal("jobCancelRequested"),
    evictedFrom: s.optional(s.text),
    by,
    jobId,
    atMs,
  }),
  jobPrepareBegan: s.record<Kind<"jobPrepareBegan">>({ type: s.literal("jobPrepareBegan"), jobId, atMs }),
  participantPrepared: s.record<Kind<"participantPrepared">>({
    type: s.literal("participantPrepared"),
    jobId,
    atMs,
    participant: s.whole,
    files: manifestFiles,
    from: s.optional(s.whole),
    hasMore: s.optional(s.literalTrue),
    warnings: s.optional(s.warnings),
  }),
  participantCommitted: s.record<Kind<"participantCommitted">>({
    type: s.literal("participantCommitted"),
    counters: s.optional(s.numbersByName),
    warnings: s.optional(s.warnings),
    jobId,
    atMs,
    participant: s.whole,
  }),
  participantAborted: s.record<Kind<"participantAborted">>({
    type: s.literal("participantAborted"),
    jobId,
    atMs,
    participant: s.whole,
  }),
  jobCommitDecided: s.record<Kind<"jobCommitDecided">>({ type: s.literal("jobCommitDecided"), jobId, atMs }),
  jobPublished: s.record<Kind<"jobPublished">>({
    type: s.literal("jobPublished"),
    jobId,
    atMs,
    manifest: s.optional(manifestSummary),
    sparesKeptJobs: s.optional(s.literalTrue),
  }),
  jobFailed: s.record<Kind<"jobFailed">>({
    type: s.literal("jobFailed"),
    jobId,
    atMs,
    error: s.errorReport,
    isResumable: s.optional(s.literalTrue),
    keepMs: s.optional(s.amount),
    sources: s.optional(s.list(s.jobSource)),
  }),
  jobOverdue: s.record<Kind<"jobOverdue">>({ type: s.literal("jobOverdue"), jobId, atMs }),
  scheduleChanged: s.record<Kind<"scheduleChanged">>({
    type: s.literal("scheduleChanged"),
    id: s.name,
    atMs,
    name: s.name,
    change: scheduleChange,
    by: s.text,
    isAdmin: s.flag,
    grant: s.optional(s.name),
  }),
  noticesChanged: s.record<Kind<"noticesChanged">>({
    type: s.literal("noticesChanged"),
    atMs,
    isOn: s.flag,
    topics: s.optional(s.list(s.oneOf(["stopped", "warned"]))),
    delivered: s.list(s.text),
  }),
  jobLogKept: s.record<Kind<"jobLogKept">>({ type: s.literal("jobLogKept"), jobId, atMs, lines: s.bytes }),
  jobDiscarded: s.record<Kind<"jobDiscarded">>({ type: s.literal("jobDiscarded"), jobId, atMs }),
  fleetChanged: s.record<Kind<"fleetChanged">>({
    type: s.literal("fleetChanged"),
    atMs,
    joined: s.list(s.name),
    left: s.list(s.name),
    drained: s.optional(s.list(s.name)),
  }),
  membersChanged: s.record<Kind<"membersChanged">>({
    type: s.literal("membersChanged"),
    atMs,
    members: memberList,
    joining: s.optional(member),
  }),
  accessChanged: s.record<Kind<"accessChanged">>({
    type: s.literal("accessChanged"),
    atMs,
    change: accessChange,
    by,
  }),
  reignBegan: s.record<Kind<"reignBegan">>({
    type: s.literal("reignBegan"),
    atMs,
    leader: s.name,
    clusterId: s.name,
  }),
};

const command = s.variant<Command>("type", Object.values<s.SchemaOf<Command>>(kinds as never));

/** Returns why this build cannot apply an encoded command, or undefined if it can. */
export function commandProblem(bytes: unknown): string | undefined {
  const plain = plainCommand(bytes);
  if (plain === undefined) return "it is not a command";
  return isKnown(plain) ? issueOf(plain) : unknownText(plain);
}

/**
 * Whether a replica may accept these bytes as a command. A known kind must match its schema. An unknown kind
 * may come from a newer build and is accepted, because voting does not need its meaning. A replica that has
 * to apply it stops.
 */
export function isCommand(bytes: unknown, trail?: string[]): boolean {
  const plain = plainCommand(bytes);
  if (plain === undefined) return false;
  const issue = isKnown(plain) ? issueOf(plain) : undefined;
  if (issue !== undefined) trail?.push(issue);
  return issue === undefined;
}

interface Typed {
  readonly type: string;
}

function plainCommand(bytes: unknown): Typed | undefined {
  if (!(bytes instanceof Uint8Array)) return undefined;
  try {
    const plain: Partial<Typed> = decodeCommand(bytes);
    return typeof plain.type === "string" ? (plain as Typed) : undefined;
  } catch {
    return undefined;
  }
}

function isKnown({ type }: Typed): boolean {
  return Object.hasOwn(kinds, type);
}

function unknownText({ type }: Typed): string {
  return `a command of the unknown kind "${type.slice(0, 40)}"`;
}

function issueOf(plain: Typed): string | undefined {
  const result = v.safeParse(command, plain, { abortEarly: true });
  if (result.success) return undefined;
  const [issue] = result.issues;
  const path = issue.path?.map((item) => String(item.key)).join(".") ?? "";
  return `a "${plain.type}" command that differs at "${path.slice(0, 80)}": ${issue.message.slice(0, 120)}`;
}
