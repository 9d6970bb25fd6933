/**
 * Determines which parts of a job's definition can affect the result of a stage, so that an incremental run
 * can hash them. Every field of a step counts unless this file lists it as unused, so a new field needs no
 * change here.
 */

import { createHash } from "node:crypto";
import type { Compiled, StageOfTask } from "@fanfold/dataflow";
import { withComputed } from "@fanfold/dataflow";
import type { AnyJob, InputSpec, StageSteps, StepExchange } from "@fanfold/job";
import type { RowFacts } from "@fanfold/planner";
import {
  columnsOfStep,
  functionsOf,
  kindOf,
  mapperBehind,
  type PipelineSteps,
  type Step,
  timeChangeOf,
  usedBy,
  workOf,
} from "@fanfold/planner";

export interface StageCode {
  /**
   * Everything in the definition that can affect the stage's result: the user's functions and values, and the
   * arguments of its steps.
   */
  readonly parts: unknown;
  /**
   * The parts for which no version stands: `parts` itself if the stage has no version, and `undefined` if every step
   * comes before one.
   */
  readonly unversioned: unknown;
  /** Whether a version stands for the input that the stage reads. */
  readonly isInputVersioned: boolean;
  /** The user's functions in `unversioned` that the engine calls itself. */
  readonly functions: readonly unknown[];
  /** The arguments of `versioned()` on the stage's rows, or on rows that are derived from them. */
  readonly versions: readonly string[];
  /**
   * Returns the data about a task's position in its stage that can affect its result, such as the task index
   * that `sample` uses. It becomes a part of the task's cache key.
   */
  position(task: number, tasks: number, partitions: number): unknown;
}

export class StageCodes {
  readonly #compiled: Compiled;
  #facts: StepFacts | undefined;

  constructor(compiled: Compiled) {
    this.#compiled = compiled;
  }

  /**
   * All values that can occur in the `parts` of any stage, earlier steps first. Only the first round of each
   * loop is included, because few of the later rounds may run.
   */
  get all(): readonly unknown[] {
    const { job, pipeline } = this.#compiled;
    if (job !== undefined) return (["map", "reduce"] as const).map((kind) => codeOfJob(job, kind).parts);
    const { sources, steps, outputs } = pipeline!;
    return [
      ...sources.map(withoutQuery),
      ...steps.filter(({ round }) => (round?.number ?? 1) === 1).map(whole),
      ...outputs.map(({ writer }) => writer),
    ];
  }

  of({ kind, steps }: StageOfTask): StageCode {
    const { job, pipeline } = this.#compiled;
    if (job !== undefined) return codeOfJob(job, kind);
    this.#facts ??= factsOf(pipeline!);
    return codeOfSteps(pipeline!, steps!, this.#facts);
  }
}

function codeOfJob(job: AnyJob, kind: StageOfTask["kind"]): StageCode {
  const { input, map, reduce, output, params: _, reducers: __, sinks = {}, ...shared } = job;
  const ofMap = {
    input: withoutQuery(input),
    map,
    ...(reduce === undefined ? { output } : { reduce: aggregatorOf(reduce) }),
  };
  const own = { ...shared, sinks: Object.keys(sinks), ...(kind === "reduce" ? { reduce, output } : ofMap) };
  const functions = Object.values(own).filter((value) => typeof value === "function");
  const mayUseAll =
    Object.getPrototypeOf(job) !== Object.prototype ||
    functions.some((each) => /\bthis\b/.test(Function.prototype.toString.call(each)));
  const parts = mayUseAll ? [own, job] : own;
  return {
    parts,
    unversioned: parts,
    isInputVersioned: false,
    functions,
    versions: [],
    position: () => undefined,
  };
}

/**
 * Replaces an input's query by the reader of its result. A query runs before the first task, so its result is
 * hashed instead of its code.
 */
function withoutQuery(input: { readonly reader: InputSpec }): object {
  const { reader } = input;
  const isQuery = reader.kind === "source" && reader.file !== undefined;
  return isQuery ? { ...input, reader: reader.file.reader } : input;
}

/**
 * Returns `reduce` if it is an aggregator, because map tasks may start its work. A `reduce` function cannot
 * affect map tasks, which never call it.
 */
function aggregatorOf(reduce: AnyJob["reduce"]): unknown {
  return typeof reduce === "function" ? "function" : reduce;
}

/** Properties of the steps that go into the hashes of stages. Each list is indexed by step number. */
interface StepFacts {
  /**
   * A hash of the data properties of the step and of all steps that it depends on. They can affect a stage
   * because operators inspect earlier steps, for example to learn the order of rows.
   */
  readonly shapes: readonly string[];
  readonly versions: readonly ReadonlySet<string>[];
  /** The types of the steps that read the step's rows, and `output` if they are written. */
  readonly readers: readonly ReadonlySet<string>[];
}

function factsOf({ steps, outputs }: PipelineSteps): StepFacts {
  const shapes: string[] = [];
  const readers = steps.map(() => new Set<string>());
  for (const step of steps) {
    const fields = Object.entries(step).filter(([name, value]) => name !== "value" && isPlain(value));
    const shape = [fields, [...(step.schema ?? [])], usedBy(step).map((id) => shapes[id])];
    shapes.push(createHash("sha256").update(JSON.stringify(shape)).digest("hex"));
    for (const id of kindOf(step).inputs(step)) readers[id]!.add(step.type);
  }
  for (const { of } of outputs) readers[of]!.add("output");
  // An input step shares the versions of its source, because `withPath()` creates a second step for the same
  // rows.
  const marked = steps.map((step) => (step.type === "input" ? [step, steps[step.source]!] : [step]));
  const versions = marked.map((all) => new Set(all.flatMap((step) => step.versions ?? [])));
  for (let id = steps.length - 1; id >= 0; id -= 1) {
    const { unless } = steps[id]!;
    for (const used of [...usedBy(steps[id]!), ...(unless === undefined ? [] : [unless])])
      for (const version of versions[id]!) versions[used]!.add(version);
  }
  return { shapes, versions, readers };
}

function isPlain(value: unknown): boolean {
  return [value].flat().every((each) => ["string", "number", "boolean"].includes(typeof each));
}

function codeOfSteps(pipeline: PipelineSteps, stage: StageSteps, facts: StepFacts): StageCode {
  const { steps, sources } = pipeline;
  const { heads, absorbed, parents, outputs } = workOf(pipeline, stage);
  const run = withComputed(pipeline, [...(stage.isStored ? [] : heads), ...absorbed, ...parents.keys()]);
  const served = stage.exchanges.flatMap((exchange) => servedBy(pipeline, exchange));
  const inputs = [...run, ...served].flatMap((id) => kindOf(steps[id]!).inputs(steps[id]!));
  const known = [...new Set([...heads, ...inputs, ...stage.values, ...outputs.map(({ of }) => of)])];
  const head = steps[stage.head]!;
  const parts = {
    reader:
      head.type === "input" && stage.isStored !== true ? withoutQuery(sources[head.source]!) : undefined,
    run: run.map((id) => whole(steps[id]!)),
    served: served.map((id) => beforeShuffle(steps[id]!)),
    known: known.map((id) => [facts.shapes[id], columnsOfStep(pipeline, id)]),
    readers: run.map((id) => steps[id]!.type === "keyBy" && facts.readers[id]),
    outputs: outputs.map(({ name, of, writer, sink }) => {
      const times = timeChangeOf(pipeline, of, writer);
      return [name, writer, sink !== undefined, ...(times ? [times] : [])];
    }),
  };
  const has = (ids: readonly number[], position: RowFacts["position"]): boolean =>
    ids.some((id) => kindOf(steps[id]!).rows?.position === position);
  const [usesTask, usesWriter] = [has(run, "task"), has(served, "writer")];
  const keepsOrder = has(served, "order") || stage.exchanges.some(({ isStored }) => isStored);
  const versions = [...new Set(run.flatMap((id) => [...facts.versions[id]!]))].sort();
  const isOpen = (id: number): boolean => facts.versions[id]!.size === 0;
  const open = [
    ...(isOpen(stage.head) && parts.reader !== undefined ? [parts.reader] : []),
    ...parts.run.filter((_, at) => isOpen(run[at]!)),
    ...parts.served.filter((_, at) => isOpen(served[at]!)),
    ...parts.outputs.filter((_, at) => isOpen(outputs[at]!.of)),
  ];
  return {
    parts,
    unversioned: versions.length === 0 ? parts : open.length === 0 ? undefined : open,
    isInputVersioned: versions.length > 0 && !isOpen(stage.head),
    functions: [...run, ...served].filter(isOpen).flatMap((id) => functionsOf(steps[id]!)),
    versions,
    position: (task, tasks, partitions) => [
      usesWriter && [task, tasks],
      keepsOrder && Math.floor((task * partitions) / tasks),
      usesTask && task,
    ],
  };
}

/** Returns the steps after a shuffle whose work is partly done by the tasks that write it. */
function servedBy({ steps }: PipelineSteps, { by, of }: StepExchange): readonly number[] {
  if (by === undefined) return [];
  const step = steps[by]!;
  return step.type === "limit" && step.of !== of ? [by, step.of] : [by];
}

/**
 * Returns a step in the form that is hashed. A function that the planner has generated captures Fanfold's own
 * variables, so the arguments that it was built from are hashed instead.
 */
function whole(step: Step): object {
  const mapper = "run" in step ? mapperBehind(step.run) : undefined;
  return mapper === undefined ? step : { ...step, run: mapper };
}

/** Returns a step without the functions that run only after its shuffle, and without the analysis of its functions. */
function beforeShuffle({
  effects,
  mayModify,
  isPure,
  isPlain,
  isHarmless,
  mayHaveMoreFields,
  ...step
}: Step): object {
  if (step.type === "groups") return { ...step, run: undefined, side: undefined };
  if (step.type === "joinOn" && step.hasCondition) return { ...step, where: undefined };
  if (step.type === "mapAsync") return { ...step, run: undefined, side: undefined, policy: step.policy.key };
  if (step.type === "through")
    return { ...step, job: { ...step.job, reduce: aggregatorOf(step.job.reduce) } };
  return step;
}
