/** Checks the fields of a table snapshot, from disk or from a peer, in case one was changed without raising the format. */
import { FanfoldError } from "@fanfold/job";
import type { ColumnsSnapshot, JobSnapshot, StageSnapshot, TableSnapshot } from "./table-snapshot.js";

/** The compiler checks each list against its type. */
type Fields<T> = { readonly [K in keyof Required<T>]: undefined extends T[K] ? "optional" : "required" };

const tableFields: Fields<TableSnapshot> = {
  version: "required",
  clusterId: "required",
  fleet: "required",
  jobs: "required",
  finished: "required",
  roster: "optional",
  formerClusters: "optional",
  access: "optional",
  schedules: "optional",
  notices: "optional",
};

const jobFields: Fields<JobSnapshot> = {
  id: "required",
  key: "required",
  spec: "required",
  submittedMs: "required",
  state: "required",
  isPlanned: "required",
  splits: "required",
  partitions: "required",
  stages: "required",
  workers: "required",
  counters: "required",
  skips: "required",
  error: "required",
  manifest: "required",
  participants: "required",
  preparedMs: "required",
  plannedMs: "required",
  committedMs: "required",
  finishedMs: "required",
  isKept: "required",
  firstVersion: "required",
  publicationRound: "required",
  rollbacks: "required",
  replans: "required",
  workerRelease: "required",
  warnings: "optional",
  storage: "optional",
  coalescesUpTo: "optional",
  stoppedBy: "optional",
  resumedMs: "optional",
  lastLines: "optional",
};

const stageFields: Fields<StageSnapshot> = {
  tasks: "required",
  done: "required",
  won: "required",
  failedAttempts: "required",
  lostAttempts: "required",
  remade: "required",
  backupsWon: "required",
  startedMs: "required",
  finishedMs: "required",
  failures: "required",
  fetchFailures: "required",
  fetchRounds: "required",
  inputsVersion: "required",
  keySamples: "required",
  boundaries: "required",
  metrics: "required",
  columns: "required",
  isSkipped: "required",
  isDropped: "required",
  hasPieceFiles: "required",
  isCoalesced: "required",
  observed: "required",
  pieces: "optional",
  sizes: "optional",
  warnings: "optional",
};

const columnFields: Fields<ColumnsSnapshot> = {
  length: "required",
  state: "required",
  attempt: "required",
  epoch: "required",
  worker: "required",
  segmentBytes: "required",
  segmentPath: "required",
  replica: "required",
  replicaPath: "required",
  segmentDigest: "required",
  outputs: "required",
  contributions: "required",
};

/**
 * Rejects an incompatible snapshot before it is used. A missing field would give this replica a state that no
 * other has.
 *
 * @throws `FORMAT_UNSUPPORTED`
 */
export function checkSnapshot(snapshot: TableSnapshot): void {
  checkFields("the job table's snapshot", snapshot, tableFields);
  for (const job of snapshot.jobs) {
    checkFields("a job in the job table's snapshot", job, jobFields);
    for (const stage of job.stages) {
      checkFields("a stage in the job table's snapshot", stage, stageFields);
      checkFields("a stage's tasks in the job table's snapshot", stage.columns, columnFields);
    }
  }
}

function checkFields(what: string, given: object, fields: Readonly<Record<string, string>>): void {
  const missing = Object.keys(fields).find(
    (field) => fields[field] === "required" && !Object.hasOwn(given, field),
  );
  const unknown = Object.keys(given).find((field) => !Object.hasOwn(fields, field));
  if (missing === undefined && unknown === undefined) return;
  const how =
    missing === undefined ? `has "${unknown}", which is unknown to this build` : `lacks "${missing}"`;
  throw new FanfoldError("FORMAT_UNSUPPORTED", `${what} ${how}`);
}
