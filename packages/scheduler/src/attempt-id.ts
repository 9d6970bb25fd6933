/**
 * Names one run of one task. The attempt number alone is not unique: a new leader does not know which numbers the
 * previous one assigned last, so the leader's epoch is part of the name.
 */
import { FanfoldError } from "@fanfold/job";

export interface AttemptId {
  /** The job's id, which consists of letters, digits, `.`, `_` and `-`. */
  readonly jobId: string;
  /** Index of the stage in the job's plan. */
  readonly stage: number;
  /** Index of the task in its stage. */
  readonly task: number;
  /** The attempt's number. It starts at 1 for each task, and under each leader. */
  readonly attempt: number;
  /** The epoch of the leader that assigned the attempt. */
  readonly epoch: number;
}

/** Returns a compact form for file names and logs: `<jobId>-<stage>-<task>-<attempt>-<epoch>`. */
export function formatAttemptId(id: AttemptId): string {
  return `${id.jobId}-${id.stage}-${id.task}-${id.attempt}-${id.epoch}`;
}

/**
 * Parses the result of `formatAttemptId`.
 *
 * @throws `MESSAGE_INVALID` for any other text.
 */
export function parseAttemptId(text: string): AttemptId {
  const match = attemptIdPattern.exec(text);
  if (match === null) throw new FanfoldError("MESSAGE_INVALID", `not an attempt id: ${text.slice(0, 100)}`);
  const [, jobId, stage, task, attempt, epoch] = match;
  return {
    jobId: jobId!,
    stage: Number(stage),
    task: Number(task),
    attempt: Number(attempt),
    epoch: Number(epoch),
  };
}

const attemptIdPattern = /^([\w.-]{1,100})-(\d{1,9})-(\d{1,9})-(\d{1,9})-(\d{1,15})$/;

/** Returns whether two ids name the same attempt. */
export function isSameAttempt(a: AttemptId, b: AttemptId): boolean {
  return (
    a.task === b.task &&
    a.attempt === b.attempt &&
    a.epoch === b.epoch &&
    a.stage === b.stage &&
    a.jobId === b.jobId
  );
}
