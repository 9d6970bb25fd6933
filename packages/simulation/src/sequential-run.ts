/**
 * Computes the expected output by running each task once, in order, in this process. It uses no coordinators,
 * workers, scheduler or network, so it cannot share their bugs.
 */
import { join } from "node:path";
import { type CallPorts, compile, localAttempts, PlanRun } from "@fanfold/dataflow";
import {
  type AnyJob,
  type AnyPipeline,
  FanfoldError,
  fileReaderOf,
  isInProgram,
  isPipelinePlan,
  type Split,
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
  readonly tasks: number;
  /** Set if the run has switched to the job's fallback plan, which has no broadcast joins. */
  readonly hasFallenBack?: true;
}

const jobId = "sequential";

interface Given {
  readonly dir: string;
  readonly params: unknown;
  readonly splits: readonly Split[];
  readonly calls: CallPorts | undefined;
}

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
    return await runPlan(job, spec, { dir, params, splits, calls });
  } catch (error) {
    if (fallback === undefined || FanfoldError.from(error).details["fallsBack"] !== true) throw error;
    // Switch to the plan without broadcasts, as a cluster does. Its stages write rows in another order.
    const shuffling = { ...spec, plan: { ...plan, stages: fallback } };
    const run = await runPlan(job, shuffling, { dir: join(dir, "fallback"), params, splits, calls });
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

async function runPlan(
  job: AnyJob | AnyPipeline,
  { plan, options }: JobSpec,
  { dir, params, splits, calls }: Given,
): Promise<SequentialRun> {
  const code = compile(job, params, plan.digest);
  const partitions = plan.stages.some(({ output }) => output.type === "shuffle")
    ? (options.reducers ?? 1)
    : 0;
  const [out, inFolders] = [join(dir, "expected"), isPipelinePlan(plan)];
  const folders = {
    workDir: join(dir, "sequential-work"),
    outputDir: join(dir, `.expected.fanfold-${jobId}`, "attempts"),
  };
  const tasks: WinningTask[] = [];
  let recordsIn = 0;
  const run = new PlanRun(
    { plan, splits, partitions, code, canFallBack: plan.fallback !== undefined },
    {
      attempt: localAttempts({ ...options, ...folders, jobId, params, attempt: 0 }),
      ports: (task) => ({ ...taskPorts(task), calls }),
      onWarning: () => undefined,
      onOutcome({ kind, id }, index, { metrics, outputs }) {
        if (kind === "map") recordsIn += metrics.recordsIn ?? 0;
        if (kind !== "sample")
          tasks.push({ stage: kind, ...(inFolders && { stageId: id }), index, attempt: 0, outputs });
      },
    },
  );
  await run.all();
  const counters = Object.fromEntries(run.counters);
  const manifest = { jobId, jobName: job.name, counters, totals: {}, fanfoldVersion: "", createdAt: "" };
  await publish({ ...manifest, out, force: false, tasks, inFolders });
  return { out, splits, counters, recordsIn, tasks: tasks.length };
}
