/** `--runner`: runs the job's tasks on an existing Spark or Hadoop cluster. */
import { type Warn, warningLine } from "@fanfold/job";
import { FanfoldError, type JobResult, type JobSummary, type SubmitOptions } from "fanfold";
import type { ProgressDisplay } from "../display/progress-display.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { earlyError } from "../exit-codes.js";

/** The `main.py` of a packed job sets this variable for the command that it starts. */
export const sparkDriverVariable = "FANFOLD_SPARK_DRIVER";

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
  readonly isQuiet: boolean;
}

/** @throws the job's error */
export async function runThere(
  runner: Runner,
  jobFile: string,
  { isQuiet, ...options }: EngineCall,
  display: ProgressDisplay,
): Promise<JobResult> {
  const engines = await import("@fanfold/runners");
  const [args, driver] = [wordsForEngine(process.argv), process.env[sparkDriverVariable]];
  // A program that the job starts must not take itself for the packed job.
  delete process.env[sparkDriverVariable];
  const isPacked = driver !== undefined;
  if (isPacked && (runner !== "spark" || args.length > 0))
    throw new FanfoldError(
      "USAGE",
      "A packed job takes no --runner and no --. Put Spark's options before main.py.",
    );
  const engine = isPacked ? engines.sparkApplication(driver) : engines[runner]({ args });
  let hasBegun = false;
  const onProgress = (job: JobSummary): void => {
    hasBegun = true;
    display.show(job);
  };
  const onWarning: Warn = (warning) => display.print(terminalSafe(warningLine(warning)));
  const onPrinted = (line: string): void => display.print(terminalSafe(`[task stderr] ${line}`));
  const onNote = (text: string): void => void (isQuiet || display.print(terminalSafe(text)));
  // Sinks run in this process, and their errors name the user's file.
  process.setSourceMapsEnabled(true);
  try {
    return await engines.runOnEngine(jobFile, engine, {
      ...options,
      isPacked,
      onProgress,
      onWarning,
      onPrinted,
      onNote,
    });
  } catch (error) {
    throw hasBegun ? error : earlyError(error);
  } finally {
    display.end();
  }
}
