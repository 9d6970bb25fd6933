/**
 * Computes the expected output by running each task once, in order, in this process. It uses no coordinators,
 * workers, scheduler or network, so it cannot share their bugs.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { type AttemptSettings, type CallPorts, compile, PlanRun, type TaskOutcome } from "@fanfold/dataflow";
import {
  type AnyJob,
  type AnyPipeline,
  FanfoldError,
  fileReaderOf,
  isInProgram,
  isPipelinePlan,
  type JobLog,
  type Split,
  type Stage,
} from "@fanfold/job";
import { decodeValue } from "@fanfold/records";
import type { JobSource, JobSpec } from "@fanfold/scheduler";
import { listSplits, publish, splitsOfSource, taskPorts, type WinningTask } from "@fanfold/tables";
import { resolveParams } from "@fanfold/worker";

export interface SequentialRun {
  /** Folder with the output, named and written as the cluster's. */
  readonly out: string;
  readonly splits: readonly Split[];
  readonly counters: Readonly<Record<string, number>>;
  /** Input records of all maps, and output records of all sinks. */
  readonly recordsIn: number;
  /** Set if the run has switched to the job's fallback plan, which has no broadcast joins. */
  readonly hasFallenBack?: true;
}

const jobId = "sequential";
const silent: JobLog = { debug: nothing, info: nothing, warn: nothing, error: nothing };

/** @throws what the job's own code throws, and what reading its input does. */
export async function runSequentially(
  job: AnyJob | AnyPipeline,
  spec: JobSpec,
  dir: string,
  { calls, ownSplits }: { readonly calls?: CallPorts; readonly ownSplits?: OwnSplits } = {},
): Promise<SequentialRun> {
  const params = await resolveParams(job, decodeValue(spec.params as Uint8Array));
  const splits = await splitsOf(spec, ownSplits);
  const { fallback, ...plan } = spec.plan;
  try {
    return await new Run(job, spec, dir, params).all(splits, calls);
  } catch (error) {
    if (fallback === undefined || FanfoldError.from(error).details["fallsBack"] !== true) throw error;
    // Switch to the plan without broadcasts, as a cluster does. Its stages write rows in another order.
    const shuffling = { ...spec, plan: { ...plan, stages: fallback } };
    const run = await new Run(job, shuffling, join(dir, "fallback"), params).all(splits, calls);
    return { ...run, hasFallenBack: true };
  }
}

/** The splits of each input that is `values()` or `range()`; `null` for other inputs. */
export type OwnSplits = readonly (readonly Split[] | null)[];

/**
 * Lists the splits of `values()` and `range()` inputs. Other sources are real services, which a simulation
 * must not read a thousand times.
 */
export async function ownSplitsOf(job: AnyJob | AnyPipeline, spec: JobSpec): Promise<OwnSplits> {
  const params = await resolveParams(job, decodeValue(spec.params as Uint8Array));
  return Promise.all(
    compile(job, params).sources.map(({ reader }) =>
      reader.kind === "source" && isInProgram(reader) ? splitsOfSource(reader, { params }) : null,
    ),
  );
}

/** Returns the splits of all inputs, in order. */
export async function splitsOf(spec: JobSpec, ownSplits: OwnSplits = []): Promise<readonly Split[]> {
  const { splitBytes, keepsNumbers } = spec.options;
  const sources = sourcesOf(spec);
  // This refuses the sources that are real services.
  for (const [index, { reader }] of sources.entries()) if (!ownSplits[index]) fileReaderOf(reader);
  const splits = await listSplits(sources, { splitBytes, keepsNumbers }, ownSplits);
  return splits.flatMap((own, source) => own.map((split) => ({ ...split, source })));
}

export function sourcesOf({ sources, inputs, reader }: JobSpec): readonly JobSource[] {
  return sources ?? [{ inputs, reader }];
}

class Run {
  readonly #job: AnyJob | AnyPipeline;
  readonly #spec: JobSpec;
  readonly #dir: string;
  readonly #params: unknown;
  readonly #tasks: WinningTask[] = [];
  readonly #counters: Record<string, number> = {};
  #recordsIn = 0;
  #attempts = 0;

  constructor(job: AnyJob | AnyPipeline, spec: JobSpec, dir: string, params: unknown) {
    this.#job = job;
    this.#spec = spec;
    this.#dir = dir;
    this.#params = params;
  }

  async all(splits: readonly Split[], calls: CallPorts | undefined): Promise<SequentialRun> {
    const { plan } = this.#spec;
    const code = compile(this.#job, this.#params, plan.digest);
    const run = new PlanRun(
      { plan, splits, partitions: this.#partitions(), code, canFallBack: plan.fallback !== undefined },
      {
        attempt: (stage, task) => this.#options(stage.kind, task),
        ports: (task) => ({ ...taskPorts(task), calls }),
        onWarning: () => undefined,
        onOutcome: (stage, task, outcome) => this.#add(stage, task, outcome),
      },
    );
    await run.all();
    const out = join(this.#dir, "expected");
    await publish({
      out,
      jobId,
      jobName: this.#job.name,
      force: false,
      tasks: this.#tasks,
      inFolders: isPipelinePlan(this.#spec.plan),
      counters: this.#counters,
      totals: {},
      fanfoldVersion: "",
      createdAt: "",
    });
    return { out, splits, counters: this.#counters, recordsIn: this.#recordsIn };
  }

  #partitions(): number {
    const hasShuffle = this.#spec.plan.stages.some(({ output }) => output.type === "shuffle");
    return hasShuffle ? (this.#spec.options.reducers ?? 1) : 0;
  }

  #add({ kind, id }: Stage, index: number, { counters, metrics, outputs }: TaskOutcome): void {
    if (kind === "sample") return;
    this.#count(counters);
    if (kind === "map") this.#recordsIn += metrics.recordsIn ?? 0;
    this.#tasks.push({
      stage: kind,
      ...(isPipelinePlan(this.#spec.plan) ? { stageId: id } : {}),
      index,
      attempt: 0,
      outputs,
    });
  }

  #count(counters: Readonly<Record<string, number>>): void {
    for (const [name, n] of Object.entries(counters)) this.#counters[name] = (this.#counters[name] ?? 0) + n;
  }

  #options(stage: Stage["kind"], taskIndex: number): AttemptSettings {
    this.#attempts += 1;
    const workDir = join(this.#dir, "sequential-work", String(this.#attempts));
    const outputDir = join(this.#dir, `.expected.fanfold-${jobId}`, "attempts", String(this.#attempts));
    mkdirSync(workDir, { recursive: true });
    mkdirSync(outputDir, { recursive: true });
    return {
      jobId,
      stage,
      taskIndex,
      attempt: 0,
      params: this.#params,
      ...this.#spec.options,
      workDir,
      outputDir,
      collectRecords: false,
      log: silent,
      signal: new AbortController().signal,
      onProgress: nothing,
    };
  }
}

function nothing(): void {
  // Logs and progress are ignored.
}
