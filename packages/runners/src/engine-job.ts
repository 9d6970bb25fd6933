/** Decides what the tasks of a job get, and what the engine does with them. */
import { FanfoldError, type Split, splitsPerSource } from "@fanfold/job";
import { memoryBytesDefault } from "@fanfold/records";
import { foldersOf, type JobSpec } from "@fanfold/scheduler";
import { builtInSchemes, storeVariables } from "@fanfold/stores";
import { usesLocalTime } from "fanfold/internal";
import { bundleNameOf, type EngineCode } from "./engine-code.js";
import { enginePlan, withSendersLast } from "./engine-plan.js";
import { type EngineJob, type EngineOrder, nodeMegabytes, taskProgram } from "./job-folder.js";
import { ownTimeZone } from "./time-zone.js";

type Prepared = EngineCode["prepared"];

/** The default number of partitions. An engine does not report how many cores it has. */
const partitionsDefault = 16;
/** Tasks do not fill their buffers if all inputs together are smaller than this part of them. */
const smallInputShare = 1 / 4;

/** @throws `USAGE` */
export async function engineJobOf(
  { bundle, spec, steps }: Prepared,
  given: Pick<EngineJob, "jobId" | "splits" | "secrets">,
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
    ...given,
    name,
    bundle: bundleNameOf(bundle),
    out: spec.out!,
    folders: spec.folders,
    ...(await storesOf(spec)),
    plan,
    reader: spec.reader,
    ...(spec.sources && { sources: spec.sources }),
    partitions,
    // Disable backup attempts, because they would repeat the calls of an async step.
    options: plan.stages.some(({ makesCalls }) => makesCalls) ? { ...options, backups: false } : options,
    params,
    timeZone: usesLocalTime(bundle) ? ownTimeZone() : undefined,
  };
}

export function engineOrderOf(job: EngineJob, { steps, spec }: Prepared): EngineOrder {
  const { name, plan, splits, partitions, secrets, options } = job;
  const stages = enginePlan(plan, { sources: splitsPerSource(splits), partitions });
  const senders = plan.stages.filter((stage) => {
    const head = stage.steps && steps!.steps[stage.steps.head];
    return stage.makesCalls && head?.type === "mapAsync" && head.policy.isWrite;
  });
  const { memoryBytes = memoryBytesDefault } = options;
  const isSmall = splits.reduce((sum, split) => sum + bytesOf(split), 0) < smallInputShare * memoryBytes;
  const buckets = [...new Set(pathsOf(spec).flatMap((path) => /^s3a?:\/\/([^/]+)/.exec(path)?.[1] ?? []))];
  return {
    name,
    program: taskProgram,
    // The job starts over if it changes to its fallback, so nothing may have been sent by then.
    stages: plan.fallback === undefined ? stages : withSendersLast(stages, senders),
    secrets,
    makesCalls: plan.stages.some(({ makesCalls }) => makesCalls),
    taskMebibytes: isSmall ? 0 : Math.ceil(memoryBytes / 2 ** 20) + nodeMegabytes,
    ...(buckets.length > 0 && { s3: { buckets, variables: [...Object.keys(job.variables), ...secrets] } }),
  };
}

function bytesOf({ ranges }: Split): number {
  return ranges.reduce((sum, { start, end }) => sum + end - start, 0);
}

async function storesOf(spec: JobSpec): Promise<Pick<EngineJob, "variables">> {
  return { variables: await storeVariables(builtInSchemes(pathsOf(spec))) };
}

function pathsOf(spec: JobSpec): readonly string[] {
  const { inputs, sources = [] } = spec;
  return [
    ...foldersOf(spec),
    spec.options.cacheDir ?? "",
    ...inputs,
    ...sources.flatMap((source) => source.inputs),
  ];
}
