/** All that an executor needs to know to run one attempt. */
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
  /** To be echoed in the attempt's report: which state of its inputs the attempt was started on. */
  readonly inputsVersion: number;
  /** An attempt that shows no progress for so long is ended, and counts as failed. */
  readonly stallTimeoutMs: number;
  /** The cluster is overloaded, so the attempt waits this much longer for other workers. */
  readonly slackMs?: number;
  /**
   * Note each record before user code gets it, where the daemon can read it after the executor's death: an earlier
   * attempt ended without telling where it was. Costs a system call a record.
   */
  readonly tracesRecords?: true;
  /** Of a task that reads files. */
  readonly split?: Split;
  /** Of a task that reads shuffled rows: which partition. */
  readonly partition?: number;
  /** Other tasks read the rest of the partition. */
  readonly piece?: PartitionPiece;
  /** What it fetches of earlier stages, in the order of `readsOf`; their places came in `sendMapOutputs` before. */
  readonly reads?: readonly AssignedRead[];
  /** Of a sample: records that this one task may take. */
  readonly sampleRecordsMax?: number;
  /** Who is to get a copy of the segment before the result is reported. */
  readonly replica?: ReplicaTarget;
  /** Range partitioning: how many boundaries there are; they came in `sendBoundaries` before. */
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

/** A part of every segment of a stage. */
export interface AssignedRead {
  readonly stage: number;
  /** How many tasks that stage has. */
  readonly tasks: number;
  /** Which partition, counted over all exchanges of the stage. */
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
