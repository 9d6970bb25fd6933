/** Runs a job on another engine from start to end: plans it here, has its tasks run there, and publishes their output. */
import { randomUUID } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { type Compiled, compileAccepted } from "@fanfold/dataflow";
import { FanfoldError, type Split, splitsPerSource } from "@fanfold/job";
import { foldersOf, type JobSpec, type JobSummary } from "@fanfold/scheduler";
import { builtInSchemes, storeVariables } from "@fanfold/stores";
import { discardDestination, makeTemporaryFolder, prepareDestination } from "@fanfold/tables";
import { listJob, openJob, type Publication, publishAll, resolveParams } from "@fanfold/worker";
import { broughtToEngine, bundleJob, type JobResult, prepareRun, type SubmitOptions } from "fanfold";
import type { Engine, EngineEnd } from "./engine.js";
import { enginePlan } from "./engine-plan.js";
import { type EngineJob, JobFolder } from "./job-folder.js";
import { ReportBox } from "./report-box.js";
import { sparkProgram } from "./spark.js";
import { TaskReports } from "./task-reports.js";

export interface EngineOptions extends SubmitOptions {
  readonly out: string;
  readonly signal?: AbortSignal;
  /** First called when the job is planned and goes to the engine. */
  readonly onProgress?: (job: JobSummary) => void;
  /** Called once with each different warning of the tasks, up to `warningsMax`. */
  readonly onWarning?: (text: string) => void;
}

/** The default number of partitions. An engine does not report how many cores it has. */
const partitionsDefault = 16;
/** The maximum number of warnings shown, because each task may have different ones. */
const warningsMax = 100;
/** How long a report that was written on another machine may take to become visible. */
const lateReportsMs = 10_000;
/** The file name of the task program in the job's folder. */
const taskProgram = "task.mjs";

type Prepared = Awaited<ReturnType<typeof prepareRun>>;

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
  const dir = makeTemporaryFolder("fanfold-engine-");
  const overdue = new AbortController();
  const { deadlineMs = Number.POSITIVE_INFINITY, signal = overdue.signal } = options;
  const late = new FanfoldError("DEADLINE_EXCEEDED", "The job has not ended within its deadline.");
  const timer =
    deadlineMs < 2 ** 31 ? globalThis.setTimeout(() => overdue.abort(late), deadlineMs) : undefined;
  try {
    return await runFrom(dir, jobFile, engine, {
      ...options,
      signal: AbortSignal.any([signal, overdue.signal]),
    });
  } finally {
    clearTimeout(timer);
    rmSync(dir, { recursive: true, force: true });
  }
}

/** @param dir a local folder for the job's code, which is loaded here for planning */
async function runFrom(
  dir: string,
  jobFile: string,
  engine: Engine,
  options: EngineOptions,
): Promise<JobResult> {
  const submittedMs = Date.now();
  const bundle = await bundleJob(jobFile, options);
  const prepared = await prepareRun(bundle, options, { dir, collectRecords: false, cannotFallBack: true });
  const { spec } = prepared;
  const brought = await broughtToEngine(bundle, options, dir);
  if (engine.runsLoops !== true && spec.plan.stages.some(({ unless }) => unless !== undefined))
    throw new FanfoldError(
      "USAGE",
      `${engine.name} cannot run a pipeline with repeat(). Use Spark, or Fanfold's own workers.`,
    );
  const { loading, tables = [] } = spec.options;
  if (loading !== undefined || tables.some(({ writer }) => writer.table?.upsert)) throw needsBasis(engine);
  const warnings = new Set<string>();
  const warn = (text: string): void => {
    if (!warnings.has(text)) (options.onWarning ?? console.warn)(text);
    warnings.add(text);
  };
  const jobId = randomUUID();
  const definition = prepared.steps === undefined ? prepared.job : prepared.pipeline;
  const params = await resolveParams(definition, options.params ?? {});
  const code = compileAccepted(definition, params);
  try {
    const splits = await splitsOf(spec, engine, { jobId, code, params, warn });
    for (const folder of foldersOf(spec)) await prepareDestination(folder, jobId, true);
    const job = await jobOf(prepared, { jobId, splits });
    const stages = enginePlan(job.plan, {
      sources: splitsPerSource(job.splits),
      partitions: job.partitions,
    });
    const folder = new JobFolder(join(dir, "engine"));
    const fileOf = (name: string): Buffer =>
      readFileSync(fileURLToPath(import.meta.resolve(`@fanfold/runners/${name}`)));
    folder.create(
      job,
      { name: job.name, program: taskProgram, stages },
      {
        [job.bundle]: brought.bundle.code,
        [taskProgram]: fileOf("task"),
        [sparkProgram]: fileOf("spark"),
      },
    );
    for (const part of brought.parts) writeFileSync(folder.partPath(part.digest), await part.code());
    const reports = new TaskReports(job, stages, submittedMs);
    await follow(engine, folder, reports, options);
    const result = await published(reports, spec, { jobId, code, params, dir, warn, createdMs: submittedMs });
    return { ...result, warnings: [...result.warnings, ...warnings] };
  } catch (error) {
    // An output that cannot be reached must not hide the job's own error.
    await Promise.allSettled(foldersOf(spec).map(async (folder) => await discardDestination(folder, jobId)));
    throw error;
  }
}

/**
 * Lists the job's splits. It also runs the job's own code, to list the splits of sources and to check sinks.
 */
async function splitsOf(
  spec: JobSpec,
  engine: Engine,
  { jobId, code, params, warn }: Pick<Publication, "jobId" | "params" | "warn"> & { readonly code: Compiled },
): Promise<readonly Split[]> {
  const { out, options, inputs, reader, sources = [{ inputs, reader }] } = spec;
  const hasCode = spec.checksSinks === true || sources.some((source) => source.reader.kind === "source");
  const opening = { jobId, jobName: spec.name, params, splitBytes: options.splitBytes };
  const splits: (readonly Split[])[] = [];
  const basis = await listJob(
    { ...options, jobId, sources, out, folders: foldersOf(spec).slice(1), isAlone: true },
    {
      open: hasCode ? (files) => openJob(code, { ...opening, files }) : undefined,
      warn,
      take: (_source, own) => splits.push(own),
    },
  );
  for (const { root } of basis?.tables.filter(({ isRead }) => isRead) ?? []) {
    if (sources.some((source) => source.inputs.some((path) => path.replace(/\/$/, "") === root)))
      throw needsBasis(engine);
    // Earlier releases ran this under another path, and it is right unless somebody else writes meanwhile.
    warn?.(
      `The job reads the table ${root} that it writes. On ${engine.name}, it does not notice other writers, and may undo their changes. Use Fanfold's own workers.`,
    );
  }
  return splits.flat();
}

async function jobOf(
  { bundle, spec, steps }: Prepared,
  { jobId, splits }: { readonly jobId: string; readonly splits: readonly Split[] },
): Promise<EngineJob> {
  const { plan, options, params, name } = spec;
  const isShuffled = plan.stages.some(({ output }) => output.type === "shuffle");
  const partitions = isShuffled ? (options.reducers ?? partitionsDefault) : 0;
  for (const step of steps?.steps ?? []) {
    if (step.type !== "mapAsync" || (step.policy.concurrency ?? partitions) >= partitions) continue;
    const { concurrency } = step.policy;
    const message = `"${step.name}" allows ${concurrency} calls at once, but on this engine each of its ${partitions} tasks needs one of its own. Add --reducers ${concurrency}, or use Fanfold's own workers.`;
    throw new FanfoldError("USAGE", message);
  }
  return {
    jobId,
    name,
    bundle: `${bundle.digest}.mjs`,
    out: spec.out!,
    folders: spec.folders,
    ...(await storesOf(spec)),
    plan,
    splits,
    partitions,
    // Disable backup attempts, because they would repeat the calls of an async step.
    options: plan.stages.some(({ makesCalls }) => makesCalls) ? { ...options, backups: false } : options,
    params,
  };
}

async function storesOf(spec: JobSpec): Promise<Pick<EngineJob, "variables">> {
  const { inputs, sources = [] } = spec;
  const paths = [
    ...foldersOf(spec),
    spec.options.cacheDir ?? "",
    ...inputs,
    ...sources.flatMap((source) => source.inputs),
  ];
  return { variables: await storeVariables(builtInSchemes(paths)) };
}

/** Resolves when all tasks have succeeded. @throws the error that ended the job */
async function follow(
  engine: Engine,
  folder: JobFolder,
  reports: TaskReports,
  { signal, onProgress, onWarning }: EngineOptions,
): Promise<void> {
  const { job } = folder;
  const told = new Set<string>();
  const box = await ReportBox.open(job);
  const { pollMs } = box;
  const poll = async (): Promise<void> => {
    const found = await box.unread();
    for (const report of found) reports.add(report, Date.now());
    for (const text of [...found.flatMap(({ warnings = [] }) => warnings), ...reports.warnings.values()]) {
      if (told.has(text) || told.size >= warningsMax) continue;
      told.add(text);
      onWarning?.(text);
    }
    if (found.length > 0) onProgress?.(reports.summary("running", null));
    signal?.throwIfAborted();
    if (reports.error !== undefined) throw FanfoldError.fromReport(reports.error);
  };
  onProgress?.(reports.summary("running", null));
  const run = engine.start(folder.path);
  try {
    let end: EngineEnd | undefined;
    while (end === undefined) {
      end = await Promise.race([run.ended, setTimeout(pollMs, undefined)]);
      await poll();
    }
    for (
      let waitedMs = 0;
      end.isDone && !reports.areAllDone && waitedMs < lateReportsMs;
      waitedMs += pollMs
    ) {
      await setTimeout(pollMs);
      await poll();
    }
    if (end.isDone && reports.areAllDone) return;
    if (end.refusal !== undefined)
      throw new FanfoldError("USAGE", `${engine.name} cannot run the job. ${end.refusal}`);
    const { lastError } = reports;
    if (lastError !== undefined) throw FanfoldError.fromReport(lastError);
    const advice = box.wasReached ? "" : `\n${adviceWithoutReports(job)}`;
    throw new FanfoldError("JOB_FAILED", `${engine.name} did not run the job: ${end.how}${advice}`);
  } finally {
    // Stop the engine first, because running tasks would write into folders that are being removed.
    await run.stop();
    await box.remove();
  }
}

function adviceWithoutReports({ out }: EngineJob): string {
  const access = builtInSchemes([out]).length > 0 ? "have credentials for" : "see";
  return `No task has reported its result. Does each machine ${access} ${out}, and have Node 20.19 or 22.12 and newer in its PATH or at FANFOLD_NODE?`;
}

async function published(
  reports: TaskReports,
  spec: JobSpec,
  publication: Pick<Publication, "jobId" | "code" | "params" | "dir" | "warn" | "createdMs">,
): Promise<JobResult> {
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
    warnings: summary.warnings ?? [],
    stages: summary.stages,
    times: { ...summary.times, submittedMs: createdMs, finishedMs: Date.now() },
  };
}

/** Refuses a job that depends on the state of its outputs, which only Fanfold's coordinators keep until the commit. */
function needsBasis({ name }: Engine): FanfoldError {
  return new FanfoldError(
    "USAGE",
    `${name} cannot run a job that has newFiles() or a Delta upsert, or reads a table that it writes. Use Fanfold's own workers.`,
  );
}
