/** Builds the spec that all runs of a schedule share. */
import { isDeepStrictEqual } from "node:util";
import { type DueTimes, dueTimeParam, paramsOfRun } from "@fanfold/coordinator";
import { bundleParts, chainBindingOf, chainInputsOf, compile } from "@fanfold/dataflow";
import { type AnyJob, type AnyPipeline, FanfoldError, isLoadedOnce, isSwitchedOff } from "@fanfold/job";
import { type JobSpec, outputEffectsOf } from "@fanfold/scheduler";
import { assertOtherRows, inputsOfRun, resolveParams } from "@fanfold/worker";
import type { Bundle } from "./bundle-job.js";
import { addsRows, checkOwnInput, withKey } from "./scheduled-appends.js";
import { loadBundle, type Prepared, prepareRun, type SubmitOptions } from "./submission.js";

/** Moves a date to another year, month, day, weekday, hour and minute. */
const otherTimeMs: number = ((407 * 24 + 13) * 60 + 17) * 60_000;

/** If a path serves two due times in a row, two of any three share one. Each run checks its own, because the times may change. */
const comparedRuns = 3;

/** @throws `PLAN_DIFFERS` if the steps depend on the due time; `USAGE` if every run would append the same rows */
export async function prepareRuns(
  bundle: Bundle,
  options: SubmitOptions & { readonly waitFor?: string },
  { dir, firstMs, times }: { readonly dir: string; readonly firstMs: number; readonly times: DueTimes },
): Promise<Prepared> {
  const definition = await loadBundle(bundle, dir);
  const at = (ms: number): Record<string, unknown> => ({
    ...options.params,
    ...paramsOfRun(times.runOf(ms), times),
  });
  const { [dueTimeParam]: _, ...withoutTime } = at(firstMs);
  // Parameters count in the keys of incremental runs, so a job that does not use the due time must not get it.
  const isMentioned = Buffer.from(bundle.code).includes(dueTimeParam);
  const hasTime =
    isMentioned && ((await accepts(definition, at(firstMs))) || !(await accepts(definition, withoutTime)));
  const params = hasTime ? at(firstMs) : withoutTime;
  const prepared = await withPeriod(options, times, String(params["period"]), (own) =>
    prepareRun(bundle, { ...own, params }, { dir, definition, collectRecords: false, isRepeated: true }),
  );
  const first = await resolveParams(definition, params);
  const finished = (spec: JobSpec): Prepared => {
    const code = compile(definition, first);
    if (!hasTime && !(times.periods && mentionsPeriod(bundle))) checkOwnInput(spec, code);
    return { ...prepared, spec: withKey(withMarker(spec, options.waitFor), code) };
  };
  if (prepared.steps === undefined) return finished(prepared.spec);
  const { [dueTimeParam]: laterTime, ...others } = at(firstMs + otherTimeMs);
  const later =
    hasTime || times.periods
      ? await resolveParams(definition, { ...others, ...(hasTime && { [dueTimeParam]: laterTime }) }).catch(
          () => undefined,
        )
      : undefined;
  if (later !== undefined && compile(definition, later).plan().digest !== prepared.spec.plan.digest) {
    const message = `The steps of ${definition.name} depend on params.${times.periods ? "period" : dueTimeParam}, but all runs of a schedule share one plan. Use it only in the paths of from(), in the option only of inFolders(), and inside the functions of steps.`;
    throw new FanfoldError("PLAN_DIFFERS", message);
  }
  const result = finished(withBinding(prepared, first, later ?? first));
  if (later !== undefined && addsRows(result.spec, compile(definition, first))) {
    const runs = await Promise.all(
      times.between(firstMs, Number.POSITIVE_INFINITY, comparedRuns).map(async (ms) => {
        const { [dueTimeParam]: time, ...own } = at(ms);
        const params = await resolveParams(definition, hasTime ? at(ms) : own);
        return { name: String(times.periods ? own["period"] : time), params };
      }),
    );
    const job = { sources: prepared.spec.sources!, code: prepared.bundle.code };
    for (const [index, run] of runs.slice(1).entries())
      assertOtherRows(prepared.pipeline, job, [runs[index]!, run]);
  }
  return result;
}

function mentionsPeriod({ code }: Bundle): boolean {
  return /\bperiod(?:Start|End)?\b/.test(bundleParts(new TextDecoder().decode(code)).users);
}

/** Prepares the first run, with its period as the key and as the empty values of `partition`. The spec leaves those to the leader. */
async function withPeriod(
  options: SubmitOptions,
  { periods }: DueTimes,
  name: string,
  prepare: (options: SubmitOptions) => Promise<Prepared>,
): Promise<Prepared> {
  if (periods === undefined) return await prepare(options);
  const valuesWith = (period: string): Record<string, string> =>
    Object.fromEntries(
      Object.entries(options.partition!).map(([column, value]) => [column, `${value}` || period]),
    );
  const prepared = await prepare({
    ...options,
    ...(options.mode === "append" && { once: name }),
    ...(options.partition && { partition: valuesWith(name) }),
  });
  const { once, partition } = prepared.spec.options;
  if (outputEffectsOf(prepared.spec).includes("adds"))
    throw new FanfoldError(
      "USAGE",
      "The job adds rows to a sink, which takes each period once only with --mode append, or with --partition.",
    );
  if (partition && !Object.values(options.partition!).includes(""))
    throw new FanfoldError(
      "USAGE",
      "Every period would replace the same partition. Give one column no value, as in --partition day.",
    );
  const own = {
    ...(once && { once: { ...once, key: "" } }),
    ...(partition && { partition: valuesWith("") }),
  };
  return {
    ...prepared,
    spec: { ...prepared.spec, options: { ...prepared.spec.options, ...own, period: periods.unit } },
  };
}

/** @throws `USAGE` if the job has no folder in which that file could be awaited */
function withMarker(spec: JobSpec, waitsFor: string | undefined): JobSpec {
  if (waitsFor === undefined) return spec;
  const readers = (spec.sources ?? []).flatMap(({ reader }) =>
    reader.kind !== "source" && reader.followsDueTime ? reader : [],
  );
  if (readers.length === 0 || readers.some(({ table, folders }) => table ?? folders?.only))
    throw new FanfoldError(
      "USAGE",
      "--wait-for needs a folder of files whose path in from() is made from the period or the due time.",
    );
  const sources = spec.sources!.map((source) =>
    "followsDueTime" in source.reader ? { ...source, reader: { ...source.reader, waitsFor } } : source,
  );
  return { ...spec, reader: sources[0]!.reader, sources };
}

/**
 * Marks the spec if a run's inputs may be other than its own. Binding them costs each run a process.
 *
 * @param params the resolved parameters of a run other than the first
 */
function withBinding(
  { pipeline, spec, bundle: { code } }: Extract<Prepared, { readonly pipeline: unknown }>,
  first: unknown,
  params: unknown,
): JobSpec {
  const withConditions = !isSwitchedOff("skip-data") && !isSwitchedOff("analysis");
  const submitted = spec.sources!;
  const boundFor = (own: unknown): typeof submitted =>
    inputsOfRun(pipeline, {
      sources: submitted,
      params: own,
      code,
      withConditions: withConditions && !spec.options.skipBadRecords,
    }).sources;
  const bound = boundFor(params);
  const isFiltered = ({ reader, where }: (typeof bound)[number], index: number): boolean =>
    isLoadedOnce(reader) && !isDeepStrictEqual(where, boundFor(first)[index]!.where);
  if (bound.some(isFiltered))
    throw new FanfoldError(
      "USAGE",
      "A filter on dueTime drops the rows of other days, but newFiles() and newRows() would count them as loaded. Leave one of them out.",
    );
  const guessesFor = (own: unknown): unknown[] =>
    chainInputsOf(pipeline, own).map((input) => input.type === "files" && input.corrected);
  if (!isDeepStrictEqual(guessesFor(first), guessesFor(params)))
    throw new FanfoldError(
      "PLAN_DIFFERS",
      "The options of guess() depend on the run, but a schedule guesses its readers once. Make only the path from it.",
    );
  // Even a fixed path is bound, because only a run can tell that it is made from the clock.
  const hasPaths = chainBindingOf(code)?.inputs.some(({ paths }) => paths !== undefined);
  if (!hasPaths && isDeepStrictEqual(bound, submitted)) return spec;
  const sources = submitted.map((source, index) =>
    "followsDueTime" in bound[index]!.reader
      ? { ...source, reader: { ...source.reader, followsDueTime: true } as JobSpec["reader"] }
      : source,
  );
  return { ...spec, reader: sources[0]!.reader, sources, bindsInputs: withConditions ? "all" : "paths" };
}

function accepts(definition: AnyJob | AnyPipeline, params: unknown): Promise<boolean> {
  return resolveParams(definition, params).then(
    () => true,
    () => false,
  );
}
