/** Everything that an executor needs to run one attempt. */
import type { PartitionPiece, Plan, Split, Stage, TaskParts } from "@fanfold/job";
import type { AttemptId } from "../attempt-id.js";
import type { JobSpec, SpecOptions } from "../table/job-spec.js";

export interface TaskAssignment {
  readonly attempt: AttemptId;
  readonly kind: Stage["kind"];
  /** SHA-256 of the job's code. */
  readonly bundle: string;
  readonly jobName: string;
  readonly params: unknown;
  readonly options: SpecOptions;
  /**
   * The job's output folder, next to which the attempt stages its files. If it is `null`, they are staged in the
   * worker's own folder.
   */
  readonly out: string | null;
  /** The named outputs that are written to separate folders, with those folders. */
  readonly folders?: NonNullable<JobSpec["folders"]>;
  /** Partitions of the shuffle; 0 for a map-only job. */
  readonly partitions: number;
  /** The version of the attempt's inputs when it started. Its report must repeat it. */
  readonly inputsVersion: number;
  /** Set once the job has been resumed, and higher after each resume. */
  readonly firstVersion?: number;
  /** An attempt that shows no progress for this long is stopped, and counts as failed. */
  readonly stallTimeoutMs: number;
  /** Set while the cluster is overloaded: the extra time that the attempt waits for other workers. */
  readonly slackMs?: number;
  /**
   * Set after an executor died at an unknown record. The attempt then notes each record where the daemon can
   * read it after a crash, which costs one system call per record.
   */
  readonly tracesRecords?: true;
  /** Set if the task reads files. */
  readonly split?: Split;
  /** Set if the task reads a shuffle: the partition that it reads. */
  readonly partition?: number;
  /** Set if the partition is split among several tasks. */
  readonly piece?: PartitionPiece;
  /** Set if the stage combines partitions. Each further part reads the next partition of each shuffle. */
  readonly parts?: TaskParts;
  /**
   * The shuffles to fetch, in the order of `readsOf`. Their locations were sent earlier in `sendMapOutputs`.
   */
  readonly reads?: readonly AssignedRead[];
  /** Set for a sample task: the maximum number of records to take. */
  readonly sampleRecordsMax?: number;
  /** The worker that must get a copy of the segment before the result is reported. */
  readonly replica?: ReplicaTarget;
  /** The number of range boundaries, which were sent earlier in `sendBoundaries`. */
  readonly boundaryCount?: number;
  /**
   * Set if a task of an async step runs again because its output was lost: the attempt that made that output.
   * The new attempt must reuse the results of its calls.
   */
  readonly winner?: AttemptId;
  /** Set for a pipeline: the stage, its number of parts, and the digest of the plan. */
  readonly pipeline?: {
    readonly stage: Stage;
    readonly tasks: number;
    readonly digest: string;
    readonly planning?: Planning;
    /**
     * Set if the job has a fallback plan without broadcast joins. A task then reports a broadcast side that
     * is too large, so that the job can switch plans.
     */
    readonly canFallBack?: true;
    /** The output folder of the job. A task that only shows rows has no output, but reads the async results that are staged there. */
    readonly jobOut?: string | null;
  };
}

/** The facts that a worker needs to plan a job again. */
export interface Planning extends Pick<Plan, "planner" | "sourceBytes"> {
  /** Set for the run of a schedule. */
  readonly isRepeated?: true;
}

/** One partition, to be read from every segment of a stage. */
export interface AssignedRead {
  readonly stage: number;
  /** The number of tasks of the stage that wrote the segments. */
  readonly tasks: number;
  /** The partition's index, counted over all exchanges of the stage. */
  readonly partition: number;
  /** Set if this many partitions are read as one. */
  readonly count?: number;
}

export interface WorkerAddress {
  readonly workerId: string;
  readonly shuffleUrl: string;
}

export function addressOf({ workerId, shuffleUrl }: WorkerAddress): WorkerAddress {
  return { workerId, shuffleUrl };
}

/** The worker that is to hold a copy of a task's segment. */
export interface ReplicaTarget extends WorkerAddress {
  /**
   * Set if other workers cannot fetch from the task's own worker. The output then counts only once the copy
   * has arrived.
   */
  readonly isOnlyCopy?: true;
  /** With `isOnlyCopy`: the holder of the second copy, if the stage keeps two. */
  readonly second?: WorkerAddress;
}
