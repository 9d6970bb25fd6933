/** Tells a plain success from one that needs a look, in the same way for the page and the command. */
import { isDoubt } from "@fanfold/job";
import type { JobSummary, ScheduleSummary } from "@fanfold/scheduler";

export type JobResult = JobSummary["state"] | "warned";

/** The jobs of a schedule that have warned or were cancelled, by their ids. */
export type RunResults = Readonly<Record<string, "warned" | "cancelled">>;

/** Returns the reasons why a job's result may be incomplete or wrong, such as "skipped 2 records". Ignored warnings do not count. */
export function jobDoubts({
  skippedRecords,
  skippedFiles = 0,
  counters,
  warningCodes = [],
}: JobSummary): string[] {
  const checks = Object.keys(counters).filter(
    (key) => /^check .*: broken rules$/s.test(key) && counters[key]! > 0,
  );
  return [
    ...(skippedRecords > 0 ? [`skipped ${counted(skippedRecords, "record")}`] : []),
    ...(skippedFiles > 0 ? [`skipped ${counted(skippedFiles, "file")}`] : []),
    ...(checks.length > 0 ? [counted(checks.length, "broken check")] : []),
    ...new Set(warningCodes.filter(isDoubt)),
  ];
}

/** Returns the job's state, or `warned` for a success with doubts. */
export function jobResult(job: JobSummary): JobResult {
  return job.state === "succeeded" && jobDoubts(job).length > 0 ? "warned" : job.state;
}

/** Looks up the jobs of a schedule. One that has left the history has no entry. */
export function runResults(
  { lastRun, runs = [], dueTimes = [] }: ScheduleSummary,
  jobOf: (jobId: string) => JobSummary | undefined,
): RunResults {
  const ids = new Set([lastRun, ...runs, ...dueTimes].flatMap((each) => each?.jobId ?? []));
  return Object.fromEntries(
    [...ids].flatMap((id) => {
      const job = jobOf(id);
      const result = job && jobResult(job);
      return result === "warned" || result === "cancelled" ? [[id, result]] : [];
    }),
  );
}

/** Formats a count with its noun, such as `1 host` or `3 hosts`. */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
}
