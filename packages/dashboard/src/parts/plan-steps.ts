/** Folds the stages of a plan into steps: all rounds of a step in a loop are one step. Pure. */
import { stepName } from "@fanfold/history";
import type { JobView } from "@fanfold/protocol";
import type { StageSummary } from "@fanfold/scheduler";

import { counted } from "./job-figures.js";

type Stage = JobView["plan"][number];

export interface Step {
  /** The step's index in `FoldedPlan.steps`, which also chooses its colour. */
  readonly id: number;
  /** The step's name, which is unique within its loop. */
  readonly name: string;
  /** The step's full name, which is unique within the job. */
  readonly fullName: string;
  readonly loop: Loop | undefined;
  /** One stage, or one per round. */
  readonly stages: number[];
  /**
   * The steps that this step reads in the same round or from outside its loop, and whether it reads only a
   * side value of them.
   */
  readonly sources: Map<Step, boolean>;
  /**
   * The broadcast joins that run in this step's tasks, by name, each with the steps that write its table.
   * `sources` leaves those out.
   */
  readonly joins: Map<string, Set<Step>>;
}

/** An outermost loop; the steps of loops within it belong to it. */
export interface Loop {
  readonly name: string;
  rounds: number;
  readonly steps: Step[];
}

export interface FoldedPlan {
  readonly steps: readonly Step[];
  readonly loops: readonly Loop[];
  /** The step of each stage. `roundOf` is indexed by stage too, and is 0 outside of loops. */
  readonly stepOf: readonly Step[];
  readonly roundOf: readonly number[];
}

interface Place {
  readonly loop: string | undefined;
  readonly round: number;
  readonly name: string;
}

export function foldPlan(plan: readonly Stage[]): FoldedPlan {
  const places = placesOf(plan);
  const steps = new Map<string, Step>();
  const loops = new Map<string, Loop>();
  const passes = new Map<string, number>();
  const stepOf = plan.map((stage, id) => {
    const { loop: loopName, round, name: own } = places[id]!;
    // Number the stages that share a name. They occur when a later stage computes rows again, because the
    // rows need a value that another stage had to produce first.
    const same = `${round} ${stepName(stage)}`;
    const pass = (passes.get(same) ?? 0) + 1;
    passes.set(same, pass);
    const name = pass === 1 ? own : `${own} (pass ${pass})`;
    const loop =
      loopName === undefined ? undefined : (loops.get(loopName) ?? { name: loopName, rounds: 0, steps: [] });
    const fullName = loop === undefined ? name : `${loop.name}/${name}`;
    const key = `${loop !== undefined} ${fullName}`;
    const step: Step = steps.get(key) ?? {
      id: steps.size,
      name,
      fullName,
      loop,
      stages: [],
      sources: new Map(),
      joins: new Map(),
    };
    if (!steps.has(key)) loop?.steps.push(step);
    steps.set(key, step);
    step.stages.push(id);
    if (loop !== undefined) {
      loop.rounds = Math.max(loop.rounds, round);
      loops.set(loop.name, loop);
    }
    return step;
  });
  const roundOf = places.map(({ round }) => round);
  const folded = { steps: [...steps.values()], loops: [...loops.values()], stepOf, roundOf };
  for (const stage of plan) addSources(stage, folded);
  return folded;
}

function addSources(stage: Stage, { stepOf, roundOf }: FoldedPlan): void {
  const step = stepOf[stage.id]!;
  // Edges from an earlier round are not drawn, because the arrow around the loop's frame represents them.
  const isDrawn = (from: number): boolean =>
    stepOf[from] !== step && (stepOf[from]!.loop !== step.loop || roundOf[from] === roundOf[stage.id]);
  const rows = rowSourcesOf(stage);
  const joins = broadcastJoinsOf(stage);
  const values = (stage.steps?.values ?? []).filter((id) => !joins.some((join) => join.step === id));
  const tables = joins.flatMap((join) => valueSourcesOf(stage, join.step));
  const others = [
    ...rows,
    ...values.flatMap((id) => valueSourcesOf(stage, id)),
    ...stage.after.filter((from) => !tables.includes(from)),
  ];
  for (const from of others.filter(isDrawn))
    step.sources.set(stepOf[from]!, (step.sources.get(stepOf[from]!) ?? true) && !rows.includes(from));
  for (const join of joins) {
    const place = namedPlace({ kind: "map", name: join.name });
    const name =
      place.loop === undefined || place.loop === step.loop?.name ? place.name : `${place.loop}/${place.name}`;
    const writers = valueSourcesOf(stage, join.step).filter(isDrawn);
    step.joins.set(name, new Set([...(step.joins.get(name) ?? []), ...writers.map((from) => stepOf[from]!)]));
  }
}

function broadcastJoinsOf({ within = [], steps }: Stage): NonNullable<Stage["within"]> {
  return within.filter(({ step }) => steps?.broadcasts?.some((join) => join.step === step));
}

/** Returns the stages that write a side value or the table of a join, given the number of its pipeline step. */
function valueSourcesOf({ steps, values }: Stage, value: number): readonly number[] {
  return values?.[steps?.values.indexOf(value) ?? -1]?.from.map(({ stage }) => stage) ?? [];
}

function rowSourcesOf({ input }: Stage): readonly number[] {
  if (input.type === "shuffle") return [input.from];
  return input.type === "exchanges" ? input.reads.flatMap(({ from }) => from.map(({ stage }) => stage)) : [];
}

/**
 * Parses a stage's name. A step of a round is named `loop/step#3`, and one of a loop within it
 * `loop/inner#3/step#1`.
 */
function namedPlace(stage: Pick<Stage, "kind" | "name">): Place {
  const match = /^([^/]*)\/(.*?)#(\d+)(\/.*#\d+)?$/s.exec(stage.name ?? "");
  if (match === null) return { loop: undefined, round: 0, name: stepName(stage) };
  const [, loop, step, round, inner = ""] = match;
  const name = stepName({ kind: stage.kind, name: `${step}${inner.replace(/#\d+(?=\/|$)/g, "")}` });
  return { loop, round: Number(round), name };
}

/**
 * Returns the loop and round of each stage. A stage between two rounds, such as an input that each round
 * reads, keeps a plain name and is assigned to the later round.
 */
function placesOf(plan: readonly Stage[]): Place[] {
  const places = plan.map(namedPlace);
  const loopsBefore: Set<string | undefined>[] = [];
  for (const { id, after } of plan)
    loopsBefore[id] = new Set(after.flatMap((from) => [places[from]?.loop, ...(loopsBefore[from] ?? [])]));
  const named = [...places];
  for (const { id, after } of plan.toReversed()) {
    const { loop, round } = places[id]!;
    if (loop === undefined) continue;
    for (const from of after) {
      if (named[from]?.loop !== undefined || !loopsBefore[from]?.has(loop)) continue;
      const earlier = places[from]!.round || round;
      places[from] = { loop, round: Math.min(round, earlier), name: `${named[from]!.name} (read again)` };
    }
  }
  return places;
}

export function hasBegun(stage: StageSummary | undefined): stage is StageSummary {
  return stage !== undefined && stage.startedMs !== null && stage.isSkipped !== true;
}

export interface LoopProgress {
  /** The round that is under way or ran last; 0 before the first. */
  readonly round: number;
  readonly text: string;
}

export function loopProgress(
  loop: Loop,
  { roundOf }: FoldedPlan,
  stages: readonly StageSummary[],
): LoopProgress {
  const own = loop.steps.flatMap((step) => step.stages.flatMap((id) => stages[id] ?? []));
  const open = own.filter(({ isSkipped, finishedMs }) => isSkipped !== true && finishedMs === null);
  const latest = Math.max(0, ...own.filter(hasBegun).map(({ id }) => roundOf[id]!));
  // A stage that does not depend on the round before may start long before the rest of its round.
  const round = Math.min(latest, ...open.map(({ id }) => roundOf[id]! + (hasBegun(stages[id]) ? 1 : 0)));
  if (round === 0) return { round, text: `not started, ${counted(loop.rounds, "round")}` };
  const hasEndedEarly = open.length === 0 && round < loop.rounds;
  return { round, text: `${hasEndedEarly ? "ended after " : ""}round ${round} of ${loop.rounds}` };
}

/**
 * Returns the stage to show for a step in a round: the running one, or else the step's last stage up to that
 * round.
 */
export function stageInRound(
  step: Step,
  round: number,
  { roundOf }: FoldedPlan,
  stages: readonly StageSummary[],
): number {
  const due = step.stages.filter((id) => roundOf[id]! <= round && stages[id]?.isSkipped !== true);
  return due.find((id) => stages[id]?.finishedMs === null) ?? due.at(-1) ?? step.stages[0]!;
}
