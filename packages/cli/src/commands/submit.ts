/** `fanfold submit`: submits a job to a running cluster. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { needsAnotherRun } from "@fanfold/job";
import { heldPrefix, makeTemporaryFolder } from "@fanfold/tables";
import { FanfoldError, type JobRun, scheduleJob, submitJob } from "fanfold";
import { CoordinatorClient, HeldOutput } from "fanfold/internal";
import { type ClusterOptions, targetOf } from "../connection/target.js";
import { printJobError, printJson } from "../display/json-answer.js";
import { createDisplay, noDisplay } from "../display/progress-display.js";
import { printResult, resultJson } from "../display/result-report.js";
import { stillRunningText, watching } from "../display/watching.js";
import { ofJob } from "../error-text.js";
import { earlyError } from "../exit-codes.js";
import { followRun } from "../running/follow-run.js";
import { givenInputs, readsStandardInput } from "../running/given-inputs.js";
import { type SubmissionOptions, submitOptions, writeToStdout } from "./run.js";
import { type PolicyOptions, policyOf, printSchedule } from "./schedules.js";

export interface SubmitCommandOptions extends SubmissionOptions, ClusterOptions, PolicyOptions {
  readonly detach: boolean;
  readonly key?: string;
  readonly cron?: string;
  readonly after?: string;
  readonly name?: string;
  readonly timeZone?: string;
  readonly period?: "hour" | "day" | "month";
  readonly waitFor?: string;
}

export async function submit(
  jobFile: string,
  files: readonly string[],
  options: SubmitCommandOptions,
): Promise<void> {
  const inputs = givenInputs(files, options);
  const toStdout = options.out === "-";
  if (readsStandardInput(inputs))
    throw new FanfoldError("USAGE", "- as an input works only with fanfold run. Specify a file.");
  if (toStdout && (options.json || options.detach))
    throw new FanfoldError("USAGE", "--out - cannot be used with --json or --detach: give --out a folder.");
  const { cron, after, name, timeZone, period, waitFor, out } = options;
  const timing =
    cron === undefined ? after !== undefined && { after } : { cron, ...(after !== undefined && { after }) };
  if (!timing && (name ?? timeZone) !== undefined)
    throw new FanfoldError("USAGE", "--name and --time-zone describe a schedule: add --cron or --after.");
  if (!timing && (period ?? waitFor) !== undefined)
    throw new FanfoldError("USAGE", "--period and --wait-for describe a schedule: add --cron or --after.");
  if (!timing && Object.keys(policyOf(options)).length > 0)
    throw new FanfoldError("USAGE", "--catch-up and --retry-for describe a schedule: add --cron or --after.");
  if (timing) {
    if (toStdout)
      throw new FanfoldError("USAGE", "--out - cannot be used with --cron or --after: give --out a folder.");
    const schedule = {
      ...timing,
      ...policyOf(options),
      ...(name !== undefined && { name }),
      ...(timeZone !== undefined && { timeZone }),
      ...(period && { period }),
      ...(waitFor !== undefined && { waitFor }),
    };
    const given = { ...submitOptions(options), ...targetOf(options), ...schedule, inputs, out };
    return printSchedule(await scheduleJob(jobFile, given), options.json);
  }
  let isDone = true;
  try {
    const run = await submitJob(jobFile, {
      ...submitOptions(options),
      ...targetOf(options),
      inputs,
      ...(toStdout ? { collectRecords: false } : { out: options.out }),
      ...(options.key === undefined ? {} : { key: options.key }),
    });
    await warnWithoutWorkers(options);
    if (options.detach) tellDetached(run, options.json);
    else isDone = await wait(run, options);
  } catch (error) {
    if (options.json) printJobError(error);
    throw error;
  }
  if (!isDone) await submit(jobFile, files, options);
}

async function warnWithoutWorkers(options: SubmitCommandOptions): Promise<void> {
  const { isLeader, workers, refusedWorkers } = await CoordinatorClient.describe(targetOf(options));
  if (!isLeader || workers.length > 0) return;
  const advice = refusedWorkers
    ? "Workers of another version are refused: see fanfold cluster"
    : "Start one: fanfold worker";
  process.stderr.write(`No worker is connected, so the job waits. ${advice}\n`);
}

function tellDetached(run: JobRun, isJson: boolean): void {
  const text = isJson ? JSON.stringify({ id: run.id, state: run.job?.state ?? "pending" }) : run.id;
  process.stdout.write(`${text}\n`);
}

/** Returns false, and prints no result, if the job has left its new files to another one. */
async function wait(run: JobRun, options: SubmitCommandOptions): Promise<boolean> {
  const display = options.json && !process.stderr.isTTY ? noDisplay : await createDisplay(options.quiet);
  const farewell = (): string => {
    display.end();
    return stillRunningText(run.id);
  };
  const result = await watching(farewell, () => followRun(run, display)).catch((thrown: unknown) => {
    const error = ofJob(thrown, run);
    throw run.job?.times.plannedMs === null ? earlyError(error) : error;
  });
  // A key stands for one job.
  if (options.key === undefined && needsAnotherRun(run.job?.load, options.reload)) return false;
  if (options.out === "-") await printHeld(run, options);
  if (options.json) printJson(resultJson(result));
  else printResult(result, options.quiet);
  return true;
}

/**
 * Prints the output that workers hold for the client. All files are downloaded first, so that a lost file
 * cannot leave partial output.
 */
async function printHeld({ id, job }: JobRun, options: SubmitCommandOptions): Promise<void> {
  const [held, dir] = [new HeldOutput(targetOf(options), id), makeTemporaryFolder("fanfold-io-")];
  // Also clean up if the reader of standard output closes it, which ends the process immediately.
  process.once("exit", () => rmSync(dir, { recursive: true, force: true }));
  const outputs = job?.outputs ?? [];
  try {
    for (const file of outputs) await held.download(file, join(dir, file.sha256));
  } finally {
    await held.drop();
  }
  const files = outputs.map((file) => ({ ...file, name: file.name.slice(heldPrefix.length) }));
  await writeToStdout(files, ({ sha256 }) => join(dir, sha256));
}
