/**
 * Reruns one task of a submitted job in this process, with the same code, input and parameters. For a reduce
 * task, the map tasks are rerun first to produce its input. Nothing is published.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type AttemptSettings, type Compiled, compile, PlanRun } from "@fanfold/dataflow";
import { FanfoldError, type JobLog, type Split, type Stage } from "@fanfold/job";
import { decodeValue, type SinkFactory } from "@fanfold/records";
import { journalsAt } from "@fanfold/reuse";
import { stageLabel } from "@fanfold/scheduler";
import { combinedAsBefore, taskPorts } from "@fanfold/tables";
import { loadDefinition, registerTableKinds, resolveParams } from "@fanfold/worker";
import type { ReplayedJob } from "../client/fetch-job.js";
import { splitsOfInputs } from "./input-splits.js";

registerTableKinds();

export interface ReplayOptions {
  /** `map`, `reduce`, `sample`, the stage's number, or the name of a pipeline's step. */
  readonly stage: string;
  readonly task: number;
  /** An empty folder for segments and output files. */
  readonly dir: string;
  readonly log: JobLog;
  /**
   * Called for each task that runs, with its kind or step name and its index. The requested task comes last.
   */
  readonly onTask?: (kind: string, task: number) => void;
  /** Called before the job's code is loaded. */
  readonly beforeLoading?: () => void;
  /** Receives the output of the requested task. Default: files in `dir`. */
  readonly sinks?: SinkFactory;
}

/** The counters and metrics of a replayed task. */
export interface ReplayedTask {
  readonly counters: Readonly<Record<string, number>>;
  readonly metrics: Readonly<Record<string, number>>;
}

/** @throws `USAGE` if the job has no such task, `INPUT_CHANGED`, and any error of the task. */
export async function replayTask(job: ReplayedJob, options: ReplayOptions): Promise<ReplayedTask> {
  const stage = stageOf(job, options.stage);
  const tasks = job.summary.stages[stage.id]?.tasks ?? 0;
  if (options.task >= tasks) {
    const message = `The ${stageLabel(stage)} stage of ${job.summary.id} has ${tasks} tasks: 0 to ${tasks - 1}.`;
    throw new FanfoldError("USAGE", tasks === 0 ? `The job's input was never listed.` : message);
  }
  options.beforeLoading?.();
  const bundlePath = join(options.dir, `${job.spec.bundle}.mjs`);
  mkdirSync(options.dir, { recursive: true });
  writeFileSync(bundlePath, job.code);
  const definition = await loadDefinition(bundlePath, job.spec.name);
  const params = await resolveParams(definition, decodeValue(job.spec.params as Uint8Array));
  const code = compile(definition, params, job.spec.plan.digest);
  const splits = await splitsOf(job, code, params);
  const replay = { stage, job, splits, code, params, options };
  const { counters, metrics } = await planRun(replay).task(stage, options.task);
  return { counters, metrics: { ...metrics } };
}

function stageOf({ spec, summary }: ReplayedJob, name: string): Stage {
  const { stages } = spec.plan;
  // A step's sample stage has the same name and comes first, so take the last match.
  const found =
    stages.findLast((stage) => stage.name === name) ??
    stages.find(({ id, kind }) => kind === name || String(id) === name);
  if (found !== undefined) return found;
  const names = [...new Set(stages.map((stage) => stageLabel(stage)))].slice(0, stagesShown).join(", ");
  throw new FanfoldError("USAGE", `Job ${summary.id} has no stage ${name}. Available stages: ${names}.`);
}

/**
 * Recomputes the job's splits. They depend only on the job and its input, so an unchanged input gives the
 * same splits.
 */
async function splitsOf(
  { spec, summary }: ReplayedJob,
  code: Compiled,
  params: unknown,
): Promise<readonly Split[]> {
  const excludes = spec.out === null ? [] : [spec.out];
  const listed = await splitsOfInputs(code, spec, { params, excludes });
  const tasks = listed.map(({ length }, source) => {
    const reader = spec.plan.stages.find(
      ({ input }) => input.type === "splits" && (input.source ?? 0) === source,
    );
    // An input that no step reads has splits too, so they must be counted.
    return reader === undefined ? length : (summary.stages[reader.id]?.tasks ?? 0);
  });
  const splits = listed.flatMap((some, source) =>
    (spec.options.combinedInputs?.includes(source) ? combinedAsBefore(some, tasks[source]!) : some).map(
      (split) => ({ ...split, source }),
    ),
  );
  const before = tasks.reduce((sum, count) => sum + count, 0);
  const submittedMs = summary.times.plannedMs ?? summary.times.submittedMs;
  const changed = splits.flatMap(({ ranges }) => ranges).find(({ modifiedMs }) => modifiedMs > submittedMs);
  if (splits.length === before && changed === undefined) return splits;
  const what =
    changed === undefined
      ? `it has ${splits.length} splits now, not ${before}`
      : `${changed.path} was modified`;
  throw new FanfoldError("INPUT_CHANGED", `The input has changed since the job ran: ${what}.`);
}

/** The maximum number of stage names in a message. */
const stagesShown = 20;

interface Replay {
  /** The stage of the requested task. */
  readonly stage: Stage;
  readonly job: ReplayedJob;
  readonly splits: readonly Split[];
  readonly code: Compiled;
  readonly params: unknown;
  readonly options: ReplayOptions;
}

function planRun(replay: Replay): PlanRun {
  const { job, splits, code, options } = replay;
  const { plan } = job.spec;
  return new PlanRun(
    { plan, splits, partitions: partitionsIn(job), code, divisions: job.summary.stages },
    {
      attempt: (stage, task) => attemptOptions(replay, stage, task),
      ports: (task, stage) => {
        const isAskedFor = stage === replay.stage;
        const { source, sinks } = taskPorts(task);
        const {
          out,
          options: { cacheDir },
        } = job.spec;
        // If the requested task is an async step, it calls the function for all rows and stores nothing.
        const places = { jobId: job.summary.id, attempt: "replay", out, cacheDir, localDir: task.workDir };
        const calls = isAskedFor ? undefined : ({ journals: journalsAt(places), ifMissing: "fail" } as const);
        return { source, sinks: (isAskedFor ? options.sinks : undefined) ?? sinks, calls };
      },
    },
  );
}

/** Returns the job's number of partitions, from the task count of a stage that reads a whole shuffle. */
function partitionsIn({ spec, summary }: ReplayedJob): number {
  const reader = spec.plan.stages.find(
    ({ input, kind }) =>
      kind !== "sample" &&
      (input.type === "shuffle" ||
        (input.type === "exchanges" && input.tasks === "partitions" && input.tasksMax === undefined)),
  );
  const read = reader === undefined ? undefined : summary.stages[reader.id];
  if (read !== undefined) return read.pieces?.length ?? read.tasks;
  return spec.plan.stages.some(({ output }) => output.type === "shuffle") ? 1 : 0;
}

function attemptOptions({ job, params, options }: Replay, stage: Stage, task: number): AttemptSettings {
  const { dir, log, onTask } = options;
  onTask?.(stage.name ?? stage.kind, task);
  const place = join(dir, `${stage.id}.${task}`);
  const [workDir, outputDir] = [join(place, "work"), join(place, "output")];
  mkdirSync(workDir, { recursive: true });
  mkdirSync(outputDir, { recursive: true });
  return {
    jobId: job.summary.id,
    stage: stage.kind,
    taskIndex: task,
    attempt: 1,
    params,
    ...job.spec.options,
    workDir,
    outputDir,
    collectRecords: false,
    log,
    signal: new AbortController().signal,
    onProgress: () => undefined,
  };
}
