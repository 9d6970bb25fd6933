/** `fanfold run`: a job on a cluster of this machine, from start to end. */

import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { jobOptions, settingName, writerFacts } from "@fanfold/job";
import { cacheDirName, makeTemporaryFolder, spoolStandardInput } from "@fanfold/storage";
import { executorsEnded } from "@fanfold/worker";
import { bundleJob, FanfoldError, type JobResult, prepareRun, runJob, type SubmitOptions } from "fanfold";
import { printJobError, printJson } from "../display/json-answer.js";
import { createDisplay, noDisplay } from "../display/progress-display.js";
import { printResult, resultJson } from "../display/result-report.js";
import { withoutResults } from "../error-text.js";
import { ExitError, earlyError, signalExitCodes } from "../exit-codes.js";
import { type Runner, runThere, wordsForEngine } from "../running/engine-run.js";
import { followRun } from "../running/follow-run.js";
import { givenInputs, type InputOptions, readsStandardInput, replaced } from "../running/given-inputs.js";
import { joinedParts } from "../running/joined-parts.js";

type GivenInputs = NonNullable<SubmitOptions["inputs"]>;

/** Besides those of `jobOptions`, which go to the API unread. */
export interface SubmissionOptions extends InputOptions {
  /** Folders by the names of outputs. */
  readonly folder: Readonly<Record<string, string>>;
  readonly set: Readonly<Record<string, string>>;
  readonly external?: readonly string[];
  readonly force: boolean;
  readonly mode?: NonNullable<SubmitOptions["mode"]>;
  readonly incremental?: boolean;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly out: string;
}

export interface RunCommandOptions extends Omit<SubmissionOptions, "out"> {
  /** Without it, all that the job writes goes to sinks. */
  readonly out?: string;
  readonly workers?: number;
  readonly tempDir?: string;
  readonly cacheDir?: string;
  readonly inline: boolean;
  readonly runner?: Runner;
}

/** The options as the programmatic API takes them. */
export function submitOptions(
  options: Pick<SubmissionOptions, "set" | "folder" | "external" | "force" | "mode">,
): Omit<SubmitOptions, "inputs"> {
  const given = new Map(Object.entries(options));
  const names = Object.keys(jobOptions).filter((name) => given.has(settingName(name)));
  return {
    ...Object.fromEntries(names.map((name) => [name, given.get(settingName(name))])),
    params: options.set,
    folders: options.folder,
    force: options.force,
    ...(options.mode && { mode: options.mode }),
    ...(options.external === undefined ? {} : { external: options.external }),
  };
}

export async function run(
  jobFile: string,
  given: readonly string[],
  options: RunCommandOptions,
): Promise<void> {
  const toStdout = options.out === "-";
  if (toStdout && options.json) {
    throw new FanfoldError("USAGE", "--out - and --json both write to standard output: give --out a folder.");
  }
  // `--out -` and input `-` need room on the disk for a moment; a job that needs neither leaves no folder.
  const files =
    options.runner === undefined ? given : given.slice(0, given.length - wordsForEngine(process.argv).length);
  const named = givenInputs(files, options);
  if (options.runner !== undefined) checkRunner(options, named);
  const hasFolder = !toStdout && options.out !== undefined;
  const scratch = !hasFolder || readsStandardInput(named) ? makeScratch(options) : undefined;
  let isKept = false;
  const removeScratch = (): void => {
    if (scratch !== undefined && !isKept) rmSync(scratch, { recursive: true, force: true });
  };
  // Also when the reader of standard output is gone, which ends the process at once.
  process.once("exit", removeScratch);
  try {
    const inputs = await inputsOf(named, scratch);
    const out = hasFolder ? options.out! : join(scratch ?? "", "output");
    if (options.out === undefined)
      await checkWritesToSinks(jobFile, { ...submitOptions(options), inputs, out });
    const result = await runToEnd(jobFile, inputs, out, {
      ...(hasFolder ? {} : { cacheDir: cacheDirName }),
      ...options,
    });
    isKept = options.out === undefined && hasRecords(result);
    if (toStdout) await writeToStdout(result.files, ({ name }) => join(out, name));
    else if (options.json) printJson(resultJson(result));
    if (!options.json) printResult(hasFolder || isKept ? result : { ...result, out: null }, options.quiet);
  } catch (error) {
    if (options.json) printJobError(error);
    throw hasFolder ? error : asTemporary(error);
  } finally {
    removeScratch();
    process.off("exit", removeScratch);
    await executorsEnded();
  }
}

/** Whether there are files with anything in them, which somebody may want who has not named a folder for them. */
function hasRecords({ files }: JobResult): boolean {
  return files.some(({ records }) => records > 0);
}

/** Looks at the job before it is run. @throws `USAGE` where it writes files, which need a folder */
async function checkWritesToSinks(jobFile: string, options: SubmitOptions): Promise<void> {
  const dir = makeTemporaryFolder("fanfold-job-");
  try {
    const bundle = await bundleJob(jobFile, options);
    const { spec, steps } = await prepareRun(bundle, options, { dir, collectRecords: false });
    const isAll =
      steps === undefined ? spec.sinks !== undefined : steps.outputs.every(({ sink }) => sink !== undefined);
    if (isAll) return;
  } catch (error) {
    throw earlyError(error);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
  throw new FanfoldError(
    "USAGE",
    "--out <dir> is required, as the job writes files. See: fanfold run --help",
  );
}

/** What lies on this machine alone is of no use to others. */
function checkRunner(
  { runner, inline, workers, out, incremental }: RunCommandOptions,
  inputs: GivenInputs,
): void {
  if (readsStandardInput(inputs))
    throw new FanfoldError(
      "USAGE",
      `--runner ${runner} cannot read standard input: use files that all its machines can read.`,
    );
  if (out === "-" || out === undefined)
    throw new FanfoldError(
      "USAGE",
      `--runner ${runner} needs --out with a folder that all its machines share, or an s3:// path.`,
    );
  if (incremental === true)
    throw new FanfoldError(
      "USAGE",
      `--incremental cannot be used with --runner ${runner}: add --no-incremental.`,
    );
  if (inline || workers !== undefined)
    throw new FanfoldError("USAGE", `--inline and --workers cannot be used with --runner ${runner}.`);
}

function makeScratch({ tempDir }: RunCommandOptions): string {
  try {
    return makeTemporaryFolder("fanfold-io-", tempDir);
  } catch (error) {
    throw earlyError(error);
  }
}

/** What goes to standard output is put together among the temporary files. */
function asTemporary(error: unknown): unknown {
  if (!(error instanceof FanfoldError) || error.details["use"] !== "output") return error;
  const report = error.toReport();
  return FanfoldError.fromReport({ ...report, details: { ...report.details, use: "temporary files" } });
}

async function inputsOf(named: GivenInputs, scratch: string | undefined): Promise<GivenInputs> {
  if (scratch === undefined || !readsStandardInput(named)) return named;
  const spooled = await spoolStandardInput(process.stdin, scratch);
  return replaced(named, (file) => (file === "-" ? spooled : file));
}

async function runToEnd(
  jobFile: string,
  inputs: GivenInputs,
  out: string,
  options: RunCommandOptions,
): Promise<JobResult> {
  const interruption = new Interruption();
  const display = options.json && !process.stderr.isTTY ? noDisplay : await createDisplay(options.quiet);
  const { signal } = interruption;
  try {
    if (options.runner !== undefined)
      return await runThere(
        options.runner,
        jobFile,
        { ...submitOptions(options), inputs, out, signal },
        display,
      );
    const started = await start(jobFile, {
      ...submitOptions(options),
      inputs,
      out,
      collectRecords: false,
      signal,
      inline: options.inline,
      ...(options.workers === undefined ? {} : { workers: options.workers }),
      ...(options.tempDir === undefined ? {} : { tempDir: options.tempDir }),
    });
    if (!options.inline) deferEngineWork();
    return await followRun(started, display).catch((error: unknown) => {
      throw isPipelineRun(started) ? withoutResults(error) : error;
    });
  } catch (error) {
    display.end();
    // Ctrl-C also ends the bundler, whose error may come first. Signals are handled between two turns of the event loop.
    await setImmediate();
    await setImmediate();
    throw interruption.errorFor(error);
  } finally {
    interruption.release();
  }
}

/**
 * In a short job, V8 would take a core from the tasks for work in this process that never pays off. This is called late, because with a
 * changed flag, V8 refuses the compiled code of Node's own modules. Node 22 has other flags.
 */
function deferEngineWork(): void {
  if (Number.parseInt(process.versions.node, 10) >= 22) return;
  // Optimizes only functions that run for long.
  setFlagsFromString("--interrupt-budget=1000000");
  // Collects the old generation when it reaches its limit, and not ahead of that.
  setFlagsFromString("--no-incremental-marking-task");
}

function isPipelineRun({ job }: Awaited<ReturnType<typeof runJob>>): boolean {
  return job?.stages.some(({ name, done }) => name !== undefined && done > 0) === true;
}

/** What is thrown here was found before any work. */
async function start(jobFile: string, options: Parameters<typeof runJob>[1]): ReturnType<typeof runJob> {
  try {
    return await runJob(jobFile, options);
  } catch (error) {
    throw earlyError(error);
  }
}

/** Ctrl-C, SIGTERM and a closed terminal cancel the job and wait for it to be cleaned up; a second one does not wait. */
class Interruption {
  readonly #abort = new AbortController();
  #signal: keyof typeof signalExitCodes | undefined;
  readonly #onInterrupt = (): void => this.#interrupt("SIGINT");
  readonly #onTerminate = (): void => this.#interrupt("SIGTERM");
  readonly #onHangUp = (): void => this.#interrupt("SIGHUP");

  constructor() {
    process.on("SIGINT", this.#onInterrupt);
    process.on("SIGTERM", this.#onTerminate);
    process.on("SIGHUP", this.#onHangUp);
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  errorFor(error: unknown): unknown {
    if (this.#signal === undefined) return error;
    // For `--json`, which is told as well.
    const cause = new FanfoldError("JOB_CANCELLED", "The job was interrupted.");
    return new ExitError(signalExitCodes[this.#signal], "interrupted", { isTold: true, cause });
  }

  release(): void {
    process.off("SIGINT", this.#onInterrupt);
    process.off("SIGTERM", this.#onTerminate);
    process.off("SIGHUP", this.#onHangUp);
  }

  #interrupt(signal: keyof typeof signalExitCodes): void {
    if (this.#signal !== undefined) {
      throw new ExitError(signalExitCodes[signal], "interrupted twice", { isTold: true });
    }
    this.#signal = signal;
    process.stderr.write(
      "\nCancelling the job. It leaves no output unless publishing has already begun. (Interrupt again to exit immediately.)\n",
    );
    this.#abort.abort(new FanfoldError("JOB_CANCELLED", "The job was interrupted."));
  }
}

/** The outputs of a pipeline have folders of their own, and come one after the other. */
export async function writeToStdout(
  files: JobResult["files"],
  pathOf: (file: JobResult["files"][number]) => string,
): Promise<void> {
  checkJoinable(files.map(({ name }) => name));
  const parts = files.filter(({ name }) => /^(?:[^_/][^/]*\/)?part-/.test(name));
  for (const folder of new Set(parts.map(({ name }) => dirname(name)))) {
    const paths = parts.filter(({ name }) => dirname(name) === folder).map(pathOf);
    await pipeline(joinedParts(paths), process.stdout, { end: false });
  }
}

/** Refuses files that would lose something as one stream. */
function checkJoinable(names: readonly string[]): void {
  const named = names.find((name) => !/-\d{5,}\.[^/]+$/.test(name));
  if (named !== undefined)
    throw new FanfoldError("USAGE", `The job writes named files, such as ${named}: give --out a folder.`);
  const inFolder = names.find((name) => /(^|\/)[^/]+=[^/]*\//.test(name));
  if (inFolder !== undefined) {
    const message = `The job writes partition folders, such as ${inFolder}: give --out a folder.`;
    throw new FanfoldError("USAGE", message);
  }
  for (const format of Object.values(writerFacts).flatMap(({ standalone }) => standalone ?? [])) {
    const tables = names.filter((name) => format.extensions.some((extension) => name.endsWith(extension)));
    if (tables.length < 2) continue;
    const message = `The job wrote ${tables.length} ${format.name} files, which cannot be concatenated: give --out a folder, or add --reducers 1.`;
    throw new FanfoldError("USAGE", message);
  }
}
