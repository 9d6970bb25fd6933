/** Calls a pipeline's `plan`, and records the steps that it makes. */

import {
  type AnyPipeline,
  describeThrown,
  FanfoldError,
  isDateObject,
  isErrorObject,
  isOutputName,
  isPromiseObject,
  jsonLines,
  mergeOutputOf,
  unreadOptionOf,
  withCode,
} from "@fanfold/job";
import { comparedUnits } from "../compared-units.js";
import { codeOf } from "../effects/job-code.js";
import {
  chainSources,
  originOf,
  type PipelineSteps,
  type PlanWarning,
  type StepOutput,
} from "../pipeline-steps.js";
import { isOrderedWithin } from "../row-order.js";
import { StepMistake, shown } from "../schema.js";
import { needsOf } from "../steps/known-steps.js";
import { mergePhases } from "../steps/merge.js";
import { warnOfDrawnValues } from "./drawn-values.js";
import { withExactFields } from "./exact-fields.js";
import { lateLimitWarnings } from "./late-limits.js";
import { checkLoad } from "./load-rules.js";
import { Planned, PlannedValue } from "./planned.js";
import { InputRows, KeyedRows, PlannedRows } from "./planned-rows.js";
import { type Loop, repeat } from "./repeat.js";
import { dropNeedlessSorts } from "./restored-order.js";
import { fileSizeOf, sizedOutput } from "./sized-output.js";
import { refuseSurplusOf } from "./step-arguments.js";
import { type BuildOptions, StepList } from "./step-list.js";
import { unusedStepWarnings } from "./unused-steps.js";
import { withWatchedSteps } from "./watched-steps.js";
import { checkNamedFields, WrittenRows } from "./written-rows.js";

refuseSurplusOf([PlannedRows, KeyedRows, InputRows, PlannedValue]);

/**
 * Returns the steps of a pipeline for these parameters.
 *
 * @throws `JOB_INVALID`, naming the step, for an invalid plan.
 */
export function stepsOfPipeline(
  pipeline: AnyPipeline,
  params: unknown,
  options: BuildOptions = {},
): PipelineSteps {
  const ofRun = chainSources.get(pipeline.plan)?.(params) ?? [];
  const sources = Object.entries(pipeline.inputs).map(([name, { reader }], n) => ({
    name,
    reader: ofRun[n] ?? reader,
  }));
  const code = codeOf(pipeline);
  const list = new StepList({ name: pipeline.name, sources, code }, options);
  const inputs = Object.fromEntries(
    sources.map(({ name }, source) => [
      name,
      new InputRows(list, list.add({ type: "input", source, withPath: false })),
    ]),
  );
  const tools = {
    params,
    value: (value: unknown) => new PlannedValue(list, list.add({ type: "constant", value })),
    repeat: (name: string, start: Planned, most: number, round: Loop["round"]) =>
      repeat(list, { name, start, most, round }),
  };
  const before = scalarsIn(params);
  const outputs = outputsOf(
    list,
    list.at("stack", () => plannedBy(pipeline, inputs, tools)),
  );
  dropNeedlessSorts(list, outputs);
  checkLoad(list, outputs);
  warnOfDrawnValues(list);
  for (const format of Object.values(pipeline.inputs)) {
    const isWritten = outputs.some(({ writer }) => writer === Reflect.get(format, "writer"));
    const problem = isWritten ? undefined : unreadOptionOf(format);
    if (problem !== undefined) list.refuse(problem);
  }
  const isUnchanged = scalarsIn(params).every((value, index) => Object.is(value, before[index]));
  const origin = isUnchanged ? originOf(pipeline.plan, params) : undefined;
  list.end();
  const warnings: PlanWarning[] = [
    ...Object.values(pipeline.inputs).flatMap(warningsOfInput),
    ...list.warnings.stored,
  ];
  const { steps, sites, rounds, verdicts } = list;
  const built = {
    name: pipeline.name,
    sources,
    steps,
    sites,
    outputs,
    rounds,
    verdicts,
    warnings,
    origin,
    code,
    prefixes: list.prefixes,
    runsOnce: options.runsOnce === true,
  };
  if (options.isAccepted !== true)
    warnings.push(...unusedStepWarnings(built, [...list.written] as WrittenRows[]));
  warnings.push(...withCode("WORK_WASTED", lateLimitWarnings(built)));
  for (const { step, problem } of comparedUnits(built)) list.at(sites[step], () => list.refuse(problem));
  return withWatchedSteps(withExactFields(built, list));
}

/** An input whose reader is guessed has `guesses`. */
function warningsOfInput(
  input: { readonly reader: unknown; readonly guesses?: readonly PlanWarning[] },
  source: number,
): PlanWarning[] {
  return (input.guesses ?? []).map((guess) => ({ ...guess, source }));
}

/** Returns the values of the parameters, with each Date replaced by its timestamp. */
function scalarsIn(params: unknown): readonly unknown[] {
  return Object.values(params ?? {}).map((value) => (isDateObject(value) ? value.getTime() : value));
}

function plannedBy(pipeline: AnyPipeline, inputs: object, tools: object): unknown {
  try {
    return pipeline.plan(inputs as never, tools as never) as unknown;
  } catch (thrown) {
    if (thrown instanceof FanfoldError) throw thrown;
    // Read the stack now, so that it is formatted while the caller has source maps enabled.
    if (isErrorObject(thrown)) void thrown.stack;
    const message = `Pipeline ${pipeline.name}: plan threw ${describeThrown(thrown)}`;
    throw new FanfoldError("JOB_INVALID", message, { cause: thrown });
  }
}

function outputsOf(list: StepList, planned: unknown): readonly StepOutput[] {
  if (isPromiseObject(planned))
    throw list.invalid("plan cannot be async: it must return its outputs, and not a promise");
  if (typeof planned !== "object" || planned === null || planned instanceof Planned)
    throw list.invalid("plan must return its outputs by name, as in { byAuthor }");
  const atWrite = <T>(name: string, build: () => T): T => {
    const given: unknown = Reflect.get(planned, name);
    return list.at(given instanceof WrittenRows ? given.site : undefined, build);
  };
  const asked = Object.entries(planned).map(([name, given]: [string, unknown]) => {
    // A chain can fill the output folder itself, as the main output of a job does.
    const isMain = name === "part" && list.options.runsOnce;
    if (!isMain && !isOutputName(name))
      throw list.invalid(`${JSON.stringify(name)} is not a valid output name`);
    const rows = given instanceof WrittenRows ? given.rows : given;
    if (!(rows instanceof Planned))
      throw list.invalid(`the output ${name} must be rows or a value, not ${shown(given)}`);
    const to = given instanceof WrittenRows ? given.to : { writer: jsonLines().writer };
    const output = { name, of: stepOfOutput(list, name, rows), ...to };
    try {
      const size =
        given instanceof WrittenRows ? atWrite(name, () => fileSizeOf(list, name, given)) : undefined;
      return { ...output, size };
    } catch (error) {
      if (!(error instanceof StepMistake)) throw error;
      atWrite(name, () => list.refuse(`write of the output ${name}: ${error.message}`));
      return output;
    }
  });
  for (const output of asked) atWrite(output.name, () => checkNamedFields(list, output));
  for (const given of Object.values(planned)) list.written.delete(given);
  const outputs = asked.map((output) => atWrite(output.name, () => sizedOutput(list, output, asked)));
  if (outputs.length === 0) throw list.invalid("plan returns no outputs");
  return [...outputs, ...outputs.flatMap((output) => mergeOf(list, output))];
}

/** Adds the steps that merge an output into its table, if it has a key. Returns the output with their result. */
function mergeOf(list: StepList, { name: output, of: rows, writer }: StepOutput): readonly StepOutput[] {
  if (writer.table?.upsert === undefined) return [];
  const { key, within, newer = [] } = writer.table.upsert;
  const isOrdered = isOrderedWithin(list, rows, [key, newer].flat());
  const phases = mergePhases.filter((phase) => phase !== "groups" || within !== undefined);
  const of = phases.reduce(
    (of, phase) =>
      list.add({
        type: "merge",
        name: list.freeName(`${output}: ${phase}`),
        of,
        phase,
        output,
        writer,
        isOrdered,
      }),
    rows,
  );
  return [{ name: mergeOutputOf(output), of, writer: jsonLines().writer }];
}

/**
 * Returns the number of the step whose result an output writes. If the output is a value that has no stage of
 * its own, a step is added that computes the value in one task.
 */
function stepOfOutput(list: StepList, name: string, given: Planned): number {
  if (!(given instanceof PlannedValue) || needsOf(list.steps, given.step).type === "shuffle")
    return given.step;
  return list.add({ type: "kept", name: list.name(`output ${name}`), of: given.step, done: undefined });
}
