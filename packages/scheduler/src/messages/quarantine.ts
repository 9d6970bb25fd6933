/** Why a worker gets no tasks, and until when. */
export interface Quarantine {
  /**
   * The cause of the quarantine. `failures`: tasks fail only on this worker. `cutOff`: the worker and its
   * peers cannot fetch from each other. `unfit`: the worker itself reports a problem, such as a full disk.
   */
  readonly why: "failures" | "cutOff" | "unfit";
  /** The reason as text, without a full stop. */
  readonly text: string;
  /** The end of the quarantine, in milliseconds since 1970. */
  readonly untilMs: number;
  /** The number of different tasks that failed on this worker and on no other. */
  readonly failedTasks: number;
  /** The number of consecutive quarantines, including this one. */
  readonly times: number;
}
