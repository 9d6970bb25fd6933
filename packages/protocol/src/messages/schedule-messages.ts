/** Messages about schedules. */
import type {
  CheckResult,
  DueTimeSummary,
  JobSpec,
  NextTiming,
  RunPolicy,
  RunSummary,
  ScheduleChange,
  ScheduleSummary,
  SecretsRef,
} from "@fanfold/scheduler";
import * as s from "../schemas/schemas.js";

export const scheduleActions = ["pause", "resume", "run", "delete", "cancel"] as const;

/** `run` starts a run now. `cancel` ends a backfill. */
export type ScheduleAction = (typeof scheduleActions)[number];

/** The days of a backfill, such as `2027-03-01`, or the names of periods. Both are included. */
export interface BackfillDays {
  readonly from: string;
  readonly to: string;
  /** Allows runs that add their rows again, or replace a whole output. */
  readonly isConfirmed: boolean;
}

/** Each of these requests is answered with `schedules`. */
export type ScheduleRequest =
  /** Creates or replaces a schedule, whose bundle is stored. */
  | {
      readonly type: "setSchedule";
      readonly name: string;
      readonly cron: string;
      readonly timeZone: string;
      readonly after?: string;
      readonly policy?: RunPolicy;
      readonly spec: JobSpec;
    }
  /** Changes only what is given. The secrets, which are stored, are added to the schedule's. */
  | {
      readonly type: "updateSchedule";
      readonly name: string;
      readonly cron?: string;
      readonly timeZone?: string;
      readonly after?: string;
      readonly policy?: RunPolicy;
      readonly secrets?: SecretsRef;
    }
  /** Asks for one schedule with its runs. */
  | { readonly type: "getSchedule"; readonly name: string }
  /** `key` is the idempotency key of the job or the backfill that `run` starts. */
  | {
      readonly type: "changeSchedule";
      readonly name: string;
      readonly action: ScheduleAction;
      readonly key?: string;
      readonly backfill?: BackfillDays;
      /** Allows a single run that could add rows again. */
      readonly isConfirmed?: true;
    }
  | { readonly type: "listSchedules" };

/** All schedules, or the one that a request has changed. A deleted schedule is shown as it was. */
export interface SchedulesResult {
  readonly type: "schedules";
  readonly schedules: readonly ScheduleSummary[];
}

type Request<T> = Extract<ScheduleRequest, { type: T }>;

const timing = { cron: s.path, timeZone: s.path, after: s.optional(s.name) };
const dueTimes = s.optional(s.list(s.whole));
const nextTiming = { ...timing, nextMs: s.orNull(s.whole), owed: dueTimes, missed: dueTimes };
const policyFields = { catchUp: s.optional(s.flag), retryForMs: s.optional(s.whole) };
const policy = s.optional(s.record<RunPolicy>(policyFields));

export const scheduleRequests: readonly s.SchemaOf<ScheduleRequest>[] = [
  s.record<Request<"setSchedule">>({
    type: s.literal("setSchedule"),
    name: s.name,
    ...timing,
    policy,
    spec: s.jobSpec,
  }),
  s.record<Request<"updateSchedule">>({
    type: s.literal("updateSchedule"),
    name: s.name,
    cron: s.optional(s.path),
    timeZone: s.optional(s.path),
    after: s.optional(s.name),
    policy,
    secrets: s.optional(s.secretsRef),
  }),
  s.record<Request<"getSchedule">>({ type: s.literal("getSchedule"), name: s.name }),
  s.record<Request<"changeSchedule">>({
    type: s.literal("changeSchedule"),
    name: s.name,
    action: s.oneOf(scheduleActions),
    key: s.optional(s.text),
    backfill: s.optional(s.record<BackfillDays>({ from: s.name, to: s.name, isConfirmed: s.flag })),
    isConfirmed: s.optional(s.literalTrue),
  }),
  s.record<Request<"listSchedules">>({ type: s.literal("listSchedules") }),
];

const jobState = s.oneOf(["pending", "running", "paused", "committing", "succeeded", "failed", "cancelled"]);

const checkResult = s.record<CheckResult>({
  name: s.text,
  rows: s.amount,
  brokenRules: s.amount,
  rules: s.list(s.record<CheckResult["rules"][number]>({ rule: s.text, failedRows: s.amount })),
});

const runSummary = s.record<RunSummary>({
  jobId: s.name,
  state: jobState,
  dueMs: s.whole,
  period: s.optional(s.name),
  trigger: s.optional(s.oneOf(["backfill", "retry", "user"])),
  inputs: s.optional(s.list(s.text)),
  durationMs: s.orNull(s.amount),
  newFiles: s.orNull(s.whole),
  rowsBehind: s.optional(s.whole),
  rows: s.amount,
  files: s.whole,
  skippedRecords: s.whole,
  skippedFiles: s.whole,
  skippedPaths: s.list(s.text),
  checks: s.list(checkResult),
  messages: s.list(s.text),
});

const dueTimeSummary = s.record<DueTimeSummary>({
  dueMs: s.whole,
  day: s.name,
  period: s.optional(s.name),
  retryMs: s.optional(s.whole),
  isOpen: s.optional(s.literalTrue),
  state: s.oneOf(["succeeded", "failed", "missed", "waiting", "running"]),
  jobId: s.optional(s.name),
});

const scheduleSummary = s.record<ScheduleSummary>({
  name: s.name,
  ...timing,
  isOrphaned: s.optional(s.literalTrue),
  followers: s.optional(s.list(s.name)),
  secrets: s.optional(s.orNull(s.list(s.text))),
  runs: s.optional(s.list(runSummary)),
  dueTimes: s.optional(s.list(dueTimeSummary)),
  backfill: s.optional(
    s.record<NonNullable<ScheduleSummary["backfill"]>>({ runs: s.whole, firstMs: s.whole, lastMs: s.whole }),
  ),
  period: s.optional(s.oneOf(["hour", "day", "month"])),
  open: s.optional(s.whole),
  leftOut: s.optional(s.whole),
  catchUp: s.optional(s.literalTrue),
  retryForMs: s.optional(s.whole),
  job: s.name,
  out: s.orNull(s.path),
  owner: s.text,
  state: s.oneOf(["active", "paused", "revoked"]),
  pausedBy: s.orNull(s.text),
  createdMs: s.amount,
  nextMs: s.orNull(s.whole),
  lastRun: s.orNull(
    s.record<NonNullable<ScheduleSummary["lastRun"]>>({
      jobId: s.name,
      state: jobState,
    }),
  ),
  lastSuccessMs: s.orNull(s.amount),
  rowsBehind: s.optional(s.whole),
});

export const schedulesResult: s.SchemaOf<SchedulesResult> = s.record<SchedulesResult>({
  type: s.literal("schedules"),
  schedules: s.list(scheduleSummary),
});

type Change<T> = Extract<ScheduleChange, { type: T }>;

export const scheduleChange: s.SchemaOf<ScheduleChange> = s.variant<ScheduleChange>("type", [
  s.record<Change<"set">>({
    type: s.literal("set"),
    ...nextTiming,
    ...policyFields,
    spec: s.jobSpec,
    isNewOutput: s.optional(s.literalTrue),
    unkeyedUntilMs: s.optional(s.whole),
  }),
  s.record<Change<"update">>({
    type: s.literal("update"),
    timing: s.optional(s.record<NextTiming>(nextTiming)),
    policy,
    secrets: s.optional(s.secretsRef),
    mergedWith: s.optional(s.digest),
  }),
  s.record<Change<"pause" | "delete">>({ type: s.oneOf(["pause", "delete"]) }),
  s.record<Change<"cancel">>({ type: s.literal("cancel"), missed: dueTimes }),
  s.record<Change<"drop">>({ type: s.literal("drop"), dueMs: s.whole, isRepeat: s.optional(s.literalTrue) }),
  s.record<Change<"backfill">>({
    type: s.literal("backfill"),
    dueTimes: s.list(s.whole),
    revision: s.name,
    key: s.text,
    isUnconfirmed: s.optional(s.literalTrue),
  }),
  s.record<Change<"resume" | "rewind" | "skip">>({
    type: s.oneOf(["resume", "rewind", "skip"]),
    nextMs: s.orNull(s.whole),
    missed: dueTimes,
  }),
]);
