/** Everything that an executor needs to run one attempt. */
import type { PartitionPiece, Split, Stage } from "@fanfold/job";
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
  /** The job's output folder, beside which the attempt stages its files; `null`: in the worker's own folder. */
  readonly out: string | null;
  /** The folders of named outputs that have their own. */
  readonly folders?: NonNullable<JobSpec["folders"]>;
  /** Partitions of the shuffle; 0 for a map-only job. */
  readonly partitions: number;
  /** The version of the attempt's inputs when it started. Its report must repeat it. */
  readonly inputsVersion: number;
  /** An attempt that shows no progress for this long is stopped, and counts as failed. */
  readonly stallTimeoutMs: number;
  /** The cluster is overloaded, so the attempt waits this much longer for other workers. */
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
  /** For an async step: the attempt whose output was lost, and must be made again from the same results. */
  readonly winner?: AttemptId;
  /** Set for a pipeline: the stage, its number of tasks, and the digest of the plan. */
  readonly pipeline?: {
    readonly stage: Stage;
    readonly tasks: number;
    readonly digest: string;
    /** The job has a plan without broadcasts, so a task reports a broadcast side that does not fit. */
    readonly canFallBack?: true;
    /** The output folder of the job. A task that only shows rows has no output, but reads the async results that are staged there. */
    readonly jobOut?: string | null;
  };
}

/** One partition, to be read from every segment of a stage. */
export interface AssignedRead {
  readonly stage: number;
  /** How many tasks that stage has. */
  readonly tasks: number;
  /** The partition's index, counted over all exchanges of the stage. */
  readonly partition: number;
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
  /** Others cannot fetch from the task's own worker, so the output counts only when a copy has arrived. */
  readonly isOnlyCopy?: true;
  /** With `isOnlyCopy`: the holder of the second copy, if the stage keeps two. */
  readonly second?: WorkerAddress;
}
