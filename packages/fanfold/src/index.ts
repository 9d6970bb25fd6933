export type {
  ClusterEvent,
  ClusterReplica,
  ClusterSummary,
  ClusterWorker,
  JobLogEntry,
} from "@fanfold/protocol";
export type {
  CommitStep,
  JobSummary,
  PublishedFile,
  RunSummary,
  ScheduleSummary,
  ShownJobState as JobState,
  StageSummary,
} from "@fanfold/scheduler";
export {
  defineStore,
  type InputStore,
  ObjectMissing,
  ObjectReplaced,
  type ObjectStore,
  type StoreDefinition,
  type StoredObject,
  type Upload,
  type UploadedPart,
} from "@fanfold/stores";
export { securedBy } from "@fanfold/transport";
export type { ClientHandlers, ClientOptions } from "./client/coordinator-client.js";
export { fetchJob, type ReplayedJob } from "./client/fetch-job.js";
export type { JobEvent } from "./client/job-events.js";
export { type JobResult, JobRun, type JobRunOptions } from "./client/job-run.js";
export { LocalCluster, type LocalClusterOptions } from "./client/local-cluster.js";
export { type ResumeOptions, resumeJob } from "./client/resume-job.js";
export { type RetryOptions, retryJob } from "./client/retry-job.js";
export { type RemoteOptions, type RunOptions, runJob, submitJob } from "./client/run-job.js";
export {
  changeSchedule,
  type FollowerOptions,
  getSchedule,
  listSchedules,
  type ScheduleOptions,
  type ScheduleUpdate,
  scheduleJob,
  updateSchedule,
} from "./client/schedules.js";
export { stepRows } from "./client/step-rows.js";
export {
  type CoordinatorConfig,
  type DaemonConfig,
  defineConfig,
  type FanfoldConfig,
  type WorkerConfig,
} from "./config.js";
export * from "./definitions.js";
export { isMain } from "./is-main.js";
export { from, repeat, saveAll, value } from "./library/from.js";
export { type Bundle, type BundleOptions, bundleJob } from "./submission/bundle-job.js";
export type { Submission, SubmitOptions } from "./submission/submission.js";
export type {
  ExplainedStage,
  ExplainOptions,
  JobExplanation,
} from "./workbench/explain-job.js";
export type { ExplainedStep } from "./workbench/explain-steps.js";
export type { ReplayedTask, ReplayOptions } from "./workbench/replay-task.js";
export type { StepOptions } from "./workbench/step-options.js";
export { explainJob, replayTask, startTrial } from "./workbench/workbench.js";
