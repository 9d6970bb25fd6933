/**
 * The tools for inspecting jobs. They are loaded on demand, because start-up dominates the time of a short
 * job.
 */
import type { ReplayedJob } from "../client/fetch-job.js";
import type { ExplainOptions, JobExplanation } from "./explain-job.js";
import type { ReplayedTask, ReplayOptions } from "./replay-task.js";
import type { StepOptions } from "./step-options.js";
import type { Trial, TrialOptions } from "./trial-run.js";

/**
 * Describes how a job would run. @throws the errors that `runJob` reports before the job starts.
 * @internal
 */
export async function explainJob(module: string, options: ExplainOptions): Promise<JobExplanation> {
  return (await import("./explain-job.js")).explainJob(module, options);
}

/** Runs a job's `map` on the records of a file. @throws the errors of a normal run. @internal */
export async function runMapStep(jobFile: string, options: StepOptions): Promise<void> {
  return (await import("./one-step.js")).runMapStep(jobFile, options);
}

/**
 * Runs a job's `reduce` on pairs, one per line. @throws the errors of a normal run or of `parse`.
 * @internal
 */
export async function runReduceStep(
  jobFile: string,
  options: StepOptions,
  parse: (line: string, number: number) => readonly [key: unknown, value: unknown],
): Promise<void> {
  return (await import("./one-step.js")).runReduceStep(jobFile, options, parse);
}

/** Starts a job on a sample of its input. @throws the same errors as `runJob` @internal */
export async function startTrial(jobFile: string, options: TrialOptions): Promise<Trial> {
  return (await import("./trial-run.js")).startTrial(jobFile, options);
}

/** Runs one task of a submitted job again, in this process. @throws whatever it fails with. @internal */
export async function replayTask(job: ReplayedJob, options: ReplayOptions): Promise<ReplayedTask> {
  return (await import("./replay-task.js")).replayTask(job, options);
}
