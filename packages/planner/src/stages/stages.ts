/** Converts a `Layout`, which says which steps run together, into the stages that the log stores. */

import {
  type ExchangePlace,
  type Stage,
  type StageInput,
  type StageRead,
  type StageSteps,
  sampleTasksMax,
} from "@fanfold/job";
import type { Decisions } from "../decisions.js";
import { cannot } from "../effects/effects.js";
import { nameIn, nameOf, type Step } from "../pipeline-steps.js";
import type { StepGraph } from "../step-graph.js";
import type { Wanted } from "../step-kind.js";
import { kindOf, usedBy } from "../steps/known-steps.js";
import { coalesces, combinesOf } from "./combined-partitions.js";
import { type Draft, Layout, storeOf } from "./layout.js";
import { resourcesOfStage } from "./stage-resources.js";

/** The total number of keys that are sampled to choose the ranges of a sort. */
const sampleRecordsMax = 20_000;
/**
 * The most partitions that are read for a sample. A hash partition is already a random sample, so a few are
 * enough.
 */
const samplePartitionsMax = 2;
/**
 * The maximum number of steps per stage whose rows are checked by a digest (see `compareRecomputed`). A loop
 * that only maps rows would need a check in every round. Checking the last rounds is enough, because a
 * difference in an early round shows there too.
 */
const comparesMax = 8;

export function stagesOf(graph: StepGraph, decided: Decisions): readonly Stage[] {
  return new StageList(graph, decided).stages;
}

class StageList {
  readonly stages: Stage[] = [];
  readonly #graph: StepGraph;
  readonly #decided: Decisions;
  readonly #layout: Layout;
  readonly #places = new Map<string, ExchangePlace>();
  /** Maps each head to its first stage. */
  readonly #stageOfHead = new Map<number, number>();
  /** The heads of the stages that compute the result of a loop round. */
  readonly #roundHeads: ReadonlySet<number>;

  constructor(graph: StepGraph, decided: Decisions) {
    this.#graph = graph;
    this.#decided = decided;
    this.#layout = new Layout(graph, decided);
    this.#roundHeads = this.#headsOfRounds();
    const drawing = new Set<number>();
    for (const [index, draft] of this.#layout.drafts.entries()) {
      const stage = this.#stageOf(draft, decided.split.get(index));
      if (draft.isSampled)
        this.stages.push(sampleOf(stage, graph.steps[draft.head]!, this.#sparesCalls(draft)));
      const id = this.stages.length;
      this.stages.push(draft.isSampled ? { ...stage, id, after: [...stage.after, id - 1] } : stage);
      if (!this.#stageOfHead.has(draft.head)) this.#stageOfHead.set(draft.head, id);
      for (const [exchange, wanted] of draft.exchanges.entries())
        this.#places.set(this.#layout.nameOf(wanted), { stage: id, exchange });
      if (
        [draft.head, ...draft.within]
          .filter((step) => !stage.makesCalls || step !== draft.head)
          .some((step) => !cannot(graph.steps[step]!.effects, "draws"))
      )
        drawing.add(id);
    }
    this.#keepTwiceAfter(drawing);
  }

  #sparesCalls(draft: Draft): boolean {
    // A sample leaves rows out only after the head.
    const within = draft.within.filter((id) => id !== draft.head);
    return this.#layout.callsCostly({ ...draft, within });
  }

  /**
   * Rows with a time or a random id come out differently if they are recomputed. An async step would then be paid again, or could not
   * take back what it has written. Its inputs are dropped once it has read them, so the stages after it need second copies too.
   */
  #keepTwiceAfter(drawing: ReadonlySet<number>): void {
    const feeding = new Set<number>();
    for (const { id, after, makesCalls } of this.stages.toReversed())
      if (makesCalls || feeding.has(id)) for (const earlier of after) feeding.add(earlier);
    const kept = new Set([...drawing].filter((id) => feeding.has(id)));
    for (const stage of this.stages) {
      if (stage.after.some((id) => kept.has(id))) kept.add(stage.id);
      if (kept.has(stage.id) && stage.output.type === "shuffle")
        this.stages[stage.id] = { ...stage, isKeptTwice: true };
    }
  }

  /**
   * Returns the heads of the stages that end a round. An absorbed step has no stage, so the stage that feeds
   * it counts instead.
   */
  #headsOfRounds(): ReadonlySet<number> {
    const layout = this.#layout;
    const absorbed = new Set([...this.#decided.folded.values()].flat());
    const heads = new Set<number>();
    for (const round of this.#graph.pipeline.rounds) {
      if (layout.needs[round] === undefined) continue;
      let { head } = layout.originAfter(round);
      while (absorbed.has(head))
        head = layout.originAfter((this.#graph.steps[head] as { of: number }).of).head;
      if (layout.needs[head]?.type !== "source" && layout.needs[head] !== undefined) heads.add(head);
    }
    return heads;
  }

  #stageOf(draft: Draft, cuts: Pick<Stage, "cut" | "cutIntoFiles"> | undefined): Stage {
    const { head, exchanges } = draft;
    const needs = this.#layout.needs[head];
    const steps = this.#stepsOf(draft);
    const input = this.#inputOf(draft);
    const values = steps.values.map((value) => this.#readOf(this.#layout.placesOfValue(value)));
    const reads = [...values, ...(input.type === "exchanges" ? input.reads : [])];
    const unless = draft.unless === undefined ? undefined : this.#stageOfHead.get(draft.unless);
    const after = new Set(reads.flatMap(({ from }) => from.map(({ stage }) => stage)));
    if (unless !== undefined) after.add(unless);
    const { round, type } = this.#graph.steps[head]!;
    const within = [
      ...(type === "limit" ? (steps.folds ?? []).map((id) => [id, head] as const) : []),
      ...(steps.broadcasts ?? []).map(({ step }) => [step, step] as const),
      ...(steps.inPlace ?? []).map((step) => [step, step] as const),
    ].map(([id, step]) => ({ name: nameOf(this.#graph.steps[id]!)!, step }));
    const resources = resourcesOfStage(draft, this.#graph, this.#layout);
    const combines = combinesOf(draft, this.#graph, this.#layout);
    return {
      id: this.stages.length,
      kind: input.type === "splits" ? "map" : "reduce",
      input,
      output:
        exchanges.length === 0
          ? { type: "sink" }
          : { type: "shuffle", exchanges: exchanges.map(({ partitions }) => ({ partitions })) },
      after: [...after].sort((a, b) => a - b),
      name: this.#nameOf(draft, input),
      ...(within.length === 0 ? {} : { within }),
      steps,
      ...(values.length === 0 ? {} : { values }),
      ...(resources === undefined ? {} : { needs: resources }),
      ...(exchanges.length > 0 && this.#roundHeads.has(head) ? { isKeptTwice: true as const } : {}),
      ...cuts,
      ...(combines && { combines }),
      ...(coalesces(draft, this.#graph, this.#layout) && { coalesces: true }),
      ...(needs?.type === "shuffle" && needs.makesCalls && !draft.isStored
        ? { makesCalls: true as const }
        : {}),
      ...(unless === undefined ? {} : { unless }),
      ...(round === undefined ? {} : { round: round.number }),
    };
  }

  #nameOf({ head, isStored }: Draft, input: StageInput): string {
    const step = this.#graph.steps[head]!;
    if (isStored) return nameIn(step.round, "stored rows");
    return input.type === "splits" ? this.#graph.pipeline.sources[input.source!]!.name : nameOf(step)!;
  }

  /**
   * Whether the stage `draft` must ignore this step's counters, because another stage reports them. If
   * several stages compute a step, the first one that has the same skip condition as the step reports its
   * counters.
   */
  #isRepeated(id: number, draft: Draft): boolean {
    const stages = this.#layout.stagesOf(id);
    const mayCount = this.#graph.steps[id]!.type === "split" || !this.#layout.isPureAt(id);
    if (stages.length < 2 || !mayCount) return false;
    return draft !== (stages.find(({ unless }) => unless === this.#graph.steps[id]!.unless) ?? stages[0]);
  }

  /**
   * Whether a step's functions may look up their rows by object identity, for example in a `Map`. That is
   * impossible for plain rows, because they are new objects that no function has stored.
   */
  #mayLookUpRows(id: number, within: readonly number[]): boolean {
    const { steps } = this.#graph;
    const { comparesRow } = steps[id]!.effects;
    if (comparesRow === "cannot" || usedBy(steps[id]!).every((of) => steps[of]!.isPlain)) return false;
    if (comparesRow === "does") return true;
    // Unknown code is assumed to look the row up, unless its branch keeps the row, and so certainly needs a copy.
    for (let at = id; steps[at]!.effects.keepsRow !== "does";) {
      const [of] = usedBy(steps[at]!);
      if (of === undefined || !within.includes(of) || this.#graph.onlyReaderOf(of) !== at) return true;
      at = of;
    }
    return false;
  }

  #stepsOf(draft: Draft): StageSteps {
    const { head, isStored, exchanges, outputs, within } = draft;
    const {
      merges,
      broadcasts,
      compared,
      folded,
      inPlace,
      joins,
      reads,
      paths,
      early,
      parses,
      shared,
      where,
    } = this.#decided;
    const firsts = new Set([...folded.values()].map(([first]) => first));
    const needs = this.#layout.needs[head];
    const folds =
      isStored || needs?.type !== "shuffle" ? [] : (needs.absorbs ?? []).filter((id) => firsts.has(id));
    const aggregating = [...(isStored ? [] : [head]), ...folds, ...exchanges.flatMap(({ by }) => by ?? [])];
    const lists = {
      folds,
      merges: aggregating.filter((id) => merges.has(id)),
      inPlace: within.filter((id) => inPlace.has(id) && id !== head),
      broadcasts: within.flatMap((step) =>
        broadcasts.has(step) ? [{ step, side: broadcasts.get(step)! }] : [],
      ),
      joins: [...new Set([...within, ...exchanges.flatMap(({ by }) => by ?? [])])].flatMap((step) =>
        joins.has(step) ? [{ step, fields: joins.get(step)! }] : [],
      ),
      parses: [...new Set([head, ...within])].flatMap((step) =>
        parses.has(step) ? [{ step, keeps: parses.get(step)! }] : [],
      ),
      compares: within.filter((id) => compared.has(id)).slice(-comparesMax),
      shares: within
        .flatMap((step) => (shared.has(step) ? [{ step, fields: shared.get(step)! }] : []))
        .slice(-comparesMax),
      lends: within.filter((id) => this.#mayLookUpRows(id, within)),
      repeats: within.filter((id) => this.#isRepeated(id, draft)),
    };
    return {
      head,
      ...(isStored ? { isStored } : {}),
      ...(!isStored && reads.has(head) ? { reads: reads.get(head)! } : {}),
      ...(!isStored && paths.has(head) ? { paths: paths.get(head)! } : {}),
      ...(!isStored && early.has(head) ? { early: early.get(head)! } : {}),
      ...(!isStored && where.has(head) ? { where: where.get(head)! } : {}),
      ...(this.#layout.keepsRows(draft) && { keepsRows: true }),
      exchanges: exchanges.map(({ partitions: _all, spread: _spread, unless: _unless, ...exchange }) => ({
        ...exchange,
        ...this.#taskLimitOf(exchange.by),
      })),
      outputs,
      values: this.#layout.valuesOf(within).toSorted((a, b) => a - b),
      ...Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)),
    };
  }

  #inputOf({ head, isStored }: Draft): StageInput {
    if (isStored) return { type: "exchanges", reads: [this.#readOf([storeOf(head)])], tasks: "partitions" };
    const needs = this.#layout.needs[head];
    // `needs` is undefined for an input that is used only through `withPath()`. In either case, the number of
    // an input step is also the number of its source.
    if (needs?.type !== "shuffle") return { type: "splits", source: head };
    return {
      type: "exchanges",
      reads: needs.sides.map((side) => this.#readOf(side)),
      tasks: needs.tasks,
      ...this.#taskLimitOf(head),
    };
  }

  /** Each task of an async step may open its resource in another process, so it gets no more tasks than may call at once. */
  #taskLimitOf(id: number | undefined): { readonly tasksMax?: number } {
    const step = this.#graph.steps[id ?? -1];
    if (step?.type !== "mapAsync") return {};
    const earlier = this.#graph.earlier.find(
      ({ name, makesCalls }) => makesCalls && name === step.name,
    )?.input;
    const tasksMax =
      earlier?.type === "exchanges" ? earlier.tasksMax : step.policy.open && step.policy.concurrency;
    return tasksMax === undefined ? {} : { tasksMax };
  }

  #readOf(wanted: readonly Wanted[]): StageRead {
    return { from: wanted.map((each) => this.#places.get(this.#layout.nameOf(each))!) };
  }
}

/** Returns a stage that runs the same steps on a sample of the input, to choose key ranges. */
function sampleOf(
  { cut: _cut, cutIntoFiles: _files, combines: _combines, coalesces: _coalesces, ...stage }: Stage,
  head: Step,
  sparesCalls: boolean,
): Stage {
  const { id, input } = stage;
  const { compares: _compares, shares: _shares, keepsRows: _keepsRows, ...steps } = stage.steps!;
  // Stored and repartitioned rows keep their order, so their first partitions are no random sample, unless they are groups.
  const readsAll = steps.isStored ? kindOf(head).aggregators === undefined : head.type === "repartition";
  const sampled: StageInput =
    input.type === "splits"
      ? { ...input, type: "splitSample", tasksMax: sampleTasksMax }
      : ({ ...input, ...(!readsAll && { tasksMax: samplePartitionsMax }) } as StageInput);
  return {
    ...stage,
    kind: "sample",
    input: sampled,
    output: { type: "boundaries", to: id + 1, sampleRecordsMax },
    steps: { ...steps, ...(sparesCalls && { sparesCalls }) },
  };
}
