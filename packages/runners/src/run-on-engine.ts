/** Runs a job on another engine from start to end: plans it here, has its tasks run there, and publishes their output. */
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Compiled, compileAccepted } from "@fanfold/dataflow";
import {
  FanfoldError,
  idleLoadWarnings,
  isIdle,
  isIgnored,
  type Load,
  loadSummary,
  needsAnotherRun,
  refusalOf,
  type Split,
  textsOf,
  type Warn,
  WarningList,
  warnJob,
} from "@fanfold/job";
import { foldersOf, type JobSpec } from "@fanfold/scheduler";
import { discardDestination, makeTemporaryFolder, prepareDestination } from "@fanfold/tables";
import { listJob, openJob, type Publication, publishAll, resolveParams } from "@fanfold/worker";
import type { JobResult, SubmitOptions } from "fanfold";
import { secretsOf } from "fanfold/internal";
import { endEarlierAttempts, jobIdOf } from "./driver-attempts.js";
import type { Engine } from "./engine.js";
import { codeOfFile, codeOfPack, type EngineCode } from "./engine-code.js";
import { engineJobOf, engineOrderOf } from "./engine-job.js";
import { type Following, followTasks } from "./follow-tasks.js";
import { type EngineJob, JobFolder } from "./job-folder.js";
import { TaskReports } from "./task-reports.js";

export interface EngineOptions extends SubmitOptions, Following {
  readonly out: string;
  /** Set if the job file is the folder `job` of an archive of `fanfold pack`. */
  readonly isPacked?: boolean;
}

interface Run {
  readonly engine: Engine;
  readonly code: EngineCode;
  /** A temporary folder of this machine. */
  readonly dir: string;
  readonly options: EngineOptions;
  readonly submittedMs: number;
}

type Loaded = Pick<Publication, "jobId" | "params" | "dir" | "createdMs" | "transactionId"> & {
  readonly code: Compiled;
  readonly warn: Warn;
  readonly signal: AbortSignal;
};

/** @throws the errors of `runJob`; `USAGE`, before any work, if the engine cannot run the job */
export async function runOnEngine(
  jobFile: string,
  engine: Engine,
  options: EngineOptions,
): Promise<JobResult> {
  // On Windows, the engines' commands are batch files, and there are no process groups with which to stop a
  // run.
  if (process.platform === "win32")
    throw new FanfoldError(
      "USAGE",
      `Jobs cannot be started on ${engine.name} from Windows itself: run fanfold in WSL.`,
    );
  engine.check();
  if (Object.keys(secretsOf(options)).length > 0 && engine.takesSecrets !== true)
    throw new FanfoldError(
      "USAGE",
      `--secret cannot be used on ${engine.name}, which records a job's variables in its history. Let the job read the secret from a file on the machines.`,
    );
  const dir = makeTemporaryFolder("fanfold-engine-");
  const overdue = new AbortController();
  const { deadlineMs = Number.POSITIVE_INFINITY, signal = overdue.signal } = options;
  const late = new FanfoldError("DEADLINE_EXCEEDED", "The job has not ended within its deadline.");
  const timer =
    deadlineMs < 2 ** 31 ? globalThis.setTimeout(() => overdue.abort(late), deadlineMs) : undefined;
  try {
    const submittedMs = Date.now();
    const code = await (options.isPacked ? codeOfPack : codeOfFile)(jobFile, options, dir);
    const own = { ...options, signal: AbortSignal.any([signal, overdue.signal]) };
    return await runFrom({ engine, code, dir, options: own, submittedMs });
  } finally {
    clearTimeout(timer);
    rmSync(dir, { recursive: true, force: true });
  }
}

async function runFrom(run: Run): Promise<JobResult> {
  const { engine, options, dir, submittedMs } = run;
  const { prepared } = run.code;
  const [{ spec }, { attempt }] = [prepared, engine];
  if (engine.runsLoops !== true && spec.plan.stages.some(({ unless }) => unless !== undefined))
    throw new FanfoldError(
      "USAGE",
      `${engine.name} cannot run a pipeline with repeat(). Use Spark, or Fanfold's own workers.`,
    );
  const [warnings, refused] = [new WarningList(), new AbortController()];
  const warn: Warn = (warning) => {
    if (isIgnored(warning.code, options)) return;
    const refusal = refusalOf([warning], options);
    if (refusal !== undefined) refused.abort(FanfoldError.fromReport(refusal));
    else if (warnings.add(warning)) (options.onWarning ?? warnJob)(warning);
  };
  const publisher = attempt && (await endEarlierAttempts(spec, attempt));
  if (publisher !== undefined) {
    warn({
      code: "COMMIT_REPORT",
      text: "An earlier attempt of the driver has published the job's output, so this one does nothing.",
    });
    return { ...emptyResult(spec, publisher, submittedMs), ...textsOf(warnings.shown) };
  }
  const definition = prepared.steps === undefined ? prepared.job : prepared.pipeline;
  const params = await resolveParams(definition, options.params ?? {});
  const loaded = {
    code: compileAccepted(definition, params),
    params,
    dir,
    warn,
    signal: refused.signal,
    createdMs: submittedMs,
  };
  // A sink recognizes the commit of an earlier attempt by this id. That of a load goes by its files or its key instead.
  const ofSinks = attempt &&
    !(spec.options.loading ?? spec.options.once) && { transactionId: jobIdOf({ ...attempt, number: 1 }) };
  let { result, load } = await runOnce(run, { ...loaded, ...ofSinks, jobId: jobIdOf(attempt) });
  while (needsAnotherRun(load, options.reload))
    ({ result, load } = await runOnce(run, { ...loaded, jobId: jobIdOf(undefined) }));
  warnings.rest.forEach(options.onWarning ?? warnJob);
  return {
    ...result,
    ...textsOf(warnings.shown),
    ...loadSummary(load),
  };
}

async function runOnce(run: Run, loaded: Loaded): Promise<{ result: JobResult; load: Load | undefined }> {
  const [{ prepared }, { jobId, warn }] = [run.code, loaded];
  try {
    const { spec, splits } = await listed(prepared.spec, loaded);
    const { basis } = spec.options;
    const { load, isRepeat } = basis ?? {};
    if (isIdle(basis)) idleLoadWarnings(spec.options).forEach(warn);
    loaded.signal.throwIfAborted();
    if (isIdle(basis))
      return {
        result: { ...emptyResult(spec, jobId, run.submittedMs), ...(isRepeat && { isRepeat }) },
        load,
      };
    for (const folder of foldersOf(spec)) await prepareDestination(folder, jobId, true);
    const secrets = Object.keys(secretsOf(run.options));
    const job = await engineJobOf({ ...prepared, spec }, { jobId, splits, secrets });
    const reports = await runTasks(run, job, loaded).catch((error: unknown) =>
      runTasks(run, fallenBack(job, error, warn), loaded),
    );
    return { result: await published(reports, { ...spec, plan: reports.plan }, loaded), load };
  } catch (error) {
    // An output that cannot be reached must not hide the job's own error.
    await Promise.allSettled(
      foldersOf(prepared.spec).map(async (folder) => await discardDestination(folder, jobId)),
    );
    throw error;
  }
}

/** Lists the job's splits and the state of its outputs. It also runs the job's own code, to list sources and to check sinks. */
async function listed(
  spec: JobSpec,
  { jobId, transactionId = jobId, code, params, warn }: Loaded,
): Promise<{ readonly spec: JobSpec; readonly splits: readonly Split[] }> {
  const { out, options, inputs, reader, sources = [{ inputs, reader }] } = spec;
  const hasCode = spec.checksSinks === true || sources.some((source) => source.reader.kind === "source");
  const loadsFiles = options.loading !== undefined;
  // A sink finds what its check has noted by this id.
  const opening = {
    jobId: transactionId,
    jobName: spec.name,
    params,
    splitBytes: options.splitBytes,
    loadsFiles,
    once: options.once,
    partition: options.partition,
  };
  const splits: (readonly Split[])[] = [];
  const run = { name: spec.name, params };
  const basis = await listJob(
    { ...options, jobId, sources, out, folders: foldersOf(spec).slice(1), isAlone: true, run },
    {
      open: hasCode ? (part) => openJob(code, { ...opening, ...part }) : undefined,
      warn,
      take: (_source, own) => splits.push(own),
    },
  );
  return { spec: { ...spec, options: { ...options, ...(basis && { basis }) } }, splits: splits.flat() };
}

async function runTasks(
  { engine, code, dir, options, submittedMs }: Run,
  job: EngineJob,
  { warn, signal }: Loaded,
): Promise<TaskReports> {
  const order = engineOrderOf(job, code.prepared);
  const folder = new JobFolder(join(mkdtempSync(join(dir, "run-")), "engine"));
  folder.create(job, order);
  await code.addTo(folder);
  const reports = new TaskReports(job, order.stages, submittedMs);
  await followTasks(engine, folder, reports, {
    ...options,
    warn,
    signal: AbortSignal.any([options.signal ?? signal, signal]),
  });
  return reports;
}

/** Returns the job with its fallback plan. It keeps its id, and so the results of its async steps. @throws the error, unless it asks for that plan */
function fallenBack(job: EngineJob, error: unknown, warn: Loaded["warn"]): EngineJob {
  const { fallback: stages, ...plan } = job.plan;
  if (stages === undefined || !(error instanceof FanfoldError) || error.details["fallsBack"] !== true)
    throw error;
  // If the fallback broadcasts too, its tasks warn of a large side themselves.
  const broadcasts = stages.some(({ steps }) => steps?.broadcasts?.length);
  if (error.details["isExpected"] !== true && !broadcasts) warn({ code: "WORK_WASTED", text: error.message });
  return { ...job, plan: { ...plan, stages, hasFallenBack: true } };
}

function emptyResult({ name, out }: JobSpec, jobId: string, submittedMs: number): JobResult {
  const times = { submittedMs, plannedMs: submittedMs, committedMs: null, finishedMs: Date.now() };
  return { jobId, name, out, files: [], counters: {}, skippedRecords: 0, stages: [], times };
}

async function published(reports: TaskReports, spec: JobSpec, publication: Loaded): Promise<JobResult> {
  const { jobId, createdMs } = publication;
  const summary = reports.summary("succeeded", spec.out);
  const winners = reports.done
    .filter(({ outcome }) => outcome.outputs.length > 0)
    .map(({ report, outcome }) => ({
      attempt: { jobId, stage: report.stage, task: report.task, attempt: report.attempt, epoch: 0 },
      kind: spec.plan.stages[report.stage]!.kind as "map" | "reduce",
      isSink: spec.plan.stages[report.stage]!.output.type === "sink",
      outputs: outcome.outputs,
    }));
  const counters = { ...summary.counters };
  const files = await publishAll({ ...publication, spec, winners, counters, skips: reports.skips });
  return {
    jobId,
    name: spec.name,
    out: spec.out,
    files,
    counters,
    skippedRecords: summary.skippedRecords,
    ...(summary.skippedFiles !== undefined && { skippedFiles: summary.skippedFiles }),
    stages: summary.stages,
    times: { ...summary.times, submittedMs: createdMs, finishedMs: Date.now() },
  };
}
