/** Decides which results of a failed job can be kept when it is resumed with changed code or options. */
import { type Compiled, compileAccepted } from "@fanfold/dataflow";
import {
  type AnyJob,
  type AnyPipeline,
  aggregatesNumbers,
  aggregatorSignature,
  conditionsText,
  FanfoldError,
  isPipeline,
  type Plan,
  type Stage,
} from "@fanfold/job";
import {
  fingerprintsOf,
  nameOf,
  type PipelineSteps,
  plainText,
  sameStages,
  stagesWithOtherShuffles,
} from "@fanfold/planner";
import { decodeValue } from "@fanfold/records";
import {
  type JobChange,
  type JobSpec,
  type JobSummary,
  repeatedCallsRefusal,
  stageLabel,
} from "@fanfold/scheduler";
import { batchWritersOf, inputsOfRun, resolveParams, stageHashesOf } from "@fanfold/worker";
import { warnCaller } from "../process-warnings.js";
import { scanOfInput } from "./pipeline-spec.js";
import type { Prepared, SubmitOptions } from "./submission.js";

/** The job as it failed. */
export interface FailedJob {
  readonly summary: JobSummary;
  readonly spec: JobSpec;
  readonly load: () => Promise<AnyJob | AnyPipeline>;
  /** Returns the file of the bundle with this digest, once it is loaded. */
  readonly pathOf: (bundle: string) => string;
}

/** The job as the changed code would be submitted. */
interface Changed {
  readonly spec: JobSpec;
  readonly job?: AnyJob;
  readonly steps?: PipelineSteps | undefined;
}

/** The maximum number of step names in a message. */
const stepsShown = 20;

/** Returns the options that submit changed code with the job's original inputs, parameters and output. */
export function submittedAgain(
  { inputs, sources, out, params, options }: JobSpec,
  definition: AnyJob | AnyPipeline,
): SubmitOptions {
  const names = isPipeline(definition) ? Object.keys(definition.inputs) : [];
  const byName = names.map((name, index) => [name, sources?.[index]?.inputs ?? inputs] as const);
  return {
    inputs: isPipeline(definition) ? Object.fromEntries(byName) : inputs,
    ...(out === null ? {} : { out }),
    ...(options.incremental === true && { incremental: true }),
    params: decodeValue(params as Uint8Array) as Readonly<Record<string, unknown>>,
  };
}

/** Binds the inputs of changed code as a worker has bound those of the failed run, so that the two can be compared. */
export async function withInputsOfRun(next: Prepared, failed: JobSpec): Promise<Prepared> {
  if (next.steps === undefined || failed.schedule === undefined || failed.bindsInputs !== undefined)
    return next;
  const { pipeline, spec, bundle } = next;
  const params = await resolveParams(pipeline, decodeValue(spec.params as Uint8Array));
  const run = { sources: spec.sources!, params, code: bundle.code, withConditions: true, keepsPaths: true };
  return { ...next, spec: { ...spec, sources: inputsOfRun(pipeline, run).sources } };
}

/**
 * Returns what must be run again. `next` is the job with the changed code, and `from` names the first step to
 * rerun. Without it, the hashes of the stages' code decide.
 *
 * @throws `PLAN_DIFFERS` if a step before `from` has changed or, without `from`, other steps would repeat calls; `USAGE`
 */
export async function changeOf(
  failed: FailedJob,
  next: Changed,
  from: string | undefined,
): Promise<Omit<JobChange, "options">> {
  const { spec } = failed;
  const { bundle, plan } = next.spec;
  if (plainText(readersOf(spec)) !== plainText(readersOf(next.spec)))
    throw new FanfoldError(
      "USAGE",
      `${spec.name} reads its input differently than before, so no results can be reused: run it again with fanfold submit.`,
    );
  if (plainText(spec.options.tables ?? []) !== plainText(next.spec.options.tables ?? []))
    throw new FanfoldError(
      "USAGE",
      `${spec.name} writes other tables or columns than before: run it again with fanfold submit.`,
    );
  checkSkipped(spec, next.spec);
  const definition = await failed.load();
  const code = compileAccepted(
    definition,
    await resolveParams(definition, decodeValue(spec.params as Uint8Array)),
  );
  if (code.digest !== spec.plan.digest && code.pipeline && next.steps) {
    checkStartOver(failed, code.pipeline, { ...next, steps: next.steps }, from);
    return { bundle, plan, anew: plan.stages.map(({ id }) => id) };
  }
  const same = stagesThatStay(spec, code, next);
  const refitted = stagesWithOtherShuffles(spec.plan, plan, next.steps);
  const others = plan.stages.filter(({ id }) => !same.has(id) || refitted.includes(id));
  const repeating = stagesOfCalls(failed).find(({ id }) => !same.has(id));
  if (from === undefined && repeating !== undefined) throw callsMayRepeat(spec, repeating);
  const first =
    from === undefined
      ? await stagesWithOtherCode(failed, next, others)
      : stagesNamed(from, plan, next.steps);
  const changed = from === undefined ? undefined : before(first, plan).find(({ id }) => !same.has(id));
  if (changed !== undefined)
    throw new FanfoldError(
      "PLAN_DIFFERS",
      `An earlier step than "${from}" has also changed: ${stageLabel(changed)}. Resume from there, with --from ${quoted(changed)}.`,
    );
  return {
    bundle,
    plan,
    anew: [...new Set([...first, ...others].map(({ id }) => id))].sort((a, b) => a - b),
  };
}

/**
 * Checks that a job may run all its stages again, because the stored ones do not refer to the steps that its code has now.
 *
 * @param before the steps of the job's old code, as this build makes them
 * @throws `PLAN_DIFFERS` if calls or batches could be repeated; `USAGE` for an unknown step
 */
function checkStartOver(
  { spec, summary }: FailedJob,
  before: PipelineSteps,
  { spec: { plan, bundle }, steps }: Changed & { readonly steps: PipelineSteps },
  from: string | undefined,
): void {
  // Any changed function may give a writer other rows.
  const writers = batchWritersOf(before).map((each) =>
    bundle === spec.bundle ? each : { ...each, isRepeatable: false },
  );
  const refusal = repeatedCallsRefusal(spec.plan, summary.stages, { plan, writers });
  if (refusal !== undefined) throw FanfoldError.fromReport(refusal);
  if (from !== undefined) return void stagesNamed(from, plan, steps);
  const hashOf = (all: PipelineSteps, { name }: Stage): string | undefined =>
    fingerprintsOf(all)[all.steps.findIndex((step) => nameOf(step) === name)]?.hash;
  const changed = begunCalls({ spec, summary }).find(
    (stage) => hashOf(before, stage) !== hashOf(steps, stage),
  );
  if (changed !== undefined) throw callsMayRepeat(spec, changed);
}

/**
 * Checks that the changed code needs no files that the original filter skipped, because a resumed job keeps its
 * splits. @throws `USAGE`
 */
function checkSkipped({ name, sources = [] }: JobSpec, next: JobSpec): void {
  for (const [index, { where = [] }] of sources.entries()) {
    // The plan of a schedule lacks the conditions that are made from parameters.
    const now = [...(scanOfInput(next.plan, index).where ?? []), ...(next.sources?.[index]?.where ?? [])];
    const kept = new Set(now.map(plainText));
    if (where.every((condition) => kept.has(plainText(condition)))) continue;
    const message = `${name} has listed only the files with ${conditionsText(where)}, and its filter has changed: run it again with fanfold submit.`;
    throw new FanfoldError("USAGE", message);
  }
}

/**
 * Returns the stages on which the results of async steps depend, for those async steps that have begun. Repeating
 * their calls may cost money.
 */
function stagesOfCalls(failed: FailedJob): readonly Stage[] {
  const calling = begunCalls(failed);
  return [...before(calling, failed.spec.plan), ...calling];
}

function begunCalls({ spec, summary }: Pick<FailedJob, "spec" | "summary">): readonly Stage[] {
  return spec.plan.stages.filter(({ id, makesCalls }) => makesCalls && summary.stages[id]?.startedMs != null);
}

function callsMayRepeat({ name }: JobSpec, changed: Stage): FanfoldError {
  const message = `The steps of ${name} have changed at ${stageLabel(changed)}, so an async step may repeat its calls. To allow that, specify the first step to run again, as in --from ${quoted(changed)}.`;
  return new FanfoldError("PLAN_DIFFERS", message);
}

/**
 * Returns the finished stages whose code is known to have changed. It warns about stages that are kept although their code has changed, or may have.
 *
 * @param anew the stages that run again anyway
 */
async function stagesWithOtherCode(
  failed: FailedJob,
  next: Changed,
  anew: readonly Stage[],
): Promise<readonly Stage[]> {
  const { spec, summary, pathOf } = failed;
  const { plan, bundle } = next.spec;
  const finished = plan.stages.filter(({ id }) => summary.stages[id]?.finishedMs != null);
  if (bundle === spec.bundle || finished.length === 0) return [];
  const [old, now] = await Promise.all(
    [spec, next.spec].map((each) => stageHashesOf(pathOf(each.bundle), each).catch(() => [])),
  );
  const differing = finished.filter(({ id }) => !now![id]?.hash || now![id].hash !== old![id]?.hash);
  const known = differing.filter(({ id }) => now![id]?.isExact && old![id]?.isExact);
  const paid = new Set(stagesOfCalls(failed).map(({ id }) => id));
  const rerun = known.filter(({ id }) => !paid.has(id));
  const reset = new Set([...anew, ...rerun].map(({ id }) => id));
  for (const { id, after } of plan.stages) if (after.some((source) => reset.has(source))) reset.add(id);
  const kept = differing.filter(({ id }) => !reset.has(id));
  warnOfKept(
    failed,
    kept.filter((stage) => known.includes(stage)),
    "has changed, because async calls would be repeated",
  );
  warnOfKept(
    failed,
    kept.filter((stage) => !known.includes(stage)),
    "may have changed",
  );
  return rerun;
}

function warnOfKept(
  { summary: { id: jobId }, spec: { options } }: FailedJob,
  stages: readonly Stage[],
  though: string,
): void {
  if (stages.length === 0) return;
  const names = [...new Set(stages.map(quoted))].slice(0, stepsShown).join(", ");
  warnCaller(
    [
      {
        code: "RESULT_STALE",
        text: `Job ${jobId} keeps the results of ${names} although the code ${though}. Only --from ${quoted(stages[0]!)} runs the new code there.`,
      },
    ],
    options,
  );
}

function readersOf({ reader, sources }: JobSpec): readonly unknown[] {
  const readers = sources?.map((source) => source.reader) ?? [reader];
  // These marks come from the way in which the job is run, and not from the code.
  return readers.map((each) => ({
    ...each,
    skipsBadFiles: undefined,
    grouping: undefined,
    followsDueTime: undefined,
    waitsFor: undefined,
  }));
}

function stagesThatStay(spec: JobSpec, before: Compiled, next: Changed): ReadonlySet<number> {
  const { plan, bundle } = next.spec;
  if (bundle === spec.bundle && plainText(plan) === plainText(spec.plan))
    return new Set(plan.stages.map(({ id }) => id));
  if (next.steps !== undefined && before.pipeline !== undefined)
    return sameStages({ steps: before.pipeline, plan: spec.plan }, { steps: next.steps, plan });
  const isSame =
    plainText(plan) === plainText(spec.plan) &&
    (next.job === undefined || partialsOf(next.job) === partialsOf(before.job));
  return new Set(isSame ? plan.stages.map(({ id }) => id) : []);
}

/**
 * Returns the signature of the aggregation that map tasks do before the shuffle. Their outputs fit only a
 * reducer with the same signature.
 */
function partialsOf(job: AnyJob | undefined): string {
  const by = job?.reduce;
  const isBegun =
    typeof by === "object" && job?.combine === undefined && (aggregatesNumbers(by) || by.merge !== undefined);
  return isBegun ? aggregatorSignature(by) : "";
}

/** Returns the stages that run the step of this name. For a loop, these are the stages of all its rounds. */
function stagesNamed(name: string, plan: Plan, steps: PipelineSteps | undefined): readonly Stage[] {
  const isMeant = (text: string): boolean =>
    text === name || text.startsWith(`${name}#`) || text.startsWith(`${name}/`);
  const found = plan.stages.filter(({ name: own, kind, steps: done, within = [] }) => {
    const folded = (done?.folds ?? []).map((id) => steps?.steps[id]);
    const names = [
      own ?? kind,
      ...within.map((each) => each.name),
      ...folded.flatMap((step) => (step !== undefined && "name" in step ? step.name : [])),
    ];
    return names.some(isMeant);
  });
  if (found.length > 0) return found;
  const names = [...new Set(plan.stages.map((stage) => stageLabel(stage)))].slice(0, stepsShown);
  throw new FanfoldError("USAGE", `There is no step "${name}". Available steps: ${names.join(", ")}.`);
}

/** Returns all stages that these stages depend on, in order. */
function before(stages: readonly Stage[], { stages: all }: Plan): readonly Stage[] {
  const ids = new Set(stages.flatMap(({ after }) => after));
  for (const { id, after } of all.toReversed()) if (ids.has(id)) for (const source of after) ids.add(source);
  return all.filter(({ id }) => ids.has(id) && !stages.some((stage) => stage.id === id));
}

function quoted({ name, kind }: Stage): string {
  return JSON.stringify(name ?? kind);
}
