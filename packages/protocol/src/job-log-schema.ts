/** Lines that user code logged or printed, on their way from executor to client. */
import type { AttemptId } from "@fanfold/scheduler";
import * as s from "./schemas.js";

export type JobLogLevel = "debug" | "info" | "warn" | "error";

export interface JobLogEntry {
  readonly attempt: AttemptId;
  /** Who tells. With `sequence`, which counts what it tells, the name of the line: nobody keeps or shows one twice. */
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
  /** Fields as JSON text. */
  readonly fields?: string;
  /** This entry stands for so many lines before the next one, of which only the number is known. */
  readonly leftOut?: number;
}

/** What stands in the place of `count` lines, of which `last` was the last. */
export function linesLeftOut(last: JobLogEntry, count: number): JobLogEntry {
  const { fields: _fields, ...rest } = last;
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
  fields: s.optional(s.text),
  leftOut: s.optional(s.whole),
});
