/** The side values of one task. */
import { copyOf, FanfoldError } from "@fanfold/job";
import { type PipelineSteps, usedBy } from "@fanfold/planner";
import type { Pairs, RunningPlace } from "../codegen/operator.js";
import { operatorOf } from "./known-operators.js";

/**
 * Returns these steps and all computed values that they depend on, directly or indirectly, in ascending
 * order.
 */
export function withComputed({ steps }: PipelineSteps, ids: readonly number[]): readonly number[] {
  const all = new Set(ids);
  for (const id of all)
    for (const used of usedBy(steps[id]!)) if (operatorOf(steps[used]!).compute !== undefined) all.add(used);
  return [...all].sort((a, b) => a - b);
}

export class StageValues {
  readonly #pipeline: PipelineSteps;
  readonly #pairs: ReadonlyMap<number, Pairs>;
  readonly #placeOf: (id: number) => RunningPlace;
  readonly #values = new Map<number, unknown>();
  /** For each value, how often the stage's steps use it. */
  readonly #uses = new Map<number, number>();

  /** @param ids the steps of the stage */
  constructor(
    pipeline: PipelineSteps,
    ids: readonly number[],
    pairs: ReadonlyMap<number, Pairs>,
    placeOf: (id: number) => RunningPlace,
  ) {
    this.#pipeline = pipeline;
    this.#pairs = pairs;
    this.#placeOf = placeOf;
    for (const id of withComputed(pipeline, ids))
      for (const used of usedBy(pipeline.steps[id]!)) this.#uses.set(used, (this.#uses.get(used) ?? 0) + 1);
  }

  /**
   * Returns the side value `id` for the step `user`. If that step may modify the value, for example with
   * `sort()`, and other steps use it too, it gets a copy.
   */
  valueFor(user: number, id: number): unknown {
    // Values are computed in ascending order, so a long chain of them needs no recursion.
    if (!this.#values.has(id)) {
      const isComputed = operatorOf(this.#pipeline.steps[id]!).compute !== undefined;
      for (const each of isComputed ? withComputed(this.#pipeline, [id]) : [id])
        this.#values.getOrInsertComputed(each, () => this.#make(each));
    }
    const value = this.#values.get(id);
    const { steps, runsOnce } = this.#pipeline;
    // A chain keeps its computed values for later stages, and its constants for later runs.
    const isKept = runsOnce && steps[user]!.type === "mapped" && operatorOf(steps[id]!).compute !== undefined;
    return (isKept || this.#uses.get(id)! > 1) && !steps[user]!.isHarmless ? copyOf(value) : value;
  }

  #make(id: number): unknown {
    const step = this.#pipeline.steps[id]!;
    const kind = operatorOf(step);
    if (kind.compute !== undefined) return kind.compute(step, this.#placeOf(id));
    const pairs = this.#pairs.get(id);
    if (pairs === undefined) throw new FanfoldError("INTERNAL", `the value of step ${id} was not received`);
    return kind.value === undefined ? pairs[0]?.[1] : kind.value(pairs, this.#placeOf(id));
  }
}
