/** Lines that user code logged or printed, on their way from executor to client. */
import type { AttemptId } from "@fanfold/scheduler";
import * as s from "./schemas.js";

export type JobLogLevel = "debug" | "info" | "warn" | "error";

export interface JobLogEntry {
  readonly attempt: AttemptId;
  /**
   * The worker that sent the line. Together with `sequence`, it identifies the line, so that duplicates can
   * be dropped.
   */
  readonly workerId: string;
  readonly sequence: number;
  readonly atMs: number;
  readonly level: JobLogLevel;
  /**
   * Where it came from: `context.log`, the executor's standard streams, the end of an attempt that failed, or the planning or publishing of the job,
   * for which all numbers of `attempt` are 0. A client makes an entry of the source `warning` for each warning of the job.
   */
  readonly source: "log" | "stdout" | "stderr" | "failure" | "planning" | "publishing" | "warning";
  readonly message: string;
  /** Set for a warning of the job. */
  readonly code?: string;
  /** Fields as JSON text. */
  readonly fields?: string;
  /** Set if this entry is a placeholder for that many dropped lines. */
  readonly leftOut?: number;
}

/** Returns a placeholder for `count` dropped lines, the last of which was `last`. */
export function linesLeftOut(last: JobLogEntry, count: number): JobLogEntry {
  const { fields: _fields, code: _code, ...rest } = last;
  const message = `… ${count.toLocaleString("en")} ${count === 1 ? "line" : "lines"} left out …`;
  return { ...rest, message, leftOut: count };
}

export const jobLogLevel: s.SchemaOf<JobLogLevel> = s.oneOf(["debug", "info", "warn", "error"]);

export const jobLogEntry: s.SchemaOf<JobLogEntry> = s.record<JobLogEntry>({
  attempt: s.attemptId,
  workerId: s.name,
  sequence: s.whole,
  atMs: s.amount,
  level: jobLogLevel,
  source: s.oneOf(["log", "stdout", "stderr", "failure", "planning", "publishing"]),
  message: s.text,
  code: s.optional(s.name),
  fields: s.optional(s.text),
  leftOut: s.optional(s.whole),
});
