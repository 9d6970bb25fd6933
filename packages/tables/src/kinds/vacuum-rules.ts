/** The rules that `vacuum` follows in all kinds of table. */
import type { Warn } from "@fanfold/job";

export const weekMs: number = 7 * 86_400_000;
/** The clocks of a cluster differ by less than this. */
export const clockSlackMs = 60_000;
/** A vacuum reads all retained versions, so each one is read about this often. */
const vacuumsPerRetention = 8;

/** Whether enough time has passed since the last vacuum, if there was one. */
export function isVacuumDue(lastMs: number | undefined, retentionMs: number): boolean {
  return lastMs === undefined || !(Math.abs(Date.now() - lastMs) < retentionMs / vacuumsPerRetention);
}

/** Returns the time at which a job was submitted; 0 if its id does not tell. */
export function submittedMsOf(jobId: string): number {
  return Number.parseInt(/^j([a-z\d]{8,9})[a-f\d]{10}$/.exec(jobId)?.[1] ?? "0", 36);
}

/** Moves the end of the retention back to before the submission of each running job. */
export function cutoffBefore(jobIds: Iterable<string>, cutoffMs: number, place: string, warn: Warn): number {
  let earliestMs = cutoffMs;
  for (const jobId of jobIds) {
    earliestMs = Math.min(earliestMs, submittedMsOf(jobId) - clockSlackMs);
    if (submittedMsOf(jobId) < cutoffMs - weekMs)
      warn({
        code: "UPKEEP_INCOMPLETE",
        text: `Old versions of ${place} are kept for job ${jobId}, which still has a staging folder there.`,
      });
  }
  return earliestMs;
}

/** Call it for a table that lacks `property`, by which it could state a retention of its own. */
export function warnIfShort(ms: number, place: string, property: string, warn: Warn): void {
  if (ms >= weekMs) return;
  const [unit, unitMs] =
    ms < 60_000 ? ["second", 1_000] : ms < 3_600_000 ? ["minute", 60_000] : ["hour", 3_600_000];
  const time = (ms / unitMs).toLocaleString("en-US", { style: "unit", unit, unitDisplay: "long" });
  warn({
    code: "SETUP_PROBLEM",
    text: `vacuum deletes the replaced versions of ${place} after ${time}, but other programs expect a retention of a week. Use vacuum: "7d" or more, or allow less with the table's property ${property}.`,
  });
}
