/**
 * Builds the job table of a cluster that replaces another one, from a backup or from a surviving replica.
 *
 * The old cluster may have kept running for a while, so the files of unfinished jobs are in an unknown state.
 * Those jobs start over, unless their commit is decided, which is idempotent. A job that replaces an output
 * or writes to a sink may already have done so, and later jobs may have written there since. It is paused,
 * for a person to decide. So are all schedules, whose next due times may already have had their runs.
 */

import { isUpdate } from "@fanfold/job";
import { JobRecord } from "./job-record.js";
import type { JobTable } from "./job-table.js";
import type { Member } from "./roster.js";
import { type JobSnapshot, type TableSnapshot, takeJob } from "./table-snapshot.js";

export function successorTable(
  table: JobTable,
  clusterId: string,
  member: Member,
  nowMs: number,
): TableSnapshot {
  // The former cluster may have run any due time since the backup, including those that were waiting.
  const schedules = table.schedules.all().map(({ queue: _queue, current: _current, ...schedule }) => ({
    pausedBy: "a restore",
    ...schedule,
    unrecordedUntilMs: nowMs,
  }));
  return {
    ...table.toSnapshot(),
    clusterId,
    formerClusters: [...table.formerClusters, ...(table.clusterId === null ? [] : [table.clusterId])],
    roster: { version: 1, members: [member] },
    fleet: [],
    ...(schedules.length === 0 ? {} : { schedules }),
    jobs: [...table.jobs()].map(successorJob),
  };
}

function successorJob(job: JobRecord): JobSnapshot {
  if (job.isFinished || job.state === "committing") {
    // Rename the workers in the job's record, because they keep their ids but delete their map outputs when
    // they join the new cluster.
    return { ...takeJob(job), workers: job.workers.map((_, index) => `former-worker-${index}`) };
  }
  const fresh = new JobRecord(job.id, job.key, job.spec, job.submittedMs);
  const { options, sinks = [] } = job.spec;
  const mayOverwrite = isUpdate(options) || sinks.length > 0;
  if (job.state === "paused" || mayOverwrite) fresh.state = "paused";
  return takeJob(fresh);
}
