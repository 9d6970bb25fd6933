/** The limits and defaults of the scheduler, with their reasons. */
import type { Backoff } from "@fanfold/job";

/** How often a task whose code throws is tried by default. Hadoop and Spark have the same default. */
export const failedAttemptsMax = 4;

/**
 * Delays before the second, third and fourth try of a task after a transient error. Together they outlast the
 * restart of a database. Later tries wait as long as the last one.
 */
export const retryDelaysMs: readonly number[] = [500, 4_000, 8_000];

/**
 * How often a task's executor process may die before the job fails. It is larger than `failedAttemptsMax`, because
 * the task may not be at fault: other tasks may have used up the memory, for example. The job's `maxAttempts`
 * replaces it.
 */
export const executorExitsMax = 10;

/**
 * The default time without progress after which an attempt counts as hung; Hadoop has the same default. User
 * code that needs longer for one record can log a line now and then, which counts as progress.
 */
export const stallTimeoutMs = 600_000;

/**
 * After this many failed fetches, a map output counts as lost. A single failure may come from a reader with a
 * bad network.
 */
export const fetchFailuresMax = 3;

/**
 * The maximum number and total size of the map outputs in one copy request. The sender opens all their files
 * at once, and the copies count only when all have arrived.
 */
export const copyOutputsMax = 128;
export const copyBytesMax: number = 64 * 1024 * 1024;

/** The pause after a failed copy between two workers. It doubles with each further failure, up to the maximum. */
export const copyBackoff: Backoff = { firstMs: 500, maxMs: 60_000 };

/** How long a worker stays after a hand-over, so that running readers learn the new locations before the old ones fail. */
export const handOverLingerMs = 1_000;

/** How long a failed fetch is remembered as evidence against the fetching and the serving worker. */
export const unreachedWindowMs = 60_000;

/**
 * How often fetch failures may force a finished stage to run tasks again. A network that fails a fifth time is
 * assumed not to recover.
 */
export const fetchRoundsMax = 4;
/** How often a job is rolled back to one stage. After that, its workers are assumed to die faster than it can finish. */
export const rollbacksMax = 8;

/**
 * The maximum total number of failed fetches of one reduce task. It stops a task that reaches no worker, even
 * if no output is blamed for that.
 */
export const fetchFailuresPerTaskMax = 50;

/** How long a finished job is remembered, within the limits below. The oldest are forgotten first. */
export const historyMs: number = 30 * 24 * 3_600_000;

/**
 * The maximum number and size of the finished jobs that are remembered. Every log snapshot and every listing
 * of jobs contains them all.
 */
export const historyJobsMax = 2_000;
export const historyBytesMax: number = 16 * 1024 * 1024;

/** This many of the latest finished jobs are remembered whatever their age and size. */
export const historyJobsMin = 100;

/** This many of each schedule's latest runs are remembered whatever their age, in up to half of the history's limits. */
export const scheduleRunsKept = 20;

/** How long a failed pipeline keeps its results by default. */
export const keepMsDefault: number = 24 * 3_600_000;

/**
 * The maximum number of failed jobs that keep their results for a resume. Each needs a table of all its
 * tasks, and segments on the workers' disks. Jobs that fail beyond the limit keep nothing, so that earlier
 * ones keep their results for the promised time.
 */
export const keptJobsMax = 100;

/** The maximum number of schedules, and the total size of their specs. Every log snapshot contains them all. */
export const schedulesMax = 1_000;
export const scheduleBytesMax: number = 16 * 1024 * 1024;

/** How often a job is planned again. More would mean that its workers have different planners, and take turns. */
export const replansMax = 3;

/** The most due times that wait in one schedule, and so the largest backfill: five years of days, or 83 days of hours. */
export const queuedDueTimesMax = 2_000;
/** The number of a schedule's latest due times whose outcome is remembered: over a year of days. */
export const dueOutcomesMax = 400;

/** The pauses between the tries of a run, as shares of the time for which it is retried. They double from `first` to `longest`. */
export const runRetryPause: Readonly<Record<"first" | "longest" | "leastMs", number>> = {
  first: 1 / 256,
  longest: 1 / 8,
  leastMs: 1_000,
};

/** The maximum number of notifications that wait for an endpoint. The oldest are dropped first. */
export const noticesMax = 1_000;

/** The maximum length of the error message in a notification. */
export const noticeTextMax = 2_000;

/** The maximum number of checks that a notification names. */
export const noticeChecksMax = 10;

/** The maximum number of rows in a preview of a step. */
export const shownRowsMax = 1_000;

/** The maximum number of unfinished jobs. Each costs the leader a few kilobytes, and time in every round. */
export const unfinishedJobsMax = 10_000;

/** The maximum number of tasks per stage. The planner limits splits to the same number. */
export const tasksPerStageMax = 1_000_000;

/**
 * The maximum number of splits per log entry, so that a replica has checked it well before the leader resends
 * it.
 */
export const splitsPerCommandMax = 1_000;

/**
 * The maximum number of results per log entry, so that a replica has checked the entry well before the leader
 * resends it.
 */
export const resultsPerCommandMax = 1_000;

/**
 * The size of one page of a long list, in a message or a log entry. Its receiver validates it in a few
 * milliseconds.
 */
export const pageBytesDefault: number = 256 * 1024;

/** The maximum number of counters per job. Further names are dropped. */
export const counterNamesMax = 1_000;

/**
 * How often the commit or abort of an output folder or sink is tried before it is given up. The prepare step
 * is tried once.
 */
export const publicationTriesMax = 8;

/** The most failed appends that a commit step names, so that a long history keeps the order small. */
export const failedAppendsMax = 100;

/**
 * The pause between two tries of a commit or abort. All tries together give a disk or a service time to come
 * back.
 */
export const publicationRetryMs = 2_000;

/** How many skipped records an error names when there were too many. The attempts' files have all of them. */
export const skippedNamedMax = 5;

/** The maximum length of an error message or stack in the table. */
export const errorTextMax = 8_192;

/**
 * The longest time that a new leader waits for workers to report their attempts, before it assigns tasks. It stops
 * waiting once all workers in the log have reconnected. Waiting leaves slots idle, but not waiting would discard
 * running work.
 */
export const adoptionGraceMs = 3_000;

/**
 * The minimum time that planning waits for a worker to report how it sees the job's files. The worker gets no
 * task of the job before it answers.
 */
export const storageViewWaitMs = 10_000;

/** How many workers may try to list a job's input, when one fails or sees other storage than most. */
export const listersMax = 3;

/**
 * A job fails if, for this long, no connected worker has had access to its storage. The wait allows suitable
 * workers to restart.
 */
export const noStorageWaitMs = 30_000;

/** The default number of partitions per slot. Two rounds of reduce tasks even out partitions of unequal size. */
export const partitionsPerSlot = 2;

/** A large input gets a partition for each of these shares of a task's memory. Rows take more room there than in files. */
export const partitionMemoryShare = 0.5;

/** The input of a map task is not cut into slices smaller than this, whose fetch would cost more than their rows. */
export const sliceBytesMin: number = 16 * 1024;

/** The most partitions that an input gets for its size. Each has a boundary in the log, and a file. */
export const sizedPartitionsMax = 16_384;

/** Partitions are coalesced up to this size, at which a file is no longer small. */
export const coalescedBytesMax: number = 32 * 1024 * 1024;

/** The minimum size of a piece of a split partition. A task for a smaller one costs more than it gains. */
export const pieceBytesMin: number = 4 * 1024 * 1024;

/** A partition is split if it is this many times the target size of a task. */
export const cutShare = 1.5;

/** The most bytes of several small partitions that share a task. Reading them takes about as long as starting a task. */
export const combinedBytesMax: number = 256 * 1024;

/** Even an empty partition costs a fetch and a file, so a task gets at most `partitionsMax`, and a stage keeps `tasksMin` tasks. */
export const combining = { partitionsMax: 32, tasksMin: 8 } as const;

/**
 * The fraction of the map tasks that must be done before reduce attempts start to fetch. Any earlier,
 * prefetching is not worth even an idle slot.
 */
export const prefetchShare = 0.5;

/**
 * An attempt gets no backup before it has run this long, because it is still starting or fetching and has no
 * meaningful rate.
 */
export const backupAfterMs = 2_000;

/** How often all running attempts of a stage are checked for stragglers. */
export const backupCheckMs = 500;

/** Attempts at or below this quantile of the stage's rates are slow (SlowTaskThreshold in LATE). */
export const slowTaskQuantile = 0.25;

/**
 * A worker slower than this fraction of the median worker gets no backups (SlowNodeThreshold in LATE, see
 * `StagePace`) and no tasks that others would end sooner (see `SlowWorkers`).
 */
export const slowWorkerShare = 0.5;

/** How many slow workers a job's description names. */
export const slowWorkersShown = 8;

/** The fraction of all slots that backups may use (SpeculativeCap in LATE); at least one slot. */
export const backupSlotShare = 0.1;

/** A machine is suspected when this many different tasks have failed on its worker and on no other. */
export const quarantineFailures = 3;

/** How long failures count against a worker. */
export const quarantineWindowMs = 300_000;

/** How long a quarantined worker gets no tasks. The time doubles with each quarantine, up to the maximum. */
export const quarantineBackoff: Backoff = { firstMs: 30_000, maxMs: 600_000 };

/** A task is not retried after the same record has failed on this many workers. */
export const recordFailureWorkers = 3;

/** How long an attempt whose storage hangs waits for a backup before it is moved, and how often one task is moved for that. */
export const stuckWaitMs = 10_000;
export const stuckMovesMax = 2;
/** How long a job avoids a worker after its hanging work there was ended, which does not repair the storage. */
export const hangMemoryMs = 60_000;
/** How many workers may hang in the same listing or publication step. If so many do, the storage is the cause. */
export const hangingWorkersMax = 3;
/** How long a job waits for a worker of its release before it moves to an older one. */
export const downgradeWaitMs = 30_000;
