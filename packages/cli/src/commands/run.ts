/** `fanfold run`: runs a job to completion on a temporary cluster on this machine. */

import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setImmediate } from "node:timers/promises";
import { jobOptions, settingName, writerFacts } from "@fanfold/job";
import { cacheDirName } from "@fanfold/reuse";
import { spoolStandardInput } from "@fanfold/stores";
import { makeTemporaryFolder } from "@fanfold/tables";
import { executorsEnded } from "@fanfold/worker";
import { bundleJob, FanfoldError, type JobResult, runJob, type SubmitOptions } from "fanfold";
import { prepareRun } from "fanfold/internal";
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

/**
 * The options of `run` and `submit`. Those listed in `jobOptions` are not declared here, and are passed to
 * the API unchanged.
 */
export interface SubmissionOptions extends InputOptions {
  /** The folder of each named output. */
  readonly folder: Readonly<Record<string, string>>;
  readonly set: Readonly<Record<string, string>>;
  readonly external?: readonly string[];
  readonly file?: readonly string[];
  readonly secret?: readonly string[];
  readonly force: boolean;
  readonly mode?: NonNullable<SubmitOptions["mode"]>;
  readonly reload?: readonly string[];
  readonly once?: string;
  readonly partition?: readonly string[];
  readonly maxDeleted?: number;
  readonly recover?: readonly string[];
  readonly incremental?: boolean;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly out: string;
}

export interface RunCommandOptions extends Omit<SubmissionOptions, "out"> {
  /** May be omitted only if the job writes everything to sinks. */
  readonly out?: string;
  readonly workers?: number;
  readonly tempDir?: string;
  readonly cacheDir?: string;
  readonly inline: boolean;
  readonly runner?: Runner;
}

/** Converts command-line options to those of the programmatic API. */
export function submitOptions(
  options: Pick<
    SubmissionOptions,
    | "set"
    | "folder"
    | "external"
    | "file"
    | "secret"
    | "force"
    | "mode"
    | "reload"
    | "once"
    | "partition"
    | "maxDeleted"
    | "recover"
  >,
): Omit<SubmitOptions, "inputs"> {
  const given = new Map(Object.entries(options));
  const names = Object.keys(jobOptions).filter((name) => given.has(settingName(name)));
  return {
    ...Object.fromEntries(names.map((name) => [name, given.get(settingName(name))])),
    params: options.set,
    folders: options.folder,
    force: options.force,
    ...(options.mode && { mode: options.mode }),
    ...(options.reload && { reload: options.reload }),
    ...(options.once !== undefined && { once: options.once }),
    ...(options.partition && { partition: partitionOf(options.partition) }),
    ...(options.maxDeleted !== undefined && { maxDeleted: options.maxDeleted }),
    ...(options.recover && { recover: options.recover }),
    ...(options.external === undefined ? {} : { external: options.external }),
    ...(options.file?.length && { files: options.file }),
    ...(options.secret?.length && { secrets: options.secret }),
  };
}

function partitionOf(texts: readonly string[]): Record<string, string> {
  const entries = texts.map((text) => /^([^=]*)=?(.*)$/s.exec(text)!.slice(1) as [string, string]);
  if (new Map(entries).size === entries.length) return Object.fromEntries(entries);
  throw new FanfoldError(
    "USAGE",
    "--partition takes one value for each column. Start a run for each partition.",
  );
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
  // Arguments after `--` are passed to Spark or Hadoop. A scratch folder is created only if the job has no output
  // folder or reads standard input.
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
  // Also clean up if the reader of standard output closes it, which ends the process immediately.
  process.once("exit", removeScratch);
  try {
    const inputs = await inputsOf(named, scratch);
    const out = hasFolder ? options.out! : join(scratch ?? "", "output");
    if (options.out === undefined || (toStdout && options.mode !== undefined))
      await checkNeedsNoFolder(jobFile, { ...submitOptions(options), inputs, out }, toStdout);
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

/**
 * Whether the job wrote any records to files. If so, they are kept even though the user named no output
 * folder.
 */
function hasRecords({ files }: JobResult): boolean {
  return files.some(({ records }) => records > 0);
}

/**
 * Checks before the run that the job can do with a temporary output folder.
 * @throws `USAGE` if it writes files that do not go to standard output, or loads new files
 */
async function checkNeedsNoFolder(jobFile: string, options: SubmitOptions, toStdout: boolean): Promise<void> {
  const dir = makeTemporaryFolder("fanfold-job-");
  try {
    const bundle = await bundleJob(jobFile, options);
    const { spec, steps } = await prepareRun(bundle, options, {
      dir,
      collectRecords: false,
      hidesOutput: true,
    });
    const isAll =
      steps === undefined
        ? spec.sinks !== undefined
        : steps.outputs.every(({ sink, isWrittenByCalls }) => sink ?? isWrittenByCalls);
    if (isAll || toStdout) return;
  } catch (error) {
    throw earlyError(error);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
  throw new FanfoldError(
    "USAGE",
    "--out <dir> is required, as the job writes files. To print them instead, use --out -",
  );
}

/** Rejects options and inputs that work only on this machine, and so cannot be used with `--runner`. */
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
      `A job on ${runner} needs --out with a folder that all its machines share, or an s3:// path. Its tasks report there, even if all rows go to sinks.`,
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

/** Relabels an output error as one of temporary files, because `--out -` assembles its output there. */
function asTemporary(error: unknown): unknown {
  if (!(error instanceof FanfoldError) || error.details["use"] !== "output") return error;
  const report = error.toReport();
  return FanfoldError.fromReport({ ...report, details: { ...report.details, use: "temporary files" } });
}

/** Copies standard input to `scratch`, if an input is `-`. */
export async function inputsOf(named: GivenInputs, scratch: string | undefined): Promise<GivenInputs> {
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
        { ...submitOptions(options), inputs, out, signal, isQuiet: options.quiet || options.json },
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
    return await followRun(started, display).catch((error: unknown) => {
      const addsRows = options.mode === "append" || started.job?.load !== undefined;
      throw isPipelineRun(started) && !options.incremental ? withoutResults(error, addsRows) : error;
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

function isPipelineRun({ job }: Awaited<ReturnType<typeof runJob>>): boolean {
  return job?.stages.some(({ name, done }) => name !== undefined && done > 0) === true;
}

/** Starts the job. Errors from here occur before any work, so they get the exit code for wrong usage. */
async function start(jobFile: string, options: Parameters<typeof runJob>[1]): ReturnType<typeof runJob> {
  try {
    return await runJob(jobFile, options);
  } catch (error) {
    throw earlyError(error);
  }
}

/**
 * Cancels the job on Ctrl-C, SIGTERM or a closed terminal, and waits for its cleanup. A second signal exits
 * without waiting.
 */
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
    // Attach a cause, which `--json` prints as the error.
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

/** Writes the job's part files to standard output. A pipeline's outputs follow one another. */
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

/** Rejects outputs that would lose information if they were concatenated into one stream. */
function checkJoinable(names: readonly string[]): void {
  const named = names.find((name) => !/-\d{5,}\.[^/]+$/.test(name));
  if (named !== undefined)
    throw new FanfoldError("USAGE", `The job writes named files, such as ${named}: give --out a folder.`);
  const inFolder = names.find((name) => /(^|\/)[^/]+=[^/]*\//.test(name));
  if (inFolder !== undefined) {
    const message = `The job writes partition folders, such as ${inFolder}: give --out a folder.`;
    throw new FanfoldError("USAGE", message);
  }
  const others = [
    { name: "compressed CSV", extensions: [".csv.gz", ".csv.zst"] },
    { name: "tar", extensions: [".tar", ".tar.gz", ".tar.zst"] },
  ];
  for (const format of [
    ...Object.values(writerFacts).flatMap(({ standalone }) => standalone ?? []),
    ...others,
  ]) {
    const tables = names.filter((name) => format.extensions.some((extension) => name.endsWith(extension)));
    if (tables.length < 2) continue;
    const message = `The job wrote ${tables.length} ${format.name} files, which cannot be concatenated: give --out a folder. To get one file, use write(…, { files: 1 }) in a chain or pipeline, or --reducers 1 for a job with reduce.`;
    throw new FanfoldError("USAGE", message);
  }
}
