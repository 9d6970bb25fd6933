export { type AttemptId, formatAttemptId, isSameAttempt, parseAttemptId } from "./attempt-id.js";
export { PhiAccrual } from "./health/phi-accrual.js";
export type { WorkerState, WorkerSummary } from "./health/worker-summary.js";
export { commitError, isCommitRetried, withEarlierTries } from "./leader/publication-failure.js";
export { Scheduler } from "./leader/scheduler.js";
export { areFew, serialMsMin } from "./leader/serial-time.js";
export { splitBatches } from "./leader/split-batches.js";
export {
  failedAttemptsMax,
  historyJobsMax,
  pageBytesDefault,
  queuedDueTimesMax,
  stallTimeoutMs,
  tasksPerStageMax,
} from "./limits.js";
export type {
  CheckStorage,
  CopyOutputs,
  Effect,
  ListInputs,
  MapOutputEntry,
  MapOutputHolder,
  PublicationWinner,
  PublishOutput,
  RequestOutcome,
  SendBoundaries,
  SendMapOutputs,
  StopReason,
} from "./messages/effect.js";
export { pageEnd, pagesOf } from "./messages/pages.js";
export type { Quarantine } from "./messages/quarantine.js";
export type {
  AttemptProgress,
  AttemptReport,
  LockWait,
  Reach,
  RunningAttempt,
  SchedulerInput,
  WorkerInfo,
} from "./messages/scheduler-input.js";
export type {
  AssignedRead,
  Planning,
  ReplicaTarget,
  TaskAssignment,
  WorkerAddress,
} from "./messages/task-assignment.js";
export {
  type AccessChange,
  type AccessList,
  accessEntriesMax,
  admissionRefusal,
  type Grant,
  type Invitation,
  type InvitedRole,
  invitedRoles,
} from "./table/access-list.js";
export { type CheckResult, checkResults } from "./table/check-results.js";
export type { Command, JobChange, ManifestSummary, PublishedFile } from "./table/command.js";
export {
  appends,
  catchesUp,
  mayUndo,
  needsEachRun,
  openDueTimes,
  outcomeAt,
  type QueuedDue,
  type RunPolicy,
  readyDue,
} from "./table/due-queue.js";
export { JobRecord } from "./table/job-record.js";
export {
  codeOf,
  isFinalState,
  type JobSource,
  type JobSpec,
  type JobState,
  type OutputEffect,
  outputEffectsOf,
  type PeriodUnit,
  type ScheduledRun,
  type SecretsRef,
  type SpecOptions,
  taskCacheOf,
  updatesOutput,
} from "./table/job-spec.js";
export { JobTable } from "./table/job-table.js";
export type { Notice, NoticeTopic } from "./table/notice-box.js";
export {
  foldersOf,
  mainParticipant,
  outputNamesOf,
  type Participant,
  type PublicationStep,
  participantsOf,
} from "./table/participants.js";
export { partitionCountOf, partitionsFor } from "./table/partition-count.js";
export { encodePartitionSizes, partitionsPerGroup, reportedSizes } from "./table/partition-sizes.js";
export { repeatedCallsRefusal } from "./table/replan-rules.js";
export { ranMetric, reusedMetric, reuseOf, type TaskReuse, taskReuse } from "./table/reuse-metrics.js";
export type { Member, Roster } from "./table/roster.js";
export type { NextTiming, ScheduleChange, Timing } from "./table/schedule-change.js";
export {
  type DueRun,
  type Schedule,
  scheduleRefusal,
  scheduleStateOf,
  unknownSchedule,
  withRecord,
} from "./table/schedule-list.js";
export {
  noteSkipped,
  type Skips,
  skipError,
  skippedBefore,
  skippedCounts,
  skippedUpTo,
} from "./table/skip-rules.js";
export { stageLabel } from "./table/stage-table.js";
export type { JobStorage, StorageView } from "./table/storage-view.js";
export { successorTable } from "./table/successor-table.js";
export type { TableEvent } from "./table/table-event.js";
export { type TableSnapshot, tableFormat } from "./table/table-snapshot.js";
export type {
  BatchWriter,
  FailedAttempt,
  FinishedAttempt,
  MapOutputRef,
  OutputCopy,
  OutputFile,
  Replan,
  SegmentReplica,
  SegmentSummary,
  TaskResult,
} from "./table/task-result.js";
export { segmentLayoutMark } from "./table/task-result.js";
export {
  type StoredCommand,
  tableFormatsRead,
  upgradeCommand,
  upgradeScheduleSpec,
} from "./table/upgrade-table.js";
export {
  assertResumable,
  assertRetriable,
  retriedJobId,
  retryKey,
  stepAfterFailure,
} from "./view/assert-retriable.js";
export { describeJob, shownState } from "./view/describe-job.js";
export { describeRuns, type RunSummary } from "./view/describe-runs.js";
export { type DueTimeSummary, describeSchedule, type ScheduleSummary } from "./view/describe-schedule.js";
export type {
  CommitStep,
  JobSummary,
  SerialStage,
  SerialTime,
  ShownJobState,
  StageSummary,
} from "./view/job-summary.js";
export { heavyKeyMetric, heavyPartitionMetric, keySkewOf } from "./view/skew-metrics.js";
