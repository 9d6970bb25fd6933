/**
 * The jobs that write a Delta table. Each leaves a `txn` action, by which it recognizes its own commit. A checkpoint keeps only the
 * latest of those, and those of running jobs. Another job cannot commit twice, because a commit needs the job's staging.
 */
import { FanfoldError } from "@fanfold/job";
import { type PublishRequest, siteOf } from "@fanfold/tables";
import type { Action } from "./actions.js";
import { Snapshot } from "./snapshot.js";
import { parentOfTable } from "./table-paths.js";

const transactionsKept = 100;
const jobIdPattern = String.raw`j[a-z\d]{8,9}[a-f\d]{10}|[a-f\d]{8}(?:-[a-f\d]{4}){3}-[a-f\d]{12}`;
const jobTransaction = new RegExp(`^fanfold-(?:${jobIdPattern})$`);
const jobFile = new RegExp(String.raw`(?:^|/)part-(${jobIdPattern})-(?:[a-f\d]{20}-)?\d{5,}\.parquet$`);

export function transactionOf(jobId: string): string {
  return `fanfold-${jobId}`;
}

/** Returns the job that wrote a data file; undefined for a file of another program. */
export function jobOfFile(name: string): string | undefined {
  return jobFile.exec(name)?.[1];
}

/** Returns the jobs that may still commit to a table. Their output is its folder or, for a pipeline, the parent of that. */
export async function runningJobs(root: string): Promise<readonly string[]> {
  const parent = parentOfTable(root);
  const outs = parent === undefined ? [root] : [root, parent];
  return (await Promise.all(outs.map(async (out) => (await siteOf(out)).staging.jobs()))).flat();
}

/** Returns the ids of the transactions that a checkpoint leaves out. */
export async function expiredTransactions(snapshot: Snapshot): Promise<ReadonlySet<string>> {
  const older = transactionsOf(snapshot).slice(transactionsKept);
  // Without the permission to list the parent folder, any job may be running.
  const running = older.length === 0 ? [] : await runningJobs(snapshot.root).catch(() => undefined);
  const expired = new Set(running && older.map(({ appId }) => appId));
  for (const jobId of running ?? []) expired.delete(transactionOf(jobId));
  return expired;
}

/** Returns the latest version of a table, or an earlier one if only that still has the job's transaction. */
export async function snapshotFor(root: string, { jobId, createdAt }: PublishRequest): Promise<Snapshot> {
  const latest = await Snapshot.of(root);
  let snapshot = latest;
  while (!snapshot.hasTransaction(transactionOf(jobId))) {
    const knownSinceMs = transactionsOf(snapshot)[transactionsKept - 1]?.lastUpdated ?? 0;
    if (knownSinceMs < Date.parse(createdAt) || snapshot.checkpoint < transactionsKept) return latest;
    try {
      snapshot = await Snapshot.of(root, snapshot.checkpoint - 1);
    } catch (error) {
      if (FanfoldError.from(error).code === "INPUT_NOT_FOUND") return latest;
      throw error;
    }
  }
  return snapshot;
}

/** Returns the transactions of jobs, newest first. */
function transactionsOf(snapshot: Snapshot): NonNullable<Action["txn"]>[] {
  return snapshot
    .transactions()
    .filter(({ appId }) => jobTransaction.test(appId))
    .sort((one, other) => (other.lastUpdated ?? 0) - (one.lastUpdated ?? 0));
}
