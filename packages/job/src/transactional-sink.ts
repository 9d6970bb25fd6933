/** A participant of a job's publication that its author has written. */

/** Which publication a step belongs to: the same in every repetition, and in no other job. */
export interface SinkTransaction {
  /** The job's id. A job that is resumed after its sinks were aborted gets a suffix: `-2`, `-3` and so on. */
  readonly jobId: string;
  readonly jobName: string;
  /** The named output that the sink takes. */
  readonly output: string;
  /** Parameters of the run. */
  readonly params: unknown;
  /** The process on this machine that the job cannot outlive, such as `fanfold run`. Absent on a cluster, and in `check`. */
  readonly ownerPid?: number;
}

/**
 * A place of your own that an output goes to, as part of the job's atomic commit. Each step runs in a process of its own and
 * **may run again at any time**, even beside an earlier run that is believed dead: look by `jobId` for what is done.
 */
export interface TransactionalSink<V = unknown> {
  /** Throws before the first task if `prepare` is bound to fail, as for a table that does not exist. */
  check?(transaction: SinkTransaction): void | Promise<void>;
  /**
   * Stores all values durably where nobody sees them, so that `commit` cannot fail. Throwing fails the job, after three tries if the
   * error may pass, as a lost connection does. What is committed must not be prepared again.
   */
  prepare(transaction: SinkTransaction, values: Iterable<V>): void | Promise<void>;
  /** Makes them visible. Called once the decision is logged, until it succeeds, at most eight times. */
  commit(transaction: SinkTransaction): void | Promise<void>;
  /** Removes what was prepared, if anything was. */
  abort(transaction: SinkTransaction): void | Promise<void>;
}
