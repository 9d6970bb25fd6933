export { BundleStore } from "./bundle-store.js";
export { Coordinator } from "./coordinator.js";
export type { CertificateWish, Issuer } from "./enrolment.js";
export type { LogFile, LogFiles } from "./log-files.js";
export { replicasMax } from "./member-changes.js";
export type { Caller } from "./ownership.js";
export type { NodeLog } from "./ports.js";
export {
  hasLog,
  hasMembers,
  readSurvivor,
  type Survivor,
  tableOfBackup,
  writeSuccessor,
} from "./successor-folder.js";
export type { CoordinatorInside, CoordinatorWatcher, JobVerb, WatchedEvent } from "./watcher.js";
