/** Loads the job's code, and runs it on the input of one task, which is on disk by then. */
import { mkdirSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import { format } from "node:util";
import {
  type AttemptProgress,
  type AttemptSettings,
  compile,
  ownLedger,
  plannedTaskOf,
  runTask,
  type SegmentSlice,
  type TaskOutcome,
} from "@fanfold/dataflow";
import type { JobLog, OutputOptions } from "@fanfold/job";
import { decodeValue } from "@fanfold/records";
import { journalsAt } from "@fanfold/reuse";
import {
  prepareAttemptOutputDir,
  sharedStagingOf,
  taskPorts,
  withEarlierForms,
  withTableForms,
} from "@fanfold/tables";
import {
  loadDefinition,
  outputPorts,
  type RowInquiry,
  resolveParams,
  strayError,
  watchedTask,
} from "@fanfold/worker";
import { type EngineJob, JobFolder } from "../job-folder.js";

export interface TaskOrder {
  readonly folder: string;
  readonly stage: number;
  readonly task: number;
  /** The attempt number, from 1. */
  readonly attempt: number;
  /** An id that is unique among the task's attempts, even if the engine restarts its count. */
  readonly id: number;
}

export interface SpooledTask {
  readonly order: TaskOrder;
  readonly segments: readonly (readonly SegmentSlice[])[];
  readonly boundaries: readonly Uint8Array[] | undefined;
  readonly skipped?: OutputOptions["skipped"];
  /** The folder of all processes that run the attempt, and that of this one. */
  readonly taskDir: string;
  readonly workDir: string;
  readonly findings?: RowInquiry["findings"] | undefined;
  readonly tracesRecords?: boolean;
}

export interface ComputeLinks {
  readonly log: JobLog;
  /** Called periodically while the task makes progress. */
  onProgress(progress: Pick<AttemptProgress, "recordsIn">): void;
  /** Gets the first warnings: the engine's logs are on other machines, and nobody reads them after a success. */
  onWarning(text: string): void;
}

export interface Computed extends Omit<TaskOutcome, "segment"> {
  readonly segment?: { readonly path: string; readonly digest: string };
  readonly sinks: readonly string[];
}

const warningsMax = 20;
const warningCharsMax = 2_000;

export async function computeTask(job: EngineJob, task: SpooledTask, links: ComputeLinks): Promise<Computed> {
  const stray = strayErrors(task.order);
  const { warn } = console;
  let warnings = 0;
  console.warn = (...given: unknown[]): void => {
    if (warnings++ < warningsMax) links.onWarning(format(...given).slice(0, warningCharsMax));
    warn(...given);
  };
  try {
    return await Promise.race([compute(job, task, links), stray.error]);
  } finally {
    stray.forget();
    console.warn = warn;
  }
}

/** Catches errors of user code that nobody awaits, such as in a timer: that code's work is missing from the task's result. */
function strayErrors(order: TaskOrder): { readonly error: Promise<never>; forget(): void } {
  let listener: (thrown: unknown) => void = () => undefined;
  const error = new Promise<never>((_resolve, reject) => {
    listener = (thrown) => reject(strayError(thrown, order));
  });
  const events = ["unhandledRejection", "uncaughtException"] as const;
  for (const event of events) process.on(event, listener);
  return {
    error,
    forget: () => {
      for (const event of events) process.off(event, listener);
    },
  };
}

async function compute(job: EngineJob, task: SpooledTask, links: ComputeLinks): Promise<Computed> {
  const { order, segments, boundaries, taskDir, workDir, findings, tracesRecords } = task;
  const stage = job.plan.stages[order.stage]!;
  const definition = await loadDefinition(await new JobFolder(order.folder).unpacked(job, taskDir), job.name);
  const params = await resolveParams(definition, decodeValue(job.params as Uint8Array));
  const code = compile(definition, params, job.plan.digest);
  const planned = { ...job, code, canFallBack: job.plan.fallback !== undefined };
  const settings = { ...attemptOptions(job, task, links), params };
  const { jobId, out } = job;
  const attempt = `${order.stage}-${order.task}-${order.id}`;
  const names = { jobId, attempt, series: `${jobId} ${attempt}` };
  const journals = journalsAt({ ...names, out, cacheDir: job.options.cacheDir, localDir: taskDir });
  // No leader divides the limits of an async step here, so each task has a fixed part.
  const calls = { journals, link: ownLedger(job.partitions, order.task) };
  const told = { ...job.options, ...(task.skipped && { skipped: task.skipped }) };
  // Segments are not compressed, because the engine compresses the data that it moves.
  const inputs = { segments, boundaries, compression: "none" } as const;
  const watch = { workDir, findings, tracesRecords, isAsync: stage.makesCalls === true };
  return await watchedTask(watch, async (changes, wrap) => {
    const declared = plannedTaskOf(planned, { stage, task: order.task }, { ...settings, ...changes }, inputs);
    const own = withTableForms(declared, job.options);
    const options = job.options.mode === undefined ? own : await withEarlierForms(own, job);
    const { segment, ...outcome } = await runTask(wrap?.(options) ?? options, {
      ...taskPorts(options),
      ...outputPorts({ attempt: { ...order, jobId, epoch: 0 }, out, options: told }, code),
      calls: { ...calls, isRealRun: true },
    });
    const { sinks } = own.program.outputs;
    return { ...outcome, sinks, ...(segment && { segment: { path: segment.path, digest: segment.digest } }) };
  });
}

function attemptOptions(
  { jobId, options, out, plan }: EngineJob,
  { order, workDir }: SpooledTask,
  { log, onProgress }: ComputeLinks,
): Omit<AttemptSettings, "params"> {
  const [{ task, attempt, id }, stage] = [order, plan.stages[order.stage]!];
  const ownWorkDir = join(workDir, "work");
  mkdirSync(ownWorkDir);
  const staging = sharedStagingOf(out, jobId);
  return {
    ...options,
    jobId,
    stage: stage.kind,
    taskIndex: task,
    attempt,
    workDir: ownWorkDir,
    outputDir:
      staging === undefined
        ? mkdtempSync(join(workDir, "output-"))
        : prepareAttemptOutputDir(staging, stage.id, task, id),
    collectRecords: false,
    log,
    signal: new AbortController().signal,
    onProgress,
  };
}
