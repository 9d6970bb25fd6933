/** The steps that a pipeline's outputs need, and the steps that read each of them. */
import type { SourceBytes, Stage } from "@fanfold/job";
import type { PipelineSteps, Step } from "./pipeline-steps.js";
import type { BundledFunctions } from "./source/function-fields.js";
import { TopFunctions } from "./source/syntax-tree.js";
import { usedBy } from "./steps/known-steps.js";

/**
 * Information besides the steps that the client gives the planner, so that rules can choose a faster plan.
 */
export interface PlanHints {
  readonly sourceBytes?: SourceBytes | undefined;
  /** The source code of the bundle that contains the steps' functions. */
  readonly bundle?: string | undefined;
  /** If set, no join is planned as a broadcast join. */
  readonly shufflesAll?: boolean | undefined;
  /**
   * If set, the rows of a function that uses random numbers are recomputed instead of stored. This is needed
   * when they are not plain data.
   */
  readonly recomputesAll?: boolean | undefined;
  /**
   * Whether rows are stored if several stages need them, and their function is not known to be deterministic. That needs a
   * fallback, because the rows may turn out not to be plain data.
   */
  readonly storesUnproven?: boolean | undefined;
  /** Whether the rows of a step may be stored to keep a sort's sample from computing them. Default: always. */
  readonly mayStoreForSort?: ((step: number) => boolean) | undefined;
  /** The stages of a job that is resumed. Its async steps keep their number of tasks. */
  readonly earlier?: readonly Stage[] | undefined;
  /** Whether later runs may reuse the results of this run's stages. */
  readonly isIncremental?: boolean | undefined;
  /** Whether bad rows are skipped and saved. */
  readonly skipsRecords?: boolean | undefined;
  /** Whether the plan serves later runs too, as in a schedule. Their parameters may have other values. */
  readonly isRepeated?: boolean | undefined;
}

export class StepGraph {
  readonly pipeline: PipelineSteps;
  readonly steps: readonly Step[];
  readonly sourceBytes: SourceBytes;
  readonly shufflesAll: boolean;
  readonly recomputesAll: boolean;
  readonly storesUnproven: boolean;
  readonly mayStoreForSort: (step: number) => boolean;
  readonly earlier: readonly Stage[];
  readonly isIncremental: boolean;
  readonly skipsRecords: boolean;
  readonly isRepeated: boolean;
  readonly top: BundledFunctions;
  /** The steps that the outputs depend on, in ascending order. */
  readonly needed: readonly number[];
  /** Maps each step to its only reader, or to `null` if it has several readers or is an output. */
  readonly #readers = new Map<number, number | null>();

  constructor(
    pipeline: PipelineSteps,
    {
      sourceBytes = [],
      bundle = "",
      shufflesAll = false,
      recomputesAll = false,
      storesUnproven = false,
      mayStoreForSort = () => true,
      earlier = [],
      isIncremental = false,
      skipsRecords = false,
      isRepeated = false,
    }: PlanHints = {},
  ) {
    this.shufflesAll = shufflesAll;
    this.recomputesAll = recomputesAll;
    this.storesUnproven = storesUnproven;
    this.earlier = earlier;
    this.mayStoreForSort = mayStoreForSort;
    this.isIncremental = isIncremental;
    this.skipsRecords = skipsRecords;
    this.isRepeated = isRepeated;
    this.top = new TopFunctions(bundle);
    this.sourceBytes = sourceBytes;
    this.pipeline = pipeline;
    this.steps = pipeline.steps;
    const readers = this.#readers;
    for (const { of } of pipeline.outputs) readers.set(of, null);
    for (const id of pipeline.verdicts) readers.set(id, null);
    for (let id = this.steps.length - 1; id >= 0; id -= 1) {
      if (!readers.has(id)) continue;
      const step = this.steps[id]!;
      for (const used of usedBy(step)) readers.set(used, readers.has(used) ? null : id);
      if (step.unless !== undefined) readers.set(step.unless, null);
    }
    this.needed = [...readers.keys()].sort((a, b) => a - b);
  }

  onlyReaderOf(id: number): number | undefined {
    return this.#readers.get(id) ?? undefined;
  }
}
