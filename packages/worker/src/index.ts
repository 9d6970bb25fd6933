export { decodeValue as decodeParams } from "@fanfold/records";
export { CoordinatorLink } from "./daemon/coordinator-link.js";
export { WorkerDaemon } from "./daemon/daemon.js";
export { DiskWatch } from "./daemon/disk-watch.js";
export { type FitnessSources, systemFitness } from "./daemon/fitness.js";
export { runInquired } from "./daemon/inquired-process.js";
export { RowInquiry } from "./daemon/row-inquiry.js";
export { SecretMask } from "./daemon/secret-mask.js";
export { startDiskThread } from "./daemon/start-disk-thread.js";
export { StoragePool } from "./daemon/storage-pool.js";
export { storageStarter } from "./daemon/storage-process.js";
export { DiskCalls } from "./disk/disk-calls.js";
export { forecastOf, stageHashesOf } from "./executor/code-inspection.js";
export { reportOf } from "./executor/error-report.js";
export { Executor, type ExecutorMeans, strayError } from "./executor/executor.js";
export { openJob } from "./executor/job-opening.js";
export { defaultExportOf, loadDefinition, loadExport, loadJob, resolveParams } from "./executor/load-job.js";
export { guestMemoryCheck } from "./executor/memory-guard.js";
export { outputPorts } from "./executor/output-ports.js";
export { batchWritersOf, planHere } from "./executor/plan-here.js";
export { assertOtherRows, isLive } from "./executor/repeated-rows.js";
export { withFileAdvice } from "./executor/retry-advice.js";
export { inputsOfRun } from "./executor/run-inputs.js";
export { watchedTask } from "./executor/watched-task.js";
export { scrubbedEnvironment } from "./executor-environment.js";
export { installationProblem } from "./executor-program.js";
export { hangCheckMs, hangChecksMax } from "./hang-reports.js";
export { pinVariables, unpinVariables } from "./job-variables.js";
export { defaultSlots, type SlotChoice } from "./pool/default-slots.js";
export { loadInlineExecutor } from "./pool/executor-code.js";
export { startExecutorEarly } from "./pool/executor-launch.js";
export type { PoolDependencies } from "./pool/executor-pool.js";
export { ExecutorsAhead, executorsEnded, startProfilableExecutor } from "./pool/executor-process.js";
export { loadOfFolder, readHostLoad, rssOf } from "./pool/host-load.js";
export type { NodeLog } from "./ports.js";
export { recordText } from "./record-trace.js";
export { inThisThread } from "./remote-calls.js";
export { abiMark, ownPlatform, packagesListedIn, packagesMark, versionAt } from "./sent/own-packages.js";
export { ArchiveBuilder, type ArchivePart, type SentTotals } from "./sent/pack-archive.js";
export {
  archiveDirOf,
  archivesNeeded,
  rootDeclaration,
  type SentFile,
  type SentList,
  type SentPackages,
  sentListOf,
  withSentList,
} from "./sent/sent-list.js";
export { linkFiles, unpackArchive } from "./sent/unpack-archive.js";
export { listInputs } from "./storage/list-inputs.js";
export { listJob } from "./storage/list-job.js";
export { type OutputService, outputService, publishOutput } from "./storage/output-service.js";
export { type Publication, publishAll } from "./storage/publish-all.js";
export { serveStorage } from "./storage/serve-storage.js";
export { storageInThisThread } from "./storage/storage-calls.js";
export { registerTableKinds } from "./table-kinds.js";
export type { WorkerEvent, WorkerInside, WorkerStatus, WorkerWatcher } from "./watcher.js";
export type { WorkerDependencies } from "./worker-options.js";
