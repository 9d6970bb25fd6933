/**
 * Predicts which tasks an incremental run would run, without running any. It looks them up in the cache as a
 * run would, and changes nothing there.
 */
import { join } from "node:path";
import { type SegmentSlice, sliceOf, type TaskOutcome } from "@fanfold/dataflow";
import {
  cutOf,
  exchangeStart,
  isPipelinePlan,
  type PartitionPiece,
  type PlannedInput,
  readsOf,
  type Split,
  type Stage,
  type StageRead,
  sampleRecordsPerTask,
  splitIndexOf,
  splitsPerSource,
  taskCount,
} from "@fanfold/job";
import { boundariesOf } from "@fanfold/placement";
import { type JobSpec, type TaskReuse, taskReuse } from "@fanfold/scheduler";
import type { IncrementalJob } from "./incremental-job.js";
import { keyOf, slotOf, sourceOf, stageOf } from "./task-key.js";
import type { IncrementalTask } from "./task-parts.js";
import { keyOfParts, partsOf } from "./task-parts.js";
import { lookUp } from "./task-results.js";

export interface PlannedRun {
  readonly spec: JobSpec;
  readonly splits: readonly Split[];
  readonly partitions: number;
  /**
   * A temporary folder for the segments of reused tasks. The cache keys of later tasks depend on their bytes.
   */
  readonly dir: string;
}

/** The forecast for one task. If it reads a combined split, each part counts as reused or has a reason to run. */
interface Prospect {
  /** Set if the task's result is in the cache. */
  readonly outcome?: TaskOutcome;
  readonly reused: number;
  readonly reasons: readonly string[];
}

/**
 * The reason shown for a task that runs only if earlier tasks give different results than in the last run.
 */
const undecided = "input may change";

/**
 * Returns for each stage how many tasks would be reused, and why the others would run. The rounds after the
 * end of a loop have no tasks.
 */
export function forecast(job: IncrementalJob, run: PlannedRun): Promise<readonly TaskReuse[]> {
  return new Forecast(job, run).all();
}

class Forecast {
  readonly #job: IncrementalJob;
  readonly #run: PlannedRun;
  readonly #planned: PlannedInput;
  /** The outcomes of the stages whose tasks are all reused. */
  readonly #known = new Map<number, readonly TaskOutcome[]>();
  readonly #skipped = new Set<number>();

  constructor(job: IncrementalJob, run: PlannedRun) {
    this.#job = job;
    this.#run = run;
    this.#planned = { sources: splitsPerSource(run.splits), partitions: run.partitions };
  }

  async all(): Promise<readonly TaskReuse[]> {
    const stages: TaskReuse[] = [];
    for (const stage of this.#run.spec.plan.stages) {
      const results = await this.#resultsOf(stage);
      const outcomes = results.flatMap(({ outcome }) => outcome ?? []);
      if (outcomes.length === results.length) this.#known.set(stage.id, outcomes);
      const reused = results.reduce((sum, each) => sum + each.reused, 0);
      stages.push(
        taskReuse(
          reused,
          results.flatMap(({ reasons }) => reasons.map((reason) => [reason, 1] as const)),
        ),
      );
    }
    return stages;
  }

  async #resultsOf(stage: Stage): Promise<readonly Prospect[]> {
    const { unless = -1, id, after } = stage;
    if (this.#skipped.has(unless) || this.#known.get(unless)?.some(({ endsLoop }) => endsLoop)) {
      this.#skipped.add(id);
      return [];
    }
    const [count, earlier] = [taskCount(stage, this.#planned), await this.#job.earlier()];
    const isDecided = after.every((source) => this.#known.has(source));
    const tasks: IncrementalTask[] = [];
    const places: [number, PartitionPiece | undefined][] = [];
    for (let at = 0; at < count; at += 1) {
      // Assume that a partition is split into as many pieces as in the earlier run, because the scheduler
      // splits equal partitions in the same way.
      const mayBeCut = isDecided && cutOf(stage) !== undefined;
      const of = mayBeCut ? earlier.piecesOf(stageOf(stage), slotOf(undefined, at)) : 1;
      for (let index = 0; index < of; index += 1)
        places.push([at, of === 1 ? undefined : { index, of, by: cutOf(stage)! }]);
    }
    for (const [index, [at, piece]] of places.entries())
      tasks.push(this.#taskOf(stage, { index, tasks: places.length, at, piece }, isDecided));
    const results: Prospect[] = [];
    for (const task of tasks) {
      const parts = partsOf(this.#job.observed, task);
      results.push(
        await (parts.length === 0 ? this.#ofTask(task, isDecided) : this.#ofParts(task, parts, isDecided)),
      );
    }
    return results;
  }

  /** @param isDecided whether the results of all stages that the task reads are known */
  async #ofTask(task: IncrementalTask, isDecided: boolean): Promise<Prospect> {
    // The task reads the result of a query that has not run, so its input is unknown.
    if (sourceOf(this.#job.observed, task)?.file !== undefined) return { reused: 0, reasons: [undecided] };
    const key = await keyOf(this.#job.observed, task);
    if (key.whyUncached !== undefined) return { reused: 0, reasons: [key.whyUncached] };
    const found = isDecided ? await lookUp(this.#job.placeOf(task, key.key)) : {};
    if (found.outcome !== undefined) return { outcome: found.outcome, reused: 1, reasons: [] };
    const reason = (await this.#job.earlier()).reasonFor(key, found.fault);
    const isOfInput = ["input changed", "key ranges changed"].includes(reason);
    return { reused: 0, reasons: [!isDecided && isOfInput ? undecided : reason] };
  }

  async #ofParts(
    task: IncrementalTask,
    parts: readonly IncrementalTask[],
    isDecided: boolean,
  ): Promise<Prospect> {
    if (parts.length === 1) return await this.#ofTask(parts[0]!, isDecided);
    const key = keyOfParts(await this.#job.keysOf(parts));
    const { outcome } = isDecided && key !== undefined ? await lookUp(this.#job.placeOf(task, key)) : {};
    if (outcome !== undefined) return { outcome, reused: parts.length, reasons: [] };
    const reasons: string[] = [];
    for (const part of parts) reasons.push(...(await this.#ofTask(part, isDecided)).reasons);
    return { reused: parts.length - reasons.length, reasons };
  }

  #taskOf(
    stage: Stage,
    {
      index,
      tasks,
      at,
      piece,
    }: { index: number; tasks: number; at: number; piece: PartitionPiece | undefined },
    isDecided: boolean,
  ): IncrementalTask {
    const { spec, splits, partitions, dir } = this.#run;
    const split = splitIndexOf(stage, at, this.#planned);
    const values = stage.values?.length ?? 0;
    const reads = isDecided ? readsOf(stage) : [];
    const inputs = {
      stage: isPipelinePlan(spec.plan) ? stage : { kind: stage.kind },
      ...(split === undefined ? { partition: at, piece } : { split: splits[split] }),
      tasks,
      partitions,
      segments: reads.map((read, n) => this.#slicesOf(read, n < values ? 0 : at)),
      boundaries: this.#boundariesOf(stage),
      sampleRecordsMax: sampleRecordsPerTask(stage, this.#planned) || undefined,
      canFallBack: spec.plan.fallback !== undefined,
      compression: "ifLarge",
    } as const;
    const workDir = join(dir, `${stage.id}-${index}`);
    const { options, params } = spec;
    const onChunk = (): Promise<void> => Promise.resolve();
    return {
      inputs,
      index,
      options,
      params: params as Uint8Array,
      attempt: 1,
      workDir,
      outputDir: undefined,
      onChunk,
    };
  }

  #boundariesOf({ id }: Stage): readonly Uint8Array[] | undefined {
    const sample = this.#run.spec.plan.stages.find(
      ({ output }) => output.type === "boundaries" && output.to === id,
    );
    const samples = sample && this.#known.get(sample.id)?.map(({ keySample }) => keySample!);
    return samples && boundariesOf(samples, this.#run.partitions);
  }

  #slicesOf({ from }: StageRead, partition: number): readonly SegmentSlice[] {
    const { stage, exchange } = from.findLast((place) => !this.#skipped.has(place.stage)) ?? from[0]!;
    const start = exchangeStart(this.#run.spec.plan.stages[stage]!, exchange, this.#run.partitions);
    return this.#known
      .get(stage)!
      .map(({ segment }, order) => sliceOf(segment!.path, start + partition, order));
  }
}
