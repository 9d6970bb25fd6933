/** Messages about schedules. */
import type {
  CheckResult,
  JobSpec,
  NextTiming,
  RunSummary,
  ScheduleChange,
  ScheduleSummary,
  SecretsRef,
} from "@fanfold/scheduler";
import * as s from "../schemas/schemas.js";

export const scheduleActions = ["pause", "resume", "run", "delete"] as const;

/** `run` starts a run now, in addition to those that are due. */
export type ScheduleAction = (typeof scheduleActions)[number];

/** Each of these requests is answered with `schedules`. */
export type ScheduleRequest =
  /** Creates or replaces a schedule, whose bundle is stored. */
  | {
      readonly type: "setSchedule";
      readonly name: string;
      readonly cron: string;
      readonly timeZone: string;
      readonly after?: string;
      readonly spec: JobSpec;
    }
  /** Changes only what is given. The secrets, which are stored, are added to the schedule's. */
  | {
      readonly type: "updateSchedule";
      readonly name: string;
      readonly cron?: string;
      readonly timeZone?: string;
      readonly after?: string;
      readonly secrets?: SecretsRef;
    }
  /** Asks for one schedule with its runs. */
  | { readonly type: "getSchedule"; readonly name: string }
  /** `key` is the idempotency key of the job that `run` starts. */
  | {
      readonly type: "changeSchedule";
      readonly name: string;
      readonly action: ScheduleAction;
      readonly key?: string;
    }
  | { readonly type: "listSchedules" };

/** All schedules, or the one that a request has changed. A deleted schedule is shown as it was. */
export interface SchedulesResult {
  readonly type: "schedules";
  readonly schedules: readonly ScheduleSummary[];
}

type Request<T> = Extract<ScheduleRequest, { type: T }>;

const timing = { cron: s.path, timeZone: s.path, after: s.optional(s.name) };
const nextTiming = { ...timing, nextMs: s.orNull(s.whole) };

export const scheduleRequests: readonly s.SchemaOf<ScheduleRequest>[] = [
  s.record<Request<"setSchedule">>({
    type: s.literal("setSchedule"),
    name: s.name,
    ...timing,
    spec: s.jobSpec,
  }),
  s.record<Request<"updateSchedule">>({
    type: s.literal("updateSchedule"),
    name: s.name,
    cron: s.optional(s.path),
    timeZone: s.optional(s.path),
    after: s.optional(s.name),
    secrets: s.optional(s.secretsRef),
  }),
  s.record<Request<"getSchedule">>({ type: s.literal("getSchedule"), name: s.name }),
  s.record<Request<"changeSchedule">>({
    type: s.literal("changeSchedule"),
    name: s.name,
    action: s.oneOf(scheduleActions),
    key: s.optional(s.text),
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
  durationMs: s.orNull(s.amount),
  newFiles: s.orNull(s.whole),
  rows: s.amount,
  files: s.whole,
  skippedRecords: s.whole,
  skippedFiles: s.whole,
  skippedPaths: s.list(s.text),
  checks: s.list(checkResult),
  messages: s.list(s.text),
});

const scheduleSummary = s.record<ScheduleSummary>({
  name: s.name,
  ...timing,
  isOrphaned: s.optional(s.literalTrue),
  followers: s.optional(s.list(s.name)),
  secrets: s.optional(s.orNull(s.list(s.text))),
  runs: s.optional(s.list(runSummary)),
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
});

export const schedulesResult: s.SchemaOf<SchedulesResult> = s.record<SchedulesResult>({
  type: s.literal("schedules"),
  schedules: s.list(scheduleSummary),
});

type Change<T> = Extract<ScheduleChange, { type: T }>;

export const scheduleChange: s.SchemaOf<ScheduleChange> = s.variant<ScheduleChange>("type", [
  s.record<Change<"set">>({ type: s.literal("set"), ...nextTiming, spec: s.jobSpec }),
  s.record<Change<"update">>({
    type: s.literal("update"),
    timing: s.optional(s.record<NextTiming>(nextTiming)),
    secrets: s.optional(s.secretsRef),
    mergedWith: s.optional(s.digest),
  }),
  s.record<Change<"pause" | "delete">>({ type: s.oneOf(["pause", "delete"]) }),
  s.record<Change<"resume" | "rewind">>({ type: s.oneOf(["resume", "rewind"]), nextMs: s.orNull(s.whole) }),
]);
