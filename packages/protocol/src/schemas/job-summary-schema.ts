/** The schema of `JobSummary`. */
import type { StoreUsage } from "@fanfold/job";
import type { JobSummary } from "@fanfold/scheduler";
import { load } from "./basis-schema.js";
import { manifestFiles, manifestSummary } from "./publication-schemas.js";
import * as s from "./schemas.js";

type Stage = JobSummary["stages"][number];

export const storeUsage: s.SchemaOf<StoreUsage> = s.record<StoreUsage>({
  requests: s.amount,
  retries: s.amount,
  bytesRead: s.amount,
  bytesWritten: s.amount,
  waitMs: s.amount,
});

const stage = s.record<Stage>({
  id: s.whole,
  kind: s.oneOf(["sample", "map", "reduce"]),
  name: s.optional(s.path),
  within: s.optional(s.list(s.text)),
  isSkipped: s.optional(s.literalTrue),
  tasks: s.whole,
  pieces: s.optional(s.list(s.whole)),
  isCoalesced: s.optional(s.literalTrue),
  done: s.whole,
  share: s.amount,
  heldUp: s.optional(
    s.record<NonNullable<Stage["heldUp"]>>({
      code: s.oneOf(["unmetNeed", "resourcesBusy", "maxSlots", "noReachableWorker", "waitsForStage"]),
      text: s.text,
    }),
  ),
  running: s.whole,
  failed: s.whole,
  lost: s.whole,
  remade: s.whole,
  outputsLost: s.optional(s.whole),
  backups: s.whole,
  backupsWon: s.whole,
  slowWorkers: s.list(s.record<Stage["slowWorkers"][number]>({ workerId: s.name, slowness: s.amount })),
  recordsIn: s.amount,
  bytesIn: s.amount,
  recordsOut: s.amount,
  bytesOut: s.amount,
  recordsInPerSecond: s.amount,
  bytesInPerSecond: s.amount,
  calls: s.optional(
    s.record<NonNullable<Stage["calls"]>>({ called: s.amount, cached: s.amount, retried: s.amount }),
  ),
  incremental: s.optional(
    s.record<NonNullable<Stage["incremental"]>>({
      reused: s.amount,
      ran: s.numbersByName,
      ranInDetail: s.optional(s.numbersByName),
    }),
  ),
  mostlyWaits: s.optional(s.literalTrue),
  metrics: s.numbersByName,
  startedMs: s.orNull(s.amount),
  finishedMs: s.orNull(s.amount),
});

type SerialTime = NonNullable<JobSummary["serialTime"]>;

const serialTime = s.record<SerialTime>({
  jobMs: s.amount,
  commitMs: s.amount,
  sinks: s.list(s.text),
  stages: s.list(
    s.record<SerialTime["stages"][number]>({
      stage: s.whole,
      ms: s.amount,
      slots: s.whole,
      slowestMs: s.amount,
      usualMs: s.orNull(s.amount),
      sizeRatio: s.amount,
      layout: s.oneOf(["splits", "keys", "files", "noGroups", "oneTask"]),
      key: s.optional(s.text),
    }),
  ),
});

export const jobSummary: s.SchemaOf<JobSummary> = s.record<JobSummary>({
  id: s.name,
  name: s.name,
  owner: s.optional(s.text),
  schedule: s.optional(s.scheduledRun),
  stoppedBy: s.optional(s.text),
  rollbacks: s.optional(s.whole),
  state: s.oneOf(["pending", "running", "paused", "committing", "succeeded", "failed", "cancelled"]),
  commit: s.orNull(s.oneOf(["preparing", "decided"])),
  out: s.orNull(s.path),
  stages: s.list(stage),
  counters: s.numbersByName,
  slotsWanted: s.optional(s.whole),
  serialTime: s.optional(serialTime),
  needsNewerWorkers: s.optional(s.flag),
  awaitedLock: s.optional(s.record<NonNullable<JobSummary["awaitedLock"]>>({ out: s.text, heldBy: s.text })),
  skippedRecords: s.whole,
  storeUsage: s.optional(storeUsage),
  skippedFiles: s.optional(s.whole),
  warnings: s.optional(s.list(s.text)),
  warningCodes: s.optional(s.list(s.name)),
  outputs: manifestFiles,
  manifest: s.orNull(manifestSummary),
  error: s.orNull(s.errorReport),
  load: s.optional(load),
  isRepeat: s.optional(s.literalTrue),
  keptUntilMs: s.optional(s.amount),
  times: s.record<JobSummary["times"]>({
    submittedMs: s.amount,
    plannedMs: s.orNull(s.amount),
    committedMs: s.orNull(s.amount),
    finishedMs: s.orNull(s.amount),
  }),
});
