/** Shows a job on the screen until it ends. */

import { taskName } from "@fanfold/history";
import { warningLine, warningOf } from "@fanfold/job";
import type { JobLogEntry, JobResult, JobRun, JobSummary } from "fanfold";
import type { ProgressDisplay } from "../display/progress-display.js";
import { terminalSafe } from "../display/terminal-safe.js";

/**
 * How long the message about a failed attempt is held back. The retry usually fails too, and the job's own error
 * then includes the same message.
 */
const queuedMsMax = 5_000;

interface QueuedFailure {
  readonly entry: JobLogEntry;
  readonly atMs: number;
}

/**
 * Shows progress until the job ends. If the job's own error comes soon after an attempt's failure, only that error is
 * shown.
 *
 * @throws the job's error
 */
export async function followRun(
  run: JobRun,
  display: Pick<ProgressDisplay, "show" | "print" | "end">,
  nowMs: () => number = () => performance.now(),
): Promise<JobResult> {
  let queued: readonly QueuedFailure[] = [];
  const tell = (isDue: (failure: QueuedFailure) => boolean): void => {
    for (const failure of queued.filter(isDue)) display.print(logText(failure.entry, run.job));
    queued = queued.filter((failure) => !isDue(failure));
  };
  try {
    for await (const event of run.events()) {
      tell(({ atMs }) => nowMs() - atMs >= queuedMsMax);
      switch (event.type) {
        case "stateChanged":
        case "progressed":
          display.show(event.job);
          break;
        case "logged":
          if (event.entry.source === "failure") queued = [...queued, { entry: event.entry, atMs: nowMs() }];
          else display.print(logText(event.entry, run.job));
          break;
        case "linkLost":
          display.print(
            `Lost the connection to the coordinator (${event.reason}); the job continues. Reconnecting …`,
          );
          break;
      }
    }
  } finally {
    display.end();
  }
  try {
    const result = await run.result();
    tell(() => true);
    return result;
  } catch (error) {
    tell(({ entry }) => !tells(error, entry));
    throw error;
  }
}

function tells(error: unknown, { message }: JobLogEntry): boolean {
  return error instanceof Error && error.message.includes(message.replace(/^attempt failed: /, ""));
}

/**
 * Returns `… 12 lines left out …`, or `[map.3#1 warn] message {fields}`: the task as `fanfold replay` takes it, the
 * attempt and the level.
 */
export function logText(entry: JobLogEntry, job: JobSummary | undefined): string {
  if (entry.leftOut !== undefined) return entry.message;
  if (entry.source === "warning")
    return terminalSafe(warningLine(warningOf({ code: entry.code, text: entry.message })));
  if (entry.source === "planning" || entry.source === "publishing")
    return terminalSafe(
      `[${entry.source} ${entry.level === "warn" ? "warning" : entry.level}] ${entry.message}${entry.code === undefined ? "" : ` [${entry.code}]`}`,
    );
  const { stage, task, attempt } = entry.attempt;
  const name = taskName(job?.stages ?? [], stage, task);
  const level = entry.source === "stdout" || entry.source === "stderr" ? entry.source : entry.level;
  const fields = entry.fields === undefined ? "" : ` ${entry.fields}`;
  return terminalSafe(`[${name}#${attempt} ${level}] ${entry.message}${fields}`);
}
