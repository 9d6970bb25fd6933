/** Builds the report for an attempt whose executor exited before the attempt finished. */
import type { ErrorDetails, ErrorReport } from "@fanfold/job";
import type { AttemptId, AttemptReport, TaskAssignment } from "@fanfold/scheduler";
import { recordText } from "../record-trace.js";

export interface ExecutorEnd {
  /** How the process ended, such as "exited with code 1". */
  readonly how: string;
  /** The last lines on standard error. */
  readonly printed: string;
  /** The record or key that the executor was processing, if records were being traced. */
  readonly details: ErrorDetails | undefined;
  /** Set if the executor was killed for hanging: how long it had been silent. */
  readonly silentMs: number | undefined;
}

/**
 * A hang is reported as `failed`, like an exception, because the code is at fault. Any other death is
 * reported as `exited`, because the machine may be at fault.
 */
export function executorEnded(
  assignment: TaskAssignment,
  end: ExecutorEnd,
): Extract<AttemptReport, { readonly type: "failed" | "exited" }> {
  const error = executorEndReport(assignment, end);
  const type = error.code === "TASK_STALLED" ? "failed" : "exited";
  return { type, attempt: assignment.attempt, error };
}

export function executorEndReport(
  { kind, attempt }: Pick<TaskAssignment, "kind"> & { readonly attempt: Pick<AttemptId, "task" | "attempt"> },
  end: ExecutorEnd,
): ErrorReport {
  const { how, printed, details, silentMs } = end;
  const what = `${kind} task ${attempt.task}`;
  const where = recordText(details);
  const more = details === undefined ? {} : { details };
  if (silentMs !== undefined) {
    const seconds = Math.round(silentMs / 100) / 10;
    const message =
      `${what} (attempt ${attempt.attempt}) showed no progress for ${seconds} s${where}; its executor ` +
      "was killed. Code that needs longer for one record can log a line periodically to show progress";
    return { code: "TASK_STALLED", message, ...more };
  }
  const tail = printed === "" ? "" : `\nIts last output on standard error:\n${printed}`;
  const message = `The executor process ${how} while it ran ${what} (attempt ${attempt.attempt})${where}.${tail}`;
  return { code: "EXECUTOR_EXITED", message, ...more };
}
