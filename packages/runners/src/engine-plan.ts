/**
 * The plan as another engine needs it: the number of tasks in each stage, and which blocks go to which task.
 * The engine never looks inside a block.
 */
import {
  type ExchangePlace,
  exchangeStart,
  type Plan,
  type PlannedInput,
  partitionsOf,
  readsOf,
  type Stage,
  type StageRead,
  taskCount,
} from "@fanfold/job";

/** The blocks of a stage whose routes (partition numbers) are in `[first, first + routes)`. */
export interface EngineRoutes {
  readonly stage: number;
  readonly first: number;
  readonly routes: number;
}

export interface EngineRead extends EngineRoutes {
  /**
   * The same blocks in the earlier rounds of a loop, in order. If `stage` is skipped, the blocks come from
   * the last of these rounds that was not skipped.
   */
  readonly earlier: readonly EngineRoutes[];
  /**
   * Whether every task receives all of these blocks. Otherwise task n receives the blocks whose route
   * (partition number) is `first + n`.
   */
  readonly isForAll: boolean;
}

export interface EngineStage {
  readonly id: number;
  /** The name for display. */
  readonly name: string;
  readonly tasks: number;
  /** The stage's inputs from other stages. Each block is marked with the index of its input in this list. */
  readonly reads: readonly EngineRead[];
  /**
   * Whether all tasks of this stage must end before the next stage begins, because that stage needs their
   * reports, or has effects that cannot be undone.
   */
  readonly isAwaited: boolean;
  /**
   * The id of a stage that can end this stage's loop. This stage is skipped if a task of that stage writes a
   * block with the route `loopEndRoute`, or if that stage is skipped itself.
   */
  readonly unless?: number;
}

export function enginePlan(plan: Plan, planned: PlannedInput): readonly EngineStage[] {
  return plan.stages.map((stage) => ({
    id: stage.id,
    name: stage.name ?? stage.kind,
    tasks: taskCount(stage, planned),
    reads: readsOf(stage).map((read, index) =>
      engineRead(read, plan, planned.partitions, index < (stage.values?.length ?? 0)),
    ),
    isAwaited: stage.output.type === "boundaries",
    ...(stage.unless !== undefined && { unless: stage.unless }),
  }));
}

function engineRead(
  { from }: StageRead,
  { stages }: Plan,
  partitions: number,
  isForAll: boolean,
): EngineRead {
  const routesAt = ({ stage, exchange }: ExchangePlace): EngineRoutes => ({
    stage,
    first: exchangeStart(stages[stage]!, exchange, partitions),
    routes: routesOf(stages[stage]!, exchange, partitions),
  });
  return { ...routesAt(from.at(-1)!), earlier: from.slice(0, -1).map(routesAt), isForAll };
}

/** Returns the stages that are skipped, given those that have ended their loop. */
export function skippedStages(stages: readonly EngineStage[], loopEnds: ReadonlySet<number>): Set<number> {
  const skipped = new Set<number>();
  for (const { id, unless } of stages)
    if (unless !== undefined && (loopEnds.has(unless) || skipped.has(unless))) skipped.add(id);
  return skipped;
}

function routesOf({ output }: Stage, exchange: number, partitions: number): number {
  const written = output.type === "shuffle" ? output.exchanges?.[exchange] : undefined;
  return written === undefined ? partitions : partitionsOf(written, partitions);
}

/** Returns the stages in an order in which `senders`, and those that read them, run only after all others have ended. */
export function withSendersLast(
  stages: readonly EngineStage[],
  senders: readonly Pick<Stage, "id">[],
): readonly EngineStage[] {
  const ids = new Set(senders.map(({ id }) => id));
  for (const { id, reads } of stages) if (reads.some(({ stage }) => ids.has(stage))) ids.add(id);
  const late = stages.filter(({ id }) => ids.has(id));
  const feeding = new Set(late.flatMap(({ reads }) => reads.map(({ stage }) => stage)));
  const early = stages.filter(({ id }) => !ids.has(id));
  return [...early.map((stage) => (feeding.has(stage.id) ? { ...stage, isAwaited: true } : stage)), ...late];
}
