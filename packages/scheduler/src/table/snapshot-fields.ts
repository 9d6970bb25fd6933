/**
 * Checks that a table snapshot, from disk or from a peer, fits this build. It checks the fields as well as
 * the format number, in case a field was changed without raising the format.
 */
import { FanfoldError } from "@fanfold/job";
import {
  type ColumnsSnapshot,
  type JobSnapshot,
  type StageSnapshot,
  type TableSnapshot,
  tableFormatsRead,
} from "./table-snapshot.js";

const tableOptions: { readonly [K in TableOption]: true } = {
  roster: true,
  formerClusters: true,
  access: true,
  schedules: true,
  notices: true,
};
type TableOption = "roster" | "formerClusters" | "access" | "schedules" | "notices";

const tableFields: { readonly [K in keyof Omit<TableSnapshot, TableOption>]: true } = {
  version: true,
  clusterId: true,
  fleet: true,
  jobs: true,
  finished: true,
};

const jobFields: { readonly [K in keyof Required<Omit<JobSnapshot, JobOption>>]: true } = {
  id: true,
  key: true,
  spec: true,
  submittedMs: true,
  state: true,
  isPlanned: true,
  splits: true,
  partitions: true,
  stages: true,
  workers: true,
  counters: true,
  skips: true,
  error: true,
  manifest: true,
  participants: true,
  preparedMs: true,
  plannedMs: true,
  committedMs: true,
  finishedMs: true,
};

/** Fields that only some jobs have. */
const jobOptionalFields: { readonly [K in JobOption]: true } = {
  isKept: true,
  warnings: true,
  firstVersion: true,
  publicationRound: true,
  rollbacks: true,
  replans: true,
  workerRelease: true,
  storage: true,
  coalescesUpTo: true,
  stoppedBy: true,
  resumedMs: true,
  lastLines: true,
};
type JobOption =
  | "isKept"
  | "warnings"
  | "firstVersion"
  | "publicationRound"
  | "rollbacks"
  | "replans"
  | "workerRelease"
  | "storage"
  | "coalescesUpTo"
  | "stoppedBy"
  | "resumedMs"
  | "lastLines";

const stageFields: { readonly [K in keyof Required<Omit<StageSnapshot, StageOption>>]: true } = {
  tasks: true,
  done: true,
  won: true,
  failedAttempts: true,
  lostAttempts: true,
  remade: true,
  backupsWon: true,
  startedMs: true,
  finishedMs: true,
  failures: true,
  fetchFailures: true,
  fetchRounds: true,
  inputsVersion: true,
  keySamples: true,
  boundaries: true,
  metrics: true,
  columns: true,
};

/** Fields that only some stages have. */
const stageOptions: { readonly [K in StageOption]: true } = {
  isSkipped: true,
  isDropped: true,
  pieces: true,
  hasPieceFiles: true,
  isCoalesced: true,
  sizes: true,
  observed: true,
  warnings: true,
};
type StageOption =
  "isSkipped" | "isDropped" | "pieces" | "hasPieceFiles" | "isCoalesced" | "sizes" | "observed" | "warnings";

const columnFields: { readonly [K in keyof ColumnsSnapshot]: true } = {
  length: true,
  state: true,
  attempt: true,
  epoch: true,
  worker: true,
  segmentBytes: true,
  segmentPath: true,
  replica: true,
  replicaPath: true,
  segmentDigest: true,
  outputs: true,
  contributions: true,
};

/**
 * Rejects an incompatible snapshot before it is used. A missing field would give this replica a state that no
 * other has.
 *
 * @throws `FORMAT_UNSUPPORTED`
 */
export function checkSnapshot(snapshot: TableSnapshot): void {
  if (!tableFormatsRead.includes(snapshot?.version)) {
    const message = `the job table's snapshot has format ${String(snapshot?.version)}, and this build reads ${tableFormatsRead.join(" and ")}`;
    throw new FanfoldError("FORMAT_UNSUPPORTED", message);
  }
  checkFields("the job table's snapshot", snapshot, tableFields, tableOptions);
  for (const job of snapshot.jobs) {
    checkFields("a job in the job table's snapshot", job, jobFields, jobOptionalFields);
    for (const stage of job.stages) {
      checkFields("a stage in the job table's snapshot", stage, stageFields, stageOptions);
      checkFields("a stage's tasks in the job table's snapshot", stage.columns, columnFields);
    }
  }
}

function checkFields(
  what: string,
  given: object,
  fields: Readonly<Record<string, true>>,
  options: Readonly<Record<string, true>> = {},
): void {
  const missing = Object.keys(fields).find((field) => !Object.hasOwn(given, field));
  const unknown = Object.keys(given).find(
    (field) => !Object.hasOwn(fields, field) && !Object.hasOwn(options, field),
  );
  if (missing === undefined && unknown === undefined) return;
  const how =
    missing === undefined ? `has "${unknown}", which is unknown to this build` : `lacks "${missing}"`;
  throw new FanfoldError("FORMAT_UNSUPPORTED", `${what} ${how}`);
}
