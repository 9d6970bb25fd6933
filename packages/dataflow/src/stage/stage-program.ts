import {
  type AnyJob,
  identity,
  isSwitchedOff,
  type Stage,
  type StageSteps,
  type StepExchange,
  scanOf,
} from "@fanfold/job";
import {
  columnsOfStep,
  functionsOf,
  kindOf,
  nameOf,
  type PipelineSteps,
  type StageWork,
  usedBy,
  usesParameter,
  withStepLine,
  workOf,
} from "@fanfold/planner";
import { inTaskOrder, type Place } from "../codegen/operator.js";
import type { MapChain, Program } from "../program/program.js";
import { typedWriter, withAllFields } from "../program/typed-writer.js";
import type { SegmentSlice } from "../segment/block-reader.js";
import { readPairs } from "../segment/read-pairs.js";
import type { Shuffle } from "../shuffle-spec.js";
import { copyingWriter, watchedReader } from "./guessed-json.js";
import { operatorOf } from "./known-operators.js";
import { isProbed } from "./probed-rows.js";
import { canSelect } from "./selection.js";
import { type GivenValues, StageChain } from "./stage-chain.js";
import { withComputed } from "./stage-values.js";

/** The inputs of one task of a stage. */
export interface TaskGiven {
  /** The segments of each side value, in the order of `Stage.values`. */
  readonly values: readonly (readonly SegmentSlice[])[];
  readonly valueBytesMax: number;
  readonly canFallBack?: boolean | undefined;
  readonly task: number;
  readonly tasks: number;
}

/** @throws `VALUE_TOO_LARGE`, `SEGMENT_CORRUPT`, `SEGMENT_UNAVAILABLE` */
export function programOfStage(
  pipeline: PipelineSteps,
  { steps, output, makesCalls }: Stage,
  given: TaskGiven | undefined,
): Program {
  const stage = steps!;
  const work = workOf(pipeline, stage);
  const place: Place = {
    id: stage.head,
    pipeline,
    stage,
    taskIndex: given?.task ?? 0,
    tasks: given?.tasks ?? 1,
  };
  const planned = output.type === "shuffle" ? output.exchanges : undefined;
  const head = pipeline.steps[stage.head]!;
  const parts = {
    jobName: pipeline.name,
    exchanges: stage.exchanges.map((exchange, index) => ({
      ...shuffleOf(exchange, place),
      partitions: planned?.[index]?.partitions ?? "all",
    })),
    outputs: outputsOf(work, place),
    head: stage.head,
    sideBytes: given === undefined ? 0 : sideBytesOf(given),
    // Error messages name no particular function, because the stack shows which one failed.
    subject: "a function",
    withLine: (message: string) => withStepLine(pipeline, message),
    isStraight: () => isStraight(work, place),
    sparesCalls: stage.sparesCalls,
    mayCallLate: () =>
      isSwitchedOff("analysis") ||
      pipeline.steps.some((step) => functionsOf(step).some((f) => usesParameter(f, 2))),
  };
  const values =
    given === undefined ? { pairs: new Map(), tables: new Map() } : valuesOf(pipeline, stage, given);
  if (head.type === "input" && stage.isStored !== true) {
    const filters = filtersOf(work, place);
    const map = onlyMapperOf(work, place, filters.length);
    const reader = watchedReader(pipeline, head);
    const open = (task: Parameters<Program["open"]>[0]): MapChain => ({
      ...new StageChain(place, work, values, task).ofSplit(map === undefined ? [] : filters),
      ...(map && filters.length === 0 && !groupsGuessedRows(place, reader) && { map }),
    });
    return {
      ...parts,
      kind: "map",
      reader,
      keepsRows: stage.keepsRows,
      scan: { ...scanOf(stage), isLimited: feedsOnlyLimits(work, place) },
      map,
      open,
    };
  }
  const kind = stage.isStored ? {} : operatorOf(head);
  // Drop the partitioner and the limit, which only the tasks that write the shuffle need.
  const { partitioner: _own, limit: _limit, ...shuffle } = kind.shuffle?.(head, place) ?? {};
  return {
    ...parts,
    kind: "reduce",
    shuffle,
    join: kind.join?.(head, place),
    makesCalls,
    merge: head.type === "merge" ? head : undefined,
    isStored: stage.isStored,
    passesRows: stage.isStored ?? head.type === "repartition",
    readsGroups: kindOf(head).aggregators !== undefined,
    open: (task) => new StageChain(place, work, values, task).ofShuffle(),
  };
}

function outputsOf(work: StageWork, { pipeline, stage }: Place): Program["outputs"] {
  const head = pipeline.steps[stage.head]!;
  return {
    rows: work.outputs.map((output) => {
      const schema = pipeline.steps[output.of]?.schema;
      const writer = typedWriter(
        withAllFields(copyingWriter(pipeline, output), pipeline.steps[output.of]!),
        columnsOfStep(pipeline, output.of),
      );
      return { ...output, writer, ...(schema && { fields: [...schema.keys()] }) };
    }),
    sinks: work.outputs.filter(({ sink }) => sink !== undefined).map(({ name }) => name),
    ...(head.type === "fileCount" && { measured: head.writer }),
  };
}

/** The steps that give their rows one by one, and those that make at most one row of each. */
const straightHeads: readonly string[] = ["input", "orderBy", "sortBy", "distinct", "distinctOn", "window"];
const straightSteps: readonly string[] = ["map", "filter", "select", "withFields", "rename"];

function isStraight({ heads, parents, outputs }: StageWork, { pipeline: { steps }, stage }: Place): boolean {
  const own = [...parents.keys()].map((id) => steps[id]!);
  const served = stage.exchanges.flatMap(({ by }) => (by === undefined ? [] : steps[by]!));
  return (
    !isSwitchedOff("analysis") &&
    heads.length === 1 &&
    outputs.length + stage.exchanges.length === 1 &&
    stage.compares === undefined &&
    straightHeads.includes(steps[stage.head]!.type) &&
    own.every(
      (step) => straightSteps.includes(step.type) && !functionsOf(step).some((f) => usesParameter(f, 2)),
    ) &&
    [...own, ...served].every(({ mayModify }) => mayModify === undefined)
  );
}

/** How many times larger a side value usually is in memory than in its segments. */
const sideFactor = 4;

function sideBytesOf({ values, valueBytesMax }: TaskGiven): number {
  const sizes = values.map((slices) => slices.reduce((bytes, { start, end }) => bytes + end - start, 0));
  return sizes.reduce((total, bytes) => total + Math.min(sideFactor * bytes, valueBytesMax), 0);
}

/** Whether no function of the stage can change a variable of its closure. */
export function isStateless(pipeline: PipelineSteps, stage: StageSteps): boolean {
  const { heads, absorbed, parents } = workOf(pipeline, stage);
  // Include the steps that read this stage's shuffles, and the steps that those use. This stage may run a
  // part of them, such as the key function of a sort.
  const served = stage.exchanges.flatMap(({ by }) =>
    by === undefined ? [] : [by, ...usedBy(pipeline.steps[by]!)],
  );
  return withComputed(pipeline, [...heads, ...absorbed, ...parents.keys(), ...served]).every(
    (id) => pipeline.steps[id]!.isPure,
  );
}

function shuffleOf(exchange: StepExchange, place: Place): Shuffle {
  const { by, isStored } = exchange;
  if (isStored) return inTaskOrder(place);
  const step = by === undefined ? undefined : place.pipeline.steps[by]!;
  return (
    (step && operatorOf(step).shuffle?.(step, { ...place, id: by! }, exchange)) ?? { reduce: identity() }
  );
}

/**
 * Reads the side values of a stage. The tables of broadcast joins are not read here, because joins read them
 * themselves.
 */
function valuesOf(
  { steps }: PipelineSteps,
  stage: StageSteps,
  { values, valueBytesMax, canFallBack }: TaskGiven,
): GivenValues {
  const given = stage.values.map(
    (id, index) =>
      [
        id,
        {
          slices: values[index]!,
          bytesMax: valueBytesMax,
          canFallBack: canFallBack && stage.shows === undefined,
        },
      ] as const,
  );
  const pairs = given.flatMap(([id, { slices }]) => {
    const about = { name: nameOf(steps[id]!) ?? "a value", advice: "use join() in place of toMap()" };
    return operatorOf(steps[id]!).join ? [] : [[id, readPairs(slices, valueBytesMax, about)] as const];
  });
  return { pairs: new Map(pairs), tables: new Map(given), canFallBack };
}

/** The maximum number of filters, because generated code does not nest deeper. */
const filtersMax = 16;

/**
 * Returns the filter steps at the start of a stage that can run on columns. That requires a CSV or JSON Lines
 * input with declared fields, which a kernel can extract.
 */
function filtersOf({ parents }: StageWork, { pipeline, stage }: Place): readonly number[] {
  const { reader } = pipeline.sources[stage.head]!;
  if ((reader.kind !== "csv" && reader.kind !== "jsonLines") || reader.fields === undefined) return [];
  const ids = [...parents.keys()];
  const end = ids.findIndex((id) => !canSelect(pipeline.steps[id]!));
  return ids.slice(0, Math.min(filtersMax, end < 0 ? ids.length : end));
}

/** Such rows may lack their key. A kernel leaves them to the step's own code, because its built-in mapper would refuse them. */
function groupsGuessedRows({ pipeline, stage }: Place, reader: object): boolean {
  return "guessed" in reader && pipeline.steps[stage.exchanges[0]?.by ?? -1]?.type === "groupBy";
}

/** Returns the mapper that does all the work of a stage, from the input's records to its only exchange; `undefined` if there is none. */
function onlyMapperOf(
  { heads, parents, outputs }: StageWork,
  place: Place,
  filters: number,
): AnyJob["map"] | undefined {
  const steps = parents.size - filters;
  const { pipeline, stage } = place;
  const [exchange, ...others] = stage.exchanges;
  const isPlain = heads.length === 1 && heads[0] === stage.head && stage.compares === undefined;
  if (
    !isPlain ||
    exchange === undefined ||
    exchange.isStored ||
    others.length + outputs.length > 0 ||
    steps > 1
  )
    return undefined;
  // A mapper would keep its rows from the probes.
  if ([...heads, ...parents.keys()].some((step) => isProbed(pipeline, step))) return undefined;
  const id = steps === 1 ? exchange.of : exchange.by;
  if (id === undefined) return undefined;
  const served = exchange.by === undefined ? undefined : pipeline.steps[exchange.by]!;
  if (steps === 1 && served !== undefined && operatorOf(served).write !== undefined) return undefined;
  return operatorOf(pipeline.steps[id]!).mapper?.(pipeline.steps[id]!, { ...place, id });
}

/** A limit that has absorbed a sort does not count, because it needs all rows. */
function feedsOnlyLimits({ outputs }: StageWork, { pipeline, stage }: Place): boolean {
  if (outputs.length > 0 || stage.exchanges.length === 0) return false;
  return stage.exchanges.every(({ by, of }) => {
    const step = by === undefined ? undefined : pipeline.steps[by];
    return step?.type === "limit" && step.of === of;
  });
}
