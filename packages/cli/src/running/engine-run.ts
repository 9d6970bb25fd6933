/** `--runner`: runs the job's tasks on an existing Spark or Hadoop cluster. */
import type { JobResult, JobSummary, SubmitOptions } from "fanfold";
import type { ProgressDisplay } from "../display/progress-display.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { earlyError } from "../exit-codes.js";

export const runners = ["spark", "hadoop"] as const;
export type Runner = (typeof runners)[number];

/** Returns the arguments after `--`, which are passed to the engine. */
export function wordsForEngine(argv: readonly string[]): readonly string[] {
  const end = argv.indexOf("--");
  return end < 0 ? [] : argv.slice(end + 1);
}

export interface EngineCall extends SubmitOptions {
  readonly out: string;
  readonly signal: AbortSignal;
}

/** @throws the job's error */
export async function runThere(
  runner: Runner,
  jobFile: string,
  options: EngineCall,
  display: ProgressDisplay,
): Promise<JobResult> {
  const engines = await import("@fanfold/runners");
  const engine = engines[runner]({ args: wordsForEngine(process.argv) });
  let hasBegun = false;
  const onProgress = (job: JobSummary): void => {
    hasBegun = true;
    display.show(job);
  };
  const onWarning = (text: string): void => display.print(terminalSafe(text));
  // Sinks run in this process, and their errors name the user's file.
  process.setSourceMapsEnabled(true);
  try {
    return await engines.runOnEngine(jobFile, engine, { ...options, onProgress, onWarning });
  } catch (error) {
    throw hasBegun ? error : earlyError(error);
  } finally {
    display.end();
  }
}
