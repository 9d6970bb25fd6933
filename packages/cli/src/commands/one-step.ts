/** `fanfold map` and `fanfold reduce`: one step of a job as a filter, from standard input to standard output. */
import { rmSync } from "node:fs";
import { basename } from "node:path";
import { jsonTextOf, makeTemporaryFolder, spoolStandardInput } from "@fanfold/storage";
import { runMapStep, runReduceStep, type StepOptions } from "fanfold";
import { LineSink, parsePairLine } from "../display/record-lines.js";
import { stderrLog } from "../display/stderr-log.js";

export interface StepCommandOptions {
  readonly set: Readonly<Record<string, string>>;
  readonly external?: readonly string[];
}

export interface MapCommandOptions extends StepCommandOptions {
  readonly input: Readonly<Record<string, readonly string[]>>;
}

/** Records of standard input through `map`, a line a pair; of a pipeline, the rows of a step as `fanfold show` prints them. */
export async function mapStep(
  jobFile: string,
  step: string | undefined,
  { input: inputs, ...options }: MapCommandOptions,
): Promise<void> {
  await runMapStep(jobFile, { ...stepOptions(options), inputs, ...(step === undefined ? {} : { step }) });
}

/** Lines of `fanfold map`, sorted by key, through `reduce`. */
export async function reduceStep(jobFile: string, options: StepCommandOptions): Promise<void> {
  await runReduceStep(jobFile, stepOptions(options), parsePairLine);
}

function stepOptions({ set, external }: StepCommandOptions): StepOptions {
  const dir = makeTemporaryFolder("fanfold-step-");
  process.once("exit", () => rmSync(dir, { recursive: true, force: true }));
  // User errors name the user's own file and line.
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

/** Named outputs would be mixed with the main one: they are for people, and go where people look. */
function sinkFor(stem: string): LineSink {
  const name = basename(stem);
  if (name === "part") return new LineSink((line) => process.stdout.write(line), jsonTextOf);
  return new LineSink((line) => process.stderr.write(`${name}: ${line}`));
}
