export type { CertificateWish, Issuer } from "./admin/enrolment.js";
export {
  hasLog,
  hasMembers,
  readSurvivor,
  type Survivor,
  tableOfBackup,
  writeSuccessor,
} from "./admin/successor-folder.js";
export { BundleStore } from "./bundles/bundle-store.js";
export type { Caller } from "./clients/ownership.js";
export { Coordinator } from "./coordinator.js";
export type { LogFile, LogFiles } from "./disk/log-files.js";
export { replicasMax } from "./log/member-changes.js";
export type { NodeLog } from "./ports.js";
export { DueTimes } from "./schedules/due-times.js";
export type { NotifyOptions } from "./schedules/notifier.js";
export { periodName } from "./schedules/periods.js";
export { dueTimeOf, dueTimeParam, paramsOfRun } from "./schedules/run-params.js";
export type { CoordinatorInside, CoordinatorWatcher, JobVerb, WatchedEvent } from "./watcher.js";
