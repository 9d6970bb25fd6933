/**
 * `fanfold map` and `fanfold reduce`: run one step of a job as a filter from standard input to standard
 * output.
 */
import { rmSync } from "node:fs";
import { basename } from "node:path";
import { jsonTextOf } from "@fanfold/formats";
import { spoolStandardInput } from "@fanfold/stores";
import { makeTemporaryFolder } from "@fanfold/tables";
import type { StepOptions } from "fanfold";
import { runMapStep, runReduceStep } from "fanfold/internal";
import { LineSink, parsePairLine } from "../display/record-lines.js";
import { stderrLog } from "../display/stderr-log.js";

export interface StepCommandOptions {
  readonly set: Readonly<Record<string, string>>;
  readonly external?: readonly string[];
}

export interface MapCommandOptions extends StepCommandOptions {
  readonly input: Readonly<Record<string, readonly string[]>>;
}

/**
 * Runs `map` on the records of standard input and prints one pair per line. For a pipeline, it prints a
 * step's rows as `fanfold show` does.
 */
export async function mapStep(
  jobFile: string,
  step: string | undefined,
  { input: inputs, ...options }: MapCommandOptions,
): Promise<void> {
  await runMapStep(jobFile, { ...stepOptions(options), inputs, ...(step === undefined ? {} : { step }) });
}

/** Runs `reduce` on the output of `fanfold map`, which must be sorted by key. */
export async function reduceStep(jobFile: string, options: StepCommandOptions): Promise<void> {
  await runReduceStep(jobFile, stepOptions(options), parsePairLine);
}

function stepOptions({ set, external }: StepCommandOptions): StepOptions {
  const dir = makeTemporaryFolder("fanfold-step-");
  process.once("exit", () => rmSync(dir, { recursive: true, force: true }));
  // Enable source maps, so that errors of user code name the user's own file and line.
  process.setSourceMapsEnabled(true);
  const sinks: StepOptions["sinks"] = { open: (_writer, stem) => sinkFor(stem) };
  return {
    params: set,
    input: () => spoolStandardInput(process.stdin, dir),
    dir,
    log: stderrLog(),
    sinks,
    ...(external === undefined ? {} : { external }),
  };
}

/**
 * Sends the main output to standard output. Named outputs go to standard error, so that they do not mix with
 * it.
 */
function sinkFor(stem: string): LineSink {
  const name = basename(stem);
  if (name === "part") return new LineSink((line) => process.stdout.write(line), jsonTextOf);
  return new LineSink((line) => process.stderr.write(`${name}: ${line}`));
}
